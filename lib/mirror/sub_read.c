/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/sub_read.h"

#include <errno.h>
#include <sys/param.h>
#include <unistd.h>

#include "lib/device/pvdev.h"
#include "lib/lvm/guarded_io.h"

static void sub_locate(const struct mir_sub *sub, const struct metadata_copies *copies)
{
	for (const struct mir_seg *seg = sub->seg; seg < sub->seg + sub->seg_count; seg++) {
		for (struct mir_area *at = seg->area; at < seg->area + seg->area_count; at++) {
			const struct metadata_copy *pv = metadata_copies_find(copies, at->pv_uuid);

			at->is_missing = !pv || pv->is_missing;
			at->pv_device = at->is_missing ? "[unknown]" : pv->path;
		}
	}
}

void mir_locate(const struct mir *mir, const struct metadata_copies *copies)
{
	if (mir->is_plain)
		sub_locate(&mir->self, copies);
	for (uint32_t i = 0; i < mir_sub_count(mir); i++)
		sub_locate(mir_sub_at(mir, i), copies);
	for (uint32_t i = 0; i < mir->snapshot_count; i++)
		for_each_store_sub(sub, &mir->snapshot[i])
			sub_locate(sub, copies);
}

/* Reads what area @nr holds of the bytes @from to @to of @seg. @buf begins at @from. */
static int area_read(const struct mir_seg *seg, uint32_t nr, uint64_t from, uint64_t to,
		     uint8_t *buf)
{
	uint64_t chunk = (seg->area_count > 1 ? seg->stripe_sect : seg->len_sect) * 512;
	const struct mir_area *area = &seg->area[nr];
	uint8_t head[PVDEV_LABEL_BYTES];
	struct cm_errmsg ignored;
	int fd, r = 0;

	if (pvdev_open(area->pv_device, area->pv_uuid, head, &fd, &ignored))
		return -ENODEV;
	for (uint64_t at = from, len; !r && at < to; at += len) {
		uint64_t off = at / chunk / seg->area_count * chunk + at % chunk;
		ssize_t got;

		len = MIN(MIN(chunk - at % chunk, to - at), GUARD_TRANSFER_MAX);
		if (at / chunk % seg->area_count != nr)
			continue;
		got = guarded_pread(fd, buf + (at - from), len,
				    (off_t)(area->off_sect * 512 + off));
		/* A PV that hangs is missing, and has no bad sector. */
		if (got != (ssize_t)len)
			r = got < 0 && errno == ETIMEDOUT ? -ENODEV : -EIO;
	}
	(void)close(fd);
	return r;
}

int sub_read(const struct mir_sub *sub, uint64_t off_bytes, uint8_t *buf, size_t len_bytes)
{
	int r = off_bytes + len_bytes > sub->len_sect * 512 ? -EIO : 0;

	for (const struct mir_seg *seg = sub->seg; seg < sub->seg + sub->seg_count; seg++) {
		uint64_t start = seg->start_sect * 512, from = MAX(start, off_bytes);
		uint64_t to = MIN(start + seg->len_sect * 512, off_bytes + len_bytes);

		for (uint32_t nr = 0; !r && from < to && nr < seg->area_count; nr++)
			r = area_read(seg, nr, from - start, to - start, buf + (from - off_bytes));
	}
	return r;
}
