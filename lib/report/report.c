/* SPDX-License-Identifier: GPL-2.0-only */
/* report.c - asking cmirrord. */
#include <errno.h>
#include <inttypes.h>
#include <libgen.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/pidfile.h"
#include "lib/report/pools.h"
#include "lib/report/report_int.h"
#include "lib/report/snapshots.h"

#define AGAIN_MS	100
#define CHANGE_WAIT_S	5	/* an online change suspends a mirror for less */
#define SNAPSHOTS_WAIT_S 2

/* After each resume cmirrord looks for the table anew, and of a suspended one it knows no name. */
static void names_keep(struct report *report, const struct report *last)
{
	for (uint32_t i = 0; last && i < report->mirror_count; i++) {
		struct report_mirror *mirror = &report->mirror[i];
		const struct report_mirror *was = report_mirror_find(last, mirror->uuid);

		if (*mirror->dm_name || !was)
			continue;
		memcpy(mirror->dm_name, was->dm_name, sizeof(mirror->dm_name));
		memcpy(mirror->top_name, was->top_name, sizeof(mirror->top_name));
		memcpy(mirror->name, was->name, sizeof(mirror->name));
	}
}

static void kernel_ask(struct report *report, const struct report_ask *ask,
		       const struct report_targets *targets)
{
	names_keep(report, ask->last);
	if (ask->is_brief && !targets)
		report->is_kernel_silent = report->mirror_count;
	else
		report_legs_look(report, ask, targets);
}

/*
 * If cmirrord exits during the request, the next one tells whether it runs again. That one may
 * still reach the listening socket of the exiting process, so there is a third.
 */
static int cmirrord_ask(const struct report_ask *ask, struct reply *reply, struct cm_errmsg *err)
{
	char request[96] = "report";
	int r;

	if (ask->last && !ask->wants_all_events)
		(void)snprintf(request, sizeof(request), "report life=%" PRIu64 " after=%" PRIu64,
			       ask->last->life, ask->last->event_last);
	for (int attempt = 1;; attempt++) {
		r = ask->is_brief ?
			reply_ask_by(reply, ask->socket, "report brief=1", ask->end_ms, err) :
			reply_ask(reply, ask->socket, request, ask->timeout_s, err);
		if (attempt == 3 || (r != -ECONNRESET && r != -EPIPE && r != -EPROTO))
			return r;
		reply_free(reply);
	}
}

int report_get(const struct report_ask *ask, struct report *report, struct cm_errmsg *err)
{
	struct reply reply = {.count = 0};
	struct report_targets *targets = NULL;
	int r = cmirrord_ask(ask, &reply, err);

	/* A fork costs much more once the report is in memory. An idle node needs none. */
	if (!r && ask->is_brief && reply.count && object_number(reply.object, "logs"))
		targets = report_targets_read(ask);
	if (!r)
		r = report_parse(&reply, report, err);
	reply_free(&reply);
	if (!r)
		kernel_ask(report, ask, targets);
	report_targets_free(targets);
	if (r)
		return r;
	if (report_alarms_read(report) ||
	    (!ask->is_brief && report_snapshots_read(report, dirname(strdupa(ask->socket)),
						     MIN(ask->timeout_s, SNAPSHOTS_WAIT_S))) ||
	    (!ask->is_brief && report_pools_read(report, MIN(ask->timeout_s, SNAPSHOTS_WAIT_S)))) {
		report_free(report);
		cm_err_set(err, "no memory for the alarms, snapshots and pools");
		return -ENOMEM;
	}
	/* A brief report is for clvmd itself. */
	report->lacks_clvmd = !ask->is_brief && !strcmp(ask->socket, CMIRRORD_SOCKET) &&
			      strcmp(report->provider, "local") && !pidfile_holder(CLVMD_PIDFILE);
	report_conclude(report);
	return 0;
}

void report_free(struct report *report)
{
	free(report->mirror);
	free(report->event);
	free(report->alarm);
	free(report->snapshot);
	free(report->pool);
	memset(report, 0, sizeof(*report));
}

/*
 * clvmd changes or reloads a mirror by itself, so a request can meet that at any time. The log is
 * then suspended, and for a moment closed.
 */
static int ask_past_change(const struct report_ask *ask, const char *request, struct reply *reply,
			   struct cm_errmsg *err)
{
	uint64_t end_ms = cm_clock_ms() + (uint64_t)MIN(ask->timeout_s, CHANGE_WAIT_S) * 1000;
	int r = reply_ask(reply, ask->socket, request, ask->timeout_s, err);

	if (r != -EAGAIN)
		return r;
	while ((r == -EAGAIN || r == -ENOENT) && cm_clock_ms() + AGAIN_MS < end_ms) {
		reply_free(reply);
		(void)poll(NULL, 0, AGAIN_MS);
		r = reply_ask(reply, ask->socket, request, ask->timeout_s, err);
	}
	return r;
}

/* Until it holds: a view may overtake the message, and then it is void. */
static int throttle(const struct report_ask *ask, const char *uuid, const char *key, uint64_t value,
		    struct cm_errmsg *err)
{
	uint64_t end_ms = cm_clock_ms() + (uint64_t)ask->timeout_s * 1000;
	char request[2 * REPORT_UUID_BYTES + 64];
	struct reply reply = {.count = 0};
	bool holds;
	int r;

	(void)snprintf(request, sizeof(request), "throttle %s=%" PRIu64, key, value);
	if (ctl_req_add(request, sizeof(request), "uuid", uuid)) {
		cm_err_set(err, "invalid log uuid");
		return -EINVAL;
	}
	do {
		r = ask_past_change(ask, request, &reply, err);
		holds = !r && reply.count && object_number(reply.object, "holds");
		reply_free(&reply);
		if (r || holds)
			return r;
		(void)poll(NULL, 0, AGAIN_MS);
	} while (cm_clock_ms() < end_ms);
	cm_err_set(err, "the cluster did not confirm the request within %d s; it may still take "
		   "effect", ask->timeout_s);
	return -ETIMEDOUT;
}

int report_pause(const struct report_ask *ask, const char *uuid, bool is_paused,
		 struct cm_errmsg *err)
{
	return throttle(ask, uuid, "pause", is_paused, err);
}

int report_limit(const struct report_ask *ask, const char *uuid, uint64_t bytes_s,
		 struct cm_errmsg *err)
{
	if (bytes_s > REPORT_RATE_MAX_BYTES_S || (bytes_s && bytes_s < 1024)) {
		cm_err_set(err, "a rate is from 1 KiB/s to 1 TiB/s, or 0 for no limit");
		return -EINVAL;
	}
	return throttle(ask, uuid, "rate_kib_s", bytes_s / 1024, err);
}
