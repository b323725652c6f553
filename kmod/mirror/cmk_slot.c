// SPDX-License-Identifier: GPL-2.0-only
/*
 * cmk_slot.c - marks, and the pages of this node's slot on the log device.
 *
 * Only this file writes the slot while the instance runs. Format: doc/internals/disk-format.md,
 * "bitmap page"; lib/format/disk_page.c is its other writer and its reader.
 *
 * Group commit: all new marks of a page go out with one write; marks that come while a write is
 * under way go with the next. One write of a page is under way at a time, and it carries the bits
 * as they were when it was submitted. A mark that was cleared counts as new when it is set again,
 * even if the disk has not heard of the clear: its write comes after that of the clear.
 *
 * A large mirror has 500 pages, and a cold write concerns one: only those that are unsettled are
 * looked at.
 */
#include <linux/bitmap.h>
#include <linux/crc32c.h>
#include <linux/mm.h>
#include <linux/slab.h>

#include "mirror/cmk.h"

#define CMK_MAP_MAGIC	0x70624D63u	/* bytes "cMbp" */

struct cmk_page_disk {
	__le32 magic;
	__le32 area;		/* slot number */
	__le32 csum;		/* CRC-32C of the page with this field 0 */
	__le32 page_nr;
	__le64 epoch;
	__le64 uuid_hash;
	u8 bits[CMK_PAGE_BYTES - CMK_PAGE_HDR_BYTES];
};

static_assert(sizeof(struct cmk_page_disk) == CMK_PAGE_BYTES);
static_assert(offsetof(struct cmk_page_disk, bits) == CMK_PAGE_HDR_BYTES);
static_assert(PAGE_SIZE % CMK_PAGE_BYTES == 0 && CMK_PAGE_REGIONS % 64 == 0);

static void copy_submit(struct work_struct *work);

int cmk_pages_create(struct cmk_log *log)
{
	unsigned long nr;
	u32 i;

	log->page_count = DIV_ROUND_UP_ULL(log->region_count, CMK_PAGE_REGIONS);
	log->page = kvcalloc(log->page_count, sizeof(*log->page), GFP_KERNEL);
	log->unsettled = bitmap_zalloc(log->page_count, GFP_KERNEL);
	if (!log->page || !log->unsettled)
		return -ENOMEM;
	for (i = 0; i < log->page_count; i++) {
		log->page[i].log = log;
		log->page[i].nr = i;
		log->page[i].buf = alloc_page(GFP_KERNEL);
		log->page[i].io = kcalloc(fls_long(log->log_legs), sizeof(struct cmk_page_io),
					  GFP_KERNEL);
		if (!log->page[i].buf || !log->page[i].io)
			return -ENOMEM;
		for_each_set_bit(nr, &log->log_legs, CMK_LEGS_MAX) {
			log->page[i].io[nr].page = &log->page[i];
			INIT_WORK(&log->page[i].io[nr].work, copy_submit);
		}
	}
	return 0;
}

void cmk_pages_destroy(struct cmk_log *log)
{
	u32 i;

	for (i = 0; log->page && i < log->page_count; i++) {
		if (log->page[i].buf)
			__free_page(log->page[i].buf);
		kfree(log->page[i].io);
	}
	kvfree(log->page);
	bitmap_free(log->unsettled);
}

/* ---- marks ---- */

static struct cmk_page *page_of(const struct cmk_log *log, u64 region)
{
	return &log->page[div_u64(region, CMK_PAGE_REGIONS)];
}

/* Whether it has marks that are not on disk yet. Only cmk_pages_write() writes those. */
static bool has_new_marks(const struct cmk_page *page)
{
	return page->set_gen > page->durable_gen;
}

/* After each change of a page. */
static void page_note(struct cmk_page *page)
{
	__assign_bit(page->nr, page->log->unsettled,
		     page->is_wanted || page->is_inflight || page->late_legs ||
		     has_new_marks(page));
}

static void page_changed(struct cmk_log *log, u64 region)
{
	if (log->page) {
		page_of(log, region)->is_wanted = true;
		page_note(page_of(log, region));
	}
}

void cmk_mark(struct cmk_log *log, u64 region)
{
	log->stats.marks++;
	set_bit(region, log->recent);	/* hot writes set it without the lock */
	__set_bit(region, log->marks);
	if (!log->mark_count++)
		cmk_clerk_wake(log);	/* it has to look when the mark may go */
	log->set_gen++;
	page_changed(log, region);
	if (log->page)
		page_of(log, region)->set_gen = log->set_gen;
	else
		__set_bit(region, log->durable);
}

void cmk_unmark(struct cmk_log *log, u64 region)
{
	__clear_bit(region, log->marks);
	__clear_bit(region, log->durable);
	log->mark_count--;
	log->stats.cleared++;
	page_changed(log, region);
}

/* ---- writing ---- */

/*
 * Words of a bitmap, as little endian bytes, cut off after the last region. A page begins at a
 * whole word: CMK_PAGE_REGIONS is a multiple of 64.
 */
static void bits_encode(const struct cmk_log *log, const struct cmk_page *page, u8 *bits)
{
	u64 first = (u64)page->nr * CMK_PAGE_REGIONS;
	u64 count = min_t(u64, log->region_count - first, CMK_PAGE_REGIONS);
	u64 bytes = DIV_ROUND_UP(count, 8);
	const unsigned long *words = log->marks + first / BITS_PER_LONG;
	u64 i;

	if (!IS_ENABLED(CONFIG_CPU_BIG_ENDIAN))
		memcpy(bits, words, bytes);
	else
		for (i = 0; i < bytes; i++)
			bits[i] = words[i / sizeof(long)] >> i % sizeof(long) * 8;
	memset(bits + bytes, 0, CMK_PAGE_BYTES - CMK_PAGE_HDR_BYTES - bytes);
}

static void page_encode(const struct cmk_log *log, struct cmk_page *page)
{
	struct cmk_page_disk *disk = page_address(page->buf);

	disk->magic = cpu_to_le32(CMK_MAP_MAGIC);
	disk->area = cpu_to_le32(log->slot);
	disk->csum = 0;
	disk->page_nr = cpu_to_le32(page->nr);
	disk->epoch = cpu_to_le64(log->epoch);
	disk->uuid_hash = cpu_to_le64(log->uuid_hash);
	bits_encode(log, page, disk->bits);
	disk->csum = cpu_to_le32(~crc32c(~0, disk, CMK_PAGE_BYTES));
}

static unsigned long word_decode(const void *bits, u32 i)
{
	if (BITS_PER_LONG == 64)
		return le64_to_cpu(((const __le64 *)bits)[i]);
	return le32_to_cpu(((const __le32 *)bits)[i]);
}

/* A bit that was written and is still wanted is in every later write of the page, too. */
static void durable_update(struct cmk_log *log, const struct cmk_page *page)
{
	const struct cmk_page_disk *disk = page_address(page->buf);
	u32 words = CMK_PAGE_REGIONS / BITS_PER_LONG, first = page->nr * words, i;
	u32 end = min_t(u32, first + words, BITS_TO_LONGS(log->region_count));

	for (i = first; i < end; i++)
		WRITE_ONCE(log->durable[i], log->marks[i] & word_decode(disk->bits, i - first));
}

/* Under the lock: who waits for the last page in dtr frees the log when it has it. */
static void page_waiters_wake(struct cmk_log *log, struct cmk_page *page)
{
	page_note(page);
	/* Otherwise it only delays the waiting write. */
	if (page->is_wanted || log->states.joining || log->states.barrier)
		cmk_clerk_wake(log);
	cmk_target_page_written(log);
	wake_up(&log->wait);
}

/* Under log->lock, when the write has ended on all written copies. */
static void page_write_done(struct cmk_log *log, struct cmk_page *page)
{
	u32 copies = cmk_written(log) & log->log_legs;
	unsigned long failed = page->failed_legs, nr;

	page->is_inflight = false;
	if (!(copies & ~page->reached_legs)) {
		page->tries = 0;
		page->durable_gen = page->inflight_gen;
		page->durable_io_gen = page->inflight_io_gen;
		durable_update(log, page);
	} else if (copies & ~page->failed_legs) {
		page->is_wanted = true;
		page->tries = 0;
		for_each_set_bit(nr, &failed, CMK_LEGS_MAX)
			cmk_states_fail_with(log, nr, page->io[nr].status);
	} else {
		page->is_wanted = true;
		page->retry_at = jiffies + msecs_to_jiffies(CMK_RETRY_MS);
		if (++page->tries >= CMK_WRITE_TRIES && !log->log_failed) {
			log->log_failed = true;
			cmk_ask(log, CMIRROR_ASK_LOG_FAILED);
		}
	}
	page_waiters_wake(log, page);
}

/* A late write may carry any later contents of the page. The copy is rewritten when it joins. */
void cmk_pages_note_states(struct cmk_log *log)
{
	unsigned long nr;

	for_each_set_bit(nr, log->unsettled, log->page_count) {
		struct cmk_page *page = &log->page[nr];

		cmk_states_fail(log, page->late_legs);	/* if one has returned too early */
		page->late_legs |= page->pending_legs & ~cmk_written(log);
		page->pending_legs &= cmk_written(log);
		if (page->is_inflight && !page->pending_legs)
			page_write_done(log, page);
	}
}

static void page_write_end(struct bio *bio)
{
	struct cmk_page_io *io = container_of(bio, struct cmk_page_io, bio);
	struct cmk_page *page = io->page;
	struct cmk_log *log = page->log;
	u32 leg = BIT(io - page->io);
	unsigned long flags;

	spin_lock_irqsave(&log->lock, flags);
	if (unlikely(page->late_legs & leg)) {
		page->late_legs &= ~leg;
		page_waiters_wake(log, page);
	} else {
		io->status = bio->bi_status;
		if (bio->bi_status)
			page->failed_legs |= leg;
		else
			page->reached_legs |= leg;
		page->pending_legs &= ~leg;
		if (!page->pending_legs)
			page_write_done(log, page);
	}
	spin_unlock_irqrestore(&log->lock, flags);
}

/* It is wanted, and its last failure is long enough ago. */
static bool is_due(const struct cmk_log *log, const struct cmk_page *page, bool takes_new)
{
	return page->is_wanted && !page->is_inflight && !log->log_failed && cmk_is_live(log) &&
	       !(page->late_legs & cmk_written(log)) &&
	       (takes_new || !has_new_marks(page)) && !cmk_log_is_stalled(log) &&
	       (!page->tries || time_after_eq(jiffies, page->retry_at));
}

static void copy_submit(struct work_struct *work)
{
	struct cmk_page_io *io = container_of(work, struct cmk_page_io, work);
	const struct cmk_page *page = io->page;
	const struct cmk_log *log = page->log;

	bio_init(&io->bio, cmk_bdev_of(&log->dev[io - page->io]), &io->vec, 1,
		 REQ_OP_WRITE | REQ_SYNC | REQ_FUA);
	io->bio.bi_iter.bi_sector = log->slot_sect + (sector_t)page->nr * CMK_PAGE_SECT;
	io->bio.bi_end_io = page_write_end;
	__bio_add_page(&io->bio, page->buf, CMK_PAGE_BYTES, 0);
	submit_bio(&io->bio);
}

static void page_submit(struct cmk_log *log, struct cmk_page *page)
{
	unsigned long legs = page->pending_legs, nr;

	for_each_set_bit(nr, &legs, CMK_LEGS_MAX)
		queue_work(log->io_worker->wq, &page->io[nr].work);
}

/* Starts the write of the first page from @nr on that is due. NULL: there is none. */
static struct cmk_page *page_take(struct cmk_log *log, unsigned long nr, bool takes_new,
				  bool *has_marks)
{
	struct cmk_page *page = NULL;

	spin_lock_irq(&log->lock);
	for_each_set_bit_from(nr, log->unsettled, log->page_count) {
		if (!is_due(log, &log->page[nr], takes_new))
			continue;
		page = &log->page[nr];
		page->is_wanted = false;
		page->is_inflight = true;
		page->inflight_gen = page->set_gen;
		page->inflight_io_gen = log->states.io_gen;
		page->pending_legs = cmk_written(log) & log->log_legs;
		page->reached_legs = 0;
		page->failed_legs = 0;
		page_encode(log, page);
		page_submit(log, page);
		log->stats.slot_writes++;
		*has_marks |= page->inflight_gen > page->durable_gen;
		break;
	}
	spin_unlock_irq(&log->lock);
	return page;
}

/* Returns whether one of them had new marks. */
static bool pages_write(struct cmk_log *log, bool takes_new)
{
	struct cmk_page *page;
	bool is_batch = false;

	page = page_take(log, 0, takes_new, &is_batch);
	while (page)
		page = page_take(log, page->nr + 1, takes_new, &is_batch);
	return is_batch;
}

void cmk_pages_write(struct cmk_log *log)
{
	if (!pages_write(log, true))
		return;
	spin_lock_irq(&log->lock);
	log->stats.mark_batches++;
	spin_unlock_irq(&log->lock);
}

/* For the clerk: what clears have changed. */
void cmk_write_work(struct work_struct *work)
{
	pages_write(container_of(work, struct cmk_log, write_work), false);
}

void cmk_pages_write_later(struct cmk_log *log)
{
	if (log->page)
		queue_work(log->io_worker->wq, &log->write_work);
}

void cmk_pages_forget(struct cmk_log *log)
{
	u32 i;

	for (i = 0; log->page && i < log->page_count; i++) {
		log->page[i].durable_gen = log->page[i].set_gen;
		log->page[i].is_wanted = false;
		log->page[i].tries = 0;
		page_note(&log->page[i]);
	}
}

void cmk_pages_rewrite(struct cmk_log *log)
{
	u32 i;

	for (i = 0; i < log->page_count; i++)
		page_changed(log, (u64)i * CMK_PAGE_REGIONS);
}

bool cmk_pages_are_rewritten(const struct cmk_log *log)
{
	u32 i;

	for (i = 0; i < log->page_count; i++)
		if (cmk_gen_before(log->page[i].durable_io_gen, log->states.join_gen))
			return false;
	return true;
}

bool cmk_has_older_page(const struct cmk_log *log, u32 io_gen)
{
	u32 i;

	for (i = 0; i < log->page_count; i++)
		if (log->page[i].is_inflight &&
		    cmk_gen_before(log->page[i].inflight_io_gen, io_gen))
			return true;
	return false;
}

bool cmk_pages_retry(const struct cmk_log *log, unsigned long *when)
{
	bool is_any = false;
	unsigned long nr;

	if (!cmk_is_live(log) || log->log_failed || cmk_log_is_stalled(log))
		return false;
	for_each_set_bit(nr, log->unsettled, log->page_count) {
		const struct cmk_page *page = &log->page[nr];

		if (!page->tries || !page->is_wanted || page->is_inflight || has_new_marks(page))
			continue;
		if (!is_any || time_before(page->retry_at, *when))
			*when = page->retry_at;
		is_any = true;
	}
	return is_any;
}

bool cmk_pages_are_idle(struct cmk_log *log)
{
	bool is_idle = true;
	unsigned long nr;

	spin_lock_irq(&log->lock);
	for_each_set_bit(nr, log->unsettled, log->page_count)
		is_idle &= !log->page[nr].is_inflight && !log->page[nr].late_legs;
	spin_unlock_irq(&log->lock);
	return is_idle;
}
