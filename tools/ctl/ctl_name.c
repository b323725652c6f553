/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_name.c - VG/LV to the log's uuid, through device-mapper's names and tables.
 */
#include "lib/device/private_name.h"
#include "tools/ctl/ctl.h"

#include <errno.h>
#include <libdevmapper.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "lib/activate/data_device.h"
#include "lib/device/dmdev.h"
#include "lib/mirror/mir_line.h"

/* Any path of the device: /dev/dm-3, a link in /dev/disk, a relative one. */
static bool device_name(const char *path, char *dm_name, size_t size)
{
	struct stat st;

	if (stat(path, &st) || !S_ISBLK(st.st_mode))
		return false;
	report_sysfs_line(dm_name, size, "/sys/dev/block/%u:%u/dm/name", major(st.st_rdev),
			  minor(st.st_rdev));
	return *dm_name;
}

/* "vg/lv" is "vg-lv" with the dashes inside doubled. */
static int dm_name_from(const char *name, char *dm_name, size_t size, struct cm_errmsg *err)
{
	const char *rest = strncmp(name, "/dev/", 5) ? name : name + 5;
	const char *slash = strchr(rest, '/');
	size_t at = 0;

	if (device_name(name, dm_name, size))
		return 0;
	if (!strncmp(rest, "mapper/", 7)) {
		rest += 7;
		slash = NULL;
	}
	if ((slash && (slash == rest || !slash[1] || strchr(slash + 1, '/'))) || !*rest) {
		cm_err_set(err, "\"%s\": must be VG/LV or the uuid of a log", name);
		return -EINVAL;
	}
	for (; *rest && at + 3 < size; rest++) {
		if (rest == slash) {
			dm_name[at++] = '-';
			continue;
		}
		if (*rest == '-' && slash)
			dm_name[at++] = '-';
		dm_name[at++] = *rest;
	}
	dm_name[at] = 0;
	return 0;
}

/* A clustered log of any client. */
static bool params_uuid(const char *params, char *uuid, size_t size)
{
	struct mir_live live;

	if (mir_line_parse(params, &live) || !live.is_ours || strlen(live.log_uuid) >= size)
		return false;
	memcpy(uuid, live.log_uuid, strlen(live.log_uuid) + 1);
	return true;
}

/* 0, -ENOENT (no such device), -EMEDIUMTYPE (it is something else). */
static int table_uuid(const char *dm_name, char *uuid, size_t size)
{
	char *type = NULL, *params = NULL;
	uint64_t start, length;
	struct dm_task *task;
	int r = -ENOENT;

	task = dm_task_create(DM_DEVICE_TABLE);
	if (!task)
		return r;
	if (dm_task_set_name(task, private_name_apply(dm_name).text) &&
	    dm_task_no_open_count(task) && dm_task_run(task)) {
		(void)dm_get_next_target(task, NULL, &start, &length, &type, &params);
		if (type)
			r = -EMEDIUMTYPE;
		if (type && params && !strcmp(type, "mirror") && params_uuid(params, uuid, size))
			r = 0;
	}
	dm_task_destroy(task);
	return r;
}

int name_resolve(const char *name, char *uuid, size_t size, struct cm_errmsg *err)
{
	char dm_name[256], real[sizeof(dm_name) + sizeof(DATA_LAYER_NAME)];
	int r;

	dmdev_log_to(NULL);
	r = dm_name_from(name, dm_name, sizeof(dm_name), err);
	if (r)
		return r;
	r = table_uuid(dm_name, uuid, size);
	(void)snprintf(real, sizeof(real), "%s" DATA_LAYER_NAME, dm_name);
	if (r == -EMEDIUMTYPE && !table_uuid(real, uuid, size))
		return 0;
	(void)snprintf(real, sizeof(real), "%s" DATA_LAYER_STORE_NAME, dm_name);
	if (r && !table_uuid(real, uuid, size))
		return 0;
	if (r == -ENOENT && !strchr(name, '/') && strlen(name) < size) {
		memcpy(uuid, name, strlen(name) + 1);	/* a uuid; cmirrord says if not */
		return 0;
	}
	if (r == -ENOENT)
		cm_err_set(err, "%s is not active on this node", name);
	else if (r)
		cm_err_set(err, "%s is not a clustered mirror", name);
	return r;
}

struct name_lv name_as_lv(const char *name)
{
	struct name_lv lv = {""};
	char dm_name[sizeof(lv.text)];
	struct cm_errmsg ignored;

	if (!dm_name_from(name, dm_name, sizeof(dm_name), &ignored))
		report_lv_name(dm_name, lv.text);
	return lv;
}

struct name_lv name_as_vg(const char *name)
{
	struct name_lv vg = name_as_lv(name);

	*strchrnul(vg.text, '/') = '\0';
	return vg;
}
