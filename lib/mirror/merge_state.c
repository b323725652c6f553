/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/merge_state.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "lib/device/pvdev.h"
#include "lib/format/snap_store.h"
#include "lib/mirror/sub_read.h"

#define BLOCK_ENTRIES (SNAP_BLOCK_BYTES / SNAP_EXCEPTION_BYTES)
#define BEGUN_OFFSET 1024	/* in the header */

int merge_mark_begun(const struct mir_snapshot *snapshot, struct cm_errmsg *err)
{
	_Alignas(SNAP_BLOCK_BYTES) uint8_t block[SNAP_BLOCK_BYTES];
	const struct mir_area *area = snapshot->store.seg->area;
	int fd = pvdev_open_with(area->pv_device, area->pv_uuid, O_RDWR | O_DIRECT | O_DSYNC, err);
	off_t at = (off_t)area->off_sect * 512;
	bool is_done;

	if (fd < 0)
		return fd;
	is_done = pread(fd, block, sizeof(block), at) == sizeof(block);
	block[BEGUN_OFFSET] = 1;
	is_done = is_done && (!*block || pwrite(fd, block, sizeof(block), at) == sizeof(block));
	(void)close(fd);
	cm_err_set(err, "cannot write to the store of %s", snapshot->store.lv_name);
	return is_done ? 0 : -EIO;
}

/* -1 if unknown, or during a merge. */
static int64_t exceptions_count(const struct mir_snapshot *snapshot)
{
	_Alignas(SNAP_BLOCK_BYTES) uint64_t block[BLOCK_ENTRIES][2];
	const uint32_t chunk_sect = snapshot->chunk_sect;
	bool has_begun;

	if (chunk_sect * 512ULL % sizeof(block) ||
	    sub_read(&snapshot->store, 0, (uint8_t *)block, sizeof(block)))
		return -1;
	if (memcmp(block, "SnAp\1\0\0", 8) != 0)	/* the magic and the flag "valid" */
		return block[0][0] ? -1 : 0;		/* 0: it was never active */
	has_begun = ((uint8_t *)block)[BEGUN_OFFSET];
	for (uint64_t count = 0; !count || !has_begun; count++) {
		uint64_t at = snap_area_chunk(chunk_sect, count) * chunk_sect * 512 +
			      count % snap_area_entries(chunk_sect) * SNAP_EXCEPTION_BYTES;

		if (at >= snapshot->store.len_sect * 512)
			return (int64_t)count;
		if (!(count % BLOCK_ENTRIES) &&
		    sub_read(&snapshot->store, at, (uint8_t *)block, sizeof(block)))
			return -1;
		if (!block[count % BLOCK_ENTRIES][1])
			return (int64_t)count;
	}
	return -1;
}

bool merge_tag_make(const struct mir_snapshot *snapshot, char tag[MERGE_TAG_BYTES])
{
	int64_t count = exceptions_count(snapshot);

	(void)snprintf(tag, MERGE_TAG_BYTES, MERGE_TAG "%" PRId64, count);
	return count >= 0;
}

bool merge_may_be_half_done(const struct vg_model *model, const struct mir *mir)
{
	char tag[MERGE_TAG_BYTES];

	if (!mir->merging || mir->merging->has_broken_merge)	/* that is reported already */
		return false;
	return !merge_tag_make(mir->merging, tag) ||
	       (strcmp(tag, MERGE_TAG "0") != 0 &&
		!mir_src_has_word(vg_model_lv(model, mir->merging->store.lv_name).node, "tags",
				  tag));
}
