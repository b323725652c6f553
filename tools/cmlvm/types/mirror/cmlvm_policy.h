/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_policy.h - what the mirror policy of a VG (lib/mirror/vg_policy.h) makes of an lvcreate. */
#ifndef CMLVM_POLICY_H
#define CMLVM_POLICY_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

enum policy_verdict {
	POLICY_AS_GIVEN,
	POLICY_MIRROR,	/* the options now ask for a mirror */
	POLICY_OPT_OUT,	/* run policy_exec_exempt() */
	POLICY_REFUSED,	/* the reason was printed */
};

/* For an lvcreate of any kind: vg_look_up() of its VG. */
int policy_find(const struct opts *opts, struct vg_lv *vg);

enum policy_verdict policy_judge(const struct vg_lv *vg, struct opts *opts);

/* As stock_exec(), and the new LV is tagged as exempt. */
int policy_exec_exempt(const struct vg_lv *vg, const struct opts *opts);

/*
 * LVM silently shortens a mirror that would fill the VG. Under a policy, this prints a refusal and
 * returns STOCK_FAILED if the @bytes of the new @lv are less than the command asks for.
 */
int policy_check_size(const struct vg_lv *lv, uint64_t bytes, uint64_t extent_bytes,
		      const struct opts *opts);

/* After a failure to create the mirror: prints the space that is left, if that is too little. */
void policy_explain_space(const struct vg_lv *vg, const struct opts *opts);

/* Does the VG of this LV have mirrored snapshots, and go on mirroring new ones? */
bool policy_has_mirrored_snapshots(const struct vg_lv *vg, const struct opts *opts);
/* After a lack of space in such a VG: names the setting, once. */
void policy_explain_snapshots(const struct vg_lv *vg, const struct opts *opts);
/* Returns about how many extents lvcreate asks for each leg, or 0 if that is unknown. */
uint64_t policy_extents_asked(const char *vg, const struct opts *opts);

#endif
