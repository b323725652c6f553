/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_alarms.c - when the alarms that no other job keeps are raised and cleared. */
#include <string.h>

#include "daemons/clvmd/planner/rules.h"

#define EXPIRE_MS		2000U
#define PLAIN_LVM_GAP_MS	1000U
#define REDUNDANCY_DELAY_MS	2000U	/* resuming the mirror comes first */
#define REDUNDANCY_ALARMED_MS	20000U
#define REDUNDANCY_IDLE_MS	300000U

void rule_foreign(struct plan *plan, struct model_lv *lv)
{
	if (lv_is_foreign(lv))
		plan->foreign_input += cm_hash64(hash_add(lv->data_dev, lv->serial),
						 lv->listing.name, strlen(lv->listing.name));
}

void rule_alarms(struct plan *plan)
{
	struct model *model = plan->model;

	(void)job_follow(&plan->schedule, &model->stalls, model->has_stall ? model->tick_ms : NEVER,
			 (struct cadence){ 0, 0, NEVER });
	(void)job_follow(&plan->schedule, &model->expire, 1 + model->tick_ms / EXPIRE_MS,
			 (struct cadence){ 0, 0, NEVER });
	(void)job_follow(&plan->schedule, &model->plain_lvm, 1 + plan->foreign_input,
			 (struct cadence){ 0, PLAIN_LVM_GAP_MS, NEVER });
	/* It also repeats, because it covers VGs that are not in the model. */
	(void)job_follow(&plan->schedule, &model->redundancy,
			 hash_add(plan->redundancy_input, model->cluster_changes),
			 (struct cadence){ model->redundancy.ended_ms ? REDUNDANCY_DELAY_MS : 0, 0,
					   model->has_redundancy_alarm ? REDUNDANCY_ALARMED_MS :
									 REDUNDANCY_IDLE_MS });
}
