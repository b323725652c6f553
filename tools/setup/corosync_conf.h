/* SPDX-License-Identifier: GPL-2.0-only */
/* corosync_conf.h - reads, writes and updates corosync.conf(5). Pure. */
#ifndef CM_SETUP_COROSYNC_CONF_H
#define CM_SETUP_COROSYNC_CONF_H

#include "lib/daemon/paths.h"
#include "tools/setup/plan.h"

#define COROSYNC_NODES_MAX	64U

struct corosync_node {
	unsigned int id;
	const char *name, *address, *link;	/* "" if absent; the last is on link 1 */
};

struct corosync_conf {
	const char *cluster;		/* "" if absent */
	unsigned int token_ms;
	const char *quorum_host;	/* NULL without a quorum device */
	unsigned int quorum_sync_ms;	/* only written */
	unsigned int tie_breaker;	/* of the quorum device: a node ID, or 0 for the lowest */
	/* These are only read. */
	bool has_two_node, has_auto_tie_breaker, has_third_link, has_no_tls;
	struct corosync_node node[COROSYNC_NODES_MAX];
	unsigned int node_count;
};

/* Ignores what it does not know. @text may be NULL. */
void corosync_conf_read(const char *text, struct corosync_conf *conf);
/* Is it absent, or the package's example, which no other node can join? */
bool corosync_conf_is_unused(const struct corosync_conf *conf);
const char *corosync_conf_write(const struct corosync_conf *conf);
/* Returns NULL if @conf has no such node. */
const struct corosync_node *corosync_conf_node(const struct corosync_conf *conf, unsigned int id);
/* Does one of its two nodes keep quorum alone? */
bool corosync_conf_needs_two_node(const struct corosync_conf *conf);
/* @text with the nodes and the tie-breaker of @conf, and the quorum rules for their number. */
const char *corosync_conf_update(const char *text, const struct corosync_conf *conf);

#endif
