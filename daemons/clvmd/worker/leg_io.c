/* SPDX-License-Identifier: GPL-2.0-only */
/* leg_io.c - see leg_io.h. */
#include "daemons/clvmd/worker/leg_io.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/store/bdev.h"

#define AREAS_MAX 256U

struct page {
	uint8_t bytes[DISK_PAGE_BYTES];
} __attribute__((aligned(DISK_PAGE_BYTES)));

int leg_io_open(struct mir_dev dev, int flags, int *fd)
{
	struct cm_errmsg ignored;
	char number[32];

	(void)snprintf(number, sizeof(number), "%u:%u", dev.major, dev.minor);
	return bdev_open(number, flags | O_DIRECT, fd, &ignored);
}

static int page_read(int fd, uint64_t off, struct page *page)
{
	memset(page, 0, sizeof(*page));
	return pread(fd, page, sizeof(*page), (off_t)off) < 0 ? -errno : 0;
}

int leg_io_read(struct mir_dev dev)
{
	struct dmdev_area area[AREAS_MAX];
	uint32_t count = dmdev_areas(dev, area, AREAS_MAX);
	int fd = -1, r = leg_io_open(dev, O_RDONLY, &fd);
	struct page page;

	if (r)
		return r;
	for (uint32_t i = 0; !r && i < count; i++) {
		r = page_read(fd, area[i].start_sect * 512, &page);
		if (r && area[i].end_sect * 512 >= sizeof(page))
			r = page_read(fd, area[i].end_sect * 512 - sizeof(page), &page);
	}
	(void)close(fd);
	return r;
}

int leg_io_flush(struct mir_dev dev)
{
	int fd = -1, r = leg_io_open(dev, O_RDONLY, &fd);

	if (r)
		return r;
	r = fdatasync(fd) ? -errno : 0;
	(void)close(fd);
	return r;
}

uint32_t leg_io_unreadable(const struct mir_live *live, uint32_t legs)
{
	uint32_t unreadable = 0;

	for_each_leg(nr, legs & live->legs.set.images)
		if (leg_io_read(live->leg[nr]))
			unreadable |= leg_bit(nr);
	for_each_leg(nr, legs & live->legs.set.logs & ~unreadable)
		if (leg_io_read(mir_live_log_of(live, nr)))
			unreadable |= leg_bit(nr);
	return unreadable;
}

static int log_open(const struct mirror_table *table, struct mir_dev dev, int flags, int *fd,
		    struct disk_geom *geom)
{
	uint32_t region_sect = table->live.region_size_sect;
	struct cm_errmsg ignored;
	uint64_t bytes = 0;
	int r = region_sect ? leg_io_open(dev, flags, fd) : -EINVAL;

	if (r)
		return r;
	r = bdev_size(*fd, &bytes);
	if (!r)
		r = disk_geom_init(geom, bytes, (table->len_sect + region_sect - 1) / region_sect,
				   region_sect, DISK_SLOTS_MAX, &ignored);
	if (r)
		(void)close(*fd);
	return r;
}

int leg_io_write_scratch(const struct mirror_table *table, uint32_t nr)
{
	struct page zeros = { { 0 } };
	struct disk_geom geom;
	int fd = -1;
	int r = log_open(table, mir_live_log_of(&table->live, nr), O_WRONLY | O_DSYNC, &fd, &geom);

	if (r)
		return r;
	if (pwrite(fd, &zeros, sizeof(zeros), (off_t)leg_scratch_off(&geom)) < 0)
		r = -errno;
	(void)close(fd);
	return r;
}

struct leg_record leg_io_record_read(const struct mirror_table *table, struct mir_dev dev)
{
	struct leg_record record, newer = { .count = 0 };
	struct disk_geom geom;
	struct page page;
	int fd = -1;

	if (log_open(table, dev, O_RDONLY, &fd, &geom))
		return newer;
	for (uint32_t place = 0; place < 2; place++)
		if (!page_read(fd, leg_record_off(&geom, place), &page) &&
		    !leg_record_decode(page.bytes, table->live.log_uuid, &record) &&
		    record.states.gen > newer.states.gen)
			newer = record;
	(void)close(fd);
	return newer;
}
