/* SPDX-License-Identifier: GPL-2.0-only */
/* The state of the membership core, in words for the administrator. */
#include "daemons/cmirror-dlmd/heartbeat.h"

struct node_names node_names(const struct heartbeat *hb, uint32_t nodes)
{
	struct node_names names = { "" };
	size_t len = 0;

	for (; nodes; nodes &= nodes - 1) {
		uint32_t n = (uint32_t)__builtin_ctz(nodes);
		char number[16];
		const char *name = hb->conf.nodes & hb_bit(n) ? hb->conf.node[n].name : number;

		snprintf(number, sizeof(number), "#%u", n);
		len += (size_t)snprintf(names.text + len, sizeof(names.text) - len, "%s%s",
					len ? " " : "", name);
	}
	return names;
}

static void explain_cause(const struct heartbeat *hb, struct cm_errmsg *text)
{
	const struct o2cb_member *m = &hb->member;
	struct node_names other = node_names(hb, hb_bit(m->cause_node));

	switch (m->cause) {
	case O2CB_REQUESTED:
		*text = hb->reason;
		break;
	case O2CB_DUPLICATE_NUMBER:
		cm_err_set(text, "another machine is using node number %u: give each node its own "
			   "number in " O2CB_CLUSTER_CONF, m->self);
		break;
	case O2CB_UNEQUAL_THRESHOLD:
		cm_err_set(text, "the heartbeat threshold is %u here and %u on %s: set the same "
			   "O2CB_HEARTBEAT_THRESHOLD in " O2CB_DEFAULTS, hb->conf.threshold,
			   m->peer[m->cause_node].record.dead_ms / HB_BEAT_MS, other.text);
		break;
	case O2CB_OTHER_REGIONS:
		cm_err_set(text, "%s uses other cluster regions: name the same devices on all "
			   "nodes", other.text);
		break;
	case O2CB_LEASE_EXPIRED:
		cm_err_set(text, "its heartbeat has not reached a majority of the cluster regions "
			   "for %u s", m->times.lease_ms / 1000);
		break;
	case O2CB_DECLARED_FENCED:
		cm_err_set(text, "the other nodes consider it fenced: check that its watchdog "
			   "works");
		break;
	case O2CB_PARTITIONED:
		cm_err_set(text, "it is on the losing side of a network or corosync partition");
		break;
	}
}

void heartbeat_explain(const struct heartbeat *hb, struct cm_errmsg *text)
{
	const struct o2cb_member *m = &hb->member;
	uint32_t unanswered = o2cb_member_unanswered(m, heartbeat_now_ms());

	if (m->phase > O2CB_LEFT)
		explain_cause(hb, text);
	else if (m->phase <= O2CB_CLAIMING && !o2cb_member_is_recorded(m))
		cm_err_set(text, "waiting for a majority of the cluster regions");
	else if (m->phase == O2CB_OBSERVING)
		cm_err_set(text, "waiting for this node's previous heartbeat to expire");
	else if (unanswered)
		cm_err_set(text, "waiting for %s to answer on UDP port %u, or to be fenced",
			   node_names(hb, unanswered).text,
			   ntohs(hb->conf.node[m->self].address.sin_port));
	else
		cm_err_set(text, "waiting for the heartbeat to become steady");
}
