// SPDX-License-Identifier: GPL-2.0-only
/*
 * cmk_map.c - which regions are out of sync, which are frozen, and which writes wait.
 *
 * Hot I/O reads oos, frozen and the mode without the lock, so each word changes in one store.
 */
#include <linux/mm.h>

#include "mirror/cmk.h"

static unsigned long *map_create(const struct cmk_log *log)
{
	return kvcalloc(BITS_TO_LONGS(log->region_count), sizeof(long), GFP_KERNEL);
}

int cmk_maps_create(struct cmk_log *log)
{
	unsigned long **map[] = {
		&log->oos, &log->frozen, &log->marks, &log->dirty, &log->recent, &log->voids,
		&log->durable, &log->copying, &log->used,
	};
	int i;

	for (i = 0; i < ARRAY_SIZE(map); i++) {
		*map[i] = map_create(log);
		if (!*map[i])
			return -ENOMEM;
	}
	return 0;
}

void cmk_maps_destroy(struct cmk_log *log)
{
	kvfree(log->oos);
	kvfree(log->frozen);
	kvfree(log->marks);
	kvfree(log->dirty);
	kvfree(log->recent);
	kvfree(log->voids);
	kvfree(log->durable);
	kvfree(log->copying);
	kvfree(log->used);
}

/* ---- what the daemon says ---- */

static void held_wake(struct cmk_log *log)
{
	if (!log->has_held)
		return;
	log->has_held = false;
	cmk_target_wake(log);
}

static void byte_change(struct cmk_log *log, u8 op, u64 first, u8 byte)
{
	u32 i = BIT_WORD(first), shift = first % BITS_PER_LONG;
	unsigned long covered = (BIT(min_t(u64, 8, log->region_count - first)) - 1) << shift;
	unsigned long named = ((unsigned long)byte << shift) & covered;
	unsigned long word = log->oos[i];

	if (op == CMIRROR_OP_SET)
		word |= named;
	else if (op == CMIRROR_OP_CLEAR)
		word &= ~named;
	else
		word = (word & ~covered) | named;
	log->oos_count -= hweight_long(log->oos[i]);
	log->oos_count += hweight_long(word);
	WRITE_ONCE(log->oos[i], word);
}

void cmk_oos_change(struct cmk_log *log, u8 op, u64 first, const u8 *bits, u32 bytes)
{
	u32 i;

	for (i = 0; i < bytes; i++)
		byte_change(log, op, first + i * 8, bits[i]);
	if (op != CMIRROR_OP_CLEAR)
		log->oos_durable = false;
	held_wake(log);
}

void cmk_frozen_change(struct cmk_log *log, u64 lo, u64 hi, bool is_frozen)
{
	u64 r;

	for (r = lo; r < hi; r++)
		assign_bit(r, log->frozen, is_frozen);
	held_wake(log);
}

void cmk_mode_change(struct cmk_log *log, u8 mode)
{
	if (log->mode == mode)
		return;
	WRITE_ONCE(log->mode, mode);
	held_wake(log);
}

/* ---- writes ---- */

static bool frozen_is_held(struct cmk_log *log, u64 region)
{
	const struct cmk_freeze *freeze = cmk_freeze_of(log, region);

	if (freeze && time_after_eq(jiffies, freeze->void_at) &&
	    !__test_and_set_bit(region, log->voids))
		cmk_ask(log, CMIRROR_ASK_VOID);
	return true;
}

static bool mode_is_held(const struct cmk_log *log, u64 region)
{
	switch (log->mode) {
	case CMIRROR_MODE_ALL:
		return false;
	case CMIRROR_MODE_IN_SYNC:
		return test_bit(region, log->oos);
	default:
		return test_bit(region, log->oos) || !test_bit(region, log->durable);
	}
}

bool cmk_region_is_held(struct cmk_log *log, u64 region)
{
	bool is_held = test_bit(region, log->frozen) ? frozen_is_held(log, region)
						     : mode_is_held(log, region);

	log->has_held |= is_held;
	return is_held;
}
