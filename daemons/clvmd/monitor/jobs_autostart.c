/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_autostart.c - continues the start of a VG that the boot could not complete. */
#include <stdlib.h>

#include "daemons/clvmd/monitor/jobs.h"
#include "lib/lvm/lvm_cmd.h"

#ifndef CM_HELPER_DIR
#define CM_HELPER_DIR	"/usr/local/libexec/cmirror"
#endif
#define ATTEMPT_S	3000

int job_autostart(struct job_run *run)
{
	const char *const argv[] = { "autostart", "resume", run->vg->name, NULL };
	struct cm_errmsg err;
	int r = lvm_cmd_run_at(CM_HELPER_DIR "/autostart", (char *const *)argv, ATTEMPT_S, NULL,
			       &err);

	if (r)
		cm_err_set(&run->note, "VG %s has not started completely, and will be tried again: "
			   "%s", run->vg->name, err.text);
	return r;
}
