/* SPDX-License-Identifier: GPL-2.0-only */
/* older_format.c - see older_format.h. */
#include "daemons/clvmd/loop/older_format.h"

#include <stdio.h>
#include <string.h>

const char *older_node_name(const struct host *h)
{
	for (const struct peer *peer = h->peer; peer < h->peer + h->peer_count; peer++)
		if (strcmp(peer->format_offer, FORMAT_OFFER) != 0)
			return clu_node_name(h->clu, peer->nodeid);
	return NULL;
}

/* A change of an LV without a disk log may add a single one, which only its leader knows. */
static bool needs_consent(const struct part *part, const struct record *record)
{
	const struct mirror *m = host_mirror_find(part->host, part->dm_uuid);

	if (part->verb == CVW_ACTIVATE)
		return part->is_on_all_nodes && record->log_count == 1 && !(m && m->node_count);
	return part->verb == CVW_CHANGE && (part->is_reformat || !record->log_count);
}

/* Returns NULL for a consent. An offer is "FORMAT CONFIGURED_NODES REASON". */
static const char *objection_of(const char *offer)
{
	int reason_at = 0;

	if (*offer == '2')
		return strstr(offer, "level=1") ? "a node that is down may need it" : NULL;
	(void)sscanf(offer, "%*s %*s %n", &reason_at);
	return reason_at ? offer + reason_at : "its clvmd is starting";
}

bool older_format_allows(const struct part *part, struct cm_errmsg *err)
{
	const struct host *h = part->host;
	struct record record;

	if (part->was_skipped || part->is_absent || !older_node_name(h))
		return true;
	if (record_read(part->dm_uuid, &record))
		record = (struct record){ .log_count = 0 };
	if (!record.log_count && (part->verb == CVW_ACTIVATE ? *record.log_uuid : part->is_move)) {
		cm_err_set(err, OLDER_CORE_LOG, older_node_name(h), part->vg, part->lv);
		return false;
	}
	for (uint32_t i = 0; needs_consent(part, &record) && i < h->peer_count; i++) {
		const struct peer *peer = &h->peer[i];
		const char *reason = objection_of(peer->format_offer);

		if (!reason)
			continue;
		cm_err_set(err, "%s runs release 0.4.0, and could use log format 1 for %s/%s (%s): "
			   "correct that, or upgrade that node",
			   clu_node_name(h->clu, peer->nodeid), part->vg, part->lv, reason);
		return false;
	}
	return true;
}
