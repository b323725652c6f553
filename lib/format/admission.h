/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * admission.h - the rule that decides which copies of a mirror may be used. Every start, join, leg
 * return and choice of a source goes through it; doc/internals/admission.md gives the reasons.
 *
 * Pure: no I/O, no allocation. Any thread.
 */
#ifndef CM_FORMAT_ADMISSION_H
#define CM_FORMAT_ADMISSION_H

#include "lib/format/legs_rules.h"

/* One version of a VG's metadata, and what it says about the LV. */
struct metadata_evidence {
	uint64_t seqno, content;
	uint64_t layout;	/* a hash of the LV's identity and extents; 0 = unknown */
};

/* The first of the versions that nodes have @seen which rules out @visible; or @count. */
uint32_t admission_superseded_by(const struct metadata_evidence *visible,
				 const struct metadata_evidence *seen, uint32_t count);

/* The evidence about the legs. */
struct legs_survey {
	const struct leg_states *running;	/* of the members, or NULL for a start */
	uint32_t returning;			/* then: the legs whose record was read */
	/*
	 * On each log copy, renumbered; gen 0 = none. For a core log, record[0] is this node's
	 * witness, if it has kept the mirror active since it wrote that.
	 */
	struct leg_states record[LEGS_MAX];
	uint64_t second_gen[LEGS_MAX];		/* in the second place of that copy */
	uint32_t known[LEGS_MAX];		/* the legs that this record names */
	uint32_t repaired;			/* its record has further legs, all failed */
	uint32_t missing;			/* absent, unreadable, or not the right LUN */
	uint32_t marked;			/* stale according to LVM's metadata */
	uint32_t offline;			/* of these; only for a core log */
	uint32_t unvouched;			/* have data on a PV without their record */
	uint32_t unwritable;
	uint32_t force;
	bool waives_witnesses;
	struct leg_witnesses witnesses;
};

struct legs_choice {
	struct leg_states states;
	uint32_t lost;		/* to be failed */
	uint32_t restored;	/* of these or the returning ones, in need of a full copy */
	uint32_t overruled;	/* lost, and to be overwritten although they ran alone */
	uint32_t diverged;	/* of the lost or returning legs, to stay offline */
	uint32_t offline;	/* of the lost legs, taken offline by the administrator */
	uint32_t doubted;	/* marked as stale, and no record tells more */
	uint32_t added;		/* unknown to the record */
	uint64_t used_gen;	/* no copy has a later generation */
	uint64_t unknown_gens;	/* its margin for copies and nodes that are out of sight */
	bool must_be_unused;	/* no witness vouches for the log */
	bool must_be_used;	/* a witness has seen a record that the log lacks */
	bool is_forced;
	bool is_repaired;	/* see legs_survey.repaired */
};

/* What the log that was chosen says. */
struct legs_log_facts {
	bool is_import;
	bool is_clean;		/* nothing is dirty or out of sync */
	bool is_continuous;	/* only format 2 has run the mirror since the record was written */
	bool are_all_written;	/* nothing was written to the first leg alone, record or not */
	bool is_sealed_new;	/* nothing has run the mirror since clvmd wrote the log */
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
/* Weighs the evidence. A start then reads the log from its complete copies that are not lost. */
enum leg_refusal legs_admit(const struct leg_set *set, const struct legs_survey *survey,
			    struct legs_choice *choice);
/* Does the bitmap hold for @set, even if it was written for other legs? */
bool legs_keep_bitmap(const struct leg_set *set, const struct legs_choice *choice);
/* Turns choice->states into the first generation of this run. */
enum leg_refusal legs_first_generation(const struct leg_set *set,
				       const struct legs_log_facts *facts,
				       struct legs_choice *choice);

#endif
