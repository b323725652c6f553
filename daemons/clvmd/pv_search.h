/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pv_search.h - where are the PVs of a VG on this node now? Only LVM can tell, because its filters
 * decide which of several paths is the PV. All probes of a VG share one answer in /run, which is
 * renewed soon after a device event, and otherwise every 15 s.
 */
#ifndef CM_CLVMD_PV_SEARCH_H
#define CM_CLVMD_PV_SEARCH_H

#include "daemons/clvmd/record.h"

/* Metadata of the record's VG, with this node's paths; free() it. NULL: none now. May block. */
char *pv_search(const struct record *record);

#endif
