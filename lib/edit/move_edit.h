/* SPDX-License-Identifier: GPL-2.0-only */
/* move_edit.h - the edits that start and finish a move. Results and errors as in mir_edit.h. */
#ifndef CM_EDIT_MOVE_EDIT_H
#define CM_EDIT_MOVE_EDIT_H

#include "lib/metadata/move.h"

/*
 * A tag for the destination, with the present order of the legs. A leg goes last while it moves,
 * and the finish restores this order, which decides the leg that lvconvert removes.
 */
#define MOVE_ORDER_BYTES 80U
void move_order_tag(const struct mir *mir, char tag[MOVE_ORDER_BYTES]);

/*
 * Starts the move to the LV with MOVE_NEW_SUFFIX, which has MIR_TAG_NEW and MOVE_TAG_FROM.
 * -EBUSY: the LV is already moving. -EINVAL: the listed extents do not fit it.
 */
int move_edit_start(const char *text, const char *vg_name, const char *lv_name, char **out,
		    struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * Substitutes the new extents, if any, and removes the traces of the move. -EALREADY: no move.
 * -EIO: it has failed.
 */
int move_edit_finish(const char *text, const char *vg_name, const char *lv_name, char **out,
		     struct cm_errmsg *err) CM_MUST_CHECK;
/* The text as pvmove --abort would leave it, for a trial. Errors as above. */
int move_edit_abort(const char *text, const char *vg_name, const char *lv_name, char **out,
		    struct cm_errmsg *err) CM_MUST_CHECK;

#endif
