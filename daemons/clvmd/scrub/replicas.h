/* SPDX-License-Identifier: GPL-2.0-only */
/* replicas.h - keeps the scrub records equal on all nodes, and finds the nodes that can scrub. */
#ifndef CM_CLVMD_SCRUB_REPLICAS_H
#define CM_CLVMD_SCRUB_REPLICAS_H

#include "daemons/clvmd/worker/work.h"
#include "lib/daemon/scrub_cluster.h"

/* Those that know the VG, can store records, and have a release with scrubs. */
struct scrub_nodes {
	uint32_t count, id[CMQ_NODES_MAX];
	bool lacks_module;	/* any of them, or any other member */
};

/* Exchanges the records of @vg that differ between nodes. Returns as scrub_ask(). */
int scrub_replicas_sync(const char *vg, struct scrub_nodes *nodes,
			struct cm_errmsg *err) CM_MUST_CHECK;
/* The lowest of @nodes that is among the @count @candidates, or 0. */
uint32_t scrub_nodes_lowest(const struct scrub_nodes *nodes, const uint32_t *candidates,
			    uint32_t count);

/* The requests "scrub-record DM_UUID RECORD" and "scrub-digest VG". */
extern const struct work_ops work_scrub_record_ops, work_scrub_digest_ops;

#endif
