/* SPDX-License-Identifier: GPL-2.0-only */
#ifndef CMLVM_WRITEMOSTLY_H
#define CMLVM_WRITEMOSTLY_H

#include "tools/cmlvm/cli/cmlvm_opts.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

#define WRITEMOSTLY_OPTS "writemostly raidwritemostly"

/*
 * Record each --writemostly PV[:y|n|t] of @opts in the metadata of @lv, all in one commit. Running
 * mirrors apply it at their next refresh. Returns lvm's exit code, after any message.
 */
int writemostly_change(const struct vg_lv *lv, const struct opts *opts);

#endif
