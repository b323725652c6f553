/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * scrub_record.h - the request, progress and last result of a mirror's scrub. Every node keeps a
 * replica (doc/internals/scrub.md). Pure.
 *
 * All members are uint64_t, and their order is the stored format. Times are of time(2).
 */
#ifndef CM_DAEMON_SCRUB_RECORD_H
#define CM_DAEMON_SCRUB_RECORD_H

#include <stdint.h>

#include "base/assert.h"

#define SCRUB_TEXT_BYTES	396U	/* what a request of clvmd has room for */
#define SCRUB_ZONES		16U
#define SCRUB_DAY_S		86400U
/* In a source_id: that leg overrules a majority. */
#define SCRUB_SOURCE_NAMED	(1ULL << 32)

enum scrub_action { SCRUB_NONE, SCRUB_CHECK, SCRUB_REPAIR, SCRUB_CANCEL, SCRUB_ACTION_COUNT };

struct scrub_counts {
	uint64_t differing_sect, unreadable_sect;
	uint64_t repaired_sect;
	uint64_t unused_sect;	/* differ, but may have been discarded or never written */
	uint64_t skipped_sect;	/* out of sync, or written continuously */
};

/* All zero for a mirror without a record. */
struct scrub_record {
	/* Written by commands */
	struct scrub_request {
		uint64_t id;		/* a serial number * SCRUB_ACTION_COUNT + the action */
		uint64_t is_manual, time_s;
		uint64_t source_id;	/* of a repair: scrub_source_id() of the first leg */
	} request;
	/* Written by the node that scrubs */
	struct scrub_state {
		uint64_t serial;
		uint64_t started_id, finished_id;
		uint64_t nodeid, updated_s;	/* node 0: it has stopped */
		uint64_t has_activated;		/* an inactive mirror, to write to it */
		uint64_t done_sect, size_sect;
		struct scrub_counts found;	/* so far */
		uint64_t finished_s;
		struct scrub_counts last;
		/* Sectors that may differ in each zone of a mirror created with --nosync */
		uint64_t zone_sect, zone_found_sect, unwritten_sect[SCRUB_ZONES];
		uint64_t legs_id;
		/* discard_stamp when this scrub began, and the last one that left the legs equal */
		uint64_t begun_stamp, equal_stamp;
	} state;
	/* Written by any node: grows whenever a discard may have missed a leg */
	uint64_t discard_stamp;
};

/* 0, or -E2BIG. The text is one word. */
int scrub_record_encode(const struct scrub_record *record,
			char text[SCRUB_TEXT_BYTES]) CM_MUST_CHECK;
/* 0, or -EBADMSG. */
int scrub_record_decode(const char *text, struct scrub_record *record) CM_MUST_CHECK;
/* Keeps the newer of each of the three parts. Returns whether @record has changed. */
bool scrub_record_merge(struct scrub_record *record, const struct scrub_record *other);

/* Has the last scrub or the running one found that the legs differ? */
static inline bool scrub_differs(const struct scrub_record *record)
{
	return record->state.last.differing_sect || record->state.found.differing_sect;
}

/* SCRUB_CHECK, SCRUB_REPAIR or SCRUB_NONE. */
enum scrub_action scrub_pending(const struct scrub_record *record);
bool scrub_is_running(const struct scrub_record *record, uint64_t now_s);
bool scrub_is_due(const struct scrub_record *record, uint32_t days, uint64_t now_s);
bool scrub_may_have_missed_discards(const struct scrub_record *record);
void scrub_discards_note(struct scrub_record *record, uint64_t now_s);
uint32_t scrub_source_id(const char *leg_uuid);
/* A pending scrub with the same action and source keeps its progress. */
void scrub_request_set(struct scrub_record *record, enum scrub_action action, bool is_manual,
		       uint64_t source_id, uint64_t now_s);
/* For bad sectors that other reads have met: raises the alarm, and queues a scrub to end it. */
void scrub_unreadable_note(struct scrub_record *record, uint64_t first_sect, uint64_t now_s);

/* Until the first scrub has counted them, all sectors may differ. */
void scrub_unwritten_init(struct scrub_state *state, uint64_t size_sect, uint64_t region_sect);
void scrub_unwritten_clear(struct scrub_state *state);
/* Where the zone at done_sect ends, and how many more sectors may differ in it. */
uint64_t scrub_zone_end_sect(const struct scrub_state *state);
uint64_t scrub_unwritten_left(const struct scrub_state *state);

/* If these are other legs than before, forgets what no longer applies, such as the progress. */
void scrub_legs_set(struct scrub_state *state, uint32_t leg_count, uint32_t legs_hash);
/* Starts the pending scrub, or resumes it with the mirror's present size. */
void scrub_begin(struct scrub_record *record, uint64_t size_sect);
/* Moves on within one zone, and finishes the scrub at the end of the mirror. */
void scrub_advance(struct scrub_record *record, uint64_t to_sect, uint64_t unwritten_sect,
		   uint64_t now_s);

#endif
