/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metadata_view.h - a VG's metadata as this node sees it on each PV. Reading it updates the node's
 * witness record. Takes no lock, and blocks as long as the PVs do; for workers.
 */
#ifndef CM_CLVMD_METADATA_VIEW_H
#define CM_CLVMD_METADATA_VIEW_H

#include "daemons/clvmd/common/cvw.h"
#include "daemons/clvmd/metadata/metadata_witness.h"
#include "daemons/clvmd/worker/vg_devices.h"
#include "lib/metadata/checkpoint.h"

/* Zero at first. */
struct metadata_view {
	char vg[CVW_NAME_BYTES], vg_uuid[MIR_UUID_BYTES];
	struct metadata_copies copies;	/* the VG's PVs in LVM's order, then removed ones */
	uint32_t pv_count;
	uint64_t pvs_hash;
	char *lvm_text;			/* of metadata_view_scan(), with this node's paths */
	/* As of the last read: */
	const struct metadata_copy *newest, *fork;	/* or NULL */
	bool lacks_pv, lacks_written_pv;		/* of those that @newest lists */
	bool has_older, has_damaged;
	bool has_former_name;	/* such a text is from before a vgrename */
	struct checkpoint checkpoint;
	bool has_other_pvs;				/* than when it was opened */
};

/* Without PVs, for a caller that adds them to view->copies. */
void metadata_view_init(struct metadata_view *view, const char *vg, const char *vg_uuid,
			uint64_t pvs_hash);
/* From a list that LVM has made on this node. 0 or -ENOMEM. */
int metadata_view_open(struct metadata_view *view, const char *vg, const struct vgtext_pvs *pvs,
		       struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * Runs LVM to find the PVs. @options select its devices; a NULL-terminated list, or NULL.
 * -ENOENT: no PV of @vg is visible. -ENOTUNIQ: only copies are.
 */
int metadata_view_scan(struct metadata_view *view, const char *vg, char *const *options,
		       struct cm_errmsg *err) CM_MUST_CHECK;
/* The same, for a caller that needs the other members of @devices. */
int metadata_view_scan_with(struct metadata_view *view, const char *vg, struct vg_devices *devices,
			    struct cm_errmsg *err) CM_MUST_CHECK;
/* Reads the same devices again. Returns whether anything has changed. */
bool metadata_view_refresh(struct metadata_view *view);
void metadata_view_close(struct metadata_view *view);

/* Is this PV of the VG in a state from before the last checkpoint? */
bool metadata_view_is_rolled_back(const struct metadata_view *view,
				  const struct metadata_copy *copy);
/* The first such PV, or NULL. With @is_new, only one that the VG has no tag for. */
const struct metadata_copy *metadata_view_rolled_back(const struct metadata_view *view,
						      bool is_new);

/* The version of view->newest, with a base of 0. */
struct metadata_witness metadata_view_version(const struct metadata_view *view);

/* As metadata_view_open(), but the view may be empty if all PVs still hold version @seqno. */
int metadata_view_open_known(struct metadata_view *view, const char *vg,
			     const struct vgtext_pvs *pvs, uint64_t seqno,
			     struct cm_errmsg *err) CM_MUST_CHECK;

/* Notes that a restore of all PVs has undone checkpoint @seqno, or 0. Returns the highest one. */
uint64_t metadata_view_undone(const struct metadata_view *view, uint64_t seqno);

/* Has the last commit missed a PV, without a flag or a mark that would lead to another commit? */
bool metadata_view_has_torn_commit(const struct metadata_view *view);

#endif
