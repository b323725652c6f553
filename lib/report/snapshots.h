/* SPDX-License-Identifier: GPL-2.0-only */
/* snapshots.h - the cluster snapshots of this node, as part of a report (report.h). */
#ifndef CM_REPORT_SNAPSHOTS_H
#define CM_REPORT_SNAPSHOTS_H

#include "lib/daemon/csnapd_ctl.h"
#include "lib/report/advice.h"

/* The last that applies. */
enum snapshot_health {
	SNAPSHOT_HEALTH_OK,
	SNAPSHOT_HEALTH_FILLING,
	SNAPSHOT_HEALTH_NO_SERVER,
	SNAPSHOT_HEALTH_STORE_FAILED,
	SNAPSHOT_HEALTH_INVALID,
	SNAPSHOT_HEALTH_UNKNOWN,	/* csnapd has not answered */
	SNAPSHOT_HEALTH_COUNT
};

struct report_snapshot {
	char uuid[REPORT_UUID_BYTES];	/* of its device-mapper device */
	char name[REPORT_TEXT_BYTES], origin[REPORT_TEXT_BYTES];	/* VG/LV */
	enum snapshot_health health;
	enum snap_cause cause;
	char problem[REPORT_TEXT_BYTES];	/* the reason for its health, or "" */
	uint64_t size_bytes, chunk_bytes;
	uint64_t store_bytes, used_bytes;	/* both 0 if unknown */
	uint64_t exceptions;
	uint32_t server;			/* node id; 0: none, or unknown */
	char server_name[REPORT_NAME_BYTES];
	uint32_t member_count, member[CSNAPD_MEMBERS_MAX];
	/* On this node. */
	uint32_t port;
	uint64_t memory_bytes, requests, copies, commits;
	bool is_local, is_merging;	/* dm-snapshot runs it, so it has no server */
	bool has_merge_failed;
};

#define REPORT_EACH_SNAPSHOT(snapshot_, report) \
	for (const struct report_snapshot *(snapshot_) = (report)->snapshot; \
	     (snapshot_) && (snapshot_) < (report)->snapshot + (report)->snapshot_count; \
	     (snapshot_)++)

/*
 * Add the snapshots of the csnapd whose socket and records are in @run_dir. If it does not answer
 * within @timeout_s, they are listed from its records, with unknown health. Returns 0 or -ENOMEM.
 */
int report_snapshots_read(struct report *report, const char *run_dir, int timeout_s) CM_MUST_CHECK;
/* The same without asking csnapd, which has just failed with the error @result. */
int report_snapshots_recall(struct report *report, const char *run_dir, int result) CM_MUST_CHECK;

/* ---- pure ---- */

void report_snapshot_fill(struct report_snapshot *snapshot, const struct csnapd_status *status);
struct local_store;
void report_snapshot_fill_local(struct report_snapshot *snapshot, const struct local_store *store);
const struct report_snapshot *report_snapshot_find(const struct report *report, const char *uuid);
/* 0 to 100, rounded down to hundredths. */
double report_snapshot_percent(const struct report_snapshot *snapshot);
/* The highest of 80, 85, 90 and 95 percent that it has reached; 0 if none, or it cannot fill. */
unsigned int report_snapshot_fill_level(const struct report_snapshot *snapshot);
const char *report_snapshot_health_word(enum snapshot_health health);
/* "" while it is valid. */
const char *report_snapshot_cause_word(const struct report_snapshot *snapshot);
/* Returns whether it needs attention. If not, the texts are empty. */
bool report_snapshot_advice(const struct report_snapshot *snapshot, struct advice *advice);

#endif
