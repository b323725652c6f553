/* SPDX-License-Identifier: GPL-2.0-only */
/* snapshots_read.c - get the snapshots from csnapd or its records, and from dm-snapshot. */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/sysfs.h"
#include "lib/activate/local_store.h"
#include "lib/report/report_int.h"
#include "lib/report/snapshots.h"

struct collector {
	struct report *report;
	const char *failure;	/* why csnapd has not answered, or NULL */
	int result;
};

static void snapshot_add(struct collector *collector, const struct report_snapshot *snapshot)
{
	struct report *report = collector->report;
	struct report_snapshot *all;

	if (report_snapshot_find(report, snapshot->uuid))
		return;
	all = reallocarray(report->snapshot, report->snapshot_count + 1, sizeof(*all));
	if (!all) {
		collector->result = -ENOMEM;
		return;
	}
	all[report->snapshot_count++] = *snapshot;
	report->snapshot = all;
}

static void collect(void *ctx, const struct csnapd_status *status)
{
	struct collector *collector = ctx;
	struct report_snapshot snapshot;

	report_snapshot_fill(&snapshot, status);
	if (collector->failure) {
		snapshot.health = SNAPSHOT_HEALTH_UNKNOWN;
		report_text(snapshot.problem, sizeof(snapshot.problem), collector->failure);
	}
	snapshot_add(collector, &snapshot);
}

static void local_collect(void *collector, struct local_store *store)
{
	struct report_snapshot snapshot;

	local_store_read_status(store);
	report_snapshot_fill_local(&snapshot, store);
	snapshot_add(collector, &snapshot);
}

static void record_collect(struct collector *collector, const char *dir, const char *id)
{
	struct csnapd_status status = { .server = 0 };
	char line[CTL_REQ_MAX];
	struct cm_errmsg err;
	struct ctl_req req;

	/* The file is gone if the store has just been detached. */
	if (cm_sysfs_line(line, sizeof(line), "%s/%s", dir, id) &&
	    !ctl_req_parse(line, &req, &err) && !csnapd_store_decode(&req, &status.store, &err))
		collect(collector, &status);
}

static void records_collect(struct collector *collector, const char *path)
{
	DIR_EACH(id, "%s", path)
		if (csnapd_id_is_valid(id))
			record_collect(collector, path, id);
}

static int by_name(const void *a, const void *b)
{
	const struct report_snapshot *x = a, *y = b;

	return strverscmp(x->name, y->name);
}

/* @result and @why are those of the request to csnapd. */
static int collect_rest(struct collector collector, const char *run_dir, int result,
			const char *why)
{
	struct report *report = collector.report;
	char path[PATH_MAX];

	if (result) {
		collector.failure = result == -ECONNREFUSED ? "csnapd is not running" :
				    result == -ETIMEDOUT ? "csnapd does not answer" : why;
		(void)snprintf(path, sizeof(path), "%s/%s", run_dir, basename(CSNAPD_RECORD_DIR));
		records_collect(&collector, path);
	}
	(void)snprintf(path, sizeof(path), "%s/%s", run_dir, basename(CLVMD_LOCAL_STORES));
	local_store_each(path, local_collect, &collector);
	if (report->snapshot_count)
		qsort(report->snapshot, report->snapshot_count, sizeof(*report->snapshot), by_name);
	return collector.result;
}

int report_snapshots_read(struct report *report, const char *run_dir, int timeout_s)
{
	struct collector collector = { .report = report };
	struct cm_errmsg err = { .text = "" };
	char path[PATH_MAX];
	int r;

	(void)snprintf(path, sizeof(path), "%s/%s", run_dir, basename(CSNAPD_SOCKET));
	r = csnapd_status(path, timeout_s, collect, &collector, &err);
	return collect_rest(collector, run_dir, r, err.text);
}

int report_snapshots_recall(struct report *report, const char *run_dir, int result)
{
	return collect_rest((struct collector){ .report = report }, run_dir, result,
			    cm_strerror(result));
}
