/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/vgtext_write.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/clock.h"
#include "lib/device/pvdev.h"
#include "lib/lvm/guarded_io.h"
#include "lib/metadata/vgtext_area.h"

#define SECTOR_BYTES		512U
#define LABEL_CRC_OFF		16U
#define LABEL_HEADER_BYTES	32U
#define PV_HEADER_VERSION	2U
#define PV_IN_USE		1U
#define OUT_OF_SERVICE_MS	1000U	/* for all such PVs of a commit */

/* A PV, and the headers that will commit the new text on it. */
struct target {
	struct device dev;
	uint32_t count;
	struct mda mda[PVDEV_AREAS_MAX];
};

/* Rewrites no more than the logical blocks concerned: extents may follow the area directly. */
static int bytes_write(const struct device *dev, uint64_t off, const void *data, size_t len_bytes)
{
	unsigned int block_bytes = SECTOR_BYTES;
	size_t skip, span;
	uint8_t *blocks;
	int r;

	if (!len_bytes)
		return 0;
	(void)ioctl(dev->fd, BLKSSZGET, &block_bytes);
	skip = off % block_bytes;
	span = roundup(skip + len_bytes, block_bytes);
	if (posix_memalign((void **)&blocks, ALIGN_BYTES, span))
		return -ENOMEM;
	r = mda_read(dev, off - skip, blocks, span);
	memcpy(blocks + skip, data, len_bytes);
	errno = EIO;
	if (!r &&
	    guarded_metadata_pwrite(dev->fd, blocks, span, (off_t)(off - skip)) != (ssize_t)span)
		r = -errno;
	free(blocks);
	return r;
}

/* The checksum at @crc_off covers the rest of the sector. */
static int sector_write(const struct device *dev, uint64_t off, uint8_t *sector, size_t crc_off)
{
	struct buf_wr wr;

	wr_init(&wr, sector + crc_off, 4);
	wr_u32(&wr, lvm_crc(sector + crc_off + 4, SECTOR_BYTES - crc_off - 4));
	return bytes_write(dev, off, sector, SECTOR_BYTES);
}

static int header_write(const struct device *dev, const struct mda *mda)
{
	uint8_t header[HEADER_BYTES] = { 0 };
	struct buf_wr wr;

	wr_init(&wr, header + 4, sizeof(header) - 4);
	wr_bytes(&wr, MAGIC, MAGIC_BYTES);
	wr_u32(&wr, 1);
	wr_u64(&wr, mda->start_bytes);
	wr_u64(&wr, mda->len_bytes);
	wr_u64(&wr, mda->text_off);
	wr_u64(&wr, mda->text_bytes);
	wr_u32(&wr, mda->text_crc);
	return sector_write(dev, mda->start_bytes, header, 0);
}

/* Writes @text behind the one that @mda describes, and makes @mda describe it. */
static int text_append(const struct device *dev, struct mda *mda, const char *text)
{
	uint64_t ring = mda->len_bytes - HEADER_BYTES, bytes = strlen(text) + 1, first;
	uint64_t end = roundup(mda->text_off + mda->text_bytes, SECTOR_BYTES);
	int r;

	/* The first limit is LVM's, which leaves room for the next commit. */
	if (bytes + SECTOR_BYTES > ring / 2 || end - mda->text_off + bytes > ring)
		return -ENOSPC;
	mda->text_off = HEADER_BYTES + (end - HEADER_BYTES) % ring;
	mda->text_bytes = bytes;
	mda->text_crc = lvm_crc(text, bytes);
	first = mda->len_bytes - mda->text_off < bytes ? mda->len_bytes - mda->text_off : bytes;
	r = bytes_write(dev, mda->start_bytes + mda->text_off, text, first);
	if (r)
		return r;
	return bytes_write(dev, mda->start_bytes + HEADER_BYTES, text + first, bytes - first);
}

static int target_open(const struct vgtext_pv *pv, struct device *dev, uint8_t *head)
{
	struct cm_errmsg ignored;
	char path[32];
	int fd, r = pvdev_open(pv->path, pv->uuid, head, &fd, &ignored);

	dev->fd = -1;
	if (r)
		return r;
	/* The device whose label was checked, even if its name has passed to another. */
	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	dev->fd = open(path, O_RDWR | O_DSYNC | O_CLOEXEC | (fcntl(fd, F_GETFL) & O_DIRECT));
	r = dev->fd < 0 ? -errno : 0;
	dev->len_bytes = (uint64_t)lseek(fd, 0, SEEK_END);
	(void)close(fd);
	return r;
}

/* An area with a damaged @header begins anew, at the place that the label gives. */
static bool area_takes_text(const struct device *dev, const struct pvdev_area *area,
			    const uint8_t *header, struct mda *mda)
{
	int r;

	*mda = (struct mda){ .start_bytes = area->start_bytes, .len_bytes = area->len_bytes,
			     .text_off = HEADER_BYTES };
	r = mda_decode(header, dev, mda);
	if (!vgtext_is_damage(r))
		return !r;
	return area->len_bytes > HEADER_BYTES &&
	       area->len_bytes <= dev->len_bytes - area->start_bytes;
}

static int target_prepare(const struct vgtext_pv *pv, struct target *target, const char *text)
{
	struct pvdev_area area[PVDEV_AREAS_MAX];
	uint8_t head[PVDEV_LABEL_BYTES];
	uint32_t count = 0;
	int r = target_open(pv, &target->dev, head);

	if (!r && pvdev_label_areas(head, area, &count))
		r = CM_E_LVM_LABEL;
	for (uint32_t i = 0; !r && i < count; i++) {
		struct mda mda;

		r = mda_read(&target->dev, area[i].start_bytes, head, HEADER_BYTES);
		if (r || !area_takes_text(&target->dev, &area[i], head, &mda))
			continue;
		r = text_append(&target->dev, &mda, text);
		if (!r)
			target->mda[target->count++] = mda;
	}
	return r;
}

struct outcome {
	bool is_committed;	/* an area has taken the commit */
	bool may_land;		/* one that hangs can still do so */
};

static void target_commit(const struct target *target, struct outcome *outcome)
{
	for (uint32_t i = 0; i < target->count; i++) {
		int r = header_write(&target->dev, &target->mda[i]);

		outcome->is_committed |= !r;
		outcome->may_land |= r == -ETIMEDOUT;
	}
}

static void target_close(const struct target *target)
{
	if (target->dev.fd >= 0)
		(void)close(target->dev.fd);
}

/* Fails unless each of these PVs takes the text. Sets *@area_count to the number of their areas. */
static int in_service_commit(const struct vgtext_pvs *pvs, const char *text, uint32_t *area_count,
			     struct outcome *outcome, struct cm_errmsg *err)
{
	struct target *target = calloc(pvs->count + 1, sizeof(*target));
	uint32_t count = 0;
	int r = target ? 0 : -ENOMEM;

	for (const struct vgtext_pv *pv = pvs->pv; !r && pv < pvs->pv + pvs->count; pv++) {
		if (!vgtext_pv_is_in_service(pv))
			continue;
		r = target_prepare(pv, &target[count], text);
		*area_count += target[count++].count;
		if (r)
			cm_err_set(err, "cannot write to the metadata area of %s: %s", pv->path,
				   cm_strerror(r));
	}
	for (uint32_t i = 0; i < count; i++) {
		if (!r)
			target_commit(&target[i], outcome);
		target_close(&target[i]);
	}
	free(target);
	return r;
}

/* The caller holds the VG lock, so a slow PV is left out once the commit stands. */
static void out_of_service_commit(const struct vgtext_pvs *pvs, const char *text,
				  struct outcome *outcome)
{
	uint64_t end_ms = cm_clock_ms() + OUT_OF_SERVICE_MS;

	for (const struct vgtext_pv *pv = pvs->pv; pv < pvs->pv + pvs->count; pv++) {
		struct target target = {};

		if (vgtext_pv_is_in_service(pv) || *pv->path != '/')
			continue;
		if (outcome->is_committed && cm_clock_ms() > end_ms)
			return;
		(void)target_prepare(pv, &target, text);
		if (!outcome->is_committed || cm_clock_ms() <= end_ms)
			target_commit(&target, outcome);
		target_close(&target);
	}
}

int vgtext_write_start(const struct vgtext_pvs *pvs, const char *text, struct cm_errmsg *err)
{
	struct outcome outcome = {};
	uint32_t area_count = 0;
	int r;

	cm_err_set(err, "no physical volume has accepted the new metadata");
	r = in_service_commit(pvs, text, &area_count, &outcome, err);
	if (r)
		return r;
	if (outcome.is_committed)
		return VGTEXT_WRITE_UNFINISHED;
	/*
	 * The other PVs may be switched off next, so they must not be alone with the newest text.
	 * But a commit that can still land must not count as failed.
	 */
	if (outcome.may_land || !area_count)
		out_of_service_commit(pvs, text, &outcome);
	return outcome.is_committed ? 0 : -EIO;
}

void vgtext_write_finish(const struct vgtext_pvs *pvs, const char *text)
{
	out_of_service_commit(pvs, text, &(struct outcome){ .is_committed = true });
}

int vgtext_write(const struct vgtext_pvs *pvs, const char *text, struct cm_errmsg *err)
{
	int r = vgtext_write_start(pvs, text, err);

	if (r != VGTEXT_WRITE_UNFINISHED)
		return r;
	vgtext_write_finish(pvs, text);
	return 0;
}

int vgtext_format(int fd, uint64_t len_bytes, const char *uuid, const char *text)
{
	struct mda mda = { ALIGN_BYTES, len_bytes - ALIGN_BYTES, .text_off = HEADER_BYTES };
	const struct device dev = { fd, len_bytes };
	uint8_t label[SECTOR_BYTES] = { 0 };
	struct buf_wr wr;
	int r;

	wr_init(&wr, label, sizeof(label));
	wr_bytes(&wr, "LABELONE", 8);
	wr_u64(&wr, 1);		/* its sector */
	wr_u32(&wr, 0);		/* the checksum */
	wr_u32(&wr, LABEL_HEADER_BYTES);
	wr_bytes(&wr, "LVM2 001", 8);
	for (; *uuid; uuid++)
		if (*uuid != '-')
			wr_u8(&wr, (uint8_t)*uuid);
	wr_u64(&wr, len_bytes);
	wr_u64(&wr, len_bytes);	/* an empty data area, and the end of that list */
	wr_zero(&wr, 8 + 16);
	if (text) {
		wr_u64(&wr, mda.start_bytes);
		wr_u64(&wr, mda.len_bytes);
	}
	wr_zero(&wr, 16);
	wr_u32(&wr, PV_HEADER_VERSION);
	wr_u32(&wr, PV_IN_USE);
	r = sector_write(&dev, SECTOR_BYTES, label, LABEL_CRC_OFF);
	if (!r && text)
		r = text_append(&dev, &mda, text);
	return r || !text ? r : header_write(&dev, &mda);
}
