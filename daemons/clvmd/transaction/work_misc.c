/* SPDX-License-Identifier: GPL-2.0-only */
/* work_misc.c - initlog and resolve. */

#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/worker/metadata_read.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/activate/new_log.h"
#include "lib/mirror/leg_view.h"

/* ---- initlog ---- */

static char *vg_text;

static int initlog_prepare(struct work *w, struct cm_errmsg *err)
{
	int r = work_read_mir(w, err);	/* under the VG lock: nothing checks the extents again */

	if (!r && leg_subs_missing(w->mir))
		r = metadata_read(w->vg, METADATA_PROGRAM, &vg_text, err);
	return r;
}

static enum log_start log_start_of(const struct work *w)
{
	if (w->is_sync)
		return LOG_START_NOSYNC;
	return w->is_empty ? LOG_START_EMPTY : LOG_START_RESYNC;
}

static int initlog_go(struct work *w, struct cm_errmsg *err)
{
	return new_log_write(w->mir, vg_text, log_start_of(w), err);
}

const struct work_ops work_initlog_ops = {
	.verb = "initlog", .prepare = initlog_prepare, .go = initlog_go,
};

/* ---- resolve: vg/lv to its dm uuid ---- */

static int resolve_prepare(struct work *w, struct cm_errmsg *err)
{
	int r = work_read_any_cached(w, err);	/* a linear LV may become a mirror */

	if (!r && w->mir->is_store)
		work_say("top %s", w->mir->top_dm_uuid);
	if (!r)
		work_say("found %s", w->mir->dm_uuid);
	return r;
}

const struct work_ops work_resolve_ops = { .verb = "resolve", .prepare = resolve_prepare };
