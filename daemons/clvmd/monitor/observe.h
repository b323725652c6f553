/* SPDX-License-Identifier: GPL-2.0-only */
/* observe.h - keeps the model current. Each source has events, and is polled as a backstop. */
#ifndef CM_CLVMD_OBSERVE_H
#define CM_CLVMD_OBSERVE_H

#include <poll.h>

#include "daemons/clvmd/planner/model.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/daemon/paths.h"

/* With more logs, polls visit only what has changed, and the backstops take longer. */
#define FEW_LOGS	64U

enum { FD_ORDERS, FD_JOBS, FD_RECORDS, FD_DM, FD_UEVENTS, FD_LEGS, FD_LOGS, FD_STORES, FD_COUNT };

struct observer {
	struct model *model;
	struct pollfd fd[FD_COUNT];
	uint64_t now_ms;
	bool is_tick;			/* the first pass of a second */
	uint32_t ticks;
	bool is_list_stale;		/* the mapped devices have to be listed again */
	uint64_t list_next_ms;		/* but not before, except in a tick */
	/* The requests to cmirrord and csnapd */
	struct legs_cursor cursor;
	bool asks_all_legs, was_cmirrord_up;
	uint64_t logs_due_ms, logs_asked_ms, stores_asked_ms;
	uint64_t all_logs_due_ms;
	uint64_t news_since_ms;		/* of the open poll; 0 = it asks for all logs */
};

static inline uint32_t observed_logs(const struct observer *observer)
{
	return dm_hash_get_num_entries(observer->model->by_log);
}

/* Stretches the @period of work that visits every LV, so that its cost per second is bounded. */
static inline uint32_t period_scaled(const struct observer *observer, uint32_t period)
{
	return period * (1 + observed_logs(observer) / (2 * FEW_LOGS));
}

static inline uint32_t backstop_ticks(const struct observer *observer)
{
	return period_scaled(observer, 60);
}

/* The records, the lockspaces and the other files in /run and /sys. */
void observe_files(struct observer *observer);
/* The mapped devices of the LVs, and the multipath maps. */
void observe_devices(struct observer *observer);
/* The logs and the snapshot stores. */
void observe_daemons(struct observer *observer);
/* The devices below guards, and their holds. */
void observe_guards(struct observer *observer);
/* The I/O counters; once per tick. */
void stalls_sample(struct observer *observer);

#endif
