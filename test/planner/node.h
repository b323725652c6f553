/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * node.h - a simulated node around clvmd's planner: one VG, its disks and its two-legged mirrors.
 *
 * A test changes the variable `node` and calls node_run(). Mirror i lies on disks i % 3 and
 * (i + 1) % 3, and the last disk is an empty PV. Each disk is a multipath map.
 */
#ifndef CM_TEST_PLANNER_NODE_H
#define CM_TEST_PLANNER_NODE_H

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "daemons/clvmd/planner/planner.h"
#include "test/lib/tap.h"

#define DISKS		4U
#define EMPTY_DISK	(DISKS - 1)
#define VOLUMES_MAX	200U
#define BOTH_LEGS	3U
#define JOB_MS		100U	/* unless a test says otherwise */
#define EPOCH_MS	70000U	/* second 0 of a test; the monitor has run for 40 s by then */

enum disk_state { DISK_OK, DISK_FAILED, DISK_READ_ONLY, DISK_HUNG, DISK_NO_PATH, DISK_STATES };

struct disk {
	enum disk_state state;
	dev_t dev;			/* modulo DISKS, it is the disk's index */
	bool queues, is_failing, has_damaged_metadata;
	uint64_t probe_ms;		/* that a probe takes, beyond the usual */
	struct path_offer offer;
	uint64_t pathless_ms;		/* since when the ticks have seen it so; 0 = not */
};

struct volume {
	struct record record;
	uint64_t generation;
	struct lv_listing listing;
	struct cml_legs_status legs;
	struct lv_log log;
	struct lv_store store;
	enum table_errors errors;
	dev_t leg_dev[2];
	uint32_t event_nr, snapshot_count;
	uint32_t reachable;		/* as reported to cmirrord */
	uint64_t synced_ms;
	bool has_device, has_bad_leg, has_reload_marker, is_changing, is_lock_outdated;
	bool is_temporary, needs_comparison;
	/* What the monitor was told, for the checks */
	uint32_t seen_live;
	uint64_t passed_gen[2], failed_ms, first_refused_ms, refused_ms, repaired_ms;
};

struct behavior {
	uint64_t takes_ms;
	int result;			/* with any but 0, the job has no effect */
	bool is_futile;			/* likewise */
};

struct run {
	struct dm_list list;
	struct job *job;
	struct behavior behavior;
	uint64_t started_ms;
	uint32_t disks;			/* a mask: it cannot end while one of them hangs */
	uint32_t fact_count;
	struct fact *fact;		/* from its copy of the model */
};

struct node {
	uint64_t now_ms, polled_ms;
	struct disk disk[DISKS];
	struct volume volume[VOLUMES_MAX];
	uint32_t volume_count, repair_delay_s, no_path_timeout_s, rank;
	uint64_t lockspace, stamp;
	struct lvm_settings lvm;
	bool is_repair_delay_set, is_quorate, has_marks, has_fork, has_leftovers, has_writers;
	bool is_starting, cmirrord_hangs, peer_lacks_legs;
	struct behavior behavior[JOB_KIND_COUNT];
	void (*on_start)(struct run *run);
	bool checks_wakeups;		/* adds passes in which nothing may be due */

	struct model model;
	struct dm_list runs;
	uint32_t starts[JOB_KIND_COUNT], leg_tests, passes_in_tick;
	char violation[160];		/* the first one */
};

extern struct node node;

#define for_each_volume(v) \
	for (struct volume *(v) = node.volume; (v) < node.volume + node.volume_count; (v)++)
#define REQUIRE(condition, what) ((condition) ? (void)0 : violation_note(what))

/* world.c */
void world_init(uint32_t volume_count);
void world_tick(void);
bool disk_hangs(const struct disk *disk);
bool dev_is_readable(dev_t dev);
bool dev_is_writable(dev_t dev);
void disk_renumber(struct disk *disk);
void volume_set_phase(struct volume *volume, enum record_phase phase);
void volume_lose_states(struct volume *volume);
void volume_fill_store(struct volume *volume, uint64_t percent);
void leg_fail(struct volume *volume, uint32_t nr);
void legs_return(struct volume *volume, uint32_t legs);

static inline struct disk *disk_of(dev_t dev)
{
	return &node.disk[dev % DISKS];
}

static inline struct volume *volume_of(const char *dm_uuid)
{
	return &node.volume[strtoul(dm_uuid, NULL, 10)];
}

/* monitor.c */
void node_start(uint32_t volume_count);
void node_run(uint64_t until_ms);
void node_stop(void);
void monitor_restart(void);

/* jobs.c */
void run_begin(struct run *run);
int run_complete(const struct run *run);

/* checks.c */
void violation_note(const char *what);
void check_start(const struct job *job);
void check_pass(uint64_t next_ms);
void check_healed(void);

/* traces.c, seeds.c */
void traces_run(void);
void seeds_run(uint64_t first, uint64_t count);

#endif
