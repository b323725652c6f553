/* SPDX-License-Identifier: GPL-2.0-only */
/* A build against either libdlmcontrol header works with the library of dlm 4.3. */
#include <errno.h>
#include <stdio.h>

#include "base/err.h"
#include "lib/cluster/clu_dlmcontrol.h"
#include "test/lib/tap.h"

static int daemon_result;

/* Replaces the library's function. Like that of dlm 4.3, it always writes through @data. */
int dlmc_dump_config(char *buf, int *data);
int dlmc_dump_config(char *buf, int *data)
{
	*data = daemon_result;
	(void)snprintf(buf, CLU_DLMCONTROL_BYTES, "enable_fencing=1\nenable_startup_fencing=1\n");
	return 0;
}

int main(void)
{
	static char buf[CLU_DLMCONTROL_BYTES];
	bool is_on = false;

	IS_INT(clu_dlmcontrol_fencing(buf, &is_on), 0, "the configuration is read");
	OK(is_on, "fencing is on");
	daemon_result = -ENOMEM;
	IS_INT(clu_dlmcontrol_fencing(buf, &is_on), CM_E_CLU_LOST, "an error of dlm_controld");
	return tap_done();
}
