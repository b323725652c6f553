/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/planner/model.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HASH_SLOTS 1024U
#define JOB_OF(owner, job_kind) { .kind = (job_kind), .object = (owner) }

int model_init(struct model *model)
{
	*model = (struct model){
		.by_uuid = dm_hash_create(HASH_SLOTS), .by_log = dm_hash_create(HASH_SLOTS),
		.errors = JOB_OF(model, JOB_ERRORS), .reachable = JOB_OF(model, JOB_REACHABLE),
		.settings = JOB_OF(model, JOB_SETTINGS), .stalls = JOB_OF(model, JOB_STALLS),
		.redundancy = JOB_OF(model, JOB_REDUNDANCY), .expire = JOB_OF(model, JOB_EXPIRE),
		.plain_lvm = JOB_OF(model, JOB_PLAIN_LVM),
		.local_stores = JOB_OF(model, JOB_LOCAL_STORES),
		.purge = JOB_OF(model, JOB_PURGE),
		.scrub_list = JOB_OF(model, JOB_SCRUB_LIST), .scrub = JOB_OF(model, JOB_SCRUB),
		.stale_alarms = JOB_OF(model, JOB_STALE_ALARMS),
		.domains = JOB_OF(model, JOB_DOMAINS), .shared_vgs = JOB_OF(model, JOB_SHARED_VGS),
		.eviction = JOB_OF(model, JOB_EVICTION), .holds = JOB_OF(model, JOB_HOLDS),
		.hide_pvs = JOB_OF(model, JOB_HIDE_PVS), .hide_luns = JOB_OF(model, JOB_HIDE_LUNS),
	};
	dm_list_init(&model->vgs);
	dm_list_init(&model->lvs);
	dm_list_init(&model->maps);
	dm_list_init(&model->running);
	return model->by_uuid && model->by_log ? 0 : -ENOMEM;
}

struct model_vg *model_vg_get(struct model *model, const char *name)
{
	struct model_vg *vg;

	dm_list_iterate_items(vg, &model->vgs)
		if (!strcmp(vg->name, name))
			return vg;
	vg = malloc(sizeof(*vg));
	if (!vg)
		return NULL;
	*vg = (struct model_vg){
		.search = JOB_OF(vg, JOB_SEARCH), .metadata = JOB_OF(vg, JOB_METADATA),
		.marks = JOB_OF(vg, JOB_MARKS), .witness = JOB_OF(vg, JOB_WITNESS),
		.finish = JOB_OF(vg, JOB_FINISH), .autostart = JOB_OF(vg, JOB_AUTOSTART),
		.answer = JOB_OF(vg, JOB_ANSWER),
	};
	(void)snprintf(vg->name, sizeof(vg->name), "%s", name);
	dm_list_init(&vg->pvs);
	dm_list_add(&model->vgs, &vg->list);
	return vg;
}

struct model_pv *model_pv_get(struct model_vg *vg, dev_t dev, const char *uuid)
{
	struct model_pv *pv;

	dm_list_iterate_items(pv, &vg->pvs)
		if (dev ? pv->dev == dev : !strcmp(pv->uuid, uuid))
			return pv;
	pv = malloc(sizeof(*pv));
	if (!pv)
		return NULL;
	*pv = (struct model_pv){
		.vg = vg, .dev = dev, .probe = JOB_OF(pv, JOB_PROBE),
		.fail_legs = JOB_OF(pv, JOB_FAIL_LEGS), .test_legs = JOB_OF(pv, JOB_TEST_LEGS),
		.write_probe = JOB_OF(pv, JOB_WRITE_PROBE),
	};
	dm_list_add(&vg->pvs, &pv->list);
	return pv;
}

struct model_lv *model_lv_find(const struct model *model, const char *dm_uuid)
{
	return dm_hash_lookup(model->by_uuid, dm_uuid);
}

struct model_lv *model_lv_by_log(const struct model *model, const char *log_uuid)
{
	return dm_hash_lookup(model->by_log, log_uuid);
}

struct model_lv *model_lv_get(struct model *model, struct model_vg *vg, const char *dm_uuid)
{
	struct model_lv *lv = model_lv_find(model, dm_uuid);

	if (lv || !vg)
		return lv;
	lv = malloc(sizeof(*lv));
	if (!lv)
		return NULL;
	*lv = (struct model_lv){
		.vg = vg, .reload = JOB_OF(lv, JOB_RELOAD), .cleanup = JOB_OF(lv, JOB_CLEANUP),
		.refresh = JOB_OF(lv, JOB_REFRESH), .rewrite = JOB_OF(lv, JOB_REWRITE),
		.repair = JOB_OF(lv, JOB_REPAIR), .end_move = JOB_OF(lv, JOB_END_MOVE),
		.extend = JOB_OF(lv, JOB_EXTEND), .unmount = JOB_OF(lv, JOB_UNMOUNT),
		.prune = JOB_OF(lv, JOB_PRUNE), .relock = JOB_OF(lv, JOB_RELOCK),
		.queue_limits = JOB_OF(lv, JOB_QUEUE_LIMITS), .guards = JOB_OF(lv, JOB_GUARDS),
		.held_store = JOB_OF(lv, JOB_HELD_STORE), .end_merge = JOB_OF(lv, JOB_END_MERGE),
		.restart_merge = JOB_OF(lv, JOB_RESTART_MERGE),
		.find_store = JOB_OF(lv, JOB_FIND_STORE), .compare = JOB_OF(lv, JOB_COMPARE),
		.heal = JOB_OF(lv, JOB_HEAL), .end_heal = JOB_OF(lv, JOB_END_HEAL),
	};
	(void)snprintf(lv->dm_uuid, sizeof(lv->dm_uuid), "%s", dm_uuid);
	if (!dm_hash_insert(model->by_uuid, lv->dm_uuid, lv)) {
		free(lv);
		return NULL;
	}
	dm_list_add(&model->lvs, &lv->list);
	return lv;
}

/* Noted in the VG, because a new LV leaves the model if it stops before it has been listed. */
static void stop_note(struct model *model, const struct model_lv *lv, enum record_phase next)
{
	if (!lv_may_have_devices(lv) || !*lv->record.log_uuid || next == RECORD_STARTING ||
	    next == RECORD_ACTIVE || next == RECORD_CHANGING)
		return;
	lv->vg->last_stop = ++model->stops;
	if (!lv->was_synced)
		lv->vg->last_unsynced_stop = model->stops;
}

void model_record_set(struct model *model, struct model_lv *lv, const struct record *record)
{
	struct model_vg *vg;

	stop_note(model, lv, record->phase);
	if (strcmp(lv->record.log_uuid, record->log_uuid) != 0) {
		dm_hash_remove(model->by_log, lv->record.log_uuid);
		memset(&lv->legs, 0, sizeof(lv->legs));
		memset(&lv->log, 0, sizeof(lv->log));
	}
	lv->record = *record;
	if (*record->log_uuid)
		(void)dm_hash_insert(model->by_log, record->log_uuid, lv);
	vg = lv_may_have_devices(lv) ? model_vg_get(model, record->vg) : NULL;
	if (vg)
		lv->vg = vg;
}

void model_areas_clear(struct model_lv *lv)
{
	while (lv->area_count)
		lv->area[--lv->area_count].pv->area_count--;
	free(lv->area);
	lv->area = NULL;
}

void model_area_add(struct model_lv *lv, dev_t dev, uint32_t images, uint32_t logs)
{
	struct model_pv *pv = model_pv_get(lv->vg, dev, "");
	uint32_t i = 0;

	while (i < lv->area_count && lv->area[i].pv != pv)
		i++;
	if (i == lv->area_count) {
		struct model_area *area = pv ? reallocarray(lv->area, i + 1, sizeof(*area)) : NULL;

		if (!area)
			return;
		lv->area = area;
		area[lv->area_count++] = (struct model_area){ .pv = pv };
		pv->area_count++;
	}
	lv->area[i].images |= images;
	lv->area[i].logs |= logs;
}

struct model_map *model_map_get(struct model *model, const char *name)
{
	struct model_map *map;

	dm_list_iterate_items(map, &model->maps)
		if (!strcmp(map->name, name))
			return map;
	map = malloc(sizeof(*map));
	if (!map)
		return NULL;
	*map = (struct model_map){ .filter = JOB_OF(map, JOB_MAP_FILTER),
				   .queueing = JOB_OF(map, JOB_MAP_QUEUEING) };
	(void)snprintf(map->name, sizeof(map->name), "%s", name);
	dm_list_add(&model->maps, &map->list);
	return map;
}

void model_map_link(struct model_map *map, struct model_pv *pv)
{
	struct model_pv **all = reallocarray(map->pv, map->pv_count + 1, sizeof(void *));

	if (!all)
		return;
	map->pv = all;
	all[map->pv_count++] = pv;
}

/* ---- removal ---- */

static bool has_job(const struct model *model, const void *object)
{
	const struct job *job;

	dm_list_iterate_items(job, &model->running)
		if (job->object == object)
			return true;
	return false;
}

static bool vg_is_watched(const struct model_vg *vg)
{
	return vg->lockspace || vg->has_marks || vg->is_starting || vg->sum.is_used;
}

static void lvs_collect(struct model *model, bool takes_all)
{
	struct model_lv *lv, *next;

	dm_list_iterate_items_safe(lv, next, &model->lvs) {
		if (!takes_all &&
		    (lv_may_have_devices(lv) || lv->store.seen_ms ||
		     (lv->listed_ms && vg_is_watched(lv->vg)) || has_job(model, lv))) {
			lv->vg->sum.lv_count++;
			continue;
		}
		model_areas_clear(lv);
		dm_hash_remove(model->by_log, lv->record.log_uuid);
		dm_hash_remove(model->by_uuid, lv->dm_uuid);
		dm_list_del(&lv->list);
		free(lv);
	}
}

static void pv_remove(struct model *model, struct model_pv *pv)
{
	struct model_map *map;

	dm_list_iterate_items(map, &model->maps)
		for (uint32_t i = map->pv_count; i--;)
			if (map->pv[i] == pv)
				map->pv[i] = map->pv[--map->pv_count];
	dm_list_del(&pv->list);
	free(pv);
}

static void vg_collect(struct model *model, struct model_vg *vg, bool takes_all)
{
	bool is_kept = !takes_all && (vg_is_watched(vg) || vg->sum.lv_count || has_job(model, vg));
	struct model_pv *pv, *next;

	dm_list_iterate_items_safe(pv, next, &vg->pvs)
		if (!pv->area_count && !(is_kept && *pv->uuid) && !has_job(model, pv))
			pv_remove(model, pv);
	if (is_kept || !dm_list_empty(&vg->pvs))
		return;
	dm_list_del(&vg->list);
	free(vg);
}

static void collect(struct model *model, bool takes_all)
{
	struct model_map *map, *next_map;
	struct model_vg *vg, *next;
	struct model_lv *lv;

	dm_list_iterate_items(vg, &model->vgs)
		vg->sum = (struct vg_summary){ .lv_count = 0 };
	dm_list_iterate_items(lv, &model->lvs)
		lv->vg->sum.is_used |= lv_may_have_devices(lv);
	lvs_collect(model, takes_all);
	dm_list_iterate_items_safe(vg, next, &model->vgs)
		vg_collect(model, vg, takes_all);
	dm_list_iterate_items_safe(map, next_map, &model->maps) {
		if (!takes_all && (map->seen_ms == model->tick_ms || has_job(model, map)))
			continue;
		dm_list_del(&map->list);
		free(map->pv);
		free(map);
	}
}

void model_collect(struct model *model)
{
	collect(model, false);
}

void model_free(struct model *model)
{
	dm_list_init(&model->running);
	collect(model, true);
	dm_hash_destroy(model->by_uuid);
	dm_hash_destroy(model->by_log);
}
