/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/pv_edit.h"

#include <errno.h>

#include "lib/edit/vg_edit.h"

static int size_set(struct vg_edit *v, struct dm_config_node *pv, uint64_t size_sect)
{
	struct dm_config_node *size = mir_edit_child(pv, "dev_size", true);
	struct dm_config_node *count = mir_edit_child(pv, "pe_count", true);
	int64_t extent_sect = dm_config_find_int64(v->vg->child, "extent_size", 0);
	int64_t data_sect = (int64_t)size_sect - dm_config_find_int64(pv->child, "pe_start", 0);

	if (!size || !count || extent_sect <= 0 || data_sect / extent_sect < count->v->v.i ||
	    data_sect / extent_sect > UINT32_MAX) {
		cm_err_set(v->e.src.err, "while PVs are missing, a PV can only grow");
		return -EINVAL;
	}
	size->v->v.i = data_sect;	/* as pvresize records it */
	count->v->v.i = data_sect / extent_sect;
	return 0;
}

/* In place, because shadow_text.h expects each PV's status after its id. */
static int allocatable_set(struct vg_edit *v, struct dm_config_node *pv, bool is_allocatable)
{
	struct dm_config_node *status = mir_edit_child(pv, "status", true);
	struct dm_config_node *new = mir_edit_parse(&v->e, is_allocatable ?
						    "status=[\"ALLOCATABLE\"]" : "status=[]");

	if (!status || !new)
		return -ENOMEM;
	status->v = new->v;
	dm_config_value_set_format_flags(status->v, DM_CONFIG_VALUE_FMT_COMMON_ARRAY);
	return 0;
}

static int pvs_change(struct vg_edit *v, const void *arg)
{
	const struct pv_change *change = arg;

	for (char *const *uuid = change->uuids; uuid && *uuid; uuid++) {
		struct dm_config_node *pv = vg_edit_pv(v, *uuid);

		if (!pv)
			return -ENOENT;
		for (char *const *tag = change->added_tags; tag && *tag; tag++)
			vg_edit_tag(v, pv, "", *tag, true);
		for (char *const *tag = change->deleted_tags; tag && *tag; tag++)
			vg_edit_tag(v, pv, "", *tag, false);
		if (change->allocatable && allocatable_set(v, pv, *change->allocatable == 'y'))
			return -ENOMEM;
		if (change->size_sect && size_set(v, pv, change->size_sect))
			return -EINVAL;
	}
	return 0;
}

int pv_edit(const char *text, const struct pv_change *change, char **out, struct cm_errmsg *err)
{
	return vg_edit_run(text, change->vg, pvs_change, change, out, err);
}
