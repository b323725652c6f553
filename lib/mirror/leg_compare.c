/* SPDX-License-Identifier: GPL-2.0-only */
/* leg_compare.c - see leg_compare.h. */
#include "lib/mirror/leg_compare.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "lib/mirror/mir_legs.h"
#include "lib/mirror/stale_mark.h"
#include "lib/mirror/sub_read.h"

const char *leg_record_pv(const struct mir *mir, uint32_t nr)
{
	const struct mir_seg *last;
	const struct mir_sub *log;
	struct mir_legs legs;

	mir_legs_get(mir, &legs);
	if (!(legs.set.logs & leg_bit(nr)))
		return "";
	log = &mir->log_copy[legs.copy[nr]];
	last = &log->seg[log->seg_count - 1];
	return last->area_count == 1 ? last->area->pv_uuid : "";
}

uint64_t leg_compare_next(const struct mir *mir, uint32_t nr, uint64_t from)
{
	uint64_t from_sect = from * mir->region_size_sect;
	const char *pv_uuid;

	if (nr >= mir->leg_count)
		return UINT64_MAX;
	pv_uuid = stale_leg_needs_comparison(mir, &mir->leg[nr]) ? "" : leg_record_pv(mir, nr);
	for (uint32_t i = 0; i < mir->leg[nr].seg_count; i++) {
		const struct mir_seg *seg = &mir->leg[nr].seg[i];
		uint64_t start_sect = MAX(seg->start_sect, from_sect);

		if (start_sect >= MIN(seg->start_sect + seg->len_sect, mir->len_sect))
			continue;
		for (uint32_t area = 0; area < seg->area_count; area++)
			if (strcmp(seg->area[area].pv_uuid, pv_uuid) != 0)
				return start_sect / mir->region_size_sect;
	}
	return UINT64_MAX;
}

uint32_t leg_compare_needed(const struct mir *mir)
{
	uint32_t legs = 0;

	if (!mir->has_log)
		return 0;
	for_each_leg(nr, mir_real_legs(mir))
		if (leg_compare_next(mir, nr, 0) != UINT64_MAX)
			legs |= leg_bit(nr);
	return legs;
}

uint32_t leg_compare_absent(const struct mir *mir)
{
	uint32_t legs = 0;

	for (uint32_t nr = 0; mir->log_count > 1 && nr < mir_real_leg_count(mir); nr++) {
		const char *pv_uuid = leg_record_pv(mir, nr);

		for_each_sub_area(area, &mir->leg[nr])
			if (strcmp(area->pv_uuid, pv_uuid) != 0 && *area->pv_device != '/')
				legs |= leg_bit(nr);
	}
	return legs;
}

/* The second attempt tells a bad sector from a PV that has just gone. */
static int leg_read(const struct mir_sub *leg, uint64_t off, uint8_t *buf, size_t len_bytes)
{
	int r = sub_read(leg, off, buf, len_bytes);

	return r == -EIO ? sub_read(leg, off, buf, len_bytes) : r;
}

int leg_compare_region(const struct mir *mir, uint32_t nr, uint32_t source, uint64_t region_nr,
		       uint8_t *buf)
{
	uint64_t region_bytes = mir->region_size_sect * 512ULL;
	uint64_t end = MIN((region_nr + 1) * region_bytes, mir->len_sect * 512);

	for (uint64_t off = region_nr * region_bytes; off < end; off += LEG_COMPARE_BYTES) {
		size_t len_bytes = MIN(LEG_COMPARE_BYTES, end - off);
		int source_result = leg_read(&mir->leg[source], off, buf, len_bytes);
		int result = leg_read(&mir->leg[nr], off, buf + LEG_COMPARE_BYTES, len_bytes);

		if (source_result == -ENODEV || result == -ENODEV)
			return -ENODEV;
		/* A copy from a bad sector would never end, and the leg has the only data. */
		if (source_result)
			continue;
		if (result || memcmp(buf, buf + LEG_COMPARE_BYTES, len_bytes) != 0)
			return 1;
	}
	return 0;
}
