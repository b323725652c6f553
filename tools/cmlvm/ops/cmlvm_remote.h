/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_remote.h - runs cmlvm on another node, with this process's input, output and signals. */
#ifndef CM_CMLVM_REMOTE_H
#define CM_CMLVM_REMOTE_H

#include "tools/cmlvm/cli/cmlvm_args.h"
#include "tools/cmlvm/ops/cmlvm_users.h"

/* @words follow COMMAND_FORWARDED. Returns its exit code, or STOCK_FAILED after a message. */
int remote_run(const struct lv_user *node, const struct args *words);

#endif
