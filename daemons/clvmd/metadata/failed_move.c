/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/failed_move.h"

#include <errno.h>
#include <stdlib.h>

#include "daemons/clvmd/metadata/commit_check.h"
#include "daemons/clvmd/metadata/work_vg.h"
#include "daemons/clvmd/worker/metadata_read.h"
#include "lib/activate/data_device.h"
#include "lib/activate/guard.h"
#include "lib/edit/move_edit.h"
#include "lib/metadata/transaction.h"

static bool has_core_move(const struct mir *mir)
{
	return mir->move && mir->move->range_count && mir->has_temporary_leg && !mir->has_log;
}

/* Under the VG lock. */
static int tag_commit(struct work *w, struct cm_errmsg *err)
{
	char *text = NULL, *edited = NULL;
	const char *words;
	int r = work_vg_check(err) ?: metadata_read(w->vg, METADATA_NO_LOCK, &text, err) ?:
		move_edit_fail(text, w->vg, w->lv, &edited, err);

	if (!r) {
		words = transaction_stage(w->vg, edited, err);
		r = words ? work_vg_run(&(struct work_command){ .words = words }, err) : -ENOMEM;
	}
	free(edited);
	free(text);
	return r == -EALREADY ? 0 : r;
}

int failed_move_drop(struct work *w, struct cm_errmsg *err)
{
	/* Without the VG lock: an abort may have it, and wait for this node's requests. */
	int r = work_read_any(w, true, err);
	const struct mir_sub *leg;

	if (!r && has_core_move(w->mir) && !w->mir->move->has_failed) {
		r = work_vg_hold(w, w->mir->vg_lock_args, COMMIT_ANY_NODE, err) ?:
		    tag_commit(w, err);
		work_vg_unlock();
		r = r ?: work_read_any(w, true, err);
	}
	if (r || !has_core_move(w->mir) || !w->mir->move->has_failed)
		return r;
	leg = &w->mir->leg[w->mir->leg_count - 1];
	return guard_drop(data_device_of_sub(w->mir, leg).uuid, err);
}
