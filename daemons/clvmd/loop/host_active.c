/* SPDX-License-Identifier: GPL-2.0-only */
/* host_active.c - follows this node's records, and tells the others what is active here. */
#include <string.h>

#include "daemons/clvmd/loop/host_notice.h"

void host_mirror_announce(struct host *h, const struct mirror *m)
{
	struct cvw_msg msg = { .type = CVW_ACTIVE };
	bool is_shared = m->is_mine && !m->is_exclusive;

	msg.flags = (uint8_t)((is_shared ? CVW_F_ON : 0) |
			      (m->is_mine && m->is_mine_all ? CVW_F_ALL : 0));
	memcpy(msg.vg, m->vg, sizeof(msg.vg));
	memcpy(msg.lv, m->lv, sizeof(msg.lv));
	memcpy(msg.dm_uuid, m->dm_uuid, sizeof(msg.dm_uuid));
	host_send(h, &msg);
	if (is_shared)
		notice_send_extents(h, m);
}

void host_mirror_drop_if_unused(struct mirror *m)
{
	if (!m->is_mine && !m->node_count)
		memset(m, 0, sizeof(*m));
}

static void mirror_update(struct host *h, const char *dm_uuid)
{
	struct mirror *m = host_mirror_find(h, dm_uuid);
	struct record rec;
	bool is_mine = false, was_mine = m && m->is_mine, was_all = m && m->is_mine_all;
	bool is_renamed = false, was_exclusive = m && m->is_exclusive;
	uint64_t old_extents = m ? m->extents : 0;

	if (!record_read(dm_uuid, &rec)) {
		is_mine = rec.phase == RECORD_ACTIVE || rec.phase == RECORD_STOPPING ||
			  rec.phase == RECORD_CHANGING;
		h->is_rescan_due |= rec.phase == RECORD_UNLOCKING;
	}
	/* In the middle of a change the record has an old name, maybe; others have told the new. */
	if (is_mine && !(m && rec.phase == RECORD_CHANGING)) {
		is_renamed = m && strcmp(m->lv, rec.lv);
		m = host_mirror_get(h, rec.vg, rec.lv, dm_uuid);
	}
	if (!m)
		return;
	m->is_mine = is_mine;
	m->is_exclusive = is_mine && rec.is_exclusive;
	m->awaits_rollback = is_mine && rec.rollback;
	m->is_running = is_mine && rec.phase != RECORD_CHANGING;
	m->extents = m->is_running ? rec.extents : 0;
	m->is_parked &= is_mine && !m->is_running;
	m->is_mine_all = is_mine && rec.is_all;
	if (is_mine) {
		memcpy(m->log_uuid, rec.log_uuid, sizeof(m->log_uuid));
		memcpy(m->origin, rec.origin, sizeof(m->origin));
		m->retry_at_ms = 0;
		m->is_declined = false;
	}
	if (h->has_view &&
	    (is_mine != was_mine || m->is_mine_all != was_all || is_renamed ||
	     m->is_exclusive != was_exclusive))
		host_mirror_announce(h, m);
	else if (h->has_view && m->extents != old_extents)
		notice_send_extents(h, m);
	if (m->is_running && *rec.pool && m->extents != old_extents)
		pools_mirror_changed(h, rec.pool);
	host_mirror_drop_if_unused(m);
}

void host_mirror_update(struct host *h, const char *dm_uuid)
{
	for (const struct mirror *m = h->mirror; m < h->mirror + HOST_MIRRORS_MAX; m++) {
		char store[CVW_DM_UUID_BYTES];	/* the update rewrites the entry */

		if (*m->origin && !strcmp(m->origin, dm_uuid))
			mirror_update(h, memcpy(store, m->dm_uuid, sizeof(store)));
	}
	mirror_update(h, dm_uuid);
}
