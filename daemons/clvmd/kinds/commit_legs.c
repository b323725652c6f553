/* SPDX-License-Identifier: GPL-2.0-only */
/* commit_legs.c - see commit_legs.h. */
#include "daemons/clvmd/kinds/commit_legs.h"

#include <errno.h>
#include <string.h>

#include "daemons/clvmd/kinds/commit_repair.h"
#include "daemons/clvmd/metadata/work_vg.h"
#include "lib/daemon/witness.h"
#include "lib/mirror/leg_source.h"
#include "lib/mirror/mir_legs.h"
#include "lib/mirror/stale_mark.h"

static void view_read(struct leg_view *view, const struct mir *mir)
{
	struct leg_record witness;

	leg_view_read(mir, view);
	/* cmirrord has no states of a core log once it is suspended. */
	if ((leg_view_lacks_log(view) || !mir->has_log) &&
	    !witness_file_read(CM_RUN_DIR, mir->log_uuid, &witness))
		leg_view_assume(view, &witness);
}

static bool is_set(const char *arg)
{
	return arg && *arg;
}

static struct leg_change change_of_request(const struct work *w)
{
	struct leg_change change = { .is_split = is_set(w->change.split),
				     .is_repair = w->change.is_repair,
				     .is_replace = w->change.is_replace };

	if (w->change.is_repair) {
		leg_change_of_subs(w->mir, commit_repair_subs(w), &change);
		return change;
	}
	change.needs_first = w->change.op == CHANGE_CONVERT;
	change.needs_records = lv_change_resizes(&w->change);
	change.needs_all = w->change.has_new_legs || w->change.region_sect ||
			   strstr(w->words, "\t--corelog") ||
			   strstr(w->words, "\t--mirrorlog");
	return change;
}

void commit_legs_open(struct commit_legs *legs, const struct work *w, const struct mir_live *live)
{
	view_read(&legs->view, w->mir);
	legs->has_states = legs->view.states.gen || legs->view.is_diverged ||
			   (live && !w->mir->is_plain);
	legs->change = change_of_request(w);
}

bool commit_legs_drops_stale(const struct commit_legs *legs, const struct work *w)
{
	uint32_t stale = leg_view_down(&legs->view) | legs->view.states.returned;

	if (!legs->has_states || !stale || legs->change.is_split || w->change.region_sect)
		return false;
	return is_set(w->change.leave) || legs->change.needs_first;
}

/* LVM's flag on a PV outlasts the return of its leg. */
static int returned_check(const struct commit_legs *legs, const struct work *w,
			  struct cm_errmsg *err)
{
	const struct leg_change *change = &legs->change;
	const struct leg_view *view = &legs->view;
	uint32_t working = (change->dropped | change->dropped_logs) & view->states.live;

	if (!w->change.drops_failed)
		working &= view->states.returned & ~view->unreadable;
	if (!change->is_repair || !working || change->dropped_logs == view->legs.set.logs)
		return 0;
	cm_err_set(err, "%s/%s is working again, and a repair would remove it: wait until the "
		   "mirror is in sync", w->vg,
		   mir_legs_sub(w->mir, &view->legs, leg_next(working, 0))->lv_name);
	return -EAGAIN;
}

static int source_check(const struct commit_legs *legs, const struct work *w, struct cm_errmsg *err)
{
	uint32_t source = leg_source_parse(w->mir, w->change.source);

	if (source)
		return leg_source_check(w->mir, &legs->view, source, err);
	cm_err_set(err, "the legs of %s/%s changed during the command: try again", w->vg, w->lv);
	return -EAGAIN;
}

static int states_check(const struct commit_legs *legs, const struct work *w, struct cm_errmsg *err)
{
	int r = leg_change_check(w->mir, &legs->view, &legs->change, err);

	if (r || legs->view.states.gen || !(legs->change.dropped | legs->change.dropped_logs))
		return r ? r : returned_check(legs, w, err);
	cm_err_set(err, "the leg states of %s/%s cannot be read here: use another node", w->vg,
		   w->lv);
	return -EUCLEAN;
}

/* A core log starts from its first unmarked leg, and the marks of a disk log lag behind. */
static int marks_check(const struct commit_legs *legs, const struct work *w, const struct mir *next,
		       struct cm_errmsg *err)
{
	uint32_t first = leg_next(mir_real_legs(next) & ~stale_legs_marked(next), 0);

	if (!mir_has_core_log(next) || !legs->view.states.gen)
		return 0;
	for_each_leg(nr, first < LEGS_MAX ? legs->view.states.current & mir_real_legs(w->mir) : 0)
		if (mir_sub_is_among(&w->mir->leg[nr], &next->leg[first], 1))
			return 0;
	cm_err_set(err, "%s/%s would start from a leg that is not current: wait until the mirror "
		   "is in sync and has no stale marks", w->vg, w->lv);
	return -EAGAIN;
}

int commit_legs_check(struct commit_legs *legs, const struct work *w, const struct mir *next,
		      struct cm_errmsg *err)
{
	if (is_set(w->change.source))
		return source_check(legs, w, err);
	if (!legs->has_states)
		return 0;
	if (next) {
		leg_change_of_edit(w->mir, next, &legs->change);
		legs->change.needs_all |= next->has_log &&
					  strcmp(next->log_uuid, w->mir->log_uuid) != 0;
	}
	if (w->is_test)	/* only the real command has these legs failed beforehand */
		legs->view.unconfirmed &= ~legs->change.dropped_logs;
	return states_check(legs, w, err) ?: next ? marks_check(legs, w, next, err) : 0;
}

int commit_legs_confirm(struct commit_legs *legs, const struct work *w, struct cm_errmsg *err)
{
	if (!legs->has_states)
		return 0;
	view_read(&legs->view, w->mir);
	return states_check(legs, w, err);
}

uint32_t commit_legs_copies(const struct commit_legs *legs, const struct mir *mir)
{
	const struct mir_legs *all = &legs->view.legs;
	uint32_t copies = 0;

	for (uint32_t i = 0; i < mir->log_count; i++)
		if (mir_sub_is_complete(&mir->log_copy[i]))
			copies |= leg_bit(i);
	for_each_leg(nr, legs->has_states ? all->set.logs : 0) {
		copies |= leg_bit(all->copy[nr]);
		if ((leg_view_down(&legs->view) | legs->view.unreadable) & leg_bit(nr))
			copies &= ~leg_bit(all->copy[nr]);
	}
	return copies;
}
