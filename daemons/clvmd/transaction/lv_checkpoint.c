/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lv_checkpoint.c - a file per VG lists the write counts that the last checkpoint has covered, so
 * that the deactivation of many LVs takes only one.
 */
#include "daemons/clvmd/transaction/lv_checkpoint.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "base/clock.h"
#include "base/hash.h"
#include "daemons/clvmd/metadata/checkpoint_peers.h"
#include "daemons/clvmd/metadata/commit_check.h"
#include "daemons/clvmd/transaction/lv_kind.h"
#include "daemons/clvmd/worker/marks.h"
#include "lib/activate/activate.h"
#include "lib/daemon/cluster_request.h"
#include "lib/device/io_counts.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/mirror/extent_map.h"
#include "lib/mirror/rollback.h"

#define CHECKPOINT_S	(CHECKPOINT_LOCK_S + 5)
#define MARKS_S		(40 + CHECKPOINT_ASK_S)

struct spread {
	dev_t first;
	bool has_several;
};

static void device_note(void *ctx, dev_t device)
{
	struct spread *spread = ctx;

	spread->first = spread->first ?: device;
	spread->has_several |= spread->first != device;
}

/* As rollback_needs_checkpoint(), but from the tables: a deactivation reads no metadata. */
static bool lacks_record(const struct mir_live *live)
{
	const struct leg_set *set = &live->legs.set;

	if (set->images & ~set->logs)
		return set->logs;	/* a core log copies everything at its next start */
	for_each_leg(nr, set->images) {
		struct spread spread = { 0, false };

		extent_map_each_device(live->leg[nr], device_note, &spread);
		extent_map_each_device(live->log_copy[nr], device_note, &spread);
		if (spread.has_several)
			return true;
	}
	return false;
}

static uint64_t changed_sect(struct mir_dev dev)
{
	return io_counts_read(makedev(dev.major, dev.minor)).changed_sect;
}

/* Stands for the writes of this activation so far; 0 if none needs a checkpoint. */
static uint64_t writes_hash(const struct record *record)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;
	struct mir_live live;
	uint64_t numbers[2];

	if (record->phase != RECORD_ACTIVE || act_probe(record->dm_uuid, &info, &live, &ignored) ||
	    !info.has_live_table)
		return 0;
	numbers[0] = changed_sect(info.dev);
	for (uint32_t nr = 0; live.is_ours && nr < live.leg_count; nr++)	/* for a resync */
		numbers[0] += changed_sect(live.leg[nr]);
	if (!numbers[0] ||
	    !(lv_kind_running(record->dm_uuid)->layer || (live.is_ours && lacks_record(&live))))
		return 0;
	numbers[1] = record_generation(record->dm_uuid);
	return cm_hash64(cm_hash64(0, record->dm_uuid, strlen(record->dm_uuid)), numbers,
			 sizeof(numbers));
}

static FILE *covered_open(const char *vg, const char *mode)
{
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), RECORD_DIR "/%s.checkpoint", vg);
	return fopen(path, mode);
}

bool lv_checkpoint_is_due(const struct record *record)
{
	uint64_t covered, hash = *record->vg_lock_args ? writes_hash(record) : 0;
	FILE *file = hash ? covered_open(record->vg, "re") : NULL;

	if (!file)
		return hash;
	while (hash && fread(&covered, sizeof(covered), 1, file) == 1)
		hash = covered == hash ? 0 : hash;
	(void)fclose(file);
	return hash;
}

struct cover {
	const char *vg;
	FILE *file;
};

static void lv_cover(void *ctx, const struct record *record)
{
	const struct cover *cover = ctx;
	uint64_t hash = strcmp(record->vg, cover->vg) ? 0 : writes_hash(record);

	if (hash)
		(void)fwrite(&hash, sizeof(hash), 1, cover->file);
}

void lv_checkpoint_write(const struct record *record)
{
	char vg[sizeof(record->vg) + 8], lock_args[sizeof(record->vg_lock_args) + 8];
	const char *const argv[] = { "clvmd", "--worker", "checkpoint", vg, lock_args, NULL };
	struct cover cover = { record->vg, covered_open(record->vg, "we") };
	uint64_t slow_ms = cm_clock_ms() + CHECKPOINT_LOCK_S * 1000ULL;
	struct cm_errmsg err;
	int r;

	if (cover.file) {
		record_each(lv_cover, &cover);
		(void)fclose(cover.file);
	}
	(void)snprintf(vg, sizeof(vg), "vg=%s", record->vg);
	(void)snprintf(lock_args, sizeof(lock_args), "words=%s", record->vg_lock_args);
	r = lvm_cmd_run_at("/proc/self/exe", (char *const *)argv, CHECKPOINT_S, NULL, &err);
	/* The next deactivation tries again, unless a hung PV or lock would delay each of them. */
	cover.file = r && cm_clock_ms() < slow_ms ? covered_open(record->vg, "we") : NULL;
	if (cover.file)
		(void)fclose(cover.file);
	if (r)
		work_say("log %s: cannot write a checkpoint, so the restore of a PV could go "
			 "unnoticed: %s", record->vg, err.text);
}

int lv_checkpoint_check(struct metadata_view *view, const struct mir *mir,
			struct cm_errmsg *err)
{
	struct rollback rollback;

	if (!rollback_needs_checkpoint(mir))
		return 0;
	checkpoint_peers_ask(view);
	rollback.bars_start = metadata_view_rolled_back(view, true);
	if (!rollback.bars_start && (mir->snapshot_count || rollback_is_tagged(mir)))
		rollback_read(mir, &rollback);
	for (uint32_t i = 0; !rollback.bars_start && i < mir->snapshot_count; i++)
		if (mir->snapshot[i].mirror && rollback_is_tagged(mir))
			rollback_read(mir->snapshot[i].mirror, &rollback);
	if (!rollback.bars_start)
		return 0;
	marks_notice_rollback(mir->vg_name);
	if (!marks_update(mir->vg_name, MARKS_S, err))
		return 1;
	cm_err_wrap(err, "cannot activate %s/%s, because a PV was restored to an earlier state",
		    mir->vg_name, mir->lv_name);
	return -ESTALE;
}
