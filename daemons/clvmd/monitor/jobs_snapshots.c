/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_snapshots.c - the jobs on snapshots and their origins. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/kinds/snapshot_kind.h"
#include "daemons/clvmd/kinds/snapshot_stack.h"
#include "daemons/clvmd/kinds/snapshot_store.h"
#include "daemons/clvmd/kinds/snapshot_trim.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/worker/metadata_read.h"
#include "daemons/clvmd/worker/mounts.h"
#include "daemons/clvmd/worker/origin_lock.h"
#include "lib/activate/local_store.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/ctl.h"
#include "lib/device/queue_limits.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/metadata/metadata_search.h"
#include "lib/metadata/vg_model.h"
#include "lib/mirror/stale_mark.h"
#include "lib/mirror/store_read.h"
#include "lib/mirror/vg_policy.h"

#define EXTEND_TIMEOUT_S	600
#define CHANGE_TIMEOUT_S	300

static int store_mirror(const struct mir *store, struct cm_errmsg *err)
{
	uint32_t mirrors = vg_policy_snapshot_mirrors(vg_policy_of(mir_vg_tags(store)));
	char name[2 * CVW_NAME_BYTES], count[32];
	char *const convert[] = { (char *)"lvconvert", (char *)"-yb", count, name, NULL };
	char *const untag[] = { (char *)"lvchange", (char *)"--deltag=" POLICY_TAG_DUE, name,
				NULL };
	int r = 0;

	(void)snprintf(name, sizeof(name), "%s/%s", store->vg_name, store->lv_name);
	(void)snprintf(count, sizeof(count), "--mirrors=%u", mirrors);
	if (mirrors && store->is_store && store->is_plain)
		r = lvm_cmd_run_at(CMLVM_PATH, convert, EXTEND_TIMEOUT_S, NULL, err);
	if (!r)
		r = lvm_cmd_run_at(CMLVM_PATH, untag, EXTEND_TIMEOUT_S, NULL, err);
	if (r)
		cm_err_wrap(err, "cannot mirror snapshot %s yet", name);
	return r;
}

/* Sets *@model to NULL unless the VG has a tag that begins with @tag, and none with @except. */
static int model_read(const char *vg, const char *tag, const char *except, struct vg_model **model)
{
	struct cm_errmsg err;
	char *text = NULL;
	int r = metadata_read(vg, METADATA_NO_LOCK, &text, &err);

	*model = NULL;
	if (!r && metadata_has_tag_prefix(text, tag) &&
	    !(except && metadata_has_tag_prefix(text, except)))
		*model = vg_model_parse(text, vg, &err);
	free(text);
	return r;
}

static int removal_end(const struct mir *store, struct cm_errmsg *err)
{
	int64_t idle_s = stack_idle_s(store->top_dm_uuid, store->dm_uuid);
	char name[2 * CVW_NAME_BYTES];
	char *const argv[] = { (char *)"lvremove", (char *)"-y", name, NULL };

	if (idle_s < TRIM_IDLE_S)	/* an inactive one is reported as invalid */
		return idle_s < 0 ? 0 : -EAGAIN;
	(void)snprintf(name, sizeof(name), "%s/%s", store->vg_name, store->lv_name);
	work_say("log the removal of snapshot %s was interrupted: repeating it", name);
	return lvm_cmd_run_at(CMLVM_PATH, argv, EXTEND_TIMEOUT_S, NULL, err);
}

/* Such a snapshot is unreadable, but csnapd still reports it as valid. */
int job_end_removals(struct job_run *run)
{
	struct vg_model *model;
	int r = model_read(run->vg->name, TRIM_TAG_REMOVING, NULL, &model);

	if (!model)
		return r;
	for_each_lv(lv, model->graph) {
		struct mir *store;

		if (!lv_origin(lv) || !lv_has_tag(lv, TRIM_TAG_REMOVING) ||
		    !lv_has_tag(lv, MIR_TAG_INVALID))
			continue;
		store = vg_model_mir(model, lv->name);
		if (store)
			r = removal_end(store, &run->note) ?: r;
		mir_free(store);
	}
	vg_model_free(model);
	return r;
}

/* Those that were taken while an array was offline. Its stale marks show when it has caught up. */
int job_mirror_stores(struct job_run *run)
{
	const char *vg = run->vg->name;
	struct vg_model *model;
	struct cm_errmsg err;
	int r = model_read(vg, POLICY_TAG_DUE, STALE_TAG_LEG, &model);

	if (!model)
		return r;
	for_each_lv(lv, model->graph) {
		struct mir *store = NULL;

		if (!model->is_partial && lv_has_tag(lv, POLICY_TAG_DUE) &&
		    !mir_any_from_tree(model->tree, vg, lv->name, &store, &err) &&
		    store_mirror(store, &err)) {
			run->note = err;
			r = -EAGAIN;
		}
		mir_free(store);
	}
	vg_model_free(model);
	return r;
}

static void unmount_report(const void *ctx, const char *point, int result)
{
	const struct model_lv *lv = ctx;

	if (result)
		work_say("log cannot unmount invalid snapshot %s/%s from %s: %s", lv->vg->name,
			 lv->store.name, point, cm_strerror(result));
	else
		work_say("log unmounted invalid snapshot %s/%s from %s", lv->vg->name,
			 lv->store.name, point);
}

int job_unmount(struct job_run *run)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;

	/* The number in the model may be another device's by now. */
	if (dmdev_info(run->lv->dm_uuid, &info, &ignored) || !info.exists)
		return -ENODEV;
	mounts_detach(makedev(info.dev.major, info.dev.minor), unmount_report, run->lv);
	return 0;
}

static bool action_run(const char *vg, const char *origin, const char *action)
{
	char request[CTL_REQ_MAX] = "change kind=" SNAPSHOT_KIND_NAME;
	struct cm_errmsg ignored;	/* clvmd logs it */

	return !ctl_req_add(request, sizeof(request), "action", action) &&
	       !ctl_req_add(request, sizeof(request), "vg", vg) &&
	       !ctl_req_add(request, sizeof(request), "lv", origin) &&
	       !ctl_client_call(CLVMD_SOCKET, request, CHANGE_TIMEOUT_S, NULL, NULL, &ignored);
}

static void status_tell(void *ctx, struct local_store *store)
{
	(void)ctx;
	local_store_read_status(store);
	job_tell(store->dm_uuid, (struct fact){ .type = FACT_STORE, .store = {
		.is_served_here = !store->is_invalid && !store->is_merging,
		.is_invalid = store->is_invalid, .is_merged = local_store_is_merged(store),
		.has_merge_failed = store->has_merge_failed,
		.usage = { .chunk_sect = store->chunk_sect, .origin_sect = store->size_sect,
			   .store_sect = store->store_sect, .used_sect = store->used_sect,
			   .is_full = store->is_full && store->store_sect },
	} });
}

int job_local_stores(struct job_run *run)
{
	local_store_each(CLVMD_LOCAL_STORES, status_tell, run);
	return 0;
}

int job_end_merge(struct job_run *run)
{
	struct local_store store;

	if (!local_store_read(CLVMD_LOCAL_STORES, run->lv->dm_uuid, &store))
		return 0;
	return action_run(store.vg, store.origin, "merged") ? 0 : -EAGAIN;
}

static int origin_read(const struct record *record, struct mir **origin, struct cm_errmsg *err)
{
	struct work w = { .verb = "monitor" };
	char *text = NULL;
	int r;

	memcpy(w.vg, record->vg, sizeof(w.vg));
	memcpy(w.dm_uuid, record->dm_uuid, sizeof(w.dm_uuid));
	work_disks_only(&w, true);	/* reads of a device on the origin may wait for us */
	r = metadata_read(record->vg, METADATA_NO_LOCK, &text, err);
	if (!r)
		r = mir_any_from_text(text, record->vg, record->lv, origin, err);
	free(text);
	return r;
}

static bool can_merge_again(const struct mir *origin)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;

	return stack_merging(origin) && (!origin->is_plain || mir_sub_is_complete(&origin->self)) &&
	       !dmdev_info(origin->dm_uuid, &info, &ignored) && !info.open_count;
}

int job_restart_merge(struct job_run *run)
{
	struct local_store store;
	struct mir *origin = NULL;
	struct cm_errmsg err;
	struct record record;
	int r;

	if (!local_store_read(CLVMD_LOCAL_STORES, run->lv->dm_uuid, &store))
		return 0;
	if (record_lock(store.origin_uuid, 0) < 0 || record_read(store.origin_uuid, &record) ||
	    record_is_changing(&record))
		return JOB_DEFERRED;
	local_store_read_status(&store);
	r = origin_read(&record, &origin, &err);
	if (!r && store.has_merge_failed && can_merge_again(origin)) {
		r = local_merge_restart(origin, &run->cookie, &err);
		cm_err_set(&run->note, "the merge of %s/%s has started again", store.vg, store.lv);
	}
	if (r)
		run->note = err;
	mir_free(origin);
	return r;
}

/* Under the lock file, so that no change makes the metadata outdated. */
static int store_reload(struct job_run *run, const struct record *record)
{
	const struct mir_snapshot *snapshot;
	struct mir *origin;
	struct cm_errmsg err;
	int r;

	if (record_lock(record->dm_uuid, 0) < 0 || !stack_has(record->dm_uuid, run->lv->dm_uuid))
		return JOB_DEFERRED;
	r = origin_read(record, &origin, &err);
	if (!r) {
		snapshot = mir_snapshot_find(origin, run->lv->dm_uuid);
		r = snapshot ? store_up(snapshot, NULL, &run->cookie, &err) : 0;
		mir_free(origin);
	}
	if (r)
		run->note = err;
	return r;
}

/* Its PV was missing at the activation, or has returned as another device. */
int job_find_store(struct job_run *run)
{
	const struct model_lv *lv;

	dm_list_iterate_items(lv, &run->model->lvs)
		if (lv->is_origin && lv_is_active(lv) && stack_has(lv->dm_uuid, run->lv->dm_uuid))
			return store_reload(run, &lv->record);
	return 0;
}

static int origin_relocate(struct job_run *run, const struct record *record)
{
	struct mir *origin = NULL;
	struct cm_errmsg err;
	int r, fd = record_lock(record->dm_uuid, 0);

	if (fd < 0)
		return -EAGAIN;
	r = record_is_changing(record) ? -EAGAIN : 0;
	if (!r &&
	    (origin_read(record, &origin, &err) || stack_relocate(origin, &run->cookie, &err))) {
		run->note = err;
		r = -EAGAIN;
	}
	mir_free(origin);
	(void)close(fd);
	return r;
}

/* A read that fails in the kernel tells csnapd nothing, so an idle snapshot would never heal. */
int origins_relocate(struct job_run *run)
{
	const struct model_lv *lv;
	int result = 0;

	dm_list_iterate_items(lv, &run->model->lvs)
		if (lv->vg == run->vg && lv->is_origin && lv_is_active(lv) &&
		    stack_has_vanished_device(lv->dm_uuid))
			result = origin_relocate(run, &lv->record) ?: result;
	return result;
}

static bool has_waited(const struct lv_store *store)
{
	return store->held_for_ms >= conf_current().snapshot_store_wait_s * 1000ULL;
}

/* Behind a multipath map, an array may have lost copies that were in its cache. */
static bool may_retry(const struct mir_snapshot *snapshot, const struct lv_store *store)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;

	if (snapshot->mirror)
		return store_source(snapshot) || !has_waited(store);
	if (!dmdev_has_target(LOCAL_STORE_QUEUE_TARGET) &&
	    (dmdev_info(snapshot->store.dm_uuid, &info, &ignored) ||
	     queue_limits_read(info.dev).has_cache))
		return false;
	return !has_waited(store);
}

/* A merging store holds data of the origin. The tables may not show yet that it is one. */
static int held_store_settle(struct job_run *run, const struct local_store *store,
			     const struct mir *origin)
{
	const struct mir_snapshot *snapshot = mir_snapshot_find(origin, store->dm_uuid);
	const struct mir_snapshot *merging = stack_merging(origin);
	struct cm_errmsg err;
	int r;

	if (merging && merging == snapshot) {
		r = local_store_retry(merging, &run->cookie, &err);
		if (r)
			cm_err_set(&run->note, "the merge of %s/%s waits: %s", store->vg, store->lv,
				   err.text);
		return r;
	}
	if (snapshot && !snapshot->is_marked_invalid && may_retry(snapshot, &run->lv->store)) {
		(void)!local_store_retry(snapshot, &run->cookie, &err);
		return 0;
	}
	if (snapshot && !snapshot->is_marked_invalid && local_store_fail_reads(store->dm_uuid))
		return 0;
	r = local_store_invalidate(store->vg, store->dm_uuid, &err);
	if (r)
		cm_err_set(&run->note, "cannot invalidate snapshot %s/%s, retrying: %s", store->vg,
			   store->lv, err.text);
	return r;
}

int job_held_store(struct job_run *run)
{
	struct local_store store;
	struct cm_errmsg err;
	struct record record;
	struct mir *origin = NULL;
	int r;

	if (!local_store_read(CLVMD_LOCAL_STORES, run->lv->dm_uuid, &store) ||
	    record_read(store.origin_uuid, &record))
		return 0;
	if (!store.is_held) {
		r = local_store_record_invalid(store.dm_uuid, &run->note);
		if (run->lv->store.is_invalid)	/* the origin still waits for its last copies */
			local_store_open_reserve(store.dm_uuid);
		return r;
	}
	r = origin_read(&record, &origin, &err);
	if (r)
		run->note = err;
	else
		r = held_store_settle(run, &store, origin);
	mir_free(origin);
	return r;
}

int job_prune(struct job_run *run)
{
	const struct record *record = &run->lv->record;

	if (!action_run(record->vg, record->lv, "prune"))
		return -EAGAIN;
	cm_err_set(&run->note, "plain LVM has removed a snapshot of %s/%s while it was active: its "
		   "extents were in use until now", record->vg, record->lv);
	return 0;
}

/* Only after a restart of lvmlockd, because the DLM may block while this holds the lock file. */
int job_relock(struct job_run *run)
{
	const struct record *record = &run->lv->record;
	struct cm_errmsg err;
	int r;

	if (record_lock(record->dm_uuid, 0) < 0 || !origin_lock_is_outdated(record) ||
	    record_is_changing(record))
		return JOB_DEFERRED;
	r = origin_lock_take(record, &err);
	if (r)
		run->note = err;
	return r;
}
