/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * clu_corosync_remainder.c - one verdict of remainder.h for all daemons of a node.
 *
 * Only cmirrord's group has every node that runs a shared LV, so cmirrord decides. It names the
 * ring in a file, which the other daemons and its own successor read. Ring numbers only grow.
 */

#include "base/file.h"
#include "lib/cluster/clu_corosync.h"

#define RING_FILE	"remainder-ring"
#define POLL_MS		250

static bool is_published(uint64_t ring)
{
	uint64_t published;

	return file_head(CM_RUN_DIR "/" RING_FILE, &published, sizeof(published)) ==
	       sizeof(published) && published == ring;
}

/* From the end, because a node that is accounted for leaves the list. */
static void lost_nodes_review(struct coro *coro)
{
	for (uint32_t i = coro->remainder.lost_count; i--;) {
		uint32_t nodeid = coro->remainder.lost[i];

		if (clu_view_has(&coro->base.primary->view, nodeid)) {
			remainder_member_accounted(&coro->remainder, nodeid);
			coro_lock_unwatch(coro, nodeid);
		} else if (coro->is_quorate) {
			coro_lock_watch(coro, nodeid);
		}
	}
}

static bool decide(struct coro *coro, uint64_t ring)
{
	if (!coro->has_node_lock || coro_is_view_pending(coro) ||
	    !coro_is_in_quorum_ring(coro_primary(coro)))
		return false;
	lost_nodes_review(coro);
	if (!remainder_may_go_on(&coro->remainder, coro->is_quorate, is_published(ring)))
		return false;
	/* If this fails, the other daemons wait for quorum, which is safe. */
	(void)file_replace(CM_RUN_DIR, RING_FILE, FILE_CACHED, &ring, sizeof(ring));
	return true;
}

void coro_remainder_update(struct coro *coro)
{
	uint64_t ring = coro->quorum_ring.seq;

	if (coro->remainder_ring != ring &&
	    (coro->base.decides_remainder ? decide(coro, ring) : is_published(ring)))
		coro->remainder_ring = ring;
}

bool coro_may_act(const struct coro *coro)
{
	if (coro->is_quorate)
		return true;
	return coro->remainder_ring && coro->remainder_ring == coro->quorum_ring.seq && coro->dlm &&
	       clu_dlm_fencing_on(coro->dlm);
}

int coro_remainder_timeout_ms(const struct coro *coro)
{
	return coro->base.decides_remainder || coro_may_act(coro) ? -1 : POLL_MS;
}
