/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/short_lun.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "base/sysfs.h"
#include "lib/format/legs.h"

uint64_t short_lun_size_sect(const char *path)
{
	struct stat st;

	if (*path != '/' || stat(path, &st) || !S_ISBLK(st.st_mode))
		return 0;
	return cm_sysfs_number("/sys/dev/block/%u:%u/size", major(st.st_rdev), minor(st.st_rdev));
}

int short_lun_check(const struct mir_seg *seg, const struct mir_area *area, struct cm_errmsg *err)
{
	uint64_t end_sect = area->off_sect + seg->len_sect / seg->area_count;
	uint64_t size_sect = short_lun_size_sect(area->pv_device);

	if (!size_sect || end_sect <= size_sect)
		return 0;
	cm_err_set(err, "%s has %" PRIu64 " sectors, but needs at least %" PRIu64 " (grow or "
		   "rescan it)", area->pv_device, size_sect, end_sect);
	return -ERANGE;
}

const struct mir_area *short_lun_area(const struct mir_sub *sub, struct cm_errmsg *err)
{
	const struct mir_area *found = NULL;

	for (const struct mir_seg *seg = sub->seg; seg < sub->seg + sub->seg_count; seg++)
		for (uint32_t i = 0; i < seg->area_count; i++)
			if (short_lun_check(seg, &seg->area[i], err))
				found = &seg->area[i];
	return found;
}

uint32_t short_lun_legs(const struct mir *mir)
{
	struct cm_errmsg ignored;
	uint32_t legs = 0;

	if (mir->is_plain)
		return 0;
	for_each_leg(nr, mir_real_legs(mir))
		if (short_lun_area(&mir->leg[nr], &ignored))
			legs |= leg_bit(nr);
	return legs;
}
