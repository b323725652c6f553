/* SPDX-License-Identifier: GPL-2.0-only */
/* rules.h - what the checks of judge.h are written with. */
#ifndef CM_REPORT_RULES_H
#define CM_REPORT_RULES_H

#include "lib/report/rules/judge.h"

#define EVERYWHERE " in corosync.conf on all nodes"

struct judge {
	const struct node_facts *facts;
	struct findings *findings;
	enum check_id check;
	size_t first;	/* of its findings */
};

#define CHECK_DECLARE(id, function, name) void check_##function(struct judge *j);
CHECKS(CHECK_DECLARE)

/* These two say nothing if the check has a finding already. */
void judge_ok(struct judge *j, const char *fmt, ...) CM_PRINTF(2, 3);
void judge_skip(struct judge *j, const char *fmt, ...) CM_PRINTF(2, 3);

/*
 * Raises a row of the table of findings, which gives the verdict. @fmt is the fact, and after a
 * newline the advice, unless that is the table's. A risk is accepted for its @subject, such as an
 * LV. With NULL, that is this node for a row of health, and the cluster for a row of the doctor.
 */
struct finding *judge_raise_for(struct judge *j, enum finding_id id, const char *subject,
				const char *fmt, ...) CM_PRINTF(4, 5);
#define judge_raise(j, id, ...) judge_raise_for(j, id, NULL, __VA_ARGS__)
void judge_relay(struct judge *j, const struct relayed_finding *from);

/* Is @section known? If not, the check is skipped, because another one says why. */
bool judge_needs(struct judge *j, enum fact_section section, const char *source);
/* Does the same where no other check would say it, with a warning. */
bool judge_wants(struct judge *j, enum fact_section section, const char *what);
/* Skips the check, and returns false, if there is no sign of a cluster. */
bool judge_needs_cluster(struct judge *j);

bool is_alone(const struct node_facts *facts);
uint32_t own_nodeid(const struct node_facts *facts);
/* Is it certain that corosync has no quorum? */
bool lacks_quorum(const struct node_facts *facts);
/* Is there one with @prefix and then @name, or with NULL any name? */
bool has_lockspace(const struct node_facts *facts, const char *prefix, const char *name);

/* Names with ", " between them. What has no room is left out. Zero at first. */
struct names {
	unsigned int count;
	char text[256];
};

void names_add(struct names *names, const char *name);
static inline const char *names_or_none(const struct names *names)
{
	return names->count ? names->text : "none";
}

/* ---- rules_daemons.c ---- */

/* Does @daemon run, and has it answered? If not, that is raised. */
bool judge_daemon(struct judge *j, enum daemon_id daemon);
/* Raises that a daemon of the cluster stack still runs a program that was upgraded. */
void judge_upgrade(struct judge *j, enum daemon_id daemon);

/* ---- rules_dlm.c ---- */

void judge_dlm_ports(struct judge *j);

/* ---- rules_heartbeat.c: the checks "fencing" and "dlm" of a node that uses cmirror-dlmd ---- */

bool uses_heartbeat(const struct node_facts *facts);
/* Such a node has neither mirrors nor snapshots. */
bool runs_without_corosync(const struct node_facts *facts);
void check_heartbeat_fencing(struct judge *j);
void check_heartbeat_dlm(struct judge *j);

/* ---- rules_view.c ---- */

/* Repeats the findings of the cluster view that belong to this check. */
void judge_view(struct judge *j);
bool view_has(const struct node_facts *facts, enum finding_id id);

#endif
