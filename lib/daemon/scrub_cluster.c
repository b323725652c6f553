/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/scrub_cluster.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lib/daemon/cluster_request.h"

#define TIMEOUT_S	60
#define NODES_MAX	128U
#define REPLY_BYTES	480U
#define RETRY_MS	300
#define BUSY_TRIES	6U
#define NAME_TRIES	25U

struct replies {
	uint32_t count, accepted_count;
	struct node_reply {
		uint32_t nodeid;
		long code;
		char text[REPLY_BYTES];
	} node[NODES_MAX];
	bool is_any_busy;
};

static void reply_line(void *ctx, const char *key, const char *value)
{
	struct replies *replies = ctx;
	struct node_reply *node = &replies->node[replies->count];

	if (replies->count == NODES_MAX)
		return;
	if (!strcmp(key, "nodeid")) {
		node->nodeid = (uint32_t)strtoul(value, NULL, 10);
	} else if (!strcmp(key, "code")) {
		node->code = strtol(value, NULL, 10);
		replies->is_any_busy |= node->code == -EBUSY;
	} else if (!strcmp(key, "text")) {
		(void)snprintf(node->text, sizeof(node->text), "%s", value);
		replies->accepted_count += !node->code;
		replies->count++;
	}
}

/* One at a time: clvmd 0.4.0 serves only four of these at once, for all nodes together. */
static int request_send(const char *text, struct replies *replies, struct cm_errmsg *err)
{
	int r, lock = scrub_lock(SCRUB_NAME_DIR);

	memset(replies, 0, sizeof(*replies));
	r = cluster_request(TIMEOUT_S, reply_line, replies, err, "%s", text);
	if (lock >= 0)
		(void)close(lock);
	return r;
}

int scrub_ask(const char *text, scrub_reply_fn *fn, void *ctx, struct cm_errmsg *err)
{
	struct replies replies;
	int r = request_send(text, &replies, err);

	for (uint32_t i = 1; i < BUSY_TRIES && (r == -EAGAIN || replies.is_any_busy); i++) {
		(void)poll(NULL, 0, RETRY_MS);
		r = request_send(text, &replies, err);
	}
	if (r == -ECONNREFUSED) {
		cm_err_set(err, "clvmd is not running: start it (systemctl start clvmd)");
		return -ENOTCONN;
	}
	if (!r && !replies.accepted_count) {
		cm_err_set(err, "no node has accepted the request: %s", replies.node->text);
		return -EIO;
	}
	for (uint32_t i = 0; !r && fn && i < replies.count; i++)
		fn(ctx, replies.node[i].nodeid, replies.node[i].code ? NULL : replies.node[i].text);
	return r;
}

static void record_merge(void *record, uint32_t nodeid, const char *text)
{
	struct scrub_record other;

	(void)nodeid;
	if (text && !scrub_record_decode(text, &other))
		(void)scrub_record_merge(record, &other);
}

static int record_send(const char *dm_uuid, struct scrub_record *record, struct cm_errmsg *err)
{
	char text[SCRUB_TEXT_BYTES], request[REPLY_BYTES];

	if (scrub_record_encode(record, text)) {
		cm_err_set(err, "the scrub record is too long");
		return -E2BIG;
	}
	(void)snprintf(request, sizeof(request), "scrub-record %.68s %s", dm_uuid, text);
	return scrub_ask(request, record_merge, record, err);
}

int scrub_exchange(const char *dm_uuid, struct scrub_record *record, struct cm_errmsg *err)
{
	struct scrub_record sent = *record;
	int r = record_send(dm_uuid, record, err);

	return !r && scrub_record_merge(&sent, record) ? record_send(dm_uuid, record, err) : r;
}

int scrub_mirror_await(const char *name, const char *dm_uuid, struct scrub_mirror *mirror,
		       struct cm_errmsg *err)
{
	for (uint32_t i = 0; i < NAME_TRIES; i++) {
		/* The list has no suffixes for layers. */
		if (scrub_mirror_find(name, mirror) &&
		    (!dm_uuid || !strncmp(dm_uuid, mirror->dm_uuid, strlen(mirror->dm_uuid))))
			return 0;
		(void)poll(NULL, 0, RETRY_MS);
	}
	cm_err_set(err, "no such mirror in the VGs whose lockspace is started on this node");
	return -ENOENT;
}

int scrub_request(const char *dm_uuid, enum scrub_action action, uint64_t source_id,
		  struct cm_errmsg *err)
{
	struct scrub_record record = { 0 };
	int r = record_send(dm_uuid, &record, err);

	if (r)
		return r;
	if (action == SCRUB_CHECK && scrub_pending(&record) == SCRUB_REPAIR) {
		cm_err_set(err, "a repair is in progress: wait, or run cmirrorctl scrub cancel");
		return -EBUSY;
	}
	scrub_request_set(&record, action, true, source_id, (uint64_t)time(NULL));
	return scrub_exchange(dm_uuid, &record, err);
}

int scrub_suspects_send(const char *vg, const char *dm_uuid, const char *action,
			struct cm_errmsg *err)
{
	char request[REPLY_BYTES];
	int r;

	(void)snprintf(request, sizeof(request), "scrub-suspects %.*s/%.68s %s",
		       (int)strcspn(vg, "/"), vg, dm_uuid, action);
	r = scrub_ask(request, NULL, NULL, err);
	if (r)
		cm_err_wrap(err, "cannot tag the snapshots that may hold damaged data");
	return r;
}

void scrub_note_repair(const char *vg, const char *dm_uuid)
{
	struct scrub_record record = scrub_store_read(dm_uuid);
	struct scrub_state *state = &record.state;
	struct cm_errmsg ignored;

	if (!scrub_differs(&record) || record_send(dm_uuid, &record, &ignored) ||
	    scrub_pending(&record) != SCRUB_NONE ||
	    scrub_suspects_send(vg, dm_uuid, SCRUB_SUSPECTS_TAG, &ignored))
		return;
	state->last.repaired_sect += state->last.differing_sect ?: state->found.differing_sect;
	state->last.differing_sect = state->found.differing_sect = 0;
	state->serial++;
	(void)!scrub_exchange(dm_uuid, &record, &ignored);
}
