/* SPDX-License-Identifier: GPL-2.0-only */
/* agent.h - connects this node's kernel to the active server of a store. */
#ifndef CM_CSNAPD_AGENT_H
#define CM_CSNAPD_AGENT_H

#include "daemons/csnapd/instance.h"

struct agent {
	struct instance *instance;
	uint32_t server;	/* node id; 0 = none */
	struct link link;
	bool has_sent_hello, is_connected;
	uint32_t failures;	/* in a row; each attempt takes the server's next address */
	int error;		/* of the last failure, and */
	union clu_address failed_peer;
	uint64_t retry_ms;
};

void agent_init(struct agent *agent, struct instance *instance);
/* The kernel keeps its connection. */
void agent_close(struct agent *agent);
void agent_set_server(struct agent *agent, uint32_t nodeid);
void agent_disconnected(struct agent *agent, int error);
uint64_t agent_run(struct agent *agent);

#endif
