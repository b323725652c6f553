/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * foreign_witness.h - stores the witness records of nodes whose own disks fail, in a helper thread.
 * All functions and the callback run in the loop's thread.
 */
#ifndef CM_CMIRRORD_FOREIGN_WITNESS_H
#define CM_CMIRRORD_FOREIGN_WITNESS_H

#include "lib/daemon/helper.h"
#include "lib/daemon/witness.h"

struct foreign_witness;

typedef void foreign_stored_fn(void *ctx, const struct witness_summary *summary);

/* Borrows the paths. 0 or a negative errno. */
int foreign_witness_create(struct helpers *helpers, const struct witness_dirs *dirs,
			   foreign_stored_fn *stored, void *ctx,
			   struct foreign_witness **out) CM_MUST_CHECK;
/* The loop must not run afterwards. */
void foreign_witness_destroy(struct foreign_witness *writer);

/* No callback follows if the queue is full or the disk fails; the other node asks again. */
void foreign_witness_store(struct foreign_witness *writer, const struct witness_summary *summary);

#endif
