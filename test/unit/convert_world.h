/* SPDX-License-Identifier: GPL-2.0-only */
/* convert_world.h - every state in which an lvconvert can find an LV, and every form of it. */
#ifndef CM_CONVERT_WORLD_H
#define CM_CONVERT_WORLD_H

#include <string.h>

#include "base/assert.h"
#include "tools/cmlvm/commands/cmlvm_convert_route.h"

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
	struct vg_lv lv;
	struct args words;
	struct opts opts;
};

static const char *const forms[] = {
	"", "-m0", "-m1", "-m+1", "-m-1", "-m1 --test", "-m1 --lockopt skiplv", "-m1 /dev/pv",
	"--type mirror -m1", "--type mirror -m1 --corelog", "--type linear", "--type striped",
	"--type raid1", "--type raid1 -m1", "--mirrorlog core", "--mirrorlog disk",
	"--mirrorlog mirrored", "--mirrorlog disk /dev/pv", "-m2 --mirrorlog mirrored", "-R 1m",
	"-m2 -R 1m", "--splitmirrors 1 -n new", "--repair -y", "--repair --force",
	"--repair --use-policies", "--repair --test", "--replace /dev/pv", "--startpoll",
	"--type cache --cachevol fast", "--uncache", "--type thin-pool", "--splitsnapshot",
	"--mergemirrors",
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
	case LV_ORIGIN:
	case LV_ANY_ORIGIN:		return lv->is_cow_origin;
	case LV_OURS:			return world_is_managed(w) && !lv->was_plain;
	case LV_VG_DLM:			return w->vg != LOCAL_VG;
	case LV_LIVE:			return world_is_live(w);
	case LV_EXCLUSIVE_HERE:		return world_is_managed(w) && w->activity == ALONE;
	case LV_ACTIVE_HERE:		return lv->is_active_here;
	case LV_MODULE_HERE:		return true;
	case LV_CLVMD_HERE:		return has_clvmd;
	case LV_MAY_JOIN:		return may_lock && !opts_has(&w->opts, "test");
	case LV_PLAIN_REQUESTED:	return w->node == WANTS_PLAIN;
	case LV_LOCKED_SHARED:		return w->activity == SHARED;
	case LV_OWNED_ELSEWHERE:	return w->activity == ALONE_THERE && has_clvmd && may_lock;
	case LV_VG_DOMAINS:		return w->vg >= VG_WITH_DOMAINS;
	case LV_VG_ARRAYS:		return w->vg >= VG_ON_ARRAYS;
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

/* Fills in the LV from the first five members. Returns false if there is no such state. */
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
	lv->is_marked = w->health != WHOLE && w->health != LOST_LOG;
	if (w->vg == LOCAL_VG && w->activity != INACTIVE && w->activity != PLAIN_HERE)
		return false;
	if (w->node == NO_CLVMD && world_is_live(w))
		return false;
	return w->health == WHOLE || (lv->is_mirror && (w->health != LOST_LOG || !lv->is_core_log));
}

static inline bool world_make(struct world *w, unsigned int number)
{
	w->shape = number % SHAPES;
	w->activity = (number /= SHAPES) % ACTIVITIES;
	w->health = (number /= ACTIVITIES) % HEALTHS;
	w->vg = (number /= HEALTHS) % VG_KINDS;
	w->node = number / VG_KINDS;
	return world_complete(w);
}

static inline void world_parse(struct world *w, const char *form)
{
	w->words = (struct args)ARGS_EMPTY;
	args_add_all(&w->words, "lvconvert", "vg/lv");
	if (*form)
		args_split(&w->words, form, " ");
	opts_parse(opt_defs_of("lvconvert"), w->words.word, &w->opts);
	CM_ASSERT(!w->opts.is_malformed);
}

static inline void world_free(struct world *w)
{
	opts_free(&w->opts);
	args_free(&w->words);
}

static inline struct convert_route world_plan(struct world *w, bool is_declined)
{
	convert_type_complete(&w->lv, w->node == MIRROR_DEFAULT ? "mirror" : "raid1", &w->opts);
	return convert_route_plan(
		&(struct convert_request){ &w->lv, &w->opts, is_declined, world_probe, w });
}

#endif
