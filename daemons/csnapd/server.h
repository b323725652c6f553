/* SPDX-License-Identifier: GPL-2.0-only */
/* server.h - the sockets of a store's server: admission, requests and answers. */
#ifndef CM_CSNAPD_SERVER_H
#define CM_CSNAPD_SERVER_H

#include "daemons/csnapd/instance.h"

/* Connections that have not authenticated yet. A further one replaces the oldest. */
#define SERVER_PENDING_MAX	8u
#define SERVER_BUFFER_BYTES	((CSNAP_WINDOW + 1) * CSNAP_RECORD_BYTES)

struct server_client {
	struct server *server;
	int fd;			/* -1 = none */
	union clu_address peer;
	bool is_blocked;	/* waits for room in the socket */
	size_t sent_bytes, output_bytes;
	uint8_t output[SERVER_BUFFER_BYTES];
};

struct server {
	struct instance *instance;
	int listener;
	uint64_t listen_ms;	/* when to watch the listener; LOOP_NEVER while it is watched */
	uint64_t quiet_until_ms, rejected;
	struct link pending[SERVER_PENDING_MAX];
	uint32_t client_end;
	struct server_client client[SNAP_CLIENTS_MAX];
};

void server_init(struct server *server, struct instance *instance, int listener);
void server_close(struct server *server);
uint64_t server_run(struct server *server);

#endif
