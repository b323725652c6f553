/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * call_queue.h - calls that wait, in an order in which the connections take turns.
 *
 * The calls of one connection keep their order. Another connection's first call waits for at most
 * two of them, however many there are. The end of a queue thus belongs to the connections with the
 * most calls, and that is where a full queue refuses one.
 */
#ifndef CM_DBUSD_CALL_QUEUE_H
#define CM_DBUSD_CALL_QUEUE_H

#include <stddef.h>
#include <stdint.h>

#include "base/list.h"

/*
 * The bus lets a connection wait for 128 replies. This bounds the memory for many connections, for
 * those that have gone, and for calls that want no reply.
 */
#define CALL_QUEUE_MAX	4096U

struct queued_call {
	struct list link;
	const char *sender;
	uint64_t round;
};

/* @sender is borrowed while @call is queued. Returns the new length of @queue. */
size_t call_queue_add(struct list *queue, struct queued_call *call, const char *sender);

#endif
