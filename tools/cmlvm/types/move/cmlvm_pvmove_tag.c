/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_pvmove_tag.c - pvmove @tag empties each PV with that tag, and moves nothing among them. */
#include <stdio.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/types/move/cmlvm_pvmove.h"
#include "tools/cmlvm/ops/cmlvm_guard.h"

struct tag_move {
	const struct opts *opts;
	struct args source, vg;		/* the VG of each source */
	struct args words;		/* the arguments for one source */
	unsigned int passes;		/* over all sources, that are complete */
	bool is_last_pass;		/* plain LVM has taken part, and may have been aborted */
};

static bool is_selected(const struct opts *opts, const char *vg, char *lv, char *parent)
{
	const char *name = opts_value(opts, "name");
	struct lv_path path;

	return !name || (resolve_lv(name, vg, &path) && (!strcmp(path.lv, vg_brackets_drop(lv)) ||
							 !strcmp(path.lv, vg_top_name(parent))));
}

static void source_row(void *ctx, char **field)
{
	struct tag_move *move = ctx;

	if (!strcmp(field[2], "dlm") && *field[3] &&
	    !args_hold(&move->source, field[0]) &&
	    !(move->passes && pvmove_names_destination(move->opts, field[0], field[5])) &&
	    is_selected(move->opts, field[1], field[3], field[4])) {
		args_add(&move->source, field[0]);
		args_add(&move->vg, field[1]);
	}
}

static int destinations_add(struct tag_move *move, const char *vg)
{
	const struct vg_model *model = metadata_model(vg, move->opts);
	size_t count = move->words.count;

	if (!model)
		return STOCK_FAILED;
	for_each_pv(pv, model)
		if (!pv->is_offline &&
		    !resolve_pv_matches(move->opts->positional[0], pv->path,
					vg_model_pv_tags(model, pv)))
			resolve_pv_emit(pv->path, "", &move->words);
	if (move->words.count > count)
		return STOCK_OK;
	(void)fprintf(stderr, "  No extents available for allocation: %s has no online PV outside "
		      "%s.\n", vg, move->opts->positional[0]);
	return STOCK_FAILED;
}

static int source_move(struct tag_move *move, size_t index, bool is_last, pvmove_fn *run)
{
	const struct opts *opts = move->opts;
	struct args *words = &move->words;
	struct opts one = { 0 };
	int code = STOCK_OK;

	args_add(words, "pvmove");
	/* An LV can have only one move at a time. */
	opts_emit_without(opts, is_last ? "" : "background", words);
	resolve_pv_emit(move->source.word[index], "", words);
	opts_emit_positional(opts, 1, words);
	if (opts->positional_count == 1 && !opts_has(opts, "abort"))
		code = destinations_add(move, move->vg.word[index]);
	opts_parse(opt_defs_of("pvmove"), words->word, &one);
	if (code == STOCK_OK)
		code = run(&one);
	move->is_last_pass |= code == BY_PLAIN_LVM || code == PVMOVE_LEFT_REST;
	if (code == PVMOVE_LEFT_REST)
		code = STOCK_OK;
	if (code == BY_PLAIN_LVM)
		code = guard_refuses(&one) ? STOCK_FAILED : stock_spawn(words);
	opts_free(&one);
	args_free(words);
	return code;
}

static void sources_free(struct tag_move *move)
{
	args_free(&move->source);
	args_free(&move->vg);
}

static int sources_find(struct tag_move *move)
{
	sources_free(move);
	return vg_report_pvs("pv_name,vg_name,vg_lock_type,lv_name,lv_parent,pv_tags",
			     move->opts->positional[0], move->opts, source_row, move);
}

static int sources_move(struct tag_move *move, pvmove_fn *run)
{
	int code = STOCK_OK;

	for (size_t i = 0; code == STOCK_OK && i < move->source.count; i++)
		code = interrupts_seen() ? STOCK_FAILED :
					   source_move(move, i, i + 1 == move->source.count, run);
	move->passes++;
	return code;
}

int pvmove_by_tag(const struct opts *opts, pvmove_fn *run)
{
	struct tag_move move = { .opts = opts };
	int code;

	(void)sources_find(&move);
	code = move.source.count ? sources_move(&move, run) : BY_PLAIN_LVM;
	/* While one PV is emptied, other commands can allocate on the others. */
	while (code == STOCK_OK && !move.is_last_pass &&
	       !opts_has_any(opts, "abort background test")) {
		code = sources_find(&move);
		if (code != STOCK_OK)
			stock_messages_print(STOCK_SHOW_ERRORS);
		if (code != STOCK_OK || !move.source.count)
			break;
		code = move.passes < PVMOVE_PASSES_MAX ? sources_move(&move, run) :
							 pvmove_give_up(opts->positional[0]);
	}
	sources_free(&move);
	return code;
}
