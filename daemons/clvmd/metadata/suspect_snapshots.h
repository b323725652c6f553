/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * suspect_snapshots.h - tags the snapshots of a mirror whose legs differ, and raises their alarms.
 *
 * A copy for a snapshot reads one leg, and the write that caused it then makes the legs equal. So
 * the place of the remaining differences says nothing about a store, and a repair does not mend
 * one. The tags must therefore be committed before a repair begins, or a scrub's alarm ends.
 */
#ifndef CM_CLVMD_SUSPECT_SNAPSHOTS_H
#define CM_CLVMD_SUSPECT_SNAPSHOTS_H

#include "daemons/clvmd/worker/work.h"
#include "lib/metadata/mir_sub.h"

/* Answers scrub_suspects_send(). */
extern const struct work_ops work_scrub_suspects_ops;

/* Tags the new snapshot @name in *@text, if the legs of w->mir are known to differ. */
int suspect_creation_edit(const struct work *w, const char *name, char **text,
			  struct cm_errmsg *err) CM_MUST_CHECK;

/* Makes this node's alarms for a VG follow its tags. Returns false if one could not be raised. */
bool suspect_alarms_update(struct mir_src *src);

#endif
