/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_candidates.h"

#include <stdlib.h>

#include "tools/cmlvm/cli/cmlvm_resolve.h"

static void pv_offer(const struct vg_model *model, const struct vgtext_pv *pv,
		     const struct opts *opts, struct args *pvs)
{
	if (opts->positional_count < 2)
		resolve_pv_emit(pv->path, "", pvs);
	for (size_t i = 1; i < opts->positional_count; i++)
		if (resolve_pv_matches(opts->positional[i], pv->path, vg_model_pv_tags(model, pv)))
			resolve_pv_emit(pv->path, resolve_pv_ranges(opts->positional[i]), pvs);
}

/* Each list includes the better ranks. */
static void lists_fill(const struct vg_model *model, const struct candidates *c,
		       struct args list[PV_RANK_OUT_OF_SERVICE])
{
	struct pv_arrays *arrays = pv_arrays_read(model->text, model->src.vg_name);
	struct pv_rank_request request = c->request;
	struct mir_src src = model->src;
	const enum pv_rank *rank;

	request.arrays = arrays;
	rank = pv_ranks_read(&src, &request);
	CM_ASSERT(rank);
	for_each_pv(pv, model)
		for (enum pv_rank at = *rank++; at < PV_RANK_OUT_OF_SERVICE; at++)
			if (c->offers_full || vg_model_pv_free(model, pv))
				pv_offer(model, pv, c->opts, &list[at]);
	free(arrays);
}

/* LVM reports a wrong name only if the command keeps it. */
static bool may_narrow(const struct vg_model *model, const struct opts *opts)
{
	const char *size = opts_value(opts, "size"), *extents = opts_value(opts, "extents");

	return !resolve_unknown_pv(model, opts) &&
	       (pv_rank_keeps_size(size, extents) || (!extents && opts->positional_count < 2));
}

void candidates_choose(const struct vg_model *model, struct candidates *c)
{
	struct args list[PV_RANK_OUT_OF_SERVICE] = { {} };
	const struct args *all = &list[PV_RANK_OFFLINE_ARRAY];
	bool may_try = may_narrow(model, c->opts);
	size_t tried_count = 0;

	lists_fill(model, c, list);
	for (c->rank = c->best; list[c->rank].count < all->count; c->rank++) {
		if (may_try && list[c->rank].count > tried_count && c->fits(c->ctx, &list[c->rank]))
			break;
		tried_count = list[c->rank].count;
	}
	c->is_narrowed = list[c->rank].count < all->count;
	c->pvs = list[c->rank];
	for (enum pv_rank at = PV_RANK_OWN; at < PV_RANK_OUT_OF_SERVICE; at++)
		if (at != c->rank)
			args_free(&list[at]);
}
