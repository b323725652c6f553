/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * stalls.c - arrays that keep writes and log reads without an error, and what the module's guard
 * and clvmd do about it (doc/internals/deadline.md).
 *
 * Once its array works again, a kept request is carried out at any later moment and in any order.
 */
#include "test/sim/degraded.h"

#include "lib/core/cml_int.h"

#define TICK_US		(250 * US_MS)
#define DEADLINE_US	(2 * US_S)
#define UNDROPPED	UINT64_MAX	/* as the generation of late writes */

static struct guard *guard_of(const struct sim_node *nd, uint32_t leg)
{
	return &nd->s->degraded->array[leg].guard[nd->nr];
}

bool array_stalls(const struct sim_node *nd, uint32_t leg)
{
	return nd->s->degraded->array[leg].stalled >> nd->nr & 1;
}

bool guard_is_cut_off(const struct sim_node *nd, uint32_t leg)
{
	return guard_of(nd, leg)->is_cut_off;
}

enum fate { KEEP, CARRY_OUT, ABANDON };

static bool is_own_slot(const struct sim_node *nd, uint64_t off)
{
	return nd->log && nd->log->slot != CML_NO_SLOT &&
	       off == disk_slot_off(&nd->s->geom, nd->log->slot, 0);
}

/* Returns how many requests the array kept before. */
static uint32_t kept_settle(struct sim_node *nd, uint32_t leg, enum fate fate)
{
	struct sim *s = nd->s;
	uint32_t count = 0, odds = s->opts.seed % 3 ? 4 : 24;

	for (struct sim_dio *d = s->dio; d < s->dio + SIM_DIOS; d++) {
		if (!d->is_used || !d->is_kept || d->node != nd->nr || d->leg != leg)
			continue;
		count++;
		if (fate == ABANDON && d->is_write && d->off != leg_scratch_off(&s->geom)) {
			guard_of(nd, leg)->late_writes++;
			guard_of(nd, leg)->has_shared_write |= !is_own_slot(nd, d->off);
		}
		if (fate == ABANDON || (fate == CARRY_OUT && sim_chance(s, odds)))
			sim_disk_continue(s, d, fate == ABANDON);
	}
	for (struct sim_legw *w = s->legw; w < s->legw + SIM_LEGW; w++) {
		if (!w->is_used || !w->is_kept || w->node != nd->nr || w->leg != leg)
			continue;
		count++;
		guard_of(nd, leg)->late_writes += fate == ABANDON;
		if (fate == ABANDON || (fate == CARRY_OUT && sim_chance(s, odds)))
			sim_leg_continue(s, w, fate == ABANDON);
	}
	return count;
}

/* Until the leg is dropped, the pages that @nd has given up must stay its own. */
static bool has_pages_of(const struct sim_node *peer, const struct sim_node *nd, uint32_t leg)
{
	if (peer == nd || !cml_is_whole(peer->log))
		return false;
	return !nd->log || !cml_is_whole(nd->log) ||
	       (guard_of(nd, leg)->has_shared_write && peer->log->owns_oos);
}

/* It could land at any moment, with any contents, so no node may rely on the leg meanwhile. */
static void late_writes_check(struct sim *s, const struct sim_node *nd, uint32_t leg)
{
	struct guard *guard = guard_of(nd, leg);

	if (guard->gen == UNDROPPED && nd->log && nd->legs.states.gen &&
	    !(legs_written(&nd->legs.states) & leg_bit(leg)))
		guard->gen = nd->legs.states.gen;
	for (const struct sim_node *peer = s->node; peer < s->node + s->node_count; peer++) {
		if (!peer->is_up || !peer->log || !(peer->legs.states.live & leg_bit(leg)))
			continue;
		if (guard->gen == UNDROPPED ? has_pages_of(peer, nd, leg) :
					      peer->legs.states.gen >= guard->gen)
			sim_fail(s, "I34", "node %u uses leg %u, which has late writes of node %u",
				 peer->nr + 1, leg, nd->nr + 1);
	}
}

/* cmirrord goes on without such a write even if no guard abandons it. */
static bool has_late_log_write(struct sim_node *nd, uint32_t leg)
{
	const struct leg_states *states = &nd->legs.states;
	bool is_dropped = nd->log && states->gen && !(legs_written(states) & leg_bit(leg));
	struct sim *s = nd->s;
	bool has_one = false;

	for (struct sim_dio *d = s->dio; d < s->dio + SIM_DIOS; d++) {
		if (!d->is_used || !d->is_kept || d->node != nd->nr || d->leg != leg ||
		    !d->is_write || d->is_kernel || d->off == leg_scratch_off(&s->geom))
			continue;
		if (is_dropped && !d->is_late)
			guard_of(nd, leg)->gen = states->gen;
		d->is_late |= is_dropped;
		has_one |= d->is_late;
	}
	return has_one;
}

static uint32_t legs_prompt(const struct sim_node *nd)
{
	uint32_t legs = 0;

	for_each_leg(leg, leg_set_all(&nd->s->set))
		if (nd->s->now_us > guard_of(nd, leg)->stalled_us + DEADLINE_US ||
		    sim_mutant(nd->s, MUT_COMMON_STALL_REPORTED, 1))
			legs |= leg_bit(leg);
	return legs;
}

/* The array keeps only its old requests, and passes a test before the failure is committed. */
static void test_overtakes(struct sim *s, uint32_t leg)
{
	array_stall(s, leg, 0);
	for (struct sim_node *nd = s->node; nd < s->node + s->node_count; nd++) {
		if (!nd->is_up || !nd->log)
			continue;
		nd->probe_at_us = s->now_us + 8 * US_S;
		drained_legs_report(nd, leg_bit(leg));
	}
}

static void requests_abandon(struct sim_node *nd, uint32_t leg, uint64_t gen)
{
	struct guard *guard = guard_of(nd, leg);
	struct sim *s = nd->s;

	if (!guard->is_held && !sim_chance(s, 8))	/* clvmd takes its time */
		return;
	guard->is_held = !sim_mutant(s, MUT_ABANDON_UNHELD, 1);
	if (gen != UNDROPPED || !guard->late_writes)
		guard->gen = gen;
	sim_trace(s, nd, "ABANDONS its requests to array %u", leg);
	sim_mark(s, MARK_abandons);
	(void)kept_settle(nd, leg, ABANDON);
	if (gen == UNDROPPED && guard->late_writes)
		sim_mark(s, MARK_writes_given_up);
}

static void between_tables_review(struct sim_node *nd, uint32_t leg)
{
	struct guard *guard = guard_of(nd, leg);
	bool has_other = false;

	for_each_leg(nr, legs_prompt(nd) & ~leg_bit(leg) & arrays_with_record(nd->s))
		has_other |= guard_of(nd, nr)->was_current && !guard_of(nd, nr)->is_given_up;
	if (has_other && nd->s->now_us > guard->prompt_us + DEADLINE_US)
		guard->is_given_up = guard->is_cut_off = true;
	if (guard->is_given_up && kept_settle(nd, leg, KEEP))
		requests_abandon(nd, leg, UNDROPPED);
}

/* A restarted cmirrord must read the log before it can report the leg. */
static void log_reads_abandon(struct sim_node *nd, uint32_t leg)
{
	struct sim *s = nd->s;

	for (struct sim_dio *d = s->dio; d < s->dio + SIM_DIOS; d++)
		if (d->is_used && d->is_kept && d->node == nd->nr && d->leg == leg && !d->is_write)
			sim_disk_continue(s, d, true);
}

static void guard_review(struct sim_mirror *m, uint32_t leg)
{
	struct sim_node *nd = m->nd;
	struct guard *guard = guard_of(nd, leg);
	uint32_t others = legs_prompt(nd) & ~leg_bit(leg);
	struct sim *s = nd->s;

	guard->was_current = module_readable(m) & m->km.legs.written & leg_bit(leg);
	if (guard->is_given_up && (m->km.legs.written & leg_bit(leg)))
		module_legs_failed(m, leg_bit(leg));
	guard->is_given_up = false;
	if (s->now_us > guard->prompt_us + DEADLINE_US && (others & module_readable(m)) &&
	    (others & m->km.legs.written & arrays_with_record(s))) {
		if (s->opts.seed % 6 == 0 && array_stalls(nd, leg) &&
		    (m->km.legs.written & leg_bit(leg)))
			test_overtakes(s, leg);
		module_legs_failed(m, leg_bit(leg));
	}
	if (s->now_us > guard->prompt_us + DEADLINE_US && (m->km.failed_legs & leg_bit(leg)))
		log_reads_abandon(nd, leg);
	if (kept_settle(nd, leg, KEEP) &&
	    (!(m->km.legs.written & leg_bit(leg)) || sim_mutant(s, MUT_ABANDON_UNDROPPED, 1)))
		requests_abandon(nd, leg, nd->legs.states.gen);
}

static void mirror_review(struct sim_mirror *m)
{
	bool runs = m->km.state == CMIRROR_RUNNING || m->km.state == CMIRROR_PRESUSPENDED;

	for_each_leg(leg, leg_set_all(&m->nd->s->set))
		if (runs)
			guard_review(m, leg);
		else if (m->nd->wants_active && m->km.state != CMIRROR_NEW)
			between_tables_review(m->nd, leg);
}

static void array_advance(struct sim_node *nd, uint32_t leg)
{
	struct guard *guard = guard_of(nd, leg);
	struct sim *s = nd->s;

	if (has_late_log_write(nd, leg) || guard->late_writes)
		late_writes_check(s, nd, leg);
	if (array_stalls(nd, leg) || kept_settle(nd, leg, CARRY_OUT))
		guard->stalled_us = s->now_us;
	else
		guard->prompt_us = s->now_us;
	if (!array_stalls(nd, leg) && sim_chance(s, 6))
		guard->late_writes /= 2;
	if (!guard->late_writes && sim_chance(s, 4))
		guard->is_held = guard->has_shared_write = false;
	guard->is_cut_off &= guard->is_held || guard->prompt_us < s->now_us;
}

static void tick_ev(struct sim *s, const struct sim_ev *ev)
{
	(void)ev;
	for (struct sim_node *nd = s->node; nd < s->node + s->node_count; nd++) {
		struct sim_mirror *m = nd->is_up && nd->live >= 0 ? &nd->mirror[nd->live] : NULL;

		for_each_leg(leg, leg_set_all(&s->set))
			array_advance(nd, leg);
		if (s->degraded->has_deadline && m && m->is_target)
			mirror_review(m);
	}
	sim_after(s, TICK_US, tick_ev);
}

void stalls_begin(struct sim *s, bool has_deadline)
{
	s->degraded->has_deadline = has_deadline;
	tick_ev(s, NULL);
}

void array_stall(struct sim *s, uint32_t leg, uint32_t nodes)
{
	sim_trace(s, NULL, "ARRAY %u STALLS for nodes 0x%x", leg, nodes);
	s->degraded->array[leg].stalled = nodes;
}

bool stalls_keep_requests(struct sim *s)
{
	for (struct sim_node *nd = s->node; nd < s->node + s->node_count; nd++)
		for_each_leg(leg, leg_set_all(&s->set))
			if (kept_settle(nd, leg, KEEP))
				return true;
	return false;
}

void guards_node_fenced(struct sim_node *nd)
{
	for_each_leg(leg, leg_set_all(&nd->s->set))
		*guard_of(nd, leg) = (struct guard){ .prompt_us = nd->s->now_us };
}

/* ---- clvmd's report of the legs that may return ---- */

static void report_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_node *nd = log_node_of(s, ev);

	if (nd)
		sim_host_event(nd, &(struct cmn_event){ .type = CMN_EV_LEGS_REACHABLE,
							.log = nd->log, .legs = ev->gen,
							.drained_epoch = ev->a });
}

void drained_legs_report(struct sim_node *nd, uint32_t legs)
{
	struct sim *s = nd->s;
	uint64_t delay_us = sim_rand(s, sim_chance(s, 3) ? 4 * US_S : 10 * US_MS);
	struct sim_ev *ev = log_after(nd, delay_us, report_ev);

	for_each_leg(leg, legs) {
		/* Like the module, which calls only the requests of a dropped leg draining. */
		bool is_late = !(legs_written(&nd->legs.states) & leg_bit(leg)) &&
			       kept_settle(nd, leg, KEEP) && !sim_mutant(s, MUT_DRAIN_IGNORED, 1);

		for (const struct sim_node *peer = s->node; peer < s->node + s->node_count; peer++)
			is_late |= guard_of(peer, leg)->is_held;
		if (is_late)
			legs &= ~leg_bit(leg);
	}
	ev->gen = legs;
	ev->a = nd->legs.drain_epoch;
	nd->probe_at_us += delay_us;
}
