/* SPDX-License-Identifier: GPL-2.0-only */
/* cmirrorctl region create. All devices are checked before any is written. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/fs.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/random.h>
#include <unistd.h>

#include "lib/format/heartbeat.h"
#include "lib/store/bdev.h"
#include "lib/store/blank.h"
#include "tools/ctl/ctl_region.h"

#define DEVICE_MIN_BYTES (1u << 20)

struct device {
	const char *path;
	int fd;
	unsigned int sector_bytes;
};

static _Alignas(HB_SECTOR_MAX) uint8_t chunk[HB_SECTOR_MAX];

static int check_blank(const struct device *dev, uint64_t size_bytes, struct cm_errmsg *err)
{
	int r = blank_check(dev->fd, 0, size_bytes);
	struct hb_header header;

	if (r == -EEXIST) {
		bool is_region = pread(dev->fd, chunk, sizeof(chunk), 0) > 0 &&
				 !hb_header_decode(chunk, &header);

		cm_err_set(err, "%s holds %s: if no node needs it, erase the device with "
			   "blkdiscard --zeroout", dev->path,
			   is_region ? "a heartbeat region" : "data");
	} else if (r) {
		cm_err_set(err, "cannot read %s: %s", dev->path, cm_strerror(r));
	}
	return r && r != -EEXIST ? -EIO : r;
}

static int open_blank(struct device *dev, struct cm_errmsg *err)
{
	int r = bdev_open(dev->path, O_RDWR | O_DIRECT | O_DSYNC | O_EXCL, &dev->fd, err);
	uint64_t size_bytes;

	if (r == -EBUSY)
		cm_err_set(err, "%s is in use, or was named twice", dev->path);
	if (r)
		return -ENODEV;
	if (ioctl(dev->fd, BLKSSZGET, &dev->sector_bytes) || dev->sector_bytes > HB_SECTOR_MAX ||
	    bdev_size(dev->fd, &size_bytes) || size_bytes < DEVICE_MIN_BYTES) {
		cm_err_set(err, "%s: a region needs a block device of at least 1 MiB, with sectors "
			   "of up to 4 KiB", dev->path);
		return -EINVAL;
	}
	return check_blank(dev, size_bytes, err);
}

/* NULL erases it. */
static int write_header(const struct device *dev, const struct hb_header *header,
			struct cm_errmsg *err)
{
	memset(chunk, 0, dev->sector_bytes);
	if (header)
		hb_header_encode(header, chunk);
	if (pwrite(dev->fd, chunk, dev->sector_bytes, 0) >= 0)
		return 0;
	cm_err_set(err, "cannot write %s: %s", dev->path, cm_strerror(-errno));
	return -EIO;
}

static int write_headers(const struct device *devs, struct hb_header header, struct cm_errmsg *err)
{
	int r = 0;

	for (header.index = 0; header.index < header.count; header.index++) {
		const struct device *dev = &devs[header.index];

		header.sector_bytes = dev->sector_bytes;
		r = check_blank(dev, dev->sector_bytes, err);
		if (r == -EEXIST)
			cm_err_set(err, "%s is another path to a device named before", dev->path);
		if (!r)
			r = write_header(dev, &header, err);
		if (r)
			break;
	}
	while (r && header.index--)
		write_header(&devs[header.index], NULL, NULL);
	return r;
}

static const char *usage_problem(const char *lockspace, uint32_t count)
{
	if (!lockspace)
		return count % 2 && count <= HB_CLUSTER_REGIONS_MAX ? NULL :
		       "name 1, 3 or 5 devices: a node needs a majority of them";
	if (!hb_name_is_valid(lockspace))
		return "a lockspace name has 1 to 64 letters, digits, or characters of _+.-";
	return count == 1 ? NULL : "name one device for a lockspace";
}

int verb_region_create(const struct call *call, struct cm_errmsg *err)
{
	struct device devs[HB_CLUSTER_REGIONS_MAX];
	struct hb_header header = { 0 };
	const char *problem;
	uint32_t opened = 0;
	int r = 0;

	while (call->names[header.count])
		header.count++;
	problem = usage_problem(call->lockspace, header.count);
	if (problem) {
		fprintf(stderr, "cmirrorctl: %s\n", problem);
		return EXIT_USAGE;
	}
	if (call->lockspace)
		snprintf(header.lockspace, sizeof(header.lockspace), "%s", call->lockspace);
	if (getrandom(&header.id, sizeof(header.id), 0) < 0) {
		cm_err_set(err, "cannot generate an ID: %s", cm_strerror(-errno));
		return -EIO;
	}
	header.id |= 1;
	for (; !r && opened < header.count; opened++) {
		devs[opened] = (struct device){ .path = call->names[opened], .fd = -1 };
		r = open_blank(&devs[opened], err);
	}
	if (!r)
		r = write_headers(devs, header, err);
	for (uint32_t i = 0; i < opened; i++) {
		if (devs[i].fd >= 0)
			close(devs[i].fd);
		if (!r && call->lockspace)
			printf("Created region %s on %s.\n", call->lockspace, devs[i].path);
		else if (!r)
			printf("Created region cluster:%u on %s.\n", i + 1, devs[i].path);
	}
	return r;
}
