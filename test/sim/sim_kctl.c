/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sim_kctl.c - ioctls: table load, suspend, resume, remove, status; the order of dm.c, dm-ioctl.c.
 *
 * One operation at a time per node, as clvmd does it. All suspends are noflush (hazard L19).
 * The tables of a recording were loaded by hand, so they have no pins.
 */
#include "test/sim/degraded.h"

#include <string.h>

enum ctl_op { CTL_ACTIVATE, CTL_DEACTIVATE, CTL_SUSPEND, CTL_RELOAD, CTL_CHANGE };

static struct sim_mirror *live(struct sim_node *nd)
{
	return nd->live < 0 ? NULL : &nd->mirror[nd->live];
}

/* It writes one leg only, or holds its writes, for as long as it lives. */
static bool is_spoiled(const struct sim_mirror *m)
{
	uint32_t r;

	for (r = 0; r < m->nd->s->region_count; r++)
		if (m->rh[r].state == RH_NOSYNC)
			return true;
	return m->leg_failure || m->has_lost_error || m->log_failure;
}

/* Its table is to be replaced: a leg or the log has failed. */
static bool needs_reload(struct sim_node *nd)
{
	struct cml_status st = { .needs_reload = false };
	uint32_t i;

	if (nd->has_daemon && nd->log)
		cml_status(nd->log, &st);
	for (i = 0; i < st.member_count; i++)
		st.needs_reload |= st.member[i].nodeid == nd->nr + 1 && st.member[i].leg_failed;
	return live(nd) && (st.needs_reload || is_spoiled(live(nd)));
}

/* And can be: the path that failed is back. */
bool sim_ctl_is_reload_due(struct sim_node *nd)
{
	if (live(nd) && nd->legs.needs_table)
		return true;
	if (nd->legs.states.live & ~arrays_writable(nd))
		return false;
	return nd->s->now_us >= nd->log_fails_until_us && needs_reload(nd);
}

static void module(struct sim_th *th, struct sim_mirror *m, uint32_t type)
{
	if (type == KABI_RESUME)
		sim_km_resume(th, m);
	else if (type == KABI_PRESUSPEND)
		sim_km_presuspend(m);
	else if (type == KABI_POSTSUSPEND)
		sim_km_postsuspend(th, m);
	else
		sim_host_kmod_gone(m);
}

static void simple(struct sim_th *th, struct sim_mirror *m, uint32_t type)
{
	struct kabi_req req;

	if (m->is_target) {
		module(th, m, type);
		return;
	}
	sim_klog_fill(m, &req, type);
	(void)sim_rpc(th, m, &req, NULL);	/* DMWARN only */
}

static void threads_stop(struct sim_th *th, struct sim_mirror *m)
{
	m->is_dying = true;
	while (m->kmirrord || m->dmlogd) {
		sim_th_kick(m->kmirrord);
		sim_th_kick(m->dmlogd);
		sim_th_sleep(th, US_MS);
	}
}

enum sim_client sim_ctl_client_draw(struct sim *s)
{
	if (s->opts.client == SIM_MIXED)
		return sim_chance(s, 2) ? SIM_TARGET : SIM_STOCK;
	return s->opts.client;
}

struct sim_mirror *sim_ctl_load(struct sim_th *th, struct sim_node *nd, enum sim_client client,
				const struct leg_layout *layout)
{
	struct sim_mirror *m = &nd->mirror[nd->mirror[0].is_used];
	struct kabi_req req;
	uint32_t gen = m->gen + 1, nr = (uint32_t)(m - nd->mirror);
	int r;

	CM_ASSERT(!m->is_used);
	memset(m, 0, sizeof(*m));
	m->gen = gen;
	m->nr = nr;
	m->nd = nd;
	m->is_used = true;
	m->is_integrated = nd->s->is_integrated;
	if (nd->s->opts.is_core)
		m->says_nosync = nd->is_changing && !layout && change_kept_sync(nd->s);
	else
		m->says_nosync = sim_rare(nd->s, 4) && check_truth(nd->s)->has_sb;
	if (m->says_nosync)
		sim_mark(nd->s, nd->is_changing ? MARK_changes_in_sync : MARK_nosync_tables);
	if (client == SIM_MIXED)
		client = sim_ctl_client_draw(nd->s);
	if (layout)
		m->layout = *layout;
	m->default_leg = m->layout.source;
	if (client == SIM_TARGET) {
		sim_th_sleep(th, sim_between(nd->s, 10, 500));
		if (!sim_km_load(m)) {
			m->is_used = false;
			return NULL;
		}
		m->kmirrord = sim_th_start(nd, sim_target_worker, m);
		sim_kern_wakeup(m);
		return m;
	}
	/* An address: it may be one that a table before had. */
	m->luid = sim_chance(nd->s, 2) ? 0xffff000000000000ull + nr : ++nd->luid_last;
	sim_klog_fill(m, &req, KABI_CTR);
	r = sim_rpc(th, m, &req, NULL);
	sim_klog_fill(m, &req, KABI_GET_REGION_SIZE);
	if (r || sim_rpc(th, m, &req, NULL)) {
		m->is_used = false;
		return NULL;
	}
	m->kmirrord = sim_th_start(nd, sim_kern_kmirrord, m);
	m->dmlogd = sim_th_start(nd, sim_log_dmlogd, m);
	sim_kern_wakeup(m);
	return m;
}

static void resume(struct sim_th *th, struct sim_node *nd, struct sim_mirror *m)
{
	struct sim_bl deferred;

	nd->live = (int)m->nr;
	m->has_suspend = false;
	m->in_sync_hint = 0;
	m->is_resumed = true;
	simple(th, m, KABI_RESUME);
	m->awaits_replay = m->layout.legs && !(nd->log && cml_instance_known(nd->log, m->luid));
	m->recovery_count++;
	m->may_copy = m->is_target;
	sim_kern_wakeup(m);
	nd->is_suspended = false;
	deferred = nd->deferred;
	nd->deferred.n = 0;
	for (uint32_t i = 0; i < deferred.n; i++)
		sim_kern_map(nd, deferred.v[i]);
}

/* flush_delayed_work(): one that is put off runs now. One that runs already is not waited for. */
static void flush_now(struct sim_th *th, struct sim_mirror *m)
{
	if (!m->flush_queued)
		return;
	m->flush_at_us = 0;
	while (m->flush_queued && !m->flush_at_us) {
		sim_th_kick(m->dmlogd);
		sim_th_sleep(th, US_MS);
	}
	while (m->flush_running)
		sim_th_sleep(th, US_MS);
}

static void mirror_presuspend(struct sim_th *th, struct sim_mirror *m)
{
	m->has_suspend = true;
	sim_kern_holds_end(m);
	while (m->recovery_count <= 0)		/* dm_rh_stop_recovery() */
		sim_th_sleep(th, US_MS);
	m->recovery_count--;
	while (m->recovery_in_flight)
		sim_th_sleep(th, US_MS);
	simple(th, m, KABI_PRESUSPEND);
	/* flush_workqueue(): not for what is queued from now on. */
	m->passes_awaited = (uint32_t)m->is_queued + m->is_in_pass;
	while (m->passes_awaited)
		sim_th_sleep(th, US_MS);
}

static void suspend(struct sim_th *th, struct sim_node *nd, struct sim_mirror *m)
{
	if (m->is_target)
		sim_target_presuspend(th, m);
	else
		mirror_presuspend(th, m);
	nd->is_suspended = true;
	while (m->io_count)
		sim_th_sleep(th, US_MS);
	flush_now(th, m);
	simple(th, m, KABI_POSTSUSPEND);
	m->is_resumed = false;
}

void sim_ctl_destroy(struct sim_th *th, struct sim_mirror *m)
{
	/* dm_sync_table(): a status under way keeps the table. */
	while (m->is_queued || m->is_in_pass || m->status_runs)
		sim_th_sleep(th, US_MS);
	flush_now(th, m);
	while (m->flush_running)
		sim_th_sleep(th, US_MS);
	threads_stop(th, m);
	simple(th, m, KABI_DTR);
	m->is_used = false;
	m->gen++;
}

/* @old is loaded and does not run. False: refused, and no table is left. */
static bool start_pinned(struct sim_th *th, struct sim_mirror *old, enum pin_purpose purpose)
{
	struct sim_node *nd = old->nd;
	struct sim_mirror *new = clvmd_table_prepare(th, &old, purpose);

	if (new && new != old && purpose == PIN_ACTIVATE) {	/* the load has replaced it */
		sim_ctl_destroy(th, old);
		old = new;
	}
	if (new)
		resume(th, nd, new);
	if (new != old)
		sim_ctl_destroy(th, old);
	return new;
}

static void reload_pinned(struct sim_th *th, struct sim_node *nd, enum pin_purpose purpose)
{
	struct sim_mirror *old = live(nd);

	if (!clvmd_pin_running(old))
		return;
	suspend(th, nd, old);
	(void)start_pinned(th, old, needs_reload(nd) ? PIN_RELOAD : purpose);
}

static void reload(struct sim_th *th, struct sim_node *nd)
{
	struct sim_mirror *old = live(nd), *new;

	if (!nd->s->stream) {
		reload_pinned(th, nd, PIN_RELOAD);
		return;
	}
	new = sim_ctl_load(th, nd, nd->s->opts.client, NULL);
	if (!new)
		return;
	suspend(th, nd, old);
	resume(th, nd, new);
	sim_ctl_destroy(th, old);
}

/* The old table is suspended already. */
static void exchange(struct sim_th *th, struct sim_node *nd, struct sim_mirror *old)
{
	struct sim_mirror *new;

	while (!(new = sim_ctl_load(th, nd, nd->s->opts.client, NULL)))
		sim_th_sleep(th, US_S);
	resume(th, nd, new);
	sim_ctl_destroy(th, old);
}

/* Without a pin, the node leaves the log. It starts again with a new table. */
static void change(struct sim_th *th, struct sim_node *nd)
{
	struct sim_mirror *old = live(nd), *new;
	struct sim *s = nd->s;

	suspend(th, nd, old);
	nd->is_changing = true;
	while (change_is_on(s) || s->now_us < nd->resume_at_us)
		sim_th_sleep(th, 50 * US_MS);
	sim_th_sleep(th, sim_between(s, 1, sim_chance(s, 6) ? 8000 : 100) * US_MS);
	while (!(new = sim_ctl_load(th, nd, s->opts.client, NULL)))
		sim_th_sleep(th, US_S);
	nd->live = (int)new->nr;
	sim_ctl_destroy(th, old);
	(void)start_pinned(th, new, PIN_CHANGE);
	nd->is_changing = false;
}

static void deactivate(struct sim_th *th, struct sim_node *nd)
{
	struct sim_mirror *m;

	sim_app_stop(nd);
	while (!sim_app_is_idle(nd) && !sim_ctl_refused(nd)) {
		/*
		 * Else what is held never ends. The table's own word is not enough: a kernel that
		 * found all in sync for the first time in the pass in which it holds the failed
		 * write calls its legs healthy again (reset_ms_flags()); the daemon knows better.
		 */
		if (sim_ctl_is_reload_due(nd))
			reload(th, nd);
		sim_th_sleep(th, 10 * US_MS);
	}
	m = live(nd);
	suspend(th, nd, m);
	nd->live = -1;
	sim_ctl_destroy(th, m);
}

static void activate(struct sim_th *th, struct sim_node *nd)
{
	struct sim_mirror *m;

	nd->is_suspended = true;
	m = sim_ctl_load(th, nd, nd->s->opts.client, NULL);
	if (!m)
		return;
	if (nd->s->stream)
		resume(th, nd, m);
	else if (!start_pinned(th, m, PIN_ACTIVATE))
		return;
	if (sim_ctl_refused(nd)) {
		sim_mark(nd->s, MARK_refused);
		deactivate(th, nd);
		return;
	}
	sim_app_start(nd);
}

static void ctl(struct sim_th *th, void *arg)
{
	struct sim_node *nd = sim_th_node(th);
	struct sim_mirror *m = live(nd);

	switch ((enum ctl_op)(uintptr_t)arg) {
	case CTL_ACTIVATE:
		sim_mark(nd->s, MARK_activations);
		activate(th, nd);
		break;
	case CTL_DEACTIVATE:
		sim_mark(nd->s, MARK_deactivations);
		deactivate(th, nd);
		break;
	case CTL_SUSPEND:
		sim_mark(nd->s, MARK_suspends);
		if (!nd->s->stream) {
			reload_pinned(th, nd, PIN_RESUME);
			break;
		}
		suspend(th, nd, m);
		if (is_spoiled(m))	/* a write failed on the way: not this table again */
			exchange(th, nd, m);
		else
			resume(th, nd, m);
		break;
	case CTL_RELOAD:
		sim_mark(nd->s, MARK_reloads);
		reload(th, nd);
		break;
	case CTL_CHANGE:
		change(th, nd);
		break;
	}
	sim_trace(nd->s, nd, "ioctl %u done", (unsigned int)(uintptr_t)arg);
	nd->is_ctl_busy = false;
}

static bool begin(struct sim_node *nd, enum ctl_op op)
{
	bool is_active = nd->live >= 0;

	if (!nd->is_up || nd->is_ctl_busy || is_active != (op != CTL_ACTIVATE))
		return false;
	nd->is_ctl_busy = true;
	sim_trace(nd->s, nd, "ioctl %u", op);
	sim_th_start(nd, ctl, (void *)(uintptr_t)op);
	return true;
}

bool sim_ctl_activate(struct sim_node *nd)
{
	return begin(nd, CTL_ACTIVATE);
}

bool sim_ctl_deactivate(struct sim_node *nd)
{
	return begin(nd, CTL_DEACTIVATE);
}

bool sim_ctl_suspend_resume(struct sim_node *nd, bool with_reload)
{
	/* NOSYNC entries go only with the table. */
	if (needs_reload(nd))
		with_reload = true;
	return begin(nd, with_reload ? CTL_RELOAD : CTL_SUSPEND);
}

bool sim_ctl_change(struct sim_node *nd)
{
	return begin(nd, CTL_CHANGE);
}

static void status(struct sim_th *th, void *arg)
{
	struct sim_mirror *m = arg;
	struct kabi_req req;

	if (!m->is_target) {
		(void)sim_log_sync_count(th, m);
		sim_klog_fill(m, &req, KABI_STATUS_INFO);
		(void)sim_rpc_safe(th, m, &req, NULL);
	}
	m->status_runs = false;
}

/* `lvs`: its answer may move the kernel's hint (hazard L1). */
bool sim_ctl_status(struct sim_node *nd)
{
	struct sim_mirror *m = live(nd);

	if (!m || nd->is_ctl_busy || m->status_runs)
		return false;
	m->status_runs = true;
	sim_th_start(nd, status, m);
	return true;
}

bool sim_ctl_refused(const struct sim_node *nd)
{
	struct cml_status st;

	if (!nd->has_daemon || !nd->log)
		return false;
	cml_status(nd->log, &st);
	return st.state == CML_ST_REFUSED;
}
