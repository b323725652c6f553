/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * throttle.h - limits the bulk writes that one thread can have pending in a target.
 *
 * The kernel submits all pieces of a discard or zero-out before it waits for any, and relies on the
 * disk's full queue to slow it down. A target that queues bios must do the same, or the pieces of
 * one mkfs fill the memory. Reads, flushes and small writes are not counted, and never wait.
 *
 * A thread waits before its bio holds anything, and only briefly for each bio: a suspend and a
 * table swap wait for the threads that are mapping, and the pending writes may depend on those.
 */
#ifndef CMIRROR_THROTTLE_H
#define CMIRROR_THROTTLE_H

#include <linux/bio.h>
#include <linux/wait.h>

#define THROTTLE_BITS	4

struct throttle {
	wait_queue_head_t wait;
	/* By a hash of the thread, so that a bulk writer rarely delays another. */
	struct throttle_bucket {
		atomic_t pending;
	} ____cacheline_aligned_in_smp bucket[1 << THROTTLE_BITS];
};

/* @throttle is zeroed. */
void cmk_throttle_init(struct throttle *throttle);
/* While mapping; may sleep. Returns NULL for a bio that is not counted. */
struct throttle_bucket *cmk_throttle_enter(struct throttle *throttle, const struct bio *bio);
/* In any context, before the bio ends. @bucket may be NULL. */
void cmk_throttle_leave(struct throttle *throttle, struct throttle_bucket *bucket);

#endif
