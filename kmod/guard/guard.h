/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * guard.h - the target "cmirror-guard", which maps a leg or log copy like "linear" or "striped",
 * and can abandon the requests of a device that hangs (doc/internals/deadline.md).
 *
 *	guard_target.c	what device-mapper calls
 *	guard_device.c	the devices below, which outlive the tables
 *	guard_queue.c	the bios that wait for a device, and their order
 *	guard_io.c	copying, submitting and abandoning requests
 *	guard_timer.c	reports overdue legs, and cuts off the dropped ones
 *	guard_direct.c	the I/O of LVM and of our programs to the PVs themselves
 *	guard_proc.c	what clvmd reads and sets
 *
 * A device gets only the module's bios and pages, and only its worker may block on it. A request is
 * abandoned only if its leg has been dropped, and clvmd has taken the hold of its device; or if it
 * is an overdue read that has to end before that (guard_is_early_read()).
 *
 * cmk_mutex protects all that a device's lock does not. Times are in ticks of the timer, so a
 * paused machine finds nothing overdue.
 */
#ifndef CMK_GUARD_H
#define CMK_GUARD_H

#include <linux/hashtable.h>
#include <linux/mempool.h>
#include <linux/mm.h>
#include <linux/seq_file.h>
#include <linux/sizes.h>

#include "mirror/cmk.h"

#define GUARD_HZ	4UL
#define GUARD_IO_BYTES	SZ_256K
#define GUARD_HASH_BITS	10
#define GUARD_DEADLINE_MIN_S	5
#define GUARD_DEADLINE_MAX_S	3600

/* Waiting bios from one stripe of a guard. The device's lock protects them. */
struct guard_flow {
	struct list_head list;			/* in its queue, while it has bios */
	struct bio_list bios;
	unsigned long queued_cost, taken_cost;	/* totals, of the bios in and out */
};

struct guard_queue {
	struct list_head flows;			/* the first has its turn */
	struct list_head parked;		/* flows that wait for a lengthy request to end */
	unsigned long turn_cost;		/* taken in this turn */
	u32 lengthy_count;			/* taken, and not ended */
	wait_queue_head_t turn;
};

struct guard_device {
	struct list_head list;
	struct cmk_bdev bdev;
	dev_t dev;
	u32 users;
	bool honors_nowait;
	struct workqueue_struct *wq;
	struct work_struct submit_work, close_work;
	struct bio_set bios;
	mempool_t pages;

	unsigned long deadline;
	unsigned long age;			/* of the oldest request */
	unsigned long stalled_at, overdue_at;	/* when that was last nearly or fully overdue */
	bool is_draining;	/* has a request from before its leg was dropped */
	bool wants_hold, is_held;

	spinlock_t lock;			/* of the rest; irqs off */
	struct guard_queue queue;
	struct list_head submitted;
	unsigned long used_cost;		/* of the requests that are not freed yet */
	unsigned long submitted_at;
	u32 abandoned;
	u32 plug_count;				/* callers that will wake the worker */
	bool wants_probe;
};

struct guard_stripe {
	struct dm_dev *dev;
	sector_t start;
	struct guard_device *device;
	struct guard_flow ordinary, lengthy;
};

struct guard {
	struct hlist_node by_dev;	/* from its first resume */
	dev_t dev;			/* of the leg or log copy */
	const struct block_device *bdev;	/* likewise */
	u32 deadline_s;
	bool is_dropped;
	bool is_failed_log;		/* a log copy whose leg this node has reported */
	unsigned long written_at;	/* when it was last found not dropped */
	unsigned long known_at;		/* until when its mirror has followed the cluster */
	bool was_current;		/* at that time */
	bool is_given_up;		/* counts as dropped until its mirror can report it */
	bool is_cut_off;		/* new I/O fails; read without a lock */
	u32 chunk_sect, count;
	struct guard_stripe stripe[];
};

/* Per-bio data. */
struct guard_io {
	struct guard *guard;
	struct guard_flow *flow;
};

struct guard_request {
	struct list_head list;
	struct guard_device *device;
	struct bio *origin;		/* NULL: a probe, or abandoned */
	bool is_abandoned;
	bool is_lengthy;
	bool is_nowait;			/* its caller has submitted it */
	bool is_shared;			/* its pages are those of the caller's bio */
	u32 bytes;			/* of data */
	unsigned long submitted_at;
	struct bvec_iter written;	/* of an abandoned write */
	struct work_struct finish_work;
	struct bio bio;
};

extern struct list_head guard_devices;
extern struct hlist_head guard_table[1 << GUARD_HASH_BITS];
extern unsigned long guard_ticks;	/* also read without the lock */

/* ---- guard_target.c ---- */
int guard_register(void);
void guard_unregister(void);

/* ---- guard_device.c: the first two take cmk_mutex, and the others need it ---- */
struct guard_device *guard_device_get(dev_t dev, u32 deadline_s);	/* or ERR_PTR */
void guard_device_put(struct guard_device *device);
struct guard_device *guard_device_find(dev_t dev);
void guard_device_reap(struct guard_device *device);	/* if nothing needs it any more */

/* ---- guard_queue.c ---- */
void guard_queue_init(struct guard_queue *queue);
/* Takes @bio, whose sector is that on @device. Sleeps while its flow is long. */
void guard_enqueue(struct guard_device *device, struct bio *bio);
/* The rest need the device's lock. After taking bios, the caller wakes queue->turn. */
void guard_queue_add(struct guard_queue *queue, struct bio *bio);
struct bio *guard_queue_peek(struct guard_queue *queue);	/* NULL if none is due */
struct bio *guard_queue_pop(struct guard_queue *queue);		/* what the last peek has found */
void guard_queue_lengthy_ended(struct guard_queue *queue);
void guard_queue_take_cut_off(struct guard_queue *queue, struct bio_list *taken);
void guard_queue_take_early_reads(struct guard_queue *queue, struct bio_list *taken);

/* ---- guard_io.c ---- */
int guard_io_init(void);	/* once for the module; 0 or -ENOMEM */
void guard_io_exit(void);
/* In a map function. Takes @origin and returns true, if it can be submitted without blocking. */
bool guard_submit_nowait(struct guard_device *device, struct bio *origin);
void guard_submit_work(struct work_struct *work);
/* Fails the waiting I/O of guards that are cut off, and abandons what may be abandoned. */
void guard_release(struct guard_device *device);

/* ---- guard_timer.c ---- */
void guard_timer_start(void);
void guard_timer_exit(void);
void guard_review(void);	/* under cmk_mutex: all that a tick does, except advance the time */

/* ---- guard_direct.c ---- */
long guard_direct_ioctl(struct file *file, unsigned int command, unsigned long arg);
/* These need cmk_mutex. */
unsigned long guard_direct_age(const struct guard_device *device);	/* of its oldest request */
void guard_direct_writes_show(struct seq_file *out);	/* the abandoned ones */
void guard_direct_review(void);		/* abandons writes, or asks for their holds */

/* ---- guard_proc.c ---- */
int guard_proc_register(void);
void guard_proc_unregister(void);
void guard_write_show(struct seq_file *out, dev_t dev, sector_t start, sector_t end);

static inline struct guard_io *guard_io_of(struct bio *bio)
{
	return dm_per_bio_data(bio, sizeof(struct guard_io));
}

static inline u32 guard_data_bytes(struct bio *bio)
{
	return bio_has_data(bio) ? bio->bi_iter.bi_size : 0;
}

/* A discard or write-zeroes needs no memory, but much of the device's time. */
static inline bool guard_is_lengthy(struct bio *bio)
{
	return bio_sectors(bio) && !bio_has_data(bio);
}

/* The memory that a request with @bytes of data takes. */
static inline unsigned long guard_cost_of(u32 bytes)
{
	return PAGE_ALIGN(bytes) + SZ_512;
}

static inline void guard_origin_end(struct bio *origin, blk_status_t status)
{
	origin->bi_status = status;
	bio_endio(origin);
}

static inline bool guard_is_overdue(const struct guard_device *device)
{
	return device->age > device->deadline;
}

/*
 * Reads change nothing, so they need no hold. These cannot wait for the leg to be dropped: the
 * checks of a guard that no table maps yet, and the log reads of a restarted cmirrord, without
 * which the cluster cannot drop anything.
 */
static inline bool guard_is_early_read(struct bio *origin)
{
	const struct guard *guard = guard_io_of(origin)->guard;

	return bio_op(origin) == REQ_OP_READ &&
	       (guard->is_failed_log || !READ_ONCE(guard->bdev->bd_holder));
}

/* The guard of @request, if that was sent before its leg could have returned. Otherwise NULL. */
static inline const struct guard *guard_if_dropped(const struct guard_request *request)
{
	const struct guard *guard = request->origin ? guard_io_of(request->origin)->guard : NULL;

	if (!guard || !guard->is_dropped)
		return NULL;
	return guard->is_given_up || !time_after(request->submitted_at, guard->known_at) ? guard :
											   NULL;
}

#endif
