/* SPDX-License-Identifier: GPL-2.0-only */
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
#include "tools/doctor/doctor_look.h"
#include "tools/doctor/doctor_queueing.h"

/* Programs are run only once a device needs their answer. */
struct survey {
	FILE *out;
	bool has_asked_lvm;
	struct device_filter *filter;
	char *retries;
};

static bool is_relevant(struct survey *survey, const char *dir)
{
	if (!survey->has_asked_lvm)
		survey->filter = device_filter_load();
	survey->has_asked_lvm = true;
	/* Without LVM's configuration, any device may be scanned. */
	return (!survey->filter || block_stack_is_scanned(dir, survey->filter)) &&
	       !block_stack_has_system(dir);
}

static void map_print(void *ctx, const struct multipath_map *map)
{
	struct survey *survey = ctx;
	const char *retry;

	if (!map->state.queues || !is_relevant(survey, map->dir))
		return;
	retry = multipath_retry(&survey->retries, map->name);
	fprintf(survey->out, "map=%s\nretry=%.*s\n\n", map->name, (int)strcspn(retry, "\n"), retry);
}

static void controller_print(void *out, const char *name, const char *fast, const char *loss)
{
	fprintf(out, "controller=%s\nfast_io_fail_tmo=%s\nctrl_loss_tmo=%s\n\n", name, fast, loss);
}

void look_nvme_controllers(const char *dir, FILE *out)
{
	nvme_controllers_each(dir, controller_print, out);
}

static void namespaces_print(struct survey *survey)
{
	PATH_EACH(dir, "/sys/block/nvme*")
		if (is_relevant(survey, dir))
			look_nvme_controllers(dir, survey->out);
}

/* multipathd or clvmd may have stopped the queueing only for an outage. */
static void map_note(void *fails_at_once, const struct multipath_map *map)
{
	char marker[sizeof(NO_PATH_DIR) + DMDEV_NAME_BYTES];

	(void)snprintf(marker, sizeof(marker), NO_PATH_DIR "/%s", map->name);
	*(bool *)fails_at_once |= map->state.has_path && !map->state.queues && access(marker, F_OK);
}

static void disks_print(FILE *out)
{
	PATH_EACH(dir, "/sys/class/block/*") {
		char number[24], uuid[8], *end;
		bool fails_at_once = false;

		(void)cm_sysfs_line(uuid, sizeof(uuid), "%s/dm/uuid", dir);
		if (!strncmp(uuid, "LVM-", 4) ||
		    !cm_sysfs_line(number, sizeof(number), "%s/dev", dir))
			continue;
		multipath_each_at(cm_dev_parse(number, &end), map_note, &fails_at_once);
		fprintf(out, "\ndisk=%s\ncommand_timeout=%u\nfails_at_once=%d\n", number,
			command_timeout_s(dir), fails_at_once);
	}
}

int look_queueing(FILE *out)
{
	struct survey survey = { .out = out };
	char timeout[24];

	dmdev_log_to(NULL);
	multipath_each(map_print, &survey);
	namespaces_print(&survey);
	fprintf(out, "kernel_timeout=%s\n",
		look_text(timeout, sizeof(timeout), MULTIPATH_TIMEOUT_FILE));
	disks_print(out);
	device_filter_free(survey.filter);
	free(survey.retries);
	return 0;
}
