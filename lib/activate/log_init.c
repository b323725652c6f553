/* SPDX-License-Identifier: GPL-2.0-only */
/* log_init.c - see log_init.h. */
#include "lib/activate/log_init.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/bits.h"
#include "lib/activate/activate.h"
#include "lib/activate/leg_wipe.h"
#include "lib/device/pvdev.h"
#include "lib/format/disk.h"
#include "lib/format/legs_rules.h"
#include "lib/lvm/guarded_io.h"
#include "lib/mirror/mir_legs.h"

#define ZERO_BYTES	(1u << 20)
#define SECTOR_BYTES	512u

/* A log copy: its own device, or its place on a PV. */
struct log_file {
	int fd;		/* or a negative errno */
	uint64_t start_bytes;
};

static int write_all(struct log_file log, const uint8_t *buf, size_t len_bytes, uint64_t off)
{
	while (len_bytes) {
		ssize_t n = guarded_pwrite(log.fd, buf, len_bytes, (off_t)(log.start_bytes + off));

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return n < 0 ? -errno : -EIO;
		buf += n;
		off += (uint64_t)n;
		len_bytes -= (size_t)n;
	}
	return 0;
}

static int zero_all(struct log_file log, uint64_t dev_bytes)
{
	uint64_t range[2] = { log.start_bytes, dev_bytes };
	uint8_t *zero;
	int r = 0;

	/* The kernel's own zeroing cannot be given up. */
	if (!guarded_io_applies() && !ioctl(log.fd, BLKZEROOUT, range))
		return 0;
	if (posix_memalign((void **)&zero, DISK_PAGE_BYTES, ZERO_BYTES))
		return -ENOMEM;
	memset(zero, 0, ZERO_BYTES);
	for (uint64_t off = 0; !r && off < dev_bytes; off += ZERO_BYTES) {
		uint64_t left = dev_bytes - off;

		r = write_all(log, zero, left < ZERO_BYTES ? (size_t)left : ZERO_BYTES, off);
	}
	free(zero);
	return r;
}

static int classic_write(struct log_file log, const struct disk_geom *geom, const struct bits *oos)
{
	alignas(DISK_PAGE_BYTES) uint8_t block[DISK_PAGE_BYTES];
	int r = 0;

	/* The header is in block 0: it goes last, so that a torn write leaves no valid log. */
	for (uint32_t b = geom->classic_pages; !r && b-- > 0;) {
		disk_classic_encode(geom, b, oos, false, 0, "", block);
		if (!b)
			r = guarded_fdatasync(log.fd) ? -errno : 0;
		if (!r)
			r = write_all(log, block, DISK_PAGE_BYTES, (uint64_t)b * DISK_PAGE_BYTES);
	}
	return r;
}

static int records_erase(struct log_file log, const struct disk_geom *geom)
{
	uint8_t zero[DISK_PAGE_BYTES] __attribute__((aligned(DISK_PAGE_BYTES))) = { 0 };
	int r = 0;

	for (uint32_t place = 2; !r && place-- > 0;)
		r = write_all(log, zero, sizeof(zero), leg_record_off(geom, place));
	return r || !guarded_fdatasync(log.fd) ? r : -errno;
}

static int write_fd(struct log_file log, uint64_t dev_bytes, uint32_t region_size_sect,
		    const struct bits *oos, enum log_erase erase, struct cm_errmsg *err)
{
	struct disk_geom geom;
	int r = disk_geom_init(&geom, dev_bytes, oos->count, region_size_sect, DISK_SLOTS_MAX, err);

	if (r)
		return r;
	if (erase == LOG_ERASE_ALL) {
		r = zero_all(log, dev_bytes);
		if (!r)
			r = guarded_fdatasync(log.fd) ? -errno : 0;
	}
	if (!r)
		r = classic_write(log, &geom, oos);
	if (!r)
		r = guarded_fdatasync(log.fd) ? -errno : 0;
	if (!r && erase == LOG_ERASE_RECORDS)
		r = records_erase(log, &geom);
	if (r)
		cm_err_set(err, "cannot write the log: %s", cm_strerror(r));
	return r;
}

static int uniform_bits(uint64_t region_count, bool is_in_sync, struct bits *oos,
			struct cm_errmsg *err)
{
	int r = region_count && region_count <= DISK_REGIONS_MAX ? bits_alloc(oos, region_count) :
								   CM_E_DISK_GEOMETRY;

	if (r)
		cm_err_set(err, "a log of %llu regions: %s", (unsigned long long)region_count,
			   cm_strerror(r));
	else
		bits_fill(oos, !is_in_sync);
	return r;
}

int log_init_fd(int fd, uint64_t dev_bytes, uint64_t region_count, uint32_t region_size_sect,
		bool is_in_sync, struct cm_errmsg *err)
{
	struct bits oos;
	int r = uniform_bits(region_count, is_in_sync, &oos, err);

	if (r)
		return r;
	r = write_fd((struct log_file){ fd, 0 }, dev_bytes, region_size_sect, &oos, LOG_ERASE_ALL,
		     err);
	bits_free(&oos);
	return r;
}

static int check_inactive(const char *dm_uuid, const char *lv_name, struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = dmdev_info(dm_uuid, &info, err);

	if (r || !info.exists)
		return r;
	cm_err_set(err, "%s is active: its log cannot be reinitialized", lv_name);
	return -EBUSY;
}

/* An fd, or negative errno with @err. */
static int copy_open(const struct mir *mir, uint32_t index, struct cm_errmsg *err)
{
	const struct mir_sub *copy = &mir->log_copy[index];
	struct dmdev_info info;
	char path[64];
	int fd, r = dmdev_info(data_device_of_sub(mir, copy).uuid, &info, err);

	if (r)
		return r;
	if (!info.exists) {
		cm_err_set(err, "the log %s/%s has no device", mir->vg_name, copy->lv_name);
		return -ENODEV;
	}
	/* devtmpfs makes this node before the ioctl returns; /dev/mapper waits for udev. */
	(void)snprintf(path, sizeof(path), "/dev/dm-%u", info.dev.minor);
	fd = open(path, O_RDWR | O_DIRECT | O_CLOEXEC);
	if (fd >= 0)
		return fd;
	r = -errno;
	cm_err_set(err, "cannot open the log %s/%s as %s: %s", mir->vg_name, copy->lv_name, path,
		   cm_strerror(r));
	return r;
}

/* Devices for the log of an inactive mirror would cost more than writing it. */
static bool is_written_on_pvs(const struct mir *mir)
{
	for (uint32_t i = 0; i < mir->log_count; i++)
		if (mir->log_copy[i].seg_count != 1 || mir->log_copy[i].seg->area_count != 1)
			return false;
	return mir->is_new;
}

static struct log_file file_open(const struct mir *mir, uint32_t index, struct cm_errmsg *err)
{
	const struct mir_area *area = mir->log_copy[index].seg->area;
	struct log_file log = { copy_open(mir, index, err), 0 };

	if (log.fd == -ENODEV && is_written_on_pvs(mir)) {
		log.fd = pvdev_open_with(area->pv_device, area->pv_uuid, O_RDWR, err);
		log.start_bytes = area->off_sect * SECTOR_BYTES;
	}
	return log;
}

/* ---- what is in sync ---- */

static int classic_read(int fd, const struct disk_geom *geom, struct bits *oos)
{
	struct disk_classic classic = { .kind = DISK_CLASSIC_FOREIGN };
	alignas(DISK_PAGE_BYTES) uint8_t block[DISK_PAGE_BYTES];
	int r = 0;

	for (uint32_t b = 0; !r && b < geom->classic_pages; b++) {
		ssize_t n = guarded_pread(fd, block, DISK_PAGE_BYTES, (off_t)b * DISK_PAGE_BYTES);

		r = n == DISK_PAGE_BYTES ? 0 : n < 0 ? -errno : -EIO;
		if (!r && !b)
			disk_classic_decode(block, "", &classic);
		if (r || classic.kind != DISK_CLASSIC_VALID)
			break;
		disk_classic_import(block, b, classic.region_count, oos);
	}
	return r;
}

int log_look_fd(int fd, uint64_t dev_bytes, uint64_t region_count, uint32_t region_size_sect,
		struct bits *oos, struct cm_errmsg *err)
{
	struct disk_geom geom;
	int r = disk_geom_init(&geom, dev_bytes, region_count, region_size_sect, DISK_SLOTS_MAX,
			       err);

	if (!r)
		r = bits_alloc(oos, region_count);
	if (r)
		return r;
	bits_fill(oos, true);
	r = classic_read(fd, &geom, oos);
	if (r) {
		bits_free(oos);
		cm_err_set(err, "the log cannot be read: %s", cm_strerror(r));
	}
	return r;
}

static bool page_read(int fd, uint64_t off, uint8_t *page)
{
	return guarded_pread(fd, page, DISK_PAGE_BYTES, (off_t)off) == DISK_PAGE_BYTES;
}

/* The epoch of a log that all nodes have left without exporting it; otherwise 0. */
static uint64_t idle_epoch(int fd, const struct disk_geom *geom, const char *uuid, uint8_t *page)
{
	struct disk_classic classic;
	struct disk_sb sb[2], *newest;

	if (!page_read(fd, 0, page))
		return 0;
	disk_classic_decode(page, uuid, &classic);
	if (classic.kind != DISK_CLASSIC_POISONED)
		return 0;
	for (uint32_t i = 0; i < 2; i++)
		if (!page_read(fd, geom->sb_off[i], page) || disk_sb_decode(page, &sb[i]) ||
		    disk_sb_match(&sb[i], geom, uuid) || sb[i].epoch != classic.epoch)
			return 0;
	newest = &sb[sb[1].seq > sb[0].seq];
	for (uint32_t i = 0; i < DISK_SLOTS_MAX; i++)
		if (newest->slot[i].state == DISK_SLOT_RUNNING)
			return 0;
	return newest->state == DISK_SB_ACTIVE ? classic.epoch : 0;
}

static int geom_of(const struct mir *mir, struct disk_geom *geom, struct cm_errmsg *err)
{
	return disk_geom_init(geom, mir->log.len_sect * SECTOR_BYTES, mir_region_count(mir),
			      mir->region_size_sect, DISK_SLOTS_MAX, err);
}

static bool unexported_read(const struct mir *mir, uint32_t index, struct bits *oos)
{
	struct disk_page_id id = { .uuid_hash = disk_uuid_hash(mir->log_uuid),
				   .area = DISK_AREA_OOS };
	uint8_t page[DISK_PAGE_BYTES] __attribute__((aligned(DISK_PAGE_BYTES)));
	struct cm_errmsg ignored;
	struct disk_geom geom;
	int fd = geom_of(mir, &geom, &ignored) ? -1 : copy_open(mir, index, &ignored);

	if (fd < 0)
		return false;
	id.epoch = idle_epoch(fd, &geom, mir->log_uuid, page);
	for (; id.epoch && id.page_nr < geom.map_pages; id.page_nr++) {
		if (!page_read(fd, disk_oos_off(&geom, id.page_nr), page) ||
		    disk_page_check(&geom, &id, page))
			break;
		(void)disk_page_or(&geom, id.page_nr, page, oos);
	}
	(void)close(fd);
	return id.page_nr == geom.map_pages;
}

bool log_look_unexported(const struct mir *mir, uint32_t copies, struct bits *oos)
{
	if (!copies || bits_alloc(oos, mir_region_count(mir)))
		return false;
	bits_fill(oos, false);
	for (uint32_t i = 0; i < mir->log_count; i++) {
		if ((copies & leg_bit(i)) && !unexported_read(mir, i, oos)) {
			bits_free(oos);
			return false;
		}
	}
	return true;
}

static int copy_look(const struct mir *mir, uint32_t index, struct bits *oos, struct cm_errmsg *err)
{
	int r, fd = copy_open(mir, index, err);
	struct bits own;

	if (fd < 0)
		return fd;
	r = log_look_fd(fd, mir->log.len_sect * SECTOR_BYTES, mir_region_count(mir),
			mir->region_size_sect, &own, err);
	(void)close(fd);
	if (r)
		return r;
	bits_or(oos, &own);
	bits_free(&own);
	return 0;
}

int log_look(const struct mir *mir, uint32_t copies, struct bits *oos, struct cm_errmsg *err)
{
	int r = bits_alloc(oos, mir_region_count(mir));

	if (r)
		return r;
	bits_fill(oos, !copies);
	for (uint32_t i = 0; !r && i < mir->log_count; i++)
		if (copies & leg_bit(i))
			r = copy_look(mir, i, oos, err);
	if (r)
		bits_free(oos);
	return r;
}

/* The first copy goes last: a leg that alone has lost its records would count as stale. */
int log_tell(const struct mir *mir, uint32_t copies, const struct bits *oos, enum log_erase erase,
	     struct cm_errmsg *err)
{
	int r = 0;

	for (uint32_t i = mir->log_count; !r && i-- > 0;) {
		struct log_file log;

		if (!(copies & leg_bit(i)))
			continue;
		log = file_open(mir, i, err);
		if (log.fd < 0)
			return log.fd;
		r = write_fd(log, mir->log.len_sect * SECTOR_BYTES, mir->region_size_sect, oos,
			     erase, err);
		(void)close(log.fd);
	}
	return r;
}

int log_tell_all(const struct mir *mir, uint32_t copies, bool is_in_sync, enum log_erase erase,
		 struct cm_errmsg *err)
{
	struct bits oos;
	int r = uniform_bits(mir_region_count(mir), is_in_sync, &oos, err);

	if (r)
		return r;
	r = log_tell(mir, copies, &oos, erase, err);
	bits_free(&oos);
	return r;
}

static int headers_edit(const struct mir *mir, uint32_t copies, void (*edit)(uint8_t *block0),
			struct cm_errmsg *err)
{
	uint8_t block[DISK_PAGE_BYTES] __attribute__((aligned(DISK_PAGE_BYTES)));
	int r = 0;

	for (uint32_t i = 0; !r && i < mir->log_count; i++) {
		struct log_file log;

		if (!(copies & leg_bit(i)))
			continue;
		log = file_open(mir, i, err);
		if (log.fd < 0)
			return log.fd;
		r = -EIO;
		if (page_read(log.fd, log.start_bytes, block)) {
			edit(block);
			r = write_all(log, block, sizeof(block), 0);
		}
		if (!r && guarded_fdatasync(log.fd))
			r = -errno;
		(void)close(log.fd);
	}
	if (r)
		cm_err_set(err, "cannot write the log: %s", cm_strerror(r));
	return r;
}

int log_set_legs_equal(const struct mir *mir, struct cm_errmsg *err)
{
	return headers_edit(mir, LOG_COPIES_ALL, disk_classic_set_legs_equal, err);
}

static void seal_all(uint8_t *block0)
{
	disk_classic_seal(block0, DISK_SEAL_ALL);
}

int log_set_legs_current(const struct mir *mir, uint32_t copies, struct cm_errmsg *err)
{
	return headers_edit(mir, copies, seal_all, err);
}

int log_check_room(const struct mir *mir, struct cm_errmsg *err)
{
	struct disk_geom geom;

	if (mir_region_count(mir) > DISK_REGIONS_MAX) {
		cm_err_set(err, "%s/%s would have %llu regions, and the maximum is %u: increase "
			   "the region size first (lvconvert -R)", mir->vg_name, mir->lv_name,
			   (unsigned long long)mir_region_count(mir), DISK_REGIONS_MAX);
		return -E2BIG;
	}
	return mir->has_log ? geom_of(mir, &geom, err) : 0;
}

/* ---- a log that was never used ---- */

static int record_write(const struct mir *mir, uint32_t index, const struct leg_record *record,
			struct cm_errmsg *err)
{
	uint8_t page[DISK_PAGE_BYTES] __attribute__((aligned(DISK_PAGE_BYTES)));
	struct disk_geom geom;
	int r = geom_of(mir, &geom, err);
	struct log_file log = r ? (struct log_file){ r, 0 } : file_open(mir, index, err);

	if (log.fd < 0)
		return log.fd;
	leg_record_encode(record, mir->log_uuid, page);
	for (uint32_t place = 0; !r && place < 2; place++)
		r = write_all(log, page, sizeof(page), leg_record_off(&geom, place));
	if (!r && guarded_fdatasync(log.fd))
		r = -errno;
	if (r)
		cm_err_set(err, "cannot write the log: %s", cm_strerror(r));
	(void)close(log.fd);
	return r;
}

static struct leg_record first_record(const struct leg_set *set, enum log_start start,
				      uint32_t absent, uint32_t offline)
{
	struct wire_leg_change change = { .op = WIRE_LEG_FAIL, .legs = (uint16_t)absent,
					  .time_s = (uint64_t)time(NULL) };
	struct leg_record record = { .count = set->count };
	struct leg_states *states = &record.states;

	memcpy(record.id, set->id, sizeof(record.id));
	states->gen = change.time_s;	/* as legs_first_generation() */
	states->live = leg_set_all(set);
	states->current = states->live;
	if (start == LOG_START_RESYNC)
		states->current &= ~set->images | leg_bit(0);
	(void)legs_apply(set, states, &change);
	change.op = WIRE_LEG_OFFLINE;
	change.legs = (uint16_t)(offline & absent);
	(void)legs_apply(set, states, &change);
	states->committed = states->live;
	legs_recorded(states);
	return record;
}

static int copies_write(const struct mir *mir, uint32_t copies, enum log_start start,
			struct cm_errmsg *err)
{
	int r = log_tell_all(mir, copies, start == LOG_START_NOSYNC, LOG_ERASE_ALL, err);

	return r || start == LOG_START_RESYNC ? r : log_set_legs_current(mir, copies, err);
}

/* An absent copy keeps its old contents. The record keeps those from being read. */
static int copies_init(const struct act *act, enum log_start start, uint32_t offline,
		       struct cm_errmsg *err)
{
	const struct mir *mir = act->mir;
	struct leg_record record;
	struct mir_legs legs;
	uint32_t absent;
	int r = 0;

	if (!act->allows_missing)
		return copies_write(mir, LOG_COPIES_ALL, start, err);
	mir_legs_get(mir, &legs);
	absent = mir_legs_missing(mir, &legs);
	if (!(legs.set.logs & ~absent & leg_bit(0)))
		return mir_check_complete(mir, err);
	record = first_record(&legs.set, start, absent, offline);
	for_each_leg(nr, legs.set.logs & ~absent) {
		if (!r)
			r = copies_write(mir, leg_bit(legs.copy[nr]), start, err);
		if (!r)
			r = record_write(mir, legs.copy[nr], &record, err);
	}
	return r;
}

int log_init(const struct mir *mir, enum log_start start, uint32_t offline, struct cm_errmsg *err)
{
	struct cm_errmsg undo_err;
	struct act act;
	int r, u;

	if (!mir->is_new) {
		cm_err_set(err, "%s/%s has no tag %s: its log cannot be "
			   "reinitialized", mir->vg_name,
			   mir->lv_name, MIR_TAG_NEW);
		return -EPERM;
	}
	if (!mir->has_log)
		return 0;
	r = check_inactive(mir->dm_uuid, mir->lv_name, err);
	for (uint32_t i = 0; !r && i < mir->log_count; i++)
		r = check_inactive(data_device_of_sub(mir, &mir->log_copy[i]).uuid,
				   mir->log_copy[i].lv_name, err);
	for (uint32_t i = 1; !r && start == LOG_START_EMPTY && i < mir->leg_count; i++)
		if (mir_sub_is_complete(&mir->leg[i]))
			r = leg_wipe(&mir->leg[i], err);
	if (r)
		return r;
	act_init(&act, mir);
	act.allows_missing = mir->log_count > 1 && mir_check_complete(mir, err);
	if (is_written_on_pvs(mir))
		return copies_init(&act, start, offline, err);
	r = act_log_up(&act, err);
	if (!r) {
		act_settle(&act);
		r = copies_init(&act, start, offline, err);
	}
	u = act_undo(&act, r ? &undo_err : err);
	return r ? r : u;
}
