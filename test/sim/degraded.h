/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * degraded.h - the simulator's parts for the leg states (doc/internals/degraded.md).
 *
 * Array i holds leg i and the log copy beside it. Arguments named @legs or @nodes are masks.
 */
#ifndef CM_TEST_SIM_DEGRADED_H
#define CM_TEST_SIM_DEGRADED_H

#include "test/sim/sim.h"

#define ALL_NODES	((1u << SIM_NODES) - 1)

struct array_snapshot;

struct clone {
	uint32_t shown_to;		/* nodes */
	bool has_wwids;
	uint32_t bound_boot[SIM_NODES];	/* in which the node last proved the original; or 0 */
};

/* Of one node, for one array. */
struct guard {
	uint64_t prompt_us, stalled_us;	/* when it last was */
	uint32_t late_writes;
	uint64_t gen;			/* in which those were abandoned */
	bool is_held;
	bool was_current;		/* when the mirror last ran */
	bool is_given_up;		/* between two tables, and not reported yet */
	bool is_cut_off;		/* for that reason */
	bool has_shared_write;		/* a late one, of a page that the coordinator writes */
};

/* What one version of LVM's metadata says about the mirror. */
struct vg_metadata {
	uint64_t seqno;
	uint32_t marked, offline;
	bool is_removed;
};

struct vg_lock {
	bool is_held, is_for_change;
	uint32_t node, boot;
};

struct array {
	uint32_t stalled;		/* nodes */
	struct guard guard[SIM_NODES];
	struct clone clone;
	uint32_t no_reads, no_writes;	/* nodes that get errors */
	uint32_t reserved_out;		/* of no_writes: with a reservation conflict */
	uint32_t outages;		/* identifies the present one */
	bool has_lost_power;		/* in this outage */
	bool owes_error;		/* for its lost cache, to one flush or FUA write */
	bool is_restored;		/* from the snapshot, and not current since */
	uint64_t committed_gen;		/* the last that included it */
	struct array_snapshot *snapshot;
	struct leg_record record;	/* on its log copy */
	struct vg_metadata metadata;
};

/* The result of an activation that sees some of the arrays. */
struct start {
	uint32_t visible;
	uint32_t current;		/* legs that it would read */
	uint32_t tracked;		/* legs to which it would copy only dirty regions */
	uint32_t logs;			/* copies from which it could take those regions */
};

struct degraded {
	struct array array[SIM_ARRAYS];
	struct leg_states states;	/* the newest that a node has had */
	enum sim_change change;		/* that led to them; CHANGE_END = another */
	uint32_t aim;			/* 1 + an index of sim_result.aim_hit; 0 = none */
	bool are_starts_fresh;
	uint32_t start_count;
	struct start start[(1 + SIM_NODES) << SIM_ARRAYS];	/* the first sees all arrays */
	uint32_t source;		/* of the last read or copy */
	uint64_t source_epoch;		/* counts its changes */
	uint64_t needless_copies;	/* regions that a scenario must not copy */
	uint64_t copy_delay_us;		/* added to the writes of a copy */
	bool forbids_errors;		/* with dm-mirror too */
	uint32_t lossy;			/* legs that have lost their cache, until they fail */
	uint64_t lossy_until_us;
	uint32_t overruled;		/* legs whose writes a forced start has given up */
	uint32_t restored_current;	/* legs restored while current */
	uint32_t unvouched;		/* legs with data on a PV without their record */
	uint64_t seqno;			/* of the last commit of the metadata */
	struct vg_lock vg_lock;
	uint32_t dropped;		/* legs that the last commit lacked */
	uint64_t other_logs;		/* that have begun */
	bool has_other_logs;		/* more of them begin */
	bool has_deadline;
	bool is_forced;			/* a stale leg was declared current */
	bool has_equal_ended;		/* a member has been without the state "equal legs" */
	bool has_reported[SIM_NODES];	/* a failed leg, during a move */
};

static inline bool is_scripted(const struct sim *s)
{
	return s->opts.class >= CLASS_OUTAGE;
}

/* A stray error may cost a leg, so there is none while a particular outcome is expected. */
static inline bool is_undisturbed(const struct sim *s)
{
	return is_scripted(s) || s->is_healing;
}

static inline bool is_leg_record(const struct sim *s, uint64_t off)
{
	return off == leg_record_off(&s->geom, 0) || off == leg_record_off(&s->geom, 1);
}

/* Those whose contents decide a start: the log copies, or with a core log the metadata. */
static inline uint32_t arrays_with_record(const struct sim *s)
{
	return s->set.logs ?: s->set.images;
}

/* ---- arrays.c ---- */
void arrays_draw(struct sim *s);
void arrays_configure(struct sim *s);	/* once the geometry is known */
uint32_t leg_draw(struct sim *s, uint32_t legs);
bool array_fails(const struct sim_node *nd, uint32_t leg, bool is_write);
int array_error(const struct sim_node *nd, uint32_t leg);	/* of a failed write */
uint32_t arrays_readable(const struct sim_node *nd);
uint32_t arrays_writable(const struct sim_node *nd);
void array_lose(struct sim *s, uint32_t leg, uint32_t nodes);
void array_reserve(struct sim *s, uint32_t leg, uint32_t nodes);	/* against these */
void array_refuse_writes(struct sim *s, uint32_t leg);
void arrays_return(struct sim *s, uint32_t legs);
void arrays_return_after(struct sim *s, uint32_t legs, uint64_t delay_us);
/* It works on, or again. No node can know of the loss until one request has got its error. */
void array_lose_cache(struct sim *s, uint32_t leg);
uint32_t arrays_take_errors(struct sim *s, uint32_t legs);	/* returns those that owed one */
void array_snapshot(struct sim *s, uint32_t leg);	/* replaces the last one */
void array_snapshots_begin(struct sim *s, uint32_t leg);	/* every few seconds */
/* Of an array that is not in use. False: it has no snapshot. */
bool array_restore(struct sim *s, uint32_t leg);
bool array_restore_data(struct sim *s, uint32_t leg);	/* but not its log copy */

/* ---- array_faults.c ---- */
void array_fault(struct sim *s);			/* any, for a while */
void array_break(struct sim *s, uint32_t leg);		/* in any way, until arrays_return() */
uint32_t site_nodes(const struct sim *s, uint32_t leg);
void site_lose(struct sim *s, uint32_t leg, uint32_t nodes);
void storage_split(struct sim *s);

/* ---- stalls.c ---- */
void stalls_begin(struct sim *s, bool has_deadline);
void array_stall(struct sim *s, uint32_t leg, uint32_t nodes);	/* and for no others */
bool array_stalls(const struct sim_node *nd, uint32_t leg);
bool guard_is_cut_off(const struct sim_node *nd, uint32_t leg);
bool stalls_keep_requests(struct sim *s);
void guards_node_fenced(struct sim_node *nd);
void drained_legs_report(struct sim_node *nd, uint32_t legs);
/* sim_disk.c, sim_legs.c: a request that the array has kept goes on, or fails. */
void sim_disk_continue(struct sim *s, struct sim_dio *d, bool is_abandoned);
void sim_leg_continue(struct sim *s, struct sim_legw *w, bool is_abandoned);

/* ---- clones.c ---- */
void array_clone(struct sim *s, uint32_t leg, uint32_t nodes);
void clones_check(struct sim_node *nd);			/* whenever clvmd looks for the PVs */

/* ---- aimed_faults.c ---- */
void aim_set(struct sim *s, uint32_t aim);		/* below SIM_AIMS */
void aim_step(struct sim_node *nd, enum sim_change_step step);

/* ---- first_copy.c ---- */
void first_copy_devices_draw(struct sim *s);
/* Has plain LVM run the mirror since the record of generation @gen was written? */
bool first_copy_is_outdated(const struct sim *s, uint64_t gen);
void first_copy_check(struct sim *s, const struct leg_states *states);

/* ---- move.c ---- */
void move_legs_draw(struct sim *s);
void move_devices_draw(struct sim *s);
uint32_t move_skipped_legs(const struct sim_mirror *m, uint32_t region);	/* by its copy */
void move_observe(const struct sim_node *nd);		/* after each step of the core */
bool move_is_skipping(const struct sim *s);		/* do copies skip the current legs? */
uint64_t move_news_delay_us(struct sim *s);
void move_check_sent(const struct sim_node *nd, const struct wire_msg *msg);

/* ---- scenarios.c ---- */
bool scenario_run(struct sim *s);			/* false: the run is over */

/* ---- host_legs.c ---- */
void host_legs_event(struct sim_node *nd, enum cmn_ev_type type, uint32_t legs);
struct leg_domains host_domains(const struct sim_node *nd);
struct sim_ev *log_after(struct sim_node *nd, uint64_t delay_us,
			 void (*fn)(struct sim *, const struct sim_ev *));
/* Of such an event; NULL if the log has been closed since, or its daemon has died. */
struct sim_node *log_node_of(struct sim *s, const struct sim_ev *ev);
void host_proxy_start(struct sim_node *nd);
void host_marks_fetch(struct sim_node *nd, uint64_t luid);
void host_legs_observe(struct sim_node *nd);		/* after each step of the core */
/* Are exactly @legs current, and is that committed? */
bool host_legs_are(const struct sim_node *nd, uint32_t legs);
void host_offline(struct sim_node *nd, uint32_t legs);	/* if the core allows it */
void host_online(struct sim_node *nd, uint32_t legs);

/* ---- local_disks.c ---- */
void local_disk_fail(struct sim_node *nd, uint64_t for_us);
void host_witness_store(struct sim_node *nd, const struct leg_record *record);
void host_foreign_store(struct sim_node *nd, const struct witness_summary *summary);
bool node_has_witness(const struct sim_node *nd);
void host_witness_remove(struct sim_node *nd);
/* From now on, the nodes store and remove the witnesses of other, short-lived logs. */
void other_logs_begin(struct sim *s);
/* Adds the node's answer to a witness request: now, or after a reboot. */
void node_testify(const struct sim_node *nd, bool is_rebooted, struct leg_witnesses *witnesses);

/* ---- metadata.c ---- */
void metadata_begin(struct sim *s);
struct vg_metadata metadata_newest(const struct sim *s, uint32_t legs);
void metadata_store(struct sim *s, uint32_t legs, struct vg_metadata metadata);	/* as it is */
void metadata_commit(struct sim *s, uint32_t legs, struct vg_metadata metadata);
enum witness_origin { WITNESS_NAMES_VG, WITNESS_OF_OLD_RELEASE, WITNESS_OF_UNLISTED_VG };
void witness_purge(struct sim_node *nd, enum witness_origin origin);	/* if the rule allows it */
void unvouched_legs_compare(struct sim_node *nd);

/* ---- core_marks.c ---- */
bool vg_is_locked(const struct sim *s);
void vg_lock(struct sim_th *th);
void vg_unlock(struct sim *s);
void core_marks_watch(struct sim_node *nd);

/* ---- online_change.c ---- */
bool change_begin(struct sim_node *nd);
bool change_is_on(const struct sim *s);
bool change_kept_sync(const struct sim *s);

/* ---- clvmd_legs.c ---- */
enum pin_purpose { PIN_ACTIVATE, PIN_RELOAD, PIN_RESUME, PIN_CHANGE };
bool clvmd_pin_running(struct sim_mirror *m);		/* false: cmirrord does not know it */
/*
 * Returns the table to resume, or NULL if an activation is refused. *@loaded does not run; it is
 * replaced if cmirrord restarts, and may be the result.
 */
struct sim_mirror *clvmd_table_prepare(struct sim_th *th, struct sim_mirror **loaded,
				       enum pin_purpose purpose);
void clvmd_watch_legs(struct sim_node *nd);

/* ---- module_legs.c ---- */
void module_legs_set(struct sim_mirror *m, const struct kmod_legs *legs);
void module_legs_failed(struct sim_mirror *m, uint32_t legs);
bool module_awaits_tick(const struct sim_kmod *km);
void module_tick_tell(struct sim_mirror *m);
void module_barrier_update(struct sim_mirror *m);
void module_joined_update(struct sim_mirror *m);
uint32_t module_readable(const struct sim_mirror *m);
bool module_may_copy(const struct sim_mirror *m);
bool module_page_is_held(const struct sim_mirror *m);
void module_page_submit(struct sim_mirror *m);
bool module_page_done(struct sim_mirror *m, uint32_t leg, int result);	/* on all copies? */

/* ---- table_legs.c ---- */
uint32_t table_written(const struct sim_mirror *m);
uint32_t table_source(const struct sim_mirror *m);
uint32_t table_copy_legs(const struct sim_mirror *m);
uint32_t layout_read_leg(const struct sim_mirror *m, uint32_t leg);	/* where its reads go */
uint32_t layout_choose(const struct sim_mirror *m, bool is_in_sync);	/* LEGS_MAX = none */
void layout_legs_failed(struct sim_mirror *m, uint32_t legs, bool is_write);

/* ---- check_legs.c ---- */
void check_log_changed(struct sim *s, uint32_t leg, uint32_t page_nr);
void check_starts_stale(struct sim *s);
uint32_t check_current_log(struct sim *s);
uint64_t check_starts(struct sim *s);	/* returns the regions in which current legs differ */
void check_acknowledged(struct sim *s, uint32_t visible, uint32_t leg);
bool check_block_differs(const struct sim *s, uint32_t block, uint32_t legs);
void check_source_used(struct sim *s, uint32_t leg);
void check_read_repeats(struct sim_node *nd, uint32_t block, uint64_t version);
void check_io_error(const struct sim_mirror *m);
void check_copy_needed(const struct sim_mirror *m, uint32_t region);
void check_logs_exported(struct sim *s);

#endif
