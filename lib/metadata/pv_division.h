/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pv_division.h - divides the failure domains among new legs, so that each leg has enough extents.
 *
 * Each leg takes the domain with the best rank and then the most free space, and further ones if
 * that is not enough. If a leg then lacks room, other orders are tried: all of them for up to seven
 * domains, and otherwise a limited number. Pure.
 */
#ifndef CM_METADATA_PV_DIVISION_H
#define CM_METADATA_PV_DIVISION_H

#include "lib/metadata/pv_rank.h"

struct pv_room {
	const char *domain;
	uint64_t free_extents;
	enum pv_rank rank;	/* the first leg gets no extents that are out of service */
	bool lacks_log_room;	/* each leg needs a PV without this */
	uint32_t leg;		/* that owns the domain, counted from 1; or 0 */
	uint64_t score;		/* private */
};

struct pv_division {
	struct pv_room *pv;
	size_t pv_count;
	uint32_t leg_count;
	uint64_t extents;	/* of each leg, with its log copy */
	uint32_t steps;		/* private; several searches share the limit */
};

/* Gives the domains without a leg to the legs that need them. A failure changes no owner. */
bool pv_division_find(struct pv_division *d);
/* After that, gives @leg one more domain. Returns false if none is left. */
bool pv_division_widen(struct pv_division *d, uint32_t leg);

#endif
