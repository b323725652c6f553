/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_spawn.h - run a program other than LVM with this command's input and output. */
#ifndef CMLVM_SPAWN_H
#define CMLVM_SPAWN_H

#include "tools/cmlvm/cli/cmlvm_args.h"

/* Returns its exit code, or STOCK_FAILED if it is killed or cannot be started. */
int spawn_wait(const char *path, const struct args *words);

#endif
