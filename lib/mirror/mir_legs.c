/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_legs.c - see mir_legs.h. */
#include "lib/mirror/mir_legs.h"

#include <string.h>

#include "base/hash.h"

bool mir_subs_share_pv(const struct mir_sub *one, const struct mir_sub *other)
{
	for_each_sub_area(area, one)
		if (mir_sub_uses_pv(other, area->pv_uuid))
			return true;
	return false;
}

bool mir_sub_is_among(const struct mir_sub *sub, const struct mir_sub *list, uint32_t count)
{
	const struct mir_area *start = sub->seg->area;

	for (uint32_t i = 0; i < count; i++)
		if (list[i].seg->area->off_sect == start->off_sect &&
		    !strcmp(list[i].seg->area->pv_uuid, start->pv_uuid))
			return true;
	return false;
}

static void copy_assign(struct mir_legs *legs, uint32_t nr, uint32_t copy)
{
	legs->set.logs |= leg_bit(nr);
	legs->copy[nr] = copy;
}

/* Returns the mask of the copies that lie beside no leg. */
static uint32_t copies_pair(const struct mir *mir, struct mir_legs *legs)
{
	uint32_t unpaired = leg_bit(mir->log_count) - 1;

	for (uint32_t copy = 0; mir->log_count > 1 && copy < mir->log_count; copy++) {
		for_each_leg(nr, legs->set.images & ~legs->set.logs) {
			if (nr >= mir_real_leg_count(mir) ||
			    !mir_subs_share_pv(&mir->log_copy[copy], &mir->leg[nr]))
				continue;
			copy_assign(legs, nr, copy);
			unpaired &= ~leg_bit(copy);
			break;
		}
	}
	return unpaired;
}

static bool id_is_usable(const struct leg_set *set, uint32_t nr)
{
	for (uint32_t other = 0; other < nr; other++)
		if (set->id[other] == set->id[nr])
			return false;
	return set->id[nr] && set->id[nr] != LEG_ID_TEMPORARY;
}

void mir_legs_get(const struct mir *mir, struct mir_legs *legs)
{
	struct leg_set *set = &legs->set;
	uint32_t unpaired;

	memset(legs, 0, sizeof(*legs));
	if (mir->leg_count < 2)
		return;
	set->count = mir->leg_count;
	set->images = leg_bit(mir->leg_count) - 1;
	unpaired = copies_pair(mir, legs);
	/* Once the set is full, a copy shares the state of a leg on another PV. */
	for_each_leg(copy, unpaired)
		copy_assign(legs, set->count < LEGS_MAX ? set->count++ :
				  leg_next(set->images & ~set->logs, 0), copy);
	for (uint32_t nr = 0; nr < set->count; nr++) {
		set->id[nr] = cm_crc32c(0, mir_legs_sub(mir, legs, nr)->uuid, MIR_UUID_BYTES - 1);
		while (!id_is_usable(set, nr))
			set->id[nr]++;
	}
	if (mir->has_temporary_leg)
		set->id[mir->leg_count - 1] = LEG_ID_TEMPORARY;
}

const struct mir_sub *mir_legs_sub(const struct mir *mir, const struct mir_legs *legs, uint32_t nr)
{
	return nr < mir->leg_count ? &mir->leg[nr] : &mir->log_copy[legs->copy[nr]];
}

uint32_t mir_legs_missing(const struct mir *mir, const struct mir_legs *legs)
{
	uint32_t missing = 0;

	for_each_leg(nr, legs->set.images)
		if (!mir_sub_is_complete(&mir->leg[nr]))
			missing |= leg_bit(nr);
	for_each_leg(nr, legs->set.logs)
		if (!mir_sub_is_complete(&mir->log_copy[legs->copy[nr]]))
			missing |= leg_bit(nr);
	return missing;
}

bool mir_depends_on_one_pv(const struct mir *mir)
{
	uint32_t count = mir->is_plain ? 0 : mir_real_leg_count(mir);

	if (count < 2)
		return false;
	for_each_sub_area(area, &mir->leg[0]) {
		uint32_t nr = 1;

		while (nr < count && mir_sub_uses_pv(&mir->leg[nr], area->pv_uuid))
			nr++;
		if (nr == count)
			return true;
	}
	return false;
}
