/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * layout.h - a plan applied to the surveyed nodes: their IDs, addresses and devices, what exists
 * already, and everything that stands in the way. Pure.
 *
 * A cluster that runs or has its VG is the reference for node IDs and timeouts. Setup only extends
 * it. Any other configuration of the same cluster is left from an interrupted run, and is replaced.
 */
#ifndef CM_SETUP_LAYOUT_H
#define CM_SETUP_LAYOUT_H

#include "tools/setup/corosync_conf.h"
#include "tools/setup/survey.h"
#include "tools/setup/timeouts.h"

#define LV_TAG_UNFORMATTED "cmirror_setup_mkfs"	/* from lvcreate until mkfs has ended */

struct layout_node {
	const struct plan_host *plan;
	const json_t *facts;
	const char *name;	/* as in the plan */
	const char *hostname, *address;
	unsigned int id;	/* in corosync */
	bool is_configured;	/* its corosync.conf is that of this cluster */
	bool is_member;		/* and its corosync runs with that */
};

struct layout_lun {
	const struct plan_lun *plan;
	const json_t *on[PLAN_NODES_MAX];	/* as in facts_luns() */
	bool is_new;				/* not yet a PV of the VG, or a region */
};

struct layout {
	const struct plan *plan;
	const struct survey *survey;
	struct timeouts timeouts;
	struct layout_node node[PLAN_NODES_MAX];
	struct layout_lun lun[PLAN_LUNS_MAX];
	unsigned int node_count, lun_count;
	const struct layout_node *reference;	/* or NULL */
	struct corosync_conf corosync;		/* with all nodes */
	const char *quorum_address;
	const json_t *vg;			/* as in facts.h, or NULL */
	const char *problems, *warnings;	/* lines, or NULL */
};

/* Nothing but the problems is valid if there are any. @layout points into the arguments. */
void layout_make(const struct plan *plan, const struct survey *survey, struct layout *layout);

/* The tags of the LV, or NULL if it does not exist. */
const char *layout_lv_tags(const struct layout *layout, const char *name);
/* The text of cluster.conf for cmirror-dlmd, or NULL with @err. */
const char *layout_cluster_conf(const struct layout *layout, struct cm_errmsg *err);

/* ---- the parts of layout_make() ---- */

void layout_refuse(struct layout *layout, const char *fmt, ...) CM_PRINTF(2, 3);
void layout_warn(struct layout *layout, const char *fmt, ...) CM_PRINTF(2, 3);
void layout_requirements_check(struct layout *layout);
/* Does Pacemaker start dlm_controld and lvmlockd? */
bool layout_has_lock_resources(const struct layout *layout);
void layout_luns_find(struct layout *layout);
unsigned int layout_command_timeout_s(const struct layout *layout);
void layout_queueing_check(struct layout *layout);

#endif
