/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_offline.h"

#include <string.h>

#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

/* To other commands, PVs mean what is to be removed, or are an error. */
static bool allocates(const char *command, const struct vg_lv *lv, const struct opts *opts)
{
	const char *size = opts_value(opts, "size") ?: opts_value(opts, "extents");

	if (!strcmp(command, "lvconvert"))
		return lv->is_linear && opts_has(opts, "mirrors");
	return size && *size != '-' && strcmp(command, "lvreduce") != 0 &&
	       (!strcmp(command, "lvcreate") || lv->is_linear || lv->is_snapshot);
}

int offline_avoiding_exec(char **argv, const struct vg_lv *lv, const struct opts *opts)
{
	const struct vg_model *model = NULL;
	struct args words = ARGS_EMPTY;
	int code;

	if (lv->lock == VG_LOCK_DLM && opts->positional_count < 2 && allocates(*argv, lv, opts))
		model = metadata_model_quietly(lv->vg, opts);
	if (!model || !model->has_offline_pv)
		return stock_exec(argv);
	args_add_list(&words, (const char *const *)argv);
	if (!opts->positional_count)
		args_add(&words, lv->vg);
	for_each_pv(pv, model)
		if (vgtext_pv_is_in_service(pv))
			resolve_pv_emit(pv->path, "", &words);
	code = stock_exec(words.word);
	args_free(&words);
	return code;
}
