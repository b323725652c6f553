/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_rewrite.c - rewriting ranges that one leg could not read, so that its disk remaps them.
 *
 * A rewrite must not overtake another node's write. A resync claim does not ensure that: a waiting
 * writer can cancel it while the copy is in flight, which is safe only for regions that are out of
 * sync. So the ranges are rewritten during an empty change, while every node has suspended the
 * mirror. The worker "rewrite" first drops the ranges that are not worth that pause.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/bits.h"
#include "daemons/clvmd/work.h"
#include "lib/mirror/activate.h"
#include "lib/mirror/target.h"
#include "lib/store/bdev.h"

#define BLOCK_SECT	8u	/* a disk remaps whole physical sectors only */
#define BLOCK_BYTES	4096u

struct bad_range {
	const struct work *w;
	const struct mir_live *live;
	const struct bits *oos;		/* NULL while the mirror runs */
	uint64_t mirror_sect;
	uint32_t leg;
	struct target_range blocks;
	void *buf;			/* large enough for them */
};

/* Returns the result for the kernel, or NULL to keep the range. */
typedef const char *range_fn(const struct bad_range *bad);

static int leg_io(struct mir_dev dev, struct target_range range, void *buf, bool is_write)
{
	off_t offset = (off_t)(range.start_sect * 512);
	size_t bytes = range.len_sect * 512;
	struct cm_errmsg ignored;
	char number[32];
	ssize_t done;
	int fd, r;

	(void)snprintf(number, sizeof(number), "%u:%u", dev.major, dev.minor);
	r = bdev_open(number, O_DIRECT | (is_write ? O_WRONLY | O_DSYNC : O_RDONLY), &fd, &ignored);
	if (r)
		return r;
	done = is_write ? pwrite(fd, buf, bytes, offset) : pread(fd, buf, bytes, offset);
	r = done < 0 ? -errno : (size_t)done < bytes ? -EIO : 0;
	(void)close(fd);
	return r;
}

static struct target_range whole_blocks(struct target_range range, uint64_t mirror_sect)
{
	uint64_t start = range.start_sect / BLOCK_SECT * BLOCK_SECT;
	uint64_t end = ((range.start_sect + range.len_sect - 1) / BLOCK_SECT + 1) * BLOCK_SECT;

	return (struct target_range){ start, (end < mirror_sect ? end : mirror_sect) - start };
}

/* Returns how many ranges are kept. */
static uint32_t ranges_each(struct bad_range bad, range_fn *fn)
{
	struct target_status status;
	struct cm_errmsg err;
	uint32_t kept = 0;

	target_status_by_uuid(bad.w->dm_uuid, &status);
	for (bad.leg = 0; bad.leg < status.leg_count && bad.leg < bad.live->leg_count; bad.leg++) {
		for (uint32_t i = 0; i < status.leg[bad.leg].bad_count; i++) {
			struct target_range range = status.leg[bad.leg].bad[i];
			const char *result = NULL;

			bad.blocks = whole_blocks(range, bad.mirror_sect);
			if (!posix_memalign(&bad.buf, BLOCK_BYTES,
					    bad.blocks.len_sect * 512 + BLOCK_BYTES)) {
				result = fn(&bad);
				free(bad.buf);
			}
			kept += !result;
			if (result && target_resolve_range(bad.w->dm_uuid, bad.leg, range, result,
							   &err))
				work_say("log %s", err.text);
		}
	}
	return kept;
}

/* ---- while every node has suspended the mirror ---- */

static const char *range_rewrite(const struct bad_range *bad)
{
	uint64_t first = bad->blocks.start_sect, last = first + bad->blocks.len_sect - 1;
	uint32_t region_sect = bad->w->mir->region_size_sect;
	const struct mir_dev *leg = bad->live->leg;
	int r = -EIO;

	if (bits_next_set(bad->oos, first / region_sect) <= last / region_sect)
		return NULL;	/* the other legs may be stale */
	for (uint32_t i = 0; r && i < bad->live->leg_count; i++)
		if (i != bad->leg)
			r = leg_io(leg[i], bad->blocks, bad->buf, false);
	if (!r)
		r = leg_io(leg[bad->leg], bad->blocks, bad->buf, true);
	if (!r)
		r = leg_io(leg[bad->leg], bad->blocks, bad->buf, false);
	work_say("log %s/%s: unreadable sectors %" PRIu64 " to %" PRIu64 " %s%s", bad->w->vg,
		 bad->w->mir->leg[bad->leg].lv_name, first, last,
		 r ? "cannot be rewritten, replace the disk: " : "were rewritten from another leg",
		 r ? cm_strerror(r) : "");
	return r ? "failed" : "rewritten";
}

void work_rewrite_ranges(const struct work *w, const struct mir_live *live, const struct bits *oos)
{
	struct bad_range bad = { .w = w, .live = live, .oos = oos,
				 .mirror_sect = w->mir->len_sect };

	(void)ranges_each(bad, range_rewrite);
}

/* ---- while it runs ---- */

/* A path that is back needs no rewrite, and a leg that is gone cannot take one. */
static const char *range_probe(const struct bad_range *bad)
{
	struct target_range first = { 0, BLOCK_SECT };
	struct target_range last = { bad->mirror_sect - BLOCK_SECT, BLOCK_SECT };
	struct mir_dev dev = bad->live->leg[bad->leg];

	if (!leg_io(dev, bad->blocks, bad->buf, false))
		return "readable";
	if (leg_io(dev, first, bad->buf, false) && leg_io(dev, last, bad->buf, false))
		return "failed";
	return NULL;
}

static int rewrite_prepare(struct work *w, struct cm_errmsg *err)
{
	char type[32], params[DMDEV_PARAMS_BYTES];
	struct mir_live live;
	struct bad_range bad = { .w = w, .live = &live };
	int r = dmdev_table(w->dm_uuid, type, params, &bad.mirror_sect, err);

	if (r || mir_line_parse(params, &live) || !ranges_each(bad, range_probe))
		return r;
	return work_empty_change(w, err);
}

const struct work_ops work_rewrite_ops = { .verb = "rewrite", .prepare = rewrite_prepare };
