/* SPDX-License-Identifier: GPL-2.0-only */
/* admission.c - see admission.h. */
#include "lib/format/admission.h"

/* More than a missing copy can be ahead of the visible ones without a witness knowing. */
#define UNSEEN_GENS 1000u
/* More than the history that an administrator gives up can have, even after years of ticks. */
#define DISCARDED_GENS (1u << 26)

/* Another node may hold the text of a version of which this witness has only heard. */
static bool keeps_layout(const struct metadata_evidence *visible, uint64_t content,
			 const struct metadata_evidence *seen, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		if (seen[i].content == content && seen[i].layout == visible->layout)
			return true;
	return content == visible->content;
}

uint32_t admission_superseded_by(const struct metadata_evidence *visible,
				 const struct metadata_evidence *seen, uint32_t count)
{
	uint64_t newest = visible->seqno;

	for (uint32_t i = 0; i < count; i++)
		if (newest < seen[i].seqno)
			newest = seen[i].seqno;
	for (uint32_t i = 0; i < count; i++)
		if (seen[i].seqno == newest && !keeps_layout(visible, seen[i].content, seen, count))
			return i;
	return count;
}

/*
 * A record cannot state that it has reached the other copies. Its second place shows that, because
 * it is written only when all live copies have the first.
 */
static void confirm(struct legs_survey *survey, uint32_t nr)
{
	if (survey->record[nr].gen == survey->second_gen[nr])
		legs_recorded(&survey->record[nr]);
}

void legs_survey_add(struct legs_survey *survey, const struct leg_set *set, uint32_t nr,
		     const struct leg_record *record)
{
	survey->known[nr] = leg_record_map(record, set, &survey->record[nr]);
	survey->repaired &= ~leg_bit(nr);
	if (__builtin_popcount(survey->known[nr]) < (int)record->count &&
	    __builtin_popcount(legs_written(&survey->record[nr])) ==
		    __builtin_popcount(legs_written(&record->states)))
		survey->repaired |= leg_bit(nr);
	confirm(survey, nr);
}

void legs_survey_add_place(struct legs_survey *survey, const struct leg_set *set, uint32_t nr,
			   uint32_t place, const struct leg_record *record)
{
	if (place)
		survey->second_gen[nr] = record->states.gen;
	/* The first place is never the older one. */
	if (place && survey->record[nr].gen)
		confirm(survey, nr);
	else
		legs_survey_add(survey, set, nr, record);
}

/* The visible copies with a record of these legs. */
static uint32_t with_record(const struct leg_set *set, const struct legs_survey *survey)
{
	uint32_t legs = 0;

	for_each_leg(nr, set->logs & ~survey->missing)
		if (survey->record[nr].gen && (survey->known[nr] & set->images))
			legs |= leg_bit(nr);
	return legs;
}

static uint32_t left_behind(const struct legs_survey *survey, uint32_t copies)
{
	uint32_t legs = 0, complete = 0;

	/* The record on a joining copy may be that of a return which no other copy has seen. */
	for_each_leg(nr, copies)
		complete |= leg_bit(nr) & ~survey->record[nr].joining;
	for_each_leg(nr, copies)
		for_each_leg(other, complete & ~leg_bit(nr))
			if (legs_ran_without(&survey->record[nr], other, &survey->record[other],
					     leg_bit(nr)))
				legs |= leg_bit(nr) & survey->known[other];
	return legs;
}

/* Without a record, all legs count as current until the dm-log bitmap has been read. */
static void take_newest(const struct leg_set *set, const struct legs_survey *survey,
			uint32_t copies, struct legs_choice *choice)
{
	uint32_t all = leg_set_all(set), best = leg_next(copies, 0);
	struct leg_states *states = &choice->states;

	*choice = (struct legs_choice){ .lost = (survey->missing | survey->unwritable) & all };
	if (!copies) {
		states->live = states->current = states->committed = all;
		states->current &= ~leg_set_temporary(set);
		return;
	}
	for_each_leg(nr, copies)
		if (survey->record[nr].gen > survey->record[best].gen)
			best = nr;
	*states = survey->record[best];
	choice->is_repaired = survey->repaired & leg_bit(best);
	choice->added = all & ~survey->known[best];
	states->live |= choice->added;
	states->joining |= choice->added & ~leg_bit(best);
}

/*
 * A witness above this generation overrules the record about leg @nr. An unseen copy may have gone
 * on from its own last record, so with numbers that are not above those of an uncommitted record.
 * If it is not known to have had a record, it may have used any number.
 */
static uint64_t undisputed_gen(const struct leg_states *states, uint32_t nr, uint32_t unseen)
{
	uint64_t gen = states->gen;

	if (states->current & leg_bit(nr))
		for_each_leg(copy, unseen & legs_written(states) & ~states->joining)
			if (states->min_gen[copy] < gen)
				gen = states->min_gen[copy];
	return gen;
}

/*
 * If all copies agree, they were restored together, as an administrator does on purpose. A copy
 * without a record may have had it erased by a change; its header tells.
 */
static void restores_witness(const struct leg_set *set, const struct legs_survey *survey,
			     uint32_t copies, struct legs_choice *choice)
{
	uint32_t visible = set->logs & choice->states.live & ~survey->missing;

	if (visible == set->logs && !choice->restored)
		return;
	for_each_leg(nr, visible) {
		if (survey->witnesses.min_gen[nr] <= survey->record[nr].gen)
			continue;
		if (copies)
			choice->restored |= leg_bit(nr);
		else
			choice->must_be_used = true;
	}
}

/* A mark has no generation, and is removed only some time after its leg has caught up. */
static bool is_mark_outdated(const struct legs_survey *survey, const struct leg_states *states,
			     uint32_t nr, uint32_t unseen)
{
	for_each_leg(copy, unseen & legs_written(states))
		if (!survey->witnesses.is_complete || survey->witnesses.is_blank ||
		    states->since_s[nr] <= states->since_s[copy])
			return false;
	return true;
}

/* The legs whose failure a node has witnessed just before a crash that prevented its commit. */
static uint32_t failed_uncommitted(const struct legs_survey *survey,
				   const struct leg_states *states)
{
	/* A TICK may have been overtaken by the failures of all legs but one. */
	uint64_t last_gen = states->gen + (uint32_t)__builtin_popcount(states->current);
	uint32_t legs = 0;

	for_each_leg(nr, states->current)
		if (survey->witnesses.stale_gen[nr] > states->gen &&
		    survey->witnesses.stale_gen[nr] <= last_gen)
			legs |= leg_bit(nr);
	return legs;
}

static void marks_weigh(const struct leg_set *set, const struct legs_survey *survey,
			uint32_t unseen, struct legs_choice *choice)
{
	const struct leg_states *states = &choice->states;
	uint32_t disputed = survey->marked & states->current;

	if (!states->gen)
		choice->doubted = survey->marked & set->images;
	for_each_leg(nr, disputed)
		if (states->gen && !is_mark_outdated(survey, states, nr, unseen))
			choice->lost |= leg_bit(nr);
	/* Such a leg also gets its mark while the mirror is inactive, so after any promotion. */
	if (states->gen && (states->current & set->images & ~disputed))
		choice->lost |= disputed & survey->unvouched;
	/* It may have been restored unknown to its record, so it returns as a failed leg. */
	if (states->gen && legs_can_lose(set, states, choice->lost | disputed))
		choice->lost |= disputed;
	/* It may have lost its cache, so it must not be the source for the dirty regions. */
	disputed = failed_uncommitted(survey, states);
	if (states->gen && legs_can_lose(set, states, choice->lost | disputed))
		choice->lost |= disputed;
}

/* When these legs return, no record on them can show that they have newer data. */
static uint32_t missing_unrecorded(const struct leg_set *set, const struct legs_survey *survey)
{
	return survey->missing & set->images & ~set->logs & ~leg_set_temporary(set);
}

/* The mirror may have continued on a copy that is out of sight, or has been restored since. */
static enum leg_refusal witnesses_require(const struct legs_survey *survey,
					  struct legs_choice *choice)
{
	if (survey->waives_witnesses)
		return LEG_REFUSAL_NONE;
	choice->must_be_unused = survey->witnesses.is_blank;
	if (!survey->witnesses.is_complete || (choice->must_be_unused && choice->states.gen))
		return LEG_REFUSAL_NO_WITNESS;
	return LEG_REFUSAL_NONE;
}

static enum leg_refusal choose_safely(const struct leg_set *set, const struct legs_survey *survey,
				      struct legs_choice *choice)
{
	uint32_t copies = with_record(set, survey), valid = copies & ~left_behind(survey, copies);
	const struct leg_states *states = &choice->states;
	uint32_t unseen = set->logs & survey->missing, erased;

	take_newest(set, survey, valid, choice);
	if (!(set->logs & ~survey->missing))
		return LEG_REFUSAL_NO_LOG;
	if (copies && !valid)
		return LEG_REFUSAL_DIVERGED;
	for_each_leg(nr, set->logs & states->live & ~survey->missing)
		if (legs_is_restored(states, nr, &survey->record[nr]))
			choice->restored |= leg_bit(nr);
	restores_witness(set, survey, copies, choice);
	choice->lost |= choice->restored;
	/* A restore may have erased later records, but no mirror goes on with a joining copy. */
	erased = choice->restored & ~states->joining;
	unseen |= erased & ~copies;
	if (unseen || erased)
		for_each_leg(nr, states->live)
			if (survey->witnesses.stale_gen[nr] > undisputed_gen(states, nr, unseen))
				choice->lost |= leg_bit(nr);
	marks_weigh(set, survey, unseen, choice);
	if (!(set->images & states->live & ~states->joining & ~choice->lost & ~choice->doubted))
		return LEG_REFUSAL_STALE;
	/* Without a record, nothing shows that another leg has ever received the data. */
	if (choice->doubted & leg_bit(0))
		return LEG_REFUSAL_DIVERGED;
	if (!(legs_complete_logs(set, states) & ~choice->lost))
		return LEG_REFUSAL_NO_LOG;
	if (!(legs_written(states) & (unseen | erased)))
		return LEG_REFUSAL_NONE;
	if (survey->waives_witnesses &&
	    (!survey->witnesses.is_complete || survey->witnesses.is_blank))
		choice->diverged = missing_unrecorded(set, survey);
	return witnesses_require(survey, choice);
}

/*
 * Whether leg @nr was stale after generation @gen, and may still be. Only the clock orders the
 * generations of a core log's runs, so a witness of another stale leg must be far ahead to count.
 */
static bool was_stale_last(const struct leg_witnesses *witnesses, uint32_t nr, uint64_t gen)
{
	for (uint32_t other = 0; other < LEGS_MAX; other++)
		if (witnesses->stale_gen[other] > witnesses->stale_gen[nr] + UNSEEN_GENS)
			return false;
	return witnesses->stale_gen[nr] > gen;
}

/*
 * A core log drops no leg before it is marked as stale. So an unmarked leg that was once current
 * holds every acknowledged write, and the first unmarked leg is always such a one.
 */
static enum leg_refusal choose_by_marks(const struct leg_set *set, const struct legs_survey *survey,
					struct legs_choice *choice)
{
	bool knows_past = survey->record[0].current & ~survey->marked;
	struct leg_states *states = &choice->states;
	uint32_t unseen;

	take_newest(set, survey, knows_past ? leg_bit(0) : 0, choice);
	unseen = survey->missing & leg_set_real(set) & states->live;
	states->committed = set->images;
	states->current &= ~survey->marked;
	states->offline = states->diverged;
	choice->offline = survey->offline;
	choice->lost |= survey->marked;
	/* A leg before the source needs a mark, or the next start would take it as current. */
	choice->lost |= set->images & (leg_bit(leg_next(states->current, 0)) - 1);
	/* The marks may be old, because only the missing leg's disk has the newest metadata. */
	if (unseen)
		for_each_leg(nr, states->current)
			if (was_stale_last(&survey->witnesses, nr, states->gen))
				choice->lost |= leg_bit(nr);
	choice->restored = choice->lost | (set->images & ~states->live);
	if (!(states->current & ~choice->lost))
		return LEG_REFUSAL_STALE;
	if (!unseen || survey->witnesses.is_complete)
		return LEG_REFUSAL_NONE;
	choice->diverged = missing_unrecorded(set, survey);
	return survey->waives_witnesses ? LEG_REFUSAL_NONE : LEG_REFUSAL_NO_WITNESS;
}

/* Only the forced leg and one log copy stay. The others return as after any failure. */
static enum leg_refusal choose_forced(const struct leg_set *set, const struct legs_survey *survey,
				      struct legs_choice *choice)
{
	uint32_t usable = leg_set_all(set) & ~survey->missing & ~survey->unwritable;
	uint32_t force = survey->force, spare = usable & ~set->images, kept = force;
	struct leg_states *states = &choice->states;

	if (!(force & usable & set->images & ~leg_set_temporary(set)))
		return LEG_REFUSAL_STALE;
	if (!(force & set->logs))
		kept |= spare & leg_bit(leg_next(spare, 0));
	if (set->logs && !(kept & set->logs))
		return LEG_REFUSAL_NO_LOG;
	take_newest(set, survey, kept & with_record(set, survey), choice);
	choice->is_forced = true;
	choice->diverged = missing_unrecorded(set, survey);
	choice->lost = leg_set_all(set) & ~kept;
	for_each_leg(nr, choice->lost & with_record(set, survey))
		if (survey->record[nr].gen > states->gen ||
		    legs_ran_without(states, nr, &survey->record[nr], force))
			choice->overruled |= leg_bit(nr);
	choice->restored = states->gen && !(kept & ~states->current) ? choice->overruled
								     : choice->lost;
	states->live |= kept;
	states->current |= kept;
	states->joining &= ~kept;
	states->returned &= ~kept;
	states->untracked &= ~kept;
	states->offline &= ~kept;
	states->diverged &= ~kept;
	return LEG_REFUSAL_NONE;
}

static enum leg_refusal admit_start(const struct leg_set *set, const struct legs_survey *survey,
				    struct legs_choice *choice)
{
	enum leg_refusal refusal = set->logs ? choose_safely(set, survey, choice) :
					       choose_by_marks(set, survey, choice);

	if (survey->force)
		refusal = choose_forced(set, survey, choice);
	for (uint32_t nr = 0; nr < set->count; nr++) {
		if (choice->used_gen < survey->record[nr].gen)
			choice->used_gen = survey->record[nr].gen;
		if (choice->used_gen < survey->witnesses.stale_gen[nr])
			choice->used_gen = survey->witnesses.stale_gen[nr];
		if (choice->used_gen < survey->witnesses.min_gen[nr])
			choice->used_gen = survey->witnesses.min_gen[nr];
	}
	/* No later start could follow a core log that has skipped ahead of the clock. */
	if (!set->logs)
		return refusal;
	/* All copies went back, and other nodes may have run for longer than this witness. */
	if (!choice->lost && choice->states.gen && choice->used_gen > choice->states.gen)
		choice->used_gen += UNSEEN_GENS;
	if (choice->lost)
		choice->unknown_gens += UNSEEN_GENS;
	if ((survey->force || survey->waives_witnesses) && !survey->witnesses.is_complete)
		choice->unknown_gens += DISCARDED_GENS;
	choice->used_gen += choice->unknown_gens;
	return refusal;
}

/* The members' states are newer than any mark or witness. */
static enum leg_refusal admit_running(const struct leg_set *set, const struct legs_survey *survey,
				      struct legs_choice *choice)
{
	const struct leg_states *states = survey->running;

	*choice = (struct legs_choice){ .states = *states, .lost = survey->missing };
	for_each_leg(nr, survey->returning) {
		const struct leg_states *own = &survey->record[nr];
		bool ran_alone = legs_ran_without(states, nr, own, states->current & set->images);

		if (ran_alone && !(own->joining & leg_bit(nr)))
			choice->diverged |= leg_bit(nr);
		else if (ran_alone || legs_is_restored(states, nr, own))
			choice->restored |= leg_bit(nr);
	}
	return legs_can_lose(set, states, choice->lost) ? LEG_REFUSAL_NONE : LEG_REFUSAL_STALE;
}

enum leg_refusal legs_admit(const struct leg_set *set, const struct legs_survey *survey,
			    struct legs_choice *choice)
{
	return (survey->running ? admit_running : admit_start)(set, survey, choice);
}

/*
 * A removed leg that was still written may have held a newer record. The others must be current,
 * because a new leg enters the record before the bitmap is rewritten.
 */
bool legs_keep_bitmap(const struct leg_set *set, const struct legs_choice *choice)
{
	return choice->is_repaired && !choice->is_forced &&
	       !(set->images & (~choice->states.current | choice->restored));
}

/* LVM's metadata keeps plain LVM from a mirror with a failed leg. */
static bool may_have_run_plain(const struct leg_set *set, const struct legs_log_facts *facts,
			       const struct leg_states *states)
{
	uint32_t failed = set->images & ~states->live & ~leg_set_temporary(set);

	if (facts->are_all_written)
		return false;
	return !states->gen || (!facts->is_continuous && !failed);
}

static void learn_from_log(const struct leg_set *set, const struct legs_log_facts *facts,
			   struct legs_choice *choice)
{
	struct leg_states *states = &choice->states;
	uint32_t temporary = leg_set_temporary(set), doubted = choice->doubted & states->current;

	if (facts->is_import)
		states->joining &= ~choice->added;
	else
		states->untracked |= states->joining & choice->added & set->images;
	if (!facts->was_kept_active) {	/* plain LVM does not write to that leg */
		states->joining |= temporary & states->live;
		states->untracked |= temporary;
	}
	if (facts->is_clean) {
		states->current |= legs_rebuilding(states) & ~temporary;
		states->returned &= ~states->current;
	} else if (!choice->is_forced && may_have_run_plain(set, facts, states)) {
		states->current &= ~set->images | leg_bit(leg_next(states->current, 0));
	}
	states->joining |= doubted;
	states->untracked |= doubted;
	states->current &= ~doubted;
}

enum leg_refusal legs_first_generation(const struct leg_set *set,
				       const struct legs_log_facts *facts,
				       struct legs_choice *choice)
{
	struct wire_leg_change change = { .op = WIRE_LEG_FAIL, .legs = (uint16_t)choice->lost,
					  .time_s = facts->time_s };
	struct leg_states *states = &choice->states;
	uint32_t lost = choice->lost & states->live;

	if (facts->had_record && !states->gen && !choice->is_forced)
		return LEG_REFUSAL_DIVERGED;
	if (choice->must_be_unused && !facts->is_sealed_new)
		return LEG_REFUSAL_NO_WITNESS;
	if (choice->must_be_used && facts->is_sealed_new && !facts->was_kept_active)
		return LEG_REFUSAL_STALE;
	learn_from_log(set, facts, choice);
	if (!legs_can_lose(set, states, choice->lost))
		return LEG_REFUSAL_STALE;
	legs_date(states, states->gen ? choice->added : states->live, facts->time_s);
	if (!lost)
		change.op = WIRE_LEG_TICK;
	(void)legs_apply(set, states, &change);
	/* Only the clock outranks an earlier log or an undone history that no witness has shown. */
	if (choice->used_gen < facts->time_s + choice->unknown_gens)
		choice->used_gen = facts->time_s + choice->unknown_gens;
	if (states->gen <= choice->used_gen)
		states->gen = choice->used_gen + 1;
	states->untracked |= (choice->restored | choice->diverged) & set->images;
	states->offline |= choice->offline | choice->diverged;
	states->diverged |= choice->diverged;
	for_each_leg(nr, choice->overruled)
		states->left_gen[nr] = UINT64_MAX;
	return LEG_REFUSAL_NONE;
}
