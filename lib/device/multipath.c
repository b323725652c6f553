/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/multipath.h"

#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/sysmacros.h>

#include <libdevmapper.h>

#include "base/sysfs.h"
#include "lib/device/dmdev.h"

/* In a status line, a path is "MAJOR:MINOR A|F FAIL_COUNT". */
static bool has_active_path(const char *status)
{
	for (const char *at = status; (at = strchr(at, ':'));) {
		at += strcspn(at, " ");
		if (!strncmp(at, " A ", 3))
			return true;
	}
	return false;
}

static bool has_queueing(const char *table)
{
	return strstr(table, " queue_if_no_path ") != NULL;
}

static bool line_test(int request, const char *name, bool (*test)(const char *), bool *result)
{
	struct dm_task *task = dm_task_create(request);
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
		*result = test(params);
	dm_task_destroy(task);
	return is_map;
}

bool multipath_read(const char *name, struct multipath_state *state)
{
	return line_test(DM_DEVICE_TABLE, name, has_queueing, &state->queues) &&
	       line_test(DM_DEVICE_STATUS, name, has_active_path, &state->has_path);
}

bool multipath_set_queueing(const char *name, bool queues)
{
	struct dm_task *task = dm_task_create(DM_DEVICE_TARGET_MSG);
	bool is_done = task && dm_task_set_name(task, name) && dm_task_set_sector(task, 0) &&
		       dm_task_set_message(task, queues ? "queue_if_no_path" : "fail_if_no_path") &&
		       dm_task_run(task);

	if (task)
		dm_task_destroy(task);
	return is_done;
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
	glob_t found;

	if (glob("/sys/block/dm-*", 0, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		(void)map_visit(found.gl_pathv[i], fn, ctx);
	globfree(&found);
}

static void slaves_walk(const char *dir, multipath_fn *fn, void *ctx)
{
	char pattern[PATH_MAX];
	glob_t found;

	(void)snprintf(pattern, sizeof(pattern), "%s/slaves/*", dir);
	if (glob(pattern, 0, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		if (!map_visit(found.gl_pathv[i], fn, ctx))
			slaves_walk(found.gl_pathv[i], fn, ctx);
	globfree(&found);
}

void multipath_each_at(dev_t dev, multipath_fn *fn, void *ctx)
{
	char dir[64];

	(void)snprintf(dir, sizeof(dir), "/sys/dev/block/%u:%u", major(dev), minor(dev));
	if (!map_visit(dir, fn, ctx))
		slaves_walk(dir, fn, ctx);
}
