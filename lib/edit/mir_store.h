/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_store.h - makes the linear store of a new snapshot a mirror. It gets other extents. */
#ifndef CM_MIR_STORE_H
#define CM_MIR_STORE_H

#include "lib/edit/mir_spread.h"

/*
 * Gives @name @legs legs, each with a log copy and in a failure domain of its own. Results as in
 * mir_edit.h, with -ENOSPC if they do not fit, and -ENAMETOOLONG.
 */
int mir_edit_store(const char *text, const char *vg_name, const char *name, uint32_t legs,
		   struct spread_request request, char **out, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
