/* SPDX-License-Identifier: GPL-2.0-only */
/* route_world.h - the states in which a command can find an LV, and the routes that it takes. */
#ifndef CM_ROUTE_WORLD_H
#define CM_ROUTE_WORLD_H

#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "tools/cmlvm/plan/route.h"

enum shape {
	LINEAR, REPAIRED_LINEAR, CORE_LOG, DISK_LOG, MIRRORED_LOG, LINEAR_ORIGIN, MIRROR_ORIGIN,
	SNAPSHOT, MIRRORED_SNAPSHOT, RAID, SHAPES
};
/* Plain LVM runs all but mirrors, origins and snapshots, also in the states SHARED and ALONE. */
enum activity { INACTIVE, SHARED, SHARED_THERE, ALONE, ALONE_THERE, PLAIN_HERE, ACTIVITIES };
enum health { WHOLE, STALE_LEG, LOST_LEG, LOST_CURRENT_LEG, LOST_LOG, HEALTHS };
enum vg_kind { LOCAL_VG, SHARED_VG, VG_ON_ARRAYS, VG_WITH_DOMAINS, VG_WITH_POLICY, VG_KINDS };
enum node_kind { USUAL, NO_CLVMD, WANTS_PLAIN, MIRROR_DEFAULT, NODE_KINDS };

#define WORLDS (SHAPES * ACTIVITIES * HEALTHS * VG_KINDS * NODE_KINDS)

struct world {
	enum shape shape;
	enum activity activity;
	enum health health;
	enum vg_kind vg;
	enum node_kind node;
	bool is_moving, is_merging, has_offline_leg;
	struct vg_lv lv;
	struct args words;
	struct opts opts;
};

static inline bool world_is_managed(const struct world *w)
{
	return w->vg != LOCAL_VG &&
	       (w->lv.is_mirror || w->lv.is_cow_origin || w->lv.is_snapshot);
}

static inline bool world_is_live(const struct world *w)
{
	return world_is_managed(w) &&
	       (w->activity == SHARED || w->activity == SHARED_THERE || w->activity == ALONE);
}

static inline int world_probe(void *ctx, enum lv_state state)
{
	const struct world *w = ctx;
	const struct vg_lv *lv = &w->lv;
	bool has_clvmd = w->node != NO_CLVMD;
	bool may_lock = !opts_has(&w->opts, "lockopt");

	switch (state) {
	case LV_MIRROR:			return lv->is_mirror;
	case LV_SNAPSHOT:		return lv->is_snapshot;
	case LV_ORIGIN:			return lv->is_cow_origin;
	case LV_MOVING:			return w->is_moving;
	case LV_MERGING:		return w->is_merging;
	case LV_MERGE_RUNS:		return w->is_merging && w->activity == ALONE;
	case LV_HALF_MERGED:		return w->is_merging;
	case LV_OFFLINE_LEG:		return w->has_offline_leg;
	case LV_TEST_MODE:		return opts_has(&w->opts, "test");
	case LV_IN_USE:			return world_is_live(w) || w->activity == SHARED ||
					       w->activity == SHARED_THERE ||
					       w->activity == ALONE_THERE;
	case LV_SEVERAL_NODES:		return w->activity == SHARED;
	case LV_PLAIN_HERE:		return w->activity == PLAIN_HERE;
	case LV_VG_DEGRADED:		return w->health != WHOLE;
	case LV_CLVMD_CAN_RUN:		return w->shape != RAID;
	case LV_OURS:			return world_is_managed(w) && !lv->was_plain;
	case LV_VG_DLM:			return w->vg != LOCAL_VG;
	case LV_LIVE:			return world_is_live(w);
	case LV_EXCLUSIVE_HERE:		return world_is_managed(w) && w->activity == ALONE;
	case LV_MAPPED_HERE:
	case LV_ACTIVE_HERE:		return lv->is_active_here;
	case LV_MODULE_HERE:		return true;
	case LV_CLVMD_HERE:		return has_clvmd;
	case LV_MAY_JOIN:		return may_lock && !opts_has(&w->opts, "test");
	case LV_PLAIN_REQUESTED:	return w->node == WANTS_PLAIN;
	case LV_LOCKED_SHARED:		return w->activity == SHARED;
	case LV_OWNED_ELSEWHERE:	return w->activity == ALONE_THERE && has_clvmd && may_lock;
	case LV_VG_DOMAINS:		return w->vg >= VG_WITH_DOMAINS;
	case LV_VG_ARRAYS:		return w->vg >= VG_ON_ARRAYS;
	case LV_MIRRORED_STORES:
	case LV_STORE_MIRRORED:		return w->shape == MIRRORED_SNAPSHOT;
	case LV_LACKS_LEGS:		return w->shape == REPAIRED_LINEAR;
	case LV_LOG_COPIES:		return w->shape == MIRRORED_LOG ||
					       w->shape == MIRROR_ORIGIN;
	case LV_PART_MISSING:		return w->health >= LOST_LEG;
	case LV_LOG_LOST:		return w->health == LOST_LOG;
	case LV_HAS_LEG_STATES:		return lv->is_mirror && (!lv->is_core_log || lv->is_marked);
	case LV_LEG_DOWN:
	case LV_DEGRADED:		return lv->is_marked;
	case LV_PLAIN_CAN_REPAIR:	return w->health != LOST_CURRENT_LEG;
	default:			return false;
	}
}

/* Fills in the LV from the members before it. Returns false if there is no such state. */
static inline bool world_complete(struct world *w)
{
	struct vg_lv *lv = &w->lv;

	*lv = (struct vg_lv){ .vg = "vg", .lv = "lv", .policy.mirrors = w->vg == VG_WITH_POLICY };
	lv->lock = w->vg == LOCAL_VG ? VG_LOCK_NONE : VG_LOCK_DLM;
	lv->is_mirror = (w->shape >= CORE_LOG && w->shape <= MIRRORED_LOG) ||
			w->shape == MIRROR_ORIGIN;
	lv->is_linear = !lv->is_mirror && w->shape < RAID;
	lv->is_core_log = !lv->is_mirror || w->shape == CORE_LOG;
	lv->is_cow_origin = w->shape == LINEAR_ORIGIN || w->shape == MIRROR_ORIGIN;
	lv->has_snapshots = lv->is_cow_origin;
	lv->is_snapshot = w->shape == SNAPSHOT || w->shape == MIRRORED_SNAPSHOT;
	lv->is_active_here = w->activity == SHARED || w->activity == ALONE ||
			     w->activity == PLAIN_HERE;
	lv->was_plain = w->activity == PLAIN_HERE && vg_lv_is_origin_or_snapshot(lv);
	lv->is_moving = w->is_moving;
	lv->is_marked = w->health != WHOLE && w->health != LOST_LOG;
	if (w->vg == LOCAL_VG && w->activity != INACTIVE && w->activity != PLAIN_HERE)
		return false;
	if (w->node == NO_CLVMD && world_is_live(w))
		return false;
	return w->health == WHOLE || (lv->is_mirror && (w->health != LOST_LOG || !lv->is_core_log));
}

static inline bool world_make(struct world *w, unsigned int number)
{
	*w = (struct world){ .shape = number % SHAPES };
	w->activity = (number /= SHAPES) % ACTIVITIES;
	w->health = (number /= ACTIVITIES) % HEALTHS;
	w->vg = (number /= HEALTHS) % VG_KINDS;
	w->node = number / VG_KINDS;
	return world_complete(w);
}

static inline void world_parse(struct world *w, const char *line)
{
	w->words = (struct args){};
	args_split(&w->words, line, " ");
	opts_parse(opt_defs_of(w->words.word[0]), w->words.word, &w->opts);
}

static inline void world_free(struct world *w)
{
	opts_free(&w->opts);
	args_free(&w->words);
}

/* What a whole command does. */
struct trace {
	const char *refusal;
	const struct step *step[8];	/* ended by NULL */
	const struct step *last;
	size_t count;
	bool is_malformed;	/* a route had a refusal and steps, or work before a preparation */
	char text[128];
};

static inline bool step_is(const struct step *step, const char *name)
{
	return step && !strcmp(step->name, name);
}

/* Applies a preparing step to @w. Returns false if clvmd declines it. */
static inline bool world_step(struct world *w, const struct step *step, bool declines)
{
	if (declines && (step_is(step, "take-over") || step_is(step, "join")))
		return false;
	if (step_is(step, "take-over")) {
		w->activity = ALONE;
		w->lv.was_plain = false;
	} else if (step_is(step, "await-merge")) {
		w->is_merging = false;
		w->shape = w->shape == MIRROR_ORIGIN ? MIRRORED_LOG : LINEAR;
		(void)world_complete(w);
	} else if (step_is(step, "open-store")) {
		w->lv.is_store = true;
		w->lv.is_snapshot = false;
		w->lv.is_mirror = w->shape == MIRRORED_SNAPSHOT;
		w->lv.is_linear = w->lv.is_core_log = !w->lv.is_mirror;
	}
	return true;
}

/* Follows the routes of @plan as task_run() does, in a copy of the world. */
static inline struct trace world_trace(struct world w, plan_fn *plan, bool declines)
{
	struct trace t = {};
	size_t len = 0;

	while (!t.refusal && (!t.last || t.last->role == STEP_PREPARES)) {
		struct route route = route_plan(plan, &(struct planning){
			&w.lv, &w.opts, t.step, world_probe, .ctx = &w });

		t.refusal = route.refusal;
		t.is_malformed |= !route.refusal == !route.step[0];
		if (!route.refusal && !route.step[0])
			break;
		for (const struct step *const *step = route.step; *step; step++) {
			CM_ASSERT(t.count + 1 < CM_ARRAY_COUNT(t.step));
			t.is_malformed |= t.last && t.last->role != STEP_PREPARES &&
					  (t.last->role != STEP_RUNS_HERE ||
					   (*step)->role != STEP_RUNS_HERE);
			t.last = t.step[t.count++] = *step;
			len += (size_t)snprintf(t.text + len, sizeof(t.text) - len, "%s%s",
						len ? " " : "", t.last->name);
			if (!world_step(&w, t.last, declines))
				break;
		}
	}
	if (t.refusal)
		(void)snprintf(t.text + len, sizeof(t.text) - len, "%srefused", len ? " " : "");
	return t;
}

static inline bool trace_ends(const struct trace *t, enum step_role role)
{
	return !t->refusal && t->last && t->last->role == role;
}

#endif
