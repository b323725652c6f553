/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_resize_trial.h"

#include "lib/lvm/lvm_version.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_allocator.h"

static void size_row(void *size, const char *line)
{
	struct lvm_size reported;

	if (lvm_said_size(line, &reported))
		*(struct lvm_size *)size = reported;
}

static enum resize_outcome trial_run(const char *command, const struct opts *opts,
				     bool is_anywhere, struct lvm_size *size)
{
	ARGS_AUTO words = args_of(command, "--test", "--yes", STOCK_NOT_SILENT);
	struct lv_path lv;

	*size = (struct lvm_size){ 0, 0 };
	if (lvm_has(LVM_FS_CHECK))
		args_add(&words, "--fs=ignore");
	settings_emit(opts, "global/activation=0", &words);
	opts_emit_without(opts, "test yes quiet lockopt config alloc " RESIZE_FS_OPTIONS, &words);
	if (is_anywhere)
		args_add(&words, "--alloc=anywhere");
	else
		opts_emit_only(opts, "alloc", &words);
	opts_emit_positional(opts, 0, &words);
	if (resolve_lv(opts->positional[0], NULL, &lv) && !metadata_run(lv.vg, &words, opts))
		stock_rows(size_row, size);
	if (size->after_extents != size->before_extents)
		return size->after_extents > size->before_extents ? RESIZE_GROWS : RESIZE_SHRINKS;
	return size->after_extents || stock_messages_hold("matches existing size") ? RESIZE_KEEPS :
										     RESIZE_FAILS;
}

/* cmlvm can find room for a mirror where LVM's allocator gives up. */
enum resize_outcome resize_trial(const char *command, const struct opts *opts,
				 struct lvm_size *size)
{
	enum resize_outcome outcome = trial_run(command, opts, false, size);

	if (outcome == RESIZE_FAILS && strcmp(command, "lvreduce") != 0)
		outcome = trial_run(command, opts, true, size);
	return outcome;
}

bool resize_lacks_room(const struct opts *opts)
{
	return trial_run(opts->argv[0], opts, false, &(struct lvm_size){}) == RESIZE_FAILS &&
	       allocator_lacks_room();
}
