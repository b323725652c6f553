/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * scenarios.c - scripted failures of a healthy mirror.
 *
 * Random faults only show that the mirror recovers afterwards. A script also checks what must
 * happen while the fault lasts.
 */
#include "test/sim/script.h"

#include "lib/core/cml_int.h"

#define BUSY_REGIONS	4u		/* as many as the target marks together */

static bool maintenance(struct sim *s, uint32_t leg)
{
	host_offline(&s->node[sim_rand(s, s->node_count)], leg_bit(leg));
	if (!await_degraded(s, ALL_NODES, leg))
		return false;
	if (s->degraded->states.live & leg_bit(leg))
		sim_fail(s, "I25", "leg %u is offline, and has returned by itself", leg);
	host_online(&s->node[sim_rand(s, s->node_count)], leg_bit(leg));
	return true;
}

/* The delays are 2, 4 and 8 seconds. */
static bool flapping(struct sim *s, uint32_t leg)
{
	uint64_t lost_us = 0;

	for (uint32_t round = 0; round < 3; round++) {
		lost_us = s->now_us;
		array_lose(s, leg, ALL_NODES);
		if (!await(s, ALL_NODES, &drops, leg_bit(leg)))
			return false;
		arrays_return(s, leg_bit(leg));
		if (!await(s, ALL_NODES, &takes_back, leg_bit(leg)))
			return false;
	}
	sim_mark(s, MARK_backoffs);
	if (s->now_us < lost_us + 8 * US_S)
		sim_fail(s, "I25", "leg %u returns too soon after its third failure", leg);
	return true;
}

static bool snapshot(struct sim *s, uint32_t leg)
{
	array_snapshot(s, leg);
	s->degraded->needless_copies = 0;
	return linger(s);
}

/* The array loses power, and comes back as its snapshot. */
static bool lose_to_snapshot(struct sim *s, uint32_t leg)
{
	array_lose(s, leg, ALL_NODES);
	s->degraded->array[leg].has_lost_power = true;
	return await_degraded(s, ALL_NODES, leg);
}

/* The snapshot is from the start of a rebuild, and lacks its copies. */
static bool rebuild_with_restore(struct sim *s, uint32_t leg)
{
	const struct array *array = &s->degraded->array[leg];
	uint64_t until_us, gen;

	s->degraded->needless_copies = 0;
	s->app_blocks = s->block_count;
	if (!maintenance(s, leg))
		return false;
	s->app_blocks = SIM_PER_REGION;
	s->degraded->copy_delay_us = sim_rand(s, 200 * US_MS);
	until_us = s->now_us + PROGRESS_MAX_US;
	gen = array->committed_gen;
	while (gen == array->committed_gen && s->now_us < until_us)
		if (!sim_run_until(s, s->now_us + 5 * US_MS))
			return false;
	if (!snapshot(s, leg))
		return false;
	s->degraded->copy_delay_us = 0;
	return lose_to_snapshot(s, leg);
}

/* Applications move on, so that no dirty bit covers the writes that the snapshot lacks. */
static bool outage_with_restore(struct sim *s, uint32_t leg)
{
	if (!snapshot(s, leg))
		return false;
	s->app_blocks /= 2;
	return sim_run_until(s, s->now_us + sim_rand(s, 4ULL * s->cfg.sticky_ms * US_MS)) &&
	       lose_to_snapshot(s, leg);
}

/* The commit waits for a cmirrord whose join waits for log writes. */
static bool outage_without_daemon(struct sim *s, uint32_t leg)
{
	sim_mark(s, MARK_degraded_rejoins);
	daemon_restart(&s->node[sim_rand(s, s->node_count)], sim_rand(s, US_S));
	array_lose(s, leg, ALL_NODES);
	return await_degraded(s, ALL_NODES, leg);
}

static const struct sim_legw *copy_in_flight(const struct sim *s)
{
	for (const struct sim_legw *write = s->legw; write < s->legw + SIM_LEGW; write++)
		if (write->is_used && write->is_copy)
			return write;
	return NULL;
}

/* All daemons restart during a slow copy; that of the copying node last. */
bool daemons_restart_in_copy(struct sim *s)
{
	uint64_t until_us = s->now_us + PROGRESS_MAX_US;
	const struct sim_legw *copy;

	while (!(copy = copy_in_flight(s)) && s->now_us < until_us)
		if (!sim_run_until(s, s->now_us + POLL_US))
			return false;
	s->degraded->copy_delay_us = 0;
	if (!copy)
		return true;
	sim_mark(s, MARK_orphaned_copies);
	for (uint32_t nr = 0; nr < s->node_count; nr++)
		daemon_restart(&s->node[nr], nr == copy->node ? sim_rand(s, 4 * US_S) : 0);
	return true;
}

/* The copy is between current legs. */
static bool orphaned_copy(struct sim *s)
{
	const uint8_t hot_region = 1;
	struct cmn_event ev = { .type = CMN_EV_SUSPECT, .log = s->node->log, .buf = &hot_region,
				.len_bytes = 1 };
	struct cm_errmsg err;

	if (cml_may_suspect(ev.log, &err))
		return true;
	s->degraded->copy_delay_us = 3 * US_S;
	sim_host_event(s->node, &ev);
	return daemons_restart_in_copy(s);
}

static bool all_have_witnessed(const struct sim *s, uint32_t leg)
{
	for (const struct sim_node *nd = s->node; nd < s->node + s->node_count; nd++)
		if (!nd->stored_witness.count || nd->stored_witness.states.live & leg_bit(leg))
			return false;
	return true;
}

/* The array loses its cache in a restart, which few requests notice, or none. */
static bool short_outage(struct sim *s, uint32_t leg)
{
	uint64_t until_us = s->now_us + PROGRESS_MAX_US;

	if (sim_chance(s, 3)) {
		array_lose(s, leg, ALL_NODES);
		if (!sim_run_until(s, s->now_us + sim_rand(s, 50 * US_MS)))
			return false;
		s->degraded->array[leg].has_lost_power = false;
		arrays_return(s, leg_bit(leg));
	}
	array_lose_cache(s, leg);
	/* Both legs of that domain fail, and the rebuild of one ends the tracking of the other. */
	if (s->set.images & leg_bit(leg ^ 2))
		s->degraded->needless_copies = 0;
	s->app_blocks = SIM_PER_REGION;	/* the other dirty bits are due to be cleared */
	if (sim_chance(s, 4)) {
		s->node[sim_rand(s, s->node_count)].wants_active = false;
	} else if (sim_chance(s, 3) && !s->opts.is_core) {
		while (!all_have_witnessed(s, leg) && s->now_us < until_us)
			if (!sim_run_until(s, s->now_us + US_MS))
				return false;
		s->degraded->needless_copies = 0;
		sim_power_loss(s);
		boot_at(s, ALL_NODES, s->now_us);
	}
	return await(s, 1, &notices, 0);
}

static bool outage(struct sim *s, uint32_t leg)
{
	uint64_t returns;

	if (s->opts.client == SIM_TARGET && sim_chance(s, 2))
		return short_outage(s, leg);
	if (sim_chance(s, 6))
		return maintenance(s, leg);
	if (sim_chance(s, 8))
		return flapping(s, leg);
	if (sim_chance(s, 4))
		return sim_chance(s, 2) ? outage_without_daemon(s, leg) : orphaned_copy(s);
	if (sim_chance(s, 2))
		return (sim_chance(s, 3) ? rebuild_with_restore : outage_with_restore)(s, leg);
	array_break(s, leg);
	returns = s->result->mark[MARK_legs_returned];
	if (!await_degraded(s, ALL_NODES, leg))
		return false;
	if (returns != s->result->mark[MARK_legs_returned])
		sim_fail(s, "I25", "leg %u has returned although a node cannot write it", leg);
	return true;
}

/* Node 2 loses all arrays but @leg, and its peers. It may go on only by fencing them. */
static bool guest_isolated(struct sim *s, uint32_t leg)
{
	s->degraded->forbids_errors = false;
	s->degraded->needless_copies = 0;
	sim_partition(s, 2, PROGRESS_MAX_US);
	for_each_leg(other, s->set.images & ~leg_bit(leg))
		array_lose(s, other, 2);
	if (sim_chance(s, 3))
		daemon_restart(&s->node[1], sim_rand(s, US_S));
	return sim_run_until(s, s->now_us + 15 * US_S);
}

/* Node 2 is away when the other daemons end, and returns before they do. */
static bool guest_returns_unseen(struct sim *s)
{
	s->degraded->forbids_errors = false;
	s->degraded->needless_copies = 0;
	if (sim_chance(s, 2)) {
		sim_node_crash(&s->node[1], "it is reset");
		boot_at(s, 2, s->now_us + 21 * US_S);
	} else {
		daemon_restart(&s->node[1], 21 * US_S);
	}
	if (!pause_s(s, 20))
		return false;
	daemons_restart(s, ~2u, HEAL_MAX_US);
	return await(s, 2, &writes, s->now_us + 2 * US_S) && pause_s(s, 10);
}

/* After the loss of node 2: all daemons at once, or the nodes one by one. */
static bool survivors_restart(struct sim *s)
{
	if (!pause_s(s, 20))
		return false;
	if (s->node_count == 2 || sim_chance(s, 2)) {
		daemons_restart(s, ~2u, sim_rand(s, US_S));
		return pause_s(s, 5);
	}
	for (uint32_t nr = 0; nr < s->node_count; nr++) {
		if (nr == 1)
			continue;
		sim_node_crash(&s->node[nr], "it is reset");
		if (!pause_s(s, 40))
			return false;
	}
	return true;
}

/* Node 2 drops @leg, perhaps unknown to node 1, and then fails with the other arrays. */
static bool guest_stale(struct sim *s, uint32_t leg)
{
	bool has_gap = sim_chance(s, 2);

	if (has_gap && sim_chance(s, 2) && !guest_returns_unseen(s))
		return false;
	if (has_gap)
		daemons_restart(s, ~2u, HEAL_MAX_US);
	array_lose(s, leg, ALL_NODES);
	if (!await_degraded(s, 2, leg))
		return false;
	if (has_gap && sim_chance(s, 2)) {	/* the ring stays as it is */
		daemon_restart(&s->node[1], HEAL_MAX_US);
		daemons_restart(s, ~2u, US_S);
		if (!pause_s(s, 5))
			return false;
	}
	sim_node_crash(&s->node[1], "its site is lost");
	keep_off(s, 2);
	if (has_gap)
		daemons_restart(s, ~2u, 0);
	else if (sim_chance(s, 2) && !survivors_restart(s))
		return false;
	show_only(s, leg_bit(leg));
	return await_refusal(s, 0, has_gap ? LEG_REFUSAL_NO_WITNESS : LEG_REFUSAL_STALE);
}

/* Only node 2 runs the mirror, and node 1 is to take over. */
static bool guest(struct sim *s, uint32_t leg)
{
	want_active(s, 2);
	if (!await(s, ALL_NODES & ~2u, &leaves, 0) || !sim_run_until(s, s->now_us + 2 * US_S))
		return false;
	if (sim_chance(s, 3))
		return guest_isolated(s, leg);
	if (sim_chance(s, 2))
		return guest_stale(s, leg);
	site_lose(s, leg, 2);
	keep_off(s, 2);
	if (sim_chance(s, 2) && !survivors_restart(s))
		return false;
	want_active(s, 1);
	sim_mark(s, MARK_proxy_starts);
	return await_degraded(s, 1, leg);
}

static bool site(struct sim *s, uint32_t leg)
{
	uint32_t lost = 1u << sim_rand(s, s->node_count);

	if (s->opts.has_proxies && s->set.logs == s->set.images)
		return guest(s, leg);
	site_lose(s, leg, lost);
	keep_off(s, lost);
	return await_degraded(s, ALL_NODES & ~lost, leg);
}

/* The side with quorum fences the other, which stays off. */
static bool split_partitioned(struct sim *s)
{
	uint32_t up = (1u << s->node_count) - 1;

	sim_mark(s, MARK_splits_partitioned);
	sim_partition(s, site_nodes(s, 0), PROGRESS_MAX_US);
	while (up != site_nodes(s, 0) && up != site_nodes(s, 1)) {
		if (!sim_run_until(s, s->now_us + POLL_US))
			return false;
		for (uint32_t nr = 0; nr < s->node_count; nr++)
			up &= ~((uint32_t)!s->node[nr].is_up << nr);
		keep_off(s, ~up);
	}
	return await(s, up, &decides, s->set.images) && await(s, up, &writes, s->now_us);
}

static bool split(struct sim *s)
{
	uint32_t winners;

	storage_split(s);
	if (s->node_count < 4 && sim_chance(s, 2))
		return split_partitioned(s);
	if (s->opts.is_core)	/* neither site may commit metadata that the other cannot see */
		return linger(s);
	if (!await(s, ALL_NODES, &decides, s->set.images))
		return false;
	sim_mark(s, MARK_splits_decided);
	winners = site_nodes(s, leg_next(s->degraded->states.current, 0));
	return await(s, winners, &writes, s->now_us) && linger(s);
}

/* Only node 2 runs without @leg, so only its witness knows that the leg is stale. */
static bool restart_unwitnessed(struct sim *s, uint32_t leg)
{
	if (!stop_all(s))
		return false;
	array_lose(s, leg, ALL_NODES);
	want_active(s, 2);
	if (!await_degraded(s, 2, leg) || !stop_all(s))
		return false;
	sim_node_crash(&s->node[1], "it is switched off");
	keep_off(s, 2);
	if (s->opts.has_proxies)
		daemons_restart(s, ~2u, 0);
	show_only(s, leg_bit(leg));
	return await_refusal(s, 0, LEG_REFUSAL_NO_WITNESS);
}

/* Node 2 cannot store the failure of @leg. */
bool restart_read_only(struct sim *s, uint32_t leg)
{
	uint32_t nodes = sim_chance(s, 4) ? 3 : 2;

	want_active(s, nodes);
	if (!await(s, ALL_NODES & ~nodes, &leaves, 0))
		return false;
	local_disk_fail(&s->node[1], HEAL_MAX_US);
	array_lose(s, leg, ALL_NODES);
	if (!await_degraded(s, nodes, leg) || !stop_all(s))
		return false;
	local_disk_fail(&s->node[1], 0);
	show_only(s, leg_bit(leg));
	/* Startup fencing may have hit the only witness. */
	return await(s, ALL_NODES, &joins, 0) && await_refusal(s, 1, LEG_REFUSAL_STALE);
}

static bool restart_restored(struct sim *s, uint32_t leg)
{
	bool may_crash = sim_chance(s, 2);

	if (!snapshot(s, leg))
		return false;
	/* Gap G20: nothing records the writes of the last moments before all nodes fail. */
	if (may_crash && !(await(s, 1, &writes, s->now_us) &&
			   sim_run_until(s, s->now_us + 8 * (s->cfg.sticky_ms * US_MS + US_S)) &&
			   stop_all(s)))
		return false;
	want_active(s, 0);
	if (!await(s, ALL_NODES, &leaves, 0))
		return false;
	s->degraded->restored_current = leg_bit(leg);
	(void)array_restore(s, leg);
	return true;
}

/* Some of the nodes @up, but not node 1, shut down together. Returns the others, or 0. */
static uint32_t some_shut_down(struct sim *s, uint32_t up)
{
	uint32_t down = ((uint32_t)sim_rand(s, ALL_NODES) | 1u << leg_draw(s, up & ~1u)) & up & ~1u;

	want_active(s, up & ~down);
	/* The simulator can only kill a daemon, which loses its last messages. */
	if (!await(s, down, &leaves, 0) || !pause_s(s, 3))
		return 0;
	daemons_restart(s, down, HEAL_MAX_US);
	if (!pause_s(s, 5))
		return 0;
	for_each_leg(nr, down)
		sim_node_shut_down(&s->node[nr]);
	keep_off(s, down);
	up &= ~down;
	return pause_s(s, 10) && await(s, up, &writes, s->now_us) ? up : 0;
}

static bool last_nodes_leave(struct sim *s, uint32_t up, uint32_t leg)
{
	if (sim_chance(s, 3)) {
		array_lose(s, leg, ALL_NODES);
		if (!await_degraded(s, up, leg))
			return false;
		arrays_return(s, leg_bit(leg));
		if (!await(s, up, &heals, leg_set_all(&s->set)))
			return false;
	}
	if (!snapshot(s, leg) || !await(s, up, &writes, s->now_us))
		return false;
	want_active(s, 0);
	if (!await(s, up, &leaves, 0))
		return false;
	sim_mark(s, MARK_inquorate_leaves);
	if (check_truth(s)->dirty)
		sim_fail(s, "I14", "the last nodes of a shutdown leave dirty regions");
	s->degraded->restored_current = leg_bit(leg);
	(void)array_restore(s, leg);
	return true;
}

/* The others may also start a cluster of their own while the last nodes still write. */
static bool restart_after_shutdown(struct sim *s, uint32_t leg)
{
	uint32_t up = (1u << s->node_count) - 1;

	while (up && (sim_net_is_quorate(s, up) || (up != 1 && sim_chance(s, 2))))
		up = some_shut_down(s, up);
	if (!up)
		return false;
	if (sim_chance(s, 2))
		return last_nodes_leave(s, up, leg);
	sim_partition(s, up, PROGRESS_MAX_US);
	boot_at(s, ~up, s->now_us);
	want_active(s, ALL_NODES);
	if (!linger(s))
		return false;
	array_lose(s, leg, sim_chance(s, 2) ? up : ~up);
	s->node[0].wants_active = sim_chance(s, 2);
	return pause_s(s, 15);
}

/* The administrator runs the stale @leg, and later has it overwrite the others. */
static bool diverge(struct sim *s, uint32_t leg)
{
	uint32_t others = leg_set_all(&s->set) & ~leg_bit(leg);

	s->degraded->is_forced = true;
	s->degraded->overruled = others;
	s->degraded->needless_copies = 0;
	for (uint32_t nr = 0; nr < s->block_count; nr++)
		s->block[nr].hard = 0;
	sim_app_power_loss(s);
	check_starts_stale(s);
	if (!start_forced(s, leg))
		return false;
	if (sim_chance(s, 2)) {
		if (!stop_all(s))
			return false;
		arrays_return(s, others);
		return await_refusal(s, 0, LEG_REFUSAL_DIVERGED) && start_forced(s, leg);
	}
	arrays_return(s, others);
	if (!await(s, 1, &shuts_out, others & s->set.images))
		return false;
	host_online(&s->node[0], others);
	return true;
}

static bool restart(struct sim *s, uint32_t leg)
{
	uint32_t shared_log = s->set.logs & s->set.images ? 0 : s->set.logs;

	if (!shared_log && sim_chance(s, 5))
		return restart_unwitnessed(s, leg);
	if (!shared_log && sim_chance(s, 5))
		return restart_read_only(s, leg);
	if (!shared_log && sim_chance(s, 4))
		return restart_restored(s, leg);
	if (!shared_log && s->node_count > 2 && sim_chance(s, 3))
		return restart_after_shutdown(s, leg);
	if (sim_chance(s, 4))
		return stop_all(s) && start_without(s, leg);
	array_lose(s, leg, ALL_NODES);
	if (!await_degraded(s, ALL_NODES, leg) || !stop_all(s))
		return false;
	show_only(s, leg_bit(leg) | shared_log);
	if (!await_refusal(s, (uint32_t)sim_rand(s, s->node_count), LEG_REFUSAL_STALE))
		return false;
	if (!shared_log && sim_chance(s, 3))
		return diverge(s, leg);
	return sim_chance(s, 2) || (start_without(s, leg) && stop_all(s));
}

/* Consecutive seeds go through all aims. */
static bool steps(struct sim *s, uint32_t leg)
{
	aim_set(s, (uint32_t)(s->opts.seed % SIM_AIMS));
	array_break(s, leg);
	while (s->degraded->aim && s->degraded->states.live & leg_bit(leg) &&
	       s->now_us < PROGRESS_MAX_US)
		if (!sim_run_until(s, s->now_us + POLL_US))
			return false;
	return linger(s);
}

static bool stall_everywhere(struct sim *s)
{
	s->degraded->needless_copies = 0;	/* two of three legs may be slow to recover */
	for_each_leg(leg, leg_set_all(&s->set))
		array_stall(s, leg, ALL_NODES);
	if (!pause_s(s, 6))
		return false;
	if (s->result->mark[MARK_leg_errors])
		sim_fail(s, "I25", "a stall of all arrays is reported");
	return true;
}

/* The nodes of a stalled array leave, crash or restart, and the array works again for some. */
static bool stall_aftermath(struct sim *s, uint32_t leg, uint32_t nodes)
{
	struct sim_node *nd = &s->node[leg_draw(s, nodes & ((1u << s->node_count) - 1))];

	s->degraded->needless_copies = 0;
	if (sim_chance(s, 2))
		array_stall(s, leg, sim_chance(s, 2) ? 1u << nd->nr : 0);
	if (sim_chance(s, 2))
		nd->wants_active = false;
	else if (sim_chance(s, 3))
		sim_node_crash(nd, "it is reset");
	else if (sim_chance(s, 2))
		sim_ctl_suspend_resume(nd, true);
	return pause_s(s, sim_between(s, 1, 10));
}

/* dm-mirror cannot drop a leg that hangs, so only the safety is checked beside it. */
static bool stall_one(struct sim *s, uint32_t leg)
{
	uint32_t nodes = sim_chance(s, 2) ? ALL_NODES : 1u << sim_rand(s, s->node_count);
	bool goes_on = s->opts.client == SIM_TARGET;

	if (sim_chance(s, 4) && !(maintenance(s, leg) && await(s, 1, &takes_back, leg_bit(leg))))
		return false;
	array_stall(s, leg, nodes);
	if (!s->degraded->has_deadline) {
		if (!linger(s))
			return false;
		host_offline(s->node, leg_bit(leg));
	}
	if (goes_on && !await(s, ALL_NODES, &drops, leg_bit(leg)))
		return false;
	if (goes_on && s->degraded->has_deadline && sim_chance(s, 2) &&
	    !await(s, ALL_NODES, &writes, s->now_us))
		return false;
	if (!s->degraded->has_deadline) {
		if (!pause_s(s, 1))
			return false;
		host_online(s->node, leg_bit(leg));
		if (!pause_s(s, 1))
			return false;
	}
	return stall_aftermath(s, leg, nodes);
}

/* An idle node leaves with log writes that hang, long before the deadline. */
static bool stall_and_leave(struct sim *s, uint32_t leg)
{
	struct sim_node *nd = s->node;
	const uint8_t region = 1;
	struct cm_errmsg err;

	s->app_stopped = true;
	if (!pause_s(s, 30))
		return false;
	while (cml_is_coordinator(nd->log) == s->opts.seed % 2)
		nd++;
	s->degraded->has_deadline = false;
	array_stall(s, leg, ALL_NODES);
	if (!cml_may_suspect(nd->log, &err))
		sim_host_event(nd, &(struct cmn_event){ .type = CMN_EV_SUSPECT, .log = nd->log,
							.buf = &region, .len_bytes = 1 });
	nd->wants_active = false;
	if (!pause_s(s, 20))
		return false;
	s->degraded->has_deadline = true;
	if (!await(s, ~(1u << nd->nr), &drops, leg_bit(leg)))
		return false;
	array_stall(s, leg, 1u << nd->nr);
	return pause_s(s, 20);
}

/* The stall begins as a node writes to the log, while all close it and open it again. */
static bool stall_in_change(struct sim *s, uint32_t leg)
{
	const struct sim_node *nd = &s->node[sim_rand(s, s->node_count)];
	uint32_t nodes = sim_chance(s, 3) ? ALL_NODES : 1u << nd->nr;
	bool is_split = nodes != ALL_NODES && sim_chance(s, 2);
	uint64_t until_us = s->now_us + 3 * US_S;

	s->degraded->has_deadline = true;
	s->degraded->needless_copies = 0;
	if (!pause_s(s, 1))
		return false;
	for (uint32_t nr = 0; nr < s->node_count; nr++)
		(void)sim_ctl_suspend_resume(&s->node[nr], true);
	while (s->now_us < until_us && !(sim_disk_daemon_is_busy(nd) && sim_chance(s, 12)))
		if (!sim_run_until(s, s->now_us + US_MS))
			return false;
	array_stall(s, leg, nodes);
	if (!is_split)
		return await(s, ALL_NODES, &drops, leg_bit(leg)) &&
		       await(s, ALL_NODES, &writes, s->now_us);
	for_each_leg(other, leg_set_all(&s->set) & ~leg_bit(leg))
		array_stall(s, other, ALL_NODES & ~nodes);
	return pause_s(s, sim_between(s, 5, 40));
}

/* The stall begins as the role of the coordinator moves, or as a cmirrord restarts. */
static bool stall_in_transition(struct sim *s, uint32_t leg)
{
	struct sim_node *nd = &s->node[sim_rand(s, s->node_count)];
	uint32_t staying = ALL_NODES;

	s->degraded->has_deadline = true;
	s->degraded->needless_copies = 0;
	if (!pause_s(s, 1))
		return false;
	/* A restart needs buffers beside those that hang (doc/internals/deadline.md). */
	if (s->cfg.pool_pages && sim_chance(s, 2)) {
		daemon_restart(nd, sim_rand(s, US_S));
	} else {
		nd->wants_active = false;
		staying &= ~(1u << nd->nr);
	}
	if (!sim_run_until(s, s->now_us + sim_rand(s, sim_chance(s, 2) ? 2 * US_S : 50 * US_MS)))
		return false;
	array_stall(s, leg, ALL_NODES);
	return await(s, staying, &drops, leg_bit(leg)) && await(s, staying, &writes, s->now_us);
}

static bool stall_script(struct sim *s, uint32_t leg)
{
	bool has_log_guards = s->opts.client == SIM_TARGET && !s->opts.is_core;

	if (has_log_guards && sim_chance(s, 10))
		return stall_and_leave(s, leg);
	if (has_log_guards && sim_chance(s, 3))
		return stall_in_change(s, leg);
	if (has_log_guards && sim_chance(s, 3))
		return stall_in_transition(s, leg);
	return sim_chance(s, 12) ? stall_everywhere(s) : stall_one(s, leg);
}

static bool stall(struct sim *s, uint32_t leg)
{
	stalls_begin(s, !sim_chance(s, 5));
	if (!stall_script(s, leg))
		return false;
	for_each_leg(nr, leg_set_all(&s->set))
		array_stall(s, nr, 0);
	while (stalls_keep_requests(s))
		if (!pause_s(s, 1))
			return false;
	return pause_s(s, 1);
}

/* ---- LVM's metadata ---- */

static void lv_set_removed(struct sim *s, uint32_t legs, bool is_removed)
{
	struct vg_metadata metadata = metadata_newest(s, leg_set_all(&s->set));

	metadata.is_removed = is_removed;
	metadata_commit(s, legs, metadata);
}

/* A node that was down deletes its witness later. vgcfgrestore then brings the LV back. */
static bool removal_complete(struct sim *s, uint32_t leg)
{
	uint32_t all = leg_set_all(&s->set), down = sim_chance(s, 2) ? 2 : 0;

	if (!deactivate(s))
		return false;
	if (down)
		sim_node_crash(&s->node[1], "it is switched off");
	keep_off(s, down);
	lv_set_removed(s, all, true);
	if (!await(s, ~down, &purges, 0))
		return false;
	boot_at(s, down, s->now_us);
	if (!await(s, ALL_NODES, &purges, 0) || !await(s, ALL_NODES, &joins, 0) || !pause_s(s, 5))
		return false;
	lv_set_removed(s, all, false);
	show_only(s, all & ~leg_bit(leg));
	return await_refusal(s, 0, LEG_REFUSAL_NO_WITNESS);
}

/* Only node 2 knows that @leg is stale, whose array still has the LV. */
static bool removal_while_away(struct sim *s, uint32_t leg)
{
	want_active(s, 2);
	if (!await(s, ALL_NODES & ~2u, &leaves, 0))
		return false;
	array_lose(s, leg, ALL_NODES);
	if (!await_degraded(s, 2, leg) || !deactivate(s))
		return false;
	if (sim_chance(s, 2))
		lv_set_removed(s, leg_set_all(&s->set) & ~leg_bit(leg), true);
	if (!pause_s(s, 10))
		return false;
	show_only(s, 0);
	for (uint32_t nr = 0; nr < s->node_count; nr++)
		witness_purge(&s->node[nr], WITNESS_OF_UNLISTED_VG);
	if (!pause_s(s, 10))
		return false;
	show_only(s, leg_bit(leg));
	if (!await_refusal(s, 0, LEG_REFUSAL_STALE))
		return false;
	arrays_return(s, leg_set_all(&s->set));
	lv_set_removed(s, leg_set_all(&s->set), false);
	return true;
}

/* The metadata on @leg's array gets a mark that the record and the witnesses call outdated. */
static bool rebuild_last(struct sim *s, uint32_t leg)
{
	if (!pause_s(s, 2) || !maintenance(s, leg) || !await_healthy(s) || !snapshot(s, leg) ||
	    !await(s, ALL_NODES, &writes, s->now_us) || !deactivate(s))
		return false;
	metadata_commit(s, leg_set_all(&s->set), (struct vg_metadata){ .marked = leg_bit(leg) });
	return true;
}

static bool mark_outdated(struct sim *s, uint32_t leg)
{
	if (!rebuild_last(s, leg) || !pause_s(s, 10))
		return false;
	/* This start needs the witnesses, although they rule out no leg and no PV names the LV. */
	show_only(s, 0);
	for (uint32_t nr = 0; nr < s->node_count; nr++)
		witness_purge(&s->node[nr], WITNESS_OF_OLD_RELEASE);
	show_only(s, leg_bit(leg));
	want_active(s, 1);
	return await(s, 1, &writes, s->now_us);
}

/* The leg's other PV was absent while the mirror was inactive, and returns with older data. */
static bool unvouched_restored(struct sim *s, uint32_t leg)
{
	s->degraded->unvouched = leg_bit(leg);
	if (!rebuild_last(s, leg))
		return false;
	(void)array_restore_data(s, leg);
	show_only(s, leg_bit(leg));
	return sim_chance(s, 2) || await_refusal(s, 0, LEG_REFUSAL_STALE);
}

/* Only the mark shows that @leg is stale, as when the nodes that ran it were reinstalled. */
static bool mark_alone(struct sim *s, uint32_t leg)
{
	host_offline(s->node, leg_bit(leg));
	if (!await_degraded(s, ALL_NODES, leg) || !await(s, 1, &marks, leg_bit(leg)))
		return false;
	for (struct sim_node *nd = s->node; nd < s->node + s->node_count; nd++)
		nd->wants_active = false;
	if (!await(s, ALL_NODES, &leaves, 0))
		return false;
	for (uint32_t nr = 0; nr < s->node_count; nr++)
		if (!s->node[nr].log)
			host_witness_remove(&s->node[nr]);
	show_only(s, leg_bit(leg));
	if (!await_refusal(s, 0, LEG_REFUSAL_STALE))
		return false;
	arrays_return(s, leg_set_all(&s->set));
	want_active(s, ALL_NODES);
	if (!await(s, ALL_NODES, &writes, s->now_us))
		return false;
	host_online(s->node, leg_bit(leg));
	return true;
}

/* The marks lag behind the leg states, so they are wrong both ways. */
bool marks_lag(struct sim *s)
{
	for (uint32_t round = 0; round < 4; round++) {
		uint32_t leg = leg_draw(s, s->set.images);

		if (sim_chance(s, 3))
			array_snapshot(s, leg);
		array_break(s, leg);
		arrays_return_after(s, leg_bit(leg), sim_between(s, 100, 6000) * US_MS);
		if (!sim_run_until(s, s->now_us + sim_rand(s, 10 * US_S)))
			return false;
		if (sim_chance(s, 2))
			continue;
		sim_power_loss(s);
		boot_at(s, ALL_NODES, s->now_us);
		if (!pause_s(s, 5))
			return false;
	}
	return true;
}

static bool metadata(struct sim *s, uint32_t leg)
{
	static bool (*const scripts[])(struct sim *s, uint32_t leg) = {
		removal_complete, removal_while_away, mark_outdated, unvouched_restored, mark_alone,
	};

	s->degraded->needless_copies = 0;
	metadata_begin(s);
	if (s->set.logs != s->set.images)
		return marks_lag(s);
	return sim_chance(s, 6) ? marks_lag(s) :
				  scripts[sim_rand(s, CM_ARRAY_COUNT(scripts))](s, leg);
}

static bool script_run(struct sim *s, uint32_t leg)
{
	switch (s->opts.class) {
	case CLASS_OUTAGE:
		return outage(s, leg);
	case CLASS_SITE:
		return site(s, leg);
	case CLASS_SPLIT:
		return split(s);
	case CLASS_RESTART:
		return (s->opts.is_core ? core_restart : restart)(s, leg);
	case CLASS_STALL:
		return stall(s, leg);
	case CLASS_METADATA:
		return (s->opts.is_core ? core_metadata : metadata)(s, leg);
	default:
		return steps(s, leg);
	}
}

bool scenario_run(struct sim *s)
{
	struct degraded *degraded = s->degraded;
	uint64_t idle_regions = 0;

	if (s->opts.class != CLASS_SPLIT && s->opts.class != CLASS_STEPS &&
	    s->region_count > BUSY_REGIONS) {
		s->app_blocks = BUSY_REGIONS * SIM_PER_REGION;
		idle_regions = UINT64_MAX << BUSY_REGIONS;
	}
	degraded->forbids_errors = s->opts.class == CLASS_OUTAGE || s->opts.class == CLASS_SITE;
	if (s->opts.has_proxies)
		other_logs_begin(s);
	want_active(s, ALL_NODES);
	/* A core log copies everything when it starts, and after a node has failed. */
	degraded->needless_copies = s->opts.is_core ? 0 : idle_regions;
	if (!await_healthy(s) || !linger(s))
		return false;
	if (s->opts.class == CLASS_OUTAGE)
		degraded->needless_copies = idle_regions;
	if (!script_run(s, leg_draw(s, s->set.images)))
		return false;
	sim_partition_end(s);
	arrays_return(s, leg_set_all(&s->set));
	boot_at(s, ALL_NODES, s->now_us);
	want_active(s, ALL_NODES);
	if (!await_healthy(s))
		return false;
	degraded->has_other_logs = false;
	if (s->opts.has_proxies && !await(s, ALL_NODES, &forgets, 0))
		return false;
	if (degraded->needless_copies)
		sim_mark(s, MARK_bounded_rebuilds);
	return true;
}
