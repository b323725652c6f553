/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/dlm_members.h"

#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/sysfs.h"

/* A stop clears the status. From then on, requests wait in the kernel for the recovery. */
static bool is_running(const char *sys, const char *lockspace)
{
	char status[16] = "";

	(void)cm_sysfs_line(status, sizeof(status), "%s/dlm/%s/recover_status", sys, lockspace);
	return strtoul(status, NULL, 16) != 0;
}

bool dlm_runs_with_closed_member(const char *sys, const char *lockspace)
{
	bool is_closed = false;
	char path[PATH_MAX];
	DIR *members;

	(void)snprintf(path, sizeof(path), "%s/config/dlm/cluster/spaces/%s/nodes", sys, lockspace);
	members = opendir(path);
	if (!members)
		return false;
	for (const struct dirent *member; !is_closed && (member = readdir(members));) {
		(void)snprintf(path, sizeof(path), "%s/config/dlm/cluster/comms/%s", sys,
			       member->d_name);
		is_closed = access(path, F_OK) != 0;
	}
	(void)closedir(members);
	return is_closed && is_running(sys, lockspace);
}
