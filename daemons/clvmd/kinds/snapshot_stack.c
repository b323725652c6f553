/* SPDX-License-Identifier: GPL-2.0-only */
/* snapshot_stack.c - see snapshot_stack.h. */
#include "daemons/clvmd/kinds/snapshot_stack.h"

#include <dirent.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/activate/activate.h"
#include "lib/daemon/csnapd_ctl.h"

#define DIRECTORY	CLVMD_ORIGIN_SUFFIX
#define ORIGIN_TARGET	"csnap-origin"
#define SNAPSHOT_TARGET	"csnap"
#define STATUS_WAIT_S	20
#define SERVER_WAIT_S	60U
#define OPEN_WAIT_MS	3000U
#define OPEN_STEP_MS	100U

_Static_assert(MIR_SNAPSHOTS_MAX == CSNAP_STORES_PER_ORIGIN, "one limit");

static const char *store_id(const char *snapshot)
{
	return snapshot + strlen("LVM-");
}

static int csnapd_explain(int r, struct cm_errmsg *err)
{
	if (r == -ECONNREFUSED)
		cm_err_set(err, "csnapd is not running, and snapshots need it: systemctl start "
			   "csnapd");
	return r;
}

static void store_count(void *ctx, const struct csnapd_status *status)
{
	uint32_t *count = ctx;

	(void)status;
	++*count;
}

int stack_check_node(uint32_t new_count, struct cm_errmsg *err)
{
	int r;

	if (!dmdev_has_target(ORIGIN_TARGET)) {
		cm_err_set(err, "snapshots need the kernel module of this cmirror release: install "
			   "cmirror-dkms, and reboot if an older module is loaded");
		return -ENOTSUP;
	}
	r = csnapd_status(CSNAPD_SOCKET, STATUS_WAIT_S, store_count, &new_count, err);
	if (r || new_count <= CSNAPD_STORES_MAX)
		return csnapd_explain(r, err);
	cm_err_set(err, "at most %u snapshots can be active on a node", CSNAPD_STORES_MAX);
	return -E2BIG;
}

/* ---- the directory ---- */

static struct record_path entry_path(const char *origin, const char *snapshot)
{
	char suffix[sizeof(DIRECTORY) + CVW_DM_UUID_BYTES];

	(void)snprintf(suffix, sizeof(suffix), DIRECTORY "/%.68s", snapshot);
	return record_path(origin, suffix);
}

static int entry_create(const char *path, struct cm_errmsg *err)
{
	if (!mkdir(path, 0700) || errno == EEXIST)
		return 0;
	cm_err_set(err, "cannot create %s: %s", path, cm_strerror(-errno));
	return -EIO;
}

int stack_begin(const char *origin, struct cm_errmsg *err)
{
	return entry_create(record_path(origin, DIRECTORY).text, err);
}

bool stack_exists(const char *origin)
{
	return !access(record_path(origin, DIRECTORY).text, F_OK);
}

void stack_list(const char *origin, struct snapshot_list *list)
{
	DIR *dir = opendir(record_path(origin, DIRECTORY).text);
	const struct dirent *entry;

	list->count = 0;
	if (!dir)
		return;
	while ((entry = readdir(dir)) && list->count < MIR_SNAPSHOTS_MAX)
		if (cvw_dm_uuid_is_valid(entry->d_name))
			memcpy(list->dm_uuid[list->count++], entry->d_name, CVW_DM_UUID_BYTES);
	(void)closedir(dir);
}

/* ---- down ---- */

int stack_check_closed(const char *snapshot, struct cm_errmsg *err)
{
	struct dmdev_info info;

	for (uint32_t waited_ms = 0; waited_ms <= OPEN_WAIT_MS; waited_ms += OPEN_STEP_MS) {
		int r = dmdev_info(snapshot, &info, err);

		if (r || !info.open_count)
			return r;
		(void)poll(NULL, 0, OPEN_STEP_MS);
	}
	cm_err_set(err, "snapshot /dev/mapper/%s is in use (open count %u): unmount or close it "
		   "first", info.name, info.open_count);
	return -EBUSY;
}

int stack_store_stop(const char *origin, const char *snapshot, uint32_t *cookie,
		     struct cm_errmsg *err)
{
	char store[DMDEV_UUID_BYTES];
	int r = dmdev_remove_forced(snapshot, cookie, err);

	(void)snprintf(store, sizeof(store), "%.68s-" MIR_STORE_LAYER, snapshot);
	if (!r)
		r = csnapd_detach(CSNAPD_SOCKET, store_id(snapshot), err);
	if (!r)
		r = dmdev_remove(store, OPEN_WAIT_MS, cookie, err);
	if (!r)
		(void)rmdir(entry_path(origin, snapshot).text);
	return r;
}

int stack_stores_stop(const char *origin, const struct mir *kept, uint32_t *cookie,
		      struct cm_errmsg *err)
{
	struct snapshot_list list;
	int r = 0;

	stack_list(origin, &list);
	for (uint32_t i = 0; !r && i < list.count; i++)
		if (!kept || !mir_snapshot_find(kept, list.dm_uuid[i]))
			r = stack_store_stop(origin, list.dm_uuid[i], cookie, err);
	return r;
}

int stack_end(const char *origin, uint32_t *cookie, struct cm_errmsg *err)
{
	int r = stack_stores_stop(origin, NULL, cookie, err);

	if (!r)
		(void)rmdir(record_path(origin, DIRECTORY).text);
	return r;
}

/* ---- up ---- */

static int number_get(const char *dm_uuid, char number[CSNAPD_NAME_BYTES], struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = dmdev_info(dm_uuid, &info, err);

	if (!r)
		(void)snprintf(number, CSNAPD_NAME_BYTES, "%u:%u", info.dev.major, info.dev.minor);
	return r;
}

/* Creates the store's device if necessary, and fills in @store. */
static int store_start(const struct mir *mir, const struct mir_snapshot *snapshot,
		       struct csnapd_store *store, uint32_t *cookie, struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = entry_create(entry_path(mir->dm_uuid, snapshot->dm_uuid).text, err);

	*store = (struct csnapd_store){ .chunk_sect = snapshot->chunk_sect,
					.origin_sect = mir->len_sect };
	memcpy(store->id, store_id(snapshot->dm_uuid), sizeof(store->id));
	memcpy(store->origin_uuid, mir->dm_uuid + RECORD_VG_ID_LEN, sizeof(store->origin_uuid));
	(void)snprintf(store->vg, sizeof(store->vg), "%s", mir->vg_name);
	(void)snprintf(store->lv, sizeof(store->lv), "%s", snapshot->store.lv_name);
	(void)snprintf(store->origin, sizeof(store->origin), "%s", mir->lv_name);
	if (!r)
		r = dmdev_info(snapshot->store.dm_uuid, &info, err);
	if (!r && !info.has_live_table)
		r = act_store_up(&snapshot->store, cookie, err);
	if (!r)
		r = number_get(snapshot->store.dm_uuid, store->store_dev, err);
	if (!r)
		r = number_get(data_device_of(mir->dm_uuid).uuid, store->origin_dev, err);
	if (r)
		return r;
	r = csnapd_attach(CSNAPD_SOCKET, store, err);
	return r == -EEXIST ? 0 : csnapd_explain(r, err);
}

/* A device that is running stays as it is. */
static int device_start(const struct dmdev_create *create, int64_t read_ahead_sect,
			struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = dmdev_info(create->dm_uuid, &info, err);

	if (r || (info.has_live_table && !info.is_suspended))
		return r;
	if (info.has_live_table) {
		r = dmdev_load(create->dm_uuid, create->target, 1, create->is_read_only, err);
		return r ? r : dmdev_resume(create->dm_uuid, create->cookie, err);
	}
	r = dmdev_remove(create->dm_uuid, OPEN_WAIT_MS, create->cookie, err);
	if (!r)
		r = dmdev_name_free(create->dm_name, create->dm_uuid, create->cookie, err);
	if (!r)
		r = dmdev_create(create, &info.dev, err);
	if (!r && read_ahead_sect >= 0)
		dmdev_read_ahead(info.dev, (uint32_t)read_ahead_sect);
	return r;
}

int stack_origin_start(const struct mir *mir, uint32_t *cookie, struct cm_errmsg *err)
{
	char params[DMDEV_PARAMS_BYTES];
	struct dmdev_target target = { 0, mir->len_sect, ORIGIN_TARGET, params };
	struct dmdev_create create = {
		.dm_name = mir->dm_name, .dm_uuid = mir->dm_uuid, .is_read_only = mir->is_read_only,
		.target_count = 1, .target = &target, .cookie = cookie,
	};
	struct csnapd_store store;
	int len, r = stack_stores_stop(mir->dm_uuid, mir, cookie, err);

	if (!r)
		r = number_get(data_device_of(mir->dm_uuid).uuid, store.origin_dev, err);
	if (r)
		return r;
	len = snprintf(params, sizeof(params), "%s %u", store.origin_dev, mir->snapshot_count);
	for (uint32_t i = 0; !r && i < mir->snapshot_count; i++) {
		r = store_start(mir, &mir->snapshot[i], &store, cookie, err);
		len += snprintf(params + len, sizeof(params) - (size_t)len, " %s %u", store.id,
				store.chunk_sect);
	}
	return r ? r : device_start(&create, mir->read_ahead_sect, err);
}

static int snapshot_start(const struct mir *mir, const struct mir_snapshot *snapshot,
			  uint32_t *cookie, struct cm_errmsg *err)
{
	char params[DMDEV_PARAMS_BYTES];
	struct dmdev_target target = { 0, mir->len_sect, SNAPSHOT_TARGET, params };
	struct dmdev_create create = {
		.dm_name = snapshot->dm_name, .dm_uuid = snapshot->dm_uuid, .is_snapshot = true,
		.is_read_only = snapshot->is_read_only,
		.target_count = 1, .target = &target, .cookie = cookie,
	};
	struct csnapd_store store;
	int r = act_store_up(&snapshot->store, cookie, err);

	if (!r)
		r = store_start(mir, snapshot, &store, cookie, err);
	if (!r)
		r = csnapd_resize(CSNAPD_SOCKET, store.id, err);
	if (!r)		/* or udev, which reads the new device, would wait without a limit */
		r = csnapd_wait(CSNAPD_SOCKET, store.id, SERVER_WAIT_S, err);
	if (r)
		return r;
	(void)snprintf(params, sizeof(params), "%s %s P %u %s", store.origin_dev, store.store_dev,
		       store.chunk_sect, store.id);
	return device_start(&create, mir->read_ahead_sect, err);
}

int stack_snapshots_start(const struct mir *mir, uint32_t *cookie, struct cm_errmsg *err)
{
	for (uint32_t i = 0; i < mir->snapshot_count; i++) {
		const struct mir_snapshot *snapshot = &mir->snapshot[i];
		int r;

		if (access(entry_path(mir->dm_uuid, snapshot->dm_uuid).text, F_OK))
			continue;	/* the origin does not preserve it */
		r = snapshot_start(mir, snapshot, cookie, err);
		if (r) {
			cm_err_wrap(err, "snapshot %s/%s is not ready", mir->vg_name,
				    snapshot->store.lv_name);
			return r;
		}
	}
	return 0;
}
