/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_pace.h - how fast this node resyncs a log: how much it claims at a time, how long a write may
 * have to wait for it, and how long it claims nothing afterwards.
 *
 * A claim is short, 16 MiB, or long. A write may have to wait for the end of a short one; a long
 * one is given up for it. While nobody writes, one claim follows another, and each that is granted
 * whole makes the next twice as long, up to 512 MiB or what a message can name: it costs a message
 * of each member, whatever its size. The first that loses a region begins that anew (as TCP's slow
 * start, RFC 5681).
 *
 * While somebody writes (an ACK says so, or our own kernel), writers at random places soon all wait
 * for a claim that is open. So it is made small enough to be copied in 60 ms, or in what agreeing
 * on it took: halved when it took longer, grown by an eighth when it took less than half. No write
 * ends it before a second: that would cost the write a round trip, too, and the claim its region.
 * And all claimants together leave five sixths of the time to the writers: after a claim that
 * was open for t a node rests (6 * members - 1) * t. It owes no rest for a claim from before
 * it knew of the writers, and goes back to full speed after a claim for which no node reports any.
 *
 * Writers count only while the resync would slow them down (writer_load.h).
 *
 * Pure: a struct that is zero at first, and the time, which does not go back. Nothing here is
 * replicated, and nothing of it decides more than when.
 */
#ifndef CM_CORE_CML_PACE_H
#define CM_CORE_CML_PACE_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/core/writer_load.h"

struct cml_pace {
	uint64_t regions; /* of the next short claim; 0 or too many = as many as there may be */
	uint32_t doublings; /* of the next long one */
	uint64_t busy_until_ms;    /* somebody writes to the mirror */
	uint64_t busy_since_ms;
	bool is_said;		   /* again, since our last claim was over */
	uint64_t rest_until_ms;    /* while it is busy: no claim before */
	struct writer_load load;
	uint32_t fails; /* own claims in a row of which nothing came in sync */
};

/* The most regions of a short claim, which spans @claim_sect: 1 to WIRE_CLAIM_REGIONS_MAX. */
uint64_t cml_pace_short_max(uint32_t claim_sect, uint32_t region_size_sect);
/* Regions of the next claim: 1 to @short_max. */
uint64_t cml_pace_regions(const struct cml_pace *pace, uint64_t short_max);
/* The most that it may have instead, up to WIRE_CLAIM_REGIONS_MAX; 0 = it must be short. */
uint64_t cml_pace_long_regions(const struct cml_pace *pace, uint64_t now_ms, uint64_t short_max);
/* Of the next claim: 0 to WIRE_PATIENCE_MAX_MS. */
uint32_t cml_pace_patience_ms(const struct cml_pace *pace, uint64_t now_ms);
/* A claim, now? @has_work: another of ours is open. */
bool cml_pace_allows(const struct cml_pace *pace, uint64_t now_ms, bool has_work);
/* When the rest ends, or UINT64_MAX. */
uint64_t cml_pace_deadline_ms(const struct cml_pace *pace, uint64_t now_ms);
/* Does anybody write, as far as is known? */
bool cml_pace_is_busy(const struct cml_pace *pace, uint64_t now_ms);

/* A claim of ours is granted. */
void cml_pace_granted(struct cml_pace *pace);
/* One has lost a region, or somebody writes while it is open. */
void cml_pace_disturbed(struct cml_pace *pace);
/* Somebody says that he writes. */
void cml_pace_busy(struct cml_pace *pace, uint64_t now_ms);
/* Since its table was loaded, our kernel has made these writes. */
void cml_pace_look(struct cml_pace *pace, struct write_counts counts);
/* Does this node write, as far as is known? */
bool cml_pace_is_written(const struct cml_pace *pace, uint64_t now_ms);
/* All of a claim of ours, of @regions, is copied: proposed and granted when? */
void cml_pace_copied(struct cml_pace *pace, uint64_t now_ms, uint64_t regions,
		     uint64_t proposed_ms, uint64_t granted_ms);
/* It is over. @is_vain: nothing came in sync by it. @members: how many may claim, 1 or more. */
void cml_pace_released(struct cml_pace *pace, uint64_t now_ms, uint64_t proposed_ms,
		       uint64_t members, bool is_vain);
/* The rest ends by @until_ms. */
void cml_pace_limit_rest(struct cml_pace *pace, uint64_t until_ms);

#endif
