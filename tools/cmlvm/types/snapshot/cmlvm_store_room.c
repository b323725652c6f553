/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/snapshot/cmlvm_store_room.h"

#include <stdlib.h>

#include "lib/edit/mir_edit.h"
#include "lib/edit/move_edit.h"
#include "lib/metadata/shadow_vg.h"
#include "lib/mirror/leg_source.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_candidates.h"

/* An extension of a store that is being tried. */
struct extension {
	const struct vg_lv *lv;
	const struct opts *opts;
	const struct mir *store;
	struct args leaving;	/* the legs that the store is supposed to have lost */
};

/* Tries the extension on @pvs. If that is NULL, it uses the PVs that the command names. */
static bool extension_fits(const void *ctx, const struct args *pvs)
{
	const struct extension *extension = ctx;
	const struct opts *opts = extension->opts;
	const struct vg_lv *lv = extension->lv;
	ARGS_AUTO words = args_of("lvextend", "--test", "--yes");

	opts_emit_only(opts, "size extents stripes stripesize alloc " OPTS_BUT_CONFIG, &words);
	settings_emit(opts, "global/activation=0", &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	if (pvs)
		args_add_list(&words, (const char *const *)pvs->word);
	else
		opts_emit_positional(opts, 1, &words);
	return metadata_run(lv->vg, &words, opts) == STOCK_OK;
}

bool store_room_fits(const struct vg_lv *lv, const struct opts *opts)
{
	return extension_fits(&(struct extension){ .lv = lv, .opts = opts }, NULL);
}

static struct mir *store_read(const struct vg_lv *lv, const struct opts *opts)
{
	return vg_model_mir(metadata_model_quietly(lv->vg, opts), lv->lv);
}

/*
 * Chooses the best PVs on which a store that consists of @own can grow. If legs leave, even a full
 * PV is a candidate, because they may free extents on it.
 */
static struct candidates pvs_choose(const struct extension *extension, const struct mir_sub *own)
{
	const struct vg_model *model = metadata_model_quietly(extension->lv->vg, extension->opts);
	struct candidates found = {
		.opts = extension->opts,
		.request = { .own = own, .own_count = 1 },
		.best = PV_RANK_OWN,
		.offers_full = own != &extension->store->self,
		.fits = extension_fits,
		.ctx = extension,
	};

	if (model)
		candidates_choose(model, &found);
	return found;
}

struct args store_room_arguments(const struct vg_lv *lv, const struct opts *opts)
{
	MIR_AUTO *store = store_read(lv, opts);
	struct extension extension = { .lv = lv, .opts = opts, .store = store };
	struct args words = {};
	struct candidates found = {};

	if (store && store->is_plain)
		found = pvs_choose(&extension, &store->self);
	args_add(&words, *opts->positional);
	if (found.is_narrowed)
		args_add_list(&words, (const char *const *)found.pvs.word);
	else
		opts_emit_positional(opts, 1, &words);
	args_free(&found.pvs);
	return words;
}

/* Edits @text as if the store's move had been aborted, and the leaving legs had been removed. */
static int unmirror_edit(const void *ctx, const char *text, char **edited, struct cm_errmsg *err)
{
	const struct extension *extension = ctx;
	const struct args *leaving = &extension->leaving;
	const struct vg_lv *lv = extension->lv;
	char *aborted = NULL;
	int r;

	if (extension->store->move) {
		r = move_edit_abort(text, lv->vg, lv->lv, &aborted, err);
		if (r)
			return r;
		text = aborted;
	}
	/* The store was a mirror only for the move. */
	if (!leaving->count) {
		CM_ASSERT(aborted);
		*edited = aborted;
		return 0;
	}
	r = mir_edit_leave(text, lv->vg, lv->lv, (const char *const *)leaving->word,
			   (uint32_t)leaving->count, NULL, edited, err);
	free(aborted);
	return r;
}

/*
 * Tries the extension with only leg @kept, and lists the others in extension->leaving. Returns the
 * worst rank among the PVs that it needs, or PV_RANK_CLOSED if it does not fit.
 */
static enum pv_rank leg_try(struct extension *extension, uint32_t kept)
{
	const struct mir *store = extension->store;
	struct candidates found;

	CM_ASSERT(mir_real_legs(store) & leg_bit(kept));
	for_each_leg(nr, mir_real_legs(store) & ~leg_bit(kept))
		args_add(&extension->leaving, store->leg[nr].lv_name);
	shadow_vg_suppose(unmirror_edit, extension);
	found = pvs_choose(extension, &store->leg[kept]);
	if (!found.is_narrowed && !extension_fits(extension, NULL))
		found.rank = PV_RANK_CLOSED;
	shadow_vg_suppose(NULL, NULL);
	args_free(&found.pvs);
	return found.rank;
}

/* Returns the mask of the legs that hold all the data by themselves. */
static uint32_t legs_that_can_stay(const struct vg_lv *lv, const struct mir *store)
{
	struct leg_view view;
	uint64_t done, all;
	uint32_t current;

	if (!store || store->is_plain || (!store->move && store->leg_count < 2))
		return 0;
	leg_view_read(store, &view);
	current = leg_source_candidates(store, &view);
	if (!current || (vg_lv_sync(lv, &done, &all) && done == all))
		return current;
	/* Regions that are out of sync are read from the first current leg. */
	return leg_bit(leg_next(current, 0));
}

bool store_room_find_leg(const struct vg_lv *store, const struct opts *opts,
			 struct lv_change *change)
{
	MIR_AUTO *mir = store_read(store, opts);
	uint32_t legs = legs_that_can_stay(store, mir);
	enum pv_rank best = PV_RANK_CLOSED;

	for_each_leg(nr, legs) {
		struct extension extension = { .lv = store, .opts = opts, .store = mir };
		enum pv_rank rank = leg_try(&extension, nr);

		if (rank < best) {
			*change = (struct lv_change){ .leave = args_tabbed(&extension.leaving),
						      .wants_sync = nr > 0 };
			best = rank;
		}
		args_free(&extension.leaving);
		/* No PV is better than those of the leg's own array. */
		if (best == PV_RANK_OWN)
			break;
	}
	return best != PV_RANK_CLOSED;
}
