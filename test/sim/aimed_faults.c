/* SPDX-License-Identifier: GPL-2.0-only */
/* aimed_faults.c - a second fault at a chosen step of a change of legs. */
#include "test/sim/degraded.h"

void aim_set(struct sim *s, uint32_t aim)
{
	s->degraded->aim = aim + 1;
}

static void array_blow(struct sim *s)
{
	uint32_t leg = leg_draw(s, s->degraded->states.live);

	array_break(s, leg);
	arrays_return_after(s, leg_bit(leg), sim_between(s, 100, 12000) * US_MS);
}

static void blow_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_node *nd = &s->node[sim_chance(s, 3) ? sim_rand(s, s->node_count) : ev->node];

	sim_mark(s, MARK_aimed_faults);
	s->result->aim_hit[ev->a] = true;
	switch (ev->a % BLOW_END) {
	case BLOW_NODE:
		sim_node_crash(nd, "during a change of legs");
		break;
	case BLOW_DAEMON:
		sim_daemon_kill(nd);
		break;
	case BLOW_POWER:
		sim_power_loss(s);
		if (sim_chance(s, 2))
			array_blow(s);
		break;
	case BLOW_ARRAY:
		array_blow(s);
		break;
	default:
		sim_partition(s, 1u << nd->nr, 0);
	}
}

void aim_step(struct sim_node *nd, enum sim_change_step step)
{
	struct sim *s = nd->s;
	struct degraded *degraded = s->degraded;
	struct sim_ev *ev;

	if (!degraded->aim || s->is_healing ||
	    (degraded->aim - 1) / BLOW_END != degraded->change * STEP_END + step)
		return;
	/* The delay lets some of the other nodes or log copies reach the same step. */
	ev = sim_after(s, sim_chance(s, 2) ? 0 : sim_rand(s, 2 * US_MS), blow_ev);
	ev->node = nd->nr;
	ev->a = degraded->aim - 1;
	degraded->aim = 0;
}
