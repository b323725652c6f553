/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/leg_limits.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/loop.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/block_path.h"
#include "lib/activate/pv_sectors.h"
#include "lib/format/sector_record.h"

struct pv_sector {
	const char *pv_uuid;
	uint32_t bytes;
};

static bool is_missing(const struct act *act, uint32_t index)
{
	return act->missing & (1U << index);
}

static uint32_t area_sector_bytes(const struct mir_area *area, const uint8_t *record)
{
	if (record)
		return sector_record_decode(record, area->pv_uuid);
	return pv_sectors_read(area->pv_device) ?: pv_sectors_recall(area->pv_uuid);
}

/* Raises @largest to the PVs of @leg: by the sector @record, or with NULL as this node saw them. */
static void leg_scan(const struct mir_sub *leg, const uint8_t *record, struct pv_sector *largest)
{
	for_each_sub_area(area, leg) {
		uint32_t bytes = area_sector_bytes(area, record);

		if (bytes > largest->bytes)
			*largest = (struct pv_sector){ area->pv_uuid, bytes };
	}
}

/* Returns whether it has read the record of log copy @nr, or with O_WRONLY written it. */
static bool record_transfer(const struct act *act, uint32_t nr, int mode, uint8_t *page)
{
	uint64_t pages = act->mir->log_copy[nr].len_sect / (DISK_PAGE_BYTES / 512);
	off_t offset = (off_t)(pages * DISK_PAGE_BYTES) - SECTOR_RECORD_FROM_END;
	struct mir_dev dev = act->devs.log_copy[nr];
	char path[BLOCK_PATH_BYTES];
	ssize_t done;
	int fd;

	if (is_missing(act, act->mir->leg_count + nr))
		return false;
	block_path(makedev(dev.major, dev.minor), path);
	fd = open(path, mode | O_DIRECT | O_DSYNC | O_CLOEXEC);
	if (fd < 0)
		return false;
	done = mode == O_WRONLY ? pwrite(fd, page, DISK_PAGE_BYTES, offset) :
				  pread(fd, page, DISK_PAGE_BYTES, offset);
	(void)close(fd);
	return done == DISK_PAGE_BYTES;
}

uint32_t leg_limits_sector_bytes(const struct act *act)
{
	_Alignas(DISK_PAGE_BYTES) uint8_t page[DISK_PAGE_BYTES];
	const struct mir *mir = act->mir;
	struct pv_sector largest = { "", 0 };
	uint32_t smallest = UINT32_MAX;

	for (uint32_t i = 0; i < mir_real_leg_count(mir); i++) {
		leg_scan(&mir->leg[i], NULL, &largest);
		if (!is_missing(act, i)) {
			smallest = MIN(smallest, queue_sector_bytes(act->devs.leg[i]));
			continue;
		}
		for (uint32_t nr = 0; nr < mir->log_count; nr++)
			if (record_transfer(act, nr, O_RDONLY, page))
				leg_scan(&mir->leg[i], page, &largest);
	}
	/* A log copy that fails now gets the record with a later table. */
	for (uint32_t nr = 0; smallest < largest.bytes && nr < mir->log_count; nr++) {
		if (record_transfer(act, nr, O_RDONLY, page) &&
		    sector_record_decode(page, largest.pv_uuid) == largest.bytes)
			continue;
		sector_record_encode(largest.pv_uuid, largest.bytes, page);
		(void)record_transfer(act, nr, O_WRONLY, page);
	}
	return largest.bytes;
}

bool leg_limits_may_cache(const struct act *act)
{
	for (uint32_t i = 0; i < act->mir->leg_count; i++)
		if (is_missing(act, i) || queue_limits_read(act->devs.leg[i]).has_cache)
			return true;
	return false;
}

int leg_pad_open(struct leg_pad *pad, uint64_t start_sect, uint32_t sector_bytes,
		 struct cm_errmsg *err)
{
	int r = memory_disk_open(&pad->disk, LEG_PAD_SECT * 512ULL, err);

	if (r)
		return r;
	if (ioctl(pad->disk.loop_fd, LOOP_SET_BLOCK_SIZE, (unsigned long)sector_bytes)) {
		r = -errno;
		cm_err_set(err, "cannot give %s sectors of %u bytes: %s", pad->disk.path,
			   sector_bytes, cm_strerror(r));
		memory_disk_close(&pad->disk);
		return r;
	}
	(void)snprintf(pad->params, sizeof(pad->params), "1 %u %s 0", LEG_PAD_SECT, pad->disk.path);
	pad->target = (struct dmdev_target){ start_sect, LEG_PAD_SECT, "striped", pad->params };
	return 0;
}
