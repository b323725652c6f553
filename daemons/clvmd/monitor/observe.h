/* SPDX-License-Identifier: GPL-2.0-only */
/* observe.h - keeps the model current. Each source has events, and is polled as a backstop. */
#ifndef CM_CLVMD_OBSERVE_H
#define CM_CLVMD_OBSERVE_H

#include <poll.h>

#include "daemons/clvmd/planner/model.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/daemon/paths.h"

/* Has a file for each multipath map whose queueing clvmd has turned off. */
#define NO_PATH_DIR	CM_RUN_DIR "/no-path"
#define BACKSTOP_TICKS	60U

enum { FD_ORDERS, FD_JOBS, FD_RECORDS, FD_DM, FD_UEVENTS, FD_LEGS, FD_LOGS, FD_STORES, FD_COUNT };

struct observer {
	struct model *model;
	struct pollfd fd[FD_COUNT];
	uint64_t now_ms;
	bool is_tick;			/* the first pass of a second */
	uint32_t ticks;
	bool has_new_lv;		/* whose devices are not known yet */
	/* The requests to cmirrord and csnapd */
	struct legs_cursor cursor;
	bool asks_all_legs, was_cmirrord_up;
	uint64_t logs_due_ms, logs_asked_ms, stores_asked_ms;
};

/* The records, the lockspaces and the other files in /run and /sys. */
void observe_files(struct observer *observer);
/* The mapped devices of the LVs, and the multipath maps. */
void observe_devices(struct observer *observer);
/* The logs and the snapshot stores. */
void observe_daemons(struct observer *observer);
/* The I/O counters; once per tick. */
void stalls_sample(struct observer *observer);

#endif
