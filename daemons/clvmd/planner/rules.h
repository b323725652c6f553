/* SPDX-License-Identifier: GPL-2.0-only */
/* rules.h - the planner's rules. Each looks at one object, and starts the jobs that are due. */
#ifndef CM_CLVMD_RULES_H
#define CM_CLVMD_RULES_H

#include <sys/param.h>

#include "base/hash.h"
#include "daemons/clvmd/planner/planner.h"

struct plan {
	struct model *model;
	struct schedule schedule;
	/* Summed up over the LVs */
	uint64_t errors_input, redundancy_input, foreign_input;
	bool has_errors, has_report;
};

static inline uint64_t hash_add(uint64_t hash, uint64_t value)
{
	return cm_hash64(hash, &value, sizeof(value));
}

/* NULL while they are being read again. */
const struct lvm_settings *plan_settings(struct plan *plan);

/* rules_tables.c */
void rule_reload(struct plan *plan, struct model_lv *lv);
void rule_cleanup(struct plan *plan, struct model_lv *lv);
void rule_queue_limits(struct plan *plan, struct model_lv *lv);
void rule_refresh(struct plan *plan, struct model_lv *lv);
void rule_errors(struct plan *plan);
void refresh_ended(struct model_lv *lv);
void rewrite_ended(struct model_lv *lv);

/* rules_legs.c */
void rule_failed_legs(struct plan *plan, struct model_lv *lv);
void rule_probe(struct plan *plan, struct model_pv *pv);
/* The failed legs that all nodes reach again, and that some node compares before they return. */
uint32_t legs_in_comparison(const struct model_lv *lv);
void rule_reachable(struct plan *plan);
void rule_eviction(struct plan *plan);
void rule_domains(struct plan *plan);
void leg_tested(struct model_lv *lv, const struct fact *fact, uint64_t at_ms);

/* rules_deadline.c */
bool pv_is_hung(struct plan *plan, const struct model_pv *pv);
void rule_guards(struct plan *plan, struct model_lv *lv);
void rule_deadline(struct plan *plan);

/* rules_repair.c */
void rule_repair(struct plan *plan, struct model_lv *lv);
void repair_job_ended(const struct model *model, const struct job *job);

/* rules_healing.c */
void rule_healing(struct plan *plan);
void heal_ended(struct model_lv *lv);

/* rules_purge.c */
void rule_purge(struct plan *plan);

/* rules_scrub.c */
void rule_scrub(struct plan *plan);

/* rules_vg.c */
void vg_summarize(struct plan *plan, struct model_lv *lv);
void rule_vg(struct plan *plan, struct model_vg *vg);
void rule_shared_vgs(struct plan *plan);

/* rules_moves.c, rules_snapshots.c, rules_no_path.c, rules_alarms.c */
void rule_move(struct plan *plan, struct model_lv *lv);
void rule_extend(struct plan *plan, struct model_lv *lv);
void rule_store(struct plan *plan, struct model_lv *lv);
void rule_local_store(struct plan *plan, struct model_lv *lv);
void rule_foreign(struct plan *plan, struct model_lv *lv);
void rule_origin(struct plan *plan, struct model_lv *lv);
void rule_no_path(struct plan *plan);
void rule_alarms(struct plan *plan);

#endif
