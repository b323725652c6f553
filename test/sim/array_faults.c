/* SPDX-License-Identifier: GPL-2.0-only */
/* array_faults.c - the ways in which arrays and sites fail. */
#include "test/sim/degraded.h"

void array_break(struct sim *s, uint32_t leg)
{
	if (sim_chance(s, 5))
		array_refuse_writes(s, leg);
	else if (sim_chance(s, 3))
		array_lose(s, leg, 1u << sim_rand(s, s->node_count));
	else
		array_lose(s, leg, ALL_NODES);
}

/* Arrays and nodes alternate between two sites. A separate log is at neither. */
uint32_t site_nodes(const struct sim *s, uint32_t leg)
{
	return (0x55u << (leg + s->opts.seed) % 2) & ((1u << s->node_count) - 1);
}

void site_lose(struct sim *s, uint32_t leg, uint32_t nodes)
{
	sim_mark(s, MARK_sites_lost);
	array_lose(s, leg, ALL_NODES);
	for (uint32_t nr = 0; nr < s->node_count; nr++)
		if (nodes >> nr & 1)
			sim_node_crash(&s->node[nr], "its site is lost");
}

void storage_split(struct sim *s)
{
	sim_mark(s, MARK_splits);
	for_each_leg(leg, s->set.images)
		array_lose(s, leg, site_nodes(s, leg + 1));
}

/* @ev->a is the leg, and @ev->b the number of outages left. */
static void flap_ev(struct sim *s, const struct sim_ev *ev)
{
	uint64_t away_us = sim_between(s, 5, 1500) * US_MS;
	struct sim_ev *next;

	if (s->is_healing || !ev->b)
		return;
	sim_mark(s, MARK_flaps);
	array_break(s, (uint32_t)ev->a);
	arrays_return_after(s, leg_bit((uint32_t)ev->a), away_us);
	next = sim_after(s, away_us + sim_between(s, 5, 3000) * US_MS, flap_ev);
	next->a = ev->a;
	next->b = ev->b - 1;
}

static void maintain(struct sim *s, uint32_t leg)
{
	struct sim_node *nd = &s->node[sim_rand(s, s->node_count)];

	if (nd->legs.states.offline)
		host_online(nd, nd->legs.states.offline);
	else
		host_offline(nd, leg_bit(leg));
}

static void local_disks_fail(struct sim *s, uint64_t nodes)
{
	for (uint32_t nr = 0; nr < s->node_count; nr++)
		if (nodes >> nr & 1)
			local_disk_fail(&s->node[nr], sim_between(s, 100, 15000) * US_MS);
}

void array_fault(struct sim *s)
{
	uint32_t leg = leg_draw(s, leg_set_all(&s->set)), legs = leg_bit(leg);
	uint64_t away_us = sim_between(s, 5, sim_chance(s, 2) ? 2000 : 12000) * US_MS;

	if (sim_chance(s, 6))
		array_snapshot(s, leg_draw(s, s->set.images));
	else if (sim_chance(s, 6) && !s->degraded->array[leg].snapshot)
		array_snapshots_begin(s, leg);
	if (sim_chance(s, 3))
		aim_set(s, (uint32_t)sim_rand(s, SIM_AIMS));
	if (sim_chance(s, 5))
		local_disks_fail(s, sim_chance(s, 3) ? ALL_NODES : sim_rand(s, ALL_NODES));
	if (sim_chance(s, 4))
		array_clone(s, leg, (uint32_t)sim_between(s, 1, ALL_NODES));
	switch (sim_rand(s, 10)) {
	case 0:
		site_lose(s, leg, site_nodes(s, leg));
		break;
	case 1:
		storage_split(s);
		legs = s->set.images;
		if (sim_chance(s, 2))
			sim_partition(s, site_nodes(s, 0), away_us);
		break;
	case 2:
		flap_ev(s, &(struct sim_ev){ .a = leg, .b = sim_between(s, 2, 5) });
		return;
	case 3:
		maintain(s, leg);
		return;
	case 4:
		array_reserve(s, leg, (uint32_t)sim_between(s, 1, ALL_NODES));
		break;
	default:
		array_break(s, leg);
	}
	arrays_return_after(s, legs, away_us);
}
