/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pool_growth.h - when a thin pool grows, and to which size.
 *
 * Invariant: at a size that these functions return, the same usage asks for no more growth. Pure.
 */
#ifndef CM_POOL_GROWTH_H
#define CM_POOL_GROWTH_H

#include "lib/lvm/autoextend.h"

#define POOL_METADATA_MAX_SECT	33292800ULL	/* dm-thin uses no more */

struct pool_usage {
	uint32_t chunk_sect;
	uint64_t data_sect, data_used_sect;
	uint64_t metadata_sect, metadata_used_sect;
	size_t active_volumes;
};

/* From the result of lvm_config_read(). A pool grows unless the percentage is 0. */
struct autoextend_policy pool_growth_policy_of(const struct dm_config_tree *config);

/* Returns how much of a pool of @data_sect is to stay free. It grows when no more than that is. */
uint64_t pool_reserve_sect(const struct autoextend_policy *policy, uint64_t data_sect);
/* These two return the size that the mirror should have, or 0 if its present size will do. */
uint64_t pool_data_wanted_sect(const struct autoextend_policy *policy,
			       const struct pool_usage *usage);
uint64_t pool_metadata_wanted_sect(const struct pool_usage *usage);

/* These two return the defaults for a new pool. */
uint32_t pool_default_chunk_sect(uint64_t data_sect);
uint64_t pool_default_metadata_sect(uint64_t data_sect, uint32_t chunk_sect);

#endif
