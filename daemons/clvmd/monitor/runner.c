/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * runner.c - a job is forked without an exec, so that hundreds can start at once, each with a copy
 * of the model. Its output passes through the monitor, whose end clvmd therefore notices even while
 * a job hangs.
 */
#include "daemons/clvmd/monitor/runner.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/hash.h"
#include "base/process.h"
#include "base/timed_call.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "lib/daemon/memlock.h"
#include "lib/device/dmdev.h"

#define SIG_REPEAT	SIGURG
#define REPEAT_WAIT_S	30

static const struct {
	enum {
		IN_MAIN_LOOP,	/* it needs the cluster */
		IN_MONITOR,	/* it cannot block */
		IN_CHILD,
		IN_SAME_CHILD,	/* it repeats often, and reads no part of the model that changes */
		IN_URGENT_CHILD	/* writers wait for it */
	} place;
	job_fn *run;
} kinds[JOB_KIND_COUNT] = {
	[JOB_RELOAD]	   = { IN_URGENT_CHILD, job_reload },
	[JOB_CLEANUP]	   = { IN_CHILD, job_cleanup },
	[JOB_REFRESH]	   = { IN_MAIN_LOOP, NULL },
	[JOB_REWRITE]	   = { IN_MAIN_LOOP, NULL },
	[JOB_REPAIR]	   = { IN_MAIN_LOOP, NULL },
	[JOB_END_MOVE]	   = { IN_CHILD, job_end_move },
	[JOB_EXTEND]	   = { IN_CHILD, job_extend },
	[JOB_UNMOUNT]	   = { IN_CHILD, job_unmount },
	[JOB_PRUNE]	   = { IN_CHILD, job_prune },
	[JOB_RELOCK]	   = { IN_CHILD, job_relock },
	[JOB_QUEUE_LIMITS] = { IN_CHILD, job_queue_limits },
	[JOB_GUARDS]	   = { IN_CHILD, job_guards },
	[JOB_HELD_STORE]   = { IN_CHILD, job_held_store },
	[JOB_FIND_STORE]   = { IN_CHILD, job_find_store },
	[JOB_RESTART_MERGE] = { IN_CHILD, job_restart_merge },
	[JOB_END_MERGE]	   = { IN_CHILD, job_end_merge },
	[JOB_COMPARE]	   = { IN_CHILD, job_compare },
	[JOB_HEAL]	   = { IN_CHILD, job_heal },
	[JOB_END_HEAL]	   = { IN_CHILD, job_end_heal },
	[JOB_PROBE]	   = { IN_SAME_CHILD, job_probe },
	[JOB_FAIL_LEGS]	   = { IN_CHILD, job_fail_legs },
	[JOB_TEST_LEGS]	   = { IN_CHILD, job_test_legs },
	[JOB_WRITE_PROBE]  = { IN_CHILD, job_write_probe },
	[JOB_SEARCH]	   = { IN_CHILD, job_search },
	[JOB_METADATA]	   = { IN_CHILD, job_metadata },
	[JOB_MARKS]	   = { IN_CHILD, job_marks },
	[JOB_ANSWER]	   = { IN_URGENT_CHILD, job_answer },
	[JOB_FINISH]	   = { IN_CHILD, job_finish },
	[JOB_WITNESS]	   = { IN_CHILD, job_witness },
	[JOB_AUTOSTART]	   = { IN_CHILD, job_autostart },
	[JOB_MAP_FILTER]   = { IN_CHILD, job_map_filter },
	[JOB_MAP_QUEUEING] = { IN_MONITOR, job_map_queueing },
	[JOB_ERRORS]	   = { IN_CHILD, job_errors },
	[JOB_REACHABLE]	   = { IN_CHILD, job_reachable },
	[JOB_SETTINGS]	   = { IN_CHILD, job_settings },
	[JOB_REDUNDANCY]   = { IN_CHILD, job_redundancy },
	[JOB_SHARED_VGS]   = { IN_CHILD, job_shared_vgs },
	[JOB_EVICTION]	   = { IN_URGENT_CHILD, job_eviction },
	[JOB_HOLDS]	   = { IN_URGENT_CHILD, job_holds },
	[JOB_HIDE_PVS]	   = { IN_MONITOR, job_hide_pvs },
	[JOB_HIDE_LUNS]	   = { IN_CHILD, job_hide_luns },
	[JOB_STALLS]	   = { IN_MONITOR, job_stalls },
	[JOB_EXPIRE]	   = { IN_MONITOR, job_expire },
	[JOB_PLAIN_LVM]	   = { IN_MONITOR, job_plain_lvm },
	[JOB_LOCAL_STORES] = { IN_CHILD, job_local_stores },
	[JOB_SCRUB_LIST]   = { IN_CHILD, job_scrub_list },
	[JOB_PURGE]	   = { IN_CHILD, job_purge },
	[JOB_SCRUB]	   = { IN_CHILD, job_scrub },
	[JOB_STALE_ALARMS] = { IN_MONITOR, job_stale_alarms },
	[JOB_DOMAINS]	   = { IN_CHILD, job_domains },
};

/* From a child. A line of work_say() differs from the other two by its first byte. */
union message {
	char line[WORK_LINE_BYTES];
	struct report {
		char zero;
		bool is_end;
		pid_t pid;
		int result;
		union {
			struct fact fact;
			struct cm_errmsg note;
		};
	} report;
};

enum { MONITOR_END, CHILD_END };
static int channel[2];

int runner_open(int *fd)
{
	struct cm_errmsg err;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel))
		return -errno;
	*fd = channel[MONITOR_END];
	/* Writers wait for this process, and memory fills up with their dirty pages. */
	if (work_protect(&err))
		work_say("log the monitor may stall when memory is short: %s", err.text);
	/* Otherwise the last reloads wait behind the udev workers that the first ones start. */
	memlock_priority_raise();
	return 0;
}

/* ---- in a child ---- */

static void report_send(struct report *report)
{
	report->pid = getpid();
	(void)!write(channel[CHILD_END], report, sizeof(*report));
}

void job_tell(const char *uuid, struct fact fact)
{
	(void)snprintf(fact.uuid, sizeof(fact.uuid), "%s", uuid);
	report_send(&(struct report){ .fact = fact });
}

/* LVM and other slow work must not inherit what is meant for the I/O path. */
static void urgency_drop(void)
{
	int fd = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
	sigset_t none;

	(void)!write(fd, "0", 1);
	(void)close(fd);
	(void)sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
	(void)prctl(PR_SET_IO_FLUSHER, 0, 0, 0, 0);
	(void)setpriority(PRIO_PROCESS, 0, 0);
}

/* A fork costs many times more than a probe. */
[[noreturn]] static void child_repeat(struct job_run *run)
{
	sigset_t repeat;

	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	(void)sigemptyset(&repeat);
	(void)sigaddset(&repeat, SIG_REPEAT);
	(void)sigprocmask(SIG_BLOCK, &repeat, NULL);
	do
		report_send(&(struct report){ .is_end = true,
					      .result = kinds[run->job->kind].run(run) });
	while (sigtimedwait(&repeat, NULL, &(struct timespec){ .tv_sec = REPEAT_WAIT_S }) > 0);
	_exit(0);
}

[[noreturn]] static void child_main(struct job_run *run)
{
	struct report end = { .is_end = true };

	(void)close(channel[MONITOR_END]);
	(void)dup2(channel[CHILD_END], STDOUT_FILENO);
	/* The rest of work_protect() is inherited, and the monitor keeps the code in memory. */
	if (kinds[run->job->kind].place == IN_URGENT_CHILD)
		(void)mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT);
	else
		urgency_drop();
	if (kinds[run->job->kind].place == IN_SAME_CHILD)
		child_repeat(run);
	end.result = kinds[run->job->kind].run(run);
	end.note = run->note;
	timed_calls_await_killed();	/* or each run would add a hung LVM */
	report_send(&end);
	dmdev_udev_wait(&run->cookie);
	_exit(0);
}

/* ---- in the monitor ---- */

static void finish(struct model *model, struct job *job, int result, const char *note)
{
	uint64_t hash = cm_hash64(0, note, strlen(note));

	if (*note && (!result || hash != job->note_hash))
		work_say("log %s", note);
	job->note_hash = hash;
	if (result || kinds[job->kind].place != IN_SAME_CHILD)
		job->pid = 0;
	planner_job_ended(model, job, result, cm_clock_ms());
}

static void launch(struct model *model, struct job *job)
{
	struct job_run run = { .model = model, .job = job, .object = job->object };

	job->state = JOB_RUNNING;
	if (kinds[job->kind].place == IN_MAIN_LOOP) {
		work_say("%s %d %s", job_limits[job->kind].name, job->option, run.lv->dm_uuid);
	} else if (kinds[job->kind].place == IN_MONITOR) {
		finish(model, job, kinds[job->kind].run(&run), run.note.text);
	} else if (!job->pid || waitpid(job->pid, NULL, WNOHANG) || kill(job->pid, SIG_REPEAT)) {
		job->pid = process_fork((struct process){ 0 });
		if (!job->pid)
			child_main(&run);
		if (job->pid < 0)
			finish(model, job, -errno, "cannot start a job: fork has failed");
	}
}

static void object_name(const struct job *job, char *name, size_t size)
{
	const struct job_run of = { .object = job->object };

	if (job->kind < JOB_PROBE)
		(void)snprintf(name, size, "%s/%s", of.lv->vg->name,
			       of.lv->listed_ms ? of.lv->listing.name : of.lv->record.lv);
	else if (job->kind < JOB_SEARCH)
		pv_path(of.pv, name);
	else if (job->kind < JOB_MAP_FILTER)
		(void)snprintf(name, size, "%s", of.vg->name);
	else
		(void)snprintf(name, size, "%s", job->kind < JOB_ERRORS ? of.map->name : "clvmd");
}

/* A child that hangs in the kernel keeps its job until it has gone. */
static void overdue_kill(struct model *model, struct job *job)
{
	char name[2 * CVW_NAME_BYTES];

	object_name(job, name, sizeof(name));
	work_say("log %s: the %s job has not ended within %u s", name, job_limits[job->kind].name,
		 job_limits[job->kind].deadline_s);
	job->state = JOB_KILLED;
	if (job->pid)
		(void)kill(job->pid, SIGKILL);
	else
		finish(model, job, -ETIMEDOUT, "");
}

static void abandon(struct model *model, struct job *job)
{
	if (job->pid > 0)
		(void)kill(job->pid, SIGKILL);
	finish(model, job, -EAGAIN, "");
}

void runner_dispatch(struct model *model)
{
	struct job *job, *next;

	(void)fflush(stdout);	/* a child would print it again */
	dm_list_iterate_items_safe(job, next, &model->running) {
		if (job->state == JOB_STARTING)
			launch(model, job);
		else if (job->state == JOB_OVERDUE)
			overdue_kill(model, job);
		else if (job->state == JOB_ABANDONED)
			abandon(model, job);
	}
}

static struct job *job_of(struct model *model, pid_t pid)
{
	struct job *job;

	dm_list_iterate_items(job, &model->running)
		if (job->pid == pid)
			return job;
	return NULL;
}

static void messages_read(struct model *model)
{
	union message message;
	ssize_t len;

	while ((len = recv(channel[MONITOR_END], &message, sizeof(message), MSG_DONTWAIT)) > 0) {
		const struct report *report = &message.report;
		struct job *job = report->zero ? NULL : job_of(model, report->pid);

		if (job)
			job->heard_ms = cm_clock_ms();
		if (report->zero)
			work_say("%.*s", (int)len - 1, message.line);
		else if (job && report->is_end)
			finish(model, job, report->result, report->note.text);
		else if (job)
			planner_fact(model, job, &report->fact);
	}
}

void runner_collect(struct model *model)
{
	for (;;) {
		pid_t pid = waitpid(-1, NULL, WNOHANG);
		struct job *job;

		messages_read(model);	/* a child's report comes before its exit */
		if (pid <= 0)
			return;
		job = job_of(model, pid);
		if (job)
			finish(model, job, -ECHILD, "a job of the monitor has died");
	}
}

void runner_answered(struct model *model, const char *name, const struct model_lv *lv, int result)
{
	struct job *job, *next;

	dm_list_iterate_items_safe(job, next, &model->running)
		if (job->object == lv && !strcmp(job_limits[job->kind].name, name))
			finish(model, job, result, "");
}
