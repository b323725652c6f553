/* SPDX-License-Identifier: GPL-2.0-only */
/* host_format.c - see host_format.h. */
#include "daemons/clvmd/loop/host_format.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/common/format_level.h"
#include "daemons/clvmd/loop/host_notice.h"
#include "lib/daemon/lg.h"

#define RETRY_MS	15000U
#define RETRY_MAX_MS	1800000U	/* an attempt may pause all writers */

static uint32_t own_level;

void format_init(void)
{
	own_level = format_level_read();
}

void format_announce(struct host *h)
{
	char offer[FORMAT_OFFER_BYTES + 32];

	if (!h->has_view || !*h->format_offer)
		return;
	(void)snprintf(offer, sizeof(offer), "%s " FORMAT_LEVEL_KEY "%u", h->format_offer,
		       own_level);
	notice_send_format(h, *offer == '2' ? offer : h->format_offer);
}

void format_offer_set(struct host *h, const char *offer)
{
	if (!strcmp(h->format_offer, offer))
		return;
	(void)snprintf(h->format_offer, sizeof(h->format_offer), "%s", offer);
	format_announce(h);
}

static struct format_tally offers_count(const struct host *h, struct cm_errmsg *reason)
{
	struct format_tally tally = { .members = h->view.member_count };

	cm_err_set(reason, "the membership is changing");
	for (uint32_t i = 0; i < h->peer_count && !tally.objections; i++) {
		const struct peer *peer = &h->peer[i];
		const char *text = format_tally_add(&tally, peer->format_offer);

		if (text)
			cm_err_set(reason, "%s: %s", clu_node_name(h->clu, peer->nodeid),
				   *text ? text : "clvmd is starting");
	}
	if (tally.consents == tally.members && tally.members < tally.configured)
		cm_err_set(reason, "clvmd runs on only %u of %u configured nodes, and the others "
			   "may need format 1", tally.members, tally.configured);
	return tally;
}

uint32_t format_of_cluster(const struct host *h, struct cm_errmsg *reason)
{
	struct format_tally tally = offers_count(h, reason);

	return format_tally_format(&tally);
}

void format_remember(struct host *h)
{
	struct cm_errmsg ignored;
	struct format_tally tally = offers_count(h, &ignored);
	uint32_t level = format_tally_level(&tally);
	int r;

	/* Only all nodes together can end an objection. */
	if (!level || level == own_level || (own_level == 1 && !format_tally_is_unanimous(&tally)))
		return;
	own_level = level;
	r = format_level_cache(level);
	if (r)
		lg_warn("cannot record that the cluster uses log format %u: %s", level,
			cm_strerror(r));
	format_announce(h);
}

void format_put(const struct host *h, struct ctl_conn *conn, const struct mirror *m)
{
	struct cm_errmsg reason;
	struct format_tally tally = offers_count(h, &reason);
	bool is_new = m ? m->log_format == 2 : format_tally_allows_mirrored_log(&tally);

	if (m && !m->log_format)
		return;
	ctl_put(conn, "log_format", "%u", is_new ? 2 : 1);
	if (!is_new)
		ctl_put(conn, "format_reason", "%s", format_tally_format(&tally) != 2 ?
			reason.text : "the upgrade waits until the mirror is healthy and in sync");
}

static int reformat_start(struct host *h, const struct mirror *m, struct ctl_conn *conn)
{
	struct op_ask ask = {
		.verb = CVW_CHANGE, .flags = CVW_F_ALL | CVW_F_REFORMAT, .conn = conn,
		.vg = m->vg, .lv = m->lv, .dm_uuid = m->dm_uuid,
		.change = calloc(1, sizeof(struct change)),
	};
	struct cm_errmsg ignored;

	if (!ask.change)
		return -1;
	(void)change_set(ask.change, &(struct lv_change){ .is_empty = true },
			 &(struct cm_errmsg){ "" });
	ask.change->asked.wants_sync = m->log_format == 1;
	lg_info("%s/%s: changing to log format %u", m->vg, m->lv, m->log_format == 1 ? 2 : 1);
	if (!op_start(h, &ask, &ignored))
		return 0;
	free(ask.change);
	return -1;
}

/* The lowest node that runs a mirror upgrades it. */
static bool may_upgrade(struct host *h, const struct mirror *m, uint64_t now_ms)
{
	if (!m->is_running || m->log_format != 1 || now_ms < m->upgrade.next_ms || m->has_lost_part)
		return false;
	for (uint32_t i = 0; i < m->node_count; i++)
		if (m->node[i].nodeid < clu_nodeid(h->clu))
			return false;
	return repair_was_whole(h, m->dm_uuid) && !part_is_on(h, m->dm_uuid);
}

void format_tick(struct host *h, uint64_t now_ms)
{
	struct cm_errmsg reason;

	format_remember(h);	/* the first release sends no offer */
	if (now_ms < h->upgrade_at_ms || !host_is_quorate(h) || format_of_cluster(h, &reason) != 2)
		return;
	pool_for_each(struct op, op, &h->ops)
		if (op->state != OP_FREE)
			return;
	for (struct mirror *m = h->mirror; m < h->mirror + HOST_MIRRORS_MAX; m++) {
		if (m->log_format == 2)
			m->upgrade = (struct host_pace){ 0, 0 };
		if (!may_upgrade(h, m, now_ms))
			continue;
		if (m->upgrade.wait_ms < RETRY_MAX_MS)
			m->upgrade.wait_ms = 2 * m->upgrade.wait_ms + RETRY_MS;
		m->upgrade.next_ms = now_ms + m->upgrade.wait_ms;
		(void)reformat_start(h, m, NULL);
		return;
	}
}

void format_after_refresh(struct host *h, struct op *op)
{
	const struct mirror *m = host_mirror_find(h, op->dm_uuid);
	struct cm_errmsg reason;

	if (op->verb == CVW_REFRESH && op->conn && (op->flags & CVW_F_ALL) && m && m->is_running &&
	    m->log_format == 2 && m->log_count == 1 && !m->is_degraded &&
	    format_of_cluster(h, &reason) == 1 && !reformat_start(h, m, op->conn))
		op->conn = NULL;
}
