/* SPDX-License-Identifier: GPL-2.0-only */
/* vg_edit.h - private to lib/edit: what the edits of a VG's own section and its PVs share. */
#ifndef CM_VG_EDIT_H
#define CM_VG_EDIT_H

#include "lib/edit/mir_edit_int.h"

struct vg_edit {
	struct mir_edit e;
	struct dm_config_node *vg, *pvs;
	const char **tags;	/* of the VG, before the edit */
	bool lacks_memory;	/* fails the edit at its end */
};

typedef int vg_edit_fn(struct vg_edit *v, const void *arg);
int vg_edit_run(const char *text, const char *vg, vg_edit_fn *fn, const void *arg, char **out,
		struct cm_errmsg *err) CM_MUST_CHECK;

/* NULL, with the edit's message, if there is none. */
struct dm_config_node *vg_edit_pv(struct vg_edit *v, const char *uuid);
const char **vg_edit_tags(struct vg_edit *v, const struct dm_config_node *node);
void vg_edit_tag(struct vg_edit *v, struct dm_config_node *node, const char *prefix,
		 const char *name, bool is_wanted);

#endif
