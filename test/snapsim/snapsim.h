/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snapsim.h - a seeded simulator for lib/snapshot. The real state machine runs on each node. The
 * kernel targets, the group, the DLM, LVM and a store with a volatile cache are models, and every
 * step of each is scheduled at random. A chunk's data is one 64-bit value.
 */
#ifndef CM_TEST_SNAPSIM_H
#define CM_TEST_SNAPSIM_H

#include "lib/snapshot/snap.h"

#define NODES_MAX	4u
#define CHUNKS_MAX	1200u
#define OPS_MAX		6u
#define OP_CHUNKS_MAX	40u
#define QUEUE_MAX	1024u

#define CHECK(condition, rule) ((condition) ? (void)0 : violation(rule))
#define for_each_node(n) for (struct node *(n) = world.node; (n) < world.node_end; (n)++)

struct group_event {
	uint32_t from;		/* 0: a membership */
	uint8_t message[SNAP_ANNOUNCE_BYTES];
	uint64_t view_nr;
	uint32_t member_count, member[NODES_MAX];
	bool usable;
};

struct queue {
	uint32_t head, tail;
	struct group_event event[QUEUE_MAX];
};

enum io_step { IO_IDLE, IO_ISSUED, IO_BEGUN, IO_PARTLY_WRITTEN, IO_WRITTEN, IO_ENDED, IO_STEPS };

struct io {
	enum io_step step;
	uint64_t earliest_end;	/* in steps of the world */
	struct snap_effect effect;
	enum snap_io_result result;
	uint64_t data[SNAP_COPY_SECT_MAX / CSNAP_CHUNK_SECT_MIN];
};

enum mark_step { MARK_IDLE, MARK_ASKED, MARK_LOCKED, MARK_ENDED };

struct daemon {
	struct snap *core;
	bool is_killed;		/* its I/O goes on, and holds the lock */
	bool is_stopped;
	bool is_member, wants_lock, grant_is_due;
	uint32_t peer;
	struct io io[SNAP_COPIES_MAX + 1];
	enum mark_step mark_read, mark_write;
	bool saw_mark;
};

struct stream {
	size_t len_bytes;
	uint8_t buf[OPS_MAX * CSNAP_RECORD_BYTES * 2];
};

enum op_step { OP_IDLE, OP_READ_ORIGIN, OP_ASK, OP_WAIT, OP_FINISH };

struct op {
	enum op_step step;
	enum csnap_record_type type;
	uint32_t chunk, count, answered;
	bool has_failed;	/* while the store was away; its request stays with the server */
	uint64_t origin_data[OP_CHUNKS_MAX], place[OP_CHUNKS_MAX];
};

struct kernel {
	struct node *server;	/* NULL: not connected, though answers may still arrive */
	uint32_t client;
	struct stream requests, answers;
	bool is_invalid;
	struct op op[OPS_MAX];
};

enum path {
	PATH_OK, PATH_FAILS, PATH_FLAKY, PATH_READ_ONLY, PATH_HANGS, PATH_NO_ORIGIN, PATH_CUT_OFF,
	PATH_YIELDS,	/* it reaches the store, but is cut off from the origin */
	PATH_KINDS
};

struct node {
	uint32_t id;
	bool is_up;
	bool awaits_fencing;	/* crashed, or on the side of a partition that will lose */
	enum path path;
	uint64_t store_chunks;
	struct daemon daemon;
	struct kernel kernel;
};

/* What happens when writes wait for a full store. */
enum extension { EXTENSION_COMES, EXTENSION_REFUSED, EXTENSION_LATE, EXTENSION_KINDS };

struct world {
	enum extension extension;
	bool has_waited;		/* for an extension */
	uint64_t seed, random, step, view_nr, last_value;
	struct node node[NODES_MAX], *node_end, *lock_holder;
	bool both_sides_quorate;	/* as with corosync's two_node */
	bool is_marked;			/* in the LVM metadata */
	bool may_invalidate;
	bool is_patient;		/* every outage ends before a write has waited too long */
	bool has_slow_reads;
	uint32_t op_chunks_max;
	uint32_t chunk_sect, origin_chunks, store_chunks;
	uint64_t origin[CHUNKS_MAX];
	uint64_t snapshot[CHUNKS_MAX];	/* what it must contain */
};

extern struct world world;

/* main.c */
[[noreturn]] void violation(const char *rule);
uint32_t random_below(uint32_t limit);

/* disk.c */
void disk_reset(void);
void disk_read(uint64_t offset_bytes, void *buf, size_t len_bytes);
void disk_write(uint64_t offset_bytes, const void *buf, size_t len_bytes, bool is_durable);
void disk_flush(void);
void disk_misses_leg(uint64_t offset_bytes, size_t len_bytes);
void disk_power_cut(void);
bool disk_is_invalid(void);
/* What dm-snapshot would read after a power cut must be the snapshot. */
void disk_check(void);

/* cluster.c */
void cluster_new_view(void);
void cluster_join(struct node *node);
void cluster_leave(struct node *node);
void cluster_send(const struct node *node, const uint8_t *message);
void cluster_unlock(struct node *node);
void cluster_step(struct node *node);

/* daemon.c */
bool daemon_runs(const struct node *node);
struct snap_status daemon_status(const struct node *node);
void daemon_start(struct node *node);
void daemon_kill(struct node *node);
void daemon_forget(struct node *node);
void daemon_step(struct node *node);

/* kernel.c */
void kernel_disconnect(struct node *node);
void kernel_submit(struct node *node);
void kernel_step(struct node *node);
bool kernel_is_idle(const struct node *node);

#endif
