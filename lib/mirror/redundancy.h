/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * redundancy.h - the record that an LV has lost legs.
 *
 * A repair tags the LV with the number of legs that it had. The tag is in the VG metadata, so
 * every node sees it, also after a reboot. The LV lacks redundancy while it has fewer legs.
 */
#ifndef CM_MIRROR_REDUNDANCY_H
#define CM_MIRROR_REDUNDANCY_H

#include <stdint.h>

#include "lib/metadata/mir.h"

#define REDUNDANCY_TAG	"cmirror_legs_wanted_"	/* followed by the number */

struct redundancy {
	char vg[128], lv[128], dm_uuid[69];
	uint32_t legs;		/* 1 for a linear or striped LV */
	uint32_t legs_wanted;	/* the highest number in a tag; 0 without a tag */
};
typedef void redundancy_fn(void *ctx, const struct redundancy *lv);

struct redundancy redundancy_of(const struct mir *mir);

/*
 * Compares two versions of the metadata of @vg, between which plain LVM has run. Calls @fn for each
 * LV of @after whose tag has to name @legs_wanted, or has to go if that is 0.
 */
typedef void redundancy_retag_fn(void *ctx, const struct redundancy *lv, uint32_t legs_wanted);
void redundancy_compare(const char *vg, const char *before, const char *after,
			redundancy_retag_fn *fn, void *ctx);

/*
 * Call @fn for each tagged LV that this node sees. Reads the disks with lvs, without locks.
 * Returns 0 or an error of lvm_cmd_run(), in which case @fn was not called.
 */
int redundancy_each(redundancy_fn *fn, void *ctx, struct cm_errmsg *err) CM_MUST_CHECK;
/* The parser of redundancy_each(). @text is modified; malformed lines are skipped. */
void redundancy_parse(char *text, redundancy_fn *fn, void *ctx);

#endif
