/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * witness_writer.h - writes witness files (lib/daemon/witness.h) in helper threads, with a time
 * limit. A failed write is retried until it succeeds, even after its log is closed. It also
 * removes files, and never writes and removes those of one log at the same time.
 *
 * All functions and callbacks run in the loop's thread.
 */
#ifndef CM_CMIRRORD_WITNESS_WRITER_H
#define CM_CMIRRORD_WITNESS_WRITER_H

#include "lib/daemon/helper.h"
#include "lib/daemon/witness.h"

#define WITNESS_LIMIT_MS 2000u
#define WITNESS_QUEUE_MS 18000u	/* more, while the disk completes other writes */

struct witness_writer;
struct witness;		/* of one log */

typedef void witness_done_fn(void *ctx, int result);

/* Fills the cache, so it can block: call it at startup. Borrows the paths. 0 or an errno. */
int witness_writer_create(struct loop *loop, struct helpers *helpers,
			  const struct witness_dirs *dirs,
			  struct witness_writer **out) CM_MUST_CHECK;
/* Does the cache have every file that this node has written? */
bool witness_cache_is_complete(const struct witness_writer *writer);
/* The loop must not run afterwards. */
void witness_writer_destroy(struct witness_writer *writer);

/* @last gets the cached record, or a count of 0. Returns 0 or a negative errno. */
int witness_open(struct witness_writer *writer, const char *uuid, struct leg_record *last,
		 struct witness **out) CM_MUST_CHECK;
/* No callback follows. */
void witness_close(struct witness *witness);

/*
 * @done is called from the loop within these limits, and after a failure again when a retry has
 * stored the same record. One store at a time.
 */
void witness_store(struct witness *witness, const struct leg_record *record, witness_done_fn *done,
		   void *ctx);
/* Would the last record be lost in a reboot? */
bool witness_has_failed(const struct witness *witness);

/* Gets the logs that are gone from both directories, and the first error of the disk, or 0. */
typedef void witness_removed_fn(void *ctx, const struct witness_version *gone, uint32_t count,
				int result);
/*
 * Removes the files of up to WITNESS_REMOVALS_MAX logs, except those that are open or have a later
 * generation. Returns 0, and @done follows; or a negative errno, -EBUSY during another removal.
 */
int witnesses_remove(struct witness_writer *writer, const struct witness_version *versions,
		     uint32_t count, witness_removed_fn *done, void *ctx) CM_MUST_CHECK;

#endif
