/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmirror-logdump on images in memory: each row of "Precedence" (doc/internals/disk-format.md), and
 * that no wrong byte in what counts is missed, nor makes less to copy.
 */
#include "tools/logdump/logdump_print.h"

#include <stdlib.h>
#include <string.h>

#include "lib/format/disk_hdr.h"
#include "test/lib/tap.h"

#define UUID		"LVM-a1"
#define DEV_BYTES	(512u << 10)
#define REGIONS		40000u	/* two pages, and two blocks of the classic area */
#define SLOTS		4u
#define EPOCH		7u
#define NOWHERE		UINT64_MAX

static uint8_t image[DEV_BYTES];
static uint64_t unreadable_off;
static struct disk_geom geom;
static struct bits map;
static struct logdump dumps[2], *const dump = &dumps[0];
static char text[1 << 16];

/* ---- images ---- */

static const struct bits *regions(uint64_t lo, uint64_t hi)
{
	bits_fill(&map, false);
	bits_set_range(&map, lo, hi);
	return &map;
}

static void classic_put(bool poison, const struct bits *oos)
{
	uint32_t nr;

	for (nr = 0; nr < geom.classic_pages; nr++)
		disk_classic_encode(&geom, nr, oos, poison, EPOCH, UUID,
				    image + nr * DISK_PAGE_BYTES);
}

static void map_put(uint32_t area, const struct bits *bits)
{
	struct disk_page_id id = { EPOCH, disk_uuid_hash(UUID), area, 0 };

	for (; id.page_nr < geom.map_pages; id.page_nr++)
		disk_page_encode(&geom, &id, bits,
				 image + (area == DISK_AREA_OOS ?
						  disk_oos_off(&geom, id.page_nr) :
						  disk_slot_off(&geom, area, id.page_nr)));
}

static struct disk_sb usual(void)
{
	return (struct disk_sb){
		.seq = 4, .epoch = EPOCH, .state = DISK_SB_ACTIVE, .gen = 3, .legs_hash = 0xabc,
		.dev_bytes = DEV_BYTES, .region_count = REGIONS, .region_size_sect = 1024,
		.slot_count = SLOTS, .uuid = UUID,
		.slot = { { DISK_SLOT_RUNNING, 11, { 0xa1 }, { 0xb1 } },
			  { DISK_SLOT_CLEAN, 12, { 0 }, { 0 } },
			  { DISK_SLOT_FREE, 13, { 0 }, { 0 } } },
	};
}

static void sb_put(unsigned int copy, struct disk_sb sb)
{
	disk_sb_encode(&sb, image + geom.sb_off[copy]);
}

/* 10 regions out of sync, 20 marked, 25 together; and bits in a free slot, which do not count. */
static void crashed(void)
{
	memset(image, 0, sizeof(image));
	unreadable_off = NOWHERE;
	classic_put(true, regions(0, 0));
	map_put(DISK_AREA_OOS, regions(32500, 32510));
	map_put(0, regions(32505, 32525));
	map_put(2, regions(1, 2));
	sb_put(0, usual());
	sb_put(1, usual());
}

/* ---- reading them ---- */

static int image_read(void *ctx, uint64_t off, uint8_t *page)
{
	CM_ASSERT(ctx == image && off % DISK_PAGE_BYTES == 0 && off < DEV_BYTES);
	if (off == unreadable_off)
		return -EIO;
	memcpy(page, image + off, DISK_PAGE_BYTES);
	return 0;
}

static int read_into(struct logdump *into)
{
	const struct logdump_dev dev = { DEV_BYTES, image_read, image };

	logdump_free(into);
	return logdump_read(&dev, into, NULL);
}

/* @fault: a part of the only one; NULL: there is none. */
static void is_read(const char *name, enum logdump_kind kind, uint64_t to_copy, const char *fault)
{
	IS_INT(read_into(dump), 0, "%s: read", name);
	IS_INT(dump->kind, kind, "%s: kind", name);
	IS_U64(bits_weight(&dump->to_copy), to_copy, "%s: to copy", name);
	if (IS_U64(dump->fault_count, !!fault, "%s: faults", name) && fault)
		OK(strstr(dump->fault[0].text, fault), "%s: \"%s\"", name, dump->fault[0].text);
}

static FILE *text_open(void)
{
	text[0] = '\0';
	return fmemopen(text, sizeof(text), "w");
}

static const char *shown(uint64_t runs_max)
{
	FILE *out = text_open();

	CM_ASSERT(!read_into(dump));
	logdump_show(out, dump, runs_max);
	fclose(out);
	return text;
}

/* The image as it is now against dumps[0]. */
static bool is_same(void)
{
	static const char *const names[] = { "a", "b" };
	FILE *out = text_open();
	bool is;

	CM_ASSERT(!read_into(&dumps[1]));
	is = logdump_compare(out, names, dumps, 9);
	fclose(out);
	return is;
}

/* ---- tests ---- */

static void test_classic(void)
{
	struct disk_classic_le *header = (struct disk_classic_le *)image;
	struct disk_sb sb = usual();

	crashed();
	classic_put(false, regions(39990, REGIONS));
	is_read("the kernel's header wins", LOGDUMP_CLASSIC, 10, NULL);
	unreadable_off = DISK_PAGE_BYTES;
	is_read("its second block lost", LOGDUMP_CLASSIC, REGIONS - 24576, "block 1");
	le64_set(&header->region_count, UINT64_MAX);
	is_read("as LVM makes it for --nosync", LOGDUMP_NEW_NOSYNC, 0, NULL);
	memset(header->bits, 0, sizeof(header->bits));
	is_read("and otherwise", LOGDUMP_NEW, 0, NULL);
	unreadable_off = geom.sb_off[1];
	is_read("a superblock that is not read", LOGDUMP_NEW, 0, "rewrites it");
	unreadable_off = NOWHERE;
	le64_set(&header->region_count, DEV_BYTES * 8);
	is_read("more bits than the device", LOGDUMP_UNUSABLE, 0, "4194304 regions");
	le64_set(&header->region_count, UINT64_MAX - 1);
	is_read("a count that wraps", LOGDUMP_UNUSABLE, 0, "regions");
	memset(image, 0, DISK_CLASSIC_BITS_OFF);
	is_read("wiped under a node", LOGDUMP_WIPED, 0, "while node 11");
	sb.seq++;
	sb.slot[0].state = DISK_SLOT_CLEAN;
	sb_put(1, sb);
	is_read("wiped after it", LOGDUMP_WIPED, 0, NULL);
	unreadable_off = geom.sb_off[0];
	is_read("unless the other copy knows better", LOGDUMP_WIPED, 0, "not activated");
	unreadable_off = 0;
	IS_INT(read_into(dump), -EIO, "no header to be read");
}

static void test_newer_copy(unsigned int copy)
{
	struct disk_sb sb = usual();

	crashed();
	sb.seq++;
	sb.slot[0].state = DISK_SLOT_FREE;
	sb_put(copy, sb);
	is_read("the newer copy counts", LOGDUMP_CLUSTERED, 10, NULL);
	sb.epoch++;
	sb_put(copy, sb);
	is_read("unless of another epoch", LOGDUMP_CLUSTERED, 25, "another activation");
	sb.epoch--;
	sb.state = DISK_SB_CLEAN;
	sb_put(copy, sb);
	is_read("or clean", LOGDUMP_CLUSTERED, 25, "another activation");
	sb.state = DISK_SB_ACTIVE;
	sb.dev_bytes *= 2;
	sb_put(copy, sb);
	is_read("or of another device", LOGDUMP_CLUSTERED, 25, "another size");
	sb.dev_bytes /= 2;
	sb.region_count = DISK_REGIONS_MAX;
	sb_put(copy, sb);
	is_read("or too large for this one", LOGDUMP_CLUSTERED, 25, "another size");
	sb.region_count = REGIONS;
	sb.uuid[0]++;
	sb_put(copy, sb);
	is_read("or of another mirror", LOGDUMP_CLUSTERED, 25, "another mirror");
	image[geom.sb_off[!copy] + 99]++;
	is_read("and then none", LOGDUMP_UNUSABLE, 0, "wrong checksum");
}

static void test_other_copy(void)
{
	struct disk_sb_le *later = (struct disk_sb_le *)(image + geom.sb_off[1]);
	struct disk_sb sb = usual();

	crashed();
	le32_set(&later->version, DISK_SB_VERSION + 1);
	le32_set(&later->csum, disk_block_csum(later));
	is_read("a later version beside a good copy", LOGDUMP_UNUSABLE, 0, "later version");
	memset(later, 0, sizeof(*later));
	is_read("one copy gone", LOGDUMP_CLUSTERED, 25, "copy 1: overwritten");
	sb.state = DISK_SB_IMPORT;
	sb_put(0, sb);
	is_read("in an import it has not come yet", LOGDUMP_CLUSTERED, 25, NULL);
	sb.epoch++;
	sb_put(1, sb);
	is_read("an import under an older poison", LOGDUMP_REIMPORT, 0, NULL);
	crashed();
	unreadable_off = geom.sb_off[0];
	is_read("one copy cannot be read", LOGDUMP_CLUSTERED, 25, "rewrites it");
}

static void test_pages(void)
{
	crashed();
	is_read("after a crash", LOGDUMP_CLUSTERED, 25, NULL);
	image[disk_slot_off(&geom, 2, 0) + 99]++;
	is_read("a free slot is not read", LOGDUMP_CLUSTERED, 25, NULL);
	unreadable_off = disk_slot_off(&geom, 0, 1);
	is_read("a page lost", LOGDUMP_CLUSTERED, REGIONS - 32500, "slot 0: page 1: Input/output");
}

static void test_wrong_bytes(const char *name, uint64_t off, uint32_t len_bytes)
{
	uint32_t i, missed = 0;

	crashed();
	for (i = 0; i < len_bytes; i++) {
		image[off + i] ^= 0x10;
		missed += read_into(dump) || !dump->fault_count ||
			  (dump->kind != LOGDUMP_UNUSABLE &&
			   bits_weight_range(&dump->to_copy, 32500, 32525) != 25);
		image[off + i] ^= 0x10;
	}
	IS_U64(missed, 0, "each wrong byte in %s is found, and loses no region", name);
}

static void test_show(void)
{
	struct disk_sb sb = usual();
	uint32_t i;

	crashed();
	IS_STR(shown(9),
	       "format       clustered: active, or left by a crash\n"
	       "device size  524288 bytes\n"
	       "uuid         LVM-a1\n"
	       "region size  512 KiB\n"
	       "epoch        7\n"
	       "legs         generation 3, hash 0000000000000abc\n"
	       "out of sync  10 of 40000 regions\n"
	       "             32500-32509\n"
	       "slot 0       node 11, running, 20 marked\n"
	       "             machine a1000000000000000000000000000000\n"
	       "             boot    b1000000000000000000000000000000\n"
	       "             32505-32524\n"
	       "slot 1       node 12, left cleanly\n"
	       "to copy      25 of 40000 regions\n"
	       "             32500-32524\n", "show");
	sb.seq++;
	sb.slot[0].boot_id[0] = 0;
	sb_put(1, sb);
	OK(strstr(shown(9), "node 11, left with dirty bits, 20 marked"), "no boot id");
	memset(sb.slot[0].boot_id, 0xff, 16);
	sb_put(1, sb);
	OK(strstr(shown(9), "node 11, may be running, 20 marked"), "a guess");

	regions(REGIONS - 1, REGIONS);
	for (i = 0; i < 24; i += 2)
		bits_set(&map, 10000 + i);
	classic_put(false, &map);
	OK(strstr(shown(2), " 10000 10002 and 11 more (--all)\n"), "the first runs");
	OK(strstr(shown(13), " 10020\n             10022 39999\n"), "all, within 80 columns");

	memcpy(sb.uuid, "\033[2J\x9b", 6);
	disk_classic_encode(&geom, 0, &map, true, EPOCH, sb.uuid, image);
	sb_put(0, sb);
	OK(strstr(shown(9), " ?[2J?\n"), "a uuid does not steer the terminal");
}

static void test_compare(void)
{
	struct disk_sb sb = usual();

	crashed();
	CM_ASSERT(!read_into(dump));
	sb.seq++;
	sb_put(1, sb);
	OK(is_same() && !*text, "other bytes that mean the same: not a word");
	map_put(DISK_AREA_OOS, regions(32500, 32505));
	OK(!is_same() && strstr(text, "  only <     32505-32509\n"), "fewer regions");
	map_put(DISK_AREA_OOS, regions(32500, 32510));
	map_put(0, regions(32507, 32527));
	OK(!is_same() && strstr(text, "  only <     32505-32506\n  only >     32525-32526\n"),
	   "as many, but others");
	crashed();
	image[geom.sb_off[0] + 99]++;
	OK(!is_same(), "damage is a difference");
	IS_STR(text, "b: superblock copy 0: wrong checksum; the other one is enough\n", "and said");
	crashed();
	classic_put(false, regions(32500, 32510));
	OK(!is_same() && !strstr(text, "out of sync"), "the same regions in the two formats");
	OK(strstr(text, "node 12, left cleanly\n  >          -\n"), "what only one of them has");
	le64_set(&((struct disk_classic_le *)image)->region_count, 32505);
	OK(!is_same() && strstr(text, "  only <     32505-32509\n"), "of two lengths");
}

static void record_put(uint32_t place, uint64_t gen, uint32_t current)
{
	const struct leg_record record = {
		.count = 2, .id = { 0xa, 0xb },
		.states = { .gen = gen, .live = current, .current = current, .committed = current,
			    .since_s = { 86400 } },
	};

	leg_record_encode(&record, UUID, image + leg_record_off(&geom, place));
}

static void test_leg_records(void)
{
	struct disk_sb sb = usual();

	crashed();
	record_put(0, 8, 3);
	record_put(1, 8, 3);
	OK(!strstr(shown(9), "leg record"), "format 1 ignores leftover leg records");
	sb.has_legs = true;
	sb_put(0, sb);
	sb_put(1, sb);
	is_read("format 2", LOGDUMP_CLUSTERED, 25, NULL);
	record_put(0, 9, 2);
	OK(!is_same() && strstr(text, "generation 9"), "a stale log copy differs");
	OK(strstr(shown(9), "id 0000000a, failed since 1970-01-02 00:00:00 UTC\n"),
	   "the first record takes precedence");
	image[leg_record_off(&geom, 0) + 30]++;
	is_read("one damaged record", LOGDUMP_CLUSTERED, 25, "the other one is enough");
	classic_put(false, regions(0, 0));
	OK(strstr(shown(9), "generation 8"), "an exported log keeps its records");
	unreadable_off = leg_record_off(&geom, 1);
	OK(strstr(shown(9), "does not say which legs are current"), "both records are lost");
}

int main(void)
{
	if (disk_geom_init(&geom, DEV_BYTES, REGIONS, 1024, SLOTS, NULL) ||
	    bits_alloc(&map, REGIONS))
		abort();
	test_classic();
	test_newer_copy(0);
	test_newer_copy(1);
	test_other_copy();
	test_pages();
	test_wrong_bytes("the header", 0, offsetof(struct disk_classic_le, legs_equal));
	test_wrong_bytes("a superblock", geom.sb_off[1], DISK_PAGE_BYTES);
	test_wrong_bytes("a page of the out-of-sync bits", disk_oos_off(&geom, 0), DISK_PAGE_BYTES);
	test_wrong_bytes("a page of a slot", disk_slot_off(&geom, 0, 1), DISK_PAGE_BYTES);
	test_show();
	test_compare();
	test_leg_records();
	return tap_done();
}
