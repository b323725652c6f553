/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/leg_wipe.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lib/device/pvdev.h"

#define HEAD_SECT	8320U	/* LUKS2 can have its second header at 4 MiB */
#define TAIL_SECT	4096U	/* RAID formats, GPT and ZFS */
#define CHUNK_SECT	1024U
#define BLOCK_BYTES	4096U

/* The length of the run at the start of @data in which no block is zero. */
static size_t nonzero_bytes(const uint8_t *data, size_t len)
{
	static const uint8_t zero[BLOCK_BYTES];
	size_t run = 0;

	while (run < len && memcmp(data + run, zero, MIN(BLOCK_BYTES, len - run)) != 0)
		run += BLOCK_BYTES;
	return MIN(run, len);
}

struct wipe {
	uint8_t *buffer;	/* of CHUNK_SECT */
	bool is_trial;		/* fail instead of writing */
};

/* udev scans a PV again after it was open for writing, so @out is opened only when needed. */
struct pv_io {
	const struct mir_area *area;
	int in, out;
	bool is_trial;
	struct cm_errmsg *err;
};

static int write_failed(const struct pv_io *io)
{
	cm_err_set(io->err, "cannot wipe the new leg on %s", io->area->pv_device);
	return -EIO;
}

static int zeroes_write(struct pv_io *io, uint64_t off, size_t len, uint8_t *buffer)
{
	if (io->is_trial)
		return -ENOTEMPTY;
	if (io->out < 0)
		io->out = pvdev_open_with(io->area->pv_device, io->area->pv_uuid, O_WRONLY,
					  io->err);
	if (io->out < 0)
		return io->out;
	memset(buffer, 0, len);
	return pwrite(io->out, buffer, len, (off_t)off) == (ssize_t)len ? 0 : write_failed(io);
}

static int chunk_wipe(struct pv_io *io, uint64_t off, size_t len, uint8_t *buffer)
{
	int r = 0;

	if (pread(io->in, buffer, len, (off_t)off) != (ssize_t)len)
		return zeroes_write(io, off, len, buffer);	/* repairs a bad sector */
	for (size_t at = 0, run; !r && at < len; at += run + BLOCK_BYTES) {
		run = nonzero_bytes(buffer + at, len - at);
		if (run)
			r = zeroes_write(io, off + at, run, buffer + at);
	}
	return r;
}

static int area_wipe(const struct mir_area *area, uint64_t from, uint64_t to, struct wipe wipe,
		     struct cm_errmsg *err)
{
	struct pv_io io = { .area = area, .out = -1, .is_trial = wipe.is_trial, .err = err };
	int r = 0;

	io.in = pvdev_open_with(area->pv_device, area->pv_uuid, O_RDONLY, err);
	if (io.in < 0)
		return io.in;
	for (; !r && from < to; from += CHUNK_SECT)
		r = chunk_wipe(&io, (area->off_sect + from) * 512, MIN(CHUNK_SECT, to - from) * 512,
			       wipe.buffer);
	(void)close(io.in);
	if (io.out < 0)
		return r;
	if (!r && fsync(io.out))
		r = write_failed(&io);
	(void)close(io.out);
	return r;
}

/* Sectors of the leg; widened to whole rows of stripes. */
static int range_wipe(const struct mir_sub *leg, uint64_t from, uint64_t to, struct wipe wipe,
		      struct cm_errmsg *err)
{
	int r = 0;

	for (const struct mir_seg *seg = leg->seg; seg < leg->seg + leg->seg_count; seg++) {
		uint64_t unit = MAX(seg->stripe_sect, 1), row = unit * seg->area_count;
		uint64_t lo = MAX(from, seg->start_sect);
		uint64_t hi = MIN(to, seg->start_sect + seg->len_sect);

		if (lo >= hi)
			continue;
		lo = (lo - seg->start_sect) / row * unit;
		hi = MIN(howmany(hi - seg->start_sect, row) * unit,
			 seg->len_sect / seg->area_count);
		for (uint32_t i = 0; !r && i < seg->area_count; i++)
			r = area_wipe(&seg->area[i], lo, hi, wipe, err);
	}
	return r;
}

static int ends_wipe(const struct mir_sub *leg, bool is_trial, struct cm_errmsg *err)
{
	uint64_t tail = MAX(leg->len_sect, HEAD_SECT + TAIL_SECT) - TAIL_SECT;
	struct wipe wipe = { aligned_alloc(BLOCK_BYTES, (size_t)CHUNK_SECT * 512), is_trial };
	int r;

	if (!wipe.buffer) {
		cm_err_set(err, "out of memory");
		return -ENOMEM;
	}
	r = range_wipe(leg, 0, HEAD_SECT, wipe, err);
	if (!r)
		r = range_wipe(leg, tail, leg->len_sect, wipe, err);
	free(wipe.buffer);
	return r;
}

int leg_wipe(const struct mir_sub *leg, struct cm_errmsg *err)
{
	return ends_wipe(leg, false, err);
}

bool leg_is_blank(const struct mir_sub *leg)
{
	struct cm_errmsg ignored;

	return !ends_wipe(leg, true, &ignored);
}
