/* SPDX-License-Identifier: GPL-2.0-only */
#include <errno.h>
#include <limits.h>
#include <linux/netlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/block_path.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "daemons/clvmd/monitor/observe.h"
#include "lib/activate/activate.h"
#include "lib/activate/data_device.h"
#include "lib/device/block_stack.h"
#include "lib/device/dm_events.h"
#include "lib/device/multipath.h"
#include "lib/device/pv_binding.h"
#include "lib/device/queue_limits.h"
#include "lib/mirror/extent_map.h"

#define UEVENT_GROUP_KERNEL	1
#define RELOAD_YIELD_TICKS	4U
#define CACHE_TICKS		2U
#define LIST_GAP_MS		1000U
#define PV_MIN_SECT		1024U

/* ---- uevents, which every resume raises ---- */

static int uevents_open(void)
{
	struct sockaddr_nl address = { .nl_family = AF_NETLINK, .nl_groups = UEVENT_GROUP_KERNEL };
	int fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC,
			NETLINK_KOBJECT_UEVENT);

	if (fd < 0 || !bind(fd, (struct sockaddr *)&address, sizeof(address)))
		return fd;
	(void)close(fd);
	return -1;
}

/* @dev 0: any device. */
static void device_changed(struct model *model, dev_t dev)
{
	bool may_be_leg = true;
	struct model_lv *lv;

	dm_list_iterate_items(lv, &model->lvs) {
		bool is_own = !dev || dev == lv->dev || dev == lv->data_dev;

		may_be_leg &= !dev || !is_own;
		for (uint32_t i = 0; i < MODEL_SUBS_MAX; i++)
			is_own |= dev == lv->sub[i];
		lv->serial += is_own;
		lv->are_tables_stale |= is_own;
	}
	model->uevents += may_be_leg;
}

/* Another disk may be the clone of a PV, and a PV's own device may now lead to one. */
static void disk_changed(struct model *model, dev_t dev, bool is_new, const char *name)
{
	char prefix[sizeof("LVM-")];
	struct model_vg *vg;
	struct model_pv *pv;

	dm_list_iterate_items(vg, &model->vgs) {
		dm_list_iterate_items(pv, &vg->pvs) {
			is_new &= pv->dev != dev;
			if (pv->dev == dev && pv_binding_excludes(pv->label, dev))
				pv->probe.ended_ms = 0;
		}
	}
	if (!is_new || !strncmp(name, "loop", 4))	/* those of the shadow VG */
		return;
	(void)cm_sysfs_line(prefix, sizeof(prefix), "/sys/class/block/%s/dm/uuid", name);
	if (strcmp(prefix, "LVM-") != 0 &&
	    cm_sysfs_number("/sys/class/block/%s/size", name) >= PV_MIN_SECT)
		model->disk_changes++;
}

/* LVM takes a path for the PV until multipathd has claimed it. */
static void map_changed(struct model *model, const char *name)
{
	const struct model_vg *vg;
	const struct model_pv *pv;
	char dir[PATH_MAX];

	(void)snprintf(dir, sizeof(dir), "/sys/class/block/%s", name);
	if (!multipath_is_map(dir))
		return;
	dm_list_iterate_items(vg, &model->vgs)
		dm_list_iterate_items(pv, &vg->pvs)
			model->disk_changes += multipath_is_path_of(block_dir(pv->dev).text, name);
}

static void map_note(void *has_map, const struct multipath_map *map)
{
	(void)map;
	*(bool *)has_map = true;
}

static bool has_multipath_map(void)
{
	bool has_map = false;

	multipath_each(map_note, &has_map);
	return has_map;
}

static const char *uevent_value(const char *event, ssize_t len, const char *key)
{
	for (const char *at = event; at < event + len; at += strlen(at) + 1)
		if (!strncmp(at, key, strlen(key)))
			return at + strlen(key);
	return "";
}

static void uevents_read(struct model *model, int fd)
{
	char event[4096];
	ssize_t len;

	while ((len = recv(fd, event, sizeof(event) - 1, 0)) > 0) {
		unsigned long major_nr, minor_nr;

		event[len] = '\0';
		major_nr = strtoul(uevent_value(event, len, "MAJOR="), NULL, 10);
		minor_nr = strtoul(uevent_value(event, len, "MINOR="), NULL, 10);
		if (strcmp(uevent_value(event, len, "SUBSYSTEM="), "block") != 0)
			continue;
		device_changed(model, makedev(major_nr, minor_nr));
		/* A map gets its size and its content when it is resumed. */
		disk_changed(model, makedev(major_nr, minor_nr),
			     !strncmp(event, "add@", 4) || *uevent_value(event, len, "DM_COOKIE="),
			     basename(event));
		map_changed(model, basename(event));
	}
	if (errno == ENOBUFS) {
		device_changed(model, 0);
		model->disk_changes += has_multipath_map();
	}
}

/* ---- tables ---- */

struct sub_lv {
	struct model_lv *lv;
	uint32_t images, logs;
};

static void area_note(void *ctx, dev_t dev)
{
	const struct sub_lv *sub = ctx;

	model_area_add(sub->lv, dev, sub->images, sub->logs);
}

static void tables_read(struct model_lv *lv)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;
	struct mir_live live;

	model_areas_clear(lv);
	memset(lv->sub, 0, sizeof(lv->sub));
	lv->images = lv->table_legs = lv->uses_module = lv->are_tables_stale = false;
	if (!lv_may_have_devices(lv) || act_probe(lv->dm_uuid, &info, &live, &ignored) ||
	    !live.is_ours)
		return;
	lv->uses_module = live.client == MIR_CLIENT_MODULE;
	lv->images = leg_bit(live.leg_count) - 1;
	for (uint32_t i = 0; i < live.entry_count; i++)
		if (!live.write_only[live.entry_leg[i]].major)
			lv->table_legs |= leg_bit(live.entry_leg[i]);
	for (uint32_t i = 0; i < mir_live_sub_count(&live); i++)
		lv->sub[i] = makedev(mir_live_sub_at(&live, i).major,
				     mir_live_sub_at(&live, i).minor);
	for_each_leg(nr, lv->images)
		extent_map_each_device(live.leg[nr], area_note,
				       &(struct sub_lv){ lv, leg_bit(nr), 0 });
	for_each_leg(nr, live.legs.set.logs)
		extent_map_each_device(mir_live_log_of(&live, nr), area_note,
				       &(struct sub_lv){ lv, 0, leg_bit(nr) });
}

/* The rescan of a SCSI disk raises no uevent for this. */
static void caches_read(struct model *model)
{
	struct model_vg *vg;
	struct model_pv *pv;

	dm_list_iterate_items(vg, &model->vgs) {
		dm_list_iterate_items(pv, &vg->pvs) {
			bool had_cache = pv->has_cache;

			pv->has_cache = pv->dev && queue_has_cache(pv->dev);
			vg->cache_gains += pv->has_cache && !had_cache &&
					   block_stack_drops_flushes(pv->dev, NULL);
		}
	}
}

/* ---- multipath maps ---- */

static dev_t map_of(const struct model_pv *path)
{
	const struct model_pv *pv;

	dm_list_iterate_items(pv, &path->vg->pvs)
		if (*pv->uuid && !pv->is_missing && lun_id_is_path_of(path->dev, pv->dev))
			return pv->dev;
	return 0;
}

/* The devices that tables use, but that LVM no longer lists. */
static void single_paths_read(struct model *model)
{
	struct model_vg *vg;
	struct model_pv *pv;

	dm_list_iterate_items(vg, &model->vgs)
		dm_list_iterate_items(pv, &vg->pvs)
			pv->map = pv->area_count && !*pv->uuid ? map_of(pv) : 0;
}

static struct model_map *map_read(struct model *model, const char *name, bool is_failing)
{
	struct multipath_state state;
	struct model_map *map;

	if (!multipath_read(name, &state) || (state.has_path && !is_failing))
		return NULL;
	map = model_map_get(model, name);
	if (!map)
		return NULL;
	map->seen_ms = model->tick_ms;
	map->has_path = state.has_path;
	map->queues = state.queues;
	map->offer = (struct path_offer){ state.offered_paths, state.offered_failures };
	map->is_failing = is_failing;
	map->pv_count = 0;
	return map;
}

static void failing_maps_read(struct model *model)
{
	char path[sizeof(NO_PATH_DIR) + NAME_MAX + 1];

	DIR_EACH(name, NO_PATH_DIR) {
		(void)snprintf(path, sizeof(path), NO_PATH_DIR "/%s", name);
		if (!map_read(model, name, true))
			(void)unlink(path);
	}
	(void)rmdir(NO_PATH_DIR);
}

struct pv_walk {
	struct model *model;
	struct model_pv *pv;
};

static void map_link(void *ctx, const struct multipath_map *found)
{
	const struct pv_walk *walk = ctx;
	struct model_map *map;

	dm_list_iterate_items(map, &walk->model->maps)
		if (!strcmp(map->name, found->name))
			model_map_link(map, walk->pv);
}

static void maps_link(struct model *model)
{
	struct model_vg *vg;
	struct model_pv *pv;

	dm_list_iterate_items(vg, &model->vgs)
		dm_list_iterate_items(pv, &vg->pvs)
			if (pv->area_count)
				multipath_each_at(pv->dev, map_link,
						  &(struct pv_walk){ model, pv });
}

/* ---- the list of mapped devices ---- */

static void device_note(void *ctx, const struct dm_events_device *device)
{
	const struct observer *observer = ctx;
	char dm_uuid[CVW_DM_UUID_BYTES];
	const char *layer;
	struct model_lv *lv;

	if (observer->is_tick && observer->model->no_path_timeout_s &&
	    strncmp(device->uuid, "LVM-", 4) != 0) {
		struct model_map *map = map_read(observer->model, device->name, false);

		if (map)
			map->dev = device->dev;
	}
	layer = device->uuid + snprintf(dm_uuid, sizeof(dm_uuid), "%.68s", device->uuid);
	if (*layer && !data_layer_has_suffix(layer))
		return;
	lv = model_lv_find(observer->model, dm_uuid);
	if (lv && !*layer)
		lv->dev = device->dev;
	if (lv && (*layer || !lv->data_dev)) {
		lv->data_dev = device->dev;
		lv->event_nr = device->event_nr;
	}
}

static void devices_list(struct observer *observer)
{
	int *fd = &observer->fd[FD_DM].fd;
	struct model_lv *lv;

	*fd = dm_events_arm(*fd);
	observer->fd[FD_DM].events = POLLIN;
	observer->is_list_stale = false;
	dm_list_iterate_items(lv, &observer->model->lvs)
		lv->dev = lv->data_dev = 0;
	dm_events_each(*fd, device_note, observer);
}

/* Each activation changes the list several times, so a long one is read at most twice a second. */
static void devices_follow(struct observer *observer)
{
	uint32_t logs = observed_logs(observer);

	if (observer->fd[FD_DM].revents) {
		observer->fd[FD_DM].events = 0;
		observer->is_list_stale = true;
	}
	if (observer->is_tick && (observer->model->no_path_timeout_s || observer->is_list_stale ||
				  observer->ticks % period_scaled(observer, 1) == 0)) {
		devices_list(observer);
	} else if (observer->is_list_stale && observer->now_ms >= observer->list_next_ms) {
		observer->list_next_ms = logs > FEW_LOGS ? observer->now_ms + LIST_GAP_MS : 0;
		devices_list(observer);
	}
}

void observe_devices(struct observer *observer)
{
	struct pollfd *uevents = &observer->fd[FD_UEVENTS];
	struct model *model = observer->model;
	uint32_t turn = observer->ticks, backstop = backstop_ticks(observer);
	bool is_reloading = false;
	const struct job *job;
	struct model_lv *lv;

	devices_follow(observer);
	if (uevents->revents)
		uevents_read(model, uevents->fd);
	/* Otherwise the planner takes a new table for dm-mirror's, and forks a job to check it. */
	dm_list_iterate_items(lv, &model->lvs)
		if (!observer->is_tick && lv->are_tables_stale && !lv->images && lv_is_active(lv))
			tables_read(lv);
	if (!observer->is_tick)
		return;
	if (uevents->fd < 0) {
		uevents->fd = uevents_open();
		device_changed(model, 0);
	}
	failing_maps_read(model);
	if (observer->ticks % CACHE_TICKS == 0) {
		caches_read(model);
		single_paths_read(model);
	}
	/* Writers wait for the reloads, which should not share the processor with this. */
	dm_list_iterate_items(job, &model->running)
		is_reloading |= job->kind == JOB_RELOAD && dm_list_empty(&model->maps) &&
				observer->ticks % RELOAD_YIELD_TICKS;
	dm_list_iterate_items(lv, &model->lvs)
		if ((++turn % backstop == 0 || lv->are_tables_stale) && !is_reloading)
			tables_read(lv);
	if (!dm_list_empty(&model->maps))
		maps_link(model);
}
