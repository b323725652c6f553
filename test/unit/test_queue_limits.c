/* SPDX-License-Identifier: GPL-2.0-only */
/* When a device needs a new table for its limits, and the record of a PV's sector size. */
#include <string.h>

#include "lib/device/queue_limits.h"
#include "lib/format/sector_record.h"
#include "test/lib/tap.h"

#define PV "aaaaaa-bbbb-cccc-dddd-eeee-ffff-gggggg"

static void outdated(void)
{
	static const struct {
		const char *name;
		struct queue_limits other;
		bool if_gained, if_lost;
	} cases[] = {
		{ "nothing", { .sector_bytes = 512 }, false, false },
		{ "a cache", { 512, .has_cache = true }, true, false },
		{ "FUA", { 512, .has_fua = true }, true, false },
		{ "discards", { 512, .has_discard = true }, true, true },
		{ "write-zeroes", { 512, .has_write_zeroes = true }, true, true },
		{ "large sectors and discards", { 4096, .has_discard = true }, false, true },
		{ "large sectors and a cache", { 4096, .has_cache = true }, true, true },
	};
	const struct queue_limits plain = { .sector_bytes = 512 };

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		IS_INT(queue_limits_are_outdated(plain, cases[i].other), cases[i].if_gained,
		       "it gains %s", cases[i].name);
		IS_INT(queue_limits_are_outdated(cases[i].other, plain), cases[i].if_lost,
		       "it loses %s", cases[i].name);
	}
}

static void record(void)
{
	static const char head[] = "cMss\1\0\0\0\0\20\0\0" PV "\0";
	uint8_t page[DISK_PAGE_BYTES];
	uint32_t accepted = 0;

	sector_record_encode(PV, 4096, page);
	OK(!memcmp(page, head, sizeof(head)), "the documented bytes");
	IS_INT(sector_record_decode(page, PV), 4096, "its PV");
	IS_INT(sector_record_decode(page, "another"), 0, "another PV");
	for (size_t i = 0; i < sizeof(head) + 4; i++) {
		page[i] ^= 0x18U;
		accepted += sector_record_decode(page, PV);
		page[i] ^= 0x18U;
	}
	IS_INT(accepted, 0, "a wrong byte");
	sector_record_encode(PV, 3000, page);
	IS_INT(sector_record_decode(page, PV), 0, "an impossible size");
}

int main(void)
{
	outdated();
	record();
	return tap_done();
}
