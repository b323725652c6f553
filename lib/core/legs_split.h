/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_split.h - whether the storage is split between this node and one that shares no mirror with
 * it. Both read the labels of the same PVs (doc/internals/sites.md).
 */
#ifndef CM_CORE_LEGS_SPLIT_H
#define CM_CORE_LEGS_SPLIT_H

#include "lib/core/cml_int.h"

#define LEGS_ABSENCE_MS 60000u	/* the longest wait for the member to which we have yielded */

/* Asks the members that @dispute has not asked yet. */
enum legs_verdict legs_split_judge(struct cml *log, struct legs_dispute *dispute);
/*
 * When a mirror that still uses a lost domain must poll its legs, or UINT64_MAX. An idle one would
 * otherwise meet the split after the decision has expired.
 */
uint64_t legs_split_review_ms(const struct cml *log);
/* A restarted cmirrord must not open the log yet, because that would drop the winning site. */
bool legs_split_holds_open(struct cml *log);
/* It waits for the end of a split, and not just for answers. */
bool legs_split_has_yielded(const struct cml *log);

#endif
