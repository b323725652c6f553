/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * check_legs.c - the invariants of the leg states.
 *
 * Power may fail after any event, and the next activation may see any subset of the arrays. The
 * checks therefore apply to every start that the leg records and witnesses would allow.
 */
#include "test/sim/degraded.h"

#include <string.h>

#include "lib/format/admission.h"

/* ---- possible starts ---- */

void check_starts_stale(struct sim *s)
{
	s->degraded->are_starts_fresh = false;
	check_legs_stale(s);
}

static const uint8_t *record_page(const struct sim *s, uint32_t leg, uint32_t place)
{
	return s->log[leg]->page[leg_record_off(&s->geom, place) / DISK_PAGE_BYTES];
}

void check_log_changed(struct sim *s, uint32_t leg, uint32_t page_nr)
{
	struct leg_record *newest = &s->degraded->array[leg].record;
	const struct leg_states *states = &newest->states;

	check_legs_stale(s);
	if (!is_leg_record(s, (uint64_t)page_nr * DISK_PAGE_BYTES))
		return;
	*newest = (struct leg_record){ .count = 0 };
	for (uint32_t place = 0; place < 2; place++)
		if (!leg_record_decode(record_page(s, leg, place), SIM_UUID, newest))
			break;
	if (states->committed & ~states->live)
		sim_mark(s, MARK_provisional_records);
	sim_trace(s, NULL, "RECORD %llu on log %u: live 0x%x current 0x%x committed 0x%x",
		  (unsigned long long)states->gen, leg, states->live, states->current,
		  states->committed);
	check_starts_stale(s);
}

/* False: refused. A clean log would make rebuilding legs current too; I22 covers those. */
static bool start_judge(const struct sim *s, struct legs_survey *survey, struct start *start)
{
	uint32_t missing = arrays_with_record(s) & ~start->visible;
	struct vg_metadata metadata = metadata_newest(s, leg_set_all(&s->set) & ~missing);
	struct legs_log_facts facts = { .is_import = s->opts.is_core };
	struct legs_choice choice;

	survey->missing = missing;
	survey->marked = metadata.marked;
	survey->unvouched = s->degraded->unvouched;
	if (metadata.is_removed && survey->missing)
		return false;
	if (legs_admit(&s->set, survey, &choice))
		return false;
	facts.is_continuous = !first_copy_is_outdated(s, choice.states.gen);
	if (legs_first_generation(&s->set, &facts, &choice))
		return false;
	start->current = choice.states.current & s->set.images;
	start->logs = legs_complete_logs(&s->set, &choice.states);
	start->tracked = s->set.images & ~choice.states.untracked & ~s->degraded->overruled;
	for_each_leg(leg, start->tracked & ~start->current)
		if (s->degraded->array[leg].is_restored)
			start->tracked &= ~leg_bit(leg);
	return true;
}

static void copy_survey(const struct sim *s, uint32_t leg, struct legs_survey *survey)
{
	for (uint32_t place = 0; place < 2; place++) {
		struct leg_record record;

		if (!leg_record_decode(record_page(s, leg, place), SIM_UUID, &record))
			legs_survey_add_place(survey, &s->set, leg, place, &record);
	}
}

/* All nodes for which @nd would testify may fail now. A start with @known legs is not new. */
static void proxy_start_add(const struct sim_node *nd, struct legs_survey survey,
			    struct start known)
{
	const struct witness_summary *summary =
		nd->has_daemon ? cmn_proxy_summary(nd->cmn, SIM_UUID) : NULL;
	struct start start = { .visible = known.visible };
	struct sim *s = nd->s;

	if (!nd->has_daemon)
		return;
	survey.witnesses = (struct leg_witnesses){ .is_complete = true };
	if (summary)
		witness_summary_testify(summary, &s->set, &survey.witnesses);
	for (uint32_t nr = 0; nr < s->node_count; nr++)
		if (!cmn_is_proxy_of(nd->cmn, nr + 1))
			node_testify(&s->node[nr], true, &survey.witnesses);
	if (start_judge(s, &survey, &start) && memcmp(&start, &known, sizeof(start)) != 0)
		s->degraded->start[s->degraded->start_count++] = start;
}

static void starts_refresh(struct sim *s)
{
	struct legs_survey survey = { .witnesses.is_complete = true };
	struct degraded *degraded = s->degraded;
	uint32_t all = arrays_with_record(s);

	if (degraded->are_starts_fresh)
		return;
	degraded->are_starts_fresh = true;
	degraded->start_count = 0;
	for (uint32_t nr = 0; nr < s->node_count; nr++)
		node_testify(&s->node[nr], true, &survey.witnesses);
	for_each_leg(leg, s->set.logs)
		copy_survey(s, leg, &survey);
	for (uint32_t visible = all; visible; visible = (visible - 1) & all) {
		struct start start = { .visible = visible };

		if (visible & degraded->overruled)
			continue;
		if (start_judge(s, &survey, &start))
			degraded->start[degraded->start_count++] = start;
		else if (visible == all)
			sim_fail(s, "I24", "a start with all arrays would be refused");
		if (!(visible & ~degraded->restored_current))	/* gap G20 */
			continue;
		for (uint32_t nr = 0; s->opts.has_proxies && nr < s->node_count; nr++)
			proxy_start_add(&s->node[nr], survey, start);
	}
}

uint32_t check_current_log(struct sim *s)
{
	starts_refresh(s);
	return leg_next(s->degraded->start[0].logs, 0);
}

/* ---- data ---- */

bool check_block_differs(const struct sim *s, uint32_t block, uint32_t legs)
{
	for_each_leg(leg, legs & (legs - 1))
		if (s->leg[leg].cur[block] != s->leg[leg_next(legs, 0)].cur[block])
			return true;
	return false;
}

static uint64_t regions_unequal(const struct sim *s, const uint64_t *a, const uint64_t *b)
{
	uint64_t regions = 0;

	for (uint32_t block = 0; block < s->block_count; block++)
		regions |= (uint64_t)(a[block] != b[block]) << block / SIM_PER_REGION;
	return regions;
}

static uint64_t regions_differing(const struct sim *s, uint32_t legs)
{
	uint64_t regions = 0;

	for_each_leg(leg, legs & (legs - 1))
		regions |= regions_unequal(s, s->leg[leg].cur, s->leg[leg_next(legs, 0)].cur);
	return regions;
}

/* What no node could read may be copied although it was clean. */
static uint64_t regions_at_risk(const struct sim *s, uint32_t legs)
{
	uint64_t regions = regions_differing(s, legs);

	if (s->result->mark[MARK_pages_damaged] || !legs_are_several(legs))
		return regions;
	for_each_leg(leg, legs)
		regions |= regions_unequal(s, s->leg[leg].cur, s->leg[leg].dur);
	return regions;
}

/* I21. A block that was never synchronized has a version above all others. */
void check_acknowledged(struct sim *s, uint32_t visible, uint32_t leg)
{
	const struct sim_leg *data = &s->leg[leg];

	for (uint32_t nr = 0; nr < s->block_count; nr++) {
		const struct sim_block *block = &s->block[nr];
		bool is_lost = data->cur[nr] < block->min || data->cur[nr] > block->last;

		if (is_lost || data->dur[nr] < block->hard || data->dur[nr] > block->last)
			sim_fail(s, "I21", "with arrays 0x%x, on current leg %u block %u %s %llu",
				 visible, leg, nr,
				 is_lost ? "lacks version" : "could lose the flushed version",
				 (unsigned long long)(is_lost ? block->min : block->hard));
	}
}

/* I22 */
static void check_dirty(struct sim *s, const struct start *start, uint64_t at_risk)
{
	for_each_leg(leg, start->logs) {
		uint64_t clean = at_risk & ~check_truth_of(s, leg)->dirty;

		if (clean)
			sim_fail(s, "I22", "with logs 0x%x, region %d is clean on log %u, "
				 "but legs 0x%x may differ", start->visible,
				 __builtin_ctzll(clean), leg, start->tracked);
	}
}

/* I22: an out-of-sync bit does not count while its copy would skip the current legs. */
static void check_dirty_in_slots(struct sim *s, const struct start *start)
{
	const struct sim_truth *truth = check_truth(s);
	uint64_t clean = regions_at_risk(s, start->current);

	for (uint32_t slot = 0; slot < DISK_SLOTS_MAX; slot++)
		clean &= ~truth->slot[slot];
	if (clean)
		sim_fail(s, "I22", "region %d has no dirty bit, but skipped legs 0x%x may differ",
			 __builtin_ctzll(clean), start->current);
}

/* I7: plain LVM trusts a valid dm-log header, and copies from the first leg. */
static void check_export(struct sim *s, const struct start *start)
{
	const struct sim_truth *truth = check_truth(s);

	if (truth->classic.kind == DISK_CLASSIC_VALID && !(start->current & leg_bit(0)) &&
	    !s->degraded->is_forced && !s->degraded->array[0].is_restored)
		check_acknowledged(s, start->visible, 0);
}

/* I8, without waiting for the read. The legs in @good are known to have all writes. */
static void check_readable(struct sim *s, const struct sim_node *nd, uint32_t good)
{
	const struct sim_mirror *m = &nd->mirror[nd->live];
	uint32_t legs = m->is_target ? module_readable(m) :
				       m->layout.legs & ~m->layout.write_only & ~m->new_legs;

	/* dm-mirror passes each read to kmirrord, which needs an answer before it issues one. */
	if (m->awaits_replay)
		return;
	for_each_leg(leg, legs & ~good)
		for (uint32_t nr = 0; nr < s->block_count; nr++)
			if (s->leg[leg].cur[nr] < s->block[nr].min)
				sim_fail(s, "I8", "node %u may read an old block %u from leg %u",
					 nd->nr + 1, nr, leg);
}

uint64_t check_starts(struct sim *s)
{
	const struct degraded *degraded = s->degraded;
	uint32_t checked = 0, tracked = 0;
	uint64_t at_risk = 0;

	starts_refresh(s);
	for (uint32_t i = 0; i < degraded->start_count; i++) {
		const struct start *start = &degraded->start[i];

		for_each_leg(leg, start->current & ~checked & ~degraded->lossy)
			check_acknowledged(s, start->visible, leg);
		checked |= start->current;
		if (start->logs && tracked != start->tracked)
			at_risk = regions_at_risk(s, start->tracked);
		tracked = start->tracked;
		check_dirty(s, start, at_risk);
	}
	for (const struct sim_node *nd = s->node; nd < s->node + s->node_count; nd++)
		if (nd->live >= 0 && !nd->is_suspended)
			check_readable(s, nd, checked | degraded->lossy);
	if (s->opts.is_core)
		return regions_differing(s, check_core_members(s) & ~degraded->lossy);
	if (move_is_skipping(s))
		check_dirty_in_slots(s, &degraded->start[0]);
	check_export(s, &degraded->start[0]);
	return regions_differing(s, degraded->start[0].current & ~degraded->lossy);
}

/* ---- I/O ---- */

void check_source_used(struct sim *s, uint32_t leg)
{
	if (s->degraded->source == leg)
		return;
	s->degraded->source = leg;
	s->degraded->source_epoch++;
	sim_mark(s, MARK_source_changes);
}

/* I8: the result of an unacknowledged write changes only with the source. */
void check_read_repeats(struct sim_node *nd, uint32_t block, uint64_t version)
{
	struct sim *s = nd->s;
	struct sim_block *state = &s->block[block];

	if (state->seen_epoch == s->degraded->source_epoch && state->seen != version)
		sim_fail(s, "I8", "node %u reads version %llu of block %u, after version %llu",
			 nd->nr + 1, (unsigned long long)version, block,
			 (unsigned long long)state->seen);
	state->seen = version;
	state->seen_epoch = s->degraded->source_epoch;
}

/* I23 */
void check_io_error(const struct sim_mirror *m)
{
	if (m->is_target || m->nd->s->degraded->forbids_errors)
		sim_fail(m->nd->s, "I23", "an application on node %u gets an I/O error",
			 m->nd->nr + 1);
}

/* I27 */
void check_copy_needed(const struct sim_mirror *m, uint32_t region)
{
	struct sim *s = m->nd->s;

	if (s->degraded->needless_copies >> region & 1)
		sim_fail(s, "I27", "node %u copies region %u, which was never written",
			 m->nd->nr + 1, region);
}

/* I14: plain LVM may read any copy. */
void check_logs_exported(struct sim *s)
{
	const uint8_t *first = s->log[leg_next(s->set.logs, 0)]->page[0];

	for_each_leg(leg, s->set.logs)
		if (memcmp(first, s->log[leg]->page[0], DISK_PAGE_BYTES) != 0)
			sim_fail(s, "I14", "the dm-log area of log %u differs from the first", leg);
}
