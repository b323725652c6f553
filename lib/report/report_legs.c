/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * report_legs.c - what the kernel says of a mirror: its table, the health of its legs, the disks
 * below them, its I/O.
 *
 * In a child process: with the stock client the kernel hands a question for the status on to
 * cmirrord, and waits for ever, and beyond any signal, if that has just died. The child works on a
 * shared copy, and says of each mirror when it is done with it.
 */
#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/sysfs.h"
#include "base/timed_call.h"
#include "lib/activate/guard.h"
#include "lib/activate/leg_devices.h"
#include "lib/activate/target.h"
#include "lib/device/dm_auto.h"
#include "lib/device/private_name.h"
#include "lib/device/queue_limits.h"
#include "lib/report/report_int.h"

#define WAIT_MS		2000
#define LEAST_WAIT_MS	300	/* so that a slow cmirrord is not blamed on the kernel */

struct shared {
	struct {
		_Atomic bool has_table, has_health;
		struct report_mirror mirror;
	} at[REPORT_MIRRORS_MAX];
};

/* ---- sysfs (Documentation/ABI/stable/sysfs-block, testing/sysfs-block-dm) ---- */

void report_sysfs_line(char *text, size_t size, const char *fmt, ...)
{
	char path[512], line[512] = "";
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(path, sizeof(path), fmt, args);
	va_end(args);
	(void)cm_sysfs_line(line, sizeof(line), "%s", path);
	report_text(text, size, line);
}

static void disk_add(char disks[REPORT_TEXT_BYTES], const char *kernel_name)
{
	char dm_name[REPORT_NAME_BYTES], path[2 * REPORT_TEXT_BYTES];
	size_t len = strlen(disks);

	report_sysfs_line(dm_name, sizeof(dm_name), "/sys/class/block/%s/dm/name", kernel_name);
	(void)snprintf(path, sizeof(path), "%s/dev/%s%s", len ? "," : "", *dm_name ? "mapper/" : "",
		       *dm_name ? dm_name : kernel_name);
	if (len + strlen(path) < REPORT_TEXT_BYTES)
		report_text(disks + len, REPORT_TEXT_BYTES - len, path);
}

static void disks_read(struct mir_dev dev, char disks[REPORT_TEXT_BYTES])
{
	struct dirent **entry;
	char path[64];
	int count;

	(void)snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/slaves", dev.major, dev.minor);
	count = scandir(path, &entry, NULL, versionsort);
	for (int i = 0; i < count; i++) {
		if (*entry[i]->d_name != '.' &&
		    cm_sysfs_number("%s/%s/size", path, entry[i]->d_name) != LEG_PAD_SECT)
			disk_add(disks, entry[i]->d_name);
		free(entry[i]);
	}
	if (count >= 0)
		free(entry);
}

static void leg_read(struct mir_dev dev, struct report_leg *leg)
{
	DM_POOL_AUTO *mem = dm_pool_create("leg", 512);
	char dm_name[REPORT_NAME_BYTES], uuid[8], *vg, *lv, *layer;

	leg->major = dev.major;
	leg->minor = dev.minor;
	report_sysfs_line(dm_name, sizeof(dm_name), "/sys/dev/block/%u:%u/dm/name", dev.major,
			  dev.minor);
	report_sysfs_line(uuid, sizeof(uuid), "/sys/dev/block/%u:%u/dm/uuid", dev.major, dev.minor);
	if (mem && !strncmp(uuid, "LVM-", 4) && dm_split_lvm_name(mem, dm_name, &vg, &lv, &layer))
		report_text(leg->name, sizeof(leg->name), lv);
	else
		report_text(leg->name, sizeof(leg->name), dm_name);
	if (!*leg->name)
		(void)snprintf(leg->name, sizeof(leg->name), "%u:%u", dev.major, dev.minor);
	disks_read(dev, leg->disks);
}

static void legs_read(struct report_mirror *mirror, const struct mir_live *live, bool with_devices)
{
	mirror->leg_count = live->leg_count;
	for (uint32_t nr = 0; nr < live->leg_count; nr++) {
		mirror->leg[nr].nr = nr;
		if (with_devices && live->leg[nr].major)
			leg_read(live->leg[nr], &mirror->leg[nr]);
	}
	mirror->log_copy_count = 0;
	for_each_leg(nr, live->legs.set.logs) {
		uint32_t copy = mirror->log_copy_count++;

		mirror->log_copy[copy].nr = nr;
		if (!with_devices)
			continue;
		leg_read(live->log_copy[copy], &mirror->log_copy[copy]);
		disks_read(live->log_copy[copy], mirror->log_disks);
	}
}

static void counts_read(struct report_mirror *mirror)
{
	struct report_counts *counts = &mirror->counts;
	char line[512];

	report_sysfs_line(line, sizeof(line), "/sys/dev/block/%u:%u/stat", mirror->major,
			  mirror->minor);
	(void)sscanf(line, "%" SCNu64 " %*s %" SCNu64 " %*s %" SCNu64 " %*s %" SCNu64,
		     &counts->reads, &counts->read_bytes, &counts->writes, &counts->write_bytes);
	counts->read_bytes *= 512;
	counts->write_bytes *= 512;
}

static void leg_counts_read(struct report_mirror *mirror, struct dm_hash_table *targets)
{
	struct target_status status;

	target_status_find(targets, (struct mir_dev){ mirror->major, mirror->minor }, &status);
	if (status.leg_count != mirror->leg_count)
		return;
	mirror->is_balancing = status.is_balancing;
	for (uint32_t i = 0; i < status.leg_count; i++) {
		const struct target_leg *from = &status.leg[i];
		struct report_leg *to = &mirror->leg[i];

		report_text(to->read_policy, sizeof(to->read_policy),
			    read_policy_name(from->policy));
		to->reads = from->reads;
		to->read_errors = from->read_errors;
		to->write_errors = from->write_errors;
		to->rewrites = from->rewrites;
		to->recent_read_us = from->recent_us;
		to->slow_write_us = from->slow_write_us;
		to->has_deadline = !from->is_alive &&
				   guard_deadline_of(makedev(to->major, to->minor), 0);
		to->is_slow = from->is_slow;
		to->is_newly_slow = from->is_newly_slow;
		to->timed_reads = from->timed_reads;
		to->timed_read_us = from->timed_ns / 1000;
	}
}

/* ---- device-mapper ---- */

struct target {
	struct dm_task *task;
	struct dm_info info;
	uint64_t len_sect;
	char *params;
};

/* Whether the device is there and a mirror. In any case @target->task is the caller's, or NULL. */
static bool target_get(int type, const char *dm_name, struct target *target)
{
	char *kind = NULL;
	uint64_t start;

	target->task = dm_task_create(type);
	if (!target->task || !dm_task_set_name(target->task, private_name_apply(dm_name).text) ||
	    !dm_task_no_open_count(target->task) || !dm_task_no_flush(target->task) ||
	    !dm_task_run(target->task) || !dm_task_get_info(target->task, &target->info))
		return false;
	(void)dm_get_next_target(target->task, NULL, &start, &target->len_sect, &kind,
				 &target->params);
	return kind && target->params && !strcmp(kind, "mirror");
}

/* Returns whether it runs. The table is the kernel's own memory: nobody is asked. */
static bool table_read(struct report_mirror *mirror, struct mir_live *live, bool with_devices,
		       struct dm_hash_table *targets)
{
	struct target target;
	bool is_it = target_get(DM_DEVICE_TABLE, mirror->dm_name, &target) &&
		     !mir_line_parse(target.params, live) && !strcmp(live->log_uuid, mirror->uuid);

	CM_STATIC_ASSERT(REPORT_LEGS_MAX == MIR_LEGS_MAX);
	/* After a change of the mirror, cmirrord's states may be those of other legs. */
	if (is_it && mirror->has_leg_states)
		is_it = !memcmp(&live->legs.set, &mirror->leg_set, sizeof(mirror->leg_set));
	if (is_it && with_devices)
		leg_devices_find(dm_task_get_uuid(target.task), live);
	if (target.task)
		dm_task_destroy(target.task);
	if (!is_it)
		return false;
	mirror->size_bytes = target.len_sect * 512;
	mirror->major = target.info.major;
	mirror->minor = target.info.minor;
	mirror->has_offsets = live->has_offsets;
	mirror->event_nr = target.info.event_nr;
	legs_read(mirror, live, with_devices);
	if (with_devices)
		counts_read(mirror);
	leg_counts_read(mirror, targets);
	return !target.info.suspended;
}

static enum report_leg_health health_of(dm_status_mirror_health_t letter)
{
	const char *letters = "ARSDF", *at = strchr(letters, (int)letter);

	return at && *at ? (enum report_leg_health)(REPORT_LEG_OK + (at - letters)) :
			   REPORT_LEG_UNKNOWN;
}

static void status_read(struct report_mirror *mirror, const struct mir_live *live)
{
	DM_POOL_AUTO *mem = dm_pool_create("status", 512);
	struct dm_status_mirror *status;
	struct target target;

	if (target_get(DM_DEVICE_STATUS, mirror->dm_name, &target) && mem &&
	    dm_get_status_mirror(mem, target.params, &status))
		for (uint32_t i = 0; i < status->dev_count && i < live->entry_count; i++) {
			struct mir_dev dev = { status->devs[i].major, status->devs[i].minor };
			enum report_leg_health health = health_of(status->devs[i].health);
			uint32_t nr = live->entry_leg[i];

			/* A leg that is alone is in the table twice. */
			if ((mir_dev_equal(dev, live->leg[nr]) ||
			     mir_dev_equal(dev, live->write_only[nr])) &&
			    health > mirror->leg[nr].health)
				mirror->leg[nr].health = health;
		}
	if (target.task)
		dm_task_destroy(target.task);
}

/* A leg that fails raises an event (fail_mirror() in dm-raid1.c); a new table, where all are well
 * again, does not. */
static bool is_well_still(const struct report_mirror *mirror, const struct report_mirror *was)
{
	if (!was || was->major != mirror->major || was->minor != mirror->minor ||
	    was->event_nr != mirror->event_nr || was->leg_count != mirror->leg_count)
		return false;
	for (uint32_t i = 0; i < was->leg_count; i++)
		if (was->leg[i].health != REPORT_LEG_OK)
			return false;
	return true;
}

static void silent(int level, const char *file, int line, int dm_errno, const char *fmt, ...)
{
	(void)level, (void)file, (void)line, (void)dm_errno, (void)fmt;
}

void report_kernel_lock(const struct report_ask *ask)
{
	int fd = ask->kernel_lock ? open(ask->kernel_lock, O_RDONLY) : -1;

	if (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB))
		_exit(1);
}

/* All tables before any status, which may hang. */
static int child_run(const struct report *report, const struct report_ask *ask,
		     const bool *is_skipped, struct shared *shared)
{
	const struct report *last = ask->last;
	struct dm_hash_table *targets;
	static struct mir_live live[REPORT_MIRRORS_MAX];
	bool runs[REPORT_MIRRORS_MAX];

	report_kernel_lock(ask);
	dm_log_with_errno_init(silent);
	targets = target_index_read();
	for (uint32_t i = 0; i < report->mirror_count; i++) {
		if (is_skipped[i])
			continue;
		shared->at[i].mirror = report->mirror[i];
		runs[i] = *report->mirror[i].dm_name &&
			  table_read(&shared->at[i].mirror, &live[i], !ask->is_brief, targets);
		shared->at[i].has_table = true;
	}
	for (uint32_t i = 0; i < report->mirror_count; i++) {
		struct report_mirror *mirror = &shared->at[i].mirror;

		if (is_skipped[i])
			continue;
		if (runs[i] &&
		    is_well_still(mirror, last ? report_mirror_find(last, mirror->uuid) : NULL))
			for (uint32_t leg = 0; leg < mirror->leg_count; leg++)
				mirror->leg[leg].health = REPORT_LEG_OK;
		else if (runs[i])
			status_read(mirror, &live[i]);
		shared->at[i].has_health = true;
	}
	return 0;
}

/* ---- the parent ---- */

static void results_take(struct report *report, const struct shared *shared)
{
	for (uint32_t i = 0; i < report->mirror_count; i++) {
		bool has_health;

		if (!shared->at[i].has_table)
			continue;
		has_health = shared->at[i].has_health;
		report->mirror[i] = shared->at[i].mirror;
		for (uint32_t leg = 0; !has_health && leg < REPORT_LEGS_MAX; leg++)
			report->mirror[i].leg[leg].health = REPORT_LEG_UNKNOWN;
	}
}

struct time_limit report_kernel_limit(const struct report_ask *ask)
{
	uint64_t now_ms = cm_clock_ms();
	uint64_t end_ms = ask->is_brief ? MAX(ask->end_ms, now_ms + LEAST_WAIT_MS) :
					  now_ms + (uint64_t)(ask->kernel_wait_ms ?: WAIT_MS);

	return (struct time_limit){ .end_ms = end_ms, .allows_busy_node = true };
}

void report_legs_look(struct report *report, const struct report_ask *ask,
		      const struct report_targets *targets)
{
	static struct timed_call call;
	bool is_skipped[REPORT_MIRRORS_MAX], skips_all = true;
	struct time_limit limit;
	struct shared *shared;

	for (uint32_t i = 0; i < report->mirror_count; i++) {
		is_skipped[i] = targets && report_targets_confirm(targets, &report->mirror[i]);
		skips_all &= is_skipped[i];
	}
	shared = skips_all ? NULL : shared_memory_alloc(sizeof(*shared));
	if (!shared)
		return;
	dm_lib_release();	/* its descriptor would be gone in the child */
	if (timed_call_fork(&call))
		timed_call_return(&call, child_run(report, ask, is_skipped, shared));
	limit = report_kernel_limit(ask);
	report->is_kernel_silent = timed_call_finish(&call, &limit) != 0;
	results_take(report, shared);
	shared_memory_free(shared, sizeof(*shared));
}
