/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_restore.c - see cmlvm_restore.h.
 *
 * A mirror whose log is outdated comes back with a good leg first and with the tag that bars its
 * activation, in one commit. What remains is the second half of lvchange --resync, so that command
 * also completes an interrupted restore.
 */
#include "tools/cmlvm/ops/cmlvm_restore.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/mir_edit.h"
#include "lib/metadata/free_extents.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/restored_legs.h"
#include "lib/mirror/stale_mark.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_act.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"

struct restore {
	const char *vg;
	struct dm_config_tree *present;
	char *text;		/* the backup, with the edits so far */
	bool has_new_marks;
	struct args resynced;	/* the mirrors that need a new log */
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

	if (mir->is_plain || from_sect >= mir->len_sect || mir_src_open(&src, restore->present))
		return 0;
	for (uint32_t nr = 0; nr < mir_real_leg_count(mir); nr++)
		for (uint32_t i = 0; i < mir->leg[nr].seg_count; i++)
			legs |= is_reused(&src, &mir->leg[nr].seg[i], from_sect) ? leg_bit(nr) : 0;
	return legs;
}

/* Without a record, only the first leg is sure to have the data. */
static uint32_t current_legs(const struct mir *mir)
{
	struct leg_view view;

	leg_view_read(mir, &view);
	if (view.is_diverged)
		return 0;
	if (!view.states.gen || leg_view_needs_first(mir, &view))
		return 1;
	return view.states.current & ~stale_legs_marked(mir);
}

static int resync_plan(struct restore *restore, const struct mir *mir, uint32_t good)
{
	char *sorted = NULL, *tagged = NULL;
	int r = mir_edit_legs_first(restore->text, restore->vg, mir->lv_name, good, &sorted,
				    &restore->err);

	if (!r)
		r = mir_edit_for_resync(sorted, restore->vg, mir->lv_name, &tagged, &restore->err);
	free(sorted);
	if (r)
		return r;
	free(restore->text);
	restore->text = tagged;
	args_add(&restore->resynced, mir->lv_name);
	return 0;
}

/* A mark may be all that shows that a PV was lost. */
static int marks_keep(struct restore *restore, const struct mir *mir, const struct mir *present)
{
	uint32_t legs = stale_legs_marked(present) & ~stale_legs_marked(mir);
	char *text = NULL;
	int r;

	if (!legs)
		return 0;
	r = mir_edit_mark_stale(restore->text, restore->vg, mir->lv_name, legs, &text,
				&restore->err);
	if (r)
		return r;
	free(restore->text);
	restore->text = text;
	restore->has_new_marks = true;
	return 0;
}

/* The LV has been removed, or has left all of these extents. */
static int abandoned_plan(struct restore *restore, const struct mir *mir)
{
	uint32_t all = mir_real_legs(mir), good;
	uint32_t reused = reused_legs(restore, mir, 0);
	struct leg_view view;

	leg_view_read(mir, &view);
	good = view.states.gen ? all & ~reused & view.states.current : 0;
	if (reused && good && !mir->move)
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
	if (!present || !restored_legs_find(mir, present, current_legs(present), &good))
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

static int lv_visit(struct restore *restore, const struct dm_config_tree *backup, const char *lv)
{
	struct mir *mir = NULL, *present = NULL;
	struct cm_errmsg ignored;	/* LVs of other types are LVM's */
	const char *name;
	int r = 0;

	if (mir_any_from_tree(backup, restore->vg, lv, &mir, &ignored))
		return 0;
	name = mir_name_in_tree(restore->present, restore->vg, mir->lv_uuid);
	if (name && mir_any_from_tree(restore->present, restore->vg, name, &present, &ignored))
		present = NULL;
	if (!strcmp(mir->lock_type, "dlm"))
		r = lv_plan(restore, mir, present);
	mir_free(present);
	mir_free(mir);
	return r;
}

static int vg_plan(struct restore *restore)
{
	struct dm_config_tree *backup = metadata_parse(restore->text);
	const struct dm_config_node *vg = backup ? mir_src_vg(backup, restore->vg) : NULL;
	const struct dm_config_node *lvs = vg ? mir_src_child(vg, "logical_volumes") : NULL;
	int r = 0;

	for (const struct dm_config_node *lv = lvs ? lvs->child : NULL; lv && !r; lv = lv->sib)
		if (mir_src_has_word(lv, "status", "VISIBLE"))
			r = lv_visit(restore, backup, lv->key);
	if (backup)
		dm_config_destroy(backup);
	return r;
}

/* ---- running ---- */

static int log_renew(const char *vg, const char *name, const struct opts *opts)
{
	struct vg_lv lv = { .lock = VG_LOCK_DLM };

	(void)snprintf(lv.vg, sizeof(lv.vg), "%s", vg);
	(void)snprintf(lv.lv, sizeof(lv.lv), "%s", name);
	if (clvmd_initlog(&lv, false) ||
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
	int code = metadata_restore_as_typed(restore->vg, opts, restore->text);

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
		return metadata_file_read(opts_value(opts, "file"));
	if (settings_load(opts) != STOCK_OK)
		return NULL;
	(void)snprintf(path, sizeof(path), "%s/%s",
		       settings_string("backup/backup_dir", "/etc/lvm/backup"), vg);
	return metadata_file_read(path);
}

bool restore_run(const char *vg, const struct opts *opts, int *code)
{
	struct restore restore = { .vg = vg, .text = backup_read(vg, opts) };
	bool is_ours = true;
	char *text = NULL;

	if (restore.text && metadata_read(vg, opts, &text) == STOCK_OK)
		restore.present = metadata_parse(text);
	if (restore.present && vg_plan(&restore)) {
		(void)fprintf(stderr, "  Cannot restore %s: %s.\n", vg, restore.err.text);
		*code = STOCK_FAILED;
	} else if (restore.resynced.count || restore.has_new_marks) {
		*code = edited_restore(&restore, opts);
	} else {
		is_ours = false;
	}
	if (restore.present)
		dm_config_destroy(restore.present);
	args_free(&restore.resynced);
	free(restore.text);
	free(text);
	return is_ours;
}
