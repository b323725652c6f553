/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * clu_o2cb.h - the provider "o2cb": membership and fencing from this node's cmirror-dlmd. It has
 * no messages, ports or locks.
 *
 * A group is a heartbeat region that the node uses, by its name. Its members are nodes, not
 * processes, and their IDs are the O2CB node numbers plus 1. Nodes that see the same members see
 * the same view number, but may get there by different views. A view is not usable while this
 * node's own heartbeat in the region fails.
 *
 * clu_prove_dead() ends when the node has been fenced or has left the cluster cleanly. It does not
 * keep the node from joining again.
 */
#ifndef CM_CLUSTER_CLU_O2CB_H
#define CM_CLUSTER_CLU_O2CB_H

#include "lib/cluster/clu.h"
#include "lib/cluster/o2cb_group.h"

/* How a node last left or entered a group. O2CB_NODE_ABSENT also for another provider. */
enum o2cb_change clu_o2cb_last_change(const struct clu *clu, const char *group, uint32_t nodeid);

#endif
