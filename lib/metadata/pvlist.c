/* SPDX-License-Identifier: GPL-2.0-only */
/* pvlist.c - see pvlist.h. */
#include "lib/metadata/pvlist.h"

#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/sysfs.h"
#include "lib/device/device_filter.h"

#define NO_DEVICE	"/dev/null"	/* an empty list would mean every device */
#define BY_LABEL	"/dev/disk/by-id/lvm-pv-uuid-*"
#define SYSFS		"/sys/class/block/"
#define LEVELS_MAX	16u	/* of devices on devices */

/* The first line of a file of the device @name; "" = there is none. */
static void attr_read(const char *name, const char *attr, char *out, size_t size)
{
	(void)cm_sysfs_line(out, size, SYSFS "%.255s/%s", name, attr);
}

static bool is_empty(const char *name)
{
	char text[2];

	attr_read(name, "size", text, sizeof(text));
	return *text == '0';
}

static bool is_suspended(const char *name)
{
	char text[2];

	attr_read(name, "dm/suspended", text, sizeof(text));
	return *text == '1';
}

/* @files_too: sysfs does not say what the file behind a device lies on; take it for the mirror. */
static bool would_wait(const char *name, const char *dm_uuid, bool files_too, unsigned int level)
{
	char text[256];

	attr_read(name, "dm/uuid", text, sizeof(text));
	if ((*text && !strcmp(text, dm_uuid)) || is_suspended(name) ||
	    (files_too && (!strncmp(name, "loop", 4) || !strncmp(name, "nbd", 3))))
		return true;
	if (level == LEVELS_MAX)
		return false;
	attr_read(name, "partition", text, sizeof(text));
	DIR_EACH(slave, SYSFS "%.255s/%sslaves", name, *text ? "../" : "")
		if (would_wait(slave, dm_uuid, files_too, level + 1))
			return true;
	return false;
}

bool pvlist_is_suspended(const char *path)
{
	char real[PATH_MAX];

	return realpath(path, real) && !strncmp(real, "/dev/dm-", 8) &&
	       would_wait(basename(real), "", false, 0);
}

/* LVM takes no leg or log copy for a PV, and thousands of them would fill the list. */
static bool is_sub_lv(const char *name)
{
	char uuid[256];

	attr_read(name, "dm/uuid", uuid, sizeof(uuid));
	return !strncmp(uuid, "LVM-", 4) && !strcmp(strrchr(uuid, '-') + 1, MIR_LEG_LAYER);
}

/* Then it is a PV, although udev may not have seen its label. */
static bool is_below_lv(const char *name)
{
	char prefix[sizeof("LVM-")];

	DIR_EACH(holder, SYSFS "%.255s/holders", name) {
		attr_read(holder, "dm/uuid", prefix, sizeof(prefix));
		if (!strcmp(prefix, "LVM-"))
			return true;
	}
	return false;
}

static bool holds(const char *list, const char *real)
{
	char other[PATH_MAX];

	for (char *rest = strdupa(list); rest;)
		if (realpath(strsep(&rest, ","), other) && !strcmp(other, real))
			return true;
	return false;
}

/* By the given name, because devices/scan may hide the others from LVM. */
static void add(const char *path, const char *dm_uuid, const char *known, char *out, size_t size)
{
	char real[PATH_MAX];
	size_t len = strlen(out);

	if (!realpath(path, real) || strncmp(real, "/dev/", 5) != 0 || holds(known, real) ||
	    would_wait(strrchr(real, '/') + 1, dm_uuid, false, 0))
		return;
	if (strpbrk(path, ", ") || strncmp(path, "/dev/", 5) != 0 || strstr(path, "/lvm-pv-uuid-"))
		path = real;
	if (len + strlen(path) + 2 <= size)
		(void)snprintf(out + len, size - len, "%s%s", len ? "," : "", path);
}

/*
 * Not by udev's links alone. t0: another node makes a disk a physical volume, which is no event
 * here; t1: the mirror gets a leg on it; t2: this node misses that disk until it boots again.
 * Returns whether a device had to be left out that lvm would read.
 */
static bool add_all(const char *dm_uuid, char *out, size_t size)
{
	DIR *dir = opendir(SYSFS);
	const char *known = strdupa(out);	/* sysfs lists each device once */
	bool has_left_out = !dir;
	char path[PATH_MAX];
	struct dirent *entry;

	while (dir && (entry = readdir(dir))) {
		const char *name = entry->d_name;

		if (*name == '.' || is_sub_lv(name) || is_empty(name) || is_suspended(name))
			continue;
		if (would_wait(name, dm_uuid, true, 0)) {
			has_left_out = true;
			if (!is_below_lv(name))
				continue;
		}
		(void)snprintf(path, sizeof(path), "/dev/%.255s", name);
		add(path, dm_uuid, known, out, size);
	}
	if (dir)
		(void)closedir(dir);
	return has_left_out;
}

static void add_labelled(const char *dm_uuid, char *out, size_t size)
{
	PATH_EACH(path, BY_LABEL)
		add(path, dm_uuid, out, out, size);
}

/* lvm applies none of its filters to a list given with --devices. */
static void remove_filtered(char *list, size_t size)
{
	struct device_filter *filter = device_filter_load();
	char *rest = strdupa(list), *end = list;

	while (rest) {
		const char *path = strsep(&rest, ",");

		if (!device_filter_accepts(filter, path))
			continue;
		path = device_filter_name(filter, path);
		if (strlen(path) + 2 <= size - (size_t)(end - list))
			end = stpcpy(stpcpy(end, end == list ? "" : ","), path);
	}
	if (end == list)
		(void)snprintf(list, size, NO_DEVICE);
	device_filter_free(filter);
}

void pvlist_build(const struct vgtext_pvs *pvs, const char *dm_uuid, bool anywhere, char *out,
		  size_t size)
{
	*out = '\0';
	for (uint32_t i = 0; pvs && i < pvs->count; i++)
		if (*pvs->pv[i].path == '/')
			add(pvs->pv[i].path, dm_uuid, out, out, size);
	if (!anywhere)
		return;
	add_labelled(dm_uuid, out, size);	/* they may be files */
	if (add_all(dm_uuid, out, size))
		remove_filtered(out, size);
	else
		*out = '\0';
}
