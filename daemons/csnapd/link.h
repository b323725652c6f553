/* SPDX-License-Identifier: GPL-2.0-only */
/* link.h - a TCP connection between agent and server, until the hellos are exchanged. */
#ifndef CM_CSNAPD_LINK_H
#define CM_CSNAPD_LINK_H

#include "lib/cluster/clu_group.h"
#include "lib/daemon/loop.h"
#include "lib/format/snap_wire.h"

#define LINK_HANDSHAKE_MS	3000u

struct link {
	int fd;			/* -1 = none */
	union clu_address peer;
	uint64_t deadline_ms;
	size_t received_bytes;
	uint8_t hello[SNAP_HELLO_BYTES];
};

/* Takes over @fd, also on failure, and watches it. Returns 0 or a negative errno. */
int link_open(struct link *link, struct loop *loop, int fd, uint32_t events, loop_fd_fn *fn,
	      void *ctx) CM_MUST_CHECK;
/* Returns 0 when the hello is complete, -EAGAIN, or another errno. Reads nothing beyond it. */
int link_receive(struct link *link) CM_MUST_CHECK;
int link_send(const struct link *link, const uint8_t hello[SNAP_HELLO_BYTES]) CM_MUST_CHECK;

/* Stops watching *@fd, closes it and sets it to -1, unless it is -1. */
void watched_fd_close(struct loop *loop, int *fd);

static inline uint64_t earlier(uint64_t a_ms, uint64_t b_ms)
{
	return a_ms < b_ms ? a_ms : b_ms;
}

#endif
