/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metadata_read.h - reads a VG's metadata text with a time limit.
 *
 * LVM reads every disk of the node, and any of them may hang. A child process therefore does the
 * reading. It shares none of the worker's locks, so the worker can give up and release them.
 */
#ifndef CM_CLVMD_METADATA_READ_H
#define CM_CLVMD_METADATA_READ_H

#include "base/assert.h"
#include "base/err.h"
#include "lib/metadata/vg_model.h"

enum metadata_source {
	METADATA_PROGRAM,	/* lvm vgcfgbackup */
	METADATA_LIBRARY,	/* liblvm2cmd, which obeys lvm_here_disks() */
	METADATA_NO_LOCK,	/* the same without taking the VG lock, which the caller may hold */
	METADATA_CACHE,		/* without LVM or the VG lock; -ENODATA if LVM is needed */
};

/* Returns 0 and *@text to free(), -ETIMEDOUT, -EBUSY (too many reads hang) or as lvm_cmd.h. */
int metadata_read(const char *vg, enum metadata_source source, char **text,
		  struct cm_errmsg *err) CM_MUST_CHECK;
/* Tries metadata_cache_get() first, so the text may lack other LVs than @lv. */
int metadata_read_lv(const char *vg, const char *lv, enum metadata_source source, char **text,
		     struct cm_errmsg *err) CM_MUST_CHECK;
/* Reads with METADATA_NO_LOCK, and parses the text. Also -EBADMSG; *@model is NULL on failure. */
int metadata_read_model(const char *vg, struct vg_model **model,
			struct cm_errmsg *err) CM_MUST_CHECK;

#endif
