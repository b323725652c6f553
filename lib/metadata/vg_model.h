/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * vg_model.h - a VG with LVs of any type, parsed once. mir.h adds what clvmd needs to run one.
 * Tags are joined by commas, as in LVM's reports. All strings live as long as the model. No I/O.
 */
#ifndef CM_VG_MODEL_H
#define CM_VG_MODEL_H

#include "lib/metadata/mir_sub.h"
#include "lib/metadata/vgtext.h"

struct vg_model {
	const char *text;
	struct dm_config_tree *tree;
	struct mir_src src;		/* src.lvs is NULL without LVs */
	struct vgtext_pvs *pvs;
	const char *lock_type, *lock_args, *alloc, *tags;
	bool is_partial;		/* LVM treats a PV as missing */
	bool has_offline_pv;
};

struct lv_model {
	const struct dm_config_node *node;	/* NULL, with empty values: there is no such LV */
	const char *uuid, *alloc, *tags;
	uint64_t extent_count, bytes, region_bytes;
};

#define for_each_pv(at, model) for (const struct vgtext_pv *(at) = (model)->pvs->pv; \
				    (at) < (model)->pvs->pv + (model)->pvs->count; (at)++)
#define for_each_lv(at, model) for (const struct dm_config_node *(at) = \
		(model)->src.lvs ? (model)->src.lvs->child : NULL; (at); (at) = (at)->sib)

/* Copies @text. Returns NULL with @err if it does not describe @vg. */
struct vg_model *vg_model_parse(const char *text, const char *vg, struct cm_errmsg *err);
void vg_model_free(struct vg_model *model);

struct lv_model vg_model_lv(const struct vg_model *model, const char *name);
const char *vg_model_pv_tags(const struct vg_model *model, const struct vgtext_pv *pv);
/* The extents that LVM may allocate there. */
uint64_t vg_model_pv_free(const struct vg_model *model, const struct vgtext_pv *pv);
/* The origin of the snapshot @name, or NULL. */
const char *vg_model_origin(const struct vg_model *model, const char *name);
/* The visible LV of which @name is a part; @name itself if there is none above it. */
const char *vg_model_owner(const struct vg_model *model, const char *name);
/* Calls @fn with the PV's path, or the sub-LV's name, of each area of LV @name. */
void vg_model_areas(const struct vg_model *model, const char *name,
		    void (*fn)(void *ctx, const char *below), void *ctx);
bool vg_model_has_stale_leg(const struct vg_model *model);

#endif
