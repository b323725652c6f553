/* SPDX-License-Identifier: GPL-2.0-only */
/* cmq.c - requests to cmirrord, and its status read back. */
#include "daemons/clvmd/worker/cmq.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"

#define SETTLE_STEPS 50u	/* 100 ms apart */

static int call(const char *request, ctl_line_fn *line, void *ctx, struct cm_errmsg *err)
{
	int r = ctl_client_call(CMIRRORD_SOCKET, request, CMQ_TIMEOUT_S, line, ctx, err);

	if (r == -ECONNREFUSED)
		cm_err_set(err, "cmirrord is not running: start it (systemctl start cmirrord)");
	else if (r == -ETIMEDOUT)
		cm_err_set(err, "cmirrord did not answer within %d s: see its journal",
			   CMQ_TIMEOUT_S);
	return r;
}

/* ---- status ---- */

static bool is_true(const char *value)
{
	return !strcmp(value, "1") || !strcmp(value, "yes") || !strcmp(value, "true");
}

static uint32_t list_parse(const char *value, uint32_t *node)
{
	uint32_t count = 0;

	while (*value && count < CMQ_NODES_MAX) {
		char *end;
		unsigned long id = strtoul(value, &end, 10);

		if (end == value)
			break;
		node[count++] = (uint32_t)id;
		value = *end == ',' ? end + 1 : end;
	}
	return count;
}

static void node_line(struct cmq_status *s, const char *key, const char *value)
{
	if (!strcmp(key, "nodeid"))
		s->nodeid = (uint32_t)strtoul(value, NULL, 10);
	else if (!strcmp(key, "quorate"))
		s->is_quorate = is_true(value);
	else if (!strcmp(key, "usable"))
		s->is_usable = is_true(value);
	else if (!strcmp(key, "fencing"))
		(void)snprintf(s->fencing, sizeof(s->fencing), "%.63s", value);
	else if (!strcmp(key, "client"))
		s->client = !strcmp(value, "kmod") ? MIR_CLIENT_MODULE : MIR_CLIENT_STOCK;
	else if (!strcmp(key, "members"))
		s->member_count = list_parse(value, s->member);
}

static void log_line(struct cmq_status *s, const char *key, const char *value)
{
	if (!strcmp(key, "state"))
		(void)snprintf(s->state, sizeof(s->state), "%.31s", value);
	else if (!strcmp(key, "why"))
		(void)snprintf(s->why, sizeof(s->why), "%.255s", value);
	else if (!strcmp(key, "log_failed"))
		s->has_failed_log = is_true(value);
	else if (!strcmp(key, "log_io"))
		s->log_io_count = (uint32_t)strtoul(value, NULL, 10);
	else if (!strcmp(key, "region_count"))
		s->region_count = strtoull(value, NULL, 10);
	else if (!strcmp(key, "in_sync_count"))
		s->in_sync_count = strtoull(value, NULL, 10);
	else if (!strcmp(key, "unproven"))
		s->unproven_count = strtoull(value, NULL, 10);
}

/* Nobody lets it in again by himself: t0: the coordinator's path to the log hangs, and a mirror is
 * resumed elsewhere; t1: 30 s later the ioctl is answered, and writes are held; t2: the path is
 * back. */
static void refused_line(struct cmq_reader *r, const char *key, const char *value)
{
	if (r->watch.on_wish && !strcmp(key, "state") && !strcasecmp(value, "refused"))
		r->watch.on_wish(r->watch.ctx, r->level_uuid);
}

static void refresh_wanted(struct cmq_reader *r)
{
	if (r->watch.on_wish && !r->is_told)
		r->watch.on_wish(r->watch.ctx, r->member_log);
	r->is_told = true;
}

static void member_line(struct cmq_reader *r, const char *key, const char *value)
{
	struct cmq_status *s = r->status;

	if (!strcmp(key, "log"))
		(void)snprintf(r->member_log, sizeof(r->member_log), "%.128s", value);
	if (r->uuid && strcmp(r->member_log, r->uuid))
		return;
	if (!strcmp(key, "log") && s->log_member_count < CMQ_NODES_MAX)
		s->log_member[s->log_member_count++] = r->member;
	if (!strcmp(key, "gone") && is_true(value) && s->log_member_count)
		s->log_member_count--;
	if (r->member != s->nodeid)
		return;
	if (!strcmp(key, "needs_resume")) {
		s->needs_resume = is_true(value);
		if (s->needs_resume || s->has_failed_log)
			refresh_wanted(r);
	} else if (!strcmp(key, "leg_failed")) {
		s->has_failed_leg = is_true(value);
		if (s->has_failed_leg)
			refresh_wanted(r);
	} else if (!strcmp(key, "needs_reload")) {
		s->needs_reload = is_true(value);
	}
}

void cmq_reader_end(struct cmq_reader *r)
{
	if (r->watch.on_log && *r->level_uuid)
		r->watch.on_log(r->watch.ctx, r->level_uuid, r->status);
	r->level_uuid[0] = '\0';
}

/* The first key of an object names its kind. */
static void object_begin(struct cmq_reader *r, const char *key, const char *value)
{
	if (!strcmp(key, "cmirrord")) {
		r->in = CMQ_IN_NODE;
	} else if (!strcmp(key, "log")) {
		bool is_wanted = !r->uuid || !strcmp(value, r->uuid);

		cmq_reader_end(r);
		if (is_wanted) {
			r->status->log_member_count = 0;
			r->status->has_failed_leg = false;
		}
		(void)snprintf(r->level_uuid, sizeof(r->level_uuid), "%.128s", value);
		r->in = is_wanted ? CMQ_IN_LOG : CMQ_IN_OTHER;
		r->status->has_log = r->status->has_log || is_wanted;
	} else if (!strcmp(key, "member")) {
		r->in = CMQ_IN_MEMBER;
		r->member = (uint32_t)strtoul(value, NULL, 10);
		r->member_log[0] = '\0';
		r->is_told = false;
	} else {
		r->in = CMQ_IN_OTHER;
	}
}

void cmq_reader_line(void *reader, const char *key, const char *value)
{
	struct cmq_reader *r = reader;

	if (!*key) {
		r->in = CMQ_AT_START;
	} else if (r->in == CMQ_AT_START) {
		object_begin(r, key, value);
	} else if (r->in == CMQ_IN_NODE) {
		node_line(r->status, key, value);
	} else if (r->in == CMQ_IN_LOG) {
		log_line(r->status, key, value);
		refused_line(r, key, value);
	} else if (r->in == CMQ_IN_MEMBER) {
		member_line(r, key, value);
	}
}

int cmq_status(const char *uuid, struct cmq_status *status, struct cm_errmsg *err)
{
	struct cmq_reader reader = { .status = status, .uuid = uuid ? uuid : "" };
	char request[CTL_REQ_MAX] = "levels";
	int r = ctl_req_add(request, sizeof(request), "only", *reader.uuid ? reader.uuid : "-");

	memset(status, 0, sizeof(*status));
	return r ? r : call(request, cmq_reader_line, &reader, err);
}

int cmq_look_send(uint64_t since_ms, int timeout_s)
{
	struct cm_errmsg ignored;
	char request[64] = "levels";

	if (since_ms)
		(void)snprintf(request, sizeof(request), "levels since_ms=%" PRIu64, since_ms);
	return ctl_client_send(CMIRRORD_SOCKET, request, timeout_s, &ignored);
}

int cmq_look_receive(int fd, const struct cmq_watch *watch, struct cmq_status *node)
{
	struct cmq_reader reader = { .status = node, .watch = *watch };
	struct cm_errmsg ignored;
	int r;

	memset(node, 0, sizeof(*node));
	r = ctl_client_receive(CMIRRORD_SOCKET, fd, cmq_reader_line, &reader, &ignored);
	if (!r)
		cmq_reader_end(&reader);
	return r;
}

/* ---- orders ---- */

/* What is on the log is lost or was never there; nothing but a new log helps. */
static bool needs_new_log(int r)
{
	return r == CM_E_DISK_MAGIC || r == CM_E_DISK_CSUM || r == CM_E_DISK_UUID;
}

static void preflight_line(void *ctx, const char *key, const char *value)
{
	struct cmq_outsiders *list = ctx;
	char *boot_id;

	if (strcmp(key, "outsider") || !list || list->count == DISK_SLOTS_MAX)
		return;
	list->at[list->count].nodeid = (uint32_t)strtoul(value, &boot_id, 10);
	list->count += sscanf(boot_id, "%32s", list->at[list->count].boot_id) == 1;
}

/* Whenever a daemon comes or goes the members need a moment to agree: no reason to refuse. */
static int preflight_call(const char *request, struct cmq_outsiders *list, struct cm_errmsg *err)
{
	int r = call(request, preflight_line, list, err);

	for (uint32_t i = 0; r == -EAGAIN && i < SETTLE_STEPS; i++) {
		(void)poll(NULL, 0, 100);
		r = call(request, preflight_line, list, err);
	}
	return r;
}

int cmq_preflight(const struct mir *mir, const struct mir_devs *devs,
		  struct cmq_outsiders *outsiders, struct cm_errmsg *err)
{
	char request[CTL_REQ_MAX] = "preflight", dev[32], name[300], legs[KABI_LEGS_BYTES];
	struct mir_live live;
	struct cm_errmsg why = { .text = "" };
	int r = ctl_req_add(request, sizeof(request), "uuid", mir->log_uuid);

	(void)snprintf(name, sizeof(name), "%s/%s", mir->vg_name,
		       mir->has_log ? mir->log_name : mir->lv_name);
	if (!r)
		r = ctl_req_add(request, sizeof(request), "name", name);

	if (!r)
		r = ctl_req_add(request, sizeof(request), "type",
				mir->has_log ? "clustered-disk" : "clustered-core");
	mir_live_describe(mir, devs, MIR_CLIENT_STOCK, &live);
	if (!r && kabi_legs_print(&live.legs, legs))
		r = ctl_req_add(request, sizeof(request), "leg_args", legs);
	(void)snprintf(dev, sizeof(dev), "%u:%u", live.log.major, live.log.minor);
	if (!r && mir->has_log)
		r = ctl_req_add(request, sizeof(request), "logdev", dev);
	if (r)
		return r;
	(void)snprintf(request + strlen(request), sizeof(request) - strlen(request),
		       " len_sect=%" PRIu64 " region_size_sect=%u gen=%u legs=%016" PRIx64,
		       mir->len_sect, mir->region_size_sect, live.gen, live.legs_hash);
	r = preflight_call(request, outsiders, &why);
	if (needs_new_log(r))
		cm_err_set(err, "%.300s: a wrong or damaged device? If it is the right one: "
			   "lvchange --resync %s/%s (causes a full resync)", why.text,
			   mir->vg_name, mir->lv_name);
	else if (r)
		cm_err_set(err, "%s", why.text);
	return r;
}

int cmq_legs(const char *uuid, const struct mir_dev *leg, uint32_t leg_count, struct cm_errmsg *err)
{
	char request[CTL_REQ_MAX] = "legs", devs[32 * MIR_LEGS_MAX] = "";
	size_t len = 0;
	int r = ctl_req_add(request, sizeof(request), "uuid", uuid);

	for (uint32_t i = 0; i < leg_count; i++)
		len += (size_t)snprintf(devs + len, sizeof(devs) - len, "%s%u:%u", i ? "," : "",
					leg[i].major, leg[i].minor);
	if (!r)
		r = ctl_req_add(request, sizeof(request), "devs", devs);
	return r ? r : call(request, NULL, NULL, err);
}

static int call_on_off(const char *verb, const char *uuid, bool is_on, struct cm_errmsg *err)
{
	char request[CTL_REQ_MAX];
	int r;

	(void)snprintf(request, sizeof(request), "%s on=%d", verb, is_on);
	r = ctl_req_add(request, sizeof(request), "uuid", uuid);
	return r ? r : call(request, NULL, NULL, err);
}

int cmq_room(uint32_t count, struct cm_errmsg *err)
{
	char request[32];

	(void)snprintf(request, sizeof(request), "room count=%u", count);
	return call(request, NULL, NULL, err);
}

int cmq_quiesce(const char *uuid, bool is_on, struct cm_errmsg *err)
{
	return call_on_off("quiesce", uuid, is_on, err);
}

int cmq_rest(const char *uuid, bool is_on, struct cm_errmsg *err)
{
	return call_on_off("rest", uuid, is_on, err);
}

int cmq_check_access(const char *uuid, struct cm_errmsg *err)
{
	char request[CTL_REQ_MAX] = "access";
	int r = ctl_req_add(request, sizeof(request), "uuid", uuid) ?:
		call(request, NULL, NULL, err);

	return r == -EACCES ? r : 0;
}
