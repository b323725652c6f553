/* SPDX-License-Identifier: GPL-2.0-only */
/* Connects the control core to the kernel on one side, and to the heartbeat on the other. */
#include <errno.h>
#include <string.h>
#include <sys/epoll.h>

#include "daemons/cmirror-dlmd/dlmd.h"
#include "lib/daemon/lg.h"

#define PLOCK_WARNING_MS	3600000u

static void log_effect(const struct dlmd *d, const struct control_effect *effect)
{
	const struct lockspace *ls = effect->lockspace;

	if (effect->action == CONTROL_START && ls->withdrawn)
		lg_warn("lockspace %s: recovering after the withdrawal of %s", ls->name,
			node_names(&d->hb, ls->withdrawn).text);
	if (effect->action == CONTROL_START)
		lg_info("lockspace %s: starting with %s", ls->name,
			node_names(&d->hb, ls->entry.members).text);
	else if (effect->action == CONTROL_RELEASED)
		lg_info("lockspace %s: left", ls->name);
	else if (effect->action == CONTROL_REFUSED)
		lg_err("cannot join lockspace %s: this node and %s do not use the same heartbeat "
		       "region for it: compare cmirrorctl region status on both", ls->name,
		       node_names(&d->hb, hb_bit(effect->node)).text);
}

static void apply(void *ctx, const struct control_effect *effect)
{
	struct dlmd *d = ctx;
	struct cm_errmsg err;

	if (d->has_failed)
		return;
	log_effect(d, effect);
	d->has_failed = dlm_kernel_apply(&d->hb.conf, effect, &err);
	heartbeat_lock(&d->hb);
	d->hb.main_ms = heartbeat_now_ms();
	if (d->has_failed)
		heartbeat_fence(&d->hb, "%s", err.text);
	heartbeat_unlock(&d->hb);
}

static void update_corosync_users(struct dlmd *d)
{
	/* Their daemons wait for a node that has left corosync to be fenced. */
	static const char *const on_corosync[] = { "cmirror", "clvmd", "csnapd" };
	uint32_t users = 0;

	for (size_t i = 0; i < CM_ARRAY_COUNT(on_corosync); i++)
		users |= control_users(&d->control, &d->input, on_corosync[i]);
	d->hb.member.corosync.users = users;
	o2cb_member_tick(&d->hb.member, heartbeat_now_ms());
	d->input.suspects = d->hb.member.suspects;
}

static void update_regions(struct dlmd *d)
{
	EACH_REGION(region, &d->hb) {
		const struct lockspace *ls = control_find(&d->control, region->header.lockspace);

		region->has_lockspace = ls && ls->entry.region_id == region->header.id;
	}
}

static void confirm_starts(struct control *c)
{
	for (struct lockspace *ls = c->lockspace; ls < c->lockspace + CONTROL_LOCKSPACES; ls++)
		if (ls->state == LOCKSPACE_RUNNING && ls->former && dlm_kernel_has_applied(ls))
			control_confirm_start(c, ls);
}

void lockspaces_step(struct dlmd *d)
{
	struct heartbeat *hb = &d->hb;

	confirm_starts(&d->control);
	heartbeat_lock(hb);
	while (hb->member.phase == O2CB_MEMBER) {
		control_input_read(&d->input, &hb->exchange, &hb->member);
		update_corosync_users(d);
		heartbeat_unlock(hb);
		control_step(&d->control, &d->input);
		heartbeat_lock(hb);
		/* After a failure, the table could announce a stop that has not happened. */
		if (d->has_failed || !control_publish(&d->control, &hb->exchange.own))
			break;
		heartbeat_send(hb);
	}
	update_regions(d);
	heartbeat_unlock(hb);
}

static int join(struct dlmd *d, const char *name)
{
	const struct region *region;
	int r = -ENXIO;

	heartbeat_lock(&d->hb);
	region = region_of_lockspace(&d->hb, name);
	if (!region || region_is_active(region))
		r = control_join(&d->control, name, region ? region->header.id : 0);
	heartbeat_unlock(&d->hb);
	if (r)
		lg_err("cannot join lockspace %s: %s", name,
		       r == -ENXIO ? "this node's heartbeat does not run in its region" :
		       r == -ENOSPC ? "this node has too many lockspaces" :
		       r == -EEXIST ? "another lockspace has the same ID" : "invalid name");
	/* To libdlm, EEXIST means that the lockspace is ready for use. */
	return r == -EEXIST ? -ENOTUNIQ : r;
}

static void on_uevent(void *ctx, int fd, uint32_t events)
{
	struct dlmd *d = ctx;
	struct dlm_request request;

	(void)fd;
	(void)events;
	while (dlm_kernel_next(&d->kernel, &request)) {
		int r = request.is_join ? join(d, request.name) :
			control_leave(&d->control, request.name, request.is_withdrawal);

		if (r)
			dlm_kernel_answer(request.name, r);
	}
	lockspaces_step(d);
}

static void on_plock(void *ctx, int fd, uint32_t events)
{
	struct dlmd *d = ctx;
	uint32_t pid = dlm_kernel_refuse_plock(&d->kernel);

	(void)fd;
	(void)events;
	if (!pid || loop_now_ms(d->loop) < d->plock_warning_ms)
		return;
	d->plock_warning_ms = loop_now_ms(d->loop) + PLOCK_WARNING_MS;
	lg_warn("process %u asked for a POSIX lock on a cluster file system, and got ENOLCK: "
		"see cmirror-dlmd(8)", pid);
}

int lockspaces_start(struct dlmd *d)
{
	int r = dlm_kernel_open(&d->kernel, d->hb.conf.cluster, &d->error);

	if (r)
		return r;
	d->is_serving = true;
	d->control.self = d->hb.conf.self;
	d->control.apply = apply;
	d->control.ctx = d;
	d->control.can_recover = d->kernel.has_release_recover;
	r = loop_fd_add(d->loop, d->kernel.uevent_fd, EPOLLIN, on_uevent, d);
	if (!r)
		r = loop_fd_add(d->loop, d->kernel.plock_fd, EPOLLIN, on_plock, d);
	if (r)
		cm_err_set(&d->error, "cannot watch the DLM: %s", cm_strerror(r));
	else
		lockspaces_step(d);
	return r;
}
