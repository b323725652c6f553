/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_autoextend.c - dmeventd's job for cluster snapshots: extend a store that passes the
 * threshold, which only the node of its active server does, and unmount an invalid snapshot.
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/clvmd/host_services.h"
#include "daemons/clvmd/job.h"
#include "daemons/clvmd/mounts.h"
#include "daemons/clvmd/work.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/device/dmdev.h"
#include "lib/lvm/autoextend.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/lvm_config.h"

#define POLL_MS			1000
#define POLICY_AGE_MS		10000u
#define RETRY_MS		10000u
#define STATUS_TIMEOUT_S	10
#define EXTEND_TIMEOUT_S	600

struct candidate {
	char name[2 * CSNAPD_NAME_BYTES];
	char dm_uuid[CVW_DM_UUID_BYTES];
	bool is_invalid, is_unmounted;
	struct store_usage usage;
	uint64_t retry_ms;	/* after a failure; else 0 */
};

struct settings {
	bool is_monitoring;
	struct autoextend_policy policy;
};

struct round {
	uint32_t attached_count, count;
	struct candidate at[CSNAPD_STORES_MAX];
};

static void candidate_add(void *ctx, const struct csnapd_status *status)
{
	const struct csnapd_store *store = &status->store;
	struct round *round = ctx;
	struct candidate *candidate = &round->at[round->count];
	bool is_filling = status->role == SNAP_SERVER && status->health == SNAP_VALID &&
		status->used_chunks * 100 > status->store_chunks * AUTOEXTEND_THRESHOLD_MIN;

	round->attached_count++;
	if ((!is_filling && status->health != SNAP_INVALID) || round->count == CSNAPD_STORES_MAX)
		return;
	*candidate = (struct candidate){ .usage = {
		.chunk_sect = store->chunk_sect, .origin_sect = store->origin_sect,
		.store_sect = status->store_chunks * store->chunk_sect,
		.used_sect = status->used_chunks * store->chunk_sect,
	} };
	(void)snprintf(candidate->name, sizeof(candidate->name), "%s/%s", store->vg, store->lv);
	(void)snprintf(candidate->dm_uuid, sizeof(candidate->dm_uuid), "LVM-%s", store->id);
	candidate->is_invalid = status->health == SNAP_INVALID;
	round->count++;
}

static const struct settings *settings_get(void)
{
	static struct settings settings;
	static uint64_t expiry_ms;
	struct dm_config_tree *config;
	struct cm_errmsg err;

	if (cm_clock_ms() < expiry_ms)
		return &settings;
	expiry_ms = cm_clock_ms() + POLICY_AGE_MS;
	if (lvm_config_read(NULL, &config, &err)) {
		work_say("log cannot read the autoextend policy of snapshots: %s", err.text);
		return &settings;
	}
	settings.is_monitoring = dm_config_tree_find_bool(config, "activation/monitoring", 1);
	settings.policy.threshold = dm_config_tree_find_int64(config, AUTOEXTEND_THRESHOLD, 100);
	settings.policy.percent = dm_config_tree_find_int64(config, AUTOEXTEND_PERCENT, 0);
	dm_config_destroy(config);
	return &settings;
}

static void extend(struct candidate *candidate)
{
	char *const argv[] = { (char *)"lvextend", (char *)"--use-policies", candidate->name,
			       NULL };
	struct cm_errmsg err;

	if (cm_clock_ms() < candidate->retry_ms ||
	    !autoextend_size_sect(&settings_get()->policy, &candidate->usage))
		return;
	if (!lvm_cmd_run_at(CMLVM_PATH, argv, EXTEND_TIMEOUT_S, NULL, &err)) {
		work_say("log snapshot %s was extended by policy", candidate->name);
		candidate->retry_ms = 0;
		return;
	}
	if (!candidate->retry_ms)
		work_say("log cannot extend snapshot %s, retrying: %s", candidate->name, err.text);
	candidate->retry_ms = cm_clock_ms() + RETRY_MS;
}

static void unmount_report(const void *name, const char *point, int result)
{
	if (result)
		work_say("log cannot unmount invalid snapshot %s from %s: %s", (const char *)name,
			 point, cm_strerror(result));
	else
		work_say("log unmounted invalid snapshot %s from %s", (const char *)name, point);
}

/* In a job, because a file system that hangs must not keep other stores from being extended. */
static void unmount(struct candidate *candidate)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;
	pid_t pid;

	if (dmdev_info(candidate->dm_uuid, &info, &ignored) || !info.exists)
		return;
	if (job_fork(&pid)) {
		mounts_detach(makedev(info.dev.major, info.dev.minor), unmount_report,
			      candidate->name);
		_exit(0);
	}
	candidate->is_unmounted = pid != 0;
}

static void job_ended(pid_t pid, bool is_success)
{
	(void)pid;
	(void)is_success;
}

static void candidate_handle(struct candidate *candidate, const struct round *last)
{
	for (const struct candidate *old = last->at; old < last->at + last->count; old++) {
		if (!strcmp(old->dm_uuid, candidate->dm_uuid)) {
			candidate->retry_ms = old->retry_ms;
			candidate->is_unmounted = old->is_unmounted;
		}
	}
	if (candidate->is_unmounted || !settings_get()->is_monitoring)
		return;
	if (candidate->is_invalid)
		unmount(candidate);
	else
		extend(candidate);
}

/* Runs until the last store is detached, or clvmd closes its standard input. */
static int autoextend_watch(struct work *w, struct cm_errmsg *err)
{
	struct pollfd input = { .fd = STDIN_FILENO, .events = POLLIN };
	static struct round now, last;
	int r = jobs_open();

	(void)w;
	if (r < 0) {
		cm_err_set(err, "cannot monitor snapshots: %s", cm_strerror(r));
		return r;
	}
	do {
		jobs_dispatch(job_ended);
		now.attached_count = now.count = 0;
		if (csnapd_status(CSNAPD_SOCKET, STATUS_TIMEOUT_S, candidate_add, &now, err))
			continue;
		if (!now.attached_count)
			break;
		for (uint32_t i = 0; i < now.count; i++)
			candidate_handle(&now.at[i], &last);
		last = now;
	} while (poll(&input, 1, POLL_MS) <= 0);
	return 0;
}

const struct work_ops work_autoextend_ops = { .verb = "autoextend", .prepare = autoextend_watch };
