/* SPDX-License-Identifier: GPL-2.0-only */
/* The requests and replies are described in doc/internals/metadata-commits.md. */
#include "daemons/clvmd/metadata/metadata_peers.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/sysfs.h"
#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/metadata/metadata_fork.h"
#include "daemons/clvmd/worker/marks.h"
#include "lib/cluster/nodelist.h"
#include "lib/daemon/cluster_request.h"

#define HASH_CHARS		16U
#define LIST_BYTES		(CVW_TEXT_BYTES - 64U)
#define PVS_MAX			((LIST_BYTES - HASH_CHARS - 1) * 4)
#define ASK_TIMEOUT_S		60
#define ANNOUNCE_TIMEOUT_S	5

enum { REPLY_INFORMED = 1, REPLY_ACTIVE = 2, REPLY_CANNOT_STORE = 4 };

static void list_print(const struct metadata_view *view, char list[LIST_BYTES])
{
	memset(list, 0, LIST_BYTES);
	if (view->pv_count)
		(void)snprintf(list, LIST_BYTES, "%016" PRIx64, view->pvs_hash);
	for (uint32_t i = 0; i < view->pv_count && i < PVS_MAX; i++)
		list[HASH_CHARS + i / 4] |= (char)('@' | !view->copies.copy[i].is_missing << i % 4);
}

/* ---- on every node ---- */

static bool has_active_lv(const char *vg_uuid)
{
	char dm_uuid[CVW_DM_UUID_BYTES], uuid[MIR_UUID_BYTES];

	PATH_EACH(path, "/sys/block/dm-*/dm/uuid") {
		if (!cm_sysfs_line(dm_uuid, sizeof(dm_uuid), "%s", path) ||
		    !cvw_dm_uuid_is_valid(dm_uuid))
			continue;
		record_vg_uuid(dm_uuid, uuid);
		if (!strcmp(uuid, vg_uuid))
			return true;
	}
	return false;
}

static bool is_uuid(const char *text)
{
	return strlen(text) == MIR_UUID_BYTES - 1 && !strchr(text, '/');
}

static int visible_pvs_reply(struct work *w, struct cm_errmsg *err)
{
	const char *vg = w->words ? w->words : "";
	struct metadata_view view = { .pv_count = 0 };
	char list[LIST_BYTES];
	int len = 0, r = metadata_view_scan(&view, vg, NULL, err);

	if (is_uuid(w->action)) {
		struct metadata_witness seen = metadata_witness_read(w->action);

		marks_expect_flags(w->action);
		if (view.newest && view.newest->seqno > seen.seqno)
			seen = metadata_view_version(&view);
		len = snprintf(w->note, sizeof(w->note), METADATA_WITNESS_FORMAT "%c",
			       METADATA_WITNESS_VALUES(seen),
			       '@' | (metadata_witness_is_informed(vg) ? REPLY_INFORMED : 0) |
			       (metadata_witness_can_store() ? 0 : REPLY_CANNOT_STORE) |
			       (has_active_lv(w->action) ? REPLY_ACTIVE : 0));
	}
	list_print(&view, list);
	(void)snprintf(w->note + len, sizeof(w->note) - (size_t)len, "%s", list);
	metadata_view_close(&view);
	return r == -ENOENT || r == -ENOTUNIQ ? 0 : r;
}

static int metadata_seen_reply(struct work *w, struct cm_errmsg *err)
{
	struct metadata_witness seen;
	const char *vg_uuid = metadata_witness_parse(w->action, &seen);
	int r = -EINVAL;

	if (w->words && vg_uuid && is_uuid(vg_uuid))
		r = metadata_witness_update(vg_uuid, seen, 0, NULL);
	if (!r) {
		marks_expect_flags(vg_uuid);	/* the PV may have gone after the check */
		metadata_witness_set_informed(w->words);
		if (seen.base == seen.content)	/* it is raised again if the fork remains */
			metadata_fork_clear(w->words);
		r = metadata_witness_store(vg_uuid);
	}
	if (r) {
		cm_err_set(err, "cannot record the version of the metadata: %s", cm_strerror(r));
		work_say("log %s", err->text);
	}
	return r;
}

const struct work_ops work_visible_pvs_ops = {
	.verb = "visible-pvs", .prepare = visible_pvs_reply,
};
const struct work_ops work_metadata_seen_ops = {
	.verb = "metadata-seen", .prepare = metadata_seen_reply,
};

/* ---- on the node that asks ---- */

struct inquiry {
	const struct metadata_view *view;
	struct metadata_peers *peers;
	struct commit_voter *voter;	/* whose reply is being read */
	long code;
};

static struct commit_voter *voter_get(struct metadata_peers *peers, uint32_t nodeid)
{
	struct commit_voter *voter = &peers->voter[peers->count];

	for (uint32_t i = 0; i < peers->count; i++)
		if (peers->nodeid[i] == nodeid)
			return &peers->voter[i];
	CM_ASSERT(peers->count < METADATA_PEERS_MAX);
	peers->nodeid[peers->count++] = nodeid;
	*voter = (struct commit_voter){ .error = "clvmd is not running" };
	(void)snprintf(voter->name, sizeof(voter->name), "node %u", nodeid);
	return voter;
}

static void reply_take(const struct metadata_view *view, const char *list,
		       struct commit_voter *voter)
{
	struct metadata_witness seen;
	const char *flags = metadata_witness_parse(list, &seen);
	char own[LIST_BYTES];

	*voter->error = '\0';
	if (flags && *flags) {
		voter->seqno = seen.seqno;
		voter->content = seen.content;
		voter->is_informed = *flags & REPLY_INFORMED;
		voter->has_active_lv = *flags & REPLY_ACTIVE;
		voter->cannot_store = *flags & REPLY_CANNOT_STORE;
		list = flags + 1;
	}
	list_print(view, own);
	if (strlen(list) != strlen(own) || strncmp(list, own, HASH_CHARS) != 0) {
		voter->sees_more = *list != '\0';	/* it reads another copy than this node */
		return;
	}
	for (uint32_t i = 0; i < view->pv_count; i++) {
		if (!(list[HASH_CHARS + i / 4] & 1 << i % 4))
			continue;
		voter->sees_more |= view->copies.copy[i].is_missing;
		voter->sees_ours |= view->copies.copy[i].text != NULL;
	}
}

static void on_reply(void *ctx, const char *key, const char *value)
{
	struct inquiry *inquiry = ctx;
	struct commit_voter *voter = inquiry->voter;

	if (!strcmp(key, "nodeid"))
		inquiry->voter = voter_get(inquiry->peers, (uint32_t)strtoul(value, NULL, 10));
	if (!strcmp(key, "code"))
		inquiry->code = strtol(value, NULL, 10);
	if (!voter || strcmp(key, "text") != 0)
		return;
	voter->has_clvmd = true;
	if (!inquiry->code)
		reply_take(inquiry->view, value, voter);
	else
		(void)snprintf(voter->error, sizeof(voter->error), "%s", *value ? value : "error");
}

int metadata_peers_ask(const struct metadata_view *view, struct metadata_peers *peers,
		       struct cm_errmsg *err)
{
	struct inquiry inquiry = { .view = view, .peers = peers };
	struct nodelist nodes = { .count = 0 };
	uint32_t member[CLU_NODES_MAX], count = 0;
	int r;

	if (view->pv_count > PVS_MAX) {
		cm_err_set(err, "the VG has more than %u PVs", PVS_MAX);
		return -E2BIG;
	}
	peers->count = 0;
	r = cluster_request(ASK_TIMEOUT_S, on_reply, &inquiry, err, "visible-pvs %s %s", view->vg,
			    view->vg_uuid);
	if (r == -ECONNREFUSED)
		cm_err_set(err, "clvmd is not running on this node: systemctl start clvmd");
	if (!r)
		r = vg_lockspace_members(view->vg, member, CLU_NODES_MAX, &count, err);
	if (r)
		return r;
	for (uint32_t i = 0; i < count; i++)
		voter_get(peers, member[i])->is_member = true;
	if (nodelist_read(&nodes))	/* there may be further nodes */
		(void)snprintf(voter_get(peers, 0)->name, sizeof(peers->voter->name), "corosync");
	for (uint32_t i = 0; i < nodes.count; i++)
		(void)snprintf(voter_get(peers, nodes.node[i].id)->name, sizeof(peers->voter->name),
			       "%s", nodes.node[i].name);
	return 0;
}

void metadata_peers_announce(const struct metadata_view *view, uint64_t base)
{
	struct metadata_witness seen = metadata_view_version(view);
	struct cm_errmsg err;

	seen.base = base ? base : metadata_witness_read(view->vg_uuid).base;
	(void)metadata_witness_update(view->vg_uuid, seen, 0, NULL);
	if (cluster_request(ANNOUNCE_TIMEOUT_S, NULL, NULL, &err,
			    "metadata-seen %s " METADATA_WITNESS_FORMAT "%s", view->vg,
			    METADATA_WITNESS_VALUES(seen), view->vg_uuid))
		work_say("log %s: not all nodes have recorded the commit yet: %s", view->vg,
			 err.text);
}
