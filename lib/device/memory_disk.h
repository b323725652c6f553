/* SPDX-License-Identifier: GPL-2.0-only */
/* memory_disk.h - a loop device over anonymous memory, which vanishes with the process. */
#ifndef CM_MIRROR_MEMORY_DISK_H
#define CM_MIRROR_MEMORY_DISK_H

#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"

#define MEMORY_DISK_DIR "/dev/.cmirror"	/* LVM skips names that begin with a dot */

struct memory_disk {
	int memory_fd;	/* what is written here is visible to direct reads of @path */
	int loop_fd;
	char path[32];
};

/* 0, or a negative errno with @err. */
int memory_disk_open(struct memory_disk *disk, uint64_t len_bytes,
		     struct cm_errmsg *err) CM_MUST_CHECK;
/* Likewise, but its only device node is in MEMORY_DISK_DIR, and @memory_fd needs aligned I/O. */
int memory_disk_open_hidden(struct memory_disk *disk, uint64_t len_bytes,
			    struct cm_errmsg *err) CM_MUST_CHECK;
void memory_disk_close(const struct memory_disk *disk);

#endif
