/* SPDX-License-Identifier: GPL-2.0-only */
/* legs_client.c - the client functions of legs_ctl.h. */
#include "lib/daemon/legs_ctl.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define REPLY_S		20	/* on top of the request's own timeout */
#define LEAVE_MS	6000u
#define WORDS_BYTES	1100u	/* of a verb with its arguments */

struct reply {
	struct legs_report report;
	struct legs_cursor cursor;
	char uuid[KABI_UUID_BYTES];
	legs_changed_fn *changed;
	void *ctx;
	bool is_bad;
};

static void reply_line(void *ctx, const char *key, const char *value)
{
	struct reply *reply = ctx;

	if (!strcmp(key, "log")) {
		(void)snprintf(reply->uuid, sizeof(reply->uuid), "%s", value);
		memset(&reply->report, 0, sizeof(reply->report));
	} else if (!strcmp(key, "life")) {
		reply->cursor.life = strtoull(value, NULL, 10);
	} else if (!strcmp(key, "serial")) {
		reply->cursor.serial = strtoull(value, NULL, 10);
	} else if (*key) {
		reply->is_bad |= legs_report_take(&reply->report, key, value) < 0;
	} else if (reply->changed && !reply->is_bad) {
		/* The cursor is the last object, so an empty line follows every log. */
		reply->changed(reply->ctx, reply->uuid, &reply->report);
	}
}

static int request_send(const char *path, const char *words, const char *uuid, uint32_t timeout_ms,
			struct cm_errmsg *err)
{
	char request[CTL_REQ_MAX];

	(void)snprintf(request, sizeof(request), "%s timeout_ms=%u", words, timeout_ms);
	if (uuid && ctl_req_add(request, sizeof(request), "uuid", uuid)) {
		cm_err_set(err, "invalid log uuid");
		return -EINVAL;
	}
	return ctl_client_send(path, request, (int)(timeout_ms / 1000) + REPLY_S, err);
}

/* @fd is the result of request_send(). */
static int reply_receive(const char *path, int fd, struct reply *reply, struct cm_errmsg *err)
{
	int r = fd < 0 ? fd : ctl_client_receive(path, fd, reply_line, reply, err);

	if (r || !reply->is_bad)
		return r;
	cm_err_set(err, "%s: invalid leg status in the reply", path);
	return -EPROTO;
}

static int call_for_report(const char *path, const char *words, const char *uuid,
			   uint32_t timeout_ms, struct legs_report *report, struct cm_errmsg *err)
{
	struct reply reply = { .is_bad = false };
	int r = reply_receive(path, request_send(path, words, uuid, timeout_ms, err), &reply, err);

	*report = reply.report;
	return r;
}

static int call_with_legs(const char *path, const char *verb, const char *uuid, uint32_t legs,
			  uint32_t timeout_ms, struct cm_errmsg *err)
{
	struct legs_report ignored;
	char words[WORDS_BYTES];

	(void)snprintf(words, sizeof(words), "%s legs=%u", verb, legs);
	return call_for_report(path, words, uuid, timeout_ms, &ignored, err);
}

int legs_ctl_status(const char *path, const char *uuid, struct legs_report *report,
		    struct cm_errmsg *err)
{
	return call_for_report(path, "legs-status", uuid, 0, report, err);
}

static int gens_append(char words[WORDS_BYTES], int len, const char *key,
		       const uint64_t gen[LEGS_MAX])
{
	len += snprintf(words + len, WORDS_BYTES - (size_t)len, " %s=\"", key);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
		len += snprintf(words + len, WORDS_BYTES - (size_t)len, "%" PRIu64 "%c", gen[nr],
				nr + 1 < LEGS_MAX ? ' ' : '"');
	return len;
}

int legs_ctl_pin(const char *path, const char *uuid, const struct cml_pin *pin,
		 uint32_t timeout_ms, struct legs_report *report, struct cm_errmsg *err)
{
	char words[WORDS_BYTES];
	int len = snprintf(words, sizeof(words), "pin client=%s wants_layout=%d missing=%u "
			   "force=%u marked=%u unvouched=%u witnesses_complete=%d "
			   "witnesses_blank=%d",
			   pin->client == WIRE_CLIENT_KMOD ? "kmod" : "connector",
			   pin->wants_layout, pin->missing, pin->force, pin->marked, pin->unvouched,
			   pin->witnesses.is_complete, pin->witnesses.is_blank);

	len = gens_append(words, len, "stale_gen", pin->witnesses.stale_gen);
	len = gens_append(words, len, "min_gen", pin->witnesses.min_gen);
	len += snprintf(words + len, sizeof(words) - (size_t)len, " waives_witnesses=%d absent=\"",
			pin->waives_witnesses);
	for (uint32_t i = 0; i < WIRE_NODES_MAX; i++)
		len += snprintf(words + len, sizeof(words) - (size_t)len, "%u%c", pin->absent[i],
				i + 1 < WIRE_NODES_MAX ? ' ' : '"');
	return call_for_report(path, words, uuid, timeout_ms, report, err);
}

int legs_ctl_unpin(const char *path, const char *uuid, struct cm_errmsg *err)
{
	struct legs_report ignored;

	return call_for_report(path, "unpin", uuid, LEAVE_MS, &ignored, err);
}

int legs_ctl_failed(const char *path, const char *uuid, uint32_t legs, struct cm_errmsg *err)
{
	return call_with_legs(path, "legs-failed", uuid, legs, 0, err);
}

int legs_ctl_reachable(const char *path, const char *uuid, uint32_t legs, uint32_t compare,
		       uint64_t drained_epoch, struct cm_errmsg *err)
{
	char verb[80];

	(void)snprintf(verb, sizeof(verb), "legs-reachable compare=%u drained=%llu", compare,
		       (unsigned long long)drained_epoch);
	return call_with_legs(path, verb, uuid, legs, 0, err);
}

int legs_ctl_marked(const char *path, const char *uuid, uint64_t ask, uint32_t legs,
		    uint32_t offline, uint32_t missing, struct cm_errmsg *err)
{
	char verb[80];

	(void)snprintf(verb, sizeof(verb), "legs-marked ask=%llu offline=%u missing=%u",
		       (unsigned long long)ask, offline, missing);
	return call_with_legs(path, verb, uuid, legs, 0, err);
}

int legs_ctl_compared(const char *path, const char *uuid, const struct legs_comparison *part,
		      const struct legs_differences *found, struct legs_report *report,
		      struct cm_errmsg *err)
{
	char words[WORDS_BYTES + 11 * LEGS_DIFFERENCES_MAX];
	int len = snprintf(words, sizeof(words), "leg-compared leg=%u from=%" PRIu64 " to=%" PRIu64
			   " region_size_sect=%u", part->nr, part->from, part->to,
			   found->region_size_sect);

	for (uint32_t i = 0; i < found->count; i++)
		len += snprintf(words + len, sizeof(words) - (size_t)len, "%s%u",
				i ? "," : " regions=", found->region_nr[i]);
	return call_for_report(path, words, uuid, 0, report, err);
}

static void list_append(char words[WORDS_BYTES], const char *key, const uint32_t list[LEGS_MAX])
{
	int len = (int)strlen(words);

	len += snprintf(words + len, WORDS_BYTES - (size_t)len, " %s=\"", key);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
		len += snprintf(words + len, WORDS_BYTES - (size_t)len, "%u%c", list[nr],
				nr + 1 < LEGS_MAX ? ' ' : '"');
}

int legs_ctl_domains(const char *path, const char *uuid, const struct legs_placement *placement,
		     struct cm_errmsg *err)
{
	struct legs_report ignored;
	char words[WORDS_BYTES];

	(void)snprintf(words, sizeof(words), "legs-domains preferred=%u",
		       placement->domains.preferred);
	list_append(words, "ids", placement->id);
	list_append(words, "domains", placement->domains.of);
	list_append(words, "pvs", placement->domains.pv);
	return call_for_report(path, words, uuid, 0, &ignored, err);
}

int legs_ctl_offline(const char *path, const char *uuid, uint32_t legs, uint32_t timeout_ms,
		     struct cm_errmsg *err)
{
	return call_with_legs(path, "legs-offline", uuid, legs, timeout_ms, err);
}

int legs_ctl_online(const char *path, const char *uuid, uint32_t legs, uint32_t timeout_ms,
		    struct cm_errmsg *err)
{
	return call_with_legs(path, "legs-online", uuid, legs, timeout_ms, err);
}

int legs_ctl_watch_send(const char *path, const struct legs_cursor *cursor, uint32_t timeout_ms,
			struct cm_errmsg *err)
{
	char words[WORDS_BYTES];

	(void)snprintf(words, sizeof(words), "legs-watch life=%" PRIu64 " after=%" PRIu64,
		       cursor->life, cursor->serial);
	return request_send(path, words, NULL, timeout_ms, err);
}

int legs_ctl_watch_receive(const char *path, int fd, struct legs_cursor *cursor,
			   legs_changed_fn *changed, void *ctx, struct cm_errmsg *err)
{
	struct reply reply = { .changed = changed, .ctx = ctx };
	int r = reply_receive(path, fd, &reply, err);

	if (!r)
		*cursor = reply.cursor;
	return r;
}
