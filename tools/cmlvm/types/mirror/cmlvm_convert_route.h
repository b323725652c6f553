/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_convert_route.h - what an lvconvert asks for, from which mirror_convert_plan() decides who
 * performs it. Merges of classic snapshots do not come here.
 */
#ifndef CM_CMLVM_CONVERT_ROUTE_H
#define CM_CMLVM_CONVERT_ROUTE_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* Does every argument name an LV? Otherwise the first does, and the others are PVs. */
bool convert_takes_lvs(const struct opts *opts);
/* Do only the legs or the log change, so that the users of the LV notice nothing? */
bool convert_keeps_data(const struct opts *opts);
/* May it run on a node that is using the LV? */
bool convert_may_run_elsewhere(const struct opts *opts);
/* Does it have a positive --mirrors? */
bool convert_asks_for_legs(const struct opts *opts);
/* Does it ask for a mirror, with --type or with a positive --mirrors? */
bool convert_asks_for_redundancy(const struct opts *opts);

/*
 * Adds --type mirror where -m means that: under a mirror policy, and if @default_type says so,
 * which is LVM's setting global/mirror_segtype_default.
 */
void convert_type_complete(const struct vg_lv *lv, const char *default_type, struct opts *opts);

#endif
