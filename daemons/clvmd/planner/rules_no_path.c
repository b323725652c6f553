/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * rules_no_path.c - no_path_timeout: makes a pathless multipath map fail its I/O, unless it holds
 * the last current leg of a mirror. A mirror cannot simply abandon a queued write, which might land
 * after the leg has been rebuilt. Maps without a leg count too, because an LVM command on any VG
 * waits for the label of every device that it scans.
 */
#include "daemons/clvmd/planner/rules.h"

#define REINSTATE_MS 20000U	/* multipathd's longest default polling interval */

/*
 * cmirrord cannot tell while it starts, or while the mirror is suspended for a change, and both may
 * be waiting for the dead map. The table of dm-mirror lacks the failed legs, and our own target
 * holds its I/O if the last current leg fails.
 */
static uint32_t current_legs(const struct model_lv *lv)
{
	return lv->legs.states.gen ? lv->legs.states.current : lv->table_legs;
}

static void needed_pvs_mark(const struct model_lv *lv)
{
	uint32_t dead = 0, current = current_legs(lv);

	for (uint32_t i = 0; i < lv->area_count; i++) {
		const struct model_area *area = &lv->area[i];

		dead |= area->pv->sum.is_pathless ? area->images | area->logs : 0;
	}
	if (!dead || (current & ~dead & lv->images))
		return;
	for (uint32_t i = 0; i < lv->area_count; i++) {
		const struct model_area *area = &lv->area[i];
		uint32_t legs = area->images | area->logs;

		area->pv->sum.is_needed |= (legs & current) != 0;
	}
}

static void needed_maps_mark(struct model *model)
{
	struct model_map *map;
	struct model_lv *lv;

	dm_list_iterate_items(map, &model->maps) {
		for (uint32_t i = 0; !map->has_path && i < map->pv_count; i++)
			map->pv[i]->sum.is_pathless = true;
	}
	dm_list_iterate_items(lv, &model->lvs)
		needed_pvs_mark(lv);
	dm_list_iterate_items(map, &model->maps) {
		map->has_mirror = map->is_needed = false;
		for (uint32_t i = 0; !map->has_path && i < map->pv_count; i++) {
			map->has_mirror |= map->pv[i]->area_count != 0;
			map->is_needed |= map->pv[i]->sum.is_needed;
		}
	}
}

/*
 * In a failover, multipathd fails the paths of the surviving controller while they are in
 * transition. It reinstates them only after the dead controller's paths have timed out. That does
 * not excuse a path that has failed again since the array offered it.
 */
static bool awaits_multipathd(const struct model_map *map)
{
	return map->offer.paths && map->offer.failures == map->first_offer.failures &&
	       map->seen_ms < map->due_ms + REINSTATE_MS;
}

static bool has_expired(struct plan *plan, struct model_map *map, bool mirror_queues)
{
	if (!map->queues || map->seen_ms < map->due_ms || awaits_multipathd(map))
		return false;
	if (map->has_mirror)
		return true;
	/*
	 * While a mirror's map queues, LVM hangs anyway, so errors elsewhere would gain nothing.
	 * Running lvmconfig could also block on that mirror's dirty pages.
	 */
	if (mirror_queues)
		return false;
	if (map->filter.ended_ms >= map->due_ms && !map->filter.result)
		return true;
	(void)job_start_at(&plan->schedule, &map->filter, 0);
	return false;
}

static void map_plan(struct plan *plan, struct model_map *map, bool mirror_queues)
{
	bool must_fail = plan->model->no_path_timeout_s && !map->has_path && !map->is_needed &&
			 (map->is_failing || has_expired(plan, map, mirror_queues));

	/* multipathd may turn the queueing on again. */
	if ((must_fail ? map->queues : map->is_failing) &&
	    map->seen_ms > map->queueing.started_ms &&
	    job_start_at(&plan->schedule, &map->queueing, 0))
		map->queueing.option = !must_fail;
}

void rule_no_path(struct plan *plan)
{
	bool is_any_needed = false, mirror_queues = false;
	struct model *model = plan->model;
	struct model_map *map;

	if (dm_list_empty(&model->maps))
		return;
	needed_maps_mark(model);
	dm_list_iterate_items(map, &model->maps) {
		is_any_needed |= map->is_needed && map->queues;
		mirror_queues |= map->has_mirror && map->queues;
	}
	dm_list_iterate_items(map, &model->maps) {
		if (!map->due_ms || map->offer.paths != map->first_offer.paths)
			map->first_offer = map->offer;
		/*
		 * After a node has lost all paths, they return one by one. The first map to return
		 * makes the others dispensable, and they get the whole timeout from then on.
		 */
		if (map->has_path || map->seen_ms != model->tick_ms)
			map->due_ms = 0;
		else if (!map->due_ms || (map->has_mirror ? map->is_needed : is_any_needed))
			map->due_ms = model->tick_ms + model->no_path_timeout_s * 1000ULL;
		if (map->seen_ms == model->tick_ms)	/* or only a job keeps it */
			map_plan(plan, map, mirror_queues);
	}
}
