/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * move.c - with --move, a run begins where clvmd has started a pvmove of a two-leg mirror,
 * or with --core also of a linear LV.
 */
#include "test/sim/degraded.h"

#include "lib/core/cml_int.h"
#include "lib/format/legs_rules.h"

#define TEMPORARY 2u

void move_legs_draw(struct sim *s)
{
	struct leg_set *set = &s->set;

	*set = (struct leg_set){ 3, 7, 3, { 0xa0, 0xa1, LEG_ID_TEMPORARY } };
	if (s->opts.is_core) {
		set->logs = 0;
		if (sim_chance(s, 2))
			*set = (struct leg_set){ 2, 3, 0, { 0xa0, LEG_ID_TEMPORARY } };
	} else if (sim_chance(s, 3)) {
		set->id[set->count] = 0xa3;
		set->logs = leg_bit(set->count++);
	}
	/* The copy must last until faults begin. */
	s->degraded->copy_delay_us = sim_between(s, 1, 2000) * US_MS;
}

static struct leg_record record_before(const struct leg_set *set)
{
	struct leg_record record = { .states.gen = 5 };
	struct leg_states *states = &record.states;

	for_each_leg(leg, leg_set_all(set) & ~leg_set_temporary(set))
		record.id[record.count++] = set->id[leg];
	states->live = states->current = states->committed = leg_bit(record.count) - 1;
	legs_recorded(states);
	return record;
}

/* All nodes have run the mirror before, and the first of them to resume knows its legs. */
static void core_devices_draw(struct sim *s, const struct leg_record *record)
{
	struct sim_leg *data = &s->leg[s->set.count - 1];

	for (uint32_t block = 0; block < s->block_count; block++)
		data->cur[block] = data->dur[block] = UINT64_MAX;
	for (uint32_t nr = 0; record->count > 1 && nr < s->node_count; nr++)
		s->node[nr].witness = s->node[nr].stored_witness = *record;
}

void move_devices_draw(struct sim *s)
{
	struct leg_record record = record_before(&s->set);
	struct sim_leg *data = &s->leg[TEMPORARY];
	bool was_in_sync = s->opts.seed % 5;
	uint64_t words = 0;
	struct bits oos;

	if (s->opts.is_core) {
		core_devices_draw(s, &record);
		return;
	}
	bits_init(&oos, &words, s->region_count);
	bits_set_range(&oos, sim_rand(s, 3), s->region_count);
	for (uint32_t block = 0; block < s->block_count; block++)
		if (bits_test(&oos, block / SIM_PER_REGION))
			data->cur[block] = data->dur[block] = UINT64_MAX;
	if (!was_in_sync) {	/* a node has died in the middle of a write */
		uint32_t last = s->block_count - 1;

		s->block[last].last = s->block[last].max = 1;
		s->leg[1].cur[last] = s->leg[1].dur[last] = 1;
	}
	for_each_leg(leg, s->set.logs) {
		uint8_t *mem = s->log[leg]->mem;

		disk_classic_encode(&s->geom, 0, &oos, false, 0, SIM_UUID, mem);
		if (was_in_sync)
			disk_classic_set_legs_equal(mem);
		for (uint32_t place = 0; place < 2; place++)
			leg_record_encode(&record, SIM_UUID, mem + leg_record_off(&s->geom, place));
		s->degraded->array[leg].record = record;
	}
	check_starts_stale(s);
}

uint32_t move_skipped_legs(const struct sim_mirror *m, uint32_t region)
{
	for (uint32_t i = 0; m->is_target && i < CMIRROR_CLAIMS; i++) {
		const struct sim_claim *claim = &m->km.claim[i];

		if (claim->assigned >> region & 1 && claim->skipped_legs &&
		    table_copy_legs(m) & ~claim->skipped_legs) {
			sim_mark(m->nd->s, MARK_legs_skipped);
			return claim->skipped_legs;
		}
	}
	return 0;
}

/* Would a copy skip the current legs? No status reports this, so look into the core. */
static bool is_skipping(const struct sim_node *nd)
{
	return nd->log && cml_is_whole(nd->log) && legs_needing_no_copy(nd->log);
}

void move_observe(const struct sim_node *nd)
{
	if (cml_is_whole(nd->log) && !nd->log->legs.run.are_equal)
		nd->s->degraded->has_equal_ended = true;
}

bool move_is_skipping(const struct sim *s)
{
	for (uint32_t nr = 0; !s->degraded->has_equal_ended && nr < s->node_count; nr++)
		if (is_skipping(&s->node[nr]))
			return true;
	return false;
}

/* In class "legs", cmirrord is slow: it may learn of an error and a frozen range together. */
uint64_t move_news_delay_us(struct sim *s)
{
	if (s->opts.class != CLASS_LEGS || s->is_healing || !move_is_skipping(s))
		return 0;
	return sim_rand(s, 200 * US_MS);
}

/* I6: the granted copy would set a region in sync without repairing the failed leg. */
void move_check_sent(const struct sim_node *nd, const struct wire_msg *msg)
{
	bool *has_reported = &nd->s->degraded->has_reported[nd->nr];

	if (msg->type == WIRE_LEG_REPORT || msg->type == WIRE_LEG_POLL ||
	    (msg->type == WIRE_LEG_CHANGE && msg->u.leg_change.op == WIRE_LEG_FAIL))
		*has_reported = true;
	if (msg->type == WIRE_ACK && !*has_reported && is_skipping(nd) &&
	    nd->log->legs.run.member.errors & legs_needing_no_copy(nd->log))
		sim_fail(nd->s, "I6", "node %u acknowledges a range before it reports a failed leg",
			 nd->nr + 1);
}
