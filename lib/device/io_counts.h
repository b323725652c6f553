/* SPDX-License-Identifier: GPL-2.0-only */
/* io_counts.h - the requests that a block device has completed on this node, from sysfs. */
#ifndef CM_DEVICE_IO_COUNTS_H
#define CM_DEVICE_IO_COUNTS_H

#include <stdint.h>
#include <sys/types.h>

struct io_counts {
	uint64_t reads_and_writes, discards;
	uint64_t changed_sect;	/* written or discarded */
};

/* Zero if the device is gone. */
struct io_counts io_counts_read(dev_t dev);

#endif
