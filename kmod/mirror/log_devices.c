// SPDX-License-Identifier: GPL-2.0-only
/*
 * log_devices.c - the devices that hold the copies of a disk log, which logs= lists.
 * cmirrord checks the arguments that the module does not need.
 */
#include "mirror/cmk.h"

static int refuse(struct cmk_log *log, char *why)
{
	DMERR("%s: %s", log->uuid, why);
	log->ti->error = why;
	return -EINVAL;
}

static bool dev_parse(const char *text, dev_t *dev)
{
	unsigned int major, minor;
	char rest;

	if (sscanf(text, "%u:%u%c", &major, &minor, &rest) != 2)
		return false;
	*dev = MKDEV(major, minor);
	return MAJOR(*dev) == major && MINOR(*dev) == minor;
}

static int open_failed(struct cmk_log *log, const char *name, int error)
{
	DMERR("%s: log device %s cannot be opened", log->uuid, name);
	log->ti->error = "Cannot open the log device";
	return error;
}

/*
 * Not dm_get_device(), whose claim all tables share: stock `lvchange --refresh` must not be able to
 * load a local log on this device. If cmirrord has claimed it, that has the same effect.
 */
static int copy_open(struct cmk_log *log, u32 nr, dev_t dev, const char *name)
{
	static int owner;
	int r = cmk_bdev_open(dev, &owner, &log->dev[nr]);

	if (r == -EBUSY)
		r = cmk_bdev_open(dev, NULL, &log->dev[nr]);
	if (r)
		return open_failed(log, name, r);
	log->log_legs |= BIT(nr);
	return 0;
}

static int copies_open(struct cmk_log *log, const char *list, bool is_core)
{
	char text[CMIRROR_ARGS_BYTES], *rest = text, *name;
	dev_t dev;
	u32 nr;
	int r;

	if (strscpy(text, list, sizeof(text)) < 0)
		return refuse(log, "Log arguments are too long");
	for (nr = 0; (name = strsep(&rest, ",")); nr++) {
		if (nr == CMK_LEGS_MAX)
			return refuse(log, "logs= has too many entries");
		if (!strcmp(name, "-") && log->data_legs & BIT(nr))
			continue;
		if (is_core)
			return refuse(log, "logs= of a core log takes only a dash for each leg");
		if (!dev_parse(name, &dev))
			return refuse(log, "Invalid device number in logs=");
		if (cmk_is_log_device(log, dev))
			return refuse(log, "logs= names a device twice");
		r = copy_open(log, nr, dev, name);
		if (r)
			return r;
	}
	return is_core || log->log_legs ? 0 : refuse(log, "logs= names no device");
}

static const char *value_of(const char *key, unsigned int argc, char **argv)
{
	unsigned int i;

	for (i = 0; i < argc; i++)
		if (str_has_prefix(argv[i], key))
			return argv[i] + strlen(key);
	return NULL;
}

int cmk_log_devices_open(struct cmk_log *log, const char *name, unsigned int argc, char **argv)
{
	const char *images = value_of("images=", argc, argv), *ids = value_of("ids=", argc, argv);
	const char *logs = value_of("logs=", argc, argv);
	u32 count;

	if (name) {
		dev_t dev = 0;
		int r = dev_parse(name, &dev) ? 0 : lookup_bdev(name, &dev);

		if (r)
			return open_failed(log, name, r);
		format_dev_t(log->dev_name, dev);
	}
	if (!images || !ids || !logs)
		return refuse(log, "The table has no leg states: it needs images=, ids= and logs=");
	if (value_of("layout=", argc, argv))
		return refuse(log, "layout= is only for dm-log-userspace");
	if (kstrtou32(images, 10, &count) || count < 2 || count >= CMK_LEGS_MAX)
		return refuse(log, "images= must be 2 to 8");
	log->data_legs = BIT(count) - 1;
	return copies_open(log, logs, !name);
}

void cmk_log_devices_close(struct cmk_log *log)
{
	unsigned long nr;

	for_each_set_bit(nr, &log->log_legs, CMK_LEGS_MAX)
		cmk_bdev_close(&log->dev[nr]);
}

bool cmk_is_log_device(const struct cmk_log *log, dev_t dev)
{
	unsigned long nr;

	for_each_set_bit(nr, &log->log_legs, CMK_LEGS_MAX)
		if (cmk_bdev_of(&log->dev[nr])->bd_dev == dev)
			return true;
	return false;
}

sector_t cmk_log_sectors(const struct cmk_log *log)
{
	unsigned long copies = cmk_written(log) & log->log_legs, nr;
	sector_t sectors = U64_MAX;

	for_each_set_bit(nr, &copies, CMK_LEGS_MAX)
		sectors = min(sectors, bdev_nr_sectors(cmk_bdev_of(&log->dev[nr])));
	return sectors;
}
