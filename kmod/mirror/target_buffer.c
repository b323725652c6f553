// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_buffer.c - the target's own copy of the data of a write.
 *
 * The legs read a buffer at different times, so they differ if the writer changes it meanwhile. A
 * copy takes free pages, up to a limit. Beyond that, a write is cut to the size of its mirror's
 * reserve, and waits for it in a queue. A shared reserve would let a hung mirror block the others.
 *
 * Writes from the page cache are copied too. A bio does not show that its pages are stable: it may
 * be a direct write from a mapped file, or hold a pinned page or a metadata buffer that changes.
 *
 * Except in the reserve, a copy never changes. The guards of all legs can therefore take references
 * to its pages, instead of each making a copy of its own.
 */
#include <linux/highmem.h>
#include <linux/sizes.h>
#include <linux/slab.h>

#include "compat/gfp.h"
#include "mirror/target.h"

#define RESERVE_BYTES	PAGE_ALIGN(SZ_16K)
#define RAM_SHARE	16	/* all mirrors together take at most this fraction */
#define GFP_OPTIONAL	(__GFP_NORETRY | __GFP_NOMEMALLOC | __GFP_NOWARN)

static struct percpu_counter all_copied_pages;

static void buffer_free(struct write_buffer *buffer)
{
	u32 i;

	for (i = 0; buffer && i < buffer->count; i++) {
		set_page_private(buffer->vec[i].bv_page, 0);
		put_page(buffer->vec[i].bv_page);
	}
	kfree(buffer);
}

/* Clones and splits keep the vector. A bio that was assembled from these pages has another. */
static void buffer_seal(struct write_buffer *buffer)
{
	u32 i;

	for (i = 0; i < buffer->count; i++)
		set_page_private(buffer->vec[i].bv_page, (unsigned long)buffer->vec);
}

bool cmk_buffer_is_sealed(struct bio *bio)
{
	struct page *page = compound_head(bio_page(bio));

	return !PageSlab(page) && page_private(page) == (unsigned long)bio->bi_io_vec;
}

/* Larger pieces are fewer segments for the devices, but are not worth any reclaim. */
static struct write_buffer *buffer_alloc(u32 bytes, gfp_t gfp)
{
	u32 pages = DIV_ROUND_UP(bytes, PAGE_SIZE), order = PAGE_ALLOC_COSTLY_ORDER;
	struct write_buffer *buffer = kmalloc(struct_size(buffer, vec, pages), gfp);

	if (!buffer)
		return NULL;
	for (buffer->count = 0; pages;) {
		struct page *page;

		order = min_t(u32, order, __fls(pages));
		page = alloc_pages(order ? __GFP_COMP | GFP_OPTIONAL : gfp, order);
		if (page) {
			buffer->vec[buffer->count++] =
				(struct bio_vec){ .bv_page = page, .bv_len = PAGE_SIZE << order };
			pages -= 1U << order;
		} else if (!order--) {
			buffer_free(buffer);
			return NULL;
		}
	}
	return buffer;
}

/* The clones have the size of the write, so the rest of the last page reaches no device. */
static bool buffer_attach(struct target_io *io, struct write_buffer *buffer)
{
	struct bvec_iter from = io->bio->bi_iter, to = { .bi_size = from.bi_size };

	io->buffer = buffer;
	while (buffer && from.bi_size) {
		struct bio_vec source = bio_iter_iovec(io->bio, from);
		struct bio_vec dest = bvec_iter_bvec(buffer->vec, to);

		source.bv_len = min(source.bv_len, dest.bv_len);
		memcpy_from_bvec(bvec_virt(&dest), &source);
		flush_dcache_page(dest.bv_page);
		bvec_iter_advance_single(io->bio->bi_io_vec, &from, source.bv_len);
		bvec_iter_advance_single(buffer->vec, &to, source.bv_len);
	}
	return buffer;
}

static void pages_count(const struct target_io *io, s64 sign)
{
	s64 pages = sign * (s64)PFN_UP(io->bio->bi_iter.bi_size);

	percpu_counter_add(&io->target->copied_pages, pages);
	percpu_counter_add(&all_copied_pages, pages);
}

/* A mirror takes no more than it leaves, so hung ones keep some room free for the others. */
static bool is_within(struct target *target, unsigned long ram_share)
{
	return percpu_counter_read_positive(&target->copied_pages) +
	       percpu_counter_read_positive(&all_copied_pages) < totalram_pages() / ram_share;
}

static bool has_room(struct target *target)
{
	return is_within(target, RAM_SHARE);
}

static bool buffer_try(struct target_io *io, gfp_t gfp)
{
	if (!buffer_attach(io, buffer_alloc(io->bio->bi_iter.bi_size, gfp | GFP_OPTIONAL)))
		return false;
	buffer_seal(io->buffer);
	pages_count(io, 1);
	return true;
}

/* The write can no longer be cut to fit the reserve, so a mirror may always copy one. */
bool cmk_buffer_copy_rejected(struct target_io *io)
{
	return (has_room(io->target) || !percpu_counter_sum(&io->target->copied_pages)) &&
	       buffer_try(io, GFP_NOIO);
}

bool cmk_buffer_copy(struct target_io *io)
{
	struct target *target = io->target;

	/* It comes from a mirror above, as during the move of a leg. */
	if (cmk_buffer_is_sealed(io->bio))
		return true;
	if (!READ_ONCE(target->copies_buffers)) {
		/* Guards can also make their own, so this leaves room for necessary copies. */
		if (READ_ONCE(target->is_guarded) && is_within(target, 2UL * RAM_SHARE))
			buffer_try(io, CMK_GFP_NOWAIT);
		return true;
	}
	if (has_room(target) &&
	    buffer_try(io, io->bio->bi_opf & REQ_NOWAIT ? CMK_GFP_NOWAIT : GFP_NOIO))
		return true;
	if (io->bio->bi_iter.bi_size > RESERVE_BYTES)
		dm_accept_partial_bio(io->bio, RESERVE_BYTES >> SECTOR_SHIFT);
	return false;
}

void cmk_buffer_release(struct target_io *io)
{
	struct target *target = io->target;

	if (io->buffer != target->reserve) {
		pages_count(io, -1);
		buffer_free(io->buffer);
		return;
	}
	clear_bit_unlock(0, &target->reserve_is_taken);
	target_queue_run(target, &target->starved);
}

/* It must not sleep for the reserve, whose holder may need the same rescuer thread. */
static void starved_work(struct work_struct *work)
{
	struct target *target = container_of(to_delayed_work(work), struct target, starved.work);
	struct bio_list bios = cmk_queue_take(target, &target->starved);

	while (!bio_list_empty(&bios)) {
		struct target_io *io = target_io_of(target, bio_list_peek(&bios));

		if (!test_and_set_bit_lock(0, &target->reserve_is_taken))
			buffer_attach(io, target->reserve);
		else if (!has_room(target) || !buffer_try(io, CMK_GFP_NOWAIT))
			break;
		bio_list_pop(&bios);
		cmk_map_write(io);
		cond_resched();
	}
	cmk_queue_put_back(target, &target->starved, &bios);
}

int cmk_buffer_limit_init(void)
{
	return percpu_counter_init(&all_copied_pages, 0, GFP_KERNEL);
}

void cmk_buffer_limit_exit(void)
{
	percpu_counter_destroy(&all_copied_pages);
}

int cmk_buffers_init(struct target *target)
{
	target->copies_buffers = true;
	INIT_DELAYED_WORK(&target->starved.work, starved_work);
	target->reserve = buffer_alloc(RESERVE_BYTES, GFP_KERNEL);
	if (!target->reserve)
		return -ENOMEM;
	return percpu_counter_init(&target->copied_pages, 0, GFP_KERNEL);
}

void cmk_buffers_exit(struct target *target)
{
	percpu_counter_destroy(&target->copied_pages);
	buffer_free(target->reserve);
}

/* A message could come only after the resume, and so miss the writes that have waited for that. */
void cmk_buffers_inherit(struct target *target)
{
	struct mapped_device *md = dm_table_get_md(target->ti->table);
	const struct cmk_log *log;

	mutex_lock(&cmk_mutex);
	list_for_each_entry(log, &cmk_logs, list) {
		if (dm_table_get_md(log->ti->table) != md)
			continue;
		/* The oldest table is the live one. */
		target->copies_buffers = READ_ONCE(cmk_target_of(log)->copies_buffers);
		break;
	}
	mutex_unlock(&cmk_mutex);
}
