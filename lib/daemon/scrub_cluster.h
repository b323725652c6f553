/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * scrub_cluster.h - requests about scrubs, which clvmd passes to all nodes. They need root and
 * quorum, and block until every node has replied. They return 0, or a negative code with @err.
 */
#ifndef CM_DAEMON_SCRUB_CLUSTER_H
#define CM_DAEMON_SCRUB_CLUSTER_H

#include "base/err.h"
#include "lib/daemon/scrub_store.h"

/* Calls any @fn with each node's reply, or NULL for a refusal. Fails if all nodes refuse. */
typedef void scrub_reply_fn(void *ctx, uint32_t nodeid, const char *text);
int scrub_ask(const char *text, scrub_reply_fn *fn, void *ctx, struct cm_errmsg *err) CM_MUST_CHECK;

/* Merges *@record and the replicas of all nodes into each other. */
int scrub_exchange(const char *dm_uuid, struct scrub_record *record,
		   struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * As scrub_mirror_find(), but waits some seconds for clvmd to notice a new mirror. Until then the
 * name may still stand for an LV that had it before, which a @dm_uuid other than NULL rules out.
 */
int scrub_mirror_await(const char *name, const char *dm_uuid, struct scrub_mirror *mirror,
		       struct cm_errmsg *err) CM_MUST_CHECK;

/* Queues or cancels a scrub for a user. -EBUSY: a check would replace a repair. */
int scrub_request(const char *dm_uuid, enum scrub_action action, uint64_t source_id,
		  struct cm_errmsg *err) CM_MUST_CHECK;

/* The legs differ: tag the mirror's snapshots, or the one whose store it is. */
#define SCRUB_SUSPECTS_TAG	"tag"
/* They are equal: remove the tag from the snapshots that have copied nothing. */
#define SCRUB_SUSPECTS_REVIEW	"review"
/* @vg may be followed by a slash and more. See daemons/clvmd/metadata/suspect_snapshots.h. */
int scrub_suspects_send(const char *vg, const char *dm_uuid, const char *action,
			struct cm_errmsg *err) CM_MUST_CHECK;

/* The differences of the last scrub count as repaired. A failure leaves them to the next scrub. */
void scrub_note_repair(const char *vg, const char *dm_uuid);

#endif
