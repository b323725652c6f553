/* SPDX-License-Identifier: GPL-2.0-only */
/* The sizes that automatic extension gives the snapshots of an origin. */
#include "lib/lvm/autoextend.h"
#include "test/lib/tap.h"

#define MIB	2048ULL
#define GIB	(1024 * MIB)
#define EXTENT	(4 * MIB)

static const struct autoextend_policy usual = { 70, 20 };

static void test_one_store(void)
{
	static const struct {
		struct autoextend_policy policy;
		uint64_t store_sect, used_sect, want_sect;
	} cases[] = {
		{ { 70, 20 }, 1000, 700, 0 },	  { { 70, 20 }, 1000, 701, 1200 },
		{ { 70, 20 }, 1000, 980, 1401 },  { { 10, 20 }, 1000, 500, 0 },
		{ { 100, 20 }, 1000, 1000, 0 },	  { { 70, 0 }, 1000, 900, 0 },
		{ { 70, 20 }, 8240, 8240, 0 },	  { { 70, INT64_MAX }, 8000, 7000, 8240 },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		struct store_usage usage = { 8, 8192, cases[i].store_sect, cases[i].used_sect,
					     false };

		IS_U64(autoextend_size_sect(&cases[i].policy, &usage), cases[i].want_sect,
		       "autoextend %zu", i);
	}
}

static struct store_growth store_of(uint64_t store_sect, uint64_t used_sect, uint64_t room_sect)
{
	return (struct store_growth){
		.usage = { 8, 1024 * GIB, store_sect, used_sect, used_sect == store_sect },
		.room_sect = room_sect,
	};
}

static void test_together(void)
{
	struct store_growth store[] = {
		store_of(100 * MIB, 80 * MIB, 999 * GIB), store_of(100 * MIB, 60 * MIB, 999 * GIB),
		store_of(GIB, 10 * MIB, 999 * GIB),
	};

	autoextend_plan(&usual, EXTENT, store, 3);
	IS_U64(store[0].size_sect, 120 * MIB, "a store above the threshold grows by the policy");
	IS_U64(store[1].size_sect + store[2].size_sect, 0, "the others stay");

	store[0] = store_of(100 * MIB, 100 * MIB, 999 * GIB);
	autoextend_plan(&usual, EXTENT, store, 3);
	IS_U64(store[0].size_sect, 400 * MIB, "a small, full store gets four times its size");
	IS_U64(store[1].size_sect, 360 * MIB, "one that would be next gets the same free space");
	IS_U64(store[2].size_sect, 0, "one that has it stays");

	store[1].usage.origin_sect = 128 * MIB;
	autoextend_plan(&usual, EXTENT, store, 3);
	IS_U64(store[1].size_sect, 132 * MIB, "none grows beyond what it can use");

	store[0] = store_of(100 * GIB, 100 * GIB, 999 * GIB);
	autoextend_plan(&(struct autoextend_policy){ 95, 10 }, EXTENT, store, 1);
	IS_U64(store[0].size_sect, 110 * GIB, "a large one grows by the policy");
	autoextend_plan(&(struct autoextend_policy){ 100, 20 }, EXTENT, store, 3);
	IS_U64(store[0].size_sect + store[1].size_sect, 0, "none grows while the policy is off");
}

static void test_little_room(void)
{
	struct store_growth store[] = {
		store_of(100 * MIB, 100 * MIB, 84 * MIB), store_of(100 * MIB, 100 * MIB, 0),
		store_of(GIB, 0, 84 * MIB),
	};

	autoextend_plan(&usual, EXTENT, store, 3);
	IS_U64(store[0].size_sect, 120 * MIB, "those that grow share half of the room");
	IS_U64(store[1].size_sect, 104 * MIB, "a store asks for an extent even without room");
	IS_U64(store[2].size_sect, 0, "one that does not grow takes no share");
}

static bool is_on_with(const char *text)
{
	struct dm_config_tree *config = dm_config_from_string(text);
	struct autoextend_policy policy = autoextend_policy_of(config);

	dm_config_destroy(config);
	return autoextend_is_on(&policy);
}

static void test_settings(void)
{
	OK(is_on_with(AUTOEXTEND_THRESHOLD "=70 " AUTOEXTEND_PERCENT "=20"), "on");
	OK(!is_on_with(AUTOEXTEND_THRESHOLD "=100 " AUTOEXTEND_PERCENT "=20"), "off by default");
	OK(!is_on_with(AUTOEXTEND_THRESHOLD "=70 " AUTOEXTEND_PERCENT "=20 "
		       "activation/monitoring=0"), "off without monitoring");
}

int main(void)
{
	test_settings();
	test_one_store();
	test_together();
	test_little_room();
	return tap_done();
}
