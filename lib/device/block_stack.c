/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/block_stack.h"

#include <errno.h>
#include <glob.h>
#include <limits.h>
#include <linux/dm-ioctl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/block_path.h"
#include "base/dev_number.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "lib/device/mount_table.h"

typedef bool device_test(const char *path, const void *ctx);

/* Does @test hold for the node in /dev of this device, or of any device above it? */
static bool any_above(const char *dir, device_test *test, const void *ctx)
{
	const char *name = basename(dir);
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), "/dev/%s", name);
	if (test(path, ctx))
		return true;
	PATH_EACH(above, "%s/{holders/,%s}*", dir, name)
		if (any_above(above, test, ctx))
			return true;
	return false;
}

static bool is_accepted(const char *path, const void *filter)
{
	return device_filter_accepts(filter, path);
}

bool block_stack_is_scanned(const char *dir, const struct device_filter *filter)
{
	return any_above(dir, is_accepted, filter);
}

/* Does the table in @file have @dev at @mount_point, or with NULL anywhere? */
static bool is_listed(const char *file, const char *mount_point, dev_t dev)
{
	MOUNT_EACH(entry, file)
		if ((!mount_point || !strcmp(entry.point, mount_point)) &&
		    mount_device(&entry) == dev)
			return true;
	return false;
}

static bool is_system(const char *path, const void *ctx)
{
	static const char *const dirs[] = { "/", "/etc", "/usr", "/var", CM_STATE_DIR };
	struct stat st, dir;

	(void)ctx;
	if (stat(path, &st) || !S_ISBLK(st.st_mode))
		return false;
	/* A directory need not be a mount point, and one on Btrfs reports an anonymous device. */
	for (size_t i = 0; i < CM_ARRAY_COUNT(dirs); i++)
		if ((!stat(dirs[i], &dir) && dir.st_dev == st.st_rdev) ||
		    is_listed(MOUNT_TABLE, dirs[i], st.st_rdev))
			return true;
	return is_listed(SWAP_TABLE, NULL, st.st_rdev);
}

bool block_stack_has_system(const char *dir)
{
	return any_above(dir, is_system, NULL);
}

static bool any_holder(dev_t dev, device_test *test)
{
	PATH_EACH(dir, "/sys/dev/block/%u:%u/holders/*", major(dev), minor(dev))
		if (test(dir, NULL))
			return true;
	return false;
}

static bool is_lv(const char *dir, const void *ctx)
{
	char prefix[sizeof("LVM-")];

	(void)ctx;
	return cm_sysfs_line(prefix, sizeof(prefix), "%s/dm/uuid", dir) && !strcmp(prefix, "LVM-");
}

bool block_stack_has_lv(dev_t dev)
{
	return any_holder(dev, is_lv);
}

static bool is_not_mapped(const char *dir, const void *ctx)
{
	(void)ctx;
	return strncmp(basename(dir), "dm-", 3) != 0;
}

/* A trial with O_EXCL would fail a table that is loaded at that moment. */
bool block_stack_is_claimed(dev_t dev)
{
	return any_holder(dev, is_not_mapped) || is_listed(MOUNT_TABLE, NULL, dev) ||
	       is_listed(SWAP_TABLE, NULL, dev);
}

/* The walk names its first device by number, so that one never matches. */
static bool drops_flushes(const char *path, const void *except)
{
	const char *name = basename(path);
	char text[DM_UUID_LEN];

	if (cm_sysfs_number("/sys/block/%s/ro", name) ||
	    !cm_sysfs_line(text, sizeof(text), "/sys/block/%s/queue/write_cache", name) ||
	    strcmp(text, "write through") != 0)
		return false;
	(void)cm_sysfs_line(text, sizeof(text), "/sys/block/%s/dm/uuid", name);
	return !except || strncmp(text, except, strlen(except)) != 0;
}

bool block_stack_drops_flushes(dev_t dev, const char *except)
{
	return any_above(block_dir(dev).text, drops_flushes, except);
}

/* The device whose directory in sysfs is @relative to that of @file, or 0. */
static dev_t device_beside(const char *file, const char *relative)
{
	char text[32];

	(void)cm_sysfs_line(text, sizeof(text), "%.*s%s/dev", (int)(basename(file) - file), file,
			    relative);
	return cm_dev_parse(text, NULL);
}

/* A loop device is no holder. A path outside /dev may be on a file system that hangs. */
static bool is_backed_by(const char *backing_file, dev_t dev)
{
	char path[PATH_MAX];
	struct stat st;

	return cm_sysfs_line(path, sizeof(path), "%s", backing_file) &&
	       !strncmp(path, "/dev/", 5) && !stat(path, &st) && S_ISBLK(st.st_mode) &&
	       st.st_rdev == dev;
}

static int stack_add(struct block_stack *stack, dev_t dev)
{
	char pattern[128];
	glob_t found;
	dev_t *all;
	int r;

	for (size_t i = 0; i < stack->count; i++)
		if (stack->dev[i] == dev)
			return 0;
	(void)snprintf(pattern, sizeof(pattern), "/sys/{dev/block/%u:%u/{holders/*/dev,*/partition}"
		       ",block/loop*/loop/backing_file}", major(dev), minor(dev));
	r = glob(pattern, GLOB_BRACE, NULL, &found) == GLOB_NOSPACE ? -ENOMEM : 0;
	for (size_t i = 0; !r && i < found.gl_pathc; i++) {
		const char *file = found.gl_pathv[i];
		bool is_loop = !strcmp(basename(file), "backing_file");
		dev_t above = device_beside(file, is_loop ? ".." : ".");

		if (above && (!is_loop || is_backed_by(file, dev)))
			r = stack_add(stack, above);
	}
	globfree(&found);
	all = r ? NULL : reallocarray(stack->dev, stack->count + 1, sizeof(*all));
	if (!all)
		return -ENOMEM;
	all[stack->count++] = dev;
	stack->dev = all;
	return 0;
}

int block_stack_list(dev_t dev, struct block_stack *stack)
{
	*stack = (struct block_stack){ .dev = NULL };
	return stack_add(stack, dev);
}
