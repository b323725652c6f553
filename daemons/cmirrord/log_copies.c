/* SPDX-License-Identifier: GPL-2.0-only */
/* log_copies.c - see log_copies.h. */
#include "daemons/cmirrord/log_copies.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "lib/store/bdev.h"

static const char *name_prefix = "";

void log_copies_use_files(void)
{
	name_prefix = "./";
}

void log_copy_name(const struct kabi_ctr *ctr, uint32_t nr, char name[KABI_DEV_MAX])
{
	const struct kabi_dev *dev = &ctr->legs.log[nr];

	(void)snprintf(name, KABI_DEV_MAX, "%s%u:%u", name_prefix, dev->major, dev->minor);
}

int log_copies_open(struct log_copies *copies, const struct kabi_ctr *ctr, struct loop *loop,
		    loop_fd_fn *ready, void *ctx, struct cm_errmsg *err)
{
	for_each_leg(nr, ctr->legs.set.logs) {
		char name[KABI_DEV_MAX];
		int r;

		log_copy_name(ctr, nr, name);
		r = store_open(name, &copies->store[nr], err);
		if (r)
			return r;
		copies->legs |= leg_bit(nr);
		r = loop_fd_add(loop, store_fd(copies->store[nr]), EPOLLIN, ready, ctx);
		if (r) {
			cm_err_set(err, "cannot watch %s: %s", name, cm_strerror(r));
			return r;
		}
	}
	/* Plain LVM's table would name this device. It is busy if it is one of the copies. */
	if (ctr->legs.set.logs)
		copies->has_claim =
			!bdev_open(ctr->dev, O_RDONLY | O_EXCL, &copies->claim_fd, NULL);
	return 0;
}

int log_copies_check_access(const struct kabi_ctr *ctr, struct cm_errmsg *err)
{
	for_each_leg(nr, ctr->legs.set.logs) {
		char name[KABI_DEV_MAX];
		int fd, r;

		log_copy_name(ctr, nr, name);
		r = bdev_open(name, O_RDWR, &fd, err);
		if (!r)
			close(fd);
		else if (r != -ENODEV)
			return r;
	}
	return 0;
}

bool log_copies_close(struct log_copies *copies, struct loop *loop)
{
	bool are_closed = true;

	if (copies->has_claim)
		close(copies->claim_fd);
	for_each_leg(nr, copies->legs) {
		loop_fd_del(loop, store_fd(copies->store[nr]));
		are_closed &= store_close(copies->store[nr]);
	}
	return are_closed;
}

struct store *log_copies_by_fd(const struct log_copies *copies, int fd)
{
	for_each_leg(nr, copies->legs)
		if (store_fd(copies->store[nr]) == fd)
			return copies->store[nr];
	CM_UNREACHABLE();
}

uint64_t log_copies_size_bytes(const struct log_copies *copies)
{
	uint64_t bytes = copies->legs ? UINT64_MAX : 0;

	for_each_leg(nr, copies->legs)
		if (store_size_bytes(copies->store[nr]) < bytes)
			bytes = store_size_bytes(copies->store[nr]);
	return bytes;
}

bool log_copies_are_exclusive(const struct log_copies *copies)
{
	for_each_leg(nr, copies->legs)
		if (!store_is_exclusive(copies->store[nr]))
			return copies->has_claim;
	return true;
}

struct store_stats log_copies_stats(const struct log_copies *copies)
{
	struct store_stats sum = { .reads = 0 }, one;

	for_each_leg(nr, copies->legs) {
		store_stats(copies->store[nr], &one);
		sum.reads += one.reads;
		sum.read_bytes += one.read_bytes;
		sum.writes += one.writes;
		sum.write_bytes += one.write_bytes;
		sum.errors += one.errors;
		sum.under_way += one.under_way;
	}
	return sum;
}
