/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_placement.h - the PVs for new legs and a new log of a live mirror.
 *
 * They go where stock lvconvert would put them. Stock lvconvert cannot replace a log, enlarge one,
 * add a leg beside the log, or add one to a mirror created with --nosync. In those cases LVM
 * allocates each sub-LV separately, among the PVs that allocation/cling_tag_list and
 * allocation/mirror_logs_require_separate_pvs allow. The same applies if it would put two legs into
 * one failure domain. If one sub-LV then takes what another needs, the domains are divided first.
 */
#ifndef CMLVM_PLACEMENT_H
#define CMLVM_PLACEMENT_H

#include <stdint.h>

#include "lib/metadata/pv_division.h"
#include "tools/cmlvm/types/mirror/cmlvm_legs.h"

#define SITE_TAGS "allocation/cling_tag_list"
#define SEPARATE_LOG "allocation/mirror_logs_require_separate_pvs"

struct placement_pv {
	const char *name, *tags;
	const char *word; /* as an argument for LVM, with any extent ranges that the user gave */
	uint64_t free_count; /* extents; 0 if the command may not use this PV */
	bool holds_leg, holds_log;
};

struct placement {
	const struct vg_lv *lv;
	const struct legs *legs;
	const struct opts *opts;
	const char *alloc; /* --alloc, or the mirror's own policy */
	bool is_anywhere; /* that policy is, or inherits, "anywhere" */
	bool is_attempt; /* another follows, so a failure prints nothing */
	struct placement_pv *pv; /* all PVs of the VG; updated as sub-LVs are placed */
	size_t pv_count;
	const struct pv_room *room; /* if not NULL, the new leg that may use each of them */
	uint32_t log_leg; /* then the one that must also leave room for the log, or 0 */
	unsigned int leg_count, stripe_count; /* new legs, and the stripes of each */
	uint64_t log_extent_count; /* 0: no new log */
	/* The result: PV arguments for lvcreate. */
	struct args leg[MIR_LEGS_MAX], log;
};

/* Fill in the result. Changes no metadata. Returns STOCK_OK, or STOCK_FAILED after a message. */
int placement_find(struct placement *p);

/* Do two PVs with these pv_tags share a tag of allocation/cling_tag_list? */
bool placement_is_same_site(const char *pv_tags, const char *other_tags);

/* Free the result. */
void placement_free(struct placement *p);

#endif
