/* SPDX-License-Identifier: GPL-2.0-only */
/* vgtext_pvs.c - which path has a physical volume on this node? */
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/store_layer.h"
#include "lib/metadata/vgtext.h"

#include <errno.h>
#include <string.h>

#include <libdevmapper.h>

#include "base/hash.h"
#include "lib/lvm/lvm_config.h"
#include "lib/metadata/mir_sub.h"

static int pvs_fill(struct mir_src *src, struct vgtext_pvs *pvs)
{
	const struct dm_config_node *node;
	char uuid[MIR_UUID_BYTES];
	uint32_t count = 0;
	int r;

	for (node = src->pvs->child; node; node = node->sib)
		count++;
	pvs->extent_sect = (uint64_t)dm_config_find_int64(src->vg->child, "extent_size", 0);
	pvs->pv = dm_pool_zalloc(src->mem, (count + 1) * sizeof(*pvs->pv));
	pvs->vg_uuid = dm_pool_strdup(src->mem, dm_config_find_str(src->vg->child, "id", ""));
	if (!pvs->pv || !pvs->vg_uuid)
		return -ENOMEM;
	for (node = src->pvs->child; node; node = node->sib) {
		struct vgtext_pv *pv = &pvs->pv[pvs->count++];

		r = mir_src_uuid(src, node, uuid);
		if (r)
			return r;
		pv->uuid = dm_pool_strdup(src->mem, uuid);
		pv->path = dm_pool_strdup(src->mem, dm_config_find_str(node->child, "device", ""));
		pv->is_flagged = mir_src_has_word(node, "flags", "MISSING");
		pv->is_allocatable = mir_src_has_word(node, "status", "ALLOCATABLE");
		pv->is_offline = mir_src_has_word(node, "tags", VGTEXT_TAG_OFFLINE);
		pv->start_sect = (uint64_t)dm_config_find_int64(node->child, "pe_start", 0);
		pv->end_sect = pv->start_sect + pvs->extent_sect *
			       (uint64_t)dm_config_find_int64(node->child, "pe_count", 0);
		if (!pv->uuid || !pv->path)
			return -ENOMEM;
	}
	return 0;
}

int vgtext_pvs_from_text(const char *text, const char *vg_name, struct vgtext_pvs **out,
			 struct cm_errmsg *err)
{
	struct mir_src src = { .vg_name = vg_name, .err = err };
	CONFIG_AUTO *tree = metadata_parse_head(text);
	struct vgtext_pvs *pvs;
	int r = -ENOMEM;

	if (!tree) {
		cm_err_set(err, "the metadata of volume group %s cannot be parsed", vg_name);
		return -EBADMSG;
	}
	cm_err_set(err, "out of memory");
	src.mem = dm_pool_create("vgtext", 1024);
	pvs = src.mem ? dm_pool_zalloc(src.mem, sizeof(*pvs)) : NULL;
	if (pvs)
		pvs->layered = store_layers_list(text, src.mem);
	if (pvs && pvs->layered)
		pvs->merging = store_merges_list(text, src.mem);
	if (pvs && pvs->merging)
		r = mir_src_find(&src, tree);
	if (!r) {
		pvs->has_lv_limit = dm_config_find_int64(src.vg->child, "max_lv", 0);
		r = pvs_fill(&src, pvs);
	}
	if (r) {
		if (src.mem)
			dm_pool_destroy(src.mem);
		return r;
	}
	pvs->mem = src.mem;
	*out = pvs;
	return 0;
}

void vgtext_pvs_free(struct vgtext_pvs *pvs)
{
	if (pvs)
		dm_pool_destroy(pvs->mem);
}

uint64_t vgtext_pvs_hash(const struct vgtext_pvs *pvs)
{
	uint64_t hash = 0;

	for (uint32_t i = 0; i < pvs->count; i++)
		hash += cm_hash64(pvs->pv[i].end_sect, pvs->pv[i].uuid, strlen(pvs->pv[i].uuid));
	return hash;
}

const char *vgtext_pvs_path(const struct vgtext_pvs *pvs, const char *uuid)
{
	for (uint32_t i = 0; i < pvs->count; i++)
		if (!strcmp(pvs->pv[i].uuid, uuid))
			return pvs->pv[i].path;
	return NULL;
}

static int area_place(const struct mir *mir, struct mir_area *area, const struct vgtext_pvs *pvs,
		      struct cm_errmsg *err)
{
	const char *path = vgtext_pvs_path(pvs, area->pv_uuid);

	if (!path) {
		cm_err_set(err, "physical volume %s of %s/%s is not known on this node",
			   area->pv_uuid, mir->vg_name, mir->lv_name);
		return -ENODEV;
	}
	area->pv_device = dm_pool_strdup(mir->mem, path);
	if (!area->pv_device) {
		cm_err_set(err, "out of memory");
		return -ENOMEM;
	}
	area->is_missing |= area->pv_device[0] != '/';
	return 0;
}

static int sub_place(const struct mir *mir, const struct mir_sub *sub, const struct vgtext_pvs *pvs,
		     struct cm_errmsg *err)
{
	int r = 0;

	for (uint32_t s = 0; !r && s < sub->seg_count; s++)
		for (uint32_t a = 0; !r && a < sub->seg[s].area_count; a++)
			r = area_place(mir, &sub->seg[s].area[a], pvs, err);
	return r;
}

int vgtext_place(struct mir *mir, const struct vgtext_pvs *pvs, struct cm_errmsg *err)
{
	int r = 0;

	for (uint32_t i = 0; !r && i < mir->log_count; i++)
		r = sub_place(mir, &mir->log_copy[i], pvs, err);
	if (!r && mir->is_plain)
		r = sub_place(mir, &mir->self, pvs, err);
	for (uint32_t i = 0; !r && i < mir->leg_count; i++)
		r = sub_place(mir, &mir->leg[i], pvs, err);
	for (uint32_t i = 0; !r && i < mir->snapshot_count; i++)
		for_each_store_sub(sub, &mir->snapshot[i])
			r = r ? r : sub_place(mir, sub, pvs, err);
	return r;
}
