/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * jobs_extend.c - extends the snapshots of one origin by the policy of lvm.conf.
 *
 * Writes may be waiting for a full store. The job lets such a store overflow only if the policy is
 * off, or if the metadata shows no free extent. After any other failure it runs again, until the
 * store's server stops waiting. Sizes are absolute, so that two nodes extend a store only once.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/worker/metadata_read.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/locking/vg_lockspace.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/lvm_config.h"
#include "lib/metadata/vg_model.h"
#include "lib/mirror/vg_survey.h"

#define COMMAND_S	600
#define STEP_DIVISOR	4	/* from one attempt to the next */

struct extension {
	const struct model_lv *origin;
	struct vg_model *vg;
	struct mir *mir;	/* the origin in @vg */
	uint32_t count;
	const struct model_lv *store[MIR_SNAPSHOTS_MAX];
	struct store_growth growth[MIR_SNAPSHOTS_MAX];
};

static uint64_t free_sect_of(const struct model_lv *store)
{
	const struct store_usage *usage = &store->store.usage;

	return usage->is_full ? 0 : usage->store_sect - MIN(usage->used_sect, usage->store_sect);
}

static int by_free_space(const void *a, const void *b)
{
	uint64_t x = free_sect_of(*(const struct model_lv *const *)a);
	uint64_t y = free_sect_of(*(const struct model_lv *const *)b);

	return (x > y) - (x < y);
}

/* The fullest comes first. */
static void stores_collect(struct extension *e, const struct model *model)
{
	const struct model_lv *lv;

	dm_list_iterate_items(lv, &model->lvs)
		if (lv->store.is_served_here && !strcmp(lv->store.origin, e->origin->dm_uuid) &&
		    e->count < MIR_SNAPSHOTS_MAX)
			e->store[e->count++] = lv;
	qsort((void *)e->store, e->count, sizeof(const struct model_lv *), by_free_space);
}

static void metadata_drop(struct extension *e)
{
	mir_free(e->mir);
	vg_model_free(e->vg);
	e->mir = NULL;
	e->vg = NULL;
}

static int metadata_load(struct extension *e, struct cm_errmsg *err)
{
	const struct record *record = &e->origin->record;

	metadata_drop(e);
	return metadata_read_model(record->vg, &e->vg, err) ?:
	       mir_any_from_tree(e->vg->tree, record->vg, record->lv, &e->mir, err);
}

static uint64_t vg_free_sect(const struct vg_model *vg)
{
	uint64_t extents = 0;

	for_each_pv(pv, vg)
		extents += vg_model_pv_free(vg, pv);
	return extents * vg->pvs->extent_sect;
}

static int plan(struct extension *e, const struct autoextend_policy *policy, struct cm_errmsg *err)
{
	uint64_t free_sect = vg_free_sect(e->vg);
	struct vg_survey survey;
	int r = vg_survey_from_tree(e->vg->tree, e->mir->vg_name, &survey, err);

	if (r)
		return r;
	for (uint32_t i = 0; i < e->count; i++) {
		const struct mir_snapshot *snapshot = mir_snapshot_find(e->mir,
									e->store[i]->dm_uuid);

		e->growth[i] = (struct store_growth){
			.usage = e->store[i]->store.usage,
			.room_sect = snapshot && snapshot->mirror ? survey.mirror_free_bytes / 512 :
								    free_sect,
		};
	}
	autoextend_plan(policy, e->vg->pvs->extent_sect, e->growth, e->count);
	vg_survey_free(&survey);
	return 0;
}

/* NULL if the snapshot has been removed, or has grown since its usage was seen. */
static const struct mir_snapshot *snapshot_to_extend(const struct extension *e, uint32_t index)
{
	const struct mir_snapshot *snapshot = mir_snapshot_find(e->mir, e->store[index]->dm_uuid);
	const struct store_usage *usage = &e->growth[index].usage;

	return snapshot && snapshot->store.len_sect < usage->store_sect + usage->chunk_sect ?
	       snapshot : NULL;
}

/* With @is_forced, the store may lose its mirror for room. */
static int lvextend(const struct extension *e, const struct mir_snapshot *snapshot,
		    uint64_t size_sect, bool is_forced, struct cm_errmsg *err)
{
	char name[2 * CVW_NAME_BYTES], size[48];
	char *const argv[] = { (char *)"lvextend", size, name,
			       is_forced ? (char *)"--force" : NULL, NULL };
	int r;

	(void)snprintf(name, sizeof(name), "%s/%s", e->mir->vg_name, snapshot->store.lv_name);
	(void)snprintf(size, sizeof(size), "--size=%" PRIu64 "s", size_sect);
	r = lvm_cmd_run_at(CMLVM_PATH, argv, COMMAND_S, NULL, err);
	if (r)
		cm_err_wrap(err, "%s", snapshot->store.lv_name);
	else
		work_say("log snapshot %s was extended by policy", name);
	return r;
}

static int overflow(const struct model_lv *store, const char *reason, struct cm_errmsg *err)
{
	const struct store_usage *usage = &store->store.usage;

	work_say("log snapshot %s/%s is not extended: %s", store->vg->name, store->store.name,
		 reason);
	if (store->store.local_ms) {
		local_store_open_reserve(store->dm_uuid);
		return 0;
	}
	return csnapd_overflow(CSNAPD_SOCKET, cluster_store_id(store->dm_uuid),
			       usage->store_sect / usage->chunk_sect, err);
}

/*
 * The plan only estimates the room. A full store therefore tries ever smaller steps, and with the
 * last one gives up its mirror rather than its data.
 */
static int store_extend(struct extension *e, uint32_t index, struct cm_errmsg *err)
{
	const struct store_growth *growth = &e->growth[index];
	const struct mir_snapshot *snapshot = snapshot_to_extend(e, index);
	uint64_t extent_sect = e->vg->pvs->extent_sect, extents;
	struct cm_errmsg ignored;

	if (!snapshot || growth->size_sect <= snapshot->store.len_sect)
		return 0;
	extents = (growth->size_sect - snapshot->store.len_sect) / extent_sect;
	for (;; extents = MAX(extents / STEP_DIVISOR, 1)) {
		bool is_last = growth->usage.is_full && extents == 1;
		int r = lvextend(e, snapshot, snapshot->store.len_sect + extents * extent_sect,
				 is_last, err);

		if (!r || metadata_load(e, &ignored))
			return r;
		snapshot = snapshot_to_extend(e, index);
		if (!snapshot)
			return 0;
		if (is_last && !vg_free_sect(e->vg))
			return overflow(e->store[index], "its VG has no room", err);
		if (is_last || !growth->usage.is_full)
			return r;
	}
}

/* Without room, the job is repeated for as long as a store is above its threshold. */
static bool is_worth_the_lock(const struct extension *e)
{
	for (uint32_t i = 0; i < e->count; i++)
		if (e->growth[i].usage.is_full || e->growth[i].room_sect)
			return true;
	return false;
}

static int stores_extend(struct extension *e, const struct autoextend_policy *policy,
			 struct cm_errmsg *err)
{
	/* A command at a question gives way to this. On its own node it also blocks the read. */
	void *extension = vg_lockspace_extension_begin(e->origin->record.vg);
	int r = metadata_load(e, err) ?: plan(e, policy, err);
	bool is_planned = !r;
	struct cm_errmsg why;

	if (is_planned && !is_worth_the_lock(e)) {
		vg_lockspace_extension_end(extension);
		extension = NULL;
	}
	for (uint32_t i = 0; is_planned && e->mir && i < e->count; i++) {
		int result = store_extend(e, i, &why);

		if (result && !r) {
			r = result;
			*err = why;
		}
	}
	vg_lockspace_extension_end(extension);
	return r;
}

static int stores_overflow(const struct extension *e, struct cm_errmsg *err)
{
	int r = 0;

	for (uint32_t i = 0; !r && i < e->count; i++)
		if (e->store[i]->store.usage.is_full)
			r = overflow(e->store[i], "lvm.conf turns that off", err);
	return r;
}

/* The model's settings can be some seconds old, which could cost a snapshot. */
int job_extend(struct job_run *run)
{
	struct extension e = { .origin = run->lv };
	struct autoextend_policy policy;
	struct dm_config_tree *config;
	struct cm_errmsg err;
	int r = lvm_config_read(NULL, &config, &err);

	if (!r) {
		policy = autoextend_policy_of(config);
		dm_config_destroy(config);
		stores_collect(&e, run->model);
		r = autoextend_is_on(&policy) ? stores_extend(&e, &policy, &err) :
						stores_overflow(&e, &err);
	}
	if (r)
		cm_err_set(&run->note, "the snapshots of %s/%s are not extended yet: %s",
			   run->lv->record.vg, run->lv->record.lv, err.text);
	metadata_drop(&e);
	return r;
}
