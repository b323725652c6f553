/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_request.h - a request that every node carries out on its own: one REQUEST, and one REPLY
 * from each node. Unlike an operation it names no mirror, takes no lock and is never undone, so it
 * must be safe to repeat.
 *
 * A node has a few requests of each verb under way, and further ones wait there in order. A verb
 * that hangs thus delays no other, and a worker can make a request with another verb.
 *
 * The text of a request is a worker's verb and at most two words. The table in host_request.c lists
 * the requests with their time limits, words and workers.
 */
#ifndef CM_CLVMD_HOST_REQUEST_H
#define CM_CLVMD_HOST_REQUEST_H

#include "base/pool.h"
#include "daemons/clvmd/common/cvw.h"
#include "daemons/clvmd/loop/child.h"
#include "lib/cluster/clu.h"
#include "lib/daemon/ctl.h"

#define REQUEST_VERB_BYTES	32

struct host;

struct request_job {		/* free while its child is not running */
	struct host *host;
	struct child child;
	struct cvw_msg reply;
	char verb[REQUEST_VERB_BYTES];
	uint64_t late_ms;	/* the node that has asked waits until then */
};

/* One that was made on this node. */
struct request {
	struct ctl_conn *conn;	/* NULL = free */
	struct cvw_msg msg;
	char verb[REQUEST_VERB_BYTES];
	uint64_t serial;
	uint32_t busy_count, resend_count;	/* of nodes that had no worker for it */
	uint64_t deadline_ms;	/* 0 while it waits for its turn */
	uint32_t pending_count, pending[CLU_NODES_MAX];	/* nodes that have not replied */
};

/* Zero at first. */
struct requests {
	uint64_t last_number;
	struct pool made, jobs;
};

/* Returns how long the node that asks waits for the replies to the request @text. */
uint64_t request_limit_ms(const char *text);
/* Its upper half is the id of this node. */
uint64_t request_id_next(struct host *h);
/* The control verb "request text=...". Answers node=, nodeid=, code= and text= for each node. */
void request_start(struct host *h, struct ctl_conn *conn, const char *text);
/* A REQUEST or a REPLY. */
void request_message(struct host *h, uint32_t from, const struct cvw_msg *msg);
void request_tick(struct host *h, uint64_t now_ms);

#endif
