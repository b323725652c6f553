/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_no_path.c - no_path_timeout: makes a pathless multipath map fail its I/O, unless it holds
 * the last current leg of a mirror. A mirror cannot simply abandon a queued write, which might land
 * after the leg has been rebuilt. Maps without a leg count too, because an LVM command on any VG
 * waits for the label of every device that it scans.
 *
 * A file for each such map is written first, so that a later clvmd can restore the queueing.
 */
#include <dirent.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/clvmd/cmq.h"
#include "daemons/clvmd/host_services.h"
#include "daemons/clvmd/work.h"
#include "lib/activate/activate.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/device/block_stack.h"
#include "lib/device/multipath.h"

#define POLL_MS		1000
#define RECHECK_MS	10000U	/* of a map that was left alone: LVM's filter may change */
#define MAPS_MAX	4096U
#define ALL_LEGS	(leg_bit(LEGS_MAX) - 1)

/* A map, while it has no path. */
struct dead_map {
	char name[DMDEV_NAME_BYTES];
	char dir[32];		/* in sysfs */
	uint64_t due_ms;
	bool is_seen, queues;
	bool has_mirror;	/* a leg or log of an active mirror lies on it */
	bool is_needed;		/* some mirror cannot continue without it */
};

struct dead_maps {
	unsigned long timeout_s;
	uint32_t count;
	struct dead_map map[MAPS_MAX];
	bool is_leg_dead, is_leg_needed;	/* of the leg at hand */
};

static struct dead_map *map_find(struct dead_maps *maps, const char *name)
{
	for (uint32_t i = 0; i < maps->count; i++)
		if (!strcmp(maps->map[i].name, name))
			return &maps->map[i];
	return NULL;
}

static void map_note(void *ctx, const struct multipath_map *found)
{
	struct dead_maps *maps = ctx;
	struct dead_map *map = map_find(maps, found->name);

	if (found->state.has_path || (!map && maps->count == MAPS_MAX))
		return;
	if (!map) {
		map = &maps->map[maps->count++];
		*map = (struct dead_map){ .due_ms = cm_clock_ms() + maps->timeout_s * 1000 };
		(void)snprintf(map->name, sizeof(map->name), "%s", found->name);
	}
	(void)snprintf(map->dir, sizeof(map->dir), "%s", found->dir);
	map->is_seen = true;
	map->queues = found->state.queues;
}

static void leg_map_note(void *ctx, const struct multipath_map *found)
{
	struct dead_maps *maps = ctx;
	struct dead_map *map = map_find(maps, found->name);

	maps->is_leg_dead |= !found->state.has_path;
	if (!map)
		return;
	map->has_mirror = true;
	map->is_needed |= maps->is_leg_needed;
}

/* Returns those of @legs that lie on a dead map. The log of format 1 is visited with any leg. */
static uint32_t legs_walk(struct dead_maps *maps, const struct mir_live *live, uint32_t legs,
			  bool are_needed)
{
	uint32_t dead = 0;

	maps->is_leg_needed = are_needed;
	for_each_leg(nr, legs) {
		const struct kabi_dev *log = &live->legs.log[nr];

		maps->is_leg_dead = false;
		if (nr < live->leg_count)
			multipath_each_below(live->leg[nr], leg_map_note, maps);
		if (live->legs.set.logs & leg_bit(nr))
			multipath_each_below((struct mir_dev){ log->major, log->minor },
					     leg_map_note, maps);
		dead |= maps->is_leg_dead ? leg_bit(nr) : 0;
	}
	if (!live->legs.set.count && live->has_log)
		multipath_each_below(live->log, leg_map_note, maps);
	return dead;
}

/*
 * cmirrord cannot tell while it starts, or while the mirror is suspended for a change, and both may
 * be waiting for the dead map. The table then decides. That of dm-mirror lacks the failed legs, and
 * our own target holds its I/O if the last current leg fails.
 */
static uint32_t current_legs(const struct mir_live *live)
{
	struct legs_report report;
	struct cm_errmsg ignored;
	uint32_t legs = 0;

	if (!legs_ctl_status(CMIRRORD_SOCKET, live->log_uuid, &report, &ignored) &&
	    report.status.states.gen)
		return report.status.states.current;
	for (uint32_t i = 0; i < live->entry_count; i++)
		if (!live->write_only[live->entry_leg[i]].major)
			legs |= leg_bit(live->entry_leg[i]);
	return legs;
}

static void queueing_note(void *queues, const struct multipath_map *found)
{
	*(bool *)queues |= !found->state.has_path && found->state.queues;
}

/*
 * Without leg states, only the first leg has the regions that are out of sync. Once a leg fails, it
 * causes such regions itself, and writes wait for a repair, which has to run LVM.
 */
static bool waits_for_first_leg(const struct mir_live *live)
{
	struct cm_errmsg ignored;
	struct cmq_status status;
	bool queues = false;

	multipath_each_below(live->leg[0], queueing_note, &queues);
	return queues && !cmq_status(live->log_uuid, &status, &ignored) &&
	       !strcmp(status.state, "active") && status.in_sync_count < status.region_count &&
	       !status.has_failed_leg_anywhere;
}

static void mirror_check(void *maps, const struct record *record)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;
	struct mir_live live;
	uint32_t dead, current, images;

	if (act_probe(record->dm_uuid, &info, &live, &ignored) || !info.exists || !live.is_ours)
		return;
	dead = legs_walk(maps, &live, ALL_LEGS, false);
	if (!dead)
		return;
	images = leg_bit(live.leg_count) - 1;
	if (live.legs.set.count)
		current = current_legs(&live);
	else
		current = waits_for_first_leg(&live) ? leg_bit(0) : images;
	if (!(current & ~dead & images))
		(void)legs_walk(maps, &live, current, true);
}

/*
 * After a node has lost all paths, they return one by one. The first map to return makes the others
 * dispensable, and they get the whole timeout from then on.
 */
static void timeouts_restart(struct dead_maps *maps)
{
	uint64_t due_ms = cm_clock_ms() + maps->timeout_s * 1000;
	bool is_any_needed = false;

	for (uint32_t i = 0; i < maps->count; i++)
		is_any_needed |= maps->map[i].is_needed && maps->map[i].queues;
	for (struct dead_map *map = maps->map; map < maps->map + maps->count; map++)
		if (map->has_mirror ? map->is_needed : is_any_needed)
			map->due_ms = due_ms;
}

static void maps_update(struct dead_maps *maps)
{
	uint32_t kept = 0;

	for (struct dead_map *map = maps->map; map < maps->map + maps->count; map++)
		map->is_seen = map->has_mirror = map->is_needed = false;
	multipath_each(map_note, maps);
	for (uint32_t i = 0; i < maps->count; i++)
		if (maps->map[i].is_seen)
			maps->map[kept++] = maps->map[i];
	maps->count = kept;
	if (kept)
		record_each(mirror_check, maps);
	timeouts_restart(maps);
}

static void failing_map_add(const struct dead_map *map, unsigned long timeout_s)
{
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), NO_PATH_DIR "/%s", map->name);
	(void)mkdir(NO_PATH_DIR, 0700);
	if (!mknod(path, S_IFREG | 0600, 0))
		work_say("log multipath map %s has had no path for %lu s: failing its I/O "
			 "(no_path_timeout)", map->name, timeout_s);
}

/* Returns whether a map under a mirror still queues. */
static bool mirror_maps_expire(const struct dead_maps *maps)
{
	bool is_any_queueing = false;

	for (const struct dead_map *map = maps->map; map < maps->map + maps->count; map++) {
		if (!map->has_mirror || !map->queues)
			continue;
		is_any_queueing = true;
		if (!map->is_needed && cm_clock_ms() >= map->due_ms)
			failing_map_add(map, maps->timeout_s);
	}
	return is_any_queueing;
}

static void scanned_maps_expire(struct dead_maps *maps)
{
	struct device_filter *filter = NULL;
	uint64_t now_ms = cm_clock_ms();

	for (struct dead_map *map = maps->map; map < maps->map + maps->count; map++) {
		if (!map->queues || now_ms < map->due_ms)
			continue;
		map->due_ms = now_ms + RECHECK_MS;
		if (block_stack_has_system(map->dir))
			continue;
		if (!filter)
			filter = device_filter_load();
		if (!filter)
			break;
		if (block_stack_is_scanned(map->dir, filter))
			failing_map_add(map, maps->timeout_s);
	}
	device_filter_free(filter);
}

/* Returns whether the map is to go on failing. */
static bool queueing_update(struct dead_maps *maps, const char *name, bool is_enabled)
{
	const struct dead_map *map = map_find(maps, name);
	struct multipath_state state;

	if (!multipath_read(name, &state))
		return false;
	if (is_enabled && !state.has_path && !(map && map->is_needed)) {
		if (state.queues)	/* multipathd may turn it on again */
			(void)multipath_set_queueing(name, false);
		return true;
	}
	if (!multipath_set_queueing(name, true))
		return true;
	work_say("log multipath map %s queues I/O again: %s", name,
		 state.has_path ? "a path has returned" :
		 is_enabled ? "a mirror cannot continue without it" : "no_path_timeout is off");
	return false;
}

static void failing_maps_update(struct dead_maps *maps, bool is_enabled)
{
	DIR *dir = opendir(NO_PATH_DIR);

	if (!dir)
		return;
	for (const struct dirent *entry; (entry = readdir(dir));)
		if (entry->d_type != DT_DIR && !queueing_update(maps, entry->d_name, is_enabled))
			(void)unlinkat(dirfd(dir), entry->d_name, 0);
	(void)closedir(dir);
	(void)rmdir(NO_PATH_DIR);
}

/* With a timeout, runs until clvmd closes its standard input. */
static int no_path_watch(struct work *w, struct cm_errmsg *err)
{
	unsigned long timeout_s = w->words ? strtoul(w->words, NULL, 10) : 0;
	struct pollfd input = { .fd = STDIN_FILENO, .events = POLLIN };
	static struct dead_maps maps;

	/* Writers wait for this process, and memory fills up with their dirty pages. */
	if (timeout_s && work_protect(err))
		work_say("log no_path_timeout: %s", err->text);
	dmdev_log_to(NULL);	/* a device may be removed at any time */
	maps.timeout_s = timeout_s;
	do {
		if (timeout_s)
			maps_update(&maps);
		/*
		 * While a mirror's map queues, LVM hangs anyway, so errors elsewhere would gain
		 * nothing. Running lvmconfig could also block on that mirror's dirty pages.
		 */
		if (!mirror_maps_expire(&maps))
			scanned_maps_expire(&maps);
		failing_maps_update(&maps, timeout_s != 0);
	} while (timeout_s && poll(&input, 1, POLL_MS) <= 0);
	return 0;
}

const struct work_ops work_no_path_ops = { .verb = "no-path", .prepare = no_path_watch };
