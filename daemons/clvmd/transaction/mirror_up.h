/* SPDX-License-Identifier: GPL-2.0-only */
/* mirror_up.h - starts the mirror w->mir on this node: an LV, or the store of a snapshot. */
#ifndef CM_MIRROR_UP_H
#define CM_MIRROR_UP_H

#include "daemons/clvmd/transaction/work_degraded.h"

struct mirror_up {
	struct act act;			/* after act_init(); act_undo() takes back both steps */
	struct pin pin;
	enum mir_client client;		/* of client_choose(), for its table */
};

/* Creates the sub-LVs, and makes every check that needs no table. */
int mirror_up_prepare(struct mirror_up *up, const struct work *w,
		      struct cm_errmsg *err) CM_MUST_CHECK;
int mirror_up_start(struct mirror_up *up, const struct work *w,
		    struct cm_errmsg *err) CM_MUST_CHECK;

#endif
