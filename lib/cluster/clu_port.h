/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * clu_port.h - the TCP port of a service group. For lib/cluster only.
 *
 * A group's name hashes to a port. Each member binds that one, or the next that is free on its
 * node, and announces its endpoint in every view. bind() thus resolves all collisions, with other
 * groups and with other programs, and no member has to move when another joins.
 *
 * In a group with a port, each message begins with a type byte. Unknown types are ignored.
 *
 *	type 1: the caller's bytes
 *	type 2: u16 port (little endian), u8 count (1 to 8), and for each address
 *		u8 IP version (4 or 6) with 4 or 16 bytes. Further bytes are ignored.
 */
#ifndef CM_CLUSTER_CLU_PORT_H
#define CM_CLUSTER_CLU_PORT_H

#include "lib/cluster/clu_group.h"

#define CLU_ENDPOINT_BYTES_MAX	(4u + 17u * CLU_ADDRESSES_MAX)

enum clu_port_message { CLU_PORT_DATA = 1, CLU_PORT_ENDPOINT = 2 };

struct clu_endpoint {
	uint32_t nodeid;	/* not encoded */
	uint16_t port;
	uint32_t count;
	union clu_address address[CLU_ADDRESSES_MAX];	/* their own ports are unused */
};

struct clu_port {
	int listener;
	bool is_announcement_due;
	struct clu_endpoint own;
	uint32_t member_count;
	struct clu_endpoint member[CLU_NODES_MAX];
};

/* Both include the type byte. Decoding returns 0 or CM_E_WIRE_*. */
size_t clu_endpoint_encode(uint8_t buf[CLU_ENDPOINT_BYTES_MAX],
			   const struct clu_endpoint *endpoint);
int clu_endpoint_decode(const uint8_t *buf, size_t len_bytes,
			struct clu_endpoint *endpoint) CM_MUST_CHECK;

/* Listen for group @name at the addresses of @own. Returns 0, or a negative errno with @err. */
int clu_port_open(const char *name, const struct clu_endpoint *own, struct clu_port **out,
		  struct cm_errmsg *err) CM_MUST_CHECK;
void clu_port_close(struct clu_port *port);

/* Forgets the nodes that have left, and makes an announcement due. */
void clu_port_view(struct clu_port *port, const struct clu_view *view);
/* A message that is not CLU_PORT_DATA. */
void clu_port_message(struct clu_port *port, uint32_t from_nodeid, const uint8_t *buf,
		      size_t len_bytes);
/* Returns the number of addresses, or -EAGAIN. */
int clu_port_resolve(const struct clu_port *port, uint32_t nodeid,
		     union clu_address address[CLU_ADDRESSES_MAX]) CM_MUST_CHECK;

#endif
