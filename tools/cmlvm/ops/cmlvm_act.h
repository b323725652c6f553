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

/* Does the LV's own setting keep this command from activating it? */
bool act_is_skipped(const struct vg_lv *lv, enum opt_activation activation,
		    const struct opts *opts);
/* Is it named itself, not by its VG or a tag? */
bool act_is_named(const struct opts *opts, const struct vg_lv *lv);

/* Suspend and resume with the tables of the metadata, wherever it is active. As act_change(). */
int act_refresh(const struct vg_lv *lv, const struct opts *opts);

/* --monitor y|n of @opts, if it is active here. As act_change(). */
int act_monitor(const struct vg_lv *lv, const struct opts *opts);

/* Run stock `@command OPTIONS VG/LV` for one LV; prints its messages when it fails. Returns the
 * exit code. */
int act_stock(const char *command, const char *option, const struct vg_lv *lv,
	      const struct opts *opts);

/* The same with one of our own commands, and any further words. */
#define act_self(vg, lv, opts, ...) \
	act_self_list(vg, lv, opts, (const char *const[]){ __VA_ARGS__, NULL })
int act_self_list(const char *vg, const char *lv, const struct opts *opts,
		  const char *const *command);

/* Run stock @command with the options of @opts but @without, on the LVs of @lvs that are not ours.
 */
int act_stock_rest(const char *command, const struct opts *opts, const char *without,
		   const struct vg_lvs *lvs);

#endif
