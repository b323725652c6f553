// SPDX-License-Identifier: GPL-2.0-only
/*
 * io_worker.c - a log's own workqueue, for work that submits I/O and so can block with a device.
 * On the shared one, the mirrors of a hung array would use up the workers of all others. It is
 * counted, because a hung flush outlives its log.
 */
#include <linux/slab.h>

#include "compat/workqueue.h"
#include "mirror/cmk.h"

struct cmk_io_worker *cmk_io_worker_create(void)
{
	struct cmk_io_worker *worker = kmalloc(sizeof(*worker), GFP_KERNEL);

	if (!worker)
		return NULL;
	refcount_set(&worker->users, 1);
	worker->wq = alloc_workqueue("cmirror-log", WQ_MEM_RECLAIM | WQ_HIGHPRI | WQ_PERCPU, 0);
	if (worker->wq)
		return worker;
	kfree(worker);
	return NULL;
}

void cmk_io_worker_put(struct cmk_io_worker *worker)
{
	if (!worker || !refcount_dec_and_test(&worker->users))
		return;
	destroy_workqueue(worker->wq);
	kfree(worker);
}
