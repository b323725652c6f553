/* SPDX-License-Identifier: GPL-2.0-only */
#include <glob.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "lib/device/block_stack.h"
#include "lib/device/dmdev.h"
#include "lib/device/multipath.h"
#include "lib/lvm/lvm_cmd.h"
#include "tools/doctor/doctor_look.h"
#include "tools/doctor/doctor_queueing.h"

#define MULTIPATHD_PATH		"/sbin/multipathd"
#define MULTIPATHD_TIMEOUT_S	8
#define KERNEL_TIMEOUT_FILE	"/sys/module/dm_multipath/parameters/queue_if_no_path_timeout_secs"

/* Programs are run only once a device needs their answer. */
struct survey {
	FILE *out;
	bool has_asked_lvm, has_asked_multipathd;
	struct device_filter *filter;
	char *retries;	/* a line "/NAME/RETRY" for each map */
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

/* The table says queue_if_no_path even if no_path_retry is a number: multipathd counts. */
static const char *retry_find(struct survey *survey, const char *name)
{
	char *const argv[] = { (char *)"multipathd", (char *)"-kshow maps raw format /%n/%Q",
			       NULL };
	char key[DMDEV_NAME_BYTES + 2];
	struct cm_errmsg ignored;
	const char *line;

	if (!survey->has_asked_multipathd) {
		survey->has_asked_multipathd = true;
		if (lvm_cmd_run_at(MULTIPATHD_PATH, argv, MULTIPATHD_TIMEOUT_S, &survey->retries,
				   &ignored))
			return "";
	}
	(void)snprintf(key, sizeof(key), "/%s/", name);
	line = survey->retries ? strstr(survey->retries, key) : NULL;
	return line ? line + strlen(key) : "";
}

static void map_print(void *ctx, const struct multipath_map *map)
{
	struct survey *survey = ctx;
	const char *retry;

	if (!map->state.queues || !is_relevant(survey, map->dir))
		return;
	retry = retry_find(survey, map->name);
	fprintf(survey->out, "map=%s\nretry=%.*s\n\n", map->name, (int)strcspn(retry, "\n"), retry);
}

static bool is_multipath_member(const char *dir)
{
	char pattern[PATH_MAX], uuid[DMDEV_UUID_BYTES];
	glob_t holders;

	(void)snprintf(pattern, sizeof(pattern), "%s/holders/*", dir);
	if (glob(pattern, 0, NULL, &holders))
		return false;
	look_text(uuid, sizeof(uuid), "%s/dm/uuid", holders.gl_pathv[0]);
	globfree(&holders);
	return !strncmp(uuid, "mpath-", 6);
}

/* Only the controllers of a fabric have these attributes. */
static void controller_print(const char *dir, FILE *out)
{
	char path[PATH_MAX], fast[16], loss[16];

	if (*look_text(fast, sizeof(fast), "%s/fast_io_fail_tmo", dir) && realpath(dir, path))
		fprintf(out, "controller=%s\nfast_io_fail_tmo=%s\nctrl_loss_tmo=%s\n\n",
			basename(path), fast,
			look_text(loss, sizeof(loss), "%s/ctrl_loss_tmo", dir));
}

/*
 * With native multipath, "device" is the subsystem, which links to its controllers. Otherwise it is
 * the controller, which queues too, except for the fail-fast requests of dm-multipath.
 */
void look_nvme_controllers(const char *dir, FILE *out)
{
	char pattern[PATH_MAX];
	glob_t found;

	(void)snprintf(pattern, sizeof(pattern), "%s/device%s", dir,
		       is_multipath_member(dir) ? "/nvme*" : "{,/nvme*}");
	if (glob(pattern, GLOB_BRACE, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		controller_print(found.gl_pathv[i], out);
	globfree(&found);
}

static void namespaces_print(struct survey *survey)
{
	glob_t found;

	if (glob("/sys/block/nvme*", 0, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		if (is_relevant(survey, found.gl_pathv[i]))
			look_nvme_controllers(found.gl_pathv[i], survey->out);
	globfree(&found);
}

int look_queueing(FILE *out)
{
	struct survey survey = { .out = out };
	char timeout[24];

	dmdev_log_to(NULL);
	multipath_each(map_print, &survey);
	namespaces_print(&survey);
	fprintf(out, "kernel_timeout=%s\n",
		look_text(timeout, sizeof(timeout), KERNEL_TIMEOUT_FILE));
	device_filter_free(survey.filter);
	free(survey.retries);
	return 0;
}
