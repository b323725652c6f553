/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * job.h - the jobs that the planner can start, and when it may start them.
 *
 * A job is part of the object that it works on, and never runs twice at once. One that hangs on a
 * device therefore blocks only its own next run.
 */
#ifndef CM_CLVMD_JOB_H
#define CM_CLVMD_JOB_H

#include <libdevmapper.h>
#include <stdint.h>
#include <sys/types.h>

#include "daemons/clvmd/common/worker_lines.h"

#define NEVER (UINT64_MAX / 2)	/* a time or an interval; a sum of two does not overflow */

enum job_kind {
	/* Of an LV */
	JOB_RELOAD, JOB_CLEANUP, JOB_REFRESH, JOB_REWRITE, JOB_REPAIR, JOB_END_MOVE,
	JOB_EXTEND, JOB_UNMOUNT, JOB_PRUNE, JOB_RELOCK, JOB_HELD_STORE, JOB_END_MERGE,
	JOB_RESTART_MERGE,
	JOB_HEAL, JOB_END_HEAL,
	JOB_FIND_STORE, JOB_COMPARE, JOB_QUEUE_LIMITS, JOB_GUARDS,
	/* Of a PV */
	JOB_PROBE, JOB_FAIL_LEGS, JOB_TEST_LEGS, JOB_WRITE_PROBE,
	/* Of a VG */
	JOB_SEARCH, JOB_METADATA, JOB_MARKS, JOB_ANSWER, JOB_FINISH, JOB_WITNESS, JOB_AUTOSTART,
	/* Of a multipath map */
	JOB_MAP_FILTER, JOB_MAP_QUEUEING,
	/* Of the node */
	JOB_ERRORS, JOB_REACHABLE, JOB_SETTINGS, JOB_REDUNDANCY, JOB_STALLS, JOB_EXPIRE,
	JOB_PLAIN_LVM, JOB_LOCAL_STORES, JOB_SCRUB_LIST, JOB_SCRUB, JOB_PURGE,
	JOB_STALE_ALARMS, JOB_DOMAINS, JOB_SHARED_VGS, JOB_EVICTION,
	JOB_HOLDS, JOB_HIDE_PVS, JOB_HIDE_LUNS,
	JOB_KIND_COUNT
};

struct job_limits {
	const char *name;
	uint32_t concurrency;
	uint32_t slow_s;		/* then it may hang, and no longer counts toward that */
	uint32_t deadline_s;
	uint32_t retry_s, retry_max_s;	/* after a failure; the delay doubles */
};

extern const struct job_limits job_limits[JOB_KIND_COUNT];

/*
 * The planner sets STARTING and OVERDUE, and the runner answers with the state after each. It ends
 * an ABANDONED job at once, although the killed process may still hang in a read.
 */
enum job_state { JOB_IDLE, JOB_STARTING, JOB_RUNNING, JOB_OVERDUE, JOB_KILLED, JOB_ABANDONED };

struct job {
	struct dm_list list;
	enum job_kind kind;
	enum job_state state;
	void *object;
	bool option;			/* the object's structure says what it means */
	int result;			/* of the last run: 0, JOB_DEFERRED or a negative code */
	uint32_t failures;		/* in a row */
	uint64_t started_ms, ended_ms;	/* 0 = never */
	uint64_t heard_ms;		/* its last fact; the runner sets it */
	uint64_t took_ms;		/* the last run that has ended */
	uint64_t input, changed_ms;	/* of the last run, and since when it has differed */
	uint64_t queued_ms;		/* since when it waits for other jobs; 0 = it does not */
	pid_t pid;			/* these two are the runner's */
	uint64_t note_hash;
};

/* The earliest queued_ms of each kind, or 0. */
struct queue_heads {
	uint64_t queued_ms[JOB_KIND_COUNT];
};

/* One pass of the planner. */
struct schedule {
	struct dm_list *running;
	uint64_t now_ms, next_ms;
	uint32_t load[JOB_KIND_COUNT];
	struct queue_heads before, after;	/* of the last pass, and of this one */
};

/* Also marks the jobs that are past their deadlines. */
void schedule_begin(struct schedule *schedule, struct dm_list *running, uint64_t now_ms);
/* If not, the next pass comes by @at_ms. */
bool schedule_is_due(struct schedule *schedule, uint64_t at_ms);

/* Starts @job if @at_ms has come and its limits allow it. Returns whether it did. */
bool job_start_at(struct schedule *schedule, struct job *job, uint64_t at_ms);

struct cadence {
	uint64_t delay_ms;	/* from a change of the input */
	uint64_t gap_ms;	/* at least, between two runs */
	uint64_t period_ms;	/* without a change */
};

/* Likewise for a job that has to follow a hash of its @input, which is 0 before the first run. */
bool job_follow(struct schedule *schedule, struct job *job, uint64_t input, struct cadence cadence);
void job_end(struct job *job, int result, uint64_t now_ms);

#endif
