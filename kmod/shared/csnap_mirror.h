/* SPDX-License-Identifier: GPL-2.0-only */
/* csnap_mirror.h - what the snapshot targets ask of a mirror below them. */
#ifndef CM_CSNAP_MIRROR_H
#define CM_CSNAP_MIRROR_H

#include <linux/blk_types.h>

/* On a read or write, this flag has no meaning of its own. It turns the next three into ours. */
#define REQ_CSNAP		REQ_NOUNMAP
/* Every later read must return the same data. */
#define REQ_CSNAP_STABLE	REQ_IDLE
/* End with BLK_STS_AGAIN rather than wait for this node's paths. The sender retries or resigns. */
#define REQ_CSNAP_FAIL_FAST	REQ_PRIO
/* With that: end with an error if no leg is left. */
#define REQ_CSNAP_STORE		REQ_META

static inline void csnap_bio_mark(struct bio *bio, blk_opf_t flags)
{
	bio->bi_opf &= ~(REQ_CSNAP_FAIL_FAST | REQ_CSNAP_STORE);
	bio->bi_opf |= REQ_CSNAP | flags;
}

static inline bool csnap_bio_has(const struct bio *bio, blk_opf_t flag)
{
	return unlikely(bio->bi_opf & REQ_CSNAP) && bio->bi_opf & flag &&
	       bio_op(bio) != REQ_OP_WRITE_ZEROES;
}

/*
 * A snapshot server must not wait in a mirror that stays suspended on its node. It therefore sends
 * all I/O to a mirror as read-ahead, which a suspended device ends with BLK_STS_IOERR. The mirror
 * gives that status in place of a requeue, and never otherwise. The mark is on the thread, because
 * device-mapper makes its own bio for a flush. It implies REQ_CSNAP_FAIL_FAST.
 */
bool csnap_current_is_server(void);
bool cmk_is_mirror(dev_t dev);

#endif
