/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_hand_over.h"

#include <stdio.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/cmlvm_states.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/cmlvm/types/mirror/cmlvm_exclusive.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"

/* ---- the log ---- */

static int log_convert(const struct vg_lv *lv, const char *type, const struct opts *opts)
{
	return act_self(lv->vg, lv->lv, opts, "lvconvert", "-qq", "--yes", "--mirrorlog", type);
}

static int log_make_single(struct vg_lv *lv, const struct opts *opts)
{
	struct mirror_states states;
	int code = states_read(lv, opts, &states);
	bool is_mirrored = states.mir && states.mir->log_count > 1;

	mir_free(states.mir);
	if (code != STOCK_OK || !is_mirrored)
		return code;
	code = act_stock("lvchange", "--addtag=" VG_TAG_MIRRORED_LOG, lv, opts);
	lv->had_mirrored_log |= code == STOCK_OK;
	return code == STOCK_OK ? log_convert(lv, "disk", opts) : code;
}

void hand_over_restore_log(const struct vg_lv *lv, const struct opts *opts)
{
	if (!lv->had_mirrored_log || (lv->is_mirror && vg_lv_mode_here(lv) != VG_LV_CLUSTERED))
		return;
	if (!lv->is_mirror || lv->is_core_log || log_convert(lv, "mirrored", opts) == STOCK_OK)
		(void)act_stock("lvchange", "--deltag=" VG_TAG_MIRRORED_LOG, lv, opts);
	else
		(void)fprintf(stderr, "  WARNING: The log is not mirrored again yet. Run: "
			      "lvconvert --mirrorlog mirrored %s/%s\n", lv->vg, lv->lv);
}

/* ---- the mirror ---- */

static bool is_refused(const struct vg_lv *lv, const struct opts *opts)
{
	return lv_refuses(lv, opts, DO_ACTIVATE_PLAIN);
}

/* Plain LVM can neither extend a mirrored store nor remove it. */
static int stores_unmirror(const struct vg_lv *lv, const struct opts *opts)
{
	ARGS_AUTO names = {};
	int code = STOCK_OK;

	if (clvmd_is_running())
		(void)stores_are_mirrored(lv, opts, &names);
	for (size_t i = 0; code == STOCK_OK && i < names.count; i++)
		code = store_unmirror(lv->vg, names.word[i], opts);
	return code;
}

static int hand_over_running(struct vg_lv *lv, enum clvmd_scope scope, const struct opts *opts)
{
	if (exclusive_activate(lv, scope, opts))
		return STOCK_FAILED;
	if (log_make_single(lv, opts) == STOCK_OK &&
	    !clvmd_request("deactivate", lv->vg, lv->lv, " scope=local own=hand-over"))
		return STOCK_OK;
	hand_over_restore_log(lv, opts);
	return STOCK_FAILED;
}

int hand_over_activate(const struct vg_lv *lv, enum clvmd_scope scope, const char *option,
		       const struct opts *opts)
{
	const struct lv_ops *ops = lv_ops_of(lv);
	bool was_live = change_is_live(lv);
	struct vg_lv mirror = *lv;
	int code;

	if (is_refused(lv, opts))
		return STOCK_FAILED;
	if (vg_lv_mode_here(lv) == VG_LV_STOCK)
		return act_stock("lvchange", option, lv, opts);
	code = ops->finish_pending ? ops->finish_pending(&mirror, opts) : STEP_DECLINED;
	if (code != STEP_DECLINED)
		return code ?: hand_over_activate(&mirror, scope, option, opts);
	if (!lv->has_snapshots && (clvmd_is_exclusive(lv->vg, lv->lv) || vg_lv_is_open_here(lv)))
		return hand_over_running(&mirror, scope, opts);
	if (was_live && clvmd_deactivate(lv->vg, lv->lv, scope == CLVMD_ALL ? scope : CLVMD_LOCAL))
		return STOCK_FAILED;
	/* A leg or a store can fail until the last node has deactivated it. */
	code = was_live && is_refused(lv, opts) ? STOCK_FAILED : STOCK_OK;
	if (code == STOCK_OK && !change_is_live(lv))	/* or LVM refuses for the lock */
		code = stores_unmirror(lv, opts) ?: log_make_single(&mirror, opts);
	if (code == STOCK_OK)
		code = act_stock("lvchange", option, lv, opts);
	if (code != STOCK_OK && was_live && scope == CLVMD_ALL)
		(void)fprintf(stderr, "  %s/%s was deactivated on all nodes and is not active "
			      "now.\n", lv->vg, lv->lv);
	return code;
}

/* ---- conversions ---- */

static bool has_asked;

/* LVM prints its questions itself, but not the warnings that belong to them. */
static void question_observe(int, const char *line)
{
	has_asked |= !strncmp(line, "Accepted input:", strlen("Accepted input:"));
	if ((!strncmp(line, "WARNING: ", strlen("WARNING: ")) || strstr(line, "WILL DESTROY")) &&
	    !strstr(line, " lock in lvmlockd"))
		(void)fprintf(stderr, "  %s\n", line);
}

/*
 * The hand-over costs the mirrored stores a leg, which a refused or declined command must not do.
 * LVM therefore asks its questions in a test run, and @command gets the answer.
 */
static int command_validate(struct args *command, const struct opts *opts)
{
	ARGS_AUTO words = args_of_list((const char *const *)command->word);
	int code;

	args_add(&words, "--test");
	if (!opts_has(opts, "yes") && stock_can_ask(&words))
		stock_observe(question_observe);
	else if (!opts_has(opts, "yes"))
		args_add(&words, "--yes");
	code = stock_run(&words, NULL, NULL);
	stock_observe(NULL);
	if (code != STOCK_OK)
		stock_messages_print(STOCK_SHOW_ERRORS);
	if (has_asked)
		args_add(command, "--yes");
	return code;
}

/* A test run takes no locks, so the command can still fail. */
static void stores_remirror(const struct vg_lv *lv, const struct mir *before,
			    const struct opts *opts)
{
	ARGS_AUTO mirrored = {};

	(void)stores_are_mirrored(lv, opts, &mirrored);
	for (uint32_t i = 0; lv->is_cow_origin && i < before->snapshot_count; i++) {
		const struct mir *store = before->snapshot[i].mirror;
		char mirrors[32];

		if (!store || args_hold(&mirrored, store->lv_name))
			continue;
		if (vg_lv_mode_here(lv) == VG_LV_STOCK && exclusive_take_over(lv))
			break;
		(void)snprintf(mirrors, sizeof(mirrors), "--mirrors=%u", store->leg_count - 1);
		if (!act_self(lv->vg, store->lv_name, opts, "lvconvert", "-qqyb", mirrors))
			(void)fprintf(stderr, "  Snapshot %s/%s is mirrored again.\n", lv->vg,
				      store->lv_name);
	}
}

/* Reads @lv again after a command of plain LVM. Returns false if it is gone. */
static bool take_back(struct vg_lv *lv, bool must_be_active, const struct opts *opts)
{
	if (!change_find_in(opts, lv->vg, lv->lv, lv))
		return false;
	if (lv->is_mirror && (lv->is_active_here || must_be_active) &&
	    exclusive_needs_clvmd(lv, opts))
		(void)!exclusive_activate(lv, CLVMD_LOCAL, opts);
	hand_over_restore_log(lv, opts);
	return true;
}

void hand_over_take_result(struct vg_lv *lv, const struct opts *opts)
{
	const char *log = opts_has(opts, "corelog") ? "core" : opts_value(opts, "mirrorlog");

	if (!take_back(lv, false, opts) || !lv->is_mirror)
		return;
	/* LVM gives a former RAID LV a single log, whatever the options say. */
	log = log ?: "mirrored";
	if (log_convert(lv, log, opts) != STOCK_OK)
		(void)fprintf(stderr, "  WARNING: The mirror has a single log. Make room, then "
			      "run: lvconvert --mirrorlog %s %s/%s\n", log, lv->vg, lv->lv);
}

/* @before is the origin if it has mirrored stores, or NULL. */
static int command_run(struct vg_lv *lv, const struct mir *before, const struct opts *opts,
		       const struct args *words)
{
	int code = hand_over_activate(lv, CLVMD_LOCAL, "-Kaey", opts) ?: stock_spawn(words);

	if (take_back(lv, code != STOCK_OK, opts) && before && code != STOCK_OK)
		stores_remirror(lv, before, opts);
	return code;
}

int hand_over_around(struct vg_lv *lv, const struct opts *opts, const struct args *words)
{
	ARGS_AUTO command = args_of_list((const char *const *)words->word);
	MIR_AUTO *before = NULL;
	int code = STOCK_OK;

	if (opts_has(opts, "test"))
		return stock_spawn(words);
	if (stores_are_mirrored(lv, opts, NULL)) {
		before = vg_model_mir(metadata_model(lv->vg, opts), lv->lv);
		code = command_validate(&command, opts);
	}
	return code ?: command_run(lv, before, opts, &command);
}

bool hand_over_is_needed(const struct opts *opts, struct vg_lv *lv)
{
	struct vg_lv found;

	if (!opts_has(opts, "cache") && !strstr(opts_value(opts, "type") ?: "", "cache"))
		return false;
	if (opts->is_malformed || !opts->positional_count ||
	    !clvmd_is_exclusive(NULL, NULL) || !change_find(opts, 0, &found) ||
	    !clvmd_is_exclusive(found.vg, found.lv))
		return false;
	*lv = found;
	return true;
}
