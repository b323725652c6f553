/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_origin.h - an origin and its snapshots, which are locked and activated as one. */
#ifndef CMLVM_ORIGIN_H
#define CMLVM_ORIGIN_H

#include "lib/daemon/paths.h"
#include "lib/report/snapshots.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

struct origin {
	struct vg_lv lv;
	char name[2 * VG_NAME_MAX];	/* VG/LV */
	uint64_t size_sect, extent_sect;
	unsigned int snapshot_count;
	bool may_stay_exclusive;	/* it has the tag POLICY_ACCEPTS_EXCLUSIVE */
	bool is_merging;
	char merging[VG_NAME_MAX];	/* that snapshot */
	char invalid[VG_NAME_MAX];	/* a snapshot that is marked in the metadata, or "" */
	unsigned long next_lvol;	/* the number in LVM's next default name */
};

/* The origin of the snapshot @lv, or else @lv itself. STOCK_OK, or an exit code after a message. */
int origin_read(const struct vg_lv *lv, const struct opts *opts, struct origin *origin);
/* The same from the metadata alone, which leaves origin->lv empty. */
int origin_describe(const struct vg_lv *lv, const struct opts *opts, struct origin *origin);

/* LVM hides a snapshot from the time its merge is requested. Adds those of the VGs in @lvs. */
void origins_add_merging(struct vg_lvs *lvs, const struct opts *opts);

/* The state of @lv on this node. False if neither csnapd nor dm-snapshot serves it. */
bool snapshot_status_get(const struct vg_lv *lv, struct report_snapshot *status);

#endif
