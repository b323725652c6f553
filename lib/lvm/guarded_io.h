/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * guarded_io.h - direct I/O to a disk under the deadline (doc/internals/deadline.md).
 *
 * On a node with a deadline, the kernel module carries the I/O out. It fails with ETIMEDOUT when
 * the disk counts as missing (hung_devices.h), also if it was started before. On other nodes, and
 * for files, these are the plain system calls.
 *
 * A write that has timed out can still land. The module gives one up only under the hold of its PV,
 * and only if the VG's metadata is also on a PV that answers.
 */
#ifndef CM_LVM_GUARDED_IO_H
#define CM_LVM_GUARDED_IO_H

#include <stdint.h>
#include <sys/types.h>

#include "kmod/uapi/guard_ioctl.h"

bool guarded_io_applies(void);

/* Like the system calls, with errno. */
ssize_t guarded_pread(int fd, void *buf, size_t len_bytes, off_t off_bytes);
ssize_t guarded_pwrite(int fd, const void *buf, size_t len_bytes, off_t off_bytes);
int guarded_fdatasync(int fd);

/* For a VG's metadata: these never give up a write that could be alone with a commit. */
ssize_t guarded_metadata_pwrite(int fd, const void *buf, size_t len_bytes, off_t off_bytes);
/* Carries out at most GUARD_BATCH_MAX transfers together, and sets their results. */
void guarded_metadata_run(struct guard_transfer *transfer, uint32_t count);

/* If @dev counts as missing, ends the waits for it in all processes. The caller repeats this. */
void guarded_io_abandon(dev_t dev, bool with_writes);

#endif
