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
	bool is_blocked = false;
	int failed_count = 0;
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
	for (uint32_t i = 0; i < list.count; i++)
		if (list.at[i].is_mine)
			failed_count += down_one(&list.at[i]) != 0;
	record_each(lock_give_back, &is_blocked);
	return failed_count ? 1 : 0;
}
