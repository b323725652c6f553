/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_verify.c - raise an alarm while a running mirror differs from its metadata.
 *
 * Some stock commands change a mirror without taking its lock, and send no event to other nodes,
 * so this worker polls. It holds no lock while it reads, because a device may hang.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/hash.h"
#include "daemons/clvmd/leg_io.h"
#include "daemons/clvmd/metadata_poll.h"
#include "daemons/clvmd/pin.h"
#include "daemons/clvmd/vg_jobs.h"
#include "lib/activate/activate.h"
#include "lib/daemon/alarm.h"
#include "lib/mirror/extent_map.h"

#define INTERVAL_MS	5000
#define MIRRORS_MAX	512U

#define RESTORE "Keep the LV active and allocate nothing in the VG. Restore the earlier metadata " \
		"(lvm vgcfgrestore) or copy the data; see METADATA MISMATCH in cmirror(7)."
#define REVERT	"Undo the change, or deactivate the LV on all nodes and activate it again."
#define RELABEL	"Replace the device (lvconvert --repair) before you deactivate the LV."

struct verdict {
	struct cm_errmsg problem;
	const char *remedy;	/* NULL: no problem */
	uint64_t extents;	/* if the extents agree with the metadata, their hash */
};

static struct metadata_poll vg_metadata;
static bool is_metadata_read;	/* in this pass */

/*
 * Parsing a large VG for each mirror is costly, so unchanged inputs are not judged again. These are
 * the stamps of the last pass, as a set: every activation changes the order of the records.
 */
static uint64_t judged[MIRRORS_MAX];
static uint32_t snapshot_count;

static struct metadata_poll *metadata_get(const struct record *record)
{
	if (!is_metadata_read)
		metadata_poll_read(&vg_metadata, record);
	is_metadata_read = true;
	return &vg_metadata;
}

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
	else if (strcmp(mir->lv_name, record->lv) != 0)
		verdict_set(v, "the LV has been renamed", REVERT);
	else if (mir->is_read_only && !info->is_read_only)
		verdict_set(v, "the LV has been made read-only", REVERT);
}

/* By its name first, which saves parsing the text twice. -ENOENT: the VG has no such LV. */
static int mirror_find(const struct record *record, const char *text, struct mir **mir,
		       struct cm_errmsg *err)
{
	char lv_uuid[MIR_UUID_BYTES], name[CVW_NAME_BYTES];

	record_lv_uuid(record->dm_uuid, lv_uuid);
	if (text && !mir_any_from_text(text, record->vg, record->lv, mir, err)) {
		if (!strcmp((*mir)->lv_uuid, lv_uuid))
			return 0;
		mir_free(*mir);
	}
	if (text && !mir_name_from_text(text, record->vg, lv_uuid, name, sizeof(name)))
		return mir_any_from_text(text, record->vg, name, mir, err);
	cm_err_set(err, "the LV is no longer in this VG");
	return -ENOENT;
}

/* Returns false if there is no verdict. */
static bool text_judge(const struct record *record, const char *text,
		       const struct dmdev_info *info, struct verdict *v)
{
	struct cm_errmsg err;
	struct mir *mir;
	int r = mirror_find(record, text, &mir, &err);

	if (r == -ENOMEM)
		return false;
	if (r) {
		verdict_set(v, err.text, RESTORE);
		return true;
	}
	if (strcmp(mir->dm_uuid, record->dm_uuid) != 0)
		verdict_set(v, "the VG has another UUID", RESTORE);
	else
		mirror_judge(record, mir, info, v);
	mir_free(mir);
	return true;
}

/* An older release records no extents, and pvchange --uuid changes their hash. */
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
		work_say("record %s", record->dm_uuid);
	return is_written;
}

static bool alarm_update(const struct record *record, const struct verdict *v)
{
	int r;

	if (!v->remedy) {
		if (alarm_clear(ALARM_TABLE_MISMATCH, record->dm_uuid))
			work_say("log %s/%s matches its metadata again", record->vg, record->lv);
		return true;
	}
	r = alarm_raise(ALARM_TABLE_MISMATCH, record->dm_uuid, record->vg, record->lv,
			v->problem.text, v->remedy);
	if (r)
		work_say("alarm %s/%s: %s. %s", record->vg, record->lv, v->problem.text, v->remedy);
	return r >= 0;
}

static uint64_t stamp_make(uint64_t seed, const struct mir_live *live)
{
	for (uint32_t i = 0; i < mir_live_sub_count(live); i++)
		seed = extent_map_stamp(seed, mir_live_sub_at(live, i));
	return seed;
}

/* The records at the start of a pass, before any metadata is read. */
static struct snapshot {
	struct record record;
	uint64_t generation;
} snapshots[MIRRORS_MAX];

static void snapshot_take(void *ctx, const char *dm_uuid)
{
	struct snapshot *s = &snapshots[snapshot_count];

	(void)ctx;
	if (snapshot_count == MIRRORS_MAX || !vg_job_covers(dm_uuid))
		return;
	s->generation = record_generation(dm_uuid);
	if (!record_read(dm_uuid, &s->record) && s->record.phase == RECORD_ACTIVE)
		snapshot_count++;
}

static bool is_running(const char *dm_uuid, struct dmdev_info *info, struct mir_live *live)
{
	struct cm_errmsg ignored;

	return !act_probe(dm_uuid, info, live, &ignored) && info->exists && live->is_ours;
}

/* The PV labels are read anyway, so an idle mirror notices a dead leg without further I/O. */
static void dead_legs_report(const struct snapshot *s, const struct mir_live *live)
{
	uint32_t dead = 0;

	for_each_leg(nr, live->legs.set.images)
		if (!extent_map_is_readable(live->leg[nr]))
			dead |= leg_bit(nr);
	for_each_leg(nr, live->log_count > 1 ? live->legs.set.logs : 0)
		if (!extent_map_is_readable(mir_live_log_of(live, nr)))
			dead |= leg_bit(nr);
	dead = leg_io_unreadable(live, dead);
	if (record_generation(s->record.dm_uuid) == s->generation)
		legs_report_failed(live, dead);
}

static bool is_judged(uint64_t stamp)
{
	for (uint32_t i = 0; i < MIRRORS_MAX; i++)
		if (judged[i] == stamp)
			return true;
	return false;
}

/* Returns the stamp of the inputs, or 0 if the next pass must judge them again. */
static uint64_t mirror_verify(struct snapshot *s)
{
	struct record *record = &s->record;
	const struct metadata_poll *metadata;
	struct verdict v = { .remedy = NULL };
	struct dmdev_info info;
	struct mir_live live;
	uint64_t stamp, extents;

	if (!is_running(record->dm_uuid, &info, &live))
		return 0;
	stamp = stamp_make(s->generation, &live);
	if (extent_map_has_unreadable_pv())
		dead_legs_report(s, &live);
	metadata = metadata_get(record);
	/* lvm also finds no VG when its devices have failed, which is reported elsewhere. */
	if (!metadata->text && (!metadata->is_gone || work_parts_first_fails(&live)))
		return 0;
	stamp = cm_hash64(stamp ^ metadata->stamp, record->dm_uuid, strlen(record->dm_uuid));
	if (is_judged(stamp))
		return stamp;
	if (!text_judge(record, metadata->text, &info, &v))
		return 0;
	/* Every change through clvmd rewrites the record before it commits. */
	if (record_generation(record->dm_uuid) != s->generation ||
	    !is_running(record->dm_uuid, &info, &live))
		return 0;
	extents = extents_to_record(record, &v);
	if (extents != record->extents && !record_update(record, s->generation, extents))
		stamp = 0;
	return alarm_update(record, &v) ? stamp : 0;
}

static void alarm_expire(void *ctx, const struct alarm *alarm)
{
	struct dmdev_info info;
	struct mir_live live;

	(void)ctx;
	if (is_running(alarm->dm_uuid, &info, &live))
		return;
	(void)alarm_clear(ALARM_TABLE_MISMATCH, alarm->dm_uuid);
	memset(judged, 0, sizeof(judged));
}

static void own_alarm_expire(void *ctx, const struct alarm *alarm)
{
	if (vg_job_covers(alarm->dm_uuid))
		alarm_expire(ctx, alarm);
}

static void pass_run(void)
{
	uint64_t stamps[MIRRORS_MAX] = { 0 };

	is_metadata_read = false;
	snapshot_count = 0;
	record_each_uuid(snapshot_take, NULL);
	extent_map_forget_labels();
	for (uint32_t i = 0; i < snapshot_count; i++)
		stamps[i] = mirror_verify(&snapshots[i]);
	memcpy(judged, stamps, sizeof(judged));
	alarm_each(ALARM_TABLE_MISMATCH, own_alarm_expire, NULL);
	if (!is_metadata_read)
		metadata_poll_reset(&vg_metadata);
}

static int verify_prepare(struct work *w, struct cm_errmsg *err)
{
	(void)w;
	dmdev_log_to(NULL);	/* a device may be removed at any time */
	alarm_each(ALARM_TABLE_MISMATCH, alarm_expire, NULL);	/* their VG may get no job */
	return vg_jobs_run(pass_run, INTERVAL_MS, err);
}

const struct work_ops work_verify_ops = { .verb = "verify", .prepare = verify_prepare };
