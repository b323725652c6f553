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

/* Of the legs with a stale mark, as masks. */
struct marked_legs {
	uint32_t offline;
	uint32_t dropped;	/* the log shows that the mirror has run without them */
};

/* Adds a mirror or an origin to the object @inventory. Pure. */
void inventory_add(json_t *inventory, const struct mir *mir, struct marked_legs marked);
/*
 * If @mir is inactive here, adds its leg states from @previous or from its log, and sets in
 * @listing whether it is in sync. @lv: or NULL.
 */
struct metadata_copies;
void inventory_add_log(json_t *inventory, const json_t *previous, const struct mir *mir,
		       const struct model_lv *lv, const struct metadata_copies *copies,
		       struct lv_listing *listing);
/* Reads from the stores of an inactive, located origin whether they have overflowed. */
void inventory_add_stores(json_t *inventory, const json_t *previous, const struct mir *mir,
			  const struct model_lv *lv);
/* Adds the VG, its PVs and the remaining LVs. @src is open, or has failed for lack of LVs. Pure. */
void inventory_complete(json_t *inventory, struct mir_src *src, const struct dm_config_tree *tree);
/* A part of that: the PVs below each visible LV that is neither a mirror nor a snapshot. */
void inventory_add_plain(json_t *inventory, const struct mir_src *src);
/* After that: the array and metadata area of each PV, from @previous if it is missing. */
void inventory_add_devices(json_t *inventory, const json_t *previous,
			   const struct metadata_copies *copies);
/* How full the metadata areas are, with the newest @text. */
void inventory_add_room(json_t *inventory, const struct metadata_copies *copies, const char *text);
/* Before inventory_complete(): the PVs that are too short for a located mirror. */
void inventory_add_short(json_t *inventory, const struct mir *mir);
/* Has one of those a new size? Otherwise it is known already, or was only grown on other nodes. */
bool inventory_has_shrunk(const json_t *inventory, const json_t *previous);
/* On failure the old file is removed, so that the VG is reported as unknown. 0 or -EIO. */
int inventory_save(const json_t *inventory, const char *vg);
json_t *inventory_load(const char *vg);	/* or NULL */

/*
 * The VGs of the model, and the last probe of each PV. Called every second; never blocks. Returns
 * whether they have changed.
 */
bool probes_save(const struct model *model);
/* @probes: the contents of INVENTORY_PROBES, or NULL. */
bool probes_are_recent(const json_t *probes);
/* Has the monitor probe all PVs within a second, and so read any metadata that has changed. */
void probes_request(void);
bool probes_request_take(void);	/* whether there was one */

#endif
