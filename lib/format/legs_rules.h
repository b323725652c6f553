/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_rules.h - how leg states change, and which ones a mirror starts with. These functions
 * depend on their arguments alone; doc/internals/degraded.md gives the reasons.
 */
#ifndef CM_FORMAT_LEGS_RULES_H
#define CM_FORMAT_LEGS_RULES_H

#include "lib/format/legs.h"
#include "lib/format/wire.h"

/* The log copies that hold every completed log write. */
static inline uint32_t legs_complete_logs(const struct leg_set *set,
					  const struct leg_states *states)
{
	return set->logs & states->live & ~states->joining;
}

static inline uint32_t legs_rebuilding(const struct leg_states *states)
{
	return states->live & ~states->current & ~states->joining;
}

/* Would a current data leg and a complete log copy remain without @legs? */
bool legs_can_lose(const struct leg_set *set, const struct leg_states *states, uint32_t legs);
/* The legs that a FAIL of @legs would drop. */
uint32_t legs_failing(const struct leg_set *set, const struct leg_states *states, uint32_t legs);
/* Returns whether @change had an effect, and so began a generation. */
bool legs_apply(const struct leg_set *set, struct leg_states *states,
		const struct wire_leg_change *change);
/* The record of this generation is on every live log copy. */
void legs_recorded(struct leg_states *states);
/* Only one leg has the data yet, which dm-mirror can express by itself. */
bool legs_is_first_copy(const struct leg_set *set, const struct leg_states *states);
struct leg_layout legs_layout(const struct leg_set *set, const struct leg_states *states);

/* In these two, @own is the record on the log copy of leg @nr, renumbered; gen 0 = none. */
/* Has that leg gone on without all of @legs, unknown to @states? */
bool legs_ran_without(const struct leg_states *states, uint32_t nr, const struct leg_states *own,
		      uint32_t legs);
/* Is it older than when the mirror last wrote to it? */
bool legs_is_restored(const struct leg_states *states, uint32_t nr, const struct leg_states *own);

/* What the first member knows of the legs. */
struct legs_survey {
	struct leg_states record[LEGS_MAX];	/* on each log copy, renumbered; gen 0 = none */
	uint64_t second_gen[LEGS_MAX];		/* in the second place of that copy */
	uint32_t known[LEGS_MAX];		/* the legs that this record names */
	uint32_t repaired;			/* its record has further legs, all failed */
	uint32_t missing;			/* not visible, or its record is unreadable */
	uint32_t unwritable;
	uint32_t force;
	struct leg_witnesses witnesses;
};

struct legs_choice {
	struct leg_states states;
	uint32_t lost;		/* to be failed */
	uint32_t restored;	/* of these, in need of a full copy */
	uint32_t overruled;	/* of these, to be overwritten although they ran alone */
	uint32_t added;		/* unknown to the record */
	uint64_t used_gen;	/* no copy has a later generation */
	bool is_forced;
	bool is_repaired;	/* see legs_survey.repaired */
};

/* What the log that was chosen says. */
struct legs_log_facts {
	bool is_import;
	bool is_clean;		/* nothing is dirty or out of sync */
	bool is_continuous;	/* only format 2 has run the mirror since the record was written */
	bool are_all_written;	/* nothing was written to the first leg alone, record or not */
	bool was_kept_active;	/* by this node, since it last ran the log */
	bool had_record;	/* format 2 left it without an export */
	uint64_t time_s;
};

/* Enters the record of log copy @nr. */
void legs_survey_add(struct legs_survey *survey, const struct leg_set *set, uint32_t nr,
		     const struct leg_record *record);
/* The same for each of the copy's two places that is valid, in any order. */
void legs_survey_add_place(struct legs_survey *survey, const struct leg_set *set, uint32_t nr,
			   uint32_t place, const struct leg_record *record);
/* Chooses a record. The log is then read from its complete copies that are not lost. */
enum leg_refusal legs_choose(const struct leg_set *set, const struct legs_survey *survey,
			     struct legs_choice *choice);
/* Does the bitmap hold for @set, even if it was written for other legs? */
bool legs_keep_bitmap(const struct leg_set *set, const struct legs_choice *choice);
/* Turns choice->states into the first generation of this run. */
enum leg_refusal legs_first_generation(const struct leg_set *set,
				       const struct legs_log_facts *facts,
				       struct legs_choice *choice);

#endif
