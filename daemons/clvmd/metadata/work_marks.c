/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_marks.c - updates the marks of one VG. Everything that can hang on a disk or another node is
 * tried without the VG lock first. The first node to get the lock does the work.
 * With force=, it marks the absent legs of all inactive mirrors. With lv=, that LV awaits its
 * activation, so a returned PV is restored early, and the result says why it was not. With alone=,
 * a core log awaits its marks.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/metadata/checkpoint_peers.h"
#include "daemons/clvmd/metadata/commit_check.h"
#include "daemons/clvmd/metadata/work_vg.h"
#include "daemons/clvmd/worker/marks.h"
#include "daemons/clvmd/worker/vg_devices.h"
#include "lib/device/pv_binding.h"
#include "lib/device/pv_mark.h"
#include "lib/edit/marks_edit.h"
#include "lib/lvm/lvm_here.h"
#include "lib/metadata/transaction.h"
#include "lib/mirror/rollback.h"
#include "lib/mirror/short_lun.h"

#define BATCH_MIN 4U	/* LVs; fewer are quicker by lvchange */

static char *planned_text;
static bool needs_check;	/* the commit check has a PV to tag or to repair */

static bool lacks_pv(const struct vgtext_pvs *pvs)
{
	for (uint32_t i = 0; i < pvs->count; i++)
		if (*pvs->pv[i].path != '/')
			return true;
	return false;
}

/* Marks that suffice may be older than those on a missing PV. The commit check renumbers them. */
static bool may_be_outdated(const struct work *w)
{
	return w->is_alone && lacks_pv(w->pvs);
}

/* A LUN that grows again may have zeros in place of its former end. */
static void losses_read(const struct mir *mir, struct rollback *rollback)
{
	uint32_t legs = short_lun_legs(mir);
	struct leg_view view;

	rollback_read(mir, rollback);
	if (!legs)
		return;
	leg_view_read(mir, &view);
	rollback->legs |= leg_view_markable(mir, &view, legs, rollback->legs | view.unreadable);
}

/* One more missed commit would leave the PV too far behind to count as torn. */
static int older_pvs_check(const struct metadata_view *view, struct cm_errmsg *err)
{
	for (uint32_t i = 0; i < view->copies.count; i++) {
		const struct metadata_copy *copy = &view->copies.copy[i];
		int r;

		if (!copy->text || copy->seqno == view->newest->seqno)
			continue;
		r = pv_mark_write(copy->path, pv_key(copy->uuid), 0);
		if (r && r != -EOPNOTSUPP) {
			cm_err_set(err, "%s has missed a commit, and rejects writes", copy->path);
			return r;
		}
	}
	return 0;
}

static int plan_from_text(const struct work *w, const char *text, bool may_hide,
			  struct stale_plan *plan, struct cm_errmsg *err)
{
	static struct running_mirrors running;
	bool may_be_old = marks_suspect_rollback(w->vg) || rollback_text_is_tagged(text);
	struct metadata_view view = { .pv_count = 0 };
	struct vgtext_pvs *committed = NULL;
	struct vgtext_survey survey;
	char *on_disk = NULL;
	uint64_t seqno;
	int r = vgtext_read(w->pvs, w->vg, w->pvs->vg_uuid, &on_disk, &seqno, err);

	if (!r)
		r = vgtext_pvs_from_text(on_disk, w->vg, &committed, err);
	if (!r)
		r = vgtext_survey(w->pvs, w->vg, w->pvs->vg_uuid, &survey, err);
	if (!r && (survey.has_older || survey.has_damage))
		r = metadata_view_open(&view, w->vg, w->pvs, err);
	checkpoint_peers_ask(&view);
	needs_check = metadata_view_rolled_back(&view, true) || view.has_former_name ||
		      view.has_damaged;
	if (!r) {
		marks_running_read(w->vg, &running);
		r = stale_plan_make(&(struct stale_input){
			.vg_name = w->vg, .text = text, .pvs = w->pvs, .committed = committed,
			.has_older_copy = survey.has_older,
			.has_torn_commit = metadata_view_has_torn_commit(&view),
			.has_rolled_back_copy = metadata_view_rolled_back(&view, false),
			.rollback = may_be_old ? losses_read : NULL, .short_legs = short_lun_legs,
			/* The hidden PV must not be the only one with the newest metadata. */
			.may_hide = may_hide && !survey.has_older,
			.is_for_activation = *w->lv,
			.owns_flags = marks_own_flags(w->pvs->vg_uuid),
			.unvouched = !lacks_pv(w->pvs) ? NULL :
				     w->force ? leg_view_absent : leg_view_unvouched,
			.running = running.mirror, .running_count = running.count }, plan, err);
	}
	if (!r && (plan->only_recommits || (*w->lv && plan->first)))
		r = older_pvs_check(&view, err);
	metadata_view_close(&view);
	vgtext_pvs_free(committed);
	free(on_disk);
	return r;
}

/* This leaves out the devices on a suspended mirror, which may be waiting for its marks. */
static int text_read(const char *vg, char **text, struct cm_errmsg *err)
{
	return vg_devices_scan(vg, &(struct vg_devices){ .options = NULL }, text, NULL, err);
}

static int plan_read(struct work *w, bool may_hide, struct stale_plan *plan, struct cm_errmsg *err)
{
	struct vgtext_pvs *pvs = NULL;
	char *text = NULL;
	int r;

	lvm_here_disks("");	/* an earlier step may have hidden a PV */
	r = text_read(w->vg, &text, err);
	if (!r)
		r = vgtext_pvs_from_text(text, w->vg, &pvs, err);
	stale_plan_free(plan);
	vgtext_pvs_free(w->pvs);
	w->pvs = pvs;
	if (!r)
		r = plan_from_text(w, text, may_hide, plan, err);
	free(planned_text);
	planned_text = text;
	return r;
}

static int text_commit(const char *vg, const char *text, struct cm_errmsg *err)
{
	const char *words = transaction_stage(vg, text, err);

	return words ? work_vg_run(&(struct work_command){ .words = words }, err) : -ENOMEM;
}

/* The last LV is left to lvchange, which also writes LVM's archive and backup. NULL: too few. */
static const struct stale_step *batch_end(const struct stale_step *step)
{
	uint32_t count = 1;

	for (; step && step->lv && step->next && step->next->lv; step = step->next)
		count++;
	return count >= BATCH_MIN ? step : NULL;
}

/* @step is the first of its plan. Returns the step with which to continue. */
static const struct stale_step *batch_run(const char *vg, const struct stale_step *step)
{
	const struct stale_step *end = batch_end(step);
	struct cm_errmsg err;
	char *edited = NULL;

	if (!end)
		return step;
	lvm_here_disks(step->devices);
	if (marks_edit(planned_text, vg, step, end, &edited, &err) || text_commit(vg, edited, &err))
		work_say("log %s: updating the record of stale legs LV by LV: %s", vg, err.text);
	else
		for (; step != end; step = step->next)
			work_say("log %s", step->message);
	free(edited);
	return step;
}

static int hidden_step_run(const char *vg, const struct stale_step *step, struct cm_errmsg *err)
{
	char *text = NULL, *edited = NULL;
	int r = work_vg_check(err) ?: text_read(vg, &text, err);

	lvm_here_disks(step->devices);
	if (!r)
		r = marks_edit(text, vg, step, step->next, &edited, err);
	if (!r)
		r = text_commit(vg, edited, err);
	free(edited);
	free(text);
	return r;
}

static int step_run(const char *vg, const struct stale_step *step, struct cm_errmsg *err)
{
	int r;

	lvm_here_disks(step->devices);
	r = step->is_hidden ? hidden_step_run(vg, step, err) :
			      work_vg_run(&(struct work_command){ .words = step->words }, err);
	if (!r && step->message)
		work_say("log %s", step->message);
	return r;
}

/* Under the VG lock. */
static int plan_run(struct work *w, bool may_hide, struct stale_plan *plan, struct cm_errmsg *err)
{
	int r = plan_read(w, may_hide, plan, err);
	const struct stale_step *step;

	if (!r && (needs_check || may_be_outdated(w))) {
		r = work_vg_check(err);
		if (!r)
			r = plan_read(w, may_hide, plan, err);
	}
	for (step = plan->first; !r && step && !batch_end(step); step = step->next)
		r = step_run(w->vg, step, err);
	if (r || !step)
		return r;
	/* The edit needs the text after those steps and after the check, which may renumber it. */
	r = work_vg_check(err);
	if (!r)
		r = plan_read(w, may_hide, plan, err);
	for (step = r ? NULL : batch_run(w->vg, plan->first); !r && step; step = step->next)
		r = step_run(w->vg, step, err);
	return r;
}

static int marks_commit(struct work *w, struct stale_plan *plan, struct cm_errmsg *err)
{
	unsigned int flags = COMMIT_ANY_NODE | (w->is_alone ? COMMIT_HERE : 0);
	int r = commit_check_try(w->vg, w->pvs, flags, err);

	if (!r && plan->lock_args)
		r = work_vg_hold(w, plan->lock_args, flags, err);
	if (r)
		return r;
	r = plan_run(w, true, plan, err);
	if (r == -EIO) {	/* the hidden PVs may have the only metadata areas */
		work_vg_recheck();
		r = plan_run(w, false, plan, err);
	}
	work_vg_unlock();
	return r;
}

static int marks_prepare(struct work *w, struct cm_errmsg *err)
{
	struct stale_plan plan = { .mem = NULL };
	int r = plan_read(w, true, &plan, err);
	bool is_gone = r == -ENOENT;

	if (!r && (plan.first || ((needs_check || may_be_outdated(w)) && plan.lock_args)))
		r = marks_commit(w, &plan, err);
	if (r && !is_gone)
		work_say(MARKS_LINE_RETRY "%s", err->text);
	else if (plan.obstacle)
		work_say(MARKS_LINE_OBSTACLE "%s", plan.obstacle);
	else if (!plan.leaves_marks)
		work_say(MARKS_LINE_CLEAN);
	if (!r && plan.obstacle) {
		cm_err_set(err, "%s", plan.obstacle);
		r = -EBUSY;
	}
	stale_plan_free(&plan);
	return *w->lv ? r : 0;
}

const struct work_ops work_marks_ops = { .verb = "marks", .prepare = marks_prepare };
