// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_bounce.c - reads into a block device's page cache go through pages of our own.
 *
 * Linux holds the device's inode lock during such a read, and udev makes some whenever a writer
 * closes the device. If one stayed on a leg that hangs, every lseek() would wait for it, also after
 * "leg offline". So it is abandoned with its leg. Unlike a write, it needs no hold for that.
 *
 * log->lock protects the list and each entry's @clone. A suspend waits until the list is empty.
 */
#include <linux/pagemap.h>
#include <linux/sizes.h>
#include <linux/slab.h>

#include "mirror/target.h"

#define BOUNCE_MAX_BYTES	SZ_256K
#define BOUNCE_GFP		(GFP_NOWAIT | __GFP_NOWARN)

struct bounce {
	struct list_head list;
	struct target *target;
	struct bio *clone;	/* NULL once it is abandoned */
	u32 leg_nr;
	struct bio_vec vec[PFN_UP(BOUNCE_MAX_BYTES)];
	struct bio bio;
};

static bool fills_device_cache(struct bio *bio)
{
	const struct address_space *mapping = folio_mapping(page_folio(bio_page(bio)));

	return mapping && mapping->host && S_ISBLK(mapping->host->i_mode);
}

static void bounce_free(struct bounce *bounce)
{
	u32 i;

	for (i = 0; i < bounce->bio.bi_vcnt; i++)
		__free_page(bounce->vec[i].bv_page);
	bio_uninit(&bounce->bio);
	kfree(bounce);
}

static void bounce_end(struct bio *bio)
{
	struct bounce *bounce = container_of(bio, struct bounce, bio);
	struct target *target = bounce->target;
	unsigned long flags;
	struct bio *clone;

	spin_lock_irqsave(&target->log->lock, flags);
	list_del(&bounce->list);
	clone = bounce->clone;
	if (!clone)
		wake_up_all(&target->bounces_end);
	spin_unlock_irqrestore(&target->log->lock, flags);
	if (clone) {
		clone->bi_status = bio->bi_status;
		bio->bi_iter = (struct bvec_iter){ .bi_size = clone->bi_iter.bi_size };
		if (!bio->bi_status)
			bio_copy_data(clone, bio);
	}
	bounce_free(bounce);
	if (clone)
		bio_endio(clone);
}

static struct bounce *bounce_alloc(struct bio *clone)
{
	struct bounce *bounce = kmalloc(sizeof(*bounce), BOUNCE_GFP);
	u32 at, bytes = clone->bi_iter.bi_size;

	if (!bounce)
		return NULL;
	bio_init(&bounce->bio, clone->bi_bdev, bounce->vec, ARRAY_SIZE(bounce->vec), clone->bi_opf);
	bio_clone_blkg_association(&bounce->bio, clone);
	bounce->bio.bi_ioprio = clone->bi_ioprio;
	bounce->bio.bi_iter.bi_sector = clone->bi_iter.bi_sector;
	bounce->bio.bi_end_io = bounce_end;
	for (at = 0; at < bytes; at += PAGE_SIZE) {
		struct page *page = alloc_page(BOUNCE_GFP);

		if (!page) {
			bounce_free(bounce);
			return NULL;
		}
		__bio_add_page(&bounce->bio, page, min_t(u32, bytes - at, PAGE_SIZE), 0);
	}
	return bounce;
}

struct bio *cmk_bounce(struct target *target, u32 leg_nr, struct bio *clone)
{
	struct bounce *bounce = NULL;

	if (bio_op(clone) == REQ_OP_READ && bio_has_data(clone) &&
	    clone->bi_iter.bi_size <= BOUNCE_MAX_BYTES && fills_device_cache(clone))
		bounce = bounce_alloc(clone);
	if (!bounce)
		return clone;
	bounce->target = target;
	bounce->clone = clone;
	bounce->leg_nr = leg_nr;
	spin_lock_irq(&target->log->lock);
	list_add_tail(&bounce->list, &target->bounces);
	if (!(cmk_readable(target->log) & BIT(leg_nr)))
		queue_work(target->wq, &target->abandon_work);
	spin_unlock_irq(&target->log->lock);
	return &bounce->bio;
}

/* read_end() repeats them on another leg. */
static void abandon_work(struct work_struct *work)
{
	struct target *target = container_of(work, struct target, abandon_work);
	struct bio_list clones = BIO_EMPTY_LIST;
	struct bounce *bounce;
	struct bio *clone;

	spin_lock_irq(&target->log->lock);
	list_for_each_entry(bounce, &target->bounces, list) {
		if (!bounce->clone || cmk_readable(target->log) & BIT(bounce->leg_nr))
			continue;
		bio_list_add(&clones, bounce->clone);
		bounce->clone = NULL;
	}
	spin_unlock_irq(&target->log->lock);
	while ((clone = bio_list_pop(&clones)))
		bio_io_error(clone);
}

void cmk_bounces_init(struct target *target)
{
	INIT_LIST_HEAD(&target->bounces);
	INIT_WORK(&target->abandon_work, abandon_work);
	init_waitqueue_head(&target->bounces_end);
}

void cmk_bounces_note_states(struct target *target)
{
	if (!list_empty(&target->bounces))
		queue_work(target->wq, &target->abandon_work);
}

void cmk_bounces_drain(struct target *target)
{
	spin_lock_irq(&target->log->lock);
	wait_event_lock_irq(target->bounces_end, list_empty(&target->bounces), target->log->lock);
	spin_unlock_irq(&target->log->lock);
	flush_work(&target->abandon_work);
}
