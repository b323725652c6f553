/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * scrub.h - the scrub of one mirror (doc/internals/scrub.md). It runs in a job of the monitor,
 * blocks, and holds no lock and no device-mapper device.
 */
#ifndef CM_CLVMD_SCRUB_H
#define CM_CLVMD_SCRUB_H

#include "base/bits.h"
#include "daemons/clvmd/scrub/pace.h"
#include "daemons/clvmd/scrub/replicas.h"
#include "lib/metadata/metadata_copies.h"
#include "lib/mirror/compare.h"

/* For finding bad blocks one by one. Each can take a disk half a minute. */
#define SCRUB_SEARCH_MS	60000U

struct scrub_vg {
	struct metadata_copies copies;	/* the caller adds the PVs */
	struct scrub_nodes nodes;
	struct dm_config_tree *tree;	/* NULL at first */
};

struct scrub {
	/* The caller's; the rest is zero at first. */
	struct scrub_vg *vg;
	const char *dm_uuid;
	struct scrub_pace *pace;
	uint64_t requests_stamp, end_ms;	/* it stops at a new request, or at that time */
	/* Activates the mirror temporarily. -EAGAIN: not now. */
	int (*activate)(const struct scrub *scrub, struct cm_errmsg *err);

	struct scrub_record record;
	struct scrub_state published;	/* the last state that it has read or sent */
	struct compare compare;
	uint64_t used_bytes;		/* store_read.h */
	bool repairs, has_lost_pv, cannot_write;
	uint32_t incurable_legs;	/* a mask: rewrites are not worth more pauses */
	uint32_t logged_count;
	uint64_t tagged_seqno;		/* of the metadata whose snapshots it has tagged, or 0 */
	struct cm_errmsg err;
	/* From scrub_look() */
	struct mir *mir;
	uint32_t nodeid, active_count;	/* the nodes that run the clustered log */
	struct bits oos;		/* if none does */
};

/*
 * Continues the pending scrub. Returns 0 if it has finished or was told to stop, or with
 * scrub->err: -EAGAIN (the mirror is not ready), -EREMOTE (another node's turn), -ESTALE (the
 * mirror or the request has changed), or another code. The functions below return likewise.
 */
int scrub_run(struct scrub *scrub) CM_MUST_CHECK;
bool scrub_must_stop(const struct scrub *scrub);
/* Sends the state to all nodes, and learns of their discards. */
int scrub_publish(struct scrub *scrub) CM_MUST_CHECK;

/* ---- look.c ---- */

/* Must the legs be equal now, on the same extents as before, and is it this node's turn? */
int scrub_look(struct scrub *scrub) CM_MUST_CHECK;
/* The same, but waits for a suspend or a short resync to end. */
int scrub_await(struct scrub *scrub) CM_MUST_CHECK;

/* ---- verdict.c ---- */

/* Confirms, repairs and counts the suspects of scrub->compare, and advances the state. */
int scrub_judge(struct scrub *scrub) CM_MUST_CHECK;

/* ---- repair.c; these publish what they have repaired, and compare those suspects anew ---- */

int scrub_rewrite_unreadable(struct scrub *scrub) CM_MUST_CHECK;
int scrub_rewrite_outvoted(struct scrub *scrub) CM_MUST_CHECK;
int scrub_resync_differing(struct scrub *scrub) CM_MUST_CHECK;
/* The log's header is the one block that it cannot do without, and that normal use never tests. */
int scrub_rewrite_headers(struct scrub *scrub) CM_MUST_CHECK;
/* Ends the temporary activation that they may have needed. */
void scrub_deactivate(struct scrub *scrub);

#endif
