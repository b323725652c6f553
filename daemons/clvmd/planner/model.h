/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * model.h - what this node knows of its VGs, their PVs and their LVs, active or not. Pure.
 *
 * The monitor writes what it observes, jobs report facts (planner.h), and the rules keep their own
 * state here. All times are of one monotonic clock, which starts above 0. An observation carries
 * the time at which it was requested, so a rule can tell that it is newer than the end of a job.
 */
#ifndef CM_CLVMD_MODEL_H
#define CM_CLVMD_MODEL_H

#include "daemons/clvmd/common/record.h"
#include "daemons/clvmd/planner/job.h"
#include "lib/format/guard_status.h"
#include "lib/format/legs_status.h"
#include "lib/lvm/autoextend.h"

#define MODEL_UUID_BYTES	39U
#define MODEL_SUBS_MAX		(2 * LEGS_MAX)

struct model_vg {
	struct dm_list list, pvs;
	char name[CVW_NAME_BYTES];
	uint64_t lockspace;		/* its instance; 0 = not started */
	bool has_marks;			/* or may have (marks.h) */
	bool is_starting;		/* lib/daemon/autostart.h */
	/* From LVM */
	char uuid[MODEL_UUID_BYTES];	/* "" = not found yet */
	uint64_t pvs_hash;
	/* From the PVs */
	uint64_t newest_stamp;
	bool is_in_doubt;		/* the PVs hold what only LVM can explain */
	bool is_policy_known, may_have_holds;
	uint32_t deadline_s;
	/* Summed up over its LVs in each pass */
	struct vg_summary {
		uint32_t lv_count;
		uint32_t stale_rank;	/* the least rank of a log with a stale leg */
		bool is_used, has_origin, has_stale, has_inactive_mirror;
		uint64_t tables, leg_states, lost_legs, questions;	/* hashes */
	} sum;
	uint64_t stamps, stamps_ms;	/* a hash of the PVs' metadata, and when it changed */
	uint64_t commit_ms;		/* when a probe last found another text on its PV */
	uint64_t last_stop, last_unsynced_stop;	/* values of model->stops */
	uint64_t read_stop;		/* last_stop when the metadata job began */
	struct job search, metadata, marks, answer, finish, witness, autostart;
	bool has_leftovers;	/* of commands, for the finish job */
	uint64_t cache_gains;	/* how often a PV has gained a write cache below running tables */
};

/* A PV that LVM lists, a device below an active mirror, or usually both. */
struct model_pv {
	struct dm_list list;
	struct model_vg *vg;
	dev_t dev;			/* the last known one; 0 = none */
	uint32_t area_count;
	bool has_cache;
	dev_t map;			/* if this is a single path: the PV's multipath device */
	/* From LVM */
	char uuid[MODEL_UUID_BYTES];	/* "" = it is not listed */
	bool is_missing;
	uint64_t listed_ms;
	/* From the last probe */
	struct pv_probe {
		bool is_unreadable;
		char label[MODEL_UUID_BYTES];
		uint64_t stamp;		/* of its metadata */
		uint64_t seqno;		/* of that; 0 = not read */
		uint64_t size_sect;	/* 0 = unknown */
	} found;
	uint64_t found_ms;
	char label[MODEL_UUID_BYTES];	/* when it was last readable */
	uint64_t seqno;			/* the last that was read */
	bool is_rolled_back;		/* that or its size fell; its legs may not be back */
	bool is_offline;		/* the logs show an offline leg on it, and no live one */
	struct guard_status guard;
	uint64_t hide_ms;		/* from when it counts as missing; 0 = it does not hang */
	uint64_t hidden_ms;		/* when it was last hidden for a missed deadline */
	/* Derived in each pass */
	struct pv_summary {
		bool is_hung, has_live_leg, has_failed_leg, has_leg_to_test;
		bool has_written_leg, has_dropped_leg;	/* by the deadline, or by hand */
		bool is_pathless, is_needed;
	} sum;
	struct job probe, fail_legs, test_legs, write_probe;
};

/* What an active mirror has on one PV. */
struct model_area {
	struct model_pv *pv;
	uint32_t images, logs;		/* masks of legs */
};

/* Of a mirror that has a stale mark. */
enum staleness {
	STALE_NONE,
	STALE_ABSENT,	/* a PV is unreadable, or the mirror was active and so was not examined */
	STALE_OFFLINE,	/* or diverged: it waits for the administrator */
	STALE_HEALABLE,
};

/* An LV as the metadata has it. */
struct lv_listing {
	char name[CVW_NAME_BYTES];
	bool is_understood;		/* the rest is set: it is a mirror, was one, or is active */
	uint32_t snapshot_count, legs, legs_wanted;
	uint32_t legs_untagged;		/* that it had before dmeventd's repair, or 0 */
	char origin[CVW_DM_UUID_BYTES];	/* of a store, or "" */
	bool fences;			/* its VG has a limit for cut-off nodes */
	bool has_merge;			/* that runs here, or could */
	bool has_failed_move;
	enum staleness stale;
	uint32_t short_legs;		/* see short_lun_legs() */
	bool is_synced, is_unsynced;	/* it is inactive, and its log says so */
	struct legs_placement placement;
	uint64_t extents;		/* as in its record */
	uint64_t verified;		/* a hash of what was last compared with its tables */
};

enum table_errors { ERRORS_NONE, ERRORS_READ, ERRORS_BAD_SECTORS, ERRORS_SUSPEND };
enum move_verdict { MOVE_WAIT, MOVE_FINISH, MOVE_ABORT };

/* Of what can be wanted again although it has succeeded. */
struct pace {
	uint64_t next_ms;
	uint32_t wait_ms;
};

struct model_lv {
	struct dm_list list;
	struct model_vg *vg;
	char dm_uuid[CVW_DM_UUID_BYTES];
	struct lv_listing listing;
	uint64_t listed_ms;		/* 0 = it is not in the metadata */

	/* From the files of record.h */
	struct record record;		/* phase 0 = none */
	uint64_t generation, changed_ms;
	bool is_changing, is_origin, is_lock_outdated;
	uint64_t frozen_ms;		/* since when a change freezes its file system, or 0 */
	bool has_reload_marker, has_reload_error;
	bool is_temporary;		/* lib/daemon/temporary.h */
	uint32_t snapshot_count;

	/* From device-mapper */
	dev_t dev, data_dev, sub[MODEL_SUBS_MAX];
	uint32_t event_nr;		/* of the data device */
	uint64_t serial;		/* counts the changes of its record and its devices */
	bool uses_module;
	uint32_t images, table_legs;	/* masks: all data legs, and those that the table reads */
	uint32_t area_count;
	struct model_area *area;
	bool are_files_stale, are_tables_stale;	/* the monitor has to read them again */

	/* From cmirrord and csnapd */
	struct cml_legs_status legs;
	uint64_t legs_ms;
	struct lv_question {		/* of its core log, which its record may not name yet */
		uint64_t ask, seen_ms;	/* ask 0 = none */
		bool is_commit;		/* otherwise a start */
		struct leg_set set;
	} question;
	struct lv_log {
		bool is_active, is_copied, is_synced, wants_refresh;
		uint32_t rank;		/* the number of lower nodes that run it */
	} log;
	struct lv_store {
		uint64_t seen_ms;	/* 0 = it is not an attached snapshot */
		char name[CVW_NAME_BYTES];	/* the listing may still have its temporary one */
		char origin[CVW_DM_UUID_BYTES];
		bool is_served_here, is_invalid, is_unreadable;
		uint64_t local_ms;	/* when it was last seen with dm-snapshot, or 0 */
		uint64_t held_for_ms, held_ms;	/* how long recently, and when last */
		bool is_held, is_merged, has_merge_failed;	/* local_store.h */
		struct store_usage usage;
	} store;

	/* The state of the rules */
	bool was_synced;		/* when cmirrord or its log last showed it */
	struct {
		enum table_errors kind;
		uint64_t seen_ms, input, asked;	/* asked: the input of the running job, or 0 */
	} errors;
	struct {
		uint64_t gen, basis, gen_ms;	/* gen_ms: when either changed */
		uint64_t tested_ms[LEGS_MAX];
		uint32_t reachable, reported;	/* masks of failed legs */
		uint32_t compares;		/* of the reachable ones, before they return */
		bool is_report_due, is_reporting;
	} failed;
	struct {
		uint64_t lost_ms, lost_due_ms, degraded_due_ms;
		uint32_t legs;
	} fault;
	struct {
		enum move_verdict verdict;
		uint64_t extents, due_ms;
	} move;
	struct {
		uint64_t ready_ms;	/* since when it could be healed; 0 = it cannot */
		uint64_t stalled_ms;	/* since when its activation has copied nothing */
		uint64_t store_ms;	/* of an origin: until when its stores need it active */
		uint64_t shared_ms;	/* when a job last saw it running in the cluster */
		uint32_t attempts;
	} healing;
	struct pace refresh_pace, heal_pace, rewrite_pace;

	struct job reload, cleanup, rewrite, unmount, prune, relock, held_store, end_merge;
	struct job restart_merge;
	struct job queue_limits, guards;
	struct job heal, end_heal, compare;
	struct job find_store;
	struct job extend;		/* of an origin; option: it started for a full store */
	struct job refresh;		/* option: no writer waits for it */
	struct job repair;		/* option: likewise */
	struct job end_move;		/* option: abort it */
	uint64_t domains_input;		/* when the domains job last started */
	bool sends_domains;		/* in that run */
};

/* The failed paths of a map on which the array accepts I/O again. */
struct path_offer {
	uint32_t paths;
	uint32_t failures;	/* the sum of their fail counts */
};

/* A multipath map, while it has no path or clvmd has turned off its queueing. */
struct model_map {
	struct dm_list list;
	char name[CVW_NAME_BYTES];
	dev_t dev;
	uint64_t seen_ms;
	bool has_path, queues, is_failing;
	struct path_offer offer;
	uint32_t pv_count;
	struct model_pv **pv;		/* those that lie on it */
	/* The state of the rules */
	uint64_t due_ms;
	struct path_offer first_offer;	/* of those paths, since the map has had none */
	bool has_mirror, is_needed;
	struct job filter;		/* succeeds if LVM scans it and the system can spare it */
	struct job queueing;		/* option: turn it on */
};

struct lvm_settings {
	bool is_monitoring, replaces_legs;
	struct autoextend_policy autoextend;
};

struct model {
	struct dm_list vgs, lvs, maps, running;
	struct queue_heads queue_heads;
	struct dm_hash_table *by_uuid, *by_log;
	/* From cmirror.conf and lvm.conf */
	uint32_t no_path_timeout_s, repair_delay_s;
	bool is_repair_delay_set, is_local_provider;
	struct lvm_settings lvm;
	/* Observed */
	bool has_cmirrord, is_quorate, has_stall, has_redundancy_alarm;
	uint32_t nodeid, rank;		/* rank: the number of lower nodes */
	uint64_t tick_ms;		/* when the maps and the I/O counters were read */
	uint64_t logs_ms;		/* likewise the logs */
	uint64_t guards_ms;		/* and the guards */
	bool are_holds_due;		/* one has to be taken or released */
	uint64_t uevents, cluster_changes, witness_generation;
	uint64_t disk_changes;		/* counts the arrivals of devices that could be PVs */
	uint64_t stops;			/* counts the steps of mirrors' deactivations */
	uint64_t scrub_requests, scrub_records;	/* the stamps of scrub_store.h */
	uint64_t probes_request_ms;	/* when a report last found a VG outdated */
	struct job scrub_list, scrub, purge;
	bool is_cut_off;		/* it reaches no current leg of some active mirror */
	struct job stale_alarms, domains, shared_vgs, eviction;
	struct job errors, reachable, settings, redundancy, stalls, expire;
	struct job plain_lvm, local_stores;
	uint64_t hung_pvs;		/* a hash; 0 = none */
	uint64_t hide_ms;		/* the earliest of those PVs */
	uint64_t all_hung_ms;		/* last time that no VG with a deadline had a prompt PV */
	uint64_t usable_ms;		/* last time that such a VG had one */
	struct job holds, hide_pvs, hide_luns;
};

/* 0 or -ENOMEM. */
int model_init(struct model *model) CM_MUST_CHECK;
void model_free(struct model *model);

/* These find an object or add it. NULL: no memory, and the next poll tries again. */
struct model_vg *model_vg_get(struct model *model, const char *name);
struct model_lv *model_lv_get(struct model *model, struct model_vg *vg, const char *dm_uuid);
struct model_map *model_map_get(struct model *model, const char *name);
/* By @dev, or by @uuid if @dev is 0. */
struct model_pv *model_pv_get(struct model_vg *vg, dev_t dev, const char *uuid);

struct model_lv *model_lv_find(const struct model *model, const char *dm_uuid);
struct model_lv *model_lv_by_log(const struct model *model, const char *log_uuid);
void model_record_set(struct model *model, struct model_lv *lv, const struct record *record);
void model_areas_clear(struct model_lv *lv);
void model_area_add(struct model_lv *lv, dev_t dev, uint32_t images, uint32_t logs);
void model_map_link(struct model_map *map, struct model_pv *pv);
/* Removes what is gone and has no running job, and begins each VG's summary. */
void model_collect(struct model *model);

static inline bool lv_is_active(const struct model_lv *lv)
{
	return lv->record.phase == RECORD_ACTIVE;
}

/* Also while it is being activated, changed or deactivated. */
static inline bool lv_may_have_devices(const struct model_lv *lv)
{
	return lv->record.phase && lv->record.phase != RECORD_DOWN &&
	       lv->record.phase != RECORD_UNLOCKING;
}

/* Plain LVM has activated it, in a shared VG. */
static inline bool lv_is_foreign(const struct model_lv *lv)
{
	return lv->data_dev && lv->listed_ms && lv->vg->lockspace && !lv_may_have_devices(lv) &&
	       !lv->store.seen_ms;
}

#endif
