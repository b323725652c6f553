/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * vg_lockspace.h - locks in lvmlockd's DLM lockspace of a VG, in modes that it does not offer.
 *
 * Calls block while the DLM recovers.
 */
#ifndef CM_LOCKING_VG_LOCKSPACE_H
#define CM_LOCKING_VG_LOCKSPACE_H

#include "base/assert.h"

enum vg_lockspace_mode {
	VG_LOCKSPACE_CR,	/* concurrent read: excludes lvmlockd's ex */
	VG_LOCKSPACE_CW,	/* concurrent write: excludes its sh too */
};

/*
 * Takes an orphan lock, which belongs to the node and survives the process. A node holds at most
 * one per resource and mode, and its processes must take turns.
 * 0, also if it was held; -EAGAIN (conflict), -ENOLCK (lockspace not started) or another errno.
 */
int vg_lockspace_lock(const char *vg_name, const char *resource,
		      enum vg_lockspace_mode mode) CM_MUST_CHECK;
/* 0, also if it was not held, or a negative errno. */
int vg_lockspace_unlock(const char *vg_name, const char *resource,
			enum vg_lockspace_mode mode) CM_MUST_CHECK;

/*
 * Shows all nodes that this process wants the VG lock to extend a snapshot; lvmlockd does not show
 * its waiters. That ends with the process, or when the result, which can be NULL, is passed on.
 */
void *vg_lockspace_extension_begin(const char *vg_name);
void vg_lockspace_extension_end(void *extension);
bool vg_lockspace_has_extension(const char *vg_name);

#endif
