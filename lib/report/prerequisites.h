/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * prerequisites.h - what a node needs, besides its storage, to survive a failure or a reboot.
 *
 * The doctor and clvmd's report both use these rules, so they cannot disagree. A *_judge() function
 * is pure, and a *_look() function reads files without asking a daemon.
 */
#ifndef CM_REPORT_PREREQUISITES_H
#define CM_REPORT_PREREQUISITES_H

#include <stdio.h>

#include "lib/report/finding_table.h"
#include "lib/report/reply.h"

#define DLM_CONF_FILE		"/etc/dlm/dlm.conf"
#define COROSYNC_CONF_FILE	"/etc/corosync/corosync.conf"
#define DLM_CLUSTER_DIR		"/sys/kernel/config/dlm/cluster"
/* The device of cmirrorctl setup. Its agent is scripts/units/fence, and the real one follows. */
#define FENCE_DEVICE		"power"
#define FENCE_AGENT_KEY		"agent="
#define DLM_CONTROLD_PIDFILE	"/run/dlm_controld/dlm_controld.pid"

/* ---- prerequisites.c ---- */

struct finding_sink {
	void (*fn)(void *ctx, enum finding_id id, const char *text, const char *advice);
	void *ctx;
};

/* With NULL for @advice, that of the table. */
void finding_say(const struct finding_sink *sink, enum finding_id id, const char *advice,
		 const char *fmt, ...) CM_PRINTF(4, 5);

struct votes {
	uint32_t node_count, member_count;
	uint64_t listed;	/* of all nodes; 0 if that is unknown */
	uint64_t present, expected, needed;
	bool is_two_node, waits_for_all, has_tie_breaker;
	bool may_shrink;	/* last_man_standing or allow_downscale */
};

void votes_judge(const struct finding_sink *sink, const struct votes *votes);

struct boot_unit {
	const char *id;		/* "dlm.service" */
	bool is_enabled;
};

/* @units are those that the node uses. */
void boot_judge(const struct finding_sink *sink, const struct boot_unit *units, size_t count);

/* The finding for a @key of cmirror.conf or corosync.conf that differs between nodes. */
enum finding_id setting_finding(const char *key);

/* ---- fence_devices.c ---- */

/*
 * Parses dlm.conf, or NULL, as dlm_controld does. No object has an argument, which may be secret:
 *	agent=PROGRAM [helper=PROGRAM has_helper] is_found is_for_all [digest]
 *	connect=NODEID digest fixed	the last leaves out what our helper reads for each fencing
 *	bad_line=NUMBER		where dlm_controld stops reading
 */
void fence_devices_parse(FILE *file, struct reply *devices);

/*
 * The same for DLM_CONF_FILE. dlm_controld reads a node's devices when it first sees that node, and
 * does not reveal them. With @records, their digests are therefore kept in /run, and this adds:
 *	changed=NODEID had_device
 *	unverified=1		the file was changed before the first record
 * Returns 0 or a negative errno.
 */
int fence_devices_look(bool records, struct reply *devices) CM_MUST_CHECK;

/* Does dlm_controld find a fence device in this @text of dlm.conf? NULL is an absent file. */
bool fence_devices_are_named(const char *text);
/* Debian's package of the agents does not depend on ipmitool, although some fail without it. */
bool fence_agent_needs_ipmitool(const char *agent, const char *arguments);

struct fence_target {
	uint32_t nodeid;
	const char *name;
};

/* @targets are the other nodes. @has_pacemaker: its fencer runs here. */
void fence_devices_judge(const struct finding_sink *sink, const struct reply *devices,
			 const struct fence_target *targets, size_t count, bool has_pacemaker);

/* As execvp() would with @search for its PATH. @path has PATH_MAX bytes. */
bool program_find(const char *name, const char *search, char *path);

/* ---- dlm_ports.c ---- */

enum dlm_link { DLM_LINK_NONE, DLM_LINK_WORKS, DLM_LINK_STUCK };

/* The worst of the connections to @address on @port, by the text of /proc/net/tcp or tcp6. */
enum dlm_link dlm_link_state(const char *table, const char *address, uint32_t port);
/* Adds blocked=NODEID port for each node that the DLM cannot reach. It opens no connection. */
void dlm_ports_look(struct reply *blocked);
void dlm_port_say(const struct finding_sink *sink, const char *node, uint32_t port);

#endif
