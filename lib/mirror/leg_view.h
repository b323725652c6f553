/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * leg_view.h - the leg states in a mirror's log, and the changes that they allow
 * (doc/internals/changing.md). Masks are of the legs of mir_legs.h.
 */
#ifndef CM_MIRROR_LEG_VIEW_H
#define CM_MIRROR_LEG_VIEW_H

#include "lib/mirror/mir_legs.h"

#define LEG_NOTICE_MS 8000U	/* the running nodes notice a dead leg of an idle mirror in 5 s */

struct leg_view {
	struct mir_legs legs;
	struct leg_states states;	/* gen 0: there is no record */
	uint32_t unreadable;		/* legs whose log copy cannot be read */
	uint32_t unconfirmed;		/* of these: the mirror may have continued on them alone */
	uint32_t rolled_back;		/* were current, but have an older record than they must */
	bool is_diverged;
	bool is_restored;		/* some leg was rolled back, and is not current */
};

/* ---- leg_view.c ---- */

/*
 * Reads the records from the PVs, so the mirror need not be active. A core log has the states of
 * this node's cmirrord, or else those that its stale marks imply. Blocks.
 */
void leg_view_read(const struct mir *mir, struct leg_view *view);

/* Is no copy readable? Then the caller can only pass a witness file to leg_view_assume(). */
static inline bool leg_view_lacks_log(const struct leg_view *view)
{
	return view->unreadable && view->unreadable == view->legs.set.logs;
}

/* May plain LVM have left writes on the first leg alone, unknown to the record? Blocks. */
bool leg_view_needs_first(const struct mir *mir, const struct leg_view *view);

/*
 * The current legs of an inactive mirror that need a stale mark, because an absent PV of theirs
 * could return restored without any record showing it. One visible leg stays unmarked. Blocks.
 */
uint32_t leg_view_unvouched(const struct mir *mir);
/* The same for every leg on an absent PV, when a copy is about to take its place. */
uint32_t leg_view_absent(const struct mir *mir);

/* Those of @legs that lack a stale mark, if a current leg outside @lost remains. Blocks. */
uint32_t leg_view_markable(const struct mir *mir, const struct leg_view *view, uint32_t legs,
			   uint32_t lost);

void leg_view_assume(struct leg_view *view, const struct leg_record *witness);

/* The legs that get no I/O, offline ones included. */
static inline uint32_t leg_view_down(const struct leg_view *view)
{
	return view->states.gen ? leg_set_all(&view->legs.set) & ~view->states.live : 0;
}

/* ---- leg_change.c: pure ---- */

/* What a change does to a mirror. */
struct leg_change {
	uint32_t dropped;	/* data legs that leave */
	uint32_t dropped_logs;	/* legs whose log copy leaves */
	bool is_split;		/* the dropped legs become an LV */
	bool is_repair;
	bool is_replace;	/* may drop an offline leg, but costs no redundancy */
	bool needs_records;	/* the bitmap is rewritten, and the states stay */
	bool needs_first;	/* only the first leg is sure to stay */
	bool needs_all;		/* the bitmap is rewritten or the records are discarded */
};

/* Fills in the masks from the mirror that an edit produces. */
void leg_change_of_edit(const struct mir *mir, const struct mir *next, struct leg_change *change);
/* Likewise from the sub-LVs that leave, as a mask of mir_sub_at(). */
void leg_change_of_subs(const struct mir *mir, uint32_t subs, struct leg_change *change);
/* Likewise for LVM's repair, which removes the sub-LVs on missing PVs. */
void leg_change_of_repair(const struct mir *mir, struct leg_change *change);

/* Masks of mir_sub_at(): the images and log copies of @legs, and the sub-LVs on missing PVs. */
uint32_t leg_subs(const struct mir *mir, uint32_t legs);
uint32_t leg_subs_missing(const struct mir *mir);
/* The latter, without those that work again while their PV is still flagged. */
uint32_t leg_subs_unusable(const struct mir *mir, const struct leg_view *view);

/* 0, or -EUCLEAN with the reason in @err. */
int leg_change_check(const struct mir *mir, const struct leg_view *view,
		     const struct leg_change *change, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
