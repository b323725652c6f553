/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_activity.h"

#include <errno.h>
#include <libdevmapper.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/activate/private_devices.h"
#include "lib/daemon/autostart.h"
#include "lib/daemon/cluster_request.h"
#include "lib/daemon/paths.h"
#include "lib/device/private_name.h"
#include "lib/locking/lvmlockd.h"
#include "lib/report/reply.h"

#define TIMEOUT_S 10

static struct {
	bool is_read, is_doubtful;
	struct reply clvmd, cmirrord;
	struct args devices; /* the names of this node's mirror sub-LVs */
} cluster;

static int lvmlockd_fd = -1;

static unsigned int list_count(const struct object *object, const char *key)
{
	const char *list = object_get(object, key);
	unsigned int count = *list != '\0';

	for (; *list; list++)
		count += *list == ',';
	return count;
}

static const struct object *object_find(const struct reply *reply, const char *kind,
					const char *uuid)
{
	REPLY_EACH(object, reply, kind)
		if (!strcmp(object_get(object, kind), uuid))
			return object;
	return NULL;
}

static bool clvmd_is_calm(void)
{
	const struct object *node = cluster.clvmd.object;

	for (const struct object *at = node; at < node + cluster.clvmd.count; at++)
		if (object_is(at, "op") || *object_get(at, "warning") ||
		    *object_get(at, "rollback"))
			return false;
	return object_number(node, "quorate") && list_count(node, "members");
}

static bool cmirrord_agrees(void)
{
	const struct object *node = cluster.cmirrord.object;

	return cluster.cmirrord.count && object_number(node, "quorate") &&
	       list_count(node, "members") == list_count(cluster.clvmd.object, "members");
}

/*
 * Returns how many nodes use the log, or 0 unless it is in order. Unlike clvmd, cmirrord notices at
 * once when plain LVM deactivates a mirror on some node.
 */
static unsigned int log_user_count(const char *log_uuid)
{
	const struct object *log = object_find(&cluster.cmirrord, "log", log_uuid);
	unsigned int count = 0;

	if (!log || strcmp(object_get(log, "state"), "active") != 0)
		return 0;
	REPLY_EACH(member, &cluster.cmirrord, "member") {
		if (strcmp(object_get(member, "log"), log_uuid) != 0)
			continue;
		if (object_number(member, "gone"))
			return 0;
		count++;
	}
	return count;
}

static bool devices_read(void)
{
	struct dm_task *task = dm_task_create(DM_DEVICE_LIST);
	struct dm_names *name = task && dm_task_run(task) ? dm_task_get_names(task) : NULL;
	bool is_read = name != NULL;

	for (; name && name->dev; name = name->next ? (void *)((char *)name + name->next) : NULL)
		if (strstr(name->name, "_mimage") || strstr(name->name, "_mlog"))
			args_add(&cluster.devices, private_name_strip(name->name));
	if (task)
		dm_task_destroy(task);
	return is_read;
}

static bool cluster_read(void)
{
	struct cm_errmsg err;

	if (!cluster.is_read)
		cluster.is_doubtful = clvmd_status(&cluster.clvmd, &err) || !clvmd_is_calm() ||
			reply_ask(&cluster.cmirrord, CMIRRORD_SOCKET, "levels", TIMEOUT_S, &err) ||
			!cmirrord_agrees() || !devices_read();
	cluster.is_read = true;
	return !cluster.is_doubtful;
}

static void cluster_forget(void)
{
	reply_free(&cluster.clvmd);
	reply_free(&cluster.cmirrord);
	args_free(&cluster.devices);
	cluster.is_read = false;
}

bool activity_is_on(const struct vg_lv *lv, enum clvmd_scope scope)
{
	const struct lvmlockd_lv lock = {
		.vg_name = lv->vg, .lv_name = lv->lv, .lv_uuid = lv->uuid, .lv_lock_args = "dlm",
	};
	enum lvmlockd_mode mode = LVMLOCKD_UN;
	const struct object *m;
	struct cm_errmsg ignored;
	unsigned int users;

	if (!lv->is_active_here || lv->has_snapshots || !*lv->dm_uuid ||
	    private_devices_exist(lv->dm_uuid) || !cluster_read())
		return false;
	m = object_find(&cluster.clvmd, "mirror", lv->dm_uuid);
	users = m ? log_user_count(object_get(m, "log")) : 0;
	if (!users || object_number(m, "parked") ||
	    !strcmp(object_get(m, "scope"), "all") != (scope != CLVMD_LOCAL))
		return false;
	if (scope == CLVMD_ALL &&
	    (users != list_count(cluster.clvmd.object, "members") ||
	     users != list_count(m, "nodes")))
		return false;
	return !lvmlockd_query_lv_on(&lvmlockd_fd, &lock, &mode, &ignored) && mode == LVMLOCKD_SH;
}

static bool has_leftover_devices(const struct vg_lv *lv)
{
	size_t len = strlen(lv->dm_name);

	for (size_t i = 0; i < cluster.devices.count; i++)
		if (!strncmp(cluster.devices.word[i], lv->dm_name, len) &&
		    !strncmp(cluster.devices.word[i] + len, "_m", 2))
			return true;
	return false;
}

/* A silent node would only fail the operation. */
static void starting_line(void *is_starting, const char *key, const char *value)
{
	long code = strcmp(key, "code") ? 0 : strtol(value, NULL, 10);

	*(bool *)is_starting |= code && code != -ETIMEDOUT;
}

/* A node whose storage is late has yet to activate the mirrors, unless an operation stops it. */
static bool is_starting_anywhere(const char *vg)
{
	static char asked_vg[VG_NAME_MAX];
	static bool is_starting;
	struct cm_errmsg ignored;

	if (strcmp(vg, asked_vg) != 0) {
		(void)snprintf(asked_vg, sizeof(asked_vg), "%s", vg);
		is_starting = false;
		if (cluster_request(VG_QUESTION_S + 2, starting_line, &is_starting, &ignored,
				    "vg-starting %s", vg))
			is_starting = true;
		cluster_forget();	/* a start may have ended since */
	}
	return is_starting;
}

bool activity_is_off(const struct vg_lv *lv, enum clvmd_scope scope)
{
	const struct object *m;

	if (lv->is_active_here || lv->has_snapshots || !*lv->dm_uuid ||
	    autostart_is_pending(lv->vg) || (scope == CLVMD_ALL && is_starting_anywhere(lv->vg)) ||
	    !cluster_read())
		return false;
	m = object_find(&cluster.clvmd, "mirror", lv->dm_uuid);
	/* Once it has settled, clvmd has heard what every node runs. */
	return object_number(cluster.clvmd.object, "settled") && (!m || !list_count(m, "nodes")) &&
	       !has_leftover_devices(lv);
}
