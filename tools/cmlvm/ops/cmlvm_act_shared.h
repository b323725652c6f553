/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_act_shared.h - activation in shared mode, under the command's own settings.
 *
 * Each node's clvmd applies the activation lists of that node's lvm.conf. Lists and host tags from
 * --config or LVM_SYSTEM_DIR are evaluated here and replace those of this node. If they exclude the
 * LV, no node activates it; if they make it read-only, only this node does. The same goes
 * for a VG that a resource agent runs exclusively here.
 */
#ifndef CMLVM_ACT_SHARED_H
#define CMLVM_ACT_SHARED_H

#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"

struct shared_activation {
	enum clvmd_scope scope;
	enum clvmd_access access;
	bool is_excluded; /* there is nothing to do */
	bool is_active; /* already, on all nodes of @scope; the caller may set it */
	bool is_read_only; /* on this node, by activation/read_only_volume_list */
};

/* Decide how to activate @lv. Changes nothing. Returns 0, or a negative errno after a message. */
int act_shared_plan(const struct vg_lv *lv, enum clvmd_scope scope, const struct opts *opts,
		    struct shared_activation *plan) CM_MUST_CHECK;
/* Carry @plan out. Returns as clvmd_activate(). */
int act_shared_run(const struct vg_lv *lv, const struct shared_activation *plan,
		   const struct opts *opts) CM_MUST_CHECK;
/* Only applies this node's lists, for an LV that clvmd does not activate. Returns likewise. */
int act_lists_apply(const struct vg_lv *lv, const struct opts *opts,
		    struct shared_activation *plan) CM_MUST_CHECK;
/* Returns the mode that the command gives to clvmd_activate(). */
const char *act_mode(const struct opts *opts);
/* Both steps. */
int act_shared(const struct vg_lv *lv, enum clvmd_scope scope,
	       const struct opts *opts) CM_MUST_CHECK;

#endif
