/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/failed_move.h"

#include <errno.h>
#include <stdlib.h>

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

static bool lacks_tag(const struct mir *mir)
{
	return has_core_move(mir) && !mir->move->has_failed;
}

/* Under the VG lock. */
static int tag_commit(const struct work *w, struct cm_errmsg *err)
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
	return r;
}

/* The array may hang on this node alone, so the commit is not left to a node that sees more. */
static int failure_record(struct work *w, struct cm_errmsg *err)
{
	int r = work_vg_lock(w, err);

	if (!r && lacks_tag(w->mir))
		r = tag_commit(w, err) ?: work_read_any(w, true, err);
	work_vg_unlock();
	transaction_notify();
	return r;
}

int failed_move_drop(struct work *w, struct cm_errmsg *err)
{
	const struct mir_sub *leg;
	int r;

	/* An abort may have the VG lock, and be suspending the LV, which waits for this drop. */
	work_disks_only(w, true);
	r = work_read_any(w, true, err);
	if (!r && lacks_tag(w->mir))
		r = failure_record(w, err);
	if (r || !has_core_move(w->mir) || lacks_tag(w->mir))
		return r;
	leg = &w->mir->leg[w->mir->leg_count - 1];
	return guard_drop(data_device_of_sub(w->mir, leg).uuid, err);
}
