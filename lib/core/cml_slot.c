/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_slot.c - the own slot: marks, written before the data; cleared lazily, in batches, after a
 * flush of the legs.
 *
 * Group commit: all marks that arrive while a page is under way go out with its next write. One
 * write of a page is under way at a time; it carries the bits as they were when it was submitted.
 *
 * The batch of clears (hazard L11). t0: flush of the legs begins. t1: it has ended. A bit may go
 * only if its region has been idle since before t0. `recent` holds every region marked or cleared
 * since the END of the last batch, so at t1 a bit with neither dirty nor recent was idle at t0 and
 * all the time since. A mark after the clear was submitted sets the bit anew, which makes the page
 * wanted again: its answer waits for that second write.
 */
#include "lib/core/cml_int.h"

#include <string.h>

static const struct cml_page *page_of(const struct cml *log, uint64_t region_nr)
{
	return &log->slot_pages.page[cml_page_of(region_nr)];
}

static bool page_is_durable(const struct cml *log, const struct cml_page *page)
{
	return log->cfg.is_core || page->set_gen <= page->durable_gen;
}

bool cml_slot_is_durable(const struct cml *log)
{
	return log->cfg.is_core || !log->slot_pages.behind.count;
}

bool cml_region_is_durable(const struct cml *log, uint64_t region_nr)
{
	return bits_test(&log->marks, region_nr) && page_is_durable(log, page_of(log, region_nr));
}

bool cml_region_reached(const struct cml *log, uint64_t region_nr, uint64_t need_gen)
{
	const struct cml_page *page = page_of(log, region_nr);

	return page_is_durable(log, page) || page->durable_gen >= need_gen;
}

void cml_mark(struct cml *log, uint64_t region_nr)
{
	bits_set(&log->dirty, region_nr);
	cml_recent_touch(&log->recent, region_nr);
	if (bits_test_and_set(&log->marks, region_nr))
		return;
	log->mark_count++;
	cml_pages_set(&log->slot_pages, cml_page_of(region_nr), ++log->mark_gen);
}

void cml_clear(struct cml *log, uint64_t region_nr)
{
	bits_clear(&log->dirty, region_nr);
	cml_recent_touch(&log->recent, region_nr); /* its last write may have ended only now */
}

/* One by one, so that a flush that is already running does not count for them. */
void cml_clear_all(struct cml *log)
{
	for (uint64_t r = bits_next_set(&log->dirty, 0); r < log->region_count;
	     r = bits_next_set(&log->dirty, r + 1))
		cml_clear(log, r);
}

/* ---- writing ---- */

static bool page_submit(struct cml *log, uint32_t page_nr)
{
	struct cml_io *io = cml_io_get(log, CML_IO_SLOT, page_nr);

	if (!io)
		return false;
	cml_page_encode(log, log->slot, page_nr, &log->marks, io->page);
	cml_pages_submitted(&log->slot_pages, page_nr, log->slot_pages.page[page_nr].set_gen);
	log->stats.slot_writes++;
	cml_io_write(log, io, disk_slot_off(&log->geom, log->slot, page_nr));
	return true;
}

void cml_slot_pump(struct cml *log)
{
	uint32_t nr;

	if (log->cfg.is_core || log->slot == CML_NO_SLOT || !log->slot_ready ||
	    cml_km_writes(log) || log->leave.step == CML_LEAVE_SENT)
		return;
	nr = cml_pages_next_due(&log->slot_pages, 0);
	while (nr < log->geom.map_pages && page_submit(log, nr))
		nr = cml_pages_next_due(&log->slot_pages, nr + 1);
}

void cml_slot_done(struct cml *log, struct cml_io *io)
{
	cml_pages_written(&log->slot_pages, io->arg);
}

/* ---- reading our slot when we come (back) to it ---- */

/*
 * What is under way when the reading ends before its time (a view in which the tables come again)
 * is waited for, and thrown away: it belongs to no reading, and may be of another slot.
 */
void cml_slot_unread(struct cml *log)
{
	log->slot_ready = log->slot_is_read = false;
	log->slot_read_stale += log->slot_read_busy;
	log->slot_read_next = log->slot_read_busy = 0;
}

/* A core log has no slot that tells what a table has written without this process knowing. */
static void core_marks_find(struct cml *log)
{
	if (!cml_has_running(log) && !log->unswept_failed && (log->knows_past || !log->may_run))
		return;
	bits_fill(&log->marks, true);
	log->mark_count = log->region_count;
	cml_recent_touch_range(&log->recent, 0, log->region_count);
}

void cml_slot_read_start(struct cml *log)
{
	cml_slot_unread(log);
	log->slot_ready = log->cfg.is_core;
	if (log->cfg.is_core)
		core_marks_find(log);
	log->slot_is_read = !log->slot_ready && log->slot != CML_NO_SLOT;
	cml_slot_read_pump(log);
}

/*
 * Marks in the own slot, and no kernel of ours runs: one did, and has ended without a leave (its
 * daemon was dead, or not whole). What its last writes came to nobody knows (hazard L27). If one
 * runs, and what it has under way is not known either, all that was marked is. One that may run, or
 * not, is taken for both.
 */
static void whose_marks(struct cml *log)
{
	bool may_run = !log->knows_past && log->may_run;

	if (cml_has_running(log))
		return;
	if (!may_run)
		cml_clear_all(log);
	if (!log->mark_count)
		return;
	log->unswept_failed = true;
	log->is_unswept = !may_run;
}

static void slot_read_end(struct cml *log)
{
	uint32_t i;

	if (log->slot_read_next < log->geom.map_pages || log->slot_read_busy)
		return;
	log->slot_is_read = false;
	log->slot_ready = true;
	whose_marks(log);
	log->knows_past = true;
	/* marks of memory only: none yet, but a retry may have come */
	for (i = 0; i < log->geom.map_pages; i++)
		if (!page_is_durable(log, &log->slot_pages.page[i]))
			cml_pages_want(&log->slot_pages, i);
}

void cml_slot_read_pump(struct cml *log)
{
	struct cml_io *io;

	if (!log->slot_is_read || log->slot_read_stale)
		return;
	while (log->slot_read_next < log->geom.map_pages) {
		io = cml_io_get(log, CML_IO_SLOT_READ, log->slot_read_next);
		if (!io)
			return;
		log->slot_read_next++;
		log->slot_read_busy++;
		cml_io_read(log, io, disk_slot_off(&log->geom, log->slot, io->arg));
	}
	slot_read_end(log);
}

/*
 * A page that is not exactly ours means "all dirty" (hazard L26). Bits found belong to a former
 * process of this boot; which of them are truly dirty is kept in persist memory, and without that
 * each of them is.
 */
void cml_slot_read_done(struct cml *log, struct cml_io *io, int result)
{
	uint64_t first = disk_page_first_region(io->arg);
	uint64_t end = first + disk_page_region_count(&log->geom, io->arg);
	int r = result ? result : cml_page_check(log, log->slot, io->arg, io->page);

	if (log->slot_read_stale) {
		log->slot_read_stale--;
		return;
	}
	log->slot_read_busy--;
	log->mark_count -= bits_weight_range(&log->marks, first, end);
	if (!r) {
		disk_page_or(&log->geom, io->arg, io->page, &log->marks);
		if (!log->knows_past)
			disk_page_or(&log->geom, io->arg, io->page, &log->dirty);
		/* The other copies may lack some. */
		if (legs_are_several(log->legs.set.logs) && bits_any_range(&log->marks, first, end))
			cml_pages_set(&log->slot_pages, io->arg, ++log->mark_gen);
	} else {
		/*
		 * What is damaged is all dirty for whoever reads it. What only we cannot read is
		 * not: others may read it, and find it clean. So no mark of it holds before it is
		 * written again.
		 */
		bits_set_range(&log->marks, first, end);
		if (!log->knows_past)
			bits_set_range(&log->dirty, first, end);
		cml_pages_set(&log->slot_pages, io->arg, ++log->mark_gen);
		cmn_journal(log->cmn, log, CMN_LG_WARN,
			    "page %u of this node's slot %u: %s; all its regions count as dirty",
			    io->arg, log->slot, cm_strerror(r));
	}
	log->mark_count += bits_weight_range(&log->marks, first, end);
	if (bits_any_range(&log->marks, first, end))
		cml_recent_touch_range(&log->recent, first, end);
	slot_read_end(log);
}

/* ---- lazy clears ---- */

uint64_t cml_flush_legs(struct cml *log)
{
	struct cmn_effect fx = { .type = CMN_FX_FLUSH_LEGS, .log = log };

	fx.legs = legs_written(legs_states(log)) & log->legs.set.images;
	fx.id = ++log->flush_id_last;
	log->legs.barrier.flushes++;
	log->stats.leg_flushes++;
	log->cmn->emit(log->cmn->host, &fx);
	return fx.id;
}

/*
 * The out-of-sync bit stands for a mark, but not one that we are about to clear. t0: R is copied,
 * and the flush for its RELEASE begins; t1: we write R; t2: another flush fails, and the mark goes;
 * t3: the RELEASE. Nothing on disk says that the write of t1 may be in a cache.
 */
static bool may_drop(const struct cml *log, uint64_t region_nr, bool flushed)
{
	if (bits_test(&log->dirty, region_nr))
		return false;
	if (!flushed && cml_work_is_copied(log, region_nr))
		return false;
	/* A copy that skips the current legs repairs no difference between them. */
	if (bits_test(&log->oos, region_nr) && !log->legs.run.are_equal)
		return cml_oos_is_mark(log);
	return flushed && !legs_keep_marks(log) && !legs_tick_is_owed(log);
}

static void unmark(struct cml *log, uint64_t region_nr)
{
	bits_clear(&log->marks, region_nr);
	log->mark_count--;
	cml_pages_want(&log->slot_pages, cml_page_of(region_nr));
}

/* The slot is somebody else's business from now on. */
void cml_marks_forget(struct cml *log)
{
	bits_fill(&log->marks, false);
	cml_recent_forget(&log->recent);
	log->mark_count = 0;
	cml_pages_reset(&log->slot_pages);
}

/* Clears what may go. Returns how many marks stay. */
uint64_t cml_slot_drop(struct cml *log, bool flushed)
{
	uint64_t r, kept = 0;

	for (r = bits_next_set(&log->marks, 0); r < log->region_count;
	     r = bits_next_set(&log->marks, r + 1)) {
		if (!may_drop(log, r, flushed)) {
			kept++;
			continue;
		}
		unmark(log, r);
	}
	return kept;
}

static void recent_forget(struct cml *log)
{
	if (bits_any_range(&log->recent.bits, 0, log->recent.bits.count))
		legs_tick_ask_unordered(log);
	cml_recent_forget(&log->recent);
}

static void batch_end(struct cml *log, bool flushed)
{
	uint64_t r;

	log->batch_flushing = false;
	for (r = bits_next_set(&log->marks, 0); r < log->region_count;
	     r = bits_next_set(&log->marks, r + 1)) {
		if (cml_recent_has(&log->recent, r) || !may_drop(log, r, flushed))
			continue;
		unmark(log, r);
	}
	recent_forget(log);
	log->batch_due_ms = log->cmn->now_ms + log->cmn->cfg.sticky_ms;
}

static bool batch_has_candidate(const struct cml *log)
{
	uint64_t r;

	for (r = bits_next_set(&log->marks, 0); r < log->region_count;
	     r = bits_next_set(&log->marks, r + 1))
		if (!bits_test(&log->dirty, r) && !cml_recent_has(&log->recent, r))
			return true;
	return false;
}

/*
 * The module awaits a TICK after its flush, and a batch does not. So the bits of a table that is
 * suspended for a reload are left to the next table, or to the leave.
 */
static bool are_bits_the_modules(const struct cml *log)
{
	return log->km.luid || (log->legs.is_pinned && log->legs.pin.client == WIRE_CLIENT_KMOD &&
				!cml_has_running(log));
}

void cml_batch_timer(struct cml *log)
{
	if (are_bits_the_modules(log) || log->batch_flushing || log->unswept_failed ||
	    log->leave.step != CML_LEAVE_NONE || !cml_is_whole(log) || log->log_failed ||
	    cml_has_failed_log(log)) /* cml_leave_start() */
		return;
	if (!log->batch_due_ms)
		log->batch_due_ms = log->cmn->now_ms + log->cmn->cfg.sticky_ms;
	if (log->cmn->now_ms < log->batch_due_ms)
		return;
	if (!log->mark_count || !log->legs_known || !batch_has_candidate(log)) {
		if (log->mark_count) /* else no walk through the bitmaps for another log's timer */
			recent_forget(log);
		log->batch_due_ms = log->cmn->now_ms + log->cmn->cfg.sticky_ms;
		return;
	}
	if (!legs_keep_marks(log) && legs_tick_demand(log))
		return;
	log->batch_flushing = true;
	log->batch_flush_id = cml_flush_legs(log);
}

static void work_flushed(struct cml *log, uint64_t id, int result)
{
	uint32_t i;

	for (i = 0; i < CML_WORKS; i++)
		if (log->work[i].claim_id && log->work[i].is_releasing &&
		    log->work[i].flush_id == id)
			log->work[i].is_flushed = true;
	/*
	 * a leg that cannot be flushed holds nothing for sure: nothing of these claims is in sync
	 */
	if (result)
		for (i = 0; i < CML_WORKS; i++)
			if (log->work[i].flush_id == id)
				memset(log->work[i].done, 0, sizeof(log->work[i].done));
}

void cml_legs_flushed(struct cml *log, uint64_t id, int result)
{
	legs_barrier_flushed(log, id);
	log->legs.lagging = 0;
	if (log->batch_flushing && id == log->batch_flush_id) {
		batch_end(log, !result);
		return;
	}
	if (log->leave.step == CML_LEAVE_FLUSH && id == log->leave.flush_id) {
		cml_leave_flushed(log, !result);
		return;
	}
	work_flushed(log, id, result);
}
