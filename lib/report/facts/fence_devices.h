/* SPDX-License-Identifier: GPL-2.0-only */
/* fence_devices.h - the fence devices of dlm.conf, and those that dlm_controld has loaded. */
#ifndef CM_REPORT_FENCE_DEVICES_H
#define CM_REPORT_FENCE_DEVICES_H

#include <stdint.h>
#include <stdio.h>

#include "base/assert.h"
#include "lib/daemon/paths.h"

#define DLM_CLUSTER_DIR		"/sys/kernel/config/dlm/cluster"
/* The device of cmirrorctl setup. Its agent is scripts/units/fence, and the real one follows. */
#define FENCE_DEVICE		"power"
#define FENCE_AGENT_KEY		"agent="
#define FENCE_ERROR_FILE	"/run/cmirror/fence-error"	/* which that script writes */
#define FENCE_NODES_MAX		128U

/* It holds only digests of the agents' arguments, which may be secret. */
struct fence_devices {
	uint32_t bad_line;	/* where dlm_controld stops reading, or 0 */
	uint64_t all_digest;	/* of the line fence_all, or 0 */
	bool is_for_all;	/* by that line, or by dlm_controld's default */
	bool is_unverified;	/* the file was changed before the first record */
	uint32_t agent_count, connection_count, change_count;
	struct fence_agent {	/* each is listed once */
		char path[256];
		bool is_found, lacks_ipmitool;
	} agent[32];
	struct fence_connection {
		uint32_t nodeid;
		uint64_t digest;
		uint64_t fixed;	/* leaves out what our helper reads for each fencing */
	} connection[4 * FENCE_NODES_MAX];
	struct fence_change {	/* the file has other devices for this node than dlm_controld */
		uint32_t nodeid;
		bool had_device;
	} change[FENCE_NODES_MAX];
};

/* Parses dlm.conf, or NULL, as dlm_controld does. @devices is zero at first. */
void fence_devices_parse(FILE *file, struct fence_devices *devices);

/*
 * Parses DLM_CONF, and finds the changes. dlm_controld reads a node's devices when it first
 * sees that node, and does not reveal them. With @records, their digests are therefore kept in
 * /run. Returns 0 or a negative errno.
 */
int fence_devices_read(bool records, struct fence_devices *devices) CM_MUST_CHECK;

/* Does dlm_controld find a fence device in this @text of dlm.conf? NULL is an absent file. */
bool fence_devices_are_named(const char *text);
/* Debian's package of the agents does not depend on ipmitool, although some fail without it. */
bool fence_agent_needs_ipmitool(const char *agent, const char *arguments);

/* Searches as execvp() would with @search for its PATH. @path has PATH_MAX bytes. */
bool program_find(const char *name, const char *search, char *path);

#endif
