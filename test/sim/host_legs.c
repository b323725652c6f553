/* SPDX-License-Identifier: GPL-2.0-only */
/* host_legs.c - what cmirrord does around the core for the leg states. */
#include "test/sim/degraded.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/format/legs_rules.h"

void host_legs_event(struct sim_node *nd, enum cmn_ev_type type, uint32_t legs)
{
	struct cmn_event ev = { .type = type, .log = nd->log, .legs = legs };

	if (nd->log)
		sim_host_event(nd, &ev);
}

/* Safety must not depend on these, so in every other random run each cmirrord has its own. */
struct leg_domains host_domains(const struct sim_node *nd)
{
	struct sim *s = nd->s;
	struct leg_domains domains = { .preferred = (uint32_t)(s->opts.seed % 3) };
	bool is_wrong = !is_scripted(s) && s->opts.seed % 2;

	for_each_leg(leg, s->set.images)
		domains.of[leg] = is_wrong ? (uint32_t)sim_rand(s, 4) : 1 + leg % 2;
	if (is_wrong)
		domains.preferred = (uint32_t)sim_rand(s, 4);
	return domains;
}

struct sim_ev *log_after(struct sim_node *nd, uint64_t delay_us,
			 void (*fn)(struct sim *, const struct sim_ev *))
{
	struct sim_ev *ev = sim_after(nd->s, delay_us, fn);

	ev->node = nd->nr;
	ev->b = nd->log_gen;
	sim_chan(ev, CHAN_CLVMD, nd->nr);
	return ev;
}

struct sim_node *log_node_of(struct sim *s, const struct sim_ev *ev)
{
	struct sim_node *nd = &s->node[ev->node];

	return nd->log && nd->log_gen == ev->b ? nd : NULL;
}

#define ROOM_LOGS 64u

void host_proxy_start(struct sim_node *nd)
{
	struct witness_summary own = witness_summary_of(disk_uuid_hash(SIM_UUID), &nd->witness);
	struct witness_summary other = { .log = nd->other_log, .gen = 1 };

	if (!is_scripted(nd->s) && sim_chance(nd->s, 8))	/* proxy_witness is off */
		return;
	if (nd->foreign_witness.gen)
		witness_summary_merge(&own, &nd->foreign_witness);
	cmn_proxy_start(nd->cmn);
	if ((own.gen && cmn_proxy_load(nd->cmn, &own)) ||
	    (other.log && cmn_proxy_load(nd->cmn, &other)) || cmn_proxy_reserve(nd->cmn, ROOM_LOGS))
		sim_fail(nd->s, "setup", "no memory for the witness table");
}

static void fetch_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_node *nd = log_node_of(s, ev);
	struct cmn_event end = { .type = CMN_EV_MARKS_FETCHED, .result = -ENOENT };

	if (!nd)
		return;
	end.log = nd->log;
	for (const struct sim_mirror *m = nd->mirror; m < nd->mirror + 2; m++) {
		uint64_t marks = m->km.marks & ~m->km.unused;
		struct cmn_event chunk = { .type = CMN_EV_MARKS_FETCHED, .log = nd->log,
					   .buf = (const uint8_t *)&marks,
					   .len_bytes = (s->region_count + 7) / 8 };

		if (!m->is_used || m->luid != ev->a)
			continue;
		if (sim_mutant(s, MUT_FETCH_ALL, 1))
			marks = (1ull << s->region_count) - 1;
		sim_trace(s, nd, "fetches dirty bits: 0x%llx", (unsigned long long)marks);
		sim_mark(s, MARK_marks_fetched);
		sim_host_event(nd, &chunk);
		end.result = 0;
	}
	sim_host_event(nd, &end);
}

void host_marks_fetch(struct sim_node *nd, uint64_t luid)
{
	log_after(nd, sim_between(nd->s, 5, 2000), fetch_ev)->a = luid;
}

void host_offline(struct sim_node *nd, uint32_t legs)
{
	struct cm_errmsg err;

	if (!nd->log || cml_may_offline(nd->log, legs, &err))
		return;
	sim_trace(nd->s, nd, "takes legs 0x%x OFFLINE", legs);
	sim_mark(nd->s, MARK_offlines);
	host_legs_event(nd, CMN_EV_LEGS_OFFLINE, legs);
}

void host_online(struct sim_node *nd, uint32_t legs)
{
	struct cm_errmsg err;

	if (!nd->log || cml_may_online(nd->log, legs, &err))
		return;
	sim_trace(nd->s, nd, "brings legs 0x%x ONLINE", legs);
	sim_mark(nd->s, MARK_onlines);
	host_legs_event(nd, CMN_EV_LEGS_ONLINE, legs);
}

/* ---- status ---- */

bool host_legs_are(const struct sim_node *nd, uint32_t legs)
{
	const struct leg_states *states = &nd->legs.states;
	uint32_t temporary = legs_rebuilding(states) & leg_set_temporary(&nd->s->set);

	/* A node that has yielded is still going to report its error. */
	return nd->legs.is_committed && !nd->legs.is_cut_off &&
	       (states->current | temporary) == legs;
}

static enum sim_change change_between(const struct leg_states *old, const struct leg_states *now)
{
	if (!old->gen)
		return CHANGE_END;
	if (old->live & ~now->live)
		return CHANGE_FAIL;
	if (now->live & ~old->live)
		return CHANGE_RETURN;
	if (old->joining & ~now->joining)
		return CHANGE_REBUILD;
	return now->current & ~old->current ? CHANGE_PROMOTE : CHANGE_END;
}

static void change_count(struct sim *s, const struct leg_states *now)
{
	static const enum sim_mark mark[] = { MARK_legs_failed, MARK_legs_returned,
					      MARK_legs_rebuilt, MARK_legs_promoted };
	struct degraded *degraded = s->degraded;
	const struct leg_states *old = &degraded->states;

	degraded->change = change_between(old, now);
	if (degraded->change != CHANGE_END)
		sim_mark(s, mark[degraded->change]);
	if (degraded->change == CHANGE_FAIL && old->live & ~old->current & ~old->joining)
		sim_mark(s, MARK_rebuilds_failed);
	if (now->untracked & ~old->untracked)
		sim_mark(s, MARK_untracked);
	if (now->diverged & ~old->diverged)
		sim_mark(s, MARK_diverged);
	if (now->diverged && !degraded->is_forced)
		sim_fail(s, "I24", "legs 0x%x count as diverged, but no start was forced",
			 now->diverged);
	degraded->states = *now;
}

static void commit_note(struct sim *s, const struct leg_states *states)
{
	s->degraded->dropped = s->set.images & ~states->live;
	if (s->degraded->lossy & ~states->live) {
		s->degraded->lossy = 0;
		s->degraded->lossy_until_us = s->now_us;
	}
	for_each_leg(leg, states->live & ~states->joining) {
		struct array *array = &s->degraded->array[leg];

		if (array->committed_gen >= states->gen)
			continue;
		array->committed_gen = states->gen;
		array->is_restored = false;
		s->degraded->overruled &= ~leg_bit(leg);
		s->degraded->restored_current &= ~leg_bit(leg);
		check_starts_stale(s);
	}
}

void host_legs_observe(struct sim_node *nd)
{
	const struct leg_states *now = &nd->legs.states;
	bool was_committed = nd->legs.is_committed, was_cut_off = nd->legs.is_cut_off;
	struct leg_layout old_layout = nd->legs.layout;
	uint64_t old_gen = now->gen;
	struct sim *s = nd->s;

	if (!nd->log)
		return;
	move_observe(nd);
	cml_legs_status(nd->log, &nd->legs);
	if (memcmp(&old_layout, &nd->legs.layout, sizeof(old_layout)) != 0 || nd->legs.is_committed)
		nd->layout_states = *now;
	if (nd->legs.is_cut_off && !was_cut_off)
		sim_mark(s, MARK_cut_off);
	if (!now->gen || (now->gen == old_gen && nd->legs.is_committed == was_committed))
		return;
	sim_trace(s, nd, "LEGS %llu: live 0x%x current 0x%x joining 0x%x untracked 0x%x%s",
		  (unsigned long long)now->gen, now->live, now->current, now->joining,
		  now->untracked, nd->legs.is_committed ? ", committed" : "");
	first_copy_check(s, now);
	/* Gap G5 also reaches a table that was running when another node started a core log. */
	if (s->opts.is_core && !old_gen && nd->live >= 0 && !nd->mirror[nd->live].is_target &&
	    legs_is_first_copy(&s->set, now))
		nd->mirror[nd->live].new_legs = s->set.images & ~now->current;
	if (now->gen > s->degraded->states.gen || !old_gen)
		change_count(s, now);
	if (nd->legs.is_committed)
		commit_note(s, now);
	if (now->gen == s->degraded->states.gen)
		aim_step(nd, nd->legs.is_committed ? STEP_COMMITTED : STEP_DELIVERED);
}
