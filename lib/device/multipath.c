/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/multipath.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "base/block_path.h"
#include "base/dev_number.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "lib/device/dm_auto.h"
#include "lib/device/dmdev.h"

/* The kernel keeps these up to date by itself, and sends no command for them. */
static bool is_offered(dev_t path)
{
	char text[32];

	return cm_sysfs_line(text, sizeof(text), "/sys/dev/block/%u:%u/device/state", major(path),
			     minor(path)) && !strcmp(text, "running") &&
	       cm_sysfs_line(text, sizeof(text), "/sys/dev/block/%u:%u/device/access_state",
			     major(path), minor(path)) && !strncmp(text, "active/", 7);
}

/* A path is "MAJOR:MINOR A|F FAIL_COUNT". */
static void status_parse(const char *status, struct multipath_state *state)
{
	for (const char *at = status; (at = strchr(at, ' '));) {
		char *end;
		dev_t path = cm_dev_parse(++at, &end);

		if (path && !strncmp(end, " A ", 3)) {
			state->has_path = true;
		} else if (path && !strncmp(end, " F ", 3) && is_offered(path)) {
			state->offered_paths++;
			state->offered_failures += (uint32_t)strtoul(end + 3, NULL, 10);
		}
	}
}

static void table_parse(const char *table, struct multipath_state *state)
{
	state->queues = strstr(table, " queue_if_no_path ") != NULL;
}

static bool line_parse(int request, const char *name,
		       void (*parse)(const char *, struct multipath_state *),
		       struct multipath_state *state)
{
	DM_TASK_AUTO *task = dm_task_create(request);
	char *type = NULL, *params = NULL;
	uint64_t start, len;
	bool is_map;

	if (!task)
		return false;
	/* The device may turn out to be dm-crypt, whose table holds a key. */
	if (dm_task_set_name(task, name) && dm_task_no_flush(task) && dm_task_secure_data(task) &&
	    dm_task_run(task))
		(void)dm_get_next_target(task, NULL, &start, &len, &type, &params);
	is_map = type && params && !strcmp(type, "multipath");
	if (is_map)
		parse(params, state);
	return is_map;
}

bool multipath_read(const char *name, struct multipath_state *state)
{
	struct multipath_state found = { .has_path = false };

	if (!line_parse(DM_DEVICE_TABLE, name, table_parse, &found) ||
	    !line_parse(DM_DEVICE_STATUS, name, status_parse, &found))
		return false;
	*state = found;
	return true;
}

bool multipath_set_queueing(const char *name, bool queues)
{
	DM_TASK_AUTO *task = dm_task_create(DM_DEVICE_TARGET_MSG);

	return task && dm_task_set_name(task, name) && dm_task_set_sector(task, 0) &&
	       dm_task_set_message(task, queues ? "queue_if_no_path" : "fail_if_no_path") &&
	       dm_task_run(task);
}

static bool attribute_read(const char *dir, const char *attribute, char text[DMDEV_NAME_BYTES])
{
	return cm_sysfs_line(text, DMDEV_NAME_BYTES, "%s/dm/%s", dir, attribute);
}

/* Returns whether the device is a map. Most are LVs, which need no ioctl. */
static bool map_visit(const char *dir, multipath_fn *fn, void *ctx)
{
	char name[DMDEV_NAME_BYTES], uuid[DMDEV_NAME_BYTES];
	struct multipath_map map = { .name = name, .dir = dir };

	if (attribute_read(dir, "uuid", uuid) && !strncmp(uuid, "LVM-", 4))
		return false;
	if (!attribute_read(dir, "name", name) || !multipath_read(name, &map.state))
		return false;
	fn(ctx, &map);
	return true;
}

void multipath_each(multipath_fn *fn, void *ctx)
{
	PATH_EACH(dir, "/sys/block/dm-*")
		(void)map_visit(dir, fn, ctx);
}

static void slaves_walk(const char *dir, multipath_fn *fn, void *ctx)
{
	PATH_EACH(slave, "%s/slaves/*", dir)
		if (!map_visit(slave, fn, ctx))
			slaves_walk(slave, fn, ctx);
}

void multipath_each_at(dev_t dev, multipath_fn *fn, void *ctx)
{
	if (!map_visit(block_dir(dev).text, fn, ctx))
		slaves_walk(block_dir(dev).text, fn, ctx);
}

bool multipath_is_map(const char *dir)
{
	char uuid[DMDEV_NAME_BYTES];

	return attribute_read(dir, "uuid", uuid) && !strncmp(uuid, "mpath-", 6);
}

/* A path can have LVs among its holders. */
bool multipath_is_path_of(const char *dir, const char *map)
{
	PATH_EACH(holder, "%s/{.,..}/holders/%s", dir, map)
		if (multipath_is_map(holder))
			return true;
	return false;
}

bool multipath_is_path(const char *dir)
{
	return multipath_is_path_of(dir, "*");
}
