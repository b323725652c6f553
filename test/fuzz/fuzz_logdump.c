/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Two log devices for cmirror-logdump, one behind the other. Of each its size, then every block as
 * it is asked for: what to do with it, a length, and so many bytes of its front.
 */
#include "test/fuzz/fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "lib/format/disk_hdr.h"
#include "tools/logdump/logdump_print.h"

#define UUID		"LVM-a1"
#define DEV_BYTES_MAX	(512u << 10)
#define PRINTED_MAX	40000u	/* regions: more take long, and are nothing new */
#define RUNS_MAX	3u

enum { BLOCK_UNREAD = 1, BLOCK_POISON = 2, BLOCK_PAGE = 4, BLOCK_SUMMED = 8 };

struct device {
	struct buf_rd *rd;
	uint64_t size_bytes;
};

static void mend(uint8_t flags, uint8_t *page)
{
	struct disk_classic_le *le = (struct disk_classic_le *)page;

	if (flags & (BLOCK_POISON | BLOCK_PAGE))	/* it has the same place in both */
		le64_set(&le->uuid_hash, disk_uuid_hash(UUID));
	if (flags & BLOCK_POISON)
		le32_set(&le->csum, cm_crc32c(0, le, offsetof(struct disk_classic_le, csum)));
	if (flags & BLOCK_SUMMED)
		le32_set((struct le32 *)(page + DISK_CSUM_OFF), disk_block_csum(page));
}

static int block_read(void *ctx, uint64_t off, uint8_t *page)
{
	const struct device *device = ctx;
	uint8_t flags = rd_u8(device->rd), *front;
	size_t len_bytes = rd_u16(device->rd) % DISK_PAGE_BYTES;

	CM_ASSERT(off % DISK_PAGE_BYTES == 0 && off < device->size_bytes);
	if (flags & BLOCK_UNREAD || off + DISK_PAGE_BYTES > device->size_bytes)
		return -EIO;
	front = fuzz_take(device->rd, len_bytes);
	memset(page, 0, DISK_PAGE_BYTES);
	memcpy(page, front, len_bytes);
	free(front);
	mend(flags, page);
	return 0;
}

static bool is_copied(const struct logdump *dump, const struct bits *set)
{
	uint64_t at;

	for (at = 0; at < set->count; at += 61)	/* a prime: every place in a word has its turn */
		if (bits_test(set, at) && !bits_test(&dump->to_copy, at))
			return false;
	return true;
}

static bool device_read(struct buf_rd *rd, struct logdump *dump)
{
	struct device device = { rd, rd_u32(rd) % (DEV_BYTES_MAX + 1) };
	const struct logdump_dev dev = { device.size_bytes, block_read, &device };
	struct cm_errmsg err = { .text = "" };
	int r = logdump_read(&dev, dump, &err);

	CM_ASSERT(!r == !*err.text);
	if (r)
		return false;
	CM_ASSERT(dump->kind != LOGDUMP_UNUSABLE || dump->fault_count);
	CM_ASSERT(!!dump->oos.count ==
		  (dump->kind == LOGDUMP_CLASSIC || dump->kind == LOGDUMP_CLUSTERED));
	CM_ASSERT(is_copied(dump, &dump->oos));
	for (uint32_t slot = 0; slot < DISK_SLOTS_MAX; slot++)
		CM_ASSERT(is_copied(dump, &dump->marks[slot]));
	return true;
}

static void print(const struct logdump dump[2], unsigned int count)
{
	static const char *const names[] = { "a", "b" };
	const struct logdump twice[2] = { dump[0], dump[0] };
	bool is_whole = !dump->fault_count;
	char *text;
	size_t len;
	FILE *out = open_memstream(&text, &len);

	CM_ASSERT(out);
	CM_ASSERT(logdump_show(out, dump, RUNS_MAX) == is_whole);
	CM_ASSERT(logdump_verify(out, names[0], dump) == is_whole);
	CM_ASSERT(logdump_compare(out, names, twice, RUNS_MAX) == is_whole);
	if (count == 2 && logdump_compare(out, names, dump, RUNS_MAX))
		CM_ASSERT(dump[0].kind == dump[1].kind &&
			  bits_weight(&dump[0].to_copy) == bits_weight(&dump[1].to_copy));
	fclose(out);
	while (len--)	/* nothing on a disk steers a terminal */
		CM_ASSERT(text[len] == '\n' || (text[len] >= ' ' && text[len] <= '~'));
	free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct logdump dump[2] = { { .kind = LOGDUMP_UNUSABLE } };
	unsigned int count = 0;
	struct buf_rd rd;

	rd_init(&rd, data, size);
	while (count < 2 && device_read(&rd, &dump[count]))
		count++;
	if (count && dump[0].oos.count <= PRINTED_MAX && dump[1].oos.count <= PRINTED_MAX)
		print(dump, count);
	while (count)
		logdump_free(&dump[--count]);
	return 0;
}
