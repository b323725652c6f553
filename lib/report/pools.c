/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/pools.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/timed_call.h"
#include "lib/activate/pool_devices.h"

#define SECTOR_BYTES 512U

const char *report_pool_state_word(enum report_pool_state state)
{
	static const char *const words[] = { "unknown", "standby", "running", "full", "failed" };

	static_assert(CM_ARRAY_COUNT(words) == REPORT_POOL_STATE_COUNT);
	return words[state];
}

static void record_add(void *ctx, const char *dm_uuid)
{
	struct report *report = ctx;
	POOL_RECORD_AUTO record = {};
	struct report_pool *pool;

	if (pool_record_read(dm_uuid, &record) || !record.volume_count)
		return;
	report->pool = reallocarray(report->pool, report->pool_count + 1, sizeof(*pool));
	CM_ASSERT(report->pool);
	pool = &report->pool[report->pool_count++];
	*pool = (struct report_pool){
		.chunk_bytes = (uint64_t)record.chunk_sect * SECTOR_BYTES,
		.active_volumes = record.volume_count,
		.virtual_bytes = record.virtual_sect * SECTOR_BYTES,
	};
	(void)snprintf(pool->uuid, sizeof(pool->uuid), "%s", dm_uuid);
	(void)snprintf(pool->name, sizeof(pool->name), "%s/%s", record.vg, record.name);
}

static void status_take(struct report_pool *pool)
{
	POOL_RECORD_AUTO record = {};
	struct pool_status status;
	struct cm_errmsg ignored;

	if (!pool_device_exists(pool->uuid) || pool_record_read(pool->uuid, &record) ||
	    pool_status_read(&record, &status, &ignored)) {
		pool->state = pool_device_exists(pool->uuid) ? REPORT_POOL_UNKNOWN :
							       REPORT_POOL_STANDBY;
		return;
	}
	pool->data_bytes = status.usage.data_sect * SECTOR_BYTES;
	pool->data_used_bytes = status.usage.data_used_sect * SECTOR_BYTES;
	pool->metadata_bytes = status.usage.metadata_sect * SECTOR_BYTES;
	pool->metadata_used_bytes = status.usage.metadata_used_sect * SECTOR_BYTES;
	pool->state = status.is_broken ? REPORT_POOL_FAILED :
		      status.is_full ? REPORT_POOL_FULL : REPORT_POOL_RUNNING;
}

static int by_name(const void *a, const void *b)
{
	return strcmp(((const struct report_pool *)a)->name, ((const struct report_pool *)b)->name);
}

/* The status of a pool waits for a commit, which may hang on the disks. */
int report_pools_read(struct report *report, int timeout_s)
{
	struct time_limit limit = { .end_ms = cm_clock_ms() + (uint64_t)timeout_s * 1000 };
	struct timed_call call = {};
	struct report_pool *shared;
	size_t bytes;

	pool_record_each(record_add, report);
	if (!report->pool_count)
		return 0;
	qsort(report->pool, report->pool_count, sizeof(*report->pool), by_name);
	bytes = report->pool_count * sizeof(*report->pool);
	shared = shared_memory_alloc(bytes);
	if (!shared)
		return -ENOMEM;
	memcpy(shared, report->pool, bytes);
	if (timed_call_fork(&call)) {
		for (uint32_t i = 0; i < report->pool_count; i++)
			status_take(&shared[i]);
		timed_call_return(&call, 0);
	}
	(void)timed_call_finish(&call, &limit);
	memcpy(report->pool, shared, bytes);
	shared_memory_free(shared, bytes);
	return 0;
}
