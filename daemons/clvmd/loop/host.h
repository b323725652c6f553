/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host.h - the running clvmd: cluster, requests, operations, workers, in one thread.
 *
 *	host.c       views, messages in, who is active where
 *	host_op.c    operations that this node leads: lock, prepare, go or undo, reply
 *	host_change.c operations that change the metadata in between: the leader's further stages
 *	host_set.c   changes of several LVs with one commit
 *	host_part.c  this node's part in an operation, led here or elsewhere
 *	host_auto.c  what this node should have active and has not
 *	host_repair.c what has lost a leg or its log for good
 *	host_sweep.c what a change has left that was cut short
 *	host_lock.c  locks of the whole cluster on one mirror
 *	host_alone.c a mirror taken down here while there is no quorum
 *	older_format.c members of release 0.4.0 that would load no leg states
 *	host_monitor.c the monitor, and its jobs that need the cluster
 *	host_command.c commands that one node runs for another
 *	host_request.c requests that every node carries out on its own
 *	host_survey.c the reports of all nodes, for the cluster view
 *	host_pool.c  the thin pools that this node uses
 *	host_ctl.c   the control socket
 *	host_scan.c, host_active.c, host_stage.c, host_state.c  what those are built on
 *
 * An operation, seen from above:
 *
 *	leader: own(op:<hash>) ... OP to all -> each: worker prepares -> READY
 *	        all READY 0: GO -> each: worker does it -> DONE      all done: END
 *	        one not 0:  UNDO -> those that were prepared -> UNDONE        END
 *	        activate on all nodes and one DONE not 0: UNDO likewise
 *	        change: DONE means suspended; then the metadata are changed, and at RESUME each runs
 *	        what they say, and says DONE once more (host_change.c)
 *
 * A node that leaves the view counts as failed; a leader that leaves lets its operation end: what
 *waits for GO is undone, what got GO stays. GO reaches all members of a view or none, so they
 *agree.
 */
#ifndef CM_CLVMD_HOST_H
#define CM_CLVMD_HOST_H

#include "base/capacity.h"
#include "base/err.h"
#include "base/pool.h"
#include "daemons/clvmd/common/cvw.h"
#include "daemons/clvmd/common/device_limits.h"
#include "daemons/clvmd/common/record.h"
#include "daemons/clvmd/loop/child.h"
#include "daemons/clvmd/loop/host_command.h"
#include "daemons/clvmd/loop/host_pool.h"
#include "daemons/clvmd/loop/host_request.h"
#include "daemons/clvmd/loop/host_survey.h"
#include "lib/cluster/clu.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/loop.h"
#include "lib/daemon/lv_change.h"

#define HOST_MIRRORS_MAX	(2 * CM_MIRRORS_MAX)	/* in the cluster, with linear origins */
#define HOST_NODES_MAX		32u	/* of one mirror, of one operation */
#define HOST_TIMEOUT_S 90u /* of one stage of an operation, when the caller names none */
#define HOST_LOCK_TIMEOUT_S	60u
#define HOST_PV_BYTES		256	/* a path or uuid */
#define HOST_TICK_MS		500u
#define HOST_STOP_MS		20000u
#define HOST_LOCK_BYTES		24	/* "op:" and 16 hex digits */

enum op_state {
	OP_FREE, OP_RESOLVE, OP_QUEUED, OP_LOCK, OP_SENT, OP_PREPARE, OP_GO, OP_UNDO,
	OP_TRY,		/* of a change: all are prepared; the stock command is tried */
	OP_COMMIT,	/* all have suspended; it is run */
	OP_RESUME,	/* all run what the metadata say now */
	OP_FREEZE,	/* between TRY and GO: one node after another freezes the file system */
};

enum op_node_state { NODE_PREPARING, NODE_READY, NODE_GOING, NODE_DONE, NODE_UNDOING, NODE_OVER };

struct op_node {
	uint32_t nodeid;
	enum op_node_state state;
	int code;
	char text[CVW_TEXT_BYTES];
};

/* What a change is to do, and what comes of it. */
struct change {
	char kind[CVW_KIND_BYTES], action[CVW_ACTION_BYTES];	/* as in struct work */
	uint32_t freeze_count;		/* nodes that were asked to freeze */
	uint32_t freezer[HOST_NODES_MAX];	/* each of them if it has frozen for others, or 0 */
	struct lv_change asked;		/* its texts are in @parsed */
	char parsed[CTL_REQ_MAX];
	char missing[4096];		/* disks that nodes do not see: "NODE UUID UUID;" */
	char limits[DEVICE_LIMITS_BYTES];	/* of the devices on all nodes */
	bool has_made;			/* new parts are there, or may be */
	struct change *first, *next;	/* of its set; a single change is its own first */
	struct lv_set *set;		/* or NULL */
	struct child commit;		/* these three: of the first only */
	bool is_aborted, is_committing;
	struct op *op;			/* from change_try() until it ends */
	struct host *host;
	int code;			/* of the command; with text */
	uint64_t room_sect;		/* its log is too small for a mirror so long */
	uint32_t room_region_sect;	/* with such regions; 0 = it is not */
	char text[CVW_TEXT_BYTES];
	size_t lines_bytes;
	char lines[8192];		/* that it printed, each with its NUL; more is cut off */
};

/* Tells the part of the host that started an operation. */
typedef void op_ended_fn(struct host *h, const struct op *op, int code, const char *text);

struct op {
	enum op_state state;
	uint64_t id;
	uint64_t serial;		/* the order of arrival */
	uint8_t verb, flags;
	uint32_t timeout_s, target;	/* node id, 0 = all */
	char vg[CVW_NAME_BYTES], lv[CVW_NAME_BYTES], dm_uuid[CVW_DM_UUID_BYTES];
	char top[CVW_DM_UUID_BYTES];	/* whose operation lock it takes: a store's origin */
	struct ctl_conn *conn;		/* NULL: our own idea */
	op_ended_fn *ended;		/* may be NULL */
	bool is_quiet;			/* a failure was told before: not again */
	uint64_t deadline_ms;
	const char *access, *own;	/* as in struct op_ask */
	bool is_sole, is_autostart;	/* likewise */
	char force[HOST_PV_BYTES];
	struct child resolve;
	struct change *change;		/* of a change: ours, freed at its end */
	uint32_t serial_at;		/* refresh on all: nodes that had their turn */
	uint32_t node_count;
	struct op_node node[HOST_NODES_MAX];
};

enum part_state { PART_FREE, PART_PREPARING, PART_READY, PART_GOING, PART_DONE, PART_ENDING };

struct part {
	enum part_state state;
	struct host *host;
	uint64_t op;
	uint32_t leader;
	uint8_t verb;
	bool is_on_all_nodes, is_reformat, is_move;
	bool is_undo_asked, was_skipped;
	bool is_absent;		/* a change: the LV is not active here */
	bool is_left;		/* nobody waits for its end, and nobody will say "end" */
	struct cm_errmsg refusal;	/* of prepared work, which is being undone */
	bool is_resuming;	/* a change: the metadata have been changed */
	char vg[CVW_NAME_BYTES], lv[CVW_NAME_BYTES], dm_uuid[CVW_DM_UUID_BYTES];
	struct child child;
};

struct alone {			/* free when it has no host */
	struct host *host;
	struct ctl_conn *conn;		/* NULL: answered */
	char vg[CVW_NAME_BYTES], lv[CVW_NAME_BYTES], dm_uuid[CVW_DM_UUID_BYTES];
	uint64_t deadline_ms;		/* of the answer; the worker may take longer */
	struct child child;
};

struct mirror {			/* known in the cluster; free when it is nobody's */
	char vg[CVW_NAME_BYTES], lv[CVW_NAME_BYTES], dm_uuid[CVW_DM_UUID_BYTES];
	char origin[CVW_DM_UUID_BYTES];	/* as in its record */
	char log_uuid[RECORD_LOG_UUID_BYTES];	/* "" when not active here */
	bool is_mine, is_mine_all;	/* active here; joiners shall have it */
	bool is_exclusive;		/* here */
	bool awaits_rollback;		/* of a failed activation here */
	bool is_declined; /* the lists do not want it here, or it was taken down here alone */
	uint32_t node_count;		/* others that have it */
	struct {
		uint32_t nodeid;
		bool is_all;
		uint64_t extents;
	} node[HOST_NODES_MAX];
	uint64_t extents;		/* of the record; 0 during a change */
	uint64_t retry_at_ms;		/* wanted here: try then; 0 = not wanted */
	bool was_retry_told;
	bool was_refresh_told;		/* that one of our own idea could not be done */
	uint64_t told_hash;		/* of the last reason why it was not repaired */
	int64_t since_s;		/* known since then, by the epoch */
	bool is_running;		/* here, and not suspended for a change */
	bool is_parked;			/* suspended here, for want of a disk */
	char note[CVW_TEXT_BYTES];	/* for status: the last thing that befell it here, or "" */
	int64_t note_s;			/* when, since the epoch */
};

struct repair {			/* of this node: one at a time */
	enum {
		REPAIR_NONE,
		REPAIR_ASKED,		/* for the lock */
		REPAIR_MINE,
		REPAIR_RUNNING
	} state;
	uint64_t wanted_ms;		/* when there last was a reason to keep the lock */
	char vg[CVW_NAME_BYTES], lv[CVW_NAME_BYTES], dm_uuid[CVW_DM_UUID_BYTES];
	struct child child;
	uint64_t deadline_ms;		/* to get the lock, to end */
};

struct sweep {			/* free when it has no vg */
	char vg[CVW_NAME_BYTES], lv[CVW_NAME_BYTES], dm_uuid[CVW_DM_UUID_BYTES];
	uint32_t try_count;
	uint64_t at_ms;			/* 0 = not fixed yet */
};

struct peer {			/* a member that has said HELLO in this view */
	uint32_t nodeid;
	uint16_t proto_min, proto_max;
	bool is_refused;	/* its release is too old or too new */
	char about[CVW_TEXT_BYTES];
	char format_offer[128];	/* older_format.h */
};

struct host {
	struct loop *loop;
	struct clu *clu;
	struct ctl_server *ctl;
	const char *provider;
	bool allow_no_fencing;
	bool is_repair_delay_set;
	uint32_t repair_delay_s;	/* 0 = nothing is repaired without being asked */
	uint32_t no_path_timeout_s;
	uint64_t stop_by_ms;		/* 0 = no stop was requested */
	struct clu_view view;
	bool has_view;
	uint32_t announced;		/* mirrors announced in this view; HOST_MIRRORS_MAX = all */
	bool is_hello_due;
	char about[CVW_TEXT_BYTES];	/* for our HELLO: about.h */
	uint32_t peer_count;
	uint64_t last_hello_ms;
	struct peer peer[HOST_NODES_MAX];	/* by node id */
	char refused[320];	/* why this node can do nothing together with the others; "" */
	/* No limits here: each node queues its commands before they ask (command_queue.h). */
	struct pool ops, parts, alones, sweeps;
	uint64_t op_serial;
	struct mirror mirror[HOST_MIRRORS_MAX];
	struct repair repair;
	struct requests requests;
	struct commands commands;
	struct survey survey;
	struct thin_pools pools;
	struct sweep *sweeping;
	struct child monitor, scan, sweeper, rewriter;
	char rewritten[CVW_DM_UUID_BYTES];
	uint32_t monitor_silent_ticks;
	bool was_cmirrord_up;
	bool is_scan_due;		/* another one when the running one ends */
	bool is_rescan_due;		/* what a scan could not do without the cluster's locks */
	uint64_t rescan_at_ms;		/* not before */
	char later[256];		/* the last reason told for that */
	struct loop_timer tick;
	int cluster_fd[CLU_FDS_MAX];
	uint32_t cluster_fd_count;
	struct loop_timer cluster_timer;
};

/* ---- host.c ---- */
extern const struct clu_callbacks host_callbacks;
/* Watch clu's fds and its timer as they are now; after every call of clu_dispatch() and at start.
 */
void host_cluster_watch(struct host *h);
void host_tick(void *ctx, uint64_t now_ms);
/* Ends the loop once this node holds no operation lock, or after HOST_STOP_MS. True: now. */
bool host_stop(struct host *h, uint64_t now_ms);

/* ---- host_state.c ---- */
/* Send a message of ours; a failure ends in the log and, for lack of an answer, in a time-out. */
void host_send(struct host *h, const struct cvw_msg *msg);
/* Control characters become blanks. */
void host_text_set(struct cvw_msg *msg, int code, const char *text);
struct mirror *host_mirror_find(struct host *h, const char *dm_uuid);
struct mirror *host_mirror_by_name(struct host *h, const char *vg, const char *lv);
/* Find or make; NULL when the table is full. */
struct mirror *host_mirror_get(struct host *h, const char *vg, const char *lv, const char *dm_uuid);
/* For status, in place of the note before. Nothing for a mirror that is not known. */
void host_mirror_note(struct host *h, const char *dm_uuid, const char *fmt, ...) CM_PRINTF(3, 4);
bool host_peer_is_refused(const struct host *h, uint32_t nodeid);
/* Turns the text of WORK_E_ABSENT into a sentence. */
void host_absent_explain(struct host *h, char text[CVW_TEXT_BYTES]);
/* Is there a view yet, and has it quorum? */
bool host_is_quorate(const struct host *h);
/* Append a node to @arg, a worker's argument "view=1,2" of @size bytes. */
void host_view_arg_add(char *arg, size_t size, uint32_t nodeid);
/* A worker of one stage for @m; the callbacks get @h. Returns as child_start(). */
int host_worker_start(struct host *h, struct child *child, const char *verb, const struct mirror *m,
		      void (*on_line)(void *ctx, char *line), void (*on_end)(void *ctx));
/* The operations that no client has asked for. */
uint32_t op_count_own(const struct host *h);
bool op_is_on(const struct host *h, const char *dm_uuid);
/* Is that operation ours, and shall a failure not be told? */
bool op_is_quiet(const struct host *h, uint64_t id);
/* The operation, if this node leads it; otherwise NULL. */
struct op *op_find(const struct host *h, uint64_t id);
bool part_is_on(const struct host *h, const char *dm_uuid);

/* ---- host_active.c ---- */
/* Read the record of a mirror again; tells the others when something changed. */
void host_mirror_update(struct host *h, const char *dm_uuid);
void host_mirror_announce(struct host *h, const struct mirror *m);
void host_mirror_drop_if_unused(struct mirror *m);

/* ---- host_scan.c ---- */
/* Start a scan: finds what runs, takes back what is half done. */
void host_scan(struct host *h);
void scan_tick(struct host *h, uint64_t now_ms);
/* A line "mirror ..." or "log ..." of a scan. */
void host_scan_line(void *ctx, char *line);

/* ---- host_op.c ---- */
struct op_ask {
	/* Of an activation: "rw" or "ro" in place of this node's activation lists; or NULL. */
	const char *access;
	const char *own;		/* for the worker of this node, clvmd(8); static, or NULL */
	const char *force;		/* the PV whose leg is declared current, or NULL */
	uint8_t verb, flags;
	uint32_t timeout_s;		/* 0 = HOST_TIMEOUT_S */
	const char *vg, *lv;
	const char *dm_uuid;		/* NULL: read the metadata */
	struct ctl_conn *conn;		/* NULL: none */
	op_ended_fn *ended;		/* may be NULL */
	bool is_quiet;			/* no line in the journal when it fails */
	bool is_sole;			/* an activation, unless another node runs the LV */
	bool is_autostart;		/* an activation, unless autostart.h excludes the LV */
	struct change *change;		/* CHANGE: allocated; taken over when it is started */
};
/* Start; the answer goes to the connection. 0, or negative errno with @err, connection
 * untouched. */
int op_start(struct host *h, const struct op_ask *ask, struct cm_errmsg *err) CM_MUST_CHECK;
void op_owned(struct host *h, const char *name, int result);
void op_message(struct host *h, uint32_t from, const struct cvw_msg *msg);
void op_view(struct host *h);
/* A member says HELLO in a protocol version that is not ours. */
void op_node_refused(struct host *h, uint32_t nodeid, const char *text);
void op_tick(struct host *h, uint64_t now_ms);

/* ---- host_stage.c ---- */
/* Send a message that has no body. */
void op_order(struct host *h, const struct op *op, uint8_t type);
void op_stage(struct host *h, struct op *op, enum op_state state, uint32_t timeout_s);
void op_move_all(struct op *op, enum op_node_state from, enum op_node_state to);
void op_go(struct host *h, struct op *op);
void op_undo(struct host *h, struct op *op);

/* ---- host_lock.c ---- */
enum host_lock { HOST_LOCK_OP, HOST_LOCK_REPAIR, HOST_LOCK_POOL };
void lock_name(enum host_lock what, const char *dm_uuid, char name[HOST_LOCK_BYTES]);
/* Ends in the callback `owned`. 0, or errors of clu_own(): not asked for. */
int lock_ask(struct host *h, const char *name) CM_MUST_CHECK;
void lock_drop(struct host *h, const char *name);
/* What a former clvmd of this boot died with: take it over and let it go. */
void lock_adopt_all(struct host *h);
/* Is any asked for, or held? */
bool lock_is_any(struct host *h);

/* ---- host_change.c ---- */
/* Copies @asked into @c. */
int change_set(struct change *c, const struct lv_change *asked, struct cm_errmsg *err);
/* Undoes the changes of its set that wait. The others follow when their present stage ends. */
void change_abort(struct change *c);
/* All are prepared: have the stock command tried, then GO. */
void change_try(struct host *h, struct op *op);
/* Ask the next node to freeze, or send GO. */
void change_freeze(struct host *h, struct op *op);
/* All have suspended: have it run, then RESUME. */
void change_commit(struct host *h, struct op *op);
/* What it printed, to the connection. */
void change_reply(const struct change *c, struct ctl_conn *conn);
void change_free(struct op *op);

/* ---- host_set.c ---- */
/* Takes over the changes, also after an error. Returns as op_start(). */
int set_start(struct host *h, struct ctl_conn *conn, struct change **changes, uint32_t count,
	      struct cm_errmsg *err) CM_MUST_CHECK;
/* The change before @c is prepared. */
void set_continue(struct change *c);
/* The operation of a member has ended. After the last, this replies and frees them all. */
void set_release(struct lv_set *set);

/* ---- host_part.c ---- */
void part_message(struct host *h, uint32_t from, const struct cvw_msg *msg);
void part_view(struct host *h);

/* ---- host_auto.c ---- */
void auto_wish(struct host *h, struct mirror *m);	/* others have it: should we? */
void auto_tick(struct host *h, uint64_t now_ms);
/*
 * Is operation @op_id an activation of our own idea, and nobody has the mirror any more? t0: we ask
 * for its operation lock; t1: `lvchange -an` on another node has it, and takes the mirror down
 * everywhere; t2: the lock is ours.
 */
bool auto_is_over(const struct host *h, uint64_t op_id, const char *dm_uuid);

/* ---- host_repair.c ---- */
/* A job of the monitor: takes the lock, or repairs if it has it. False: not now. */
bool repair_start(struct host *h, struct mirror *m, bool is_optional);
bool repair_is_on(const struct host *h, const char *dm_uuid);
/* Is it a lock for a repair of this node? */
bool repair_owned(struct host *h, const char *name, int result);
void repair_tick(struct host *h, uint64_t now_ms);

/* ---- host_sweep.c ---- */
/* Soon, and again until it has been done. @dm_uuid: "" = not known. */
void sweep_want(struct host *h, const char *vg, const char *lv, const char *dm_uuid);
void sweep_tick(struct host *h, uint64_t now_ms);

/* ---- host_monitor.c ---- */

void monitor_tick(struct host *h);
/* An order of worker_lines.h. */
void monitor_tell(struct host *h, const char *word, int number, const char *dm_uuid);

/* ---- host_alone.c ---- */
/* Is it a deactivation here alone, and nobody to ask? */
bool alone_is_for(const struct host *h, const struct op_ask *ask);
/* Take it down; the answer goes to the connection, within the time-out. 0, or a
 * negative errno with @err, connection untouched. */
int alone_start(struct host *h, const struct op_ask *ask, struct cm_errmsg *err) CM_MUST_CHECK;
void alone_tick(struct host *h, uint64_t now_ms);

/* ---- host_snapshot_mark.c ---- */
void snapshot_mark_start(struct host *h, struct ctl_conn *conn, const struct ctl_req *req);

/* ---- host_ctl.c ---- */
void host_ctl(void *ctx, struct ctl_conn *conn, const struct ctl_req *req);

#endif
