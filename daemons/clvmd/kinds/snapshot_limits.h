/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snapshot_limits.h - reloads the devices of an origin and its snapshots whose queue limits no
 * longer match the devices below. It needs no metadata.
 */
#ifndef CM_CLVMD_SNAPSHOT_LIMITS_H
#define CM_CLVMD_SNAPSHOT_LIMITS_H

#include "daemons/clvmd/worker/work.h"

/* It needs no lock, and waits for no I/O. */
bool stack_limits_are_outdated(const char *origin);
/* Under the origin's lock file. Gives up if I/O does not complete; nothing stays suspended. */
int stack_limits_update(const char *origin, uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same for one snapshot. */
int snapshot_limits_update(const char *origin, const char *snapshot, uint32_t *cookie,
			   struct cm_errmsg *err) CM_MUST_CHECK;

#endif
