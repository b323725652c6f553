/* SPDX-License-Identifier: GPL-2.0-only */
/* snapshot_server.h - lib/snapshot as the server of the fixture's store, in the test program. */
#ifndef CM_TEST_KMOD_SNAPSHOT_SERVER_H
#define CM_TEST_KMOD_SNAPSHOT_SERVER_H

#include "lib/snapshot/snap.h"
#include "test/kmod/snapshot_fixture.h"

struct server {
	struct snap *snap;
	struct ksnap *agent;
	int socket;
	uint32_t client;
	uint32_t ios_left;	/* until it is killed */
};

void server_start(struct server *server, uint32_t chunk_sect);
void server_step(struct server *server);
void server_stop(struct server *server);
/* Creates or reloads ORIGIN and SNAPSHOT with our targets. */
void targets_load(uint32_t chunk_sect);

#endif
