/* SPDX-License-Identifier: GPL-2.0-only */
/* feed.h - the other end of the reader's socket (order.h), in a loop. It never waits. */
#ifndef CM_DBUSD_FEED_H
#define CM_DBUSD_FEED_H

#include "daemons/cmirror-dbusd/order.h"
#include "lib/daemon/loop.h"

/* @body is the callee's, to free(); NULL when there is none. It may give the next order. */
typedef void feed_fn(void *ctx, const struct answer *answer, void *body);

struct feed {
	struct loop *loop;
	int fd;
	feed_fn *fn;		/* of the order at hand; NULL = there is none */
	void *ctx;
	struct answer answer;
	char *body;
	size_t got_bytes;	/* of both together */
};

/* Returns 0, or as loop_fd_add(). */
int feed_open(struct feed *feed, struct loop *loop, int fd) CM_MUST_CHECK;
void feed_close(struct feed *feed);

static inline bool feed_is_busy(const struct feed *feed)
{
	return feed->fn;
}

/* Not while it is busy. No answer comes when the reader has ended: SIGCHLD tells that. */
void feed_order(struct feed *feed, const struct order *order, feed_fn *fn, void *ctx);

#endif
