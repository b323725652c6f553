/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/guarded_io.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "lib/lvm/hung_devices.h"

bool guarded_io_applies(void)
{
	return hung_devices_are_watched() && !access(GUARD_IO_FILE, W_OK);
}

/* The file is not kept open, because LVM warns of descriptors that it inherits. */
static int module_ask(unsigned long request, const void *arg)
{
	int r, fd = open(GUARD_IO_FILE, O_WRONLY | O_CLOEXEC);

	if (fd < 0)
		return -errno;
	r = ioctl(fd, request, arg) ? -errno : 0;
	(void)close(fd);
	return r;
}

static int64_t plain_run(const struct guard_transfer *transfer)
{
	void *buf = (void *)(uintptr_t)transfer->address; /* NOLINT(performance-no-int-to-ptr) */
	off_t off = (off_t)transfer->offset_bytes;
	ssize_t done;

	if (transfer->op == GUARD_OP_READ)
		done = pread(transfer->fd, buf, transfer->len_bytes, off);
	else if (transfer->op == GUARD_OP_WRITE)
		done = pwrite(transfer->fd, buf, transfer->len_bytes, off);
	else
		done = fdatasync(transfer->fd);
	return done < 0 ? -errno : done;
}

/*
 * A commit first stores its text on each PV, and then switches them over. So the first write to a
 * device commits nothing, and a later one can be left to another device that accepts writes.
 */
static _Thread_local struct {
	dev_t first;
	bool has_other;
} written;

static bool is_sole_commit(dev_t dev)
{
	return written.first == dev && !written.has_other;
}

static void write_note(dev_t dev)
{
	written.first = written.first ?: dev;
	written.has_other |= dev != written.first;
}

static void batch_run(struct guard_transfer *transfer, uint32_t count, bool is_metadata)
{
	struct guard_transfer guarded[GUARD_BATCH_MAX], *origin[GUARD_BATCH_MAX];
	uint32_t guarded_count = 0;
	bool applies = guarded_io_applies();
	dev_t dev[GUARD_BATCH_MAX];
	int r;

	for (struct guard_transfer *each = transfer; each < transfer + count; each++) {
		struct stat st;

		if (!applies || fstat(each->fd, &st) || !S_ISBLK(st.st_mode)) {
			each->result = plain_run(each);
		} else if (hung_device_is_missing(st.st_rdev)) {
			each->result = -ETIMEDOUT;
		} else {
			each->is_final = is_metadata && is_sole_commit(st.st_rdev);
			origin[guarded_count] = each;
			dev[guarded_count] = st.st_rdev;
			guarded[guarded_count++] = *each;
		}
	}
	if (!guarded_count)
		return;
	r = module_ask(GUARD_IOC_RUN, &(struct guard_batch){ .address = (uintptr_t)guarded,
							     .count = guarded_count });
	for (uint32_t i = 0; i < guarded_count; i++) {
		origin[i]->result = r ?: guarded[i].result;
		if (is_metadata && origin[i]->op == GUARD_OP_WRITE && origin[i]->result > 0)
			write_note(dev[i]);
	}
}

void guarded_metadata_run(struct guard_transfer *transfer, uint32_t count)
{
	batch_run(transfer, count, true);
}

static ssize_t single_run(enum guard_op op, int fd, const void *buf, size_t len_bytes,
			  off_t off_bytes, bool is_metadata)
{
	struct guard_transfer transfer = { .op = op, .fd = fd, .offset_bytes = (uint64_t)off_bytes,
					   .address = (uintptr_t)buf, .len_bytes = len_bytes };

	batch_run(&transfer, 1, is_metadata);
	if (transfer.result >= 0)
		return (ssize_t)transfer.result;
	errno = (int)-transfer.result;
	return -1;
}

ssize_t guarded_pread(int fd, void *buf, size_t len_bytes, off_t off_bytes)
{
	return single_run(GUARD_OP_READ, fd, buf, len_bytes, off_bytes, false);
}

ssize_t guarded_pwrite(int fd, const void *buf, size_t len_bytes, off_t off_bytes)
{
	return single_run(GUARD_OP_WRITE, fd, buf, len_bytes, off_bytes, false);
}

ssize_t guarded_metadata_pwrite(int fd, const void *buf, size_t len_bytes, off_t off_bytes)
{
	return single_run(GUARD_OP_WRITE, fd, buf, len_bytes, off_bytes, true);
}

int guarded_fdatasync(int fd)
{
	return (int)single_run(GUARD_OP_FLUSH, fd, NULL, 0, 0, false);
}

void guarded_io_abandon(dev_t dev, bool with_writes)
{
	const struct guard_abandon abandon = { major(dev), minor(dev), with_writes };

	if (hung_device_is_missing(dev))
		(void)module_ask(GUARD_IOC_ABANDON, &abandon);
}
