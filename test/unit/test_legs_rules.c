/* SPDX-License-Identifier: GPL-2.0-only */
/* The leg states that a mirror starts with after a change, and rules for three legs. */
#include "lib/format/admission.h"

#include <string.h>

#include "test/lib/tap.h"

static const struct leg_set two = { 2, 3, 3, { 10, 11 } }, three = { 3, 7, 7, { 10, 11, 12 } };
static const struct leg_set one_log = { 3, 3, 4, { 10, 11, 20 } };
static const struct leg_set last_two = { 2, 3, 3, { 11, 12 } };

static struct leg_states healthy(uint32_t all)
{
	return (struct leg_states){ .gen = 5, .live = all, .current = all, .committed = all };
}

static bool apply(const struct leg_set *set, struct leg_states *states, uint8_t op, uint16_t legs)
{
	return legs_apply(set, states, &(struct wire_leg_change){ .op = op, .legs = legs });
}

/* @set starts on logs that were written for @old. */
static enum leg_refusal choose(const struct leg_set *old, const struct leg_states *states,
			       const struct leg_set *set, struct legs_choice *choice)
{
	struct leg_record record = { .count = old->count, .states = *states };
	struct legs_survey survey = { 0 };

	memcpy(record.id, old->id, sizeof(record.id));
	for_each_leg(nr, set->logs & old->logs)
		legs_survey_add(&survey, set, nr, &record);
	return legs_admit(set, &survey, choice);
}

/* The current legs after such a start, or minus the refusal. */
static int start(const struct leg_set *old, const struct leg_states *states,
		 const struct leg_set *set, struct legs_log_facts facts)
{
	struct legs_choice choice;
	enum leg_refusal refusal = choose(old, states, set, &choice);

	facts.is_import = true;
	if (!refusal)
		refusal = legs_first_generation(set, &facts, &choice);
	CM_ASSERT(refusal || leg_states_ok(&choice.states, leg_set_all(set)));
	return refusal ? -(int)refusal : (int)choice.states.current;
}

static void test_changes(void)
{
	const struct legs_log_facts online = { .is_continuous = true }, offline = { 0 };
	const struct legs_log_facts clean = { .is_clean = true };
	struct leg_states states = healthy(3), none = { 0 };

	IS_INT(start(&two, &none, &two, online), 1, "a new log: only the first leg");
	IS_INT(start(&two, &none, &two, clean), 3, "a new log that is in sync: all");
	IS_INT(start(&two, &states, &two, online), 3, "an online extension keeps the redundancy");
	IS_INT(start(&two, &states, &three, online), 3, "so does a third leg");
	IS_INT(start(&two, &states, &two, offline), 1, "plain LVM may have written one leg");
	states = healthy(7);
	OK(apply(&three, &states, WIRE_LEG_FAIL, 3), "two of three legs fail");
	IS_INT(start(&three, &states, &last_two, clean), 2, "states follow the ids");
	IS_INT(start(&three, &states, &two, clean), -LEG_REFUSAL_STALE, "the current leg is gone");
}

static bool keeps_bitmap(const struct leg_set *old, struct leg_states states,
			 const struct leg_set *set)
{
	struct legs_choice choice;
	enum leg_refusal refusal = choose(old, &states, set, &choice);

	CM_ASSERT(!refusal);
	return legs_keep_bitmap(set, &choice);
}

static void test_bitmap(void)
{
	struct leg_states states = healthy(6), none = { 0 };

	OK(keeps_bitmap(&three, states, &last_two), "removing a failed leg keeps the bitmap");
	OK(!keeps_bitmap(&three, none, &last_two), "but not without a record");
	OK(!keeps_bitmap(&two, healthy(2), &last_two), "or if the leg is replaced");
	states.current = 2;
	OK(!keeps_bitmap(&three, states, &last_two), "or if another one is not current");
	states = healthy(7);
	OK(apply(&three, &states, WIRE_LEG_FAIL, 1) && !keeps_bitmap(&three, states, &last_two),
	   "or if the failure is not committed");
	OK(!keeps_bitmap(&last_two, healthy(3), &last_two), "or after an interrupted import");
}

static void test_three_legs(void)
{
	struct leg_states states = healthy(7);

	OK(!apply(&three, &states, WIRE_LEG_FAIL, 7), "a node without any path fails no leg");
	OK(apply(&three, &states, WIRE_LEG_FAIL, 6) && apply(&three, &states, WIRE_LEG_RETURN, 2) &&
	   !states.untracked, "a return alone keeps what the other leg has missed");
	OK(!apply(&three, &states, WIRE_LEG_PROMOTE, 2), "a joining leg does not become current");
	OK(apply(&three, &states, WIRE_LEG_REBUILD, 2) && states.untracked == 4,
	   "a rebuild costs the other leg a full copy");
	OK(!apply(&three, &states, WIRE_LEG_FAIL, 1), "the source of a rebuild does not fail");
}

static void test_one_log(void)
{
	struct leg_states states = healthy(7);

	OK(!apply(&one_log, &states, WIRE_LEG_OFFLINE, 6), "the only log does not go offline");
	OK(apply(&one_log, &states, WIRE_LEG_FAIL, 6) && states.live == 5,
	   "of a leg and the only log, the leg fails");
}

static void test_temporary_leg(void)
{
	const struct leg_set moving = { 3, 7, 3, { 10, 11, LEG_ID_TEMPORARY } };
	struct legs_log_facts facts = { .is_clean = true, .was_kept_active = true };
	struct leg_states states = healthy(3), none = { 0 };
	struct legs_choice choice = { .states = healthy(7) };

	IS_INT(start(&two, &states, &moving, facts), 3, "a clean log does not make it current");
	IS_INT(start(&two, &none, &moving, facts), 3, "nor does a log without a record");
	choice.states.current = 3;
	OK(!apply(&moving, &choice.states, WIRE_LEG_PROMOTE, 4), "nor a completed copy");
	OK(!legs_first_generation(&moving, &facts, &choice) && !choice.states.untracked,
	   "its copy continues after an online change");
	facts.was_kept_active = false;
	OK(!legs_first_generation(&moving, &facts, &choice) && choice.states.untracked == 4 &&
	   choice.states.joining == 4, "and starts again after a deactivation");
	IS_INT(legs_admit(&moving, &(struct legs_survey){ .force = 4 }, &choice),
	       LEG_REFUSAL_STALE, "it cannot be forced");
}

int main(void)
{
	test_changes();
	test_bitmap();
	test_three_legs();
	test_one_log();
	test_temporary_leg();
	return tap_done();
}
