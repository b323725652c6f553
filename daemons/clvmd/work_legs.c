/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_legs.c - the leg monitor, a permanent worker for the mirrors of log format 2.
 *
 * cmirrord and device-mapper wake it. It starts a job for each table that is outdated or has seen
 * an error (reload.h), and for each failed leg (leg_probe.h). It does no device I/O itself.
 */
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/clvmd/dm_events.h"
#include "daemons/clvmd/job.h"
#include "daemons/clvmd/leg_probe.h"
#include "daemons/clvmd/reload.h"
#include "daemons/clvmd/work.h"
#include "lib/activate/leftover.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/lvm/reap.h"

#define IDLE_MS		2000U
#define BUSY_MS		100U	/* while another worker has a table that is outdated */
#define RETRY_MS	1000U
#define PROBE_MS	1000U	/* plus the next for each mirror */
#define PROBE_SPREAD_MS	20U
#define LAYOUT_WAIT_MS	3000U
#define RELOAD_NICE	(-18)	/* as LVM while devices are suspended */
#define WATCH_MS	600000U

struct job_slot {
	pid_t pid;		/* 0 = not running */
	uint64_t next_ms;
};

static struct watched {
	char log_uuid[RECORD_LOG_UUID_BYTES];	/* "" = free */
	uint64_t pass;				/* the last full one that saw it */
	char dm_uuid[DMDEV_UUID_BYTES];
	dev_t dev;				/* that has its table; 0 = unknown */
	bool is_listed;
	bool is_idle;				/* until its log or its table has an event */
	struct cml_legs_status status;
	bool is_checked;			/* its errors, up to event_nr */
	uint32_t event_nr;
	struct job_slot table, probe[LEGS_MAX];
	uint64_t probe_gen[LEGS_MAX];
	uint32_t reachable;
	bool is_stuck;				/* the last reload failed */
	uint64_t tell_at_ms;
	uint32_t told_legs;
} watched[CMQ_LOGS_MAX];

static struct {
	uint64_t pass, next_ms, full_at_ms;
	struct legs_cursor cursor;
	uint32_t mirror_count;
	bool is_protected;
} monitor;

static struct watched *watched_find(const char *log_uuid)
{
	for (struct watched *m = watched; m < watched + CMQ_LOGS_MAX; m++)
		if (!strcmp(m->log_uuid, log_uuid))
			return m;
	return NULL;
}

static struct watched *watched_get(const char *log_uuid)
{
	struct watched *m = watched_find(log_uuid);

	if (!m)
		m = watched_find("");
	if (!m)
		return NULL;
	(void)snprintf(m->log_uuid, sizeof(m->log_uuid), "%s", log_uuid);
	monitor.mirror_count += m->pass != monitor.pass;
	m->pass = monitor.pass;
	m->is_idle = false;
	return m;
}

static void wake_at(uint64_t at_ms)
{
	if (at_ms < monitor.next_ms)
		monitor.next_ms = at_ms;
}

static bool is_due(const struct job_slot *slot)
{
	if (slot->pid)
		return false;
	if (cm_clock_ms() >= slot->next_ms)
		return true;
	wake_at(slot->next_ms);
	return false;
}

/* Failed legs that return by themselves. */
static uint32_t legs_awaited(const struct cml_legs_status *status)
{
	if (!status->states.gen)
		return 0;
	return leg_set_all(&status->set) & ~status->states.live & ~status->states.offline;
}

/* ---- tables ---- */

static _Noreturn void table_job(const char *dm_uuid, bool is_outdated, bool is_cut_off)
{
	uint32_t cookie = 0;
	struct reload reload = { dm_uuid, LAYOUT_WAIT_MS, NULL, &cookie };
	struct mirror_table table;
	struct cm_errmsg err;

	/* The rest of work_protect() is inherited, and the monitor keeps the code in memory. */
	(void)mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT);
	if (!is_outdated && !mirror_table_read(dm_uuid, &table, &err))
		is_outdated = reload_check_errors(&table) ||
			      (is_cut_off && table.live.client == MIR_CLIENT_STOCK);
	job_report(!is_outdated || !reload_run(&reload, &err));
	dmdev_udev_wait(&cookie);
	_exit(0);
}

static void table_watch(struct watched *m, const char *dm_uuid, bool is_outdated)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;
	bool has_news;

	if (dmdev_info(data_device_of(dm_uuid).uuid, &info, &ignored) || !info.has_live_table)
		return;
	has_news = !m->is_checked || info.event_nr != m->event_nr || m->status.is_cut_off;
	m->dev = makedev(info.dev.major, info.dev.minor);
	m->is_idle = !has_news && !is_outdated && !info.is_suspended && !m->table.pid;
	if ((!is_outdated && (!has_news || info.is_suspended)) || !is_due(&m->table))
		return;
	if (record_table_is_locked(dm_uuid)) {
		wake_at(cm_clock_ms() + BUSY_MS);
		return;
	}
	/* The marker may have been that of a reload which has finished since. */
	if (is_outdated && !m->status.needs_table && !record_reload_is_due(dm_uuid, NULL)) {
		wake_at(cm_clock_ms());
		return;
	}
	if (!monitor.is_protected)
		monitor.is_protected = !work_protect(&ignored);
	if (job_fork(&m->table.pid))
		table_job(dm_uuid, is_outdated, m->status.is_cut_off);
	m->event_nr = info.event_nr;
	m->is_checked = m->table.pid != 0;
	m->table.next_ms = cm_clock_ms() + RETRY_MS;
}

static void table_ended(struct watched *m, bool is_success)
{
	m->table.pid = 0;
	m->is_stuck = !is_success;
	m->is_checked &= is_success;
	if (is_success && !m->status.is_cut_off)
		m->table.next_ms = 0;
}

/* lvm lvchange -an removes the legs in the table, but finds neither other legs nor log copies. */
static _Noreturn void cleanup_job(const struct record *record)
{
	struct dmdev_info info;
	struct cm_errmsg err;

	(void)poll(NULL, 0, RETRY_MS);	/* LVM may still be removing its share */
	if (record_lock(record->dm_uuid, 0) >= 0 && !dmdev_info(record->dm_uuid, &info, &err) &&
	    !info.exists &&
	    leftover_legs_remove(record->vg, record->lv, record->dm_uuid, IDLE_MS, &err))
		work_say("log %s", err.text);
	_exit(0);
}

/* ---- failed legs ---- */

static void probes_start(struct watched *m, const char *dm_uuid)
{
	uint32_t legs = legs_awaited(&m->status);

	m->reachable &= legs;
	/* The last current leg never fails, but its PV can return on another device too. */
	if (m->status.is_cut_off || m->is_stuck)
		legs = leg_set_all(&m->status.set) & ~m->status.states.offline;
	for_each_leg(nr, leg_set_all(&m->status.set)) {
		/* The first probe waits too, so that it does not compete with the reloads. */
		if (!(legs & leg_bit(nr))) {
			m->probe[nr].next_ms = 0;
		} else if (!m->probe[nr].next_ms) {
			m->probe[nr].next_ms = cm_clock_ms() + IDLE_MS;
		} else if (is_due(&m->probe[nr])) {
			m->probe_gen[nr] = m->status.states.gen;
			if (!job_fork(&m->probe[nr].pid))
				continue;
			(void)setpriority(PRIO_PROCESS, 0, 0);
			job_report(!leg_probe(dm_uuid, nr));
			reap_hung_wait();	/* see pv_search() */
			_exit(0);
		}
	}
}

static void probe_ended(struct watched *m, uint32_t nr, bool is_success)
{
	uint32_t before = m->reachable;
	struct cm_errmsg ignored;

	m->probe[nr].pid = 0;
	m->probe[nr].next_ms = cm_clock_ms() + PROBE_MS +
			       (uint64_t)PROBE_SPREAD_MS * monitor.mirror_count;
	m->reachable &= ~leg_bit(nr);
	if (is_success && m->probe_gen[nr] == m->status.states.gen)
		m->reachable |= leg_bit(nr) & legs_awaited(&m->status);
	if (before | m->reachable)
		(void)!legs_ctl_reachable(CMIRRORD_SOCKET, m->log_uuid, m->reachable, &ignored);
}

/* ---- the loop ---- */

static void on_job_end(pid_t pid, bool is_success)
{
	for (struct watched *m = watched; m < watched + CMQ_LOGS_MAX; m++) {
		if (m->table.pid == pid)
			table_ended(m, is_success);
		for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
			if (m->probe[nr].pid == pid)
				probe_ended(m, nr, is_success);
	}
}

static void on_log(void *ctx, const char *uuid, const struct legs_report *report)
{
	struct watched *m = watched_get(uuid);

	(void)ctx;
	if (m)
		m->status = report->status;
}

static void on_record(const struct record *record)
{
	bool is_unfinished = record_reload_is_due(record->dm_uuid, NULL);
	struct watched *m = (is_unfinished ? watched_get : watched_find)(record->log_uuid);

	if (m && m->pass != monitor.pass && record->phase == RECORD_ACTIVE &&
	    job_fork(&m->table.pid))
		cleanup_job(record);
	if (!m || m->pass != monitor.pass)
		return;
	if (record->phase != RECORD_ACTIVE) {
		m->is_checked = false;
		if (m->status.needs_table)
			wake_at(cm_clock_ms() + BUSY_MS);
		return;
	}
	table_watch(m, record->dm_uuid, is_unfinished || m->status.needs_table);
	probes_start(m, record->dm_uuid);
	m->is_idle &= !m->is_stuck && !legs_awaited(&m->status);
	(void)snprintf(m->dm_uuid, sizeof(m->dm_uuid), "%s", record->dm_uuid);
	/* A log that cannot be opened asks for no refresh, which would start the repair. */
	if (is_unfinished && m->is_stuck && !m->status.states.gen &&
	    !legs_are_several(m->status.set.logs))
		work_say(WORK_LINE_STUCK "%s", record->dm_uuid);
	if (legs_awaited(&m->status) != m->told_legs ||
	    (m->told_legs && cm_clock_ms() >= m->tell_at_ms)) {
		m->told_legs = legs_awaited(&m->status);
		work_say(WORK_LINE_DEGRADED "%u %s", m->told_legs, record->dm_uuid);
		m->tell_at_ms = cm_clock_ms() + IDLE_MS;
	}
}

static void on_device(dev_t dev, uint32_t event_nr)
{
	for (struct watched *m = watched; m < watched + CMQ_LOGS_MAX; m++) {
		if (m->dev != dev)
			continue;
		m->is_listed = true;
		m->is_idle &= m->event_nr == event_nr;
	}
}

/* Returns false if a device may be gone. */
static bool events_read(int events_fd)
{
	bool has_all = dm_events_each(events_fd, on_device);

	for (struct watched *m = watched; m < watched + CMQ_LOGS_MAX; m++) {
		has_all &= !m->dev || m->is_listed;
		m->is_listed = false;
	}
	return has_all;
}

static bool is_idle(const char *dm_uuid)
{
	for (const struct watched *m = watched; m < watched + CMQ_LOGS_MAX; m++)
		if (m->is_idle && m->pass == monitor.pass && !strcmp(m->dm_uuid, dm_uuid))
			return true;
	return false;
}

static void on_uuid(void *ctx, const char *dm_uuid)
{
	struct record record;

	(void)ctx;
	if (!is_idle(dm_uuid) && !record_read(dm_uuid, &record))
		on_record(&record);
}

/*
 * Between full passes, idle mirrors are left out, or activating many would take quadratic time.
 * @watch becomes readable when a log changes after this call has seen it.
 */
static void pass_run(struct pollfd *watch, int events_fd)
{
	struct cm_errmsg ignored;

	if (watch->revents) {
		(void)close(watch->fd);
		watch->fd = -1;
	}
	if (cm_clock_ms() >= monitor.full_at_ms || !events_read(events_fd)) {
		monitor.pass++;
		monitor.mirror_count = 0;
		monitor.cursor = (struct legs_cursor){ 0, 0 };
		monitor.full_at_ms = cm_clock_ms() + IDLE_MS;
	}
	monitor.next_ms = monitor.full_at_ms;
	if (legs_ctl_watch(CMIRRORD_SOCKET, &monitor.cursor, 0, on_log, NULL, &ignored))
		return;
	if (watch->fd < 0)
		watch->fd = legs_ctl_watch_send(CMIRRORD_SOCKET, &monitor.cursor, WATCH_MS,
						&ignored);
	record_each_uuid(on_uuid, NULL);
	for (struct watched *m = watched; m < watched + CMQ_LOGS_MAX; m++)
		if (*m->log_uuid && m->pass != monitor.pass)
			memset(m, 0, sizeof(*m));
}

/* Runs until clvmd closes its standard input. */
static int legs_monitor(struct work *w, struct cm_errmsg *err)
{
	enum { INPUT, JOBS, LOGS, EVENTS };
	struct pollfd fds[] = { { STDIN_FILENO, POLLIN, 0 }, { jobs_open(), POLLIN, 0 },
				{ -1, POLLIN, 0 }, { -1, POLLIN, 0 } };

	(void)w;
	if (fds[JOBS].fd < 0) {
		cm_err_set(err, "%s", cm_strerror(fds[JOBS].fd));
		return fds[JOBS].fd;
	}
	dmdev_log_to(NULL);	/* a device may be removed at any time */
	/* Otherwise the last reloads wait behind the udev workers that the first ones start. */
	(void)setpriority(PRIO_PROCESS, 0, RELOAD_NICE);
	while (!fds[INPUT].revents) {
		uint64_t now_ms;

		fds[EVENTS].fd = dm_events_arm(fds[EVENTS].fd);
		jobs_dispatch(on_job_end);
		pass_run(&fds[LOGS], fds[EVENTS].fd);
		/* A pass may visit every mirror, so events are collected for a moment. */
		(void)poll(NULL, 0, 20 + 2 * (int)monitor.mirror_count);
		now_ms = cm_clock_ms();
		(void)poll(fds, monitor.mirror_count ? EVENTS + 1 : EVENTS,
			   monitor.next_ms > now_ms ? (int)(monitor.next_ms - now_ms) : 0);
	}
	return 0;
}

const struct work_ops work_legs_ops = { .verb = "legs", .prepare = legs_monitor };
