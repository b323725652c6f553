/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot_trim.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/cluster_request.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"

#define TIMEOUT_S 60
#define REST_MS 1000	/* for writers, after each pause */

struct replies {
	int more_count;		/* nodes that have paused the origin, and will again */
	bool has_failed, is_failure;
	struct cm_errmsg *err;
};

static void reply_line(void *ctx, const char *key, const char *value)
{
	struct replies *replies = ctx;

	if (!strcmp(key, "code")) {
		long code = strtol(value, NULL, 10);

		/* Release 0.4.0 holds nothing back. */
		replies->is_failure = code && code != -EOPNOTSUPP;
	} else if (!strcmp(key, "text") && replies->is_failure) {
		replies->has_failed = true;
		cm_err_set(replies->err, "%s", value);
	} else if (!strcmp(key, "text")) {
		replies->more_count += !strcmp(value, "more");
	}
}

bool snapshot_trims_save(const struct vg_lv *snapshot, const struct opts *opts,
			 struct cm_errmsg *err)
{
	const struct vg_model *model = metadata_model_quietly(snapshot->vg, opts);
	struct replies replies = { .err = err };
	MIR_AUTO *origin = NULL;
	int r;

	if (!model || opts_has(opts, "test"))
		return true;
	r = mir_any_from_tree(model->tree, snapshot->vg, snapshot->origin, &origin, err);
	while (!r) {
		replies.more_count = 0;
		r = cluster_request(TIMEOUT_S, reply_line, &replies, err, "origin-trim %s %s",
				    origin->dm_uuid, snapshot->dm_uuid);
		if (!replies.more_count || replies.has_failed)
			break;
		(void)poll(NULL, 0, replies.more_count * REST_MS);
	}
	return !r && !replies.has_failed;
}
