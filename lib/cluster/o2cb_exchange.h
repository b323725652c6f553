/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * o2cb_exchange.h - each member publishes one value, and learns the latest value of every other
 * member. Versions can be skipped, and values of different members have no order. The datagrams
 * also test the network for o2cb_member.h. Pure; a zeroed struct is ready for use.
 */
#ifndef CM_CLUSTER_O2CB_EXCHANGE_H
#define CM_CLUSTER_O2CB_EXCHANGE_H

#include "lib/cluster/o2cb_member.h"

struct o2cb_value {
	uint64_t version;	/* rises with each change; 0: nothing published */
	uint32_t len_bytes;
	uint8_t data[HB_PAYLOAD_MAX];
};

struct o2cb_link {
	uint64_t echo_instance, echo_stamp_ms;	/* from the last datagram, even of a joining node */
	uint64_t instance;			/* the member that the rest belongs to */
	uint64_t acked_version;
	struct o2cb_value value;
};

struct o2cb_exchange {
	struct o2cb_value own;			/* set by the caller */
	struct o2cb_link link[HB_NODES];
};

/* The datagram for @node. It borrows from @x. */
struct hb_datagram o2cb_exchange_datagram(const struct o2cb_exchange *x,
					  const struct o2cb_member *m, uint32_t node,
					  uint64_t now_ms);
/* Returns true if the datagram held a new value or acknowledgement. Answer it at once then. */
bool o2cb_exchange_receive(struct o2cb_exchange *x, struct o2cb_member *m, uint32_t node,
			   const struct hb_datagram *datagram);
/* The value of another member, or NULL. */
const struct o2cb_value *o2cb_exchange_value(const struct o2cb_exchange *x,
					     const struct o2cb_member *m, uint32_t node);
/*
 * The highest own version that all members have received. What they had published by then is
 * available from o2cb_exchange_value().
 */
uint64_t o2cb_exchange_acked(const struct o2cb_exchange *x, const struct o2cb_member *m);

#endif
