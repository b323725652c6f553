/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * vg_model.h - a VG with its PVs and the graph of its LVs, parsed once. mir.h adds what clvmd needs
 * to run one of them.
 *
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
	const struct vg_graph *graph;
	struct vgtext_pvs *pvs;
	const char *lock_type, *lock_args, *alloc, *tags;
	bool is_partial;		/* LVM treats a PV as missing */
	bool has_offline_pv;
};

#define for_each_pv(at, model) for (const struct vgtext_pv *(at) = (model)->pvs->pv; \
				    (at) < (model)->pvs->pv + (model)->pvs->count; (at)++)

/* Copies @text. Returns NULL with @err if it does not describe @vg. */
struct vg_model *vg_model_parse(const char *text, const char *vg, struct cm_errmsg *err);
void vg_model_free(struct vg_model *model);

/* These two return NULL if there is no such LV, or if @model is NULL. */
const struct lv_node *vg_model_lv(const struct vg_model *model, const char *name);
/* The result is also NULL if clvmd cannot run the LV. Free it with mir_free(). */
struct mir *vg_model_mir(const struct vg_model *model, const char *name);

/* @lv may be NULL for these two. */
const char *vg_model_lv_tags(const struct vg_model *model, const struct lv_node *lv);
uint64_t vg_model_lv_bytes(const struct vg_model *model, const struct lv_node *lv);

const char *vg_model_pv_tags(const struct vg_model *model, const struct vgtext_pv *pv);
/* The extents that LVM may allocate there. */
uint64_t vg_model_pv_free(const struct vg_model *model, const struct vgtext_pv *pv);
/* Calls @fn with the PV's path, or the sub-LV's name, of each area of LV @name. */
void vg_model_areas(const struct vg_model *model, const char *name,
		    void (*fn)(void *ctx, const char *below), void *ctx);
bool vg_model_has_stale_leg(const struct vg_model *model);

#endif
