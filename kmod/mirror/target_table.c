// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_table.c - the table line, which has dm-mirror's syntax:
 *
 *	LOG_TYPE COUNT LOG_ARG... LEGS DEVICE OFFSET [DEVICE OFFSET]... 1 handle_errors
 */
#include "mirror/target.h"

static int refuse(struct target *target, char *why)
{
	target->ti->error = why;
	return -EINVAL;
}

static int log_parse(struct target *target, struct dm_arg_set *args, struct log_args *log)
{
	static const struct dm_arg count = { 2, 64, "Invalid number of log arguments" };
	const char *type = dm_shift_arg(args) ?: "";
	int r;

	log->is_core = !strcmp(type, CMK_CORE_LOG);
	if (!log->is_core && strcmp(type, CMK_DISK_LOG) != 0)
		return refuse(target, "Log type must be " CMK_DISK_LOG " or " CMK_CORE_LOG);
	r = dm_read_arg_group(&count, args, &log->argc, &target->ti->error);
	if (r)
		return r;
	log->argv = args->argv;
	dm_consume_args(args, log->argc);
	return 0;
}

static int leg_check(struct target *target, const struct target_leg *leg)
{
	sector_t size = bdev_nr_sectors(leg->dev->bdev), len = target->ti->len;
	u32 block_sect = bdev_logical_block_size(leg->dev->bdev) >> SECTOR_SHIFT;
	const struct target_leg *other;

	if (leg->offset > size || len > size - leg->offset)
		return refuse(target, "Leg is shorter than the mirror");
	if (!IS_ALIGNED(leg->offset | len, block_sect))
		return refuse(target, "Leg is not aligned to its logical block size");
	for (other = target->leg; other < leg; other++)
		if (other->dev->bdev == leg->dev->bdev && other->offset < leg->offset + len &&
		    leg->offset < other->offset + len)
			return refuse(target, "Legs overlap");
	return 0;
}

static int leg_parse(struct target *target, struct dm_arg_set *args)
{
	struct target_leg *leg = &target->leg[target->leg_count];
	const char *path = dm_shift_arg(args), *offset = dm_shift_arg(args);
	struct dm_target *ti = target->ti;
	int r;

	if (!offset)
		return refuse(target, "Each leg needs a device and an offset");
	if (kstrtou64(offset, 10, &leg->offset))
		return refuse(target, "Invalid leg offset");
	r = dm_get_device(ti, path, dm_table_get_mode(ti->table), &leg->dev);
	if (r) {
		ti->error = "Cannot open a leg";
		return r;
	}
	target->leg_count++;
	leg->policy = READ_NORMAL;
	leg->next_sector = U64_MAX;
	leg->stats = alloc_percpu(struct leg_stats);
	if (!leg->stats) {
		ti->error = "Cannot allocate leg statistics";
		return -ENOMEM;
	}
	return leg_check(target, leg);
}

int cmk_table_parse(struct target *target, unsigned int argc, char **argv, struct log_args *log)
{
	static const struct dm_arg count = { 2, TARGET_LEGS_MAX, "Number of legs must be 2 to 8" };
	struct dm_arg_set args = { .argc = argc, .argv = argv };
	unsigned int legs = 0;
	int r = log_parse(target, &args, log);

	if (!r)
		r = dm_read_arg(&count, &args, &legs, &target->ti->error);
	while (!r && target->leg_count < legs)
		r = leg_parse(target, &args);
	if (r)
		return r;
	if (args.argc != 2 || strcmp(args.argv[0], "1") != 0 ||
	    strcmp(args.argv[1], "handle_errors") != 0)
		return refuse(target, "Features must be \"1 handle_errors\"");
	return 0;
}

int cmk_table_check_log(struct target *target)
{
	const struct cmk_log *log = target->log;
	u32 i;

	if (log->data_legs != target_all_legs(target))
		return refuse(target, "images= differs from the number of legs");
	for (i = 0; i < target->leg_count; i++) {
		struct block_device *bdev = target->leg[i].dev->bdev;

		if (cmk_is_log_device(log, bdev->bd_dev))
			return refuse(target, "Log device is also a leg");
		if (log->region_sect < bdev_logical_block_size(bdev) >> SECTOR_SHIFT)
			return refuse(target, "Region is smaller than a leg's logical block");
	}
	return 0;
}

void cmk_table_release(struct target *target)
{
	u32 i;

	for (i = 0; i < target->leg_count; i++) {
		free_percpu(target->leg[i].stats);
		dm_put_device(target->ti, target->leg[i].dev);
	}
}
