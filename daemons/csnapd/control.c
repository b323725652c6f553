/* SPDX-License-Identifier: GPL-2.0-only */
/* control.c - see control.h. */
#include "daemons/csnapd/control.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"

static int not_attached(const char *id, struct cm_errmsg *err)
{
	cm_err_set(err, "store %s is not attached", id);
	return -ENOENT;
}

static bool is_reached(const struct control *control, const struct attachment *attachment,
		       enum control_goal goal)
{
	if (goal == CONTROL_DETACHED)
		return attachment_is_closed(control->attachments, attachment);
	if (goal == CONTROL_CONNECTED)
		return !attachment_problem(attachment)[0];
	return attachment->service && !attachment->is_stopping;
}

/* Returns 0, or a negative errno with @err: -ETIMEDOUT if the goal may still be reached. */
static int waiter_check(struct control *control, const struct control_waiter *waiter,
			struct cm_errmsg *err)
{
	const struct attachment *attachment = attachment_find(control->attachments, waiter->id);
	bool wants_store = waiter->goal != CONTROL_DETACHED;

	if (!attachment)
		return wants_store ? not_attached(waiter->id, err) : 0;
	if (attachment->is_wanted != wants_store) {
		cm_err_set(err, "%s: %s", attachment->name,
			   attachment->error ? attachment->err.text : "a later request undid this");
		return attachment->error ? attachment->error : -ECANCELED;
	}
	if (is_reached(control, attachment, waiter->goal))
		return 0;
	cm_err_set(err, "%s: timed out: %s", attachment->name, attachment_problem(attachment));
	return -ETIMEDOUT;
}

uint64_t control_run(struct control *control)
{
	uint64_t next_ms = LOOP_NEVER, now_ms = loop_now_ms(control->attachments->cluster.loop);

	for (uint32_t i = control->waiter_count; i-- > 0;) {
		struct control_waiter *waiter = &control->waiter[i];
		struct cm_errmsg err;
		int r = waiter_check(control, waiter, &err);

		if (r == -ETIMEDOUT && now_ms < waiter->deadline_ms &&
		    !ctl_is_closed(waiter->conn)) {
			next_ms = earlier(next_ms, waiter->deadline_ms);
			continue;
		}
		ctl_reply(waiter->conn, r, err.text);
		*waiter = control->waiter[--control->waiter_count];
	}
	return next_ms;
}

static void waiter_add(struct control *control, struct ctl_conn *conn, const char *id,
		       enum control_goal goal, uint64_t timeout_s)
{
	struct control_waiter *waiter = &control->waiter[control->waiter_count++];

	waiter->conn = conn;
	waiter->goal = goal;
	waiter->deadline_ms = loop_now_ms(control->attachments->cluster.loop) + timeout_s * 1000;
	memcpy(waiter->id, id, sizeof(waiter->id));
}

static void put_line(void *ctx, const char *key, const char *value)
{
	ctl_put(ctx, key, "%s", value);
}

static void serve_status(struct control *control, struct ctl_conn *conn)
{
	struct list *link;

	ctl_ok(conn);
	list_for_each(link, &control->attachments->list) {
		const struct attachment *attachment = list_entry(link, struct attachment, link);
		struct csnapd_status status = {
			.role = attachment->is_wanted ? SNAP_JOINING : SNAP_LEAVING,
		};

		if (attachment->service)
			service_status(attachment->service, &status);
		status.is_starting = !attachment->error && cm_clock_ms() < attachment->settled_ms;
		status.store = attachment->record.store;
		(void)snprintf(status.problem, sizeof(status.problem), "%.*s",
			       (int)sizeof(status.problem) - 1, attachment_problem(attachment));
		csnapd_status_encode(&status, put_line, conn);
		ctl_next_object(conn);
	}
	ctl_end(conn);
}

static int serve_attach(struct control *control, struct ctl_conn *conn, const struct ctl_req *req,
			struct cm_errmsg *err)
{
	struct csnapd_store store;
	int r = csnapd_store_decode(req, &store, err);

	if (!r)
		r = attachment_add(control->attachments, &store, err);
	if (!r)
		waiter_add(control, conn, store.id, CONTROL_ATTACHED, CSNAPD_TIMEOUT_S);
	return r;
}

/* A VG's extensions take turns, so the time that one has taken does not count for the others. */
static void extend_waits_restart(struct attachments *all, const char *vg)
{
	struct list *link;

	list_for_each(link, &all->list) {
		const struct attachment *attachment = list_entry(link, struct attachment, link);

		if (attachment->service && !strcmp(attachment->record.store.vg, vg))
			snap_restart_extend_wait(attachment->service->instance.snap);
	}
}

static int resize(struct control *control, struct attachment *attachment, const char *id,
		  struct cm_errmsg *err)
{
	struct service *service = attachment ? attachment->service : NULL;
	struct snap_status before, after;
	int r;

	if (!service)
		return attachment ? 0 : not_attached(id, err);
	snap_status(service->instance.snap, &before);
	r = resources_resize(&service->instance, err);
	snap_status(service->instance.snap, &after);
	if (before.is_full && after.own_store_chunks > before.own_store_chunks)
		extend_waits_restart(control->attachments, attachment->record.store.vg);
	return r;
}

static int overflow(struct attachment *attachment, const struct ctl_req *req, struct cm_errmsg *err)
{
	uint64_t store_chunks = 0;

	if (ctl_req_get_u64(req, "store_chunks", UINT64_MAX, &store_chunks, err) == -EINVAL)
		return -EINVAL;
	if (attachment && attachment->service) {
		snap_overflow(attachment->service->instance.snap, store_chunks);
		attachment->service->instance.is_due = true;
	}
	return 0;
}

static int serve_by_id(struct control *control, struct ctl_conn *conn, const struct ctl_req *req,
		       struct cm_errmsg *err)
{
	const char *id = ctl_req_get(req, "store");
	uint64_t timeout_s = CSNAPD_TIMEOUT_S;
	struct attachment *attachment;
	int r = 0;

	if (!id || !csnapd_id_is_valid(id)) {
		cm_err_set(err, "%s needs a store of %u letters or digits", req->verb,
			   CSNAPD_ID_CHARS);
		return -EINVAL;
	}
	if (ctl_req_get_u64(req, "timeout_s", UINT32_MAX, &timeout_s, err) == -EINVAL)
		return -EINVAL;
	attachment = attachment_find(control->attachments, id);
	if (!strcmp(req->verb, "resize")) {
		ctl_reply(conn, resize(control, attachment, id, err), err->text);
	} else if (!strcmp(req->verb, "overflow")) {
		ctl_reply(conn, overflow(attachment, req, err), err->text);
	} else if (!strcmp(req->verb, "wait")) {
		waiter_add(control, conn, id, CONTROL_CONNECTED, timeout_s);
	} else {
		/* While csnapd exits, a store that is already closed still has its record. */
		r = attachment ? attachment_remove(attachment, err) : csnapd_record_detach(id, err);
		if (!r)
			waiter_add(control, conn, id, CONTROL_DETACHED, timeout_s);
	}
	return r;
}

void control_request(void *ctx, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct cm_errmsg err;
	int r = 0;

	if (!strcmp(req->verb, "status")) {
		serve_status(ctx, conn);
	} else if (!strcmp(req->verb, "attach")) {
		r = serve_attach(ctx, conn, req, &err);
	} else if (!strcmp(req->verb, "detach") || !strcmp(req->verb, "wait") ||
		   !strcmp(req->verb, "resize") || !strcmp(req->verb, "overflow")) {
		r = serve_by_id(ctx, conn, req, &err);
	} else {
		cm_err_set(&err, "unknown request \"%.40s\"", req->verb);
		r = -EINVAL;
	}
	if (r)
		ctl_reply(conn, r, err.text);
}
