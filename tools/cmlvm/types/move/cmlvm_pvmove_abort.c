/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_pvmove_abort.c - pvmove --abort for the moves that plain LVM runs.
 *
 * With lvmlockd, plain LVM aborts a move only by its source, and only on the node that runs it.
 */
#include <stdio.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/types/move/cmlvm_pvmove.h"

struct sources {
	const struct pvmove *move;
	struct args here, elsewhere;
};

static void source_add(void *ctx, char **field)
{
	struct sources *found = ctx;
	const char *named = found->move->pv_name;

	if (*field[0] && (!*named || !strcmp(named, field[0])))
		args_add_once(*field[1] ? &found->here : &found->elsewhere, field[0]);
}

static int source_abort(const char *source, const struct opts *opts)
{
	ARGS_AUTO words = args_of("pvmove");

	opts_emit_without(opts, "ignoreactivationskip", &words);
	resolve_pv_emit(source, "", &words);
	return stock_spawn(&words);
}

int pvmove_abort_plain(const struct pvmove *move, int code)
{
	struct sources found = { .move = move };

	if (!opts_has(move->opts, "abort") || opts_has(move->opts, "test") || *move->name)
		return code;
	(void)vg_report_lvs("move_pv,lv_active_locally", move->vg, move->opts, source_add, &found);
	if (code == BY_PLAIN_LVM && found.here.count + found.elsewhere.count)
		code = STOCK_OK;
	for (size_t i = 0; i < found.here.count; i++)
		code = source_abort(found.here.word[i], move->opts) ?: code;
	for (size_t i = 0; i < found.elsewhere.count; i++) {
		(void)fprintf(stderr, "  Plain LVM's move from %s is not running on this node: "
			      "activate its LV here, or abort it where that is active.\n",
			      found.elsewhere.word[i]);
		code = STOCK_FAILED;
	}
	args_free(&found.here);
	args_free(&found.elsewhere);
	return code;
}
