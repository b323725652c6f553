/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_spread.h - keeps the legs of a new or extended mirror on separate PVs, in separate failure
 * domains, and if possible on separate arrays. Nothing changes with the policy "anywhere".
 */
#ifndef CMLVM_SPREAD_H
#define CMLVM_SPREAD_H

#include "lib/edit/mir_spread.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

/*
 * Would spread_new() find room for the mirror that @opts asks for, wherever LVM had put its legs?
 * The answer is no for a request whose placement only LVM knows, such as a striped one.
 */
bool spread_has_room(const struct vg_lv *lv, const struct opts *opts, uint32_t legs,
		     bool allows_missing);

/* mir_edit_spread() of a mirror that LVM has just allocated, with the rest of @request set. */
int spread_new(const struct vg_lv *lv, const struct opts *opts, struct spread_request request,
	       const char *text, char **edited, struct cm_errmsg *err);

/*
 * Gives @opts the --alloc, --config or PVs that confine the extension of @lv, and may tag PVs for
 * it. Returns 0; -ENOSPC, silently, if two legs would share a domain; or -EIO after a message.
 */
int spread_confine(const struct vg_lv *lv, struct opts *opts);
/* Explains such an error @r, and returns an exit code. */
int spread_refuse(const struct vg_lv *lv, const struct opts *opts, int r);
/* Does both, and updates opts->argv. Returns an exit code. */
int spread_prepare(const struct vg_lv *lv, struct opts *opts);

/* Removes those tags, if there are any, once the extension has run or failed. */
void spread_release(const struct vg_lv *lv, const struct opts *opts);
bool spread_has_tags(void);

#endif
