/* SPDX-License-Identifier: GPL-2.0-only */
/* leg_placement.c - see leg_placement.h. */
#include "lib/mirror/leg_placement.h"

#include <string.h>

#include "base/hash.h"
#include "lib/format/pv_number.h"
#include "lib/mirror/failure_domain.h"
#include "lib/mirror/mir_legs.h"

#define VG_ID_LEN 36	/* "LVM-" and the UUID of the VG, at the start of a dm UUID */

/* Nodes compare these numbers, so the formula is part of the protocol. */
static uint32_t domain_number(const struct mir *mir, const char *name)
{
	uint32_t vg = cm_crc32c(0, mir->dm_uuid, VG_ID_LEN);

	return name ? cm_crc32c(vg, name, strlen(name)) : 0;
}

struct legs_placement leg_placement_of(const struct mir *mir)
{
	struct legs_placement placement = {
		.domains.preferred = domain_number(mir, domain_preferred(mir->tag)),
	};
	struct mir_legs legs;

	mir_legs_get(mir, &legs);
	for_each_leg(nr, legs.set.images & ~leg_set_temporary(&legs.set)) {
		placement.id[nr] = legs.set.id[nr];
		placement.domains.of[nr] = domain_number(mir, domain_of_leg(mir, &mir->leg[nr]));
		placement.domains.pv[nr] = pv_number(mir->leg[nr].seg[0].area[0].pv_uuid);
	}
	return placement;
}
