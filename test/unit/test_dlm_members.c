/* SPDX-License-Identifier: GPL-2.0-only */
/* test_dlm_members.c - the steps in which dlm_controld removes a failed node. */
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/dlm_recovery.h"
#include "base/file.h"
#include "lib/cluster/dlm_members.h"
#include "test/lib/tap.h"

#define CLUSTER "config/dlm/cluster"

static bool status_set(const char *status)
{
	return !file_printf("dlm/ls", "recover_status", FILE_CACHED, "%s\n", status);
}

static bool is_unsafe(void)
{
	return dlm_runs_with_closed_member(".", "ls");
}

static int entry_remove(const char *path, const struct stat *st, int type, struct FTW *at)
{
	(void)st;
	(void)type;
	(void)at;
	return remove(path);
}

int main(void)
{
	static const char *const dirs[] = {
		"dlm", "dlm/ls", "config", "config/dlm", CLUSTER, CLUSTER "/comms",
		CLUSTER "/comms/1", CLUSTER "/comms/2", CLUSTER "/spaces", CLUSTER "/spaces/ls",
		CLUSTER "/spaces/ls/nodes", CLUSTER "/spaces/ls/nodes/1",
		CLUSTER "/spaces/ls/nodes/2",
	};
	char top[] = "/tmp/dlm_members.XXXXXX";

	if (!mkdtemp(top) || chdir(top))
		return 1;
	OK(!is_unsafe(), "without configfs, nothing is held");
	for (size_t i = 0; i < CM_ARRAY_COUNT(dirs); i++)
		(void)mkdir(dirs[i], 0700);
	OK(status_set("ff") && !is_unsafe(), "all members are connected");
	OK(!rmdir(CLUSTER "/comms/2") && is_unsafe(), "a connection is closed");
	OK(status_set("0") && !is_unsafe(), "the lockspace is stopped");
	OK(!rmdir(CLUSTER "/spaces/ls/nodes/2") && status_set("ff") && !is_unsafe(),
	   "it runs without that member");
	OK(dlm_recovery_read("dlm/ls") == DLM_RECOVERY_DONE && !dlm_is_recovering("dlm/ls"),
	   "it has recovered");
	OK(status_set("0") && dlm_is_recovering("dlm/ls"), "a stopped lockspace is recovering");
	OK(status_set("3f") && dlm_is_recovering("dlm/ls"), "and so it is until the last step");
	OK(!dlm_is_recovering("dlm/other"), "a missing one is not");
	(void)nftw(top, entry_remove, 8, FTW_DEPTH | FTW_PHYS);
	return tap_done();
}
