/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * archive.h - add VG metadata to LVM's archive. LVM does so before every change except
 * vgcfgrestore, which is how edited metadata are committed (mir_edit.h). Blocks.
 */
#ifndef CM_MIRROR_ARCHIVE_H
#define CM_MIRROR_ARCHIVE_H

#include "base/assert.h"
#include "base/err.h"

/*
 * Archive @text, written by vgcfgbackup, as the state before an lvconvert of @vg/@lv. Follows
 * LVM's backup settings, with the --config value @override (or NULL), and expires old files by
 * them. The caller holds the VG lock.
 *
 * Returns 0, also when archiving is off; or a negative errno with @err, and then no file is left.
 */
int archive_write(const char *text, const char *vg, const char *lv, const char *override,
		  struct cm_errmsg *err) CM_MUST_CHECK;

/* LVM's archive or its backup; with ARCHIVE_ALWAYS even if the settings turn that off. */
enum archive_kind { ARCHIVE_BEFORE, ARCHIVE_AFTER, ARCHIVE_ALWAYS };
struct dm_config_tree;

/* The same for any @command, with the settings of lvm_config_read(). */
int archive_store(const struct dm_config_tree *config, enum archive_kind kind, const char *text,
		  const char *vg, const char *command, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
