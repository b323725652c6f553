/* SPDX-License-Identifier: GPL-2.0-only */
/* plain_lvm.h - passes an open mirror to and from plain LVM (doc/internals/exclusive.md). */
#ifndef CM_CLVMD_PLAIN_LVM_H
#define CM_CLVMD_PLAIN_LVM_H

#include "daemons/clvmd/worker/work.h"

/* They replace the workers of a local activation and deactivation. The LV lock stays exclusive. */
extern const struct work_ops work_take_over_ops, work_hand_over_ops;

/*
 * If one of them has died with the kernel's log in the live table, resumes that table and removes
 * @record. The caller holds the lock file. Returns whether it did so.
 */
bool plain_lvm_recover(const struct record *record);

#endif
