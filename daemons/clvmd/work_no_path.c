/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_no_path.c - no_path_timeout: makes a pathless multipath map fail its I/O, if all mirrors
 * on it can continue elsewhere. A mirror cannot simply abandon a queued write, which might land
 * after the leg has been rebuilt.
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
#include "daemons/clvmd/host_services.h"
#include "daemons/clvmd/work.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/mirror/activate.h"
#include "lib/mirror/multipath.h"

#define POLL_MS		1000
#define MAPS_MAX	1024U

/* A map below a mirror, while it has no path. */
struct dead_map {
	char name[DMDEV_NAME_BYTES];
	uint64_t since_ms;
	bool is_seen, queues;
	bool is_needed;		/* some mirror cannot continue without it */
};

struct dead_maps {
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

static void map_note(void *ctx, const char *name, const struct multipath_state *state)
{
	struct dead_maps *maps = ctx;
	struct dead_map *map = map_find(maps, name);

	maps->is_leg_dead |= !state->has_path;
	if (state->has_path || (!map && maps->count == MAPS_MAX))
		return;
	if (!map) {
		map = &maps->map[maps->count++];
		*map = (struct dead_map){ .since_ms = cm_clock_ms() };
		(void)snprintf(map->name, sizeof(map->name), "%s", name);
	}
	map->is_seen = true;
	map->queues = state->queues;
	map->is_needed |= maps->is_leg_needed;
}

/* Returns those of @legs that lie on a dead map. The log of format 1 counts as part of leg 0. */
static uint32_t legs_walk(struct dead_maps *maps, const struct mir_live *live, uint32_t legs,
			  bool are_needed)
{
	uint32_t dead = 0;

	maps->is_leg_needed = are_needed;
	for_each_leg(nr, legs) {
		const struct kabi_dev *log = &live->legs.log[nr];

		maps->is_leg_dead = false;
		if (nr < live->leg_count)
			multipath_each_below(live->leg[nr], map_note, maps);
		if (live->legs.set.logs & leg_bit(nr))
			multipath_each_below((struct mir_dev){ log->major, log->minor }, map_note,
					     maps);
		if (!nr && !live->legs.set.count && live->has_log)
			multipath_each_below(live->log, map_note, maps);
		dead |= maps->is_leg_dead ? leg_bit(nr) : 0;
	}
	return dead;
}

static void mirror_check(void *maps, const struct record *record)
{
	struct legs_report report;
	struct cm_errmsg ignored;
	struct dmdev_info info;
	struct mir_live live;
	uint32_t dead, current = 0;

	if (act_probe(record->dm_uuid, &info, &live, &ignored) || !info.exists || !live.is_ours)
		return;
	dead = legs_walk(maps, &live, leg_bit(LEGS_MAX) - 1, false);
	if (!dead)
		return;
	if (!legs_ctl_status(CMIRRORD_SOCKET, live.log_uuid, &report, &ignored) &&
	    report.status.states.gen)
		current = report.status.states.current;
	if (!(current & ~dead & live.legs.set.images) || !(current & ~dead & live.legs.set.logs))
		(void)legs_walk(maps, &live, current ? current : dead, true);
}

static void maps_update(struct dead_maps *maps)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < maps->count; i++)
		maps->map[i].is_seen = maps->map[i].is_needed = false;
	record_each(mirror_check, maps);
	for (uint32_t i = 0; i < maps->count; i++)
		if (maps->map[i].is_seen)
			maps->map[kept++] = maps->map[i];
	maps->count = kept;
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
	do {
		if (timeout_s)
			maps_update(&maps);
		for (const struct dead_map *map = maps.map; map < maps.map + maps.count; map++)
			if (map->queues && !map->is_needed &&
			    cm_clock_ms() - map->since_ms >= timeout_s * 1000)
				failing_map_add(map, timeout_s);
		failing_maps_update(&maps, timeout_s != 0);
	} while (timeout_s && poll(&input, 1, POLL_MS) <= 0);
	return 0;
}

const struct work_ops work_no_path_ops = { .verb = "no-path", .prepare = no_path_watch };
