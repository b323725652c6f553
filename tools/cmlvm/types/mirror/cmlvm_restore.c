/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_restore.c - see cmlvm_restore.h.
 *
 * A mirror whose log is outdated comes back with a good leg first and with the tag that bars its
 * activation, in one commit. What remains is the second half of lvchange --resync, so that command
 * also completes an interrupted restore.
 */
#include "tools/cmlvm/types/mirror/cmlvm_restore.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/hash.h"
#include "lib/daemon/paths.h"
#include "lib/edit/mir_edit.h"
#include "lib/metadata/discards.h"
#include "lib/metadata/free_extents.h"
#include "lib/metadata/shadow_text.h"
#include "lib/mirror/extent_map.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/merge_state.h"
#include "lib/mirror/restored_legs.h"
#include "lib/mirror/rollback.h"
#include "lib/mirror/stale_mark.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_in_use.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"

struct restore {
	const char *vg;
	struct vg_model *present;
	char *text;		/* the backup, with the edits so far */
	bool is_edited;
	struct args resynced;	/* the mirrors that need a new log */
	struct args relabeled;	/* the UUIDs that pvcreate has given to possibly blank PVs */
	struct cm_errmsg err;
};

/* ---- planning ---- */

static bool is_reused(const struct mir_src *src, const struct mir_seg *seg, uint64_t from_sect)
{
	uint64_t skip_sect = from_sect > seg->start_sect ? from_sect - seg->start_sect : 0;

	for (uint32_t i = 0; skip_sect < seg->len_sect && i < seg->area_count; i++) {
		struct mir_area area = seg->area[i];

		area.off_sect += skip_sect / seg->area_count;
		if (extents_are_used(src, &area, (seg->len_sect - skip_sect) / seg->area_count))
			return true;
	}
	return false;
}

/* The legs of which some LV has taken extents beyond @from_sect. */
static uint32_t reused_legs(struct restore *restore, const struct mir *mir, uint64_t from_sect)
{
	struct mir_src src = { .vg_name = restore->vg, .err = &restore->err };
	uint32_t legs = 0;

	if (mir->is_plain || from_sect >= mir->len_sect ||
	    mir_src_open(&src, restore->present->tree))
		return 0;
	for (uint32_t nr = 0; nr < mir_real_leg_count(mir); nr++)
		for (uint32_t i = 0; i < mir->leg[nr].seg_count; i++)
			legs |= is_reused(&src, &mir->leg[nr].seg[i], from_sect) ? leg_bit(nr) : 0;
	return legs;
}

/* The legs on relabeled PVs, unless the mirror has no other. Their data may be intact. */
static uint32_t relabeled_legs(const struct restore *restore, const struct mir *mir)
{
	struct leg_view view;
	uint32_t legs = 0;

	for (size_t i = 0; i < restore->relabeled.count; i++)
		for_each_leg(nr, mir->is_plain ? 0 : mir_real_legs(mir))
			if (mir_sub_uses_pv(&mir->leg[nr], restore->relabeled.word[i]))
				legs |= leg_bit(nr);
	if (!legs)
		return 0;
	leg_view_read(mir, &view);
	return leg_view_markable(mir, &view, legs, view.unreadable);
}

/* Without a record, only the first leg is sure to have the data. */
static uint32_t current_legs(const struct restore *restore, const struct mir *mir)
{
	struct rollback rollback;
	struct leg_view view;
	uint32_t legs;

	leg_view_read(mir, &view);
	if (view.is_diverged)
		return 0;
	if (!view.states.gen || leg_view_needs_first(mir, &view))
		return 1;
	rollback_judge(mir, &view, &rollback);	/* a stopped VG has no marks for it yet */
	legs = view.states.current & ~stale_legs_marked(mir) & ~rollback.legs;
	return legs & ~relabeled_legs(restore, mir);
}

static int text_replace(struct restore *restore, char *text)
{
	free(restore->text);
	restore->text = text;
	restore->is_edited = true;
	return 0;
}

static int lv_tag_set(struct restore *restore, const char *lv, const char *tag, bool is_wanted)
{
	const struct lv_word words[] = { { "tags", tag, is_wanted }, { 0 } };
	char *text = NULL;

	return mir_edit_lv_words(restore->text, restore->vg, lv, words, &text, &restore->err) ?:
	       text_replace(restore, text);
}

/* These tags describe the data on the PVs, which a restore does not bring back. */
static bool records_loss(const char *tag)
{
	static const char *const prefixes[] = { MIR_TAG_INVALID, MIR_TAG_BROKEN_MERGE,
						STALE_TAG_COMPARE, STALE_TAG_ROLLBACK };

	for (size_t i = 0; i < CM_ARRAY_COUNT(prefixes); i++)
		if (!strncmp(tag, prefixes[i], strlen(prefixes[i])))
			return true;
	return false;
}

static int lv_tags_keep(struct restore *restore, const struct mir *mir, const struct mir *present)
{
	int r = 0;

	for (uint32_t i = 0; !r && present && i < present->lv_tag_count; i++)
		if (records_loss(present->tag[i]) && !mir_tags_have(mir->tag, present->tag[i]))
			r = lv_tag_set(restore, mir->lv_name, present->tag[i], true);
	return r;
}

static int vg_tags_keep(struct restore *restore, const struct vg_model *backup)
{
	const struct dm_config_value *tag = mir_src_list(restore->present->src.vg, "tags");
	int r = 0;

	for (; !r && tag; tag = tag->next) {
		if (tag->type != DM_CFG_STRING || !records_loss(tag->v.str) ||
		    mir_src_has_word(backup->src.vg, "tags", tag->v.str))
			continue;
		cm_err_set(&restore->err, "the backup needs the VG tag %s", tag->v.str);
		r = shadow_text_add_vg_tag(&restore->text, tag->v.str);
		restore->is_edited = true;
	}
	return r;
}

static int resync_plan(struct restore *restore, const struct mir *mir, uint32_t good)
{
	char *sorted = NULL, *tagged = NULL;
	int r = mir_edit_legs_first(restore->text, restore->vg, mir->lv_name, good, &sorted,
				    &restore->err);

	if (!r)
		r = mir_edit_for_resync(sorted, restore->vg, mir->lv_name, &tagged, &restore->err);
	free(sorted);
	args_add(&restore->resynced, mir->lv_name);
	return r ?: text_replace(restore, tagged);
}

/* A mark may be all that shows that a PV was lost. */
static int marks_keep(struct restore *restore, const struct mir *mir, const struct mir *present)
{
	uint32_t legs = (stale_legs_marked(present) | relabeled_legs(restore, present)) &
			~stale_legs_marked(mir);
	char *text = NULL;
	int r;

	if (!legs)
		return 0;
	r = mir_edit_mark_stale(restore->text, restore->vg, mir->lv_name, legs, &text,
				&restore->err);
	return r ?: text_replace(restore, text);
}

/* The LV has been removed, or has left all of these extents. */
static int abandoned_plan(struct restore *restore, const struct mir *mir)
{
	uint32_t all = mir_real_legs(mir), good;
	uint32_t reused = reused_legs(restore, mir, 0);
	struct leg_view view;

	leg_view_read(mir, &view);
	good = view.states.gen ? all & ~reused & view.states.current : 0;
	/* The witnesses of a stale leg may have been deleted, and only on some nodes. */
	if ((reused || (good != all && !view.unreadable)) && good && !mir->move)
		return resync_plan(restore, mir, good);
	(void)fprintf(stderr, "  WARNING: %s/%s returns on extents that had been freed. Compare "
		      "its legs with: cmirrorctl scrub start %s/%s\n", restore->vg, mir->lv_name,
		      restore->vg, mir->lv_name);
	return 0;
}

static int lv_plan(struct restore *restore, const struct mir *mir, const struct mir *present)
{
	uint32_t good, reused = present ? reused_legs(restore, mir, present->len_sect) : 0;

	if (present && !reused && restored_keeps_log(mir, present))
		return marks_keep(restore, mir, present);
	if (!present || !restored_legs_find(mir, present, current_legs(restore, present), &good))
		return mir->is_plain ? 0 : abandoned_plan(restore, mir);
	if (!good)
		cm_err_set(&restore->err, "it would keep no leg of %s that is known to be current. "
			   "Retry when that LV is in sync, or use a later backup",
			   present->lv_name);
	else if (mir->move)
		cm_err_set(&restore->err, "the backup was made during a pvmove of %s that has "
			   "ended. Use an earlier or later one", present->lv_name);
	else
		return mir->is_plain ? 0 : resync_plan(restore, mir, (good & ~reused) ?: good);
	return -1;
}

static int lv_visit(struct restore *restore, const struct vg_model *backup, const char *lv)
{
	MIR_AUTO *mir = vg_model_mir(backup, lv), *present = NULL;
	const char *name;

	if (!mir || strcmp(mir->lock_type, "dlm") != 0)	/* LVs of other types are LVM's */
		return 0;
	name = mir_name_in_tree(restore->present->tree, restore->vg, mir->lv_uuid);
	if (name)
		present = vg_model_mir(restore->present, name);
	return lv_tags_keep(restore, mir, present) ?: lv_plan(restore, mir, present);
}

/* Of all that the tables of @mir and its snapshots depend on. */
static uint64_t layout_hash(const struct mir *mir)
{
	uint64_t hash = cm_hash64(extent_map_hash(mir) + mir_legs_hash(mir) + mir->region_size_sect,
				  mir->log_uuid ?: "", strlen(mir->log_uuid ?: ""));

	for (const struct mir_snapshot *at = mir->snapshot;
	     at < mir->snapshot + mir->snapshot_count;
	     at++)
		hash += extent_map_hash(at->mirror ?:
					&(struct mir){ .leg_count = 1, .leg = { at->store } }) +
			(at == mir->merging);
	return cm_hash64(hash, mir->lv_uuid, strlen(mir->lv_uuid));
}

/* A running table keeps its extents, and an origin in a merge needs its snapshot. */
static int layout_check(struct restore *restore, const struct vg_model *backup,
			const struct vg_lv *lv, const struct opts *opts)
{
	MIR_AUTO *mir = NULL, *present = NULL;
	const char *reason = NULL;

	if (!vg_lv_is_ours(lv) || lv->is_snapshot ||
	    mir_any_from_tree(restore->present->tree, lv->vg, lv->lv, &present, &restore->err))
		return 0;
	if (mir_any_from_tree(backup->tree, lv->vg, lv->lv, &mir, &restore->err) ||
	    layout_hash(mir) != layout_hash(present)) {
		if (in_use_check(lv, opts, false))
			reason = "is active, and differs in the backup: deactivate it first";
		else if (mir && !mir->merging && merge_may_be_half_done(restore->present, present))
			reason = "may be half merged: activate it to finish the merge first";
	}
	cm_err_set(&restore->err, "%s %s", lv->lv, reason ?: "");
	return reason ? -1 : 0;
}

/* LVM refuses a backup from the time of an outage. Its stale marks still say which legs lag. */
static int returned_pvs_unflag(struct restore *restore, struct vgtext_pvs *pvs)
{
	char *text;

	for (struct vgtext_pv *old = pvs->pv; old < pvs->pv + pvs->count; old++)
		for_each_pv(pv, restore->present)
			if (!strcmp(pv->uuid, old->uuid) && !vgtext_pv_is_absent(pv)) {
				old->path = pv->path;
				old->is_flagged = false;
			}
	return shadow_text_move(restore->text, pvs, pvs, &text, &restore->err) ?:
	       text_replace(restore, text);
}

/* LVM explains a backup that cannot be parsed. */
static int vg_plan(struct restore *restore, const struct vg_lvs *lvs, const struct opts *opts)
{
	struct vg_model *backup = vg_model_parse(restore->text, restore->vg, &restore->err);
	int r = 0;

	if (backup && backup->is_partial) {
		r = returned_pvs_unflag(restore, backup->pvs);
		vg_model_free(backup);
		backup = r ? NULL : vg_model_parse(restore->text, restore->vg, &restore->err);
	}
	if (!backup)
		return r;
	for_each_pv(pv, restore->present)
		if (vgtext_pv_is_new(pv))
			args_add(&restore->relabeled, pv->uuid);
	r = vg_tags_keep(restore, backup);
	for (size_t i = 0; !r && i < lvs->count; i++)
		r = layout_check(restore, backup, &lvs->lv[i], opts);
	for_each_lv(lv, backup->graph) {
		if (r || !lv_is_named(lv))
			continue;
		/* The LV may hold data by now, and clvmd would remove it. */
		if (lv_has_tag(lv, MIR_TAG_CREATING))
			r = lv_tag_set(restore, lv->name, MIR_TAG_CREATING, false);
		r = r ?: lv_visit(restore, backup, lv->name);
	}
	vg_model_free(backup);
	return r;
}

/* ---- running ---- */

static int log_renew(const char *vg, const char *name, const struct opts *opts)
{
	struct vg_lv lv = { .lock = VG_LOCK_DLM };

	(void)snprintf(lv.vg, sizeof(lv.vg), "%s", vg);
	(void)snprintf(lv.lv, sizeof(lv.lv), "%s", name);
	if (clvmd_initlog(&lv) ||
	    act_stock("lvchange", "--deltag=" MIR_TAG_NEW, &lv, opts) != STOCK_OK) {
		(void)fprintf(stderr, "  The log of %s/%s is outdated: run lvchange --resync "
			      "%s/%s.\n", vg, name, vg, name);
		return STOCK_FAILED;
	}
	(void)fprintf(stderr, "  WARNING: %s/%s has changed since the backup. It will be "
		      "resynchronized from its current leg when it is activated.\n", vg, name);
	return STOCK_OK;
}

static int edited_restore(const struct restore *restore, const struct opts *opts)
{
	ARGS_AUTO words = {};
	int code = STOCK_FAILED;
	char path[64];

	(void)snprintf(path, sizeof(path), CM_RUN_DIR "/restore.%d", getpid());
	args_add_all(&words, "vgcfgrestore", "--file", path, restore->vg);
	opts_emit_without(opts, "file", &words);
	if (file_printf(CM_RUN_DIR, basename(path), FILE_CACHED, "%s", restore->text))
		(void)fprintf(stderr, "  Cannot write the temporary file %s.\n", path);
	else
		code = stock_spawn(&words);
	(void)unlink(path);
	if (code != STOCK_OK || opts_has(opts, "test"))
		return code;
	interrupts_defer();
	for (size_t i = 0; i < restore->resynced.count; i++)
		if (log_renew(restore->vg, restore->resynced.word[i], opts) != STOCK_OK)
			code = STOCK_FAILED;
	return code;
}

/* NULL if it cannot be read, which LVM will explain. */
static char *backup_read(const char *vg, const struct opts *opts)
{
	char path[PATH_MAX];

	if (opts_has(opts, "file"))
		return file_text(opts_value(opts, "file"));
	if (settings_load(opts) != STOCK_OK)
		return NULL;
	(void)snprintf(path, sizeof(path), "%s/%s",
		       settings_string("backup/backup_dir", "/etc/lvm/backup"), vg);
	return file_text(path);
}

int restore_run(const char *vg, const struct vg_lvs *lvs, const struct opts *opts)
{
	const struct vg_model *present = metadata_model_quietly(vg, opts);
	struct restore restore = { .vg = vg };
	int code = STOCK_FAILED;

	/* The command also has to work when the metadata is unreadable. */
	if (!present || strcmp(present->lock_type, "dlm") != 0)
		return stock_exec(opts->argv);
	if (discards_are_due(present)) {	/* LVM restores without the VG lock */
		(void)fprintf(stderr, "  Cannot restore %s while freed extents await discards: "
			      "wait, or delete its tags " DISCARD_TAG "* with vgchange.\n", vg);
		return STOCK_FAILED;
	}
	restore.present = vg_model_parse(present->text, vg, &restore.err);
	restore.text = backup_read(vg, opts);
	if (!restore.present || (restore.text && vg_plan(&restore, lvs, opts)))
		(void)fprintf(stderr, "  Cannot restore %s: %s.\n", vg, restore.err.text);
	else if (restore.is_edited)
		code = edited_restore(&restore, opts);
	else
		code = stock_exec(opts->argv);
	vg_model_free(restore.present);
	args_free(&restore.resynced);
	args_free(&restore.relabeled);
	free(restore.text);
	return code;
}
