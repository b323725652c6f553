/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_command.h - runs an LVM command through cmlvm, as an administrator would. */
#ifndef CM_TOOLS_CTL_COMMAND_H
#define CM_TOOLS_CTL_COMMAND_H

#include "base/args.h"

/* Returns whether it succeeded. It prints its own errors, and gets SIGINT if this process dies. */
bool command_run(const struct args *command);

#endif
