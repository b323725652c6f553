/* SPDX-License-Identifier: GPL-2.0-only */
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

#include "lib/mirror/baseline.h"
#include "test/lib/tap.h"

#define CELL	2048ULL
#define START	(5 * CELL)

static char path[32];
static struct baseline baseline = { .path = path, .cell_bytes = CELL };

/* A letter is the content of a differing sector, and four sectors are a cell. */
static uint64_t scrub(const char *sectors)
{
	uint64_t new_sect;

	CM_ASSERT(!baseline_load(&baseline, START, strlen(sectors) * 512));
	for (uint64_t i = 0; sectors[i]; i++)
		if (sectors[i] != '.')
			baseline_add(&baseline, START + i * 512, (uint8_t)sectors[i]);
	new_sect = baseline_new_sect(&baseline, 0, 2 * START);
	baseline_store(&baseline);
	return new_sect;
}

int main(void)
{
	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", memfd_create("baseline", 0));
	IS_INT(scrub("aaaabb...."), 0, "nothing is new at first");
	IS_INT(scrub("aaa.bb...."), 0, "or after a write");
	IS_INT(scrub("....bb..xx"), 2, "writes hide no damage in another cell");
	IS_INT(scrub("....bb..xx"), 2, "it stays new");
	IS_INT(scrub("a...bb...."), 1, "a sector that was equal must stay so");
	IS_INT(scrub(".....bb..."), 1, "a difference has moved within its cell");
	IS_INT(scrub("....bx...."), 1, "a first write has reached only one leg");

	CM_ASSERT(!baseline_load(&baseline, START, 4 * CELL));
	IS_INT(baseline_skip(&baseline, START, 4 * CELL), 2 + 4, "an unknown cell may differ");
	baseline_store(&baseline);
	IS_INT(scrub("....bb......cccc"), 0, "skipped cells do not become equal");

	baseline.ignores_contents = true;
	IS_INT(scrub("x...by...."), 1, "contents can be ignored");
	baseline.legs_hash++;
	IS_INT(scrub("xxxxxxxxxx"), 0, "other legs have another baseline");
	baseline.path = "";
	IS_INT(scrub("yyyyyyyyyy"), 0, "an unusable file causes no alarm");
	baseline_free(&baseline);

	IS_INT(baseline_cell_bytes(16ULL << 30, 2 << 20), 256 << 10, "cells grow with the mirror");
	IS_INT(baseline_cell_bytes(1ULL << 40, 2 << 20), 2 << 20, "up to a region");
	IS_INT(baseline_cell_bytes(1ULL << 40, 64 << 20), 4 << 20, "or a chunk");
	return tap_done();
}
