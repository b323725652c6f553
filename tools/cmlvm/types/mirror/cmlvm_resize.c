/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_resize.h"

#include <stdio.h>
#include <string.h>

#include "lib/activate/log_init.h"
#include "lib/format/disk.h"
#include "lib/lvm/lvm_said.h"
#include "lib/lvm/lvm_version.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_resize_trial.h"
#include "tools/cmlvm/ops/cmlvm_states.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_convert.h"
#include "tools/cmlvm/types/mirror/cmlvm_fs_grow.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_offline.h"
#include "tools/cmlvm/types/mirror/cmlvm_spread.h"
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

bool resize_may_shrink(const char *command, const struct opts *opts)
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

	if (!resize_may_shrink(*command, opts) || opts_has_any(opts, "yes force test"))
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
	    (!resize_may_shrink(command, opts) ||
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

bool resize_outgrows_log(const struct vg_lv *lv, const struct opts *opts)
{
	struct mirror_states states = { 0 };
	struct cm_errmsg ignored;
	struct lvm_size size;
	bool is_too_large = false;

	if (vg_lv_is_ours(lv) && !lv->is_core_log &&
	    !opts_has_any(opts, "test nolocking lockopt") &&
	    states_read(lv, opts, &states) == STOCK_OK && states.mir &&
	    !log_check_room(states.mir, &ignored) &&
	    resize_trial(opts->argv[0], opts, &size) == RESIZE_GROWS) {
		states.mir->len_sect = states.mir->len_sect / size.before_extents *
				       size.after_extents;
		is_too_large = log_check_room(states.mir, &ignored);
	}
	mir_free(states.mir);
	return is_too_large;
}

int resize_store(const struct vg_lv *store, struct opts *opts)
{
	return resize("lvextend", opts, store, false);
}

/* ---- the steps and the plan ---- */

static int legs_keep_apart(struct task *task)
{
	return spread_prepare(&task->lv, task->opts);
}

static int resize_with_fs(struct task *task)
{
	return fs_grow_run(task->opts->argv[0], task->opts, &task->lv);
}

static int resize_live(struct task *task)
{
	return resize(task->opts->argv[0], task->opts, &task->lv, true);
}

/* Only newer LVM asks before it reduces an inactive LV. */
static int resize_inactive(struct task *task)
{
	return resize(task->opts->argv[0], task->opts, &task->lv,
		      lvm_has(LVM_FS_CHECK) && !opts_has(task->opts, "fs"));
}

/* This process stays to remove the tags, or under a policy to explain a lack of space. */
static int resize_plain(struct task *task)
{
	ARGS_AUTO words = args_of_list((const char *const *)task->opts->argv);
	const struct vg_lv *lv = &task->lv;

	if (resize_outgrows_log(lv, task->opts))
		fprintf(stderr, "  WARNING: The log of %s/%s will be too small for shared "
			"activation; see SIZES in cmlvm(8).\n", lv->vg, lv->lv);
	offline_avoid(&words, lv, task->opts);
	return lv->policy.mirrors || spread_has_tags() ? stock_exec_and_return(words.word) :
							 stock_exec(words.word);
}

static const struct step step_spread = { "keep-legs-apart", STEP_PREPARES, legs_keep_apart };
static const struct step step_with_fs = { "resize-with-fs", STEP_RUNS_HERE, resize_with_fs };
static const struct step step_live = { "resize", STEP_RUNS_HERE, resize_live };
static const struct step step_inactive = { "resize-inactive", STEP_RUNS_HERE, resize_inactive };
static const struct step step_plain = { "pass", STEP_PASSES, resize_plain };

struct route mirror_resize_plan(struct planning *p)
{
	bool is_mirror = p->lv->is_mirror, may_grow = !command_is(p, "lvreduce");
	const struct step *spread = NULL;

	if (is_mirror && may_grow && p->lv->lock == VG_LOCK_DLM)
		spread = &step_spread;
	/* That step runs an lvextend, which keeps the legs apart itself. */
	if (fs_resize_is_asked(p->opts) && (lv_is(p, LV_LIVE) || lv_is(p, LV_CLUSTER_FS)))
		return ROUTE(&step_with_fs);
	if (lv_is(p, LV_LIVE))
		return ROUTE(spread, &step_live);
	if (is_mirror && may_change_inactive(p) && !has_bad_fs_options(p->opts)) {
		if (mirror_may_join(p))
			return ROUTE(spread, &step_join, &step_inactive);
		if ((lv_is(p, LV_VG_DEGRADED) && lv_is(p, LV_CLVMD_HERE)) ||
		    lv_is(p, LV_OUTGROWS_LOG))
			return ROUTE(spread, &step_inactive);
	}
	rules_apply(p, DO_RESIZE_PLAIN);
	if (may_grow)
		rules_apply(p, DO_EXTEND_PLAIN);
	if (is_mirror && may_change_inactive(p) && lv_is(p, LV_GROWS))
		rules_apply(p, DO_GROW_INACTIVE_PLAIN);
	return ROUTE(spread, &step_plain);
}
