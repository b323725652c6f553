/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * jobs_answer.c - tells cmirrord the stale marks, which are the leg record of a core log.
 *
 * The job was forked after the questions were seen, and reads the marks under the VG lock, so no
 * answer is older than its question. It needs no lock of an LV, which a waiting worker may hold.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/metadata/commit_check.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/worker/marks.h"
#include "daemons/clvmd/worker/metadata_read.h"
#include "daemons/clvmd/worker/vg_devices.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/locking/lvmlockd.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/move.h"
#include "lib/mirror/mir_legs.h"

#define LOCK_WAIT_S 30U

static bool asks(const struct job_run *run, const struct model_lv *lv)
{
	return lv->vg == run->vg && lv->question.ask && lv_may_have_devices(lv);
}

/* NULL with @err. */
static struct dm_config_tree *marks_read(const char *vg, const char *lock_args, bool is_for_drop,
					 struct cm_errmsg *err)
{
	int fd = -1, r = *lock_args ? lvmlockd_vg_hold(vg, lock_args, LVMLOCKD_SH, LOCK_WAIT_S, &fd,
						       err) : 0;
	char *text = NULL;

	if (!r && metadata_read(vg, METADATA_CACHE, &text, err))
		r = vg_devices_scan(vg, &(struct vg_devices){ .options = NULL }, &text, NULL, err);
	if (!r && is_for_drop)
		r = commit_check_newest(vg, text, err);
	if (fd >= 0)
		lvmlockd_vg_release(vg, lock_args, fd);
	return r ? NULL : metadata_parse(text);	/* the process ends soon, and frees the text */
}

/* A PV that has returned is still flagged as missing, but its metadata was read. */
static uint32_t legs_unseen(const struct mir *mir)
{
	uint32_t unseen = 0;

	for (uint32_t nr = 0; nr < mir->leg_count; nr++)
		if (!mir_sub_is_visible(&mir->leg[nr]))
			unseen |= leg_bit(nr);
	return unseen;
}

static int answer(const struct model_lv *lv, const struct dm_config_tree *tree,
		  struct cm_errmsg *err)
{
	struct mir_legs legs;
	uint32_t marked;
	struct mir *mir;
	int r = mirror_find(lv, tree, &mir, err);

	if (r)
		return r;
	mir_legs_get(mir, &legs);
	marked = stale_legs_marked(mir);
	if (mir->move && (mir->move->has_failed || !mir->move->range_count))
		marked |= leg_set_temporary(&legs.set);
	cm_err_set(err, "the metadata of %s has other legs than its table", mir->lv_name);
	r = memcmp(&legs.set, &lv->question.set, sizeof(legs.set)) ? -ESTALE :
	    legs_ctl_marked(CMIRRORD_SOCKET, lv->dm_uuid, lv->question.ask, marked,
			    stale_legs_offline(mir), legs_unseen(mir), err);
	mir_free(mir);
	return r == -ENOENT ? 0 : r;	/* the log has gone, and its question with it */
}

int job_answer(struct job_run *run)
{
	struct dm_config_tree *tree;
	const char *lock_args = "";
	const struct model_lv *lv;
	bool needs_update = false;
	struct cm_errmsg err;
	int result;

	dm_list_iterate_items(lv, &run->model->lvs) {
		if (!asks(run, lv))
			continue;
		needs_update |= lv->question.is_commit;
		lock_args = lv->record.vg_lock_args;
	}
	/* An update that fails in a later step may still have written these marks. */
	result = needs_update ? marks_update_here(run->vg->name, &run->note) : 0;
	tree = marks_read(run->vg->name, lock_args, needs_update, &err);
	dm_list_iterate_items(lv, &run->model->lvs) {
		if (!asks(run, lv) || (tree && !answer(lv, tree, &err)))
			continue;
		cm_err_set(&run->note, "%s/%s waits for its stale marks: %s", run->vg->name,
			   lv->record.lv, err.text);
		result = -EAGAIN;
	}
	return result;
}
