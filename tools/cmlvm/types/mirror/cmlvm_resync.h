/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_resync.h - lvchange --resync, which copies the first leg of a mirror over the others. */
#ifndef CM_CMLVM_RESYNC_H
#define CM_CMLVM_RESYNC_H

#include "tools/cmlvm/plan/route.h"

extern const struct step step_resync;

/* That step follows this plan. */
plan_fn mirror_resync_plan;

#endif
