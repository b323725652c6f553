/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_activity.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <libdevmapper.h>

#include "base/capacity.h"
#include "lib/activate/private_devices.h"
#include "lib/daemon/autostart.h"
#include "lib/daemon/cluster_request.h"
#include "lib/daemon/paths.h"
#include "lib/device/private_name.h"
#include "lib/locking/lvmlockd.h"

#define TIMEOUT_S 10
#define UUID_BYTES 129
#define MIRRORS_MAX (2 * CM_MIRRORS_MAX)

struct known_mirror {
	char dm_uuid[UUID_BYTES], log_uuid[UUID_BYTES];
	unsigned int clvmd_count, cmirrord_count; /* of the nodes that run it */
	bool is_all, is_parked, is_served;
};

static struct {
	bool is_read, is_doubtful;
	bool is_settled; /* clvmd has heard what every node runs */
	unsigned int member_count, count;
	struct known_mirror mirror[MIRRORS_MAX];
	struct args devices; /* the names of this node's mirror sub-LVs */
} cluster;
static int lvmlockd_fd = -1;

/* The position in a daemon's reply. */
struct reader {
	char kind[16]; /* the first key of the object */
	struct known_mirror *mirror;
};

static unsigned int list_count(const char *list)
{
	unsigned int count = *list != '\0';

	for (; *list; list++)
		count += *list == ',';
	return count;
}

static void kind_track(struct reader *reader, const char *key)
{
	if (!*key || !*reader->kind)
		(void)snprintf(reader->kind, sizeof(reader->kind), "%s", key);
}

static void node_line(const char *key, const char *value)
{
	if (!strcmp(key, "members") && !cluster.member_count)
		cluster.member_count = list_count(value);
	if (!strcmp(key, "settled"))
		cluster.is_settled = *value == '1';
	cluster.is_doubtful |= (!strcmp(key, "quorate") && *value != '1') ||
		(!strcmp(key, "members") && cluster.member_count != list_count(value));
}

static void clvmd_line(void *ctx, const char *key, const char *value)
{
	struct reader *reader = ctx;

	kind_track(reader, key);
	cluster.is_doubtful |= words_hold("op warning rollback", *key ? key : "-") ||
			       cluster.count == MIRRORS_MAX;
	if (!strcmp(reader->kind, "clvmd"))
		node_line(key, value);
	if (cluster.is_doubtful || strcmp(reader->kind, "mirror") != 0)
		return;
	if (!strcmp(key, "mirror")) {
		reader->mirror = &cluster.mirror[cluster.count++];
		(void)snprintf(reader->mirror->dm_uuid, UUID_BYTES, "%s", value);
	} else if (!strcmp(key, "log")) {
		(void)snprintf(reader->mirror->log_uuid, UUID_BYTES, "%s", value);
	} else if (!strcmp(key, "nodes")) {
		reader->mirror->clvmd_count = list_count(value);
	} else if (!strcmp(key, "scope")) {
		reader->mirror->is_all = !strcmp(value, "all");
	} else if (!strcmp(key, "parked")) {
		reader->mirror->is_parked = *value != '0';
	}
}

static struct known_mirror *mirror_find(const char *uuid, bool is_log)
{
	for (struct known_mirror *m = cluster.mirror; m < cluster.mirror + cluster.count; m++)
		if (!strcmp(is_log ? m->log_uuid : m->dm_uuid, uuid))
			return m;
	return NULL;
}

/* Unlike clvmd, cmirrord notices at once when plain LVM deactivates a mirror on some node. */
static void cmirrord_line(void *ctx, const char *key, const char *value)
{
	struct reader *reader = ctx;

	kind_track(reader, key);
	if (!strcmp(reader->kind, "cmirrord"))
		node_line(key, value);
	if (!strcmp(key, "log"))
		reader->mirror = mirror_find(value, true);
	if (!reader->mirror)
		return;
	if (!strcmp(reader->kind, "log") && !strcmp(key, "state"))
		reader->mirror->is_served = !strcmp(value, "active");
	else if (!strcmp(reader->kind, "member") && !strcmp(key, "log"))
		reader->mirror->cmirrord_count++;
	else if (!strcmp(key, "gone") && *value != '0')
		reader->mirror->is_served = false;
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
	struct reader first = { "", NULL }, second = first;
	struct cm_errmsg err;

	if (!cluster.is_read &&
	    (ctl_client_call(CLVMD_SOCKET, "status", TIMEOUT_S, clvmd_line, &first, &err) ||
	     !cluster.member_count || cluster.is_doubtful ||
	     ctl_client_call(CMIRRORD_SOCKET, "levels", TIMEOUT_S, cmirrord_line, &second, &err) ||
	     !devices_read()))
		cluster.is_doubtful = true;
	cluster.is_read = true;
	return !cluster.is_doubtful;
}

bool activity_is_on(const struct vg_lv *lv, enum clvmd_scope scope)
{
	const struct lvmlockd_lv lock = {
		.vg_name = lv->vg, .lv_name = lv->lv, .lv_uuid = lv->uuid, .lv_lock_args = "dlm",
	};
	enum lvmlockd_mode mode = LVMLOCKD_UN;
	const struct known_mirror *m;
	struct cm_errmsg ignored;

	if (!lv->is_active_here || lv->has_snapshots || !*lv->dm_uuid ||
	    private_devices_exist(lv->dm_uuid) || !cluster_read())
		return false;
	m = mirror_find(lv->dm_uuid, false);
	if (!m || !m->is_served || m->is_parked || m->is_all != (scope != CLVMD_LOCAL))
		return false;
	if (scope == CLVMD_ALL &&
	    (m->clvmd_count != cluster.member_count || m->cmirrord_count != cluster.member_count))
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
		if (cluster.is_read)	/* a start may have ended since */
			memset(&cluster, 0, sizeof(cluster));
	}
	return is_starting;
}

bool activity_is_off(const struct vg_lv *lv, enum clvmd_scope scope)
{
	const struct known_mirror *m;

	if (lv->is_active_here || lv->has_snapshots || !*lv->dm_uuid ||
	    autostart_is_pending(lv->vg) || (scope == CLVMD_ALL && is_starting_anywhere(lv->vg)) ||
	    !cluster_read())
		return false;
	m = mirror_find(lv->dm_uuid, false);
	return cluster.is_settled && (!m || !m->clvmd_count) && !has_leftover_devices(lv);
}
