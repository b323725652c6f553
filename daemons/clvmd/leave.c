/* SPDX-License-Identifier: GPL-2.0-only */
/* leave.c - see leave.h. A client of the control socket, in a process of its own. */
#include "daemons/clvmd/leave.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/loop/host.h"
#include "daemons/clvmd/worker/heal_pause.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/activate/pool_task.h"
#include "lib/daemon/autostart.h"
#include "lib/daemon/paths.h"

#define STATUS_TIMEOUT_S	20
#define RECORD_WAIT_MS		5000
/* A node's own stage, and time to queue behind an operation of another node. */
#define ONE_TIMEOUT_S		(HOST_LOCK_TIMEOUT_S + 2 * HOST_TIMEOUT_S)

struct active {
	char vg[CVW_NAME_BYTES], lv[CVW_NAME_BYTES];
	bool is_mine;
};

struct active_list {
	uint32_t count;
	bool is_in;		/* the object being read is a mirror */
	struct active at[HOST_MIRRORS_MAX];
};

/* Objects of a status reply that begin with "mirror". */
static void status_line(void *ctx, const char *key, const char *value)
{
	struct active_list *list = ctx;
	struct active *last;

	if (!*key || !strcmp(key, "mirror")) {
		list->is_in = *key && list->count < HOST_MIRRORS_MAX;
		list->count += list->is_in;
		return;
	}
	if (!list->is_in)
		return;
	last = &list->at[list->count - 1];
	if (!strcmp(key, "vg"))
		(void)snprintf(last->vg, sizeof(last->vg), "%.127s", value);
	else if (!strcmp(key, "lv"))
		(void)snprintf(last->lv, sizeof(last->lv), "%.127s", value);
	else if (!strcmp(key, "active"))
		last->is_mine = !strcmp(value, "1");
}

static int down_one(const struct active *active)
{
	char request[CTL_REQ_MAX] = "deactivate scope=local";
	struct cm_errmsg err = { .text = "" };
	int r = ctl_req_add(request, sizeof(request), "vg", active->vg);

	if (!r)
		r = ctl_req_add(request, sizeof(request), "lv", active->lv);
	if (!r)
		r = ctl_client_call(CLVMD_SOCKET, request, ONE_TIMEOUT_S, NULL, NULL, &err);
	if (r)
		(void)fprintf(stderr, "clvmd: %s/%s stays active: %s\n", active->vg, active->lv,
			      *err.text ? err.text : cm_strerror(r));
	return r;
}

/*
 * clvmd gives back the locks of LVs when there is a quorum again. That will not come before this
 * node is off, if it is the last one, and lvmlockd cannot stop with them. When the others have left
 * cleanly the lock manager answers without quorum, too; if not, one time-out is enough.
 */
static void lock_give_back(void *ctx, const struct record *rec)
{
	bool *is_blocked = ctx;
	struct cm_errmsg err;
	struct record now;
	int fd;

	if (*is_blocked || rec->phase == RECORD_DOWN)
		return;
	/* The worker that took it down answers before it ends. */
	fd = record_lock(rec->dm_uuid, RECORD_WAIT_MS);
	if (fd < 0 || record_read(rec->dm_uuid, &now) || now.phase != RECORD_UNLOCKING)
		goto out;
	*is_blocked = work_unlock(&now, false, &err) != 0;
	if (*is_blocked)
		(void)fprintf(stderr, "clvmd: the lock of %s/%s is still held: %s\n",
			      now.vg, now.lv,
			      err.text);
	else
		work_forget(&now, !now.is_all);
out:
	if (fd >= 0)
		(void)close(fd);
}

struct leaving {
	int failed_count;
	bool is_blocked;	/* lvmlockd does not answer */
};

/* The volumes go first, because they keep the mirrors open. */
static void pool_leave(void *ctx, const char *dm_uuid)
{
	struct leaving *leaving = ctx;
	struct pool_task task;
	struct cm_errmsg err;
	int r = pool_task_begin(&task, dm_uuid, &err);

	if (!r) {
		for (size_t i = task.record.volume_count; i-- > 0;) {
			const struct pool_volume volume = task.record.volume[i];

			task.keeps_locks = leaving->is_blocked || task.has_timed_out;
			if (!pool_task_release(&task, volume.dm_uuid, &err))
				continue;
			(void)fprintf(stderr, "clvmd: %s/%s stays active: %s\n", task.record.vg,
				      volume.name, err.text);
			leaving->failed_count++;
		}
		leaving->is_blocked |= task.has_timed_out;
		r = pool_task_settle(&task, &err);
		pool_task_end(&task);
	}
	if (r)
		(void)fprintf(stderr, "clvmd: a thin pool stays active: %s\n", err.text);
}

static void autostart_cancel(void *ctx, const char *vg)
{
	(void)ctx;
	autostart_cancel_mirrors(vg);
	if (vg_lockspace_instance(vg))
		autostart_forget(vg);
}

int leave_all(void)
{
	static struct active_list list;
	struct cm_errmsg err = { .text = "" };
	struct leaving leaving = {};
	int r;

	heal_pause(HEAL_PAUSE_SHUTDOWN_S);
	autostart_each(autostart_cancel, NULL);
	r = ctl_client_call(CLVMD_SOCKET, "status", STATUS_TIMEOUT_S, status_line, &list, &err);
	if (r) {
		(void)fprintf(stderr, "clvmd: nothing was deactivated: %s\n",
			      r == -ECONNREFUSED ?
				      "clvmd is not running (systemctl start clvmd)" : err.text);
		return 1;
	}
	pool_record_each(pool_leave, &leaving);
	for (uint32_t i = 0; i < list.count; i++)
		if (list.at[i].is_mine)
			leaving.failed_count += down_one(&list.at[i]) != 0;
	record_each(lock_give_back, &leaving.is_blocked);
	return leaving.failed_count ? 1 : 0;
}
