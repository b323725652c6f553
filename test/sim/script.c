/* SPDX-License-Identifier: GPL-2.0-only */
/* script.c - see script.h. */
#include "test/sim/script.h"

#include "lib/core/cml_int.h"

static bool has_written_since(const struct sim_node *nd, uint64_t since_us)
{
	return nd->acked_since_us > since_us;
}

static bool has_dropped_any(const struct sim_node *nd, uint64_t legs)
{
	return nd->legs.states.gen && nd->legs.is_committed && legs & ~nd->legs.states.live;
}

static bool has_live(const struct sim_node *nd, uint64_t legs)
{
	return !(legs & ~nd->legs.states.live);
}

static bool has_diverged(const struct sim_node *nd, uint64_t legs)
{
	return nd->legs.states.diverged == legs;
}

static bool has_kept_one_site(const struct sim_node *nd, uint64_t images)
{
	uint64_t current = nd->legs.states.current & images;

	return current && nd->legs.is_committed && (!(current & 0x5) || !(current & 0x2));
}

static bool is_healthy(const struct sim_node *nd, uint64_t legs)
{
	return nd->app_runs && !nd->is_ctl_busy && host_legs_are(nd, (uint32_t)legs) &&
	       !cml_oos_count(nd->log, 0, nd->s->region_count);
}

static bool has_tried(const struct sim_node *nd, uint64_t unused)
{
	(void)unused;
	return nd->refusal || nd->app_runs;
}

static bool is_inactive(const struct sim_node *nd, uint64_t unused)
{
	(void)unused;
	return nd->live < 0 && !nd->is_ctl_busy && !nd->legs.states.gen;
}

static bool has_joined(const struct sim_node *nd, uint64_t unused)
{
	(void)unused;
	return nd->has_daemon && nd->has_node_lock;
}

static bool has_no_witness(const struct sim_node *nd, uint64_t unused)
{
	(void)unused;
	return !node_has_witness(nd);
}

static bool has_no_other_log(const struct sim_node *nd, uint64_t unused)
{
	(void)unused;
	return nd->has_daemon &&
	       cmn_proxy_count(nd->cmn) == (cmn_proxy_summary(nd->cmn, SIM_UUID) != NULL);
}

static bool sees_marks(const struct sim_node *nd, uint64_t legs)
{
	return metadata_newest(nd->s, arrays_readable(nd)).marked == legs;
}

static bool is_loss_committed(const struct sim_node *nd, uint64_t unused)
{
	(void)unused;
	return !nd->s->degraded->lossy;
}

const struct goal notices = { "I36", "fail the leg", is_loss_committed, HEAL_MAX_US };
const struct goal purges = { "I13", "delete its witness", has_no_witness, HEAL_MAX_US };
const struct goal forgets = { "I13", "forget ended logs", has_no_other_log, HEAL_MAX_US };
const struct goal marks = { "I13", "update the marks", sees_marks, HEAL_MAX_US };
const struct goal joins = { "I13", "join the cluster", has_joined, HEAL_MAX_US };
const struct goal writes = { "I25", "write", has_written_since, PROGRESS_MAX_US };
const struct goal drops = { "I25", "drop the leg", has_dropped_any, PROGRESS_MAX_US };
const struct goal decides = { "I24", "keep one site", has_kept_one_site, PROGRESS_MAX_US };
const struct goal takes_back = { "I25", "take the leg back", has_live, PROGRESS_MAX_US };
const struct goal shuts_out = { "I26", "see the divergence", has_diverged, PROGRESS_MAX_US };
const struct goal heals = { "I13", "have all legs in sync", is_healthy, HEAL_MAX_US };
const struct goal tries = { "I26", "start or refuse", has_tried, PROGRESS_MAX_US };
const struct goal leaves = { "I14", "deactivate", is_inactive, PROGRESS_MAX_US };

bool await(struct sim *s, uint32_t nodes, const struct goal *goal, uint64_t arg)
{
	uint64_t until_us = s->now_us + goal->limit_us;

	sim_trace(s, NULL, "EXPECTS nodes 0x%x to %s", nodes, goal->text);
	for (uint32_t nr = 0; nr < s->node_count; nr++) {
		while (nodes >> nr & 1 && !goal->is_reached(&s->node[nr], arg)) {
			if (s->now_us > until_us)
				sim_fail(s, goal->rule, "node %u does not %s within %llu s", nr + 1,
					 goal->text, (unsigned long long)(goal->limit_us / US_S));
			if (s->failed || !sim_run_until(s, s->now_us + POLL_US))
				return false;
		}
	}
	return !s->failed;
}

bool linger(struct sim *s)
{
	return sim_run_until(s, s->now_us + sim_rand(s, (sim_chance(s, 5) ? 8 : 1) * US_S));
}

bool await_degraded(struct sim *s, uint32_t nodes, uint32_t leg)
{
	return await(s, nodes, &drops, leg_bit(leg)) && await(s, nodes, &writes, s->now_us) &&
	       linger(s);
}

bool await_healthy(struct sim *s)
{
	return await(s, ALL_NODES, &heals, leg_set_all(&s->set));
}

void boot_at(struct sim *s, uint32_t nodes, uint64_t at_us)
{
	for (uint32_t nr = 0; nr < s->node_count; nr++)
		if (nodes >> nr & 1)
			s->node[nr].boot_at_us = at_us + sim_rand(s, US_S);
}

void keep_off(struct sim *s, uint32_t nodes)
{
	boot_at(s, nodes, UINT64_MAX / 2);
}

void want_active(struct sim *s, uint32_t nodes)
{
	for (uint32_t nr = 0; nr < s->node_count; nr++) {
		s->node[nr].wants_active = nodes >> nr & 1;
		s->node[nr].refusal = LEG_REFUSAL_NONE;
	}
}

/* Afterwards no node has the mirror, and all are up. */
bool stop_all(struct sim *s)
{
	want_active(s, 0);
	if (sim_chance(s, 3))
		return await(s, ALL_NODES, &leaves, 0);
	sim_power_loss(s);
	boot_at(s, ALL_NODES, s->now_us);
	return sim_run_until(s, s->now_us + 2 * US_S);
}

bool await_refusal(struct sim *s, uint32_t nr, enum leg_refusal expected)
{
	want_active(s, 1u << nr);
	if (!await(s, 1u << nr, &tries, 0))
		return false;
	if (s->node[nr].refusal != expected)
		sim_fail(s, "I26", "the activation on node %u ends with refusal %d, not %d", nr + 1,
			 s->node[nr].refusal, expected);
	want_active(s, 0);
	return await(s, ALL_NODES, &leaves, 0);
}

void show_only(struct sim *s, uint32_t legs)
{
	arrays_return(s, legs);
	for_each_leg(leg, leg_set_all(&s->set) & ~legs)
		array_lose(s, leg, ALL_NODES);
}

bool pause_s(struct sim *s, uint64_t seconds)
{
	return sim_run_until(s, s->now_us + seconds * US_S);
}

void daemon_restart(struct sim_node *nd, uint64_t after_us)
{
	if (nd->s->opts.is_core)
		nd->s->degraded->needless_copies = 0;
	sim_daemon_kill(nd);
	nd->daemon_at_us = nd->s->now_us + after_us;
}

void daemons_restart(struct sim *s, uint32_t nodes, uint64_t after_us)
{
	for (uint32_t nr = 0; nr < s->node_count; nr++)
		if (nodes >> nr & 1)
			daemon_restart(&s->node[nr], after_us);
}

bool deactivate(struct sim *s)
{
	want_active(s, 0);
	return await(s, ALL_NODES, &leaves, 0);
}

bool start_without(struct sim *s, uint32_t leg)
{
	show_only(s, leg_set_all(&s->set) & ~leg_bit(leg));
	want_active(s, ALL_NODES);
	sim_mark(s, MARK_degraded_starts);
	return await_degraded(s, ALL_NODES, leg);
}

bool start_forced(struct sim *s, uint32_t leg)
{
	sim_mark(s, MARK_forced_starts);
	s->node[0].force = leg_bit(leg);
	want_active(s, 1);
	if (!await(s, 1, &writes, s->now_us))
		return false;
	s->node[0].force = 0;
	return linger(s);
}
