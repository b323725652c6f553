/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_survey.h - collects a report from every node, for the cluster view. The main loop only
 * passes the packed reports on. doc/internals/cluster-view.md has the protocol.
 */
#ifndef CM_CLVMD_HOST_SURVEY_H
#define CM_CLVMD_HOST_SURVEY_H

#include "daemons/clvmd/common/cvw.h"
#include "daemons/clvmd/loop/child.h"
#include "lib/cluster/clu.h"
#include "lib/daemon/ctl.h"

#define SURVEY_CLIENTS_MAX	(CTL_CONNS_MAX / 2)

struct host;

struct survey_text {
	char *text;
	size_t bytes;
};

/* Zero at first. */
struct survey {
	/* This node's report */
	struct child worker;
	struct survey_text own;
	uint64_t started_ms;
	bool is_wanted;		/* by another node */
	/* While this node has clients */
	uint32_t client_count, node_count;
	struct survey_client {
		struct ctl_conn *conn;
		uint64_t end_ms;
	} client[SURVEY_CLIENTS_MAX];
	struct survey_node {
		uint32_t nodeid;
		bool is_complete;
		struct survey_text report;
	} node[CLU_NODES_MAX];
	struct loop_timer deadline;
	uint64_t end_ms;	/* no client waits longer */
	bool is_in_flight;	/* our request has not been delivered yet */
};

/*
 * The control verb "survey [end_ms=TIME]", by cm_clock_ms(). Answers node= and name= for each node,
 * and error= or data= lines.
 */
void survey_start(struct host *h, struct ctl_conn *conn, const struct ctl_req *req);
/* Returns whether @msg was the notice "survey" or "report". */
bool survey_receive(struct host *h, uint32_t from, const struct cvw_msg *msg);

#endif
