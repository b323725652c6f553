/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * thin_transaction.h - sends the queued messages of a thin pool to its device.
 *
 * doc/internals/thin.md has the steps of a transaction. Invariants: a pool gets messages only at
 * the transaction that precedes theirs, and a new volume never takes over an older device. The
 * caller holds the VG lock, and supplies the I/O.
 */
#ifndef CM_THIN_TRANSACTION_H
#define CM_THIN_TRANSACTION_H

#include "lib/metadata/thin_pool.h"

struct thin_status {
	uint64_t transaction_id;
	bool is_writable;	/* It is not read-only or failed, and needs no check. */
};

/* Both operations return 0 or a negative errno. */
struct thin_device {
	int (*send)(void *ctx, const char *message);
	int (*status)(void *ctx, struct thin_status *status);
	void *ctx;
};

/*
 * Both functions return 0, or with @err an error of @device, -EROFS if the pool cannot commit, or
 * -ESTALE if the text describes another state of the pool, as after vgcfgrestore. Its volumes must
 * then not be used, because their ids may have been reused.
 */

/* Frees the ids of the new volumes. @pool is from an edited text that is not committed yet. */
int thin_transaction_prepare(const struct thin_pool *pool, const struct thin_device *device,
			     struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * Brings the device up to a committed text, also after an earlier call was interrupted. The origin
 * of each queued snapshot must be suspended or inactive on all nodes.
 */
int thin_transaction_finish(const struct thin_pool *pool, const struct thin_device *device,
			    struct cm_errmsg *err) CM_MUST_CHECK;

#endif
