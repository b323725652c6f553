/* SPDX-License-Identifier: GPL-2.0-only */
#include "test/unit/placement_oracle.h"

#include <string.h>

enum { NO_LEG = -1 };

struct attempt {
	const struct small_vg *vg;
	const struct demand *demand;
	int leg_of[SMALL_PVS_MAX];
};

static int usable_extents(const struct attempt *a, int pv)
{
	const struct small_pv *at = &a->vg->pv[pv];
	int leg = a->leg_of[pv];

	if (at->is_closed || (at->is_offline && !(a->demand->may_use_offline && leg > 0)))
		return 0;
	return small_pv_count(at, '.');
}

/* Returns the extents that @leg leaves free on its PVs, which are negative if it does not fit. */
static int spare_extents(const struct attempt *a, int leg)
{
	int spare = -a->demand->extents[leg];

	for (int pv = 0; pv < a->vg->pv_count; pv++)
		if (a->leg_of[pv] == leg)
			spare += usable_extents(a, pv);
	return spare;
}

/* The leg itself needs at least one extent of the PV that holds the copy. */
static bool log_copy_fits(const struct attempt *a, int leg)
{
	int size = a->vg->log_extents;

	for (int pv = 0; pv < a->vg->pv_count; pv++)
		if (a->leg_of[pv] == leg && usable_extents(a, pv) > size &&
		    strstr(a->vg->pv[pv].extent, &"..."[3 - size]))
			return spare_extents(a, leg) >= size;
	return false;
}

static bool single_log_fits(const struct attempt *a)
{
	int size = a->vg->log_extents;

	for (int pv = 0; pv < a->vg->pv_count; pv++)
		if (usable_extents(a, pv) >= size &&
		    (a->leg_of[pv] == NO_LEG || spare_extents(a, a->leg_of[pv]) >= size))
			return true;
	return false;
}

static bool all_fits(const struct attempt *a)
{
	for (int leg = 0; leg < a->demand->legs; leg++)
		if (spare_extents(a, leg) < 0 ||
		    (a->demand->has_log_copies && !log_copy_fits(a, leg)))
			return false;
	return !a->demand->has_single_log || single_log_fits(a);
}

/* The PVs before @pv have their legs. */
static bool may_give(const struct attempt *a, int pv, int leg)
{
	const struct small_pv *all = a->vg->pv;

	for (int present = 0; present < a->demand->legs; present++)
		if (present != leg && small_pv_count(&all[pv], (char)('0' + present)))
			return false;
	for (int other = 0; other < pv && leg != NO_LEG; other++) {
		bool is_shared = small_pvs_are_shared(&all[pv], &all[other], a->demand->by_array);

		if (is_shared && a->leg_of[other] != NO_LEG && a->leg_of[other] != leg)
			return false;
		if (!is_shared && a->leg_of[other] == leg && a->demand->has_one_domain_each)
			return false;
	}
	return true;
}

/* NOLINTNEXTLINE(misc-no-recursion): one level for each PV */
static bool completes(struct attempt *a, int pv)
{
	if (pv == a->vg->pv_count)
		return all_fits(a);
	for (int leg = NO_LEG; leg < a->demand->legs; leg++) {
		a->leg_of[pv] = leg;
		if (may_give(a, pv, leg) && completes(a, pv + 1))
			return true;
	}
	return false;
}

bool placement_exists(const struct small_vg *vg, const struct demand *demand)
{
	return completes(&(struct attempt){ .vg = vg, .demand = demand }, 0);
}
