/* SPDX-License-Identifier: GPL-2.0-only */
/* leg_change.c - which changes the leg states allow; see leg_view.h. */
#include <errno.h>

#include "lib/mirror/leg_view.h"

void leg_change_of_edit(const struct mir *mir, const struct mir *next, struct leg_change *change)
{
	const struct mir_sub *kept = next->is_plain ? &next->self : next->leg;
	struct mir_legs legs;

	mir_legs_get(mir, &legs);
	for_each_leg(nr, legs.set.images)
		if (!mir_sub_is_among(&mir->leg[nr], kept, next->is_plain ? 1 : next->leg_count))
			change->dropped |= leg_bit(nr);
	for_each_leg(nr, legs.set.logs)
		if (!mir_sub_is_among(&mir->log_copy[legs.copy[nr]], next->log_copy,
				      next->log_count))
			change->dropped_logs |= leg_bit(nr);
}

uint32_t leg_subs(const struct mir *mir, uint32_t legs)
{
	uint32_t subs = legs & (leg_bit(mir->leg_count) - 1);
	struct mir_legs all;

	mir_legs_get(mir, &all);
	for_each_leg(nr, legs & all.set.logs)
		subs |= 1u << (mir->leg_count + all.copy[nr]);
	return subs;
}

uint32_t leg_subs_missing(const struct mir *mir)
{
	uint32_t subs = 0;

	for (uint32_t i = 0; i < mir_sub_count(mir); i++)
		if (!mir_sub_is_complete(mir_sub_at(mir, i)))
			subs |= 1u << i;
	return subs;
}

uint32_t leg_subs_unusable(const struct mir *mir, const struct leg_view *view)
{
	uint32_t live = view->states.gen ? view->states.live & ~view->unreadable : 0;
	uint32_t subs = leg_subs_missing(mir), working = leg_subs(mir, live);

	for (uint32_t i = 0; i < mir_sub_count(mir); i++)
		if ((working & 1u << i) && mir_sub_is_visible(mir_sub_at(mir, i)))
			subs &= ~(1u << i);
	return subs;
}

void leg_change_of_subs(const struct mir *mir, uint32_t subs, struct leg_change *change)
{
	struct mir_legs legs;

	mir_legs_get(mir, &legs);
	change->dropped |= subs & legs.set.images;
	for_each_leg(nr, legs.set.logs)
		if (subs & 1u << (mir->leg_count + legs.copy[nr]))
			change->dropped_logs |= leg_bit(nr);
}

void leg_change_of_repair(const struct mir *mir, struct leg_change *change)
{
	change->is_repair = true;
	leg_change_of_subs(mir, leg_subs_missing(mir), change);
}

struct check {
	const struct mir *mir;
	const struct leg_view *view;
	struct cm_errmsg *err;
};

/* Because of the state of the first of @legs. */
static int refuse(const struct check *check, uint32_t legs, const char *consequence)
{
	const struct leg_states *states = &check->view->states;
	uint32_t nr = leg_next(legs, 0);
	const char *action = "restore its disk, or remove it with lvconvert --repair";

	if (states->live & leg_bit(nr))
		action = "wait until the mirror is in sync";
	else if (states->diverged & leg_bit(nr))
		action = "give up its data with cmirrorctl leg online --overwrite first";
	else if (states->offline & leg_bit(nr))
		action = "bring it online with cmirrorctl first";
	cm_err_set(check->err, "%s/%s is not in sync (%s), and %s: %s", check->mir->vg_name,
		   mir_legs_sub(check->mir, &check->view->legs, nr)->lv_name,
		   leg_condition_name(leg_condition(states, nr)), consequence, action);
	return -EUCLEAN;
}

static int records_check(const struct check *check)
{
	const struct leg_view *view = check->view;
	const struct mir *mir = check->mir;

	if (view->is_diverged)
		cm_err_set(check->err, "the legs of %s/%s were written separately: activate it in "
			   "shared mode to choose one", mir->vg_name, mir->lv_name);
	else if (view->unconfirmed)
		cm_err_set(check->err, "%s/%s is not readable here and not recorded as failed, so "
			   "the other legs may be stale: restore its disk, or retry once the "
			   "mirror runs without it", mir->vg_name,
			   mir_legs_sub(mir, &view->legs, leg_next(view->unconfirmed, 0))->lv_name);
	else
		return 0;
	return -EUCLEAN;
}

/* The result is a mirror. With a new log, it trusts its first leg and writes to all legs. */
static int remainder_check(const struct check *check, const struct leg_change *change)
{
	const struct leg_states *states = &check->view->states;
	const struct leg_set *set = &check->view->legs.set;
	uint32_t images = set->images & ~change->dropped, logs = set->logs & ~change->dropped_logs;
	bool needs_all = change->needs_all || (set->logs && !logs);
	uint32_t first = leg_bit(leg_next(images, 0)), down = (images | logs) & ~states->live;

	if (logs && !(logs & states->live & ~states->joining))
		return refuse(check, logs, "no other log copy would remain");
	if ((change->needs_first || needs_all) && !(first & states->current))
		return refuse(check, first, "as the first leg it would replace the current data");
	if (change->is_repair)	/* writers may be waiting for it */
		down &= states->offline;
	if (needs_all && down)
		return refuse(check, down, "this change needs every leg");
	return 0;
}

int leg_change_check(const struct mir *mir, const struct leg_view *view,
		     const struct leg_change *change, struct cm_errmsg *err)
{
	const struct check check = { mir, view, err };
	const struct leg_states *states = &view->states;
	uint32_t kept = view->legs.set.images & ~change->dropped;
	uint32_t leaving = change->dropped | change->dropped_logs;
	int r;

	if (!leaving && !change->needs_first && !change->needs_all && !change->needs_records)
		return 0;
	r = records_check(&check);
	if (r || !states->gen)
		return r;
	if (!kept) {
		cm_err_set(err, "LVM treats every leg of %s/%s as missing: if a PV is visible, run "
			   "vgextend --restoremissing for it", mir->vg_name, mir->lv_name);
		return -EUCLEAN;
	}
	if (!(kept & states->current)) {
		cm_err_set(err, "%s/%s is not in sync yet, and this would leave only stale legs: "
			   "keep or restore a current leg until the others are rebuilt",
			   mir->vg_name, mir->lv_name);
		return -EUCLEAN;
	}
	if (change->is_split && (change->dropped & ~states->current))
		return refuse(&check, change->dropped & ~states->current,
			      "the new LV would have stale data");
	if (change->is_replace && (change->dropped & states->current & ~view->unreadable) &&
	    states->returned && (kept & ~states->current))
		return refuse(&check, kept & ~states->current, "the old leg is still needed");
	/* Such a leg could grow onto the PV of a copy, and would then share its state. */
	if (change->needs_records && leg_view_down(view) && mir->log_count > 1 &&
	    (kept & ~view->legs.set.logs))
		return refuse(&check, leg_view_down(view), "not every leg has a log copy");
	/* Those that only a forced start has set aside, and that are still gone, are lost. */
	leaving &= ~(states->diverged & ~view->legs.set.logs & leg_subs_missing(mir));
	if (change->is_repair && !change->is_replace && (leaving & states->offline))
		return refuse(&check, leaving & states->offline, "a repair does not remove it");
	return legs_are_several(kept) ? remainder_check(&check, change) : 0;
}
