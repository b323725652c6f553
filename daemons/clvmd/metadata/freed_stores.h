/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * freed_stores.h - keeps the extents of a removed snapshot from being reused while a node can still
 * write to them. See doc/internals/lvm.md. For workers.
 */
#ifndef CM_CLVMD_FREED_STORES_H
#define CM_CLVMD_FREED_STORES_H

#include "daemons/clvmd/worker/work.h"

/* Under the VG lock. -EBUSY if a node has attached a store that the VG's metadata @text lacks. */
int freed_stores_check(const char *text, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
