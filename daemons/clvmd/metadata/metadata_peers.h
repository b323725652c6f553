/* SPDX-License-Identifier: GPL-2.0-only */
/* metadata_peers.h - what the nodes tell each other about a VG's metadata; both sides. */
#ifndef CM_CLVMD_METADATA_PEERS_H
#define CM_CLVMD_METADATA_PEERS_H

#include "daemons/clvmd/metadata/metadata_view.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/cluster/clu.h"
#include "lib/metadata/commit_rules.h"

/* The configured nodes, and any others that run. */
#define METADATA_PEERS_MAX (2 * CLU_NODES_MAX)

struct metadata_peers {
	uint32_t count, nodeid[METADATA_PEERS_MAX];
	struct commit_voter voter[METADATA_PEERS_MAX];
};

/* Compares each node's view with @view. Fails only if no node can be asked. */
int metadata_peers_ask(const struct metadata_view *view, struct metadata_peers *peers,
		       struct cm_errmsg *err) CM_MUST_CHECK;
/* Has all nodes record view->newest, and a @base other than 0. Waits a few seconds at most. */
void metadata_peers_announce(const struct metadata_view *view, uint64_t base);

extern const struct work_ops work_visible_pvs_ops, work_metadata_seen_ops;

#endif
