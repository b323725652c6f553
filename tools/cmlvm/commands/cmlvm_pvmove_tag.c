/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_pvmove_tag.c - pvmove @tag empties each PV with that tag, and moves nothing among them. */
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_pvmove.h"
#include "tools/cmlvm/ops/cmlvm_guard.h"

struct tag_move {
	const struct opts *opts;
	struct args source, vg;		/* the VG of each source */
	struct args words;		/* the arguments for one source */
};

static bool is_selected(const struct opts *opts, const char *vg, char *lv, char *parent)
{
	const char *name = opts_value(opts, "name");
	struct lv_path path;

	return !name || (resolve_lv(name, vg, &path) && (!strcmp(path.lv, vg_brackets_drop(lv)) ||
							 !strcmp(path.lv, vg_top_name(parent))));
}

static void source_row(void *ctx, const char *line)
{
	char *copy = cmlvm_strdup(line), *field[5];
	struct tag_move *move = ctx;

	if (vg_row_split(copy, field, 5) && !strcmp(field[2], "dlm") && *field[3] &&
	    !args_hold(&move->source, field[0]) &&
	    is_selected(move->opts, field[1], field[3], field[4])) {
		args_add(&move->source, field[0]);
		args_add(&move->vg, field[1]);
	}
	free(copy);
}

static void destination_row(void *ctx, const char *line)
{
	char *copy = cmlvm_strdup(line), *field[2];
	struct tag_move *move = ctx;

	if (vg_row_split(copy, field, 2) &&
	    !resolve_pv_matches(move->opts->positional[0], field[0], field[1]))
		resolve_pv_emit(field[0], "", &move->words);
	free(copy);
}

static int source_move(struct tag_move *move, size_t index, bool is_last, pvmove_fn *run)
{
	const struct opts *opts = move->opts;
	struct args *words = &move->words;
	struct opts one = { 0 };
	int code = STOCK_INVALID;
	char **copy;

	args_add(words, "pvmove");
	/* An LV can have only one move at a time. */
	opts_emit_without(opts, is_last ? "" : "background", words);
	resolve_pv_emit(move->source.word[index], "", words);
	for (size_t i = 1; i < opts->positional_count; i++)
		args_add(words, opts->positional[i]);
	if (opts->positional_count == 1 && !opts_has(opts, "abort"))
		(void)vg_report("vgs", "pv_name,pv_tags", move->vg.word[index], opts,
				destination_row, move);
	copy = cmlvm_alloc(words->count + 1, sizeof(*copy));
	memcpy(copy, words->word, words->count * sizeof(*copy));
	if (!opts_parse(opt_defs_pvmove, (int)words->count, copy, &one))
		code = run(&one);
	if (code == BY_PLAIN_LVM)
		code = guard_refuses((int)words->count, words->word) ? STOCK_FAILED :
								       stock_spawn(words);
	opts_free(&one);
	free(copy);
	args_free(words);
	return code;
}

int pvmove_by_tag(const struct opts *opts, pvmove_fn *run)
{
	struct tag_move move = { .opts = opts };
	int code = STOCK_OK;

	(void)vg_report("pvs", "pv_name,vg_name,vg_lock_type,lv_name,lv_parent",
			opts->positional[0], opts, source_row, &move);
	if (!move.source.count)
		return BY_PLAIN_LVM;
	for (size_t i = 0; code == STOCK_OK && i < move.source.count; i++)
		code = interrupts_seen() ? STOCK_FAILED :
					   source_move(&move, i, i + 1 == move.source.count, run);
	args_free(&move.source);
	args_free(&move.vg);
	return code;
}
