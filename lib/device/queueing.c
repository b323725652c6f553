/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/queueing.h"

#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/sysmacros.h>

#include "base/block_path.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "lib/device/dmdev.h"
#include "lib/device/lun_id.h"
#include "lib/device/multipath.h"
#include "lib/lvm/lvm_cmd.h"

#define MULTIPATHD_PATH		"/sbin/multipathd"
#define MULTIPATHD_TIMEOUT_S	8
#define CTRL_LOSS_MAX_S		60U	/* soon enough; the kernel's default is 600 s */

const char *multipath_retry(char **cache, const char *name)
{
	static char program[] = "multipathd", command[] = "-kshow maps raw format /%n/%Q";
	char *const argv[] = { program, command, NULL };
	char key[DMDEV_NAME_BYTES + 2];
	struct cm_errmsg ignored;
	const char *line;

	if (!*cache && lvm_cmd_run_at(MULTIPATHD_PATH, argv, MULTIPATHD_TIMEOUT_S, cache, &ignored))
		*cache = strdup("");
	(void)snprintf(key, sizeof(key), "/%s/", name);
	line = *cache ? strstr(*cache, key) : NULL;
	return line ? line + strlen(key) : "";
}

/* Only the controllers of a fabric have these attributes. */
static void controller_visit(const char *dir, nvme_controller_fn *fn, void *ctx)
{
	char path[PATH_MAX], fast[16], loss[16];

	(void)cm_sysfs_line(loss, sizeof(loss), "%s/ctrl_loss_tmo", dir);
	if (cm_sysfs_line(fast, sizeof(fast), "%s/fast_io_fail_tmo", dir) && realpath(dir, path))
		fn(ctx, basename(path), fast, loss);
}

/*
 * With native multipath, "device" is the subsystem, which links to its controllers. Otherwise it is
 * the controller, which queues too, except for the fail-fast requests of dm-multipath.
 */
void nvme_controllers_each(const char *dir, nvme_controller_fn *fn, void *ctx)
{
	PATH_EACH(controller, "%s/device%s", dir, multipath_is_path(dir) ? "/nvme*" : "{,/nvme*}")
		controller_visit(controller, fn, ctx);
}

bool nvme_fails_fast(const char *fast_io_fail_tmo, const char *ctrl_loss_tmo)
{
	return isdigit((unsigned char)*fast_io_fail_tmo) ||
	       (isdigit((unsigned char)*ctrl_loss_tmo) &&
		strtoul(ctrl_loss_tmo, NULL, 10) <= CTRL_LOSS_MAX_S);
}

/* Returns the largest result of @fn for the directories that match @pattern in @dir. */
static unsigned int longest_of(const char *dir, const char *pattern,
			       unsigned int (*fn)(const char *dir))
{
	unsigned int longest_s = 0;

	PATH_EACH(found, "%s/%s", dir, pattern) {
		unsigned int each_s = fn(found);

		longest_s = MAX(longest_s, each_s);
	}
	return longest_s;
}

static unsigned int queue_timeout_s(const char *dir)
{
	return (unsigned int)howmany(cm_sysfs_number("%s/io_timeout", dir), 1000);
}

/*
 * A partition has the queue of its parent. The paths of native NVMe multipath are hidden disks of
 * the subsystem's controllers.
 */
unsigned int command_timeout_s(const char *dir)
{
	return longest_of(dir, "{.,..}/{.,device/nvme*/nvme*c*n*}/queue", queue_timeout_s) ?:
	       longest_of(dir, "slaves/*", command_timeout_s);
}

struct search {
	char **cache;
	bool is_unlimited;
};

static void map_visit(void *ctx, const struct multipath_map *map)
{
	struct search *search = ctx;

	search->is_unlimited |= map->state.queues && !cm_sysfs_number(MULTIPATH_TIMEOUT_FILE) &&
				!isdigit((unsigned char)*multipath_retry(search->cache, map->name));
}

static void timeouts_visit(void *search, const char *name, const char *fast, const char *loss)
{
	(void)name;
	((struct search *)search)->is_unlimited |= !nvme_fails_fast(fast, loss);
}

bool queueing_is_unlimited(dev_t dev, bool has_timeout, char **cache)
{
	struct search search = { .cache = cache };
	struct lun_id lun = { .disk = dev };

	if (!has_timeout)
		multipath_each_at(dev, map_visit, &search);
	(void)lun_id_read(dev, &lun);
	nvme_controllers_each(block_dir(lun.disk).text, timeouts_visit, &search);
	return search.is_unlimited;
}
