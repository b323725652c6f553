/* SPDX-License-Identifier: GPL-2.0-only */
/* test_call_queue.c - the order in which the calls of several connections wait. */
#include "daemons/cmirror-dbusd/call_queue.h"
#include "test/lib/tap.h"

/* In @events, a letter is a call of that connection, and a dot serves the first call. */
static void waits_as(const char *events, const char *want, const char *name)
{
	struct queued_call calls[32];
	char senders[32][2] = { "" }, got[32] = "";
	struct list queue, *link;
	size_t count = 0;

	list_init(&queue);
	for (size_t i = 0; events[i]; i++) {
		senders[i][0] = events[i];
		if (events[i] == '.')
			list_del(queue.next);
		else
			(void)call_queue_add(&queue, &calls[i], senders[i]);
	}
	list_for_each(link, &queue)
		got[count++] = *list_entry(link, struct queued_call, link)->sender;
	IS_STR(got, want, "%s", name);
}

int main(void)
{
	waits_as("abc", "abc", "single calls keep their order");
	waits_as("aaaaab", "aabaaa", "a call passes the backlog of another connection");
	waits_as("aaaabbb", "aababab", "two connections take turns");
	waits_as("aaaabbc", "aabcaba", "the end belongs to the connection with the most");
	waits_as("aaab.c.d.e.f", "cdef", "new connections do not starve an old one");
	return tap_done();
}
