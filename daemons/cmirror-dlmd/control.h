/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * control.h - decides when each DLM lockspace stops and starts, and with which members.
 * doc/internals/heartbeat.md has the protocol. Pure: the caller carries out each effect before its
 * callback returns, and publishes the table after each step. Nodes are O2CB node numbers.
 */
#ifndef CM_DLMD_CONTROL_H
#define CM_DLMD_CONTROL_H

#include "lib/cluster/o2cb_exchange.h"

#define CONTROL_LOCKSPACES	128u

/*
 * A published table is a sequence of these: the integers in order, little endian. A node with
 * can_recover appends CONTROL_LOCKSPACES bits, lowest first: is_withdrawn of each entry. They are
 * shorter than an entry.
 */
struct control_entry {
	uint64_t key;		/* cm_hash64() of the name; its low half is the kernel's ID */
	uint64_t region_id;	/* of the lockspace region, or 0 */
	uint64_t join_version;	/* the first version of the table with this entry */
	uint64_t round;		/* the lockspace was stopped for this round, ... */
	uint64_t members_hash;	/* ... with these members */
	uint32_t members;
	bool is_withdrawn;
};

/* What this node knows about the others at one moment. */
struct control_input {
	uint64_t acked_version;
	uint32_t suspects;		/* members that may have failed */
	struct control_peer {
		uint32_t epoch;		/* 0: not a cluster member */
		uint32_t count;
		bool can_recover;
		struct control_entry entry[CONTROL_LOCKSPACES];
	} node[HB_NODES];
};

enum lockspace_state {
	LOCKSPACE_UNUSED,
	LOCKSPACE_JOINING,
	LOCKSPACE_RUNNING,
	LOCKSPACE_STOPPED,
	LOCKSPACE_LEAVING,
};

struct lockspace {
	enum lockspace_state state;
	char name[HB_NAME_MAX + 1];
	struct control_entry entry;
	uint64_t identity[HB_NODES];	/* of each member: its epoch and join version, or 0 */
	uint64_t started[HB_NODES];	/* the same, as the kernel has it */
	uint32_t waiting_for;		/* suspects, or members in another round */
	uint32_t withdrawn;		/* of the kernel's members; published as members */
	uint32_t former;		/* removed by a start that the kernel may yet discard */
	uint32_t former_withdrawn;	/* of those; published as members */
	uint64_t recoveries;
};

enum control_action {
	CONTROL_CONNECT,	/* node */
	CONTROL_DISCONNECT,	/* node */
	CONTROL_STOP,
	CONTROL_START,		/* removed, then added; a node that has rejoined is in both */
	CONTROL_JOINED,
	CONTROL_REFUSED,	/* node, which has the lockspace on another region */
	CONTROL_RELEASED,
	CONTROL_FENCE,		/* reset: node cannot recover this one after its withdrawal */
};

struct control_effect {
	enum control_action action;
	const struct lockspace *lockspace;
	uint32_t node, removed, added;
};

/* The caller zeroes it and sets the first four fields. */
struct control {
	uint32_t self;
	void (*apply)(void *ctx, const struct control_effect *effect);
	void *ctx;
	bool can_recover;	/* the kernel can treat a member that withdraws as failed */
	uint64_t version;
	uint32_t connected_epoch[HB_NODES];
	struct lockspace lockspace[CONTROL_LOCKSPACES];
};

/* The kernel asks to join. Returns 0, -EINVAL (name), -EEXIST (its ID is in use) or -ENOSPC. */
int control_join(struct control *c, const char *name, uint64_t region_id) CM_MUST_CHECK;
/* The kernel asks to leave. @is_withdrawal: the others must recover. Returns 0 or -ENOENT. */
int control_leave(struct control *c, const char *name, bool is_withdrawal) CM_MUST_CHECK;
/* The kernel has applied the last start of this running lockspace. A step is then due. */
void control_confirm_start(struct control *c, struct lockspace *ls);
struct lockspace *control_find(struct control *c, const char *name);
uint32_t control_count(const struct control *c);
/* The nodes that list this lockspace. */
uint32_t control_users(struct control *c, const struct control_input *in, const char *name);

/* Only in the phase O2CB_MEMBER. */
void control_input_read(struct control_input *in, const struct o2cb_exchange *x,
			const struct o2cb_member *m);
/* Call it after a join or leave, and whenever the input may have changed. */
void control_step(struct control *c, const struct control_input *in);
/* Returns whether @table changed. Another step is then due. */
bool control_publish(const struct control *c, struct o2cb_value *table);

#endif
