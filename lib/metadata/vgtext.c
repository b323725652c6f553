/* SPDX-License-Identifier: GPL-2.0-only */
/* vgtext.c - metadata areas of physical volumes. */
#include "lib/metadata/vgtext.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <libdevmapper.h>
#include <zlib.h>

#include "base/buf.h"
#include "lib/device/pvdev.h"
#include "lib/lvm/guarded_io.h"
#include "lib/lvm/hung_devices.h"
#include "lib/lvm/lvm_config.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"
#include "lib/metadata/vgtext_area.h"

#define READ_BYTES	(32u << 10)

/* What all physical volumes are searched for. */
struct search {
	const char *vg_name, *vg_uuid;
	char *text;		/* the best so far, or NULL */
	uint64_t seqno;
	uint64_t text_bytes;	/* as its header says */
	uint32_t text_crc;
	bool has_older;		/* one was seen that is not the best */
	bool has_other_name;	/* one has our id, but not our name */
	bool has_empty_area, has_damage;
	bool takes_any_name;
	uint64_t *stamp;	/* not NULL: only the headers are read */
	struct vgtext_room room;
};

static int device_search(const struct vgtext_pv *pv, struct search *search, struct cm_errmsg *err);
static int mda_search(const struct device *dev, const struct pvdev_area *area,
		      struct search *search);
static int text_read(const struct device *dev, const struct mda *mda, char **out);
static int text_check(const char *text, struct search *search, uint64_t *seqno);

bool vgtext_is_damage(int error)
{
	return error == CM_E_LVM_AREA_CSUM || error == CM_E_LVM_TEXT_CSUM;
}

static int pvs_search(const struct vgtext_pvs *pvs, struct search *search, struct cm_errmsg *err)
{
	struct cm_errmsg one_err;
	int r = CM_E_LVM_NO_TEXT, one;

	cm_err_set(err, "volume group %s: no physical volume with metadata", search->vg_name);
	for (uint32_t i = 0; i < pvs->count; i++) {
		if (pvs->pv[i].path[0] != '/')
			continue;
		one = device_search(&pvs->pv[i], search, &one_err);
		search->has_damage |= vgtext_is_damage(one);
		if (one && r == CM_E_LVM_NO_TEXT) {
			r = one;
			cm_err_set(err, "volume group %s: %s", search->vg_name, one_err.text);
		}
	}
	return search->text ? 0 : r;
}

int vgtext_read(const struct vgtext_pvs *pvs, const char *vg_name, const char *vg_uuid, char **text,
		uint64_t *seqno, struct cm_errmsg *err)
{
	struct search search = { .vg_name = vg_name, .vg_uuid = vg_uuid };
	int r = pvs_search(pvs, &search, err);

	if (r)
		return r;
	*text = search.text;
	*seqno = search.seqno;
	return 0;
}

char *vgtext_read_renamed(const struct vgtext_pvs *pvs, const char *vg_name, const char *vg_uuid,
			  uint64_t *seqno)
{
	struct search search = { .vg_name = vg_name, .vg_uuid = vg_uuid, .takes_any_name = true };
	struct cm_errmsg ignored;
	char *text;

	if (pvs_search(pvs, &search, &ignored) ||
	    asprintf(&text, "%s %s", vg_name, strchrnul(search.text, '{')) < 0)
		text = NULL;
	else
		*seqno = search.seqno;
	free(search.text);
	return text;
}

int vgtext_survey(const struct vgtext_pvs *pvs, const char *vg_name, const char *vg_uuid,
		  struct vgtext_survey *survey, struct cm_errmsg *err)
{
	struct search search = { .vg_name = vg_name, .vg_uuid = vg_uuid };
	struct vgtext_pvs *committed;
	int r = pvs_search(pvs, &search, err);

	if (!r)
		r = vgtext_pvs_from_text(search.text, vg_name, &committed, err);
	free(search.text);
	if (r)
		return r;
	*survey = (struct vgtext_survey){ .has_damage = search.has_damage,
					  .has_older = search.has_older || search.has_other_name };
	for (uint32_t i = 0; i < committed->count; i++) {
		const char *path = vgtext_pvs_path(pvs, committed->pv[i].uuid);

		survey->lacks_path |= !committed->pv[i].is_flagged && (!path || *path != '/');
	}
	vgtext_pvs_free(committed);
	return 0;
}

int vgtext_stamp(const struct vgtext_pv *pv, uint64_t *stamp)
{
	struct cm_errmsg ignored;
	uint64_t found = 0;
	int r = device_search(pv, &(struct search){ .stamp = &found }, &ignored);

	if (r && !found)
		return r;
	*stamp = found;
	return 0;
}

bool vgtext_pv_is_new(const struct vgtext_pv *pv)
{
	struct search search = { .stamp = &(uint64_t){ 0 } };
	struct cm_errmsg ignored;

	return !device_search(pv, &search, &ignored) && search.has_empty_area && !*search.stamp;
}

struct vgtext_room vgtext_room(const struct vgtext_pvs *pvs)
{
	struct search search = { .vg_name = "", .stamp = &(uint64_t){ 0 } };
	struct cm_errmsg ignored;

	(void)pvs_search(pvs, &search, &ignored);
	return search.room;
}

/* Both areas of a physical volume. 0 also when it has none in use. */
static int device_search(const struct vgtext_pv *pv, struct search *search, struct cm_errmsg *err)
{
	struct pvdev_area area[PVDEV_AREAS_MAX];
	uint8_t head[PVDEV_LABEL_BYTES];
	struct device dev;
	uint32_t count;
	off_t end;
	int r, one;

	hung_devices_probe(pv->path);
	r = pvdev_open(pv->path, pv->uuid, head, &dev.fd, err);
	if (r)
		return r;
	end = lseek(dev.fd, 0, SEEK_END);
	if (end < 0)
		r = -errno;
	else if (pvdev_label_areas(head, area, &count))
		r = CM_E_LVM_LABEL;
	if (r) {
		cm_err_set(err, "%s: %s", pv->path, cm_strerror(r));
		goto out;
	}
	dev.len_bytes = (uint64_t)end;
	for (uint32_t i = 0; i < count; i++) {
		one = mda_search(&dev, &area[i], search);
		if (!one || one == CM_E_LVM_NO_TEXT || r)
			continue;
		r = one;
		cm_err_set(err, "%s: %s", pv->path, cm_strerror(r));
	}
out:
	(void)close(dev.fd);
	return r;
}

/* Any part of the device, by way of an aligned buffer. */
int mda_read(const struct device *dev, uint64_t off, void *out, size_t len_bytes)
{
	uint8_t block[READ_BYTES] __attribute__((aligned(ALIGN_BYTES)));
	uint8_t *at = out;
	size_t skip, want, part;
	ssize_t got;

	while (len_bytes) {
		skip = off % ALIGN_BYTES;
		want = (skip + len_bytes + ALIGN_BYTES - 1) / ALIGN_BYTES * ALIGN_BYTES;
		got = guarded_pread(dev->fd, block, want < sizeof(block) ? want : sizeof(block),
				    (off_t)(off - skip));
		if (got < 0)
			return -errno;
		if ((size_t)got <= skip)
			return -ENODATA;
		part = (size_t)got - skip;
		if (part > len_bytes)
			part = len_bytes;
		memcpy(at, block + skip, part);
		at += part;
		off += part;
		len_bytes -= part;
	}
	return 0;
}

static int mda_search(const struct device *dev, const struct pvdev_area *area,
		      struct search *search)
{
	uint8_t header[HEADER_BYTES];
	struct mda mda = { .start_bytes = area->start_bytes };
	uint64_t seqno;
	char *text;
	int r;

	if (dev->len_bytes < HEADER_BYTES || mda.start_bytes > dev->len_bytes - HEADER_BYTES)
		return CM_E_LVM_AREA;
	r = mda_read(dev, mda.start_bytes, header, sizeof(header));
	if (!r)
		r = mda_decode(header, dev, &mda);
	search->has_empty_area |= r == CM_E_LVM_NO_TEXT && !mda.is_ignored;
	if (r)
		return r;
	if (!search->room.area_bytes || mda.len_bytes < search->room.area_bytes)
		search->room.area_bytes = mda.len_bytes;
	if (mda.text_bytes > search->room.text_bytes)
		search->room.text_bytes = mda.text_bytes;
	if (search->stamp) {
		uint64_t stamp = mda.text_bytes << 32 | mda.text_crc;

		*search->stamp += *search->stamp == stamp ? 0 : stamp;
		return 0;
	}
	/* All areas of a VG have the same text, most of the time. */
	if (search->text && mda.text_bytes == search->text_bytes &&
	    mda.text_crc == search->text_crc)
		return 0;
	r = text_read(dev, &mda, &text);
	if (r)
		return r;
	r = text_check(text, search, &seqno);
	search->has_older |= !r && search->text && seqno != search->seqno;
	if (r || (search->text && seqno <= search->seqno)) {
		free(text);
		return r;
	}
	free(search->text);
	search->text = text;
	search->seqno = seqno;
	search->text_bytes = mda.text_bytes;
	search->text_crc = mda.text_crc;
	return 0;
}

uint32_t lvm_crc(const void *data, size_t len_bytes)
{
	return ~(uint32_t)crc32_z(~0xf597a6cfU, data, len_bytes);
}

/* @mda has the start that the label tells. */
int mda_decode(const uint8_t *header, const struct device *dev, struct mda *mda)
{
	uint8_t magic[MAGIC_BYTES];
	uint32_t version;
	uint64_t start_bytes;
	struct buf_rd rd;

	rd_init(&rd, header, HEADER_BYTES);
	if (rd_u32(&rd) != lvm_crc(header + 4, HEADER_BYTES - 4))
		return CM_E_LVM_AREA_CSUM;
	rd_bytes(&rd, magic, sizeof(magic));
	version = rd_u32(&rd);
	start_bytes = rd_u64(&rd);
	mda->len_bytes = rd_u64(&rd);
	mda->text_off = rd_u64(&rd);
	mda->text_bytes = rd_u64(&rd);
	mda->text_crc = rd_u32(&rd);
	mda->is_ignored = rd_u32(&rd) & FLAG_IGNORED;
	if (memcmp(magic, MAGIC, sizeof(magic)) || version != 1)
		return CM_E_LVM_AREA_KIND;
	if (start_bytes != mda->start_bytes || mda->len_bytes <= HEADER_BYTES ||
	    mda->len_bytes > dev->len_bytes - mda->start_bytes)
		return CM_E_LVM_AREA;
	if (mda->is_ignored || !mda->text_off)
		return CM_E_LVM_NO_TEXT;
	if (mda->text_off < HEADER_BYTES || mda->text_off >= mda->len_bytes || !mda->text_bytes ||
	    mda->text_bytes > mda->len_bytes - HEADER_BYTES || mda->text_bytes >= VGTEXT_BYTES_MAX)
		return CM_E_LVM_TEXT_SIZE;
	return 0;
}

/* The text in one piece, with a NUL at its end. */
static int text_read(const struct device *dev, const struct mda *mda, char **out)
{
	uint64_t first = mda->len_bytes - mda->text_off;	/* before it wraps */
	char *text = malloc(mda->text_bytes + 1);
	int r;

	if (!text)
		return -ENOMEM;
	if (first > mda->text_bytes)
		first = mda->text_bytes;
	r = mda_read(dev, mda->start_bytes + mda->text_off, text, first);
	if (!r)
		r = mda_read(dev, mda->start_bytes + HEADER_BYTES, text + first,
			     mda->text_bytes - first);
	if (!r && lvm_crc(text, mda->text_bytes) != mda->text_crc)
		r = CM_E_LVM_TEXT_CSUM;
	if (r) {
		free(text);
		return r;
	}
	text[mda->text_bytes] = '\0';
	*out = text;
	return 0;
}

/* Is it of our VG, and which seqno has it? */
static int text_check(const char *text, struct search *search, uint64_t *seqno)
{
	struct mir_src src = { .vg_name = search->vg_name };
	CONFIG_AUTO *tree = metadata_parse_head(text);
	int r = CM_E_LVM_TEXT;

	if (!tree)
		return r;
	src.vg = mir_src_vg(tree, src.vg_name);
	if (!src.vg && tree->root && search->vg_uuid &&
	    !mir_src_uuid(&src, tree->root, src.vg_uuid) && !strcmp(src.vg_uuid, search->vg_uuid)) {
		search->has_other_name = true;
		src.vg = search->takes_any_name ? tree->root : NULL;
	}
	if (!src.vg)
		r = CM_E_LVM_OTHER_VG;
	else if (!mir_src_uuid(&src, src.vg, src.vg_uuid) &&
		 !mir_src_u64(&src, src.vg, "seqno", seqno))
		r = search->vg_uuid && strcmp(src.vg_uuid, search->vg_uuid) ? CM_E_LVM_OTHER_VG : 0;
	return r;
}
