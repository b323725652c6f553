/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * copier.h - making a range equal on several legs, without writing what a leg already has.
 *
 *	copier.c	the queue of jobs, their buffers and the throttle
 *	copier_chunk.c	reading, comparing and writing one buffer's worth
 *
 * dm-kcopyd does not show its caller the data, so it would allocate all of a thin LUN.
 * One work item per mirror owns everything here, unless a comment says otherwise.
 *
 * A chunk lends its pages to the guard of the leg that it reads or writes, which saves the guard a
 * copy. A guard that abandons a request fails it, and the device may still use the pages. So after
 * an error a chunk reads nothing more into its pages, and is freed.
 */
#ifndef CMK_COPIER_H
#define CMK_COPIER_H

#include <linux/bio.h>
#include <linux/sizes.h>
#include <linux/workqueue.h>

#define COPIER_LEGS_MAX		8
#define COPIER_CHUNKS_MAX	16
/* A chunk consists of grains, each of which is written whole or not at all. */
#define GRAIN_PAGES		DIV_ROUND_UP(SZ_64K, PAGE_SIZE)
#define GRAIN_SECT		(GRAIN_PAGES * PAGE_SIZE >> SECTOR_SHIFT)
#define CHUNK_GRAINS_MAX	8

struct copier_job {
	sector_t start, end;		/* in the mirror; the copier advances @start */
	u32 source;
	unsigned long destinations;
	u32 similar;			/* legs that probably have the data already */
	u32 forced;			/* legs to be written in any case */
	void (*done)(struct copier_job *job);	/* in process context */
	/* NULL, or gets what the source cannot read from elsewhere. Sleeps; false if it fails. */
	bool (*salvage)(struct copier_job *job, sector_t start, u32 count, struct page **pages);

	bool read_failed;
	unsigned long failed;		/* destinations with a write error */
	blk_status_t status[COPIER_LEGS_MAX];	/* of those destinations */

	struct list_head link;
	u32 chunks;			/* in flight */
};

struct copier_leg {
	struct block_device *bdev;
	sector_t offset;
	u32 mismatches;		/* chunks since it was last found to have any of the data */
};

/* The bios of a chunk for one purpose. */
struct chunk_io {
	struct copier_chunk *chunk;
	blk_status_t status;	/* set by those that fail */
};

struct copier_chunk {
	struct copier *copier;
	struct copier_job *job;		/* NULL = idle */
	bool is_reserve;
	bool is_spent;			/* a device may still use its pages */
	u32 grains;			/* that each of the two buffers holds */
	sector_t start;
	u32 count;			/* sectors */
	u64 start_ns;
	atomic_t pending;		/* bios */
	struct chunk_io read, write[COPIER_LEGS_MAX];
	int read_leg;			/* -1 = only writes are left */
	u32 nonzero;			/* this and @unchecked have a bit per grain */
	u32 unchecked[COPIER_LEGS_MAX];
	struct page *page[];		/* the source's data, then a destination's */
};

struct copier {
	struct copier_leg leg[COPIER_LEGS_MAX];	/* the owner fills in the devices */
	struct workqueue_struct *wq;
	struct delayed_work work;
	struct bio_set bios;
	spinlock_t lock;		/* of @jobs, and of queueing @work from a completion */
	struct list_head jobs;		/* with a part that has not started */
	/* The last is a small reserve: writes wait for a copy, so it must not wait for memory. */
	struct copier_chunk *chunk[COPIER_CHUNKS_MAX + 1];
	unsigned long used_at;		/* jiffies */
	u64 rest_until_ns;
	bool is_urgent;			/* ignore the throttle; any context */
};

/* ---- copier.c: process context ---- */
/* @copier is zeroed. 0 or -ENOMEM. cmk_copier_exit() is safe without it, and after an error. */
int cmk_copier_init(struct copier *copier);
void cmk_copier_exit(struct copier *copier);	/* all jobs are done */
/* The caller keeps writers out of the range, and flushes the legs afterwards. */
void cmk_copier_submit(struct copier *copier, struct copier_job *job);
void cmk_copier_set_urgent(struct copier *copier, bool is_urgent);

/* ---- copier_chunk.c ---- */
void cmk_chunk_start(struct copier_chunk *chunk);
/* When no bio is pending. Returns true if the chunk has ended; its errors are then in the job. */
bool cmk_chunk_advance(struct copier_chunk *chunk);
/* Whether the pages of @bio are a chunk's, and lent to the guards of @leg. */
bool cmk_chunk_is_lent(struct bio *bio, const struct block_device *leg);

static inline void cmk_copier_wake(struct copier *copier)
{
	mod_delayed_work(copier->wq, &copier->work, 0);
}

#endif
