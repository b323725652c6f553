/* SPDX-License-Identifier: GPL-2.0-only */
/* o2cb_conf.h - the configuration files of ocfs2-tools, and the files of cmirror-dlmd. */
#ifndef CM_DAEMON_O2CB_CONF_H
#define CM_DAEMON_O2CB_CONF_H

#include <netinet/in.h>
#include <stdio.h>

#include "base/err.h"
#include "lib/daemon/paths.h"
#include "lib/format/heartbeat.h"

#define O2CB_CLUSTER_CONF	"/etc/ocfs2/cluster.conf"
#define O2CB_DEFAULTS		"/etc/default/o2cb"
#define DLMD_SOCKET		CM_RUN_DIR "/cmirror-dlmd.sock"
#define DLMD_ERROR_FILE		CM_RUN_DIR "/cmirror-dlmd.error"	/* of a failed start */
#define O2CB_CLUSTER_NAME_MAX	16u

struct o2cb_conf {
	char cluster[HB_NAME_MAX + 1];
	uint32_t threshold;
	uint32_t self;
	uint32_t nodes;			/* the numbers that are in use */
	struct o2cb_conf_node {
		char name[HB_NAME_MAX + 1];
		struct sockaddr_in address;
	} node[HB_NODES];
};

/* Reads both files for this host. Returns 0 or a negative errno; @err names the file and line. */
int o2cb_conf_read(struct o2cb_conf *conf, struct cm_errmsg *err) CM_MUST_CHECK;
/* The same from seekable streams. @defaults may be NULL. @conf is undefined after an error. */
int o2cb_conf_parse(FILE *cluster_conf, FILE *defaults, const char *hostname,
		    struct o2cb_conf *conf, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
