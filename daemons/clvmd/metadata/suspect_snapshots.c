/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/suspect_snapshots.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/metadata/work_vg.h"
#include "daemons/clvmd/worker/metadata_read.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/scrub_cluster.h"
#include "lib/edit/mir_edit.h"
#include "lib/metadata/suspect.h"
#include "lib/metadata/vg_model.h"
#include "lib/mirror/store_read.h"

static bool legs_differ(const struct mir *mir)
{
	struct scrub_record record = scrub_store_read(mir->dm_uuid);

	return !mir->is_plain && mir->leg_count > 1 && scrub_differs(&record);
}

int suspect_creation_edit(const struct work *w, const char *name, char **text,
			  struct cm_errmsg *err)
{
	static const struct lv_word tag[] = { { "tags", SUSPECT_TAG, true }, { 0 } };
	char *tagged = NULL;
	int r;

	if (!legs_differ(w->mir))
		return 0;
	r = mir_edit_lv_words(*text, w->vg, name, tag, &tagged, err);
	if (r)
		return r;
	free(*text);
	*text = tagged;
	work_say("line WARNING: The legs of %s/%s differ, so this snapshot may get damaged data. "
		 "See cmirrorctl status.", w->vg, w->lv);
	return 0;
}

/* ---- the request ---- */

/* The tags that have to change. The names belong to @model and @mir. */
struct changes {
	struct vg_model *model;
	struct mir *mir;
	uint32_t count;
	const char *name[MIR_SNAPSHOTS_MAX];
};

/* Such a snapshot reads everything from its origin. */
static bool has_no_copies(const struct mir_snapshot *snapshot)
{
	bool has_begun;

	return !(snapshot->mirror && legs_differ(snapshot->mirror)) &&
	       !store_exceptions(store_source(snapshot), snapshot->chunk_sect, &has_begun);
}

static void changes_free(struct changes *changes)
{
	mir_free(changes->mir);
	vg_model_free(changes->model);
	*changes = (struct changes){ .count = 0 };
}

static int changes_find(struct work *w, bool adds, struct changes *changes, struct cm_errmsg *err)
{
	char lv_uuid[MIR_UUID_BYTES];
	const struct mir *mir;
	const char *name;
	int r;

	w->pvs = NULL;
	changes_free(changes);
	r = metadata_read_model(w->vg, &changes->model, err);
	if (r)
		return r;
	w->pvs = changes->model->pvs;
	record_lv_uuid(w->dm_uuid, lv_uuid);
	name = mir_name_in_tree(changes->model->tree, w->vg, lv_uuid);
	r = name ? mir_any_from_tree(changes->model->tree, w->vg, name, &changes->mir, err) : 0;
	if (r || !name)
		return r;
	mir = changes->mir;
	if (adds && mir->is_store && !snapshot_is_suspect(&changes->model->src, name))
		changes->name[changes->count++] = name;
	for (uint32_t i = 0; i < mir->snapshot_count; i++) {
		name = mir->snapshot[i].store.lv_name;
		if (snapshot_is_suspect(&changes->model->src, name) != adds &&
		    (adds || (!legs_differ(mir) && has_no_copies(&mir->snapshot[i]))))
			changes->name[changes->count++] = name;
	}
	return 0;
}

static int tag_change(const struct work *w, bool adds, const char *name, struct cm_errmsg *err)
{
	char words[2 * CVW_NAME_BYTES + 64];
	int r;

	(void)snprintf(words, sizeof(words), "lvchange\t--%s=" SUSPECT_TAG "\t%s/%s",
		       adds ? "addtag" : "deltag", w->vg, name);
	r = work_vg_run(&(struct work_command){ .words = words }, err);
	if (!r)
		work_say("log snapshot %s/%s %s data of a damaged leg", w->vg, name,
			 adds ? "may hold" : "has copied nothing, so it holds no");
	return r;
}

/* Every node gets the request, and the first to have the VG lock does the work. */
static int suspects_prepare(struct work *w, struct cm_errmsg *err)
{
	bool adds = !strcmp(w->action, SCRUB_SUSPECTS_TAG);
	struct changes changes = { .count = 0 };
	int r;

	if (!w->words || sscanf(w->words, "%127[^/]/%68s", w->vg, w->dm_uuid) != 2 ||
	    !cvw_dm_uuid_is_valid(w->dm_uuid) ||
	    (!adds && strcmp(w->action, SCRUB_SUSPECTS_REVIEW) != 0)) {
		cm_err_set(err, "malformed request");
		return -EINVAL;
	}
	r = changes_find(w, adds, &changes, err);
	if (!r && changes.count && !strcmp(changes.model->lock_type, "dlm")) {
		r = work_vg_hold(w, strdupa(changes.model->lock_args), 0, err) ?:
		    changes_find(w, adds, &changes, err);
		for (uint32_t i = 0; !r && i < changes.count; i++)
			r = tag_change(w, adds, changes.name[i], err);
		work_vg_unlock();
	}
	w->pvs = NULL;
	changes_free(&changes);
	return r;
}

const struct work_ops work_scrub_suspects_ops = {
	.verb = "scrub-suspects", .prepare = suspects_prepare,
};

/* ---- alarms ---- */

struct alarms {
	const char *vg;
	struct dm_hash_table *raised;	/* by dm UUID */
};

static void untagged_clear(void *ctx, const struct alarm *alarm)
{
	const struct alarms *alarms = ctx;

	if (alarm_is_in_vg(alarm, alarms->vg) && !dm_hash_lookup(alarms->raised, alarm->dm_uuid))
		(void)alarm_clear(alarm->kind, alarm->dm_uuid);
}

static bool tagged_raise(struct mir_src *src, const struct dm_config_node *lv,
			 struct alarms *alarms)
{
	char uuid[MIR_UUID_BYTES], remedy[ALARM_TEXT_BYTES];
	const char *dm_name, *dm_uuid;

	if (mir_src_uuid(src, lv, uuid) || mir_src_dm_names(src, lv->key, uuid, &dm_name, &dm_uuid))
		return false;
	(void)snprintf(remedy, sizeof(remedy), "repair the mirror first, and then lvremove %s/%s; "
		       "if you have verified its contents: cmirrorctl dismiss %s/%s", alarms->vg,
		       lv->key, alarms->vg, lv->key);
	return dm_hash_insert(alarms->raised, dm_uuid, alarms) &&
	       alarm_raise(ALARM_SNAPSHOT_SUSPECT, dm_uuid, alarms->vg, lv->key,
			   "the snapshot may hold data of a damaged leg", remedy) >= 0;
}

bool suspect_alarms_update(struct mir_src *src)
{
	struct alarms alarms = { src->vg_name, dm_hash_create(16) };
	bool is_complete = true;

	if (!alarms.raised)
		return false;
	for_each_lv(lv, src->graph)
		if (lv_has_tag(lv, SUSPECT_TAG))
			is_complete &= tagged_raise(src, lv->section, &alarms);
	if (is_complete)
		alarm_each(ALARM_SNAPSHOT_SUSPECT, untagged_clear, &alarms);
	dm_hash_destroy(alarms.raised);
	return is_complete;
}
