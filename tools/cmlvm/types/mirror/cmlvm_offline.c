/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_offline.h"

#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_candidates.h"

#define VIRTUAL_TYPES "zero error"

static bool conversion_allocates(const struct lv_node *found, const struct vg_lv *lv,
				 const struct opts *opts)
{
	const char *mirrors = opts_value(opts, "mirrors");
	const struct dm_config_node *node = found->section->child;
	int legs = dm_config_find_int(node, "segment1/mirror_count",
				      dm_config_find_int(node, "segment1/device_count", 1));

	if (mirrors)
		return *mirrors == '+' || strtol(mirrors, NULL, 10) >= legs;
	return opts_has_any(opts, "repair replace") || opts_is(opts, "raidintegrity", "y") ||
	       opts_is(opts, "type", "thin-pool cache-pool") ||
	       (lv->is_linear && !strncmp(opts_value(opts, "type") ?: "", "raid", 4)) ||
	       (lv->is_mirror && lv->is_core_log && opts_is(opts, "mirrorlog", "disk"));
}

static bool resize_allocates(const struct vg_model *model, const struct lv_node *found,
			     const struct opts *opts)
{
	const char *value = opts_value(opts, "size") ?: opts_value(opts, "extents");

	if (words_hold(VIRTUAL_TYPES " thin vdo",
		       dm_config_find_str(found->section->child, "segment1/type", "zero")))
		return false;
	if (!value)
		return opts_has_any(opts, "poolmetadatasize usepolicies");
	if (*value == '+' || *value == '-' || strchr(value, '%'))
		return *value != '-';
	return resolve_extents(opts, model->src.extent_sect * 512) > lv_extent_count(found);
}

/* To other commands, PVs mean what is to be removed, or are an error. */
static bool allocates(const char *command, const struct vg_model *model, const struct vg_lv *lv,
		      const struct opts *opts)
{
	const struct lv_node *found = vg_model_lv(model, lv->lv);

	if (!strcmp(command, "pvmove"))
		return opts->positional_count && !opts_has(opts, "abort");
	if (!strcmp(command, "lvcreate"))
		return opts_has_any(opts, "size extents") && !opts_is(opts, "type", VIRTUAL_TYPES);
	if (!found || !strcmp(command, "lvreduce"))
		return false;
	return !strcmp(command, "lvconvert") ? conversion_allocates(found, lv, opts) :
					       resize_allocates(model, found, opts);
}

struct plain_command {
	const struct args *words;
	const struct opts *opts;
};

static bool plain_fits(const void *ctx, const struct args *pvs)
{
	const struct plain_command *command = ctx;
	ARGS_AUTO words = {};

	args_add_list(&words, (const char *const *)command->words->word);
	args_add_list(&words, (const char *const *)pvs->word);
	if (!opts_has(command->opts, "test"))
		args_add(&words, "--test");
	if (!opts_has(command->opts, "yes"))
		args_add(&words, "--yes");
	return stock_run(&words, NULL, NULL) == STOCK_OK;
}

/* Without the rest of an offline array, plain LVM would put two legs on another. */
static enum pv_rank best_rank(const char *command, const struct vg_lv *lv, const struct opts *opts)
{
	const char *type = opts_value(opts, "type") ?: "";
	bool grows = words_hold("lvextend lvresize", command), is_single = grows && lv->is_linear;

	if (grows && lv->is_snapshot)
		return PV_RANK_OWN;
	if (!strcmp(command, "lvcreate"))
		is_single = !strtol(opts_value(opts, "mirrors") ?: "0", NULL, 10) &&
			    !strstr(type, "raid") && strcmp(type, "mirror") != 0;
	return is_single ? PV_RANK_ONLINE : PV_RANK_OFFLINE_ARRAY;
}

void offline_avoid(struct args *words, const struct vg_lv *lv, const struct opts *opts)
{
	bool grows = words_hold("lvextend lvresize", *words->word), has_offline;
	struct candidates c = {
		.opts = opts, .best = best_rank(*words->word, lv, opts),
		.fits = plain_fits, .ctx = &(struct plain_command){ words, opts },
	};
	const struct vg_model *model = lv->lock == VG_LOCK_DLM && opts->positional_count < 2 ?
				       metadata_model_quietly(lv->vg, opts) : NULL;
	struct mir *mir = NULL;

	has_offline = model && model->has_offline_pv;
	if (!model || !(has_offline || c.best == PV_RANK_OWN) ||
	    !allocates(*words->word, model, lv, opts))
		return;
	if (!opts->positional_count)
		args_add(words, lv->vg);
	/* Plain LVM writes to all legs, so none of them is out of use. */
	if (grows)
		mir = vg_model_mir(model, lv->lv);
	if (mir && mir->is_plain)
		pv_rank_request_grow(&c.request, mir);
	candidates_choose(model, &c);
	/* Without room, LVM gets the full PVs, and refuses unless it can do without. */
	for_each_pv(pv, model)
		if (!c.pvs.count && has_offline && vgtext_pv_is_in_service(pv))
			resolve_pv_emit(pv->path, "", words);
	for (size_t i = 0; (has_offline || c.is_narrowed) && i < c.pvs.count; i++)
		args_add(words, c.pvs.word[i]);
	args_free(&c.pvs);
	mir_free(mir);
}

int offline_avoiding_exec(char **argv, const struct vg_lv *lv, const struct opts *opts)
{
	ARGS_AUTO words = args_of_list((const char *const *)argv);

	offline_avoid(&words, lv, opts);
	return stock_exec(words.word);
}
