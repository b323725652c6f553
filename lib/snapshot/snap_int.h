/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snap_int.h - the inside of struct snap. Events only change state; each *_next() function derives
 * one effect from that state, and returns false if there is none.
 */
#ifndef CM_SNAPSHOT_SNAP_INT_H
#define CM_SNAPSHOT_SNAP_INT_H

#include "lib/snapshot/exception_table.h"
#include "lib/snapshot/snap.h"

/* Allocated but not committed. It bounds the wait of a small write behind large ones. */
#define SNAP_BACKLOG_SECT	(2 * SNAP_COPIES_MAX * SNAP_COPY_SECT_MAX)
#define SNAP_BACKLOG_MAX	(SNAP_BACKLOG_SECT / CSNAP_CHUNK_SECT_MIN)
#define SNAP_METADATA_IO	SNAP_COPIES_MAX		/* the @io of a READ or WRITE */
#define SNAP_RETRY_TICKS	(5000u / SNAP_TICK_MS)
#define SNAP_FIRST_DATA_CHUNK	2u

struct snap_member {
	uint32_t nodeid;
	struct snap_announce last;	/* zeroed until it has announced itself */
};

struct snap_group {
	uint64_t view_nr;
	bool usable;
	uint32_t member_count;
	struct snap_member member[SNAP_NODES_MAX];
	uint32_t server;
	bool server_changed;
	bool announce_due;
	uint64_t exceptions, used_chunks;	/* the highest announced */
	uint8_t message[SNAP_ANNOUNCE_BYTES];
};

struct snap_mark {
	bool is_reading, is_writing;
	uint64_t view_nr;	/* in which the last write began */
};

enum snap_metadata_op {
	SNAP_OP_NONE,
	SNAP_OP_READ_HEADER,
	SNAP_OP_READ_AREA,
	SNAP_OP_REWRITE_FULL_AREA,
	SNAP_OP_REWRITE_AREA,
	SNAP_OP_WRITE_HEADER,
	SNAP_OP_ZERO_AREA,
	SNAP_OP_COMMIT,
};

struct snap_metadata {
	enum snap_metadata_op op;	/* in flight */
	bool op_is_outdated;		/* a read that began before the lock was granted */
	bool has_header;
	enum snap_header header;
	bool found_end;			/* of the list of exceptions */
	bool full_area_is_doubtful;	/* the one in @scratch may be on only one leg */
	bool end_is_durable;
	bool next_area_is_zero;
	bool flag_is_cleared;		/* the header durably says invalid */
	bool looks_damaged;		/* to this standby; only a server draws conclusions */
	bool has_error, is_cut_off, is_hung;	/* @is_cut_off explains the error */
	uint32_t retry_ticks;
	uint64_t commit_end;		/* of the COMMIT in flight, as an exception index */
	uint8_t *area, *scratch;	/* one chunk each */
};

struct snap_outage {
	enum snap_io_result result;	/* of this server's last failed I/O; OK: it has none */
	bool is_draining;		/* no I/O begins until the rest has ended */
	bool has_resigned, fails_reads;
	uint32_t ticks;			/* since it began on this server */
	uint32_t waited_ticks, wait_ticks;	/* of writes, and their limit */
	uint64_t exceptions;		/* when that wait began */
};

struct snap_shortage {
	bool is_full;		/* in the last round of allocations, a write found no room */
	uint32_t waited_ticks, wait_ticks;	/* of such writes, and their limit */
	uint64_t store_chunks;	/* when that wait began */
};

struct snap_copy {
	bool is_busy;
	uint64_t first;		/* exception index */
	struct snap_extent extent[SNAP_COPY_EXTENTS_MAX];
};

struct snap_exception {
	uint64_t chunk, store_chunk;
};

struct snap_request {
	uint64_t tag, chunk;
	uint32_t last_store_chunk;	/* the highest that the range has */
	uint16_t type, count;
	uint16_t allocated, answered;	/* chunks */
};

struct snap_client {
	uint32_t nodeid;	/* 0: unused */
	uint32_t request_count;
	struct snap_request request[CSNAP_WINDOW];	/* oldest first */
	uint32_t partial_bytes;
	uint8_t partial[CSNAP_RECORD_BYTES];
	uint64_t told_used_chunks;
	bool told_invalid;
};

struct snap {
	struct snap_config config;
	uint64_t origin_chunks, store_chunks;
	enum snap_role role;
	enum snap_health health;
	enum snap_cause cause;
	bool is_stopping, is_stopped;
	struct snap_group group;
	struct snap_mark mark;
	struct snap_metadata metadata;
	struct snap_outage outage;
	struct snap_shortage shortage;

	/* Exceptions are indexed in the order of allocation: committed <= issued <= allocated. */
	struct exception_table table;
	uint64_t committed, issued, allocated;
	uint64_t used_chunks;	/* exactly the committed exceptions lie below this store chunk */
	struct snap_exception backlog[SNAP_BACKLOG_MAX];	/* ring, by index */
	struct snap_copy copy[SNAP_COPIES_MAX];

	struct snap_client client[SNAP_CLIENTS_MAX];
	uint32_t client_end;	/* none is in use from here on */
	uint32_t client_turn;
	uint64_t requests, copies, commits;
};

static inline uint32_t snap_chunk_bytes(const struct snap *snap)
{
	return snap->config.chunk_sect * 512u;
}

static inline uint64_t snap_next_data_chunk(const struct snap *snap, uint64_t store_chunk)
{
	return store_chunk + 1 + snap_is_area_chunk(snap->config.chunk_sect, store_chunk + 1);
}

static inline bool snap_store_unreadable(const struct snap *snap)
{
	return snap->metadata.has_error || snap->metadata.is_hung || snap->metadata.looks_damaged ||
	       (snap->outage.result && snap->health == SNAP_VALID);
}

static inline bool snap_store_failed(const struct snap *snap)
{
	return snap->metadata.has_error && !snap->metadata.is_cut_off;
}

/* A failed store answers nothing: a predecessor may already have released the origin's writes. */
static inline bool snap_is_serving(const struct snap *snap)
{
	return snap->role == SNAP_SERVER && snap->health == SNAP_VALID &&
	       !snap->outage.is_draining &&
	       snap->metadata.end_is_durable && snap->metadata.header == SNAP_HEADER_LABELED;
}

static inline bool snap_is_full(const struct snap *snap)
{
	return snap->shortage.is_full && snap_is_serving(snap) && !snap->is_stopping;
}

/* A killed server keeps the lock while its writes hang, so a candidate may wait for ever. */
static inline bool snap_is_successor(const struct snap *snap)
{
	return snap->role == SNAP_CANDIDATE && !snap->group.server && snap->group.usable;
}

/* Whom the kernel asks. Any member can tell it that the snapshot is invalid. */
static inline uint32_t snap_kernel_peer(const struct snap *snap)
{
	if (!snap->group.server && snap->health == SNAP_INVALID)
		return snap->config.nodeid;
	return snap->group.server;
}

/* group.c */
const struct snap_member *snap_member_find(const struct snap *snap, uint32_t nodeid);
uint64_t snap_common_store_chunks(const struct snap *snap);
void snap_set_role(struct snap *snap, enum snap_role role);
/* Never goes back, and keeps the first cause. */
void snap_set_health(struct snap *snap, enum snap_health health, enum snap_cause cause);
bool snap_has_able_standby(const struct snap *snap);
bool snap_election_next(struct snap *snap, struct snap_effect *effect);
bool snap_mark_next(struct snap *snap, struct snap_effect *effect);
bool snap_announce_next(struct snap *snap, struct snap_effect *effect);

/* copyout.c */
/*
 * Returns the chunk's place in the store, allocating one if needed; 0 if that has to wait. Sets
 * @is_full if it waits for a larger store.
 */
uint64_t snap_allocate(struct snap *snap, uint64_t chunk, bool *is_full);
/* The exceptions below this index have their data in the store. */
uint64_t snap_copied(const struct snap *snap);
bool snap_copy_next(struct snap *snap, struct snap_effect *effect);
void snap_copy_done(struct snap *snap, uint32_t io, enum snap_io_result result);

/* metadata.c */
void snap_metadata_take_over(struct snap *snap);
bool snap_metadata_next(struct snap *snap, struct snap_effect *effect);
void snap_metadata_done(struct snap *snap, enum snap_io_result result);
/* Without I/O in flight: forgets all but the complete areas, as a standby knows them. */
void snap_metadata_rewind(struct snap *snap);

/* outage.c */
void snap_outage_begin(struct snap *snap, enum snap_io_result result);
void snap_outage_tick(struct snap *snap);
bool snap_outage_next(struct snap *snap, struct snap_effect *effect);

/* shortage.c */
bool snap_has_room(const struct snap *snap, uint64_t store_chunk);
void snap_shortage_update(struct snap *snap, bool is_full);
void snap_shortage_tick(struct snap *snap);

/* clients.c */
/* Returns whether a request waits for a larger store. */
bool snap_clients_allocate(struct snap *snap);
void snap_clients_rewind(struct snap *snap);

static inline bool snap_has_io(const struct snap *snap)
{
	return snap->metadata.op != SNAP_OP_NONE || snap_copied(snap) != snap->issued;
}

#endif
