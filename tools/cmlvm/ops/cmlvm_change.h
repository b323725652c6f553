/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_change.h - what the commands that change an LV's size or layout have in common: is it about
 * a mirror that is active in shared mode, and how is the stock command handed to clvmd.
 *
 * The first argument names the LV, all others PVs, as in lvextend(8) and lvconvert(8).
 */
#ifndef CMLVM_CHANGE_H
#define CMLVM_CHANGE_H

#include "tools/cmlvm/cli/cmlvm_opts.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"

/* Find the LV of a name, or of argument @index of the command. False: there is none, or not only
 * one; stock lvm has words for that. */
bool change_find_name(const struct opts *opts, const char *name, struct vg_lv *lv);

bool change_find_in(const struct opts *opts, const char *vg, const char *name, struct vg_lv *lv);
static inline bool change_find(const struct opts *opts, size_t index, struct vg_lv *lv)
{
	return change_find_name(opts, opts->positional[index], lv);
}

/* Finds the parent of @lv, or copies an @lv that has none. Returns an exit code. */
int change_find_top(const struct vg_lv *lv, const struct opts *opts, struct vg_lv *top);

/*
 * Has clvmd make @change to @lv or its origin, which is joined first. Fills in the names, --config
 * and --test, and sees to discards and the backup. Returns as clvmd_change().
 */
int change_send(const struct vg_lv *lv, const struct opts *opts, struct lv_change change,
		const struct change_listener *listener) CM_MUST_CHECK;

/* The same for a set. The caller fills in the names, and has joined the LVs. */
int change_send_set(struct lv_change *changes, size_t count, const struct opts *opts) CM_MUST_CHECK;

static inline int edit_commit(const struct vg_lv *lv, const struct opts *opts,
			      struct lv_change change)
{
	return change_send(lv, opts, change, NULL);
}

/* Is it a mirror with dlm locks that is active in shared mode on some node? */
bool change_is_live(const struct vg_lv *lv);

/* How the command that clvmd runs differs from the one that was typed. */
struct change_edit {
	const char *without; /* options that are left out, apart by spaces, or NULL */
	const char *word; /* one more, or NULL */
	const char *config; /* added to the user's --config, or NULL */
	struct change_listener listener;
};

/*
 * Have clvmd run the stock command @command with the options of @opts as changed by @edit (NULL:
 * not) on @lv and the PVs. @how: its flags; the rest is filled in here. Returns
 * STOCK_OK; or STOCK_INVALID (clvmd's -EINVAL) or STOCK_FAILED after it was printed.
 */
int change_run(const char *command, const struct opts *opts, const struct change_edit *edit,
	       const struct vg_lv *lv, struct lv_change how);

/*
 * Print why options of @opts that say how lvm itself works make the change impossible, and return
 * true; false when there is none.
 */
bool change_is_refused(const struct vg_lv *lv, const struct opts *opts);

/* Has clvmd do now what it would within a minute: remove leftovers, and issue discards. */
void change_finish(const char *vg);

/* Does @change run one of the space-separated LVM @commands? */
bool change_runs(const struct lv_change *change, const char *commands);

#endif
