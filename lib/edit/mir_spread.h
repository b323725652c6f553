/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * mir_spread.h - gives the legs of a new, empty mirror extents in separate failure domains.
 *
 * LVM's allocator separates legs by tags only while each fits in one free area.
 */
#ifndef CM_MIRROR_MIR_SPREAD_H
#define CM_MIRROR_MIR_SPREAD_H

#include "lib/edit/mir_edit.h"
#include "lib/metadata/pv_arrays.h"

struct spread_request {
	struct log_request named;	/* only its PVs count */
	const struct pv_arrays *arrays;	/* count as domains if there is room; or NULL */
	bool is_contiguous;
	bool avoids_log;
	bool leaves_log_room;		/* for a copy on a PV of each leg, if possible */
	bool allows_missing;		/* the mirror will be able to run degraded */
	const char *offline;		/* as in pv_rank.h */
};

/*
 * The legs take the domains as pv_division.h says. Separate arrays count for more than room for the
 * log. Returns 0; -EALREADY if the legs are apart and no other place is better; -ENOSPC; -ESTALE if
 * the mirror is not new; or as the other edits.
 */
int mir_edit_spread(const char *text, const char *vg_name, const char *lv_name,
		    const struct spread_request *request, char **out,
		    struct cm_errmsg *err) CM_MUST_CHECK;

#endif
