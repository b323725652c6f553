/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_inventory.h - the PVs and mirrors of shared VGs, active or not, as LVM reads them here. */
#ifndef CM_TOOLS_CTL_INVENTORY_H
#define CM_TOOLS_CTL_INVENTORY_H

#include "lib/device/array_id.h"
#include "lib/metadata/mir_sub.h"
#include "lib/metadata/pv_arrays.h"
#include "lib/mirror/mir_legs.h"
#include "lib/mirror/vg_survey.h"
#include "tools/ctl/ctl_command.h"

#define INVENTORY_TIMEOUT_S	120
#define ALL_MISSING		"missing"

struct inventory_pv {
	const char *vg;		/* the same pointer for all its PVs */
	bool is_selected;
	struct inventory_pv *next;
	struct mir_area id;	/* without an offset */
	const char *domain;
	const char *array;	/* that it reports, as cmirrorctl domain names it */
	enum array_basis basis;
	bool shares_array;
	uint64_t start_sect;	/* of its first extent */
	uint64_t free_sect;	/* that LVM may allocate */
	const char *plain_lv;	/* an LV on it that is no part of a mirror, or NULL */
	bool is_used;
	bool is_lost;		/* what ALL_MISSING names */
	bool is_old, is_new;	/* for the caller */
};

struct inventory_mirror {
	struct inventory_mirror *next;
	struct mir *mir;
	const char *name;	/* VG/LV */
	struct mir_legs legs;
	uint32_t selected;	/* the rest is for the caller */
	bool is_active_elsewhere, may_be_in_use;
};

/* Zero at first. */
struct inventory {
	struct inventory_mirror *unmirrored;	/* against the policy */
	struct inventory_pv *pvs;
	struct inventory_mirror *mirrors;
	struct inventory_mirror *stores;	/* of the snapshots that are not mirrored */
	struct inventory_mirror *repaired;	/* with a REDUNDANCY_TAG; they may be linear */
	const char **vg_tag;	/* of the VG that was added last */
	struct vg_survey survey;	/* likewise */
	struct pv_arrays *arrays;	/* likewise */
	struct dm_pool *mem;
};

#define INVENTORY_EACH(at, first) for (__auto_type (at) = (first); (at); (at) = (at)->next)

/* These take no lock. They return 0, or errors of lvm_cmd.h; free @inventory in any case. */
int inventory_add_vg(struct inventory *inventory, const char *vg,
		     struct cm_errmsg *err) CM_MUST_CHECK;
/* The metadata alone, for free(). */
int inventory_text_read(const char *vg, char **text, struct cm_errmsg *err) CM_MUST_CHECK;
/* A device that hangs ends this after @timeout_s. */
int inventory_add_all(struct inventory *inventory, int timeout_s,
		      struct cm_errmsg *err) CM_MUST_CHECK;
void inventory_free(struct inventory *inventory);
/* Declares an inventory that is freed at the end of its block. */
#define INVENTORY_AUTO [[gnu::cleanup(inventory_free)]] struct inventory

/* As pv_matches(), or ALL_MISSING, or its @array. */
bool inventory_pv_is_named(const char *word, const struct inventory_pv *pv);
/* Adds @pv as an argument for allocation, where a colon would begin an extent range. */
void inventory_device_add(const struct inventory_pv *pv, struct args *command);

/* A PV without a declared failure domain is a domain of its own, which has its UUID as a name. */
static inline bool inventory_pv_has_domain(const struct inventory_pv *pv)
{
	return pv->domain != pv->id.pv_uuid;
}

static inline bool inventory_pv_is_absent(const struct inventory_pv *pv)
{
	return *pv->id.pv_device != '/';
}

#endif
