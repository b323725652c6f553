/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs.h - what each kind of job does. The planner decides when, and runner.c where. */
#ifndef CM_CLVMD_JOBS_H
#define CM_CLVMD_JOBS_H

#include "daemons/clvmd/planner/planner.h"
#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/worker/work.h"

struct job_run {
	const struct model *model;	/* as it was when the job started */
	const struct job *job;
	union {
		const void *object;
		const struct model_lv *lv;
		const struct model_pv *pv;
		const struct model_vg *vg;
		const struct model_map *map;
	};
	struct cm_errmsg note;		/* for the journal, unless it repeats a failure */
	uint32_t cookie;		/* for udev; awaited after the job has ended */
};

/* Returns 0, JOB_DEFERRED or a negative code. */
typedef int job_fn(struct job_run *run);

/* In a child: passes @fact about @uuid to the planner. */
void job_tell(const char *uuid, struct fact fact);

job_fn job_reload, job_errors, job_cleanup;			/* jobs_tables.c */
job_fn job_probe, job_fail_legs, job_test_legs, job_reachable;	/* jobs_legs.c */
job_fn job_domains;						/* jobs_legs.c */
job_fn job_compare;						/* jobs_compare.c */
job_fn job_search, job_metadata, job_witness, job_expire;	/* jobs_vg.c */
job_fn job_settings, job_marks, job_finish, job_redundancy, job_end_move;	/* jobs_lvm.c */
job_fn job_mirror_stores, job_end_removals;	/* the end of job_finish(), in jobs_snapshots.c */
job_fn job_autostart;						/* jobs_autostart.c */
job_fn job_eviction;						/* jobs_eviction.c */
job_fn job_shared_vgs;						/* jobs_lvm.c */
job_fn job_extend;						/* jobs_extend.c */
job_fn job_unmount, job_prune, job_relock;			/* jobs_snapshots.c */
job_fn job_local_stores, job_held_store, job_find_store, job_restart_merge, job_end_merge;
job_fn job_queue_limits;					/* jobs_limits.c */
job_fn job_guards;							/* jobs_guards.c */
job_fn job_answer;							/* jobs_answer.c */
job_fn job_holds;						/* holds.c */
job_fn job_hide_pvs, job_hide_luns, job_write_probe;		/* jobs_hiding.c */
job_fn job_plain_lvm;						/* jobs_plain_lvm.c */
job_fn job_map_filter, job_map_queueing;			/* jobs_no_path.c */
job_fn job_heal, job_end_heal, job_stale_alarms;		/* jobs_healing.c */
job_fn job_scrub, job_scrub_list;				/* jobs_scrub*.c */
job_fn job_purge;						/* jobs_purge.c */
job_fn job_stalls;						/* stalls.c */

/* jobs_legs.c: the node of @pv in /dev, or "[unknown]". */
#define PV_PATH_BYTES 64U
void pv_path(const struct model_pv *pv, char path[PV_PATH_BYTES]);

/* holds.c: may a leg return to it? No node has a hold, and it has been prompt for a while. */
bool pv_is_drained(const struct model_pv *pv);

/* jobs_legs.c: reads the metadata of a running mirror. NULL if it fails, or has other extents. */
struct mir *mirror_load(const struct model_lv *lv);

/* jobs_compare.c: as leg_compare_next(), but every region of a leg in legs_rolled_back(). */
uint64_t leg_next_to_compare(const struct model_lv *lv, const struct mir *mir, uint32_t nr,
			     uint64_t from);

/* jobs_vg.c: adds the PVs of @vg that do not hang. 0 or -ENOMEM. */
int copies_add_all(struct metadata_copies *copies, const struct model_vg *vg) CM_MUST_CHECK;

/* jobs_vg.c: finds @lv by its own UUID, whatever its name is. Returns as mir_any_from_text(). */
int mirror_find(const struct model_lv *lv, const struct dm_config_tree *tree, struct mir **mir,
		struct cm_errmsg *err) CM_MUST_CHECK;

/* jobs_healing.c: may give @mir this node's paths from @copies, and read its log. @lv: or NULL. */
enum staleness staleness_read(const struct model_lv *lv, const struct mir *mir,
			      const struct metadata_copies *copies, struct marked_legs *legs);

/* jobs_healing.c: a temporary activation, under the rules of healing. -EAGAIN: not now. */
int healing_activate(const struct mir *mir, struct cm_errmsg *err) CM_MUST_CHECK;

/* jobs_legs.c: reloads the sub-LVs of lost legs with the paths in LVM's @text. 0 or -EAGAIN. */
int legs_relocate(struct job_run *run, const char *text);
/* jobs_snapshots.c: likewise the unmirrored origins and stores whose devices have vanished. */
int origins_relocate(struct job_run *run);

/*
 * verify.c: raises or clears the alarm for an active mirror that differs from its metadata @mir, or
 * that has none because of @problem. Returns false if this has to be repeated.
 */
bool mirror_verify(const struct model_lv *lv, const struct mir *mir, const char *problem);
bool mirror_is_running(const char *dm_uuid, struct mir_live *live);
/* Is @lv, or NULL, an active mirror with another table, as after dmsetup wipe_table? */
bool mirror_is_replaced(const struct model_lv *lv);

#endif
