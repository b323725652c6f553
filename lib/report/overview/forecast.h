/* SPDX-License-Identifier: GPL-2.0-only */
/* forecast.h - the merged reports as the input of survival_compute(). Pure. */
#ifndef CM_FORECAST_H
#define CM_FORECAST_H

#include "lib/report/eviction.h"
#include "lib/report/overview/merge.h"
#include "lib/report/survival.h"

struct forecast_lv {
	const char *name, *type;
	const struct reported_vg *vg;
	struct volume *volume;	/* NULL for an LV of LVM's own types */
};

enum pv_loss { PV_KEPT, PV_LOST_ALONE, PV_LOST_WITH_ARRAY };

/* It ends with its merge. The PVs are in the order of the merge. */
struct forecast {
	struct merge *merge;
	struct survival_cluster cluster;
	struct forecast_lv *lv;	/* as cluster.lv */
	struct fate *fate;	/* likewise, of the last forecast_run() */
	enum pv_loss *loss;	/* as cluster.pv; the input of forecast_run() */
	bool *is_lost;		/* likewise, for survival_compute() */
};

void forecast_open(struct forecast *forecast, struct merge *merge);
/* Overrides what the @node, as a mask, has reported of the PV with @uuid. */
void forecast_set_reached(struct forecast *forecast, uint64_t node, const char *uuid);
/* Computes the fates without the @nodes and the PVs of its member loss, which it then clears. */
void forecast_run(struct forecast *forecast, uint64_t nodes, bool is_ideal);
struct eviction_verdict forecast_eviction(const struct forecast *forecast, uint64_t node);

/* ---- what_if.c ---- */

/* Returns "counts" and "lvs" of the last run; with @max, only so many that do not continue. */
json_t *forecast_describe(const struct forecast *forecast, size_t max);
/* Runs it for an array of the view, with all other PVs that report the same array. */
void forecast_array(struct forecast *forecast, const struct view_array *array, bool is_ideal);
/* Returns the answer of overview_what_if(). */
json_t *what_if_answer(struct merge *merge, char *const *losses, struct cm_errmsg *err);

#endif
