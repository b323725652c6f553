/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_ctl.c - verbs of the control socket.
 */
#include "daemons/cmirrord/host.h"

#include <errno.h>
#include <string.h>

#include "daemons/cmirrord/node_names.h"
#include "lib/daemon/lg.h"

static struct mlog *mlog_named(struct host *host, struct ctl_conn *conn,
			       const struct ctl_req *req);
static void verb_legs(struct host *host, struct ctl_conn *conn, const struct ctl_req *req);
static void verb_quiesce(struct host *host, struct ctl_conn *conn, const struct ctl_req *req);
static void verb_rest(struct host *host, struct ctl_conn *conn, const struct ctl_req *req);
static void verb_levels(struct host *host, struct ctl_conn *conn, const struct ctl_req *req);
static void verb_room(struct host *host, struct ctl_conn *conn, const struct ctl_req *req);
static void verb_pv_error(struct host *host, struct ctl_conn *conn, const struct ctl_req *req);
static void verb_access(struct host *host, struct ctl_conn *conn, const struct ctl_req *req);
static void verb_log(struct ctl_conn *conn);

void host_ctl(void *ctx, struct ctl_conn *conn, const struct ctl_req *req)
{
	const char *uuid = ctl_req_get(req, "uuid");
	struct host *host = ctx;

	if (!strcmp(req->verb, "preflight")) {
		preflight_start(host, conn, req);
		return;
	}
	/* The answers name the client of new tables. Only a preflight reports a failure. */
	(void)!host_kmod_follow(host, &(struct cm_errmsg){ "" });
	if (!strcmp(req->verb, "witness-remove")) {
		host_witnesses_remove(host, conn, req);
		return;
	}
	if (host_legs_request(host, conn, req))
		return;
	if (!strcmp(req->verb, "legs")) {
		verb_legs(host, conn, req);
	} else if (!strcmp(req->verb, "quiesce")) {
		verb_quiesce(host, conn, req);
	} else if (!strcmp(req->verb, "rest")) {
		verb_rest(host, conn, req);
	} else if (!strcmp(req->verb, "room")) {
		verb_room(host, conn, req);
	} else if (!strcmp(req->verb, "pv-error")) {
		verb_pv_error(host, conn, req);
	} else if (!strcmp(req->verb, "access")) {
		verb_access(host, conn, req);
	} else if (!strcmp(req->verb, "log")) {
		verb_log(conn);
	} else if (!strcmp(req->verb, "map") || !strcmp(req->verb, "throttle") ||
		   !strcmp(req->verb, "suspect") || !strcmp(req->verb, "leg-compared")) {
		if (mlog_named(host, conn, req))
			host_admin(mlog_find(host, uuid), conn, req);
	} else if (!strcmp(req->verb, "confirm-off")) {
		host_confirm_off(host, conn, req);
	} else if (!strcmp(req->verb, "report")) {
		host_show_report(host, conn, req);
	} else if (uuid && !mlog_named(host, conn, req)) {
		/* it has answered */
	} else if (!strcmp(req->verb, "status")) {
		host_show_status(host, conn, uuid, true, 0);
	} else if (!strcmp(req->verb, "levels")) {
		verb_levels(host, conn, req);
	} else if (!strcmp(req->verb, "stats")) {
		host_show_stats(host, conn, uuid);
	} else if (!strcmp(req->verb, "dump")) {
		host_show_dump(host, conn, uuid);
	} else {
		ctl_error(conn, -EINVAL, "unknown request \"%.40s\"; known: status, levels, stats, "
			  "dump, log, report, map, throttle, suspect, preflight, legs, quiesce, "
			  "rest, room, access, confirm-off, pin, unpin, legs-status, "
			  "legs-watch, legs-failed, legs-reachable, legs-offline, legs-online, "
			  "pv-error, witness-remove", req->verb);
	}
	ctl_end(conn);
	host_settle(host);
}

/* The log of uuid=; NULL when there is none: then the error has been answered. */
static struct mlog *mlog_named(struct host *host, struct ctl_conn *conn,
			       const struct ctl_req *req)
{
	const char *uuid = ctl_req_get(req, "uuid");
	struct mlog *mlog = uuid ? mlog_find(host, uuid) : NULL;

	if (!uuid)
		ctl_error(conn, -EINVAL, "%s needs uuid=<dm uuid of the log>", req->verb);
	else if (!mlog)
		ctl_error(conn, -ENOENT, "log %.128s is not active on this node", uuid);
	return mlog;
}

static void verb_legs(struct host *host, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct mlog *mlog = mlog_named(host, conn, req);
	const char *devs = ctl_req_get(req, "devs");
	struct cm_errmsg err;
	int r;

	if (!mlog)
		return;
	r = outside_legs_set(mlog->outside, devs ? devs : "", mlog->ctr.legs.set.images, &err);
	if (r)
		ctl_error(conn, r, "%s", err.text);
	else
		ctl_ok(conn);
}

/* 0 or 1 of on=; -EINVAL when it is neither: then the error has been answered. */
static int on_get(struct ctl_conn *conn, const struct ctl_req *req)
{
	struct cm_errmsg err;
	uint64_t on;

	if (!ctl_req_get_u64(req, "on", 1, &on, &err))
		return (int)on;
	ctl_error(conn, -EINVAL, "%s", err.text);
	return -EINVAL;
}

static void verb_quiesce(struct host *host, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct mlog *mlog = mlog_named(host, conn, req);
	int on = mlog ? on_get(conn, req) : -ENOENT;

	if (on < 0)
		return;
	outside_quiet(mlog->outside, on);
	ctl_ok(conn);
}

static void verb_rest(struct host *host, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct mlog *mlog = mlog_named(host, conn, req);
	int on = mlog ? on_get(conn, req) : -ENOENT;

	if (on < 0)
		return;
	if (!on)
		rest_end(mlog);
	if (on && rest_begin(mlog))
		ctl_error(conn, -EBUSY, "the log of %s is still busy on this node: try again",
			  mlog->subject);
	else
		ctl_ok(conn);
}

/* Unlike uuid=, only= may name a log that does not exist. since_ms= is for log_has_news(). */
static void verb_levels(struct host *host, struct ctl_conn *conn, const struct ctl_req *req)
{
	const char *uuid = ctl_req_get(req, "uuid");
	struct cm_errmsg ignored;
	uint64_t since_ms;

	if (ctl_req_get_u64(req, "since_ms", UINT64_MAX, &since_ms, &ignored))
		since_ms = 0;
	host_show_status(host, conn, uuid ? uuid : ctl_req_get(req, "only"), false, since_ms);
}

static void verb_pv_error(struct host *host, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct cmn_event ev = { .type = CMN_EV_PV_ERROR };
	struct cm_errmsg err;

	if (ctl_req_get_u64(req, "pv", UINT32_MAX, &ev.id, &err)) {
		ctl_error(conn, -EINVAL, "%s", err.text);
		return;
	}
	host_step(host, &ev);
	ctl_ok(conn);
}

/* Could "count" more mirrors be activated? The default is one. */
static void verb_room(struct host *host, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct cmn_room room = cmn_room(host->cmn);
	struct cm_errmsg err;
	uint64_t count = 1;

	if (ctl_req_get_u64(req, "count", UINT32_MAX, &count, &err) == -EINVAL)
		ctl_error(conn, -EINVAL, "%s", err.text);
	else if (cmn_check_room(host->cmn, "", &err))
		ctl_error(conn, -ENOSPC, "%s", node_names_expand(host->clu, err.text).text);
	else if (room.used + count > room.limit)
		ctl_error(conn, -ENOSPC, "%u of at most %u mirrors are active, so %u more do not "
			  "fit: deactivate some on all nodes", room.used, room.limit,
			  (uint32_t)count);
	else
		ctl_ok(conn);
}

/* Could the next table of this log open its devices? */
static void verb_access(struct host *host, struct ctl_conn *conn, const struct ctl_req *req)
{
	const struct mlog *mlog = mlog_named(host, conn, req);
	struct cm_errmsg err;

	if (mlog && log_copies_check_access(&mlog->ctr, &err))
		ctl_error(conn, -EACCES, "cmirrord cannot open the log of %s: %s", mlog->subject,
			  err.text);
	else if (mlog)
		ctl_ok(conn);
}

static void line_put(void *ctx, const char *line)
{
	ctl_put(ctx, "line", "%s", line);
}

static void verb_log(struct ctl_conn *conn)
{
	ctl_ok(conn);
	lg_dump(line_put, conn);
}
