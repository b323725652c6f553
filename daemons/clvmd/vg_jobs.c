/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/vg_jobs.h"

#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/job.h"
#include "daemons/clvmd/record.h"

#define JOBS_MAX 512U

static struct vg_job {
	char vg_id[RECORD_VG_ID_LEN];
	pid_t pid;		/* 0 = free */
} jobs[JOBS_MAX];

static const struct vg_job *own;	/* NULL in the worker */

static bool covers(const struct vg_job *job, const char *dm_uuid)
{
	return !strncmp(job->vg_id, dm_uuid, sizeof(job->vg_id));
}

bool vg_job_covers(const char *dm_uuid)
{
	return covers(own, dm_uuid);
}

static void record_note(void *has_records, const char *dm_uuid)
{
	*(bool *)has_records |= vg_job_covers(dm_uuid);
}

/* The last check runs after the last record has gone, so that it can clear its alarms. */
static _Noreturn void job_main(void (*check)(void), int interval_ms)
{
	struct pollfd input = { .fd = STDIN_FILENO, .events = POLLIN };
	bool has_records;

	do {
		has_records = false;
		record_each_uuid(record_note, &has_records);
		check();
	} while (has_records && poll(&input, 1, interval_ms) <= 0);
	_exit(0);
}

struct schedule {
	void (*check)(void);
	int interval_ms;
};

static void job_ensure(void *ctx, const char *dm_uuid)
{
	const struct schedule *schedule = ctx;
	struct vg_job *unused = NULL;

	for (struct vg_job *job = jobs; job < jobs + JOBS_MAX; job++) {
		if (job->pid && covers(job, dm_uuid))
			return;
		if (!job->pid && !unused)
			unused = job;
	}
	if (!unused)
		return;
	memcpy(unused->vg_id, dm_uuid, sizeof(unused->vg_id));
	if (!job_fork(&unused->pid))
		return;
	own = unused;
	job_main(schedule->check, schedule->interval_ms);
}

static void on_job_end(pid_t pid, bool is_success)
{
	(void)is_success;
	for (struct vg_job *job = jobs; job < jobs + JOBS_MAX; job++)
		if (job->pid == pid)
			job->pid = 0;
}

int vg_jobs_run(void (*check)(void), int interval_ms, struct cm_errmsg *err)
{
	enum { INPUT, JOBS, FD_COUNT };
	struct pollfd fds[] = { { STDIN_FILENO, POLLIN, 0 }, { jobs_open(), POLLIN, 0 } };

	if (fds[JOBS].fd < 0) {
		cm_err_set(err, "%s", cm_strerror(fds[JOBS].fd));
		return fds[JOBS].fd;
	}
	while (!fds[INPUT].revents) {
		jobs_dispatch(on_job_end);
		record_each_uuid(job_ensure, &(struct schedule){ check, interval_ms });
		(void)poll(fds, FD_COUNT, interval_ms);
	}
	return 0;
}
