/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/o2cb_exchange.h"

#include <string.h>

static bool is_member(const struct o2cb_member *m, uint32_t node, uint64_t instance)
{
	return node != m->self && o2cb_member_epoch(m, node) &&
	       m->peer[node].record.instance == instance;
}

struct hb_datagram o2cb_exchange_datagram(const struct o2cb_exchange *x,
					  const struct o2cb_member *m, uint32_t node,
					  uint64_t now_ms)
{
	const struct o2cb_link *link = &x->link[node];

	return (struct hb_datagram){
		.cluster_id = m->cluster_id,
		.instance = m->own.instance,
		.stamp_ms = now_ms,
		.echo_instance = link->echo_instance,
		.echo_stamp_ms = link->echo_stamp_ms,
		.version = x->own.version,
		.acked_version = link->instance == link->echo_instance ? link->value.version : 0,
		.payload_bytes = x->own.len_bytes,
		.payload = x->own.data,
	};
}

bool o2cb_exchange_receive(struct o2cb_exchange *x, struct o2cb_member *m, uint32_t node,
			   const struct hb_datagram *datagram)
{
	struct o2cb_link *link = &x->link[node];
	bool is_new = false;

	if (datagram->cluster_id != m->cluster_id) {
		if (m->cluster_id && datagram->cluster_id)
			o2cb_member_refuse(m, O2CB_OTHER_REGIONS, node);
		return false;
	}
	link->echo_instance = datagram->instance;
	link->echo_stamp_ms = datagram->stamp_ms;
	if (!is_member(m, node, datagram->instance))
		return false;
	if (link->instance != datagram->instance) {
		link->instance = datagram->instance;
		link->acked_version = link->value.version = link->value.len_bytes = 0;
	}
	if (datagram->version > link->value.version) {
		link->value.version = datagram->version;
		link->value.len_bytes = datagram->payload_bytes;
		memcpy(link->value.data, datagram->payload, datagram->payload_bytes);
		is_new = true;
	}
	if (datagram->echo_instance != m->own.instance)
		return is_new;
	if (datagram->echo_stamp_ms > m->peer[node].contact_ms)
		m->peer[node].contact_ms = datagram->echo_stamp_ms;
	if (datagram->acked_version <= link->acked_version)
		return is_new;
	link->acked_version = datagram->acked_version;
	return true;
}

const struct o2cb_value *o2cb_exchange_value(const struct o2cb_exchange *x,
					     const struct o2cb_member *m, uint32_t node)
{
	return is_member(m, node, x->link[node].instance) ? &x->link[node].value : NULL;
}

uint64_t o2cb_exchange_acked(const struct o2cb_exchange *x, const struct o2cb_member *m)
{
	uint64_t version = x->own.version;

	for (uint32_t n = 0; n < HB_NODES; n++) {
		if (n == m->self || !o2cb_member_epoch(m, n))
			continue;
		if (!o2cb_exchange_value(x, m, n))
			return 0;
		if (x->link[n].acked_version < version)
			version = x->link[n].acked_version;
	}
	return version;
}
