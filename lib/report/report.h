/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * report.h - how the clustered mirrors of this node are, at one moment: what cmirrord and
 * device-mapper say, checked and typed. cmirrorctl and cmirror-dbusd show nothing else, so they
 * cannot disagree.
 *
 *	reply.c		an answer of a daemon, as objects of keys and values
 *	report_parse.c	from these to a struct report (pure)
 *	report_sense.c	what follows from it, and the words for it (pure)
 *	report_legs.c	what the kernel says of the legs, asked in a child because it may hang
 *	report_leg_states.c	the states of legs and log copies; advice.h what to do (pure)
 *	report_alarms.c	the alarms that clvmd has raised
 *	snapshots.h	the snapshots that csnapd serves
 *	pools.h		the thin pools that have active volumes
 *	findings.h	what is wrong; overview/ the same for the whole cluster
 *	report.c	asking
 *
 * Strings end in NUL and are printable ASCII: any other byte has become '?'. No struct but struct
 * report has a pointer. All that asks needs root, and blocks; one thread at a time.
 */
#ifndef CM_REPORT_REPORT_H
#define CM_REPORT_REPORT_H

#include <stdbool.h>
#include <stdint.h>

#include "base/capacity.h"
#include "lib/daemon/alarm.h"
#include "lib/format/legs.h"
#include "lib/report/reply.h"

#define REPORT_NODES_MAX	64u	/* those of the view, and those that were lost */
#define REPORT_MEMBERS_MAX	32u
#define REPORT_CLAIMS_MAX	64u
#define REPORT_LEGS_MAX		8u
#define REPORT_MIRRORS_MAX	CM_LOGS_MAX
#define REPORT_EVENTS_MAX	1024u
#define REPORT_UUID_BYTES	129u
#define REPORT_NAME_BYTES	130u
#define REPORT_TEXT_BYTES	256u
#define REPORT_WORD_BYTES	24u
#define REPORT_RATE_MAX_BYTES_S	(1ull << 40)

/* The word of each value is its name in lower case, with '-' for '_': "in-sync", "log-failed". */

enum report_client { REPORT_CLIENT_UNKNOWN, REPORT_CLIENT_STOCK, REPORT_CLIENT_MODULE };

enum report_node_state {
	REPORT_NODE_UP,		/* its cmirrord is in the view */
	REPORT_NODE_LOST,	/* it went while it ran a mirror that runs here, too */
	REPORT_NODE_FENCED,	/* and is proven dead since */
};

/* One word for a mirror; the last that applies. */
enum report_health {
	REPORT_HEALTH_IN_SYNC,
	REPORT_HEALTH_RESYNCING,
	REPORT_HEALTH_PAUSED,		/* not in sync, and nothing is copied: as was asked for */
	REPORT_HEALTH_DEGRADED,		/* a leg is offline, or a separate log copy is out */
	REPORT_HEALTH_STOPPED,		/* suspended, or being activated or deactivated */
	REPORT_HEALTH_NODE_LOST,	/* nothing is copied until a node is back or fenced */
	REPORT_HEALTH_LEG_FAILED,	/* on any node */
	REPORT_HEALTH_LOG_FAILED,	/* on any node */
	REPORT_HEALTH_CUT_OFF,		/* some node reaches no current leg */
	REPORT_HEALTH_NO_QUORUM,
};

/* The first that applies. */
enum report_member_state {
	REPORT_MEMBER_LOST,
	REPORT_MEMBER_LEG_FAILED,
	REPORT_MEMBER_LOG_FAILED,
	REPORT_MEMBER_NEEDS_RESUME,	/* clvmd is about to suspend and resume its table */
	REPORT_MEMBER_JOINING,
	REPORT_MEMBER_ACTIVE,
};

/* As this node's kernel sees a leg: the letters of mirror_status() in drivers/md/dm-raid1.c. */
enum report_leg_health {
	REPORT_LEG_UNKNOWN,		/* suspended, or the kernel has not answered in time */
	REPORT_LEG_OK,			/* A */
	REPORT_LEG_READ_FAILED,		/* R */
	REPORT_LEG_SYNC_FAILED,		/* S */
	REPORT_LEG_WRITE_FAILED,	/* D */
	REPORT_LEG_FLUSH_FAILED,	/* F */
};

enum report_event_kind {
	REPORT_EVENT_LEG_FAILED,	/* of a mirror, on a node */
	REPORT_EVENT_LOG_FAILED,	/* likewise */
	REPORT_EVENT_NODE_LOST,		/* of a node: once, however many mirrors it ran */
	REPORT_EVENT_NODE_FENCED,	/* of one that was lost */
	REPORT_EVENT_RESYNC_STARTED,	/* of a mirror: the first copy since it was in sync */
	REPORT_EVENT_RESYNC_FINISHED,	/* of a mirror: it is in sync again */
	REPORT_EVENT_LEG_CHANGED,	/* of a mirror: a leg has another state */
};

struct report_node {
	uint32_t nodeid;
	char name[REPORT_NAME_BYTES];
	enum report_node_state state;
	enum report_client client;		/* of new tables there */
	uint32_t protocol_min, protocol_max;	/* 0 = not known */
};

/* A node on which a mirror is active. */
struct report_member {
	uint32_t nodeid;
	char name[REPORT_NAME_BYTES];
	enum report_member_state state;
	enum report_client client;
	bool is_leg_failed, is_log_failed;
	uint64_t copied_bytes;	/* brought in sync by it, in the present resync or the last */
	uint64_t copy_bytes_s;	/* lately */
};

/* Regions first <= r < end, which a node copies, or has asked to. */
struct report_claim {
	uint32_t nodeid;
	bool is_granted;
	uint64_t first, end;
};

/* A leg or a log copy. A copy beside a leg has the number and the state of that leg. */
struct report_leg {
	uint32_t nr;			/* as in lib/format/legs.h */
	char name[REPORT_NAME_BYTES];	/* "data_mimage_0"; of a leg that is no LV, its device */
	char disks[REPORT_TEXT_BYTES];	/* what it lies on: "/dev/sdb,/dev/sdc"; may be "" */
	uint32_t major, minor;
	enum report_leg_health health;
	/* The same on all nodes. Without has_state, they are all 0. */
	bool has_state;
	enum leg_condition condition;
	bool is_joining;		/* not all that it has missed is out of sync yet */
	bool needs_full_copy;
	bool awaits_comparison;		/* with a current leg, before it returns */
	uint32_t unreached_by;		/* a node that still lacks this failed leg, or 0 */
	enum leg_cause cause;		/* of its last failure, until it is current again */
	uint32_t failures;		/* since it was last current */
	uint64_t since_s;		/* time(2); 0 = unknown */
	uint64_t missed_bytes;
	/* With the module's target, on this node since the table was loaded; else "" and 0. */
	char read_policy[16];
	uint64_t reads, read_errors, write_errors, rewrites;
	uint64_t timed_reads, timed_read_us;	/* a sample of the reads, and their total time */
	uint64_t recent_read_us;	/* 0 = no read was timed lately */
	uint64_t slow_write_us;		/* 0 = its writes keep up with those of the others */
	bool has_deadline;		/* set only for a failed one */
	bool is_slow;			/* compared with another leg, so that reads avoid it */
	bool is_newly_slow;		/* no later read has confirmed that */
};

/* Counters of this node. They begin anew with the device (io) or with cmirrord (the others). */
struct report_counts {
	uint64_t reads, read_bytes, writes, write_bytes;	/* io: of the mirror's device */
	uint64_t requests;					/* of the kernel to cmirrord */
	uint64_t log_writes;					/* pages */
	uint64_t sent_msgs;
};

struct report_mirror {
	char uuid[REPORT_UUID_BYTES];	/* of its log: unique, and the same on all nodes */
	char name[REPORT_NAME_BYTES];	/* VG/LV; else dm_name; else uuid */
	char dm_name[REPORT_NAME_BYTES];	/* "" for a moment after each resume */
	char top_name[REPORT_NAME_BYTES];	/* that users open: differs under a snapshot */
	char state[REPORT_WORD_BYTES];	/* of its log here: "active", "idle" ... (cmirrorctl.8) */
	char why[REPORT_TEXT_BYTES];	/* what that waits for, or "" */
	char warning[2][REPORT_TEXT_BYTES];	/* or "" */
	enum report_health health;

	uint64_t size_bytes;		/* 0 while its table is not known */
	uint64_t region_bytes, region_count;	/* both > 0 */
	bool is_sync_known;		/* else in_sync_count is 0: this node has not joined */
	uint64_t in_sync_count;		/* regions */
	uint32_t coordinator;		/* node id; 0 = none */

	bool is_core;			/* it has no log device; the next two are "" */
	char log_device[REPORT_NAME_BYTES];	/* as in the table: "253:1" */
	char log_disks[REPORT_TEXT_BYTES];	/* as report_leg.disks */
	bool is_log_failed;		/* on any node */

	uint32_t log_format;		/* 0 = core log */
	bool has_leg_states;		/* this node has joined the log */
	struct leg_set leg_set;		/* that the states refer to */
	bool is_uncommitted;		/* the last change of leg states */
	uint32_t commit_waits_for;	/* a node, or 0 */
	uint32_t cut_off_node;		/* one that reaches no current leg, or 0 */
	bool is_reserved_out;		/* that node gets SCSI reservation conflicts */
	bool needs_table;		/* clvmd has yet to load the present layout here */
	bool is_witness_behind;		/* this node cannot write its witness file */

	/* The dirty regions of a node that has left are not yet deducted from in_sync_count. */
	bool has_unmerged;
	/* Why recovery waits: a word (cmirrorctl.8) and two lines for people; else all "". */
	char wait_cause[REPORT_WORD_BYTES];
	char wait_reason[REPORT_TEXT_BYTES], wait_remedy[REPORT_TEXT_BYTES];

	bool is_paused;
	uint64_t limit_bytes_s;		/* of all nodes together; 0 = none */
	uint64_t resync_since_s;	/* time(2) of its RESYNC_STARTED; 0 = none is under way */
	uint64_t copy_bytes_s;		/* lately, of all nodes together */
	uint64_t left_s;		/* until it is in sync at that rate; 0 = not known */

	uint32_t major, minor, event_nr;	/* of its device; all 0 while not known */
	bool has_offsets;		/* a leg does not begin where its device does */
	struct report_counts counts;

	uint32_t member_count, claim_count, leg_count;
	struct report_member member[REPORT_MEMBERS_MAX];	/* by node id */
	struct report_claim claim[REPORT_CLAIMS_MAX];		/* by first */
	bool is_balancing;		/* reads are spread over the legs */
	/* By number. While the table is unknown they have no device, or there are none. */
	struct report_leg leg[REPORT_LEGS_MAX];
	uint32_t log_copy_count;
	struct report_leg log_copy[LEGS_MAX];
};

struct report_event {
	uint64_t nr;		/* from 1 in each life of cmirrord, without a gap */
	uint64_t time_s;	/* time(2) */
	enum report_event_kind kind;
	uint32_t nodeid;	/* 0 = of no node */
	char uuid[REPORT_UUID_BYTES];	/* "" = of no mirror; it may not be active any more */
	uint32_t leg;			/* these two of LEG_CHANGED */
	char leg_state[REPORT_WORD_BYTES];
};

struct report {
	uint64_t life;		/* another number for each cmirrord that is started; never 0 */
	char version[REPORT_WORD_BYTES];
	char provider[REPORT_WORD_BYTES];	/* "corosync", "local" */
	char warning[REPORT_TEXT_BYTES];	/* why nothing can be activated now, or "" */
	uint32_t nodeid;
	char node_name[REPORT_NAME_BYTES];
	bool is_quorate, is_usable;	/* the second: and it has settled in the cluster */
	bool has_fencing, has_module;
	bool lacks_clvmd;		/* in a cluster */
	char proxy_for[11 * REPORT_MEMBERS_MAX];	/* node ids, with commas between */
	bool has_proxy_gap;		/* it has had no memory for the witnesses of another node */
	uint32_t cluster_logs, cluster_logs_max;
	bool is_kernel_silent;		/* device-mapper has not described all mirrors in time */
	uint32_t protocol, protocol_max;	/* that this node speaks, and its newest */
	uint32_t orphan_count;		/* mirrors of a former cmirrord that are not back yet */
	uint64_t event_last;		/* nr of the newest event; 0 = there was none */

	uint32_t node_count, mirror_count, event_count, alarm_count;
	struct report_node node[REPORT_NODES_MAX];	/* by node id */
	struct report_mirror *mirror;			/* by name */
	struct report_event *event;			/* oldest first */
	struct alarm *alarm;	/* by LV, which need not be an active mirror; NULL if none */
	uint32_t snapshot_count;
	struct report_snapshot *snapshot;	/* by name; NULL if none */
	uint32_t pool_count;
	struct report_pool *pool;		/* likewise */
};

struct report_ask {
	const char *socket;	/* of cmirrord: CMIRRORD_SOCKET, but in tests */
	int timeout_s;		/* > 0: for cmirrord */
	/*
	 * The report before, or NULL. Events that it had are left out; a mirror keeps its name and
	 * legs while cmirrord looks for its table; and the kernel is asked about legs only where
	 * something may have changed: with the stock client that question goes on to cmirrord.
	 */
	const struct report *last;
	bool wants_all_events;	/* also those that @last had */
	int kernel_wait_ms;	/* for device-mapper, on top of @timeout_s; 0 = 2000 */
	/*
	 * Only what health depends on: no names and disks of legs, no counters, no snapshots, and
	 * no size of a mirror whose table need not be read. It ends by @end_ms of cm_clock_ms(),
	 * which replaces both timeouts.
	 */
	bool is_brief;
	uint64_t end_ms;
	/* A path that is locked while the kernel is asked, so that few processes hang; or NULL. */
	const char *kernel_lock;
};

/*
 * Fill @report, which report_free() ends. Forks, and reaps its child.
 *
 * Returns 0; or, with @err and nothing to free: -ECONNREFUSED (cmirrord is not running), -EACCES,
 * -ETIMEDOUT, -EPROTO (an answer that makes no sense), -ENOMEM, others as ctl_client_call().
 */
int report_get(const struct report_ask *ask, struct report *report,
	       struct cm_errmsg *err) CM_MUST_CHECK;
/* The same from the answer to "report", without the kernel. 0, -EPROTO or -ENOMEM. */
int report_parse(const struct reply *reply, struct report *report,
		 struct cm_errmsg *err) CM_MUST_CHECK;
void report_free(struct report *report);
/* Declares a report that is freed at the end of its block. */
#define REPORT_AUTO [[gnu::cleanup(report_free)]] struct report

/*
 * On all nodes, of the mirror with the log @uuid: pause its resync or let it go on; limit its rate
 * to @bytes_s (0 = no limit, else 1024 to REPORT_RATE_MAX_BYTES_S, rounded down to KiB). Both last
 * while it is active anywhere with this log, and only with the module.
 *
 * They return when all nodes have been told: 0; or with @err -ENOENT (not active here), -EINVAL,
 * -EAGAIN (stopped, or no quorum), -EOPNOTSUPP (a node runs it with the stock client), or as above.
 */
int report_pause(const struct report_ask *ask, const char *uuid, bool is_paused,
		 struct cm_errmsg *err) CM_MUST_CHECK;
int report_limit(const struct report_ask *ask, const char *uuid, uint64_t bytes_s,
		 struct cm_errmsg *err) CM_MUST_CHECK;

/* The first line of the file with that path, or "". */
void report_sysfs_line(char *text, size_t size, const char *fmt, ...) CM_PRINTF(3, 4);

/* ---- pure ---- */

const struct report_mirror *report_mirror_find(const struct report *report, const char *uuid);
const struct report_node *report_node_find(const struct report *report, uint32_t nodeid);
/* The alarm after @after (NULL: the first) of @lv, which is VG/LV, or NULL for any LV. */
const struct alarm *report_alarm_next(const struct report *report, const char *lv,
				      const struct alarm *after);
#define REPORT_EACH_ALARM(alarm_, report, lv) \
	for (const struct alarm *alarm_ = report_alarm_next(report, lv, NULL); alarm_; \
	     alarm_ = report_alarm_next(report, lv, alarm_))
/* NULL if the LV of @alarm is not an active mirror on this node. */
const struct report_mirror *report_alarm_mirror(const struct report *report,
						const struct alarm *alarm);
bool report_is_in_sync(const struct report_mirror *mirror);
/* 0 to 100, in hundredths, rounded down: 100 only when all is in sync. */
double report_sync_percent(const struct report_mirror *mirror);
uint64_t report_left_bytes(const struct report_mirror *mirror);	/* out of sync; 0 if not known */

/* The leg with that number, or else the separate log copy; or NULL. */
const struct report_leg *report_leg_by_nr(const struct report_mirror *mirror, uint32_t nr);
const struct report_leg *report_log_copy_of(const struct report_mirror *mirror, uint32_t nr);
/* The legs, and then the log copies that are not beside a leg. break does not end it. */
#define REPORT_EACH_LEG(leg_, mirror) \
	for (uint32_t nr_ = 0; nr_ < LEGS_MAX; nr_++) \
		for (const struct report_leg *leg_ = report_leg_by_nr(mirror, nr_); leg_; \
		     leg_ = NULL)
/* As a mask. */
uint32_t report_legs_in(const struct report_mirror *mirror, enum leg_condition condition);
uint32_t report_current_legs(const struct report_mirror *mirror);	/* count, without logs */
bool report_leg_is_out(const struct report_leg *leg);	/* failed, offline or diverged */
/* A leg or log copy is out, or rebuilding. */
bool report_is_degraded(const struct report_mirror *mirror);
/* Not the periodic commits of a healthy mirror, for which no write waits. */
static inline bool report_is_commit_waiting(const struct report_mirror *mirror)
{
	return mirror->is_uncommitted && report_is_degraded(mirror);
}

/* To be used in the expression that makes it. */
struct report_label {
	char text[REPORT_TEXT_BYTES + 16];
};
/* "leg 1 /dev/sdb", "log /dev/sdc"; with the sub-LV in place of a missing PV. */
struct report_label report_leg_label(const struct report_mirror *mirror,
				     const struct report_leg *leg);
/* "vg/data_mimage_1" */
struct report_label report_leg_lv(const struct report_mirror *mirror, const struct report_leg *leg);
/* Its name, or "node 3". */
struct report_label report_node_label(const struct report *report, uint32_t nodeid);

/* LVM's "vg-lv" or "vg-lv-real", with dashes doubled, as "vg/lv". @name: as long as @dm_name. */
void report_lv_name(const char *dm_name, char *name);

/* Static texts. */
const char *report_client_word(enum report_client client);
const char *report_node_state_word(enum report_node_state state);
const char *report_health_word(enum report_health health);
const char *report_member_state_word(enum report_member_state state);
const char *report_leg_health_word(enum report_leg_health health);
const char *report_leg_state_word(const struct report_leg *leg);	/* "" without has_state */
const char *report_event_word(enum report_event_kind kind);

#endif
