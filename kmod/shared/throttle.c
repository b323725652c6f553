// SPDX-License-Identifier: GPL-2.0-only
#include <linux/hash.h>
#include <linux/sched.h>

#include "shared/throttle.h"

#define PENDING_MAX	2048	/* more than a disk's queue, and a few MiB of memory */
#define WAIT_MAX	(HZ / 4)
#define BULK_SECT_MIN	256	/* a zero-out can also come as large writes of one page */

void cmk_throttle_init(struct throttle *throttle)
{
	init_waitqueue_head(&throttle->wait);
}

static bool is_bulk(const struct bio *bio)
{
	if (bio_op(bio) == REQ_OP_WRITE)
		return bio_sectors(bio) >= BULK_SECT_MIN;
	return bio_op(bio) == REQ_OP_DISCARD || bio_op(bio) == REQ_OP_WRITE_ZEROES;
}

struct throttle_bucket *cmk_throttle_enter(struct throttle *throttle, const struct bio *bio)
{
	struct throttle_bucket *bucket = &throttle->bucket[hash_32(current->pid, THROTTLE_BITS)];

	if (!is_bulk(bio) || bio->bi_opf & REQ_NOWAIT)
		return NULL;
	wait_event_timeout(throttle->wait, atomic_read(&bucket->pending) < PENDING_MAX, WAIT_MAX);
	atomic_inc(&bucket->pending);
	return bucket;
}

void cmk_throttle_leave(struct throttle *throttle, struct throttle_bucket *bucket)
{
	if (bucket && atomic_dec_return(&bucket->pending) == PENDING_MAX - 1)
		wake_up_all(&throttle->wait);
}
