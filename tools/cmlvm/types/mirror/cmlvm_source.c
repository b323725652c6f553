/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_source.h"

#include <errno.h>
#include <stdio.h>

#include "lib/daemon/scrub_store.h"
#include "lib/edit/mir_edit.h"
#include "lib/mirror/leg_source.h"
#include "lib/mirror/stale_mark.h"
#include "lib/mirror/sub_read.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_in_use.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"

struct order {
	const struct vg_lv *lv;
	const struct opts *opts;
	struct mirror_states states;
	uint32_t first;		/* mask of the legs that go first */
	struct cm_errmsg err;
};

static int refuse(const struct order *o, const char *reason)
{
	(void)fprintf(stderr, "  Cannot choose the source leg of %s/%s: %s.\n", o->lv->vg,
		      o->lv->lv, reason);
	return STOCK_FAILED;
}

/* A damaged log, or one that was written under another VG UUID, prevents the activation. */
static bool has_foreign_log(const struct mirror_states *states)
{
	uint8_t block[DISK_PAGE_BYTES] __attribute__((aligned(DISK_PAGE_BYTES)));
	const struct mir_legs *legs = &states->view.legs;
	uint32_t stale = legs->set.images & ~leg_source_candidates(states->mir, &states->view);
	struct disk_classic header;

	for_each_leg(nr, legs->set.logs & ~stale & ~leg_view_down(&states->view)) {
		if (sub_read(&states->mir->log_copy[legs->copy[nr]], 0, block, sizeof(block)))
			continue;
		disk_classic_decode(block, states->mir->log_uuid, &header);
		if (header.kind == DISK_CLASSIC_FOREIGN)
			return true;
	}
	return false;
}

/* A marked first leg without records counts as diverged, but such a log allows no forced start. */
static int first_check(struct order *o)
{
	struct leg_view view = o->states.view;

	if ((stale_legs_marked(o->states.mir) & leg_bit(0)) && has_foreign_log(&o->states))
		view.is_diverged = false;
	return leg_source_check(o->states.mir, &view, o->first, &o->err);
}

/* ---- the new order ---- */

static int commit_online(const struct order *o)
{
	ARGS_AUTO names = {};
	int r;

	for_each_leg(nr, o->first)
		args_add(&names, o->states.mir->leg[nr].lv_name);
	r = edit_commit(o->lv, o->opts, (struct lv_change){ .source = args_tabbed(&names) });
	return r ? STOCK_FAILED : STOCK_OK;
}

static int offline_edit(const void *ctx, const char *text, char **edited, struct cm_errmsg *err)
{
	const struct order *o = ctx;
	MIR_AUTO *now = NULL;
	int r = mir_from_text(text, o->lv->vg, o->lv->lv, &now, err);

	if (!r && mir_legs_hash(now) != mir_legs_hash(o->states.mir)) {
		cm_err_set(err, "the legs of %s changed during the command; try again", o->lv->lv);
		return -ESTALE;
	}
	return r ? r : mir_edit_legs_first(text, o->lv->vg, o->lv->lv, o->first, edited, err);
}

static int commit_offline(struct order *o, bool keeps_lock)
{
	if (in_use_check(o->lv, o->opts, keeps_lock))
		return refuse(o, "it is active on another node; run the command there");
	return metadata_edit(o->lv->vg, o->opts, offline_edit, o);
}

/* ---- a leg that the administrator names ---- */

static int named_commit(struct order *o, const char *pv)
{
	const struct mir *mir = o->states.mir;
	int nr = leg_source_find(mir, pv, &o->err);

	o->first = nr < 0 ? 0 : leg_bit((uint32_t)nr);
	if (nr < 0 || first_check(o))
		return refuse(o, o->err.text);
	if (!nr)
		return STOCK_OK;
	if (lv_refuses(o->lv, o->opts, DO_REORDER))
		return STOCK_FAILED;
	/* With a core log, the activation itself would copy the old first leg. */
	if (!change_is_live(o->lv) && (!mir->has_log || has_foreign_log(&o->states)))
		return commit_offline(o, true);
	return commit_online(o);
}

int source_name(const struct vg_lv *lv, const struct opts *opts, const char *pv)
{
	struct order o = { .lv = lv, .opts = opts };
	int code = states_read_any(lv, opts, &o.states);

	if (code != STOCK_OK)
		return code;
	if (!o.states.mir || o.states.mir->is_plain || lv->lock != VG_LOCK_DLM)
		code = refuse(&o, "it is not a mirror in a shared VG");
	else
		code = named_commit(&o, pv);
	mir_free(o.states.mir);
	return code;
}

/* ---- legs that leave ---- */

static bool is_disputed(const struct vg_lv *lv, const struct opts *opts, uint32_t leg_count)
{
	struct scrub_record scrub = scrub_store_read(lv->dm_uuid);

	/* If a leg was removed since, the administrator has chosen. */
	return scrub_differs(&scrub) && leg_count >= scrub.state.legs_id >> 32 &&
	       !opts_has(opts, "force");
}

static int staying_check(const struct vg_lv *lv, const struct opts *opts, uint32_t leg_count,
			 uint32_t leaving)
{
	if (!legs_are_several((leg_bit(leg_count) - 1) & ~leaving) ||
	    !is_disputed(lv, opts, leg_count))
		return STOCK_OK;
	(void)fprintf(stderr, "  Cannot replace a leg of %s/%s: its last scrub found differences, "
		      "and the legs that stay may differ too. First run cmirrorctl scrub start "
		      "--repair %s/%s.\n", lv->vg, lv->lv, lv->vg, lv->lv);
	return STOCK_FAILED;
}

static int staying_commit(struct order *o, uint32_t leaving)
{
	struct scrub_record scrub = scrub_store_read(o->lv->dm_uuid);
	const struct leg_view *view = &o->states.view;
	uint64_t done, all;
	bool is_synced = vg_lv_sync(o->lv, &done, &all) && done == all;

	o->first = leg_source_staying(leg_source_candidates(o->states.mir, view), leaving);
	/* Without a record, the lost sub-LVs must be removed before any other change. */
	if (!o->first || leg_view_lacks_log(view) ||
	    (!view->states.gen && leg_subs_missing(o->states.mir)))
		return STOCK_OK;
	/* Another order would reverse the direction of that repair. */
	if (!leg_view_down(view) &&
	    (scrub_pending(&scrub) == SCRUB_REPAIR ||
	     (!is_synced && (scrub_differs(&scrub) || scrub.state.last.repaired_sect))))
		return refuse(o, "a repair or resync is in progress; wait for its end");
	if (!view->states.gen && !is_synced)	/* only the first leg is current */
		return STOCK_OK;
	states_fail_unreadable(&o->states);
	return commit_online(o);
}

int source_avoid(const struct vg_lv *lv, const struct opts *opts, const struct mir *mir,
		 uint32_t leaving)
{
	struct order o = { .lv = lv, .opts = opts };
	int code;

	if (leaving && staying_check(lv, opts, mir_real_leg_count(mir), leaving) != STOCK_OK)
		return STOCK_FAILED;
	if (opts_has(opts, "test") || !leg_source_staying(leg_bit(mir->leg_count) - 1, leaving))
		return STOCK_OK;
	code = states_read_any(lv, opts, &o.states);
	if (code != STOCK_OK)
		return code;
	if (!o.states.mir || mir_legs_hash(o.states.mir) != mir_legs_hash(mir))
		code = refuse(&o, "its legs changed during the command; try again");
	else
		code = staying_commit(&o, leaving);
	mir_free(o.states.mir);
	return code;
}

/* ---- full copies ---- */

/* No activation can rebuild the stale legs of this mirror, so the new log has to. */
static int current_commit(struct order *o)
{
	const struct mir *mir = o->states.mir;

	o->first = leg_source_candidates(mir, &o->states.view);
	if (!o->first)
		return refuse(o, "every leg is stale or missing");
	/* A leg in its first copy has no mark. */
	if (!(o->first & leg_bit(0)) && legs_are_several(o->first) && !o->states.view.states.gen)
		return refuse(o, "its first leg is stale; run cmirrorctl resync start --from PV");
	if (first_check(o))
		return refuse(o, o->err.text);
	/* clvmd needs the LV lock next, and the unusable log keeps the mirror inactive. */
	return o->first & leg_bit(0) ? STOCK_OK : commit_offline(o, false);
}

int source_prepare_reset(const struct vg_lv *lv, const struct opts *opts)
{
	struct order o = { .lv = lv, .opts = opts };
	struct lv_check check = { .lv = lv, .opts = opts, .states = &o.states };
	int code = states_read(lv, opts, &o.states);

	if (code != STOCK_OK)
		return code;
	if (o.states.mir && (lv->is_half_made || has_foreign_log(&o.states)) && !change_is_live(lv))
		code = current_commit(&o);
	else if (lv_check_refuses(&check, DO_RESET_LOG))
		code = STOCK_FAILED;
	mir_free(o.states.mir);
	return code;
}

int source_check_undisputed(const struct vg_lv *lv, const struct opts *opts, uint32_t leg_count)
{
	if (!is_disputed(lv, opts, leg_count))
		return STOCK_OK;
	(void)fprintf(stderr, "  Cannot add or move a leg of %s/%s: its last scrub found "
		      "differences, and the copy could spread the damage. Use lvconvert --replace "
		      "BAD_PV, or first run cmirrorctl scrub start --repair --from GOOD_PV "
		      "%s/%s. If you have repaired it, scrub it again.\n",
		      lv->vg, lv->lv, lv->vg, lv->lv);
	return STOCK_FAILED;
}
