/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/dlm_members.h"

#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "base/dlm_recovery.h"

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
	(void)snprintf(path, sizeof(path), "%s/dlm/%s", sys, lockspace);
	return is_closed && dlm_recovery_read(path) >= DLM_RECOVERY_STARTED;
}
