/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * o2cb_member.h - cluster membership from the heartbeat regions: joining, the lease, and the proof
 * that a node is fenced. doc/internals/heartbeat.md has the protocol.
 *
 * Pure. The caller reports reads and the time, and acts on the phase. Times are above 0 and never
 * decrease from one call to the next. Nodes are O2CB node numbers.
 */
#ifndef CM_CLUSTER_O2CB_MEMBER_H
#define CM_CLUSTER_O2CB_MEMBER_H

#include "lib/cluster/quorum_probe.h"
#include "lib/format/heartbeat.h"

#define O2CB_TICK_MS	500u	/* between reads of a region, and between datagrams */

struct o2cb_times {
	uint32_t watchdog_ms, reset_ms, lease_ms, network_ms, settle_ms;
};

enum o2cb_phase {
	O2CB_OBSERVING,		/* until the previous epoch of this node number has ended */
	O2CB_CLAIMING,		/* until the epoch is on the disks, and all members answer */
	O2CB_STARTING,		/* the caller arms the watchdog, and only then starts o2hb */
	O2CB_ANNOUNCING,	/* the lease runs */
	O2CB_MEMBER,		/* the node may join lockspaces */
	O2CB_LEFT,		/* final, as are the next two */
	O2CB_REFUSED,
	O2CB_FENCING,		/* the caller stops feeding the watchdog, and resets the node */
};

/* Why the phase is O2CB_REFUSED or O2CB_FENCING. */
enum o2cb_cause {
	O2CB_REQUESTED,
	O2CB_DUPLICATE_NUMBER,
	O2CB_UNEQUAL_THRESHOLD,
	O2CB_OTHER_REGIONS,
	O2CB_LEASE_EXPIRED,
	O2CB_DECLARED_FENCED,
	O2CB_PARTITIONED,
};

/* The history of one o2hb slot. */
struct o2cb_pulse {
	struct hb_slot slot;
	uint64_t changed_ms;	/* end of the first read with this content; 0: never read */
	bool has_changed;	/* since the first read */
};

struct o2cb_peer {
	struct hb_record record;	/* the newest that is past HB_JOINING */
	uint32_t highest_epoch;		/* in any of its records */
	uint64_t since_ms;		/* when its epoch was first read */
	uint64_t updated_ms;		/* when the record was first read */
	uint64_t fencing_ms;		/* when it first said HB_FENCING, or 0 */
	uint64_t contact_ms;		/* when we sent the last datagram that it has answered */
};

struct o2cb_cluster_region {
	uint64_t read_ms;		/* start of the last read */
	bool is_surveyed;		/* a read has shown every record that is in use */
	enum hb_state own_state;	/* as read back by such a read */
	uint64_t lease_stamp_ms;
	uint32_t digest[HB_NODES];
	uint64_t changed_ms[HB_NODES];	/* end of the first read with this digest */
	struct o2cb_pulse pulse[HB_NODES];
};

/* The caller sets the first two fields, and calls o2cb_member_tick() after each change. */
struct o2cb_corosync {
	struct quorum_state state;
	uint32_t users;		/* members that run a service which needs corosync */
	uint32_t seen;		/* users that have been in our corosync membership */
	uint32_t departed;	/* those that have left it since, even if they are back */
	bool has_lost_quorum;	/* since a user departed */
};

/* The caller may read all fields. */
struct o2cb_member {
	uint32_t self;
	enum o2cb_phase phase;
	enum o2cb_cause cause;
	uint32_t cause_node;
	struct hb_record own;
	struct o2cb_times times;
	uint64_t outvoted_ms;		/* since when on the losing side of a partition, or 0 */
	uint64_t duplicate_ms;		/* when another machine last wrote our record, or 0 */
	uint32_t suspects;		/* members whose lockspaces must stand still */
	struct o2cb_corosync corosync;
	uint64_t cluster_id;		/* 0 until the first read */
	uint32_t region_count;
	struct o2cb_cluster_region region[HB_CLUSTER_REGIONS_MAX];
	struct o2cb_peer peer[HB_NODES];	/* peer[self] is the previous epoch */
};

struct o2cb_times o2cb_times(uint32_t dead_ms);

void o2cb_pulse_update(struct o2cb_pulse *pulse, const struct hb_sample *sample, uint32_t node);
/* Was o2hb seen to write the slot in the @within_ms before @at_ms, and has it not stopped? */
bool o2cb_pulse_is_alive(const struct o2cb_pulse *pulse, uint64_t at_ms, uint32_t within_ms);

/* @own: has_watchdog, dead_ms, instance and boot_id; the rest is zero. */
void o2cb_member_init(struct o2cb_member *m, uint32_t self, const struct hb_record *own);
/* A cluster region was read, after the last write to it had ended. All have one ID and count. */
void o2cb_member_read(struct o2cb_member *m, const struct hb_header *header,
		      const struct hb_sample *sample);
/* Call it before each feeding of the watchdog. */
void o2cb_member_tick(struct o2cb_member *m, uint64_t now_ms);
/* The record to write to a region that was just read. False: write nothing. */
bool o2cb_member_record(const struct o2cb_member *m, uint64_t now_ms, struct hb_record *record);

/* These do nothing in a final phase. A node may leave only when it has no lockspace. */
void o2cb_member_leave(struct o2cb_member *m);
void o2cb_member_fence(struct o2cb_member *m, enum o2cb_cause cause);
/* Does nothing once the node is a member. */
void o2cb_member_refuse(struct o2cb_member *m, enum o2cb_cause cause, uint32_t node);

/* The epoch of a member, which may have failed and await fencing; 0 for any other node. */
uint32_t o2cb_member_epoch(const struct o2cb_member *m, uint32_t node);
/* The other members that have not answered within the network timeout. */
uint32_t o2cb_member_unanswered(const struct o2cb_member *m, uint64_t now_ms);
/* Has the current state of the own record been read back from a majority? */
bool o2cb_member_is_recorded(const struct o2cb_member *m);

#endif
