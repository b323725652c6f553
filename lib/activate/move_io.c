/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/move_io.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include "lib/device/pvdev.h"

/* Writers wait for each round trip of this copy. This is half of the worker's locked heap. */
#define CHUNK_BYTES	(2U << 20)

/* Returns a descriptor, or a negative errno with @err. */
static int area_open(const struct mir_area *area, int flags, struct cm_errmsg *err)
{
	return pvdev_open_with(area->pv_device, area->pv_uuid, flags, err);
}

/* @to is part of the segment @from, on other extents. */
static int segment_copy(const struct mir_seg *from, const struct mir_seg *to, void *chunk,
			struct cm_errmsg *err)
{
	uint64_t source = (from->area->off_sect + to->start_sect - from->start_sect) * 512;
	int in = area_open(from->area, O_RDONLY, err);
	int out = in < 0 ? in : area_open(to->area, O_WRONLY, err), r = MIN(out, 0);

	for (uint64_t done = 0; !r && done < to->len_sect * 512; done += CHUNK_BYTES) {
		size_t len = MIN(CHUNK_BYTES, to->len_sect * 512 - done);

		if (pread(in, chunk, len, (off_t)(source + done)) == (ssize_t)len &&
		    pwrite(out, chunk, len, (off_t)(to->area->off_sect * 512 + done)) ==
			    (ssize_t)len)
			continue;
		cm_err_set(err, "cannot copy the log from %s to %s", from->area->pv_device,
			   to->area->pv_device);
		r = -EIO;
	}
	if (out >= 0)
		(void)close(out);
	if (in >= 0)
		(void)close(in);
	return r;
}

static int log_copy(const struct mir *mir, const struct mir_sub *log, void *chunk,
		    struct cm_errmsg *err)
{
	const struct mir_seg *from = log->seg;
	struct mir_sub moved;
	int r = 0;

	cm_err_set(err, "out of memory");
	if (!chunk || move_map(mir, log, &moved) < 0)
		return -ENOMEM;
	for (const struct mir_seg *to = moved.seg; !r && to < moved.seg + moved.seg_count; to++) {
		from += to->start_sect == from->start_sect + from->len_sect;
		if (to->area_count != 1) {
			cm_err_set(err, "the log %s/%s is striped", mir->vg_name, log->lv_name);
			return -ENOTSUP;
		}
		if (!to->area->is_staying)
			r = segment_copy(from, to, chunk, err);
	}
	return r;
}

static int area_flush(const struct mir_area *area, struct cm_errmsg *err)
{
	int r, fd = area_open(area, O_RDONLY, err);

	if (fd < 0)
		return fd;
	r = fsync(fd) ? -errno : 0;
	if (r)
		cm_err_set(err, "cannot flush %s: %s", area->pv_device, cm_strerror(r));
	(void)close(fd);
	return r;
}

int move_complete_destination(const struct mir *mir, struct cm_errmsg *err)
{
	void *chunk = aligned_alloc(4096, CHUNK_BYTES);
	int r = 0;

	for (uint32_t i = 0; !r && i < mir->log_count; i++)
		r = log_copy(mir, &mir->log_copy[i], chunk, err);
	free(chunk);
	for (uint32_t i = 0; !r && i < mir->move->range_count; i++)
		r = area_flush(&mir->move->range[i].destination, err);
	return r;
}
