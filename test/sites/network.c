/* SPDX-License-Identifier: GPL-2.0-only */
/* network.c - messages and memberships in one order, which each node receives with its own lag. */
#include <stdlib.h>
#include <string.h>

#include "test/sites/world.h"

struct message {
	struct message *next;
	uint32_t member[NODES_MAX];	/* of a membership */
	uint32_t idle[NODES_MAX];
	int report_of;			/* the mirror of a LEG_REPORT, or -1 */
	uint64_t hash;			/* of that mirror, at the first node that has received it */
	uint8_t bytes[];
};

static struct message *message_add(size_t len_bytes)
{
	struct message *message = malloc(sizeof(*message) + len_bytes);

	CM_ASSERT(message);
	*message = (struct message){ .next = world.messages, .report_of = -1 };
	world.messages = message;
	return message;
}

static void deliver(struct event *event)
{
	struct message *message = event->message;
	const struct cml *log;

	core_step(event->node, event->core);
	log = message->report_of < 0 ? NULL : event->node->table[message->report_of].log;
	if (!log || !cml_is_whole(log))
		return;
	if (message->hash)
		expect(message->hash == cml_hash(log), "I11", "all members treat a report alike");
	else
		message->hash = cml_hash(log);
}

static void multicast(struct message *message, const struct cmn_event *ev)
{
	for_each_bit(nr, world.nodes) {
		struct node *node = &world.node[nr];
		uint64_t at_ms = world.now_ms + 1 + draw(8);
		struct event *event;

		if (!node->cmn)
			continue;
		if (node->network_ms < at_ms)
			node->network_ms = at_ms;
		event = event_add(node, node->network_ms - world.now_ms, deliver);
		event->core = *ev;
		event->message = message;
	}
}

void network_send(struct node *sender, struct table *table, const struct cmn_effect *fx)
{
	struct message *message = message_add(fx->len_bytes);
	int mirror = table ? (int)(table - sender->table) : -1;
	struct wire_msg msg;

	CM_ASSERT(!wire_decode(fx->buf, fx->len_bytes, &msg));
	trace("node %u mirror %d sends %s", sender->nr + 1, mirror, wire_type_name(msg.type));
	if (table && msg.type == WIRE_LEG_POLL)
		table->has_polled = true;
	if (table && msg.type == WIRE_LEG_REPORT) {
		message->report_of = mirror;
		table->has_yielded |= msg.u.leg_report.yields;
		if (!table->report_ms)
			table->report_ms = world.now_ms;
	}
	memcpy(message->bytes, fx->buf, fx->len_bytes);
	multicast(message, &(struct cmn_event){ .type = CMN_EV_MSG, .nodeid = sender->nr + 1,
						.buf = message->bytes,
						.len_bytes = fx->len_bytes });
}

void network_new_view(void)
{
	struct message *message = message_add(0);
	struct cmn_event ev = {
		.type = CMN_EV_VIEW,
		.view = { .nr = ++world.view_nr, .member = message->member, .usable = true,
			  .quorate = true, .has_node_lock = true, .idle = message->idle },
	};

	for_each_bit(nr, world.nodes)
		if (world.node[nr].cmn)
			message->member[ev.view.member_count++] = nr + 1;
		else
			message->idle[ev.view.idle_count++] = nr + 1;
	trace("a new membership of %u nodes", ev.view.member_count);
	multicast(message, &ev);
}

void network_free(void)
{
	for (struct message *next; world.messages; world.messages = next) {
		next = world.messages->next;
		free(world.messages);
	}
}
