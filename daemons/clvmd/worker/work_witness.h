/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_witness.h - asks all nodes what they last knew of a mirror's legs (Witnesses in
 * doc/internals/degraded.md). The reply to the request "witness LOG_UUID" (host_request.h) is a
 * list of hex numbers: whether the node runs the log, the generation, the masks of the current and
 * live legs, LEGS_MAX leg ids, and as many values of min_gen. What the node keeps for others
 * follows: the generation, and pairs of id and stale_gen (witness_summary.h). Without a record the
 * reply is empty.
 */
#ifndef CM_CLVMD_WORK_WITNESS_H
#define CM_CLVMD_WORK_WITNESS_H

#include "daemons/clvmd/worker/work.h"
#include "lib/format/wire.h"

extern const struct work_ops work_witness_ops;

struct testimony {
	struct leg_witnesses witnesses;
	struct cm_errmsg gap;	/* why it is not complete */
	uint32_t absent[WIRE_NODES_MAX];	/* the silent nodes, if all others could tell */
	bool is_heard;		/* the request has reached the running nodes */
	uint32_t in_use;	/* the legs that a running node writes to */
};

/* For workers; needs this node's clvmd and quorum. Any failure leaves @testimony incomplete. */
void witnesses_gather(const struct mir_live *live, struct testimony *testimony);

#endif
