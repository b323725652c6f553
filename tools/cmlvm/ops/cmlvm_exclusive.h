/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_exclusive.h - mirrors that clvmd runs on one node (doc/internals/exclusive.md). */
#ifndef CMLVM_EXCLUSIVE_H
#define CMLVM_EXCLUSIVE_H

#include "tools/cmlvm/ops/cmlvm_act_shared.h"

/* Does the environment ask for plain LVM's tables? */
bool exclusive_prefers_plain(void);
/* Is -aey of @lv for clvmd? It is with a mirrored log, in a move, or while open in shared mode. */
bool exclusive_needs_clvmd(const struct vg_lv *lv, const struct opts *opts);

/* These return 0, or a negative errno after a message. CLVMD_ALL deactivates the other nodes. */
int exclusive_activate(const struct vg_lv *lv, enum clvmd_scope scope,
		       const struct opts *opts) CM_MUST_CHECK;
/* Carries out @plan for an exclusive mirror, which stays exclusive if that fails. */
int exclusive_share(const struct vg_lv *lv, const struct shared_activation *plan,
		    const struct opts *opts) CM_MUST_CHECK;
int exclusive_take_over(const struct vg_lv *lv) CM_MUST_CHECK;
int exclusive_hand_over(const struct vg_lv *lv) CM_MUST_CHECK;

/*
 * If the command argv[0] needs plain LVM's table for an exclusive mirror, hands the mirror over,
 * runs the plain command, and takes the mirror back if it can. Returns the exit code; otherwise -1.
 */
int exclusive_run_plain(int argc, char **argv);

#endif
