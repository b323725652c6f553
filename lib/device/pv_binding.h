/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pv_binding.h - which LUN this node takes for a PV of a shared VG, and which it has refused.
 *
 * clvmd writes these records (doc/internals/identity.md), and pvdev_open() obeys them. Each is a
 * file in /run that is replaced by rename. No function reads a PV.
 */
#ifndef CM_DEVICE_PV_BINDING_H
#define CM_DEVICE_PV_BINDING_H

#include "base/assert.h"
#include "lib/device/lun_id.h"

#define PV_BINDING_DIR CM_RUN_DIR "/luns"

struct pv_binding {
	struct lun_id lun;
	uint64_t dev;		/* where it was last found */
	uint64_t lockspace;	/* the instance under which it was proven; 0 = an earlier boot */
	uint64_t flags;
};

#define PV_BINDING_PROVISIONAL	1U	/* a node could not answer, so each search asks again */
#define PV_BINDING_LAPSED	2U	/* the others may have chosen another LUN meanwhile */

struct pv_refusal {
	uint64_t verdict;	/* enum lun_verdict */
	uint64_t at_ms;		/* cm_clock_ms() */
};

/* Stands for a dashed PV UUID, here and between nodes. */
uint64_t pv_key(const char *pv_uuid);

/* These return whether there is one. A WWID is also recalled from earlier boots. */
bool pv_binding_read(uint64_t key, struct pv_binding *binding);
bool pv_binding_recall(uint64_t key, struct pv_binding *binding);
bool pv_refusal_read(uint64_t key, const struct lun_id *lun, struct pv_refusal *refusal);
/* Is @wwid among the last few that the PV had before its present one? */
bool pv_binding_has_left(uint64_t key, uint64_t wwid);

/* 0 or a negative errno. A binding ends the refusal of its LUN. */
int pv_binding_write(uint64_t key, const struct pv_binding *binding) CM_MUST_CHECK;
int pv_refusal_write(uint64_t key, const struct lun_id *lun,
		     struct pv_refusal refusal) CM_MUST_CHECK;
/* Keeps @wwid, which may be 0, for later boots. Waits for the system disk. */
int pv_binding_persist(uint64_t key, uint64_t wwid) CM_MUST_CHECK;
/* Removes the binding and the refusals of this boot. */
void pv_binding_forget(uint64_t key);

/* Was the PV last found on the LUN of @dev, whatever label that has now? */
bool pv_binding_was_on(const char *pv_uuid, dev_t dev);
/* Is @dev refused for this PV, or is the PV bound to another LUN? */
bool pv_binding_excludes(const char *pv_uuid, dev_t dev);

#endif
