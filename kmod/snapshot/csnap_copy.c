// SPDX-License-Identifier: GPL-2.0-only
/*
 * csnap_copy.c - the snapshot server's I/O: copies from the origin, and the store's metadata.
 *
 * dm-kcopyd does not fit. It cannot gather scattered chunks into one write, nor stop between a read
 * and its write when the server has exited.
 */
#include <linux/file.h>
#include <linux/module.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <linux/uaccess.h>

#include "compat/gfp.h"
#include "snapshot/csnap.h"

#define JOB_COUNT	(CSNAP_COPIES_MAX + 1)	/* the last one reads and writes metadata */
#define RESERVE_BYTES	65536u			/* per job, so that it can always make progress */
#define METADATA_ALIGN	4096u

static unsigned int snapshot_copy_kib = CSNAP_IO_BYTES_MAX / 1024;
module_param(snapshot_copy_kib, uint, 0644);
MODULE_PARM_DESC(snapshot_copy_kib, "Maximum buffer size of one copy to a snapshot's store");

#define SUSPEND_WAIT	(5 * HZ)

static char server_mark;	/* its address marks a thread, which enters no file system */

enum job_state { JOB_FREE, JOB_RUNNING, JOB_DONE };

struct job {
	struct csnap_copier *copier;
	struct work_struct work;
	enum job_state state;
	struct csnap_io io;
	struct csnap_event event;
	struct csnap_extent extent[CSNAP_EXTENTS_MAX];
	u32 extent_count;
	u32 len_sect;
	struct page *page[CSNAP_IO_BYTES_MAX / PAGE_SIZE];
	u32 page_count, reserved_pages;
	bool is_at_store;
	unsigned long store_jiffies;	/* when that began */
	atomic_t pending;
	blk_status_t status;
	struct completion transferred;
};

struct csnap_copier {
	struct csnap_store *store;
	struct file *origin, *cow, *lock_file;
	refcount_t lock_users;		/* the agent, and each store write in flight */
	struct bio_set bios;
	struct workqueue_struct *wq;
	struct work_struct free_work;

	spinlock_t lock;		/* for these two, and the jobs' @state and @is_at_store */
	bool is_closed;
	u32 running;
	struct job job[JOB_COUNT];
};

static struct block_device *bdev_of(const struct file *file)
{
	return I_BDEV(file->f_mapping->host);
}

static void lock_put(struct csnap_copier *copier)
{
	if (!refcount_dec_and_test(&copier->lock_users))
		return;
	atomic_set(&copier->store->has_agent, 0);
	if (copier->lock_file)
		fput(copier->lock_file);
}

/* ---- a job's buffer ---- */

static int buffer_grow(struct job *job, u32 len_bytes, gfp_t gfp)
{
	for (; job->page_count < PFN_UP(len_bytes); job->page_count++) {
		job->page[job->page_count] = alloc_page(gfp);
		if (!job->page[job->page_count])
			return -ENOMEM;
	}
	return 0;
}

static void buffer_shrink(struct job *job, u32 page_count)
{
	while (job->page_count > page_count)
		__free_page(job->page[--job->page_count]);
}

/* Fetches the data of a write from the agent, or delivers that of a read. */
static int buffer_exchange(struct job *job)
{
	u8 __user *user = u64_to_user_ptr(job->io.address);
	size_t done;

	for (done = 0; done < job->io.len_bytes; done += PAGE_SIZE) {
		size_t len = min_t(size_t, PAGE_SIZE, job->io.len_bytes - done);
		void *data = page_address(job->page[done / PAGE_SIZE]);

		if (job->io.op == CSNAP_OP_WRITE ? copy_from_user(data, user + done, len) :
						   copy_to_user(user + done, data, len))
			return -EFAULT;
	}
	return 0;
}

/* ---- running a job ---- */

static void transfer_end(struct bio *bio)
{
	struct job *job = bio->bi_private;

	if (bio->bi_status)
		WRITE_ONCE(job->status, bio->bi_status);
	bio_put(bio);
	if (atomic_dec_and_test(&job->pending))
		complete(&job->transferred);
}

bool csnap_current_is_server(void)
{
	return current->journal_info == &server_mark;
}

/* Submits the buffer's bytes from @at to before @end. */
static void run_submit(struct job *job, struct file *device, blk_opf_t opf, sector_t sector, u32 at,
		       u32 end)
{
	struct bio *bio = bio_alloc_bioset(bdev_of(device), PFN_UP(end) - PFN_DOWN(at), opf,
					   GFP_NOIO, &job->copier->bios);
	unsigned int noio;

	bio->bi_iter.bi_sector = sector;
	bio->bi_end_io = transfer_end;
	bio->bi_private = job;
	while (at < end) {
		u32 len = min_t(u32, end - at, PAGE_SIZE - offset_in_page(at));

		__bio_add_page(bio, job->page[PFN_DOWN(at)], len, offset_in_page(at));
		at += len;
	}
	atomic_inc(&job->pending);
	noio = memalloc_noio_save();
	if (opf & REQ_RAHEAD) {
		if (device == job->copier->cow)
			csnap_bio_mark(bio, REQ_CSNAP_STORE);
		current->journal_info = &server_mark;
	}
	submit_bio(bio);
	current->journal_info = NULL;
	memalloc_noio_restore(noio);
}

static sector_t extent_start(const struct job *job, const struct file *device, u32 i)
{
	return device == job->copier->cow ? job->extent[i].store_sect : job->extent[i].origin_sect;
}

/* Idle, because the device may be suspended for any length of time. */
static int transfer_wait(struct job *job)
{
	if (!atomic_dec_and_test(&job->pending))
		wait_for_completion_state(&job->transferred, TASK_IDLE);
	return blk_status_to_errno(job->status);
}

/* Transfers one buffer full, beginning @first sectors into the concatenated extents. */
static int transfer_once(struct job *job, struct file *device, blk_opf_t opf, u32 first)
{
	u32 limit = first + job->page_count * PAGE_SECTORS, end = 0, i = 0;
	struct blk_plug plug;

	job->status = BLK_STS_OK;
	atomic_set(&job->pending, 1);
	blk_start_plug(&plug);
	while (i < job->extent_count) {
		sector_t base = extent_start(job, device, i) - end;
		u32 from = max(end, first);

		while (i < job->extent_count && extent_start(job, device, i) == base + end)
			end += job->extent[i++].len_sect;
		if (from < min(end, limit))
			run_submit(job, device, opf, base + from, to_bytes(from - first),
				   to_bytes(min(end, limit) - first));
	}
	blk_finish_plug(&plug);
	return transfer_wait(job);
}

static int flush_once(struct job *job, struct file *device, blk_opf_t opf)
{
	job->status = BLK_STS_OK;
	atomic_set(&job->pending, 1);
	run_submit(job, device, opf, 0, 0, 0);
	return transfer_wait(job);
}

static bool fails_fast(const struct job *job, struct file *device)
{
	return READ_ONCE(job->copier->store->mode) & CSNAP_MODE_FAIL_FAST &&
	       cmk_is_mirror(bdev_of(device)->bd_dev);
}

/* Waits for a suspended mirror here, and not for long; see csnap_current_is_server(). */
static int transfer(struct job *job, struct file *device, blk_opf_t opf, u32 first)
{
	unsigned long end = jiffies + SUSPEND_WAIT;

	if (fails_fast(job, device))
		opf |= REQ_RAHEAD;
	do {
		int r = opf & REQ_PREFLUSH ? flush_once(job, device, opf) :
					     transfer_once(job, device, opf, first);

		if (r != -EIO || !(opf & REQ_RAHEAD))
			return r;
		schedule_timeout_idle(HZ / 100);
	} while (time_before(jiffies, end) && !READ_ONCE(job->copier->is_closed));
	return -EAGAIN;
}

/* No write begins after the agent is closed, and each one keeps the store's lock until it ends. */
static int store_transfer(struct job *job, blk_opf_t opf, u32 first)
{
	struct csnap_copier *copier = job->copier;
	bool is_write = op_is_write(opf);
	int r;

	job->event.type = CSNAP_EVENT_STORE_ERROR;
	spin_lock(&copier->lock);
	if (copier->is_closed) {
		spin_unlock(&copier->lock);
		return -ECANCELED;
	}
	if (is_write)
		refcount_inc(&copier->lock_users);
	job->is_at_store = true;
	job->store_jiffies = jiffies;
	spin_unlock(&copier->lock);
	/* After a preflush, device-mapper would submit the data from a thread of its own. */
	r = opf & REQ_PREFLUSH ? transfer(job, copier->cow, opf & ~REQ_FUA, 0) : 0;
	if (!r)
		r = transfer(job, copier->cow, opf & ~REQ_PREFLUSH, first);
	spin_lock(&copier->lock);
	job->is_at_store = false;
	spin_unlock(&copier->lock);
	if (is_write)
		lock_put(copier);
	return r;
}

static int job_copy(struct job *job)
{
	u64 limit_bytes = READ_ONCE(snapshot_copy_kib) * 1024ull;
	u32 first, len_bytes = min_t(u64, to_bytes(job->len_sect), limit_bytes);
	int r = 0;

	/* If memory is short, the copy takes several passes. */
	buffer_grow(job, len_bytes, CMK_GFP_NOWAIT);
	for (first = 0; !r && first < job->len_sect; first += job->page_count * PAGE_SECTORS) {
		job->event.type = CSNAP_EVENT_ORIGIN_ERROR;
		r = transfer(job, job->copier->origin, REQ_OP_READ, first) ?:
		    store_transfer(job, REQ_OP_WRITE | REQ_SYNC | REQ_IDLE, first);
	}
	return r;
}

/* Then no write could go on, even without the snapshot. The job's extents are spent. */
static bool origin_is_cut_off(struct job *job)
{
	job->len_sect = CSNAP_CHUNK_SECT_MIN;
	job->extent[0] = (struct csnap_extent) { .len_sect = job->len_sect };
	job->extent_count = 1;
	return fails_fast(job, job->copier->origin) &&
	       transfer(job, job->copier->origin, REQ_OP_READ, 0) == -EAGAIN;
}

static void job_work(struct work_struct *work)
{
	struct job *job = container_of(work, struct job, work);
	struct csnap_copier *copier = job->copier;
	int r;

	if (job->io.op == CSNAP_OP_COPY)
		r = job_copy(job);
	else if (job->io.op == CSNAP_OP_READ)
		r = store_transfer(job, REQ_OP_READ, 0);
	else
		r = store_transfer(job, REQ_OP_WRITE | REQ_SYNC | REQ_PREFLUSH | REQ_FUA, 0);
	if (r && r != -EAGAIN && origin_is_cut_off(job))
		r = -EAGAIN;
	job->event.error = r;
	spin_lock(&copier->lock);
	job->state = JOB_DONE;
	copier->running--;
	if (!copier->is_closed)
		wake_up(&copier->store->agent_wait);
	else if (!copier->running)
		queue_work(csnap_wq, &copier->free_work);
	spin_unlock(&copier->lock);
}

/* ---- submission and completion ---- */

static int copy_prepare(struct job *job)
{
	size_t len_bytes = job->io.len_bytes;
	u32 i;

	if (job->io.offset_bytes || len_bytes > sizeof(job->extent) ||
	    len_bytes % sizeof(*job->extent))
		return -EINVAL;
	if (copy_from_user(job->extent, u64_to_user_ptr(job->io.address), len_bytes))
		return -EFAULT;
	job->extent_count = len_bytes / sizeof(*job->extent);
	job->len_sect = 0;
	/* The block layer checks the devices' sizes, which can change. */
	for (i = 0; i < job->extent_count; i++) {
		const struct csnap_extent *extent = &job->extent[i];

		if (extent->zero || !extent->len_sect ||
		    extent->len_sect > to_sector(CSNAP_IO_BYTES_MAX) - job->len_sect ||
		    max(extent->origin_sect, extent->store_sect) > to_sector(U64_MAX))
			return -EINVAL;
		job->len_sect += extent->len_sect;
	}
	return 0;
}

static int metadata_prepare(struct job *job)
{
	int r;

	if (!IS_ALIGNED(job->io.offset_bytes | job->io.len_bytes, METADATA_ALIGN))
		return -EINVAL;
	job->extent[0].store_sect = to_sector(job->io.offset_bytes);
	job->extent[0].len_sect = to_sector(job->io.len_bytes);
	job->extent_count = 1;
	r = buffer_grow(job, job->io.len_bytes, GFP_NOIO);
	return !r && job->io.op == CSNAP_OP_WRITE ? buffer_exchange(job) : r;
}

/* Returns the first job in @state from index @first to before @end, or NULL. */
static struct job *job_find(struct csnap_copier *copier, enum job_state state, u32 first, u32 end)
{
	spin_lock(&copier->lock);
	while (first < end && copier->job[first].state != state)
		first++;
	spin_unlock(&copier->lock);
	return first < end ? &copier->job[first] : NULL;
}

int csnap_copier_submit(struct csnap_copier *copier, const struct csnap_io *io)
{
	bool is_copy = io->op == CSNAP_OP_COPY;
	struct job *job;
	int r;

	if (io->op < CSNAP_OP_COPY || io->op > CSNAP_OP_WRITE || !io->len_bytes ||
	    io->len_bytes > CSNAP_IO_BYTES_MAX)
		return -EINVAL;
	job = is_copy ? job_find(copier, JOB_FREE, 0, CSNAP_COPIES_MAX) :
			job_find(copier, JOB_FREE, CSNAP_COPIES_MAX, JOB_COUNT);
	if (!job)
		return -EBUSY;
	job->io = *io;
	job->event.tag = io->tag;
	r = is_copy ? copy_prepare(job) : metadata_prepare(job);
	if (r)
		return r;
	spin_lock(&copier->lock);
	job->state = JOB_RUNNING;
	copier->running++;
	spin_unlock(&copier->lock);
	queue_work(copier->wq, &job->work);
	return 0;
}

bool csnap_copier_has_events(struct csnap_copier *copier)
{
	return job_find(copier, JOB_DONE, 0, JOB_COUNT);
}

u32 csnap_copier_events(struct csnap_copier *copier, struct csnap_event *events)
{
	struct job *job;
	u32 count = 0;

	while ((job = job_find(copier, JOB_DONE, 0, JOB_COUNT))) {
		if (!job->event.error && job->io.op == CSNAP_OP_READ)
			job->event.error = buffer_exchange(job);
		if (!job->event.error)
			job->event.type = CSNAP_EVENT_IO_DONE;
		events[count++] = job->event;
		buffer_shrink(job, job->reserved_pages);
		job->state = JOB_FREE;
	}
	return count;
}

u32 csnap_copier_store_wait_ms(struct csnap_copier *copier)
{
	unsigned long longest = 0;
	u32 i;

	spin_lock(&copier->lock);
	for (i = 0; i < JOB_COUNT; i++)
		if (copier->job[i].is_at_store)
			longest = max(longest, jiffies - copier->job[i].store_jiffies);
	spin_unlock(&copier->lock);
	return jiffies_to_msecs(longest);
}

/* ---- opening and closing ---- */

static void copier_free(struct csnap_copier *copier)
{
	u32 i;

	if (copier->wq)
		destroy_workqueue(copier->wq);
	for (i = 0; i < JOB_COUNT; i++)
		buffer_shrink(&copier->job[i], 0);
	bioset_exit(&copier->bios);
	if (copier->origin)
		fput(copier->origin);
	if (copier->cow)
		fput(copier->cow);
	if (copier->store)
		csnap_store_put(copier->store);
	kvfree(copier);
	module_put(THIS_MODULE);	/* unloading waits for csnap_wq */
}

static void free_work(struct work_struct *work)
{
	copier_free(container_of(work, struct csnap_copier, free_work));
}

static int device_get(int fd, fmode_t mode, struct file **file)
{
	*file = fget(fd);
	if (!*file || ((*file)->f_mode & mode) != mode)
		return -EBADF;
	return S_ISBLK(file_inode(*file)->i_mode) ? 0 : -ENOTBLK;
}

static int copier_init(struct csnap_copier *copier, const struct csnap_attach *args)
{
	int r = device_get(args->origin_fd, FMODE_READ, &copier->origin) ?:
		device_get(args->store_fd, FMODE_READ | FMODE_WRITE, &copier->cow);
	u32 i;

	if (r)
		return r;
	if (bdev_of(copier->origin) == bdev_of(copier->cow))
		return -ELOOP;
	copier->wq = alloc_workqueue("csnap-copy", WQ_MEM_RECLAIM | WQ_PERCPU, 0);
	if (!copier->wq)
		return -ENOMEM;
	r = bioset_init(&copier->bios, JOB_COUNT, 0, BIOSET_NEED_BVECS);
	for (i = 0; !r && i < JOB_COUNT; i++) {
		u32 area_bytes = i == CSNAP_COPIES_MAX ? to_bytes(args->chunk_sect) : 0;
		struct job *job = &copier->job[i];

		job->copier = copier;
		INIT_WORK(&job->work, job_work);
		init_completion(&job->transferred);
		r = buffer_grow(job, max(RESERVE_BYTES, area_bytes), GFP_KERNEL);
		job->reserved_pages = job->page_count;
	}
	return r;
}

struct csnap_copier *csnap_copier_open(const struct csnap_attach *args, struct file *lock_file,
				       struct csnap_store *store)
{
	struct csnap_copier *copier = kvzalloc(sizeof(*copier), GFP_KERNEL);
	int r;

	if (!copier)
		return ERR_PTR(-ENOMEM);
	__module_get(THIS_MODULE);
	r = copier_init(copier, args);
	if (!r && atomic_xchg(&store->has_agent, 1))
		r = -EBUSY;
	if (r) {
		copier_free(copier);
		return ERR_PTR(r);
	}
	spin_lock_init(&copier->lock);
	INIT_WORK(&copier->free_work, free_work);
	refcount_set(&copier->lock_users, 1);
	copier->lock_file = lock_file ? get_file(lock_file) : NULL;
	copier->store = store;
	return copier;
}

void csnap_copier_close(struct csnap_copier *copier)
{
	bool is_idle;

	spin_lock(&copier->lock);
	WRITE_ONCE(copier->is_closed, true);
	lock_put(copier);
	is_idle = !copier->running;
	spin_unlock(&copier->lock);
	if (is_idle)
		copier_free(copier);
}
