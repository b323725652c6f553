/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_activity.h - recognize an activation or deactivation that would change nothing.
 *
 * A cluster operation costs processes and a metadata read on every node. Instead, clvmd and
 * cmirrord are asked once per command for all mirrors. In any doubt the answer is false, and the
 * caller runs the operation, which repairs or reports what is wrong.
 */
#ifndef CMLVM_ACTIVITY_H
#define CMLVM_ACTIVITY_H

#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"

/* The answers date from the first call: do not ask about an LV that this command has changed. */
bool activity_is_on(const struct vg_lv *lv, enum clvmd_scope scope);
bool activity_is_off(const struct vg_lv *lv, enum clvmd_scope scope);

#endif
