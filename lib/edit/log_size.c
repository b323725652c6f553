/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/log_size.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "lib/edit/mir_edit_int.h"
#include "lib/format/disk.h"
#include "lib/metadata/free_extents.h"

#define REGION_MAX_SECT (1U << 30)

static int room_check(uint64_t len_sect, uint32_t region_sect, uint64_t log_sect,
		      struct cm_errmsg *err)
{
	struct disk_geom geom;

	return disk_geom_init(&geom, log_sect * 512, (len_sect + region_sect - 1) / region_sect,
			      region_sect, DISK_SLOTS_MAX, err);
}

uint32_t log_size_region(uint64_t len_sect, uint32_t region_sect)
{
	while (region_sect && region_sect < REGION_MAX_SECT &&
	       len_sect > (uint64_t)region_sect * LOG_SIZE_REGIONS_PREFERRED)
		region_sect *= 2;
	return region_sect;
}

uint32_t log_size_region_within(uint64_t len_sect, uint32_t region_sect, uint64_t log_sect)
{
	struct cm_errmsg ignored;

	for (region_sect = log_size_region(len_sect, region_sect);
	     region_sect && region_sect <= REGION_MAX_SECT; region_sect *= 2)
		if (!room_check(len_sect, region_sect, log_sect, &ignored))
			return region_sect;
	return 0;
}

int log_size_grow(uint64_t len_sect, uint32_t region_sect, uint64_t extent_sect, uint64_t *log_sect,
		  struct cm_errmsg *err)
{
	int r;

	while ((r = room_check(len_sect, region_sect, *log_sect, err)) == CM_E_DISK_SPACE)
		*log_sect += extent_sect;
	return r;
}

static int log_enlarge(struct mir_edit *e, const void *request)
{
	const struct mir *mir = e->mir;
	const struct dm_config_node *seg, *pv;
	struct dm_config_value *stripe, *extents;
	uint64_t log_sect = mir->log.len_sect;
	const char *ranges;
	int64_t count;
	int r;

	if (mir->log_count != 1 || mir->log.seg_count != 1)
		return -EALREADY;
	r = log_size_grow(mir->len_sect, mir->region_size_sect, e->src.extent_sect, &log_sect,
			  e->src.err);
	if (r || log_sect == mir->log.len_sect)
		return r ? r : -EALREADY;
	count = (int64_t)(log_sect / e->src.extent_sect);
	seg = mir_edit_child(mir_edit_child(e->lvs, mir->log_name, false), "segment1", false);
	stripe = mir_edit_child(seg, "stripes", true)->v;
	extents = mir_edit_child(seg, "extent_count", true)->v;
	pv = mir_src_child(e->src.pvs, stripe->v.str);
	ranges = mir_edit_named_ranges(request, pv);
	extents->v.i = 0; /* its present extents may be reused */
	stripe->next->v.i = free_extents_find(&e->src, pv, ranges ? ranges : "", count);
	extents->v.i = count;
	if (stripe->next->v.i >= 0)
		return 0;
	cm_err_set(e->src.err, "not enough space for the log of %s/%s: it needs %" PRId64
		   " contiguous extents on %s", mir->vg_name, mir->lv_name, count,
		   mir->log.seg->area->pv_device);
	return -ENOSPC;
}

int log_size_enlarge(const char *text, const char *vg_name, const char *lv_name,
		     const struct log_request *request, char **out, struct cm_errmsg *err)
{
	return mir_edit_run(text, vg_name, lv_name, log_enlarge, request, out, err);
}
