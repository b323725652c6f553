/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * failed_move.h - gives up the destination of a move with a core log, because its array hangs.
 *
 * Such a mirror has no leg states. A tag in the metadata takes their place: it is committed before
 * any request is abandoned, and the move can then only be aborted. For worker processes; blocks.
 */
#ifndef CM_CLVMD_FAILED_MOVE_H
#define CM_CLVMD_FAILED_MOVE_H

#include "daemons/clvmd/worker/work.h"

/* Of the LV that @w names. Returns 0 also if it has no such move, or a negative errno. */
int failed_move_drop(struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
