/* SPDX-License-Identifier: GPL-2.0-only */
/* The origin and snapshot targets, their connection, and applications that verify their reads. */
#include "test/snapsim/snapsim.h"

#include <string.h>

void kernel_disconnect(struct node *node)
{
	struct kernel *kernel = &node->kernel;

	/* The server does not always notice. */
	if (kernel->server && random_below(2))
		snap_client_closed(kernel->server->daemon.core, kernel->client);
	kernel->server = NULL;
}

static void try_connect(struct node *node, struct node *server)
{
	uint8_t hello[SNAP_HELLO_BYTES], reply[SNAP_HELLO_BYTES];
	struct kernel *kernel = &node->kernel;
	int client;

	if (!daemon_runs(server))
		return;
	snap_agent_hello(node->daemon.core, hello);
	client = snap_client_accept(server->daemon.core, hello, reply);
	if (client < 0 || snap_agent_check(node->daemon.core, reply))
		return;
	kernel->server = server;
	kernel->client = client;
	kernel->requests.len_bytes = 0;
	kernel->answers.len_bytes = 0;
	for (struct op *op = kernel->op; op < kernel->op + OPS_MAX; op++)
		if (op->step == OP_WAIT)
			op->step = OP_ASK;
}

/* A read of the snapshot during a write to it could rightly return either value. */
static bool conflicts(const struct op *a, const struct op *b)
{
	return b->step != OP_IDLE && a->type != b->type &&
	       a->type != CSNAP_PRESERVE && b->type != CSNAP_PRESERVE &&
	       a->chunk < b->chunk + b->count && b->chunk < a->chunk + a->count;
}

void kernel_submit(struct node *node)
{
	struct op *op = &node->kernel.op[random_below(OPS_MAX)];
	uint32_t focus = (uint32_t)(world.step / 12 % world.origin_chunks);

	if (op->step != OP_IDLE)
		return;
	op->type = CSNAP_PRESERVE + random_below(3);
	op->count = 1 + random_below(random_below(4) ? 2 : world.op_chunks_max);
	/* Mostly near a moving point, so that nodes race for chunks that are not yet copied. */
	op->chunk = (focus + random_below(random_below(8) ? 40 : world.origin_chunks)) %
		    (world.origin_chunks - op->count + 1);
	for_each_node(other)
		for (uint32_t i = 0; i < OPS_MAX; i++)
			if (conflicts(op, &other->kernel.op[i]))
				return;
	op->step = op->type == CSNAP_LOOKUP ? OP_READ_ORIGIN : OP_ASK;
}

static void finish(const struct op *op)
{
	for (uint32_t i = 0; i < op->count; i++) {
		uint64_t offset_bytes = op->place[i] * world.chunk_sect * 512;
		uint64_t *expected = &world.snapshot[op->chunk + i], data = op->origin_data[i];

		if (op->type == CSNAP_PRESERVE) {
			world.origin[op->chunk + i] = ++world.last_value;
		} else if (op->type == CSNAP_ALLOCATE) {
			CHECK(offset_bytes, "a snapshot write goes to the store");
			*expected = ++world.last_value;
			disk_write(offset_bytes, expected, sizeof(*expected), true);
		} else {
			if (offset_bytes)
				disk_read(offset_bytes, &data, sizeof(data));
			CHECK(data == *expected, "no snapshot byte changes");
		}
	}
	if (op->type != CSNAP_LOOKUP)
		disk_check();
}

static void op_step(struct node *node, uint32_t index)
{
	struct kernel *kernel = &node->kernel;
	struct stream *requests = &kernel->requests;
	struct op *op = &kernel->op[index];

	if (op->step == OP_IDLE)
		return;
	if (op->type == CSNAP_LOOKUP && !op->has_failed && !world.is_patient)
		op->has_failed = daemon_status(node).store_is_away;
	if (op->step == OP_FINISH || kernel->is_invalid) {
		if (op->step == OP_FINISH || op->type == CSNAP_PRESERVE)
			finish(op);
		op->step = OP_IDLE;
		op->has_failed = false;
	} else if (op->step == OP_READ_ORIGIN) {
		memcpy(op->origin_data, &world.origin[op->chunk], op->count * sizeof(uint64_t));
		op->step = OP_ASK;
	} else if (op->step == OP_ASK && kernel->server) {
		snap_record_encode(requests->buf + requests->len_bytes, &(struct snap_record){
			.type = op->type, .tag = index, .chunk = op->chunk, .count = op->count });
		requests->len_bytes += CSNAP_RECORD_BYTES;
		op->answered = 0;
		op->step = OP_WAIT;
	}
}

static void consume(struct stream *stream, size_t len_bytes)
{
	stream->len_bytes -= len_bytes;
	memmove(stream->buf, stream->buf + len_bytes, stream->len_bytes);
}

static void check_invalidation(void)
{
	for_each_node(node) {
		struct snap_status status = daemon_status(node);

		CHECK(disk_is_invalid() || status.health != SNAP_VALID ||
		      status.role == SNAP_JOINING || status.role == SNAP_LEAVING,
		      "every possible successor knows of an invalidation");
	}
}

static void receive_answer(struct node *node)
{
	struct kernel *kernel = &node->kernel;
	struct snap_record answer;
	struct op *op;

	CHECK(!snap_record_decode(kernel->answers.buf, &answer) && answer.tag < OPS_MAX,
	      "answers are well formed");
	consume(&kernel->answers, CSNAP_RECORD_BYTES);
	if (answer.type == CSNAP_INVALID) {
		check_invalidation();
		kernel->is_invalid = true;
	}
	if (kernel->is_invalid || answer.type == CSNAP_USAGE)
		return;

	op = &kernel->op[answer.tag];
	CHECK(op->step == OP_WAIT && answer.chunk == op->chunk + op->answered &&
	      answer.count <= op->count - op->answered &&
	      (answer.type == CSNAP_PRESERVED) == (op->type == CSNAP_PRESERVE),
	      "answers match their requests");
	for (uint32_t i = 0; i < answer.count; i++)
		op->place[op->answered++] = answer.store_chunk ? answer.store_chunk + i : 0;
	CHECK(op->place[op->answered - 1] < node->store_chunks, "every node can read a copy");
	if (op->answered == op->count)
		op->step = OP_FINISH;
}

/* It keeps working in a partition of corosync, which is the harder case. */
static void connection_step(struct kernel *kernel)
{
	struct stream *requests = &kernel->requests, *answers = &kernel->answers;
	size_t len_bytes = requests->len_bytes;
	struct snap *server = kernel->server->daemon.core;

	if (!random_below(4))
		len_bytes = random_below(len_bytes + 1);
	CHECK(!snap_client_input(server, kernel->client, requests->buf, len_bytes),
	      "requests are accepted");
	consume(requests, len_bytes);
	answers->len_bytes += snap_client_output(server, kernel->client,
		answers->buf + answers->len_bytes,
		random_below(sizeof(answers->buf) - answers->len_bytes + 1));
}

void kernel_step(struct node *node)
{
	struct kernel *kernel = &node->kernel;

	op_step(node, random_below(OPS_MAX));
	while (kernel->answers.len_bytes && random_below(4))
		receive_answer(node);
	if (random_below(2))
		return;
	if (kernel->server)
		connection_step(kernel);
	else if (daemon_runs(node) && node->daemon.peer)
		try_connect(node, &world.node[node->daemon.peer - 1]);
}

bool kernel_is_idle(const struct node *node)
{
	for (uint32_t i = 0; i < OPS_MAX; i++)
		if (node->kernel.op[i].step != OP_IDLE && !node->kernel.op[i].has_failed)
			return false;
	return true;
}
