/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * vg_lockspace.h - locks on lvmlockd's DLM resources, in modes that lvmlockd does not offer.
 *
 * They are orphan locks: they belong to the node, and survive the process. A node holds at most one
 * per resource and mode, and its processes must take turns. Calls block while the DLM recovers.
 */
#ifndef CM_LOCKING_VG_LOCKSPACE_H
#define CM_LOCKING_VG_LOCKSPACE_H

#include "base/assert.h"

enum vg_lockspace_mode {
	VG_LOCKSPACE_CR,	/* concurrent read: excludes lvmlockd's ex */
	VG_LOCKSPACE_CW,	/* concurrent write: excludes its sh too */
};

/* 0, also if it was held; -EAGAIN (conflict), -ENOLCK (lockspace not started) or another errno. */
int vg_lockspace_lock(const char *vg_name, const char *resource,
		      enum vg_lockspace_mode mode) CM_MUST_CHECK;
/* 0, also if it was not held, or a negative errno. */
int vg_lockspace_unlock(const char *vg_name, const char *resource,
			enum vg_lockspace_mode mode) CM_MUST_CHECK;

#endif
