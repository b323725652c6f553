/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The kernels' requests. Answers are derived when the host can send them, so a client that does
 * not read uses no memory and delays no other.
 */
#include "lib/snapshot/snap_int.h"

#include <string.h>

#include "base/buf.h"

static struct snap_client *client_at(struct snap *snap, uint32_t index)
{
	CM_ASSERT(index < snap->client_end);
	return &snap->client[index];
}

void snap_client_closed(struct snap *snap, uint32_t client)
{
	*client_at(snap, client) = (struct snap_client){ 0 };
}

static int add_request(struct snap *snap, struct snap_client *client)
{
	struct snap_record record;
	int r = snap_record_decode(client->partial, &record);

	if (r)
		return r;
	if (record.type > CSNAP_LOOKUP)
		return CM_E_WIRE_TYPE;
	if (record.chunk + record.count > snap->origin_chunks)
		return CM_E_WIRE_FIELD;
	if (client->request_count == CSNAP_WINDOW)
		return CM_E_WIRE_LEN;
	client->request[client->request_count++] = (struct snap_request){
		.type = (uint16_t)record.type,
		.tag = record.tag,
		.chunk = record.chunk,
		.count = (uint16_t)record.count,
		.allocated = record.type == CSNAP_LOOKUP ? (uint16_t)record.count : 0,
	};
	snap->requests++;
	return 0;
}

int snap_client_input(struct snap *snap, uint32_t client, const uint8_t *buf, size_t len_bytes)
{
	struct snap_client *sender = client_at(snap, client);
	int r = 0;

	while (len_bytes && !r) {
		uint32_t part_bytes = CSNAP_RECORD_BYTES - sender->partial_bytes;

		if (part_bytes > len_bytes)
			part_bytes = (uint32_t)len_bytes;
		memcpy(sender->partial + sender->partial_bytes, buf, part_bytes);
		buf += part_bytes;
		len_bytes -= part_bytes;
		sender->partial_bytes = (sender->partial_bytes + part_bytes) % CSNAP_RECORD_BYTES;
		if (!sender->partial_bytes)
			r = add_request(snap, sender);
	}
	return r;
}

static void allocate_range(struct snap *snap, struct snap_request *request, bool *is_full)
{
	for (; request->allocated < request->count; request->allocated++) {
		uint64_t store_chunk = snap_allocate(snap, request->chunk + request->allocated,
						     is_full);

		if (!store_chunk)
			return;
		if (store_chunk > request->last_store_chunk)
			request->last_store_chunk = (uint32_t)store_chunk;
	}
}

bool snap_clients_allocate(struct snap *snap)
{
	uint32_t first = snap->client_turn;
	bool is_full = false;

	for (uint32_t n = 0; n < snap->client_end; n++) {
		uint32_t index = (first + n) % snap->client_end;
		struct snap_client *client = &snap->client[index];
		uint64_t before = snap->allocated;

		for (uint32_t i = 0; i < client->request_count; i++)
			allocate_range(snap, &client->request[i], &is_full);
		/* Clients take turns at a full backlog. */
		if (snap->allocated != before)
			snap->client_turn = index + 1;
	}
	return is_full;
}

void snap_clients_rewind(struct snap *snap)
{
	for (struct snap_client *at = snap->client; at < snap->client + snap->client_end; at++)
		for (uint32_t i = 0; i < at->request_count; i++)
			if (at->request[i].type != CSNAP_LOOKUP)
				at->request[i].last_store_chunk = at->request[i].allocated = 0;
}

/* Returns false if there is no room. */
static bool put(struct buf_wr *wr, struct snap_record record)
{
	uint8_t encoded[CSNAP_RECORD_BYTES];

	snap_record_encode(encoded, &record);
	wr_bytes(wr, encoded, sizeof(encoded));
	return !wr_failed(wr);
}

static void put_usage(const struct snap *snap, struct snap_client *client, struct buf_wr *wr)
{
	if (client->told_used_chunks != snap->used_chunks &&
	    put(wr, (struct snap_record){ .type = CSNAP_USAGE, .chunk = snap->committed,
					  .store_chunk = snap->used_chunks }))
		client->told_used_chunks = snap->used_chunks;
}

static uint64_t committed_place(const struct snap *snap, uint64_t chunk)
{
	uint64_t store_chunk = exception_find(&snap->table, chunk);

	return store_chunk < snap->used_chunks ? store_chunk : 0;
}

static struct snap_record next_answer(const struct snap *snap, const struct snap_request *request)
{
	struct snap_record answer = {
		.type = CSNAP_PRESERVED,
		.tag = request->tag,
		.chunk = request->chunk + request->answered,
		.count = request->count,
	};

	if (request->type == CSNAP_PRESERVE)
		return answer;
	answer.type = CSNAP_EXTENT;
	answer.store_chunk = committed_place(snap, answer.chunk);
	for (answer.count = 1; request->answered + answer.count < request->count; answer.count++)
		if (committed_place(snap, answer.chunk + answer.count) !=
		    (answer.store_chunk ? answer.store_chunk + answer.count : 0))
			break;
	return answer;
}

/* The reader and the copy may have read different legs of a region that is out of sync. */
static bool is_being_copied(const struct snap *snap, const struct snap_request *request)
{
	for (uint32_t i = 0; snap->allocated > snap->committed && i < request->count; i++)
		if (exception_find(&snap->table, request->chunk + i) >= snap->used_chunks)
			return true;
	return false;
}

/* Returns true when the request is fully answered. */
static bool put_answers(const struct snap *snap, struct snap_client *client,
			struct snap_request *request, struct buf_wr *wr)
{
	if (request->allocated < request->count || request->last_store_chunk >= snap->used_chunks)
		return false;
	if (request->type == CSNAP_LOOKUP && is_being_copied(snap, request))
		return false;
	/* Without quorum there may be a successor. Fencing stops our writes, but not our reads. */
	if (!snap->group.usable && (request->type == CSNAP_LOOKUP || !snap->config.has_fencing))
		return false;
	/* First, so that a writer sees its own writes in Data%. */
	put_usage(snap, client, wr);
	while (request->answered < request->count) {
		struct snap_record answer = next_answer(snap, request);

		if (!put(wr, answer))
			return false;
		request->answered = (uint16_t)(request->answered + answer.count);
	}
	return true;
}

size_t snap_client_output(struct snap *snap, uint32_t client, uint8_t *buf, size_t room_bytes)
{
	struct snap_client *receiver = client_at(snap, client);
	uint32_t kept = 0;
	struct buf_wr wr;

	wr_init(&wr, buf, room_bytes);
	if (snap->health == SNAP_INVALID && !receiver->told_invalid)
		receiver->told_invalid = put(&wr, (struct snap_record){ .type = CSNAP_INVALID });
	if (!snap_is_serving(snap))
		return wr_len(&wr);

	/* An idle client is updated once per tick. */
	if (snap->group.usable && receiver->told_used_chunks < snap->group.used_chunks)
		put_usage(snap, receiver, &wr);
	for (uint32_t i = 0; i < receiver->request_count; i++)
		if (!put_answers(snap, receiver, &receiver->request[i], &wr))
			receiver->request[kept++] = receiver->request[i];
	receiver->request_count = kept;
	return wr_len(&wr);
}
