/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/lvm/shell.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/lvm/preload.h"
#include "tools/lvm/dispatch.h"

int shell_exec(char **argv)
{
	if (preload_add(SHELL_LIBRARY) && !setenv(SHELL_PROGRAM_VARIABLE, argv[0], 1))
		dispatch_exec_plain(argv);
	(void)fprintf(stderr, "  Cannot load " SHELL_LIBRARY ": %s.\n", strerror(errno));
	return LVM_CANNOT_RUN;
}
