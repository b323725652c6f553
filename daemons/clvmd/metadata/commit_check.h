/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * commit_check.h - the check that precedes every commit to a shared VG, so that its metadata cannot
 * fork. See doc/internals/metadata-commits.md. Blocks; for workers. @flags: enum commit_flags.
 */
#ifndef CM_CLVMD_COMMIT_CHECK_H
#define CM_CLVMD_COMMIT_CHECK_H

#include "daemons/clvmd/metadata/metadata_peers.h"

/*
 * Under the VG lock. Returns 0; 1 if it has raised the sequence number, which outdates what the
 * caller has read; or an error of commit_rules.h or metadata_fork.h.
 */
int commit_check_begin(struct metadata_view *view, unsigned int flags,
		       struct cm_errmsg *err) CM_MUST_CHECK;
/* After the commits, and before the lock is released. */
void commit_check_end(struct metadata_view *view);
/* The same verdict without any write, for a caller that is not ready to commit. */
int commit_check_try(const char *vg, const struct vgtext_pvs *pvs, unsigned int flags,
		     struct cm_errmsg *err) CM_MUST_CHECK;

/* Under the VG lock. Fails unless @text, as LVM lists it here, outranks that of any missing PV. */
int commit_check_newest(const char *vg, const char *text, struct cm_errmsg *err) CM_MUST_CHECK;

/* Under the VG lock: commits @chosen until it is the newest copy, then writes it to all PVs. */
int commit_check_supersede(struct metadata_view *view, const struct metadata_copy *chosen,
			   uint64_t seqno, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Reads the VG as a command of cmlvm would, whose options it takes out of w->words. For a VG that
 * is not shared, it returns 0 and leaves @view closed.
 */
int commit_check_scan(const struct work *w, struct metadata_view *view,
		      struct cm_errmsg *err) CM_MUST_CHECK;

extern const struct work_ops work_checkpoint_ops;
#define CHECKPOINT_LOCK_S 20U	/* how long it waits for the VG lock */
/* cmlvm and cmirrorctl start these themselves. */
extern const struct work_ops work_commit_check_ops, work_force_metadata_ops, work_lv_devices_ops;
extern const struct work_ops work_rollback_ops, work_unlocked_rollback_ops;

#endif
