/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_hand_over.h - gives a mirror to plain LVM: on request, or for a conversion to another type.
 *
 * dmeventd can deadlock on a mirrored log, so plain LVM gets a single one. A tag records that.
 */
#ifndef CMLVM_HAND_OVER_H
#define CMLVM_HAND_OVER_H

#include "tools/cmlvm/ops/cmlvm_clvmd.h"

/* Plain lvchange @option, after deactivating @scope unless @lv is open. Returns an exit code. */
int hand_over_activate(const struct vg_lv *lv, enum clvmd_scope scope, const char *option,
		       const struct opts *opts);
/* Mirrors the log again if @lv has the tag, and clvmd runs it here. A failure is a warning. */
void hand_over_restore_log(const struct vg_lv *lv, const struct opts *opts);

/* Hands the exclusive @lv over, runs the plain command, and takes it back if it is a mirror. */
int hand_over_around(struct vg_lv *lv, const struct opts *opts, const struct args *words);

/* Takes over the mirror that plain LVM has made of @lv, and gives it its log. It only warns. */
void hand_over_take_result(struct vg_lv *lv, const struct opts *opts);

/* Does this lvcreate put a cache on an LV that clvmd runs exclusively? That is then @lv. */
bool hand_over_is_needed(const struct opts *opts, struct vg_lv *lv);

#endif
