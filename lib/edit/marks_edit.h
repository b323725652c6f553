/* SPDX-License-Identifier: GPL-2.0-only */
/* marks_edit.h - the stale marks of many LVs in one edit. lvchange commits once for each LV. */
#ifndef CM_MIRROR_MARKS_EDIT_H
#define CM_MIRROR_MARKS_EDIT_H

#include "lib/mirror/stale_mark.h"

/* Applies the lvchange steps from @first to before @end. Returns as the edits of mir_edit.h. */
int marks_edit(const char *text, const char *vg_name, const struct stale_step *first,
	       const struct stale_step *end, char **out, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
