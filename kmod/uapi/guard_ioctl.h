/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * guard_ioctl.h - direct I/O of a program that can be abandoned if the disk hangs. Shared by the
 * module and user space; doc/internals/deadline.md describes it.
 */
#ifndef CMIRROR_GUARD_IOCTL_H
#define CMIRROR_GUARD_IOCTL_H

#include <linux/ioctl.h>
#include <linux/types.h>

#define GUARD_IO_FILE		"/proc/cmirror-guard/io"
#define GUARD_BATCH_MAX		64U
#define GUARD_TRANSFER_MAX	0x1000000U	/* bytes; a longer transfer is short */

enum guard_op { GUARD_OP_READ = 1, GUARD_OP_WRITE, GUARD_OP_FLUSH };

struct guard_transfer {
	__u16 op;
	__u16 is_final;		/* 1: a write that is never abandoned */
	__s32 fd;		/* of a block device */
	__u64 offset_bytes;
	__u64 address;
	__u64 len_bytes;	/* 0 for a flush */
	__s64 result;		/* out: bytes, a negative errno, or -ETIMEDOUT if abandoned */
};

struct guard_batch {
	__u64 address;		/* of the transfers */
	__u32 count;
	__u32 zero;
};

struct guard_abandon {
	__u32 major, minor;
	__u32 with_writes;	/* 1: also the writes, once clvmd has taken the device's hold */
};

/* Starts all transfers, and waits for all. A signal does not end the wait for a write. */
#define GUARD_IOC_RUN		_IOW(0xfd, 0xd0, struct guard_batch)
/* Concerns only the transfers that are waiting now. */
#define GUARD_IOC_ABANDON	_IOW(0xfd, 0xd1, struct guard_abandon)

#endif
