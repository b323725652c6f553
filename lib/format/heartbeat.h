/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * heartbeat.h - heartbeat regions, and the datagrams of cmirror-dlmd. Version 1. Pure.
 *
 * A region consists of logical sectors: the header, then an o2hb slot per node number, then a
 * record per node number. Headers, records and datagrams start with a u32 CRC-32C of the rest, an
 * 8-byte magic and a u32 version. The fields of their structs follow in order, little endian, with
 * one byte for a bool or an enum. Headers and records are padded with zeros to HB_BLOCK_BYTES.
 *
 * Decoders return 0, -ENODATA (another magic), -EBADMSG (damaged) or -EPROTONOSUPPORT (version).
 */
#ifndef CM_FORMAT_HEARTBEAT_H
#define CM_FORMAT_HEARTBEAT_H

#include <stddef.h>
#include <stdint.h>

#include "base/assert.h"

#define HB_NODES		32u	/* a set of nodes is a u32 with bit N for node number N */
#define HB_CLUSTER_REGIONS_MAX	5u
#define HB_REGIONS_MAX		16u	/* of both kinds, on one node */
#define HB_NAME_MAX		64u
#define HB_BLOCK_BYTES		512u
#define HB_SECTOR_MAX		4096u
#define HB_FIRST_SLOT		1u
#define HB_FIRST_RECORD		(HB_FIRST_SLOT + HB_NODES)
#define HB_SECTORS		(HB_FIRST_RECORD + HB_NODES)
#define HB_PAYLOAD_MAX		6144u
#define HB_DATAGRAM_MAX		(HB_PAYLOAD_MAX + 128)
#define HB_BEAT_MS		2000u	/* o2hb's fixed period */
#define HB_THRESHOLD_MIN	7u	/* as in ocfs2-tools */
#define HB_THRESHOLD_MAX	1800u

struct hb_header {
	uint64_t id;			/* random, not 0; shared by a cluster's cluster regions */
	uint32_t sector_bytes;
	uint32_t index, count;		/* among the regions with this ID */
	char lockspace[HB_NAME_MAX + 1];	/* "" in a cluster region */
};

/* The kernel's struct o2hb_disk_heartbeat_block. */
struct hb_slot {
	uint64_t sequence;
	uint64_t generation;		/* 0: stopped cleanly, or never started */
};

enum hb_state { HB_UNUSED, HB_JOINING, HB_MEMBER, HB_FENCING, HB_LEFT };

struct hb_record {
	enum hb_state state;
	bool has_watchdog;
	uint32_t epoch;
	uint32_t dead_ms;
	uint64_t instance;		/* random for each start of the daemon */
	uint64_t boot_id;
	uint64_t stamp_ms;		/* by the writer's clock */
	uint32_t unreachable;		/* members that do not answer, or left corosync */
	uint32_t corosync_id;		/* 0 until corosync has run */
	bool has_quorum;		/* in corosync, and runs a service that needs it */
	uint32_t left_cleanly;		/* nodes whose ended_epoch ended with HB_LEFT */
	uint32_t ended_epoch[HB_NODES];
};

struct hb_datagram {
	uint64_t cluster_id;
	uint64_t instance, stamp_ms;
	uint64_t echo_instance, echo_stamp_ms;	/* from the receiver's last datagram */
	uint64_t version;		/* of the payload */
	uint64_t acked_version;		/* of the payload of echo_instance */
	uint32_t payload_bytes;
	const uint8_t *payload;		/* borrowed */
};

/* One read of a region. A part that is damaged or unused is all zero. */
struct hb_sample {
	uint64_t start_ms, end_ms;
	uint32_t damaged_slots, damaged_records;
	struct hb_slot slot[HB_NODES];
	struct hb_record record[HB_NODES];
	uint32_t digest[HB_NODES];	/* of the record's bytes, even if they are damaged */
};

static inline uint32_t hb_bit(uint32_t node)
{
	return 1u << node;
}

/* Can this be the name of a lockspace region? */
bool hb_name_is_valid(const char *name);

void hb_header_encode(const struct hb_header *header, uint8_t block[HB_BLOCK_BYTES]);
int hb_header_decode(const uint8_t block[HB_BLOCK_BYTES], struct hb_header *out) CM_MUST_CHECK;
void hb_record_encode(const struct hb_record *record, uint8_t block[HB_BLOCK_BYTES]);
int hb_record_decode(const uint8_t block[HB_BLOCK_BYTES], struct hb_record *out) CM_MUST_CHECK;
void hb_slot_encode(const struct hb_slot *slot, uint32_t node, uint32_t dead_ms, uint8_t *sector,
		    size_t sector_bytes);
int hb_slot_decode(const uint8_t *sector, size_t sector_bytes, struct hb_slot *out) CM_MUST_CHECK;
/* @region: HB_SECTORS sectors. Leaves the times 0. Fails only for a record of another version. */
int hb_sample_decode(const uint8_t *region, size_t sector_bytes,
		     struct hb_sample *sample) CM_MUST_CHECK;
/* Returns the length. */
size_t hb_datagram_encode(const struct hb_datagram *datagram, uint8_t buf[HB_DATAGRAM_MAX]);
int hb_datagram_decode(const uint8_t *buf, size_t len_bytes, struct hb_datagram *out) CM_MUST_CHECK;

#endif
