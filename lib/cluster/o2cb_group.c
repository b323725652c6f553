/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/o2cb_group.h"

static void arrive(struct o2cb_group_node *node, const struct hb_record *record,
		   uint64_t generation)
{
	if (!node->arrivals++)
		node->change = O2CB_NODE_JOINED;
	else if (node->boot_id == record->boot_id)
		node->change = O2CB_NODE_RETURNED;
	else
		node->change = O2CB_NODE_REBOOTED;
	node->epoch = record->epoch;
	node->boot_id = record->boot_id;
	node->generation = generation;
}

uint32_t o2cb_group_update(struct o2cb_group *group, const struct o2cb_member *m,
			   const struct o2cb_pulse *pulse, uint64_t read_ms)
{
	uint32_t changed = 0;

	for (uint32_t n = 0; n < HB_NODES; n++) {
		struct o2cb_group_node *node = &group->node[n];
		uint32_t epoch = o2cb_member_epoch(m, n);
		uint64_t generation = pulse ? pulse[n].slot.generation : 0;
		bool is_alive = !pulse || o2cb_pulse_is_alive(&pulse[n], read_ms, m->own.dead_ms);

		if (!(group->members & hb_bit(n))) {
			/* A slot that an earlier epoch left behind may still look recent. */
			if (!epoch || !is_alive ||
			    (pulse && epoch != node->epoch && generation == node->generation))
				continue;
			arrive(node, n == m->self ? &m->own : &m->peer[n].record, generation);
		} else if (epoch != node->epoch) {
			node->change = m->own.left_cleanly & hb_bit(n) ? O2CB_NODE_LEFT :
									 O2CB_NODE_FAILED;
		} else if (generation != node->generation) {
			node->change = O2CB_NODE_LEFT;
		} else if (!is_alive) {
			node->change = O2CB_NODE_FAILED;
		} else {
			continue;
		}
		changed |= hb_bit(n);
	}
	group->members ^= changed;
	return changed;
}

const char *o2cb_change_name(enum o2cb_change change)
{
	static const char *const names[] = {
		"absent", "left", "failed", "joined", "returned", "rebooted",
	};

	return names[change];
}
