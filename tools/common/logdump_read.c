/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * logdump_read.c - from the blocks of a log device to what they mean.
 */
#include "tools/common/logdump_read.h"

#include <inttypes.h>
#include <string.h>

#define LVM_NEW_COUNT UINT64_MAX	/* the regions of a log that LVM has just made */

struct front {
	uint8_t block0[DISK_PAGE_BYTES];
	uint8_t sb_page[2][DISK_PAGE_BYTES];
	int sb_unread[2];	/* 0, or the error of the device */
	int sb_result[2];	/* that, or of decoding */
	struct disk_sb sb[2];
};

static struct cm_errmsg *fault_add(struct logdump *dump)
{
	CM_ASSERT(dump->fault_count < LOGDUMP_FAULTS_MAX);
	return &dump->fault[dump->fault_count++];
}

static const char *fault_word(int result)
{
	switch (result) {
	case CM_E_DISK_MAGIC:
		return "overwritten";
	case CM_E_DISK_CSUM:
		return "wrong checksum";
	case CM_E_DISK_VERSION:
		return "of a later version of cmirror";
	case CM_E_DISK_UUID:
		return "of another mirror";
	case CM_E_DISK_FIELD:
		return "unexpected content";
	default:
		return cm_strerror(result);
	}
}

/* ---- the kernel's format ---- */

static int classic_read(const struct logdump_dev *dev, const struct front *front,
			uint64_t region_count, struct logdump *dump)
{
	uint64_t end_bytes = DISK_CLASSIC_BITS_OFF + (region_count + 7) / 8;
	uint8_t block[DISK_PAGE_BYTES];
	uint32_t nr;
	int r;

	if (!region_count || region_count > DISK_REGIONS_MAX || end_bytes > dev->size_bytes) {
		cm_err_set(fault_add(dump), "header: %" PRIu64 " regions, which no clustered "
			   "mirror with this log device can have", region_count);
		return 0;
	}
	dump->kind = LOGDUMP_CLASSIC;
	if (bits_alloc(&dump->oos, region_count))
		return -ENOMEM;
	bits_fill(&dump->oos, true);
	disk_classic_import(front->block0, 0, region_count, &dump->oos);
	for (nr = 1; (uint64_t)nr * DISK_PAGE_BYTES < end_bytes; nr++) {
		r = dev->read(dev->ctx, (uint64_t)nr * DISK_PAGE_BYTES, block);
		if (!r)
			disk_classic_import(block, nr, region_count, &dump->oos);
		else if (!dump->fault_count)
			cm_err_set(fault_add(dump), "bitmap, block %u: %s; its regions count as "
				   "out of sync", nr, cm_strerror(r));
	}
	return 0;
}

/* ---- ours ---- */

static int page_read(const struct logdump_dev *dev, const struct disk_geom *geom,
		     const struct disk_page_id *id, struct bits *map)
{
	uint64_t off = id->area == DISK_AREA_OOS ? disk_oos_off(geom, id->page_nr) :
						   disk_slot_off(geom, id->area, id->page_nr);
	uint64_t first = disk_page_first_region(id->page_nr);
	uint8_t page[DISK_PAGE_BYTES];
	int r = dev->read(dev->ctx, off, page);

	if (!r)
		r = disk_page_check(geom, id, page);
	if (r)
		bits_set_range(map, first, first + disk_page_region_count(geom, id->page_nr));
	else
		disk_page_or(geom, id->page_nr, page, map);
	return r;
}

static int map_read(const struct logdump_dev *dev, const struct disk_geom *geom, uint32_t area,
		    struct bits *map, struct logdump *dump)
{
	struct disk_page_id id = {
		.epoch = dump->sb.epoch, .uuid_hash = disk_uuid_hash(dump->sb.uuid), .area = area,
	};
	struct cm_errmsg first = { .text = "" }, *fault;
	uint32_t bad_count = 0;
	int r;

	if (bits_alloc(map, geom->region_count))
		return -ENOMEM;
	for (; id.page_nr < geom->map_pages; id.page_nr++) {
		r = page_read(dev, geom, &id, map);
		if (r && !bad_count++)
			cm_err_set(&first, "page %u: %s", id.page_nr, fault_word(r));
	}
	dump->page_count += geom->map_pages;
	if (!bad_count)
		return 0;
	fault = fault_add(dump);
	cm_err_set(fault, "%s; all regions of %u of its %u pages will be copied", first.text,
		   bad_count, geom->map_pages);
	if (area == DISK_AREA_OOS)
		cm_err_wrap(fault, "out-of-sync bitmap");
	else
		cm_err_wrap(fault, "slot %u", area);
	return 0;
}

/* The slots first: on a log in use a mark that is merged meanwhile would be found in neither. */
static int maps_read(const struct logdump_dev *dev, const struct disk_geom *geom,
		     struct logdump *dump)
{
	uint32_t slot;
	int r = 0;

	for (slot = 0; !r && slot < geom->slot_count; slot++)
		if (dump->sb.slot[slot].state == DISK_SLOT_RUNNING)
			r = map_read(dev, geom, slot, &dump->marks[slot], dump);
	return r ? r : map_read(dev, geom, DISK_AREA_OOS, &dump->oos, dump);
}

/* NULL if @copy is one that the header stands for, else why not. */
static const char *copy_doubt(const struct front *front, uint32_t copy, uint64_t dev_bytes)
{
	const struct disk_sb *sb = &front->sb[copy];
	struct disk_classic classic;
	struct disk_geom geom;

	if (front->sb_result[copy])
		return fault_word(front->sb_result[copy]);
	disk_classic_decode(front->block0, sb->uuid, &classic);
	if (classic.kind != DISK_CLASSIC_POISONED)
		return fault_word(CM_E_DISK_UUID);
	if (sb->epoch != classic.epoch || sb->state == DISK_SB_CLEAN)
		return "of another activation than the header";
	if (sb->dev_bytes != dev_bytes ||
	    disk_geom_init(&geom, dev_bytes, sb->region_count, sb->region_size_sect, sb->slot_count,
			   NULL))
		return "of a device of another size";
	return NULL;
}

/* Then every page is of the new epoch already, and none counts under the old poison. */
static bool is_reimport(const struct front *front, uint32_t copy)
{
	const struct disk_sb *sb = &front->sb[copy];
	struct disk_classic classic;

	if (front->sb_result[copy] || front->sb_result[!copy] == CM_E_DISK_VERSION)
		return false;
	disk_classic_decode(front->block0, sb->uuid, &classic);
	return classic.kind == DISK_CLASSIC_POISONED && sb->state == DISK_SB_IMPORT &&
	       sb->epoch > classic.epoch;
}

static int clustered_read(const struct logdump_dev *dev, const struct front *front,
			  struct logdump *dump)
{
	const char *doubt[2] = { copy_doubt(front, 0, dev->size_bytes),
				 copy_doubt(front, 1, dev->size_bytes) };
	uint32_t best = doubt[0] || (!doubt[1] && front->sb[1].seq > front->sb[0].seq);
	const struct disk_sb *sb = &front->sb[best];
	struct disk_geom geom;
	int r;

	if (is_reimport(front, 0) || is_reimport(front, 1)) {
		dump->kind = LOGDUMP_REIMPORT;
		return 0;
	}
	/* A later version may have written the newer copy. */
	if (doubt[best] || front->sb_result[!best] == CM_E_DISK_VERSION) {
		cm_err_set(fault_add(dump), "no usable superblock (copy 0: %s; copy 1: %s)",
			   doubt[0] ? doubt[0] : "good", doubt[1] ? doubt[1] : "good");
		return 0;
	}
	/* Between the poison and the end of an import there is but one. */
	if (doubt[!best] && !front->sb_unread[!best] && sb->state != DISK_SB_IMPORT)
		cm_err_set(fault_add(dump), "superblock copy %u: %s; the other one is enough",
			   !best, doubt[!best]);
	dump->kind = LOGDUMP_CLUSTERED;
	dump->sb = *sb;
	dump->page_count = 2;
	r = disk_geom_init(&geom, sb->dev_bytes, sb->region_count, sb->region_size_sect,
			   sb->slot_count, NULL);
	CM_ASSERT(!r);
	return maps_read(dev, &geom, dump);
}

/* ---- which of them ---- */

/* The header first: a founder's superblock is on disk before its poison. */
static int front_read(const struct logdump_dev *dev, struct front *front)
{
	struct disk_geom least;
	uint32_t i;
	int r = dev->read(dev->ctx, 0, front->block0);

	for (i = 0; !r && i < 2; i++) {
		int *result = &front->sb_result[i];

		*result = disk_geom_init(&least, dev->size_bytes, 1, 2, 1, NULL);
		if (!*result)
			*result = front->sb_unread[i] =
				dev->read(dev->ctx, least.sb_off[i], front->sb_page[i]);
		if (!*result)
			*result = disk_sb_decode(front->sb_page[i], &front->sb[i]);
	}
	return r;
}

/* Stock lvm wipes the header for --resync, and leaves what lies behind it. */
static void wiped_read(const struct front *front, struct logdump *dump)
{
	uint32_t best = front->sb_result[0] ||
			(!front->sb_result[1] && front->sb[1].seq > front->sb[0].seq);
	const struct disk_slot *slot = front->sb[best].slot;
	uint32_t i;

	dump->kind = LOGDUMP_WIPED;
	for (i = 0; !front->sb_result[best] && i < DISK_SLOTS_MAX && !dump->fault_count; i++)
		if (slot[i].state == DISK_SLOT_RUNNING)
			cm_err_set(fault_add(dump), "header: wiped while node %u had the mirror "
				   "active; full resync required", slot[i].nodeid);
}

static int body_read(const struct logdump_dev *dev, const struct front *front,
		     struct logdump *dump)
{
	const uint8_t *const sb_page[2] = { front->sb_page[0], front->sb_page[1] };
	struct disk_classic classic;
	struct cm_errmsg why;
	struct disk_log log;
	/* No log has the empty uuid: so every poison that is whole is another mirror's. */
	int r = disk_log_look(front->block0, sb_page, "", &log, &why);

	if (r == CM_E_DISK_UUID)
		return clustered_read(dev, front, dump);
	disk_classic_decode(front->block0, "", &classic);
	if (r)
		*fault_add(dump) = why;
	else if (log.kind == DISK_LOG_NEW)
		wiped_read(front, dump);
	else if (classic.region_count == LVM_NEW_COUNT)	/* it makes all bits alike */
		dump->kind = front->block0[DISK_CLASSIC_BITS_OFF] ? LOGDUMP_NEW_NOSYNC :
								    LOGDUMP_NEW;
	else
		return classic_read(dev, front, classic.region_count, dump);
	return 0;
}

/* Whether they count or not: an activation reads both, and can do without one if it knows who is
 * right. */
static void unread_tell(const struct front *front, struct logdump *dump)
{
	bool is_fatal = (front->sb_unread[0] && front->sb_unread[1]) ||
			dump->kind == LOGDUMP_UNUSABLE || dump->kind == LOGDUMP_WIPED ||
			dump->kind == LOGDUMP_REIMPORT;
	uint32_t i;

	for (i = 0; i < 2; i++)
		if (front->sb_unread[i])
			cm_err_set(fault_add(dump), "superblock copy %u: %s; %s", i,
				   cm_strerror(front->sb_unread[i]),
				   is_fatal ? "the mirror is not activated until it can be read" :
					      "the next activation rewrites it");
}

/* The records outlast an export and a wiped header, and count at the next activation. */
static void legs_read(const struct logdump_dev *dev, const struct front *front,
		      struct logdump *dump)
{
	uint32_t best = front->sb_result[0] ||
			(!front->sb_result[1] && front->sb[1].seq > front->sb[0].seq);
	const struct disk_sb *sb = dump->kind == LOGDUMP_CLUSTERED ? &dump->sb : &front->sb[best];
	uint8_t page[DISK_PAGE_BYTES];
	struct disk_geom least;
	int result[2];

	if (front->sb_result[best] || !sb->has_legs ||
	    disk_geom_init(&least, dev->size_bytes, 1, 2, 1, NULL))
		return;
	/* The first place is written first, so it takes precedence. */
	for (uint32_t place = 2; place--;) {
		result[place] = dev->read(dev->ctx, leg_record_off(&least, place), page);
		if (!result[place])
			result[place] = leg_record_decode(page, sb->uuid, &dump->legs);
	}
	if (dump->kind != LOGDUMP_CLASSIC &&
	    (dump->kind != LOGDUMP_CLUSTERED || sb->state == DISK_SB_IMPORT))
		return;
	dump->page_count += 2;
	for (uint32_t place = 0; place < 2; place++)
		if (result[place])
			cm_err_set(fault_add(dump), "leg record %u: %s; %s", place,
				   fault_word(result[place]),
				   result[place] == CM_E_DISK_VERSION ? "activation is refused" :
				   dump->legs.count ? "the other one is enough" :
				   "this log copy does not say which legs are current");
}

static int sum_make(struct logdump *dump)
{
	uint32_t slot;

	if (!dump->oos.count)
		return 0;
	if (bits_alloc(&dump->to_copy, dump->oos.count))
		return -ENOMEM;
	bits_or(&dump->to_copy, &dump->oos);
	for (slot = 0; slot < DISK_SLOTS_MAX; slot++)
		if (dump->marks[slot].count)
			bits_or(&dump->to_copy, &dump->marks[slot]);
	return 0;
}

int logdump_read(const struct logdump_dev *dev, struct logdump *dump, struct cm_errmsg *err)
{
	struct front front = { .sb_result = { 0 } };
	int r;

	if (dev->size_bytes < DISK_PAGE_BYTES) {
		cm_err_set(err, "%" PRIu64 " bytes are too few for a log device", dev->size_bytes);
		return CM_E_DISK_SHORT;
	}
	r = front_read(dev, &front);
	if (r) {
		cm_err_set(err, "reading the header: %s", cm_strerror(r));
		return r;
	}
	memset(dump, 0, sizeof(*dump));
	dump->dev_bytes = dev->size_bytes;
	r = body_read(dev, &front, dump);
	unread_tell(&front, dump);
	legs_read(dev, &front, dump);
	if (!r)
		r = sum_make(dump);
	if (r) {
		cm_err_set(err, "%s", cm_strerror(r));
		logdump_free(dump);
	}
	return r;
}

void logdump_free(struct logdump *dump)
{
	uint32_t slot;

	bits_free(&dump->oos);
	bits_free(&dump->to_copy);
	for (slot = 0; slot < DISK_SLOTS_MAX; slot++)
		bits_free(&dump->marks[slot]);
}
