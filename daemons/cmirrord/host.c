/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host.c - the core's host: life, steps, cluster.
 */
#include "daemons/cmirrord/host.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

#include "daemons/cmirrord/proxy_notes.h"
#include "lib/daemon/lg.h"

#define GROUP	"cmirror"

static int cluster_open(struct host *host, const struct host_config *config,
			struct cm_errmsg *err);
static void core_config(const struct host *host, struct cmn_config *config);
static int cluster_fds_watch(struct host *host);
static void cluster_ready(void *ctx, int fd, uint32_t events);
static void cluster_dispatch(struct host *host);
static void cluster_timer(void *ctx, uint64_t now_ms);
static void core_timer(void *ctx, uint64_t now_ms);
static void late_timer(void *ctx, uint64_t now_ms);
static void late_run(struct host *host);
static const struct clu_callbacks cluster_callbacks;

static int kernel_open(struct host *host, int channel, struct cm_errmsg *err)
{
	int r;

	if (host->kch_ops->open(channel, &host->kch)) {
		cm_err_set(err, "no memory");
		return -ENOMEM;
	}
	if (host->kch_ops->take_over) {
		r = persist_open_plain(host->run_dir, "inbox", KCH_INBOX_BYTES, &host->inbox);
		if (r)
			lg_warn("%s/inbox: %s: if this process dies, a write may wait 15 s longer",
				host->run_dir, cm_strerror(r));
		else
			host->kch_ops->take_over(host->kch, host->inbox.core);
	}
	return loop_fd_add(host->loop, host->kch_ops->fd(host->kch), EPOLLIN, host_kernel_ready,
			   host);
}

static void foreign_stored(void *host, const struct witness_summary *summary)
{
	host_step(host, &(struct cmn_event){ .type = CMN_EV_FOREIGN_STORED, .summary = summary });
	host_settle(host);
}

static int services_create(struct host *host, const struct host_config *config)
{
	const struct witness_dirs dirs = {
		.state = config->state_dir, .run = host->run_dir,
		.may_be_volatile = config->identity_dir != NULL,
	};
	int r = registry_create(&host->registry);

	if (!r)
		r = helpers_create(host->loop, &host->helpers);
	if (!r)
		r = offside_create(host->loop, config->offside_fd, &host->off);
	if (!r)
		r = hold_create(host->loop, host->off, config->holder_path, config->hold_fd,
				&host->hold);
	if (!r)
		r = outside_hub_create(host->loop, host->helpers, host->off, &host->outside_hub);
	if (!r)
		r = witness_writer_create(host->loop, host->helpers, &dirs, &host->witnesses);
	if (!r)
		r = foreign_witness_create(host->helpers, &dirs, foreign_stored, host,
					   &host->foreign_witnesses);
	return r;
}

int host_create(const struct host_config *config, struct host **out, struct cm_errmsg *err)
{
	struct identity id;
	struct host *host;
	int r;

	r = identity_read(config->identity_dir, &id, err);
	if (r)
		return r;
	host = calloc(1, sizeof(*host));
	if (!host) {
		cm_err_set(err, "no memory");
		return -ENOMEM;
	}
	host->loop = config->loop;
	host->conf = *config->conf;
	host->id = id;
	host->life = (uint64_t)time(NULL) << 22 | (uint64_t)getpid();
	host->is_local = !strcmp(config->provider, "local");
	host->may_reboot = !strcmp(config->provider, "corosync");
	host->kch_ops = config->kch_ops;
	host->core_timer = (struct loop_timer){core_timer, host, LOOP_NEVER, false};
	host->late_timer = (struct loop_timer){.fn = late_timer, .ctx = host};
	host->clu_timer = (struct loop_timer){.fn = cluster_timer, .ctx = host};
	host->orphan_timer = (struct loop_timer){.fn = orphan_tick, .ctx = host};
	host->doubts.timer = (struct loop_timer){phantom_tick, host, LOOP_NEVER, false};
	(void)snprintf(host->run_dir, sizeof(host->run_dir), "%s", config->run_dir);
	mlog_types_init(host);
	host_legs_init(host);
	list_init(&host->preflights);

	r = services_create(host, config);
	if (r) {
		cm_err_set(err, "start: %s", cm_strerror(r));
		goto out;
	}
	registry_type_add(host->registry, &host->type_disk);
	registry_type_add(host->registry, &host->type_core);
	r = host_kmod_open(host, err);
	if (!r)
		r = cluster_open(host, config, err);
	if (!r)
		orphan_scan(host);
	if (!r)
		r = kernel_open(host, config->channel, err);
	if (!r)
		r = ctl_server_create(host->loop, config->ctl_path, host_ctl, host, &host->ctl,
				      err);
	if (r)
		goto out;
	host_orphans_changed(host);
	host_kmod_start(host);
	orphan_wake(host);
	*out = host;
	return 0;

out:
	/* The process ends now; what was opened goes with it. Only the cluster shall see us leave.
	 * */
	clu_destroy(host->clu);
	return r;
}

void host_destroy(struct host *host)
{
	bool are_dropped;

	ctl_server_destroy(host->ctl);
	loop_fd_del(host->loop, host->kch_ops->fd(host->kch));
	host->kch_ops->close(host->kch);
	persist_close(&host->inbox, registry_count(host->registry));
	host_kmod_close(host);
	/* A table that is loaded may be resumed at any moment, perhaps as a replay (holder.h). */
	hold_destroy(host->hold, !registry_count(host->registry));
	are_dropped = mlog_drop_all(host);
	orphan_destroy(host);
	clu_leave_clean(host->clu);
	if (!are_dropped)
		return;		/* a thread may hang with a device; the process ends now */
	cmn_destroy(host->cmn);
	persist_close(&host->usage, false);
	persist_close(&host->proxies, false);
	persist_close(&host->lost_domains, host->lost_domains.core &&
		      !buf_is_zero(host->lost_domains.core, sizeof(struct domain_map)));
	outside_hub_destroy(host->outside_hub);
	offside_destroy(host->off);
	witness_writer_destroy(host->witnesses);
	foreign_witness_destroy(host->foreign_witnesses);
	helpers_destroy(host->helpers);
	registry_destroy(host->registry);
	loop_timer_del(host->loop, &host->core_timer);
	loop_timer_del(host->loop, &host->late_timer);
	loop_timer_del(host->loop, &host->clu_timer);
	loop_timer_del(host->loop, &host->orphan_timer);
	loop_timer_del(host->loop, &host->doubts.timer);
	loop_timer_del(host->loop, &host->legs.timer);
	loop_timer_del(host->loop, &host->preflight_timer);
	free(host);
}

bool host_has_log_io(const struct host *host)
{
	uint32_t i;

	for (i = 0; i < host->mlog_count; i++)
		if (mlog_io_count(host->mlog[i]))
			return true;
	return false;
}

/*
 * t0: a write of our slot hangs with its path, and the kernel has been answered all the same; t1:
 * we leave cleanly, and everybody may have our locks; t2: another node gets the slot, and marks;
 * t3: the path is back, and our write lands on its marks.
 */
bool host_has_live(const struct host *host)
{
	return cmn_has_live(host->cmn) || host->orphan_left || host_has_log_io(host);
}

static int summary_load(void *cmn, const struct witness_summary *summary)
{
	return cmn_proxy_load(cmn, summary);
}

static int core_create(struct host *host, const char *provider)
{
	struct cm_errmsg err = { .text = "it needs corosync, space in /run and a state directory" };
	struct cmn_config config;
	int r;

	/* Only corosync tells a cmirrord that has ended from one that is cut off. */
	if (!strcmp(provider, "corosync")) {
		r = persist_open_plain(host->run_dir, "proxies", sizeof(struct cmn_proxies),
				       &host->proxies);
		if (r && r != -ENOSPC)	/* a file that exists needs no space */
			return r;
	}
	core_config(host, &config);
	r = cmn_create(&config, &host->cmn);
	if (r || !host->conf.proxy_witness)
		return r;
	if (config.proxies && witness_cache_is_complete(host->witnesses) &&
	    !witness_dir_scan(host->run_dir, summary_load, host->cmn, &err)) {
		cmn_proxy_start(host->cmn);
		proxy_notes_load(host->run_dir, host->cmn);
	} else {
		lg_warn("proxy_witness has no effect: %s", err.text);
	}
	return cmn_proxy_reserve(host->cmn, HOST_PROXY_LOGS);
}

static int cluster_open(struct host *host, const struct host_config *config,
			struct cm_errmsg *err)
{
	struct clu_config clu = {
		.provider = config->provider,
		.group = GROUP,
		.with_locks = true,
		.decides_remainder = true,
		.allow_no_fencing = host->conf.allow_no_fencing,
		.callbacks = &cluster_callbacks,
		.ctx = host,
	};
	int r;

	r = clu_create(&clu, &host->clu, err);
	if (r)
		return r;
	host->queue_bytes = clu_send_room(host->clu);
	r = clu_require(host->clu, CLU_CAP_MULTICAST | CLU_CAP_QUORUM | CLU_CAP_OWN |
			CLU_CAP_PROVE_DEAD, err);
	if (r)
		return r;
	r = persist_open_plain(host->run_dir, "usage", sizeof(struct cmn_usage), &host->usage);
	if (r)
		lg_warn("%s/usage: %s: after a restart, too many mirrors may be admitted",
			host->run_dir, cm_strerror(r));
	r = persist_open_plain(host->run_dir, "lost-domains", sizeof(struct domain_map),
			       &host->lost_domains);
	if (r)
		lg_warn("%s/lost-domains: %s: a restart may forget which site continues",
			host->run_dir, cm_strerror(r));
	r = core_create(host, config->provider);
	if (!r)
		r = cluster_fds_watch(host);
	if (r) {
		cm_err_set(err, "start: %s", cm_strerror(r));
		return r;
	}
	loop_timer_set(host->loop, &host->clu_timer, loop_now_ms(host->loop));
	return 0;
}

static void core_config(const struct host *host, struct cmn_config *config)
{
	cmn_config_defaults(config);
	config->nodeid = clu_nodeid(host->clu);
	memcpy(config->boot_id, host->id.boot_id, sizeof(config->boot_id));
	memcpy(config->machine_id, host->id.machine_id, sizeof(config->machine_id));
	config->usage = host->usage.core;
	config->proxies = host->proxies.core;
	config->lost_domains = host->lost_domains.core;
	config->is_local = host->is_local;
	config->client = host->kmc ? WIRE_CLIENT_KMOD : WIRE_CLIENT_CONNECTOR;
	config->fencing = clu_fencing_on(host->clu) ? WIRE_FENCING_ON : WIRE_FENCING_OFF_ALLOWED;
	config->resync_min_kib_s = host->conf.resync_min_kib_s;
	config->daemon_return_ms = host->conf.daemon_return_timeout_s * 1000;
	config->daemon_return_kmod_ms = host->conf.daemon_return_timeout_module_s * 1000;
}

/* ---- steps ---- */

void host_step(struct host *host, struct cmn_event *ev)
{
	CM_ASSERT(!host->is_stepping);
	if (host->is_fenced)
		return;
	ev->now_ms = loop_now_ms(host->loop);
	ev->time_s = (uint32_t)time(NULL);
	if (!ev->log)
		host->legs.are_all_touched = true;
	else
		host_legs_touch(mlog_of(ev->log));
	ev->queued_bytes = host->queue_bytes - clu_send_room(host->clu);
	host->is_stepping = true;
	cmn_step(host->cmn, ev, host_emit, host);
	host->is_stepping = false;
}

void host_settle(struct host *host)
{
	uint64_t due_ms;
	int wait_ms;

	do {
		late_run(host);
		if (host->has_chores) {
			mlog_chores(host);
			late_run(host);
		}
	} while (host_kmod_settle(host));
	host_legs_settle(host);
	/* Only ever sooner: the core counts from now, and events may come without a pause. */
	due_ms = cmn_deadline_ms(host->cmn);
	if (due_ms < host->core_timer.at_ms)
		loop_timer_set(host->loop, &host->core_timer, due_ms);
	wait_ms = clu_timeout_ms(host->clu);
	loop_timer_set(host->loop, &host->clu_timer,
		       wait_ms < 0 ? LOOP_NEVER : loop_now_ms(host->loop) + (uint64_t)wait_ms);
	if (host->is_lost && !host->is_fenced) {
		if (host_has_live(host))
			host_self_fence(host, host->lost_reason);
		lg_err("%s; ending", host->lost_reason);
		loop_stop(host->loop, 1);
		host->is_lost = false;
	}
}

void host_late(struct host *host, const struct late *late)
{
	CM_ASSERT(host->late_count < HOST_LATE_MAX);
	host->late[(host->late_first + host->late_count++) % HOST_LATE_MAX] = *late;
	/* Whoever is not inside a round of events now: one comes. */
	loop_timer_set(host->loop, &host->late_timer, 0);
}

/* Also what the steps in here add. It ends: an effect is late only once per request of the core. */
static void late_run(struct host *host)
{
	struct late late;

	while (host->late_count) {
		late = host->late[host->late_first];
		host->late_first = (host->late_first + 1) % HOST_LATE_MAX;
		host->late_count--;
		if (late.type == CMN_EV_KMOD) {
			host_kmod_look(host, late.id);
			continue;
		}
		if (late.type == CMN_EV_MARKS_FETCHED) {
			host_kmod_marks_fetch(host, late.mlog, late.id);
			continue;
		}
		struct cmn_event ev = {
			.type = late.type, .log = late.mlog ? late.mlog->cml : NULL,
			.nodeid = late.nodeid, .id = late.id, .result = late.result,
			.legs = late.legs,
		};

		host_step(host, &ev);
	}
}

static void core_timer(void *ctx, uint64_t now_ms)
{
	struct cmn_event ev = {.type = CMN_EV_TIMER};

	(void)now_ms;
	host_step(ctx, &ev);
	host_settle(ctx);
}

/* Not the core's timer, which visits every log. */
static void late_timer(void *ctx, uint64_t now_ms)
{
	(void)now_ms;
	host_settle(ctx);
}

/* ---- cluster ---- */

static int cluster_fds_watch(struct host *host)
{
	int fds[CLU_FDS_MAX];
	uint32_t count = clu_fds(host->clu, fds), i;
	int r;

	if (count == host->clu_fd_count && !memcmp(fds, host->clu_fd, count * sizeof(fds[0])))
		return 0;
	for (i = 0; i < host->clu_fd_count; i++)
		loop_fd_del(host->loop, host->clu_fd[i]);
	host->clu_fd_count = 0;
	for (i = 0; i < count; i++) {
		r = loop_fd_add(host->loop, fds[i], EPOLLIN, cluster_ready, host);
		if (r)
			return r;
		host->clu_fd[host->clu_fd_count++] = fds[i];
	}
	return 0;
}

static void cluster_ready(void *ctx, int fd, uint32_t events)
{
	(void)fd;
	(void)events;
	cluster_dispatch(ctx);
}

static void cluster_timer(void *ctx, uint64_t now_ms)
{
	(void)now_ms;
	cluster_dispatch(ctx);
}

static void cluster_dispatch(struct host *host)
{
	int r;

	clu_dispatch(host->clu);
	r = cluster_fds_watch(host);
	if (r)
		lg_err("cluster connection cannot be watched: %s", cm_strerror(r));
	host_settle(host);
}

void host_view_changed(struct host *host)
{
	struct cmn_event ev = {.type = CMN_EV_VIEW};

	if (!host->view.nr)
		return;
	ev.view.nr = host->view.nr;
	ev.view.member = host->view.member;
	ev.view.member_count = host->view.member_count;
	ev.view.idle = host->view.idle;
	ev.view.idle_count = host->view.idle_count;
	ev.view.ring = host->view.ring;
	ev.view.usable = host->view.usable;
	ev.view.quorate = host->view.quorate;
	ev.view.has_node_lock = host->has_node_lock;
	host_step(host, &ev);
}

void host_orphans_changed(struct host *host)
{
	struct cmn_event ev = {.type = CMN_EV_ORPHANS, .id = host->orphan_left};

	host_step(host, &ev);
}

static void view_came(void *ctx, const struct clu_view *view)
{
	struct host *host = ctx;

	if (view->nr != host->view.nr || view->quorate != host->view.quorate ||
	    view->usable != host->view.usable)
		lg_info("membership %llu: %u members, %s, %s", (unsigned long long)view->nr,
			view->member_count, view->quorate ? "quorate" : "no quorum",
			view->usable ? "usable" : "not usable");
	if (view->nr != host->view.nr)
		notice_view_ends(&host->notices, host->view.member, host->view.member_count);
	host->view = *view;
	host_view_changed(host);
}

static void message_came(void *ctx, uint32_t from_nodeid, const uint8_t *buf, size_t len_bytes)
{
	struct cmn_event ev = {
		.type = CMN_EV_MSG, .nodeid = from_nodeid, .buf = buf, .len_bytes = len_bytes,
	};
	struct host *host = ctx;
	bool were_touched = host->legs.are_all_touched;
	struct wire_msg msg = { .type = 0 };

	/* The only log whose leg status it can change. JOIN can settle a membership. */
	if (!wire_decode(buf, len_bytes, &msg) && msg.type != WIRE_JOIN)
		ev.log = cmn_find(host->cmn, msg.uuid);
	/* Once for thousands of further logs. The core reports a summary that finds no room. */
	if (cmn_proxy_is_short(host->cmn) && !cmn_proxy_has_gap(host->cmn))
		(void)!cmn_proxy_reserve(host->cmn, HOST_PROXY_LOGS);
	host_step(host, &ev);
	if (msg.type == WIRE_WITNESS || msg.type == WIRE_WITNESS_ACK)	/* at most, writes start */
		host->legs.are_all_touched = were_touched;
}

static void own_ended(void *ctx, const char *name, int result)
{
	struct host *host = ctx;
	uint32_t i;

	for (i = 0; i < host->mlog_count; i++) {
		struct cmn_event ev = {
			.type = CMN_EV_OWNED, .log = host->mlog[i]->cml, .result = result,
		};

		if (strcmp(host->mlog[i]->own_name, name))
			continue;
		host_step(host, &ev);
		return;
	}
	clu_disown(host->clu, name);	/* its log has gone meanwhile */
}

static void death_ended(void *ctx, uint32_t nodeid, int result)
{
	struct host *host = ctx;
	struct cmn_event ev = {.type = CMN_EV_DEAD, .nodeid = nodeid, .result = result};

	if (result)
		lg_err("cannot confirm that %s is fenced: %s", clu_node_name(host->clu, nodeid),
		       cm_strerror(result));
	else
		lg_info("%s is confirmed fenced", clu_node_name(host->clu, nodeid));
	host_step(host, &ev);
}

/*
 * Hazard L10. A gap in our holding of the node lock means that somebody may have merged our slots
 * while our kernel wrote. That is harmless only when no kernel instance was there.
 */
static void node_lock_changed(void *ctx, bool held)
{
	struct host *host = ctx;

	if (!held && host->has_node_lock && host_has_live(host))
		host_self_fence(host, "this node lost its DLM node lock");
	if (held && host->orphan_left && !clu_node_lock_adopted(host->clu))
		host_self_fence(host, "mirrors of a previous cmirrord are active, but the DLM node "
				"lock was not held continuously");
	host->has_node_lock = held;
	host_view_changed(host);
}

/* Not here: the cluster's dispatch is under way. host_settle() acts. */
static void cluster_lost(void *ctx, const char *reason)
{
	struct host *host = ctx;
	size_t len = strnlen(reason, sizeof(host->lost_reason) - 1);

	memcpy(host->lost_reason, reason, len);
	host->lost_reason[len] = 0;
	host->is_lost = true;
}

static bool cluster_may_stop(void *ctx)
{
	struct host *host = ctx;

	if (!host_has_live(host))
		return true;
	lg_warn("the cluster software wants to stop: refused, mirrors are active on this node "
		"(deactivate them first), or a write to a log hangs");
	return false;
}

static const struct clu_callbacks cluster_callbacks = {
	.view = view_came,
	.message = message_came,
	.owned = own_ended,
	.dead = death_ended,
	.node_lock = node_lock_changed,
	.lost = cluster_lost,
	.may_stop = cluster_may_stop,
};
