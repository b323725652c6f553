/* SPDX-License-Identifier: GPL-2.0-only */
/* vg_findings.h - judges what clvmd's monitor has found out about a started VG. Pure. */
#ifndef CM_CLVMD_VG_FINDINGS_H
#define CM_CLVMD_VG_FINDINGS_H

#include "lib/daemon/scrub_summary.h"
#include "lib/report/overview/doc.h"

struct short_pv {
	const char *device;
	uint64_t size_sect, needed_sect;
};

struct vg_state {
	const char *name;
	bool is_read;		/* by the running monitor */
	bool is_stuck;		/* its next read is overdue, or has failed */
	bool has_unsynced_stop;	/* since that read, of a mirror that may not be in sync */
	bool lacks_metadata, has_working_pv, has_hung_pv;
	size_t short_pv_count;
	const struct short_pv *short_pv;
	name_set *outgrown;	/* mirrored snapshots that plain LVM has extended */
	name_set *violations;	/* LVs that are not mirrored as the policy requires */
};

/* These add findings to the report @doc. */
void vg_findings_add(json_t *doc, const struct vg_state *vg);
void scrub_findings_add(json_t *doc, const char *lv, const struct scrub_summary *scrub,
			uint64_t now_s);

#endif
