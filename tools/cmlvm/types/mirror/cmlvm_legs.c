/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_legs.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/move.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

/* ---- where they are ---- */

static void area_add(void *list, const char *below)
{
	if (*below == '/' || *below == '[' || !args_hold(list, below))
		args_add(list, below);
}

/* Appends the PVs of each of the LVs @subs to @pvs, and notes where they end. */
static void pvs_add(const struct vg_model *model, const struct args *subs, struct args *pvs,
		    size_t end[MIR_LEGS_MAX])
{
	for (size_t i = 0; i < subs->count && i < MIR_LEGS_MAX; i++) {
		vg_model_areas(model, subs->word[i], area_add, pvs);
		end[i] = pvs->count;
	}
}

static void layout_read(const struct vg_model *model, const struct vg_lv *lv, struct legs *legs)
{
	char log[VG_NAME_MAX + 8];

	/* A linear LV is the only leg of what it may become. */
	vg_model_areas(model, lv->lv, area_add, lv->is_linear ? &legs->leg_pv : &legs->leg_lv);
	legs->pv_end[0] = legs->leg_pv.count;
	legs->leg_count = lv->is_linear ? 1 : (unsigned int)legs->leg_lv.count;
	pvs_add(model, &legs->leg_lv, &legs->leg_pv, legs->pv_end);
	snprintf(log, sizeof(log), "%s_mlog", lv->lv);
	if (!lv->is_core_log)
		vg_model_areas(model, log, area_add, &legs->log_pv);
	if (!legs->log_pv.count || strncmp(legs->log_pv.word[0], log, strlen(log)) != 0)
		return;
	legs->log_copy = legs->log_pv;
	legs->log_pv = (struct args){};
	pvs_add(model, &legs->log_copy, &legs->log_pv, legs->log_pv_end);
}

int legs_read(const struct vg_lv *lv, const struct opts *opts, struct legs *legs)
{
	const struct vg_model *model = metadata_model(lv->vg, opts);
	const struct lv_node *found;

	memset(legs, 0, sizeof(*legs));
	if (!model)
		return STOCK_FAILED;
	found = vg_model_lv(model, lv->lv);
	legs->extent_count = lv_extent_count(found);
	legs->extent_bytes = model->src.extent_sect * 512;
	legs->lv_bytes = vg_model_lv_bytes(model, found);
	if (found && found->segment)
		legs->region_bytes = 512 *
			(uint64_t)dm_config_find_int64(found->segment->child, "region_size", 0);
	snprintf(legs->lv_alloc, sizeof(legs->lv_alloc), "%s", lv_alloc_policy(found));
	snprintf(legs->vg_alloc, sizeof(legs->vg_alloc), "%s", model->alloc);
	for_each_lv(other, model->graph)
		args_add(&legs->lv, other->name);
	layout_read(model, lv, legs);
	legs->unknown = resolve_unknown_pv(model, opts);
	for_each_pv(pv, model)
		for (size_t i = 1; i < opts->positional_count; i++)
			if (resolve_pv_matches(opts->positional[i], pv->path,
					       vg_model_pv_tags(model, pv)))
				args_add(&legs->named, pv->path);
	if (legs->leg_count && legs->extent_count)
		return STOCK_OK;
	fprintf(stderr, "  Failed to find the legs of %s/%s.\n", lv->vg, lv->lv);
	return STOCK_FAILED;
}

void legs_add_destination(const struct vg_lv *lv, const struct opts *opts, struct legs *legs)
{
	const struct vg_model *model = metadata_model_quietly(lv->vg, opts);
	struct mir *mir = vg_model_mir(model, lv->lv);

	if (mir && mir->move && mir->move->destination_lv && !mir->is_plain) {
		args_free(&legs->leg_pv);
		for (unsigned int nr = 0; nr < legs->leg_count; nr++) {
			vg_model_areas(model, legs->leg_lv.word[nr], area_add, &legs->leg_pv);
			if (mir_sub_uses_pv(&mir->leg[nr], mir->move->source_pv))
				vg_model_areas(model, mir->move->destination_lv, area_add,
					       &legs->leg_pv);
			legs->pv_end[nr] = legs->leg_pv.count;
		}
	}
	mir_free(mir);
}

void legs_free(struct legs *legs)
{
	args_free(&legs->leg_lv);
	args_free(&legs->leg_pv);
	args_free(&legs->log_pv);
	args_free(&legs->log_copy);
	args_free(&legs->failed_pv);
	args_free(&legs->named);
	args_free(&legs->lv);
}

/* ---- which ones are meant ---- */

/* As stock lvm has it: one that is partly elsewhere is not meant. */
static bool leg_is_named(const struct legs *legs, size_t leg)
{
	for (size_t pv = leg ? legs->pv_end[leg - 1] : 0; pv < legs->pv_end[leg]; pv++)
		if (!args_hold(&legs->named, legs->leg_pv.word[pv]))
			return false;
	return true;
}

/* Without arguments none is named, and all are. */
static bool leg_is_meant(const struct legs *legs, size_t leg)
{
	return (!legs->named.count && !legs->unknown) || leg_is_named(legs, leg);
}

unsigned int legs_named_count(const struct legs *legs)
{
	unsigned int count = 0;

	for (size_t i = 0; i < legs->leg_lv.count && i < MIR_LEGS_MAX; i++)
		count += leg_is_meant(legs, i);
	return count;
}

void legs_leaving(const struct legs *legs, unsigned int count, struct args *leaving)
{
	for (int others = 0; others <= 1; others++)
		for (size_t i = legs->leg_lv.count; i-- && leaving->count < count;)
			if (i < MIR_LEGS_MAX && leg_is_meant(legs, i) != others)
				args_add(leaving, legs->leg_lv.word[i]);
}

int legs_log_copy_kept(const struct legs *legs)
{
	for (size_t i = 0, at = 0; i < MIR_LOGS_MAX && at < legs->log_pv_end[i];
	     at = legs->log_pv_end[i++]) {
		const char *pv = legs->log_pv.word[at];

		if (legs->named.count ? args_hold(&legs->named, pv) : !args_hold(&legs->leg_pv, pv))
			return (int)i;
	}
	return legs->named.count ? -1 : 0;
}

bool legs_log_moves(const struct legs *legs)
{
	for (size_t i = 0; legs->named.count && i < legs->log_pv.count; i++)
		if (!args_hold(&legs->named, legs->log_pv.word[i]))
			return true;
	return false;
}
