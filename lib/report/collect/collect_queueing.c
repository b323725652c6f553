/* SPDX-License-Identifier: GPL-2.0-only */
/* collect_queueing.c - for how long the devices hold I/O while their array is down. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/dev_number.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "lib/daemon/paths.h"
#include "lib/device/block_stack.h"
#include "lib/device/dmdev.h"
#include "lib/device/multipath.h"
#include "lib/device/queueing.h"
#include "lib/report/collect/collect.h"

/* Programs are run only once a device needs their answer. */
struct search {
	struct queueing_facts *queueing;
	bool has_asked_lvm;
	struct device_filter *filter;
	char *retries;
};

static bool is_relevant(struct search *search, const char *dir)
{
	if (!search->has_asked_lvm)
		search->filter = device_filter_load();
	search->has_asked_lvm = true;
	/* Without LVM's configuration, any device may be scanned. */
	return (!search->filter || block_stack_is_scanned(dir, search->filter)) &&
	       !block_stack_has_system(dir);
}

static void map_add(void *ctx, const struct multipath_map *map)
{
	struct search *search = ctx;

	if (map->state.queues && HAS_ROOM(search->queueing, unlimited_map) &&
	    is_relevant(search, map->dir) &&
	    !isdigit((unsigned char)*multipath_retry(&search->retries, map->name)))
		fact_text_set(APPEND_TO(search->queueing, unlimited_map)->text, FACT_NAME_BYTES,
			      map->name);
}

/* One reconnecting controller is enough to make a namespace queue: nvme_available_path(). */
static void controller_add(void *ctx, const char *name, const char *fast_io_fail_tmo,
			   const char *ctrl_loss_tmo)
{
	struct queueing_facts *queueing = ctx;
	struct controller_facts *controller;

	EACH_OF(known, queueing, controller)
		if (!strcmp(known->name, name))
			return;
	controller = APPEND_TO(queueing, controller);
	FACT_SET(controller->name, name);
	controller->queues = !nvme_fails_fast(fast_io_fail_tmo, ctrl_loss_tmo);
	controller->gives_up = isdigit((unsigned char)*ctrl_loss_tmo);
}

void nvme_controllers_add(const char *dir, struct queueing_facts *queueing)
{
	nvme_controllers_each(dir, controller_add, queueing);
}

/* multipathd or clvmd may have stopped the queueing only for an outage. */
static void map_note(void *ctx, const struct multipath_map *map)
{
	char marker[sizeof(NO_PATH_DIR) + DMDEV_NAME_BYTES];
	struct disk_facts *disk = ctx;

	(void)snprintf(marker, sizeof(marker), NO_PATH_DIR "/%s", map->name);
	disk->fails_at_once |= map->state.has_path && !map->state.queues && access(marker, F_OK);
}

static void disks_add(struct queueing_facts *queueing)
{
	PATH_EACH(dir, "/sys/class/block/*") {
		char number[24], uuid[8], *end;
		struct disk_facts *disk;

		(void)cm_sysfs_line(uuid, sizeof(uuid), "%s/dm/uuid", dir);
		if (!strncmp(uuid, "LVM-", strlen("LVM-")) ||
		    !cm_sysfs_line(number, sizeof(number), "%s/dev", dir))
			continue;
		disk = APPEND_TO(queueing, disk);
		disk->dev = cm_dev_parse(number, &end);
		disk->command_timeout_s = command_timeout_s(dir);
		multipath_each_at(disk->dev, map_note, disk);
	}
}

int queueing_facts_read(struct node_facts *facts, struct cm_errmsg *)
{
	struct search search = { .queueing = &facts->queueing };

	dmdev_log_to(NULL);
	if (!cm_sysfs_number(MULTIPATH_TIMEOUT_FILE))
		multipath_each(map_add, &search);
	PATH_EACH(dir, "/sys/block/nvme*")
		if (is_relevant(&search, dir))
			nvme_controllers_add(dir, &facts->queueing);
	disks_add(&facts->queueing);
	device_filter_free(search.filter);
	free(search.retries);
	return 0;
}
