/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/resource_agent.h"

#include <libdevmapper.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/sysfs.h"
#include "lib/daemon/pacemaker.h"
#include "lib/daemon/paths.h"
#include "lib/device/dmdev.h"

#define AGENT_DIR	CM_RUN_DIR "/agents"

struct path {
	char text[PATH_MAX];
};

static struct path path_of(const char *vg, const char *fact)
{
	struct path path;

	(void)snprintf(path.text, sizeof(path.text), AGENT_DIR "/%s.%s", vg, fact);
	return path;
}

/* The OCF standard gives every agent this variable. */
bool resource_agent_is_caller(void)
{
	return getenv("OCF_RESOURCE_INSTANCE");
}

void resource_agent_note(const char *vg, enum agent_step step)
{
	(void)mkdir(CM_RUN_DIR, 0700);
	(void)mkdir(AGENT_DIR, 0700);
	(void)mknod(path_of(vg, "used").text, S_IFREG | 0600, 0);
	if (step == AGENT_TAKES_VG)
		(void)mknod(path_of(vg, "held").text, S_IFREG | 0600, 0);
	else if (step == AGENT_RELEASES_VG)
		(void)unlink(path_of(vg, "held").text);
}

static bool pacemaker_runs(void)
{
	char name[32];

	PATH_EACH(path, "/proc/[0-9]*/comm")
		if (cm_sysfs_line(name, sizeof(name), "%s", path) && !strncmp(name, "pacemaker", 9))
			return true;
	return false;
}

bool resource_agent_may_manage(const char *vg)
{
	return !access(path_of(vg, "used").text, F_OK) || !access(PACEMAKER_CIB, F_OK) ||
	       pacemaker_runs();
}

struct search {
	const char *vg;
	bool is_found;
};

static void device_check(void *ctx, const char *dm_name, const char *dm_uuid)
{
	char *vg = strndupa(dm_name, DMDEV_NAME_BYTES), *lv, *layer;
	struct search *search = ctx;

	(void)dm_uuid;
	search->is_found |= dm_split_lvm_name(NULL, NULL, &vg, &lv, &layer) &&
			    !strcmp(vg, search->vg);
}

static void volume_check(void *ctx, const struct cib_volume *volume)
{
	struct search *search = ctx;

	search->is_found |= volume->is_exclusive && !*volume->lv && !strcmp(volume->vg, search->vg);
}

/* The agent may have taken the VG before cmirror was installed. */
static bool was_taken(const char *vg)
{
	struct search search = { vg, false };

	if (!access(path_of(vg, "used").text, F_OK))
		return !access(path_of(vg, "held").text, F_OK);
	pacemaker_volume_each(volume_check, &search);
	return search.is_found;
}

bool resource_agent_holds(const char *vg)
{
	struct search search = { vg, false };
	struct cm_errmsg ignored;

	if (!was_taken(vg))
		return false;
	if (dmdev_each("LVM-", device_check, &search, &ignored) || search.is_found)
		return true;
	/* Without a device, the agent's stop runs no command. */
	resource_agent_note(vg, AGENT_RELEASES_VG);
	return false;
}
