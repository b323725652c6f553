/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * target.h - the device-mapper target "cmirror". dm-log-cmirror(4) describes its interface.
 *
 *	target.c	what device-mapper calls
 *	target_table.c	parsing the table line
 *	target_write.c	writes, flushes and discards
 *	target_discard.c	which parts of a discard reach the legs, and when
 *	target_discard_effect.c	what a leg returns after a discard
 *	target_zeroing.c	zeroing the data that a leg has kept after a discard
 *	target_buffer.c	the target's own copy of a write's data
 *	target_read.c	read balancing and retries
 *	target_stable.c	reads that wait until the legs are equal
 *	target_registry.c	which devices are mirrors
 *	target_latency.c	timing I/O, and telling which legs are slow
 *	target_resync.c	copying the regions that this node has claimed
 *	target_degraded.c	I/O that waits for the cluster to drop a failed leg
 *	target_probe.c	telling a dead leg from a bad range
 *	target_salvage.c	assembling a range that no leg can read as a whole
 *	target_bounce.c	cached reads that can be taken from a leg that hangs
 *	target_leg.c	I/O to one leg, and the leg's state
 *	target_status.c	status lines, messages and /proc/cmirror
 *
 * log->lock guards whatever changes here, unless a comment says otherwise. The bios for the legs
 * are part of device-mapper's per-bio data, so mapping allocates only copied buffers.
 */
#ifndef CMK_TARGET_H
#define CMK_TARGET_H

#include <linux/percpu_counter.h>

#include "mirror/cmk.h"
#include "mirror/copier.h"
#include "compat/block.h"
#include "shared/csnap_mirror.h"
#include "shared/throttle.h"

#define WRITE_REGIONS_MAX	64	/* bounds the time under a lock, and resync waits */
#define WRITE_SECT_MAX		8192	/* of a write with data, which may have to be copied */
#define TARGET_LEGS_MAX		COPIER_LEGS_MAX
#define TARGET_BAD_RANGES	8	/* per leg; a later read finds the others again */
#define DISCARD_ZONES		8	/* per leg; others are tested again */
#define DISCARD_MARKER		0xa5

/* Best first. */
enum read_policy {
	READ_PREFERRED,
	READ_NORMAL,
	READ_WRITEMOSTLY,
};

/* What user space has found of a bad range. */
enum range_result {
	RANGE_REWRITTEN,
	RANGE_READABLE,
	RANGE_FAILED,
};

struct leg_stats {
	u64 reads;
	u64 timed_reads;
	u64 timed_ns;
	u64 writes, write_jiffies;	/* with flushes */
};

struct leg_latency {
	u32 recent_us;			/* a moving average; 0 = no read was timed */
	u8 score;			/* while it is not 0, every read is timed */
	u8 long_streak;			/* timed reads in a row that took long */
	bool is_slow;
	bool is_confirmed;		/* by a slow read that ended long after changed_at */
	unsigned long sampled_at, changed_at, pause;	/* jiffies; changed_at is of is_slow */
};

struct sector_range {
	sector_t start;		/* in the mirror */
	u32 count;
};

/* What a leg returns for a discarded range. */
enum discard_effect {
	DISCARD_UNTESTED,
	DISCARD_ZEROES,
	DISCARD_KEEPS,		/* the old data */
	DISCARD_UNEVEN,		/* either of these */
	DISCARD_GARBLES,	/* something else, so that writing zeros would allocate the range */
};

struct discard_zone {
	sector_t start, end;	/* in the mirror */
	enum discard_effect effect;
	u32 unit;		/* sectors: DISCARD_ZEROES holds for aligned ranges of this size */
	u32 block_sect;		/* that were tested */
	u64 tested_at;		/* jiffies */
};

enum discard_plan {
	PLAN_SEND,		/* all legs zero it; also of any I/O that is no discard */
	PLAN_READ_BACK,		/* send it, and zero what a leg has kept */
	PLAN_TEST,		/* the same, with a test of the legs */
	PLAN_IGNORE,
	PLAN_MATCH,		/* do not send it, but copy the zeros of the first current leg */
};

struct target_leg {
	struct dm_dev *dev;
	sector_t offset;
	struct leg_stats __percpu *stats;
	bool has_read_error;		/* until its ranges are rewritten; read without the lock */
	u64 read_errors, write_errors, rewrites;
	bool has_lost_range;		/* one that could not be rewritten */
	u32 bad_count;
	struct sector_range bad[TARGET_BAD_RANGES];	/* unreadable here, read elsewhere */
	u32 suspect_count;		/* also read without the lock */
	struct sector_range suspect[TARGET_BAD_RANGES];	/* failed reads, not yet probed */
	struct discard_zone zone[DISCARD_ZONES];
	u32 zones_epoch;		/* a test that began in another is void */

	/* Hints for read balancing; no lock. */
	enum read_policy policy;
	unsigned long read_error_at;	/* jiffies */
	atomic_t reads_pending ____cacheline_aligned_in_smp;
	sector_t next_sector;
	struct leg_latency latency, write_latency;
};

enum copy_state {
	COPY_FREE,
	COPY_DRAINING,		/* waits for writes in flight */
	COPY_RUNNING,
	COPY_READ_FAILED,	/* the source is to be tested */
};

struct target_copy {
	struct target *target;
	enum copy_state state;
	u64 region;
	bool is_outdated;	/* the written legs have changed since it was handed out */
	struct copier_job job;
	u32 bad_sources;	/* legs on which the region is unreadable */
	sector_t bad_sector;	/* at which job.salvage has failed */
};

enum verdict {
	IO_SUBMIT,
	IO_QUEUED,
	IO_REQUEUE,
	IO_FAIL,
	IO_DECLINE,	/* REQ_CSNAP_FAIL_FAST */
};

enum suspend_kind {
	SUSPEND_NONE,
	SUSPEND_INTERRUPTED,
	SUSPEND_FLUSH,
	SUSPEND_NOFLUSH,
};

/* Bios that wait, and the work that looks at them again. */
struct target_queue {
	struct bio_list bios;
	struct delayed_work work;
};

struct write_buffer {
	u32 count;
	struct bio_vec vec[];
};

struct target {
	struct dm_target *ti;
	struct cmk_log *log;
	u32 region_shift;
	u32 leg_count;
	bool had_nowait;		/* the device, when this table was loaded */
	bool copies_buffers;		/* no lock */
	bool is_guarded;		/* a written leg has a guard; a hint, without a lock */
	struct workqueue_struct *wq;
	struct target_leg leg[TARGET_LEGS_MAX];

	struct throttle throttle;
	enum suspend_kind suspend;
	struct target_queue marking;	/* writes whose dirty bits are not on disk yet */
	struct target_queue held;	/* writes that wait for a resync, the cluster or a table */
	struct target_queue rewriting;	/* writes that a leg may accept in another form */
	struct target_queue starved;	/* writes that have found no memory for their copy */
	struct target_queue discarding;	/* discards that have not started */
	struct target_queue discarded;	/* discards whose result on the legs is to be checked */
	u32 started_sect;		/* the sum of those of its discards */
	struct zeroing *zeroing;
	struct percpu_counter copied_pages;
	struct write_buffer *reserve;
	unsigned long reserve_is_taken;	/* a bit lock */
	struct target_queue rereading;	/* reads whose REQ_NOWAIT a leg has declined */
	struct work_struct event_work;
	u32 backlog;			/* jiffies: a write took at least so long on every leg */
	unsigned long backlog_at;

	dev_t dev;
	struct hlist_node by_dev;

	struct target_queue stalled;	/* I/O that waits for a change of the leg states */
	struct target_queue probing;	/* I/O whose error may be a bad range */
	struct target_queue unsettled;	/* reads of a snapshot that wait for a copy */
	u64 no_wait_until;		/* jiffies: one of those has waited in vain */
	struct list_head bounces;
	wait_queue_head_t bounces_end;
	struct work_struct abandon_work, suspect_work;
	struct mutex probe_mutex;	/* of probe_page */
	struct page *probe_page;
	u32 dropped_legs;
	bool was_open;			/* at the last resume */

	bool may_copy;
	u32 unreadable_legs;		/* the sources of a copy that none of them could serve */
	sector_t unreadable_sector;
	struct copier copier;
	struct target_copy copy[CMK_COPIES_MAX];
	struct work_struct copy_work;
};

/* Per-bio data. It is followed by one bio per leg. */
struct target_io {
	struct target *target;
	struct bio *bio;
	struct write_buffer *buffer;	/* in place of the data of @bio, or NULL */
	struct throttle_bucket *bucket;
	struct cmk_write write;		/* its regions, of a read too */
	atomic_t pending;
	unsigned long failed_legs;
	blk_status_t status[TARGET_LEGS_MAX];	/* of these */
	u32 reached_legs;		/* that have the write, or have it in flight */
	bool fails_fast, is_from_server;	/* csnap_mirror.h */
	bool was_read_ahead;		/* a retry has lost that flag */
	enum discard_plan plan;
	u32 started_sect;		/* what a discard counts for once it has started */
	u8 read_leg;
	u8 unprobed_legs;		/* of a read's failed_legs: they may be dead */
	u8 tries;			/* that ended in a bad range on every leg */
	bool has_reported;		/* an error of a leg that passed its test */
	u64 start_ns;			/* of a timed read, else 0 */
	unsigned long start_jiffies;	/* of any read, and if @fails_fast */
	unsigned long sent_jiffies;	/* of a write */
	u32 took_jiffies[TARGET_LEGS_MAX];
	pid_t writer;
	struct bio_list run;		/* its writer's waiting writes, which end with this one */
	struct work_struct run_work;
} __aligned(__alignof__(struct bio));

/* The log's part of a table line. */
struct log_args {
	bool is_core;
	unsigned int argc;
	char **argv;
};

/* ---- target.c ---- */
/* Both take log->lock; the first in any context. */
void cmk_queue_add(struct target_io *io, struct target_queue *queue);
struct bio_list cmk_queue_take(struct target *target, struct target_queue *queue);
/* Returns @bios, which lack memory, to the head of the queue, and has it run again soon. */
void cmk_queue_put_back(struct target *target, struct target_queue *queue, struct bio_list *bios);

/* ---- target_table.c: 0, or a negative errno with ti->error set ---- */
/* Opens the legs; cmk_table_release() closes them, also after an error. */
int cmk_table_parse(struct target *target, unsigned int argc, char **argv, struct log_args *log);
int cmk_table_check_log(struct target *target);
void cmk_table_release(struct target *target);

/* ---- target_write.c, target_read.c ---- */
void cmk_writes_init(struct target *target);
void cmk_map_write(struct target_io *io);
/* For a write that has started: send it to the legs that it has not reached, or end it. */
void cmk_write_submit(struct target_io *io);
/* When no clone is in flight: ends the write, unless a leg has failed or missed it. */
void cmk_write_finish(struct target_io *io);
void cmk_write_complete(struct target_io *io, blk_status_t status);
/* Ask this before looking at the out-of-sync bits. */
bool cmk_may_balance(const struct cmk_log *log);
void cmk_reads_init(struct target *target);
void cmk_map_read(struct target_io *io);
/* Sleeps. If the read has failed on every leg, tries it in pieces. True if that has ended it. */
bool cmk_read_salvage(struct target_io *io);

/* ---- target_discard.c ---- */
int cmk_discards_init(struct target *target);	/* 0 or -ENOMEM */
/* May shorten the discard. Returns false if that part is to be ignored. */
bool cmk_discard_accept(struct target_io *io);
void cmk_map_discard(struct target_io *io);
void cmk_discard_end(struct target_io *io);	/* any context; its clones have ended */
void cmk_discard_leave(struct target_io *io);	/* any context; a started one ends */

/* ---- target_discard_effect.c: under log->lock, except for the test ---- */
/* DISCARD_UNTESTED only if the range has room for a test. Sets @unit with DISCARD_ZEROES. */
enum discard_effect cmk_effect_of(const struct target_leg *leg, sector_t start, sector_t end,
				  u32 *unit);
/*
 * Sleeps. Leaves data in the range, unless it finds DISCARD_ZEROES. If it returns an error, the leg
 * has failed a write, and is still untested.
 */
blk_status_t cmk_effect_test(struct target *target, struct target_leg *leg, sector_t start,
			     sector_t end);
void cmk_effects_forget(struct target_leg *leg);
void cmk_effects_doubt(struct target_leg *leg);		/* forgets only DISCARD_ZEROES */

/* ---- target_zeroing.c: all sleep ---- */
int cmk_zeroing_init(struct target *target);	/* 0 or -ENOMEM */
void cmk_zeroing_exit(struct target *target);
/* Zeroes the range on @legs, except where @model, if any, has data. Records errors in @io. */
void cmk_zeroing_run(struct target_io *io, unsigned long legs, const struct target_leg *model,
		     sector_t start, sector_t end);
blk_status_t cmk_marker_write(struct target *target, const struct target_leg *leg, sector_t start,
			      sector_t end);
/* What has become of the marker. DISCARD_UNEVEN after an error. */
enum discard_effect cmk_marker_check(struct target *target, const struct target_leg *leg,
				     sector_t start, sector_t end);

/* ---- target_registry.c ---- */
void cmk_registry_add(struct target *target, dev_t dev);
void cmk_registry_remove(struct target *target);

/* ---- target_stable.c ---- */
void cmk_stable_init(struct target *target);
void cmk_map_stable_read(struct target_io *io);

/* ---- target_latency.c: any context ---- */
void cmk_latency_reset(struct leg_latency *latency);
void cmk_latency_start(struct target_io *io, struct target_leg *leg, bool is_sample);
void cmk_latency_end(struct target_io *io);	/* of a successful read */
void cmk_latency_write_end(struct target_io *io);	/* when no leg has failed it */
/* Should @leg get this one read in place of @chosen, to be measured again? */
bool cmk_latency_claim_sample(struct target_leg *leg, const struct target_leg *chosen);
bool cmk_latency_is_recent(const struct leg_latency *latency);
bool cmk_latency_is_newly_slow(const struct leg_latency *latency);

/* ---- target_buffer.c ---- */
int cmk_buffer_limit_init(void);		/* once for the module; 0 or -ENOMEM */
void cmk_buffer_limit_exit(void);
int cmk_buffers_init(struct target *target);	/* 0 or -ENOMEM */
void cmk_buffers_exit(struct target *target);
/* Takes copies_buffers from the table that this one is going to replace. */
void cmk_buffers_inherit(struct target *target);
/*
 * While mapping: copies the data, unless that is turned off. False: the write may have been
 * shortened, and belongs in the queue `starved`.
 */
bool cmk_buffer_copy(struct target_io *io);
/* Whether the data of @bio is such a copy, which keeps its content while a page is referenced. */
bool cmk_buffer_is_sealed(struct bio *bio);
bool cmk_buffer_copy_rejected(struct target_io *io);	/* false: try again later */
void cmk_buffer_release(struct target_io *io);		/* any context */

/* ---- target_degraded.c ---- */
void cmk_degraded_init(struct target *target);
/* Under log->lock. Queues I/O that a failed leg holds up, unless a suspend has to end it. */
enum verdict cmk_stall(struct target_io *io, struct target_queue *queue);
/* Any context. Takes over a write whose clones have ended without reaching every written leg. */
void cmk_write_missed(struct target_io *io);
/* Any context. Takes over a read that has failed on io->read_leg. */
void cmk_read_missed(struct target_io *io);
bool cmk_is_reservation_conflict(blk_status_t status);

/* ---- target_probe.c: all sleep. @sector is where the error was. ---- */
/* Whether a leg, current or not, that gave @status can read that sector and flush. */
bool cmk_probe_leg_works(struct target *target, const struct target_leg *leg, sector_t sector,
			 blk_status_t status);
/* Whether a leg that gave @status for a discard works, and only refuses that. */
bool cmk_probe_refuses_discard(struct target *target, const struct target_leg *leg,
			       struct sector_range range, blk_status_t status);
/* Those of @legs that do not work elsewhere either, or may not be read. */
u32 cmk_probe_dead_legs(struct target *target, unsigned long legs, sector_t sector, bool is_write);
/* Returns true for a bad range. Otherwise the leg has been reported, or is no longer current. */
bool cmk_probe_read_error(struct target *target, u32 leg_nr, sector_t sector);
/* Under log->lock, so it does not sleep. Has that done later, for a range that another leg had. */
void cmk_probe_later(struct target *target, unsigned long legs, struct sector_range range);
void cmk_probe_work(struct work_struct *work);

/* ---- target_bounce.c ---- */
void cmk_bounces_init(struct target *target);
/* Returns what to submit for the read-ahead @clone: itself, or a bio that will end it. */
struct bio *cmk_bounce(struct target *target, u32 leg_nr, struct bio *clone);
void cmk_bounces_note_states(struct target *target);	/* under log->lock */
void cmk_bounces_drain(struct target *target);		/* when all other I/O has ended */

/* ---- target_salvage.c ---- */
struct salvage {
	struct target *target;
	u32 legs;		/* that may be read */
	u32 leg_nr;		/* the one to try first */
	sector_t sector;	/* the next to be read */
	bool prefers_leg;	/* other legs supply only the blocks that leg_nr cannot read */
};

/* Sleeps. Fills that part of @vecs. False: no leg can read the block at salvage->sector. */
bool cmk_salvage(struct salvage *salvage, const struct bio_vec *vecs, struct bvec_iter iter);

/* ---- target_resync.c ---- */
int cmk_resync_init(struct target *target);	/* 0 or -ENOMEM */
u32 cmk_resync_copies_max(u32 region_sect);
/* Under log->lock. target->unreadable_legs, or 0 if that is out of date. */
u32 cmk_resync_unreadable_legs(struct target *target);
void cmk_resync_start(struct target *target);
void cmk_resync_stop(struct target *target);	/* waits for running copies */

/* ---- target_leg.c ---- */
/* Sends a clone of the bio to a leg. @end must call cmk_leg_complete(). */
void cmk_leg_submit(struct target_io *io, u32 leg_nr, bio_end_io_t *end);
/* Records an error in the target_io. Returns the leg's number. */
u32 cmk_leg_complete(struct bio *clone);
/* Reads or writes the first @bytes of @page at @sector of the mirror, and sleeps until it ends. */
blk_status_t cmk_leg_page_io(const struct target_leg *leg, blk_opf_t opf, sector_t sector,
			     struct page *page, u32 bytes);
/* The same for a bio on the stack, which it releases, and for a discard. */
blk_status_t cmk_leg_bio_wait(const struct target_leg *leg, struct bio *bio, sector_t sector);
blk_status_t cmk_leg_discard(const struct target_leg *leg, sector_t sector, u32 count);
/* Those of io->failed_legs whose status @matches. */
unsigned long cmk_legs_failed_with(const struct target_io *io, bool (*matches)(blk_status_t));
bool cmk_status_declines_nowait(blk_status_t status);
/* Those that have only declined REQ_NOWAIT, and are to get the I/O again without it. */
unsigned long cmk_legs_would_block(const struct target_io *io);
/* The result of I/O that no leg has served: the status that the legs agree on, or BLK_STS_IOERR. */
blk_status_t cmk_legs_error(const struct target_io *io);
/* Under log->lock. @legs has a bit per leg. */
void cmk_legs_add_bad_range(struct target *target, unsigned long legs, struct sector_range range);
/* Under log->lock. Acts on the legs that the cluster has dropped or taken back. */
void cmk_legs_note_states(struct target *target);
/* Under log->lock. 0, or -ENOENT if no bad range begins at @start. */
int cmk_leg_resolve_bad_range(struct target_leg *leg, sector_t start, enum range_result result);

/* ---- target_status.c ---- */
void cmk_target_status(struct dm_target *ti, status_type_t type, unsigned int flags, char *result,
		       unsigned int maxlen);
int cmk_target_message(struct dm_target *ti, unsigned int argc, char **argv, char *result,
		       unsigned int maxlen);
int cmk_proc_register(void);
void cmk_proc_unregister(void);

static inline struct target *cmk_target_of(const struct cmk_log *log)
{
	return log->ti->private;
}

static inline struct target_io *target_io_of(const struct target *target, struct bio *bio)
{
	return dm_per_bio_data(bio, target->ti->per_io_data_size);
}

static inline sector_t target_io_sector(const struct target_io *io)
{
	return dm_target_offset(io->target->ti, io->bio->bi_iter.bi_sector);
}

static inline u32 target_all_legs(const struct target *target)
{
	return BIT(target->leg_count) - 1;
}

/* The legs that a write has yet to reach. */
static inline u32 target_io_missing(const struct target_io *io)
{
	return cmk_written(io->target->log) & target_all_legs(io->target) & ~io->reached_legs;
}

/* Device-mapper turns a requeue into an error once its suspend has been interrupted. */
static inline bool target_may_requeue(const struct target *target)
{
	return target->suspend == SUSPEND_NOFLUSH && dm_noflush_suspending(target->ti);
}

static inline blk_status_t verdict_status(enum verdict verdict)
{
	if (verdict == IO_DECLINE)
		return BLK_STS_AGAIN;
	return verdict == IO_REQUEUE ? BLK_STS_DM_REQUEUE : BLK_STS_IOERR;
}

static inline void target_io_end(struct target_io *io, blk_status_t status)
{
	if (io->buffer)
		cmk_buffer_release(io);
	if (unlikely(io->started_sect))
		cmk_discard_leave(io);
	cmk_throttle_leave(&io->target->throttle, io->bucket);
	if (unlikely(io->is_from_server) && status == BLK_STS_IOERR)
		status = BLK_STS_TRANSPORT;
	else if (unlikely(io->is_from_server) && status == BLK_STS_DM_REQUEUE)
		status = BLK_STS_IOERR;
	io->bio->bi_status = status;
	bio_endio(io->bio);
}

static inline void target_queue_run(struct target *target, struct target_queue *queue)
{
	mod_delayed_work(target->wq, &queue->work, 0);
}

static inline bool leg_is_slow(const struct target_leg *leg)
{
	return READ_ONCE(leg->latency.is_slow);
}

#endif
