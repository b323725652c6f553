/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sim_admin.c - an administrator who never rests (--admin): on any node and at any moment he pauses
 * the resync, limits it, lets it go on, and has regions copied again. When the faults have ended he
 * takes back what he finds. Nodes also come back reinstalled, which he confirms.
 */
#include "test/sim/sim.h"

#include <errno.h>

static int refusal(const struct sim_node *nd)
{
	struct cm_errmsg err;

	return nd->is_up && nd->has_daemon && nd->log ? cml_may_throttle(nd->log, &err) : -EAGAIN;
}

static void throttle(struct sim_node *nd, enum wire_throttle_kind kind, uint64_t value)
{
	struct cmn_event ev = { .type = CMN_EV_THROTTLE, .log = nd->log, .throttle = kind,
				.id = value };

	if (refusal(nd))
		return;
	sim_trace(nd->s, nd, "is asked for throttle %d = %llu", kind, (unsigned long long)value);
	sim_mark(nd->s, MARK_throttles);
	sim_host_event(nd, &ev);
}

static void suspect(struct sim_node *nd)
{
	struct sim *s = nd->s;
	uint64_t region_nr = sim_rand(s, s->region_count);
	uint8_t bits = (uint8_t)(1u << region_nr % 8);
	struct cmn_event ev = { .type = CMN_EV_SUSPECT, .log = nd->log, .buf = &bits,
				.len_bytes = 1, .id = region_nr - region_nr % 8 };
	struct cm_errmsg err;

	if (!nd->is_up || !nd->has_daemon || !nd->log || cml_may_suspect(nd->log, &err))
		return;
	sim_trace(s, nd, "is asked to copy region %llu again", (unsigned long long)region_nr);
	sim_mark(s, MARK_suspects);
	sim_host_event(nd, &ev);
}

static void act(struct sim_node *nd)
{
	struct sim *s = nd->s;

	switch (sim_rand(s, 4)) {
	case 0:
		throttle(nd, WIRE_THROTTLE_PAUSE, sim_chance(s, 2));
		break;
	case 1:
		throttle(nd, WIRE_THROTTLE_RATE, sim_rand(s, 8) * SIM_REGION_SECT / 2);
		break;
	default:
		suspect(nd);
	}
}

/* I19: when nothing is under way, all members go by the same. Returns whether that is so. */
static bool is_agreed(struct sim *s)
{
	const struct sim_node *nd;
	uint32_t kind;

	for (nd = s->node; nd < s->node + s->node_count; nd++)
		if (refusal(nd) == -EAGAIN || nd->view_nr != s->node->view_nr || nd->q_count ||
		    nd->view_members != (1u << s->node_count) - 1 || nd->out_head ||
		    nd->is_ctl_busy)
			return false;
	for (nd = s->node; nd < s->node + s->node_count; nd++)
		for (kind = 0; kind < WIRE_THROTTLE_END; kind++)
			if (cml_throttle(nd->log, kind) != cml_throttle(s->node->log, kind))
				sim_fail(s, "I19", "nodes 1 and %u differ in throttle %u",
					 nd->nr + 1, kind);
	sim_mark(s, MARK_throttles_compared);
	return true;
}

/* Also for nodes that are alive or cut off: such a confirmation must have no effect. */
static void confirm_off(struct sim_node *nd)
{
	struct cmn_event ev = { .type = CMN_EV_CONFIRM_OFF };
	static struct cml_status status;

	if (!nd->is_up || !nd->has_daemon || !nd->log)
		return;
	cml_status(nd->log, &status);
	if (status.is_whole && status.unproven_count && !cml_recovery_wait(nd->log).cause)
		sim_fail(nd->s, "I19", "node %u does not report that recovery waits", nd->nr + 1);
	for (ev.nodeid = 1; ev.nodeid <= nd->s->node_count && nd->log; ev.nodeid++) {
		if (cml_has_replaced(nd->log, ev.nodeid))
			sim_mark(nd->s, MARK_confirmations);
		sim_host_event(nd, &ev);
	}
}

static void admin_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_node *nd = &s->node[sim_rand(s, s->node_count)];
	bool may_take_back = is_agreed(s) && s->is_healing;
	uint32_t kind;

	(void)ev;
	if (!s->is_healing)
		act(nd);
	for (kind = 0; may_take_back && kind < WIRE_THROTTLE_END; kind++)
		if (cml_throttle(nd->log, kind))
			throttle(nd, kind, 0);
	confirm_off(nd);
	sim_after(s, sim_between(s, 1, sim_chance(s, 3) ? 20 : 3000) * US_MS, admin_ev);
}

void sim_admin_start(struct sim *s)
{
	if (s->opts.has_admin)
		sim_after(s, 2 * US_S, admin_ev);
}
