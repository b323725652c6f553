/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * logdump_read.h - what a log device says, read without a daemon.
 *
 * It reads what the next activation would, and judges it by the same rules
 * (doc/internals/disk-format.md, "Precedence"), but knows no table: whether the log fits its mirror
 * it cannot tell.
 * Any thread.
 */
#ifndef CM_TOOLS_LOGDUMP_H
#define CM_TOOLS_LOGDUMP_H

#include <stdio.h>

#include "lib/format/legs.h"

enum logdump_kind {
	LOGDUMP_UNUSABLE,	/* no log, or one that does not tell who is right */
	LOGDUMP_WIPED,		/* zeros where the header is */
	LOGDUMP_NEW,		/* the kernel's header as LVM writes it: without a region count */
	LOGDUMP_NEW_NOSYNC,	/* the same, and its bits say in sync */
	LOGDUMP_CLASSIC,	/* the kernel's header and bitmap */
	LOGDUMP_REIMPORT,	/* poisoned, and being written anew under that poison */
	LOGDUMP_CLUSTERED,	/* poisoned: superblock and pages */
};

/* One for each bitmap, superblock and leg record, and for the header. */
#define LOGDUMP_FAULTS_MAX	(DISK_SLOTS_MAX + 6)

struct logdump {
	enum logdump_kind kind;
	uint64_t dev_bytes;
	struct disk_sb sb;	/* CLUSTERED: the copy that counts; else zero */
	struct leg_record legs;	/* count 0 = none */
	/* Of no regions unless CLASSIC or CLUSTERED. A page that is not good has all bits set. */
	struct bits oos;
	struct bits marks[DISK_SLOTS_MAX];	/* of no regions unless the slot is running */
	struct bits to_copy;			/* all of them together */
	uint32_t page_count;			/* superblocks and bitmap pages that were checked */
	uint32_t fault_count;
	struct cm_errmsg fault[LOGDUMP_FAULTS_MAX];	/* what, where, and what comes of it */
};

struct logdump_dev {
	uint64_t size_bytes;
	/* DISK_PAGE_BYTES at byte @off, a multiple of them. Returns 0 or negative errno. */
	int (*read)(void *ctx, uint64_t off, uint8_t *page);
	void *ctx;
};

/*
 * Read @dev into @dump, which logdump_free() ends. Whatever is wrong behind the first block is no
 * error, but one of dump->fault.
 *
 * Returns 0; or, with @err and nothing to free: CM_E_DISK_SHORT (less than a block), -ENOMEM, the
 * error of reading the first block.
 */
int logdump_read(const struct logdump_dev *dev, struct logdump *dump,
		 struct cm_errmsg *err) CM_MUST_CHECK;
void logdump_free(struct logdump *dump);

#endif
