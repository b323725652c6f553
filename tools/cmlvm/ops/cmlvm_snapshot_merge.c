/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_snapshot_merge.c - lvconvert --merge of a cluster snapshot.
 *
 * The origin is deactivated on all nodes, merged by plain LVM on this one, and shared again. The
 * only state is LVM's own merge flag, so lvchange -asy completes an interrupted command.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_act.h"
#include "tools/cmlvm/ops/cmlvm_act_shared.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_snapshot.h"
#include "tools/cmlvm/ops/lv_check.h"

#define STATUS_TIMEOUT_S 10

static int plain_activate(const struct origin *origin, const char *option, const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	int code;

	args_add(&words, "lvchange");
	args_add(&words, option);
	args_add(&words, "--ignoreactivationskip");
	if (!strcmp(option, "-aey"))
		args_add(&words, "--poll=n");
	opts_emit_only(opts, OPTS_EVERYWHERE, &words);
	args_add(&words, origin->name);
	code = stock_spawn(&words);
	args_free(&words);
	return code;
}

static int plain_merge(const struct vg_lv *lv, const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	int code;

	args_add(&words, "lvconvert");
	opts_emit_without(opts, "", &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	code = stock_spawn(&words);
	args_free(&words);
	return code;
}

static void unfinished_print(const struct origin *origin)
{
	(void)fprintf(stderr, "  The merge into %s is not finished. To complete it and return to "
		      "shared mode, run on this node: lvchange -asy %s\n", origin->name,
		      origin->name);
}

int snapshot_merge_finish(struct origin *origin, const struct opts *opts)
{
	struct args words = ARGS_EMPTY;

	/* LVM starts a delayed merge only when it activates the origin anew. */
	if (origin_refuses(origin, opts, DO_MERGE) ||
	    (origin->lv.is_active_here && plain_activate(origin, "-an", opts) != STOCK_OK) ||
	    plain_activate(origin, "-aey", opts) != STOCK_OK)
		return STOCK_FAILED;
	args_add(&words, "lvpoll");
	args_add(&words, "--polloperation=merge");
	args_add(&words, "--interval=2");
	opts_emit_only(opts, OPTS_EVERYWHERE, &words);
	args_add(&words, origin->name);
	(void)stock_spawn(&words);	/* it fails if another poller finishes first */
	args_free(&words);
	if (origin_read(&origin->lv, opts, origin) != STOCK_OK || origin->is_merging) {
		unfinished_print(origin);
		return STOCK_FAILED;
	}
	return plain_activate(origin, "-an", opts);
}

static bool is_active_everywhere(const struct vg_lv *lv)
{
	struct reply status = { .count = 0 };
	struct cm_errmsg err;
	bool is_read = !reply_ask(&status, CLVMD_SOCKET, "status", STATUS_TIMEOUT_S, &err);
	bool is_everywhere = false;

	for (size_t i = 0; is_read && i < status.count; i++)
		is_everywhere |= !strcmp(object_get(&status.object[i], "vg"), lv->vg) &&
				 !strcmp(object_get(&status.object[i], "lv"), lv->lv) &&
				 !strcmp(object_get(&status.object[i], "scope"), "all");
	reply_free(&status);
	return is_everywhere;
}

static int share_again(struct origin *origin, enum clvmd_scope scope, const struct opts *opts)
{
	const struct vg_lv *lv = &origin->lv;
	int code = STOCK_OK;

	if (origin->is_merging)
		code = snapshot_merge_finish(origin, opts);
	else if (lv->is_active_here)
		code = plain_activate(origin, "-an", opts);
	if (code == STOCK_OK && (lv->is_mirror || lv->is_cow_origin))
		code = act_shared(lv, scope, opts) ? STOCK_FAILED : STOCK_OK;
	else if (code == STOCK_OK)
		code = plain_activate(origin, "-asy", opts);
	if (code != STOCK_OK)
		(void)fprintf(stderr, "  %s is not back in shared mode: lvchange -asy %s\n",
			      origin->name, origin->name);
	else if (scope != CLVMD_ALL)
		(void)fprintf(stderr, "  WARNING: %s is now active on this node only. On the other "
			      "nodes that use it, run: lvchange -a%cy %s\n", origin->name,
			      lv->is_mirror ? 'l' : 's', origin->name);
	return code;
}

/* A leg or a store can fail until the last node has deactivated the origin, so check again. */
static int merge_exclusively(const struct vg_lv *lv, struct origin *origin, const struct opts *opts)
{
	if (origin_read(lv, opts, origin) != STOCK_OK ||
	    origin_refuses(origin, opts, DO_MERGE) ||
	    plain_activate(origin, "-aey", opts) != STOCK_OK)
		return STOCK_FAILED;
	if (!interrupts_seen())
		return plain_merge(lv, opts);
	(void)fprintf(stderr, "  Interrupted: %s/%s is not merged.\n", lv->vg, lv->lv);
	return STOCK_FAILED;
}

static int merge_shared(const struct vg_lv *lv, struct origin *origin, const struct opts *opts)
{
	enum clvmd_scope scope = origin->lv.is_mirror && is_active_everywhere(&origin->lv) ?
				 CLVMD_ALL : CLVMD_LOCAL;
	int code;

	interrupts_defer();
	if (clvmd_deactivate(lv->vg, lv->origin, CLVMD_ALL)) {
		(void)fprintf(stderr, "  Cannot merge %s/%s: %s and its snapshots must be closed "
			      "on all nodes.\n", lv->vg, lv->lv, origin->name);
		return STOCK_FAILED;
	}
	code = merge_exclusively(lv, origin, opts);
	if (origin_read(lv, opts, origin) != STOCK_OK ||
	    (origin->is_merging && (code != STOCK_OK || opts_has(opts, "background")))) {
		unfinished_print(origin);
		return opts_has(opts, "background") ? code : STOCK_FAILED;
	}
	return share_again(origin, scope, opts) == STOCK_OK ? code : STOCK_FAILED;
}

/* LVM checks the options, the origin's permission and the kernel's status of the snapshot. */
static int test_run(const struct vg_lv *lv, const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	int code;

	args_add(&words, "lvconvert");
	args_add(&words, "--test");
	args_add(&words, "--lockopt=skiplv,skipvg,skipgl");
	opts_emit_without(opts, "test verbose debug", &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	code = stock_run(&words, NULL, NULL);
	if (code != STOCK_OK)
		stock_messages_print(STOCK_SHOW_ERRORS);
	args_free(&words);
	return code;
}

static int merge_one(const struct vg_lv *lv, const struct opts *opts)
{
	struct origin origin;
	int code;

	if (!lv->is_snapshot || !vg_lv_is_ours(lv))
		return plain_merge(lv, opts);
	if (origin_read(lv, opts, &origin) != STOCK_OK ||
	    origin_refuses(&origin, opts, DO_MERGE))
		return STOCK_FAILED;
	if (!lv->is_active_here)
		return origin_refuses(&origin, opts, DO_CHANGE_SNAPSHOT_PLAIN) ?
		       STOCK_FAILED : plain_merge(lv, opts);
	if (change_is_refused(lv, opts) || clvmd_ping())
		return STOCK_FAILED;
	code = test_run(lv, opts);
	return code != STOCK_OK || opts_has(opts, "test") ? code : merge_shared(lv, &origin, opts);
}

static int lvs_find(const struct opts *opts, size_t index, struct vg_lvs *lvs)
{
	struct opts one = *opts;

	one.positional += index;
	one.positional_count = 1;
	return vg_lvs_find(&one, lvs);
}

static int merge_all(const struct vg_lvs *found, const struct opts *opts)
{
	int worst = STOCK_OK;

	for (size_t arg = 0; arg < opts->positional_count; arg++)
		for (size_t i = 0; i < found[arg].count; i++) {
			const struct vg_lv *lv = &found[arg].lv[i];
			int code;

			if (!act_is_named(opts, lv) && !*lv->origin)
				continue;
			code = interrupts_seen() ? STOCK_FAILED : merge_one(lv, opts);
			worst = code > worst ? code : worst;
		}
	return worst;
}

int snapshot_merge(struct opts *opts)
{
	const char *missing = NULL;
	int code = SNAPSHOT_PASS;
	struct vg_lvs *found;
	struct lv_path path;

	if (!opts_has_any(opts, "merge mergesnapshot") || !opts->positional_count)
		return SNAPSHOT_PASS;
	found = cmlvm_alloc(opts->positional_count, sizeof(*found));
	for (size_t arg = 0; arg < opts->positional_count; arg++) {
		if (lvs_find(opts, arg, &found[arg]) != STOCK_OK)
			missing = opts->positional[arg];
		for (size_t i = 0; i < found[arg].count; i++)
			if (found[arg].lv[i].is_snapshot && vg_lv_is_ours(&found[arg].lv[i]))
				code = STOCK_OK;
	}
	if (code == STOCK_OK && missing) {
		(void)fprintf(stderr, "  Failed to find logical volume \"%s\"\n", missing);
		code = STOCK_FAILED;
	}
	for (size_t arg = 0; code == STOCK_OK && arg < opts->positional_count; arg++)
		if (!opts_has(opts, "merge") && !resolve_lv(opts->positional[arg], NULL, &path)) {
			(void)fputs("  --mergesnapshot takes only names of snapshots.\n", stderr);
			code = STOCK_INVALID;
		}
	if (code == STOCK_OK)
		code = precheck_command("lvconvert", opts);
	if (code == STOCK_OK)
		code = merge_all(found, opts);
	for (size_t arg = 0; arg < opts->positional_count; arg++)
		vg_lvs_free(&found[arg]);
	free(found);
	return code;
}
