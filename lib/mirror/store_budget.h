/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * store_budget.h - whether several changes of stores fit into a VG together.
 *
 * LVM's allocator can try only one at a time. This counts the free extents of each failure domain
 * instead, and keeps the legs of a store apart. It knows no stripes or allocation policies, so it
 * can admit what LVM refuses. Pure.
 */
#ifndef CM_MIRROR_STORE_BUDGET_H
#define CM_MIRROR_STORE_BUDGET_H

#include "lib/metadata/vg_model.h"

struct store_budget;

/* NULL without memory. It points into @model; free() it. */
struct store_budget *store_budget_read(const struct vg_model *model);

/* These take the extents. After a failure the budget is of no further use. */
bool store_budget_extend(struct store_budget *budget, const struct mir_snapshot *snapshot,
			 uint64_t extents);
/* A second leg and a log for an unmirrored store. */
bool store_budget_mirror(struct store_budget *budget, const struct mir_snapshot *snapshot);

#endif
