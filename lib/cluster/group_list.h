/* SPDX-License-Identifier: GPL-2.0-only */
/* group_list.h - the corosync process groups that have a member on any node. Blocks. */
#ifndef CM_CLUSTER_GROUP_LIST_H
#define CM_CLUSTER_GROUP_LIST_H

#include "base/assert.h"
#include "base/err.h"

/*
 * Calls @visit for each member of each group, until it returns an error. There are no groups while
 * corosync is not running. Returns 0, that error, or -EIO.
 */
int group_list(int (*visit)(void *ctx, const char *group, unsigned int nodeid), void *ctx,
	       struct cm_errmsg *err) CM_MUST_CHECK;

#endif
