/* SPDX-License-Identifier: GPL-2.0-only */
/* test_pool_growth.c - when a thin pool grows, and to which size. */
#include "lib/lvm/lvm_config.h"
#include "lib/lvm/pool_growth.h"
#include "test/lib/random.h"
#include "test/lib/tap.h"

#define MIB	2048ULL
#define GIB	(1024 * MIB)
#define CHUNK	128U

static struct autoextend_policy policy_of(const char *text)
{
	CONFIG_AUTO *config = dm_config_from_string(text);

	return pool_growth_policy_of(config);
}

static uint64_t wanted(const char *config, uint64_t size_sect, uint64_t used_sect)
{
	const struct autoextend_policy policy = policy_of(config);

	return pool_data_wanted_sect(&policy, &(struct pool_usage){
		.chunk_sect = CHUNK, .data_sect = size_sect, .data_used_sect = used_sect });
}

static void test_data(void)
{
	static const char usual[] = "activation/thin_pool_autoextend_threshold=100";
	static const char early[] = "activation/thin_pool_autoextend_threshold=70";

	IS_U64(wanted(usual, GIB, 500 * MIB), 0, "a small pool stays until it is half full");
	IS_U64(wanted(usual, GIB, 512 * MIB), 3 * GIB / 2, "and then grows with LVM's defaults");
	IS_U64(wanted(usual, 20 * GIB, 15 * GIB), 0, "a larger one has room for a fast writer");
	IS_U64(wanted(usual, 20 * GIB, 16 * GIB), 24 * GIB, "and keeps that");
	IS_U64(wanted(usual, 1000 * GIB, 899 * GIB), 0, "a huge one is used to 90%%");
	IS_U64(wanted(usual, 1000 * GIB, 900 * GIB), 1200 * GIB, "and grows by LVM's percentage");
	IS_U64(wanted(early, 1000 * GIB, 700 * GIB), 1300 * GIB,
	       "a threshold makes it earlier, and no step is smaller than the reserve");
	IS_U64(wanted(usual, GIB, GIB), 5 * GIB / 2, "a full pool takes several steps at once");
}

static void test_metadata(void)
{
	struct pool_usage usage = { CHUNK, 10 * GIB, 0, pool_default_metadata_sect(10 * GIB, CHUNK),
				    0, 1 };

	IS_U64(usage.metadata_sect, 36 * MIB, "a new pool has room for twice its mappings");
	usage.data_used_sect = 5 * GIB;
	usage.metadata_used_sect = 3 * MIB;
	IS_U64(pool_metadata_wanted_sect(&usage), 0, "which lasts for one guest");
	usage.active_volumes = 8;
	IS_U64(pool_metadata_wanted_sect(&usage), 119 * MIB, "but not for eight clones");
	usage.data_sect = 100000 * GIB;
	IS_U64(pool_metadata_wanted_sect(&usage), POOL_METADATA_MAX_SECT, "dm-thin has a limit");
	usage.metadata_sect = POOL_METADATA_MAX_SECT;
	IS_U64(pool_metadata_wanted_sect(&usage), 0, "at which it stays");
	IS_INT(pool_default_chunk_sect(1024 * GIB), CHUNK, "chunks are small up to 1 TiB");
	IS_INT(pool_default_chunk_sect(1025 * GIB), 2 * CHUNK, "and larger beyond");
}

static void test_growth_ends(void)
{
	uint64_t seed = 1;
	int repeats = 0, grown = 0;

	for (int i = 0; i < 10000; i++) {
		const struct autoextend_policy policy = { random_between(&seed, 50, 100),
							  random_between(&seed, 0, 99) };
		struct pool_usage u = { .chunk_sect = CHUNK, .active_volumes = (size_t)i % 9 };

		u.data_sect = (uint64_t)random_between(&seed, 1, 1 << i % 24) * CHUNK;
		u.data_used_sect = u.data_sect * (uint64_t)random_between(&seed, 0, 100) / 100;
		u.metadata_sect = (uint64_t)random_between(&seed, MIB, GIB);
		u.metadata_used_sect = (uint64_t)random_between(&seed, 0, (int)u.metadata_sect);
		grown += pool_data_wanted_sect(&policy, &u) != 0;
		u.data_sect = pool_data_wanted_sect(&policy, &u) ?: u.data_sect;
		u.metadata_sect = pool_metadata_wanted_sect(&u) ?: u.metadata_sect;
		repeats += pool_data_wanted_sect(&policy, &u) || pool_metadata_wanted_sect(&u);
	}
	OK(grown > 1000 && !repeats, "none of %d extensions is followed by another", grown);
}

int main(void)
{
	test_data();
	test_metadata();
	test_growth_ends();
	return tap_done();
}
