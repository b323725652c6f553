/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * steps.h - the commands that take the nodes from their surveyed state to the layout. Pure.
 *
 * A finished cluster needs no step. Each prefix of the list leaves a state from which a new survey
 * leads to the rest. No text or command has a secret; only the input and the source's output do.
 */
#ifndef CM_SETUP_STEPS_H
#define CM_SETUP_STEPS_H

#include "tools/setup/layout.h"

/* Bit N is node N of the plan. The quorum device follows, and then the nodes that leave. */
typedef uint64_t host_set;
#define HOST_QUORUM_DEVICE	(UINT64_C(1) << PLAN_NODES_MAX)
#define HOST_LEAVER(nr)		(HOST_QUORUM_DEVICE << 1 << (nr))

struct step {
	struct step *next;
	host_set hosts;		/* they run it at the same time */
	const char *text;	/* for people: "start corosync" */
	const char *command;	/* for sh -e */
	const char *input;	/* or NULL */
	host_set source_host;	/* if set, the last line that @source prints there is the input */
	const char *source;
	const char *diff;	/* of a file, or NULL */
	const char *advice;	/* after a failure, or NULL */
	bool is_wait;		/* it changes nothing, and is repeated until it succeeds */
};

struct steps {
	const struct layout *layout;
	struct step *first, *last;
};

/* Commands that change nothing, and must succeed before the first change. */
struct steps steps_of_checks(const struct layout *layout);
struct steps steps_of_fence_checks(const struct layout *layout);	/* a part of those */
struct steps steps_of_changes(const struct layout *layout);
struct steps steps_of_fence_changes(const struct layout *layout);	/* a part of those */
/* Ends the cluster on all its nodes. With @erases, its LUNs become blank. */
struct steps steps_of_take_down(const struct layout *layout, bool erases);

/* "n1 n2" */
const char *hosts_text(const struct layout *layout, host_set hosts);

/* ---- for the files that make steps ---- */

host_set host_of(const struct layout *layout, const struct layout_node *node);
host_set hosts_all(const struct layout *layout);
host_set hosts_joining(const struct layout *layout);	/* those that are no members yet */
static inline host_set hosts_first(host_set hosts)
{
	return hosts & -hosts;
}

/* The nodes on which the VG's lockspace runs. */
host_set hosts_with_vg(const struct layout *layout);

/* Adds nothing without hosts. The same step as the last one only adds its hosts to that. */
void step_add(struct steps *steps, struct step step);
/* A step whose text is its command. */
void step_add_command(struct steps *steps, host_set hosts, const char *command);
/* A command that puts its input at @path, and keeps another file that it finds there. */
const char *step_install_command(const char *path, const char *filter, bool is_secret);
/* Writes @text to @path on @node, unless it is there already. */
void step_add_file(struct steps *steps, const struct layout_node *node, const char *path,
		   const char *text);

void steps_add_leavers(struct steps *steps);
void steps_add_config(struct steps *steps);
void steps_add_keys(struct steps *steps);
void steps_add_stops(struct steps *steps);
void steps_add_starts(struct steps *steps);
void steps_add_regions(struct steps *steps);
void steps_add_volumes(struct steps *steps);
/* The text that @node shall have. */
const char *steps_corosync_conf(const struct layout *layout, const struct layout_node *node);
/* The NVMe over Fabrics subsystems behind the LUNs of the plan, as words. */
const char *steps_nvme_subsystems(const struct layout *layout, const struct layout_node *node);

#endif
