/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_finish.c - completes what commands have left in a VG: owed discards, the mirror of a
 * removed snapshot, and the LV of a killed lvcreate. That command holds the VG lock for as long as
 * the LV has its tag.
 */
#include <errno.h>
#include <stdlib.h>

#include "daemons/clvmd/metadata/freed_stores.h"
#include "daemons/clvmd/metadata/work_vg.h"
#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/worker/metadata_read.h"
#include "lib/activate/leftover.h"
#include "lib/locking/lvmlockd.h"
#include "lib/metadata/discards.h"
#include "lib/metadata/store_layer.h"

static bool is_abandoned(const struct lv_node *lv)
{
	return lv->has_visible_flag && lv_has_tag(lv, MIR_TAG_CREATING);
}

static bool has_work(const struct vg_model *model)
{
	for_each_lv(lv, model->graph)
		if (is_abandoned(lv) || store_layer_is_orphan(&model->src, lv->section))
			return true;
	return discards_are_due(model);
}

/* Plain LVM ignores the tags, and may run the LV: -EAGAIN. */
static int lv_release(const struct vg_model *model, const char *name, struct cm_errmsg *err)
{
	const struct lvmlockd_lv lock = {
		.vg_name = model->src.vg_name, .vg_lock_args = model->lock_args, .lv_name = name,
		.lv_uuid = lv_uuid(vg_model_lv(model, name)), .lv_lock_args = "dlm",
	};
	enum lvmlockd_mode mode = LVMLOCKD_UN;
	struct mir *mir = NULL;
	int fd, r = 0;

	if (!lvmlockd_query_lv(&lock, &mode, err) && mode != LVMLOCKD_UN)
		return -EAGAIN;
	/* LVM activates a disk log in order to wipe it. */
	if (!mir_any_from_tree(model->tree, lock.vg_name, name, &mir, err))
		r = leftover_remove(mir->dm_name, mir->dm_uuid, 0, err);
	mir_free(mir);
	return r ? r : lvmlockd_lv_hold(&lock, &fd, err);	/* until this process ends */
}

static int creation_undo(const struct vg_model *model, const struct lv_node *lv,
			 struct cm_errmsg *err)
{
	/* Without the other tag, somebody has put the LV to use. */
	bool is_empty = lv_has_tag(lv, MIR_TAG_NEW);
	int r = is_empty ? lv_release(model, lv->name, err) : 0;
	char words[3 * CVW_NAME_BYTES];

	is_empty &= r != -EAGAIN;
	(void)snprintf(words, sizeof(words), "%s\t%s/%s",
		       is_empty ? "lvremove" : "lvchange\t--deltag=" MIR_TAG_CREATING,
		       model->src.vg_name, lv->name);
	if (!r || !is_empty)
		r = work_vg_run(&(struct work_command){ .words = words }, err);
	if (!r && is_empty)
		work_say("log %s/%s was left by an lvcreate that was killed: removed",
			 model->src.vg_name, lv->name);
	return r;
}

static int model_read(struct work *w, struct vg_model **model, struct cm_errmsg *err)
{
	int r = metadata_read_model(w->vg, model, err);

	w->pvs = r ? NULL : (*model)->pvs;
	return r;
}

/* Before the discards, which reach only free extents. */
static int orphans_remove(struct work *w, struct vg_model **model, struct cm_errmsg *err)
{
	char words[3 * CVW_NAME_BYTES] = "";
	int r = 0;

	for_each_lv(lv, (*model)->graph) {
		if (r || !store_layer_is_orphan(&(*model)->src, lv->section))
			continue;
		(void)snprintf(words, sizeof(words), "lvremove\t%s/%s", w->vg, lv->name);
		r = freed_stores_check((*model)->text, err) ?:
		    work_vg_run(&(struct work_command){ .words = words }, err);
	}
	if (r || !*words)
		return r;
	vg_model_free(*model);
	return model_read(w, model, err);
}

static int finish(const struct work *w, const struct vg_model *model, struct cm_errmsg *err)
{
	struct work_command command = { .config = "backup/archive=0" };
	int r = work_vg_check(err);
	char *words;

	if (r)
		return r;
	command.words = words = discards_issue(model->text, w->vg, NULL);
	cm_err_set(err, "a PV of %s has failed to discard freed extents", w->vg);
	r = words ? work_vg_run(&command, err) : discards_are_due(model) ? -EIO : 0;
	free(words);
	for_each_lv(lv, model->graph)
		if (is_abandoned(lv))
			r = creation_undo(model, lv, err) ?: r;
	return r;
}

static int finish_prepare(struct work *w, struct cm_errmsg *err)
{
	struct vg_model *seen, *locked = NULL;
	int r = model_read(w, &seen, err);

	if (!r && has_work(seen)) {
		r = work_vg_hold(w, seen->lock_args, 0, err);
		if (!r)
			r = model_read(w, &locked, err);
		if (!r)
			r = orphans_remove(w, &locked, err);
		if (!r && has_work(locked))
			r = finish(w, locked, err);
		work_vg_unlock();
	}
	w->pvs = NULL;
	vg_model_free(seen);
	vg_model_free(locked);
	return r;
}

const struct work_ops work_finish_ops = { .verb = "finish", .prepare = finish_prepare };
