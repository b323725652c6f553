/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_purge.c - when this node looks for the files of LVs, PVs and VGs that no longer exist. */
#include "daemons/clvmd/planner/rules.h"

#define DELAY_MS	10000U	/* commands come in series */
#define GAP_MS		30000U
#define PER_LV_MS	100U	/* each run reads the metadata and all witnesses */
#define IDLE_MS		3600000U

void rule_purge(struct plan *plan)
{
	struct model *model = plan->model;
	uint64_t input = hash_add(model->has_cmirrord, model->cluster_changes), gap_ms = GAP_MS;
	const struct model_vg *vg;

	input += model->shared_vgs.ended_ms != 0;
	dm_list_iterate_items(vg, &model->vgs) {
		input += hash_add(vg->lockspace + vg->is_in_doubt, vg->stamps);
		gap_ms += (uint64_t)vg->sum.lv_count * PER_LV_MS;
	}
	(void)job_follow(&plan->schedule, &model->purge, input,
			 (struct cadence){ DELAY_MS, gap_ms,
					   model->purge.result == JOB_DEFERRED ? 0 : IDLE_MS });
}
