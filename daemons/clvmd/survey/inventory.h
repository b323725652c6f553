/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * inventory.h - what the monitor leaves in /run for this node's report, so that the report needs
 * neither a disk nor a lock. doc/internals/cluster-view.md describes the documents.
 */
#ifndef CM_CLVMD_INVENTORY_H
#define CM_CLVMD_INVENTORY_H

#include "daemons/clvmd/planner/model.h"
#include "lib/metadata/mir_sub.h"
#include "lib/report/overview/doc.h"

#define INVENTORY_DIR		CM_RUN_DIR "/inventory"
#define INVENTORY_VG_FORMAT	INVENTORY_DIR "/%s.vg"
#define INVENTORY_PROBES	INVENTORY_DIR "/probes"

/* Adds a mirror or an origin to the object @inventory. @offline: a mask of legs. Pure. */
void inventory_add(json_t *inventory, const struct mir *mir, uint32_t offline);
/*
 * If @mir is inactive here, adds its leg states from @previous or from its log, and sets in
 * @listing whether it is in sync. @lv: or NULL.
 */
struct metadata_copies;
void inventory_add_log(json_t *inventory, const json_t *previous, const struct mir *mir,
		       const struct model_lv *lv, const struct metadata_copies *copies,
		       struct lv_listing *listing);
/* Adds the VG, its PVs and the remaining LVs. @src is open, or has failed for lack of LVs. Pure. */
void inventory_complete(json_t *inventory, struct mir_src *src, const struct dm_config_tree *tree);
/* On failure the old file is removed, so that the VG is reported as unknown. 0 or -EIO. */
int inventory_save(const json_t *inventory, const char *vg);
json_t *inventory_load(const char *vg);	/* or NULL */

/* The VGs of the model, and the last probe of each PV. Called every second; never blocks. */
void probes_save(const struct model *model);

#endif
