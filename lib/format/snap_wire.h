/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snap_wire.h - encoding of csnapd's messages: the group's announcement, the hello that opens a
 * connection, and the records of kmod/uapi/csnap_wire.h. Decoders return 0 or CM_E_WIRE_*. Pure.
 */
#ifndef CM_FORMAT_SNAP_WIRE_H
#define CM_FORMAT_SNAP_WIRE_H

#include "lib/format/snap_store.h"

#define SNAP_WIRE_VERSION	1u
#define SNAP_SECRET_BYTES	16u
#define SNAP_HELLO_BYTES	32u
#define SNAP_ANNOUNCE_BYTES	88u

/* One per direction, so that whoever receives a hello cannot answer with it. */
struct snap_secrets {
	uint8_t agent[SNAP_SECRET_BYTES];
	uint8_t server[SNAP_SECRET_BYTES];
};

enum snap_role {
	SNAP_JOINING,	/* may have missed an invalidation, and so cannot serve */
	SNAP_STANDBY,
	SNAP_CANDIDATE,	/* waits for the lock */
	SNAP_SERVER,
	SNAP_LEAVING,
};

/* Only ever advances. */
enum snap_health {
	SNAP_VALID,
	SNAP_FAILED,	/* origin writes wait until that is durable */
	SNAP_INVALID,
};

/* A member's whole state. It is the only group message. */
struct snap_announce {
	enum snap_role role;
	enum snap_health health;
	enum snap_cause cause;
	bool store_unreadable;
	bool store_failed;	/* although this node is not cut off */
	bool fails_reads;	/* while the store is away */
	bool is_full;		/* writes wait at this server for an extension */
	bool mark_written;	/* begun and finished within this membership */
	uint64_t view_nr;
	uint64_t store_chunks;
	uint64_t exceptions;	/* at least so many are durable */
	uint64_t used_chunks;
	struct snap_secrets secrets;
};

struct snap_hello {
	uint32_t nodeid;
	uint8_t secret[SNAP_SECRET_BYTES];
};

struct snap_record {
	enum csnap_record_type type;
	uint32_t count;
	uint64_t tag;
	uint64_t chunk;
	uint64_t store_chunk;
};

void snap_announce_encode(uint8_t buf[SNAP_ANNOUNCE_BYTES], const struct snap_announce *announce);
/* Bytes beyond the known fields are ignored, so that a later release can append some. */
int snap_announce_decode(const uint8_t *buf, size_t len_bytes,
			 struct snap_announce *announce) CM_MUST_CHECK;

void snap_hello_encode(uint8_t buf[SNAP_HELLO_BYTES], const struct snap_hello *hello);
int snap_hello_decode(const uint8_t buf[SNAP_HELLO_BYTES], struct snap_hello *hello) CM_MUST_CHECK;

void snap_record_encode(uint8_t buf[CSNAP_RECORD_BYTES], const struct snap_record *record);
int snap_record_decode(const uint8_t buf[CSNAP_RECORD_BYTES],
		       struct snap_record *record) CM_MUST_CHECK;

#endif
