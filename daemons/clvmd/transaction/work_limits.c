/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/transaction/work_limits.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/sysfs.h"
#include "daemons/clvmd/common/device_limits.h"
#include "daemons/clvmd/common/store_memory.h"
#include "daemons/clvmd/worker/client_choice.h"
#include "lib/activate/local_store.h"
#include "lib/activate/pv_sectors.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/daemon/paths.h"
#include "lib/device/block_stack.h"
#include "lib/device/dmdev.h"
#include "lib/device/queue_limits.h"
#include "lib/lvm/lvm_here.h"
#include "lib/mirror/mir_legs.h"

/* ---- each node ---- */

/* Returns 0 if the attribute cannot be read. */
static uint64_t attr_read(dev_t dev, const char *attr)
{
	return cm_sysfs_number("/sys/dev/block/%u:%u/%s", major(dev), minor(dev), attr);
}

/* The kernel refuses a second table for a running merge. */
static bool has_fixed_limits(const struct work *w)
{
	return w->mir->merging && dmdev_is_type(w->dm_uuid, "snapshot-merge");
}

static bool sub_has_cache(const struct mir_sub *sub)
{
	struct stat st;

	for_each_sub_area(area, sub)
		if (!stat(area->pv_device, &st) && queue_has_cache(st.st_rdev))
			return true;
	return false;
}

/* We cannot reload a map such as dm-crypt. If the LV has a cache already, a refusal is no help. */
static bool has_fixed_holder(const struct work *w, struct mir_dev lv)
{
	char own_vg[sizeof("LVM-") + 32];

	(void)snprintf(own_vg, sizeof(own_vg), "%.36s", w->dm_uuid);
	if (!block_stack_drops_flushes(makedev(lv.major, lv.minor), own_vg))
		return false;
	for (uint32_t i = 0; i < w->mir->leg_count; i++)
		if (sub_has_cache(&w->mir->leg[i]))
			return false;
	return true;
}

/* dm-snapshot reserves no memory. */
static bool may_use_csnapd(const struct mir *mir)
{
	const char *snapshot = mir->snapshot_count ? mir->snapshot->dm_uuid : mir->dm_uuid;
	struct local_store store;

	return !access(CSNAPD_SOCKET, F_OK) && !access(MODULE_DIR, F_OK) &&
	       !local_store_read(CLVMD_LOCAL_STORES, snapshot, &store);
}

static void entry_say(const char *kind, const struct vgtext_pv *pv, uint64_t value)
{
	work_say(WORK_LINE_DEVICE "%s %s %" PRIu64 " %.255s", kind, pv->uuid, value,
		 *pv->path == '/' ? pv->path : "-");
}

/* Only the leader knows whether the change starts a mirror, or gives it a core log. */
static void client_report(void)
{
	struct client_choice choice;
	struct cm_errmsg ignored;

	if (!client_look(&choice, &ignored) && choice.obstacle)
		work_say(WORK_LINE_DEVICE "client - %u -", choice.obstacle);
}

void work_limits_report(const struct work *w, struct mir_dev lv)
{
	const struct queue_limits own = queue_limits_read(lv);
	bool has_holder = has_fixed_holder(w, lv);
	bool drops_flushes = has_holder || (!own.has_cache && has_fixed_limits(w));

	work_say(WORK_LINE_DEVICE "pvs - %" PRIu64 " -", vgtext_pvs_hash(w->pvs));
	if ((*w->action || w->mir->is_store) && may_use_csnapd(w->mir))
		work_say(WORK_LINE_DEVICE "memory - %" PRIu64 " -", store_memory_available_bytes());
	client_report();
	for (uint32_t i = 0; i < w->pvs->count; i++) {
		const struct vgtext_pv *pv = &w->pvs->pv[i];
		struct queue_limits disk;
		struct stat st;

		if (*pv->path != '/' || stat(pv->path, &st)) {
			if (pv_sectors_recall(pv->uuid) > own.sector_bytes)
				entry_say("sector", pv, pv_sectors_recall(pv->uuid));
			entry_say("missing", pv, 0);
			continue;
		}
		if (attr_read(st.st_rdev, "size") < pv->end_sect)
			entry_say("size", pv, attr_read(st.st_rdev, "size"));
		disk = queue_limits_read((struct mir_dev){ major(st.st_rdev), minor(st.st_rdev) });
		if (disk.sector_bytes > own.sector_bytes)
			entry_say("sector", pv, disk.sector_bytes);
		if (disk.has_cache && drops_flushes)
			entry_say("cache", pv, has_holder);
		if (attr_read(st.st_rdev, "ro"))
			entry_say("read-only", pv, 0);
		if (block_stack_is_claimed(st.st_rdev))
			entry_say("busy", pv, 0);
	}
}

/* ---- the leader ---- */

static int use_check(const struct work *w, const struct device_use *use, struct cm_errmsg *err)
{
	const char *limits = w->limits ? w->limits : "";
	int r = device_limits_check_current(limits, vgtext_pvs_hash(w->pvs), err);

	return r ? r : device_limits_check(limits, use, err);
}

static bool has_sub(const struct mir *mir, const struct mir_sub *sub)
{
	for (uint32_t i = 0; i < mir_sub_count(mir); i++)
		if (!strcmp(mir_sub_at(mir, i)->uuid, sub->uuid))
			return true;
	return false;
}

static int sub_check(const struct work *w, const struct mir_sub *sub, struct device_use use,
		     struct cm_errmsg *err)
{
	int r = 0;

	if (has_sub(w->mir, sub))
		return 0;
	for (const struct mir_seg *seg = sub->seg; !r && seg < sub->seg + sub->seg_count; seg++) {
		for (uint32_t i = 0; !r && i < seg->area_count; i++) {
			use.pv_uuid = seg->area[i].pv_uuid;
			use.path = seg->area[i].pv_device;
			use.end_sect = seg->area[i].off_sect + seg->len_sect / seg->area_count;
			r = use_check(w, &use, err);
		}
	}
	return r;
}

static int store_subs_check(const struct work *w, const struct mir_snapshot *snapshot,
			    struct cm_errmsg *err)
{
	struct device_use use = { .is_store = true };
	int r = 0;

	for_each_store_sub(sub, snapshot) {
		use.is_deferred = snapshot->mirror && !mir_sub_is_complete(sub);
		r = r ?: sub_check(w, sub, use, err);
	}
	return r;
}

int work_limits_check_store(const struct work *w, uint32_t new_count, uint32_t chunk_sect,
			    uint64_t store_sect, struct cm_errmsg *err)
{
	uint64_t table_bytes = store_memory_bytes(chunk_sect, store_sect);

	return device_limits_check_memory(w->limits ?: "",
					  new_count * SNAPSHOT_MEMORY_BYTES + table_bytes, err);
}

static bool starts_mirror(const struct mir *mir, const struct mir *next)
{
	for (uint32_t i = 0; i < next->snapshot_count; i++)
		if (next->snapshot[i].mirror && !mir_snapshot_find(mir, next->snapshot[i].dm_uuid))
			return true;
	return mir->is_plain && !next->is_plain;
}

int work_limits_check(const struct work *w, const struct mir *next, struct cm_errmsg *err)
{
	int r = device_limits_check_client(w->limits ?: "", starts_mirror(w->mir, next),
					   mir_has_core_log(next), err);

	for (uint32_t i = 0; !r && i < mir_sub_count(next); i++)
		r = sub_check(w, mir_sub_at(next, i),
			      (struct device_use){ .is_log = i >= next->leg_count }, err);
	for (uint32_t i = 0; !r && i < next->snapshot_count; i++)
		if (!mir_snapshot_find(w->mir, next->snapshot[i].dm_uuid))
			r = store_subs_check(w, &next->snapshot[i], err);
	for (uint32_t i = 0; !r && i < next->snapshot_count; i++)
		if (!mir_snapshot_find(w->mir, next->snapshot[i].dm_uuid))
			r = work_limits_check_store(w, 1, next->snapshot[i].chunk_sect,
						    next->snapshot[i].store.len_sect, err);
	return r;
}

static int pv_check(const struct work *w, const struct vgtext_pv *pv, uint64_t end_sect,
		    struct cm_errmsg *err)
{
	struct device_use use = { .pv_uuid = pv->uuid, .path = pv->path, .end_sect = end_sect };

	return use_check(w, &use, err);
}

struct allocations {
	const struct work *work;
	uint32_t count;
	int refusal;
	struct cm_errmsg err;
};

static void allocation_check(void *ctx, const char *message)
{
	struct allocations *seen = ctx;
	const struct vgtext_pvs *pvs = seen->work->pvs;
	struct lvm_allocation area;
	struct stat want, have;

	if (seen->refusal || !lvm_said_allocation(message, &area) || stat(area.pv, &want))
		return;
	for (const struct vgtext_pv *pv = pvs->pv; pv < pvs->pv + pvs->count; pv++) {
		if (*pv->path != '/' || stat(pv->path, &have) || have.st_rdev != want.st_rdev)
			continue;
		seen->count++;
		seen->refusal = pv_check(seen->work, pv, pv->start_sect +
					 (area.start_extent + area.extent_count) * pvs->extent_sect,
					 &seen->err);
	}
}

int work_limits_try(struct work *w, int (*trial)(const struct work *w, struct cm_errmsg *err),
		    const struct lvm_size *size, struct cm_errmsg *err)
{
	struct allocations seen = { .work = w };
	int r;

	lvm_here_observe(allocation_check, &seen);
	r = trial(w, err);
	lvm_here_observe(NULL, NULL);
	if (!r && seen.refusal) {
		*err = seen.err;
		return seen.refusal;
	}
	/* A version of lvm that does not say where it allocates may have used any PV. */
	if (!seen.count && size->after_extents > size->before_extents)
		for (uint32_t i = 0; !r && i < w->pvs->count; i++)
			r = pv_check(w, &w->pvs->pv[i], w->pvs->pv[i].end_sect, err);
	return r;
}
