/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * plan.h - the cluster that the administrator asks for. doc/setup.md specifies the file. Pure.
 *
 * No message repeats the value of a fence agent's argument, because it may be a password.
 */
#ifndef CM_SETUP_PLAN_H
#define CM_SETUP_PLAN_H

#include <stdint.h>

#include "base/counted.h"
#include "base/err.h"
#include "tools/setup/text.h"

#define PLAN_NODES_MAX		31U
#define PLAN_LUNS_MAX		128U
#define PLAN_FILE_SYSTEMS_MAX	16U
#define PLAN_BYTES_MAX		65536U
#define GFS2_MIB_PER_NODE	32U	/* a small journal, and room for files */
#define PLAN_HIDDEN		"********"	/* in place of a secret that the nodes have */

/* In all of these, a text that the plan does not give is NULL, and a number 0. */
struct plan_host {
	const char *name;	/* for ssh */
	const char *address;	/* on the cluster network */
	const char *link;	/* its address on a second one */
	const char *site;
	const char *fence_args;	/* words KEY=VALUE */
	unsigned int line;
};

struct plan_lun {
	const char *path;
	const char *domain;	/* a site, or the name of an array */
	bool is_heartbeat;
	unsigned int line;
};

struct plan_file_system {
	const char *name, *mount_point;
	uint64_t size_mib;	/* 0 for "all" */
	unsigned int line;
};

enum plan_fencing { FENCING_UNSET, FENCING_AGENT, FENCING_HEARTBEAT, FENCING_PACEMAKER };

struct plan {
	const char *cluster, *vg;
	struct plan_host node[PLAN_NODES_MAX], quorum_device;
	struct plan_lun lun[PLAN_LUNS_MAX];
	struct plan_file_system file_system[PLAN_FILE_SYSTEMS_MAX];
	unsigned int node_count, lun_count, file_system_count;
	enum plan_fencing fencing;
	const char *agent, *agent_args, *watchdog;
	const char *mail;		/* addresses, as in cmirror.conf */
	const char *preferred;		/* by default the first site */
	unsigned int mirrors;		/* by default 1 */
	bool sets_mirrors;
	unsigned int failover_s, token_s;
	unsigned int fencing_line, preferred_line, watchdog_line, mirrors_line;
};

/*
 * Reads the @len bytes of a plan file, and checks it. Returns 0, or -EINVAL with the cause in @err,
 * after "line N: " unless something is missing. @plan is undefined then.
 */
int plan_parse(const char *text, size_t len, struct plan *plan,
	       struct cm_errmsg *err) CM_MUST_CHECK;
/* The same for a plan that is not complete yet, without the rules that span several lines. */
int plan_parse_lines(const char *text, size_t len, struct plan *plan,
		     struct cm_errmsg *err) CM_MUST_CHECK;
/* Those rules, and their parts in the order in which it applies them. */
typedef int plan_check_fn(struct plan *plan, struct cm_errmsg *err);
plan_check_fn plan_check, plan_check_nodes, plan_check_luns, plan_check_fencing;
/* A file that describes the same cluster, with PLAN_HIDDEN for each secret. */
const char *plan_print(const struct plan *plan);
/* Sets @err, and returns -EINVAL. @line may be 0. */
int plan_refuse(struct cm_errmsg *err, unsigned int line, const char *fmt, ...) CM_PRINTF(3, 4);

bool plan_is_host_name(const char *name);
bool plan_is_site_name(const char *name);
unsigned int plan_site_count(const struct plan *plan);
bool plan_has_secret(const struct plan *plan);
/* A file's @text with asterisks for the values of arguments such as password=. */
const char *plan_hide_arguments(const char *text);
/* An agent's output with asterisks for the passwords among its @arguments, wherever they stand. */
const char *plan_hide_secrets(const char *arguments, const char *text);

#endif
