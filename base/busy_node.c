/* SPDX-License-Identifier: GPL-2.0-only */
#include "base/busy_node.h"

#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "base/clock.h"
#include "base/sysfs.h"

#define LEAST_SPAN_MS 100U

/* Returns the number in the field @nr of @line, counted from 0, or 0 if there is none. */
static uint64_t field(const char *line, unsigned int nr)
{
	while (nr--) {
		line += strspn(line, " ");
		line += strcspn(line, " ");
	}
	return strtoull(line, NULL, 10);
}

struct node_load node_load_sample(pid_t child, dev_t disk)
{
	enum { CPU_IDLE = 4, CPU_IOWAIT = 5 };
	enum { DISK_READS = 0, DISK_WRITES = 4, DISK_IN_FLIGHT = 8 };
	enum { CHILD_THREADS = 18 };	/* counted from the end of its name */
	struct node_load load = { .time_ms = cm_clock_ms() };
	const char *name_end;
	char line[512];

	if (cm_sysfs_line(line, sizeof(line), "/proc/stat"))
		load.idle_ticks = field(line, CPU_IDLE) + field(line, CPU_IOWAIT);
	if (disk && cm_sysfs_line(line, sizeof(line), "/sys/dev/block/%u:%u/stat", major(disk),
				  minor(disk))) {
		load.completed = field(line, DISK_READS) + field(line, DISK_WRITES);
		load.in_flight = field(line, DISK_IN_FLIGHT);
	}
	(void)cm_sysfs_line(line, sizeof(line), "/proc/%d/stat", (int)child);
	name_end = strrchr(line, ')') ?: "";
	load.is_child_runnable = !strncmp(name_end, ") R", 3);
	/* One of several threads also blocks while it waits for another, which may be starved. */
	load.is_child_blocked = !strncmp(name_end, ") D", 3) && field(name_end, CHILD_THREADS) == 1;
	return load;
}

bool node_is_busy(struct node_load before, struct node_load after)
{
	if (after.completed != before.completed)
		return true;
	if (after.is_child_blocked)
		return false;
	/* Counters that stand still for only a moment prove nothing. */
	if (after.time_ms - before.time_ms < LEAST_SPAN_MS)
		return true;
	if (before.in_flight && after.in_flight)
		return false;
	/* A child that sleeps may be waiting for a thread or a daemon that gets no processor. */
	return after.is_child_runnable || after.idle_ticks == before.idle_ticks;
}
