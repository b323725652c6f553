/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_restore.h - restores metadata so that no mirror takes an outdated leg for a current one. */
#ifndef CMLVM_RESTORE_H
#define CMLVM_RESTORE_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* Runs or refuses the vgcfgrestore of @opts. @lvs are the present ones. Returns an exit code. */
int restore_run(const char *vg, const struct vg_lvs *lvs, const struct opts *opts);

#endif
