/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * commit_repair.h - the edit of a repair. One commit removes the lost sub-LVs of `leave`, adopts
 * their replacements, and records any legs that stay lost.
 */
#ifndef CM_CLVMD_COMMIT_REPAIR_H
#define CM_CLVMD_COMMIT_REPAIR_H

#include "daemons/clvmd/worker/work.h"
#include "lib/mirror/leg_view.h"

/* The sub-LVs of w->change.leave, as a mask of mir_sub_at(). */
uint32_t commit_repair_subs(const struct work *w);

/*
 * Are they still lost, and does a leg remain?
 * Returns 0, or -EAGAIN or -EUCLEAN with @err.
 */
int commit_repair_check(const struct work *w, const struct leg_view *view,
			struct cm_errmsg *err) CM_MUST_CHECK;
/* work_disks_check() for the replacements only: writers may be waiting for the rest. */
int commit_repair_check_disks(const struct work *w, const struct mir *next,
			      struct cm_errmsg *err) CM_MUST_CHECK;

/* free() *@edited in any case. Errors of mir_edit.h. */
int commit_repair_edit(const struct work *w, const char *text, char **edited,
		       struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Writers may be waiting, so an unusable replacement must not stop a repair. Returns whether @w had
 * one; it then only removes.
 */
bool commit_repair_drop_replacements(struct work *w);

#endif
