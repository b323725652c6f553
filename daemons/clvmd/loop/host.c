/* SPDX-License-Identifier: GPL-2.0-only */
/* host.c - passes views, messages and ticks to the other parts of the host. */
#include "daemons/clvmd/loop/host.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>

#include "base/release.h"
#include "daemons/clvmd/loop/host_notice.h"
#include "daemons/clvmd/loop/older_format.h"
#include "lib/daemon/lg.h"

#define SEND_ROOM_BYTES	16384u	/* left in the queue for operations while we announce */

/* ---- sending ---- */

static void send_hello(struct host *h)
{
	struct cvw_msg msg = { .type = CVW_HELLO,
			       .proto_min = CVW_VERSION,
			       .proto_max = CVW_PROTOCOL };

	memcpy(msg.text, h->about, sizeof(msg.text));
	host_send(h, &msg);
	notice_send(h, "format", 0, FORMAT_OFFER);
	h->is_hello_due = false;
}

/* In every new view: hello, then what is active here, as the queue has room. */
static void announce(struct host *h)
{
	if (!h->has_view)
		return;
	if (h->is_hello_due)
		send_hello(h);
	while (h->announced < HOST_MIRRORS_MAX && clu_send_room(h->clu) > SEND_ROOM_BYTES) {
		const struct mirror *m = &h->mirror[h->announced++];

		if (*m->dm_uuid && m->is_mine)
			host_mirror_announce(h, m);
	}
}

/* ---- mirrors ---- */

static void mirror_node_set(struct mirror *m, uint32_t nodeid, bool is_on, bool is_all)
{
	uint32_t i = 0;

	while (i < m->node_count && m->node[i].nodeid != nodeid)
		i++;
	if (!is_on) {
		if (i < m->node_count)
			m->node[i] = m->node[--m->node_count];
		return;
	}
	if (i == HOST_NODES_MAX)
		return;
	m->node[i].nodeid = nodeid;
	m->node[i].is_all = is_all;
	if (i == m->node_count)
		m->node[m->node_count++].extents = 0;
}

static void on_active(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	bool is_on = msg->flags & CVW_F_ON;
	struct mirror *m;

	if (from == clu_nodeid(h->clu))
		return;
	m = is_on ? host_mirror_get(h, msg->vg, msg->lv, msg->dm_uuid)
		  : host_mirror_find(h, msg->dm_uuid);
	if (!m)
		return;
	mirror_node_set(m, from, is_on, msg->flags & CVW_F_ALL);
	if (is_on)
		auto_wish(h, m);
	host_mirror_drop_if_unused(m);
}

/* ---- views and messages ---- */

static void forget_departed(struct host *h)
{
	for (uint32_t i = 0; i < HOST_MIRRORS_MAX; i++) {
		struct mirror *m = &h->mirror[i];

		for (uint32_t n = 0; *m->dm_uuid && n < m->node_count;) {
			if (clu_view_has(&h->view, m->node[n].nodeid))
				n++;
			else
				m->node[n] = m->node[--m->node_count];
		}
		if (*m->dm_uuid)
			host_mirror_drop_if_unused(m);
	}
}

static void on_view(void *ctx, const struct clu_view *view)
{
	struct host *h = ctx;
	bool is_new = !h->has_view || view->nr != h->view.nr;

	if (!is_new && view->quorate == h->view.quorate && view->usable == h->view.usable)
		return;
	h->view = *view;
	h->has_view = true;
	if (!is_new)
		return;
	lg_info("membership %llu: %u nodes%s", (unsigned long long)view->nr, view->member_count,
		view->quorate ? "" : ", no quorum");
	h->is_hello_due = true;
	h->announced = h->peer_count = 0;
	h->refused[0] = '\0';
	forget_departed(h);
	part_view(h);
	op_view(h);
	commands_expire(h);
	announce(h);
	survey_view(h);
	monitor_tell(h, MONITOR_ORDER_CHANGED, 0, "");
}

static void peer_note(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	uint32_t i = 0;

	h->last_hello_ms = loop_now_ms(h->loop);
	while (i < h->peer_count && h->peer[i].nodeid < from)
		i++;
	if (i == h->peer_count || h->peer[i].nodeid != from) {
		if (h->peer_count == HOST_NODES_MAX)
			return;
		memmove(&h->peer[i + 1], &h->peer[i], (h->peer_count++ - i) * sizeof(*h->peer));
	}
	h->peer[i] = (struct peer){ .nodeid = from, .is_refused = cvw_hello_compare(msg) != 0 };
	h->peer[i].proto_min = msg->proto_min;
	h->peer[i].proto_max = msg->proto_max;
	memcpy(h->peer[i].about, msg->text, sizeof(h->peer[i].about));
}

static void on_hello(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	int age = cvw_hello_compare(msg);

	peer_note(h, from, msg);
	if (!age)
		return;
	if (age < 0)
		(void)snprintf(h->refused, sizeof(h->refused),
			       "%.100s runs a release before " CM_OLDEST_RELEASE ": upgrade it, or "
			       "stop its cmirrord and clvmd", clu_node_name(h->clu, from));
	else
		(void)snprintf(h->refused, sizeof(h->refused),
			       "%.100s runs a later release, which needs clvmd protocol %u: "
			       "upgrade %.100s", clu_node_name(h->clu, from), msg->proto_min,
			       clu_node_name(h->clu, clu_nodeid(h->clu)));
	lg_err("%s", h->refused);
	op_node_refused(h, from, h->refused);
}

static void on_message(void *ctx, uint32_t from, const uint8_t *buf, size_t len_bytes)
{
	struct host *h = ctx;
	struct cvw_msg msg;
	int r = cvw_decode(buf, len_bytes, &msg);

	if (r) {
		lg_warn("message from %s dropped: %s", clu_node_name(h->clu, from), cm_strerror(r));
		return;
	}
	if (msg.type == CVW_RESUME)
		monitor_tell(h, MONITOR_ORDER_CHANGED, 0, "");
	if (survey_receive(h, from, &msg) || pools_receive(h, from, &msg) ||
	    notice_receive(h, from, &msg))
		return;
	switch (msg.type) {
	case CVW_HELLO:
		on_hello(h, from, &msg);
		break;
	case CVW_REQUEST:
	case CVW_REPLY:
		if (!command_message(h, from, &msg))
			request_message(h, from, &msg);
		break;
	case CVW_ACTIVE:
		on_active(h, from, &msg);
		break;
	default:
		op_message(h, from, &msg);
		part_message(h, from, &msg);
	}
}

static void on_owned(void *ctx, const char *name, int result)
{
	if (!repair_owned(ctx, name, result) && !pools_owned(ctx, name, result))
		op_owned(ctx, name, result);
}

static void on_dead(void *ctx, uint32_t nodeid, int result)
{
	struct host *h = ctx;

	(void)result;
	clu_proof_release(h->clu, nodeid);
}

static void on_node_lock(void *ctx, bool held)
{
	(void)ctx;
	if (!held)
		lg_err("the node lock in lockspace clvmd is lost");
}

static void on_lost(void *ctx, const char *reason)
{
	struct host *h = ctx;

	/* Active mirrors are cmirrord's and the kernel's: nothing here has to fence itself. */
	lg_err("cluster lost: %s; restart clvmd when it is back", reason);
	loop_stop(h->loop, 1);
}

static bool on_may_stop(void *ctx)
{
	(void)ctx;
	return true;	/* cmirrord says no when there is a reason */
}

const struct clu_callbacks host_callbacks = {
	.view = on_view, .message = on_message, .owned = on_owned, .dead = on_dead,
	.node_lock = on_node_lock, .lost = on_lost, .may_stop = on_may_stop,
};

/* ---- the loop ---- */

static void on_cluster_timer(void *ctx, uint64_t now_ms)
{
	struct host *h = ctx;

	(void)now_ms;
	clu_dispatch(h->clu);
	host_cluster_watch(h);
}

static void on_cluster_fd(void *ctx, int, uint32_t)
{
	on_cluster_timer(ctx, 0);
}

void host_cluster_watch(struct host *h)
{
	int fds[CLU_FDS_MAX], timeout_ms = clu_timeout_ms(h->clu);
	uint32_t count = clu_fds(h->clu, fds);

	if (count != h->cluster_fd_count || memcmp(fds, h->cluster_fd, count * sizeof(*fds))) {
		for (uint32_t i = 0; i < h->cluster_fd_count; i++)
			loop_fd_del(h->loop, h->cluster_fd[i]);
		h->cluster_fd_count = 0;
		for (uint32_t i = 0; i < count; i++) {
			if (loop_fd_add(h->loop, fds[i], EPOLLIN, on_cluster_fd, h)) {
				lg_err("cannot monitor the cluster connection");
				loop_stop(h->loop, 1);
				return;
			}
			h->cluster_fd[h->cluster_fd_count++] = fds[i];
		}
	}
	h->cluster_timer.fn = on_cluster_timer;
	h->cluster_timer.ctx = h;
	loop_timer_set(h->loop, &h->cluster_timer,
		       timeout_ms < 0 ? LOOP_NEVER : loop_now_ms(h->loop) + (uint64_t)timeout_ms);
}

/* A lock that is left behind keeps the lockspace, and so turns a shutdown into a fencing. */
bool host_stop(struct host *h, uint64_t now_ms)
{
	h->stop_by_ms = h->stop_by_ms ?: now_ms + HOST_STOP_MS;
	if (now_ms < h->stop_by_ms && (lock_is_any(h) || pools_are_moving(h)))
		return false;
	loop_stop(h->loop, 0);
	return true;
}

void host_tick(void *ctx, uint64_t now_ms)
{
	struct host *h = ctx;

	if (h->stop_by_ms && host_stop(h, now_ms))
		return;
	announce(h);
	op_tick(h, now_ms);
	alone_tick(h, now_ms);
	scan_tick(h, now_ms);
	auto_tick(h, now_ms);
	repair_tick(h, now_ms);
	sweep_tick(h, now_ms);
	monitor_tick(h);
	pools_tick(h);
	request_tick(h, now_ms);
	commands_expire(h);
	loop_timer_set(h->loop, &h->tick, now_ms + HOST_TICK_MS);
}
