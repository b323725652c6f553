/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * aio.c - the four functions of libaio with which LVM reads and writes disks, on guarded_io.h.
 *
 * LVM submits a batch and then waits for it, without closing a descriptor in between. So the
 * requests are only collected here, and carried out together when it waits.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#pragma GCC visibility push(default)
#include <libaio.h>
#pragma GCC visibility pop

#include "lib/lvm/guarded_io.h"
#include "lib/lvm/preload.h"

struct io_context {
	long size, count;
	struct iocb *waiting[];
};

[[gnu::constructor]] static void environment_restore(void)
{
	preload_remove(IO_LIBRARY);
}

int io_setup(int maxevents, io_context_t *ctxp)
{
	if (maxevents <= 0)
		return -EINVAL;
	*ctxp = calloc(1, sizeof(**ctxp) + (size_t)maxevents * sizeof(struct iocb *));
	if (!*ctxp)
		return -ENOMEM;
	(*ctxp)->size = maxevents;
	return 0;
}

int io_destroy(io_context_t ctx)
{
	free(ctx);
	return 0;
}

int io_submit(io_context_t ctx, long nr, struct iocb *ios[])
{
	if (nr > ctx->size - ctx->count)
		return -EAGAIN;
	for (long i = 0; i < nr; i++)
		if (ios[i]->aio_lio_opcode != IO_CMD_PREAD &&
		    ios[i]->aio_lio_opcode != IO_CMD_PWRITE)
			return -EINVAL;
	for (long i = 0; i < nr; i++)
		ctx->waiting[ctx->count++] = ios[i];
	return (int)nr;
}

int io_getevents(io_context_t ctx, [[maybe_unused]] long min_nr, long nr, struct io_event *events,
		 [[maybe_unused]] struct timespec *timeout)
{
	long count = MIN(MIN(nr, ctx->count), (long)GUARD_BATCH_MAX);
	struct guard_transfer transfer[GUARD_BATCH_MAX] = {};

	for (long i = 0; i < count; i++) {
		const struct iocb *request = ctx->waiting[i];
		bool is_read = request->aio_lio_opcode == IO_CMD_PREAD;

		transfer[i] = (struct guard_transfer){
			.op = is_read ? GUARD_OP_READ : GUARD_OP_WRITE, .fd = request->aio_fildes,
			.offset_bytes = (uint64_t)request->u.c.offset,
			.address = (uintptr_t)request->u.c.buf, .len_bytes = request->u.c.nbytes };
	}
	guarded_metadata_run(transfer, (uint32_t)count);
	for (long i = 0; i < count; i++)
		events[i] = (struct io_event){
			.data = ctx->waiting[i]->data, .obj = ctx->waiting[i],
			.res = (unsigned long)transfer[i].result };
	ctx->count -= count;
	memmove((void *)ctx->waiting, (const void *)(ctx->waiting + count),
		(size_t)ctx->count * sizeof(struct iocb *));
	return (int)count;
}
