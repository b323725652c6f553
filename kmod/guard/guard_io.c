// SPDX-License-Identifier: GPL-2.0-only
/*
 * guard_io.c - a request to a device is a copy of the caller's bio, with pages that the caller
 * cannot touch: its own, those of the mirror's copy of a write (mirror/target_buffer.c), or those
 * that a resync has lent to it (mirror/copier.h).
 *
 * The worker never sleeps while it alone knows of a caller's bio. So whatever it blocks on, each
 * such bio is in device->queue or belongs to a submitted request, where guard_release() finds it.
 *
 * A caller submits its own bio if the device promises not to block it (REQ_NOWAIT). A bio that the
 * device then declines goes to the worker.
 */
#include <linux/blk-cgroup.h>
#include <linux/mm.h>

#include "compat/gfp.h"
#include "compat/workqueue.h"
#include "guard/guard.h"
#include "mirror/target.h"

#define BUDGET_MAX	SZ_64M
#define IRQ_COPY_BYTES	SZ_32K	/* a longer copy would hold up other interrupts */
#define RAM_SHARE	64
#define BLOCK_ORDER	PAGE_ALLOC_COSTLY_ORDER
#define BLOCK_BYTES	(PAGE_SIZE << BLOCK_ORDER)
#define BLOCK_GFP	(__GFP_COMP | __GFP_NOMEMALLOC | __GFP_NOWARN)	/* only if one is free */
#define KEPT_FLAGS	(REQ_OP_MASK | REQ_FAILFAST_MASK | REQ_SYNC | REQ_META | REQ_PRIO | \
			 REQ_IDLE | REQ_FUA | REQ_PREFLUSH | REQ_RAHEAD | REQ_BACKGROUND | \
			 REQ_NOUNMAP)

/* Its works never wait for a device, and they free the pages for which a worker may wait. */
static struct workqueue_struct *finish_wq;

int guard_io_init(void)
{
	finish_wq = alloc_workqueue("cmirror-finish", WQ_MEM_RECLAIM | WQ_HIGHPRI | WQ_PERCPU, 0);
	return finish_wq ? 0 : -ENOMEM;
}

void guard_io_exit(void)
{
	destroy_workqueue(finish_wq);
}

static bool is_shareable(struct bio *bio)
{
	return guard_data_bytes(bio) && ((op_is_write(bio_op(bio)) && cmk_buffer_is_sealed(bio)) ||
					 cmk_chunk_is_lent(bio, guard_io_of(bio)->guard->bdev));
}

static bool has_budget(const struct guard_device *device)
{
	return device->used_cost < BUDGET_MAX &&
	       device->used_cost >> PAGE_SHIFT < totalram_pages() / RAM_SHARE;
}

/* ---- requests ---- */

/* Adds up to @bytes. Larger blocks take less time to allocate, and for the driver to map. */
static bool memory_add(struct guard_device *device, struct bio *bio, u32 bytes, gfp_t gfp)
{
	struct page *page = bytes < BLOCK_BYTES ? NULL : alloc_pages(BLOCK_GFP, BLOCK_ORDER);

	bytes = page ? BLOCK_BYTES : min_t(u32, bytes, PAGE_SIZE);
	page = page ?: mempool_alloc(&device->pages, gfp);
	if (page)
		__bio_add_page(bio, page, bytes, 0);
	return page;
}

static void memory_share(struct bio *bio, struct bio *origin)
{
	struct bvec_iter iter;
	struct bio_vec vec;

	bio_for_each_bvec(vec, origin, iter) {
		/* One reference must keep all of the vector's memory. */
		WARN_ON_ONCE(vec.bv_offset + vec.bv_len > page_size(vec.bv_page));
		get_page(vec.bv_page);
		__bio_add_page(bio, vec.bv_page, vec.bv_len, vec.bv_offset);
	}
}

static void memory_free(const struct guard_request *request, struct page *page)
{
	if (request->is_shared || PageCompound(page))
		put_page(page);
	else
		mempool_free(page, &request->device->pages);
}

static void request_dealloc(struct guard_request *request)
{
	u32 i;

	for (i = 0; i < request->bio.bi_vcnt; i++)
		memory_free(request, request->bio.bi_io_vec[i].bv_page);
	bio_put(&request->bio);
}

static void request_free(struct guard_request *request)
{
	struct guard_device *device = request->device;
	unsigned long flags, cost = guard_cost_of(request->bytes);

	request_dealloc(request);
	/* The device can be closed after this. */
	spin_lock_irqsave(&device->lock, flags);
	if (guard_queue_peek(&device->queue))
		queue_work(device->wq, &device->submit_work);
	device->used_cost -= cost;
	spin_unlock_irqrestore(&device->lock, flags);
}

static bool has_data_for_caller(const struct guard_request *request)
{
	return request->origin && !request->is_shared && !request->bio.bi_status &&
	       bio_op(&request->bio) == REQ_OP_READ;
}

static void request_finish(struct guard_request *request)
{
	blk_status_t status = request->bio.bi_status;
	struct bio *origin = request->origin;

	if (has_data_for_caller(request)) {
		request->bio.bi_iter = (struct bvec_iter){ .bi_size = request->bytes };
		bio_copy_data(origin, &request->bio);
	}
	request_free(request);
	if (origin)
		guard_origin_end(origin, status);
}

static void finish_work(struct work_struct *work)
{
	request_finish(container_of(work, struct guard_request, finish_work));
}

static bool was_declined(const struct guard_request *request)
{
	return request->is_nowait && cmk_status_declines_nowait(request->bio.bi_status);
}

static void request_end(struct bio *bio)
{
	struct guard_request *request = container_of(bio, struct guard_request, bio);
	struct guard_device *device = request->device;
	unsigned long flags;

	spin_lock_irqsave(&device->lock, flags);
	list_del(&request->list);
	device->abandoned -= request->is_abandoned;
	if (request->is_lengthy)
		guard_queue_lengthy_ended(&device->queue);
	if (request->origin && was_declined(request)) {
		guard_queue_add(&device->queue, request->origin);
		request->origin = NULL;
	}
	spin_unlock_irqrestore(&device->lock, flags);
	if (request->bytes > IRQ_COPY_BYTES && has_data_for_caller(request)) {
		INIT_WORK(&request->finish_work, finish_work);
		queue_work(finish_wq, &request->finish_work);
	} else {
		request_finish(request);
	}
}

/* A read of the device's first sectors, until request_fill(). NULL only if @gfp cannot wait. */
static struct guard_request *request_alloc(struct guard_device *device, u32 bytes, bool is_shared,
					   gfp_t gfp)
{
	/* A piece of a shared buffer can begin within a page. */
	struct bio *bio = bio_alloc_bioset(cmk_bdev_of(&device->bdev), PFN_UP(bytes) + is_shared,
					   REQ_OP_READ, gfp, &device->bios);
	struct guard_request *request;

	if (!bio)
		return NULL;
	request = container_of(bio, struct guard_request, bio);
	memset(request, 0, offsetof(struct guard_request, bio));
	request->device = device;
	request->bytes = bytes;
	request->is_shared = is_shared;
	bio->bi_end_io = request_end;
	while (!is_shared && bio->bi_iter.bi_size < bytes) {
		if (!memory_add(device, bio, bytes - bio->bi_iter.bi_size, gfp)) {
			request_dealloc(request);
			return NULL;
		}
	}
	return request;
}

static bool request_fits(const struct guard_request *request, struct bio *origin)
{
	return guard_data_bytes(origin) == request->bytes &&
	       is_shareable(origin) == request->is_shared;
}

/* NULL if the bio for which @request was allocated has been failed meanwhile. */
static struct bio *origin_take(const struct guard_request *request)
{
	struct guard_device *device = request->device;
	struct bio *origin;

	spin_lock_irq(&device->lock);
	origin = guard_queue_peek(&device->queue);
	origin = origin && request_fits(request, origin) ? guard_queue_pop(&device->queue) : NULL;
	spin_unlock_irq(&device->lock);
	if (origin && wq_has_sleeper(&device->queue.turn))
		wake_up_all(&device->queue.turn);
	return origin;
}

static void request_fill(struct guard_request *request, struct bio *origin)
{
	struct bio *bio = &request->bio;

	request->origin = origin;
	request->is_lengthy = guard_is_lengthy(origin);
	bio->bi_opf = origin->bi_opf & KEPT_FLAGS;
	bio->bi_ioprio = origin->bi_ioprio;
	bio->bi_iter.bi_sector = origin->bi_iter.bi_sector;
	if (request->is_lengthy)
		bio->bi_iter.bi_size = origin->bi_iter.bi_size;
	else if (request->is_shared)
		memory_share(bio, origin);
	else if (request->bytes && op_is_write(bio_op(bio)))
		bio_copy_data(bio, origin);
	else if (request->bytes == GUARD_IO_BYTES)
		bio->bi_opf |= REQ_NOMERGE;	/* it is copied while the next is being read */
}

/* Under the device's lock. */
static void request_list(struct guard_request *request)
{
	struct guard_device *device = request->device;

	request->submitted_at = READ_ONCE(guard_ticks);
	device->submitted_at = request->submitted_at;
	list_add_tail(&request->list, &device->submitted);
}

/* ---- in the caller ---- */

/* Writeback throttling blocks despite REQ_NOWAIT, but it leaves direct writes alone. */
static bool cannot_block(const struct guard_device *device, struct bio *origin)
{
	blk_opf_t flags = origin->bi_opf & (REQ_SYNC | REQ_IDLE | REQ_PREFLUSH);

	return guard_data_bytes(origin) && device->honors_nowait &&
	       (bio_op(origin) == REQ_OP_READ || flags == (REQ_SYNC | REQ_IDLE));
}

/* Bios that wait for the worker go first, so that its turns stay fair. */
static bool has_room(const struct guard_device *device, struct bio *origin)
{
	return list_empty(&device->queue.flows) && has_budget(device) &&
	       !READ_ONCE(guard_io_of(origin)->guard->is_cut_off);
}

/*
 * A multipath map honors REQ_NOWAIT like any other request queue, but does not say so, and
 * submit_bio_noacct() would refuse the flag. Within a map function, that only checks a bio and puts
 * it on the thread's list. If the bio is not there, it has failed, or another thread will send it.
 */
static void submit_nowait(struct bio *bio)
{
	submit_bio_noacct(bio);
	if (current->bio_list->tail == bio)
		bio->bi_opf |= REQ_NOWAIT;
}

bool guard_submit_nowait(struct guard_device *device, struct bio *origin)
{
	struct guard_request *request;
	bool is_listed;

	/* This first look needs no lock, because it only saves the copy. */
	if (!cannot_block(device, origin) || !data_race(has_room(device, origin)))
		return false;
	request = request_alloc(device, guard_data_bytes(origin), is_shareable(origin),
				CMK_GFP_NOWAIT);
	if (!request)
		return false;
	request_fill(request, origin);
	request->is_nowait = true;
	/* The controllers of other cgroups can block too. */
	bio_associate_blkg_from_css(&request->bio, blkcg_root_css);
	spin_lock_irq(&device->lock);
	is_listed = has_room(device, origin);
	if (is_listed) {
		device->used_cost += guard_cost_of(request->bytes);
		request_list(request);
	}
	spin_unlock_irq(&device->lock);
	if (is_listed)
		submit_nowait(&request->bio);
	else
		request_dealloc(request);
	return is_listed;
}

/* ---- in the worker ---- */

/* Returns false if there is nothing to do until a bio comes or ends. */
static bool submit_next(struct guard_device *device)
{
	struct guard_request *request;
	bool is_probe, is_due, is_shared;
	struct bio *next;
	u32 bytes;

	spin_lock_irq(&device->lock);
	next = guard_queue_peek(&device->queue);
	is_probe = !next;
	is_due = is_probe ? device->wants_probe : has_budget(device);
	bytes = is_probe ? bdev_logical_block_size(cmk_bdev_of(&device->bdev)) :
			   guard_data_bytes(next);
	is_shared = !is_probe && is_shareable(next);
	device->wants_probe = false;
	if (is_due)
		device->used_cost += guard_cost_of(bytes);
	spin_unlock_irq(&device->lock);
	if (!is_due)
		return false;
	request = request_alloc(device, bytes, is_shared, GFP_NOIO);
	next = is_probe ? NULL : origin_take(request);
	if (next) {
		request_fill(request, next);
	} else if (!is_probe) {
		request_free(request);
		return true;
	}
	spin_lock_irq(&device->lock);
	request_list(request);
	spin_unlock_irq(&device->lock);
	submit_bio_noacct(&request->bio);
	return true;
}

void guard_submit_work(struct work_struct *work)
{
	struct guard_device *device = container_of(work, struct guard_device, submit_work);
	struct blk_plug plug;

	blk_start_plug(&plug);
	while (submit_next(device))
		cond_resched();
	blk_finish_plug(&plug);
}

/* ---- abandoning ---- */

static void submitted_take(struct guard_device *device, struct bio_list *failed)
{
	struct guard_request *request;

	list_for_each_entry(request, &device->submitted, list) {
		struct bio *origin = request->origin;

		if (!origin)
			continue;
		if (device->is_held && guard_if_dropped(request)) {
			request->is_abandoned = true;
			device->abandoned++;
		} else if (!guard_is_overdue(device) || !guard_is_early_read(origin)) {
			continue;
		}
		if (op_is_write(bio_op(origin)))
			request->written = origin->bi_iter;
		request->origin = NULL;
		bio_list_add(failed, origin);
	}
}

void guard_release(struct guard_device *device)
{
	struct bio_list failed = BIO_EMPTY_LIST;
	struct bio *bio;

	spin_lock_irq(&device->lock);
	guard_queue_take_cut_off(&device->queue, &failed);
	if (guard_is_overdue(device))
		guard_queue_take_early_reads(&device->queue, &failed);
	submitted_take(device, &failed);
	spin_unlock_irq(&device->lock);
	wake_up_all(&device->queue.turn);
	while ((bio = bio_list_pop(&failed)))
		guard_origin_end(bio, BLK_STS_TIMEOUT);
}
