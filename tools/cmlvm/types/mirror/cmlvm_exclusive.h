/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_exclusive.h - mirrors that clvmd runs on one node (doc/internals/exclusive.md). */
#ifndef CMLVM_EXCLUSIVE_H
#define CMLVM_EXCLUSIVE_H

#include "tools/cmlvm/ops/cmlvm_act_shared.h"

/* Would clvmd let writes wait for the extension of its snapshots, which plain LVM cannot? */
bool exclusive_protects_snapshots(const struct vg_lv *lv, const struct opts *opts);
/* Is -aey of @lv for clvmd? If not, see cmlvm_hand_over.h. */
bool exclusive_needs_clvmd(const struct vg_lv *lv, const struct opts *opts);

/* These return 0, or a negative errno after a message. CLVMD_ALL deactivates the other nodes. */
int exclusive_activate(const struct vg_lv *lv, enum clvmd_scope scope,
		       const struct opts *opts) CM_MUST_CHECK;
/* Carries out @plan for an exclusive mirror, which stays exclusive if that fails. */
int exclusive_share(const struct vg_lv *lv, const struct shared_activation *plan,
		    const struct opts *opts) CM_MUST_CHECK;
int exclusive_take_over(const struct vg_lv *lv) CM_MUST_CHECK;

#endif
