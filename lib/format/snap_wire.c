/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/format/snap_wire.h"

#include "base/buf.h"

#define HELLO_MAGIC	0x684e5343u	/* "CSNh" */
#define ANNOUNCE_MAGIC	0x614e5343u	/* "CSNa" */

#define FLAG_STORE_UNREADABLE	1u
#define FLAG_MARK_WRITTEN	2u
#define FLAG_STORE_FAILED	4u
#define FLAG_FAILS_READS	8u
#define FLAG_FULL		16u

static void prefix_encode(struct buf_wr *wr, uint32_t magic)
{
	wr_u32(wr, magic);
	wr_u16(wr, SNAP_WIRE_VERSION);
	wr_u16(wr, 0);
}

static int prefix_decode(struct buf_rd *rd, uint32_t magic)
{
	if (rd_u32(rd) != magic)
		return CM_E_WIRE_MAGIC;
	if (rd_u16(rd) != SNAP_WIRE_VERSION)
		return CM_E_WIRE_VERSION;
	rd_skip(rd, 2);
	return 0;
}

void snap_announce_encode(uint8_t buf[SNAP_ANNOUNCE_BYTES], const struct snap_announce *announce)
{
	struct buf_wr wr;

	wr_init(&wr, buf, SNAP_ANNOUNCE_BYTES);
	prefix_encode(&wr, ANNOUNCE_MAGIC);
	wr_u32(&wr, announce->role);
	wr_u32(&wr, announce->health);
	wr_u32(&wr, announce->cause);
	wr_u32(&wr, (announce->store_unreadable ? FLAG_STORE_UNREADABLE : 0) |
		    (announce->store_failed ? FLAG_STORE_FAILED : 0) |
		    (announce->fails_reads ? FLAG_FAILS_READS : 0) |
		    (announce->is_full ? FLAG_FULL : 0) |
		    (announce->mark_written ? FLAG_MARK_WRITTEN : 0));
	wr_u64(&wr, announce->view_nr);
	wr_u64(&wr, announce->store_chunks);
	wr_u64(&wr, announce->exceptions);
	wr_u64(&wr, announce->used_chunks);
	wr_bytes(&wr, &announce->secrets, sizeof(announce->secrets));
}

int snap_announce_decode(const uint8_t *buf, size_t len_bytes, struct snap_announce *announce)
{
	struct snap_announce got;
	struct buf_rd rd;
	uint32_t flags;
	int r;

	if (len_bytes < SNAP_ANNOUNCE_BYTES)
		return CM_E_WIRE_SHORT;
	rd_init(&rd, buf, len_bytes);
	r = prefix_decode(&rd, ANNOUNCE_MAGIC);
	if (r)
		return r;

	got.role = rd_u32(&rd);
	got.health = rd_u32(&rd);
	got.cause = rd_u32(&rd);	/* a later release may know more causes */
	flags = rd_u32(&rd);
	got.store_unreadable = flags & FLAG_STORE_UNREADABLE;
	got.store_failed = flags & FLAG_STORE_FAILED;
	got.fails_reads = flags & FLAG_FAILS_READS;
	got.is_full = flags & FLAG_FULL;
	got.mark_written = flags & FLAG_MARK_WRITTEN;
	got.view_nr = rd_u64(&rd);
	got.store_chunks = rd_u64(&rd);
	got.exceptions = rd_u64(&rd);
	got.used_chunks = rd_u64(&rd);
	rd_bytes(&rd, &got.secrets, sizeof(got.secrets));

	if (got.role > SNAP_LEAVING || got.health > SNAP_INVALID ||
	    (got.health == SNAP_VALID) != (got.cause == SNAP_CAUSE_NONE) ||
	    (got.health == SNAP_VALID && got.mark_written) || !got.view_nr ||
	    !got.store_chunks || got.store_chunks > CSNAP_STORE_CHUNKS_MAX ||
	    got.used_chunks > CSNAP_STORE_CHUNKS_MAX || got.exceptions > got.used_chunks)
		return CM_E_WIRE_FIELD;
	*announce = got;
	return 0;
}

void snap_hello_encode(uint8_t buf[SNAP_HELLO_BYTES], const struct snap_hello *hello)
{
	struct buf_wr wr;

	wr_init(&wr, buf, SNAP_HELLO_BYTES);
	prefix_encode(&wr, HELLO_MAGIC);
	wr_u32(&wr, hello->nodeid);
	wr_u32(&wr, 0);
	wr_bytes(&wr, hello->secret, sizeof(hello->secret));
}

int snap_hello_decode(const uint8_t buf[SNAP_HELLO_BYTES], struct snap_hello *hello)
{
	struct snap_hello got;
	struct buf_rd rd;
	int r;

	rd_init(&rd, buf, SNAP_HELLO_BYTES);
	r = prefix_decode(&rd, HELLO_MAGIC);
	if (r)
		return r;
	got.nodeid = rd_u32(&rd);
	rd_skip(&rd, 4);
	rd_bytes(&rd, got.secret, sizeof(got.secret));
	if (!got.nodeid)
		return CM_E_WIRE_FIELD;
	*hello = got;
	return 0;
}

void snap_record_encode(uint8_t buf[CSNAP_RECORD_BYTES], const struct snap_record *record)
{
	struct buf_wr wr;

	wr_init(&wr, buf, CSNAP_RECORD_BYTES);
	wr_u32(&wr, record->type);
	wr_u32(&wr, record->count);
	wr_u64(&wr, record->tag);
	wr_u64(&wr, record->chunk);
	wr_u64(&wr, record->store_chunk);
}

static bool has_range(const struct snap_record *record)
{
	return record->count && record->count <= CSNAP_RANGE_MAX &&
	       record->chunk <= CSNAP_ORIGIN_CHUNKS_MAX - record->count;
}

int snap_record_decode(const uint8_t buf[CSNAP_RECORD_BYTES], struct snap_record *record)
{
	struct snap_record got;
	struct buf_rd rd;
	bool is_valid;

	rd_init(&rd, buf, CSNAP_RECORD_BYTES);
	got.type = rd_u32(&rd);
	got.count = rd_u32(&rd);
	got.tag = rd_u64(&rd);
	got.chunk = rd_u64(&rd);
	got.store_chunk = rd_u64(&rd);

	switch (got.type) {
	case CSNAP_PRESERVE:
	case CSNAP_ALLOCATE:
	case CSNAP_LOOKUP:
	case CSNAP_PRESERVED:
		is_valid = has_range(&got) && !got.store_chunk;
		break;
	case CSNAP_EXTENT:
		is_valid = has_range(&got) && got.store_chunk <= CSNAP_STORE_CHUNKS_MAX - got.count;
		break;
	case CSNAP_USAGE:
		is_valid = !got.count && !got.tag && got.chunk <= got.store_chunk &&
			   got.store_chunk <= CSNAP_STORE_CHUNKS_MAX;
		break;
	case CSNAP_INVALID:
		is_valid = !got.count && !got.tag && !got.chunk && !got.store_chunk;
		break;
	default:
		return CM_E_WIRE_TYPE;
	}
	if (!is_valid)
		return CM_E_WIRE_FIELD;
	*record = got;
	return 0;
}
