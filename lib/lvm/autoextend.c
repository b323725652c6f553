/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/autoextend.h"

#include <sys/param.h>

#define PERCENT_MAX 1000000	/* avoids an overflow */
#define LEAP_FACTOR 3		/* a full store grows by so many times its size, */
#define LEAP_MAX_SECT (1ULL << 21)	/* up to 1 GiB */

struct autoextend_policy autoextend_policy_of(const struct dm_config_tree *config)
{
	if (!dm_config_tree_find_bool(config, "activation/monitoring", 1))
		return (struct autoextend_policy){ .threshold = 100 };
	return (struct autoextend_policy){
		.threshold = dm_config_tree_find_int64(config, AUTOEXTEND_THRESHOLD, 100),
		.percent = dm_config_tree_find_int64(config, AUTOEXTEND_PERCENT, 0),
	};
}

static uint64_t largest_sect(const struct store_usage *usage)
{
	return snap_full_store_sect(usage->chunk_sect, usage->origin_sect);
}

uint64_t autoextend_size_sect(const struct autoextend_policy *policy,
			      const struct store_usage *usage)
{
	uint64_t threshold = (uint64_t)MAX(policy->threshold, AUTOEXTEND_THRESHOLD_MIN);
	uint64_t percent = (uint64_t)MIN(policy->percent, PERCENT_MAX), size_sect;

	if (!autoextend_is_on(policy) || usage->store_sect >= largest_sect(usage) ||
	    (!usage->is_full && usage->used_sect * 100 <= usage->store_sect * threshold))
		return 0;
	size_sect = MAX(usage->store_sect * (100 + percent) / 100,
			usage->used_sect * 100 / threshold + 1);
	/* The writers have outrun the policy's steps. */
	if (usage->is_full)
		size_sect = MAX(size_sect, usage->store_sect +
					   MIN(LEAP_FACTOR * usage->store_sect, LEAP_MAX_SECT));
	return MIN(size_sect, largest_sect(usage));
}

/* The least free space that a full store gets, or 0 if none is full. */
static uint64_t common_free_sect(const struct store_growth *store, uint32_t count)
{
	uint64_t least_sect = UINT64_MAX;

	for (const struct store_growth *at = store; at < store + count; at++)
		if (at->usage.is_full && at->size_sect)
			least_sect = MIN(least_sect, at->size_sect - at->usage.used_sect);
	return least_sect == UINT64_MAX ? 0 : least_sect;
}

void autoextend_plan(const struct autoextend_policy *policy, uint64_t extent_sect,
		     struct store_growth *store, uint32_t count)
{
	uint64_t free_sect, growing_count = 0;
	struct store_growth *at;

	for (at = store; at < store + count; at++)
		at->size_sect = autoextend_size_sect(policy, &at->usage);
	free_sect = common_free_sect(store, count);
	for (at = store; at < store + count; at++) {
		uint64_t even_sect = MIN(at->usage.used_sect + free_sect, largest_sect(&at->usage));

		if (even_sect > at->usage.store_sect)
			at->size_sect = MAX(at->size_sect, even_sect);
		growing_count += at->size_sect != 0;
	}
	for (at = store; growing_count && at < store + count; at++) {
		uint64_t share_sect = at->room_sect / 2 / growing_count / extent_sect * extent_sect;

		at->size_sect = MIN(at->size_sect, at->usage.store_sect + MAX(share_sect, 1));
		at->size_sect = roundup(at->size_sect, extent_sect);
	}
}
