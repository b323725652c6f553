/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_scrub.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <time.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/scrub_cluster.h"
#include "lib/daemon/scrub_summary.h"
#include "tools/ctl/ctl_source.h"

#define WAIT_STEP_MS	500
#define REPORT_STEPS	60U

struct visit {
	const struct call *call;
	/* Returns an exit code, or a negative code with @err. */
	int (*fn)(struct visit *visit, const struct scrub_mirror *mirror, struct cm_errmsg *err);
	/* Only a start does, since a status and a cancellation must work without the disks. */
	bool reads_metadata;
	json_t *mirrors;	/* for --json */
	int code;
};

static void result_note(struct visit *visit, const char *name, int r, const struct cm_errmsg *err)
{
	(void)fflush(stdout);
	if (r < 0)
		fprintf(stderr, "cmirrorctl: %s: %s\n", name, err->text);
	if (r && visit->code != EXIT_DIFFER)
		visit->code = r < 0 ? EXIT_FAILED : r;
}

static void mirror_visit(void *ctx, const struct scrub_mirror *mirror)
{
	struct visit *visit = ctx;
	struct cm_errmsg err = { .text = "" };

	result_note(visit, mirror->name, visit->fn(visit, mirror, &err), &err);
}

/* The named mirrors, or all. Returns the exit code. */
static int mirrors_visit(struct visit *visit)
{
	if (!*visit->call->names)
		scrub_mirror_each(mirror_visit, visit);
	for (char **name = visit->call->names; *name; name++) {
		struct scrub_mirror mirror;
		struct cm_errmsg err;
		int r = visit->reads_metadata ?
			source_identify(*name, &mirror, &err) :
			scrub_mirror_await(name_as_lv(*name).text, NULL, &mirror, &err);

		if (r)
			result_note(visit, *name, r, &err);
		else
			mirror_visit(visit, &mirror);
	}
	return visit->code;
}

/* Without clvmd, the list of mirrors is empty or outdated. */
static int clvmd_check(const struct call *call, struct cm_errmsg *err)
{
	int r = ctl_client_call(CLVMD_SOCKET, "peers", call->timeout_s, NULL, NULL, err);

	if (r != -ECONNREFUSED)
		return r;
	cm_err_set(err, "clvmd is not running: start it (systemctl start clvmd)");
	return -ENOTCONN;
}

static int repair_request(const struct call *call, const struct scrub_mirror *mirror,
			  struct cm_errmsg *err)
{
	uint64_t source_id;
	MIR_AUTO *mir = NULL;
	int r = source_prepare(call, mirror->name, &mir, err);

	if (r)
		return r;
	source_id = scrub_source_id(mir->leg->uuid);
	if (call->from && mir->leg_count > 2)
		source_id |= SCRUB_SOURCE_NAMED;
	return scrub_request(mirror->dm_uuid, SCRUB_REPAIR, source_id, err);
}

static int start(struct visit *visit, const struct scrub_mirror *mirror, struct cm_errmsg *err)
{
	int r = visit->call->repairs ? repair_request(visit->call, mirror, err) :
				       scrub_request(mirror->dm_uuid, SCRUB_CHECK, 0, err);

	if (!r)
		printf("%s: a scrub is queued.\n", mirror->name);
	return r;
}

/* The timers of all nodes derive the same request from the same record, so it runs only once. */
static int start_if_due(struct visit *visit, const struct scrub_mirror *mirror,
			struct cm_errmsg *err)
{
	struct scrub_record record = scrub_store_read(mirror->dm_uuid);
	uint64_t now_s = (uint64_t)time(NULL);
	int r;

	if (!scrub_is_due(&record, visit->call->older_than_days, now_s))
		return 0;
	scrub_request_set(&record, SCRUB_CHECK, false, 0, now_s);
	r = scrub_exchange(mirror->dm_uuid, &record, err);
	if (!r && scrub_pending(&record))
		printf("%s: a scrub is queued.\n", mirror->name);
	return r;
}

static int cancel(struct visit *visit, const struct scrub_mirror *mirror, struct cm_errmsg *err)
{
	struct scrub_record record = scrub_store_read(mirror->dm_uuid);
	int r;

	if (!*visit->call->names && !scrub_pending(&record))
		return 0;
	r = scrub_request(mirror->dm_uuid, SCRUB_CANCEL, 0, err);
	if (!r)
		printf("%s: %s.\n", mirror->name,
		       scrub_pending(&record) ? "the scrub is cancelled" : "no scrub is queued");
	return r;
}

/* Says why a scrub waits, unless that is what was @last said. Outlasts a restart of clvmd. */
static int wait_report(const struct call *call, const char *name, struct scrub_summary *last,
		       struct cm_errmsg *err)
{
	struct scrub_summary now;
	int r = clvmd_check(call, err);

	for (uint32_t i = 0; r == -ENOTCONN && i < REPORT_STEPS; i++) {
		(void)poll(NULL, 0, WAIT_STEP_MS);
		r = clvmd_check(call, err);
	}
	if (r == -ENOTCONN)
		return r;
	scrub_summary_get(name, &now);
	if (!strcmp(now.state, "waiting") && strcmp(now.text, last->text) != 0)
		fprintf(stderr, "cmirrorctl: %s: %s\n", name, now.text);
	*last = now;
	return 0;
}

static int end_await(const struct call *call, const struct scrub_mirror *mirror,
		     struct cm_errmsg *err)
{
	struct scrub_record record = scrub_store_read(mirror->dm_uuid);
	bool was_pending = scrub_pending(&record) || !call->older_than_days;
	struct scrub_summary last = { .text = "" };
	struct scrub_mirror now;
	uint32_t steps = 0;

	for (; scrub_pending(&record); record = scrub_store_read(mirror->dm_uuid)) {
		if (!scrub_mirror_find(mirror->name, &now) ||
		    strcmp(now.dm_uuid, mirror->dm_uuid) != 0) {
			cm_err_set(err, "it was renamed or removed during the scrub");
			return -ESTALE;
		}
		if (++steps % REPORT_STEPS == 0 && wait_report(call, mirror->name, &last, err))
			return -ENOTCONN;
		(void)poll(NULL, 0, WAIT_STEP_MS);
	}
	cm_err_set(err, "the scrub was cancelled");
	return was_pending && record.request.id != record.state.finished_id ? -ECANCELED : 0;
}

static int show(struct visit *visit, const struct scrub_mirror *mirror, struct cm_errmsg *err)
{
	int r = visit->call->waits ? end_await(visit->call, mirror, err) : 0;
	struct scrub_summary summary;

	if (r)
		return r;
	scrub_summary_get(mirror->name, &summary);
	if (visit->call->as_json)
		scrub_json_add(visit->mirrors, mirror->name);
	else
		printf("%s: %s\n", mirror->name, *summary.text ? summary.text : "never scrubbed");
	return visit->call->waits && scrub_has_damage(&summary) ? EXIT_DIFFER : EXIT_OK;
}

int verb_scrub_status(const struct call *call, struct cm_errmsg *err)
{
	json_auto_t *json = json_object();
	struct visit visit = { .call = call, .fn = show, .mirrors = doc_array(json, "mirrors") };
	int r = clvmd_check(call, err);

	if (r)
		return r;
	r = mirrors_visit(&visit);
	if (call->as_json)
		doc_write(stdout, json);
	return r;
}

int verb_scrub_start(const struct call *call, struct cm_errmsg *err)
{
	struct visit visit = { .call = call, .fn = call->older_than_days ? start_if_due : start,
			       .reads_metadata = true };
	int r = clvmd_check(call, err);

	if (!r)
		r = mirrors_visit(&visit);
	return r || !call->waits ? r : verb_scrub_status(call, err);
}

int verb_scrub_cancel(const struct call *call, struct cm_errmsg *err)
{
	int r = clvmd_check(call, err);

	return r ? r : mirrors_visit(&(struct visit){ .call = call, .fn = cancel });
}
