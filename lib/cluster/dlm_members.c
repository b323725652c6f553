/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/dlm_members.h"

#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "base/dlm_recovery.h"
#include "base/file.h"

bool dlm_runs_with_closed_member(const char *sys, const char *lockspace)
{
	bool is_closed = false;
	char path[PATH_MAX];

	DIR_EACH(member, "%s/config/dlm/cluster/spaces/%s/nodes", sys, lockspace) {
		(void)snprintf(path, sizeof(path), "%s/config/dlm/cluster/comms/%s", sys, member);
		is_closed = is_closed || access(path, F_OK);
	}
	(void)snprintf(path, sizeof(path), "%s/dlm/%s", sys, lockspace);
	return is_closed && dlm_recovery_read(path) >= DLM_RECOVERY_STARTED;
}
