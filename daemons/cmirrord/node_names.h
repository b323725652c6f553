/* SPDX-License-Identifier: GPL-2.0-only */
/* node_names.h - the core knows nodes by id only; people get their names. */
#ifndef CM_CMIRRORD_NODE_NAMES_H
#define CM_CMIRRORD_NODE_NAMES_H

#include "lib/cluster/clu.h"

/* A message of the core, with each "node ID" replaced by clu_node_name(). Allocates nothing. */
struct cm_errmsg node_names_expand(const struct clu *clu, const char *text);

#endif
