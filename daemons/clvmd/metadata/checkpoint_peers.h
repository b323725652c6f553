/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * checkpoint_peers.h - the nodes exchange their last checkpoint of a VG. The metadata shows one
 * only until the next commit, so a node that was busy or down then has missed it.
 */
#ifndef CM_CLVMD_CHECKPOINT_PEERS_H
#define CM_CLVMD_CHECKPOINT_PEERS_H

#include "daemons/clvmd/metadata/metadata_peers.h"

extern const struct work_ops work_checkpoint_seen_ops;

/* Gives the running nodes the checkpoint that this one has just written. */
void checkpoint_peers_tell(const struct metadata_view *view);
/* If some PV has an older text, takes the latest checkpoint of all running nodes into @view. */
void checkpoint_peers_ask(struct metadata_view *view);

#endif
