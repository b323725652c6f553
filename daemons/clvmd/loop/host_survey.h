/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_survey.h - collects a report from every node, for the cluster view. The main loop only
 * passes the packed reports on. doc/internals/cluster-view.md has the protocol.
 */
#ifndef CM_CLVMD_HOST_SURVEY_H
#define CM_CLVMD_HOST_SURVEY_H

#include "daemons/clvmd/common/cvw.h"
#include "daemons/clvmd/loop/child.h"
#include "daemons/clvmd/loop/peer_report.h"
#include "lib/cluster/clu.h"
#include "lib/daemon/ctl.h"

struct host;

/* Zero at first. */
struct survey {
	/* This node's report */
	struct child worker;
	struct survey_text own;
	uint64_t started_ms, news_ms;
	uint64_t asked_ms, patience_ms;	/* of the last request */
	bool is_wanted;			/* by another node */
	/* For this node's clients */
	uint32_t client_count;
	struct survey_client {
		struct ctl_conn *conn;
		uint64_t round_ms, end_ms;
	} client[CTL_CONNS_MAX];
	struct peer_report peer[CLU_NODES_MAX];
	uint64_t round_ms, delivered_round_ms;
	struct loop_timer timer;
};

/*
 * The control verb "survey [end_ms=TIME]", by cm_clock_ms(). Answers node= and name= for each node,
 * then error= unless its report is fresh, and age_ms= and data= lines if it has a usable one.
 */
void survey_start(struct host *h, struct ctl_conn *conn, const struct ctl_req *req);
/* Returns whether @msg was a notice of the survey. */
bool survey_receive(struct host *h, uint32_t from, const struct cvw_msg *msg);
/* This node's state has changed, so its earlier reports cannot stand in for a late one. */
void survey_outdate(struct host *h);
/* After a change of the membership. */
void survey_view(struct host *h);

#endif
