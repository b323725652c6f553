/* SPDX-License-Identifier: GPL-2.0-only */
/* trace_image.c - log devices as plain LVM and earlier releases have left them. */
#include <string.h>

#include "base/bits.h"
#include "lib/format/disk_hdr.h"
#include "test/trace/trace_int.h"

#define EPOCH 1u

void trace_image_plain(struct trace *t, uint64_t dirty_region)
{
	uint64_t words[2] = { 0 };
	struct bits map = { .words = words, .count = t->region_count };

	CM_ASSERT(t->region_count <= 64 * CM_ARRAY_COUNT(words));
	bits_set(&map, dirty_region);
	disk_classic_encode(&t->geom, 0, &map, false, 0, TRACE_UUID, t->dev);
}

static void page_put(struct trace *t, uint32_t area, uint64_t off, uint64_t regions)
{
	const struct disk_page_id id = { .epoch = EPOCH, .area = area,
					 .uuid_hash = disk_uuid_hash(TRACE_UUID) };
	const struct bits map = { .words = &regions, .count = t->region_count };

	disk_page_encode(&t->geom, &id, &map, t->dev + off);
}

/* The formats differ only in the version of the superblock, and in the leg records. */
static void sb_put(struct trace *t, const struct disk_sb *sb)
{
	uint8_t *page = t->dev + t->geom.sb_off[sb->seq % 2];
	struct disk_sb_le *le = (struct disk_sb_le *)(void *)page;

	disk_sb_encode(sb, page);
	le32_set(&le->version, 1);
	le32_set(&le->csum, disk_block_csum(page));
}

/* Nodes 1 and 2 ran it in their first boot. Without a dirty region, they have closed it. */
void trace_image_format_1(struct trace *t, uint64_t dirty_1, uint64_t dirty_2)
{
	const uint64_t dirty[DISK_SLOTS_MAX] = { dirty_1, dirty_2 };
	const struct bits none = { .words = (uint64_t[1]){ 0 }, .count = t->region_count };
	bool is_open = dirty_1 || dirty_2;
	struct disk_sb sb = {
		.seq = 6, .epoch = EPOCH, .state = DISK_SB_ACTIVE, .gen = 1,
		.dev_bytes = TRACE_DEV_BYTES, .region_count = t->region_count,
		.region_size_sect = t->geom.region_size_sect, .slot_count = t->geom.slot_count,
		.flags = DISK_SB_F_NOSYNC, .uuid = TRACE_UUID, .legs_hash = t->legs_hash,
	};

	CM_ASSERT(t->region_count <= 64);
	disk_classic_encode(&t->geom, 0, &none, is_open, EPOCH, TRACE_UUID, t->dev);
	page_put(t, DISK_AREA_OOS, disk_oos_off(&t->geom, 0), 0);
	for (uint32_t slot = 0; slot < t->geom.slot_count; slot++)
		page_put(t, slot, disk_slot_off(&t->geom, slot, 0), dirty[slot]);
	for (uint8_t nodeid = 1; nodeid <= 2; nodeid++)
		sb.slot[nodeid - 1] = (struct disk_slot){
			.state = DISK_SLOT_RUNNING, .nodeid = nodeid, .machine_id = { nodeid },
			.boot_id = { 1, nodeid },
		};
	sb_put(t, &sb);
	sb.seq++;
	if (!is_open) {
		sb.state = DISK_SB_CLEAN;
		memset(sb.slot, 0, sizeof(sb.slot));
	}
	sb_put(t, &sb);
}
