/* SPDX-License-Identifier: GPL-2.0-only */
/* The admission rule, with each kind of evidence for and against a start. */
#include "lib/format/admission.h"

#include "test/lib/tap.h"

#define STALE		(-LEG_REFUSAL_STALE)
#define NO_WITNESS	(-LEG_REFUSAL_NO_WITNESS)
#define DIVERGED	(-LEG_REFUSAL_DIVERGED)
#define HEARD		.witnesses.is_complete = true
#define BLANK		HEARD, .witnesses.is_blank = true

static const struct leg_set two = { 2, 3, 3, { 10, 11 } };

enum log { NEW, RENEWED, PLAIN, HEALTHY, PROMOTED, DEGRADED };

static const struct {
	const char *name;
	enum log log;
	int expected;	/* the current legs, or minus the refusal */
	struct legs_survey survey;
} starts[] = {
	{ "a log that has never run starts on the first leg", NEW, 1, { .missing = 2, BLANK } },
	{ "and on the second", NEW, 2, { .missing = 1, BLANK } },
	{ "but not while a node is down", NEW, NO_WITNESS, { .missing = 2 } },
	{ "plain LVM has no witnesses", PLAIN, NO_WITNESS, { .missing = 2, BLANK } },
	{ "nor has another cluster", HEALTHY, NO_WITNESS, { .missing = 2, BLANK } },
	{ "unless they are waived", HEALTHY, 1, { .missing = 2, BLANK, .waives_witnesses = true } },

	{ "a copy is as new as the witnesses saw it", HEALTHY, 1,
	  { .missing = 2, HEARD, .witnesses.min_gen = { 5, 5 } } },
	{ "it is one generation older", HEALTHY, STALE,
	  { .missing = 2, HEARD, .witnesses.min_gen = { 6, 6 } } },
	{ "it is restored to before its first use", NEW, STALE,
	  { .missing = 2, HEARD, .witnesses.min_gen = { 6, 6 } } },
	{ "an online change has erased its record", RENEWED, 1,
	  { .missing = 2, HEARD, .witnesses.min_gen = { 6, 6 } } },
	{ "the only current leg is restored", DEGRADED, STALE, { .witnesses.min_gen = { 6, 4 } } },
	{ "all arrays are restored together", HEALTHY, 3, { .witnesses.min_gen = { 6, 6 } } },

	{ "a mark overrules a lone record", HEALTHY, STALE, { .missing = 2, .marked = 1, HEARD } },
	{ "with all records, its leg starts as failed", HEALTHY, 2, { .marked = 1 } },
	{ "but not the only current leg", DEGRADED, 1, { .missing = 2, .marked = 1 } },
	{ "nor a witnessed promotion", PROMOTED, 1, { .missing = 2, .marked = 1, HEARD } },
	{ "unless the record does not vouch for all of that leg", PROMOTED, STALE,
	  { .missing = 2, .marked = 1, .unvouched = 1, HEARD } },
	{ "which may still be the only current one", DEGRADED, 1,
	  { .missing = 2, .marked = 1, .unvouched = 1 } },
	{ "a waiver is no witness", PROMOTED, STALE,
	  { .missing = 2, .marked = 1, .waives_witnesses = true } },
	{ "without records, a mark overrules a clean bitmap", PLAIN, 1, { .marked = 2 } },
	{ "a marked first leg is no source", PLAIN, DIVERGED, { .marked = 1 } },
	{ "the administrator names one", PLAIN, 2, { .marked = 1, .force = 2 } },
	{ "an old seal lies beside a marked leg", NEW, STALE,
	  { .missing = 1, .marked = 2, BLANK } },
};

static int start(enum log log, struct legs_survey survey)
{
	const uint32_t legs = log == DEGRADED ? 1 : 3;
	const struct leg_record record = {
		.count = 2, .id = { 10, 11 },
		.states = { .gen = 5, .live = legs, .current = legs, .committed = legs,
			    .min_gen = { 5, 5 }, .since_s = { log == PROMOTED ? 200 : 100, 100 } },
	};
	const struct legs_log_facts facts = {
		.is_import = true, .is_clean = log >= PLAIN, .is_sealed_new = log < PLAIN,
		.are_all_written = log < PLAIN, .was_kept_active = log == RENEWED,
	};
	struct legs_choice choice;
	enum leg_refusal refusal;

	for_each_leg(nr, log >= HEALTHY ? legs & ~survey.missing : 0)
		legs_survey_add(&survey, &two, nr, &record);
	refusal = legs_admit(&two, &survey, &choice);
	if (!refusal)
		refusal = legs_first_generation(&two, &facts, &choice);
	CM_ASSERT(refusal || leg_states_ok(&choice.states, 3));
	return refusal ? -(int)refusal : (int)choice.states.current;
}

static void test_mark_beside_dirty_header(void)
{
	const struct legs_log_facts facts = { .is_import = true };
	struct legs_choice choice;

	OK(!legs_admit(&two, &(struct legs_survey){ .marked = 2 }, &choice) &&
	   !legs_first_generation(&two, &facts, &choice) && choice.states.untracked == 2 &&
	   leg_states_ok(&choice.states, 3),
	   "without records, a marked leg gets a full copy also beside a dirty bitmap");
}

/* The first leg failed in generation 6. Then the second was restored to generation 3. */
static void test_restored_successor(void)
{
	struct leg_record record = { 2, { 10, 11 }, { .live = 3, .current = 3, .committed = 3 } };
	struct legs_survey survey = { 0 };
	struct legs_choice choice;

	for_each_leg(nr, two.logs) {
		record.states.gen = nr ? 3 : 5;
		legs_recorded(&record.states);
		legs_survey_add(&survey, &two, nr, &record);
	}
	IS_INT(legs_admit(&two, &survey, &choice), LEG_REFUSAL_NO_WITNESS,
	       "a restored copy may have lost the record of a failure");
	survey.force = 1;
	OK(!legs_admit(&two, &survey, &choice) && choice.used_gen > 365 * 24 * 3600ULL,
	   "a forced start outranks a year of ticks on an absent node");
	survey.force = 0;
	survey.witnesses = (struct leg_witnesses){ .is_complete = true, .stale_gen = { 6 } };
	IS_INT(legs_admit(&two, &survey, &choice), LEG_REFUSAL_STALE, "the witnesses know");
}

/* The record of the first leg's return has reached only the second copy. */
static void test_restored_joiner(void)
{
	const struct leg_record record = {
		2, { 10, 11 }, { .gen = 7, .live = 3, .current = 2, .joining = 1, .committed = 3,
				 .untracked = 1, .min_gen = { 5, 6 } } };
	struct legs_survey survey = { .witnesses.stale_gen = { 0, 1003 } };
	struct legs_choice choice;

	legs_survey_add(&survey, &two, 1, &record);
	OK(!legs_admit(&two, &survey, &choice) && choice.lost == 1,
	   "a restored copy that was joining needs no witness, and no abandoned start counts");
}

/* The diverged legs after a start. Each site has its log copy on a LUN of its own. */
static uint32_t diverged_after(struct legs_survey survey)
{
	static const struct leg_set apart = { 4, 3, 12, { 10, 11, 20, 21 } };
	const struct leg_record record = {
		4, { 10, 11, 20, 21 }, { .gen = 7, .live = 15, .current = 15, .committed = 15 } };
	struct legs_choice choice;

	legs_survey_add(&survey, &apart, 2, &record);
	CM_ASSERT(!legs_admit(&apart, &survey, &choice));
	CM_ASSERT(!legs_first_generation(&apart, &(struct legs_log_facts){ 0 }, &choice));
	CM_ASSERT(leg_states_ok(&choice.states, 15));
	return choice.states.diverged;
}

static void test_legs_without_record(void)
{
	IS_INT(diverged_after((struct legs_survey){ .missing = 10, .force = 1 }), 2,
	       "after a forced start, a leg without a record is not overwritten");
	IS_INT(diverged_after((struct legs_survey){ .missing = 8, .force = 1 }), 0,
	       "unless the administrator has seen it");
	IS_INT(diverged_after((struct legs_survey){ .missing = 10, .waives_witnesses = true }), 2,
	       "nor after a waiver");
	IS_INT(diverged_after((struct legs_survey){ .missing = 10, .waives_witnesses = true,
						    HEARD }), 0, "unless that was needless");
}

static const struct {
	const char *name;
	uint32_t expected;	/* the objecting witness; 2 = none */
	struct metadata_evidence seen[2];
} versions[] = {
	{ "no node has a record", 2, { { 0 } } },
	{ "an older version", 2, { { 4, 9, 0 } } },
	{ "only marks were added", 2, { { 7, 1, 0 } } },
	{ "the LV has changed", 1, { { 5, 1, 0 }, { 6, 2, 8 } } },
	{ "it is gone, or no node has the text", 0, { { 6, 2, 0 } } },
	{ "a fork with the same number", 0, { { 5, 2, 8 } } },
	{ "another LV has changed", 2, { { 6, 2, 0 }, { 6, 2, 7 } } },
	{ "and this one later", 1, { { 6, 2, 7 }, { 7, 3, 0 } } },
	{ "a node has missed the last version", 2, { { 6, 2, 0 }, { 7, 3, 7 } } },
};

/* A mark on a leg that became current after the unseen one's last change counts as outdated. */
static void test_clocks(void)
{
	const struct leg_set set = { .count = 2, .images = 3, .logs = 3 };
	struct leg_states states = { .gen = 5, .live = 3, .current = 3, .committed = 3,
				     .since_s = { 900, 100 } };

	OK(legs_apply(&set, &states,
		      &(struct wire_leg_change){ .op = WIRE_LEG_FAIL, .legs = 2, .time_s = 200 }) &&
	   states.since_s[0] <= states.since_s[1],
	   "a change by a clock that was ahead does not look later than the next one");
}

#define NOW_S 50000u
#define KEPT(live_legs, current_legs) \
	.record[0] = { .gen = 7, .live = (live_legs), .current = (current_legs) }, .known[0] = 3

static const struct {
	const char *name;
	struct legs_survey survey;
	int current;	/* or minus the refusal */
	uint32_t live;
} core_starts[] = {
	{ "trusts only its first leg", { .marked = 0 }, 1, 3 },
	{ "or the first without a mark", { .marked = 1 }, 2, 2 },
	{ "which must be visible", { .missing = 1, HEARD }, STALE, 0 },
	{ "needs the witnesses without another leg", { .missing = 2 }, NO_WITNESS, 0 },
	{ "even if that is marked", { .missing = 2, .marked = 2 }, NO_WITNESS, 0 },
	{ "starts once they have answered", { .missing = 2, HEARD }, 1, 1 },
	{ "unless one has seen its source stale",
	  { .missing = 2, HEARD, .witnesses.stale_gen = { 100 } }, STALE, 0 },
	{ "which a run that was ahead of the clock does not undo",
	  { .missing = 2, HEARD, .witnesses.stale_gen = { 100, 1100 } }, STALE, 0 },
	{ "but a much later one does",
	  { .missing = 2, HEARD, .witnesses.stale_gen = { 100, 1101 } }, 1, 1 },
	{ "is forced", { .missing = 1, .force = 2 }, 2, 2 },
	{ "that was kept active keeps its current legs", { KEPT(3, 3) }, 3, 3 },
	{ "but no marked one", { KEPT(3, 3), .marked = 1 }, 2, 2 },
	{ "and none that could become the next source", { KEPT(3, 2) }, 2, 2 },
	{ "needs the witnesses for a new loss", { KEPT(3, 3), .missing = 1 }, NO_WITNESS, 0 },
	{ "but not for an old one", { KEPT(2, 2), .missing = 1, .marked = 1 }, 2, 2 },
	{ "ignores witnesses that are older than its own",
	  { KEPT(3, 3), .missing = 1, HEARD, .witnesses.stale_gen = { 0, 7 } }, 2, 2 },
	{ "but no newer ones",
	  { KEPT(3, 3), .missing = 1, HEARD, .witnesses.stale_gen = { 0, 8 } }, STALE, 0 },
};

static void test_core_starts(void)
{
	const struct legs_log_facts facts = { .is_import = true, .is_continuous = true,
					      .was_kept_active = true, .time_s = NOW_S };
	const struct leg_set set = { 2, 3, 0, { 10, 11 } };

	for (size_t i = 0; i < CM_ARRAY_COUNT(core_starts); i++) {
		struct legs_choice choice;
		const struct leg_states *states = &choice.states;
		enum leg_refusal refusal = legs_admit(&set, &core_starts[i].survey, &choice) ?:
					   legs_first_generation(&set, &facts, &choice);

		IS_INT(refusal ? -(int)refusal : (int)states->current, core_starts[i].current,
		       "a core log %s", core_starts[i].name);
		if (!refusal)
			OK(states->live == core_starts[i].live && states->gen == NOW_S + 1 &&
			   states->untracked == (set.images & ~states->live),
			   "failed legs need a full copy, and the generation is the clock's");
	}
}

int main(void)
{
	test_clocks();
	test_core_starts();
	const struct metadata_evidence visible = { .seqno = 5, .content = 1, .layout = 7 };

	for (size_t i = 0; i < CM_ARRAY_COUNT(starts); i++)
		IS_INT(start(starts[i].log, starts[i].survey), starts[i].expected, "%s",
		       starts[i].name);
	for (size_t i = 0; i < CM_ARRAY_COUNT(versions); i++)
		IS_INT(admission_superseded_by(&visible, versions[i].seen, 2), versions[i].expected,
		       "%s", versions[i].name);
	test_mark_beside_dirty_header();
	test_restored_successor();
	test_restored_joiner();
	test_legs_without_record();
	return tap_done();
}
