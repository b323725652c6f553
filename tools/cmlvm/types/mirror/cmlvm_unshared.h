/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_unshared.h - mirrors that were degraded when their VG lost its DLM locks, as through
 * vgimportclone. Only plain LVM can run them, and it trusts the first leg and log copy.
 */
#ifndef CM_CMLVM_UNSHARED_H
#define CM_CMLVM_UNSHARED_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* Would the command make plain LVM use stale data of @lv? Returns true after a message. */
bool unshared_refuses(const struct vg_lv *lv, const struct opts *opts);

#endif
