/* SPDX-License-Identifier: GPL-2.0-only */
/* forecast.h - the merged reports as the input of survival_compute(). Pure. */
#ifndef CM_FORECAST_H
#define CM_FORECAST_H

#include "lib/report/eviction.h"
#include "lib/report/overview/merge.h"
#include "lib/report/survival.h"

struct forecast_lv {
	const char *name, *type;
	const json_t *vg, *listed;
	json_t *entry;		/* in the view, or NULL for an LV of LVM's own types */
};

struct forecast {
	const struct merge *merge;
	struct survival_cluster cluster;
	struct forecast_lv *lv;	/* as cluster.lv */
	struct fate *fate;	/* likewise, of the last forecast_run() */
	bool *is_lost;		/* as cluster.pv */
	json_t *index;		/* "nodes", "vgs", "pvs" or "lvs" -> name or UUID -> index */
	struct dm_pool *mem;
};

void forecast_open(struct forecast *forecast, const struct merge *merge);
void forecast_close(struct forecast *forecast);
/* 0 if there is no node of that name. */
uint64_t forecast_node(const struct forecast *forecast, const char *name);
/* Overrides what @node has reported of the PV with @uuid. */
void forecast_set_reached(struct forecast *forecast, const char *node, const char *uuid);
/* @pvs is an array of PVs of the view, or NULL. Unless "alone", each fails with its array. */
void forecast_run(struct forecast *forecast, const json_t *pvs, uint64_t nodes, bool is_ideal);
struct eviction_verdict forecast_eviction(const struct forecast *forecast, const char *node);

/* what_if.c: "counts" and "lvs" of the last run; with @max, only so many that do not continue. */
json_t *forecast_describe(const struct forecast *forecast, size_t max);
/* forecast_run() for an array of the view, with all other PVs that report the same array. */
void forecast_array(struct forecast *forecast, const json_t *array, bool is_ideal);
/* The answer of overview_what_if(). */
json_t *what_if_answer(const struct merge *merge, char *const *losses, struct cm_errmsg *err);

#endif
