/* SPDX-License-Identifier: GPL-2.0-only */
/* transaction.h - the workers of operations and of their recovery, and what they share. */
#ifndef CM_CLVMD_TRANSACTION_H
#define CM_CLVMD_TRANSACTION_H

#include "daemons/clvmd/worker/work.h"

extern const struct work_ops work_up_ops, work_down_ops, work_refresh_ops, work_initlog_ops;
extern const struct work_ops work_resolve_ops, work_scan_ops;
extern const struct work_ops work_change_ops, work_commit_ops, work_repair_ops, work_sweep_ops;

/* ---- work_rewrite.c ---- */
struct bits;
extern const struct work_ops work_rewrite_ops;
/* Every node has suspended w->mir, whose table is @live: rewrite this node's bad ranges. */
void work_rewrite_ranges(const struct work *w, const struct mir_live *live);

/* ---- work_down.c ---- */
/* Deactivates the LV here if its record still asks for that. -EBUSY while it is in use. */
int work_rollback_finish(const struct record *listed, struct cm_errmsg *err) CM_MUST_CHECK;

/* ---- work_repair.c ---- */
/* Have clvmd run a change of the mirror that changes no metadata, and wait for its end. */
int work_empty_change(const struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;

/* ---- work_sweep.c ---- */
/* Remove the strays of w->mir, which is old afterwards, under work_vg_lock(). 0; -ENODEV: not by
 * this node; -EBUSY: one is open here; errors of vgtext_survey() and work_vg_run(). */
int work_sweep(struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;

/* ---- work_change.c ---- */

/* Its mirror was left suspended by a change whose worker is dead. Holds the record's lock file.
 * Returns 0 when it runs again; -ENODEV: there is no such device any more; another negative errno:
 * not now, and nothing has changed. */
int work_change_alone(const struct record *record, struct cm_errmsg *err) CM_MUST_CHECK;
extern const struct work_ops work_finish_ops;

#endif
