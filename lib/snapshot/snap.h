/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snap.h - the state machine of one snapshot store on one node: election, server and standby.
 * doc/internals/snapshots.md describes the protocol.
 *
 * Pure: no clock, descriptor or thread. Only snap_create() and snap_resize() allocate. The host
 * reports all events that are ready, calls snap_next_effect() until it returns false, and then
 * collects snap_client_output(). Requests that arrive together thus share one copy and one commit.
 */
#ifndef CM_SNAPSHOT_SNAP_H
#define CM_SNAPSHOT_SNAP_H

#include "lib/format/snap_store.h"
#include "lib/format/snap_wire.h"

#define SNAP_NODES_MAX		128u
#define SNAP_CLIENTS_MAX	SNAP_NODES_MAX
#define SNAP_COPIES_MAX		4u		/* COPY effects in flight */
#define SNAP_COPY_EXTENTS_MAX	64u
#define SNAP_COPY_SECT_MAX	2048u		/* all extents of one COPY together */
#define SNAP_TICK_MS		250u

struct snap;

struct snap_config {
	uint32_t nodeid;
	struct snap_label label;
	uint32_t chunk_sect;
	uint64_t origin_sect;
	uint64_t store_sect;
	bool has_fencing;		/* no node takes over while this one can still write */
	struct snap_secrets secrets;	/* random, and new for every snap_create() */
};

struct snap_extent {
	uint64_t origin_sect;
	uint64_t store_sect;
	uint32_t len_sect;
};

enum snap_effect_type {
	/* Multicast @buf to the store's group. It must not be dropped. */
	SNAP_FX_MULTICAST,
	/*
	 * Request the store's exclusive lock, then call snap_locked(). The lock must end with the
	 * process, but not before its last store write has, and with the node only once fenced.
	 */
	SNAP_FX_LOCK,
	/* Release the lock, or withdraw the request. */
	SNAP_FX_UNLOCK,
	/*
	 * Store I/O of @len_bytes at @offset_bytes, which ends in snap_io_done(@io). Both are
	 * multiples of 4096, as is the address of @buf, which stays valid until then. Only one READ
	 * or WRITE is in flight. A WRITE flushes the store first, and is durable when it ends.
	 */
	SNAP_FX_READ,
	SNAP_FX_WRITE,
	/* Copy @extents from the origin to the store, without a flush; then snap_io_done(@io). */
	SNAP_FX_COPY,
	/* Read the LVM metadata afresh, then call snap_mark_read(). Retry until that succeeds. */
	SNAP_FX_READ_MARK,
	/*
	 * Mark the snapshot invalid in the LVM metadata, then call snap_mark_written(). Take and
	 * release the VG lock even if the mark is there. Retry until that succeeds.
	 */
	SNAP_FX_WRITE_MARK,
	/* Connect the kernel to @nodeid (0: nobody) from now on, and keep trying. */
	SNAP_FX_SERVER,
	/*
	 * snap_stop() is complete: close all clients, leave the group and call snap_destroy().
	 * Until then SERVER and MULTICAST continue, so the kernel can be connected to a successor.
	 */
	SNAP_FX_STOPPED,
};

struct snap_effect {
	enum snap_effect_type type;
	uint32_t io;
	uint32_t nodeid;
	uint64_t offset_bytes;
	uint8_t *buf;
	uint32_t len_bytes;
	const struct snap_extent *extents;	/* valid until snap_io_done() */
	uint32_t extent_count;
};

enum snap_io_result {
	SNAP_IO_OK, SNAP_IO_STORE_ERROR, SNAP_IO_ORIGIN_ERROR,
	SNAP_IO_CUT_OFF,	/* from the origin, or awaiting the cluster; invalidates nothing */
};

struct snap_status {
	enum snap_role role;
	enum snap_health health;
	enum snap_cause cause;		/* if not SNAP_VALID */
	bool store_unreadable;		/* on this node */
	bool store_is_away;		/* for the server too: snapshot reads should fail */
	bool is_full;			/* writes wait at the server for an extension */
	uint32_t server;		/* node id; 0: none */
	uint32_t member_count;
	uint32_t member[SNAP_NODES_MAX];
	uint64_t exceptions;
	uint64_t used_chunks;		/* including the header and metadata, as in Data% */
	uint64_t store_chunks;		/* the smallest size that a member has */
	uint64_t own_store_chunks;
	uint64_t memory_bytes;
	uint64_t requests, copies, commits;	/* served by this node */
};

/* Returns 0, or -EINVAL (see snap_geometry_check()) or -ENOMEM with @err. */
int snap_create(const struct snap_config *config, struct snap **out,
		struct cm_errmsg *err) CM_MUST_CHECK;
void snap_destroy(struct snap *snap);
/* How long a write waits for a failing store before the snapshot is given up. At first 0. */
void snap_set_wait(struct snap *snap, uint32_t wait_ms);
/* How long a write waits for the extension of a full store, which then overflows. At first 0. */
void snap_set_extend_wait(struct snap *snap, uint32_t wait_ms);
/* That wait begins anew, because the extension has been queued behind another one. */
void snap_restart_extend_wait(struct snap *snap);
/* No extension will come. Ignored unless a write waits here, and the status has @store_chunks. */
void snap_overflow(struct snap *snap, uint64_t store_chunks);
/* Before the first event: the kernel fails reads while @store_is_away. Others count as writes. */
void snap_set_fails_reads(struct snap *snap);
/* This node's store device has grown. Errors as above, and -EINVAL if it is smaller. */
int snap_resize(struct snap *snap, uint64_t store_sect, struct cm_errmsg *err) CM_MUST_CHECK;
/* Hand over: finish the I/O in flight, release the lock, and end in SNAP_FX_STOPPED. */
void snap_stop(struct snap *snap);

/* The group's membership, with the guarantees of struct clu_view. */
void snap_view(struct snap *snap, uint64_t nr, const uint32_t *member, uint32_t member_count,
	       bool usable);
/* A group message, including our own. Returns 0, or CM_E_WIRE_* if it was ignored. */
int snap_message(struct snap *snap, uint32_t from, const uint8_t *buf, size_t len_bytes);
void snap_locked(struct snap *snap);
void snap_io_done(struct snap *snap, uint32_t io, enum snap_io_result result);
/* The store, as opposed to the origin, has not answered within the limit. Its I/O may still end. */
void snap_store_hung(struct snap *snap);
void snap_mark_read(struct snap *snap, bool is_marked);
void snap_mark_written(struct snap *snap);
/* Call snap_tick() every SNAP_TICK_MS while snap_wants_tick(). */
bool snap_wants_tick(const struct snap *snap);
void snap_tick(struct snap *snap);

bool snap_next_effect(struct snap *snap, struct snap_effect *effect) CM_MUST_CHECK;
void snap_status(const struct snap *snap, struct snap_status *status);

/*
 * Connecting, also to the local server. The agent sends its hello, the server answers with its
 * own, and the agent gives the socket to the kernel. Errors: CM_E_WIRE_*; -EACCES (no member has
 * that secret, perhaps not yet); -EAGAIN (not the active server); -ENOSPC (too many clients).
 */
void snap_agent_hello(const struct snap *snap, uint8_t hello[SNAP_HELLO_BYTES]);
int snap_agent_check(const struct snap *snap, const uint8_t reply[SNAP_HELLO_BYTES]) CM_MUST_CHECK;
/* Returns the client's index. A node keeps its index: close any older connection that has it. */
int snap_client_accept(struct snap *snap, const uint8_t hello[SNAP_HELLO_BYTES],
		       uint8_t reply[SNAP_HELLO_BYTES]) CM_MUST_CHECK;
void snap_client_closed(struct snap *snap, uint32_t client);
/* Consumes all of @buf, which may end within a record. On CM_E_WIRE_*, close the client. */
int snap_client_input(struct snap *snap, uint32_t client, const uint8_t *buf,
		      size_t len_bytes) CM_MUST_CHECK;
/* Fills @buf with whole records, which the host must send, and returns their length. */
size_t snap_client_output(struct snap *snap, uint32_t client, uint8_t *buf, size_t room_bytes);

#endif
