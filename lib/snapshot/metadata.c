/* SPDX-License-Identifier: GPL-2.0-only */
/* The store's header and list of exceptions: loading, appending and invalidating. */
#include "lib/snapshot/snap_int.h"

#include <string.h>

#include "base/buf.h"

static uint32_t area_entries(const struct snap *snap)
{
	return snap_area_entries(snap->config.chunk_sect);
}

/* Where the next exception goes within its area. */
static uint32_t end_bytes(const struct snap *snap)
{
	return (uint32_t)(snap->committed % area_entries(snap)) * SNAP_EXCEPTION_BYTES;
}

static bool start_io(struct snap *snap, enum snap_metadata_op op, struct snap_effect *effect)
{
	bool is_read = op == SNAP_OP_READ_HEADER || op == SNAP_OP_READ_AREA;

	snap->metadata.op = op;
	snap->metadata.op_is_outdated = false;
	effect->type = is_read ? SNAP_FX_READ : SNAP_FX_WRITE;
	effect->io = SNAP_METADATA_IO;
	return true;
}

static bool start_header_io(struct snap *snap, enum snap_metadata_op op, struct snap_effect *effect)
{
	effect->buf = snap->metadata.scratch;
	effect->len_bytes = SNAP_BLOCK_BYTES;
	return start_io(snap, op, effect);
}

/* I/O on the whole area that holds exception @index. */
static bool start_area_io(struct snap *snap, enum snap_metadata_op op, uint64_t index,
			  struct snap_effect *effect)
{
	effect->buf = op == SNAP_OP_ZERO_AREA || op == SNAP_OP_REWRITE_FULL_AREA ?
		      snap->metadata.scratch : snap->metadata.area;
	effect->len_bytes = snap_chunk_bytes(snap);
	effect->offset_bytes = snap_area_chunk(snap->config.chunk_sect, index) * effect->len_bytes;
	return start_io(snap, op, effect);
}

static bool write_header(struct snap *snap, struct snap_effect *effect)
{
	/* A new store gets its label in a second write, so a label alone always means damage. */
	bool is_blank = snap->metadata.header == SNAP_HEADER_BLANK;

	snap_header_encode(snap->metadata.scratch, is_blank ? NULL : &snap->config.label,
			   snap->config.chunk_sect, snap->cause);
	return start_header_io(snap, SNAP_OP_WRITE_HEADER, effect);
}

static bool commit_next(struct snap *snap, struct snap_effect *effect)
{
	struct snap_metadata *metadata = &snap->metadata;
	uint64_t area_end = (snap->committed / area_entries(snap) + 1) * area_entries(snap);
	uint64_t end = snap_copied(snap);
	uint32_t from_bytes = end_bytes(snap), to_bytes;
	struct buf_wr wr;

	if (end == snap->committed)
		return false;
	if (end >= area_end && !metadata->next_area_is_zero) {
		memset(metadata->scratch, 0, snap_chunk_bytes(snap));
		return start_area_io(snap, SNAP_OP_ZERO_AREA, area_end, effect);
	}

	metadata->commit_end = end < area_end ? end : area_end;
	wr_init(&wr, metadata->area + from_bytes, snap_chunk_bytes(snap) - from_bytes);
	for (uint64_t i = snap->committed; i < metadata->commit_end; i++) {
		wr_u64(&wr, snap->backlog[i % SNAP_BACKLOG_MAX].chunk);
		wr_u64(&wr, snap->backlog[i % SNAP_BACKLOG_MAX].store_chunk);
	}

	/* Write only the blocks that changed. */
	to_bytes = ((from_bytes + (uint32_t)wr_len(&wr) - 1) | (SNAP_BLOCK_BYTES - 1)) + 1;
	from_bytes -= from_bytes % SNAP_BLOCK_BYTES;
	start_area_io(snap, SNAP_OP_COMMIT, snap->committed, effect);
	effect->buf += from_bytes;
	effect->offset_bytes += from_bytes;
	effect->len_bytes = to_bytes - from_bytes;
	return true;
}

static void commit_done(struct snap *snap)
{
	uint64_t last = (snap->metadata.commit_end - 1) % SNAP_BACKLOG_MAX;

	snap->committed = snap->metadata.commit_end;
	snap->used_chunks = snap_next_data_chunk(snap, snap->backlog[last].store_chunk);
	snap->commits++;
	if (!end_bytes(snap)) {
		memset(snap->metadata.area, 0, snap_chunk_bytes(snap));
		snap->metadata.next_area_is_zero = false;
	}
}

static bool standby_next(struct snap *snap, struct snap_effect *effect)
{
	if (snap->health == SNAP_INVALID)
		return false;
	if (!snap->metadata.has_header)
		return start_header_io(snap, SNAP_OP_READ_HEADER, effect);
	if (!snap->metadata.looks_damaged &&
	    snap->committed + area_entries(snap) <= snap->group.exceptions)
		return start_area_io(snap, SNAP_OP_READ_AREA, snap->committed, effect);
	return false;
}

static bool server_next(struct snap *snap, struct snap_effect *effect)
{
	struct snap_metadata *metadata = &snap->metadata;

	if (!metadata->has_header)
		return start_header_io(snap, SNAP_OP_READ_HEADER, effect);
	if (metadata->header == SNAP_HEADER_UNKNOWN)
		return false;
	/* Even if the flag reads as cleared: a predecessor's write may not be durable. */
	if (snap->health != SNAP_VALID)
		return !metadata->flag_is_cleared && write_header(snap, effect);
	if (!metadata->found_end)
		return start_area_io(snap, SNAP_OP_READ_AREA, snap->committed, effect);
	if (metadata->full_area_is_doubtful)
		return start_area_io(snap, SNAP_OP_REWRITE_FULL_AREA, snap->committed - 1, effect);
	if (!metadata->end_is_durable)
		return start_area_io(snap, SNAP_OP_REWRITE_AREA, snap->committed, effect);
	if (metadata->header != SNAP_HEADER_LABELED)
		return write_header(snap, effect);
	return commit_next(snap, effect);
}

bool snap_metadata_next(struct snap *snap, struct snap_effect *effect)
{
	if (snap->metadata.op != SNAP_OP_NONE || snap->metadata.retry_ticks ||
	    snap->outage.is_draining)
		return false;
	return snap->role == SNAP_SERVER ? server_next(snap, effect) : standby_next(snap, effect);
}

static void set_loaded(struct snap *snap, uint64_t count)
{
	snap->committed = count;
	snap->issued = count;
	snap->allocated = count;
}

static void all_forget(struct snap *snap)
{
	exception_table_clear(&snap->table);
	set_loaded(snap, 0);
	snap->used_chunks = SNAP_FIRST_DATA_CHUNK;
}

static void found_damage(struct snap *snap, enum snap_cause cause)
{
	if (snap->role == SNAP_SERVER) {
		snap_set_health(snap, SNAP_FAILED, cause);
		return;
	}
	snap->metadata.looks_damaged = true;
	all_forget(snap);
}

static enum snap_cause found_end(struct snap *snap)
{
	uint32_t used_bytes = end_bytes(snap);

	if (snap->committed < snap->group.exceptions)
		return SNAP_CAUSE_TRUNCATED;
	/* A torn write may have left entries here. */
	memset(snap->metadata.area + used_bytes, 0, snap_chunk_bytes(snap) - used_bytes);
	snap->metadata.found_end = true;
	/* The header, too, may be on only one leg. */
	if (!snap->committed && snap->metadata.header == SNAP_HEADER_LABELED)
		snap->metadata.header = SNAP_HEADER_UNLABELED;
	snap->metadata.full_area_is_doubtful = !used_bytes &&
					       snap->committed > snap->group.exceptions;
	return SNAP_CAUSE_NONE;
}

static enum snap_cause load_area(struct snap *snap)
{
	uint32_t chunk_sect = snap->config.chunk_sect;
	struct buf_rd rd;

	rd_init(&rd, snap->metadata.area, snap_chunk_bytes(snap));
	while (rd_left(&rd)) {
		uint64_t chunk = rd_u64(&rd), store_chunk = rd_u64(&rd);

		if (!store_chunk)
			return found_end(snap);
		if (chunk >= snap->origin_chunks || store_chunk >= snap->store_chunks ||
		    snap_is_area_chunk(chunk_sect, store_chunk))
			return SNAP_CAUSE_BAD_EXCEPTION;
		if (!exception_insert(&snap->table, chunk, store_chunk))
			return SNAP_CAUSE_DUPLICATE;
		set_loaded(snap, snap->committed + 1);
		/* Kernels before 3.13 commit out of order. */
		if (store_chunk >= snap->used_chunks)
			snap->used_chunks = snap_next_data_chunk(snap, store_chunk);
	}
	if (snap_area_chunk(chunk_sect, snap->committed) >= snap->store_chunks)
		return SNAP_CAUSE_TRUNCATED;
	memcpy(snap->metadata.scratch, snap->metadata.area, snap_chunk_bytes(snap));
	return SNAP_CAUSE_NONE;
}

static enum snap_cause load_header(struct snap *snap)
{
	struct snap_metadata *metadata = &snap->metadata;
	enum snap_cause cause;

	metadata->has_header = true;
	/* A standby's read can race with the server's write. It only shows that the path works. */
	if (snap->role != SNAP_SERVER)
		return SNAP_CAUSE_NONE;
	metadata->header = snap_header_decode(metadata->scratch, &snap->config.label,
					      snap->config.chunk_sect, &cause);
	if (metadata->header != SNAP_HEADER_BLANK)
		return cause;
	return snap->committed ? SNAP_CAUSE_TRUNCATED : found_end(snap);
}

static void io_succeeded(struct snap *snap, enum snap_metadata_op op)
{
	struct snap_metadata *metadata = &snap->metadata;
	enum snap_cause cause = SNAP_CAUSE_NONE;

	switch (op) {
	case SNAP_OP_READ_HEADER:
		cause = load_header(snap);
		break;
	case SNAP_OP_READ_AREA:
		cause = load_area(snap);
		break;
	case SNAP_OP_REWRITE_FULL_AREA:
		metadata->full_area_is_doubtful = false;
		break;
	case SNAP_OP_REWRITE_AREA:
		metadata->end_is_durable = true;
		break;
	case SNAP_OP_WRITE_HEADER:
		metadata->flag_is_cleared = load_header(snap) != SNAP_CAUSE_NONE;
		if (metadata->flag_is_cleared)
			snap_set_health(snap, SNAP_INVALID, snap->cause);
		break;
	case SNAP_OP_ZERO_AREA:
		metadata->next_area_is_zero = true;
		break;
	default:
		commit_done(snap);
	}
	if (cause != SNAP_CAUSE_NONE)
		found_damage(snap, cause);
}

static void io_failed(struct snap *snap, enum snap_io_result result)
{
	snap->metadata.is_cut_off = result == SNAP_IO_CUT_OFF;
	/* The device may come back with other contents. */
	snap->metadata.has_header = false;
	if (snap->role == SNAP_SERVER && snap->health == SNAP_VALID)
		snap_outage_begin(snap, result);
	else
		snap->metadata.retry_ticks = SNAP_RETRY_TICKS;
}

void snap_metadata_done(struct snap *snap, enum snap_io_result result)
{
	struct snap_metadata *metadata = &snap->metadata;
	enum snap_metadata_op op = metadata->op;
	bool was_unreadable = snap_store_unreadable(snap), is_ok = result == SNAP_IO_OK;
	bool had_failed = snap_store_failed(snap);

	CM_ASSERT(op != SNAP_OP_NONE);
	metadata->op = SNAP_OP_NONE;
	if (metadata->op_is_outdated)
		return;
	/* Reads may work while writes do not, so a server stays doubtful until a write has. */
	if (snap->role != SNAP_SERVER || op == SNAP_OP_WRITE_HEADER ||
	    (op == SNAP_OP_REWRITE_AREA && snap->health == SNAP_VALID)) {
		metadata->has_error = false;
		metadata->is_hung = false;
	}
	metadata->has_error |= !is_ok;
	if (is_ok)
		io_succeeded(snap, op);
	else
		io_failed(snap, result);
	snap->group.announce_due |= was_unreadable != snap_store_unreadable(snap) ||
				    had_failed != snap_store_failed(snap);
}

void snap_store_hung(struct snap *snap)
{
	snap->group.announce_due |= !snap_store_unreadable(snap);
	snap->metadata.is_hung = true;
	if (snap->role != SNAP_SERVER)
		snap->metadata.has_header = false;
}

void snap_metadata_take_over(struct snap *snap)
{
	struct snap_metadata *metadata = &snap->metadata;

	metadata->op_is_outdated = true;
	metadata->has_header = false;	/* the predecessor may have invalidated the store */
	metadata->looks_damaged = false;
	metadata->has_error = false;
	metadata->retry_ticks = 0;
}

/* A failed commit may be partly on disk, and an array may have lost the copies in its cache. */
void snap_metadata_rewind(struct snap *snap)
{
	struct snap_metadata *metadata = &snap->metadata;
	struct buf_rd rd;

	if (metadata->end_is_durable && snap->committed > snap->group.exceptions) {
		snap->group.exceptions = snap->committed;
		snap->group.used_chunks = snap->used_chunks;
		snap->group.announce_due = true;
	}
	if (!metadata->end_is_durable && snap->committed > snap->group.exceptions)
		all_forget(snap);	/* a predecessor's last commit may not be durable */
	for (uint64_t i = snap->committed; i < snap->allocated; i++)
		exception_remove(&snap->table, snap->backlog[i % SNAP_BACKLOG_MAX].chunk);
	for (rd_init(&rd, metadata->area, end_bytes(snap)); rd_left(&rd); (void)rd_u64(&rd))
		exception_remove(&snap->table, rd_u64(&rd));
	set_loaded(snap, snap->committed - snap->committed % area_entries(snap));
	metadata->has_header = metadata->found_end = false;
	metadata->end_is_durable = metadata->next_area_is_zero = false;
}
