/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_store.h"

#include <errno.h>
#include <libdevmapper.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/paths.h"
#include "lib/edit/mir_edit.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/metadata_room.h"
#include "lib/metadata/store_layer.h"
#include "lib/mirror/leg_source.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/rollback.h"
#include "lib/mirror/stale_mark.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"

#define TIMEOUT_S 60

bool store_find(const struct vg_lv *snapshot, const struct opts *opts, struct vg_lv *store)
{
	MIR_AUTO *mir = NULL;

	if (!snapshot->is_snapshot || !vg_lv_is_ours(snapshot))
		return false;
	mir = vg_model_mir(metadata_model(snapshot->vg, opts), snapshot->lv);
	if (!mir)
		return false;
	*store = *snapshot;
	store->is_store = true;
	store->is_snapshot = false;
	store->is_linear = mir->is_plain;
	store->is_mirror = !mir->is_plain;
	store->is_core_log = !mir->has_log;
	store->is_active_here = vg_lv_mode_here(store) != VG_LV_INACTIVE;
	return true;
}

bool store_find_mirrored(const struct vg_lv *snapshot, const struct opts *opts, struct vg_lv *store)
{
	struct vg_lv found;

	if (!store_find(snapshot, opts, &found) || !found.is_mirror)
		return false;
	*store = found;
	return true;
}

bool stores_are_mirrored(const struct vg_lv *lv, const struct opts *opts, struct args *names)
{
	const struct lv_node *origin, *store = NULL;

	if (lv->lock != VG_LOCK_DLM || !vg_lv_is_origin_or_snapshot(lv))
		return false;
	origin = vg_model_lv(metadata_model(lv->vg, opts), vg_lv_top(lv));
	while (names && (store = lv_mirrored_store_next(origin, store)))
		args_add(names, store->name);
	return lv_mirrored_store_next(origin, NULL);
}

bool stores_can_be_mirrored(const struct vg_lv *lv, uint32_t count, uint32_t legs,
			    const struct opts *opts, struct cm_errmsg *why)
{
	const struct vg_model *vg = metadata_model(lv->vg, opts);
	/* The one mirror that would take as much metadata, with the layers of the stores. */
	uint32_t as_legs = count * (legs + 2) - 1;
	char request[32];

	(void)snprintf(request, sizeof(request), "room count=%u", count);
	cm_err_set(why, vg ? "that needs clvmd" : "its VG is unreadable");
	return vg && clvmd_is_running() &&
	       !metadata_room_check(vg->text, lv->vg, vgtext_room(vg->pvs), as_legs, why) &&
	       ctl_client_call(CMIRRORD_SOCKET, request, TIMEOUT_S, NULL, NULL, why) != -ENOSPC;
}

static int unmirrored_warn(const char *vg, const char *name)
{
	(void)fprintf(stderr, "  " POLICY_SNAPSHOT_WARNING " To mirror it again: lvconvert -m1 "
		      "%s/%s\n", vg, name);
	return STOCK_OK;
}

int store_unmirror(const char *vg, const char *name, const struct opts *opts)
{
	return act_self(vg, name, opts, "lvconvert", "-qq", "--yes", "--mirrors=0") ?:
	       unmirrored_warn(vg, name);
}

int store_drop_legs(const struct vg_lv *store, const struct opts *opts, struct lv_change change)
{
	interrupts_defer();
	return edit_commit(store, opts, change) ? STOCK_FAILED :
						  unmirrored_warn(store->vg, store->lv);
}

static int reprint(const void *with_layers, const char *text, char **edited, struct cm_errmsg *err)
{
	*edited = metadata_reprint(text, *(const bool *)with_layers);
	cm_err_set(err, "out of memory");
	return *edited ? 0 : -ENOMEM;
}

/* Both forms describe the same devices, and any later edit restores the layers. */
static bool layers_set(const char *word, bool with_layers, const struct opts *opts)
{
	char vg[VG_NAME_MAX];
	const struct vg_model *model = resolve_vg(word, vg) ? metadata_model_quietly(vg, opts) :
							      NULL;
	bool has_layers;

	if (!model || !*model->lock_args)
		return false;
	has_layers = strlen(model->pvs->layered) > 1;
	/* LVM would not remove the layer of a snapshot that it has just removed. */
	if (!with_layers && store_layers_have_orphan(model->text))
		change_finish(vg);
	return (with_layers || has_layers) &&
	       metadata_edit(vg, opts, reprint, &with_layers) == STOCK_OK;
}

int stores_run_flat(const struct opts *opts, const struct args *vgs)
{
	bool has_any = false;
	int code;

	for (size_t i = 0; !opts_has(opts, "test") && i < vgs->count; i++)
		has_any |= layers_set(vgs->word[i], false, opts);
	code = stock_exec_and_return(opts->argv);
	for (size_t i = 0; has_any && i < vgs->count; i++)
		(void)layers_set(vgs->word[i], true, opts);
	return code;
}

static int current_leg_keep(const char *text, const char *vg, const char *name, char **edited,
			    struct cm_errmsg *err)
{
	const char *leaving[MIR_LEGS_MAX];
	uint32_t count = 0, kept;
	struct leg_view view;
	MIR_AUTO *mir = NULL;
	int r = mir_from_text(text, vg, name, &mir, err);

	if (r)
		return r;
	leg_view_read(mir, &view);
	kept = leg_bit(leg_next(leg_source_candidates(mir, &view) ?: 1, 0));
	for_each_leg(nr, mir_real_legs(mir) & ~kept)
		leaving[count++] = mir->leg[nr].lv_name;
	cm_err_set(err, "%s is being moved, or may have a stale leg", name);
	r = mir->move || stale_legs_marked(mir) || rollback_text_is_tagged(text) ? -EBUSY :
	    leg_source_check(mir, &view, kept, err);
	return r ?: mir_edit_leave(text, vg, name, leaving, count, NULL, edited, err);
}

static int local_store_unmirror(const char *vg, const char *name, const struct opts *opts)
{
	const struct vg_model *model = metadata_model(vg, opts);
	int code = STOCK_FAILED;
	struct cm_errmsg err;
	char *edited = NULL;

	if (model && current_leg_keep(model->text, vg, name, &edited, &err))
		(void)fprintf(stderr, "  %s.\n", err.text);
	else if (model)
		code = metadata_commit(vg, edited, opts);
	free(edited);
	return code;
}

/* After a forced change, another node may still write to all legs. */
static void local_stores_unmirror(const char *vg, const struct opts *opts)
{
	const struct vg_model *model = metadata_model_quietly(vg, opts);
	ARGS_AUTO names = {};

	if (model && !*model->lock_args)
		args_split(&names, model->pvs->layered, "/");
	for (size_t i = 0; i < names.count; i++) {
		const char *name = names.word[i];

		if (opts_has(opts, "lockopt") || local_store_unmirror(vg, name, opts))
			(void)fprintf(stderr, "  WARNING: Snapshot %s/%s is mirrored: do not "
				      "extend, merge or remove it while the VG is local.\n", vg,
				      name);
		else
			(void)fprintf(stderr, "  " POLICY_SNAPSHOT_WARNING " A local VG cannot "
				      "mirror %s/%s.\n", vg, name);
	}
}

/* LVM checks that no LV is active only if the lock type really changes. */
int stores_run_to_local(const struct opts *opts)
{
	char vg[VG_NAME_MAX];
	bool is_named = opts->positional_count == 1 && resolve_vg(*opts->positional, vg);
	const struct vg_model *model = is_named ? metadata_model_quietly(vg, opts) : NULL;
	bool was_shared = model && *model->lock_args;
	int code = stock_exec_and_return(opts->argv);

	if (code == STOCK_OK && was_shared)
		local_stores_unmirror(vg, opts);
	return code;
}
