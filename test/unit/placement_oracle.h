/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * placement_oracle.h - decides whether a placement exists, by trying every way to give the PVs to
 * the legs. It shares no code with the product.
 */
#ifndef CM_TEST_PLACEMENT_ORACLE_H
#define CM_TEST_PLACEMENT_ORACLE_H

#include "test/unit/small_vg.h"

/* The legs that the VG has already keep their extents, and no two legs may share a domain. */
struct demand {
	int legs;
	int extents[SMALL_LEGS_MAX];	/* the further ones that each leg needs */
	bool has_log_copies;		/* each leg needs a contiguous one on a PV that it uses */
	bool has_single_log;		/* on any one PV */
	bool may_use_offline;		/* for all legs but the first */
	bool by_array;			/* reported arrays count as domains */
	bool has_one_domain_each;	/* for new legs */
};

bool placement_exists(const struct small_vg *vg, const struct demand *demand);

#endif
