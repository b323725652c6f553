/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_act.h - activate, deactivate and refresh one clustered mirror, the part lvchange, vgchange
 * and lvremove share.
 */
#ifndef CMLVM_ACT_H
#define CMLVM_ACT_H

#include "tools/cmlvm/cli/cmlvm_opts.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"

/*
 * Bring @lv into the state @activation. @opts: the command's options; those that configure lvm as
 * such, and -K, -P and --activationmode go along. Returns STOCK_OK or an exit code after what went
 * wrong was printed. Under a resource agent (OCF_RESOURCE_INSTANCE in the environment) every
 * @activation concerns this node only.
 */
int act_change(const struct vg_lv *lv, enum opt_activation activation, const struct opts *opts);

/* The exclusive activation, after deactivating the other nodes only with CLVMD_ALL. */
int act_exclusive(const struct vg_lv *lv, enum clvmd_scope scope, const struct opts *opts);

/* --monitor y|n of @opts, if it is active here. As act_change(). */
int act_monitor(const struct vg_lv *lv, const struct opts *opts);

/* The option of lvchange that activates @lv in shared mode on this node alone. */
const char *act_local_option(const struct vg_lv *lv);

#endif
