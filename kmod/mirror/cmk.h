/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmk.h - private to dm-log-cmirror. cmirror.h is what it speaks with cmirrord;
 * doc/internals/kernel-module.md says why it is built like this.
 *
 *	cmk_main.c	load and unload
 *	cmk_life.c	an instance from ctr to dtr
 *	cmk_map.c	what is in sync, frozen, held
 *	cmk_slot.c	marks, and this node's slot on the log device
 *	cmk_work.c	claims: of this node, and of others (freezes)
 *	cmk_clerk.c	background work: lazy clears, ends of freezes, news
 *	cmk_legs.c	flushing the legs
 *	cmk_nl.c	commands of the daemon; cmk_tell.c what it is told
 *	inflight.c	the target's writes in flight, per CPU
 *	io_worker.c	the workqueue on which a log may block
 *	leg_states.c	which legs are written and read
 *	log_devices.c	the devices that hold the log
 *	mark_ahead.c	dirty bits that are set before they are needed
 *	membership.c	whether cmirrord has acted on the last membership change
 *	clear_batch.c	clearing the idle dirty bits
 *	target*.c	the target, which maps the I/O (target.h)
 *
 * Who runs where. Submitters and the target's workqueue: marks, writes and copies. ioctl: ctr,
 * resume, suspends, dtr, status. The daemon's netlink calls: cmk_nl.c, under cmk_mutex. cmk_wq: the
 * clerk. Interrupts: ends of bios.
 *
 * cmk_log.lock (irqs off) guards all of struct cmk_log but what is said to be constant. It is a
 * leaf but for the per-CPU locks of inflight.c: nothing sleeps, allocates or submits under it.
 * cmk_mutex guards the list of instances, and
 * is held over each command, so that an instance does not go away under it; nobody waits for I/O or
 * for the daemon under it. Order: cmk_mutex, then lock.
 *
 * Nothing is allocated between ctr and dtr but the messages to the daemon (GFP_NOIO, tried again),
 * the target's buffers and, in resume, the open legs.
 */
#ifndef CMK_H
#define CMK_H

#include <linux/atomic.h>
#include <linux/bio.h>
#include <linux/bitmap.h>
#include <linux/completion.h>
#include <linux/device-mapper.h>
#include <linux/list.h>
#include <linux/mutex.h>
#include <linux/spinlock.h>
#include <linux/wait.h>
#include <linux/workqueue.h>
#include <net/genetlink.h>

#include "uapi/cmirror.h"
#include "compat/bdev.h"

#define DM_MSG_PREFIX "cmirror"

#define CMK_DISK_LOG		"cmirror-disk"
#define CMK_CORE_LOG		"cmirror-core"

#define CMK_PAGE_BYTES		4096u
#define CMK_PAGE_HDR_BYTES	32u
#define CMK_PAGE_REGIONS	((CMK_PAGE_BYTES - CMK_PAGE_HDR_BYTES) * 8u)
#define CMK_PAGE_SECT		(CMK_PAGE_BYTES >> SECTOR_SHIFT)
#define CMK_LEGS_MAX		9	/* eight data legs and a separate log */
#define CMK_WRITE_TRIES		6	/* of one page, CMK_RETRY_MS apart */
#define CMK_RETRY_MS		500
#define CMK_NEWS_RETRY_MS	100
#define CMK_CTR_WAIT_S		10
#define CMK_RESUME_WAIT_S	60	/* cmirrord gives up earlier, with a reason */
#define CMK_LEGS_WAIT_S		5	/* for a flush of the legs, at the end of a suspend */
#define CMK_CLAIM_BYTES		(CMIRROR_CLAIM_MAX / 8)
#define CMK_WINDOW_REGIONS_MAX	1024	/* marked at once; bounds the time under the lock */
#define CMK_COPIES_MAX		16	/* regions being copied at a time */

/* The write of a page to one log copy. */
struct cmk_page_io {
	blk_status_t status;	/* of its last write */
	struct cmk_page *page;
	struct work_struct work;	/* a full queue blocks its submitter */
	struct bio_vec vec;
	struct bio bio;
};

/* A page of the slot. Bits of its regions are in cmk_log.marks. */
struct cmk_page {
	struct cmk_log *log;
	u32 nr;
	u32 tries;		/* failed writes in a row */
	unsigned long retry_at;	/* jiffies, when tries */
	u64 set_gen;		/* of the last bit that was set in it */
	u64 inflight_gen;	/* set_gen when the write under way was submitted */
	u64 durable_gen;	/* everything set up to it is on disk */
	bool is_wanted;		/* its bits have changed since they were last submitted */
	bool is_inflight;	/* one write at a time */
	struct page *buf;	/* the bits as they were submitted */
	struct cmk_page_io *io;	/* indexed by leg */
	u32 pending_legs, reached_legs, failed_legs;	/* of the write under way */
	u32 late_legs;		/* dropped copies on which an earlier write has not ended */
	u32 inflight_io_gen, durable_io_gen;
};

/* Masks of legs. The first three and io_gen are also read without the lock. */
struct cmk_leg_states {
	u32 written;		/* 0 until cmirrord has sent the states */
	u32 readable;		/* CMIRROR_A_CURRENT; "current" is a macro in the kernel */
	u32 failed;		/* of written */
	s32 error[CMK_LEGS_MAX];	/* of failed: the negative errno, or 0 if unknown */
	u32 abandoned;		/* of written: missed a write that a suspend has ended */
	u32 joining, joined;
	u32 io_gen;		/* dates I/O; advances when a leg joins, and at a barrier */
	u32 join_gen, barrier_gen;	/* its values at the last of those */
	u32 flush_gen;		/* and at the clerk's last flush */
	u64 barrier;		/* CMIRROR_A_BARRIER of LEGS; 0 = none */
	bool keep_marks;
	u64 tick_asked;		/* CMIRROR_A_TICK of GET */
	u64 tick_done;		/* and of LEGS; 0 = clears do not wait */
};

static inline bool cmk_gen_before(u32 a, u32 b)
{
	return (s32)(a - b) < 0;
}

/* A claim of another node: its regions are frozen here. */
struct cmk_freeze {
	u64 id;			/* 0 = free */
	u64 lo, hi;
	unsigned long void_at;	/* jiffies: a write that still waits then asks for its region */
	bool is_told;		/* result holds */
	unsigned long deadline;	/* jiffies: writes in flight are awaited until then */
	u8 written[CMK_CLAIM_BYTES];	/* result: those that left the claim */
	u8 out[CMK_CLAIM_BYTES];	/* not frozen by it any more: written, or thawed alone */
};

/* A claim of this node. */
struct cmk_claim {
	u64 id;			/* 0 = free */
	u64 lo, hi;
	u64 cut;		/* hand out nothing from here on */
	u64 next;
	u32 skipped_legs;
	bool is_done;		/* told */
	u8 out[CMK_CLAIM_BYTES];
	u8 copied[CMK_CLAIM_BYTES];
};

/* A region that is being copied, and for which claim: another may have the region, too. */
struct cmk_assignment {
	u64 claim_id;		/* 0 = free */
	u64 region;
	u32 io_gen;
};

/* A write of the target. */
struct cmk_write {
	struct list_head list;
	u32 lo, hi;			/* regions lo <= r < hi */
	u32 io_gen;			/* when it started */
	struct cmk_inflight *inflight;	/* of the CPU that started it */
};

/* The pattern of the writes in this period, which lasts from one batch of clears to the next. */
struct cmk_scatter {
	u32 next_region;	/* of a sequential run; this and the next need no lock */
	atomic_t jumps;
	u32 jumps_seen;		/* when a batch was last due */
	u32 postponed;
	bool was_scattered;	/* the previous period */
};

struct cmk_io_worker {
	struct workqueue_struct *wq;
	refcount_t users;
};

struct cmk_legs;

struct cmk_log {
	/* constant after ctr */
	struct list_head list;
	u64 luid;			/* ascending in the list */
	struct dm_target *ti;
	struct cmk_inflight __percpu *inflight;
	struct cmk_io_worker *io_worker;
	u32 copies_max;
	u32 data_legs;			/* mask */
	unsigned long log_legs;		/* mask of dev[]; 0: core */
	struct cmk_bdev dev[CMK_LEGS_MAX];
	char dev_name[16];		/* "major:minor"; "": core */
	char uuid[CMIRROR_UUID_BYTES];
	char args[CMIRROR_ARGS_BYTES];
	u32 region_sect;
	u64 region_count;
	u32 page_count;
	struct cmk_page *page;		/* page_count; NULL: core */
	unsigned long *unsettled;	/* of these: wanted, under way, or with new marks */

	/* Under the lock from here on. Every I/O reads this part, which rarely changes. */
	u8 state;			/* enum cmirror_state */
	u64 wanted_region;		/* with CMIRROR_ASK_REGION */
	u8 mode;			/* enum cmirror_mode */
	bool oos_durable;
	bool may_balance;		/* CMIRROR_A_BALANCE; read without the lock */
	bool is_clearing;		/* writes must take the lock (inflight.c) */
	bool log_failed;
	bool is_answered;		/* CTR_DONE, START or STOP_DONE has come, with: */
	int answer;
	u32 ask, told;			/* CMIRROR_ASK_*; of these: sent since they were set */
	struct cmk_leg_states states;

	/* where the slot is; from START */
	u32 slot;
	sector_t slot_sect;
	u64 epoch, uuid_hash;
	u32 sticky_ms;

	/* bitmaps of regions */
	unsigned long *oos;		/* out of sync */
	unsigned long *frozen;		/* in the claim of another node */
	unsigned long *marks;		/* the slot as wanted */
	unsigned long *durable;		/* of these: on disk */
	unsigned long *used;		/* of these: not merely marked ahead */
	unsigned long *copying;		/* regions in assigned[] */
	unsigned long *dirty;		/* had a write in flight at cmk_dirty_refresh() */
	unsigned long *recent;		/* marked or written since the last batch of clears */
	unsigned long *voids;		/* a write has waited there for as long as it must */

	spinlock_t lock ____cacheline_aligned_in_smp;	/* see above */
	wait_queue_head_t wait;		/* pages written, answers of the daemon */
	u64 oos_count;
	bool has_held;			/* a write waits for a change of oos, frozen or mode */
	struct cmk_scatter scatter;
	u64 mark_count;
	u64 set_gen;			/* of marks */

	struct cmk_claim claim[CMIRROR_CLAIMS];
	struct cmk_freeze freeze[CMIRROR_FREEZES];
	struct cmk_assignment assigned[CMK_COPIES_MAX];

	/* lazy clears */
	unsigned long batch_due;	/* jiffies */
	bool batch_flushing;
	bool batch_flushed;		/* its marks go at batch_due */
	struct cmk_legs *legs;		/* between resume and postsuspend */
	struct delayed_work clerk;
	struct work_struct write_work;	/* pages that clears have changed */
	bool is_closing;		/* dtr: the clerk does nothing any more */

	struct cmirror_stats stats;
};

extern struct mutex cmk_mutex;
extern struct list_head cmk_logs;		/* under cmk_mutex */
extern struct workqueue_struct *cmk_wq;		/* WQ_MEM_RECLAIM; submits no I/O */
extern struct genl_family cmk_family;

/* ---- target.c ---- */
int cmk_target_register(void);
void cmk_target_unregister(void);
/* The log calls these under log->lock, in any context. */
void cmk_target_wake(struct cmk_log *log);	/* held writes may go on, or a claim has come */
void cmk_target_page_written(struct cmk_log *log);	/* also after an error */
void cmk_target_legs_changed(struct cmk_log *log);

/* ---- inflight.c ---- */
int cmk_inflight_create(struct cmk_log *log);
void cmk_inflight_destroy(struct cmk_log *log);
/* Without log->lock. Starts the write if its dirty bits are on disk and nothing holds it. */
bool cmk_write_try_start(struct cmk_log *log, struct cmk_write *write);
/* Under log->lock, when the caller has checked the same. */
void cmk_write_start(struct cmk_log *log, struct cmk_write *write);
/* Any context. Returns whether a copy on this node waits for it. */
bool cmk_write_end(struct cmk_log *log, struct cmk_write *write);
/*
 * The rest is called under log->lock.
 *
 * Brings log->dirty up to date for lo <= r < hi. A write that is not found sees every change that
 * the caller made before.
 */
void cmk_dirty_refresh(struct cmk_log *log, u64 lo, u64 hi);
/* Between these, that part of log->dirty is up to date and no write starts. */
void cmk_clearing_begin(struct cmk_log *log, u64 lo, u64 hi);
void cmk_clearing_end(struct cmk_log *log);
void cmk_stats_refresh(struct cmk_log *log);
bool cmk_has_older_write(struct cmk_log *log, u32 io_gen);	/* or flush, in flight */
void cmk_flush_start(struct cmk_log *log, struct cmk_write *write);	/* it has no regions */

/* ---- io_worker.c: both sleep ---- */
struct cmk_io_worker *cmk_io_worker_create(void);	/* NULL: no memory */
void cmk_io_worker_put(struct cmk_io_worker *worker);	/* not from its own work */

/* ---- log_devices.c ---- */
/* @name: the positional device, NULL for a core log. @argv: the words after the region size. */
int cmk_log_devices_open(struct cmk_log *log, const char *name, unsigned int argc, char **argv);
void cmk_log_devices_close(struct cmk_log *log);	/* also after an error */
bool cmk_is_log_device(const struct cmk_log *log, dev_t dev);
sector_t cmk_log_sectors(const struct cmk_log *log);	/* of the smallest written copy */

/* ---- leg_states.c: under log->lock ---- */
void cmk_states_reset(struct cmk_log *log);
/* Takes written, readable, joining, keep_marks, tick_done and barrier from @to. */
void cmk_states_set(struct cmk_log *log, const struct cmk_leg_states *to, u32 retry);
void cmk_states_fail(struct cmk_log *log, u32 legs);
/* The same for one leg, whose error is known. */
void cmk_states_fail_with(struct cmk_log *log, u32 leg_nr, blk_status_t status);
void cmk_states_check_older_io(struct cmk_log *log);	/* for joining legs and the barrier */
bool cmk_states_keep_marks(const struct cmk_log *log);
/* Writes or their flush have ended: the marks stay until cmirrord has advanced the generation. */
void cmk_states_ask_tick(struct cmk_log *log);
/* Tells cmirrord of that early, so that the tick of another node can serve. */
void cmk_states_tell_tick(struct cmk_log *log);
bool cmk_states_await_tick(const struct cmk_log *log);

/* ---- membership.c ---- */
int cmk_membership_watch(int fd);	/* under cmk_mutex; see CMIRROR_CMD_WATCH */
void cmk_membership_unwatch(void);	/* under cmk_mutex */
bool cmk_membership_is_handled(void);

/* ---- mark_ahead.c ---- */
/* Under log->lock. Marks lo <= r < hi, and their neighbours if those are likely to be written. */
void cmk_mark_range(struct cmk_log *log, u64 lo, u64 hi);
/* Without the lock: @region has just become used. The others need the lock. */
void cmk_scatter_note(struct cmk_log *log, u32 region);
/* The number of regions, a power of two, whose marks are to be cleared only together. */
u64 cmk_scatter_window(const struct cmk_log *log);
bool cmk_scatter_postpones_batch(struct cmk_log *log);
void cmk_scatter_restart(struct cmk_log *log);

/* ---- clear_batch.c: for the clerk, under log->lock, which both release now and then ---- */
/* Is there an idle mark? */
bool cmk_batch_is_needed(struct cmk_log *log);
/* Ends a period, and returns whether it had writes. Clears only while log->batch_flushed. */
bool cmk_batch_run(struct cmk_log *log);

/* ---- cmk_life.c ---- */
void cmk_luids_init(void);
/* The new instance, which the daemon does not know yet, or ERR_PTR with ti->error set. */
struct cmk_log *cmk_create(struct dm_target *ti, unsigned int argc, char **argv, bool is_core);
/* Lists it, and waits until the daemon has accepted it. After an error it is not listed. */
int cmk_announce(struct cmk_log *log);
/* Undoes that. When it returns, the log has no I/O in flight and no longer calls the target. */
void cmk_withdraw(struct cmk_log *log);
void cmk_destroy(struct cmk_log *log);	/* it is not listed */
int cmk_resume(struct cmk_log *log);
void cmk_presuspend(struct cmk_log *log);
int cmk_postsuspend(struct cmk_log *log);
/* Under cmk_mutex. NULL when there is none. */
struct cmk_log *cmk_find(u64 luid);
/* An answer that is asked for. -EALREADY if it is not. */
int cmk_answer(struct cmk_log *log, u32 ask, int error);

/* ---- cmk_map.c: under log->lock, if not said otherwise ---- */
int cmk_maps_create(struct cmk_log *log);
void cmk_maps_destroy(struct cmk_log *log);
void cmk_oos_change(struct cmk_log *log, u8 op, u64 first, const u8 *bits, u32 bytes);
void cmk_frozen_change(struct cmk_log *log, u64 lo, u64 hi, bool is_frozen);
void cmk_mode_change(struct cmk_log *log, u8 mode);
/* Does a freeze or the mode hold a write? The target is woken when that may have changed. */
bool cmk_region_is_held(struct cmk_log *log, u64 region);

/* ---- cmk_slot.c ---- */
int cmk_pages_create(struct cmk_log *log);
void cmk_pages_destroy(struct cmk_log *log);	/* no write is under way */
void cmk_mark(struct cmk_log *log, u64 region);		/* under log->lock; it has none */
void cmk_unmark(struct cmk_log *log, u64 region);	/* under log->lock */
/*
 * Write the pages that clears have changed, in a worker of its own. Those with new marks are left
 * to cmk_pages_write(), which the target calls for the writes that wait: one write for both.
 */
void cmk_pages_write_later(struct cmk_log *log);
/* Start writing every page that is due, with new marks too. Does not wait for the disk. */
void cmk_pages_write(struct cmk_log *log);
void cmk_write_work(struct work_struct *work);
/* Under log->lock, between two lives: the marks are what is on disk. */
void cmk_pages_forget(struct cmk_log *log);
/* Under log->lock. Writes no longer wait for the copies that the cluster has dropped. */
void cmk_pages_note_states(struct cmk_log *log);
/* Both under log->lock. A joining log copy needs every page. */
void cmk_pages_rewrite(struct cmk_log *log);
bool cmk_pages_are_rewritten(const struct cmk_log *log);
bool cmk_has_older_page(const struct cmk_log *log, u32 io_gen);	/* in flight */
/* Under log->lock. When the first that failed is to be tried again, if one is. */
bool cmk_pages_retry(const struct cmk_log *log, unsigned long *when);
bool cmk_pages_are_idle(struct cmk_log *log);			/* takes log->lock */

/* ---- cmk_work.c: under log->lock ---- */
int cmk_freeze(struct cmk_log *log, const struct cmk_freeze *what);
void cmk_thaw(struct cmk_log *log, u64 id, const u64 *region);	/* NULL = all of it */
bool cmk_freezes_look(struct cmk_log *log, unsigned long *next);
const struct cmk_freeze *cmk_freeze_of(const struct cmk_log *log, u64 region);
int cmk_claim(struct cmk_log *log, const struct cmk_claim *what);
void cmk_claim_cut(struct cmk_log *log, u64 id, u64 hi);
void cmk_claims_stop(struct cmk_log *log);	/* no more regions are handed out */
int cmk_claim_end(struct cmk_log *log, u64 id);
bool cmk_work_next(struct cmk_log *log, u64 *region);
u32 cmk_work_skipped_legs(struct cmk_log *log, u64 region);	/* which is being copied */
/* It was handed out, and is not copied; no claim has any more of them. */
void cmk_work_stop(struct cmk_log *log, u64 region);
/* It was handed out, and is not any more. */
void cmk_work_done(struct cmk_log *log, u64 region, bool ok);
void cmk_claims_look(struct cmk_log *log);

/* ---- cmk_clerk.c ---- */
void cmk_clerk(struct work_struct *work);
void cmk_clerk_wake(struct cmk_log *log);	/* any context */
/* The daemon has heard NEWS, has asked, and could not be answered: it hears them again, soon. */
void cmk_news_again(struct cmk_log *log);
/* Under log->lock. The daemon shall hear of it; also if it has been told of an older one. */
void cmk_ask(struct cmk_log *log, u32 ask);
void cmk_ask_over(struct cmk_log *log, u32 ask);

/* ---- cmk_legs.c ---- */
/* Open the mirror's legs. NULL or ERR_PTR. */
struct cmk_legs *cmk_legs_open(struct cmk_log *log);
/* Flush the written ones; cmk_clerk_wake() when it has ended. False: one runs. */
bool cmk_legs_flush(struct cmk_legs *legs);
/* Has the last one ended? Then *error. */
bool cmk_legs_flushed(struct cmk_legs *legs, int *error);
/* Of the instance, or NULL; to be put. */
struct cmk_legs *cmk_legs_get(struct cmk_log *log);
void cmk_legs_put(struct cmk_legs *legs);
/*
 * The instance has none any more: they are closed when the flush that runs has ended, however long
 * that takes; CMK_LEGS_WAIT_S of it are waited here, so that mostly the legs can be removed next.
 * A leg that has not answered by then has failed. No cmk_clerk_wake() comes of them afterwards.
 */
void cmk_legs_leave(struct cmk_log *log);

/* ---- cmk_nl.c, cmk_tell.c ---- */
int cmk_nl_register(void);
void cmk_nl_unregister(void);
u32 cmk_daemon(void);				/* port of its socket; 0 = none is bound */
/* Send NEWS. 0, -ENOTCONN, or a reason to try again. */
int cmk_tell_news(struct cmk_log *log, u32 ask);
int cmk_tell_gone(u64 luid);
int cmk_tell_membership(void);
int cmk_tell_all(struct sk_buff *skb, struct cmk_log *log);	/* the answer to GET */
int cmk_tell_instance(struct sk_buff *skb, struct cmk_log *log, u32 portid, u32 seq);

static inline bool cmk_bit_get(const u8 *bits, u64 i)
{
	return bits[i / 8] >> (i % 8) & 1;
}

static inline void cmk_bit_put(u8 *bits, u64 i)
{
	bits[i / 8] |= 1 << (i % 8);
}

static inline bool cmk_any_set(const unsigned long *map, u64 lo, u64 hi)
{
	return find_next_bit(map, hi, lo) < hi;
}

static inline bool cmk_all_set(const unsigned long *map, u64 lo, u64 hi)
{
	return find_next_zero_bit(map, hi, lo) >= hi;
}

/* Its kernel writes. */
static inline bool cmk_is_live(const struct cmk_log *log)
{
	return log->state == CMIRROR_RUNNING || log->state == CMIRROR_PRESUSPENDED;
}

/* The legs that a write must reach. */
static inline u32 cmk_written(const struct cmk_log *log)
{
	return READ_ONCE(log->states.written);
}

/* Of these, the ones that it is sent to. */
static inline u32 cmk_writable(const struct cmk_log *log)
{
	return cmk_written(log) & ~READ_ONCE(log->states.failed);
}

/* The current data legs that work on this node. */
static inline u32 cmk_readable(const struct cmk_log *log)
{
	u32 legs = READ_ONCE(log->states.readable) & ~READ_ONCE(log->states.failed);

	return cmk_is_live(log) ? legs & log->data_legs : 0;
}

/* Whether the mirror can run on @legs alone. A core log needs no copy. */
static inline bool cmk_legs_suffice(const struct cmk_log *log, u32 legs)
{
	return legs & log->data_legs && (!log->log_legs || legs & log->log_legs);
}

/* Under log->lock. No dirty bit can become durable until cmirrord has dealt with a failed copy. */
static inline bool cmk_log_is_stalled(const struct cmk_log *log)
{
	return log->states.failed & log->log_legs;
}

#endif
