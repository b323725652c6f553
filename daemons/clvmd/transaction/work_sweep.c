/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_sweep.c - what a change leaves in the VG when its commit is cut short: strays (mir.h), disks
 * that have not got the newest metadata, and the device of a log that was to come. No table has a
 * use for any of it, so nothing is suspended.
 */
#include <errno.h>
#include <stdio.h>

#include "daemons/clvmd/metadata/work_vg.h"
#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/activate/leftover.h"

static int stray_remove(const char *vg, const char *lv, struct cm_errmsg *err)
{
	char words[2 * CVW_NAME_BYTES + 32];
	struct work_command command = { .words = words };
	int r = -ENAMETOOLONG;

	cm_err_set(err, "the name is too long");
	if (snprintf(words, sizeof(words), "lvremove\t%s/%s", vg, lv) < (int)sizeof(words))
		r = work_vg_run(&command, err);
	if (r)
		cm_err_wrap(err, "%s/%s is not removed", vg, lv);
	else
		work_say("log %s/%s was left by a change that was not finished: removed", vg, lv);
	return r;
}

/* Until then every command warns; and the loss of a disk would bring the older ones back. */
static int metadata_level(const char *vg, struct cm_errmsg *err)
{
	char words[CVW_NAME_BYTES + 32];

	(void)snprintf(words, sizeof(words), "vgck\t--updatemetadata\t%s", vg);
	work_say("log some disks of %s have older metadata: rewriting it", vg);
	return work_vg_run(&(struct work_command){ .words = words }, err);
}

static int metadata_sweep(const struct work *w, struct cm_errmsg *err)
{
	const struct mir *mir = w->mir;
	struct vgtext_survey disks;
	int r = vgtext_survey(w->pvs, w->vg, mir->vg_uuid, &disks, err);

	if (r || (!mir->stray_count && !disks.has_older))
		return r;
	/* With any commit lvm would tell all nodes that this disk is missing. */
	if (disks.lacks_path) {
		cm_err_set(err, "this node does not see all disks of %s", w->vg);
		return -ENODEV;
	}
	if (disks.has_older)
		r = metadata_level(w->vg, err);
	for (uint32_t i = 0; !r && i < mir->stray_count; i++)
		r = stray_remove(w->vg, mir->stray[i], err);
	return r;
}

int work_sweep(struct work *w, struct cm_errmsg *err)
{
	/* Anew: from just those disks that the commands will have (work_disks_only()). */
	int r = work_read_any(w, true, err);

	/* Devices first: a stray that somebody has open stays. */
	if (!r)
		r = leftover_remove(w->mir->dm_name, w->mir->dm_uuid, 0, err);
	return r ? r : metadata_sweep(w, err);
}

/* Until this process ends. Without waiting: who has it may wait for the VG. */
static int lock_here(const struct work *w, struct cm_errmsg *err)
{
	if (record_lock(w->mir->dm_uuid, 0) >= 0)
		return 0;
	cm_err_set(err, "another operation is under way");
	return -EAGAIN;
}

static int sweep_prepare(struct work *w, struct cm_errmsg *err)
{
	int r = work_read_any(w, false, err);

	if (!r)
		r = work_vg_lock(w, err);
	if (!r)
		r = lock_here(w, err);
	if (!r)
		r = work_sweep(w, err);
	work_vg_unlock();
	return r;
}

const struct work_ops work_sweep_ops = { .verb = "sweep", .prepare = sweep_prepare };
