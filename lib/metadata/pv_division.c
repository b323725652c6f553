/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/pv_division.h"

#include <string.h>

#define RANK_WEIGHT	(1ULL << 48)	/* more than the extents of any domain */
#define STEPS_MAX	20000U		/* the orders of seven domains take 13,699 */

#define for_each_room(at, d) \
	for (struct pv_room *(at) = (d)->pv; (at) < (d)->pv + (d)->pv_count; (at)++)

/* A PV gets 0 if it is full, or if an earlier one stands for its domain. */
static uint64_t score_of(const struct pv_division *d, const struct pv_room *pv)
{
	uint64_t score = (PV_RANK_OUT_OF_SERVICE - pv->rank) * RANK_WEIGHT;

	for_each_room(other, d) {
		if (!other->free_extents || strcmp(other->domain, pv->domain) != 0)
			continue;
		if (other < pv && other->rank <= pv->rank)
			return 0;
		score += other->free_extents;
	}
	return pv->free_extents ? score : 0;
}

/* Returns the best PV without a leg that comes after @tried, which may be NULL. */
static const struct pv_room *room_next(const struct pv_division *d, const struct pv_room *tried)
{
	const struct pv_room *best = NULL;

	for_each_room(pv, d)
		if (!pv->leg && pv->score > (best ? best->score : 0) &&
		    (!tried || pv->score < tried->score + (pv > tried)))
			best = pv;
	return best;
}

static void domain_give(struct pv_division *d, const char *domain, uint32_t leg)
{
	for_each_room(pv, d)
		if (!strcmp(pv->domain, domain))
			pv->leg = leg;
}

/* Returns the first leg without a domain, or else the first that lacks room, or else 0. */
static uint32_t leg_in_need(const struct pv_division *d)
{
	uint32_t needy = 0;

	for (uint32_t leg = 1; leg <= d->leg_count; leg++) {
		bool has_log_room = false;
		uint64_t extents = 0;

		for_each_room(pv, d) {
			if (pv->leg != leg || (leg == 1 && pv->rank == PV_RANK_OUT_OF_SERVICE))
				continue;
			extents += pv->free_extents;
			has_log_room |= !pv->lacks_log_room;
		}
		if (!extents)
			return leg;
		if (!needy && (extents < d->extents || !has_log_room))
			needy = leg;
	}
	return needy;
}

/* NOLINTNEXTLINE(misc-no-recursion): one level for each domain */
static bool search(struct pv_division *d)
{
	uint32_t leg = leg_in_need(d);

	if (!leg)
		return true;
	for (const struct pv_room *pv = NULL; (pv = room_next(d, pv)) && d->steps++ < STEPS_MAX;) {
		domain_give(d, pv->domain, leg);
		if (search(d))
			return true;
		domain_give(d, pv->domain, 0);
	}
	return false;
}

bool pv_division_find(struct pv_division *d)
{
	for_each_room(pv, d)
		pv->score = score_of(d, pv);
	return search(d);
}

bool pv_division_widen(struct pv_division *d, uint32_t leg)
{
	const struct pv_room *pv = room_next(d, NULL);

	if (pv)
		domain_give(d, pv->domain, leg);
	return pv;
}
