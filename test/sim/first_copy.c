/* SPDX-License-Identifier: GPL-2.0-only */
/* first_copy.c - with --first-copy, a run begins with regions that have never been copied. */
#include "test/sim/degraded.h"

#include "lib/format/legs_rules.h"

#define PLAIN_GEN 5u	/* of the record that plain LVM has outdated */

enum history {
	CREATED,
	EXTENDED,	/* while it was inactive */
	RUN_PLAIN,	/* the same, after plain LVM has written a region to the first leg alone */
	HISTORY_END
};

static enum history history_of(const struct sim *s)
{
	return (enum history)(s->opts.seed % HISTORY_END);
}

static void record_write(struct sim *s, uint32_t leg)
{
	struct leg_record record = { .count = s->set.count, .states.gen = PLAIN_GEN };
	struct leg_states *states = &record.states;

	for (uint32_t nr = 0; nr < record.count; nr++)
		record.id[nr] = s->set.id[nr];
	states->live = states->current = states->committed = leg_set_all(&s->set);
	legs_recorded(states);
	for (uint32_t place = 0; place < 2; place++)
		leg_record_encode(&record, SIM_UUID,
				  s->log[leg]->mem + leg_record_off(&s->geom, place));
	s->degraded->array[leg].record = record;
}

/* Old contents are like unacknowledged writes: any leg's version is right. */
static void data_draw(struct sim *s, uint32_t first_new)
{
	for (uint32_t nr = first_new * SIM_PER_REGION; nr < s->block_count; nr++) {
		s->block[nr].last = s->block[nr].max = SIM_ARRAYS;
		for_each_leg(leg, s->set.images)
			s->leg[leg].cur[nr] = s->leg[leg].dur[nr] = leg;
	}
	if (history_of(s) == RUN_PLAIN) {
		uint32_t nr = first_new * SIM_PER_REGION - 1;

		for_each_leg(leg, s->set.images & ~leg_bit(0))
			s->leg[leg].cur[nr] = s->leg[leg].dur[nr] = UINT64_MAX;
	}
}

void first_copy_devices_draw(struct sim *s)
{
	enum history history = history_of(s);
	struct disk_geom old = s->geom;
	uint64_t words = 0;
	struct bits oos;

	/* The copy must last until faults begin. */
	s->degraded->copy_delay_us = sim_between(s, 1, 2000) * US_MS;
	if (history != CREATED)
		old.region_count = sim_between(s, 1, 3);
	bits_init(&oos, &words, old.region_count);
	bits_fill(&oos, history == CREATED);
	if (history == RUN_PLAIN)
		bits_set(&oos, old.region_count - 1);
	data_draw(s, history == CREATED ? 0 : (uint32_t)old.region_count);
	for_each_leg(leg, s->set.logs) {
		disk_classic_encode(&old, 0, &oos, false, 0, SIM_UUID, s->log[leg]->mem);
		if (history == CREATED)
			disk_classic_seal(s->log[leg]->mem, DISK_SEAL_ALL);
		else
			record_write(s, leg);
	}
	check_starts_stale(s);
}

bool first_copy_is_outdated(const struct sim *s, uint64_t gen)
{
	return s->opts.is_first_copy && history_of(s) == RUN_PLAIN && gen == PLAIN_GEN;
}

/* I32. It needs the seal, which a damaged header loses. */
void first_copy_check(struct sim *s, const struct leg_states *states)
{
	if (!s->opts.is_first_copy || history_of(s) == RUN_PLAIN ||
	    s->result->mark[MARK_pages_damaged])
		return;
	for_each_leg(leg, s->set.images)
		if (leg_condition(states, leg) == LEG_SYNCING)
			sim_fail(s, "I32", "leg %u has not failed, but is not current", leg);
}
