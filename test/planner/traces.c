/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * traces.c - when each rule starts its jobs.
 *
 * STARTS(KIND, S, TIMES, NAME) runs until second S, and compares the starts of that kind since it
 * was last compared. In TIMES, "5x4" is four jobs at second 5, and "5!" is a job with its option.
 * A job takes 0.1 s. Ticks come each second, and cmirrord is polled at even seconds.
 * A change comes after the pass of its second, so the probes of second 0 have already begun.
 */
#include "test/planner/node.h"

#define STARTS(kind, until_s, times, what) \
	IS_STR(starts_take(JOB_##kind, until_s), times, "%s: %s", job_limits[JOB_##kind].name, what)

static struct volume *const mirror = node.volume;
static struct disk *const disk = node.disk;
static struct behavior *const jobs = node.behavior;

static struct journal {
	char text[256];
	size_t last_at;
	uint64_t last_ms;
	uint32_t repeats;
	bool option;
} journals[JOB_KIND_COUNT];

static void start_note(struct run *run)
{
	struct journal *journal = &journals[run->job->kind];
	char repeats[16] = "";

	if (journal->last_ms == node.now_ms && journal->option == run->job->option) {
		(void)snprintf(repeats, sizeof(repeats), "x%u", ++journal->repeats);
	} else {
		journal->last_at = strlen(journal->text);
		journal->last_ms = node.now_ms;
		journal->option = run->job->option;
		journal->repeats = 1;
	}
	(void)snprintf(journal->text + journal->last_at, sizeof(journal->text) - journal->last_at,
		       "%s%g%s%s", journal->last_at ? " " : "",
		       (double)(node.now_ms - EPOCH_MS) / 1000, journal->option ? "!" : "",
		       repeats);
}

static void run_until(uint32_t second)
{
	CM_ASSERT(EPOCH_MS + second * 1000ULL >= node.now_ms);
	node_run(EPOCH_MS + second * 1000ULL);
}

static const char *starts_take(enum job_kind kind, uint32_t until_s)
{
	static struct journal taken;

	run_until(until_s);
	taken = journals[kind];
	memset(&journals[kind], 0, sizeof(taken));
	return *node.violation ? node.violation : taken.text;
}

/* Replaces the node with a healthy one at second 0. */
static void begin(uint32_t mirrors)
{
	if (*node.violation)
		OK(false, "%s", node.violation);
	node_stop();
	node_start(mirrors);
	node.on_start = start_note;
	memset(journals, 0, sizeof(journals));
}

static void scheduler(void)
{
	uint32_t refused = 0;

	begin(1);
	mirror->has_device = false;
	jobs[JOB_CLEANUP] = (struct behavior){ .takes_ms = 1000, .result = -EIO };
	STARTS(CLEANUP, 210, "1 7 18 39 80 141 202", "the delay doubles up to its limit");

	begin(10);
	for_each_volume(volume)
		volume->has_device = false;
	STARTS(CLEANUP, 10, "1x4 1.1x4 1.2x2", "four at once");

	begin(10);
	for_each_volume(volume)
		volume->has_device = false;
	jobs[JOB_CLEANUP].takes_ms = NEVER;
	STARTS(CLEANUP, 120, "1x4 6x4 11x2", "hung jobs do not count");
	STARTS(CLEANUP, 140, "126x4 131x4 136x2", "killed at the deadline, and retried");

	begin(1);
	disk[0].state = DISK_HUNG;
	STARTS(PROBE, 10, "5x3 10x3", "a hung PV blocks only its own");
	(void)starts_take(JOB_PROBE, 400);
	STARTS(PROBE, 406, "405x3", "a killed job that still hangs is not started again");
	disk[0].state = DISK_OK;
	STARTS(PROBE, 410, "410x4", "until it has gone");

	begin(200);
	for_each_volume(volume)
		volume->log.wants_refresh = true;
	jobs[JOB_REFRESH] = (struct behavior){ .takes_ms = 1000, .result = WORK_E_LOST };
	run_until(20);
	for_each_volume(volume)
		refused += volume->refused_ms != 0;
	IS_INT(refused, 200, "jobs that keep failing do not starve the others");
}

static void reloads(void)
{
	begin(200);
	for_each_volume(volume)
		leg_fail(volume, 0);
	STARTS(RELOAD, 2, "0x200", "all mirrors at once");

	begin(1);
	mirror->event_nr++;
	STARTS(RELOAD, 5, "0", "once for an event of the table");
	mirror->has_reload_marker = true;
	STARTS(RELOAD, 10, "5", "an unfinished one");
	mirror->event_nr++;
	jobs[JOB_RELOAD].result = JOB_DEFERRED;
	STARTS(RELOAD, 13, "10 11 12 13", "each second until it succeeds");

	begin(1);
	mirror->has_device = false;
	STARTS(CLEANUP, 10, "1", "once, after plain LVM has deactivated a mirror");
	mirror->has_device = true;
	run_until(20);
	mirror->has_device = false;
	STARTS(CLEANUP, 30, "21", "and when the device goes again");
}

static void errors_begin(enum table_errors errors)
{
	begin(1);
	mirror->errors = errors;
	mirror->event_nr++;
}

static void module_events(void)
{
	struct model_lv *lv;

	begin(200);
	dm_list_iterate_items(lv, &node.model.lvs)
		lv->uses_module = true;
	for_each_volume(volume)
		volume->event_nr++;
	STARTS(RELOAD, 10, "", "none for an event of the module's target");
	mirror->errors = ERRORS_READ;
	mirror->event_nr++;
	STARTS(RELOAD, 12, "11.1", "unless a read has failed");
}

static void refreshes(void)
{
	errors_begin(ERRORS_SUSPEND);
	STARTS(ERRORS, 120, "1 3.1 51 111", "after an event, until they are gone, and each minute");
	STARTS(REFRESH, 120, "1.1", "once for an error that holds the I/O");

	errors_begin(ERRORS_READ);
	jobs[JOB_REFRESH].is_futile = true;
	STARTS(REFRESH, 45, "1.1! 11.6! 32.6!", "ever more rarely for read errors");

	errors_begin(ERRORS_BAD_SECTORS);
	jobs[JOB_REWRITE].is_futile = true;
	STARTS(REWRITE, 45, "1.1 11.6 32.6", "ever more rarely for bad sectors");
	STARTS(REFRESH, 45, "", "not for bad sectors");

	begin(1);
	mirror->log.wants_refresh = jobs[JOB_REFRESH].is_futile = true;
	STARTS(REFRESH, 110, "2 6 12 22 40 72 104", "ever more rarely while it does not help");
	mirror->log.wants_refresh = false;
	run_until(150);
	mirror->log.wants_refresh = true;
	STARTS(REFRESH, 160, "152 156", "promptly again after a quiet time");
	jobs[JOB_REFRESH].result = -EBUSY;
	STARTS(REFRESH, 175, "162 166 170 174", "steadily while it is refused");

	begin(1);
	mirror->log.wants_refresh = mirror->legs.needs_table = true;
	jobs[JOB_RELOAD].takes_ms = 3000;
	STARTS(REFRESH, 5, "4", "only if it is still wanted after a reload");
}

static void legs(void)
{
	begin(30);
	disk[0].state = DISK_FAILED;
	STARTS(PROBE, 10, "5x4 6 8 10x4", "per PV, and faster with a failed leg");
	STARTS(FAIL_LEGS, 10, "5.1", "one job for 20 legs");
	disk[0].state = DISK_READ_ONLY;
	STARTS(TEST_LEGS, 17, "12.1 14.1 16.1", "after each probe that succeeds");
	IS_INT(node.leg_tests, 3, "a PV that refuses writes costs one test per run");
	disk[0].state = DISK_OK;
	STARTS(REACHABLE, 30, "18.2", "one report, when the PV accepts writes");
	STARTS(RELOAD, 30, "5.2x20 19x20", "when the legs fail and return");
}

static void leg_tests(void)
{
	begin(4);
	mirror->has_bad_leg = true;
	leg_fail(&mirror[0], 0);
	leg_fail(&mirror[3], 0);
	STARTS(REACHABLE, 10, "4.2", "a bad leg does not hold up the next on its PV");

	begin(1);
	leg_fail(mirror, 0);
	mirror->legs.states.offline = 1;
	STARTS(TEST_LEGS, 10, "", "not for an offline leg");

	begin(1);
	leg_fail(mirror, 0);
	jobs[JOB_TEST_LEGS].takes_ms = 5000;
	run_until(3);
	legs_return(mirror, 1);
	leg_fail(mirror, 0);
	STARTS(REACHABLE, 13, "12.1", "a test of an earlier generation does not count");

	begin(1);
	leg_fail(mirror, 0);
	jobs[JOB_TEST_LEGS].takes_ms = 5000;
	run_until(3);
	mirror->listing.extents++;
	node.stamp++;
	STARTS(REACHABLE, 13, "12.1", "nor does a test of other extents");

	begin(1);
	node.peer_lacks_legs = true;
	leg_fail(mirror, 0);
	run_until(3);
	disk[0].state = DISK_HUNG;
	jobs[JOB_REACHABLE].result = -EAGAIN;
	STARTS(REACHABLE, 9, "2.2 7 8.1", "withdrawn when the PV hangs, and retried");
	jobs[JOB_REACHABLE].result = 0;
	STARTS(REACHABLE, 20, "10.2", "until cmirrord has it");
	IS_INT(mirror->reachable, 0, "the retry carries the withdrawal");
	monitor_restart();
	STARTS(REACHABLE, 30, "20", "a new monitor withdraws what the last may have reported");
}

static void degraded_begin(uint32_t delay_s, bool is_set)
{
	begin(1);
	node.repair_delay_s = delay_s;
	node.is_repair_delay_set = is_set;
	disk[0].state = DISK_FAILED;
	leg_fail(mirror, 0);
}

static void repairs_of_failed_legs(void)
{
	degraded_begin(20, true);
	STARTS(REPAIR, 150, "20! 82! 144!", "after repair_delay, then each minute");

	degraded_begin(0, true);
	STARTS(REPAIR, 100, "", "never with repair_delay 0");

	degraded_begin(20, false);
	STARTS(SETTINGS, 100, "20 82", "each minute while a repair is due");
	node.lvm.replaces_legs = true;
	STARTS(REPAIR, 150, "144.1!", "only if it is configured");

	degraded_begin(20, true);
	run_until(10);
	node.cmirrord_hangs = true;
	STARTS(REPAIR, 40, "", "not on old leg states");
	node.cmirrord_hangs = false;
	jobs[JOB_REPAIR].result = JOB_DEFERRED;
	STARTS(REPAIR, 43, "40! 42!", "with the lock, it waits for newer states");

	degraded_begin(20, true);
	run_until(10);
	volume_set_phase(mirror, RECORD_CHANGING);
	run_until(14);
	volume_set_phase(mirror, RECORD_ACTIVE);
	STARTS(REPAIR, 40, "20!", "a change does not restart the delay");

	degraded_begin(100, true);
	jobs[JOB_REPAIR].takes_ms = 10000;
	run_until(102);
	legs_return(mirror, 1);
	run_until(104);
	leg_fail(mirror, 0);
	STARTS(REPAIR, 210, "100! 204!", "a leg that fails during a repair gets the whole delay");
}

static void lost_begin(void)
{
	degraded_begin(20, false);
	volume_lose_states(mirror);
}

static void repairs_of_lost_parts(void)
{
	lost_begin();
	mirror->log.wants_refresh = true;
	STARTS(REPAIR, 100, "22.1 86.1", "after repair_delay of refused refreshes");

	lost_begin();
	mirror->log.wants_refresh = true;
	run_until(11);
	mirror->log.wants_refresh = false;
	run_until(30);
	mirror->log.wants_refresh = true;
	STARTS(REPAIR, 60, "52.1", "a gap in the evidence restarts the delay");

	lost_begin();
	node.has_writers = true;
	run_until(11);
	disk[0].state = DISK_OK;
	run_until(15);
	disk[0].state = DISK_FAILED;
	STARTS(REPAIR, 60, "38.1", "so does a refresh that succeeds");

	lost_begin();
	mirror->has_reload_marker = true;
	jobs[JOB_RELOAD].result = WORK_E_LOST;
	STARTS(REPAIR, 30, "20.1", "for a single log that no reload can open");

	lost_begin();
	mirror->first_refused_ms = node.now_ms;
	for (uint32_t second = 0; second < 40; second += 15) {
		run_until(second);
		mirror->refused_ms = node.now_ms;
		planner_parked(&node.model, model_lv_find(&node.model, "0"), !second, node.now_ms);
	}
	STARTS(REPAIR, 100, "30", "for a mirror that a change has left suspended");
}

static void move_begin(void)
{
	begin(1);
	mirror->record.move = RECORD_MOVE_COPYING;
	mirror->legs.set.id[1] = LEG_ID_TEMPORARY;
	mirror->log.is_copied = false;
	mirror->generation++;
}

static void moves(void)
{
	move_begin();
	STARTS(END_MOVE, 10, "", "not during the copy");
	mirror->log.is_copied = jobs[JOB_END_MOVE].is_futile = true;
	mirror->log.rank = 2;
	STARTS(END_MOVE, 40, "24 39", "after the turns of the command and two lower nodes");
	node.is_quorate = false;
	STARTS(END_MOVE, 80, "", "not without quorum");

	move_begin();
	leg_fail(mirror, 1);
	STARTS(END_MOVE, 20, "2!", "aborted when the destination fails");

	move_begin();
	mirror->log.is_copied = node.peer_lacks_legs = true;
	leg_fail(mirror, 0);
	STARTS(END_MOVE, 20, "", "not while a real leg is away");

	move_begin();
	mirror->log.rank = 1;
	leg_fail(mirror, 1);
	run_until(3);
	legs_return(mirror, leg_bit(1));
	STARTS(END_MOVE, 20, "6!", "aborted although the destination returns");

	move_begin();
	mirror->legs.states.committed = BOTH_LEGS;
	node.peer_lacks_legs = true;
	leg_fail(mirror, 1);
	STARTS(END_MOVE, 10, "", "not before the failure is committed");
	mirror->legs.states.committed = leg_bit(0);
	STARTS(END_MOVE, 20, "10!", "but then");
}

static void questions(void)
{
	begin(2);
	STARTS(ANSWER, 10, "", "none without a question");
	jobs[JOB_ANSWER].is_futile = true;
	mirror[0].legs.marks_ask = mirror[1].legs.marks_ask = 1;
	STARTS(ANSWER, 13, "10 11.1 12.2", "at once, for all LVs, and again while one stays open");
	mirror[0].legs.marks_ask = mirror[1].legs.marks_ask = 0;
	STARTS(ANSWER, 20, "", "not after that");

	begin(1);
	mirror->is_changing = true;
	mirror->generation++;
	mirror->legs.marks_ask = 1;
	STARTS(ANSWER, 1, "0", "also during a change");
}

static void snapshots(void)
{
	begin(1);
	volume_fill_store(mirror, 50);
	STARTS(SETTINGS, 10, "", "not for a store that is half empty");
	volume_fill_store(mirror, 70);
	STARTS(SETTINGS, 30, "11 22", "repeatedly for a fuller one");
	volume_fill_store(mirror, 71);
	STARTS(EXTEND, 40, "31", "once, above the threshold");
	volume_fill_store(mirror, 90);
	mirror->store.is_served_here = false;
	STARTS(EXTEND, 50, "", "only on the server");
	mirror->store.is_served_here = true;
	node.lvm.autoextend.threshold = 100;
	STARTS(EXTEND, 60, "", "not with the policy off");
	volume_fill_store(mirror, 100);
	STARTS(EXTEND, 65, "61!", "for a full store, whatever the settings are");

	begin(1);
	jobs[JOB_EXTEND].result = -EIO;
	volume_fill_store(mirror, 71);
	STARTS(EXTEND, 20, "1.1 3.2 7.3 15.4", "ever more slowly while it fails");
	volume_fill_store(mirror, 100);
	STARTS(EXTEND, 30, "21! 23.1! 27.2!", "at once again when writes wait");

	begin(1);
	volume_fill_store(mirror, 0);
	mirror->store.is_invalid = true;
	jobs[JOB_UNMOUNT].result = -ENODEV;
	run_until(2);
	jobs[JOB_UNMOUNT] = (struct behavior){ .takes_ms = 1000 };
	STARTS(UNMOUNT, 30, "1.1 6.2", "an invalid snapshot, until that succeeds");

	begin(1);
	mirror->snapshot_count = mirror->listing.snapshot_count = 2;
	mirror->generation++;
	STARTS(PROBE, 4, "2x4 4x4", "faster in a VG with an origin");
	STARTS(PRUNE, 10, "", "not on metadata from before the snapshot");
	mirror->listing.snapshot_count = 1;
	node.stamp++;
	STARTS(PRUNE, 20, "12.4", "after plain LVM has removed a snapshot");
	mirror->is_lock_outdated = true;
	jobs[JOB_RELOCK].result = JOB_DEFERRED;
	STARTS(RELOCK, 27, "20 23.1 26.2", "while the lock is outdated");
	mirror->is_changing = true;
	mirror->generation++;
	STARTS(RELOCK, 40, "", "not during a change");

	begin(1);
	STARTS(QUEUE_LIMITS, 10, "", "not without snapshots");
	mirror->snapshot_count = mirror->listing.snapshot_count = 1;
	mirror->generation++;
	STARTS(QUEUE_LIMITS, 100, "10 13.1", "after a change of an origin, and after its reload");
	jobs[JOB_QUEUE_LIMITS].result = -EIO;
	mirror->generation++;
	STARTS(QUEUE_LIMITS, 110, "100 103.1 106.2", "until it succeeds");

	begin(1);
	STARTS(QUEUE_LIMITS, 10, "", "not while the PVs stay as they are");
	model_lv_find(&node.model, "0")->vg->cache_gains++;
	STARTS(QUEUE_LIMITS, 100, "10", "once after a PV has gained a write cache");
}

static void local_stores(void)
{
	begin(1);
	volume_fill_store(mirror, 0);
	mirror->store.is_invalid = true;
	STARTS(HELD_STORE, 5, "", "not for a store of csnapd");
	mirror->store.local_ms = 1;
	jobs[JOB_HELD_STORE].result = -EIO;
	STARTS(LOCAL_STORES, 7, "6 7", "every second, with dm-snapshot");
	jobs[JOB_HELD_STORE].result = 0;
	STARTS(HELD_STORE, 20, "6 8.1", "until an invalidation is on disk");
	run_until(22);
	mirror->store.is_invalid = false;
	mirror->store.is_held = true;
	STARTS(HELD_STORE, 24, "23 24", "once for each time that it is seen held");
	STARTS(END_MERGE, 26, "", "not before the merge is complete");
	mirror->store.is_merged = true;
	STARTS(END_MERGE, 28, "27 28", "then until the snapshot is gone");
	STARTS(RESTART_MERGE, 30, "", "not for a merge that runs");
	mirror->store.has_merge_failed = true;
	STARTS(RESTART_MERGE, 45, "31 41.1", "every ten seconds while it has failed");

	begin(1);
	volume_fill_store(mirror, 0);
	STARTS(FIND_STORE, 5, "", "not for a readable store");
	mirror->store.is_unreadable = true;
	STARTS(FIND_STORE, 30, "6 11.1 16.2 21.3 26.4", "while csnapd cannot read it");

	begin(1);
	STARTS(PLAIN_LVM, 10, "", "not while nothing changes");
	volume_set_phase(mirror, 0);
	mirror->has_device = true;
	STARTS(PLAIN_LVM, 20, "10", "when an LV has a device without a record");
}

static void no_path_begin(uint32_t index)
{
	begin(1);
	node.no_path_timeout_s = 5;
	disk[index].state = DISK_NO_PATH;
}

static void maps(void)
{
	no_path_begin(0);
	STARTS(MAP_QUEUEING, 10, "6", "off after no_path_timeout");
	disk[0].queues = true;
	STARTS(MAP_QUEUEING, 20, "11", "off again after multipathd has turned it on");
	disk[0].state = DISK_OK;
	monitor_restart();
	STARTS(MAP_QUEUEING, 20, "20!", "on when a path returns, also by a new monitor");
	disk[0].state = DISK_NO_PATH;
	STARTS(MAP_QUEUEING, 30, "26", "the whole timeout after a short return");

	no_path_begin(0);
	disk[1].state = disk[EMPTY_DISK].state = DISK_NO_PATH;
	STARTS(MAP_QUEUEING, 20, "", "stays on when all paths are lost");
	disk[1].state = DISK_OK;
	STARTS(MAP_QUEUEING, 30, "25 26.1", "a new timeout when one returns; mirrors come first");

	no_path_begin(0);
	leg_fail(mirror, 1);
	node.peer_lacks_legs = true;
	STARTS(MAP_QUEUEING, 20, "", "stays on for the last current leg");
	node.cmirrord_hangs = true;
	monitor_restart();
	STARTS(MAP_QUEUEING, 40, "", "also when only the table shows that");

	no_path_begin(0);
	mirror->legs.states.current = leg_bit(0);
	mirror->synced_ms = node.now_ms + 20500;
	STARTS(MAP_QUEUEING, 20, "", "stays on for the source of a copy");
	run_until(24);
	node.cmirrord_hangs = true;	/* so its leg stays current */
	run_until(30);
	disk[1].state = DISK_NO_PATH;
	STARTS(MAP_QUEUEING, 40, "25 31!", "off after the copy, and on when it is needed again");

	no_path_begin(EMPTY_DISK);
	jobs[JOB_MAP_FILTER].result = -EPERM;
	STARTS(MAP_FILTER, 20, "6 16.1", "repeated for a map without a mirror");
	jobs[JOB_MAP_FILTER].result = 0;
	STARTS(MAP_QUEUEING, 30, "26.3", "off only if LVM scans that map");

	no_path_begin(EMPTY_DISK);
	jobs[JOB_MAP_FILTER].takes_ms = 5000;
	run_until(7);
	disk[EMPTY_DISK].state = DISK_OK;
	run_until(9);
	disk[EMPTY_DISK].state = DISK_NO_PATH;
	STARTS(MAP_QUEUEING, 30, "20", "a new timeout if a path was back during the filter job");
}

static void offered_paths(void)
{
	no_path_begin(0);
	run_until(3);
	disk[0].offer = (struct path_offer){ .paths = 1, .failures = 7 };
	STARTS(MAP_QUEUEING, 40, "26", "off 20 s later if multipathd has yet to try a path");

	no_path_begin(0);
	disk[0].offer = (struct path_offer){ .paths = 1, .failures = 7 };
	run_until(3);
	disk[0].offer.failures++;
	STARTS(MAP_QUEUEING, 40, "6", "but not if that path has failed again");
}

static void unsynced_stop(void)
{
	begin(2);
	mirror[1].log.is_copied = false;
	mirror[1].synced_ms = NEVER;
	volume_set_phase(mirror, 0);
	run_until(2);
	volume_set_phase(&mirror[1], 0);
	STARTS(METADATA, 10, "0.2 2.2", "without the usual gap if a mirror stops out of sync");
}

static void inactive_logs(void)
{
	struct model_vg *vg;

	begin(2);
	vg = model_lv_find(&node.model, "0")->vg;
	volume_set_phase(mirror, RECORD_STOPPING);
	run_until(1);
	volume_set_phase(mirror, 0);
	STARTS(METADATA, 10, "0.2 5.3", "again when a slow deactivation has ended");
	OK(!vg->last_unsynced_stop, "a mirror that was in sync leaves no doubt");
	STARTS(METADATA, 70, "37.4 69.5", "repeated while a mirror is inactive");
	mirror[1].log.is_copied = false;
	mirror[1].synced_ms = NEVER;
	run_until(75);
	jobs[JOB_METADATA] = (struct behavior){ .takes_ms = 20000, .result = -EIO };
	volume_set_phase(&mirror[1], 0);
	run_until(80);
	OK(vg->last_unsynced_stop, "one that was not in sync does");
	OK(!vg_read_is_stuck(vg, node.now_ms), "a slow read is not stuck");
	run_until(90);
	OK(vg_read_is_stuck(vg, node.now_ms), "a hung one is");
	vg->metadata.heard_ms = node.now_ms - 1000;
	OK(!vg_read_is_stuck(vg, node.now_ms), "unless it still lists LVs on a busy node");
	jobs[JOB_METADATA] = (struct behavior){ .takes_ms = JOB_MS, .result = -EAGAIN };
	run_until(96);
	OK(vg_read_is_stuck(vg, node.now_ms), "and so is a failed one");
	run_until(110);
	OK(!vg_read_is_stuck(vg, node.now_ms), "but not one that has a table left to verify");
}

static void shared_vgs(void)
{
	begin(1);
	node.lockspace++;
	STARTS(SHARED_VGS, 300, "3", "after a lockspace has changed");
	jobs[JOB_SHARED_VGS].result = JOB_DEFERRED;
	STARTS(SHARED_VGS, 340, "303.1 333.2", "rarely, unless a VG is not started");
	jobs[JOB_SHARED_VGS].result = -EIO;
	run_until(365);
	OK(!vg_list_is_stuck(&node.model, node.now_ms), "the list outlasts one failure");
	run_until(370);
	OK(vg_list_is_stuck(&node.model, node.now_ms), "but not two");

	begin(0);
	node.lockspace = 0;
	(void)starts_take(JOB_SHARED_VGS, 10);
	node.lockspace = 2;
	STARTS(SHARED_VGS, 12, "11", "at once for a new VG");
}

static void late_storage(void)
{
	begin(0);
	node.lockspace = 0;
	monitor_restart();
	for (uint32_t i = 0; i < DISKS; i++)
		disk[i].state = DISK_FAILED;
	node.is_starting = true;
	STARTS(AUTOSTART, 600, "", "not before LVM finds the VG");
	jobs[JOB_AUTOSTART].result = -EIO;
	disk_renumber(&disk[0]);
	STARTS(AUTOSTART, 700, "604.1 614.2 634.3 674.4", "with a PV, and again after a refusal");
	disk_renumber(&disk[1]);
	STARTS(AUTOSTART, 710, "704.1", "at once with another PV");
	node.is_quorate = false;
	STARTS(AUTOSTART, 800, "", "not without quorum");
	node.is_quorate = true;
	(void)starts_take(JOB_AUTOSTART, 1000);
	node.model.cluster_changes++;
	jobs[JOB_AUTOSTART].result = 0;
	STARTS(AUTOSTART, 2000, "1002", "at once with another node, and never after a success");
}

static void purge(void)
{
	begin(1);
	STARTS(PURGE, 100, "", "not without a change");
	node.lockspace++;
	STARTS(PURGE, 200, "111", "after a VG has started");
	jobs[JOB_PURGE].result = JOB_DEFERRED;
	node.stamp++;
	STARTS(PURGE, 250, "215.1 245.3", "after a commit, and again while files are too young");
	jobs[JOB_PURGE].result = 0;
	STARTS(PURGE, 4000, "275.5 3875.6", "then hourly");
}

static void moving_damage(void)
{
	begin(1);
	disk[0].has_damaged_metadata = true;
	run_until(11);
	disk[0].has_damaged_metadata = false;
	disk[1].has_damaged_metadata = true;
	STARTS(METADATA, 30, "5.3 15.3", "when the damage has moved to another PV between probes");
}

static void vgs(void)
{
	begin(2);
	volume_set_phase(&mirror[1], 0);
	STARTS(METADATA, 1, "0.2", "after a change of the tables");
	mirror->generation++;
	STARTS(METADATA, 10, "5.3", "with a pause before the next");
	OK(model_lv_find(&node.model, "1"), "an inactive LV stays in the model");
	node.volume_count--;
	node.stamp++;
	STARTS(METADATA, 20, "15.3", "once after a commit of plain LVM");
	OK(!model_lv_find(&node.model, "1"), "a removed LV leaves it");
	node.model.uevents++;
	STARTS(SEARCH, 300, "260.1", "only as a backstop in a healthy VG");
	node.has_fork = true;
	node.stamp++;
	STARTS(SEARCH, 340, "307.4 338.5", "while the PVs disagree");

	begin(1);
	run_until(1);
	node.stamp++;
	mirror->generation++;
	run_until(2);
	node.stamp--;
	STARTS(METADATA, 100, "1.2 32.3", "again after a commit that is undone between probes");

	begin(1);
	run_until(1);
	node.stamp++;
	node.model.probes_request_ms = node.now_ms;
	STARTS(METADATA, 10, "1.3", "without waiting for the next probe if a report is outdated");

	degraded_begin(0, false);
	STARTS(SEARCH, 40, "2 5.1 21.2 37.3", "while a leg is lost");
	STARTS(MARKS, 40, "0.5 2.6 33.7", "when legs or PVs change, and as a backstop");
	disk_renumber(&disk[0]);
	STARTS(SEARCH, 43, "42", "after a uevent");
	STARTS(REACHABLE, 50, "43.1", "a leg returns on another device");

	begin(200);
	node.rank = 2;
	for_each_volume(volume)
		volume->log.rank = 1;
	run_until(2);
	leg_fail(mirror, 0);
	disk[0].state = DISK_FAILED;
	STARTS(MARKS, 40, "4.8", "a turn is longer in a large VG, and needs the mirror");
	jobs[JOB_SEARCH].takes_ms = 1500;
	node.model.uevents++;
	run_until(43);
	disk_renumber(&disk[0]);
	STARTS(SEARCH, 49, "4 42 48", "with a pause as long as the last search");

	begin(1);
	node.rank = 2;
	run_until(2);
	node.has_marks = true;
	STARTS(MARKS, 52, "7.5", "after the turns of two lower nodes");
	node.has_marks = true;
	node.stamp++;
	STARTS(MARKS, 70, "65.5", "later while another node commits");
	node.model.witness_generation++;
	run_until(71);
	node.model.witness_generation++;
	STARTS(WITNESS, 90, "70 75.1", "after each change, with a pause");
}

static void domains(void)
{
	struct legs_placement *placement = &mirror->listing.placement;

	begin(1);
	*placement = (struct legs_placement){ .id = { 11, 12 } };
	node.stamp++;
	node.cmirrord_hangs = true;
	node.model.has_cmirrord = false;
	STARTS(DOMAINS, 10, "", "not without cmirrord");
	node.cmirrord_hangs = false;
	STARTS(DOMAINS, 20, "10", "once when it answers");
	memset(&placement->domains, 1, sizeof(placement->domains));
	node.stamp++;
	STARTS(DOMAINS, 60, "25.4", "once after a change of the tags");
}

static void stale_begin(uint32_t mirrors, enum staleness stale)
{
	begin(mirrors);
	for_each_volume(volume) {
		leg_fail(volume, 1);
		volume_set_phase(volume, 0);
		volume->listing.stale = stale;
	}
}

static void comparisons(void)
{
	degraded_begin(20, true);
	disk[0].state = DISK_OK;
	mirror->needs_comparison = true;
	mirror->legs.states.left_gen[0] = mirror->legs.states.gen;
	jobs[JOB_COMPARE].takes_ms = 9900;
	STARTS(COMPARE, 30, "3 13 23", "for as long as cmirrord asks");
	STARTS(REPAIR, 40, "", "not during a comparison");
	mirror->legs.states.gen++;
	for (uint32_t second = 41; second < 45; second++) {
		run_until(second);
		IS_INT(mirror->reachable, 1, "a TICK does not withdraw the leg");
	}

	stale_begin(1, STALE_HEALABLE);
	mirror->needs_comparison = true;
	STARTS(END_HEAL, 100, "", "not during a comparison");
}

static void healing(void)
{
	stale_begin(1, STALE_HEALABLE);
	STARTS(HEAL, 100, "15.3", "once, when the user has had time to activate the mirror");
	STARTS(END_HEAL, 100, "22", "as soon as the leg is current");
	STARTS(STALE_ALARMS, 100, "0.3 15.4 22.1 26", "at each step, and not in between");

	stale_begin(1, STALE_HEALABLE);
	node.rank = 2;
	STARTS(HEAL, 36, "35.3", "after the turns of two lower nodes");
	mirror->is_temporary = false;
	STARTS(END_HEAL, 100, "", "not after a user's activation");

	stale_begin(1, STALE_HEALABLE);
	mirror->has_bad_leg = true;
	STARTS(END_HEAL, 50, "46", "when the leg does not return");
	STARTS(HEAL, 500, "15.3 61.1 121.2 241.3 481.4", "then ever more rarely");

	begin(1);
	mirror->is_temporary = true;
	mirror->log.is_copied = false;
	mirror->generation++;
	run_until(99);
	mirror->log.is_copied = true;
	STARTS(END_HEAL, 110, "100", "not before the copy that a killed command has started");
}

static void unfinished_work(void)
{
	begin(1);
	volume_set_phase(mirror, 0);
	mirror->listing.is_unsynced = true;
	STARTS(HEAL, 100, "15.3", "once for a first copy");
	STARTS(FINISH, 100, "", "not without leftovers");

	begin(1);
	volume_set_phase(mirror, 0);
	mirror->listing.has_merge = true;
	STARTS(HEAL, 70, "60.3", "for a merge, after a minute");

	begin(1);
	node.has_leftovers = true;
	node.stamp++;
	STARTS(FINISH, 100, "11.4", "once for the same metadata");
	node.stamp++;
	node.rank = 2;
	STARTS(FINISH, 200, "123.1", "after a commit and the turns of two lower nodes");
	node.stamp++;
	node.is_quorate = false;
	STARTS(FINISH, 300, "", "not without quorum");
}

static void healing_limits(void)
{
	stale_begin(1, STALE_OFFLINE);
	STARTS(HEAL, 100, "", "not for an offline leg");

	stale_begin(1, STALE_HEALABLE);
	node.is_quorate = false;
	STARTS(HEAL, 100, "", "not without quorum");

	stale_begin(1, STALE_HEALABLE);
	jobs[JOB_HEAL].result = JOB_DEFERRED;
	STARTS(HEAL, 50, "15.3 30.4 45.5", "at a steady pace while another node has the mirror");

	stale_begin(6, STALE_HEALABLE);
	jobs[JOB_END_HEAL].result = -EBUSY;
	STARTS(HEAL, 100, "15.3 15.4 15.5 15.6 22.1 22.2", "also beside mirrors that stay open");

	stale_begin(2, STALE_HEALABLE);
	run_until(10);
	planner_fact(&node.model, &(struct job){ .started_ms = node.now_ms },
		     &(struct fact){ .type = FACT_SHARED, .uuid = "1" });
	STARTS(HEAL, 30, "15.3 25", "later if another job has seen the mirror running");

	stale_begin(6, STALE_HEALABLE);
	STARTS(HEAL, 100, "15.3 15.4 15.5 15.6 22.1 22.2", "four mirrors at a time");
}

static void scrubs(void)
{
	begin(1);
	STARTS(SCRUB, 100, "", "not before the first request");
	node.model.scrub_requests++;
	STARTS(SCRUB, 4000, "101 3701.1", "after a request, and then hourly");
	jobs[JOB_SCRUB].result = JOB_DEFERRED;
	node.model.scrub_requests++;
	STARTS(SCRUB, 4040, "4001 4002.12 4032.42", "often while a scrub waits");
	node.model.cluster_changes++;
	STARTS(SCRUB, 4050, "4041", "and when its node may have failed");
	node.is_quorate = false;
	STARTS(SCRUB, 4200, "", "not without quorum");

	begin(1);
	run_until(10);
	node.model.scrub_records++;
	STARTS(SCRUB, 4000, "3610", "to spread the record of a new mirror");
}

static void alarms(void)
{
	begin(1);
	STARTS(EXPIRE, 6, "2 4 6", "every two seconds");
	node.model.has_stall = true;
	run_until(8);
	node.model.has_stall = false;
	STARTS(STALLS, 20, "6 7 8 8.1", "each tick of a stall, and once after it");
	node.model.cluster_changes++;
	STARTS(REDUNDANCY, 30, "22", "after a change in the cluster");
	volume_set_phase(mirror, 0);
	mirror->listing.legs = 1;
	STARTS(REDUNDANCY, 40, "32.3", "when an inactive mirror has lost a leg");
	node.model.has_redundancy_alarm = true;
	STARTS(REDUNDANCY, 80, "52.4 72.5", "often during the alarm");
	node.model.has_redundancy_alarm = false;
	STARTS(REDUNDANCY, 400, "372.6", "rarely otherwise");
}

static void hung_arrays(void)
{
	begin(1);
	jobs[JOB_METADATA].takes_ms = NEVER;
	mirror->generation++;
	disk[1].state = DISK_HUNG;
	STARTS(METADATA, 20, "0.2", "waits for a PV that hangs");
	jobs[JOB_METADATA].takes_ms = JOB_MS;
	leg_fail(mirror, 1);
	mirror->legs.states.committed = mirror->legs.states.live;
	mirror->legs.states.offline = leg_bit(1);
	STARTS(METADATA, 30, "25", "starts anew once that PV is hidden");

	begin(1);
	jobs[JOB_METADATA].takes_ms = NEVER;
	mirror->generation++;
	disk[1].state = DISK_HUNG;
	STARTS(METADATA, 200, "0.2 35", "or, only once, when it has hung for long");
}

static bool is_hidden_at(uint32_t second, const struct disk *wanted)
{
	const struct model_vg *vg;
	const struct model_pv *pv;

	run_until(second);
	dm_list_iterate_items(vg, &node.model.vgs)
		dm_list_iterate_items(pv, &vg->pvs)
			if (pv->dev == wanted->dev)
				return pv->hide_ms && pv->hide_ms <= node.now_ms;
	abort();
}

static void slow_arrays(void)
{
	begin(1);
	disk[1].probe_ms = 1500;
	OK(!is_hidden_at(20, &disk[1]), "a slow PV stays visible while its leg is in use");
	leg_fail(mirror, 1);
	mirror->legs.states.committed = mirror->legs.states.live;
	mirror->legs.states.offline = leg_bit(1);
	OK(is_hidden_at(40, &disk[1]), "and counts as missing once that is offline");
	for (uint32_t i = 0; i < DISKS; i++)
		disk[i].probe_ms = 1500;
	OK(!is_hidden_at(60, &disk[1]), "but not if all PVs are as slow");

	begin(1);
	disk[1].probe_ms = 1500;
	leg_fail(mirror, 1);
	mirror->legs.states.committed = mirror->legs.states.live;
	mirror->has_bad_leg = true;
	run_until(10);
	dm_list_item(dm_list_first(&node.model.vgs), struct model_vg)->deadline_s = 40;
	OK(!is_hidden_at(20, &disk[1]), "nor if its leg has failed, which must be able to return");
}

static void missed_discards(void)
{
	struct model_lv lv = { .log.is_synced = true, .legs.set.images = BOTH_LEGS };

	OK(!lv_can_miss_discards(&lv), "a log that has stopped misses no discard");
	lv.legs.states = (struct leg_states){ .gen = 1, .current = leg_bit(0) };
	OK(lv_can_miss_discards(&lv), "a leg that is away can");
}

void traces_run(void)
{
	node_start(0);
	scheduler();
	reloads();
	module_events();
	refreshes();
	legs();
	leg_tests();
	repairs_of_failed_legs();
	repairs_of_lost_parts();
	moves();
	questions();
	snapshots();
	local_stores();
	maps();
	offered_paths();
	unsynced_stop();
	inactive_logs();
	shared_vgs();
	purge();
	late_storage();
	moving_damage();
	vgs();
	domains();
	scrubs();
	comparisons();
	healing();
	healing_limits();
	unfinished_work();
	alarms();
	hung_arrays();
	slow_arrays();
	missed_discards();
	node_stop();
}
