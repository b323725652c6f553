/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * shared_vgs.h - the shared VGs that this node has seen, started or not, also in earlier boots.
 * doc/internals/cluster-view.md describes the list.
 */
#ifndef CM_CLVMD_SHARED_VGS_H
#define CM_CLVMD_SHARED_VGS_H

#include "daemons/clvmd/worker/work.h"
#include "lib/report/overview/doc.h"

/* The request "vg-forget VG removed|missing". It replies with the number of VGs that matched. */
extern const struct work_ops work_vg_forget_ops;
/* For the boot: says "vg NAME" for each one that has not ended. It needs no daemon. */
extern const struct work_ops work_known_vgs_ops;
/* The request "vg-starting VG": -EINPROGRESS while its start is pending (autostart.h). */
extern const struct work_ops work_vg_starting_ops;
/* The request "vg-fate VG_UUID". It replies "removed AGE_MS", "listed AGE_MS" or nothing. */
extern const struct work_ops work_vg_fate_ops;

/* Runs LVM. Returns 0, JOB_DEFERRED if some VG is not started here, or an error with @err. */
int shared_vgs_update(struct cm_errmsg *err) CM_MUST_CHECK;
/* A new reference to the VGs by UUID, or NULL if LVM has not listed them in this boot. */
json_t *shared_vgs_listed(void);

/*
 * shared_vgs_scan.c: fills in the object @scan with what LVM finds now. 0 or an error with @err.
 *
 *	shared		VG UUID -> { name, pvs, and any of them that are unseen }, unless exported
 *	vgs		the set of the UUIDs of all VGs
 *	pvs		the set of the UUIDs of the PVs that are in those VGs or unused
 */
int shared_vgs_scan(json_t *scan, struct cm_errmsg *err) CM_MUST_CHECK;
/* Does @scan show that @vg, which it lacks as a shared VG, was given up on purpose? Pure. */
bool shared_vg_has_ended(const json_t *scan, const char *uuid, const json_t *vg);
/* And that it cannot return, because all its PVs have another use or none? */
bool shared_vg_is_removed(const json_t *scan, const char *uuid, const json_t *vg);

#endif
