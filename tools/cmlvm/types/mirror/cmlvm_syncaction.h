/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_syncaction.h - lvchange --syncaction, which plain LVM offers for raid only. */
#ifndef CM_CMLVM_SYNCACTION_H
#define CM_CMLVM_SYNCACTION_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

#define SYNCACTION_OPTS "syncaction raidsyncaction"

/* Queues a scrub. Returns an exit code of LVM. */
int syncaction_start(const struct vg_lv *lv, const struct opts *opts);

#endif
