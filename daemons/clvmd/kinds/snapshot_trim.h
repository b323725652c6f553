/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snapshot_trim.h - issues the discards that a snapshot has held back, just before its removal
 * (doc/internals/origins.md).
 *
 * Discards are issued only in the commit stage of the action "trim", while all nodes have suspended
 * the origin, and only once the snapshot is marked invalid and no other one is valid.
 */
#ifndef CM_CLVMD_SNAPSHOT_TRIM_H
#define CM_CLVMD_SNAPSHOT_TRIM_H

#include "daemons/clvmd/worker/work.h"

/* Beside the mark. The monitor removes such a snapshot if its lvremove has been idle so long. */
#define TRIM_TAG_REMOVING	"cmirror_removing"
#define TRIM_IDLE_S		60

/* Takes one step for a snapshot. Answers "more" until this node holds nothing back. */
extern const struct work_ops work_origin_trim_ops;

/* The leader's part, before the suspend. For the first step, it sets w->words to mark @name. */
int snapshot_trim_prepare(struct work *w, const char *name, struct cm_errmsg *err) CM_MUST_CHECK;
/* For the later steps: discards for about a second. */
int snapshot_trim_commit(const struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
