/* SPDX-License-Identifier: GPL-2.0-only */
/* lun_rules.h - is a device with a PV's label the LUN that the cluster uses for that PV? Pure. */
#ifndef CM_DEVICE_LUN_RULES_H
#define CM_DEVICE_LUN_RULES_H

#include <stddef.h>
#include <stdint.h>

/* What is known about one device. The LUN_PEER_ values travel between nodes. */
enum lun_fact {
	/* Another node ... */
	LUN_PEER_SAME		= 1 << 0,	/* is bound to it, as a WWID or a mark shows */
	LUN_PEER_MARKED		= 1 << 1,	/* has written a mark to its own LUN */
	LUN_PEER_CUT_OFF	= 1 << 2,	/* has tables on a LUN that it cannot mark */
	LUN_PEER_KNEW_IT	= 1 << 3,	/* was last bound to this WWID */
	LUN_PEER_KNEW_OTHER	= 1 << 4,	/* was last bound to another WWID */
	LUN_PEER_LEFT_IT	= 1 << 5,	/* has seen the PV move away from this WWID */
	LUN_PEER_GUESSED	= 1 << 6,	/* has marked a LUN whose binding is provisional */
	LUN_PEER_MARKS		= LUN_PEER_MARKED | LUN_PEER_GUESSED,
	LUN_PEER_FACTS		= (1 << 7) - 1,
	/* This node ... */
	LUN_INHERITED		= 1 << 7,	/* has tables on it from before any binding */
	LUN_KNEW_IT		= 1 << 8,	/* was last bound to it */
	LUN_KNEW_OTHER		= 1 << 9,	/* to another WWID, or a disk that it still has */
	LUN_MAPS_IT		= 1 << 10,	/* has tables on it, and was bound to it */
	LUN_MAPS_OTHER		= 1 << 11,	/* has tables on the device of the other */
	LUN_WAS_COPY		= 1 << 12,	/* has found it to be a copy before */
	LUN_UNCHECKED		= 1 << 13,	/* got an error from a node, or from the device */
	LUN_NAMED		= 1 << 14,	/* was told by the administrator to take it */
};

/* The values are stored in /run. */
enum lun_verdict { LUN_ACCEPTED, LUN_COPY, LUN_CHANGED, LUN_UNPROVEN, LUN_AMBIGUOUS };

struct lun_case {
	uint32_t pv;		/* an index; each case of one PV is another LUN */
	uint32_t facts;
	enum lun_verdict verdict;
};

/*
 * Sets the verdicts for all devices of a VG that has @pv_count PVs. At most one is accepted for
 * each PV. @may_move: an unused VG whose PVs are all on new LUNs is taken to have moved there.
 */
void lun_rules_apply(struct lun_case *cases, size_t count, uint32_t pv_count, bool may_move);

/* Why a device is not used, as a clause. */
const char *lun_verdict_text(enum lun_verdict verdict);

#endif
