/* SPDX-License-Identifier: GPL-2.0-only */
#include <stdio.h>
#include <string.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/kinds/snapshot_stack.h"
#include "daemons/clvmd/metadata/metadata_witness.h"
#include "daemons/clvmd/monitor/observe.h"
#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/transaction/fs_freeze.h"
#include "daemons/clvmd/worker/marks.h"
#include "daemons/clvmd/worker/origin_lock.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/autostart.h"
#include "lib/daemon/scrub_store.h"
#include "lib/daemon/temporary.h"

#define RECORD_EVENTS (IN_CREATE | IN_DELETE | IN_MODIFY | IN_MOVED_TO)

static void lv_read(struct observer *observer, struct model_lv *lv)
{
	uint64_t generation = record_generation(lv->dm_uuid);	/* before what it vouches for */
	struct snapshot_list snapshots = { .count = 0 };
	struct record record = { .phase = 0 };
	struct cm_errmsg error;
	bool is_changing = !record_read(lv->dm_uuid, &record) && record_is_changing(&record);

	lv->are_files_stale = false;
	lv->has_reload_marker = record_reload_is_due(lv->dm_uuid, &error);
	lv->has_reload_error = lv->has_reload_marker && *error.text;
	lv->is_temporary = temporary_mark_get(lv->dm_uuid);
	lv->frozen_ms = fs_is_frozen(lv->dm_uuid) ? lv->frozen_ms ?: observer->now_ms : 0;
	lv->is_origin = stack_exists(lv->dm_uuid);
	if (lv->is_origin)
		stack_list(lv->dm_uuid, &snapshots);
	if (generation == lv->generation && is_changing == lv->is_changing &&
	    snapshots.count == lv->snapshot_count)
		return;
	/* A change can bring another log, whose events came while nobody knew its LV. */
	if (lv->is_changing && !is_changing)
		observer->logs_due_ms = 0;
	model_record_set(observer->model, lv, &record);
	lv->generation = generation;
	lv->is_changing = is_changing;
	lv->snapshot_count = snapshots.count;
	lv->changed_ms = observer->now_ms;
	lv->serial++;
	lv->are_tables_stale = observer->is_list_stale = true;
}

static void record_note(void *model, const char *dm_uuid)
{
	struct model_lv *lv = model_lv_find(model, dm_uuid);
	struct record record;

	if (!lv && !record_read(dm_uuid, &record))
		lv = model_lv_get(model, model_vg_get(model, record.vg), dm_uuid);
	if (lv)
		lv->are_files_stale = true;
}

/* Returns false if some may be lost. */
static bool events_read(struct model *model, int fd)
{
	char buf[4096] __attribute__((aligned(__alignof__(struct inotify_event))));
	char dm_uuid[CVW_DM_UUID_BYTES];
	const struct inotify_event *event;
	bool has_all = true;
	ssize_t len;

	while ((len = read(fd, buf, sizeof(buf))) > 0) {
		for (const char *at = buf; at < buf + len; at += sizeof(*event) + event->len) {
			event = (const struct inotify_event *)at;
			has_all &= event->len != 0;
			(void)snprintf(dm_uuid, sizeof(dm_uuid), "%.68s",
				       event->len ? event->name : "");
			if (cvw_dm_uuid_is_valid(dm_uuid))
				record_note(model, dm_uuid);
		}
	}
	return has_all;
}

static void fd_close(int *fd)
{
	(void)close(*fd);
	*fd = -1;
}

/* Returns whether all records have to be read. */
static bool records_watch(struct observer *observer)
{
	int *fd = &observer->fd[FD_RECORDS].fd;

	if (*fd >= 0 && !events_read(observer->model, *fd))
		fd_close(fd);
	if (*fd >= 0 || !observer->is_tick)
		return observer->is_tick && observer->ticks % backstop_ticks(observer) == 0;
	*fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	if (*fd >= 0 && inotify_add_watch(*fd, RECORD_DIR, RECORD_EVENTS) < 0)
		fd_close(fd);
	return true;
}

static void lockspace_note(void *model, const char *name)
{
	struct model_vg *vg = model_vg_get(model, name);

	if (vg)
		vg->lockspace = vg_lockspace_instance(name);
}

static void marks_note(void *model, const char *name)
{
	struct model_vg *vg = model_vg_get(model, name);

	if (vg)
		vg->has_marks = true;
}

static void autostart_note(void *model, const char *name)
{
	struct model_vg *vg = model_vg_get(model, name);

	if (vg)
		vg->is_starting = true;
}

static void node_read(struct model *model)
{
	struct model_vg *vg;
	struct alarm alarm;

	dm_list_iterate_items(vg, &model->vgs)
		vg->lockspace = vg->has_marks = vg->is_starting = false;
	vg_lockspace_each(lockspace_note, model);
	marks_each_pending(marks_note, model);
	autostart_each(autostart_note, model);
	model->witness_generation = metadata_witness_generation();
	model->scrub_requests = scrub_stamp(SCRUB_STAMP_REQUESTS);
	model->scrub_records = scrub_stamp(SCRUB_STAMP_RECORDS);
	if (probes_request_take())
		model->probes_request_ms = model->tick_ms;
	model->has_redundancy_alarm = alarm_find_in_vg(ALARM_REDUNDANCY_LOST, NULL, &alarm);
}

void observe_files(struct observer *observer)
{
	bool reads_all = records_watch(observer);
	struct model_lv *lv;

	if (reads_all)
		record_each_uuid(record_note, observer->model);
	dm_list_iterate_items(lv, &observer->model->lvs) {
		if (lv->are_files_stale || (reads_all && lv->record.phase))
			lv_read(observer, lv);
		if (observer->is_tick && lv->is_origin && lv_is_active(lv))
			lv->is_lock_outdated = origin_lock_is_outdated(&lv->record);
	}
	if (observer->is_tick)
		node_read(observer->model);
}
