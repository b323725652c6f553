/* SPDX-License-Identifier: GPL-2.0-only */
/* nodelist.h - the nodes in corosync's configuration, whether they run or not. */
#ifndef CM_CLUSTER_NODELIST_H
#define CM_CLUSTER_NODELIST_H

#include "lib/cluster/clu.h"

#define NODELIST_LINKS_MAX 8U

struct nodelist {
	uint32_t count;
	uint32_t link_count;
	struct {
		uint32_t id;
		char name[64];
		bool is_member;		/* of corosync's present membership */
	} node[CLU_NODES_MAX];
};

/* Blocks while corosync hangs. 0, or CM_E_CLU_NO_COROSYNC if it is absent or has no list. */
int nodelist_read(struct nodelist *list) CM_MUST_CHECK;
/* These do the same in two steps, for a caller that reads more from the cmap handle @map. */
bool nodelist_map_open(uint64_t *map);
int nodelist_read_map(uint64_t map, struct nodelist *list) CM_MUST_CHECK;

#endif
