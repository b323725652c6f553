/* SPDX-License-Identifier: GPL-2.0-only */
/* work_redundancy.h - keeps the tag of lib/mirror/redundancy.h, and the alarm that follows it. */
#ifndef CM_CLVMD_WORK_REDUNDANCY_H
#define CM_CLVMD_WORK_REDUNDANCY_H

#include "daemons/clvmd/worker/work.h"

/* The worker "redundancy": makes the alarms of this node agree with the tags in all VGs. */
extern const struct work_ops work_redundancy_ops;
/* The same for one LV whose metadata have just been read. */
void work_redundancy_alarm(const struct mir *mir);

/*
 * These write metadata under work_vg_lock(), and do not update @mir. A failure is only logged:
 * writers are waiting for the change.
 */
/* Record that the LV should have @legs. Returns whether the metadata may have changed. */
bool work_redundancy_tag(const struct mir *mir, uint32_t legs);
/* Remove the record, if @legs are as many as it asks for. */
void work_redundancy_untag(const struct mir *mir, uint32_t legs);

/*
 * After a command of plain LVM, under its lock: updates the tags of w->vg for what it has changed
 * between these two texts. Returns whether the metadata may have changed again.
 */
bool work_redundancy_follow(struct work *w, const char *before, const char *after);
/* Takes the VG lock, and records that the LV of @w had @legs. 0 or an error of work_vg_lock(). */
int work_redundancy_record(struct work *w, uint32_t legs, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
