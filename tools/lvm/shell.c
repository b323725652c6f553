/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/lvm/shell.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tools/lvm/dispatch.h"

int shell_exec(char **argv)
{
	const char *others = getenv("LD_PRELOAD");
	char *preload = NULL;

	/* The dynamic linker would carry on without a missing library. */
	if (!access(SHELL_LIBRARY, R_OK) &&
	    asprintf(&preload, SHELL_LIBRARY ":%s", others ? others : "") > 0 &&
	    !setenv("LD_PRELOAD", preload, 1) && !setenv(SHELL_PROGRAM_VARIABLE, argv[0], 1))
		dispatch_exec_plain(argv);
	(void)fprintf(stderr, "  Cannot load " SHELL_LIBRARY ": %s.\n", strerror(errno));
	free(preload);
	return LVM_CANNOT_RUN;
}
