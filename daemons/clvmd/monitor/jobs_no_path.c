/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_no_path.c - the jobs on multipath maps without a path. */
#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/monitor/observe.h"
#include "lib/device/block_stack.h"
#include "lib/device/multipath.h"

int job_map_filter(struct job_run *run)
{
	struct device_filter *filter;
	bool is_scanned;
	char dir[32];

	(void)snprintf(dir, sizeof(dir), "/sys/block/dm-%u", minor(run->map->dev));
	filter = block_stack_has_system(dir) ? NULL : device_filter_load();
	is_scanned = filter && block_stack_is_scanned(dir, filter);
	device_filter_free(filter);
	return is_scanned ? 0 : -EPERM;	/* and again later, because LVM's filter may change */
}

/* The file outlasts the change, so that a later clvmd can restore the queueing. */
int job_map_queueing(struct job_run *run)
{
	uint32_t timeout_s = run->model->no_path_timeout_s;
	const struct model_map *map = run->map;
	char path[sizeof(NO_PATH_DIR) + sizeof(map->name)];
	bool queues = run->job->option;

	(void)snprintf(path, sizeof(path), NO_PATH_DIR "/%s", map->name);
	if (!map->is_failing) {
		(void)mkdir(NO_PATH_DIR, 0700);
		if (mknod(path, S_IFREG | 0600, 0))
			return -errno;
		cm_err_set(&run->note, "multipath map %s has had no path for %u s: failing its I/O "
			   "(no_path_timeout)", map->name, timeout_s);
	}
	if (!multipath_set_queueing(map->name, queues))
		return -EIO;
	if (queues && !unlink(path))
		cm_err_set(&run->note, "multipath map %s queues I/O again: %s", map->name,
			   map->has_path ? "a path has returned" :
			   timeout_s ? "a mirror cannot continue without it" :
				       "no_path_timeout is off");
	return 0;
}
