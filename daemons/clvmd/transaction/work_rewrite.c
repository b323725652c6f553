/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_rewrite.c - rewriting ranges that one leg could not read, so that its disk remaps them, and
 * ranges in which the other legs outvote it.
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
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/worker/bad_ranges.h"
#include "daemons/clvmd/worker/leg_io.h"
#include "daemons/clvmd/worker/pin.h"
#include "lib/activate/activate.h"
#include "lib/activate/target.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/daemon/scrub_cluster.h"
#include "lib/daemon/witness.h"
#include "lib/mirror/vote.h"

#define BLOCK_SECT	8u	/* a disk remaps whole physical sectors only */
#define BLOCK_BYTES	4096u
#define REWRITE_MS	15000u	/* later ranges are left to the next change */

struct bad_range {
	const struct work *w;
	uint64_t start_ms;	/* of all rewrites in this change */
	const struct mir_live *live;
	uint64_t mirror_sect;
	uint32_t leg, current;		/* a number, and the mask of the legs to read */
	struct target_range blocks;
	void *buf;			/* large enough for them */
};

/* Returns the result for the kernel, or NULL to keep the range. */
typedef const char *range_fn(const struct bad_range *bad);

static int leg_io(struct mir_dev dev, struct target_range range, void *buf, bool is_write)
{
	off_t offset = (off_t)(range.start_sect * 512);
	size_t bytes = range.len_sect * 512;
	ssize_t done;
	int fd, r = leg_io_open(dev, is_write ? O_WRONLY | O_DSYNC : O_RDONLY, &fd);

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

/* The legs that this node does not know as stale. */
static uint32_t legs_current(const struct mir_live *live)
{
	struct cm_errmsg ignored;
	struct legs_report report;
	struct leg_record record;
	struct leg_states states;

	if (!legs_ctl_status(CMIRRORD_SOCKET, live->log_uuid, &report, &ignored) &&
	    report.status.states.gen)
		return report.status.states.current;
	if (witness_read(WITNESS_DIRS, live->log_uuid, &record, &ignored) || !record.count)
		return leg_set_all(&live->legs.set);
	(void)leg_record_map(&record, &live->legs.set, &states);
	return states.current;
}

static uint32_t sources_of(const struct bad_range *bad)
{
	return bad->current & (leg_bit(bad->live->leg_count) - 1) & ~leg_bit(bad->leg);
}

/* ---- while every node has suspended the mirror ---- */

static const char rewritten[] = "rewritten";

/* Reads @part of the blocks into its place in the buffer. */
static int part_read(const struct bad_range *bad, uint32_t legs, struct target_range part)
{
	char *to = (char *)bad->buf + (part.start_sect - bad->blocks.start_sect) * 512;
	int r = -EIO;

	for_each_leg(nr, legs)
		if (r)
			r = leg_io(bad->live->leg[nr], part, to, false);
	return r;
}

/* Each leg may have bad sectors in the range. Failing reads are slow, and writers wait. */
static int blocks_assemble(const struct bad_range *bad)
{
	uint64_t at = bad->blocks.start_sect, end = at + bad->blocks.len_sect;
	uint32_t legs = sources_of(bad) | (bad->current & leg_bit(bad->leg));

	while (at < end) {
		uint64_t count = at % BLOCK_SECT || end - at < BLOCK_SECT ? 1 : BLOCK_SECT;

		if (cm_clock_ms() > bad->start_ms + 2ULL * REWRITE_MS)
			return -ETIMEDOUT;
		if (!part_read(bad, legs, (struct target_range){ at, count }))
			at += count;
		else if (count == 1 || part_read(bad, legs, (struct target_range){ at++, 1 }))
			return -EIO;
	}
	return 0;
}

static const char *range_rewrite(const struct bad_range *bad)
{
	uint64_t first = bad->blocks.start_sect, last = first + bad->blocks.len_sect - 1;
	const struct mir_dev *leg = bad->live->leg;
	int r;

	if (!sources_of(bad) || cm_clock_ms() > bad->start_ms + REWRITE_MS)
		return NULL;
	r = part_read(bad, sources_of(bad), bad->blocks);
	if (r)
		r = blocks_assemble(bad);
	if (!r)
		r = leg_io(leg[bad->leg], bad->blocks, bad->buf, true);
	if (!r)
		r = leg_io(leg[bad->leg], bad->blocks, bad->buf, false);
	work_say("log %s/%s: unreadable sectors %" PRIu64 " to %" PRIu64 " %s%s", bad->w->vg,
		 bad->w->mir->leg[bad->leg].lv_name, first, last,
		 r ? "cannot be rewritten, replace the disk: " : "were rewritten from another leg",
		 r ? cm_strerror(r) : "");
	return r ? "failed" : rewritten;
}

/* A scrub reads the PVs, so the kernel does not know its ranges. */
static void scrubbed_rewrite(struct bad_range bad)
{
	struct bad_ranges found = bad_ranges_take(bad.w->mir);
	uint32_t failed_legs = 0;

	/* The scrub has seen all legs current. It repeats the ranges if one has failed since. */
	if (!found.count || bad.live->leg_count != bad.w->mir->leg_count ||
	    (~bad.current & (leg_bit(bad.live->leg_count) - 1)) ||
	    posix_memalign(&bad.buf, BLOCK_BYTES, BAD_RANGE_MAX_SECT * 512UL))
		return;
	for (const struct leg_range *at = found.range; at < found.range + found.count; at++) {
		bad.leg = at->leg;
		bad.blocks = (struct target_range){ at->start_sect, at->len_sect };
		/* Writers are waiting, and each failure can take long. */
		if (!(failed_legs & leg_bit(at->leg)) && range_rewrite(&bad) != rewritten)
			failed_legs |= leg_bit(at->leg);
	}
	free(bad.buf);
}

static int range_vote(const struct bad_range *bad, uint32_t legs)
{
	uint8_t *buf[LEGS_MAX] = { NULL };
	uint32_t outvoted;
	int r = 0;

	for_each_leg(nr, legs) {
		buf[nr] = (uint8_t *)bad->buf + VOTE_RANGE_SECT * 512UL * nr;
		if (!r)
			r = leg_io(bad->live->leg[nr], bad->blocks, buf[nr], false);
	}
	outvoted = r ? 0 : vote_apply(buf, legs, bad->blocks.len_sect * 512);
	for_each_leg(nr, outvoted) {
		r = leg_io(bad->live->leg[nr], bad->blocks, buf[nr], true);
		if (r)
			break;
		work_say("log %s/%s: sectors from %" PRIu64 " on were rewritten from the majority",
			 bad->w->vg, bad->w->mir->leg[nr].lv_name, bad->blocks.start_sect);
	}
	return r;
}

/* The legs are read again here, so an outdated request cannot undo a write. */
static void outvoted_rewrite(struct bad_range bad)
{
	uint32_t legs = leg_bit(bad.live->leg_count) - 1;
	const char *list = bad.w->change.vote;
	int r = 0;

	/* These writes set no dirty bit, so a leg that is away would never get them. */
	if (!list || !*list || bad.live->leg_count != mir_real_leg_count(bad.w->mir) ||
	    (legs & ~bad.current) ||
	    posix_memalign(&bad.buf, BLOCK_BYTES, VOTE_RANGE_SECT * 512UL * bad.live->leg_count))
		return;
	while (!r && vote_range_next(&list, bad.mirror_sect, &bad.blocks.start_sect,
				     &bad.blocks.len_sect))
		r = range_vote(&bad, legs);
	if (r || *list)
		work_say("log %s/%s: cannot repair from the majority: %s", bad.w->vg, bad.w->lv,
			 r ? cm_strerror(r) : "invalid range");
	free(bad.buf);
}

void work_rewrite_ranges(const struct work *w, const struct mir_live *live)
{
	struct bad_range bad = { .w = w, .live = live,
				 .mirror_sect = w->mir->len_sect, .current = legs_current(live) };
	struct mirror_table table = { .len_sect = w->mir->len_sect, .live = *live };
	struct leg_states states;
	struct leg_record record;

	/* A leg may have failed after this node suspended. Each copy must confirm the states. */
	for_each_leg(nr, live->legs.set.logs & bad.current) {
		record = leg_io_record_read(&table, mir_live_log_of(live, nr));
		(void)leg_record_map(&record, &live->legs.set, &states);
		bad.current &= states.current;
	}
	bad.start_ms = cm_clock_ms();
	(void)ranges_each(bad, range_rewrite);
	scrubbed_rewrite(bad);
	outvoted_rewrite(bad);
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
	if (!sources_of(bad) || !(bad->current & leg_bit(bad->leg)))
		return "failed";
	if (leg_io(dev, first, bad->buf, false) && leg_io(dev, last, bad->buf, false))
		return "failed";
	return NULL;
}

static bool is_pending(const struct target_leg *leg, struct target_range range)
{
	for (uint32_t i = 0; i < leg->bad_count; i++)
		if (leg->bad[i].start_sect == range.start_sect)
			return true;
	return false;
}

static bool is_readable(const struct bad_range *bad, uint32_t nr, struct target_range range)
{
	struct target_range blocks = whole_blocks(range, bad->mirror_sect);
	void *buf;
	int r;

	if (posix_memalign(&buf, BLOCK_BYTES, blocks.len_sect * 512 + BLOCK_BYTES))
		return true;
	r = leg_io(bad->live->leg[nr], blocks, buf, false);
	free(buf);
	return !r;
}

static void scrub_queue(const struct work *w, uint64_t first_sect)
{
	struct scrub_record record = scrub_store_read(w->dm_uuid);
	struct cm_errmsg err;

	(void)!scrub_exchange(w->dm_uuid, &record, &err);	/* an old replica would lose */
	scrub_unreadable_note(&record, first_sect, (uint64_t)time(NULL));
	if (scrub_exchange(w->dm_uuid, &record, &err))
		work_say("log %s/%s: cannot queue a scrub: %s", w->vg, w->lv, err.text);
}

/*
 * A leg fails if its rewrite was tried, and did not help. The kernel then forgets the
 * range, like those for which it had no room, so a scrub keeps track of them.
 */
static void failures_report(const struct bad_range *bad, const struct target_status *before)
{
	uint64_t forgotten_sect = UINT64_MAX;
	struct target_status now;
	uint32_t failed = 0;

	target_status_by_uuid(bad->w->dm_uuid, &now);
	for_each_leg(nr, bad->live->legs.set.images) {
		const struct target_leg *leg = &before->leg[nr];
		uint64_t first_sect = UINT64_MAX;

		for (uint32_t i = 0; i < leg->bad_count; i++) {
			first_sect = MIN(first_sect, leg->bad[i].start_sect);
			if (!is_pending(&now.leg[nr], leg->bad[i]) &&
			    !is_readable(bad, nr, leg->bad[i]))
				failed |= leg_bit(nr);
		}
		if (leg->bad_count == TARGET_BAD_RANGES)
			forgotten_sect = 0;	/* the ranges that did not fit can lie anywhere */
		else if (failed & leg_bit(nr) && !leg_io_read(bad->live->leg[nr]))
			forgotten_sect = MIN(forgotten_sect, first_sect);
	}
	if (legs_current(bad->live) & bad->live->legs.set.images & ~failed)
		legs_report_failed(bad->live, failed);
	if (forgotten_sect != UINT64_MAX)
		scrub_queue(bad->w, forgotten_sect);
}

static int rewrite_prepare(struct work *w, struct cm_errmsg *err)
{
	struct mirror_table table, after;
	struct bad_range bad = { .w = w, .live = &table.live };
	struct target_status before;
	int r = mirror_table_read(w->dm_uuid, &table, err);

	if (r)
		return r;
	bad.mirror_sect = table.len_sect;
	bad.current = legs_current(&table.live);
	if (!ranges_each(bad, range_probe))
		return 0;
	target_status_by_uuid(w->dm_uuid, &before);
	r = work_empty_change(w, err);
	if (!r)
		r = mirror_table_read(w->dm_uuid, &after, err);
	if (!r && after.live.legs_hash == table.live.legs_hash && after.len_sect == table.len_sect)
		failures_report(&bad, &before);
	return r;
}

const struct work_ops work_rewrite_ops = { .verb = "rewrite", .prepare = rewrite_prepare };
