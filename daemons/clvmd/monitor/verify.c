/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * verify.c - raises an alarm while a running mirror differs from its metadata. Some plain LVM
 * commands change a mirror without taking its lock.
 */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/monitor/jobs.h"
#include "lib/activate/activate.h"
#include "lib/activate/data_device.h"
#include "lib/daemon/alarm.h"
#include "lib/mirror/extent_map.h"

#define RESTORE "Keep the LV active and allocate nothing in the VG. Restore the earlier metadata " \
		"(lvm.plain vgcfgrestore) or copy the data; " \
		"see METADATA MISMATCH in cmirror(7)."
#define REVERT	"Undo the change, or deactivate the LV on all nodes and activate it again."
#define RESTART	"Close the LV on this node, deactivate it here (lvchange -aln), and activate it " \
		"again."
#define RELABEL	"Replace the device (lvconvert --repair) before you deactivate the LV."

struct verdict {
	struct cm_errmsg problem;
	const char *remedy;	/* NULL: no problem */
	uint64_t extents;	/* if the extents agree with the metadata, their hash */
};

static void verdict_set(struct verdict *v, const char *problem, const char *remedy)
{
	cm_err_set(&v->problem, "the running table differs from the metadata: %s", problem);
	v->remedy = remedy;
}

static void sub_judge(struct mir_dev dev, const struct mir_sub *sub, struct verdict *v)
{
	enum extent_map_result result = extent_map_compare(dev, sub, true);
	struct cm_errmsg text;

	if (result == EXTENT_MAP_DIFFERENT) {
		cm_err_set(&text, "%s is on other extents", sub->lv_name);
		verdict_set(v, text.text, RESTORE);
	} else if (result == EXTENT_MAP_UNLABELED && !v->remedy) {
		cm_err_set(&text, "a device of %s has lost its PV label", sub->lv_name);
		verdict_set(v, text.text, RELABEL);
	}
}

static void mirror_judge(const struct record *record, const struct mir *mir,
			 const struct dmdev_info *info, struct verdict *v)
{
	struct cm_errmsg ignored;
	struct mir_live live;
	struct mir_dev dev;
	bool is_behind;

	if (mir->is_plain || work_table_check_shape(mir, &live, &is_behind, &ignored) ||
	    is_behind) {
		verdict_set(v, "the size, legs, log or region size has changed", RESTORE);
		return;
	}
	for (uint32_t i = 0; i < mir->leg_count; i++)
		sub_judge(live.leg[i], &mir->leg[i], v);
	for (uint32_t i = 0; i < mir->log_count; i++)
		if (work_table_find(&live, &mir->log_copy[i], &dev))
			sub_judge(dev, &mir->log_copy[i], v);
	if (v->remedy)
		return;
	v->extents = extent_map_hash(mir);
	if (*record->lv_lock_args && strcmp(mir->lock_type, "dlm") != 0)
		verdict_set(v, "the VG is no longer shared", RESTORE);
	else if (!mir->is_store && strcmp(mir->lv_name, record->lv) != 0)
		verdict_set(v, "the LV has been renamed", REVERT);
	else if (mir->is_read_only && !info->is_read_only)
		verdict_set(v, "the LV has been made read-only", REVERT);
}

/* A record may lack the extents, and pvchange --uuid changes their hash. */
static uint64_t extents_to_record(const struct record *record, const struct verdict *v)
{
	if (v->extents)
		return v->extents;
	return record->extents ? record->extents : EXTENT_MAP_DIVERGED;
}

static bool record_update(struct record *record, uint64_t generation, uint64_t extents)
{
	int fd = record_lock(record->dm_uuid, 0);
	struct cm_errmsg ignored;
	bool is_written;

	if (fd < 0)
		return false;
	record->extents = extents;
	is_written = record_generation(record->dm_uuid) == generation &&
		     !record_write(record, &ignored);
	(void)close(fd);
	if (is_written)
		work_say(MONITOR_LINE_RECORD " 0 %s", record->dm_uuid);
	return is_written;
}

static bool alarm_update(const struct record *record, const struct verdict *v)
{
	int r;

	if (!v->remedy) {
		if (alarm_clear(ALARM_TABLE_MISMATCH, record->dm_uuid))
			work_say("info %s/%s matches its metadata again", record->vg, record->lv);
		return true;
	}
	r = alarm_raise(ALARM_TABLE_MISMATCH, record->dm_uuid, record->vg, record->lv,
			v->problem.text, v->remedy);
	if (r)
		work_say("alarm %s/%s: %s. %s", record->vg, record->lv, v->problem.text, v->remedy);
	return r >= 0;
}

static bool is_running(const char *dm_uuid, struct dmdev_info *info, struct mir_live *live)
{
	struct cm_errmsg ignored;

	return !act_probe(dm_uuid, info, live, &ignored) && info->exists && live->is_ours;
}

bool mirror_is_running(const char *dm_uuid, struct mir_live *live)
{
	struct dmdev_info info;

	return is_running(dm_uuid, &info, live);
}

bool mirror_is_replaced(const struct model_lv *lv)
{
	char type[32], params[DMDEV_PARAMS_BYTES];
	struct cm_errmsg ignored;
	uint64_t len_sect;

	if (!lv || !lv_is_active(lv) || !*lv->record.log_uuid ||
	    dmdev_table(data_device_of(lv->dm_uuid).uuid, type, params, &len_sect, &ignored))
		return false;
	if (strcmp(type, "mirror") != 0)
		return true;
	/* The device above the mirror of an origin. A failed snapshot has this table on purpose. */
	return !*lv->record.origin && dmdev_is_type(lv->dm_uuid, "error");
}

/* The removal of a mirrored store is a change of its origin. */
static bool origin_is_changing(const struct record *store)
{
	struct record origin;

	return *store->origin && !record_read(store->origin, &origin) &&
	       record_is_changing(&origin);
}

/* The model's record is older than @mir, as it has to be. */
bool mirror_verify(const struct model_lv *lv, const struct mir *mir, const char *problem)
{
	struct verdict v = { .remedy = NULL };
	struct record record = lv->record;
	struct dmdev_info info;
	struct mir_live live;
	bool is_recorded;
	uint64_t extents;

	if (mir && !mir->is_plain && mirror_is_replaced(lv)) {
		verdict_set(&v, "another target has replaced the mirror", RESTART);
		return record_generation(record.dm_uuid) == lv->generation &&
		       alarm_update(&record, &v);
	}
	if (!is_running(record.dm_uuid, &info, &live))
		return true;
	if (!mir)
		verdict_set(&v, problem, RESTORE);
	else if (strcmp(mir->dm_uuid, record.dm_uuid) != 0)
		verdict_set(&v, "the VG has another UUID", RESTORE);
	else
		mirror_judge(&record, mir, &info, &v);
	/* Every change through clvmd rewrites the record before it commits. */
	if (record_generation(record.dm_uuid) != lv->generation ||
	    (v.remedy && origin_is_changing(&record)) ||
	    !is_running(record.dm_uuid, &info, &live))
		return false;
	extents = extents_to_record(&record, &v);
	is_recorded = extents == record.extents || record_update(&record, lv->generation, extents);
	return alarm_update(&record, &v) && is_recorded;
}
