/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/common/lv_device.h"
#include "daemons/clvmd/loop/host_notice.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void notice_send(struct host *h, const char *kind, uint64_t number, const char *text)
{
	struct cvw_msg msg = { .type = CVW_READY, .op = NOTICE_OP };

	(void)snprintf(msg.text, sizeof(msg.text), "%s %" PRIx64 " %.*s", kind, number,
		       NOTICE_TEXT_BYTES, text);
	host_send(h, &msg);
}

bool notice_is(const struct cvw_msg *msg, const char *kind, uint64_t *number, const char **text)
{
	size_t len = strlen(kind);
	char *rest;

	if (msg->type != CVW_READY || msg->op != NOTICE_OP || strncmp(msg->text, kind, len) != 0 ||
	    msg->text[len] != ' ')
		return false;
	*number = strtoull(msg->text + len, &rest, 16);
	*text = rest + strspn(rest, " ");
	return true;
}

static uint64_t extents_here(const struct mirror *m)
{
	/* Stock lvm can deactivate a mirror without telling clvmd. */
	return lv_device_is_gone(m->dm_uuid) ? EXTENT_MAP_UNKNOWN : m->extents;
}

void notice_send_extents(struct host *h, const struct mirror *m)
{
	notice_send(h, "extents", extents_here(m), m->dm_uuid);
}

void notice_send_device(struct host *h, uint64_t op, const char *entry)
{
	notice_send(h, "device", op, entry);
}

static void format_receive(struct host *h, uint32_t from, const char *offer)
{
	for (struct peer *peer = h->peer; peer < h->peer + h->peer_count; peer++)
		if (peer->nodeid == from)
			(void)snprintf(peer->format_offer, sizeof(peer->format_offer), "%s", offer);
}

static void extents_receive(struct host *h, uint32_t from, uint64_t hash, const char *dm_uuid)
{
	struct mirror *m = host_mirror_find(h, dm_uuid);

	for (uint32_t i = 0; m && i < m->node_count; i++)
		if (m->node[i].nodeid == from)
			m->node[i].extents = hash;
}

static void device_receive(struct host *h, uint32_t from, uint64_t id, const char *entry)
{
	const struct op *op = op_find(h, id);
	struct change *c = op && op->state == OP_PREPARE ? op->change : NULL;

	if (!c || device_limits_add(c->limits, clu_node_name(h->clu, from), entry))
		return;
	c->code = -E2BIG;
	(void)snprintf(c->text, sizeof(c->text), "too many PVs are missing or differ "
		       "between the nodes: compare the output of pvs on each node");
}

/* vgsplit and vgchange --uuid keep the UUID of an LV and change that of its VG. */
static bool is_same_lv(const struct mirror *m, const char *dm_uuid)
{
	return *m->dm_uuid && !strcmp(m->dm_uuid + RECORD_VG_ID_LEN, dm_uuid + RECORD_VG_ID_LEN);
}

bool notice_receive(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	uint64_t number;
	const char *rest;

	if (msg->type == CVW_OP && msg->verb == CVW_ACTIVATE)
		for (uint32_t i = 0; i < HOST_MIRRORS_MAX; i++)
			if (h->mirror[i].is_mine && is_same_lv(&h->mirror[i], msg->dm_uuid))
				notice_send_extents(h, &h->mirror[i]);
	if (msg->type != CVW_READY || msg->op != NOTICE_OP)
		return false;
	if (notice_is(msg, "extents", &number, &rest))
		extents_receive(h, from, number, rest);
	else if (notice_is(msg, "device", &number, &rest))
		device_receive(h, from, number, rest);
	else if (notice_is(msg, "format", &number, &rest))
		format_receive(h, from, rest);
	return true;
}

/*
 * Under another VG UUID, the same extents would get a second log that knows nothing of the first.
 * Other extents under another VG UUID are a clone made by vgimportclone, which is independent.
 * Extents that have diverged are unknown, so they may be the same.
 */
static const char *conflict(const struct mirror *m, uint64_t running, const struct record *joining)
{
	if (running == EXTENT_MAP_UNKNOWN)
		return NULL;
	if (strcmp(m->dm_uuid, joining->dm_uuid) != 0)
		return running == joining->extents || running == EXTENT_MAP_DIVERGED ?
			       "in another volume group" : NULL;
	return running == joining->extents ? NULL : "on other extents";
}

bool notice_allows_join(struct host *h, const char *dm_uuid, struct cm_errmsg *err)
{
	struct record joining;

	if (record_read(dm_uuid, &joining) || joining.phase != RECORD_STARTING)
		return true;
	for (const struct mirror *m = h->mirror; m < h->mirror + HOST_MIRRORS_MAX; m++) {
		uint32_t nodeid = clu_nodeid(h->clu);
		const char *how;

		if (!is_same_lv(m, dm_uuid))
			continue;
		how = conflict(m, extents_here(m), &joining);
		for (uint32_t i = 0; !how && i < m->node_count; i++) {
			nodeid = m->node[i].nodeid;
			how = conflict(m, m->node[i].extents, &joining);
		}
		if (!how)
			continue;
		cm_err_set(err, "cannot activate %s/%s: %s runs it %s than the metadata describes. "
			   "Run cmirrorctl status there for the remedy", joining.vg, joining.lv,
			   clu_node_name(h->clu, nodeid), how);
		return false;
	}
	return true;
}
