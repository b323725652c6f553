/* SPDX-License-Identifier: GPL-2.0-only */
/* host_stage.c - moves an operation that this node leads to its next stage. */
#include "daemons/clvmd/loop/host.h"

void op_order(struct host *h, const struct op *op, uint8_t type)
{
	struct cvw_msg msg = { .type = type, .op = op->id };

	host_send(h, &msg);
}

void op_stage(struct host *h, struct op *op, enum op_state state, uint32_t timeout_s)
{
	op->state = state;
	op->deadline_ms = loop_now_ms(h->loop) + (uint64_t)timeout_s * 1000;
}

void op_move_all(struct op *op, enum op_node_state from, enum op_node_state to)
{
	for (uint32_t i = 0; i < op->node_count; i++)
		if (op->node[i].state == from)
			op->node[i].state = to;
}

void op_go(struct host *h, struct op *op)
{
	op_move_all(op, NODE_READY, NODE_GOING);
	op_order(h, op, CVW_GO);
	op_stage(h, op, OP_GO, op->timeout_s);
}

static void change_undo(struct op *op)
{
	struct change *c = op->change;

	if (!c)
		return;
	if (c->has_made)
		sweep_want(c->host, op->vg, op->lv, op->dm_uuid);
	change_abort(c);
}

void op_undo(struct host *h, struct op *op)
{
	/* Also those that did not answer in time: they read it when they get there. */
	op_move_all(op, NODE_READY, NODE_UNDOING);
	op_move_all(op, NODE_DONE, NODE_UNDOING);
	op_order(h, op, CVW_UNDO);
	op_stage(h, op, OP_UNDO, op->timeout_s);
	change_undo(op);
}
