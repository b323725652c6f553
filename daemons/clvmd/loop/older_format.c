/* SPDX-License-Identifier: GPL-2.0-only */
/* older_format.c - see older_format.h. */
#include "daemons/clvmd/loop/older_format.h"

#include <stdio.h>
#include <string.h>

enum agreement {
	NEEDS_NOTHING,	/* the log has format 2 already, or only this node loads a table */
	NEEDS_CONSENT,	/* the older members choose a format */
	NEEDS_UPGRADE,	/* they would keep the format 1 of the running table */
};

/* A change of an LV without a disk log may add a single one, which only its leader knows. */
static enum agreement agreement_of(const struct part *part)
{
	const struct mirror *m = host_mirror_find(part->host, part->dm_uuid);
	struct record record;

	if (part->was_skipped || part->is_absent || !part->is_on_all_nodes)
		return NEEDS_NOTHING;
	if (record_read(part->dm_uuid, &record))
		record = (struct record){ .log_count = 0 };
	if (part->verb == CVW_ACTIVATE && record.log_count == 1 && !(m && m->node_count))
		return NEEDS_CONSENT;
	if (part->verb != CVW_CHANGE)
		return NEEDS_NOTHING;
	if (part->is_reformat || !record.log_format)
		return NEEDS_CONSENT;
	return record.log_format == 1 ? NEEDS_UPGRADE : NEEDS_NOTHING;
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
	enum agreement agreement = agreement_of(part);
	const struct host *h = part->host;

	for (uint32_t i = 0; agreement != NEEDS_NOTHING && i < h->peer_count; i++) {
		const struct peer *peer = &h->peer[i];
		const char *reason = objection_of(peer->format_offer);

		if (agreement == NEEDS_UPGRADE && strcmp(peer->format_offer, FORMAT_OFFER) != 0)
			reason = "the mirror is active with it";
		if (!reason)
			continue;
		cm_err_set(err, "%s runs release 0.4.0, and could use log format 1 for %s/%s (%s): "
			   "correct that, or upgrade that node",
			   clu_node_name(h->clu, peer->nodeid), part->vg, part->lv, reason);
		return false;
	}
	return true;
}
