/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_restore.h - restores metadata so that no mirror takes an outdated leg for a current one. */
#ifndef CMLVM_RESTORE_H
#define CMLVM_RESTORE_H

#include "tools/cmlvm/cli/cmlvm_opts.h"

/*
 * For the vgcfgrestore of @opts, while no mirror is active. Returns false if LVM can restore the
 * backup as it is. Otherwise it has run or refused the command, with the exit code *@code.
 */
bool restore_run(const char *vg, const struct opts *opts, int *code);

#endif
