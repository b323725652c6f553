/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_checkpoint.c - commits the unchanged metadata twice. The second text confirms that all PVs
 * have stored the first. It runs no LVM command, so there is no archive of either.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "daemons/clvmd/metadata/checkpoint_peers.h"
#include "daemons/clvmd/metadata/commit_check.h"
#include "daemons/clvmd/metadata/held_pvs.h"
#include "lib/metadata/metadata_cache.h"
#include "lib/metadata/transaction.h"
#include "lib/metadata/vgtext_write.h"

/* After its last checkpoint. Small, because commit_check_supersede() closes a gap one by one. */
#define UNDONE_COMMITS 32U

static bool is_uniform(const struct metadata_view *view)
{
	return view->newest && !view->lacks_pv && !view->has_older && !view->has_other_pvs &&
	       !view->fork;
}

/* A PV that returns to an undone history must look old, both to LVM and beside the checkpoint. */
static char *first_text(const struct metadata_view *view)
{
	uint64_t undone = metadata_view_undone(view, 0);
	struct checkpoint beyond = { undone + UNDONE_COMMITS, (uint64_t)time(NULL) };

	if (undone && view->newest->seqno < beyond.seqno)
		return checkpoint_skip_text(view->newest, beyond);
	return checkpoint_next_text(view->newest, false);
}

static int texts_commit(struct metadata_view *view, const struct vgtext_pvs *pvs,
			struct cm_errmsg *err)
{
	int r = 0;

	(void)metadata_view_refresh(view);
	/* A late write can bring an older text back, which would then pass for a restore. */
	if (is_uniform(view) &&
	    held_pvs_check(view->vg, view->newest->text, EXTENTS_REMOVE, err) == -EBUSY)
		return 0;
	for (int confirms = 0; !r && confirms <= 1 && is_uniform(view); confirms++) {
		char *text = confirms ? checkpoint_next_text(view->newest, true) : first_text(view);

		cm_err_set(err, "cannot renumber the metadata");
		r = text ? vgtext_write(pvs, text, err) : -EBADMSG;
		free(text);
		commit_check_end(view);
	}
	if (!r && is_uniform(view))
		checkpoint_peers_tell(view);
	return r;
}

/* The PVs are first read without the lock, in case one hangs. w->words: the VG's lock_args. */
static int checkpoint_prepare(struct work *w, struct cm_errmsg *err)
{
	struct metadata_view view = { .pv_count = 0 };
	char *text = metadata_cache_get(w->vg, NULL);
	int r = text ? 0 : vg_devices_scan(w->vg, &(struct vg_devices){ 0 }, &text, NULL, err);

	if (!r)
		r = vgtext_pvs_from_text(text, w->vg, &w->pvs, err);
	if (!r)
		r = metadata_view_open(&view, w->vg, w->pvs, err);
	if (!r && !view.lacks_pv) {
		r = transaction_begin(w->vg, w->words, CHECKPOINT_LOCK_S, err) ?:
		    texts_commit(&view, w->pvs, err);
		transaction_end();
	}
	if (!r && !view.lacks_pv && !is_uniform(&view)) {
		cm_err_set(err, "its PVs have different versions of the metadata");
		r = -EAGAIN;
	}
	if (r)	/* for the worker that has started this one */
		(void)fprintf(stderr, "%s\n", err->text);
	metadata_view_close(&view);
	free(text);
	return r;
}

const struct work_ops work_checkpoint_ops = { .verb = "checkpoint", .prepare = checkpoint_prepare };
