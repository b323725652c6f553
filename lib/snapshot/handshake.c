/* SPDX-License-Identifier: GPL-2.0-only */
/* Opening a connection: agent and server each show a secret that only members know. */
#include "lib/snapshot/snap_int.h"

#include <string.h>

static void hello_encode(const struct snap *snap, const uint8_t *secret, uint8_t *buf)
{
	struct snap_hello hello = { .nodeid = snap->config.nodeid };

	memcpy(hello.secret, secret, sizeof(hello.secret));
	snap_hello_encode(buf, &hello);
}

static int hello_check(const struct snap *snap, const uint8_t *buf, bool from_server,
		       uint32_t *nodeid)
{
	const struct snap_member *member;
	struct snap_hello hello;
	const uint8_t *secret;
	int difference = 0, r;

	r = snap_hello_decode(buf, &hello);
	if (r)
		return r;
	member = snap_member_find(snap, hello.nodeid);
	if (!member || !member->last.view_nr)
		return -EACCES;

	/* In constant time, so that the secret cannot be guessed byte by byte. */
	secret = from_server ? member->last.secrets.server : member->last.secrets.agent;
	for (uint32_t i = 0; i < SNAP_SECRET_BYTES; i++)
		difference |= secret[i] ^ hello.secret[i];
	if (difference)
		return -EACCES;
	*nodeid = hello.nodeid;
	return 0;
}

void snap_agent_hello(const struct snap *snap, uint8_t hello[SNAP_HELLO_BYTES])
{
	hello_encode(snap, snap->config.secrets.agent, hello);
}

int snap_agent_check(const struct snap *snap, const uint8_t reply[SNAP_HELLO_BYTES])
{
	uint32_t nodeid;
	int r = hello_check(snap, reply, true, &nodeid);

	if (r)
		return r;
	return nodeid == snap_kernel_peer(snap) ? 0 : -EAGAIN;
}

static uint32_t client_of(const struct snap *snap, uint32_t nodeid)
{
	uint32_t i = 0;

	while (i < SNAP_CLIENTS_MAX && snap->client[i].nodeid != nodeid)
		i++;
	return i;
}

int snap_client_accept(struct snap *snap, const uint8_t hello[SNAP_HELLO_BYTES],
		       uint8_t reply[SNAP_HELLO_BYTES])
{
	uint32_t nodeid, client;
	int r = hello_check(snap, hello, false, &nodeid);

	if (r)
		return r;
	if (snap->role != SNAP_SERVER && snap->health != SNAP_INVALID)
		return -EAGAIN;
	client = client_of(snap, nodeid);
	if (client == SNAP_CLIENTS_MAX)
		client = client_of(snap, 0);
	if (client == SNAP_CLIENTS_MAX)
		return -ENOSPC;

	snap->client[client] = (struct snap_client){ .nodeid = nodeid };
	if (client >= snap->client_end)
		snap->client_end = client + 1;
	hello_encode(snap, snap->config.secrets.server, reply);
	return (int)client;
}
