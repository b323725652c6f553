/* SPDX-License-Identifier: GPL-2.0-only */
/* host_legs.c - see host_legs.h. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "daemons/cmirrord/host.h"

#define RESEND_MS	500u	/* a membership change cancels an offline or online message */

enum leg_wait { WAIT_NONE, WAIT_PIN, WAIT_UNPIN, WAIT_COMMIT, WAIT_CHANGE };

struct leg_verb {
	const char *name;
	enum leg_wait wait;
	bool has_legs, has_event;
	enum cmn_ev_type event;
};

static const struct leg_verb verbs[] = {
	{ .name = "legs-status", .wait = WAIT_NONE },
	{ .name = "legs-watch", .wait = WAIT_CHANGE },
	{ "pin", WAIT_PIN, false, true, CMN_EV_PIN },
	{ "unpin", WAIT_UNPIN, false, true, CMN_EV_UNPIN },
	{ "legs-failed", WAIT_NONE, true, true, CMN_EV_LEGS_FAILED },
	{ "legs-reachable", WAIT_NONE, true, true, CMN_EV_LEGS_REACHABLE },
	{ "legs-marked", WAIT_NONE, true, true, CMN_EV_LEGS_MARKED },
	{ "legs-domains", WAIT_NONE, false, true, CMN_EV_LEG_DOMAINS },
	{ "legs-offline", WAIT_COMMIT, true, true, CMN_EV_LEGS_OFFLINE },
	{ "legs-online", WAIT_COMMIT, true, true, CMN_EV_LEGS_ONLINE },
};

/* ---- status ---- */

static void wait_describe(const struct mlog *mlog, const struct cml_legs_status *legs, char *text,
			  size_t size)
{
	static struct cml_status status;	/* some KiB; one thread */

	cml_status(mlog->cml, &status);
	if (legs->marks_ask && legs->states.gen)
		(void)snprintf(text, size, "waiting for clvmd to mark the leg as stale");
	else if (legs->waits_for)
		(void)snprintf(text, size, "waiting for %s to acknowledge or be fenced",
			       clu_node_name(mlog->host->clu, legs->waits_for));
	else
		(void)snprintf(text, size, "%s",
			       *status.why ? status.why : "waiting for the leg record");
}

void host_legs_show(struct ctl_conn *conn, const struct mlog *mlog)
{
	struct legs_report report = {
		.write_errors = mlog->watch.write_errors,
		.witness_failed = witness_has_failed(mlog->witness),
	};

	cml_legs_status(mlog->cml, &report.status);
	if (report.status.pin == CML_PIN_WAITING)
		wait_describe(mlog, &report.status, report.pin_reason, sizeof(report.pin_reason));
	else if (report.status.pin == CML_PIN_REFUSED && report.status.refusal_text)
		(void)snprintf(report.pin_reason, sizeof(report.pin_reason), "%s",
			       report.status.refusal_text);
	legs_report_put(conn, &report);
}

bool host_legs_is_pinned(const struct mlog *mlog)
{
	struct cml_legs_status status;

	cml_legs_status(mlog->cml, &status);
	return status.pin == CML_PIN_WAITING || status.pin == CML_PIN_READY;
}

/* ---- legs-watch ---- */

void host_legs_touch(struct mlog *mlog)
{
	if (mlog->watch.is_touched)
		return;
	mlog->watch.is_touched = true;
	list_add_tail(&mlog->host->legs.touched, &mlog->watch.link);
}

static void change_detect(struct mlog *mlog)
{
	struct leg_watch *watch = &mlog->watch;
	struct cml_legs_status status;
	struct leg_watch_values now;

	watch->is_touched = false;
	list_del(&watch->link);
	cml_legs_status(mlog->cml, &status);
	/* The generation of a healthy mirror advances with its writes, which is no news. */
	if (status.states.current == leg_set_all(&status.set))
		status.states.gen = 1;
	now = (struct leg_watch_values){
		status.states.gen, status.is_committed, status.needs_table, status.is_cut_off,
		status.pin, watch->write_errors, status.to_compare, status.marks_ask,
	};
	if (!watch->serial || memcmp(&now, &watch->seen, sizeof(now)) != 0)
		watch->serial = ++mlog->host->legs.serial;
	watch->seen = now;
}

static void changes_put(const struct host *host, const struct leg_request *request)
{
	ctl_ok(request->conn);
	for (uint32_t i = 0; i < host->mlog_count; i++) {
		struct mlog *mlog = host->mlog[i];

		if (mlog->watch.serial <= request->after &&
		    !(request->since_ms && mlog->watch.serial &&
		      log_has_news(&mlog->news, mlog->cml, request->since_ms,
				   loop_now_ms(host->loop))))
			continue;
		ctl_put(request->conn, "log", "%s", host->mlog[i]->uuid);
		host_legs_show(request->conn, host->mlog[i]);
		ctl_next_object(request->conn);
	}
	ctl_put(request->conn, "life", "%" PRIu64, host->life);
	ctl_put(request->conn, "serial", "%" PRIu64, host->legs.serial);
}

/* ---- offline, online ---- */

/* 1 if the legs are as requested, 0 if the change can be sent, or an error of cml_may_offline(). */
static int change_check(const struct mlog *mlog, const struct leg_request *request,
			struct cm_errmsg *err)
{
	bool is_offline = request->verb->event == CMN_EV_LEGS_OFFLINE;
	struct cml_legs_status status;

	cml_legs_status(mlog->cml, &status);
	if (status.states.gen &&
	    (status.states.offline & request->legs) == (is_offline ? request->legs : 0))
		return 1;
	return (is_offline ? cml_may_offline : cml_may_online)(mlog->cml, request->legs, err);
}

static void change_send(struct host *host, struct leg_request *request)
{
	const struct mlog *mlog = mlog_find(host, request->uuid);
	struct cm_errmsg ignored;

	request->resend_ms = loop_now_ms(host->loop) + RESEND_MS;
	if (mlog && !change_check(mlog, request, &ignored))
		host_step(host, &(struct cmn_event){ .type = request->verb->event, .log = mlog->cml,
						     .legs = request->legs });
}

static int change_result(const struct mlog *mlog, const struct leg_request *request,
			 const struct cml_legs_status *status, bool is_due, struct cm_errmsg *err)
{
	int r = change_check(mlog, request, err);

	if (r > 0 && status->is_committed)
		return 0;
	if (r < 0 && (r != -EAGAIN || is_due))
		return r;
	if (!is_due)
		return -EINPROGRESS;
	wait_describe(mlog, status, err->text, sizeof(err->text));
	cm_err_wrap(err, "the change is not committed yet");
	return -ETIMEDOUT;
}

/* ---- requests ---- */

static int log_check(const struct mlog *mlog, const struct leg_request *request,
		     struct cm_errmsg *err)
{
	if (!mlog) {
		cm_err_set(err, "log %s is not active on this node", request->uuid);
		return -ENOENT;
	}
	if (!request->verb->has_event && request->verb->wait == WAIT_NONE)
		return 0;
	if (mlog->host->is_fenced) {
		cm_err_set(err, "this node is stopped: reboot it");
		return -ESHUTDOWN;
	}
	return 0;
}

/* -EINPROGRESS if the reply has to wait. */
static int request_result(const struct mlog *mlog, const struct leg_request *request, bool is_due,
			  struct cm_errmsg *err)
{
	struct cml_legs_status status;
	int r = log_check(mlog, request, err);
	bool is_done = true;

	if (r)
		return r;
	cml_legs_status(mlog->cml, &status);
	if (request->verb->wait == WAIT_COMMIT)
		return change_result(mlog, request, &status, is_due, err);
	if (request->verb->wait == WAIT_PIN)
		is_done = status.pin != CML_PIN_WAITING;
	if (request->verb->wait == WAIT_UNPIN)
		is_done = mlog_known_running(mlog) || mlog_has_left(mlog);
	return is_done || is_due ? 0 : -EINPROGRESS;
}

/* Returns whether it has replied. */
static bool request_finish(struct host *host, const struct leg_request *request)
{
	bool is_due = request->due_ms <= loop_now_ms(host->loop) || ctl_is_closed(request->conn);
	const struct mlog *mlog;
	struct cm_errmsg err;
	int r;

	if (request->verb->wait == WAIT_CHANGE) {
		if (!is_due && host->legs.serial == request->after)
			return false;
		changes_put(host, request);
		ctl_end(request->conn);
		return true;
	}
	mlog = mlog_find(host, request->uuid);
	r = request_result(mlog, request, is_due, &err);
	if (r == -EINPROGRESS)
		return false;
	if (r) {
		ctl_error(request->conn, r, "%s", err.text);
	} else {
		ctl_ok(request->conn);
		ctl_put(request->conn, "log", "%s", request->uuid);
		host_legs_show(request->conn, mlog);
	}
	ctl_end(request->conn);
	return true;
}

static int optional_get(const struct ctl_req *req, const char *key, uint64_t max, uint64_t *value,
			struct cm_errmsg *err)
{
	*value = 0;
	return ctl_req_get(req, key) ? ctl_req_get_u64(req, key, max, value, err) : 0;
}

static int request_parse(const struct host *host, const struct ctl_req *req,
			 struct leg_request *request, struct cm_errmsg *err)
{
	const char *uuid = ctl_req_get(req, "uuid");
	uint64_t timeout_ms, life, legs = 0;

	if (optional_get(req, "timeout_ms", LEGS_TIMEOUT_MAX_MS, &timeout_ms, err) ||
	    optional_get(req, "life", UINT64_MAX, &life, err) ||
	    optional_get(req, "since_ms", UINT64_MAX, &request->since_ms, err) ||
	    optional_get(req, "after", UINT64_MAX, &request->after, err) ||
	    (request->verb->has_legs && ctl_req_get_u64(req, "legs", UINT32_MAX, &legs, err)))
		return -EINVAL;
	if (request->verb->wait != WAIT_CHANGE && (!uuid || strlen(uuid) >= KABI_UUID_BYTES)) {
		cm_err_set(err, "%s needs uuid=<dm uuid of the log>", req->verb);
		return -EINVAL;
	}
	(void)snprintf(request->uuid, sizeof(request->uuid), "%s", uuid ? uuid : "");
	request->legs = (uint32_t)legs;
	request->due_ms = loop_now_ms(host->loop) + timeout_ms;
	if (life != host->life)
		request->after = 0;
	return 0;
}

static int request_start(struct host *host, const struct ctl_req *req, struct leg_request *request,
			 struct cm_errmsg *err)
{
	struct cmn_event ev = { .type = request->verb->event, .legs = request->legs };
	const struct mlog *mlog = mlog_find(host, request->uuid);
	bool may_be_empty = ev.type == CMN_EV_LEGS_REACHABLE || ev.type == CMN_EV_LEGS_MARKED;
	int r = log_check(mlog, request, err);
	struct leg_domains domains;
	struct cml_pin pin;
	uint64_t offline, missing;

	if (r)
		return r;
	if (ev.legs & ~leg_set_all(&mlog->ctr.legs.set) ||
	    (request->verb->has_legs && !ev.legs && !may_be_empty)) {
		cm_err_set(err, "legs=%u: must be a mask of the mirror's %u legs", ev.legs,
			   mlog->ctr.legs.set.count);
		return -EINVAL;
	}
	if (optional_get(req, "compare", mlog->ctr.legs.set.images, &ev.id, err) ||
	    optional_get(req, "offline", mlog->ctr.legs.set.images, &offline, err) ||
	    optional_get(req, "missing", leg_set_all(&mlog->ctr.legs.set), &missing, err) ||
	    optional_get(req, "drained", UINT64_MAX, &ev.drained_epoch, err))
		return -EINVAL;
	if (ev.type == CMN_EV_LEGS_MARKED && ctl_req_get_u64(req, "ask", UINT64_MAX, &ev.id, err))
		return -EINVAL;
	if (ev.type == CMN_EV_PIN) {
		if (legs_pin_parse(req, &mlog->ctr.legs.set, &pin, err))
			return -EINVAL;
		if (!mlog->inst_count)	/* the log is closing */
			return log_check(NULL, request, err);
		ev.pin = &pin;
	}
	if (ev.type == CMN_EV_LEG_DOMAINS) {
		if (legs_placement_parse(req, &mlog->persist.head->placement, err))
			return -EINVAL;
		domains = legs_placement_map(&mlog->persist.head->placement, &mlog->ctr.legs.set);
		ev.domains = &domains;
	}
	ev.offline = (uint32_t)offline;
	ev.missing = (uint32_t)missing;
	ev.log = mlog->cml;
	if (request->verb->wait == WAIT_COMMIT)
		change_send(host, request);
	else
		host_step(host, &ev);
	return 0;
}

bool host_legs_request(struct host *host, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct leg_request request = { .conn = conn, .resend_ms = LOOP_NEVER };
	struct cm_errmsg err;
	int r;

	for (size_t i = 0; i < CM_ARRAY_COUNT(verbs); i++)
		if (!strcmp(req->verb, verbs[i].name))
			request.verb = &verbs[i];
	if (!request.verb)
		return false;
	r = request_parse(host, req, &request, &err);
	if (!r && request.verb->has_event)
		r = request_start(host, req, &request, &err);
	if (r) {
		ctl_error(conn, r, "%s", err.text);
		ctl_end(conn);
		return true;
	}
	host_settle(host);
	if (host->legs.count == LEG_REQUESTS_MAX)
		request.due_ms = 0;
	if (!request_finish(host, &request)) {
		host->legs.waiting[host->legs.count++] = request;
		host_legs_settle(host);
	}
	return true;
}

void host_legs_settle(struct host *host)
{
	struct leg_requests *all = &host->legs;
	uint64_t next_ms = LOOP_NEVER;

	for (uint32_t i = 0; all->are_all_touched && i < host->mlog_count; i++)
		host_legs_touch(host->mlog[i]);
	while (!list_empty(&all->touched))
		change_detect(list_entry(all->touched.next, struct mlog, watch.link));
	all->are_all_touched = false;
	for (uint32_t i = all->count; i-- > 0;) {
		struct leg_request *request = &all->waiting[i];

		if (request_finish(host, request)) {
			*request = all->waiting[--all->count];
			continue;
		}
		if (request->due_ms < next_ms)
			next_ms = request->due_ms;
		if (request->resend_ms < next_ms)
			next_ms = request->resend_ms;
	}
	loop_timer_set(host->loop, &all->timer, next_ms);
}

static void timer_run(void *ctx, uint64_t now_ms)
{
	struct host *host = ctx;

	host_legs_settle(host);		/* an abandoned request is not sent again */
	for (uint32_t i = 0; i < host->legs.count; i++)
		if (host->legs.waiting[i].resend_ms <= now_ms)
			change_send(host, &host->legs.waiting[i]);
	host_settle(host);
}

void host_legs_init(struct host *host)
{
	list_init(&host->legs.touched);
	host->legs.timer = (struct loop_timer){ timer_run, host, LOOP_NEVER, false };
}
