/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/rescue.h"

#include <errno.h>
#include <string.h>

#include "lib/metadata/checkpoint.h"
#include "lib/metadata/pv_match.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/rollback.h"
#include "lib/mirror/short_lun.h"
#include "lib/mirror/stale_mark.h"
#include "lib/mirror/store_read.h"
#include "lib/mirror/sub_read.h"

struct survey {
	const struct vg_model *model;
	const struct metadata_copies *copies;
	const char *from;
	struct rescue_lv **end;
	const struct metadata_copy *newest;	/* NULL if the metadata has forked */
	struct checkpoint checkpoint;
};

/* What speaks against a copy. The later the worse. */
enum flaw {
	FLAW_NONE, FLAW_UNCONFIRMED, FLAW_LAGS, FLAW_UNSYNCED, FLAW_SHORT, FLAW_RESTORED, FLAW_STALE
};

static const struct {
	enum rescue_state state;
	const char *why;
} flaws[] = {
	[FLAW_NONE] = { RESCUE_CURRENT, "" },
	[FLAW_UNCONFIRMED] = { RESCUE_UNKNOWN, "current, unless a missing disk ran on alone" },
	[FLAW_LAGS] = { RESCUE_UNKNOWN, "a disk has old metadata, and may have been restored" },
	[FLAW_UNSYNCED] = { RESCUE_UNKNOWN, "nothing shows that this leg was in sync" },
	[FLAW_SHORT] = { RESCUE_UNKNOWN, "a disk is too short; grow or rescan it" },
	[FLAW_RESTORED] = { RESCUE_STALE, "a disk was restored to an earlier state" },
	[FLAW_STALE] = { RESCUE_STALE, "this leg had failed, was restored, or was being copied" },
};

static void degrade(struct rescue_lv *lv, enum rescue_state state, const char *why)
{
	if (state <= lv->state)
		return;
	lv->state = state;
	lv->why = why;
	if (state == RESCUE_LOST)
		lv->copy = NULL;
}

static void flaw_note(struct rescue_lv *lv, enum flaw flaw)
{
	degrade(lv, flaws[flaw].state, flaws[flaw].why);
}

/* No clvmd has tagged a PV that was restored after the cluster had stopped. */
static enum flaw pvs_flaw(const struct survey *s, const struct mir_sub *sub)
{
	enum flaw flaw = FLAW_NONE;
	struct cm_errmsg ignored;

	for (uint32_t i = 0; s->newest && i < s->copies->count; i++) {
		const struct metadata_copy *copy = &s->copies->copy[i];

		if (!copy->text || copy->seqno >= s->newest->seqno ||
		    !mir_sub_uses_pv(sub, copy->uuid))
			continue;
		if (checkpoint_shows_rollback(s->checkpoint, s->newest, copy))
			return FLAW_RESTORED;
		flaw = FLAW_LAGS;
	}
	return short_lun_area(sub, &ignored) ? FLAW_SHORT : flaw;
}

static void extents_judge(const struct survey *s, struct rescue_lv *lv, const struct mir_sub *sub)
{
	lv->copy = sub;
	flaw_note(lv, pvs_flaw(s, sub));
	if (!mir_sub_is_complete(sub))
		degrade(lv, RESCUE_LOST, "a disk is missing");
}

static bool is_present(const struct mir_seg *seg)
{
	for (uint32_t i = 0; i < seg->area_count; i++)
		if (*seg->area[i].pv_device != '/')
			return false;
	return true;
}

/* The leg that has the most data left. A stale one counts only if no other has any. */
static const struct mir_sub *remnant_of(const struct mir *mir)
{
	const struct mir_sub *best = mir->leg;
	uint64_t most = 0;

	for_each_leg(nr, mir_real_legs(mir)) {
		const struct mir_sub *leg = &mir->leg[nr];
		uint64_t left = 0;

		for (uint32_t i = 0; i < leg->seg_count; i++)
			left += is_present(&leg->seg[i]) ? leg->seg[i].len_sect : 0;
		left += left && !stale_leg_is_marked(mir, leg) ? leg->len_sect : 0;
		if (left > most) {
			most = left;
			best = leg;
		}
	}
	return best;
}

static bool is_named(const char *from, const struct mir_sub *leg)
{
	for (char *rest = strdupa(from); rest;)
		if (pv_matches_sub(strsep(&rest, ","), leg))
			return true;
	return false;
}

static bool is_rolled_back(const struct mir *origin, const struct mir_snapshot *snapshot)
{
	struct rollback rollback;

	rollback_read(origin, &rollback);
	for (uint32_t i = 0; i < rollback.snapshot_count; i++)
		if (rollback.snapshot[i] == snapshot)
			return true;
	return false;
}

/* Of a leg that the states and marks call current. */
static enum flaw leg_flaw(const struct survey *s, const struct mir *mir,
			  const struct leg_view *view, uint32_t nr)
{
	enum flaw flaw = pvs_flaw(s, &mir->leg[nr]);

	if (nr && mir->is_new)
		return FLAW_STALE;
	if (flaw < FLAW_UNSYNCED && nr && (!view->states.gen || leg_view_needs_first(mir, view)))
		return FLAW_UNSYNCED;
	if (!flaw && mir_real_leg_count(mir) > 1 &&
	    (view->states.gen ? view->unconfirmed : leg_subs_missing(mir)))
		return FLAW_UNCONFIRMED;
	return flaw;
}

static void mirror_judge(const struct survey *s, struct rescue_lv *lv, const struct mir *mir)
{
	uint32_t present = mir_real_legs(mir) & ~leg_subs_missing(mir), named = 0, current;
	enum flaw least = FLAW_STALE;
	struct rollback rollback;
	struct leg_view view;

	if (!present) {
		degrade(lv, RESCUE_LOST, "no leg is complete; attach all LUNs of its array");
		lv->remnant = remnant_of(mir);
		return;
	}
	for_each_leg(leg, present)
		if (s->from && is_named(s->from, &mir->leg[leg]))
			named |= leg_bit(leg);
	present = named ?: present;
	leg_view_read(mir, &view);
	current = view.states.gen ? view.states.current : ~0U;
	/* A mark outlasts a rebuild, but a leg's own record cannot show that it has failed. */
	if (view.unconfirmed || !view.states.gen || (present & current & ~stale_legs_marked(mir)))
		current &= ~stale_legs_marked(mir);
	rollback_judge(mir, &view, &rollback);
	current &= ~rollback.legs;
	/* The records of an imported clone are of another VG UUID, so the marks decide. */
	view.is_diverged &= view.states.gen || !strcmp(mir->lock_type, "dlm");
	view.is_diverged |= (view.states.diverged & present) != 0;
	lv->needs_choice = view.is_diverged && legs_are_several(present);
	lv->copy = &mir->leg[leg_next((present & current) ?: present, 0)];
	if (view.is_diverged) {
		degrade(lv, RESCUE_UNKNOWN, "its legs have diverged; choose one with --from");
		return;
	}
	for_each_leg(nr, present & current) {
		enum flaw flaw = leg_flaw(s, mir, &view, nr);

		if (flaw < least) {
			least = flaw;
			lv->copy = &mir->leg[nr];
		}
	}
	flaw_note(lv, least);
}

static void snapshot_judge(const struct survey *s, struct rescue_lv *lv)
{
	const struct mir_snapshot *snapshot = lv->snapshot;
	bool has_begun;
	int64_t count;

	if (snapshot->mirror)
		mirror_judge(s, lv, snapshot->mirror);
	else
		extents_judge(s, lv, &snapshot->store);
	count = store_exceptions(lv->copy, snapshot->chunk_sect, &has_begun);
	lv->is_empty = !count;
	if ((count < 0 && count != -EIO) || snapshot->is_marked_invalid)
		degrade(lv, RESCUE_LOST, "the snapshot is invalid");
	else if (count < 0)
		degrade(lv, RESCUE_STALE, "its store has a read error; try --from another leg");
	else if (is_rolled_back(lv->origin->mir, snapshot))
		flaw_note(lv, FLAW_RESTORED);
	degrade(lv, lv->origin->state, "as its origin");
}

static struct rescue_lv *lv_add(struct survey *s, const char *name)
{
	struct rescue_lv *lv = dm_pool_zalloc(s->model->tree->mem, sizeof(*lv));

	if (!lv)
		return NULL;
	lv->name = name;
	lv->why = "";
	*s->end = lv;
	s->end = &lv->next;
	return lv;
}

static int snapshots_add(struct survey *s, struct rescue_lv *origin)
{
	for (uint32_t i = 0; i < origin->mir->snapshot_count; i++) {
		const struct mir_snapshot *snapshot = &origin->mir->snapshot[i];
		struct rescue_lv *lv = lv_add(s, snapshot->store.lv_name);

		if (!lv)
			return -ENOMEM;
		lv->snapshot = snapshot;
		lv->origin = origin;
		snapshot_judge(s, lv);
		if (snapshot == origin->mir->merging)
			origin->merging = lv;
	}
	if (origin->merging && !origin->merging->copy)
		degrade(origin, RESCUE_STALE, "it may be half merged with a lost snapshot");
	else if (origin->merging)
		degrade(origin, origin->merging->state, "as the snapshot that it is merging");
	return 0;
}

static int family_add(struct survey *s, const char *name)
{
	struct rescue_lv *lv = lv_add(s, name);
	struct cm_errmsg ignored;
	int r = lv ? mir_any_from_tree(s->model->tree, s->copies->vg_name, name, &lv->mir,
				       &ignored) : -ENOMEM;

	if (!lv || r == -ENOMEM)
		return -ENOMEM;
	if (r) {
		degrade(lv, RESCUE_OTHER_TYPE, "LVM can activate it after rescue convert");
		return 0;
	}
	mir_locate(lv->mir, s->copies);
	if (lv->mir->is_plain)
		extents_judge(s, lv, &lv->mir->self);
	else
		mirror_judge(s, lv, lv->mir);
	return snapshots_add(s, lv);
}

struct rescue_lv *rescue_survey(const struct vg_model *model, const struct metadata_copies *copies,
				const char *from, int *result)
{
	struct rescue_lv *first = NULL;
	struct survey s = { model, copies, from, .end = &first };

	s.newest = metadata_copies_fork(copies, 0) ? NULL : metadata_copies_newest(copies);
	if (s.newest)
		s.checkpoint = checkpoint_learn(s.checkpoint, s.newest, false);
	*result = 0;
	for_each_lv(lv, model->graph)
		if (!*result && lv_is_named(lv) && !lv_origin(lv))
			*result = family_add(&s, lv->name);
	return first;
}

void rescue_free(struct rescue_lv *lvs)
{
	for (; lvs; lvs = lvs->next)
		mir_free(lvs->mir);
}

const char *rescue_state_word(enum rescue_state state)
{
	static const char *const words[] = { "current", "unknown", "stale", "lost", "other-type" };

	return words[state];
}
