/* SPDX-License-Identifier: GPL-2.0-only */
/* work_misc.c - initlog and resolve. */
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/activate/log_init.h"
#include "lib/locking/lvmlockd.h"

/* ---- initlog ---- */

static int initlog_prepare(struct work *w, struct cm_errmsg *err)
{
	return work_read_mir(w, err);
}

/* Another node may have the mirror exclusively, by stock lvm: only its lock tells. */
static int initlog_go(struct work *w, struct cm_errmsg *err)
{
	const struct mir *mir = w->mir;
	struct lvmlockd_lv lv = {
		.vg_name = w->vg, .vg_lock_args = mir->vg_lock_args, .lv_name = w->lv,
		.lv_uuid = mir->lv_uuid,
		.lv_lock_args = *mir->lv_lock_args ? mir->lv_lock_args : "dlm",
	};
	int fd = -1, r = strcmp(mir->lock_type, "dlm") ? 0 : lvmlockd_lv_hold(&lv, &fd, err);

	if (!r)
		r = log_init(mir, w->is_sync, err);
	if (fd >= 0)
		(void)close(fd);
	return r;
}

const struct work_ops work_initlog_ops = {
	.verb = "initlog", .prepare = initlog_prepare, .go = initlog_go,
};

/* ---- resolve: vg/lv to its dm uuid ---- */

static int resolve_prepare(struct work *w, struct cm_errmsg *err)
{
	int r = work_read_any(w, false, err);	/* a linear LV may become a mirror */

	if (!r)
		work_say("found %s", w->mir->dm_uuid);
	return r;
}

const struct work_ops work_resolve_ops = { .verb = "resolve", .prepare = resolve_prepare };
