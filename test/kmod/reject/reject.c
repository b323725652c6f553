// SPDX-License-Identifier: GPL-2.0-only
/*
 * reject.c - a linear target that fails bios with a chosen error; the kernel's test targets give
 * only EIO. Bios of up to SECTORS pass, and so do those of the other direction.
 *
 *	reject DEVICE OFFSET r|w|m|d ERRNO SECTORS
 *
 * m stands for the writes whose buffer does not begin at a page, and d for discards.
 * The table is refused if the kernel has no block status for ERRNO.
 *
 * After the message "bad SECTOR", all reads of that sector fail until it is written. Debian's
 * kernels for real machines lack dm-dust. After "only N", all but the N-th of the bios that would
 * fail pass. After "fill BYTE", the reads that pass get that byte at once, in the submitter.
 */
#include <linux/bitmap.h>
#include <linux/device-mapper.h>
#include <linux/highmem.h>
#include <linux/module.h>
#include <linux/slab.h>

struct reject {
	struct dm_dev *dev;
	u32 offset, passing_sect;
	bool is_write, passes_aligned, passes_data;
	blk_status_t status;
	unsigned long *bad;	/* one bit per sector */
	u32 only;		/* 0: all fail */
	atomic_t seen;
	u8 fill;		/* 0: reads go to the device */
};

static int reject_ctr(struct dm_target *ti, unsigned int argc, char **argv)
{
	struct reject parsed = {};
	int error, r;

	if (argc != 5 || kstrtou32(argv[1], 10, &parsed.offset) || kstrtoint(argv[3], 10, &error) ||
	    kstrtou32(argv[4], 10, &parsed.passing_sect))
		return -EINVAL;
	parsed.is_write = *argv[2] != 'r';
	parsed.passes_aligned = *argv[2] == 'm';
	parsed.passes_data = *argv[2] == 'd';
	parsed.status = errno_to_blk_status(-error);
	if (blk_status_to_errno(parsed.status) != -error)
		return -EOPNOTSUPP;
	r = dm_get_device(ti, argv[0], dm_table_get_mode(ti->table), &parsed.dev);
	if (r)
		return r;
	parsed.bad = bitmap_zalloc(ti->len, GFP_KERNEL | __GFP_NOFAIL);
	ti->num_flush_bios = 1;
	ti->num_discard_bios = 1;
	ti->private = kmemdup(&parsed, sizeof(parsed), GFP_KERNEL | __GFP_NOFAIL);
	return 0;
}

static void reject_dtr(struct dm_target *ti)
{
	struct reject *reject = ti->private;

	dm_put_device(ti, reject->dev);
	bitmap_free(reject->bad);
	kfree(reject);
}

static int reject_message(struct dm_target *ti, unsigned int argc, char **argv, char *result,
			  unsigned int maxlen)
{
	struct reject *reject = ti->private;
	u32 number;

	if (argc != 2 || kstrtou32(argv[1], 10, &number))
		return -EINVAL;
	if (!strcmp(argv[0], "only"))
		reject->only = number;
	else if (!strcmp(argv[0], "fill"))
		reject->fill = number;
	else if (!strcmp(argv[0], "bad") && number < ti->len)
		set_bit(number, reject->bad);
	else
		return -EINVAL;
	return 0;
}

static bool is_rejected(struct reject *reject, struct bio *bio, sector_t start, sector_t end)
{
	if (bio_op(bio) == REQ_OP_READ && find_next_bit(reject->bad, end, start) < end)
		return true;
	return op_is_write(bio_op(bio)) == reject->is_write &&
	       bio_sectors(bio) > reject->passing_sect &&
	       (!reject->passes_data || bio_op(bio) == REQ_OP_DISCARD) &&
	       (!reject->passes_aligned || (bio_has_data(bio) && bio_offset(bio))) &&
	       (!reject->only || atomic_inc_return(&reject->seen) == reject->only);
}

static void read_fill(struct bio *bio, u8 byte)
{
	struct bvec_iter iter;
	struct bio_vec vec;

	bio_for_each_segment(vec, bio, iter)
		memset_page(vec.bv_page, vec.bv_offset, byte, vec.bv_len);
	bio_endio(bio);
}

static int reject_map(struct dm_target *ti, struct bio *bio)
{
	struct reject *reject = ti->private;
	sector_t start = dm_target_offset(ti, bio->bi_iter.bi_sector);
	sector_t end = start + bio_sectors(bio), sector;

	if (is_rejected(reject, bio, start, end)) {
		bio->bi_status = reject->status;
		bio_endio(bio);
		return DM_MAPIO_SUBMITTED;
	}
	if (reject->fill && bio_op(bio) == REQ_OP_READ) {
		read_fill(bio, reject->fill);
		return DM_MAPIO_SUBMITTED;
	}
	for (sector = start; bio_op(bio) == REQ_OP_WRITE && sector < end; sector++)
		clear_bit(sector, reject->bad);
	bio_set_dev(bio, reject->dev->bdev);
	bio->bi_iter.bi_sector = reject->offset + start;
	return DM_MAPIO_REMAPPED;
}

static int reject_iterate_devices(struct dm_target *ti, iterate_devices_callout_fn fn, void *data)
{
	struct reject *reject = ti->private;

	return fn(ti, reject->dev, reject->offset, ti->len, data);
}

static struct target_type reject_type = {
	.name = "reject",
	.version = { 1, 0, 0 },
	.module = THIS_MODULE,
	.ctr = reject_ctr,
	.dtr = reject_dtr,
	.map = reject_map,
	.message = reject_message,
	.iterate_devices = reject_iterate_devices,
};

static int __init reject_init(void)
{
	return dm_register_target(&reject_type);
}

static void __exit reject_exit(void)
{
	dm_unregister_target(&reject_type);
}

module_init(reject_init);
module_exit(reject_exit);
MODULE_DESCRIPTION("Test target that fails bios with a chosen error");
MODULE_LICENSE("GPL");
