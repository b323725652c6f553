/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_pool_growth.c - extends a thin pool that runs here, and keeps its alarms (work_pool.h).
 *
 * It holds no lock of the pool, so the pool may move meanwhile. The sizes that it asks for are
 * absolute, and two nodes that both ask extend the pool only once.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "daemons/clvmd/worker/work_pool.h"
#include "lib/activate/pool_devices.h"
#include "lib/daemon/alarm.h"
#include "lib/locking/vg_lockspace.h"
#include "lib/lvm/lvm_cmd.h"

#define COMMAND_S	300
#define STEP_MIN_SECT	8192U	/* LVM's usual extent */
#define STEP_DIVISOR	4U	/* for the next try, if the VG lacks the room */

struct needs {
	struct pool_status status;
	uint64_t data_sect, metadata_sect;	/* the wanted sizes, or 0 */
};

static int needs_read(const struct pool_record *pool, struct needs *needs, struct cm_errmsg *err)
{
	const struct autoextend_policy policy = { pool->growth_threshold, pool->growth_percent };
	int r = pool_status_read(pool, &needs->status, err);

	if (r || !needs->status.usage.data_sect)
		return r;
	needs->data_sect = pool_data_wanted_sect(&policy, &needs->status.usage);
	needs->metadata_sect = pool_metadata_wanted_sect(&needs->status.usage);
	return 0;
}

bool pool_needs_care(const struct pool_record *pool)
{
	struct cm_errmsg ignored;
	struct needs needs = {};

	return needs_read(pool, &needs, &ignored) || needs.data_sect || needs.metadata_sect ||
	       needs.status.is_broken || alarm_is_raised(ALARM_POOL_SPACE, pool->dm_uuid) ||
	       alarm_is_raised(ALARM_POOL_FULL, pool->dm_uuid) ||
	       alarm_is_raised(ALARM_POOL_FAILED, pool->dm_uuid);
}

void pool_alarm_raise(const char *kind, const struct pool_record *pool, const char *text,
		      const char *remedy)
{
	if (alarm_raise(kind, pool->dm_uuid, pool->vg, pool->name, text, remedy) > 0)
		work_say("log %s/%s: %s", pool->vg, pool->name, text);
}

void pool_space_alarms_clear(const char *dm_uuid)
{
	(void)alarm_clear(ALARM_POOL_SPACE, dm_uuid);
	(void)alarm_clear(ALARM_POOL_FULL, dm_uuid);
}

static int extend_to(const struct pool_record *pool, const char *option, uint64_t size_sect,
		     struct cm_errmsg *err)
{
	char size[64], name[2 * POOL_NAME_BYTES];
	const char *const argv[] = { "cmlvm", "lvextend", "--yes", size, name, NULL };

	(void)snprintf(size, sizeof(size), "--%s=%" PRIu64 "s", option, size_sect);
	(void)snprintf(name, sizeof(name), "%s/%s", pool->vg, pool->name);
	return lvm_cmd_run_at(CMLVM_PATH, (char *const *)argv, COMMAND_S, NULL, err);
}

static int extend(const struct pool_record *pool, const char *option, uint64_t size_sect,
		  uint64_t wanted_sect, struct cm_errmsg *err)
{
	uint64_t step_sect = wanted_sect - size_sect;
	int r;

	if (!wanted_sect)
		return 0;
	if (!pool->growth_percent) {
		cm_err_set(err, "activation/thin_pool_autoextend_percent is 0");
		return -EPERM;
	}
	for (;;) {
		r = extend_to(pool, option, size_sect + step_sect, err);
		if (!r || r == -ETIMEDOUT || step_sect <= STEP_MIN_SECT)
			break;
		step_sect = MAX(step_sect / STEP_DIVISOR, STEP_MIN_SECT);
	}
	if (!r)
		work_say("log %s/%s has grown to --%s %" PRIu64 "m", pool->vg, pool->name, option,
			 (size_sect + step_sect) / 2048);
	return r;
}

static void space_alarm_raise(const struct pool_record *pool, const struct pool_status *status,
			      const char *cause)
{
	const struct pool_usage *usage = &status->usage;
	char text[ALARM_TEXT_BYTES];

	(void)snprintf(text, sizeof(text), "the thin pool %s (data %" PRIu64 "%%, metadata %"
		       PRIu64 "%%), and %.300s",
		       status->is_full ? "is full" : "is filling up",
		       usage->data_used_sect * 100 / usage->data_sect,
		       usage->metadata_used_sect * 100 / usage->metadata_sect, cause);
	(void)alarm_clear(status->is_full ? ALARM_POOL_SPACE : ALARM_POOL_FULL, pool->dm_uuid);
	pool_alarm_raise(status->is_full ? ALARM_POOL_FULL : ALARM_POOL_SPACE, pool, text,
			 "add space to the VG on each array, or remove snapshots from the pool");
}

/* Without room for metadata, the pool loses writes; without room for data, they only wait. */
static int grow(const struct pool_record *pool, const struct needs *needs, struct cm_errmsg *err)
{
	const struct pool_usage *usage = &needs->status.usage;
	/* A command that waits at a question under the VG lock gives way to this. */
	void *extension = vg_lockspace_extension_begin(pool->vg);
	struct cm_errmsg second;
	int r = extend(pool, "poolmetadatasize", usage->metadata_sect, needs->metadata_sect, err);
	int data_result = extend(pool, "size", usage->data_sect, needs->data_sect,
				 r ? &second : err);

	vg_lockspace_extension_end(extension);
	return r ?: data_result;
}

static int care(struct work *w, struct cm_errmsg *err)
{
	POOL_RECORD_AUTO pool = {};
	struct needs needs = {};
	struct cm_errmsg cause;
	int r;

	if (pool_record_read(w->dm_uuid, &pool))
		return 0;
	r = needs_read(&pool, &needs, err);
	if (!pool_device_exists(w->dm_uuid))
		return 0;
	work_say(WORK_LINE_POOL_FULL " %d", needs.status.is_waiting);
	if (r || needs.status.is_broken)
		pool_alarm_raise(ALARM_POOL_FAILED, &pool,
				 r ? err->text : "the thin pool cannot write its metadata",
				 POOL_FAILED_REMEDY);
	else
		(void)alarm_clear(ALARM_POOL_FAILED, pool.dm_uuid);
	if (needs.status.is_full && !alarm_is_raised(ALARM_POOL_FULL, pool.dm_uuid))
		space_alarm_raise(&pool, &needs.status, "has not grown yet");
	if (needs.data_sect || needs.metadata_sect) {
		r = grow(&pool, &needs, err);
		if (r && pool_device_exists(w->dm_uuid)) {
			cm_err_set(&cause, "cannot grow: %s", err->text);
			space_alarm_raise(&pool, &needs.status, cause.text);
			return r;
		}
		work_say(WORK_LINE_POOL_GROWN);
		work_say(WORK_LINE_POOL_FULL " 0");
	}
	pool_space_alarms_clear(pool.dm_uuid);
	return r;
}

const struct work_ops work_pool_growth_ops = { .verb = "pool-growth", .prepare = care };
