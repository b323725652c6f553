/* SPDX-License-Identifier: GPL-2.0-only */
/* lun_peers.h - both sides of the request "pv-identity" (doc/internals/identity.md). */
#ifndef CM_CLVMD_LUN_PEERS_H
#define CM_CLVMD_LUN_PEERS_H

#include "daemons/clvmd/worker/work.h"
#include "lib/device/pv_binding.h"

struct lun_question {
	const char *path;
	uint64_t key, wwid;
	uint32_t facts;		/* in: LUN_NAMED; out: LUN_PEER_* and LUN_UNCHECKED too */
};

/* Only one process of a node asks about a VG. The other nodes see its ticket as a claim. */
struct lun_inquiry {
	const char *vg;
	int fd;
	uint64_t ticket;
	bool is_yielding;	/* to a node with a lower ticket */
	/* Of the last round: */
	bool is_contested;	/* another node may be choosing LUNs at this moment */
	bool lacks_member;	/* one has no clvmd, or a refused one */
};

/* 0, or a negative errno with @err. */
int lun_inquiry_begin(struct lun_inquiry *inquiry, const char *vg,
		      struct cm_errmsg *err) CM_MUST_CHECK;
/* One round, which no device can hang. -ENOTCONN: this node has no clvmd or no quorum. */
int lun_inquiry_ask(struct lun_inquiry *inquiry, struct lun_question *questions,
		    size_t count) CM_MUST_CHECK;
void lun_inquiry_end(struct lun_inquiry *inquiry);

/* Has it been proven since the lockspace with this instance started? */
static inline bool pv_binding_holds(const struct pv_binding *binding, uint64_t lockspace)
{
	return lockspace && binding->lockspace == lockspace &&
	       !(binding->flags & PV_BINDING_LAPSED);
}

extern const struct work_ops work_pv_identity_ops;

#endif
