/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_resize.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/activate/log_init.h"
#include "lib/format/disk.h"
#include "lib/lvm/lvm_said.h"
#include "lib/lvm/lvm_version.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/commands/cmlvm_convert.h"
#include "tools/cmlvm/commands/cmlvm_fs_grow.h"
#include "tools/cmlvm/commands/cmlvm_resize_trial.h"
#include "tools/cmlvm/ops/cmlvm_allocator.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_exclusive.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_inactive.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_offline.h"
#include "tools/cmlvm/ops/cmlvm_policy.h"
#include "tools/cmlvm/ops/cmlvm_snapshot.h"
#include "tools/cmlvm/ops/cmlvm_spread.h"
#include "tools/cmlvm/ops/cmlvm_states.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/common/cmlvm_ask.h"

/* clvmd implements --fs checksize and --fs ignore, and cmlvm_fs_grow.h --fs resize. */
static bool has_bad_fs_options(const struct opts *opts)
{
	const char *fs = opts_value(opts, "fs");

	return opts_has_any(opts, "resizefs fsmode") || opts_count(opts, "fs") > 1 ||
	       (fs && strcmp(fs, "checksize") != 0 && strcmp(fs, "ignore") != 0);
}

/* What cannot be had while other nodes write the mirror. Prints why. */
static bool is_refused(const struct vg_lv *lv, const struct opts *opts)
{
	if (has_bad_fs_options(opts)) {
		fputs("  --resizefs, --fs: give one of --fs checksize, ignore or resize. --fsmode "
		      "goes with --fs resize.\n", stderr);
		return true;
	}
	return change_is_refused(lv, opts);
}

enum resize_said resize_line_read(const char *line, char *size)
{
	struct lvm_size said;
	const char *after = lvm_said_size(line, &said);
	int len;

	if (!after)
		return RESIZE_UNSAID;
	if (said.after_extents >= said.before_extents)
		return RESIZE_NOT_SMALLER;
	for (len = (int)strcspn(after, "("); len > 0 && after[len - 1] == ' ';)
		len--;
	snprintf(size, 32, "%.*s", len, after);
	return RESIZE_SMALLER;
}

struct trial {
	enum resize_said said;
	char size[32];
};

static void trial_line(void *ctx, const char *line)
{
	struct trial *trial = ctx;
	enum resize_said said = resize_line_read(line, trial->size);

	if (said != RESIZE_UNSAID)
		trial->said = said;
}

/* Could it get smaller? What is said with a plus does not, nor what is only made on given PVs. */
static bool may_shrink(const char *command, const struct opts *opts)
{
	const char *size = opts_value(opts, "size"), *extents = opts_value(opts, "extents");
	const char *value = size ? size : extents;

	return strcmp(command, "lvextend") != 0 && value && *value != '+';
}

static void shrink_warn(const struct vg_lv *lv, const char *size)
{
	if (*size)
		fprintf(stderr, "  WARNING: Reducing active logical volume to %s.\n", size);
	else
		fprintf(stderr, "  WARNING: This may reduce active logical volume %s/%s.\n",
			lv->vg, lv->lv);
	fputs("  THIS MAY DESTROY YOUR DATA (filesystem etc.)\n", stderr);
}

/*
 * Stock lvm's question. It is asked before anything is done, and only a dry run knows what a size
 * means: a percentage, another unit, less or more than now. What is not said to be a growth
 * counts as none.
 *
 * What is one is run as lvextend. t0: 40 MiB are more than it has, and nobody is asked; t1: another
 * node makes it 80 MiB long; t2: lvresize to 40 MiB would cut off what is in there.
 */
static int shrink_ask(const char **command, const struct opts *opts, const struct vg_lv *lv)
{
	struct trial trial = { RESIZE_UNSAID, "" };
	struct clvmd_room room = { 0 };
	const struct change_edit aloud = {
		.word = STOCK_NOT_SILENT, .config = "global/suffix=1",
		.listener = { trial_line, &trial, &room },
	};
	const struct lv_change how = { .is_test = true };
	int code;

	if (!may_shrink(*command, opts) || opts_has_any(opts, "yes force test"))
		return STOCK_OK;
	code = change_run(*command, opts, &aloud, lv, how);
	if (room.len_sect || (code == STOCK_OK && trial.said == RESIZE_NOT_SMALLER)) {
		*command = "lvextend";
		return STOCK_OK;
	}
	if (code != STOCK_OK)
		return code;
	shrink_warn(lv, trial.size);
	if (ask_yes("Do you really want to reduce %s/%s", lv->vg, lv->lv))
		return STOCK_OK;
	fprintf(stderr, "  Logical volume %s/%s NOT reduced.\n", lv->vg, lv->lv);
	return STOCK_FAILED;
}

/* A log has room for a mirror as long as it was when the log was made, and somewhat more. */
static int resize(const char *command, struct opts *opts, const struct vg_lv *lv, bool asks)
{
	struct clvmd_room room = { 0 };
	struct change_edit edit = { .listener.room = &room };
	const struct lv_change how = { 0 };
	bool lost_copies = false;
	int code = precheck_command(command, opts);

	if (code != STOCK_OK)
		return code;
	if (is_refused(lv, opts))
		return STOCK_FAILED;
	opts_set(opts, "nosync", NULL);
	/* Only an extension is possible during a move. */
	if (lv->is_moving && !strcmp(command, "lvresize") &&
	    (!may_shrink(command, opts) ||
	     resize_trial(command, opts, &(struct lvm_size){ 0 }) == RESIZE_GROWS))
		command = "lvextend";
	code = asks ? shrink_ask(&command, opts, lv) : STOCK_OK;
	if (code == STOCK_OK)
		code = change_run(command, opts, &edit, lv, how);
	if (room.len_sect > (uint64_t)room.region_sect * DISK_REGIONS_MAX) {
		code = convert_regions_enlarge(lv, opts, &room);
		room.len_sect = 0;
		if (code == STOCK_OK && !opts_has(opts, "test"))
			code = change_run(command, opts, &edit, lv, how);
	}
	if (!room.len_sect)
		return code;
	code = convert_log_enlarge(lv, opts, &room, &lost_copies);
	if (code != STOCK_OK || opts_has(opts, "test"))
		return code;
	edit.listener.room = NULL;
	code = change_run(command, opts, &edit, lv, how);
	if (lost_copies)
		convert_log_remirror(lv, opts);
	return code;
}

/* Would plain LVM extend the mirror so far that it cannot be activated in shared mode any more? */
static bool outgrows_log(const char *command, const struct opts *opts, const struct vg_lv *lv)
{
	struct mirror_states states = { 0 };
	struct cm_errmsg ignored;
	struct lvm_size size;
	bool is_too_large = false;

	if (vg_lv_is_ours(lv) && !lv->is_core_log &&
	    !opts_has_any(opts, "test nolocking lockopt") &&
	    states_read(lv, opts, &states) == STOCK_OK && states.mir &&
	    !log_check_room(states.mir, &ignored) &&
	    resize_trial(command, opts, &size) == RESIZE_GROWS) {
		states.mir->len_sect = states.mir->len_sect / size.before_extents *
				       size.after_extents;
		is_too_large = log_check_room(states.mir, &ignored);
	}
	mir_free(states.mir);
	return is_too_large;
}

static int store_extend(const struct vg_lv *store, struct opts *opts)
{
	return resize("lvextend", opts, store, false);
}

/* Under a policy this process stays, to explain a lack of space. */
static int plain_resize(char **argv, const struct opts *opts, const struct vg_lv *lv)
{
	struct args words = ARGS_EMPTY;
	int code;

	args_add_list(&words, (const char *const *)argv);
	offline_avoid(&words, lv, opts);
	code = (lv->policy.mirrors ? stock_exec_and_return : stock_exec)(words.word);
	args_free(&words);
	return code;
}

static int dispatch(char **argv, struct opts *opts, const struct vg_lv *lv)
{
	int code;

	argv = spread_extension(argv, opts, lv);
	if (!argv)
		return STOCK_FAILED;
	code = snapshot_resize(argv[0], lv, opts, store_extend);
	if (code != SNAPSHOT_PASS)
		return code;
	if (fs_grow_is_needed(lv, opts))
		return fs_grow_run(argv[0], opts, lv);
	if (change_is_live(lv))
		return resize(argv[0], opts, lv, true);
	if (!has_bad_fs_options(opts) && lv->is_mirror && inactive_is_ours(lv, opts) &&
	    (join_try(lv, opts) || (vg_is_degraded(lv->vg, opts) && clvmd_is_running()) ||
	     outgrows_log(argv[0], opts, lv)))
		return resize(argv[0], opts, lv, lvm_has(LVM_FS_CHECK) && !opts_has(opts, "fs"));
	if (lv_refuses(lv, opts, DO_RESIZE_PLAIN) ||
	    (strcmp(argv[0], "lvreduce") != 0 && lv_refuses(lv, opts, DO_EXTEND_PLAIN)))
		return STOCK_FAILED;
	if (lv->is_mirror && inactive_is_ours(lv, opts) &&
	    resize_trial(argv[0], opts, &(struct lvm_size){ 0 }) == RESIZE_GROWS &&
	    lv_refuses(lv, opts, DO_GROW_INACTIVE_PLAIN))
		return STOCK_FAILED;
	if (outgrows_log(argv[0], opts, lv))
		fprintf(stderr, "  WARNING: The log of %s/%s will be too small for shared "
			"activation; see SIZES in cmlvm(8).\n", lv->vg, lv->lv);
	return plain_resize(argv, opts, lv);
}

int cmd_resize(struct opts *opts)
{
	const char *size = opts_value(opts, "size") ?: opts_value(opts, "extents") ?: "+";
	int code = NOT_FORWARDED;
	struct vg_lv lv;

	if (!opts->positional_count || !change_find(opts, 0, &lv))
		return stock_exec(opts->argv);
	/* As lvextend, it cannot take space from the other node. */
	if (strcmp(opts->argv[0], "lvreduce") != 0 && *size != '-')
		code = forward_run("lvextend", &lv, opts);
	if (code != NOT_FORWARDED)
		return code;
	if (lv.is_cow_origin && snapshot_merge_await(&lv, opts) != STOCK_OK)
		return STOCK_FAILED;
	if (lv.is_cow_origin && !may_shrink(opts->argv[0], opts) &&
	    strcmp(opts->argv[0], "lvreduce") != 0 && exclusive_can_take_origin(&lv, opts))
		(void)exclusive_take_origin(&lv, opts);
	code = dispatch(opts->argv, opts, &lv);
	if (code == STOCK_FAILED && !interrupts_seen() &&
	    policy_has_mirrored_snapshots(&lv, opts) &&
	    resize_trial(opts->argv[0], opts, &(struct lvm_size){ 0 }) == RESIZE_FAILS &&
	    allocator_lacks_room())
		policy_explain_snapshots(&lv, opts);
	return code;
}
