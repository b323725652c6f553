/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/planner/job.h"

#include <sys/param.h>

#include "base/capacity.h"

const struct job_limits job_limits[JOB_KIND_COUNT] = {
	/* A reload waits for that of the same mirror on other nodes, so all must run at once. */
	[JOB_RELOAD]	   = { "reload", CM_LOGS_MAX, 5, 600,  0,  0 },
	[JOB_CLEANUP]	   = { "cleanup",        4,   5,  120,  5, 60 },
	/* The main loop runs these three, and has shorter deadlines. */
	[JOB_REFRESH]	   = { "refresh",       24,   2, 1200,  0,  0 },
	[JOB_REWRITE]	   = { "rewrite",        1,  10, 1200,  0,  0 },
	[JOB_REPAIR]	   = { "repair",       256,   1, 1200,  0,  0 },
	[JOB_END_MOVE]	   = { "end-move",       1,  30,  360, 15, 15 },
	[JOB_EXTEND]	   = { "extend",         2,  10, 3600,  2, 10 },
	[JOB_UNMOUNT]	   = { "unmount",        4,   2,  120,  5, 60 },
	[JOB_PRUNE]	   = { "prune",          4,   5,  360,  3, 10 },
	[JOB_RELOCK]	   = { "relock",         4,   5,  600,  3,  3 },
	[JOB_QUEUE_LIMITS] = { "queue-limits",   4,   5,  300,  2, 60 },
	[JOB_GUARDS]	   = { "guards",         4,   2,  300,  1,  4 },
	[JOB_HELD_STORE]   = { "held-store",     4,   5,  300,  2,  8 },
	[JOB_FIND_STORE]   = { "find-store",     2,   5,  300,  0,  0 },
	[JOB_RESTART_MERGE] = { "restart-merge", 4,   5,  300,  3, 10 },
	[JOB_END_MERGE]	   = { "end-merge",      4,   5,  360,  3, 10 },
	[JOB_COMPARE]	   = { "compare",        4,  60, 1200,  1, 10 },
	[JOB_HEAL]	   = { "heal",           1, 240,  240,  0,  0 },
	[JOB_END_HEAL]	   = { "end-heal",       1,  30,  240, 10, 60 },
	[JOB_PROBE]	   = { "probe",         16,   1,  300,  2,  5 },
	[JOB_FAIL_LEGS]	   = { "fail-legs",     16,   1,  300,  0,  0 },
	[JOB_TEST_LEGS]	   = { "test-legs",      8,   2,  300,  0,  0 },
	[JOB_WRITE_PROBE]  = { "write-probe",   16,   1,  300,  0,  0 },
	[JOB_SEARCH]	   = { "search",         2,   5,  300,  2, 15 },
	[JOB_METADATA]	   = { "metadata",       4,   2,  300,  2, 10 },
	[JOB_MARKS]	   = { "marks",          2,  10,  360, 10, 30 },
	[JOB_ANSWER]	   = { "answer",         8,   1,  660,  1,  2 },
	[JOB_FINISH]	   = { "finish",         1,  30, 3600, 10, 300 },
	[JOB_WITNESS]	   = { "witness",        1,   5,  300,  5, 60 },
	[JOB_AUTOSTART]	   = { "autostart",      2,  30, 3600, 10, 300 },
	[JOB_MAP_FILTER]   = { "map-filter",     4,   2,  120, 10, 10 },
	[JOB_MAP_QUEUEING] = { "map-queueing", 256,   1,   60,  1,  1 },
	[JOB_ERRORS]	   = { "errors",         1,  60,  120,  2,  2 },
	[JOB_REACHABLE]	   = { "reachable",      1,  60,  120,  1,  2 },
	[JOB_SETTINGS]	   = { "settings",       1,  60,  120,  0,  0 },
	[JOB_REDUNDANCY]   = { "redundancy",     1,  60,  300, 20, 20 },
	[JOB_SHARED_VGS]   = { "shared-vgs",     1,  60,  300,  5, 20 },
	[JOB_EVICTION]	   = { "eviction",       1, 3700, 3700, 0,  0 },
	[JOB_HOLDS]	   = { "holds",          1,  60,  300,  1,  1 },
	[JOB_HIDE_PVS]	   = { "hide-pvs",       1,   1,   60,  1,  1 },
	[JOB_HIDE_LUNS]	   = { "hide-luns",      1,  60, 86400, 0,  0 },
	[JOB_STALLS]	   = { "stalls",         1,   1,   60,  0,  0 },
	[JOB_EXPIRE]	   = { "expire",         1,   1,   60,  0,  0 },
	[JOB_PLAIN_LVM]	   = { "plain-lvm",      1,  60,  120,  5, 60 },
	[JOB_LOCAL_STORES] = { "local-stores",   1,  60,  120,  0,  0 },
	[JOB_SCRUB_LIST]   = { "scrub-list",     1,  60,  120,  5, 60 },
	[JOB_PURGE]	   = { "purge",          1,  60,  600, 30, 3600 },
	[JOB_SCRUB]	   = { "scrub",          1,  60, 7200, 30, 60 },
	[JOB_STALE_ALARMS] = { "stale-alarms",   1,   1,   60,  5, 60 },
	[JOB_DOMAINS]	   = { "domains",        1,  60,  120,  1, 30 },
};

bool schedule_is_due(struct schedule *schedule, uint64_t at_ms)
{
	if (at_ms <= schedule->now_ms)
		return true;
	schedule->next_ms = MIN(schedule->next_ms, at_ms);
	return false;
}

static void job_account(struct schedule *schedule, struct job *job)
{
	const struct job_limits *limits = &job_limits[job->kind];

	if (!schedule_is_due(schedule, job->started_ms + limits->slow_s * 1000ULL))
		schedule->load[job->kind]++;
	if (job->state == JOB_RUNNING &&
	    schedule_is_due(schedule, job->started_ms + limits->deadline_s * 1000ULL))
		job->state = JOB_OVERDUE;
}

void schedule_begin(struct schedule *schedule, struct dm_list *running, uint64_t now_ms)
{
	struct job *job;

	*schedule = (struct schedule){ .running = running, .now_ms = now_ms, .next_ms = NEVER };
	dm_list_iterate_items(job, running)
		job_account(schedule, job);
}

static uint64_t retry_at_ms(const struct job *job)
{
	const struct job_limits *limits = &job_limits[job->kind];
	uint32_t delay_s;

	if (!job->failures)
		return 0;
	delay_s = limits->retry_s << MIN(job->failures - 1, 16);
	return job->ended_ms + MIN(delay_s, limits->retry_max_s) * 1000ULL;
}

/* First come, first served, or the first LVs would keep the later ones out. */
static bool has_turn(struct schedule *schedule, struct job *job)
{
	bool has_room = schedule->load[job->kind] < job_limits[job->kind].concurrency;
	uint64_t head_ms = schedule->before.queued_ms[job->kind];
	uint64_t *next_head_ms = &schedule->after.queued_ms[job->kind];

	if (!job->queued_ms)
		job->queued_ms = schedule->now_ms;
	if (has_room && (!head_ms || job->queued_ms <= head_ms)) {
		job->queued_ms = 0;
		return true;
	}
	if (!*next_head_ms || job->queued_ms < *next_head_ms)
		*next_head_ms = job->queued_ms;
	if (has_room)
		(void)schedule_is_due(schedule, schedule->now_ms + 1);
	return false;
}

bool job_start_at(struct schedule *schedule, struct job *job, uint64_t at_ms)
{
	if (job->state != JOB_IDLE || !schedule_is_due(schedule, MAX(at_ms, retry_at_ms(job))) ||
	    !has_turn(schedule, job))
		return false;
	job->state = JOB_STARTING;
	job->started_ms = schedule->now_ms;
	dm_list_add(schedule->running, &job->list);
	job_account(schedule, job);
	return true;
}

bool job_follow(struct schedule *schedule, struct job *job, uint64_t input, struct cadence cadence)
{
	uint64_t at_ms = job->ended_ms ? job->ended_ms + cadence.period_ms : NEVER;

	if (input != job->input && !job->changed_ms) {
		job->changed_ms = schedule->now_ms;
		job->failures = 0;	/* their cause may be gone */
	}
	if (job->changed_ms)
		at_ms = job->changed_ms + cadence.delay_ms;
	if (job->failures)
		at_ms = 0;
	if (job->ended_ms)
		at_ms = MAX(at_ms, job->ended_ms + cadence.gap_ms);
	if (!job_start_at(schedule, job, at_ms))
		return false;
	job->input = input;
	job->changed_ms = 0;
	return true;
}

void job_end(struct job *job, int result, uint64_t now_ms)
{
	dm_list_del(&job->list);
	job->state = JOB_IDLE;
	job->result = result;
	job->failures = result < 0 ? job->failures + 1 : 0;
	job->ended_ms = now_ms;
	job->took_ms = now_ms - job->started_ms;
}
