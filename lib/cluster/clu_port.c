/* SPDX-License-Identifier: GPL-2.0-only */
/* clu_port.c - see clu_port.h. */
#include "lib/cluster/clu_port.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/hash.h"

static bool is_ipv6(const union clu_address *address)
{
	return address->any.sa_family == AF_INET6;
}

static void set_port(union clu_address *address, uint16_t port)
{
	if (is_ipv6(address))
		address->v6.sin6_port = htons(port);
	else
		address->v4.sin_port = htons(port);
}

const char *clu_address_text(const union clu_address *address, char text[CLU_ADDRESS_TEXT_BYTES])
{
	char host[INET6_ADDRSTRLEN] = "";

	if (is_ipv6(address)) {
		(void)inet_ntop(AF_INET6, &address->v6.sin6_addr, host, sizeof(host));
		(void)snprintf(text, CLU_ADDRESS_TEXT_BYTES, "[%s]:%hu", host,
			       ntohs(address->v6.sin6_port));
	} else {
		(void)inet_ntop(AF_INET, &address->v4.sin_addr, host, sizeof(host));
		(void)snprintf(text, CLU_ADDRESS_TEXT_BYTES, "%s:%hu", host,
			       ntohs(address->v4.sin_port));
	}
	return text;
}

size_t clu_endpoint_encode(uint8_t buf[CLU_ENDPOINT_BYTES_MAX],
			   const struct clu_endpoint *endpoint)
{
	struct buf_wr wr;

	wr_init(&wr, buf, CLU_ENDPOINT_BYTES_MAX);
	wr_u8(&wr, CLU_PORT_ENDPOINT);
	wr_u16(&wr, endpoint->port);
	wr_u8(&wr, (uint8_t)endpoint->count);
	for (uint32_t i = 0; i < endpoint->count; i++) {
		const union clu_address *address = &endpoint->address[i];

		wr_u8(&wr, is_ipv6(address) ? 6 : 4);
		if (is_ipv6(address))
			wr_bytes(&wr, &address->v6.sin6_addr, sizeof(address->v6.sin6_addr));
		else
			wr_bytes(&wr, &address->v4.sin_addr, sizeof(address->v4.sin_addr));
	}
	CM_ASSERT(!wr_failed(&wr));
	return wr_len(&wr);
}

static bool address_decode(struct buf_rd *rd, union clu_address *address)
{
	switch (rd_u8(rd)) {
	case 4:
		address->v4.sin_family = AF_INET;
		rd_bytes(rd, &address->v4.sin_addr, sizeof(address->v4.sin_addr));
		return true;
	case 6:
		address->v6.sin6_family = AF_INET6;
		rd_bytes(rd, &address->v6.sin6_addr, sizeof(address->v6.sin6_addr));
		return true;
	default:
		return false;
	}
}

int clu_endpoint_decode(const uint8_t *buf, size_t len_bytes, struct clu_endpoint *endpoint)
{
	struct clu_endpoint got;
	struct buf_rd rd;
	bool is_valid;

	memset(&got, 0, sizeof(got));
	rd_init(&rd, buf, len_bytes);
	if (rd_u8(&rd) != CLU_PORT_ENDPOINT)
		return CM_E_WIRE_TYPE;
	got.port = rd_u16(&rd);
	got.count = rd_u8(&rd);
	is_valid = got.port && got.count && got.count <= CLU_ADDRESSES_MAX;
	for (uint32_t i = 0; is_valid && i < got.count; i++)
		is_valid = address_decode(&rd, &got.address[i]);
	if (rd_failed(&rd))
		return CM_E_WIRE_SHORT;
	if (!is_valid)
		return CM_E_WIRE_FIELD;
	*endpoint = got;
	return 0;
}

/* One socket can serve several links only through the wildcard address. */
static union clu_address bind_address(const struct clu_endpoint *own)
{
	union clu_address address = own->address[0];

	if (own->count > 1) {
		memset(&address, 0, sizeof(address));
		address.any.sa_family = AF_INET;
		for (uint32_t i = 0; i < own->count; i++)
			if (is_ipv6(&own->address[i]))
				address.any.sa_family = AF_INET6;
	}
	set_port(&address, own->port);
	return address;
}

/* Returns the socket or a negative errno. */
static int listen_at(const struct clu_endpoint *own)
{
	const union clu_address address = bind_address(own);
	const int on = 1, off = 0;
	int r, fd = socket(address.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return -errno;
	if (!setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) &&
	    !(is_ipv6(&address) && setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof(off))) &&
	    !bind(fd, &address.any, sizeof(address)) && !listen(fd, CLU_NODES_MAX))
		return fd;
	r = -errno;
	close(fd);
	return r;
}

int clu_port_open(const char *name, const struct clu_endpoint *own, struct clu_port **out,
		  struct cm_errmsg *err)
{
	uint64_t hash = cm_hash64(0, name, strlen(name)) % CLU_PORT_COUNT;
	struct clu_port *port = calloc(1, sizeof(*port));
	int fd = port ? -EADDRINUSE : -ENOMEM;

	for (uint32_t i = 0; fd == -EADDRINUSE && i < CLU_PORT_COUNT; i++) {
		port->own = *own;
		port->own.port = (uint16_t)(CLU_PORT_FIRST + (hash + i) % CLU_PORT_COUNT);
		fd = listen_at(&port->own);
	}
	if (fd < 0) {
		cm_err_set(err, "cannot listen on any TCP port from %u to %u: %s", CLU_PORT_FIRST,
			   CLU_PORT_FIRST + CLU_PORT_COUNT - 1, cm_strerror(fd));
		free(port);
		return fd;
	}
	port->listener = fd;
	*out = port;
	return 0;
}

void clu_port_close(struct clu_port *port)
{
	if (port)
		close(port->listener);
	free(port);
}

void clu_port_view(struct clu_port *port, const struct clu_view *view)
{
	for (uint32_t i = port->member_count; i-- > 0;)
		if (!clu_view_has(view, port->member[i].nodeid))
			port->member[i] = port->member[--port->member_count];
	port->is_announcement_due = true;
}

/* Returns member_count for an unknown node. */
static uint32_t member_index(const struct clu_port *port, uint32_t nodeid)
{
	uint32_t i = 0;

	while (i < port->member_count && port->member[i].nodeid != nodeid)
		i++;
	return i;
}

void clu_port_message(struct clu_port *port, uint32_t from_nodeid, const uint8_t *buf,
		      size_t len_bytes)
{
	uint32_t i = member_index(port, from_nodeid);

	if (i == CLU_NODES_MAX || clu_endpoint_decode(buf, len_bytes, &port->member[i]))
		return;
	port->member[i].nodeid = from_nodeid;
	if (i == port->member_count)
		port->member_count++;
}

int clu_port_resolve(const struct clu_port *port, uint32_t nodeid,
		     union clu_address address[CLU_ADDRESSES_MAX])
{
	uint32_t index = member_index(port, nodeid);
	const struct clu_endpoint *member = port->member + index;

	if (index == port->member_count)
		return -EAGAIN;
	for (uint32_t i = 0; i < member->count; i++) {
		address[i] = member->address[i];
		set_port(&address[i], member->port);
		/* A link-local address is reached through our own interface on that link. */
		if (is_ipv6(&address[i]) && is_ipv6(&port->own.address[i]))
			address[i].v6.sin6_scope_id = port->own.address[i].v6.sin6_scope_id;
	}
	return (int)member->count;
}
