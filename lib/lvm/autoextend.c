/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/autoextend.h"

#define PERCENT_MAX 1000000	/* avoids an overflow */

uint64_t autoextend_size_sect(const struct autoextend_policy *policy,
			      const struct store_usage *usage)
{
	uint64_t threshold = policy->threshold < AUTOEXTEND_THRESHOLD_MIN ?
			     AUTOEXTEND_THRESHOLD_MIN : (uint64_t)policy->threshold;
	uint64_t full_sect = snap_full_store_sect(usage->chunk_sect, usage->origin_sect);
	uint64_t percent, size_sect, least_sect;

	if (threshold >= 100 || policy->percent <= 0 || usage->store_sect >= full_sect ||
	    usage->used_sect * 100 <= usage->store_sect * threshold)
		return 0;
	percent = policy->percent < PERCENT_MAX ? (uint64_t)policy->percent : PERCENT_MAX;
	size_sect = usage->store_sect * (100 + percent) / 100;
	least_sect = usage->used_sect * 100 / threshold + 1;
	if (size_sect < least_sect)
		size_sect = least_sect;
	return size_sect < full_sect ? size_sect : full_sect;
}
