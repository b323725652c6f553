/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/checkpoint_peers.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/number_file.h"
#include "lib/daemon/cluster_request.h"
#include "lib/daemon/paths.h"

#define FORMAT		"%" PRIu64 ":%" PRIu64
#define MARGIN_S	2	/* clvmd gives up on a silent node first */

static bool parse(const char *text, struct checkpoint *checkpoint)
{
	char *end;

	checkpoint->seqno = strtoull(text, &end, 10);
	if (*end != ':')
		return false;
	checkpoint->time_s = strtoull(end + 1, &end, 10);
	return !*end;
}

/* Stores *@checkpoint, or loads it if it is none. */
static int file_update(const char *vg_uuid, struct checkpoint *checkpoint)
{
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), CHECKPOINT_FILE_PREFIX "%s", vg_uuid);
	if (checkpoint->seqno)
		return number_file_save(path, checkpoint, sizeof(*checkpoint));
	(void)number_file_load(path, checkpoint, sizeof(*checkpoint));
	return 0;
}

static int seen_reply(struct work *w, struct cm_errmsg *err)
{
	struct checkpoint checkpoint;
	int r = -EINVAL;

	if (w->words && !strchr(w->words, '/') && parse(w->action, &checkpoint))
		r = file_update(w->words, &checkpoint);
	if (r)
		cm_err_set(err, "cannot record the checkpoint: %s", cm_strerror(r));
	else
		(void)snprintf(w->note, sizeof(w->note), FORMAT, checkpoint.seqno,
			       checkpoint.time_s);
	return r;
}

const struct work_ops work_checkpoint_seen_ops = {
	.verb = "checkpoint-seen", .prepare = seen_reply,
};

static void on_reply(void *ctx, const char *key, const char *value)
{
	struct metadata_view *view = ctx;
	struct checkpoint theirs;

	if (view && !strcmp(key, "text") && parse(value, &theirs))
		view->checkpoint = checkpoint_adopt(view->checkpoint, theirs, view->newest);
}

/* A node that does not answer gives no evidence, like one that is down. */
static void request_send(const char *vg_uuid, struct checkpoint told, struct metadata_view *learner)
{
	int timeout_s = (told.seqno ? CHECKPOINT_TELL_S : CHECKPOINT_ASK_S) + MARGIN_S;
	struct cm_errmsg ignored;

	(void)cluster_request(timeout_s, on_reply, learner, &ignored, "checkpoint-seen %s " FORMAT,
			      vg_uuid, told.seqno, told.time_s);
}

void checkpoint_peers_tell(const struct metadata_view *view)
{
	request_send(view->vg_uuid, view->checkpoint, NULL);
}

void checkpoint_peers_ask(struct metadata_view *view)
{
	static bool has_asked;	/* a worker serves one VG */
	uint64_t seqno = view->checkpoint.seqno;

	if (has_asked || !view->newest || !view->has_older)
		return;
	has_asked = true;
	request_send(view->vg_uuid, (struct checkpoint){ 0, 0 }, view);
	if (view->checkpoint.seqno != seqno)
		(void)file_update(view->vg_uuid, &view->checkpoint);
}
