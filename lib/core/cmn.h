/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmn.h - the core: one node's part in all its clustered mirror logs. Read this first.
 *
 * Pure. Events in, effects out; no fd, no clock, no global, no allocation after *_create(). The
 * daemon, the simulator and the trace tests drive the same code. struct cmn is the node (views,
 * who is who, who is dead), struct cml one log (a uuid) with up to CML_LUIDS_MAX kernel instances
 * (luids).
 *
 * The contract:
 *  1. Time enters only as event->now_ms (monotonic, any origin).
 *  2. cmn_step() hands out effects one by one, in order, through emit(). The host does each before
 *     it returns from
 *     emit(), or queues it in that order; it never calls back into the core from there (asserted).
 *  3. A REPLY never precedes the write it reports: the core withholds it until DISK_DONE.
 *  4. State that all nodes share changes only when a message or a view is delivered, for the
 *     sender too.
 *     The same deliveries in the same order give the same cml_hash() on every member whose state
 *     is whole.
 *  5. A step never blocks, never recurses; its work is bounded by the log's size and the members.
 *  6. Every kernel request gets exactly one reply per logical request, to the newest seq of it.
 *
 * One thread at a time per struct cmn.
 */
#ifndef CM_CORE_CMN_H
#define CM_CORE_CMN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/capacity.h"
#include "base/err.h"
#include "lib/format/disk.h"
#include "lib/format/kabi.h"
#include "lib/format/kmod.h"
#include "lib/format/legs_status.h"
#include "lib/format/wire.h"

#define CML_LOGS_MAX    CM_LOGS_MAX /* part of the protocol */
#define CML_LUIDS_MAX   4u
#define CML_PENDING_MAX 8u /* requests of one luid without an answer */
#define CMN_NODES_MAX   WIRE_NODES_MAX

struct cmn;
struct cml;

/* ---- the node ---- */

/* The logs that have tables in the cluster. Fixed layout: the next process reads it. */
struct cmn_usage {
	uint32_t place_count;
	struct {
		uint32_t nodeid;        /* 0 = free */
		uint32_t is_confirmed;  /* the directory has all its logs */
	} user[CMN_NODES_MAX];
	struct cmn_place {
		uint64_t uuid_hash;
		uint8_t users[(CMN_NODES_MAX + 7) / 8]; /* bits, by index in user */
	} place[CML_LOGS_MAX];
};

/* The nodes that may testify for this one; 0 = free. Fixed layout, like struct cmn_usage. */
struct cmn_proxies {
	uint32_t nodeid[CMN_NODES_MAX];
};

#define DOMAINS_MAX 64u		/* part of the protocol */

/* A missing domain has the value 0. When the map is full, the lowest value is replaced. */
struct domain_map {
	uint32_t domain[DOMAINS_MAX];
	uint64_t value[DOMAINS_MAX];
};

#define CMN_PV_READS_MAX 64u	/* in flight */

struct cmn_config {
	uint32_t nodeid;           /* > 0 */
	uint8_t boot_id[16];       /* /proc/sys/kernel/random/boot_id */
	uint8_t machine_id[16];    /* /etc/machine-id */
	uint8_t client;            /* enum wire_client */
	uint8_t fencing;           /* enum wire_fencing */
	/* one node without cluster software: nobody can prove another dead */
	bool is_local;
	uint32_t sticky_ms;        /* an idle mark stays this long; 5000 */
	uint32_t clear_batch_ms;   /* between two batches of clears; 1000 */
	uint32_t claim_retry_ms;   /* 1000 */
	uint32_t claim_sect;       /* of a short claim, the same on all nodes; 16 MiB */
	uint32_t resync_min_kib_s; /* of each mirror, below which it does not rest; 0 */
	uint32_t resend_ms;        /* chunk of a transfer; 2000 */
	uint32_t resume_ms;        /* a held RESUME is answered REFUSED after; 30000 */
	uint32_t leg_flush_ms;     /* POSTSUSPEND waits at most this for the legs; 5000 */
	/* A node without its daemon is killed after; 0 = never. I/O waits for it so long (60000),
	 * or none does: its kernel has the module, and all is in sync (300000). */
	uint32_t daemon_return_ms, daemon_return_kmod_ms;
	/* Buffers of 4 KiB that its logs share, to have more than a few pages under way; 128 */
	uint32_t pool_pages;
	/* Memory that survives the daemon but not the boot, zeroed when new; or NULL. Borrowed. */
	struct cmn_usage *usage;
	struct cmn_proxies *proxies;	/* likewise */
	struct domain_map *lost_domains;	/* likewise */
};

void cmn_config_defaults(struct cmn_config *config); /* as said above; the rest zero */

/* Returns 0 or -ENOMEM. */
int cmn_create(const struct cmn_config *config, struct cmn **out) CM_MUST_CHECK;
/* All logs are detached before (asserted). */
void cmn_destroy(struct cmn *cmn);

/* ---- proxy witnesses (doc/internals/proxies.md), for a host that sets cmn_config.proxies ---- */

/* With the summaries, lets a later cmirrord of this boot testify. Fixed layout; 0 = free. */
struct cmn_proxy_notes {
	uint64_t ring;				/* they are void in any other */
	uint32_t principal[CMN_NODES_MAX];	/* nodes outside that ring */
	uint32_t stopped[CMN_NODES_MAX];	/* those whose cmirrord is known to have ended */
};

/* Before the first step: load every witness file, and start only if all are intact. */
int cmn_proxy_load(struct cmn *cmn, const struct witness_summary *summary) CM_MUST_CHECK;
void cmn_proxy_start(struct cmn *cmn);
/* Likewise: load all the summaries that were stored with @notes, and then resume. */
int cmn_proxy_load_noted(struct cmn *cmn, const struct witness_summary *summary) CM_MUST_CHECK;
void cmn_proxy_resume(struct cmn *cmn, const struct cmn_proxy_notes *notes);
/* Then, and before each cmn_attach(): room for that log, and for @others. 0 or -ENOMEM. */
int cmn_proxy_reserve(struct cmn *cmn, uint32_t others) CM_MUST_CHECK;
/* Is it time to reserve again, before the next message? */
bool cmn_proxy_is_short(const struct cmn *cmn);
uint32_t cmn_proxy_count(const struct cmn *cmn);	/* of the logs in its table */
/* Has a summary found no room? Then this cmirrord answers for no other node. */
bool cmn_proxy_has_gap(const struct cmn *cmn);
/* This node has removed its files of @log, which is not attached. The next step tells others. */
void cmn_proxy_forget(struct cmn *cmn, uint64_t log);
bool cmn_is_proxy_of(const struct cmn *cmn, uint32_t nodeid);
/* Those nodes, for each @index below CMN_NODES_MAX; 0 for an unused one. */
uint32_t cmn_proxy_principal(const struct cmn *cmn, uint32_t index);
const struct witness_summary *cmn_proxy_summary(const struct cmn *cmn, const char *uuid);
/* Iterates over all of them: *@at is 0 at first, and NULL is the end. */
const struct witness_summary *cmn_proxy_next(const struct cmn *cmn, uint32_t *at);

/* ---- a log ---- */

struct cml_config {
	char uuid[KABI_UUID_BYTES];
	bool is_core;        /* no log device */
	uint64_t dev_bytes;  /* of the log device; 0 for core */
	struct kabi_ctr ctr; /* geometry, sync word, gen, legs */
	/*
	 * Memory that survives the daemon but not the boot: cml_persist_bytes(), zeroed when new;
	 * page aligned. Borrowed until cml_destroy(). persist_is_old: written by a former process
	 * of this boot.
	 */
	void *persist;
	bool persist_is_old;
	/* What this node's witness file holds; count 0 = nothing. */
	struct leg_record witness;
	struct leg_domains domains;
	/* This log replaces one of another shape, of which cml_has_run() was true. */
	bool has_run;
	void *owner; /* for cml_owner() */
};

size_t cml_persist_bytes(uint64_t region_count);

/*
 * Returns 0 and *out, or with @err: -ENOMEM, CM_E_DISK_GEOMETRY, CM_E_DISK_SPACE (texts of
 * disk_geom_init()),
 * CM_E_DISK_UUID (old persist memory of another log or geometry).
 */
int cml_create(const struct cml_config *config, struct cml **out,
	       struct cm_errmsg *err) CM_MUST_CHECK;
/* Only when detached. */
void cml_destroy(struct cml *log);

void *cml_owner(const struct cml *log);

/* 0, or -ENOSPC (CML_LOGS_MAX), -EEXIST (uuid known). */
int cmn_attach(struct cmn *cmn, struct cml *log) CM_MUST_CHECK;
/* Only when cml_is_idle() (asserted). */
void cmn_detach(struct cmn *cmn, struct cml *log);
struct cml *cmn_find(const struct cmn *cmn, const char *uuid); /* or NULL */

/*
 * A CTR was accepted: the kernel has an instance. The same luid again is the same instance (a
 * replay). 0, or -ENOSPC (CML_LUIDS_MAX), -EBUSY (another geometry than the log's: @err).
 */
int cml_instance_add(struct cml *log, uint64_t luid, const struct kabi_ctr *ctr,
		     struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * The kernel has sent CTR of this instance again, though it was answered: it seems to run, and
 * nothing in persist memory says so. What is marked in the own slot may then be under way.
 */
void cml_instance_again(struct cml *log, uint64_t luid);
/*
 * Before cml_instance_add() of a table that is known to be new: what persist memory says of this
 * luid is of a former table at its address, which went without this process having known it.
 */
void cml_instance_forget(struct cml *log, uint64_t luid);
/* The same of an instance of the module dm-log-cmirror. Its requests come by CMN_EV_KMOD. */
int cml_instance_add_kmod(struct cml *log, uint64_t luid, const struct kabi_ctr *ctr,
			  struct cm_errmsg *err) CM_MUST_CHECK;
bool cml_instance_known(const struct cml *log, uint64_t luid);
/*
 * DTR. Pending requests of it are dropped. An instance that still runs (a lost POSTSUSPEND) is
 * stopped first: call it inside a CM_EV_DTR step, not directly.
 */

/* No instance, nothing under way on disk, not a member: may be detached. */
bool cml_is_idle(const struct cml *log);

/* This node has been a member, and has had a table of the mirror ever since. */
bool cml_has_run(const struct cml *log);

/* ---- events ---- */

enum cmn_ev_type {
	/* a request of an instance of @log; not CTR, GET_REGION_SIZE (the host answers these) */
	CMN_EV_KERNEL,
	/* @look of an instance of the module: after each NEWS, after a REPLY to its RESUME, and
	 * when a daemon finds it. With CMIRROR_ASK_STOP its KMOD_MARKS come before. */
	CMN_EV_KMOD,
	/* @id = first region, @buf, @len_bytes: the slot's bits of a stopped instance of the
	 * module, all of them, in chunks from region 0 on */
	CMN_EV_KMOD_MARKS,
	CMN_EV_VIEW, /* from the provider; same nr again = only usable/quorate/node_lock changed */
	CMN_EV_MSG,  /* delivered message, own ones too */
	CMN_EV_DISK_DONE,    /* @id, @result of a DISK_READ or DISK_WRITE of @log */
	CMN_EV_OWNED,        /* @log: its `oos` resource is owned (result 0) */
	CMN_EV_DEAD,         /* @nodeid is proven dead (result 0) */
	CMN_EV_LEGS_FLUSHED, /* @log, @id, @result of a FLUSH_LEGS */
	CMN_EV_LEGS_KNOWN, /* @log: FLUSH_LEGS can be served from now on (result 0) or no longer */
	/* @id = how many kernel instances of a former daemon of this boot have not come back: from
	 * the files in /run and the live tables, before the first VIEW and whenever it changes.
	 * One has come back when cml_instance_add() has been called for it, not before. */
	CMN_EV_ORPHANS,
	/* Of an administrator, each only when cml_may_...() has just said 0 (asserted). @throttle
	 * of @log is to be @id (wire.h) on all nodes. Void when a view overtakes it: ask again. */
	CMN_EV_THROTTLE,
	/* The regions in @buf, @len_bytes (1 to WIRE_BLOB_MAX), which begin with region @id (a
	 * multiple of 8, within @log), are to go out of sync. */
	CMN_EV_SUSPECT,
	/* The administrator confirms that the machines which had @nodeid before its present one
	 * are off. It takes effect on a log's coordinator; no message is sent. */
	CMN_EV_CONFIRM_OFF,
	CMN_EV_PIN,		/* @pin; poll cml_legs_status() for the result */
	CMN_EV_UNPIN,
	/* I/O to @legs has failed here, with @result if known. The module reports by itself. */
	CMN_EV_LEGS_FAILED,
	CMN_EV_LEGS_LAG,	/* a flush has ended on some legs, but has not succeeded on @legs */
	CMN_EV_LEG_DOMAINS,	/* @domains replaces those of cml_config */
	/* Of the failed legs, exactly @legs work here, and those in the mask @id need a comparison
	 * before they return. With a @drained_epoch, it holds only while cml_legs_status() shows
	 * that epoch. Repeat at will. */
	CMN_EV_LEGS_REACHABLE,
	/* @comparison; the regions that differ are given as for CMN_EV_SUSPECT, if there are any.
	 * cml_legs_status() shows whether it was accepted. */
	CMN_EV_LEG_COMPARED,
	/* LVM's metadata marks @legs as stale. It was read under the VG lock, after the question
	 * @id had appeared in cml_legs_status(). Marks that do not suffice leave it open. At a
	 * start, those of @legs that are in @offline do not return by themselves, and @missing has
	 * the legs with a PV that this reading did not see. */
	CMN_EV_LEGS_MARKED,
	/* @legs, when cml_may_offline() or cml_may_online() has just returned 0. A new view can
	 * cancel it: watch cml_legs_status(), and ask again. */
	CMN_EV_LEGS_OFFLINE,
	CMN_EV_LEGS_ONLINE,
	CMN_EV_WITNESS_DONE,	/* @result of a WITNESS; after an error, 0 may follow */
	/* For a FETCH_MARKS: @id = first region (a multiple of 8), @buf, @len_bytes (at most
	 * WIRE_BLOB_MAX). A last event has @len_bytes 0 and a @result. */
	CMN_EV_MARKS_FETCHED,
	CMN_EV_PV_READ,		/* @id, @result of a READ_PV */
	CMN_EV_PV_ERROR,	/* another program's flush of PV @id has failed, but it answers */
	CMN_EV_FOREIGN_STORED,	/* the @summary of a FOREIGN_WITNESS is durable; no @log */
	CMN_EV_TIMER, /* cmn_deadline_ms() has come */
};

struct cmn_event {
	enum cmn_ev_type type;
	uint64_t now_ms;
	struct cml *log;
	const struct kabi_req *req;
	const struct kmod_look *look;
	struct {
		uint64_t nr;
		const uint32_t *member;
		uint32_t member_count;
		const uint32_t *idle; /* nodes that are known to run no cmirrord */
		uint32_t idle_count;
		uint64_t ring; /* changes when a node joins or leaves those two; 0 = unknown */
		bool usable; /* quorate or the remainder of a shutdown, own node lock held */
		bool quorate;
		bool has_node_lock;
	} view;
	uint32_t nodeid; /* MSG: sender as the provider knows it; DEAD */
	const uint8_t *buf;
	size_t len_bytes;
	uint64_t id;
	int result;
	enum wire_throttle_kind throttle;
	uint32_t legs; /* a mask */
	uint64_t drained_epoch;
	uint32_t offline, missing;
	const struct legs_comparison *comparison;
	const struct cml_pin *pin;
	const struct witness_summary *summary;
	const struct leg_domains *domains;
	/* time(2), or 0. It orders THROTTLEs of different nodes, and dates changes of legs. */
	uint32_t time_s;
	/* Messages that SEND has handed over and the cluster has not taken yet. There must be room
	 * for some MiB of them: what can wait is sent only while there are less than that. */
	size_t queued_bytes;
};

/* ---- effects ---- */

enum cmn_fx_type {
	/* @reply to the kernel. To an instance of the module: RESUME = START, with the error or the
	 * place of cml_slot_where(); POSTSUSPEND = STOP_DONE; PRESUSPEND = nothing */
	CMN_FX_REPLY,
	CMN_FX_KMOD,       /* @push to the module: it holds when emit() returns */
	CMN_FX_SEND,       /* multicast @buf, @len_bytes */
	CMN_FX_DISK_READ,  /* @log, @id, @off, @len_bytes into @buf (the core's, until DISK_DONE) */
	CMN_FX_DISK_WRITE, /* the same from @buf; durable (FUA) before DISK_DONE */
	CMN_FX_OWN,        /* @log: ask for its oos resource; ends in CMN_EV_OWNED */
	CMN_FX_DISOWN, /* give it up, or a request for it, or an orphan of a former process */
	CMN_FX_PROVE_DEAD,    /* @nodeid; ends in CMN_EV_DEAD, maybe never */
	CMN_FX_PROOF_RELEASE, /* @nodeid: done with the proof, or no longer wanted */
	CMN_FX_FLUSH_LEGS,    /* @log, @id: fsync every leg; ends in CMN_EV_LEGS_FLUSHED */
	CMN_FX_WAKE_KERNEL,   /* @log, @luid: one small read, kmirrord shall ask for work */
	CMN_FX_KILL_NODE,     /* @nodeid, @text: it is without its daemon for too long */
	CMN_FX_SELF_FENCE,    /* @text: this node's state is stale while its kernel writes */
	CMN_FX_JOURNAL,       /* @level, @text, @log or NULL: a line for people */
	CMN_FX_NOTICE,        /* @notice of @log and @nodeid, only for who watches */
	/* @log: store @record (borrowed) durably on this node's own disk. One at a time; ends in
	 * CMN_EV_WITNESS_DONE within 2 s, with an error if need be: writers wait for it. */
	CMN_FX_WITNESS,
	/* Add another node's @summary (borrowed) to the local disk. Only success is reported. */
	CMN_FX_FOREIGN_WITNESS,
	/* @log, @luid: read the running module's dirty bits; ends in CMN_EV_MARKS_FETCHED */
	CMN_FX_FETCH_MARKS,
	/* Keep @notes and all summaries until the next boot: completely, or not at all. */
	CMN_FX_PROXY_NOTES,
	/* Read the label of PV @id (pv_number.h); ends in CMN_EV_PV_READ, maybe never */
	CMN_FX_READ_PV,
};

enum cmn_notice_kind {
	CMN_NOTICE_WHOLE,		/* this node has got the state */
	CMN_NOTICE_GRANTED,	/* that node begins to copy a claim */
	CMN_NOTICE_COPIED,	/* it has ended one: @count regions came in sync */
	CMN_NOTICE_THROTTLED,	/* pause or limit have changed, as was asked there */
	CMN_NOTICE_LEG_FAILED,	/* there */
	CMN_NOTICE_LOG_FAILED,
	CMN_NOTICE_GONE,		/* a member went without LEAVE */
	CMN_NOTICE_DEAD,		/* its slot is merged, and its kernel proven dead */
	CMN_NOTICE_LEG_CHANGED,	/* leg number @count has another leg_condition() */
};

struct cmn_notice {
	enum cmn_notice_kind kind;
	uint64_t count;
	uint64_t oos_count;	/* now */
};

enum cmn_level { CMN_LG_ERR, CMN_LG_WARN, CMN_LG_INFO, CMN_LG_DBG };

struct cmn_effect {
	enum cmn_fx_type type;
	struct cml *log;
	const struct kabi_reply *reply;
	const struct kmod_push *push;
	uint8_t *buf;
	size_t len_bytes;
	uint64_t id;
	uint64_t off;
	uint64_t luid;
	uint32_t nodeid;
	/* DISK_*: the leg whose log copy is meant. The writes to several copies
	 * share one @buf and differ in @id. */
	uint32_t leg;
	/* FLUSH_LEGS: only these legs. Report those that fail first, by CMN_EV_LEGS_FAILED. */
	uint32_t legs;
	const struct leg_record *record;
	const struct witness_summary *summary;
	const struct cmn_proxy_notes *notes;
	struct cmn_notice notice;
	enum cmn_level level;
	const char *text;
};

typedef void cmn_emit_fn(void *host, const struct cmn_effect *fx);

/* One event. Effects come out through @emit before it returns. */
void cmn_step(struct cmn *cmn, const struct cmn_event *ev, cmn_emit_fn *emit, void *host);

/*
 * When CMN_EV_TIMER is due, in ms of now_ms; UINT64_MAX = never. Ask after each step, and keep the
 * soonest answer until the timer has come: some count from the last event. It may come in vain.
 */
uint64_t cmn_deadline_ms(const struct cmn *cmn);

/*
 * DTR of @luid, as a step: stops the instance if it still runs. The reply to the DTR is the host's.
 */
void cmn_instance_del(struct cmn *cmn, struct cml *log, uint64_t luid, uint64_t now_ms,
		      cmn_emit_fn *emit, void *host);

/* ---- questions (no effects, no change) ---- */

enum cml_state {
	CML_ST_IDLE, /* no instance runs */
	/* a RESUME waits: view, lock, or we found the membership and read the log device */
	CML_ST_OPENING,
	CML_ST_JOINING, /* JOIN sent or delivered; state and slot on their way */
	CML_ST_ACTIVE,
	CML_ST_LEAVING, /* the last POSTSUSPEND waits for flush, slot, export */
	CML_ST_FAILED,  /* log device lost: marks are refused with -EIO */
	CML_ST_REFUSED, /* a RESUME could not be served in time */
};
const char *cml_state_name(enum cml_state state);

struct cml_stats {
	uint64_t requests, replies, retries;
	uint64_t marks;     /* regions marked by MARK and FLUSH */
	uint64_t marks_hot; /* of these, those already durable in the slot: no write, no message */
	uint64_t slot_writes, oos_writes, sb_writes, reads; /* pages */
	uint64_t sent_msgs, received_msgs;
	uint64_t claims, claims_failed, regions_resynced, voids;
	uint64_t leg_flushes;
};

struct cml_member {
	uint32_t nodeid;
	bool is_whole;     /* its state transfer is finished */
	bool is_gone;      /* its daemon is not in the view; its kernel may run */
	bool needs_resume; /* stock client: suspend and resume its table before recovery (L1) */
	bool leg_failed;
	bool log_failed; /* its own path to the log device */
	uint32_t slot; /* 0xffffffff = none yet */
	uint8_t client;
};

struct cml_claimed {
	uint32_t nodeid;
	bool is_granted;
	uint64_t lo, hi;
};

struct cml_status {
	enum cml_state state;
	const char *why; /* what it waits for, one phrase; "" when nothing */
	uint64_t region_count, in_sync_count;
	uint32_t region_size_sect;
	uint32_t coordinator; /* 0 = none */
	bool owns_oos;
	uint32_t member_count;
	struct cml_member member[CMN_NODES_MAX];
	uint32_t claim_count, own_claim_count; /* under way; of these granted to this node */
	struct cml_claimed claim[2 * CMN_NODES_MAX];
	uint32_t unproven_count; /* dead or daemonless nodes whose slot is not merged yet */
	uint64_t mark_count;		/* bits in the own slot */
	uint32_t gen;
	uint64_t epoch;
	bool log_failed; /* the device, or a table of this node that was told so */
	bool holds_writes; /* such a table is there, and the device is well again */
	/* A table of this node has, or may have, regions that it writes to one leg only, or holds
	 * all writes because its log failed: once suspended it must not be resumed; load another
	 * one. */
	bool needs_reload;
	/* Of these the first: a table was told that a region is not in sync, and has written it to
	 * the first leg alone, maybe. */
	bool has_passed_by;
	bool is_whole;		/* else in_sync_count is 0 */
	bool is_suspect_sent;	/* a CMN_EV_SUSPECT has not been delivered yet */
	struct cml_stats stats;
};
/* Its cost does not grow with the regions: it is asked every second, between requests. */
void cml_status(const struct cml *log, struct cml_status *status);
const char *cml_uuid(const struct cml *log);

void cml_legs_status(const struct cml *log, struct cml_legs_status *status);
/* 0; or with @err -EINVAL (no such leg), -EAGAIN (no quorum, or not
 * joined); the first also -EBUSY (no current leg or log copy would remain). */
int cml_may_offline(const struct cml *log, uint32_t legs, struct cm_errmsg *err) CM_MUST_CHECK;
int cml_may_online(const struct cml *log, uint32_t legs, struct cm_errmsg *err) CM_MUST_CHECK;

/* Why regions that are, or may be, out of sync are not being synchronized. */
enum cml_wait_cause {
	CML_WAIT_NONE,
	CML_WAIT_QUORUM,
	CML_WAIT_MEMBERSHIP,	/* the membership is changing, or this node lacks its node lock */
	CML_WAIT_REPLACED,	/* another machine has the id of the node, which was not fenced */
	CML_WAIT_LOG_FAILED,	/* on the coordinator */
	CML_WAIT_FENCING,	/* the node left the membership without leaving the log */
	CML_WAIT_MERGE,		/* the coordinator has yet to merge a stopped node's dirty bits */
	CML_WAIT_LEG_FAILED,
	CML_WAIT_LEGS_DIFFER,	/* the node has not acknowledged the present leg states */
	CML_WAIT_JOINING,
	CML_WAIT_SUSPENDING,
	CML_WAIT_LOG_WRITE,	/* the coordinator has yet to store the out-of-sync bitmap */
	CML_WAIT_PAUSED,
	CML_WAIT_RESUME,	/* the node's table must be suspended and resumed */
	CML_WAIT_STALLED,	/* none of the above, but no progress for CML_STALL_MS */
	CML_WAIT_END
};
#define CML_STALL_MS 60000u

struct cml_wait {
	enum cml_wait_cause cause;
	uint32_t nodeid; /* that recovery waits for; 0 = no particular node */
};
/* The first cause that applies; none until this node has fully joined (see cml_status.why). */
struct cml_wait cml_recovery_wait(const struct cml *log);
const char *cml_wait_name(enum cml_wait_cause cause);
/* Are the dirty bits of a former machine with this node id still to be merged? */
bool cml_has_replaced(const struct cml *log, uint32_t nodeid);

/* What holds now (wire.h). It ends when a node with the stock client joins. */
uint32_t cml_throttle(const struct cml *log, enum wire_throttle_kind kind);
/* From a log to the one that is made for its new shape, before that one's first event. */
struct cml_throttles {
	struct wire_throttle of[WIRE_THROTTLE_END]; /* serial 0 = nothing yet */
};
void cml_throttles_get(const struct cml *log, struct cml_throttles *out);
void cml_throttles_put(struct cml *log, const struct cml_throttles *throttles);
/* 0; or with @err -EAGAIN (no quorum, or no whole member now); the first also
 * -EOPNOTSUPP (a member has the stock client), the second -EIO (a leg or the log has failed). */
int cml_may_throttle(const struct cml *log, struct cm_errmsg *err) CM_MUST_CHECK;
int cml_may_suspect(const struct cml *log, struct cm_errmsg *err) CM_MUST_CHECK;
/* How many of the regions lo <= r < hi <= region count are out of sync. */
uint64_t cml_oos_count(const struct cml *log, uint64_t lo, uint64_t hi);
/* Likewise, marked by this node; of the module's marks nothing is known. */
uint64_t cml_mark_count(const struct cml *log, uint64_t lo, uint64_t hi);

/* Where this node's slot is, for the module. During a REPLY to RESUME it is there, unless that goes
 * to an instance that ran before we did and ends before we have joined: false, and no START. */
struct cml_slot_where {
	uint32_t slot;
	uint64_t off; /* byte of its first page on the log device; 0 of a core log */
	uint64_t epoch, uuid_hash;
};
bool cml_slot_where(const struct cml *log, struct cml_slot_where *out);
bool cml_is_core(const struct cml *log);

/*
 * Hash of the replicated state; equal on all whole members at equal delivery index. 0 when not
 * whole.
 */
uint64_t cml_hash(const struct cml *log);
bool cml_is_whole(const struct cml *log); /* a member that has the replicated state */

/*
 * Hash of all that decides what the node does with its next event, its logs included. Only for
 * comparing moments of one process: addresses are in it. Two that differ may yet do the same.
 */
uint64_t cmn_digest(const struct cmn *cmn);

/* Read-only look at single regions, for tests, the simulator's checks, and `cmirrorctl dump`. */
bool cml_region_is_oos(const struct cml *log, uint64_t region_nr);
bool cml_region_is_marked(const struct cml *log,
			  uint64_t region_nr); /* bit in the own slot, memory */
bool cml_region_is_claimed(const struct cml *log, uint64_t region_nr);

/*
 * Why nobody may activate on this node now: peers without a common protocol, different fencing
 * words, no quorum, no node lock, view not settled. Returns 0 (fine) or a code with @err: one
 * line naming the node and the cure. CM_E_CLU_NO_QUORUM, CM_E_CLU_VERSION, CM_E_CLU_NO_FENCING,
 * -EAGAIN (settling, ask again).
 */
int cmn_check(const struct cmn *cmn, struct cm_errmsg *err) CM_MUST_CHECK;

/* The mirrors that are active in the cluster, and the number at which more are refused. */
struct cmn_room {
	uint32_t used, limit;
};
struct cmn_room cmn_room(struct cmn *cmn);

/* May the log @uuid be activated? "" stands for a new one. Returns 0, or -ENOSPC with @err. */
int cmn_check_room(struct cmn *cmn, const char *uuid, struct cm_errmsg *err) CM_MUST_CHECK;

/* What a node of this view has said of itself; NULL = nothing yet. Until the next step. */
const struct wire_hello *cmn_hello_of(struct cmn *cmn, uint32_t nodeid);
/* The same, also for a node that has left while it ran a log; zeros if it has said nothing. */
const struct wire_hello *cmn_last_hello_of(struct cmn *cmn, uint32_t nodeid);

/* Some log has a running instance here. */
bool cmn_has_live(const struct cmn *cmn);
/* Has any node whose daemon is in this view the log @uuid running? Not one that still reads it. */
bool cmn_is_log_run(struct cmn *cmn, const char *uuid);

#endif
