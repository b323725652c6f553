/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/scrub/replicas.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"

#define BUCKETS 48U

struct digest {
	const char *vg;
	uint32_t mirror_count, hash[BUCKETS];
};

static bool is_in_vg(const struct scrub_mirror *mirror, const char *vg)
{
	return !strncmp(mirror->name, vg, strlen(vg)) && mirror->name[strlen(vg)] == '/';
}

static uint64_t uuid_hash(const struct scrub_mirror *mirror)
{
	return cm_hash64(0, mirror->dm_uuid, strlen(mirror->dm_uuid));
}

static void digest_add(void *ctx, const struct scrub_mirror *mirror)
{
	struct digest *digest = ctx;
	char text[SCRUB_TEXT_BYTES];
	struct scrub_record record;

	if (!is_in_vg(mirror, digest->vg))
		return;
	digest->mirror_count++;
	record = scrub_store_read(mirror->dm_uuid);
	if ((record.request.id || record.state.serial || record.discard_stamp) &&
	    !scrub_record_encode(&record, text))
		digest->hash[uuid_hash(mirror) % BUCKETS] ^=
			(uint32_t)cm_hash64(uuid_hash(mirror), text, strlen(text));
}

/* ---- on the node that asks ---- */

struct sync {
	struct digest first;
	bool differs[BUCKETS];
	struct scrub_nodes *nodes;
	struct cm_errmsg *err;
	int result;
};

static void digest_compare(void *ctx, uint32_t nodeid, const char *text)
{
	struct sync *sync = ctx;
	char *at = NULL;

	/* A node that does not answer may lack the module. */
	sync->nodes->lacks_module |= !text || !strtoul(text, &at, 16);
	if (!text)
		return;
	for (uint32_t i = 0; i < BUCKETS; i++) {
		uint32_t hash = (uint32_t)strtoul(at, &at, 16);

		if (!sync->nodes->count)
			sync->first.hash[i] = hash;
		sync->differs[i] |= hash != sync->first.hash[i];
	}
	if (sync->nodes->count < CMQ_NODES_MAX)
		sync->nodes->id[sync->nodes->count++] = nodeid;
}

static void mirror_sync(void *ctx, const struct scrub_mirror *mirror)
{
	struct sync *sync = ctx;
	struct scrub_record record;

	if (sync->result || !is_in_vg(mirror, sync->first.vg) ||
	    !sync->differs[uuid_hash(mirror) % BUCKETS])
		return;
	record = scrub_store_read(mirror->dm_uuid);
	sync->result = scrub_exchange(mirror->dm_uuid, &record, sync->err);
}

int scrub_replicas_sync(const char *vg, struct scrub_nodes *nodes, struct cm_errmsg *err)
{
	struct sync sync = { .first.vg = vg, .nodes = nodes, .err = err };
	char request[CVW_TEXT_BYTES];

	*nodes = (struct scrub_nodes){ .count = 0 };
	(void)snprintf(request, sizeof(request), "scrub-digest %s", vg);
	sync.result = scrub_ask(request, digest_compare, &sync, err);
	scrub_mirror_each(mirror_sync, &sync);
	return sync.result;
}

uint32_t scrub_nodes_lowest(const struct scrub_nodes *nodes, const uint32_t *candidates,
			    uint32_t count)
{
	uint32_t lowest = 0;

	for (const uint32_t *id = nodes->id; id < nodes->id + nodes->count; id++)
		for (uint32_t i = 0; i < count; i++)
			if (*id == candidates[i] && (!lowest || *id < lowest))
				lowest = *id;
	return lowest;
}

/* ---- on every node ---- */

static int digest_tell(struct work *w, struct cm_errmsg *err)
{
	struct digest digest = { .vg = w->words ? w->words : "" };
	struct cmq_status status;
	int len, r = cmq_status(NULL, &status, err);

	if (r)
		return r;
	scrub_mirror_each(digest_add, &digest);
	if (!digest.mirror_count || !scrub_store_is_writable()) {
		cm_err_set(err, "the VG has no mirror, or " SCRUB_RECORD_DIR " is not writable");
		return -ENOENT;
	}
	len = snprintf(w->note, sizeof(w->note), "%d", status.client == MIR_CLIENT_MODULE);
	for (uint32_t i = 0; i < BUCKETS; i++)
		len += snprintf(w->note + len, sizeof(w->note) - (size_t)len, " %x",
				digest.hash[i]);
	return 0;
}

static int record_take(struct work *w, struct cm_errmsg *err)
{
	struct scrub_record record;
	int r;

	if (!w->words || !cvw_dm_uuid_is_valid(w->words) ||
	    scrub_record_decode(w->action, &record)) {
		cm_err_set(err, "invalid scrub record");
		return -EINVAL;
	}
	r = scrub_store_merge(w->words, &record);
	if (r)
		cm_err_set(err, "cannot write to " SCRUB_RECORD_DIR ": %s", cm_strerror(r));
	return r ? r : scrub_record_encode(&record, w->note);
}

const struct work_ops work_scrub_digest_ops = { .verb = "scrub-digest", .prepare = digest_tell };
const struct work_ops work_scrub_record_ops = { .verb = "scrub-record", .prepare = record_take };
