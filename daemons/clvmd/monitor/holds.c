/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * holds.c - keeps the hold of a PV (pv_hold.h) for as long as the module may abandon its requests.
 *
 * Three things nest, so that any step can be interrupted: a file in /run that names the lock, the
 * lock, and the module's permission.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/monitor/observe.h"
#include "lib/activate/guard.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/file_lock.h"
#include "lib/locking/pv_hold.h"

#define PROMPT_S 60U

/* ---- in the monitor ---- */

struct observation {
	struct model *model;
	size_t needed_holds;
};

static void status_note(void *ctx, const struct guard_status *status)
{
	struct observation *seen = ctx;
	struct model_vg *vg;
	struct model_pv *pv;

	seen->needed_holds += status->abandoned != 0;
	seen->model->are_holds_due |= status->wants_hold;
	dm_list_iterate_items(vg, &seen->model->vgs)
		dm_list_iterate_items(pv, &vg->pvs)
			if (pv->dev == status->dev)
				pv->guard = *status;
}

void observe_guards(struct observer *observer)
{
	struct model *model = observer->model;
	struct observation seen = { .model = model };
	struct model_vg *vg;
	struct model_pv *pv;
	PATHS_AUTO files = {};

	/* Writers wait from the commit that drops a leg, and that wakes the monitor. */
	if (!observer->is_tick && !model->hung_pvs)
		return;
	dm_list_iterate_items(vg, &model->vgs)
		dm_list_iterate_items(pv, &vg->pvs)
			pv->guard = (struct guard_status){ .dev = 0 };
	model->guards_ms = observer->now_ms;
	model->are_holds_due = false;
	guard_status_each(status_note, &seen);
	if (observer->is_tick)
		files = paths_find(PV_HOLDS_DIR "/*");
	model->are_holds_due |= files.gl_pathc > seen.needed_holds;
}

/* ---- in jobs ---- */

static int hold_take(const struct model_pv *pv, struct cm_errmsg *err)
{
	char name[24], text[ALARM_TEXT_BYTES], uuid[MODEL_UUID_BYTES];
	char path[PV_PATH_BYTES + CVW_NAME_BYTES] = "/dev/mapper/";
	int r;

	if (!cm_sysfs_line(path + strlen(path), sizeof(path) - strlen(path),
			   "/sys/dev/block/%u:%u/dm/name", major(pv->dev), minor(pv->dev)))
		pv_path(pv, path);
	(void)snprintf(name, sizeof(name), "%llu", (unsigned long long)pv->dev);
	(void)mkdir(PV_HOLDS_DIR, 0700);
	cm_err_set(err, "cannot record the hold of %s", path);
	if (!guard_pv_uuid_get(pv->dev, uuid, sizeof(uuid)))
		return -ENOENT;
	r = file_printf(PV_HOLDS_DIR, name, FILE_CACHED, "%s %s", pv->vg->name, uuid) ?:
	    pv_hold_set(pv->vg->name, uuid, true, err) ?: guard_hold_set(pv->dev, true);
	if (r)
		return r;
	(void)snprintf(text, sizeof(text), "requests hang in %s, and were abandoned; until they "
		       "end, no leg returns to that PV and its extents are not reused", path);
	(void)alarm_raise(ALARM_LATE_WRITES, name, pv->vg->name, NULL, text, PV_HOLD_REMEDY);
	work_say("log %s: %s", pv->vg->name, text);
	return 0;
}

/* A PV that has returned on another device can have two. */
static bool has_twin(const glob_t *files, const char *path, const char *text)
{
	bool is_found = false;

	for (char **other = files->gl_pathv; *other && !is_found; other++) {
		char *other_text = strcmp(*other, path) ? file_text(*other) : NULL;

		is_found = other_text && !strcmp(other_text, text);
		free(other_text);
	}
	return is_found;
}

static int hold_release(const glob_t *files, const char *path, struct cm_errmsg *err)
{
	int r = guard_hold_set(strtoull(basename(path), NULL, 10), false);
	char *text, *uuid;

	if (r && r != -ENODEV)
		return r == -EBUSY ? 0 : r;
	text = uuid = file_text(path);
	r = 0;
	if (text && !has_twin(files, path, text) && strsep(&uuid, " "))
		r = pv_hold_set(text, uuid, false, err);
	free(text);
	if (r)
		return r;
	(void)alarm_clear(ALARM_LATE_WRITES, basename(path));
	return unlink(path) ? -errno : 0;
}

int job_holds(struct job_run *run)
{
	struct cm_errmsg err = { "" };
	const struct model_vg *vg;
	const struct model_pv *pv;
	PATHS_AUTO files = {};
	int result = 0;

	/* The job of an earlier monitor may still run. Held until the process ends. */
	if (file_lock_wait(CM_RUN_DIR "/holds.lock", O_RDWR | O_CREAT, 1000) < 0)
		return -EAGAIN;
	dm_list_iterate_items(vg, &run->model->vgs)
		dm_list_iterate_items(pv, &vg->pvs)
			if (pv->guard.wants_hold)
				result = hold_take(pv, &err) ?: result;
	files = paths_find(PV_HOLDS_DIR "/*");
	for (size_t i = 0; i < files.gl_pathc; i++)
		result = hold_release(&files, files.gl_pathv[i], &err) ?: result;
	if (result)
		cm_err_set(&run->note, "cannot update the holds of hung PVs: %s", err.text);
	return result;
}

bool pv_is_drained(const struct model_pv *pv)
{
	struct guard_status guard = guard_status_of(pv->dev);
	struct cm_errmsg ignored;

	if (guard.dev && (guard.is_draining || guard.prompt_s < PROMPT_S))
		return false;
	/* The module forgets a PV whose tables were replaced while it was hidden. */
	if (pv->hidden_ms && cm_clock_ms() < pv->hidden_ms + PROMPT_S * 1000ULL)
		return false;
	return !pv->vg->lockspace || !pv_hold_check(pv->vg->name, pv->label, &ignored);
}
