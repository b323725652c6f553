/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The thread that registers the other nodes with O2CB, which can block behind a hung region.
 *
 * o2hb resets a node that loses half of its quorum regions: those in which it has once seen all
 * live nodes. Until it knows other nodes, every region qualifies. The cluster regions therefore
 * start first, so that all of them count.
 */
#include <string.h>

#include "daemons/cmirror-dlmd/heartbeat.h"
#include "daemons/cmirror-dlmd/o2cb_kernel.h"
#include "lib/daemon/lg.h"

/* One region needs two more beats to become steady than the others, and qualifies at the next. */
#define QUALIFY_MS	(4 * (uint64_t)HB_BEAT_MS)

/* Releases the mutex meanwhile: a node's configuration does not change once it is listed. */
static void add_nodes(struct heartbeat *hb, struct cm_errmsg *logged)
{
	uint32_t missing = hb->conf.nodes & ~hb->registered, added = 0;
	struct cm_errmsg err = { "" };

	hb->is_adding_peers = true;
	heartbeat_unlock(hb);
	for (uint32_t n = 0; n < HB_NODES; n++)
		if (missing & hb_bit(n) && !o2cb_kernel_add_node(&hb->conf, n, &err))
			added |= hb_bit(n);
	if (added != missing && strcmp(err.text, logged->text))
		lg_err("cannot register a node with O2CB, and will keep trying: %s", err.text);
	*logged = err;
	heartbeat_lock(hb);
	hb->is_adding_peers = false;
	hb->registered |= added;
}

void *peers_register(void *heartbeat)
{
	struct heartbeat *hb = heartbeat;
	struct cm_errmsg logged = { "" };
	uint64_t due_ms = 0;

	heartbeat_lock(hb);
	while (hb->member.phase <= O2CB_MEMBER) {
		if (hb->member.phase < O2CB_MEMBER && hb->watchdog.path)
			due_ms = heartbeat_now_ms() + QUALIFY_MS;
		if (heartbeat_now_ms() >= due_ms)
			add_nodes(hb, &logged);
		heartbeat_unlock(hb);
		heartbeat_pause(O2CB_TICK_MS);
		heartbeat_lock(hb);
	}
	heartbeat_unlock(hb);
	return NULL;
}
