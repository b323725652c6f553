/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_store_room.h"

#include <stdlib.h>

#include "lib/edit/mir_edit.h"
#include "lib/edit/move_edit.h"
#include "lib/metadata/shadow_vg.h"
#include "lib/mirror/leg_source.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_candidates.h"

struct extension {
	const struct vg_lv *lv;
	const struct opts *opts;
	const struct mir *mir;
	struct args leaving;
};

/* Without @pvs, on those of the command. */
static bool extension_fits(const void *ctx, const struct args *pvs)
{
	const struct extension *e = ctx;
	struct args words = ARGS_EMPTY;
	int code;

	args_add_all(&words, "lvextend", "--test", "--yes");
	opts_emit_only(e->opts, "size extents stripes stripesize alloc " OPTS_BUT_CONFIG, &words);
	settings_emit(e->opts, "global/activation=0", &words);
	args_addf(&words, "%s/%s", e->lv->vg, e->lv->lv);
	if (pvs)
		args_add_list(&words, (const char *const *)pvs->word);
	else
		opts_emit_positional(e->opts, 1, &words);
	code = metadata_run(e->lv->vg, &words, e->opts);
	args_free(&words);
	return code == STOCK_OK;
}

bool store_room_fits(const struct vg_lv *lv, const struct opts *opts)
{
	return extension_fits(&(struct extension){ .lv = lv, .opts = opts }, NULL);
}

static struct mir *store_read(const struct vg_lv *lv, const struct opts *opts)
{
	return vg_model_mir(metadata_model_quietly(lv->vg, opts), lv->lv);
}

/* For a store that consists of @own. Legs that leave can free extents on a full PV. */
static struct candidates candidates_of(const struct extension *e, const struct mir_sub *own)
{
	const struct vg_model *model = metadata_model_quietly(e->lv->vg, e->opts);
	struct candidates c = {
		.opts = e->opts, .request = { .own = own, .own_count = 1 }, .best = PV_RANK_OWN,
		.offers_full = !e->mir->is_plain, .fits = extension_fits, .ctx = e,
	};

	if (model)
		candidates_choose(model, &c);
	return c;
}

struct args store_room_arguments(const struct vg_lv *lv, const struct opts *opts)
{
	struct mir *mir = store_read(lv, opts);
	struct args words = ARGS_EMPTY;
	struct candidates c = { 0 };

	if (mir && mir->is_plain)
		c = candidates_of(&(struct extension){ lv, opts, mir, ARGS_EMPTY }, &mir->self);
	args_add(&words, *opts->positional);
	if (c.is_narrowed)
		args_add_list(&words, (const char *const *)c.pvs.word);
	else
		opts_emit_positional(opts, 1, &words);
	args_free(&c.pvs);
	mir_free(mir);
	return words;
}

static int unmirror_edit(const void *ctx, const char *text, char **edited, struct cm_errmsg *err)
{
	const struct extension *e = ctx;
	char *still = NULL;
	int r = e->mir->move ? move_edit_abort(text, e->lv->vg, e->lv->lv, &still, err) : 0;

	if (!r && !e->leaving.count) {	/* it is a mirror only for the move */
		*edited = still;
		return 0;
	}
	if (!r)
		r = mir_edit_leave(still ?: text, e->lv->vg, e->lv->lv,
				   (const char *const *)e->leaving.word, (uint32_t)e->leaving.count,
				   NULL, edited, err);
	free(still);
	return r;
}

/* The worst rank that the store needs with only leg @kept, or PV_RANK_CLOSED. Sets e->leaving. */
static enum pv_rank leg_try(struct extension *e, uint32_t kept)
{
	struct candidates c;

	for_each_leg(nr, mir_real_legs(e->mir) & ~leg_bit(kept))
		args_add(&e->leaving, e->mir->leg[nr].lv_name);
	shadow_vg_suppose(unmirror_edit, e);
	c = candidates_of(e, &e->mir->leg[kept]);
	if (!c.is_narrowed && !extension_fits(e, NULL))
		c.rank = PV_RANK_CLOSED;
	shadow_vg_suppose(NULL, NULL);
	args_free(&c.pvs);
	return c.rank;
}

static uint32_t legs_that_can_stay(const struct vg_lv *store, const struct mir *mir)
{
	struct leg_view view;
	uint64_t done, all;
	uint32_t current;

	if (!mir || mir->is_plain || (!mir->move && mir->leg_count < 2))
		return 0;
	leg_view_read(mir, &view);
	current = leg_source_candidates(mir, &view);
	/* Regions that are out of sync are read from the first current leg. */
	return vg_lv_sync(store, &done, &all) && done == all ? current : current & -current;
}

bool store_room_find_leg(const struct vg_lv *store, const struct opts *opts,
			 struct lv_change *change)
{
	struct mir *mir = store_read(store, opts);
	uint32_t legs = legs_that_can_stay(store, mir);
	enum pv_rank best = PV_RANK_CLOSED;

	for_each_leg(nr, legs) {
		struct extension e = { store, opts, mir, ARGS_EMPTY };
		enum pv_rank rank = best == PV_RANK_OWN ? best : leg_try(&e, nr);

		if (rank < best) {
			*change = (struct lv_change){ .leave = args_tabbed(&e.leaving),
						      .wants_sync = nr > 0 };
			best = rank;
		}
		args_free(&e.leaving);
	}
	mir_free(mir);
	return best != PV_RANK_CLOSED;
}
