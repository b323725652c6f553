/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_lvconvert.c - lvconvert: finds the LV, plans the route, and carries out its steps. */
#include <stdio.h>
#include <unistd.h>

#include "lib/daemon/paths.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/commands/cmlvm_convert.h"
#include "tools/cmlvm/commands/cmlvm_convert_route.h"
#include "tools/cmlvm/ops/cmlvm_exclusive.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_hand_over.h"
#include "tools/cmlvm/ops/cmlvm_inactive.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_offline.h"
#include "tools/cmlvm/ops/cmlvm_snapshot.h"
#include "tools/cmlvm/ops/cmlvm_store.h"
#include "tools/cmlvm/ops/cmlvm_unshared.h"
#include "tools/cmlvm/ops/lv_check.h"

/* A step returns an exit code, or this if clvmd has declined it and nothing has changed. */
#define DECLINED (-1)

/* A command that is refused must leave the LV with plain LVM, so it is tried first. */
static int take_over(struct convert *c, struct opts *opts)
{
	int code;

	if (c->lv.is_snapshot)
		return exclusive_take_origin(&c->lv, opts) ? STOCK_OK : DECLINED;
	code = convert_try(c, opts);
	if (code != STOCK_OK)
		return code;
	return exclusive_take_over(&c->lv) || !change_find(opts, 0, &c->lv) ? DECLINED : STOCK_OK;
}

/* Without the module, the map above a running store cannot adapt to a mirror. */
static bool store_can_be_mirrored(const struct vg_lv *lv, const struct opts *opts,
				  struct cm_errmsg *why)
{
	cm_err_set(why, "this node needs the kernel module for that: install cmirror-dkms");
	return !access(MODULE_DIR, F_OK) && stores_can_be_mirrored(lv, 1, 2, opts, why);
}

/* A mirrored store always has a mirrored log. */
static int store_open(struct convert *c, struct opts *opts)
{
	struct cm_errmsg why = { "its store has a mirrored log, and cannot be split" };
	bool becomes_mirror;

	if (!store_find(&c->lv, opts, &c->lv))
		return DECLINED;
	becomes_mirror = c->lv.is_linear && convert_asks_for_redundancy(opts);
	if (log_copies_asked(opts) == LOG_COPIES_NONE || opts_has(opts, "splitmirrors") ||
	    (becomes_mirror && !store_can_be_mirrored(&c->lv, opts, &why))) {
		(void)fprintf(stderr, "  Cannot convert snapshot %s/%s: %s.\n", c->lv.vg, c->lv.lv,
			      why.text);
		return STOCK_FAILED;
	}
	if (becomes_mirror) {
		opts_set(opts, "type", "mirror");
		opts_set(opts, "mirrorlog", "mirrored");
	}
	c->was_inactive = !change_is_live(&c->lv);
	return STOCK_OK;
}

static int pass(struct convert *c, const struct opts *opts, bool takes_result)
{
	struct args words = ARGS_EMPTY;
	int code;

	if (unshared_refuses(&c->lv, opts) ||
	    (convert_takes_lvs(opts) && inactive_origin_refuses(opts)))
		return STOCK_FAILED;
	args_add_list(&words, (const char *const *)opts->argv);
	offline_avoid(&words, &c->lv, opts);
	code = takes_result ? stock_exec_and_return(words.word) : stock_exec(words.word);
	args_free(&words);
	if (takes_result && code == STOCK_OK)
		hand_over_take_result(&c->lv, opts);
	return code;
}

static int step_run(enum convert_step step, struct convert *c, struct opts *opts,
		    const struct lv_user *owner)
{
	switch (step) {
	case STEP_TAKE_OVER:
		return take_over(c, opts);
	case STEP_OPEN_STORE:
		return store_open(c, opts);
	case STEP_JOIN:
		return join_try(&c->lv, opts) ? STOCK_OK : DECLINED;
	case STEP_DROP_LOST:
		return repair_drop_lost(c, opts);
	case STEP_RUN_HERE:
		return convert_run(c, opts);
	case STEP_RUN_ON_OWNER:
		return forward_run_on(owner, "lvconvert", &c->lv, 1, opts);
	case STEP_PASS:
	case STEP_PASS_AND_TAKE:
		return pass(c, opts, step == STEP_PASS_AND_TAKE);
	case STEP_HAND_OVER:
		return hand_over_around(&c->lv, opts, &(struct args){ .word = opts->argv });
	case STEP_END:
		break;
	}
	return STOCK_FAILED;
}

static int route_run(struct convert *c, struct opts *opts, bool is_declined)
{
	struct lv_check check = { .lv = &c->lv, .opts = opts };
	struct convert_route route = convert_route_plan(
		&(struct convert_request){ &c->lv, opts, is_declined, lv_check_probe, &check });
	int code = lv_check_end(&check, route.refusal) ? STOCK_FAILED : STOCK_OK;

	c->was_inactive = route.was_inactive;
	for (const enum convert_step *step = route.step; code == STOCK_OK && *step; step++)
		code = step_run(*step, c, opts, &check.owner);
	return code;
}

/* Of several LVs, one that clvmd runs decides the route, and otherwise the last. */
static bool lv_find(const struct opts *opts, struct vg_lv *lv)
{
	bool is_found = false;

	if (!convert_takes_lvs(opts))
		return opts->positional_count && change_find(opts, 0, lv);
	for (size_t i = 0; i < opts->positional_count && !(is_found && change_is_live(lv)); i++)
		is_found |= change_find(opts, i, lv);
	return is_found;
}

int cmd_lvconvert(struct opts *opts)
{
	struct convert c = { .opts = opts };
	int code = snapshot_merge(opts);

	if (code != SNAPSHOT_PASS)
		return code;
	if (!lv_find(opts, &c.lv))
		return stock_exec(opts->argv);
	if (c.lv.lock == VG_LOCK_DLM && opts_has(opts, "mirrors") && settings_load(opts))
		return STOCK_FAILED;
	convert_type_complete(&c.lv, settings_string("global/mirror_segtype_default", ""), opts);
	code = route_run(&c, opts, false);
	return code == DECLINED ? route_run(&c, opts, true) : code;
}
