/* SPDX-License-Identifier: GPL-2.0-only */
/* test_compare.c - cmirrorctl check's comparison, of legs in memory. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/mirror/compare.h"
#include "test/lib/tap.h"

#define SIZE_BYTES	(9u * 1048576 + 512)	/* three chunks, and an odd end */
#define NONE		UINT64_MAX

static uint8_t legs[3][SIZE_BYTES];
static struct {
	uint64_t bad_from[3], bad_to[3];	/* bytes that cannot be read */
	uint64_t hot;				/* a byte that is always being written */
	uint8_t version;
} disks;
static struct compare compare;

static int leg_read(void *ctx, uint32_t leg, uint64_t off, uint8_t *buf, size_t len_bytes)
{
	(void)ctx;
	CM_ASSERT(off + len_bytes <= SIZE_BYTES && !(off % 512) && !(len_bytes % 512) &&
		  !((uintptr_t)buf % 512));
	if (off < disks.bad_to[leg] && disks.bad_from[leg] < off + len_bytes)
		return -EIO;
	if (disks.hot != NONE)
		legs[leg][disks.hot] = ++disks.version;
	memcpy(buf, legs[leg] + off, len_bytes);
	return 0;
}

static void begin(uint32_t leg_count, uint64_t region_bytes)
{
	compare_free(&compare);
	compare = (struct compare){.leg_count = leg_count, .size_bytes = SIZE_BYTES,
				   .region_bytes = region_bytes, .read = leg_read};
	memset(legs, 0, sizeof(legs));
	memset(&disks, 0, sizeof(disks));
	disks.hot = NONE;
}

static int pass(uint32_t *leg)
{
	int r = 0;

	while (!r && compare.done_bytes < SIZE_BYTES)
		r = compare_next(&compare, leg);
	return r;
}

/* "REGION:VERDICT:LEGS@BYTE[!][?UNREAD] ..." after @count rounds. */
static const char *rounds(unsigned int count)
{
	static const char *const name[] = {"open", "equal", "differ", "unread"};
	static char text[256];
	int len = 0;

	*text = 0;
	for (struct compare_suspect *at = compare.suspect; at < compare.suspect + compare.count;
	     at++) {
		for (unsigned int i = 0; i < count && at->verdict == COMPARE_OPEN; i++)
			compare_again(&compare, at);
		len += snprintf(text + len, sizeof(text) - (size_t)len, "%s%u:%s:%u@%llu%s",
				len ? " " : "", at->region_nr, name[at->verdict], at->legs,
				(unsigned long long)at->off, at->is_outvoted ? "!" : "");
		if (at->unread)
			len += snprintf(text + len, sizeof(text) - (size_t)len, "?%u", at->unread);
	}
	return text;
}

static const char *all(void)
{
	uint32_t leg;

	CM_ASSERT(!pass(&leg));
	return rounds(6);
}

static void test_bytes(void)
{
	begin(3, 65536);
	IS_STR(all(), "", "equal legs");
	begin(3, 65536);
	legs[1][0] = legs[2][SIZE_BYTES - 1] = legs[0][4194304] = 1;
	legs[1][70000] = 1;
	legs[2][70000] = 2;
	IS_STR(all(), "0:differ:2@0 1:differ:6@70000 64:differ:6@4194304! 144:differ:4@9437695",
	       "one byte of each leg; three that all differ outvote nobody");
	begin(2, 1024);
	legs[1][3071] = 1;
	IS_STR(all(), "2:differ:2@3071", "regions smaller than a block");
	begin(3, 8 << 20);
	legs[1][5] = legs[0][5000000] = 1;
	IS_STR(all(), "0:differ:6@5000000!", "one larger than a chunk, outvoted in its second");
}

static void test_writes(void)
{
	uint32_t leg;

	begin(2, 65536);
	legs[0][100] = 1;
	CM_ASSERT(!pass(&leg));
	IS_STR(rounds(1), "0:open:2@100", "the same once is not enough");
	legs[1][100] = 1;
	IS_STR(rounds(1), "0:equal:0@0", "a write that was under way");
	begin(2, 65536);
	disks.hot = 10;
	IS_STR(all(), "0:open:2@10", "a block that never rests is no difference");
	begin(2, 65536);
	disks.hot = 10;
	legs[1][60000] = 1;
	IS_STR(all(), "0:differ:2@60000", "and hides none");
	begin(3, 65536);
	legs[2][7] = legs[0][9000] = 1;
	CM_ASSERT(!pass(&leg));
	legs[1][9000] = legs[2][9000] = 1;
	IS_STR(rounds(4), "0:differ:4@7", "a write under way outvotes nobody");
}

static void test_errors(void)
{
	uint32_t leg = 0;

	begin(3, 65536);
	disks.bad_from[1] = 65536 + 512;
	disks.bad_to[1] = 65536 + 1024;
	legs[1][200000] = 1;
	IS_STR(all(), "1:unread:0@0?2 3:differ:2@200000", "a bad sector costs its region only");
	begin(2, 8 << 20);
	legs[1][5] = 1;
	disks.bad_from[0] = 5000000;
	disks.bad_to[0] = 5000001;
	IS_STR(all(), "0:unread:2@5?1", "that the first leg is unreadable counts before a "
	       "difference");
	begin(2, 65536);
	legs[1][5] = 1;
	CM_ASSERT(!pass(&leg));
	disks.bad_to[1] = 512;
	IS_STR(rounds(1), "0:unread:2@5?2", "what cannot be read any more");
	begin(3, 65536);
	legs[0][100] = 1;
	disks.bad_from[2] = 5000;
	disks.bad_to[2] = 5001;
	IS_STR(all(), "0:unread:2@100?4", "a difference is not forgotten for a bad sector");
	begin(2, 65536);
	disks.bad_from[1] = 100;
	disks.bad_to[1] = SIZE_BYTES;
	OK(pass(&leg) == -EIO && leg == 1 && compare.count == 64, "a dead leg is given up");
}

static bool block_note(void *text, const struct compare_bad_block *block)
{
	snprintf(strchr(text, 0), 32, "%llu?%u%s ", (unsigned long long)block->off, block->unread,
		 block->has_copy ? "" : "!");
	return true;
}

static void test_damage(void)
{
	struct compare_sectors sectors;
	char text[256] = "";

	begin(2, 8u << 20);
	legs[0][0] = legs[0][511] = legs[0][5000000] = legs[1][512] = 1;
	disks.hot = 2000;
	all();
	IS_INT(compare_count(&compare, compare.suspect).differing, 3, "no write is counted");
	compare.zeroed_legs = 1;
	sectors = compare_count(&compare, compare.suspect);
	OK(sectors.differing == 2 && sectors.zeroed == 1, "zeros are excused only on that leg");
	begin(2, 65536);
	disks.hot = 2000;
	all();
	legs[1][9000] = 1;
	compare_skip_writes(&compare, compare.suspect);
	IS_STR(rounds(2), "0:differ:2@9000", "a difference among writes takes two rounds");
	legs[1][9000] = 0;
	compare_skip_writes(&compare, compare.suspect);
	IS_INT(compare.suspect->verdict, COMPARE_EQUAL, "writes alone take none");
	begin(3, 8u << 20);
	disks.bad_from[0] = 409600 + 4000;
	disks.bad_to[0] = 409600 + 4100;
	legs[2][409600] = 1;
	all();
	compare_bad_blocks(&compare, compare.suspect, block_note, text);
	IS_STR(text, "409600?1! 413696?1 ", "a bad block has a copy only if the others agree");
}

int main(void)
{
	test_bytes();
	test_writes();
	test_errors();
	test_damage();
	compare_free(&compare);
	return tap_done();
}
