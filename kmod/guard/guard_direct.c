// SPDX-License-Identifier: GPL-2.0-only
/*
 * guard_direct.c - carries out a program's reads, writes and flushes of a disk, so that the program
 * can go on, release its locks and exit while the disk hangs (uapi/guard_ioctl.h).
 *
 * Each request has its own pages and its own thread, because submitting it can block too. A write
 * is abandoned only while its device is held, and then keeps that hold like the write of a guard.
 * Until then not even SIGKILL ends the program, so the write cannot outlive the program's VG lock.
 * A killed program keeps its write, because it would not complete its commit on the other disks.
 */
#include <linux/cred.h>
#include <linux/file.h>
#include <linux/kref.h>
#include <linux/kthread.h>
#include <linux/module.h>
#include <linux/sched/mm.h>
#include <linux/sched/signal.h>
#include <linux/slab.h>
#include <linux/uaccess.h>
#include <linux/uio.h>

#include "guard/guard.h"
#include "uapi/guard_ioctl.h"

struct direct_request {
	struct kref users;		/* the program and the thread */
	struct completion answered;
	struct task_struct *program;	/* of a write, until it is answered */
	struct file *file;		/* the thread's */
	struct guard_transfer transfer;
	dev_t dev;

	/* Under cmk_mutex, as is transfer.result until it is answered. */
	struct list_head list;
	struct guard_device *device;	/* once a write or flush is slow */
	unsigned long submitted_at;	/* with @device */
	bool wants_hold;		/* a write that is to be abandoned */
	bool is_abandoned;

	u32 page_count;
	struct bio_vec vec[];
};

static LIST_HEAD(requests);	/* until their I/O has ended */

static bool is_write(const struct direct_request *request)
{
	return request->transfer.op == GUARD_OP_WRITE;
}

static void request_free(struct kref *users)
{
	struct direct_request *request = container_of(users, struct direct_request, users);

	while (request->page_count)
		__free_page(request->vec[--request->page_count].bv_page);
	kvfree(request);
}

/* Copies the first @bytes between the program's buffer and the request's pages. */
static int data_copy(const struct direct_request *request, size_t bytes)
{
	char __user *buffer = u64_to_user_ptr(request->transfer.address);
	size_t done;

	for (done = 0; done < bytes; done += PAGE_SIZE) {
		void *page = page_address(request->vec[done / PAGE_SIZE].bv_page);
		size_t len = min_t(size_t, bytes - done, PAGE_SIZE);

		if (is_write(request) ? copy_from_user(page, buffer + done, len) :
					copy_to_user(buffer + done, page, len))
			return -EFAULT;
	}
	return 0;
}

/* Mirrors may be suspended for this very I/O, so the memory must not depend on their writes. */
static struct direct_request *request_alloc(const struct guard_transfer *transfer)
{
	u32 bytes = min_t(u64, transfer->len_bytes, GUARD_TRANSFER_MAX), done;
	unsigned int noio = memalloc_noio_save();
	struct direct_request *request;

	request = kvzalloc(struct_size(request, vec, PFN_UP(bytes)), GFP_KERNEL);
	memalloc_noio_restore(noio);
	if (!request)
		return NULL;
	kref_init(&request->users);
	init_completion(&request->answered);
	request->program = current;
	request->transfer = *transfer;
	request->transfer.len_bytes = bytes;
	for (done = 0; done < bytes; done += PAGE_SIZE) {
		struct page *page = alloc_page(GFP_NOIO);

		if (!page) {
			kref_put(&request->users, request_free);
			return NULL;
		}
		request->vec[request->page_count++] = (struct bio_vec){
			.bv_page = page, .bv_len = min_t(u32, bytes - done, PAGE_SIZE) };
	}
	return request;
}

/* ---- the thread ---- */

static ssize_t request_perform(struct direct_request *request)
{
	loff_t offset = request->transfer.offset_bytes;
	struct iov_iter iter;

	if (request->transfer.op == GUARD_OP_FLUSH)
		return vfs_fsync(request->file, 1);
	iov_iter_bvec(&iter, is_write(request) ? WRITE : READ, request->vec, request->page_count,
		      request->transfer.len_bytes);
	return is_write(request) ? vfs_iter_write(request->file, &iter, &offset, 0) :
				   vfs_iter_read(request->file, &iter, &offset, 0);
}

static void abandoned_add(struct guard_device *device, int count)
{
	spin_lock_irq(&device->lock);
	device->abandoned += count;
	spin_unlock_irq(&device->lock);
}

static int request_thread(void *arg)
{
	struct direct_request *request = arg;
	const struct cred *own = override_creds(request->file->f_cred);
	unsigned int noio = memalloc_noio_save();
	ssize_t result = request_perform(request);

	memalloc_noio_restore(noio);
	revert_creds(own);
	fput(request->file);	/* first, so that the program's close is the last */
	mutex_lock(&cmk_mutex);
	list_del_init(&request->list);
	if (!request->is_abandoned)
		request->transfer.result = result;
	else if (is_write(request))
		abandoned_add(request->device, -1);
	mutex_unlock(&cmk_mutex);
	complete_all(&request->answered);
	if (request->device)
		guard_device_put(request->device);
	kref_put(&request->users, request_free);
	module_put_and_kthread_exit(0);
}

/* ---- the program ---- */

static int thread_start(struct direct_request *request)
{
	struct file *file = fget(request->transfer.fd);
	struct task_struct *thread;
	int r = -ENOTBLK;

	if (!file)
		return -EBADF;
	if (!S_ISBLK(file_inode(file)->i_mode))
		goto put_file;
	r = -ENODEV;
	if (!try_module_get(THIS_MODULE))
		goto put_file;
	thread = kthread_create(request_thread, request, "cmirror-direct");
	r = PTR_ERR_OR_ZERO(thread);
	if (r)
		goto put_module;
	request->file = file;
	request->dev = file_inode(file)->i_rdev;
	kref_get(&request->users);
	mutex_lock(&cmk_mutex);
	list_add_tail(&request->list, &requests);
	mutex_unlock(&cmk_mutex);
	wake_up_process(thread);
	return 0;

put_module:
	module_put(THIS_MODULE);
put_file:
	fput(file);
	return r;
}

static struct direct_request *request_start(const struct guard_transfer __user *from)
{
	struct direct_request *request;
	struct guard_transfer transfer;
	int r;

	if (copy_from_user(&transfer, from, sizeof(transfer)))
		return ERR_PTR(-EFAULT);
	if (transfer.op < GUARD_OP_READ || transfer.op > GUARD_OP_FLUSH ||
	    transfer.is_final > 1 || transfer.offset_bytes > S64_MAX)
		return ERR_PTR(-EINVAL);
	request = request_alloc(&transfer);
	if (!request)
		return ERR_PTR(-ENOMEM);
	r = is_write(request) ? data_copy(request, request->transfer.len_bytes) : 0;
	r = r ?: thread_start(request);
	if (!r)
		return request;
	kref_put(&request->users, request_free);
	return ERR_PTR(r);
}

/*
 * An array can answer the probes, which are reads, while it holds writes. So this request must
 * count in the age of its device. A PV without an active leg gets its guard_device only now.
 */
static void request_watch(struct direct_request *request)
{
	struct guard_device *device = guard_device_get(request->dev, GUARD_DEADLINE_MIN_S);
	bool has_ended;

	if (IS_ERR(device))
		return;
	mutex_lock(&cmk_mutex);
	has_ended = list_empty(&request->list);
	if (!has_ended) {
		request->device = device;
		request->submitted_at = guard_ticks - GUARD_HZ;
	}
	mutex_unlock(&cmk_mutex);
	if (has_ended)
		guard_device_put(device);
}

static s64 request_finish(struct direct_request *request)
{
	s64 result = -EINTR;

	/* Short waits keep the hung task detector quiet. */
	while (request->transfer.op != GUARD_OP_READ &&
	       !wait_for_completion_io_timeout(&request->answered, HZ)) {
		if (!request->device)
			request_watch(request);
		if (!is_write(request))
			break;
	}
	if (!wait_for_completion_killable(&request->answered))
		result = request->transfer.result;
	if (result > 0 && !is_write(request))
		result = data_copy(request, result) ?: result;
	kref_put(&request->users, request_free);
	return result;
}

static int batch_run(const struct guard_batch __user *from)
{
	struct direct_request *request[GUARD_BATCH_MAX];
	struct guard_transfer __user *transfer;
	struct guard_batch batch;
	int r = 0;
	u32 i;

	if (copy_from_user(&batch, from, sizeof(batch)))
		return -EFAULT;
	if (batch.count > GUARD_BATCH_MAX || batch.zero)
		return -EINVAL;
	transfer = u64_to_user_ptr(batch.address);
	for (i = 0; i < batch.count; i++)
		request[i] = request_start(&transfer[i]);
	for (i = 0; i < batch.count; i++) {
		s64 result = IS_ERR(request[i]) ? PTR_ERR(request[i]) : request_finish(request[i]);

		if (copy_to_user(&transfer[i].result, &result, sizeof(result)))
			r = -EFAULT;
	}
	return r;
}

/* ---- ages and abandoning ---- */

unsigned long guard_direct_age(const struct guard_device *device)
{
	const struct direct_request *request;
	unsigned long age = 0;

	list_for_each_entry(request, &requests, list)
		if (request->device == device)
			age = max(age, guard_ticks - request->submitted_at);
	return age;
}

void guard_direct_writes_show(struct seq_file *out)
{
	const struct direct_request *request;

	list_for_each_entry(request, &requests, list) {
		u64 start_bytes = request->transfer.offset_bytes;

		if (request->is_abandoned && is_write(request))
			guard_write_show(out, request->dev, start_bytes >> SECTOR_SHIFT,
					 DIV_ROUND_UP_ULL(start_bytes + request->transfer.len_bytes,
							  SECTOR_SIZE));
	}
}

static void request_abandon(struct direct_request *request)
{
	request->is_abandoned = true;
	request->transfer.result = -ETIMEDOUT;
	complete_all(&request->answered);
}

void guard_direct_review(void)
{
	struct direct_request *request;

	list_for_each_entry(request, &requests, list) {
		if (!request->wants_hold || !request->device || request->is_abandoned ||
		    fatal_signal_pending(request->program))
			continue;
		if (!request->device->is_held) {
			request->device->wants_hold = true;
			continue;
		}
		abandoned_add(request->device, 1);
		request_abandon(request);
	}
}

static int device_abandon(const struct guard_abandon __user *from)
{
	struct direct_request *request;
	struct guard_abandon abandon;
	dev_t dev;

	if (copy_from_user(&abandon, from, sizeof(abandon)))
		return -EFAULT;
	dev = MKDEV(abandon.major, abandon.minor);
	if (MAJOR(dev) != abandon.major || MINOR(dev) != abandon.minor || abandon.with_writes > 1)
		return -EINVAL;
	mutex_lock(&cmk_mutex);
	list_for_each_entry(request, &requests, list) {
		if (request->dev != dev)
			continue;
		if (is_write(request))
			request->wants_hold = abandon.with_writes && !request->transfer.is_final;
		else if (!request->is_abandoned)
			request_abandon(request);
	}
	guard_review();
	mutex_unlock(&cmk_mutex);
	return 0;
}

long guard_direct_ioctl(struct file *file, unsigned int command, unsigned long arg)
{
	if (command == GUARD_IOC_RUN)
		return batch_run((void __user *)arg);
	if (command == GUARD_IOC_ABANDON)
		return device_abandon((void __user *)arg);
	return -ENOTTY;
}
