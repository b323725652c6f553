/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_int.h - the inside of lib/core. Nothing outside lib/core includes it.
 *
 * Who writes what:
 *	cmn.c		step, sending, proofs of death; cmn_pump.c which logs go on after an event
 *	cmn_view.c	views, peers (HELLO), the directory of logs; cmn_index.c finds a uuid
 *	cml.c		create, destroy, status, hash
 *	cml_inst.c	kernel instances: RESUME, PRESUSPEND, POSTSUSPEND
 *	cml_req.c	the other kernel requests; cml_pend.c those that wait
 *	cml_slot.c	the own slot: marks, group commit, lazy clears
 *	cml_recent.h	which marks are too young to go
 *	cml_oos.c	the out-of-sync bitmap, replicated, and its pages
 *	cml_pages.c	which pages of these two bitmaps are on disk (a header of its own)
 *	cml_sb.c	the superblock
 *	cml_io.c	pages under way; cml_probe.c the log device has failed here: is it back?
 *	cml_open.c	the founder reads and imports; cml_decide.c who is right
 *	cml_export.c	the last leaver exports
 *	cml_member.c	JOIN, LEAVE, SLOT, who is gone
 *	cml_handover.c	who is coordinator; whose log failed
 *	cml_xfer.c	state transfer to joiners
 *	cml_claim.c	claims: propose, acknowledge, void, release; cml_work.c the claimant's side
 *	cml_pace.c	how much and how often is claimed (a header of its own)
 *	cml_admin.c	what an administrator asks: pause, limit, another copy
 *	cml_merge.c	slots of the dead
 *	cml_wait.c	why recovery is waiting
 *	legs_*.c	leg states and log copies (legs_int.h)
 *	cml_pump.c	after each event: whatever can go on, goes on
 */
#ifndef CM_CORE_CML_INT_H
#define CM_CORE_CML_INT_H

#include "base/bits.h"
#include "base/buf.h"
#include "lib/core/cml_pace.h"
#include "lib/core/cml_pages.h"
#include "lib/core/cml_recent.h"
#include "lib/core/cmn.h"
#include "lib/core/cmn_index.h"
#include "lib/core/domains.h"
#include "lib/core/legs_int.h"
#include "lib/core/proxy.h"
#include "lib/core/pv_poll.h"
#include "lib/format/wire_tables.h"

#define CML_NO_SLOT       0xffffffffu
#define CML_IO_MAX        32u /* page requests under way per log */
#define CML_IO_OWN        5u  /* of these with a buffer of its own; the rest borrow one */
#define CML_CLAIMS_MAX    (2u * CMN_NODES_MAX)
#define CML_TOKENS_MAX    64u /* per luid; more = "every region" */
#define CML_CLAIM_BYTES   (WIRE_CLAIM_REGIONS_MAX / 8u)
#define CML_XFER_WINDOW   4u            /* chunks under way to a joiner */
#define CMN_BULK_BYTES (1u << 20)	/* state and merges wait while so much is queued */
#define CML_DISK_RETRY_MS 500u
#define CML_DISK_RETRIES  6u

/* ---- kernel instances ---- */

enum cml_inst_state {
	CML_INST_NEW,      /* CTR only */
	CML_INST_RESUMING, /* RESUME waits */
	CML_INST_RUNNING,
	CML_INST_PRESUSPENDED, /* still writes until POSTSUSPEND */
	CML_INST_STOPPING,     /* POSTSUSPEND waits */
	CML_INST_SUSPENDED,
	CML_INST_REFUSED,
};

/*
 * What lies in persist memory, per luid. Fixed layout: read by the next process of the same binary
 * or a later one.
 */
struct cml_persist_inst {
	uint64_t luid;
	uint64_t assigned; /* region handed to its recovery + 1; 0 = none */
	uint32_t is_used;
	uint32_t is_running; /* RESUME was answered, POSTSUSPEND was not */
	/* Its table may have NOSYNC entries, which only another table gets rid of: IN_SYNC = 0 was
	 * answered to it, or a write of it failed on a leg. */
	uint32_t has_nosync;
	/* It was told that the log has failed: its kernel holds all writes until it is replaced. */
	uint32_t has_failed_log;
};

struct cml_persist {
	uint64_t magic;
	uint64_t uuid_hash;
	uint64_t region_count;
	uint64_t seq; /* of the node's messages: a restarted daemon goes on above it */
	struct cml_persist_inst inst[CML_LUIDS_MAX];
	/* behind it: the truly-dirty bitmap */
};
#define CML_PERSIST_MAGIC 0x316c7265706d43ull

struct cml_pending {
	bool is_used;
	bool needs_void; /* answered when void_seq is delivered */
	uint32_t type;
	uint32_t seq;
	uint32_t region_count;
	uint64_t region_nr[KABI_REGIONS_MAX];
	uint64_t void_seq; /* of the last VOID it sent */
	uint64_t need_gen; /* mark_gen when it was marked; 0 = not marked yet */
	bool is_marked;
	uint64_t since_ms;
};

struct cml_token {
	uint64_t region_nr;
	bool in_sync;
};

struct cml_inst {
	bool is_used;
	uint64_t luid;
	enum cml_inst_state state;
	uint8_t client;     /* enum wire_client */
	bool is_replay;     /* its RESUME replays one that a former daemon answered */
	/* It was told to run while another table did: it is loaded only, and somebody asked it for
	 * its status. The RESUME that counts is still to come. */
	bool is_early;
	/* Its table says that all is in sync ("nosync"), and nobody has run the log since. */
	bool is_sync_said;
	uint64_t bound;     /* upper bound of the kernel's in_sync_hint (L1) */
	bool wants_work;    /* asked for resync work and got none */
	/* MARK or FLUSH seen since the last IS_REMOTE: the next IS_REMOTE is of a later pass */
	bool pass_has_marked;
	struct cml_token token[CML_TOKENS_MAX];
	uint32_t token_count;
	bool tokens_overflow;
	bool has_tokenless_write; /* reads overflow the tokens, too */
	uint64_t admitted; /* region + 1 of a write, if the last request of its pass admitted it */
	struct leg_layout layout;
	bool is_barred; /* its layout is outdated, and it gets no more marks */
	struct cml_pending pending[CML_PENDING_MAX];
};

/* ---- pages under way ---- */

enum cml_io_kind {
	CML_IO_OPEN,       /* founder's script; arg = step-local */
	CML_IO_SLOT,       /* own slot, write; arg = page */
	CML_IO_SLOT_READ,  /* own slot, read at join; arg = page */
	CML_IO_OOS,        /* write; arg = page */
	CML_IO_SB,         /* write */
	CML_IO_TAKEOVER,   /* read by a new coordinator; arg = number in its step */
	CML_IO_MERGE_READ, /* page of a dead slot; arg = page */
	CML_IO_MERGE_CLEAR,
	CML_IO_EXPORT,
	CML_IO_PROBE, /* read; the log has failed */
	CML_IO_SURVEY, /* leg record, read by the founder; arg = legs_record_arg() */
	CML_IO_CHECK,  /* the same of a returning leg */
	CML_IO_RECORD, /* write; arg = place */
	CML_IO_COPY,   /* to the joining log copies; arg as for MERGE_CLEAR */
	CML_IO_TEST,   /* write of the scratch block; arg = leg */
};

struct cml_io {
	bool is_used;
	enum cml_io_kind kind;
	bool is_write;
	bool is_late; /* it is done, but a copy that it no longer needs still has its page */
	bool is_old;  /* a write from before this generation of the legs */
	uint32_t arg;
	uint32_t gen; /* MERGE_READ, MERGE_CLEAR: of which merge */
	uint32_t tries;
	uint32_t sent, pending, failed; /* log copies, in this try */
	int error;
	uint64_t retry_ms; /* 0 = under way; else when to submit again */
	uint64_t off;
	uint32_t len_bytes;
	uint8_t *page; /* DISK_PAGE_BYTES, aligned; a borrowed one only while is_used */
};

/* ---- replicated state ---- */

struct cml_mem {
	bool is_used;
	bool is_whole;
	uint32_t nodeid;
	uint64_t join_seq;
	uint8_t client;
	bool is_presuspended;
	bool is_leg_failed;
	bool is_log_failed; /* its own path to the log device */
	bool is_replay;
	uint64_t resume_epoch; /* log->merge_epoch its kernel has resumed at */
	/* not replicated */
	struct wire_leg_ack leg_ack;
	struct wire_leg_tested tested;
	uint64_t cut_off_until_ms;
	bool is_reserved_out;
};

struct cml_claim {
	uint64_t id; /* 0 = free */
	uint32_t nodeid;
	uint64_t lo, hi;
	uint64_t view; /* of the PROPOSE */
	bool is_granted;
	bool is_exclusive; /* it copies to a current leg: once granted, no region leaves it */
	bool is_spoiled;   /* its RELEASE sets nothing in sync */
	bool has_waiter;   /* exclusive, and asked to end early; not replicated */
	uint64_t since_ms; /* of its PROPOSE, by our clock; not replicated */
	uint32_t patience_ms; /* a write that waited so long in a kernel of the module may end it */
	/* Our ACK is due when our kernel has frozen it (the module), or writes nothing there any
	 * more (stock); not replicated. */
	bool waits_kernel, waits_idle;
	uint8_t voided[CML_CLAIM_BYTES]; /* by cml_void_ask(); not replicated */
	uint32_t ack_count; /* who must acknowledge, and has not */
	uint32_t ack_from[CMN_NODES_MAX];
	uint8_t out[CML_CLAIM_BYTES]; /* left the claim: truly dirty, voided, redirtied */
};

/* The claimant's own side of a claim. */
struct cml_work {
	uint64_t claim_id; /* 0 = none */
	bool is_kernels; /* the module has all of it, and says when it is copied */
	bool has_yielded; /* it was long, and is given up for a writer */
	uint64_t granted_ms;
	uint64_t next;     /* first region not handed out yet */
	uint64_t assigned; /* + 1, handed to our kernel; 0 = none */
	uint64_t assigned_luid;
	uint8_t done[CML_CLAIM_BYTES];
	bool is_releasing; /* legs are being flushed, or RELEASE is under way */
	bool is_flushed;
	bool is_sent; /* RELEASE is on its way */
	uint64_t flush_id;
};
#define CML_WORKS 2u /* the next claim is proposed when half of one is done */

enum cml_merge_state {
	CML_MERGE_NONE,
	CML_MERGE_UNPROVEN,
	CML_MERGE_PROVEN,    /* reading its pages, sending MERGE */
	CML_MERGE_READ,      /* all sent; waits for own delivery and durable OOS */
	CML_MERGE_ANNOUNCED, /* MERGED sent; waits for every MERGED_ACK */
	CML_MERGE_CLEARING,  /* slot pages and superblock */
};

struct cml_gone { /* per slot; what its node was when this member saw it go */
	bool was_kmod;
	bool was_follower; /* not the coordinator */
};

struct cml_merge { /* per slot; the coordinator's work, not replicated */
	enum cml_merge_state state;
	uint32_t nodeid;
	bool is_asked;    /* PROVE_DEAD sent */
	uint32_t gen; /* of this merge; 0 = none. Page requests of another are ignored */
	uint32_t page_nr; /* next page to read or clear */
	uint32_t pages_busy;
	uint64_t sent_seq; /* of the last MERGE */
	uint64_t oos_gen;  /* OOS must be durable up to this */
	bool is_heard;     /* our MERGED has been delivered, and is to be acknowledged by: */
	uint32_t ack_count;
	uint32_t ack_from[CMN_NODES_MAX];
	uint64_t gone_since_ms;
	bool is_killed;
	bool is_told;   /* that another machine has its number */
	bool is_kmod;	   /* its node ran this log with the module when it went */
};

enum cml_open_step {
	CML_OPEN_NONE,
	CML_OPEN_OWN, /* wait for the oos lock */
	CML_OPEN_READ_SB,
	CML_OPEN_READ_CLASSIC,
	CML_OPEN_READ_OOS,
	CML_OPEN_WRITE_OOS, /* import from here on */
	CML_OPEN_WRITE_SLOTS,
	CML_OPEN_WRITE_IMPORT,
	CML_OPEN_WRITE_POISON,
	CML_OPEN_WRITE_ACTIVE,
	CML_OPEN_SLOT,     /* own slot into the superblock */
	CML_OPEN_SLOT_BOTH, /* and into its other copy */
	CML_OPEN_SETTLE,   /* wait until everybody in this view has said whether he has the state */
	CML_OPEN_ANNOUNCE, /* SLOT sent to ourselves */
	CML_OPEN_STUCK,    /* cannot tell who is right, and our kernel runs: it waits */
	CML_OPEN_READ_LEGS,
	CML_OPEN_WRITE_LEGS,
};

struct cml_open {
	enum cml_open_step step;
	uint32_t page_nr;
	uint32_t busy;
	int sb_result[2]; /* of reading and decoding it; sb[i] is there when 0 */
	bool sb_unread[2]; /* by an error of the device: its bytes may be good */
	struct disk_sb sb[2];
	int classic_result;
	struct disk_classic classic;
	uint64_t barrier_seq; /* the first that we could send under the lock */
	enum cml_open_step first_write; /* the step after WRITE_LEGS */
	bool is_import;
	bool is_oos_bad; /* a page could not be read: what memory has is not on disk */
};

enum cml_takeover_step {
	CML_TAKE_NONE,
	CML_TAKE_OWN,
	CML_TAKE_CHECK, /* a read has failed: block 0 tells whether it was the page or the device */
	CML_TAKE_READ_SB,
	CML_TAKE_READ_SLOTS, /* that are in use on disk, and not by what we have heard */
	CML_TAKE_READ_OOS,
	CML_TAKE_SENT,
	CML_TAKE_DONE
};

struct cml_takeover {
	enum cml_takeover_step step;
	uint32_t page_nr, busy;
	bool is_unheard[DISK_SLOTS_MAX];
	bool has_sb;
	uint64_t newest_sb; /* seq of the newest good copy; 0 = none */
	bool is_checked; /* the device answers: what cannot be read is damaged */
	uint64_t last_seq; /* of the final DISK_OOS */
	uint64_t oos_gen;  /* durable before a superblock forgets the slots that were read */
	uint64_t sb_change; /* of the first superblock: durable before anybody becomes whole */
};

struct cml_xfer {        /* the coordinator's side; one joiner at a time */
	uint32_t nodeid; /* 0 = none */
	uint64_t join_seq;
	uint32_t slot;
	bool slot_asked, slot_sent;
	uint64_t slot_change; /* sb_change that carries it */
	bool tables_fresh;
	uint32_t next; /* chunk to send next */
	uint32_t busy; /* sent, not delivered */
	uint32_t delivered;
	bool is_done_sent;
	bool resend[2 + DISK_REGIONS_MAX / (WIRE_BLOB_MAX * 8u)];
};

enum cml_leave_step {
	CML_LEAVE_NONE,
	CML_LEAVE_FLUSH, /* legs */
	CML_LEAVE_OOS,   /* what could not be dropped goes out of sync, durably */
	CML_LEAVE_SLOT,  /* cleared slot pages under way */
	CML_LEAVE_DRAIN, /* coordinator: OOS and superblock writes end */
	CML_LEAVE_EXPORT,
	CML_LEAVE_SENT, /* LEAVE multicast */
};

struct cml_leave {
	enum cml_leave_step step;
	uint64_t since_ms;
	uint64_t flush_id;
	uint64_t flush_took_ms;	/* the TICK that follows has a limit of its own */
	bool is_flushed;
	bool needs_seal;
	bool has_nosync;  /* a table that stops may have failed writes: its marks go out of sync */
	bool is_last;     /* nobody else, everybody accounted for: export */
	bool is_answered; /* before LEAVE: a write of the slot hangs */
	uint64_t oos_seq; /* of the last OOS_SET sent */
	uint64_t tell_from; /* a region: marks from there on are still to be sent so */
	uint32_t export_block, export_busy;
	uint8_t export_step;
};

/* The running instance of the module dm-log-cmirror, and what it was told last. */
struct cml_km {
	uint64_t luid; /* 0 = none: the slot is ours */
	uint8_t mode;
	bool oos_durable;
	bool may_balance;
	bool copies_lost; /* it is copying for a claim that nobody knows any more */
	uint64_t wanted; /* region + 1 for whose copy a read waits, or 0 */
	uint64_t oos_lo, oos_hi; /* changed since */
};

struct cml_admin {
	struct cml_throttles said;
	uint32_t serial[WIRE_THROTTLE_END];	      /* the highest heard, or given here */
	bool is_due;				      /* to be said again */
	uint64_t next_us;			      /* under a limit: no claim before */
	uint64_t suspect_seq;			      /* of the last OOS_SET that was asked for */
};

struct cml {
	struct cmn *cmn;
	uint64_t due_ms; /* its earliest deadline since its last timer */
	struct cml_config cfg;
	uint64_t region_count;
	uint64_t uuid_hash;
	enum cml_state state;
	char why[96];
	struct cml_persist *persist;
	struct cml_inst inst[CML_LUIDS_MAX];

	struct cml_km km;

	/* own slot */
	struct disk_geom geom;
	uint32_t slot;   /* CML_NO_SLOT */
	bool knows_past;   /* of the instances of this boot: from /run, or by having served them */
	bool may_run;      /* a stock instance of which persist memory does not know */
	bool slot_ready;   /* its pages were read */
	bool slot_is_read; /* they are being read */
	uint32_t slot_read_next, slot_read_busy;
	uint32_t slot_read_stale; /* reads under way that nobody waits for any more */
	uint64_t mark_count;            /* weight of marks */
	struct bits marks;  /* image of the own slot */
	struct bits dirty;  /* truly dirty; in persist memory */
	struct cml_recent recent;
	struct cml_pages slot_pages;
	uint64_t mark_gen; /* + 1 with each new mark */
	bool legs_known;
	bool batch_flushing;
	uint64_t batch_flush_id, batch_due_ms;
	uint64_t flush_id_last;

	/* replicated */
	struct bits oos;
	uint64_t oos_count; /* weight of oos */
	uint64_t oos_first; /* its lowest bit; the region count when there is none */
	uint64_t oos_gen;   /* + 1 with each delivered change that sets bits */
	uint64_t oos_durable;
	/* Its coordinator is gone, and the next one has not said what is on disk; not in tables. */
	bool oos_is_orphan;
	uint64_t merge_epoch;
	uint64_t epoch;
	uint32_t sb_flags;
	uint32_t coordinator;
	uint64_t last_change;
	struct disk_slot slots[DISK_SLOTS_MAX];
	struct cml_mem mem[CMN_NODES_MAX];
	struct cml_claim claim[CML_CLAIMS_MAX];
	bool has_tables; /* the above is the members' state, not ours alone */

	/* coordinator */
	uint64_t handover_seq; /* of our HANDOVER under way; 0 = none */
	bool owns_oos, own_asked, own_drop;
	bool oos_ready; /* the disk's OOS is in ours: pages may be written (L6) */
	struct cml_pages oos_pages;
	uint64_t oos_durable_sent;
	/* All bits that were set since cml_oos_is_mark() last held lie in [lo, hi). */
	uint64_t oos_fresh_lo, oos_fresh_hi;
	uint64_t sb_seq;
	bool sb_inflight;
	/* changes of slots[]: delivered; in the write under way; in each copy on disk */
	uint64_t sb_change, sb_inflight_change, sb_copy_change[2];
	struct cml_open open;
	struct cml_takeover take;
	struct cml_xfer xfer;
	uint32_t merge_gen;
	struct cml_merge merge[DISK_SLOTS_MAX];
	struct cml_gone gone[DISK_SLOTS_MAX];

	/* claimant */
	struct cml_work work[CML_WORKS];
	uint64_t presuspend_seq;	/* of our PRESUSPENDED under way; 0 = none */
	bool is_last_suspended;		/* when it was delivered, everybody else was suspended */
	bool wake_due; /* our kernel was told "no work" when there was some */
	uint64_t proposed_id; /* own PROPOSE under way; 0 = none */
	uint64_t claim_count;
	uint64_t claim_from; /* where the next claim looks first */
	bool has_turned_back; /* that has, since the last PROPOSE: its grant does not move it */
	uint64_t claim_due_ms;
	uint64_t merge_delivered,
		oos_set_delivered; /* seq of our last MERGE, OOS_SET that came back */
	uint32_t failures_in_flight; /* our reports of failed writes that are not delivered yet */
	uint64_t void_delivered;   /* seq of our last VOID that came back */

	struct cml_pace pace;
	struct cml_admin admin;

	struct cml_leave leave;
	/*
	 * The own slot has marks of an instance that ended without a leave: leave before the next
	 * one starts. And its writes may have failed on a leg.
	 */
	bool is_unswept, unswept_failed;
	/* A core log, when this node left it: nobody else may remember. The second: as its last
	 * member, and nobody has run it since. */
	bool left_core_oos, left_core_synced;
	bool join_sent;
	bool may_have_rival; /* another node may also take itself for the first member */
	bool stranger_has_state;
	bool log_failed;
	uint64_t probe_wait_ms, probe_due_ms, back_ms;
	uint32_t probe_count;
	uint64_t log_health_view; /* in which log_health_said was said last */
	bool log_health_said;

	struct cml_io io[CML_IO_MAX];
	uint32_t io_busy; /* of these in use */
	uint8_t *io_mem; /* CML_IO_OWN pages */
	struct cml_stats stats;
	/* Only for status: when recovery last advanced or had a reason not to; oos_count then. */
	uint64_t progress_ms, progress_count;
	struct cml_legs legs;
};

static inline const struct leg_states *legs_states(const struct cml *log)
{
	return &log->legs.run.states;
}

struct cmn_peer {
	bool is_used, in_view, has_hello;
	bool is_ours; /* with us in the last view that settled, and ever since */
	bool left_with_logs;
	uint32_t nodeid;
	uint32_t joins_left;
	struct wire_hello hello;
};

/*
 * One line of the directory: who has which log running, known to every node, also without the log.
 */
struct cmn_dir {
	bool is_used;
	char uuid[WIRE_UUID_BYTES];
	uint32_t node_count;
	uint32_t node[CMN_NODES_MAX];  /* in the order of their JOINs */
	bool has_state[CMN_NODES_MAX]; /* said so in this view's JOIN(again) */
};

struct cmn_proof {       /* a node whose death is asked for or proven */
	uint32_t nodeid; /* 0 = free */
	bool is_asked, is_proven;
	bool is_for_usage; /* cmn_usage.c waits for it */
	bool is_for_proxy;
	uint64_t again_ms; /* the last request failed: not before */
	uint8_t boot_id[16]; /* zero = not known */
};

/* What the logs have said when they were pumped last. */
struct cmn_due {
	const struct cml *log; /* the last one */
	uint64_t log_ms;       /* its deadline */
	uint64_t others_ms;    /* no other one has an earlier one */
	uint64_t all_ms;       /* from then on, the timer also visits logs that are not due */
	bool was_crowded;      /* one may wait for room */
};
#define CMN_DUE_NEVER ((struct cmn_due){ .log_ms = UINT64_MAX, .others_ms = UINT64_MAX })

/* Buffers for pages under way, for whichever log has many at a time. */
struct cmn_pool {
	uint8_t *mem;	/* cfg.pool_pages */
	uint8_t **free; /* a stack */
	uint32_t free_count;
};

struct cmn {
	struct cmn_config cfg;
	uint64_t now_ms;
	uint32_t time_s;
	cmn_emit_fn *emit;
	void *host;
	bool is_stepping;
	uint64_t seq; /* of our messages */
	size_t queued_bytes; /* of them: not taken by the cluster yet */
	uint64_t view_nr;
	uint64_t prev_view; /* the last one that has settled; 0 = none yet */
	uint64_t view_since_ms, quorate_since_ms;
	bool usable, quorate, has_node_lock, lost_quorum;
	bool is_settled;
	bool is_self_fenced;
	uint64_t orphan_count;
	bool hello_has_lock, hello_has_orphans; /* as last sent */
	uint64_t hello_sent, hello_delivered; /* the seq of our last ones */
	struct cmn_peer peer[CMN_NODES_MAX];
	/* Boot ids that the administrator has confirmed to be off; a ring. */
	uint8_t confirmed_off[CMN_NODES_MAX][16];
	uint32_t confirmed_next;
	struct cmn_dir dir[CML_LOGS_MAX];
	struct cmn_proof proof[CMN_NODES_MAX];
	struct cml *log[CML_LOGS_MAX];
	uint32_t log_count, dir_count;
	uint64_t rebuilds_until_ms; /* this node copies a degraded mirror */
	uint32_t log_end, dir_end; /* no place from here on is in use */
	struct cmn_index dir_index, log_index;
	struct cmn_usage usage; /* unless cfg.usage is set */
	struct cmn_due due;
	struct domains domains;
	struct proxy proxy;
	struct pv_poll pv_poll[CMN_PV_READS_MAX];
	struct cmn_pool pool;
	uint8_t *send_buf; /* WIRE_MSG_MAX */
	uint8_t *blob_buf; /* WIRE_BLOB_MAX */
	struct wire_tables *tables; /* of the STATE being sent or delivered */
	char text[256];
};

/* ---- cmn.c, cmn_view.c ---- */
uint64_t cmn_send(struct cmn *cmn, struct cml *log, struct wire_msg *msg); /* returns its seq */
void cmn_journal(struct cmn *cmn, struct cml *log, enum cmn_level level, const char *fmt, ...)
	__attribute__((format(printf, 4, 5)));
void cml_notice(struct cml *log, enum cmn_notice_kind kind, uint32_t nodeid, uint64_t count);
void cmn_fx(struct cmn *cmn, struct cml *log, enum cmn_fx_type type);
void cmn_fx_node(struct cmn *cmn, enum cmn_fx_type type, uint32_t nodeid, const char *text);
struct cmn_peer *cmn_peer(struct cmn *cmn, uint32_t nodeid); /* known or NULL */
/* It came with us from the last view. */
bool cmn_is_of_us(const struct cmn *cmn, const struct cmn_peer *peer);
/* By its own JOIN in this view. */
bool cmn_runs_log(struct cmn *cmn, const char *uuid, uint32_t nodeid);
bool cmn_in_view(const struct cmn *cmn, uint32_t nodeid);
bool cmn_can_serve(const struct cmn *cmn); /* usable and settled */
/* It is not known to speak no protocol of ours. */
bool cmn_is_understood(struct cmn *cmn, uint32_t nodeid);
struct cmn_dir *cmn_dir_find(struct cmn *cmn, const char *uuid);
bool cmn_dir_admits(struct cmn *cmn, const char *uuid); /* it has this log, or room for it */
bool cmn_dir_has_state(const struct cmn_dir *dir, uint32_t but_nodeid); /* any other node */
struct cmn_proof *cmn_proof_find(struct cmn *cmn, uint32_t nodeid);
struct cmn_proof *cmn_proof_ask(struct cmn *cmn, uint32_t nodeid);
void cmn_proof_drop(struct cmn *cmn, uint32_t nodeid);
bool cmn_proof_is_wanted(const struct cmn *cmn, uint32_t nodeid); /* by any log */
void cmn_view(struct cmn *cmn, const struct cmn_event *ev);
void cmn_hello_update(struct cmn *cmn); /* say it again if something in it has changed */
/* Has an own message from @seq on been delivered? If not, sends one; a pump follows it. */
bool cmn_barrier(struct cmn *cmn, uint64_t seq);
void cmn_hello_deliver(struct cmn *cmn, const struct wire_msg *msg);
void cmn_settle_check(struct cmn *cmn);
void cmn_join_deliver(struct cmn *cmn, const struct wire_msg *msg);
void cmn_leave_deliver(struct cmn *cmn, const struct wire_msg *msg);
void cmn_whole_deliver(struct cmn *cmn, const struct wire_msg *msg);
/* Let what can wait wait: chunks of state, marks that are merged. Pumped again by the timer. */
bool cmn_is_crowded(const struct cmn *cmn);
/* A number for a message that no other message of these times has. Node ids use all of 32 bits. */
uint64_t cmn_msg_id(uint32_t sender, uint64_t seq);
void cmn_self_fence(struct cmn *cmn, const char *why);

/* ---- cmn_usage.c ---- */
void cmn_usage_join(struct cmn *cmn, uint32_t nodeid, const char *uuid);
void cmn_usage_leave(struct cmn *cmn, uint32_t nodeid, const char *uuid);
void cmn_usage_view_ends(struct cmn *cmn);
void cmn_usage_pump(struct cmn *cmn);

/* ---- cmn_pump.c ---- */
void cmn_pump_log(struct cmn *cmn, struct cml *log);
void cmn_pump_all(struct cmn *cmn, bool is_timer);
void cmn_pump_at(struct cmn *cmn, uint64_t at_ms); /* all logs, by the timer */
void cmn_pump_forget(struct cmn *cmn, const struct cml *log); /* it is being detached */
bool cmn_is_room_back(const struct cmn *cmn); /* for a log that has found it crowded */

/* ---- cml.c ---- */
void cml_state_set(struct cml *log, enum cml_state state, const char *why);
struct cml_inst *cml_inst_find(struct cml *log, uint64_t luid);
bool cml_has_running(const struct cml *log); /* an instance whose kernel may write */
void cml_reset_shared(struct cml *log);      /* forget the replicated state */
bool cml_needs_resume(const struct cml *log, const struct cml_mem *mem);

/* ---- cml_io.c ---- */
int cml_io_alloc(struct cml *log) CM_MUST_CHECK; /* 0 or -ENOMEM; free io_mem in either case */
int cmn_pool_alloc(struct cmn_pool *pool, uint32_t page_count) CM_MUST_CHECK; /* likewise */
void cmn_pool_free(struct cmn_pool *pool);
struct cml_io *cml_io_get(struct cml *log, enum cml_io_kind kind,
			  uint32_t arg); /* NULL = none free */
void cml_io_read(struct cml *log, struct cml_io *io, uint64_t off);
void cml_io_write(struct cml *log, struct cml_io *io, uint64_t off);
void cml_io_done(struct cml *log, uint64_t id, int result);
void cml_io_timer(struct cml *log);
void cml_io_pump(struct cml *log); /* completes writes whose failed copies no longer count */
bool cml_io_changes_log(const struct cml_io *io); /* a write, late or not, but no test */
bool cml_io_has_write(const struct cml *log); /* of that kind */
bool cml_io_has(const struct cml *log, enum cml_io_kind kind); /* that is not late */
/* The log copies on which a late write may still land. */
uint32_t cml_io_late_copies(const struct cml *log);
uint32_t cml_io_busy(const struct cml *log);
uint32_t cml_io_room(const struct cml *log); /* so many cml_io_get() would succeed now */

static inline uint32_t cml_page_of(uint64_t region_nr)
{
	return (uint32_t)(region_nr / DISK_PAGE_REGIONS);
}

/* A page of this log in its epoch. @area: a slot, or DISK_AREA_OOS. Returns as disk_page_check()
 * does. */
int cml_page_check(const struct cml *log, uint32_t area, uint32_t page_nr,
		   const uint8_t *page) CM_MUST_CHECK;
void cml_page_encode(const struct cml *log, uint32_t area, uint32_t page_nr,
		     const struct bits *map, uint8_t *page); /* @map NULL = all clear */

/* ---- cml_probe.c ---- */
void cml_log_failed(struct cml *log); /* the log device is lost to this node */
void cml_probe_timer(struct cml *log);
void cml_probe_done(struct cml *log, int result);

/* ---- cml_req.c, cml_pend.c, cml_inst.c ---- */
void cml_req(struct cml *log, const struct kabi_req *req);
void cml_reply(struct cml *log, uint64_t luid, uint32_t seq, uint32_t type, int error);
void cml_reply_u64(struct cml *log, const struct kabi_req *req, const uint64_t *v, uint32_t n);
void cml_req_mark(struct cml *log, struct cml_inst *inst, const struct kabi_req *req);
void cml_req_set_sync(struct cml *log, struct cml_inst *inst, const struct kabi_req *req);
struct cml_pending *cml_pend_add(struct cml_inst *inst, const struct kabi_req *req, uint64_t now_ms,
				 bool *is_new);
void cml_pend_pump(struct cml *log);
void cml_pend_answer_type(struct cml *log, struct cml_inst *inst, uint32_t type, int error);
void cml_inst_resume(struct cml *log, struct cml_inst *inst, const struct kabi_req *req);
void cml_inst_presuspend(struct cml *log, struct cml_inst *inst, const struct kabi_req *req);
void cml_inst_postsuspend(struct cml *log, struct cml_inst *inst, const struct kabi_req *req);
void cml_inst_stopped(struct cml *log, struct cml_inst *inst);
bool cml_has_nosync(const struct cml *log);
bool cml_has_passed_by(const struct cml *log); /* of these, CML_NOSYNC_TOLD */
bool cml_has_failed_log(const struct cml *log);
/* From now on. Only a failed write is news of a leg: a zero is told because of another's failure,
 * and would keep that alive for ever if it were reported as one. */
#define CML_NOSYNC_TOLD   1u
#define CML_NOSYNC_FAILED 2u
#define CML_NOSYNC_READ   4u	/* told for a read, which leaves no hash entry in the kernel */
void cml_inst_has_nosync(struct cml *log, struct cml_inst *inst, uint32_t why);
uint8_t cml_client(const struct cml *log); /* of its instances; one of the stock client counts */
/* By the table of a RESUME that waits ("nosync"), or by what this node knows of a core log that it
 * was the last to leave. Over when anybody has run the log since, or may have. */
bool cml_is_sync_said(const struct cml *log);
void cml_sync_said_over(struct cml *log);
bool cml_is_resuming(const struct cml *log); /* a table waits to be started */
bool cml_is_replayed(const struct cml *log); /* a RESUME waits whose kernel runs already */
bool cml_runs_unjoined(const struct cml *log); /* its kernel runs, and nobody was told (JOIN) */
void cml_inst_pump(struct cml *log);
void cml_refuse(struct cml *log, const char *why); /* every RESUME that waits */
void cml_inst_started(struct cml *log); /* we are whole: answer the RESUMEs */
uint64_t cml_hint(const struct cml *log);
void cml_token_open(struct cml_inst *inst, uint64_t region_nr, bool in_sync);
const struct cml_token *cml_token_find(const struct cml_inst *inst, uint64_t region_nr);
void cml_token_close(struct cml_inst *inst, uint64_t region_nr);
void cml_token_close_all(struct cml_inst *inst);


/* ---- cml_kmod.c ---- */
struct cml_claim;
void cml_km_push(struct cml *log, struct kmod_push *what);
void cml_km_look(struct cml *log, const struct kmod_look *look);
void cml_km_marks(struct cml *log, uint64_t first, const uint8_t *bits, size_t len_bytes);
bool cml_km_writes(const struct cml *log); /* the slot is lent, or will be to one that runs */
void cml_km_lend(struct cml *log, const struct cml_inst *inst); /* before its START */
void cml_km_gone(struct cml *log, const struct cml_inst *inst); /* its table was destroyed */
void cml_km_pump(struct cml *log);
void cml_km_oos_note(struct cml *log, uint64_t region_nr); /* its bit has changed */
void cml_km_freeze(struct cml *log, const struct cml_claim *claim); /* of another, proposed */
void cml_km_claim(struct cml *log, const struct cml_claim *claim); /* own, granted */
void cml_km_claim_over(struct cml *log, const struct cml_claim *claim);
void cml_km_claim_cut(struct cml *log, uint64_t claim_id); /* hand out no more of it */
void cml_km_region_out(struct cml *log, const struct cml_claim *claim, uint64_t region_nr);

/* ---- cml_slot.c ---- */
bool cml_slot_is_durable(const struct cml *log); /* all of its marks */
bool cml_region_is_durable(const struct cml *log, uint64_t region_nr); /* bit set and on disk */
bool cml_region_reached(const struct cml *log, uint64_t region_nr, uint64_t need_gen);
void cml_mark(struct cml *log, uint64_t region_nr);
void cml_clear(struct cml *log, uint64_t region_nr);
void cml_clear_all(struct cml *log);
void cml_slot_pump(struct cml *log);
void cml_slot_done(struct cml *log, struct cml_io *io);
void cml_slot_unread(struct cml *log);
void cml_slot_read_start(struct cml *log);
void cml_slot_read_pump(struct cml *log);
void cml_slot_read_done(struct cml *log, struct cml_io *io, int result);
void cml_batch_timer(struct cml *log);
void cml_legs_flushed(struct cml *log, uint64_t id, int result);
uint64_t cml_flush_legs(struct cml *log); /* returns its id */
uint64_t cml_slot_drop(struct cml *log, bool flushed); /* returns how many marks stay */

/* ---- cml_oos.c, cml_sb.c ---- */
bool cml_oos_set(struct cml *log, uint64_t region_nr);
void cml_oos_set_all(struct cml *log); /* a whole change; claims are left alone */
void cml_oos_clear(struct cml *log, uint64_t region_nr);
uint64_t cml_oos_or(struct cml *log, uint64_t first, const uint8_t *bytes, uint32_t len_bytes);
void cml_oos_recount(struct cml *log); /* bits were changed by other means than these three */
void cml_oos_fill(struct cml *log, bool is_oos); /* all regions; no page is wanted for it */
void cml_oos_changed(struct cml *log); /* a delivered change has set bits */
void cml_oos_pump(struct cml *log);
void cml_oos_done(struct cml *log, struct cml_io *io);
bool cml_oos_is_durable(const struct cml *log);
bool cml_oos_is_mark(const struct cml *log); /* what is out of sync needs no other one */
void cml_oos_all_wanted(struct cml *log);
void cml_oos_set_deliver(struct cml *log, const struct wire_msg *msg);
bool cml_oos_bit_is_mark(const struct cml *log, uint64_t region_nr); /* of a bit that is set */
void cml_oos_all_fresh(struct cml *log); /* it is not known which bits are on disk */
void cml_oos_durable_deliver(struct cml *log, const struct wire_msg *msg);
void cml_sb_changed(struct cml *log);
void cml_sb_pump(struct cml *log);
void cml_sb_done(struct cml *log, struct cml_io *io);
bool cml_sb_is_durable(const struct cml *log);	/* every change, in both copies */
bool cml_sb_has_change(const struct cml *log, uint64_t change);	/* this one, in both copies */
void cml_sb_write(struct cml *log, struct cml_io *io, uint32_t state);

/* ---- cml_open.c, cml_decide.c, cml_export.c, cml_take.c ---- */
/* All three have been read: fills in epoch, slots, out of sync, and returns the next step. NONE:
 * the founder has given up, and its RESUMEs are refused; STUCK: it must not be refused. */
enum cml_open_step cml_decide(struct cml *log);
/* Returns NONE or STUCK likewise. @why is static. */
enum cml_open_step cml_give_up(struct cml *log, enum leg_refusal refusal, const char *why);
/* Gives a slot to each node whose kernel may run the log without its cmirrord having joined. */
void cml_slots_guess(struct cml *log);
/* Made up by cml_slots_guess() for a node of which nothing is known, not even its boot id. */
bool cml_slot_is_guess(const struct disk_slot *slot);
void cml_open_start(struct cml *log);
void cml_open_read(struct cml *log); /* once the leg states are chosen */
void cml_open_pump(struct cml *log);
void cml_open_done(struct cml *log, struct cml_io *io, int result);
void cml_open_abort(struct cml *log);
bool cml_open_has_failed(const struct cml *log); /* we found it, and its device does not answer */
void cml_open_again(struct cml *log); /* a request of it has come to nothing */
void cml_own_ask(struct cml *log);
/* Is a request under way that keeps the oos lock from being released? */
bool cml_own_covers_io(const struct cml *log);
void cml_own_drop_pump(struct cml *log);
void cml_own_lost_need(struct cml *log); /* we need the oos lock no longer */
void cml_owned(struct cml *log, int result);
void cml_take_start(struct cml *log);
/* The lock manager has refused the oos lock: to be asked for again, but not in the same step. */
bool cml_take_lacks_lock(const struct cml *log);
void cml_take_pump(struct cml *log);
void cml_take_done(struct cml *log, struct cml_io *io, int result);
void cml_disk_oos_deliver(struct cml *log, const struct wire_msg *msg);
void cml_leave_start(struct cml *log);
void cml_leave_flushed(struct cml *log, bool is_flushed);
void cml_leave_pump(struct cml *log);
void cml_export_done(struct cml *log, struct cml_io *io);

/* ---- cml_member.c ---- */
struct cml_mem *cml_mem_find(struct cml *log, uint32_t nodeid);
const struct cml_mem *cml_mem_find_c(const struct cml *log, uint32_t nodeid);
/* Running, and this node's in its present boot. */
bool cml_slot_is_of(const struct cml *log, const struct disk_slot *slot, uint32_t nodeid);
uint32_t cml_slot_of(const struct cml *log,
		     uint32_t nodeid); /* RUNNING or CLEAN slot of a node, or CML_NO_SLOT */
/* And does as such: not while it hands over. */
bool cml_is_coordinator(const struct cml *log);
uint32_t cml_unproven_count(const struct cml *log);
bool cml_has_other_member(const struct cml *log);
bool cml_transfer_open(const struct cml *log);
void cml_join_deliver(struct cml *log, const struct wire_msg *msg, bool is_first);
void cml_again_deliver(struct cml *log, const struct wire_msg *msg);
void cml_leave_deliver(struct cml *log, const struct wire_msg *msg);
void cml_slot_deliver(struct cml *log, const struct wire_msg *msg);
void cml_node_gone(struct cml *log, uint32_t nodeid); /* out of the view, or a stranger in it */
void cml_view_changed(struct cml *log);
void cml_settled(struct cml *log);
void cml_founder_check(struct cml *log);
void cml_marks_forget(struct cml *log);
bool cml_joins_again(const struct cml *log);
void cml_join_pump(struct cml *log);
void cml_resumed_deliver(struct cml *log, const struct wire_msg *msg);
void cml_suspended_deliver(struct cml *log, const struct wire_msg *msg);
bool cml_any_leg_failed(const struct cml *log); /* by what any member has reported */
void cml_health_send(struct cml *log); /* a leg of ours has failed */
void cml_health_deliver(struct cml *log, const struct wire_msg *msg);
uint32_t cml_slot_pick(const struct cml *log, uint32_t nodeid);
bool cml_has_slot_to_give(const struct cml *log);
void cml_slot_take(struct cml *log, uint32_t slot, uint32_t nodeid);
void cml_became_whole(struct cml *log);

/* ---- cml_handover.c ---- */
uint32_t cml_heir(const struct cml *log); /* who should coordinate; 0 = nobody is whole */
void cml_coordinator_set(struct cml *log, uint32_t nodeid);
void cml_handover_pump(struct cml *log);
void cml_handover_deliver(struct cml *log, const struct wire_msg *msg);
void cml_log_health_deliver(struct cml *log, const struct wire_msg *msg);

/* ---- cml_tables.c ---- */
uint32_t cml_tables_put(const struct cml *log, uint8_t *buf); /* returns the length */
/* 0, or as wire_tables_decode(), also CM_E_WIRE_FIELD for what cannot be of this log; the log is
 * untouched then. */
int cml_tables_get(struct cml *log, const uint8_t *buf, uint32_t len_bytes) CM_MUST_CHECK;

/* ---- cml_xfer.c ---- */
void cml_xfer_pump(struct cml *log);
void cml_xfer_reset(struct cml *log);
void cml_state_deliver(struct cml *log, const struct wire_msg *msg);
void cml_state_done_deliver(struct cml *log, const struct wire_msg *msg);

/* ---- cml_claim.c, cml_work.c ---- */
/* Bit @i of a claim or of a message about one. */
static inline bool cml_bit_get(const uint8_t *bits, uint64_t i)
{
	return bits[i / 8] >> (i % 8) & 1;
}

static inline void cml_bit_set(uint8_t *bits, uint64_t i)
{
	bits[i / 8] |= (uint8_t)(1u << (i % 8));
}

struct cml_claim *cml_claim_find(struct cml *log, uint64_t id);
const struct cml_claim *cml_claim_find_c(const struct cml *log, uint64_t id);
struct cml_claim *cml_claim_at(const struct cml *log,
			       uint64_t region_nr); /* proposed or granted, still in it */
bool cml_claim_by_other(const struct cml *log, uint64_t region_nr);
/* The most regions that a writer is kept waiting for (cml_pace.h); a claim of more is long. */
uint64_t cml_claim_short_max(const struct cml *log);
bool cml_claim_is_long(const struct cml *log, const struct cml_claim *claim);
uint64_t cml_void_send(struct cml *log, uint64_t region_nr); /* returns its seq */
/* A write waits there: another node's claim shall lose the region. Once per region and claim. */
void cml_void_ask(struct cml *log, uint64_t region_nr);
void cml_claim_redirty(struct cml *log, uint64_t region_nr);
/* @bits: what the kernel of the module says is written; NULL = none asked. */
void cml_ack_send(struct cml *log, const struct cml_claim *claim, const uint8_t *bits,
		  uint32_t bytes);
/* Is it one of our claims? Then its progress is noted. */
bool cml_work_copied(struct cml *log, const struct kmod_bits *copied);
bool cml_work_is_known(const struct cml *log, uint64_t claim_id); /* likewise */
void cml_claims_of_node_drop(struct cml *log, uint32_t nodeid);
void cml_claims_of_node_dead(struct cml *log,
			     uint32_t nodeid); /* proven: unless it is a member anew */
void cml_claims_unfreeze(struct cml *log);     /* void every proposal that is not granted */
void cml_claims_spoil(struct cml *log);        /* the legs have changed under them */
bool cml_has_claims(const struct cml *log);
bool cml_claim_excludes(const struct cml *log, uint64_t region_nr); /* our writes, VOID or not */
void cml_claims_pump(struct cml *log);
void cml_propose_deliver(struct cml *log, const struct wire_msg *msg);
void cml_ack_deliver(struct cml *log, const struct wire_msg *msg);
void cml_release_deliver(struct cml *log, const struct wire_msg *msg);
void cml_giveback_deliver(struct cml *log, const struct wire_msg *msg);
void cml_void_deliver(struct cml *log, const struct wire_msg *msg);
bool cml_claims_allowed(const struct cml *log);
bool cml_work_next(struct cml *log, struct cml_inst *inst, uint64_t *region_nr);
/* The RELEASE of an own claim has been delivered: @cleared regions came in sync. */
void cml_work_released(struct cml *log, const struct cml_claim *claim, uint64_t cleared);
void cml_work_granted(struct cml *log, struct cml_claim *claim);
void cml_work_done(struct cml *log, struct cml_inst *inst, uint64_t region_nr, bool in_sync);
void cml_work_stop(struct cml *log); /* give back what the kernel has not been handed */
bool cml_work_is_copied(const struct cml *log, uint64_t region_nr); /* by us, not released yet */
bool cml_inst_is_assigned(const struct cml *log, const struct cml_inst *inst, uint64_t region_nr);
void cml_work_giveback(
	struct cml *log); /* another node suspends: give back what our kernel was not handed */
void cml_work_pump(struct cml *log);
/* Delays the next claim after a failed one. @was_chance: it only met another claim or a write. */
void cml_work_retry(struct cml *log, bool was_chance);
void cml_work_reset(struct cml *log);
void cml_work_forget(struct cml *log, uint64_t claim_id);
void cml_work_adopt(struct cml *log); /* after a restart: claims of ours in the transferred state */

/* ---- cml_admin.c ---- */
int cml_may_ask(const struct cml *log, struct cm_errmsg *err) CM_MUST_CHECK;
void cml_throttle_ask(struct cml *log, enum wire_throttle_kind kind, uint32_t value,
		      uint32_t time_s);
void cml_throttle_deliver(struct cml *log, const struct wire_msg *msg);
void cml_throttle_again(struct cml *log); /* somebody may not have heard it */
void cml_throttle_pump(struct cml *log);
bool cml_throttle_allows(const struct cml *log); /* a claim, now */
uint64_t cml_throttle_regions(const struct cml *log); /* the most to copy in one; 0 = paused */
void cml_throttle_claimed(struct cml *log, const struct cml_claim *claim); /* by anybody */
void cml_suspect_ask(struct cml *log, uint64_t first, const uint8_t *bits, size_t len_bytes);

/* ---- cml_merge.c ---- */
void cml_merge_pump(struct cml *log);
void cml_merge_done(struct cml *log, struct cml_io *io, int result);
void cml_merge_reset(struct cml *log);
void cml_merge_again(struct cml *log); /* the same of merges */
void cml_merge_view_changed(struct cml *log);
void cml_merge_deliver(struct cml *log, const struct wire_msg *msg);
void cml_merged_deliver(struct cml *log, const struct wire_msg *msg);
void cml_merged_ack_deliver(struct cml *log, const struct wire_msg *msg);
bool cml_merge_may_clear(const struct cml *log, uint32_t slot); /* a write is under way */
bool cml_merge_wants_proof(const struct cml *log, uint32_t nodeid);
/* NONE, REPLACED, FENCING or MERGE. On any member, not only the coordinator. */
enum cml_wait_cause cml_merge_wait(const struct cml *log, uint32_t slot);
void cmn_confirm_off(struct cmn *cmn, uint32_t nodeid);

/* ---- cml_wait.c ---- */
void cml_progress_pump(struct cml *log);
void cml_progress_timer(struct cml *log);

/* ---- cml_pump.c ---- */
void cml_pump(struct cml *log);
uint64_t cml_deadline_ms(const struct cml *log);
void cml_timer(struct cml *log);
void cml_msg(struct cml *log, const struct wire_msg *msg);

#endif
