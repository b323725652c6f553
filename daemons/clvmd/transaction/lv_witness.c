/* SPDX-License-Identifier: GPL-2.0-only */
/* lv_witness.c - see lv_witness.h. */
#include "daemons/clvmd/transaction/lv_witness.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/hash.h"
#include "lib/daemon/cluster_request.h"
#include "lib/format/admission.h"
#include "lib/mirror/extent_map.h"

#define REQUEST_TIMEOUT_S	50
#define BUSY_WAIT_MS		30000U
#define RETRY_MS		100

/* Writes to an origin would damage a snapshot that this node does not know. */
static uint64_t layout_of(const struct mir *mir)
{
	uint64_t hash = cm_hash64(extent_map_hash(mir), mir->lv_uuid, strlen(mir->lv_uuid));

	for (uint32_t i = 0; i < mir->snapshot_count; i++) {
		const struct mir_snapshot *snapshot = &mir->snapshot[i];

		hash += cm_hash64(snapshot->store.len_sect + (snapshot == mir->merging),
				  snapshot->store.uuid, strlen(snapshot->store.uuid));
		hash += snapshot->mirror ? extent_map_hash(snapshot->mirror) : 0;
	}
	return hash | 1U;
}

/* ---- on every node ---- */

static int layout_tell(struct work *w, struct cm_errmsg *err)
{
	struct metadata_witness asked, seen;
	const char *rest = metadata_witness_parse(w->action, &asked);
	char vg_uuid[MIR_UUID_BYTES], *text = NULL;
	struct mir *mir = NULL;

	if (!w->words || !rest || strlen(rest) < MIR_UUID_BYTES || strchr(rest, '/')) {
		cm_err_set(err, "invalid request");
		return -EINVAL;
	}
	(void)snprintf(vg_uuid, sizeof(vg_uuid), "%.*s", (int)sizeof(vg_uuid) - 1, rest);
	seen = metadata_witness_read_text(vg_uuid, &text);
	seen.base = 0;
	if (text && seen.content != asked.content &&
	    !mir_any_from_text(text, rest + strlen(vg_uuid), w->words, &mir, err))
		seen.base = layout_of(mir);
	(void)snprintf(w->note, sizeof(w->note), METADATA_WITNESS_FORMAT,
		       METADATA_WITNESS_VALUES(seen));
	mir_free(mir);
	free(text);
	return 0;
}

const struct work_ops work_lv_witness_ops = { .verb = "lv-witness", .prepare = layout_tell };

/* ---- on the node that asks ---- */

struct replies {
	uint32_t count;
	struct metadata_evidence seen[WIRE_NODES_MAX];
	char node[WIRE_NODES_MAX][64];
	long code;
	struct cm_errmsg failure;
};

/* A node that has left has no evidence to give. */
static bool is_failure(long code)
{
	return code && code != -EHOSTDOWN;
}

static void reply_line(void *ctx, const char *key, const char *value)
{
	struct replies *replies = ctx;
	struct metadata_witness seen;

	if (replies->count == WIRE_NODES_MAX)
		return;
	if (!strcmp(key, "node"))
		(void)snprintf(replies->node[replies->count], sizeof(*replies->node), "%s", value);
	else if (!strcmp(key, "code"))
		replies->code = strtol(value, NULL, 10);
	else if (!strcmp(key, "text") && !replies->code && metadata_witness_parse(value, &seen))
		replies->seen[replies->count++] =
			(struct metadata_evidence){ seen.seqno, seen.content, seen.base };
	else if (!strcmp(key, "text") && is_failure(replies->code))
		cm_err_set(&replies->failure, "%s: %s", replies->node[replies->count], value);
}

static int replies_gather(const char *request, struct replies *replies, struct cm_errmsg *err)
{
	uint64_t end_ms = cm_clock_ms() + BUSY_WAIT_MS;
	int r;

	do {
		memset(replies, 0, sizeof(*replies));
		r = cluster_request(REQUEST_TIMEOUT_S, reply_line, replies, err, "%s", request);
		if (!r && *replies->failure.text) {
			*err = replies->failure;
			r = -EAGAIN;
		}
	} while (r == -EAGAIN && cm_clock_ms() < end_ms && !poll(NULL, 0, RETRY_MS));
	return r;
}

int lv_witness_check(const struct metadata_view *view, const struct mir *mir,
		     struct cm_errmsg *err)
{
	const struct metadata_witness own = metadata_view_version(view);
	const struct metadata_evidence visible = { own.seqno, own.content, layout_of(mir) };
	char request[CVW_TEXT_BYTES];
	struct replies replies;
	uint32_t at;
	int r;

	(void)snprintf(request, sizeof(request), "lv-witness %s " METADATA_WITNESS_FORMAT "%s%s",
		       mir->lv_name, METADATA_WITNESS_VALUES(own), view->vg_uuid, view->vg);
	r = replies_gather(request, &replies, err);
	if (r) {
		cm_err_wrap(err, "a PV of %s is missing, so all nodes must be asked", view->vg);
		return r;
	}
	at = admission_superseded_by(&visible, replies.seen, replies.count);
	if (at == replies.count)
		return 0;
	cm_err_set(err, "cannot activate %s/%s: %s has seen newer metadata, which may have changed "
		   "or removed it. Restore the missing PV, or give up its changes with: cmirrorctl "
		   "force-metadata %s %s", view->vg, mir->lv_name, replies.node[at], view->vg,
		   view->newest->path);
	return -ESTALE;
}
