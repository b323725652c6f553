/* SPDX-License-Identifier: GPL-2.0-only */
/* planner.h - the model and the time in, jobs out. It has no clock and does no I/O. */
#ifndef CM_CLVMD_PLANNER_H
#define CM_CLVMD_PLANNER_H

#include "daemons/clvmd/planner/model.h"

/*
 * Adds the jobs that are due to model->running, and marks those that are overdue. Call it after
 * every change of the model, and at the time that it returns.
 */
uint64_t planner_run(struct model *model, uint64_t now_ms);

/* What a running job has found. */
struct fact {
	enum {
		FACT_PROBE, FACT_VG, FACT_PV, FACT_COPIES, FACT_LV, FACT_LVS_END, FACT_LEG,
		FACT_STORE, FACT_ERRORS, FACT_SETTINGS, FACT_SHARED, FACT_POLICY, FACT_OFFLINE_PV
	} type;
	char uuid[CVW_DM_UUID_BYTES];	/* of the VG or PV, or the dm UUID of the LV */
	union {
		struct pv_probe probe;
		uint64_t pvs_hash;	/* FACT_VG, which follows all its PVs */
		dev_t dev;		/* FACT_PV; 0 = missing */
		struct {
			uint64_t newest_stamp;
			bool are_in_doubt, have_leftovers;
		} copies;
		struct {
			uint32_t deadline_s;
			bool may_have_holds;
		} policy;
		bool is_offline;
		struct lv_listing listing;
		struct {
			uint64_t gen;
			uint32_t nr;
			bool works;
			bool compares;	/* lib/mirror/leg_compare.h */
		} leg;
		struct lv_store store;
		enum table_errors errors;
		struct lvm_settings settings;
	};
};

void planner_fact(struct model *model, const struct job *job, const struct fact *fact);
void planner_job_ended(struct model *model, struct job *job, int result, uint64_t now_ms);
/* A change has left @lv suspended for want of a disk. The scan repeats this every few seconds. */
void planner_parked(struct model *model, struct model_lv *lv, bool is_new, uint64_t now_ms);

/* JOB_DOMAINS: it runs with the legs whose failure domains the metadata gives. */
bool lv_has_placement(const struct model_lv *lv);
/* JOB_SCRUB, JOB_SCRUB_LIST: it is a mirror, active or not. */
bool lv_can_be_scrubbed(const struct model_lv *lv);
/* While its log is active: could a discard on this node leave the legs different? */
bool lv_can_miss_discards(const struct model_lv *lv);
/* JOB_STALE_ALARMS: it has a stale leg, and no user has activated it on this node. */
bool lv_is_left_stale(const struct model_lv *lv);
/* May some node activate it, for a stale leg or an unfinished copy? */
bool lv_needs_healing(const struct model_lv *lv);
/* JOB_METADATA hangs or has failed, so its last result may be outdated. */
bool vg_read_is_stuck(const struct model_vg *vg, uint64_t now_ms);
/* Likewise JOB_SHARED_VGS. */
bool vg_list_is_stuck(const struct model *model, uint64_t now_ms);

/* ---- the legs that jobs work on, as masks ---- */

/* Failed, and allowed to return. */
uint32_t legs_awaited(const struct model_lv *lv);
/* JOB_SEARCH: their PVs may have other devices now. */
uint32_t legs_lost(const struct model_lv *lv);
/* JOB_FAIL_LEGS: in use, and on @pv. */
uint32_t legs_live_on(const struct model_lv *lv, const struct model_pv *pv);

/* The data legs on a PV whose metadata went back in time, whatever their log copies say. */
uint32_t legs_rolled_back(const struct model_lv *lv);

/*
 * JOB_TEST_LEGS: calls @test for the failed legs that begin on @pv. Among those that are known to
 * work, and among the others, it stops at the first result that is no news. So a PV that stays half
 * usable costs at most two tests per run, however many legs it has.
 */
typedef bool leg_test_fn(void *ctx, const struct model_lv *lv, uint32_t nr);
void legs_test_each(const struct model *model, const struct model_pv *pv, leg_test_fn *test,
		    void *ctx);

#endif
