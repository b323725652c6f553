/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_cluster.h - the cluster view in cmirrorctl. */
#ifndef CM_TOOLS_CTL_CLUSTER_H
#define CM_TOOLS_CTL_CLUSTER_H

#include "lib/report/overview/overview.h"
#include "tools/ctl/ctl.h"

void print_cluster(const struct screen *screen, const json_t *view, bool shows_all);

/* ctl_health.c */
enum plugin_state print_cluster_plugin(FILE *out, const json_t *view);
const char *severity_label(const char *word);	/* "CRITICAL" */
const char *notice_label(const json_t *notice);
/* As overview_get(), with the 3 s counted from the start of this process. */
int cluster_view_get(json_t **view, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same, but it gives busy nodes 6 s more. */
int cluster_view_await(json_t **view, struct cm_errmsg *err) CM_MUST_CHECK;

/* Likewise, as overview_ask(). */
int cluster_ask(json_t **answers, struct cm_errmsg *err) CM_MUST_CHECK;

/* ctl_metrics.c: these precede those of print_metrics(). */
void print_cluster_metrics(FILE *out, const json_t *view);

/*
 * ctl_what_if.c: replaces each reported @array in a list by the UUIDs of its PVs. The view knows
 * them also while the array is down. The result lasts until the process ends.
 */
const char *reported_arrays_expand(const char *list);

#endif
