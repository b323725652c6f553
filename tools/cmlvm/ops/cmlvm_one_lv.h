/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_one_lv.h - what a command means for one of its LVs, and further commands for that LV. */
#ifndef CM_CMLVM_ONE_LV_H
#define CM_CMLVM_ONE_LV_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* Is it named itself, not by its VG or a tag? */
bool act_is_named(const struct opts *opts, const struct vg_lv *lv);
/* Does the LV's own setting keep this command from activating it? */
bool act_is_skipped(const struct vg_lv *lv, enum opt_activation activation,
		    const struct opts *opts);
/* Is the command to leave all devices as they are? Warns if a setting is the cause. */
bool act_is_dry_run(const struct vg_lv *lv, const struct opts *opts);

/* Run stock `@command OPTIONS VG/LV` for one LV; prints its messages when it fails. Returns the
 * exit code. */
int act_stock(const char *command, const char *option, const struct vg_lv *lv,
	      const struct opts *opts);
/* The same with one of our own commands, and any further words. */
#define act_self(vg, lv, opts, ...) \
	act_self_list(vg, lv, opts, (const char *const[]){ __VA_ARGS__, NULL })
int act_self_list(const char *vg, const char *lv, const struct opts *opts,
		  const char *const *command);

/* stock_run(), but on the shadow VG for a mirror of a thin pool (pool_layer.h). */
int act_run(const struct vg_lv *lv, const struct args *words, const struct opts *opts);

/* Asks LVM's question for an active LV, with these words before and after it. Prints a refusal. */
bool removal_is_confirmed(const struct vg_lv *lv, const struct opts *opts, const char *adjective,
			  const char *others);

#endif
