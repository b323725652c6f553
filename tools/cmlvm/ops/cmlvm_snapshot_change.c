/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_snapshot_change.c - lvextend and lvremove of a snapshot. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/format/snap_size.h"
#include "lib/lvm/autoextend.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_act.h"
#include "tools/cmlvm/ops/cmlvm_allocator.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_hand_over.h"
#include "tools/cmlvm/ops/cmlvm_inactive.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_policy.h"
#include "tools/cmlvm/ops/cmlvm_snapshot.h"
#include "tools/cmlvm/ops/cmlvm_snapshot_trim.h"
#include "tools/cmlvm/ops/cmlvm_spread.h"
#include "tools/cmlvm/ops/cmlvm_store.h"
#include "tools/cmlvm/ops/cmlvm_store_room.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/common/cmlvm_ask.h"

static int inactive_check(const struct vg_lv *lv, const struct opts *opts)
{
	return lv_refuses(lv, opts, DO_CHANGE_INACTIVE) ? STOCK_FAILED : SNAPSHOT_PASS;
}

static int action_run(const char *command, const struct vg_lv *lv, const struct opts *opts,
		      const struct change_edit *edit)
{
	char action[VG_NAME_MAX + 16];

	(void)snprintf(action, sizeof(action), "%s %s",
		       !strcmp(command, "lvremove") ? "remove" : "extend", lv->lv);
	return change_run(command, opts, edit, lv,
			  (struct lv_change){ .kind = "snapshot", .action = action });
}

/* The size is absolute, so that two nodes which decide at once extend the store only once. */
static bool size_set_by_policy(const struct report_snapshot *status, struct opts *opts)
{
	const struct autoextend_policy policy = {
		settings_int(AUTOEXTEND_THRESHOLD, 100), settings_int(AUTOEXTEND_PERCENT, 20),
	};
	const struct store_usage usage = {
		.chunk_sect = (uint32_t)(status->chunk_bytes / 512),
		.origin_sect = status->size_bytes / 512, .store_sect = status->store_bytes / 512,
		.used_sect = status->used_bytes / 512,
	};
	uint64_t size_sect = autoextend_size_sect(&policy, &usage);
	char size[48];

	(void)snprintf(size, sizeof(size), "%" PRIu64 "s", size_sect);
	opts_set(opts, "usepolicies", NULL);
	opts_set(opts, "size", size);
	return size_sect;
}

/*
 * "-l +100%ORIGIN" asks for a store that cannot fill, as Incus does before every restore. If the
 * store has that size already, LVM 2.03.16 succeeds, but 2.03.31 fails without a reason.
 */
static bool stays_maximal(const struct vg_lv *lv, const struct opts *opts)
{
	const char *extents = opts_value(opts, "extents");
	const struct mir_snapshot *snapshot = NULL;
	struct mir *mir;
	bool is_maximal;

	if (!extents || strcasecmp(extents, "+100%ORIGIN") != 0 || opts_has(opts, "size"))
		return false;
	mir = vg_model_mir(metadata_model(lv->vg, opts), lv->origin);
	if (mir)
		snapshot = mir_snapshot_find(mir, lv->lv);
	is_maximal = snapshot && snapshot->store.len_sect >=
				 snap_full_store_sect(snapshot->chunk_sect, mir->len_sect);
	mir_free(mir);
	if (is_maximal)
		(void)printf("  Snapshot %s/%s already has its maximum size.\n", lv->vg, lv->lv);
	return is_maximal;
}

static int move_abort(const struct vg_lv *lv)
{
	(void)fprintf(stderr, "  WARNING: The move of %s/%s is aborted to make room.\n", lv->vg,
		      lv->lv);
	return act_self(lv->vg, lv->lv, &(struct opts){ .given = NULL }, "pvmove", "--abort",
			"--name");
}

/* Runs @change with the PVs that keep an unmirrored store on its array. */
static int linear_extend(const struct vg_lv *lv, const struct opts *opts,
			 int (*change)(const struct vg_lv *lv, const struct opts *opts))
{
	struct args words = store_room_arguments(lv, opts);
	struct opts placed = *opts;
	int code;

	placed.positional = (const char **)words.word;
	placed.positional_count = words.count;
	code = change(lv, &placed);
	args_free(&words);
	return code;
}

static int live_extend(const struct vg_lv *lv, const struct opts *opts)
{
	return action_run("lvextend", lv, opts, NULL);
}

static int extend(const struct vg_lv *lv, struct opts *opts, store_extend_fn *store_extend);

/* The extension of a mirrored store. */
struct store_extension {
	const struct vg_lv *lv, *store;
	struct opts apart;	/* the options that keep its legs apart */
	int confined;		/* the result of spread_confine() */
};

/* Does it lack room, and fit without its move and with the one leg that @unmirror keeps? */
static bool fits_only_unmirrored(const struct store_extension *e, const struct opts *opts,
				 struct lv_change *unmirror)
{
	return !opts_has(opts, "test") &&
	       (e->confined ? e->confined == -ENOSPC :
			      !store_room_fits(e->lv, &e->apart) && allocator_lacks_room()) &&
	       store_room_find_leg(e->store, opts, unmirror);
}

/* Only --force gives up the mirror for room, as clvmd does for a store that would overflow. */
static int mirrored_extend(const struct vg_lv *lv, const struct vg_lv *store, struct opts *opts,
			   store_extend_fn *store_extend)
{
	struct store_extension e = { .lv = lv, .store = store };
	bool is_forced = opts_has(opts, "force");
	struct lv_change unmirror;
	struct vg_lv stopped = *lv;
	int code;

	opts_without(opts, "", &e.apart);
	e.apart.plain = (struct args)ARGS_EMPTY;
	e.confined = spread_confine(store, &e.apart);
	if (!is_forced || !fits_only_unmirrored(&e, opts, &unmirror)) {
		code = e.confined ? spread_refuse(store, opts, e.confined) :
				    store_extend(store, &e.apart);
		if (code == STOCK_FAILED && !is_forced && !interrupts_seen() &&
		    fits_only_unmirrored(&e, opts, &unmirror))
			(void)fprintf(stderr, "  With --force, %s/%s gives up %s for room.\n",
				      lv->vg, lv->lv,
				      lv->is_moving ? "its move, or its mirror" : "its mirror");
	} else if (lv->is_moving) {	/* which frees its destination, too */
		stopped.is_moving = stopped.is_moving_plain = false;
		code = move_abort(lv) ?: extend(&stopped, opts, store_extend);
	} else {
		code = store_drop_legs(store, opts, unmirror) ?:
		       linear_extend(lv, opts, live_extend);
		if (code == STOCK_OK)
			policy_explain_snapshots(lv, opts);
	}
	free(e.apart.given);
	args_free(&e.apart.plain);
	return code;
}

static int extend(const struct vg_lv *lv, struct opts *opts, store_extend_fn *store_extend)
{
	struct lv_check check = { .lv = lv, .opts = opts };
	struct vg_lv store;

	if (change_is_refused(lv, opts))
		return STOCK_FAILED;
	if (opts_has_any(opts, "resizefs fs fsmode")) {
		(void)fprintf(stderr, "  Cannot extend snapshot %s/%s: only its store grows, so "
			      "leave out --resizefs and --fs.\n", lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	if (join_begin(lv, opts) || lv_check_refuses(&check, DO_EXTEND_SNAPSHOT_LIVE))
		return STOCK_FAILED;
	if (stays_maximal(lv, opts) ||
	    (opts_has(opts, "usepolicies") && !size_set_by_policy(&check.snapshot, opts)))
		return STOCK_OK;
	return store_find_mirrored(lv, opts, &store) ?
	       mirrored_extend(lv, &store, opts, store_extend) :
	       linear_extend(lv, opts, live_extend);
}

static bool grows(const char *command, const struct vg_lv *lv, const struct opts *opts)
{
	const char *size = opts_value(opts, "size") ?: opts_value(opts, "extents") ?: "+";

	if (strcmp(command, "lvresize") != 0)
		return !strcmp(command, "lvextend");
	return *size == '+' ||
	       (*size != '-' && (store_room_fits(lv, opts) || allocator_lacks_room()));
}

/* A snapshot server cannot give up a part of its store. */
static int reduce(const struct vg_lv *lv, const struct opts *opts)
{
	struct vg_lv inactive = *lv;
	struct origin origin;
	int code;

	if (lv_refuses(lv, opts, DO_REDUCE_LIVE) || origin_read(lv, opts, &origin) != STOCK_OK)
		return STOCK_FAILED;
	if (!stores_are_mirrored(lv, opts, NULL) || opts_has(opts, "test"))
		return hand_over_around(&origin.lv, opts, &(struct args){ .word = opts->argv });
	interrupts_defer();
	if (join_leave(&origin.lv, opts) != STOCK_OK)
		return STOCK_FAILED;
	inactive.is_active_here = false;
	code = lv_refuses(&inactive, opts, DO_DROP_STORE) ? STOCK_FAILED :
							    inactive_change(&inactive, opts);
	return act_self(lv->vg, lv->origin, opts, "lvchange", "-Kaey") ?: code;
}

/* LVM would accept the locking options here, so they are ignored instead of refused. */
static int extend_inactive(const struct vg_lv *lv, struct opts *opts, store_extend_fn *store_extend)
{
	opts_set(opts, "nolocking", NULL);
	opts_set(opts, "lockopt", NULL);
	return extend(lv, opts, store_extend);
}

int snapshot_resize(const char *command, const struct vg_lv *lv, struct opts *opts,
		    store_extend_fn *store_extend)
{
	const char *size = opts_value(opts, opts_has(opts, "size") ? "size" : "extents");
	struct vg_lv store, taken = *lv;
	bool is_live;
	int code;

	taken.was_plain = false;
	if (strcmp(command, "lvreduce") != 0 && !(size && *size == '-') &&
	    snapshot_merge_take_over(lv, opts))
		lv = &taken;
	if (!lv->is_snapshot || !vg_lv_is_ours(lv))
		return SNAPSHOT_PASS;
	is_live = change_is_live(lv);
	if (!is_live && strcmp(command, "lvreduce") != 0 && stays_maximal(lv, opts))
		return STOCK_OK;
	if (!is_live && strcmp(command, "lvextend") != 0 && !(size && *size == '+') &&
	    lv_refuses(lv, opts, DO_DROP_STORE))
		return STOCK_FAILED;
	/* Only an activation checks the log and the failure domains of a mirror that grows. */
	if (!is_live && !opts_has(opts, "test") && store_find_mirrored(lv, opts, &store))
		return precheck_command(command, opts) ?:
		       grows(command, lv, opts) ? extend_inactive(lv, opts, store_extend) :
						  inactive_change(lv, opts);
	if (!is_live && !inactive_is_ours(lv, opts))
		return inactive_check(lv, opts);
	if (is_live && (!strcmp(command, "lvreduce") || (size && *size == '-')))
		return reduce(lv, opts);
	code = precheck_command(command, opts);
	if (code != STOCK_OK)
		return code;
	return is_live ? extend(lv, opts, store_extend) : linear_extend(lv, opts, inactive_change);
}

static bool holds_origin(const struct vg_lvs *lvs, const struct vg_lv *snapshot)
{
	for (const struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count; lv++)
		if (!strcmp(lv->vg, snapshot->vg) && !strcmp(lv->lv, snapshot->origin))
			return true;
	return false;
}

static int live_remove(const struct vg_lv *lv, const struct opts *opts)
{
	struct cm_errmsg err;
	bool are_saved = snapshot_trims_save(lv, opts, &err);
	int code = action_run("lvremove", lv, opts, &(struct change_edit){ .without = "select" });

	if (code == STOCK_OK && !are_saved)
		(void)fprintf(stderr, "  WARNING: Space that was trimmed in %s/%s may stay "
			      "allocated: %s. Mount its file systems anew, and run fstrim.\n",
			      lv->vg, lv->origin, err.text);
	return code;
}

int snapshot_remove(const struct vg_lv *lv, const struct vg_lvs *lvs, const struct opts *opts)
{
	struct lv_check check = { .lv = lv, .opts = opts, .keeps_lock = lv->is_snapshot };
	struct vg_lv snapshot = *lv;
	struct opts one = *opts;
	int code;

	if (!vg_lv_is_origin_or_snapshot(lv))
		return SNAPSHOT_PASS;
	if (lv->is_snapshot && holds_origin(lvs, lv))
		return STOCK_OK;
	one.positional_count = 0;
	code = lv->is_snapshot ? forward_run("lvremove", lv, &one) : NOT_FORWARDED;
	if (code != NOT_FORWARDED)
		return code;
	/* LVM removes the snapshots before it asks for the lock of their origin. */
	if (!change_is_live(lv))
		return lv_check_refuses(&check, DO_CHANGE_INACTIVE) ||
		       (opts_count(opts, "force") < 2 && lv_refuses(lv, opts, DO_DROP_STORE)) ?
		       STOCK_FAILED : SNAPSHOT_PASS;
	if (!lv->is_snapshot)
		return SNAPSHOT_PASS;
	if (change_is_refused(lv, opts))
		return STOCK_FAILED;
	if (!opts_has_any(opts, "yes force") &&
	    !ask_yes("Do you really want to remove active logical volume %s/%s", lv->vg, lv->lv)) {
		(void)fprintf(stderr, "  Logical volume %s/%s not removed.\n", lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	if (snapshot_merge_await(&snapshot, opts) != STOCK_OK)
		return STOCK_FAILED;
	return live_remove(lv, &one);
}
