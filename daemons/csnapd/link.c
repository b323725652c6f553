/* SPDX-License-Identifier: GPL-2.0-only */
/* link.c - see link.h. */
#include "daemons/csnapd/link.h"

#include <netinet/tcp.h>
#include <unistd.h>

/* The membership reports dead nodes. These timeouts are for a failed link to a live node. */
static const struct {
	int level, name, value;
} options[] = {
	{ IPPROTO_TCP, TCP_NODELAY, 1 },
	{ IPPROTO_TCP, TCP_KEEPIDLE, 5 },
	{ IPPROTO_TCP, TCP_KEEPINTVL, 2 },
	{ IPPROTO_TCP, TCP_USER_TIMEOUT, 10000 },
	{ SOL_SOCKET, SO_KEEPALIVE, 1 },
};

int link_open(struct link *link, struct loop *loop, int fd, uint32_t events, loop_fd_fn *fn,
	      void *ctx)
{
	int r = 0;

	for (size_t i = 0; !r && i < CM_ARRAY_COUNT(options); i++)
		if (setsockopt(fd, options[i].level, options[i].name, &options[i].value,
			       sizeof(options[i].value)))
			r = -errno;
	if (!r)
		r = loop_fd_add(loop, fd, events, fn, ctx);
	if (r) {
		close(fd);
		return r;
	}
	link->fd = fd;
	link->received_bytes = 0;
	link->deadline_ms = loop_now_ms(loop) + LINK_HANDSHAKE_MS;
	return 0;
}

int link_receive(struct link *link)
{
	ssize_t got = recv(link->fd, link->hello + link->received_bytes,
			   sizeof(link->hello) - link->received_bytes, 0);

	if (got <= 0)
		return got ? -errno : -ECONNRESET;
	link->received_bytes += (size_t)got;
	return link->received_bytes == sizeof(link->hello) ? 0 : -EAGAIN;
}

int link_send(const struct link *link, const uint8_t hello[SNAP_HELLO_BYTES])
{
	ssize_t sent = send(link->fd, hello, SNAP_HELLO_BYTES, MSG_NOSIGNAL);

	if (sent == SNAP_HELLO_BYTES)
		return 0;
	return sent < 0 && errno != EAGAIN ? -errno : -ENOBUFS;
}

void watched_fd_close(struct loop *loop, int *fd)
{
	if (*fd < 0)
		return;
	loop_fd_del(loop, *fd);
	close(*fd);
	*fd = -1;
}
