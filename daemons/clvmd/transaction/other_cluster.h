/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * other_cluster.h - refuses a mirror that runs on a machine outside this cluster, which shares no
 * locks with it (doc/internals/admission.md).
 */
#ifndef CM_CLVMD_OTHER_CLUSTER_H
#define CM_CLVMD_OTHER_CLUSTER_H

#include "daemons/clvmd/worker/cmq.h"

/*
 * Call it before every start of @mir. It waits only for an outsider that this node has neither been
 * itself nor asked recently. Returns 0, or with @err -EBUSY (one runs) or -EAGAIN (cannot tell).
 */
int other_cluster_check(const struct mir *mir, const struct cmq_outsiders *outsiders,
			struct cm_errmsg *err) CM_MUST_CHECK;

#endif
