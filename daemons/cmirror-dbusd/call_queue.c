/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dbusd/call_queue.h"

#include <string.h>

static const struct queued_call *call_at(struct list *link)
{
	return list_entry(link, struct queued_call, link);
}

size_t call_queue_add(struct list *queue, struct queued_call *call, const char *sender)
{
	struct list *link;
	size_t count = 1;

	call->sender = sender;
	/* Not the round that is being served, or ever new connections could keep it from ending. */
	call->round = list_empty(queue) ? 0 : call_at(queue->next)->round + 1;
	list_for_each(link, queue) {
		if (!strcmp(call_at(link)->sender, sender))
			call->round = call_at(link)->round + 1;
		count++;
	}
	for (link = queue; link->prev != queue && call_at(link->prev)->round > call->round;)
		link = link->prev;
	list_add_tail(link, &call->link);
	return count;
}
