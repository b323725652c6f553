/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_add_snapshot.h - the metadata edit of lvcreate -s. */
#ifndef CM_MIRROR_MIR_ADD_SNAPSHOT_H
#define CM_MIRROR_MIR_ADD_SNAPSHOT_H

#include "lib/edit/mir_edit.h"

/*
 * Turn @cow_lv, an unused linear or striped LV with the tag MIR_TAG_NEW, into the snapshot @name of
 * @origin. It keeps its UUID, permission and other tags. Results as in mir_edit.h; -EEXIST if the
 * name is taken, -EINVAL if it is invalid or the geometry is beyond the limits.
 */
int mir_edit_snapshot(const char *text, const char *vg_name, const char *origin, const char *cow_lv,
		      const char *name, uint32_t chunk_sect, char **out,
		      struct cm_errmsg *err) CM_MUST_CHECK;

/* Flags the snapshot @name as merging, and gives it @tag unless that is NULL. Also -EPERM. */
int mir_edit_merge(const char *text, const char *vg_name, const char *origin, const char *name,
		   const char *tag, char **out, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
