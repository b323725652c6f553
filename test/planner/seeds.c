/* SPDX-License-Identifier: GPL-2.0-only */
/* seeds.c - random faults. */
#include <inttypes.h>

#include "base/hash.h"
#include "test/planner/node.h"

#define VOLUMES		6U
#define FAULTS		60U
#define HEAL_MS		120000U
#define EMPTY_MS	10000U

static uint64_t random_state, pv_jobs_hash;

static uint32_t below(uint32_t limit)
{
	random_state++;
	return (uint32_t)(cm_hash64(0, &random_state, sizeof(random_state)) % limit);
}

static void job_disturb(struct run *run)
{
	static const int results[] = { -EIO, -EAGAIN, -ECHILD };
	bool is_slow = !below(run->job->kind == JOB_TEST_LEGS ? 2 : 10);

	run->behavior.takes_ms = 1 + below(is_slow ? 8000 : 300);
	if (!below(300))
		run->behavior.takes_ms = NEVER;
	if (!below(10))
		run->behavior.result = results[below(CM_ARRAY_COUNT(results))];
}

static void volume_disturb(struct volume *volume)
{
	switch (below(7)) {
	case 0:
		leg_fail(volume, below(2));	/* on another node */
		break;
	case 1:
		volume->errors = ERRORS_READ + below(3);
		volume->event_nr++;
		break;
	case 2:
		volume_fill_store(volume, below(100));
		break;
	case 3:
		volume->record.move = RECORD_MOVE_COPYING + below(2);
		volume->generation++;
		break;
	case 4:
		volume->snapshot_count = 2;
		volume->listing.snapshot_count = below(3);
		volume->is_lock_outdated = below(2);
		volume->generation++;
		node.stamp++;
		break;
	default:
		if (volume->has_device && !below(3))
			volume_set_phase(volume, 0);
		else if (dev_is_writable(volume->leg_dev[0]) && dev_is_writable(volume->leg_dev[1]))
			volume_set_phase(volume, RECORD_ACTIVE);
	}
}

static void node_disturb(void)
{
	struct disk *disk = &node.disk[below(DISKS)];
	uint32_t choice = below(21);

	if (choice < 9) {
		disk->state = below(3) ? below(DISK_STATES) : DISK_OK;
	} else if (choice == 9) {
		disk_renumber(disk);
	} else if (choice == 10) {
		monitor_restart();
	} else if (choice == 11) {
		for_each_volume(volume)
			if (volume->legs.states.gen && !node.cmirrord_hangs)
				volume->legs.states.gen++;
	} else if (choice < 15) {
		disk->queues = true;	/* by multipathd */
		node.cmirrord_hangs = !below(6);
		node.peer_lacks_legs = !below(4);
		node.is_quorate = below(6);
		node.has_writers = below(2);
	} else {
		volume_disturb(&node.volume[below(VOLUMES)]);
	}
}

static void faults_end(void)
{
	struct run *run;

	node.on_start = NULL;
	node.cmirrord_hangs = node.peer_lacks_legs = false;
	node.is_quorate = node.has_writers = true;
	for (uint32_t i = 0; i < DISKS; i++)
		node.disk[i].state = DISK_OK;
	dm_list_iterate_items(run, &node.runs)
		run->behavior.takes_ms = 0;
}

static void everything_remove(void)
{
	const struct model *model = &node.model;

	for_each_volume(volume)
		volume_set_phase(volume, 0);
	node.lockspace = 0;
	node_run(node.now_ms + EMPTY_MS);
	REQUIRE(dm_list_empty(&model->vgs) && dm_list_empty(&model->lvs) &&
		dm_list_empty(&model->maps) && !dm_hash_get_num_entries(model->by_uuid) &&
		!dm_hash_get_num_entries(model->by_log), "the model is not empty");
}

static void faults_heal(uint64_t seed)
{
	random_state = seed << 20;
	node_start(VOLUMES);
	volume_lose_states(&node.volume[0]);
	node.on_start = job_disturb;
	node.checks_wakeups = seed % 2;
	node.repair_delay_s = below(2) ? below(10) : below(100);
	node.is_repair_delay_set = below(2);
	node.lvm.replaces_legs = below(2);
	node.no_path_timeout_s = below(8);
	node.rank = below(3);
	for (uint32_t i = 0; i < FAULTS; i++) {
		node_disturb();
		node_run(node.now_ms + 1 + below(below(3) ? 2000 : 20000));
	}
	faults_end();
	node_run(node.now_ms + HEAL_MS);
	check_healed();
	everything_remove();
	node_stop();
}

static void pv_job_note(struct run *run)
{
	const struct model_pv *pv = run->job->object;
	enum job_kind kind = run->job->kind;

	if (kind >= JOB_PROBE && kind <= JOB_TEST_LEGS && pv->dev % DISKS != EMPTY_DISK)
		pv_jobs_hash += cm_hash64(pv->dev << 8 | kind, &node.now_ms, sizeof(node.now_ms));
}

/* A hash of when the jobs of the other PVs start. */
static uint64_t pv_jobs_beside(uint64_t seed, enum disk_state state)
{
	random_state = seed << 20;
	pv_jobs_hash = 0;
	node_start(VOLUMES);
	node.on_start = pv_job_note;
	node.disk[EMPTY_DISK].state = state;
	for (uint32_t i = 0; i < FAULTS / 6; i++) {
		struct disk *disk = &node.disk[below(EMPTY_DISK)];

		disk->state = below(DISK_HUNG);
		node_run(node.now_ms + below(10000));
	}
	node_stop();
	return pv_jobs_hash;
}

static void hang_is_isolated(uint64_t seed)
{
	uint64_t expected = pv_jobs_beside(seed, DISK_OK);

	if (!*node.violation)
		REQUIRE(pv_jobs_beside(seed, DISK_HUNG) == expected, "a hung PV delays another");
}

static void seeds_try(void (*test)(uint64_t seed), const char *name, uint64_t first, uint64_t count)
{
	for (uint64_t seed = first; seed < first + count; seed++) {
		test(seed);
		if (*node.violation) {
			OK(false, "%s; repeat: planner 1 %" PRIu64, node.violation, seed);
			return;
		}
	}
	OK(count, "%s: %" PRIu64 " seeds from %" PRIu64, name, count, first);
}

void seeds_run(uint64_t first, uint64_t count)
{
	seeds_try(faults_heal, "random faults heal", first, count);
	seeds_try(hang_is_isolated, "a hung PV delays no other", first, count);
}
