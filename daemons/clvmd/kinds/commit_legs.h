/* SPDX-License-Identifier: GPL-2.0-only */
/* commit_legs.h - the commit worker's check of a change against the leg states. */
#ifndef CM_CLVMD_COMMIT_LEGS_H
#define CM_CLVMD_COMMIT_LEGS_H

#include "daemons/clvmd/worker/work.h"
#include "lib/mirror/leg_view.h"

struct commit_legs {
	bool has_states;	/* otherwise it is parked without a record; all checks pass */
	struct leg_view view;
	struct leg_change change;
};

/* @live: the running table, or NULL if it may predate the metadata. */
void commit_legs_open(struct commit_legs *legs, const struct work *w, const struct mir_live *live);
/* Does it remove legs of a degraded mirror? Then the states decide, not the sync count. */
bool commit_legs_drops_stale(const struct commit_legs *legs, const struct work *w);

/* These return 0, or -EUCLEAN or -EAGAIN with @err. */
/* While the mirror runs. @next: the result of an edit, once it is known; or NULL. */
int commit_legs_check(struct commit_legs *legs, const struct work *w, const struct mir *next,
		      struct cm_errmsg *err) CM_MUST_CHECK;
/* When all nodes are suspended, so that the states are final. */
int commit_legs_confirm(struct commit_legs *legs, const struct work *w,
			struct cm_errmsg *err) CM_MUST_CHECK;

/* The log copies that are in use, as a mask of mir->log_copy. */
uint32_t commit_legs_copies(const struct commit_legs *legs, const struct mir *mir);

#endif
