/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_scrub.c - when this node lists its mirrors, and looks for scrubs to run. */
#include <string.h>

#include "daemons/clvmd/planner/rules.h"

#define GAP_MS		1000U
#define WAITING_MS	30000U
#define IDLE_MS		3600000U	/* a node may have missed a record */
#define PER_MIRROR_MS	20U		/* each run reads all records */

bool lv_can_be_scrubbed(const struct model_lv *lv)
{
	return lv->listed_ms && lv->listing.is_understood && lv->listing.legs > 1 &&
	       (lv->vg->lockspace || lv_is_active(lv));
}

bool lv_can_miss_discards(const struct model_lv *lv)
{
	/* A log that has just stopped has no states, and no I/O. */
	bool lacks_leg = lv->legs.states.gen && (lv->legs.set.images & ~lv->legs.states.current);

	return !lv->uses_module && (!lv->log.is_synced || lacks_leg);
}

void rule_scrub(struct plan *plan)
{
	struct model *model = plan->model;
	bool is_waiting = model->scrub.result == JOB_DEFERRED;
	uint64_t names = 1, states = model->cluster_changes, vgs = 0, extra_ms = 0;
	const struct model_vg *vg;
	const struct model_lv *lv;

	dm_list_iterate_items(lv, &model->lvs) {
		if (!lv_can_be_scrubbed(lv))
			continue;
		names += cm_hash64(cm_hash64(lv->log.is_active && lv_can_miss_discards(lv),
					     lv->dm_uuid, strlen(lv->dm_uuid)),
				   lv->listing.name, strlen(lv->listing.name));
		names += lv->log.is_active && !lv->uses_module;
		states += hash_add(lv->serial, (uint64_t)lv->log.rank << 32 |
				   lv->legs.states.current << 1 | lv->log.is_synced);
		extra_ms += PER_MIRROR_MS;
	}
	dm_list_iterate_items(vg, &model->vgs)
		vgs += hash_add(vg->lockspace, vg->metadata.ended_ms != 0);
	(void)job_follow(&plan->schedule, &model->scrub_list, names + vgs + model->scrub_records,
			 (struct cadence){ 0, GAP_MS + extra_ms / 10, NEVER });
	if (!(model->scrub_requests || model->scrub_records) || !model->is_quorate)
		return;
	/* The short delay lets the list catch up. Without requests it only spreads records. */
	(void)job_follow(&plan->schedule, &model->scrub,
			 model->scrub_requests + vgs + (is_waiting ? states : 0),
			 (struct cadence){ model->scrub_requests ? GAP_MS : IDLE_MS,
					   GAP_MS + extra_ms,
					   is_waiting ? WAITING_MS + 10 * extra_ms : IDLE_MS });
}
