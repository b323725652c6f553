/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_origins.c - watches over the origins that run on this node.
 *
 * A snapshot has no lock in LVM, so plain lvremove or vgreduce can free its extents while the
 * server still writes to them. And lvmlockd may purge the origins' locks when it restarts.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/metadata_poll.h"
#include "daemons/clvmd/origin_lock.h"
#include "daemons/clvmd/snapshot_kind.h"
#include "daemons/clvmd/snapshot_stack.h"
#include "daemons/clvmd/vg_jobs.h"
#include "lib/daemon/csnapd_ctl.h"

#define INTERVAL_MS	3000
#define PRUNE_TIMEOUT_S	300

static struct origin {
	char dm_uuid[CVW_DM_UUID_BYTES];
	uint64_t pass;		/* the last one that saw it; 0 = free */
	uint64_t good_stamp;	/* of metadata that had all its snapshots */
	struct metadata_poll metadata;
} origins[CSNAPD_STORES_MAX];

static uint64_t pass;

static struct origin *origin_get(const char *dm_uuid)
{
	struct origin *found = NULL;

	for (struct origin *o = origins; o < origins + CSNAPD_STORES_MAX; o++)
		if (o->pass ? !strcmp(o->dm_uuid, dm_uuid) : !found)
			found = o;
	if (found) {
		memcpy(found->dm_uuid, dm_uuid, sizeof(found->dm_uuid));
		found->pass = pass;
	}
	return found;
}

/* The list is read first: a change adds to it after its commit, and removes from it before. */
static bool has_lost_snapshot(struct origin *origin, const struct record *record)
{
	struct snapshot_list list;
	struct cm_errmsg ignored;
	struct mir *mir;
	bool has_lost;

	stack_list(record->dm_uuid, &list);
	metadata_poll_read(&origin->metadata, record);
	if (!origin->metadata.text || origin->metadata.stamp == origin->good_stamp ||
	    mir_any_from_text(origin->metadata.text, record->vg, record->lv, &mir, &ignored))
		return false;
	has_lost = !mir->snapshot_count || mir->snapshot_count < list.count;
	mir_free(mir);
	if (!has_lost)
		origin->good_stamp = origin->metadata.stamp;
	return has_lost && !record_is_changing(record) && stack_exists(record->dm_uuid);
}

static void prune(const struct record *record)
{
	char request[CTL_REQ_MAX] = "change kind=" SNAPSHOT_KIND_NAME " action=prune";
	struct cm_errmsg ignored;	/* clvmd logs it */

	if (!ctl_req_add(request, sizeof(request), "vg", record->vg) &&
	    !ctl_req_add(request, sizeof(request), "lv", record->lv) &&
	    !ctl_client_call(CLVMD_SOCKET, request, PRUNE_TIMEOUT_S, NULL, NULL, &ignored))
		work_say("log plain LVM has removed a snapshot of %s/%s while it was active: its "
			 "extents were in use until now", record->vg, record->lv);
}

/* Only after a restart of lvmlockd, because the DLM may block while we hold the lock file. */
static void lock_renew(const struct record *record)
{
	struct cm_errmsg err;
	int fd = origin_lock_is_outdated(record) ? record_lock(record->dm_uuid, 0) : -1;

	if (fd < 0)
		return;
	if (origin_lock_is_outdated(record) && !record_is_changing(record) &&
	    origin_lock_take(record, &err))
		work_say("log %s", err.text);
	(void)close(fd);
}

static void origin_check(void *ctx, const struct record *record)
{
	struct origin *origin;

	(void)ctx;
	if (record->phase != RECORD_ACTIVE || !vg_job_covers(record->dm_uuid) ||
	    !stack_exists(record->dm_uuid))
		return;
	origin = origin_get(record->dm_uuid);
	if (!origin || record_is_changing(record))
		return;
	lock_renew(record);
	if (has_lost_snapshot(origin, record))
		prune(record);
}

static void pass_run(void)
{
	pass++;
	record_each(origin_check, NULL);
	for (struct origin *o = origins; o < origins + CSNAPD_STORES_MAX; o++) {
		if (!o->pass || o->pass == pass)
			continue;
		metadata_poll_reset(&o->metadata);
		o->pass = o->good_stamp = 0;
	}
}

static int origins_watch(struct work *w, struct cm_errmsg *err)
{
	(void)w;
	return vg_jobs_run(pass_run, INTERVAL_MS, err);
}

const struct work_ops work_origins_ops = { .verb = "origins", .prepare = origins_watch };
