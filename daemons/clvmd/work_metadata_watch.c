/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_metadata_watch.c - looks for forks in each shared VG, and keeps its witness record current.
 * Plain LVM commits without an event, so this polls: one job per VG, which a hung PV may block.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/clvmd/commit_check.h"
#include "daemons/clvmd/job.h"
#include "daemons/clvmd/marks.h"
#include "daemons/clvmd/metadata_fork.h"
#include "daemons/clvmd/vg_lockspace.h"
#include "lib/daemon/alarm.h"
#include "lib/lvm/reap.h"

#define LIST_MS		2000
#define READ_MS		5000
/* Only LVM finds a PV that has a new device name, or that the VG no longer lists. */
#define SEARCH_MS	30000U
#define RESCAN_MS	300000U

static struct watch {
	pid_t pid;		/* 0 = free */
	uint64_t lockspace;
} *watches;
static size_t watch_count;

/* A missing PV usually returns under its old name, and is then noticed by the next read. */
static void view_rescan(struct metadata_view *view, const char *vg)
{
	struct metadata_copies old = view->copies;
	struct cm_errmsg ignored;

	if (reap_has_hung())
		return;
	memset(view, 0, sizeof(*view));
	if (metadata_view_scan(view, vg, NULL, &ignored))
		metadata_view_close(view);
	for (uint32_t i = 0; view->pv_count && i < old.count; i++) {
		struct metadata_copy *was = &old.copy[i];
		struct metadata_copy *copy =
			(struct metadata_copy *)metadata_copies_find(&view->copies, was->uuid);

		if (copy && *copy->path != '/' && was->is_missing) {
			free(copy->path);
			copy->path = was->path;
			was->path = NULL;
		}
	}
	metadata_copies_free(&old);
}

static void vg_watch(const char *vg, uint64_t lockspace)
{
	struct metadata_view view = { .pv_count = 0 };
	uint64_t scanned_ms = 0, noticed = 0;
	struct cm_errmsg ignored;
	struct alarm alarm;

	for (; vg_lockspace_instance(vg) == lockspace; (void)poll(NULL, 0, READ_MS)) {
		bool is_raised = alarm_find_in_vg(ALARM_METADATA_FORKED, vg, &alarm);
		bool has_changed = view.pv_count && metadata_view_refresh(&view);
		uint64_t age_ms = cm_clock_ms() - scanned_ms;

		/* Only LVM knows its filters, so it confirms the start and the end of an alarm. */
		if (!scanned_ms || (has_changed && view.has_other_pvs) ||
		    (is_raised ? !view.fork : has_changed && view.fork) ||
		    age_ms > (!view.newest || view.lacks_pv || view.fork ? SEARCH_MS : RESCAN_MS)) {
			view_rescan(&view, vg);
			scanned_ms = cm_clock_ms();
		}
		if (view.fork)
			(void)metadata_fork_check(&view, &ignored);
		else if (is_raised && view.newest)
			metadata_fork_clear(vg);
		if (view.newest && view.newest->stamp != noticed) {
			noticed = view.newest->stamp;
			marks_notice_commit(vg, view.vg_uuid, view.newest->text);
		}
		(void)metadata_witness_store(view.vg_uuid);
	}
	metadata_view_close(&view);
}

static void watch_start(const char *vg)
{
	uint64_t lockspace = vg_lockspace_instance(vg);
	struct watch *slot = NULL;
	pid_t parent = getpid();

	for (size_t i = 0; i < watch_count; i++) {
		if (!watches[i].pid)
			slot = &watches[i];
		else if (watches[i].lockspace == lockspace)
			return;
	}
	if (!slot) {
		slot = reallocarray(watches, watch_count + 1, sizeof(*slot));
		if (!slot)
			return;
		watches = slot;
		slot += watch_count++;
	}
	slot->lockspace = lockspace;
	if (!job_fork(&slot->pid))
		return;
	if (lockspace && !prctl(PR_SET_PDEATHSIG, SIGKILL) && getppid() == parent)
		vg_watch(vg, lockspace);
	_exit(0);
}

static void watch_ended(pid_t pid, bool is_success)
{
	(void)is_success;
	for (size_t i = 0; i < watch_count; i++)
		if (watches[i].pid == pid)
			watches[i].pid = 0;
}

static void alarm_expire(void *ctx, const struct alarm *alarm)
{
	char vg[sizeof(alarm->lv)];

	(void)ctx;
	(void)snprintf(vg, sizeof(vg), "%.*s", (int)strcspn(alarm->lv, "/"), alarm->lv);
	if (!vg_lockspace_instance(vg))
		(void)alarm_clear(alarm->kind, alarm->dm_uuid);
}

/* Runs until clvmd closes its standard input. */
static int watch_run(struct work *w, struct cm_errmsg *err)
{
	struct pollfd fds[] = { { STDIN_FILENO, POLLIN, 0 }, { jobs_open(), POLLIN, 0 } };

	(void)w;
	if (fds[1].fd < 0) {
		cm_err_set(err, "%s", cm_strerror(fds[1].fd));
		return fds[1].fd;
	}
	do {
		jobs_dispatch(watch_ended);
		vg_lockspace_each(watch_start);
		alarm_each(ALARM_METADATA_FORKED, alarm_expire, NULL);
	} while (poll(fds, CM_ARRAY_COUNT(fds), LIST_MS) <= 0 || !fds[0].revents);
	return 0;
}

const struct work_ops work_metadata_watch_ops = { .verb = "metadata-watch", .prepare = watch_run };
