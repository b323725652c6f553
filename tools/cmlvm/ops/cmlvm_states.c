/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_states.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>

#include "lib/daemon/legs_ctl.h"
#include "lib/daemon/witness.h"
#include "lib/format/legs_rules.h"
#include "lib/mirror/stale_mark.h"
#include "tools/cmlvm/cli/cmlvm_commit_check.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"

#define FAIL_WAIT_STEPS 200u /* 100 ms apart */

/* Without the log, this node's witness file and the tags are all that is left. */
static void view_estimate(const struct mir *mir, struct leg_view *view)
{
	uint32_t stale = stale_legs_marked(mir) & view->legs.set.images;
	struct leg_record witness;
	struct cm_errmsg ignored;

	if (!witness_read(WITNESS_DIRS, mir->log_uuid, &witness, &ignored))
		leg_view_assume(view, &witness);
	if (stale && !view->states.gen)
		view->states.gen = 1;
	view->states.current &= ~stale;
	view->states.returned |= stale;
}

/* A start would fail a marked leg. Only the marks of a running mirror lag behind its record. */
static void marks_apply(const struct vg_lv *lv, const struct mir *mir, struct leg_view *view)
{
	uint32_t marked = stale_legs_marked(mir) & view->states.current & view->legs.set.images;

	if (!marked || !view->states.gen || lv->is_active_here || change_is_live(lv) ||
	    !legs_can_lose(&view->legs.set, &view->states, marked))
		return;
	view->states.current &= ~marked;
	view->states.returned |= marked;
}

int states_read_any(const struct vg_lv *lv, const struct opts *opts, struct mirror_states *states)
{
	struct cm_errmsg err;
	const struct vg_model *model;
	int r;

	*states = (struct mirror_states){ 0 };
	if (!lv->is_active_here)
		commit_check_rollback(lv->vg, opts);
	model = metadata_model(lv->vg, opts);
	if (!model)
		return STOCK_FAILED;
	r = mir_any_from_tree(model->tree, lv->vg, lv->lv, &states->mir, &err);
	if (r && r != -ENOTSUP) {
		(void)fprintf(stderr, "  %s\n", err.text);
		return STOCK_FAILED;
	}
	if (!states->mir)
		return STOCK_OK;
	leg_view_read(states->mir, &states->view);
	if (leg_view_lacks_log(&states->view))
		view_estimate(states->mir, &states->view);
	marks_apply(lv, states->mir, &states->view);
	return STOCK_OK;
}

/* Stock LVM has finished the first copy and then removed its source. It updates no record. */
static bool is_outdated(const struct leg_view *view)
{
	return !view->is_diverged && !view->unconfirmed && !view->is_restored &&
	       !leg_view_down(view) &&
	       !((view->states.current | view->states.returned) & view->legs.set.images);
}

bool states_allow_stock(const struct mirror_states *states, struct cm_errmsg *err)
{
	const struct leg_change change = { .needs_all = true };

	return !states->mir || is_outdated(&states->view) ||
	       !leg_change_check(states->mir, &states->view, &change, err);
}

/* LVM also treats a visible PV as missing while it is flagged. */
static bool has_visible_leg(const struct mir *mir)
{
	for (uint32_t nr = 0; nr < mir->leg_count; nr++)
		if (mir_sub_is_visible(&mir->leg[nr]))
			return true;
	return false;
}

bool states_allow_stock_repair(const struct mirror_states *states)
{
	struct leg_change change = { 0 };
	struct cm_errmsg ignored;

	if (!states->mir)
		return true;
	leg_change_of_repair(states->mir, &change);
	if (!has_visible_leg(states->mir))
		return true;
	if ((change.dropped & leg_bit(0)) && leg_view_needs_first(states->mir, &states->view))
		return false;
	return !leg_change_check(states->mir, &states->view, &change, &ignored);
}

/* If this does not succeed, clvmd refuses to remove them. */
void states_fail_unreadable(const struct mirror_states *states)
{
	const struct leg_view *view = &states->view;
	uint32_t legs = view->unconfirmed;
	struct legs_report report;
	struct cm_errmsg ignored;

	if (!legs || !(view->states.current & view->legs.set.images & ~legs) ||
	    legs_ctl_failed(CMIRRORD_SOCKET, states->mir->log_uuid, legs, &ignored))
		return;
	for (uint32_t i = 0; i < FAIL_WAIT_STEPS; i++) {
		if (legs_ctl_status(CMIRRORD_SOCKET, states->mir->log_uuid, &report, &ignored) ||
		    !(legs_written(&report.status.states) & legs))
			return;
		(void)poll(NULL, 0, 100);
	}
}
