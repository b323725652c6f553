/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * jobs_compare.c - compares a returning leg with a current one (lib/core/legs_compare.c).
 * cmirrord keeps the position. The job reads the PVs, so it keeps no LV open.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "daemons/clvmd/monitor/jobs.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/mirror/leg_compare.h"

#define PART_SECT	(256U << 11)	/* read for one report, from each leg */
#define PARTS_MAX	8U		/* then other mirrors get their turn */

struct comparer {
	const struct model_lv *lv;
	struct mir *mir;
	char (*path)[PV_PATH_BYTES];	/* of each of the LV's areas */
	uint8_t *buf;
	struct legs_report report;
};

uint64_t leg_next_to_compare(const struct model_lv *lv, const struct mir *mir, uint32_t nr,
			     uint64_t from)
{
	return legs_rolled_back(lv) & leg_bit(nr) ? from : leg_compare_next(mir, nr, from);
}

/* The device below the running table, which need not be the one that the metadata names. */
static const char *path_find(const struct comparer *comparer, const char *pv_uuid)
{
	for (uint32_t i = 0; i < comparer->lv->area_count; i++) {
		const struct model_pv *pv = comparer->lv->area[i].pv;

		if (pv->found.is_unreadable || strcmp(pv->label, pv_uuid) != 0)
			continue;
		pv_path(pv, comparer->path[i]);
		return comparer->path[i];
	}
	return "[unknown]";
}

static void leg_locate(const struct comparer *comparer, const struct mir_sub *leg)
{
	for (const struct mir_seg *seg = leg->seg; seg < leg->seg + leg->seg_count; seg++)
		for (uint32_t i = 0; i < seg->area_count; i++)
			seg->area[i].pv_device = path_find(comparer, seg->area[i].pv_uuid);
}

static int part_read(const struct comparer *comparer, struct legs_comparison *part,
		     struct legs_differences *found)
{
	const struct mir *mir = comparer->mir;
	uint32_t source = leg_next(comparer->report.status.states.current, 0);
	uint64_t count = howmany(mir->len_sect, mir->region_size_sect);
	uint64_t at = MIN(leg_next_to_compare(comparer->lv, mir, part->nr, part->from), count);

	if (part->nr >= mir->leg_count || source >= mir->leg_count)
		return -EAGAIN;
	part->to = at + MIN(howmany(PART_SECT, mir->region_size_sect), LEGS_DIFFERENCES_MAX);
	part->to = MIN(part->to, count);
	for (; at < part->to; at = leg_next_to_compare(comparer->lv, mir, part->nr, at + 1)) {
		int r = leg_compare_region(mir, part->nr, source, at, comparer->buf);

		if (r < 0)
			return r;
		if (r)
			found->region_nr[found->count++] = (uint32_t)at;
	}
	return 0;
}

static int part_compare(struct comparer *comparer, struct cm_errmsg *err)
{
	const struct cml_legs_status *status = &comparer->report.status;
	struct legs_differences found = { .region_size_sect = comparer->mir->region_size_sect };
	uint32_t nr = leg_next(status->to_compare, 0);
	struct legs_comparison part = { .nr = nr, .from = status->compared[nr] };
	int result = part_read(comparer, &part, &found), r;

	if (record_generation(comparer->lv->dm_uuid) != comparer->lv->generation)
		return -EAGAIN;
	if (result)
		part.from = part.to = found.count = 0;
	r = legs_ctl_compared(CMIRRORD_SOCKET, comparer->lv->record.log_uuid, &part, &found,
			      &comparer->report, err);
	if (result)
		cm_err_set(err, "cannot compare leg %u before its return: a PV is unreadable", nr);
	if (r || result)
		return r ? r : result;
	/* cmirrord takes no result while the membership changes. */
	return status->to_compare & leg_bit(nr) && status->compared[nr] != part.to ? -EAGAIN : 0;
}

int job_compare(struct job_run *run)
{
	struct comparer comparer = {
		.lv = run->lv, .mir = mirror_load(run->lv),
		.path = calloc(run->lv->area_count + 1, sizeof(*comparer.path)),
		.buf = aligned_alloc(DISK_PAGE_BYTES, 2UL * LEG_COMPARE_BYTES),
	};
	int r = -EAGAIN;

	if (comparer.mir && comparer.path && comparer.buf)
		r = legs_ctl_status(CMIRRORD_SOCKET, run->lv->record.log_uuid, &comparer.report,
				    &run->note);
	for (uint32_t nr = 0; !r && nr < comparer.mir->leg_count; nr++)
		leg_locate(&comparer, &comparer.mir->leg[nr]);
	for (uint32_t i = 0; !r && i < PARTS_MAX && comparer.report.status.to_compare; i++)
		r = part_compare(&comparer, &run->note);
	free(comparer.buf);
	free(comparer.path);
	mir_free(comparer.mir);
	return r;
}
