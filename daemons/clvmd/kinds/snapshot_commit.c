/* SPDX-License-Identifier: GPL-2.0-only */
/* snapshot_commit.c - the leader's rules for a change of an origin (snapshot_kind.h). */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/kinds/move_kind.h"
#include "daemons/clvmd/kinds/snapshot_kind.h"
#include "daemons/clvmd/kinds/snapshot_stack.h"
#include "daemons/clvmd/kinds/snapshot_trim.h"
#include "daemons/clvmd/metadata/commit_check.h"
#include "daemons/clvmd/metadata/work_vg.h"
#include "daemons/clvmd/transaction/commit_steps.h"
#include "daemons/clvmd/transaction/work_limits.h"
#include "daemons/clvmd/worker/metadata_read.h"
#include "lib/activate/local_store.h"
#include "lib/edit/mir_add_snapshot.h"
#include "lib/format/snap_store.h"
#include "lib/metadata/move.h"
#include "lib/metadata/store_layer.h"
#include "lib/mirror/store_read.h"

#define GIVE_UP "\t--force\t--force"

static const struct commit_ops *const data_ops = &mirror_commit_ops;
static struct snapshot_action action;

static bool is_data_change(void)
{
	return action.type == ACTION_NONE || snapshot_action_reloads(&action);
}

/* The mirror's rules apply whenever its table is replaced. */
static bool involves_data(void)
{
	return is_data_change() || (action.moves_data && action.type != ACTION_PRUNE);
}

/* The origin target depends on the LV's size, name and permission, so those need their action. */
static int data_change_check(const struct work *w, struct cm_errmsg *err)
{
	enum snapshot_action_type needed = action.type;

	if (lv_change_resizes(&w->change))
		needed = ACTION_GROW;
	else if (w->change.op == CHANGE_RENAME || strstr(w->words, "\t--permission") ||
		 strstr(w->words, "\t-p"))
		needed = ACTION_RELOAD;
	if (needed == action.type)
		return move_check_change(w, err);
	cm_err_set(err, "%s/%s has got a snapshot during the command: try again", w->vg, w->lv);
	return -EBUSY;
}

/* The kernel cannot reload a merge, and a suspend of one waits for every store. */
static int merge_check(const struct work *w, struct cm_errmsg *err)
{
	const struct mir_snapshot *merging = w->mir->merging;
	struct local_store store = { .is_merging = false };
	bool is_allowed, is_stuck;

	if (!merging || action.type == ACTION_NONE || action.type == ACTION_PRUNE)
		return 0;
	(void)local_store_read(CLVMD_LOCAL_STORES, merging->dm_uuid, &store);
	local_store_read_status(&store);
	is_stuck = store.is_held || store.has_merge_failed;
	if (action.type == ACTION_MERGE)	/* one that was delayed */
		is_allowed = !stack_merging(w->mir) && !strcmp(action.name, merging->store.lv_name);
	else if (action.type == ACTION_CREATE)
		is_allowed = false;
	else if (!stack_merging(w->mir))
		is_allowed = strcmp(w->action, "merged") != 0;
	else if (mir_snapshot_find(w->mir, action.name) == merging)
		is_allowed = action.type == ACTION_REMOVE &&
			     (local_store_is_merged(&store) || store.is_invalid ||
			      (is_stuck && strstr(w->words, GIVE_UP)));
	else
		is_allowed = action.type == ACTION_EXTEND || action.type == ACTION_UPDATE;
	if (is_allowed && is_stuck && action.type == ACTION_REMOVE && stack_merging(w->mir))
		work_say("line WARNING: The merge is given up, so %s/%s holds a mix of old and new "
			 "data. Restore it from a backup.", w->vg, w->lv);
	if (is_allowed)
		return 0;
	cm_err_set(err, "snapshot %s is being merged into %s/%s: %s", merging->store.lv_name,
		   w->vg, w->lv, !stack_merging(w->mir) ?
		   "close the origin, and start the merge with lvchange --refresh on its node" :
		   !is_stuck ? "wait until that has finished" :
		   store.has_merge_failed ? "restore the origin's PVs and close it, or give up the "
					    "merge with lvremove -ff of the snapshot" :
		   "bring its store back, or give up the merge with lvremove -ff of the snapshot");
	return -EBUSY;
}

static int removal_check(struct work *w, struct cm_errmsg *err)
{
	static char words[3 * CVW_NAME_BYTES];

	if (!strcmp(w->action, "merged")) {
		(void)snprintf(words, sizeof(words), "lvremove\t%s/%s", w->vg, action.name);
		w->words = words;
	}
	return commit_check_try(w->vg, w->pvs, COMMIT_ANY_NODE, err);
}

static int store_check(const struct work *w, struct cm_errmsg *err)
{
	const struct mir_snapshot *snapshot = mir_snapshot_find(w->mir, action.name);

	if (!snapshot || !snapshot->mirror || action.type == ACTION_REMOVE ||
	    (!snapshot->mirror->move && action.type != ACTION_EXTEND))
		return 0;
	cm_err_set(err, "the store of %s/%s %s", w->vg, action.name, snapshot->mirror->move ?
		   "is being moved: wait, or use pvmove --abort" : "has just been mirrored");
	return -EBUSY;
}

static int check(struct work *w, struct cm_errmsg *err)
{
	int r = snapshot_action_parse(w->action, w->mir, &action, err);

	if (!r && *w->change.set && action.type != ACTION_CREATE && !action.is_strict) {
		cm_err_set(err, "action=%s cannot be part of a set", w->action);
		r = -EINVAL;
	}
	if (!r)
		r = merge_check(w, err) ?: store_check(w, err);
	if (r)
		return r;
	if (is_data_change())
		r = data_change_check(w, err);
	else if (action.type == ACTION_CREATE || action.type == ACTION_EXTEND)
		r = work_disks_check(w, w->mir, true, err);
	else if (action.type == ACTION_REMOVE)
		r = removal_check(w, err);
	if (r || !involves_data())
		return r;
	return *w->change.set ? mirror_commit_check_member(w, err) : data_ops->check(w, err);
}

/* ---- prepare ---- */

static int merge_edit(const struct work *w, char **text, struct cm_errmsg *err)
{
	char *edited = NULL;
	int r;

	if (!store_source(mir_snapshot_find(w->mir, action.name))) {
		cm_err_set(err, "cannot merge %s/%s: a PV of it is missing", w->vg, action.name);
		return -ENODEV;
	}
	r = mir_edit_merge(*text, w->vg, w->lv, action.name, NULL, &edited, err);
	if (r)
		return r;
	free(*text);
	*text = edited;
	return 0;
}

static int edit_prepare(struct work *w, struct cm_errmsg *err)
{
	char *text = NULL, *edited = NULL;
	int r = metadata_read(w->vg, METADATA_NO_LOCK, &text, err);

	if (r)
		return r;
	edited = strdup(text);
	cm_err_set(err, "out of memory");
	r = edited ? 0 : -ENOMEM;
	if (!r)
		r = snapshot_mirrors_check(w, err);
	if (!r && *w->change.set && action.type == ACTION_CREATE)
		r = snapshot_set_edit(w, &action, &edited, err);
	for (const struct work *each = w; !r && each; each = each->next) {
		r = snapshot_action_parse(each->action, each->mir, &action, err);
		if (!r && action.type == ACTION_CREATE)
			(void)snprintf(w->note, sizeof(w->note), WORK_NOTE_FREEZE);
		if (!r)
			r = action.type == ACTION_MERGE ? merge_edit(each, &edited, err) :
			    snapshot_creation_edit(each, &action, &edited, err);
	}
	if (!r)
		r = commit_edit_set(w, text, edited, err);
	free(edited);
	free(text);
	return r;
}

static int extension_check(const struct work *w, const struct lvm_size *size, struct cm_errmsg *err)
{
	const struct mir_snapshot *snapshot = mir_snapshot_find(w->mir, action.name);
	uint64_t store_sect = size->after_extents * w->pvs->extent_sect;

	if (size->after_extents < size->before_extents) {
		cm_err_set(err, "cannot reduce the active snapshot %s/%s", w->vg, action.name);
		return -EINVAL;
	}
	if (!size->after_extents)
		return 0;
	return snap_geometry_check(snapshot->chunk_sect, snapshot->len_sect, store_sect, err) ?:
	       work_limits_check_store(w, 0, snapshot->chunk_sect, store_sect, err);
}

/* Every node asks for it, and only the first request has anything to do. */
static int prune_check(const struct work *w, struct cm_errmsg *err)
{
	struct snapshot_list list;

	stack_list(w->dm_uuid, &list);
	if (stack_exists(w->dm_uuid) && (!list.count || list.count != w->mir->snapshot_count))
		return 0;
	cm_err_set(err, "the snapshots of %s/%s match the metadata", w->vg, w->lv);
	return -EALREADY;
}

static int prepare(struct work *w, struct cm_errmsg *err)
{
	struct lvm_size size;
	int r = 0;

	if (is_data_change())
		return data_ops->prepare(w, err);
	if (action.type == ACTION_PRUNE)
		return prune_check(w, err);
	if (action.type == ACTION_CREATE || action.type == ACTION_MERGE)
		r = edit_prepare(w, err);
	if (action.type == ACTION_TRIM)
		r = snapshot_trim_prepare(w, action.name, err);
	if (!r && (action.type != ACTION_TRIM || *w->words))
		r = commit_test(w, &size, err);
	return r || action.type != ACTION_EXTEND ? r : extension_check(w, &size, err);
}

/* ---- commit ---- */

static int action_commit(struct work *w, bool *is_synced, struct cm_errmsg *err)
{
	uint64_t seqno = w->mir->seqno;
	int r;

	if (involves_data() && !*w->change.set)
		return data_ops->commit(w, is_synced, err);
	if (action.type == ACTION_PRUNE)
		return 0;
	if (action.type == ACTION_TRIM && !*w->words)
		return snapshot_trim_commit(w, err);
	r = commit_run(w, err);
	commit_reread(w, seqno);
	if (w->mir->seqno == seqno)
		return r ? r : -ECANCELED;
	if (r)
		work_say("line %s", err->text);
	return 0;
}

static bool leftover_remove(const struct work *w, const char *suffix)
{
	char words[3 * CVW_NAME_BYTES];
	struct work_command command = { .words = words, .config = "backup/archive=0" };
	struct cm_errmsg err;

	(void)snprintf(words, sizeof(words), "lvremove\t%s/%s%s", w->vg, action.name, suffix);
	if (!work_vg_run(&command, &err))
		return true;
	work_say("log %s", err.text);	/* the worker "finish" tries again */
	return false;
}

/* LVM leaves the hidden mirror and the destination of its move, whose names may be needed again. */
static int commit(struct work *w, bool *is_synced, struct cm_errmsg *err)
{
	const struct mir *store = action.type == ACTION_REMOVE ?
				  mir_snapshot_find(w->mir, action.name)->mirror : NULL;
	bool leaves_layer = store;
	bool leaves_move = store && store->move && store->move->destination_lv;
	int r = action_commit(w, is_synced, err);

	if (!r && leaves_layer && (!leaves_move || leftover_remove(w, MOVE_SUFFIX)))
		(void)leftover_remove(w, STORE_LAYER_SUFFIX);
	return r;
}

static void release(bool is_committed)
{
	data_ops->release(is_committed);
}

static void settle(void)
{
	data_ops->settle();
}

const struct commit_ops snapshot_commit_ops = {
	.check = check, .prepare = prepare, .commit = commit, .release = release, .settle = settle,
	.takes_sets = true,
};
