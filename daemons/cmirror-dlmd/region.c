/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The thread of one heartbeat region. In a cluster region, it writes this node's record and runs
 * o2hb. In a lockspace region it writes the slot itself, because o2hb resets a node that loses half
 * of its regions, even if nothing depends on them.
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemons/cmirror-dlmd/heartbeat.h"
#include "daemons/cmirror-dlmd/o2cb_kernel.h"
#include "lib/daemon/lg.h"
#include "lib/store/bdev.h"

#define REOPEN_MS	2000u
#define STEADY_MS	(2 * HB_BEAT_MS)	/* until the members see each other */
#define STACK_BYTES	(128u << 10)

struct worker {
	_Alignas(HB_SECTOR_MAX) uint8_t buf[HB_SECTORS * HB_SECTOR_MAX];
	struct region *region;
	int fd;
	unsigned int sector_bytes;
	struct hb_header header;
	struct hb_sample sample;
	struct hb_slot slot;	/* this node's, in a lockspace region */
};

static int open_device(struct worker *w, struct cm_errmsg *err)
{
	/* O_EXCL keeps mkfs and pvcreate away. */
	int r = bdev_open(w->region->path, O_RDWR | O_DIRECT | O_DSYNC | O_EXCL, &w->fd, err);

	if (!r && (ioctl(w->fd, BLKSSZGET, &w->sector_bytes) || w->sector_bytes > HB_SECTOR_MAX)) {
		cm_err_set(err, "%s is not a block device with sectors of up to %u bytes",
			   w->region->path, HB_SECTOR_MAX);
		return -EMEDIUMTYPE;
	}
	return r;
}

static void close_device(struct worker *w)
{
	if (w->fd < 0)
		return;
	if (w->region->header.id && !w->region->header.lockspace[0])
		o2cb_kernel_stop(w->region->hb->conf.cluster, &w->region->header);
	close(w->fd);
	w->fd = -1;
}

/* A disk that was detached can come back under another device number. */
static bool has_moved(const struct worker *w)
{
	struct stat opened, named;

	return !fstat(w->fd, &opened) && !stat(w->region->path, &named) &&
	       opened.st_rdev != named.st_rdev;
}

static int read_region(struct worker *w, struct cm_errmsg *err)
{
	size_t bytes = (size_t)HB_SECTORS * w->sector_bytes;
	uint64_t start_ms = heartbeat_now_ms();
	ssize_t len = pread(w->fd, w->buf, bytes, 0);
	const char *path = w->region->path;
	int r;

	if (len < 0) {
		cm_err_set(err, "cannot read %s: %s", path, cm_strerror(-errno));
		return -EIO;
	}
	r = (size_t)len == bytes ? hb_header_decode(w->buf, &w->header) : -ENODATA;
	if (!r)
		r = hb_sample_decode(w->buf, w->sector_bytes, &w->sample);
	w->sample.start_ms = start_ms;
	if (r == -ENODATA)
		cm_err_set(err, "%s is not a heartbeat region: see cmirrorctl region create", path);
	else if (r)
		cm_err_set(err, "the heartbeat region on %s %s", path,
			   r == -EBADMSG ? "is damaged" : "needs a newer cmirror-dlmd");
	else if (w->header.sector_bytes != w->sector_bytes)
		cm_err_set(err, "%s has sectors of %u bytes here, but its region was made for %u",
			   path, w->sector_bytes, w->header.sector_bytes);
	else
		return 0;
	return -EMEDIUMTYPE;
}

static int write_own_sector(struct worker *w, off_t first, struct cm_errmsg *err)
{
	off_t sector = first + (off_t)w->region->hb->conf.self;

	if (pwrite(w->fd, w->buf, w->sector_bytes, sector * w->sector_bytes) >= 0)
		return 0;
	cm_err_set(err, "cannot write %s: %s", w->region->path, cm_strerror(-errno));
	return -EIO;
}

static int write_record(struct worker *w, const struct hb_record *record, struct cm_errmsg *err)
{
	memset(w->buf, 0, w->sector_bytes);
	hb_record_encode(record, w->buf);
	return write_own_sector(w, HB_FIRST_RECORD, err);
}

static int write_slot(struct worker *w, struct cm_errmsg *err)
{
	const struct o2cb_conf *conf = &w->region->hb->conf;

	w->slot.sequence++;
	hb_slot_encode(&w->slot, conf->self, conf->threshold * HB_BEAT_MS, w->buf, w->sector_bytes);
	return write_own_sector(w, HB_FIRST_SLOT, err);
}

static int start_slot(struct worker *w, uint64_t instance, struct cm_errmsg *err)
{
	int r;

	w->slot.generation = (instance + heartbeat_now_ms()) | 1;
	r = write_slot(w, err);
	if (r)
		w->slot.generation = 0;
	else
		heartbeat_pause(STEADY_MS);
	return r;
}

/* Writes a clean leave, if the device still holds the region. */
static void stop_slot(struct worker *w)
{
	struct cm_errmsg err;

	if (!w->slot.generation || w->fd < 0)
		return;
	w->slot.generation = 0;
	if (read_region(w, &err) || (w->header.id == w->region->header.id && write_slot(w, &err)))
		lg_warn("%s", err.text);
}

static int identify(struct region *region, const struct hb_header *header, struct cm_errmsg *err)
{
	if (region->header.id) {
		if (header->id == region->header.id && header->index == region->header.index)
			return 0;
		cm_err_set(err, "%s no longer holds region %s", region->path, region->name);
		return -EMEDIUMTYPE;
	}
	EACH_REGION(other, region->hb) {
		bool is_same_set = other->header.id == header->id &&
				   other->header.count == header->count;

		if (!other->header.id || strcmp(other->header.lockspace, header->lockspace) ||
		    (is_same_set && other->header.index != header->index))
			continue;
		cm_err_set(err, "%s and %s %s", other->path, region->path, is_same_set ?
			   "are the same region" : "hold regions that were not created together");
		if (region->hb->member.phase < O2CB_MEMBER)
			heartbeat_fence(region->hb, "%s", err->text);
		return -EMEDIUMTYPE;
	}
	region->header = *header;
	if (header->lockspace[0])
		memcpy(region->name, header->lockspace, sizeof(region->name));
	else
		snprintf(region->name, sizeof(region->name), "cluster:%u", header->index + 1);
	return 0;
}

/* Returns whether there is a record to write. */
static bool take_sample(struct region *region, struct hb_sample *sample, struct hb_record *record)
{
	struct heartbeat *hb = region->hb;
	bool has_records = !region->header.lockspace[0];

	sample->end_ms = heartbeat_now_ms();
	region->read_ms = sample->start_ms;
	for (uint32_t n = 0; n < HB_NODES; n++)
		o2cb_pulse_update(&region->pulse[n], sample, n);
	/* A slot that changes before the watchdog is armed is not ours, and must earn no lease. */
	if (!hb->is_armed)
		sample->slot[hb->conf.self].generation = 0;
	if (has_records)
		o2cb_member_read(&hb->member, &region->header, sample);
	heartbeat_update_groups(hb);
	return has_records && o2cb_member_record(&hb->member, sample->end_ms, record);
}

static int cycle(struct worker *w, struct cm_errmsg *err)
{
	struct region *region = w->region;
	struct heartbeat *hb = region->hb;
	bool should_write, should_start;
	struct hb_record record;
	uint64_t instance;
	int r = w->fd < 0 ? open_device(w, err) : 0;

	if (!r)
		r = read_region(w, err);
	if (r)
		return r;
	heartbeat_lock(hb);
	r = identify(region, &w->header, err);
	should_write = !r && take_sample(region, &w->sample, &record);
	should_start = hb->is_armed && hb->member.phase <= O2CB_MEMBER;
	instance = hb->member.own.instance;
	heartbeat_unlock(hb);
	if (r)
		return r;
	if (w->slot.generation)
		return write_slot(w, err);
	if (region->header.lockspace[0])
		return should_start ? start_slot(w, instance, err) : 0;
	if (should_write)
		r = write_record(w, &record, err);
	if (!r && should_start && !o2cb_kernel_is_started(hb->conf.cluster, &region->header))
		r = o2cb_kernel_start(hb->conf.cluster, &region->header, w->fd, err);
	return r;
}

static void *run(void *arg)
{
	struct worker *w = arg;
	struct region *region = w->region;
	struct heartbeat *hb = region->hb;

	heartbeat_lock(hb);
	while (!region->should_stop) {
		struct cm_errmsg err = { "" };
		int r;

		heartbeat_unlock(hb);
		r = cycle(w, &err);
		if (r == -EMEDIUMTYPE || (r && has_moved(w)))
			close_device(w);
		if (r && strcmp(err.text, region->error.text))
			lg_err("%s", err.text);
		else if (!r && region->error.text[0])
			lg_info("%s works again", region->path);
		heartbeat_lock(hb);
		region->error = err;
		heartbeat_unlock(hb);
		heartbeat_pause(w->fd < 0 ? REOPEN_MS : O2CB_TICK_MS);
		heartbeat_lock(hb);
	}
	heartbeat_unlock(hb);
	stop_slot(w);
	close_device(w);
	free(w);
	heartbeat_lock(hb);
	region->hb = NULL;
	heartbeat_unlock(hb);
	return NULL;
}

int region_add(struct heartbeat *hb, const char *path, struct region **out, struct cm_errmsg *err)
{
	struct region *region = hb->region;
	struct worker *w;
	int r;

	if (path[0] != '/' || strlen(path) >= sizeof(region->path)) {
		cm_err_set(err, "%.255s: expected an absolute path of up to 255 bytes", path);
		return -EINVAL;
	}
	while (region->hb) {
		if (++region < hb->region + HB_REGIONS_MAX)
			continue;
		cm_err_set(err, "%s: a node can use at most %u regions", path, HB_REGIONS_MAX);
		return -ENOSPC;
	}
	w = aligned_alloc(HB_SECTOR_MAX, sizeof(*w));
	if (!w) {
		cm_err_set(err, "%s: %s", path, cm_strerror(-ENOMEM));
		return -ENOMEM;
	}
	w->region = region;
	w->slot = (struct hb_slot){ 0 };
	w->fd = -1;
	*region = (struct region){ .hb = hb };
	snprintf(region->path, sizeof(region->path), "%s", path);
	r = heartbeat_thread(run, w, STACK_BYTES, err);
	if (r) {
		region->hb = NULL;
		free(w);
		return r;
	}
	*out = region;
	return 0;
}

struct region *region_of_lockspace(struct heartbeat *hb, const char *name)
{
	EACH_REGION(region, hb)
		if (name[0] && !strcmp(region->header.lockspace, name))
			return region;
	return NULL;
}

bool region_is_beating(const struct region *region)
{
	const struct o2cb_member *m = &region->hb->member;

	return o2cb_pulse_is_alive(&region->pulse[m->self], heartbeat_now_ms(),
				   m->times.network_ms);
}

bool region_is_active(const struct region *region)
{
	return !region->should_stop && !region->error.text[0] &&
	       region->group.members & hb_bit(region->hb->conf.self) && region_is_beating(region);
}
