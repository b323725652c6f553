/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * clu_group.h - service groups: named sets of nodes, with ordered messages and a TCP port.
 *
 * A connection (clu.h) joins and leaves groups at any time, also from callbacks. The rules of clu.h
 * about threads and callbacks apply. Only clu_group_join() allocates memory or opens descriptors.
 * There is no order between the events of different groups.
 */
#ifndef CM_CLUSTER_CLU_GROUP_H
#define CM_CLUSTER_CLU_GROUP_H

#include <netinet/in.h>

#include "lib/cluster/clu.h"

#define CLU_GROUP_MSG_MAX	4096u
#define CLU_ADDRESSES_MAX	8u	/* of a node: one per cluster link */
#define CLU_PORT_FIRST		21100u
#define CLU_PORT_COUNT		512u

struct clu_group;

union clu_address {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

struct clu_group_config {
	const char *name;	/* 1 to CLU_NAME_MAX - 1 characters */
	bool with_port;		/* needs CLU_CAP_MULTICAST */
	/* As in struct clu_callbacks. @message may be NULL. */
	void (*view)(void *ctx, const struct clu_view *view);
	void (*message)(void *ctx, uint32_t from_nodeid, const uint8_t *buf, size_t len_bytes);
	void *ctx;
};

/*
 * Start to join; the first view completes it. A second process of the same node gets no view while
 * the first is a member. Returns 0, or with @err: -EINVAL, -ENOTSUP, -EEXIST (this connection is in
 * the group), -EADDRINUSE (no free port), CM_E_CLU_LOST or another negative errno.
 */
int clu_group_join(struct clu *clu, const struct clu_group_config *config, struct clu_group **out,
		   struct cm_errmsg *err) CM_MUST_CHECK;
/* Closes the port and ends the callbacks. Later dispatches send what is queued, and then leave. */
void clu_group_leave(struct clu_group *group);

/* As clu_send(), for up to CLU_GROUP_MSG_MAX bytes. -ENOTSUP without CLU_CAP_MULTICAST. */
int clu_group_send(struct clu_group *group, const void *buf, size_t len_bytes) CM_MUST_CHECK;

/* With a port: this node's non-blocking listening socket, which the group owns, and its port. */
int clu_group_listener(const struct clu_group *group);
uint16_t clu_group_port(const struct clu_group *group);

/*
 * Where member @nodeid listens, on each of its links. This is known before any message that the
 * member has sent in the current view is delivered. Returns the number of addresses, -ENOENT (not a
 * member) or -EAGAIN (not announced yet).
 */
int clu_group_resolve(const struct clu_group *group, uint32_t nodeid,
		      union clu_address address[CLU_ADDRESSES_MAX]) CM_MUST_CHECK;

/* "192.0.2.1:21100" or "[2001:db8::1]:21100". Returns @text. */
#define CLU_ADDRESS_TEXT_BYTES	(INET6_ADDRSTRLEN + 8)
const char *clu_address_text(const union clu_address *address, char text[CLU_ADDRESS_TEXT_BYTES]);

#endif
