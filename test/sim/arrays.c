/* SPDX-License-Identifier: GPL-2.0-only */
/* arrays.c - a mirror's storage, and which node can use which array. */
#include "test/sim/degraded.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct array_snapshot {
	uint64_t gen;
	struct vg_metadata metadata;
	uint64_t block[SIM_BLOCKS_MAX];
	uint8_t log[SIM_DEV_BYTES];
};

void arrays_draw(struct sim *s)
{
	uint32_t images = sim_chance(s, 3) ? 3 : 2;
	struct leg_set *set = &s->set;

	s->degraded = calloc(1, sizeof(*s->degraded));
	CM_ASSERT(s->degraded);
	s->degraded->source_epoch = 1;
	s->degraded->change = CHANGE_END;
	set->count = images;
	set->images = set->logs = leg_bit(images) - 1;
	if (s->opts.is_core) {
		set->logs = 0;
	} else if (s->small || sim_chance(s, 2)) {	/* a small world has a single log */
		if (s->small || sim_chance(s, 3))
			set->logs = 0;
		set->logs |= leg_bit(set->count++);
	}
	for (uint32_t leg = 0; leg < set->count; leg++)
		set->id[leg] = 0xa0 + leg;
	if (is_scripted(s) || sim_chance(s, 2))
		s->node_count = sim_chance(s, 8) ? 4 : (uint32_t)sim_between(s, 2, 3);
}

void arrays_configure(struct sim *s)
{
	struct kabi_legs legs = { .set = s->set };
	char words[KABI_LEGS_BYTES];
	int len;

	/* Under the usual load most regions are dirty all the time, which hides a lost bit. */
	s->is_load_light = s->opts.class == CLASS_OUTAGE || s->opts.class == CLASS_STEPS ?
		sim_chance(s, 2) : s->opts.seed % 5 == 3;
	if (s->is_load_light)
		s->cfg.sticky_ms = (uint32_t)sim_between(s, 100, 600);
	for_each_leg(leg, s->set.logs)
		legs.log[leg] = (struct kabi_dev){ 253, 10 + leg };
	(void)kabi_legs_print(&legs, words);
	len = snprintf(s->ctr, sizeof(s->ctr), "%u clustered-%s %u gen=%u legs=0000000000000abc %s",
		       s->region_count * SIM_REGION_SECT, s->opts.is_core ? "core" : "disk 253:2",
		       SIM_REGION_SECT, LEG_TABLE_GEN, words);
	CM_ASSERT((size_t)len < sizeof(s->ctr));
	sim_trace(s, NULL, "table: %s", s->ctr);
	if (s->opts.is_core)
		metadata_commit(s, s->set.images, (struct vg_metadata){ .marked = 0 });
}

uint32_t leg_draw(struct sim *s, uint32_t legs)
{
	for (uint32_t skip = sim_pick(s, (uint32_t)__builtin_popcount(legs)); skip; skip--)
		legs &= legs - 1;
	return leg_next(legs, 0);
}

bool array_fails(const struct sim_node *nd, uint32_t leg, bool is_write)
{
	const struct array *array = &nd->s->degraded->array[leg];

	return (is_write ? array->no_writes : array->no_reads) >> nd->nr & 1;
}

int array_error(const struct sim_node *nd, uint32_t leg)
{
	const struct array *array = &nd->s->degraded->array[leg];

	return (array->reserved_out & ~array->no_reads) >> nd->nr & 1 ? -EBADE : -EIO;
}

uint32_t arrays_readable(const struct sim_node *nd)
{
	uint32_t legs = 0;

	for_each_leg(leg, leg_set_all(&nd->s->set))
		if (!array_fails(nd, leg, false) && !array_stalls(nd, leg))
			legs |= leg_bit(leg);
	return legs;
}

uint32_t arrays_writable(const struct sim_node *nd)
{
	uint32_t legs = 0;

	for_each_leg(leg, leg_set_all(&nd->s->set))
		if (!array_fails(nd, leg, true))
			legs |= leg_bit(leg);
	return legs;
}

void array_lose(struct sim *s, uint32_t leg, uint32_t nodes)
{
	struct array *array = &s->degraded->array[leg];

	sim_trace(s, NULL, "ARRAY %u is lost for nodes 0x%x", leg, nodes);
	sim_mark(s, nodes == ALL_NODES ? MARK_arrays_lost : MARK_paths_lost);
	array->no_reads |= nodes;
	array->no_writes |= nodes;
	array->outages++;
	array->has_lost_power |= nodes == ALL_NODES && sim_chance(s, 2);
}

void array_reserve(struct sim *s, uint32_t leg, uint32_t nodes)
{
	struct array *array = &s->degraded->array[leg];

	sim_trace(s, NULL, "ARRAY %u is reserved against nodes 0x%x", leg, nodes);
	array->no_writes |= nodes;
	array->reserved_out |= nodes;
	array->outages++;
}

void array_refuse_writes(struct sim *s, uint32_t leg)
{
	sim_trace(s, NULL, "ARRAY %u refuses writes", leg);
	sim_mark(s, MARK_arrays_read_only);
	s->degraded->array[leg].no_writes = ALL_NODES;
	s->degraded->array[leg].outages++;
}

void array_lose_cache(struct sim *s, uint32_t leg)
{
	sim_trace(s, NULL, "ARRAY %u loses its cache, and will say so once", leg);
	sim_mark(s, MARK_caches_lost_briefly);
	s->degraded->array[leg].owes_error = true;
	s->degraded->lossy |= leg_bit(leg);
	s->degraded->lossy_until_us = UINT64_MAX;
	sim_leg_cache_lose(s, leg);
}

uint32_t arrays_take_errors(struct sim *s, uint32_t legs)
{
	uint32_t owed = 0;

	for_each_leg(leg, legs) {
		owed |= (uint32_t)s->degraded->array[leg].owes_error << leg;
		s->degraded->array[leg].owes_error = false;
	}
	return owed;
}

/* Untouched pages stay untouched: most of a log copy is never mapped. */
static bool is_page_used(const struct sim *s, uint64_t off)
{
	return !off || off == s->geom.sb_off[0] || off == s->geom.sb_off[1] ||
	       is_leg_record(s, off) ||
	       (off >= disk_slot_off(&s->geom, 2 * SIM_NODES, 0) && off <= s->geom.oos_off);
}

void array_snapshot(struct sim *s, uint32_t leg)
{
	struct array *array = &s->degraded->array[leg];

	if (!(s->set.images & s->set.logs & leg_bit(leg)))
		return;
	sim_trace(s, NULL, "ARRAY %u takes a snapshot", leg);
	if (!array->snapshot)
		array->snapshot = malloc(sizeof(*array->snapshot));
	CM_ASSERT(array->snapshot);
	array->snapshot->gen = array->record.states.gen;
	array->snapshot->metadata = array->metadata;
	memcpy(array->snapshot->block, s->leg[leg].cur, sizeof(array->snapshot->block));
	for (size_t off = 0; off < sizeof(array->snapshot->log); off += DISK_PAGE_BYTES)
		if (is_page_used(s, off))
			memcpy(array->snapshot->log + off, s->log[leg]->mem + off, DISK_PAGE_BYTES);
}

static void snapshot_ev(struct sim *s, const struct sim_ev *ev)
{
	if (s->is_healing)
		return;
	array_snapshots_begin(s, (uint32_t)ev->a);
}

void array_snapshots_begin(struct sim *s, uint32_t leg)
{
	if (!s->degraded->array[leg].no_writes)
		array_snapshot(s, leg);
	sim_after(s, sim_between(s, 100, 4000) * US_MS, snapshot_ev)->a = leg;
}

/* A write from before the outage does not reach the restored volume. */
static void writes_abort(struct sim *s, uint32_t leg)
{
	for (struct sim_dio *dio = s->dio; dio < s->dio + SIM_DIOS; dio++)
		if (dio->is_used && dio->leg == leg)
			dio->result = -EIO;
}

bool array_restore_data(struct sim *s, uint32_t leg)
{
	struct array *array = &s->degraded->array[leg];
	const struct array_snapshot *snapshot = array->snapshot;

	if (!snapshot)
		return false;
	sim_trace(s, NULL, "ARRAY %u is restored to generation %llu", leg,
		  (unsigned long long)snapshot->gen);
	sim_mark(s, MARK_arrays_restored);
	array->is_restored = true;
	writes_abort(s, leg);
	sim_leg_cache_lose(s, leg);
	memcpy(s->leg[leg].cur, snapshot->block, sizeof(snapshot->block));
	memcpy(s->leg[leg].dur, snapshot->block, sizeof(snapshot->block));
	return true;
}

bool array_restore(struct sim *s, uint32_t leg)
{
	const struct array_snapshot *snapshot = s->degraded->array[leg].snapshot;

	if (!array_restore_data(s, leg))
		return false;
	s->degraded->array[leg].metadata = snapshot->metadata;
	for (size_t off = 0; off < sizeof(snapshot->log); off += DISK_PAGE_BYTES) {
		if (!is_page_used(s, off))
			continue;
		memcpy(s->log[leg]->mem + off, snapshot->log + off, DISK_PAGE_BYTES);
		check_truth_stale(s, leg, (uint32_t)(off / DISK_PAGE_BYTES));
	}
	return true;
}

static bool is_failure_recorded(struct sim *s, uint32_t leg)
{
	const struct leg_record *record;

	if (s->opts.is_core)
		return s->degraded->dropped & ~s->degraded->states.live & leg_bit(leg);
	record = &s->degraded->array[check_current_log(s)].record;
	return record->count &&
	       !((legs_written(&record->states) | s->degraded->states.live) & leg_bit(leg));
}

/*
 * No node can tell when an unreachable array lost its data, so that is decided here. An outage that
 * ends before the cluster has recorded it needs array_lose_cache(), which tells the checks.
 */
void arrays_return(struct sim *s, uint32_t legs)
{
	for_each_leg(leg, legs) {
		struct array *array = &s->degraded->array[leg];

		if (!array->no_writes)
			continue;
		if (array->has_lost_power && s->set.images & leg_bit(leg) &&
		    is_failure_recorded(s, leg) && !array_restore(s, leg)) {
			sim_trace(s, NULL, "ARRAY %u has lost its cache", leg);
			sim_mark(s, MARK_caches_lost);
			sim_leg_cache_lose(s, leg);
		}
		sim_trace(s, NULL, "ARRAY %u is back", leg);
		array->no_reads = array->no_writes = array->reserved_out = 0;
		array->has_lost_power = false;
	}
}

static void return_ev(struct sim *s, const struct sim_ev *ev)
{
	if (s->degraded->array[ev->a].outages == ev->gen)
		arrays_return(s, leg_bit((uint32_t)ev->a));
}

void arrays_return_after(struct sim *s, uint32_t legs, uint64_t delay_us)
{
	for_each_leg(leg, legs) {
		struct sim_ev *ev = sim_after(s, delay_us, return_ev);

		ev->a = leg;
		ev->gen = s->degraded->array[leg].outages;
	}
}
