/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_command.h - relays the lines of lib/daemon/command_stream.h between a client on this node
 * and a worker on another. They travel as the REQUEST "command NODEID LINE" and as REPLY messages.
 *
 * Only the first line creates a worker, so no command runs twice. If either node leaves the
 * membership, the worker's input ends, and the client gets an error.
 */
#ifndef CM_HOST_COMMAND_H
#define CM_HOST_COMMAND_H

#include "base/pool.h"
#include "daemons/clvmd/common/cvw.h"
#include "daemons/clvmd/loop/child.h"
#include "lib/daemon/ctl.h"

struct host;

/* On the client's node. */
struct command_session {
	uint64_t id;		/* 0 = free */
	uint32_t nodeid;
	uint64_t polled_ms;
	int error;
	bool has_ended;
	char *lines;		/* not fetched yet; each ends with a NUL */
	size_t lines_bytes;
};

/* On the node that runs it; free while the child is not running. */
struct command_job {
	struct host *host;
	uint64_t id;
	struct child child;
};

/* Zero at first. */
struct commands {
	struct pool sessions, jobs;
};

/*
 * "command node=N" answers id=; with report=SECONDS, the node sends its part of cmirrorctl report.
 * "command id=ID [line=TEXT]" answers line= for each new one.
 */
void command_control(struct host *h, struct ctl_conn *conn, const struct ctl_req *req);
/* False if this REQUEST or REPLY belongs to no command. */
bool command_message(struct host *h, uint32_t from, const struct cvw_msg *msg);
/* At each tick, and after each change of the membership. */
void commands_expire(struct host *h);

#endif
