/* SPDX-License-Identifier: GPL-2.0-only */
/* corosync_conf.h - reads, writes and extends corosync.conf(5). Pure. */
#ifndef CM_SETUP_COROSYNC_CONF_H
#define CM_SETUP_COROSYNC_CONF_H

#include "tools/setup/plan.h"

#define COROSYNC_CONF		"/etc/corosync/corosync.conf"
#define COROSYNC_NODES_MAX	64U

struct corosync_node {
	unsigned int id;
	const char *name, *address;	/* "" if absent */
};

struct corosync_conf {
	const char *cluster;		/* "" if absent */
	unsigned int token_ms;
	const char *quorum_host;	/* NULL without a quorum device */
	unsigned int quorum_sync_ms;	/* only written */
	unsigned int tie_breaker;	/* likewise: a node ID, or 0 for the lowest */
	bool has_more_links, has_no_tls;	/* only read */
	struct corosync_node node[COROSYNC_NODES_MAX];
	unsigned int node_count;
};

/* Ignores what it does not know. @text may be NULL. */
void corosync_conf_read(const char *text, struct corosync_conf *conf);
/* Is it absent, or the package's example, which no other node can join? */
bool corosync_conf_is_unused(const struct corosync_conf *conf);
const char *corosync_conf_write(const struct corosync_conf *conf);
/* @text with the nodes of @conf that follow its own, and without settings for their old number. */
const char *corosync_conf_extend(const char *text, const struct corosync_conf *conf);

#endif
