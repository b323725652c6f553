/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dbusd/feed.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemons/cmirror-dbusd/value.h"

static ssize_t receive(struct feed *feed)
{
	size_t head_bytes = sizeof(feed->answer), at = feed->got_bytes;

	if (at < head_bytes)
		return recv(feed->fd, (char *)&feed->answer + at, head_bytes - at, MSG_DONTWAIT);
	if (!feed->body)
		feed->body = malloc(feed->answer.body_bytes);
	must(feed->body);
	at -= head_bytes;
	return recv(feed->fd, feed->body + at, feed->answer.body_bytes - at, MSG_DONTWAIT);
}

static void on_bytes(void *ctx, int fd, uint32_t events)
{
	struct feed *feed = ctx;
	ssize_t got = receive(feed);
	feed_fn *fn = feed->fn;
	char *body = feed->body;

	(void)events;
	if (got < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (got <= 0) {
		loop_fd_del(feed->loop, fd);
		return;
	}
	feed->got_bytes += (size_t)got;
	if (feed->got_bytes < sizeof(feed->answer) + feed->answer.body_bytes)
		return;
	CM_ASSERT(fn);
	feed->fn = NULL;
	feed->body = NULL;
	feed->got_bytes = 0;
	fn(feed->ctx, &feed->answer, body);
}

int feed_open(struct feed *feed, struct loop *loop, int fd)
{
	*feed = (struct feed){ .loop = loop, .fd = fd };
	return loop_fd_add(loop, fd, EPOLLIN, on_bytes, feed);
}

void feed_close(struct feed *feed)
{
	loop_fd_del(feed->loop, feed->fd);
	(void)close(feed->fd);
	free(feed->body);
}

void feed_order(struct feed *feed, const struct order *order, feed_fn *fn, void *ctx)
{
	ssize_t sent;

	CM_ASSERT(!feed_is_busy(feed));
	feed->fn = fn;
	feed->ctx = ctx;
	/* The socket is empty, so there is room. */
	sent = send(feed->fd, order, sizeof(*order), MSG_DONTWAIT | MSG_NOSIGNAL);
	must(sent == (ssize_t)sizeof(*order) || errno == EPIPE || errno == ECONNRESET);
}
