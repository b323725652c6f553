/* SPDX-License-Identifier: GPL-2.0-only */
/* vg_lockspace.h - the DLM lockspaces of shared VGs, as this node's kernel shows them. */
#ifndef CM_CLVMD_VG_LOCKSPACE_H
#define CM_CLVMD_VG_LOCKSPACE_H

#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"

/* Calls @fn for each VG whose lockspace is started. */
void vg_lockspace_each(void (*fn)(void *ctx, const char *vg), void *ctx);
/* A number that changes when the lockspace is restarted; 0 while it is stopped. */
uint64_t vg_lockspace_instance(const char *vg);
/* Up to @max node ids. 0, or -EIO with @err. */
int vg_lockspace_members(const char *vg, uint32_t *member, uint32_t max, uint32_t *count,
			 struct cm_errmsg *err) CM_MUST_CHECK;

#endif
