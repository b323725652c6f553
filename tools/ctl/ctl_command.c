/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_command.h"

#include <signal.h>

#include "base/process.h"
#include "lib/daemon/paths.h"

bool command_run(const struct args *command)
{
	return !process_run_program(CMLVM_PATH, command->word, SIGINT);
}
