/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * mir_spread.h - finds extents in separate failure domains for the legs of a new or growing mirror.
 *
 * LVM's allocator separates legs by tags only while each fits in one free area.
 */
#ifndef CM_MIRROR_MIR_SPREAD_H
#define CM_MIRROR_MIR_SPREAD_H

#include "lib/edit/mir_edit.h"
#include "lib/metadata/pv_arrays.h"
#include "lib/metadata/vg_model.h"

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

/* Could new legs of @extents each get separate domains? Only the PVs of @request count. */
bool mir_spread_has_room(const struct vg_model *model, uint32_t legs, uint64_t extents,
			 const struct spread_request *request);

/* Replaces the allocation policy that LVM has given to a new mirror and its parts. */
int mir_edit_policy(const char *text, const char *vg_name, const char *lv_name, const char *policy,
		    char **out, struct cm_errmsg *err) CM_MUST_CHECK;

struct growth {
	uint64_t extents;	/* that each leg is to get */
	uint32_t stripes;
	bool may_shrink;	/* @extents then becomes the most that fits */
	bool stays;		/* no leg may enter a further domain */
	/*
	 * This gets each PV that leg @nr has or may take, leg by leg. @device is set only for
	 * one that can hold the whole of a stripe within the user's @ranges.
	 */
	void (*take)(void *ctx, uint32_t nr, const char *uuid, const char *device,
		     const char *ranges);
	void *ctx;
};

/* Divides the domains among the legs of @mir. Returns 0, -ENOSPC or -ENOMEM. */
int mir_spread_growth(const struct vg_model *model, const struct mir *mir,
		      const struct spread_request *request, struct growth *growth) CM_MUST_CHECK;

#endif
