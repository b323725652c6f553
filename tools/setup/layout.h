/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * layout.h - a plan applied to the surveyed nodes: their IDs, addresses and devices, what exists
 * already, and everything that stands in the way. Pure.
 *
 * A cluster that runs or has its VG is the reference for node IDs and timeouts. Any other
 * configuration of the same cluster is left from an interrupted run, and is replaced.
 *
 * Whatever the plan states and the cluster lacks becomes a step, a problem or a difference. A
 * problem prevents every change. A difference does not, but the cluster is not "ready" with one.
 */
#ifndef CM_SETUP_LAYOUT_H
#define CM_SETUP_LAYOUT_H

#include "tools/setup/corosync_conf.h"
#include "tools/setup/survey.h"
#include "tools/setup/timeouts.h"

/* The area cannot grow later. This holds the most mirrors that can be active, with all legs. */
#define METADATA_AREA_MIB  16U
#define LV_TAG_UNFORMATTED "cmirror_setup_mkfs"	/* from lvcreate until mkfs has ended */
#define VG_TAG_TAKEN_DOWN  "cmirror_setup_down"	/* no cluster uses the VG, so setup may take it */

struct layout_node {
	const struct plan_host *plan;
	const struct surveyed_node *facts;
	const char *name;	/* as in the plan */
	const char *hostname, *address;
	const char *fence_args;	/* those for all nodes, then its own; with their secrets */
	const char *own_fence_args;
	unsigned int id;	/* in corosync */
	bool is_absent;		/* only after layout_of_fencing() */
	bool is_configured;	/* its corosync.conf is that of this cluster */
	bool is_member;		/* and its corosync runs with that */
};

/* A node of the cluster that the plan no longer has. */
struct layout_leaver {
	const char *name;	/* for ssh */
	unsigned int id;
	bool is_running;	/* it is a member of corosync */
	bool is_reachable;	/* set by the caller of layout_make() */
};

struct layout_lun {
	const struct plan_lun *plan;
	const struct surveyed_lun *on[PLAN_NODES_MAX];	/* NULL where it is away */
	const struct surveyed_lun *seen;		/* the first of those, or NULL */
	bool is_new;					/* not yet a PV of the VG, or a region */
};

struct layout {
	const struct plan *plan;
	const struct plan *kept;	/* the one that the cluster keeps, or an empty one */
	const struct survey *survey;
	struct timeouts timeouts;
	struct layout_node node[PLAN_NODES_MAX];
	struct layout_lun lun[PLAN_LUNS_MAX];
	struct layout_leaver leaver[PLAN_NODES_MAX];
	unsigned int node_count, lun_count, leaver_count;
	uint64_t fs_mib[PLAN_FILE_SYSTEMS_MAX];	/* the size that each one's LV shall have */
	const char *agent_args;			/* of the plan, with their secrets */
	const struct layout_node *reference;	/* or NULL */
	struct corosync_conf corosync;		/* with all nodes */
	const char *quorum_address;
	const struct surveyed_vg *vg;		/* or NULL */
	const char *problems, *differences, *warnings;	/* lines, or NULL */
};

/*
 * Does the plan decide this optional setting? One that no plan has stated belongs to the
 * administrator, and stays. One whose line was removed from the kept plan returns to its default.
 */
#define LAYOUT_DECIDES(layout, member) ((layout)->plan->member || (layout)->kept->member)

/* Nothing but the problems is valid if there are any. @layout points into the arguments. */
void layout_make(const struct plan *plan, const struct survey *survey, struct layout *layout);

/* Only the names of the nodes and their fence arguments, to try those alone. */
void layout_begin(const struct plan *plan, const struct survey *survey, struct layout *layout);

/*
 * Only what fencing needs, for a survey that lacks some nodes. Returns false unless the cluster
 * runs, has a power fence agent, and consists of the nodes of the plan.
 */
bool layout_of_fencing(const struct plan *plan, const struct survey *survey, struct layout *layout);
bool layout_vg_is_taken_down(const struct layout *layout);
/* Returns the LUN as @node has it, or one without any properties if it is away there. */
const struct surveyed_lun *layout_lun_on(const struct layout *layout, const struct layout_lun *lun,
					 const struct layout_node *node);
/* The tags of the LV, or NULL if it does not exist. */
const char *layout_lv_tags(const struct layout *layout, const char *name);
/* Its size, or 0. */
uint64_t layout_lv_mib(const struct layout *layout, const char *name);
/* The text of cluster.conf for cmirror-dlmd, or NULL with @err. */
const char *layout_cluster_conf(const struct layout *layout, struct cm_errmsg *err);

/* ---- the parts of layout_make() ---- */

#define layout_refuse(layout, ...)	text_add_line(&(layout)->problems, __VA_ARGS__)
#define layout_warn(layout, ...)	text_add_line(&(layout)->warnings, __VA_ARGS__)
#define layout_differ(layout, ...)	text_add_line(&(layout)->differences, __VA_ARGS__)
bool layout_node_is_listed(const struct layout_node *node, const struct corosync_node *listed);
void layout_corosync_derive(struct layout *layout);
void layout_requirements_check(struct layout *layout);
bool layout_node_wants_module(const struct layout_node *node);
/* Does Pacemaker start dlm_controld and lvmlockd? */
bool layout_has_lock_resources(const struct layout *layout);
void layout_luns_find(struct layout *layout);
/* @domain_mib: the free space of each array or site, or NULL if one is away. */
void layout_file_systems_size(struct layout *layout, const uint64_t *domain_mib,
			      unsigned int domain_count);
void layout_mount_points_check(struct layout *layout);
unsigned int layout_command_timeout_s(const struct layout *layout);
void layout_queueing_check(struct layout *layout);

#endif
