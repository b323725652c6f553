/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The thread that registers the other nodes with O2CB, which can block behind a hung region.
 *
 * o2hb resets a node that loses half of its quorum regions: those in which it has once seen all
 * live nodes. Until it knows other nodes, every region qualifies. The cluster regions therefore
 * start first, so that all of them count, and the lockspace regions last.
 */
#include "daemons/cmirror-dlmd/heartbeat.h"
#include "daemons/cmirror-dlmd/o2cb_kernel.h"
#include "lib/daemon/lg.h"

/* One region needs two more beats to become steady than the others, and qualifies at the next. */
#define QUALIFY_MS	(4 * (uint64_t)HB_BEAT_MS)

/* Needs no mutex: a node's configuration does not change once it is listed. */
static void add_nodes(const struct o2cb_conf *conf, uint32_t nodes)
{
	struct cm_errmsg err;

	for (uint32_t n = 0; n < HB_NODES; n++)
		if (nodes & hb_bit(n) && o2cb_kernel_add_node(conf, n, &err))
			lg_err("%s", err.text);
}

void *peers_register(void *heartbeat)
{
	struct heartbeat *hb = heartbeat;
	uint32_t known = hb_bit(hb->conf.self);
	uint64_t due_ms = 0;

	heartbeat_lock(hb);
	while (hb->member.phase <= O2CB_MEMBER) {
		uint32_t nodes = hb->conf.nodes & ~known;

		/* Without a watchdog, o2hb must time out, which it does not while it is alone. */
		if (hb->member.phase < O2CB_MEMBER && hb->watchdog.path)
			due_ms = heartbeat_now_ms() + QUALIFY_MS;
		if (heartbeat_now_ms() >= due_ms) {
			hb->is_adding_peers = true;
			heartbeat_unlock(hb);
			add_nodes(&hb->conf, nodes);
			known |= nodes;
			heartbeat_lock(hb);
			hb->is_adding_peers = false;
			hb->has_peers = true;
		}
		heartbeat_unlock(hb);
		heartbeat_pause(O2CB_TICK_MS);
		heartbeat_lock(hb);
	}
	heartbeat_unlock(hb);
	return NULL;
}
