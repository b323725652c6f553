/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metadata_flush.h - makes the metadata of a VG durable.
 *
 * LVM writes with O_DIRECT and never flushes, so a power cut can undo a commit while it spares the
 * data that was written to the new layout. Missing and suspended PVs are skipped. Each function
 * blocks as long as a PV does, and returns 0 or the last failure with @err.
 */
#ifndef CM_METADATA_FLUSH_H
#define CM_METADATA_FLUSH_H

#include "lib/metadata/vgtext.h"

/* Only this one skips nothing, and is safe in any thread. */
int metadata_flush_device(const char *path, struct cm_errmsg *err) CM_MUST_CHECK;
int metadata_flush_pv(const char *path, struct cm_errmsg *err) CM_MUST_CHECK;
/* Also skips PVs without metadata: the commit did not have to wait for them either. */
int metadata_flush(const struct vgtext_pvs *pvs, struct cm_errmsg *err) CM_MUST_CHECK;
/* @text has this node's device names. */
int metadata_flush_text(const char *text, const char *vg, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
