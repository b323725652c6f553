/* SPDX-License-Identifier: GPL-2.0-only */
/* o2cb_partition.h - which nodes survive when some cannot work with others. Pure. */
#ifndef CM_CLUSTER_O2CB_PARTITION_H
#define CM_CLUSTER_O2CB_PARTITION_H

#include "lib/format/heartbeat.h"

/*
 * @running: the record of each member that still writes it, and NULL for other nodes.
 * Returns a set without conflicts: one with corosync quorum if possible, then the largest, then
 * the one with the lowest node number. If sides overlap, a larger set may exist.
 */
uint32_t o2cb_partition_survivors(const struct hb_record *const running[HB_NODES]);

#endif
