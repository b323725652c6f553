/* SPDX-License-Identifier: GPL-2.0-only */
/* The control socket of cmirror-dlmd. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "daemons/cmirror-dlmd/dlmd.h"

#define CHANGE_MS	45000u	/* to join or leave a region */

static void put_cluster(const struct dlmd *d, struct ctl_conn *conn)
{
	const struct heartbeat *hb = &d->hb;
	const struct o2cb_member *m = &hb->member;
	struct cm_errmsg reason = { "" };

	if (!d->is_serving || m->phase != O2CB_MEMBER)
		heartbeat_explain(hb, &reason);
	ctl_put(conn, "cluster", "%s", hb->conf.cluster);
	ctl_put(conn, "state", "%s", m->phase == O2CB_FENCING ? "resetting" :
		!d->is_serving ? "joining" : d->should_stop ? "stopping" : "member");
	ctl_put(conn, "reason", "%s", reason.text);
	ctl_put(conn, "self", "%s", hb->conf.node[m->self].name);
	ctl_put(conn, "threshold", "%u", hb->conf.threshold);
	ctl_put(conn, "dead_ms", "%u", m->own.dead_ms);
	ctl_put(conn, "network_ms", "%u", m->times.network_ms);
	ctl_put(conn, "cluster_regions", "%u", m->region_count);
	ctl_put(conn, "watchdog", "%s", hb->watchdog.path ? hb->watchdog.path : "");
	ctl_put(conn, "watchdog_identity", "%s", hb->watchdog.identity);
	ctl_put(conn, "has_duplicate", "%d",
		m->duplicate_ms && heartbeat_now_ms() < m->duplicate_ms + m->own.dead_ms);
}

static const char *node_state(const struct o2cb_member *m, uint32_t n)
{
	const struct o2cb_peer *peer = &m->peer[n];

	if (n == m->self)
		return m->phase < O2CB_MEMBER ? "joining" : "member";
	if (!o2cb_member_epoch(m, n) && !m->own.ended_epoch[n])
		return "absent";
	if (!o2cb_member_epoch(m, n))
		return m->own.left_cleanly & hb_bit(n) ? "left" : "fenced";
	if (peer->fencing_ms || heartbeat_now_ms() > peer->updated_ms + m->times.network_ms)
		return "awaiting-fencing";
	return m->own.unreachable & hb_bit(n) ? "unreachable" : "member";
}

static void put_node(const struct heartbeat *hb, struct ctl_conn *conn, uint32_t n)
{
	const struct o2cb_member *m = &hb->member;

	ctl_next_object(conn);
	ctl_put(conn, "node", "%s", node_names(hb, hb_bit(n)).text);
	ctl_put(conn, "number", "%u", n);
	ctl_put(conn, "state", "%s", node_state(m, n));
	if (o2cb_member_epoch(m, n))
		ctl_put(conn, "has_watchdog", "%d",
			n == m->self ? m->own.has_watchdog : m->peer[n].record.has_watchdog);
}

static void put_region(const struct region *region, struct ctl_conn *conn)
{
	bool has_failed = region->error.text[0] || region->group.node[region->hb->conf.self].change;

	ctl_next_object(conn);
	ctl_put(conn, "region", "%s", region->name[0] ? region->name : "-");
	ctl_put(conn, "device", "%s", region->path);
	ctl_put(conn, "is_cluster_region", "%d", region->header.id && !region->header.lockspace[0]);
	ctl_put(conn, "state", "%s", region_is_active(region) ? "active" :
		region->should_stop ? "leaving" : has_failed ? "failed" : "starting");
	ctl_put(conn, "members", "%s",
		node_names(region->hb, region_is_active(region) ? region->group.members : 0).text);
	ctl_put(conn, "reason", "%s", region->error.text);
}

static void put_lockspace(const struct heartbeat *hb, struct ctl_conn *conn,
			  const struct lockspace *ls)
{
	static const char *const states[] = { "", "joining", "running", "stopped", "leaving" };

	ctl_next_object(conn);
	ctl_put(conn, "lockspace", "%s", ls->name);
	ctl_put(conn, "state", "%s", states[ls->state]);
	ctl_put(conn, "has_region", "%d", ls->entry.region_id != 0);
	ctl_put(conn, "members", "%s", node_names(hb, ls->entry.members).text);
	ctl_put(conn, "waiting_for", "%s", node_names(hb, ls->waiting_for).text);
	ctl_put(conn, "recoveries", "%" PRIu64, ls->recoveries);
}

static void status(const struct dlmd *d, struct ctl_conn *conn)
{
	ctl_ok(conn);
	put_cluster(d, conn);
	for (uint32_t n = 0; n < HB_NODES; n++)
		if (d->hb.conf.nodes & hb_bit(n) || o2cb_member_epoch(&d->hb.member, n))
			put_node(&d->hb, conn, n);
	EACH_REGION(region, &d->hb)
		put_region(region, conn);
	for (uint32_t i = 0; i < CONTROL_LOCKSPACES; i++)
		if (d->control.lockspace[i].state != LOCKSPACE_UNUSED)
			put_lockspace(&d->hb, conn, &d->control.lockspace[i]);
	ctl_end(conn);
}

static int leave(struct dlmd *d, const char *name, struct region **out, struct cm_errmsg *err)
{
	struct region *region = region_of_lockspace(&d->hb, name);

	if (!region) {
		cm_err_set(err, "this node has no lockspace region named %s", name);
		return -ENOENT;
	}
	if (region->has_lockspace || d->request[region - d->hb.region].conn) {
		cm_err_set(err, "cannot leave region %s: %s", name, region->has_lockspace ?
			   "this node is still in its lockspace" : "another request is running");
		return -EBUSY;
	}
	region->should_stop = true;
	*out = region;
	return 0;
}

static int change_region(struct dlmd *d, struct ctl_conn *conn, const struct ctl_req *req,
			 struct cm_errmsg *err)
{
	const char *device = ctl_req_get(req, "device"), *name = ctl_req_get(req, "name");
	struct region *region = NULL;
	int r = -EINVAL;

	if (!d->is_serving)
		cm_err_set(err, "this node is still joining the cluster: try again later");
	else if (!strcmp(req->verb, "join") && device)
		r = region_add(&d->hb, device, &region, err);
	else if (!strcmp(req->verb, "leave") && name)
		r = leave(d, name, &region, err);
	else
		cm_err_set(err, "unknown request %s", req->verb);
	if (!r)
		d->request[region - d->hb.region] = (struct region_request){
			.conn = conn, .end_ms = heartbeat_now_ms() + CHANGE_MS,
		};
	return r;
}

void requests_handle(void *ctx, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct dlmd *d = ctx;
	struct cm_errmsg err;
	int r = 0;

	heartbeat_lock(&d->hb);
	requests_finish(d);	/* before a region's index is used again */
	if (!strcmp(req->verb, "status"))
		status(d, conn);
	else
		r = change_region(d, conn, req, &err);
	heartbeat_unlock(&d->hb);
	if (r)
		ctl_reply(conn, r, err.text);
}

/* A join that fails is undone. */
static void check_join(struct dlmd *d, struct region *region, struct cm_errmsg *error)
{
	if (region->has_lockspace)
		return;
	*error = region->error;
	if (control_find(&d->control, region->header.lockspace))
		cm_err_set(error, "lockspace %s is running without a region: stop it on all nodes "
			   "first", region->name);
	region->should_stop = error->text[0];
}

void requests_finish(struct dlmd *d)
{
	for (uint32_t i = 0; i < HB_REGIONS_MAX; i++) {
		struct region_request *request = &d->request[i];
		struct region *region = &d->hb.region[i];

		if (request->conn && !region->should_stop)
			check_join(d, region, &request->error);
		if (!request->conn)
			continue;
		if (region->hb && !region_is_active(region)) {
			if (heartbeat_now_ms() < request->end_ms)
				continue;
			cm_err_set(&request->error, "%s does not respond: this node leaves the "
				   "region when that I/O completes or fails", region->path);
			region->should_stop |= !region->has_lockspace;
		}
		ctl_reply(request->conn, request->error.text[0] ? -EIO : 0, request->error.text);
		request->conn = NULL;
	}
}
