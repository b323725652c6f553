/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_snapshot_set.h - commands on snapshot sets (lib/metadata/snapshot_set.h).
 *
 * One node leads all changes of a set, so every origin becomes active there. Whatever can be
 * refused is refused before that. Results as in cmlvm_snapshot.h.
 */
#ifndef CMLVM_SNAPSHOT_SET_H
#define CMLVM_SNAPSHOT_SET_H

#include "lib/metadata/snapshot_set.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot.h"

/* ---- cmlvm_snapshot_set.c ---- */

/* lvcreate -s, whose first argument is @first. It passes unless others are LVs too. */
int snapshot_set_create(const struct vg_lv *first, struct opts *opts);
/* Chooses the @name of a new set if that is empty. False after a message if it is taken. */
bool set_name_choose(const struct vg_model *model, char name[VG_NAME_MAX]);

/* ---- cmlvm_snapshot_rollback.c ---- */

/* Merges all snapshots of @set, which are @members, or none. */
int snapshot_set_roll_back(const struct snapshot_set *set, const struct vg_lvs *members,
			   const struct opts *opts);

#endif
