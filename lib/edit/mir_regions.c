/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_regions.c - a mirror gets regions of another size. */
#include <errno.h>

#include "lib/edit/mir_edit_int.h"
#include "lib/format/disk.h"

#define REGION_MIN_SECT 8u	/* a page: stock lvm makes no smaller ones */

int mir_edit_regions_check(struct mir_edit *e, uint32_t region_sect)
{
	const struct mir *mir = e->mir;

	if (region_sect < REGION_MIN_SECT || region_sect & (region_sect - 1) ||
	    region_sect > mir->len_sect) {
		cm_err_set(e->src.err, "the region size must be a power of two, from 4 KiB to the "
			   "size of the mirror");
		return -EINVAL;
	}
	if ((mir->len_sect - 1) / region_sect >= DISK_REGIONS_MAX) {
		cm_err_set(e->src.err, "%s/%s would have more than %u regions: use larger ones",
			   mir->vg_name, mir->lv_name, DISK_REGIONS_MAX);
		return -EINVAL;
	}
	return 0;
}

static int resize(struct mir_edit *e, const void *arg)
{
	const uint32_t *region_sect = arg;
	const struct mir *mir = e->mir;

	if (*region_sect == mir->region_size_sect) {
		cm_err_set(e->src.err, "%s/%s has regions of %u KiB already", mir->vg_name,
			   mir->lv_name, *region_sect / 2);
		return -EALREADY;
	}
	if (mir_edit_regions_check(e, *region_sect))
		return -EINVAL;
	mir_edit_child(e->count->parent, "region_size", true)->v->v.i = *region_sect;
	return 0;
}

int mir_edit_regions(const char *text, const char *vg_name, const char *lv_name,
		     uint32_t region_sect, char **out, struct cm_errmsg *err)
{
	return mir_edit_run(text, vg_name, lv_name, resize, &region_sect, out, err);
}
