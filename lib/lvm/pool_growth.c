/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/pool_growth.h"

#include <sys/param.h>

#define MIB_SECT		2048ULL
#define RESERVE_SECT		(4096 * MIB_SECT)	/* lasts a fast writer for some seconds */
#define PERCENT_MAX		1000
#define METADATA_SLACK_SECT	(8 * MIB_SECT)	/* dm-thin warns only at 4 MiB */
#define MAPPINGS_IN_SECT	8	/* LVM reckons with 64 bytes for each chunk */
#define CHUNK_MIN_SECT		128U
#define CHUNKS_MAX		(1ULL << 24)	/* of a new pool */

struct autoextend_policy pool_growth_policy_of(const struct dm_config_tree *config)
{
	struct autoextend_policy policy = {
		dm_config_tree_find_int64(config, "activation/thin_pool_autoextend_threshold", 100),
		dm_config_tree_find_int64(config, "activation/thin_pool_autoextend_percent", 20),
	};

	policy.threshold = MIN(MAX(policy.threshold, AUTOEXTEND_THRESHOLD_MIN), 100);
	policy.percent = MIN(MAX(policy.percent, 0), PERCENT_MAX);
	return policy;
}

/* LVM's threshold can only make it earlier: at its default of 100, a pool would run full. */
uint64_t pool_reserve_sect(const struct autoextend_policy *policy, uint64_t data_sect)
{
	uint64_t free_percent = (uint64_t)MAX(100 - policy->threshold, 10);

	return MAX(data_sect / 100 * free_percent, MIN(data_sect / 2, RESERVE_SECT));
}

static bool is_low(const struct autoextend_policy *policy, uint64_t size_sect, uint64_t used_sect)
{
	return size_sect <= used_sect + pool_reserve_sect(policy, size_sect);
}

uint64_t pool_data_wanted_sect(const struct autoextend_policy *policy,
			       const struct pool_usage *usage)
{
	uint64_t size_sect = usage->data_sect;
	uint64_t step_sect = MAX(size_sect / 100 * (uint64_t)policy->percent,
				 MAX(pool_reserve_sect(policy, size_sect), MIB_SECT));

	while (is_low(policy, size_sect, usage->data_used_sect))
		size_sect += step_sect;
	return size_sect > usage->data_sect ? size_sect : 0;
}

/*
 * The metadata is checked again only after the data has grown, or the volumes have changed. Until
 * then, every chunk can get a mapping, and each active volume can copy those that it shares.
 */
static uint64_t metadata_reserve_sect(const struct pool_usage *usage)
{
	uint64_t mappings = usage->data_sect / usage->chunk_sect +
			    usage->data_used_sect / usage->chunk_sect * usage->active_volumes;

	return METADATA_SLACK_SECT + mappings / MAPPINGS_IN_SECT;
}

uint64_t pool_metadata_wanted_sect(const struct pool_usage *usage)
{
	uint64_t reserve_sect = metadata_reserve_sect(usage);

	if (usage->metadata_sect >= MIN(usage->metadata_used_sect + reserve_sect,
					POOL_METADATA_MAX_SECT))
		return 0;
	return MIN(usage->metadata_used_sect + 2 * reserve_sect, POOL_METADATA_MAX_SECT);
}

/* Small chunks make the first write after a snapshot cheap, but need more metadata. */
uint32_t pool_default_chunk_sect(uint64_t data_sect)
{
	uint32_t chunk_sect = CHUNK_MIN_SECT;

	while (data_sect / chunk_sect > CHUNKS_MAX)
		chunk_sect *= 2;
	return chunk_sect;
}

uint64_t pool_default_metadata_sect(uint64_t data_sect, uint32_t chunk_sect)
{
	const struct pool_usage empty = { .chunk_sect = chunk_sect, .data_sect = data_sect };

	return pool_metadata_wanted_sect(&empty);
}
