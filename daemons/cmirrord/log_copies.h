/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * log_copies.h - the devices of one log: one for each copy, and none for a core log. Each has its
 * own store, so a copy that hangs delays no other.
 */
#ifndef CM_CMIRRORD_LOG_COPIES_H
#define CM_CMIRRORD_LOG_COPIES_H

#include "lib/daemon/loop.h"
#include "lib/format/kabi.h"
#include "lib/store/store.h"

struct log_copies {
	uint32_t legs;			/* that have a store */
	struct store *store[LEGS_MAX];
	bool has_claim;
	int claim_fd;			/* the positional device, which gets no I/O */
};

/* For tests: the copy MAJOR:MINOR is the file of that name in the current directory. */
void log_copies_use_files(void);

/* The name of copy @nr, for bdev_open(). */
void log_copy_name(const struct kabi_ctr *ctr, uint32_t nr, char name[KABI_DEV_MAX]);

/*
 * @copies starts zeroed. @ready gets the store_fd() that has completions. Returns 0, or a negative
 * errno with @err; call log_copies_close() in either case.
 */
int log_copies_open(struct log_copies *copies, const struct kabi_ctr *ctr, struct loop *loop,
		    loop_fd_fn *ready, void *ctx, struct cm_errmsg *err) CM_MUST_CHECK;
/* Could log_copies_open() open those that exist? Returns 0, or as bdev_open(). */
int log_copies_check_access(const struct kabi_ctr *ctr, struct cm_errmsg *err) CM_MUST_CHECK;
/* False if a device hangs and stays open. */
bool log_copies_close(struct log_copies *copies, struct loop *loop);

struct store *log_copies_by_fd(const struct log_copies *copies, int fd);
/* Of the smallest copy; 0 for a core log. */
uint64_t log_copies_size_bytes(const struct log_copies *copies);
/* Do our exclusive opens keep plain LVM from loading a table with this log? */
bool log_copies_are_exclusive(const struct log_copies *copies);
/* The sum over all copies. */
struct store_stats log_copies_stats(const struct log_copies *copies);

#endif
