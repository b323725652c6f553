/* SPDX-License-Identifier: GPL-2.0-only */
/* csnapd_client.c - the client functions of csnapd_ctl.h. */
#include "lib/daemon/csnapd_ctl.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define REPLY_S	20	/* on top of the request's own timeout */

static int call(const char *path, const char *request, int timeout_s, ctl_line_fn *line, void *ctx,
		struct cm_errmsg *err)
{
	int r = ctl_client_call(path, request, timeout_s, line, ctx, err);

	if (r == -ECONNREFUSED)
		cm_err_set(err, "csnapd is not running: start csnapd.service");
	return r;
}

static int call_for_store(const char *path, const char *verb, const char *id, uint32_t timeout_s,
			  struct cm_errmsg *err)
{
	char request[CSNAPD_ID_CHARS + 64];

	if (!csnapd_id_is_valid(id)) {
		cm_err_set(err, "invalid store \"%.80s\": it must have %u letters or digits", id,
			   CSNAPD_ID_CHARS);
		return -EINVAL;
	}
	(void)snprintf(request, sizeof(request), "%s store=%s timeout_s=%u", verb, id, timeout_s);
	return call(path, request, (int)(timeout_s + REPLY_S), NULL, NULL, err);
}

int csnapd_attach(const char *path, const struct csnapd_store *store, struct cm_errmsg *err)
{
	char request[CTL_REQ_MAX];
	int r = csnapd_store_encode(store, request, sizeof(request));

	if (!r)
		return call(path, request, CSNAPD_TIMEOUT_S + REPLY_S, NULL, NULL, err);
	cm_err_set(err, "snapshot %s/%s: %s", store->vg, store->lv, cm_strerror(r));
	return r;
}

int csnapd_wait(const char *path, const char *id, uint32_t timeout_s, struct cm_errmsg *err)
{
	return call_for_store(path, "wait", id, timeout_s, err);
}

int csnapd_resize(const char *path, const char *id, struct cm_errmsg *err)
{
	return call_for_store(path, "resize", id, 0, err);
}

int csnapd_overflow(const char *path, const char *id, uint64_t store_chunks, struct cm_errmsg *err)
{
	char request[CSNAPD_ID_CHARS + 64];

	(void)snprintf(request, sizeof(request), "overflow store=%.64s store_chunks=%" PRIu64, id,
		       store_chunks);
	return call(path, request, REPLY_S, NULL, NULL, err);
}

const char *csnapd_record_path(const char *id, const char *suffix, char path[CSNAPD_PATH_BYTES])
{
	(void)snprintf(path, CSNAPD_PATH_BYTES, CSNAPD_RECORD_DIR "/%.64s%.16s", id, suffix);
	return path;
}

int csnapd_record_detach(const char *id, struct cm_errmsg *err)
{
	char from[CSNAPD_PATH_BYTES], to[CSNAPD_PATH_BYTES];
	int r;

	if (!rename(csnapd_record_path(id, "", from),
		    csnapd_record_path(id, CSNAPD_DETACHED, to)) || errno == ENOENT)
		return 0;
	r = -errno;
	cm_err_set(err, "%s: %s", from, cm_strerror(r));
	return r;
}

int csnapd_detach(const char *path, const char *id, struct cm_errmsg *err)
{
	int r = call_for_store(path, "detach", id, CSNAPD_TIMEOUT_S, err);

	if (r != -ECONNREFUSED && r != -ECONNRESET && r != -EPIPE && r != -EPROTO)
		return r;
	r = csnapd_record_detach(id, err);
	/* A csnapd that is starting listens before it reads the records. */
	if (!r)
		r = call_for_store(path, "detach", id, CSNAPD_TIMEOUT_S, err);
	return r == -ECONNREFUSED ? 0 : r;
}

/* An empty line follows every store. */
void csnapd_reply_line(void *ctx, const char *key, const char *value)
{
	struct csnapd_reply *reply = ctx;

	if (*key) {
		reply->is_bad |= csnapd_status_decode(&reply->status, key, value) != 0;
		return;
	}
	if (!reply->is_bad && reply->status.store.id[0])
		reply->fn(reply->ctx, &reply->status);
	memset(&reply->status, 0, sizeof(reply->status));
}

int csnapd_status(const char *path, int timeout_s, csnapd_status_fn *fn, void *ctx,
		  struct cm_errmsg *err)
{
	struct csnapd_reply reply = { .fn = fn, .ctx = ctx };
	int r = call(path, "status", timeout_s, csnapd_reply_line, &reply, err);

	if (r || (!reply.is_bad && !reply.status.store.id[0]))
		return r;
	cm_err_set(err, "%s: invalid snapshot status in the reply", path);
	return -EPROTO;
}
