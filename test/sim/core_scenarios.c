/* SPDX-License-Identifier: GPL-2.0-only */
/* core_scenarios.c - the scripts of the classes "restart" and "metadata" for a core log. */
#include "test/sim/script.h"

#include "lib/core/cml_int.h"

static bool has_resumed(const struct sim_node *nd, uint64_t unused)
{
	(void)unused;
	return !nd->has_vg_worker && !nd->is_ctl_busy;
}

static bool is_suspended(const struct sim_node *nd, uint64_t unused)
{
	(void)unused;
	return nd->is_suspended && !nd->legs.states.gen;
}

static bool is_asking(const struct sim_node *nd, uint64_t unused)
{
	(void)unused;
	return nd->legs.marks_ask;
}

static const struct goal resumes = { "I13", "resume", has_resumed, HEAL_MAX_US };
static const struct goal suspends = { "I13", "suspend", is_suspended, PROGRESS_MAX_US };
static const struct goal asks = { "I13", "ask for the marks", is_asking, PROGRESS_MAX_US };

static void clvmd_stop(struct sim *s, uint32_t nr, uint64_t for_us)
{
	s->node[nr].log_fails_until_us = s->now_us + for_us;
}

/* Only the first leg is known to have the data, so the mirror starts without any other one. */
static bool core_start_without(struct sim *s, uint32_t leg)
{
	if (!await(s, 1, &marks, 0) || !stop_all(s) || !await(s, ALL_NODES, &joins, 0))
		return false;
	if (leg)
		return start_without(s, leg);
	if (s->node[0].log)	/* it is not closed yet, and still knows which legs were current */
		return true;
	show_only(s, s->set.images & ~leg_bit(0));
	if (!await_refusal(s, 0, LEG_REFUSAL_STALE))
		return false;
	s->degraded->is_forced = true;
	s->degraded->overruled = leg_bit(0);
	check_starts_stale(s);
	if (!start_forced(s, 1))
		return false;
	arrays_return(s, s->set.images);
	if (!pause_s(s, 5) || !await(s, 1, &shuts_out, leg_bit(0)))
		return false;
	host_online(s->node, leg_bit(0));
	return true;
}

/* The nodes @up drop the first leg, whose array then has the only visible metadata. */
static bool core_first_leg_stale(struct sim *s, uint32_t up)
{
	want_active(s, up);
	if (!await(s, ~up, &leaves, 0) || !await(s, 1, &marks, 0))
		return false;
	array_lose(s, 0, ALL_NODES);
	return await_degraded(s, up, 0) && stop_all(s) && await(s, ALL_NODES, &joins, 0);
}

/* The other arrays vanish after the pin, but before clvmd reads the marks. */
static bool core_late_loss(struct sim *s)
{
	if (!core_first_leg_stale(s, 2))
		return false;
	arrays_return(s, s->set.images);
	clvmd_stop(s, 0, HEAL_MAX_US);
	want_active(s, 1);
	if (!await(s, 1, &asks, 0))
		return false;
	show_only(s, leg_bit(0));
	clvmd_stop(s, 0, 0);
	return await_refusal(s, 0, LEG_REFUSAL_STALE);
}

/* Node 1 keeps the witness of an earlier run without the second leg, which may have run longer. */
static bool core_old_witness(struct sim *s)
{
	if (!await(s, 1, &marks, 0) || !deactivate(s))
		return false;
	array_lose(s, 1, ALL_NODES);
	want_active(s, 1);
	if (!await_degraded(s, 1, 1) || !deactivate(s))
		return false;
	arrays_return(s, s->set.images);
	want_active(s, 2);
	if (!await(s, 2, &heals, s->set.images) || !core_first_leg_stale(s, 2))
		return false;
	show_only(s, leg_bit(0));
	return await_refusal(s, 0, LEG_REFUSAL_STALE);
}

static bool core_offline_kept(struct sim *s, uint32_t leg)
{
	if (!await(s, 1, &marks, 0))
		return false;
	host_offline(s->node, leg_bit(leg));
	if (!await_degraded(s, ALL_NODES, leg) || !stop_all(s))
		return false;
	want_active(s, ALL_NODES);
	if (!await(s, ALL_NODES, &writes, s->now_us) || !pause_s(s, 5))
		return false;
	if (s->degraded->states.live & leg_bit(leg))
		sim_fail(s, "I25", "leg %u was offline, and has returned after a start", leg);
	host_online(s->node, leg_bit(leg));
	return true;
}

/* After a start, only the first leg is current, so no commit waits for a forgotten copy. */
static bool core_orphaned_copy(struct sim *s)
{
	if (!deactivate(s))
		return false;
	s->degraded->copy_delay_us = sim_between(s, 3, 10) * US_S;
	want_active(s, ALL_NODES);
	return await(s, ALL_NODES, &tries, 0) && daemons_restart_in_copy(s);
}

bool core_restart(struct sim *s, uint32_t leg)
{
	switch (sim_rand(s, 8)) {
	case 0:
		return core_start_without(s, leg);
	case 1:
		return restart_read_only(s, 0);
	case 2:
		return core_late_loss(s);
	case 3:
		return core_old_witness(s);
	case 4:
		if (!core_first_leg_stale(s, 2))
			return false;
		sim_node_crash(&s->node[1], "it is switched off");
		keep_off(s, 2);
		if (s->opts.has_proxies)
			daemons_restart(s, ~2u, 0);
		show_only(s, leg_bit(0));
		return await_refusal(s, 0, LEG_REFUSAL_NO_WITNESS);
	case 5:
		return core_offline_kept(s, leg);
	case 6:
		return core_orphaned_copy(s);
	default:
		return core_first_leg_stale(s, ALL_NODES) &&
		       (sim_chance(s, 2) || start_without(s, 0));
	}
}

/* The VG lock keeps @leg from being dropped, so the log stops with it and starts without it. */
static bool core_loss_in_change(struct sim *s, uint32_t leg)
{
	if (!await(s, 1, &marks, 0) || !await(s, ALL_NODES, &resumes, 0))
		return false;
	(void)change_begin(s->node);
	if (!sim_run_until(s, s->now_us + sim_rand(s, 2 * US_S)))
		return false;
	array_lose(s, leg, ALL_NODES);
	return await(s, ALL_NODES, &resumes, 0) && await_degraded(s, ALL_NODES, leg);
}

/* Node 1 sleeps through a rebuild or a failure of the first leg, and then starts the log. */
static bool core_late_resume(struct sim *s)
{
	bool misses_rebuild = sim_chance(s, 2);
	struct sim_node *nd = s->node;

	if (misses_rebuild) {
		host_offline(nd, leg_bit(0));
		if (!await_degraded(s, ALL_NODES, 0))
			return false;
		s->degraded->copy_delay_us = US_S;
		host_online(nd, leg_bit(0));
		if (!await(s, 1, &takes_back, leg_bit(0)))
			return false;
	}
	nd->resume_at_us = UINT64_MAX;
	while (!sim_ctl_change(nd))
		if (!pause_s(s, 1))
			return false;
	if (!await(s, 1, &suspends, 0))
		return false;
	s->degraded->copy_delay_us = 0;
	if (!await(s, ~1u, &heals, s->set.images) || !await(s, 1, &marks, 0))
		return false;
	if (!misses_rebuild) {
		array_lose(s, 0, ALL_NODES);
		if (!await_degraded(s, ~1u, 0))
			return false;
	}
	want_active(s, 1);
	if (!await(s, ~1u, &leaves, 0))
		return false;
	if (misses_rebuild)
		s->degraded->copy_delay_us = sim_rand(s, 3 * US_S);
	else
		show_only(s, leg_bit(0));
	nd->resume_at_us = 0;
	return pause_s(s, 15);
}

/* The coordinator's clvmd is away, so another member has to get the marks written. */
static bool core_coordinator_mute(struct sim *s, uint32_t leg)
{
	uint32_t nr = s->node->log->coordinator - 1;

	if (!await(s, ALL_NODES, &resumes, 0))
		return false;
	clvmd_stop(s, nr, HEAL_MAX_US);
	array_lose(s, leg, ALL_NODES);
	if (!await_degraded(s, ALL_NODES, leg))
		return false;
	clvmd_stop(s, nr, 0);
	return true;
}

/* Node 1 gives up a start that its clvmd does not answer, and must not keep the others out. */
static bool core_start_given_up(struct sim *s)
{
	if (!deactivate(s))
		return false;
	clvmd_stop(s, 0, HEAL_MAX_US);
	want_active(s, 1);
	if (!await(s, 1, &asks, 0))
		return false;
	want_active(s, 2);
	if (!await(s, 2, &writes, s->now_us))
		return false;
	clvmd_stop(s, 0, 0);
	return true;
}

/* All daemons restart. One kernel goes on alone for long, while the other nodes lose a leg. */
static bool core_unseen_kernel(struct sim *s, uint32_t leg)
{
	uint32_t late = s->node->log->coordinator == 1 ? 2 : 1;	/* it has no oos lock */

	daemons_restart(s, late, sim_between(s, 3, 20) * US_S);
	daemons_restart(s, ~late, 0);
	if (!pause_s(s, sim_between(s, 1, 8)))
		return false;
	array_lose(s, leg, ALL_NODES & ~late);
	return pause_s(s, 15);
}

/* Node 2 is about to remove the mark of the rebuilt first leg when that leg fails again. */
static bool core_slow_update(struct sim *s)
{
	uint64_t until_us;

	host_offline(s->node, leg_bit(0));
	if (!await_degraded(s, ALL_NODES, 0) || !await(s, ALL_NODES, &resumes, 0))
		return false;
	for (uint32_t nr = 0; nr < s->node_count; nr++)
		clvmd_stop(s, nr, HEAL_MAX_US);
	host_online(s->node, leg_bit(0));
	if (!await_healthy(s))
		return false;
	clvmd_stop(s, 1, 0);
	until_us = s->now_us + PROGRESS_MAX_US;
	while (!s->node[1].has_vg_worker && s->now_us < until_us)
		if (!sim_run_until(s, s->now_us + US_MS / 2))
			return false;
	for (uint32_t nr = 0; nr < s->node_count; nr++)
		clvmd_stop(s, nr, nr == 1 ? HEAL_MAX_US : 0);
	array_lose(s, 0, ALL_NODES);
	if (!await_degraded(s, ALL_NODES, 0))
		return false;
	clvmd_stop(s, 1, 0);
	return await(s, 2, &resumes, 0);
}

bool core_metadata(struct sim *s, uint32_t leg)
{
	switch (sim_rand(s, 7)) {
	case 0:
		return core_loss_in_change(s, leg);
	case 1:
		return core_late_resume(s);
	case 2:
		return core_coordinator_mute(s, leg);
	case 3:
		return core_start_given_up(s);
	case 4:
		return core_unseen_kernel(s, leg);
	case 5:
		return core_slow_update(s);
	default:
		return marks_lag(s);
	}
}
