/* SPDX-License-Identifier: GPL-2.0-only */
/* checks.c - what must hold in every trace and with every seed. */
#include "test/planner/node.h"

#define PASSES_PER_TICK_MAX 150U

void violation_note(const char *what)
{
	if (!*node.violation)
		(void)snprintf(node.violation, sizeof(node.violation), "at %.3f s: %s",
			       ((double)node.now_ms - EPOCH_MS) / 1000, what);
}

static void check_reachable(void)
{
	const struct model_lv *lv;

	dm_list_iterate_items(lv, &node.model.lvs)
		for_each_leg(nr, lv->failed.is_reporting ? lv->failed.reachable : 0)
			REQUIRE(volume_of(lv->dm_uuid)->passed_gen[nr] == lv->failed.gen,
				"a leg is reported without a test in this generation");
}

static void check_map_failure(const struct model_map *map)
{
	const struct disk *disk = disk_of(map->dev);

	REQUIRE(disk->pathless_ms && node.no_path_timeout_s, "a map fails without a reason");
	REQUIRE(disk->is_failing ||
		node.now_ms >= disk->pathless_ms + node.no_path_timeout_s * 1000ULL,
		"a map fails before no_path_timeout");
	for_each_volume(volume) {
		uint32_t current = volume->legs.set.count ? volume->legs.states.current : BOTH_LEGS;
		bool is_here = false, is_elsewhere = false;

		for_each_leg(nr, volume->has_device ? current : 0) {
			is_here |= disk_of(volume->leg_dev[nr]) == disk;
			is_elsewhere |= !disk_of(volume->leg_dev[nr])->pathless_ms;
		}
		REQUIRE(!is_here || is_elsewhere, "the map of the last current leg fails");
	}
}

static void check_repair(const struct model_lv *lv, bool is_degraded)
{
	const struct volume *volume = volume_of(lv->dm_uuid);
	uint64_t since_ms = is_degraded ? volume->failed_ms : volume->first_refused_ms;
	uint64_t evidence_ms = is_degraded ? node.polled_ms : volume->refused_ms;

	REQUIRE(node.repair_delay_s && since_ms && !(is_degraded && volume->seen_live == BOTH_LEGS),
		"a repair has no reason");
	REQUIRE(evidence_ms >= since_ms + node.repair_delay_s * 1000ULL,
		"a repair comes before repair_delay");
	REQUIRE(evidence_ms > volume->repaired_ms, "a repair relies on old evidence");
}

void check_start(const struct job *job)
{
	const struct job_limits *limits = &job_limits[job->kind];
	const struct run *run;
	uint32_t load = 0;

	dm_list_iterate_items(run, &node.runs) {
		REQUIRE(run->job != job, "a job runs twice at once");
		load += run->job->kind == job->kind &&
			node.now_ms < run->started_ms + limits->slow_s * 1000ULL;
	}
	REQUIRE(load < limits->concurrency, "too many jobs of one kind run");
	if (job->kind == JOB_END_HEAL)
		REQUIRE(volume_of(((const struct model_lv *)job->object)->dm_uuid)->is_temporary,
			"a user's activation is ended");
	else if (job->kind == JOB_REACHABLE)
		check_reachable();
	else if (job->kind == JOB_MAP_QUEUEING && !job->option)
		check_map_failure(job->object);
	else if (job->kind == JOB_REPAIR)
		check_repair(job->object, job->option);
}

void check_pass(uint64_t next_ms)
{
	const struct run *run;

	REQUIRE(next_ms > node.now_ms && ++node.passes_in_tick < PASSES_PER_TICK_MAX,
		"the monitor is in a busy loop");
	dm_list_iterate_items(run, &node.runs) {
		uint64_t end_ms = run->started_ms + job_limits[run->job->kind].deadline_s * 1000ULL;

		REQUIRE(run->job->started_ms == run->started_ms, "a job runs twice at once");
		REQUIRE(run->job->state == JOB_KILLED ? node.now_ms >= end_ms : next_ms <= end_ms,
			"a deadline is not kept");
	}
}

static void check_volume_healed(const struct volume *volume)
{
	REQUIRE(volume->legs.states.current == volume->legs.set.images, "a leg has not returned");
	REQUIRE(dev_is_writable(volume->leg_dev[0]) && dev_is_writable(volume->leg_dev[1]),
		"a leg is still on its old device");
	REQUIRE(!volume->legs.needs_table && !volume->log.wants_refresh && !volume->errors,
		"a table has not been replaced");
	REQUIRE(!volume->record.move, "a move has not ended");
	REQUIRE(volume->store.usage.used_sect * 100 <= volume->store.usage.store_sect * 70,
		"a store has not been extended");
	REQUIRE(!volume->snapshot_count || (!volume->is_lock_outdated &&
		volume->snapshot_count == volume->listing.snapshot_count), "an origin is outdated");
}

void check_healed(void)
{
	const struct model_vg *vg = model_vg_get(&node.model, "vg");

	for_each_volume(volume)
		if (volume->has_device)
			check_volume_healed(volume);
	for (uint32_t i = 0; i < DISKS; i++)
		REQUIRE(node.disk[i].queues, "a map does not queue again");
	REQUIRE(!node.has_marks, "stale marks remain");
	REQUIRE(vg->newest_stamp == node.stamp && dm_list_size(&vg->pvs) == DISKS &&
		dm_list_size(&node.model.lvs) == node.volume_count, "the model is outdated");
}
