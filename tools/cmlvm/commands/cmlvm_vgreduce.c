/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_commands.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/locking/pv_hold.h"
#include "lib/mirror/vg_policy.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_act.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_run.h"
#include "tools/cmlvm/ops/cmlvm_states.h"
#include "tools/cmlvm/ops/cmlvm_store.h"
#include "tools/cmlvm/ops/lv_check.h"

/* Without --force stock lvm changes no LV. */
static bool is_stock(const struct opts *opts)
{
	return !opts_has(opts, "removemissing") || !opts_has(opts, "force") ||
	       opts->positional_count != 1;
}

/* Stock LVM would neither reload a live mirror nor notice that it keeps a stale leg. */
static int repair_need_find(const struct vg_lv *lv, const struct opts *opts, bool *is_needed)
{
	struct mirror_states states;
	bool is_live = change_is_live(lv);
	int code = states_read(lv, opts, &states);

	if (is_live)
		*is_needed = states.mir && leg_subs_missing(states.mir);
	else
		*is_needed = !lv->is_active_here && !states_allow_stock_repair(&states);
	if (!is_live && states.mir && leg_subs_missing(states.mir) &&
	    lv_refuses(lv, opts, DO_UNMIRROR_PLAIN))
		code = STOCK_FAILED;
	/* A repair keeps such a leg, and stock LVM would then remove it. */
	if (*is_needed &&
	    leg_subs_missing(states.mir) != leg_subs_unusable(states.mir, &states.view)) {
		fprintf(stderr, "  A leg of %s/%s is working again, but its PV is still marked as "
			"missing: wait until all mirrors are in sync.\n", lv->vg, lv->lv);
		code = STOCK_FAILED;
	}
	mir_free(states.mir);
	return code;
}

static int lost_parts_remove(const struct vg_lv *lv, const struct opts *opts)
{
	bool is_needed = false;
	int code = lv->is_mirror ? repair_need_find(lv, opts, &is_needed) : STOCK_OK;

	if (code != STOCK_OK || !is_needed)
		return code;
	/* With --force it replaces nothing. */
	return act_self(lv->vg, lv->lv, opts, "lvconvert", "--repair", "--force");
}

static bool has_complete_leg(const struct mir *mir)
{
	for (uint32_t i = 0; i < mir->leg_count; i++)
		if (mir_sub_is_complete(&mir->leg[i]))
			return true;
	return mir->is_plain && mir_sub_is_complete(&mir->self);
}

static bool is_lost(const struct mir_snapshot *snapshot)
{
	return snapshot->mirror ? !has_complete_leg(snapshot->mirror) :
				  !mir_sub_is_complete(&snapshot->store);
}

/* To LVM, a lost snapshot makes its origin partial, and it would remove that too. */
static int lost_snapshots_remove(const struct vg_lv *lv, const struct opts *opts)
{
	struct mirror_states states = { 0 };
	int code = lv->is_cow_origin ? states_read_any(lv, opts, &states) : STOCK_OK;
	const struct mir *mir = states.mir;

	for (uint32_t i = 0; mir && code == STOCK_OK && i < mir->snapshot_count; i++)
		if (!opts_has(opts, "mirrorsonly") && has_complete_leg(mir) &&
		    is_lost(&mir->snapshot[i]))
			code = act_self(lv->vg, mir->snapshot[i].store.lv_name, opts, "lvremove",
					"--force");
	for (uint32_t i = 0; mir && code == STOCK_OK && i < mir->snapshot_count; i++) {
		const struct mir *store = mir->snapshot[i].mirror;

		if (store && has_complete_leg(store) && leg_subs_missing(store))
			code = act_self(lv->vg, store->lv_name, opts, "lvconvert", "--repair",
					"--force");
	}
	mir_free(states.mir);
	return code;
}

/* The lock proxy would refuse the last step, after the repairs. */
static int holds_check(const char *vg, const struct opts *opts)
{
	const struct vg_model *model = metadata_model_quietly(vg, opts);
	struct cm_errmsg err;

	if (!model || !strstr(model->tags, POLICY_TAG_DEADLINE))
		return STOCK_OK;
	for_each_pv(pv, model) {
		if (pv_hold_check(vg, pv->uuid, &err) != -EBUSY)
			continue;
		fprintf(stderr, "  Cannot reduce %s: %s.\n", vg, err.text);
		return STOCK_FAILED;
	}
	return STOCK_OK;
}

static int reduce(const struct vg_lvs *lvs, const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	int code = lvs->count ? holds_check(lvs->lv->vg, opts) : STOCK_OK;

	interrupts_defer();
	for (const struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count && !code; lv++) {
		struct vg_lv mirror = *lv;	/* a refusal comes before any change */

		if (store_find_mirrored(lv, opts, &mirror) || (lv->is_mirror && vg_lv_is_ours(lv)))
			code = repair_need_find(&mirror, opts, &(bool){ false });
	}
	for (const struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count && !code; lv++) {
		if (interrupts_seen())
			break;
		code = lost_snapshots_remove(lv, opts);
		if (code == STOCK_OK && vg_lv_is_ours(lv))
			code = lost_parts_remove(lv, opts);
	}
	if (code != STOCK_OK)
		return code;
	if (interrupts_seen()) {
		fprintf(stderr, "  Interrupted: %s is not reduced.\n", opts->positional[0]);
		return STOCK_FAILED;
	}
	args_add(&words, "vgreduce");
	opts_emit_without(opts, "", &words);
	args_add(&words, opts->positional[0]);
	code = stock_spawn(&words);
	args_free(&words);
	return code;
}

int cmd_vgreduce(struct opts *opts)
{
	static const struct run_command command = {
		.takes_vgs = true, .is_stock = is_stock, .run = reduce,
	};

	return run_command(&command, opts);
}
