/* SPDX-License-Identifier: GPL-2.0-only */
/* pvdev.c - labels of physical volumes. */
#include "lib/device/pvdev.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/le.h"
#include "lib/device/pv_binding.h"
#include "lib/lvm/guarded_io.h"
#include "lib/lvm/hung_devices.h"

#define SECTOR_BYTES	512u
#define ID_BYTES	32u

static void id_dash(const uint8_t id[ID_BYTES], char out[MIR_UUID_BYTES])
{
	/* A dash follows these characters of an id; the groups are 6-4-4-4-4-4-6. */
	static const uint32_t dash_after =
		1u << 5 | 1u << 9 | 1u << 13 | 1u << 17 | 1u << 21 | 1u << 25;

	for (unsigned int i = 0; i < ID_BYTES; i++) {
		*out++ = (char)id[i];
		if (dash_after >> i & 1)
			*out++ = '-';
	}
	*out = '\0';
}

/* The label's sector, and where in it the uuid lies. */
static const uint8_t *label_find(const uint8_t *head, uint32_t *uuid_off)
{
	for (unsigned int s = 0; s < PVDEV_LABEL_BYTES / SECTOR_BYTES; s++) {
		const uint8_t *label = head + s * SECTOR_BYTES;
		struct le32 off_le;

		if (memcmp(label, "LABELONE", 8) || memcmp(label + 24, "LVM2 001", 8))
			continue;
		memcpy(&off_le, label + 20, sizeof(off_le));
		*uuid_off = le32_get(&off_le);
		if (*uuid_off > SECTOR_BYTES - ID_BYTES)
			return NULL;
		return label;
	}
	return NULL;
}

int pvdev_label_uuid(const uint8_t *head, char uuid[MIR_UUID_BYTES])
{
	uint32_t off;
	const uint8_t *label = label_find(head, &off);

	if (!label)
		return -EBADMSG;
	for (unsigned int i = 0; i < ID_BYTES; i++)
		if (!isgraph(label[off + i]))
			return -EBADMSG;
	id_dash(label + off, uuid);
	return 0;
}

static int areas_read(const uint8_t *head, struct pvdev_area area[PVDEV_AREAS_MAX], uint32_t *count,
		      uint64_t *lowest_bytes)
{
	struct pvdev_area one, found[PVDEV_AREAS_MAX];
	uint32_t off, found_count = 0;
	const uint8_t *label = label_find(head, &off);
	struct buf_rd rd;

	if (!label)
		return -EBADMSG;
	rd_init(&rd, label + off, SECTOR_BYTES - off);
	rd_skip(&rd, ID_BYTES + sizeof(uint64_t));
	for (unsigned int list = 0; list < 2;) {
		one.start_bytes = rd_u64(&rd);
		one.len_bytes = rd_u64(&rd);
		if (rd_failed(&rd))
			return -EBADMSG;
		if (one.start_bytes && one.start_bytes < *lowest_bytes)
			*lowest_bytes = one.start_bytes;
		if (!one.start_bytes)
			list++;
		else if (list == 1 && found_count < PVDEV_AREAS_MAX)
			found[found_count++] = one;
	}
	memcpy(area, found, found_count * sizeof(*area));
	*count = found_count;
	return 0;
}

int pvdev_label_areas(const uint8_t *head, struct pvdev_area area[PVDEV_AREAS_MAX], uint32_t *count)
{
	return areas_read(head, area, count, &(uint64_t){ 0 });
}

uint64_t pvdev_label_first_area(const uint8_t *head)
{
	struct pvdev_area area[PVDEV_AREAS_MAX];
	uint64_t lowest_bytes = UINT64_MAX;
	uint32_t count;

	return areas_read(head, area, &count, &lowest_bytes) ? 0 : lowest_bytes;
}

static int block_read(int fd, struct pv_head *block)
{
	ssize_t n = guarded_pread(fd, block, sizeof(*block), 0);

	if (n < 0)
		return -errno;
	return (size_t)n < sizeof(*block) ? -ENODATA : 0;
}

static int head_read(int fd, uint8_t head[PVDEV_LABEL_BYTES])
{
	struct pv_head block;
	int r = block_read(fd, &block);

	if (!r)
		memcpy(head, block.bytes, PVDEV_LABEL_BYTES);
	return r;
}

/* Direct: another node may have written while our page cache held something older. */
static int direct_open(const char *path)
{
	struct stat st;
	int fd;

	if (!stat(path, &st) && S_ISBLK(st.st_mode) && hung_device_is_hidden(st.st_rdev))
		return -ENODEV;
	fd = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	if (fd < 0 && errno == EINVAL)	/* a file, and its filesystem cannot */
		fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	if (fstat(fd, &st) < 0 || (!S_ISBLK(st.st_mode) && !S_ISREG(st.st_mode))) {
		(void)close(fd);
		return -ENODEV;
	}
	return fd;
}

int pvdev_open(const char *path, const char *pv_uuid, uint8_t head[PVDEV_LABEL_BYTES], int *fd,
	       struct cm_errmsg *err)
{
	int opened = direct_open(path), r;
	char uuid[MIR_UUID_BYTES];
	struct stat st;

	if (opened < 0) {
		cm_err_set(err, "physical volume %s: device %s cannot be opened", pv_uuid, path);
		return -ENODEV;
	}
	r = head_read(opened, head);
	if (r) {
		cm_err_set(err, "physical volume %s: device %s cannot be read: %s", pv_uuid, path,
			   cm_strerror(r));
		goto err;
	}
	if (pvdev_label_uuid(head, uuid) || strcmp(uuid, pv_uuid)) {
		cm_err_set(err, "device %s is not physical volume %s", path, pv_uuid);
		r = -ESTALE;
		goto err;
	}
	if (!fstat(opened, &st) && S_ISBLK(st.st_mode) && pv_binding_excludes(uuid, st.st_rdev)) {
		cm_err_set(err, "device %s is not the LUN that the cluster uses as physical volume "
			   "%s: see cmirrorctl status", path, pv_uuid);
		r = -ESTALE;
		goto err;
	}
	*fd = opened;
	return 0;
err:
	(void)close(opened);
	return r;
}

int pvdev_head(const char *path, struct pv_head *head, char uuid[MIR_UUID_BYTES])
{
	int r, fd = direct_open(path);

	if (fd < 0)
		return -ENODEV;
	r = block_read(fd, head);
	(void)close(fd);
	return r ? r : pvdev_label_uuid(head->bytes, uuid);
}

int pvdev_uuid(const char *path, char uuid[MIR_UUID_BYTES])
{
	struct pv_head head;

	return pvdev_head(path, &head, uuid);
}

int pvdev_open_with(const char *path, const char *pv_uuid, int flags, struct cm_errmsg *err)
{
	uint8_t head[PVDEV_LABEL_BYTES];
	int checked = -1, fd = pvdev_open(path, pv_uuid, head, &checked, err);
	char link[32];

	if (fd)
		return fd;
	(void)snprintf(link, sizeof(link), "/proc/self/fd/%d", checked);
	fd = open(link, flags | O_DIRECT | O_CLOEXEC);
	if (fd < 0) {
		fd = -errno;
		cm_err_set(err, "cannot open %s: %s", path, cm_strerror(fd));
	}
	(void)close(checked);
	return fd;
}

int pvdev_find(const char *path, const char *pv_uuid, struct mir_dev *dev, struct cm_errmsg *err)
{
	uint8_t head[PVDEV_LABEL_BYTES];
	struct stat st;
	int fd, r = pvdev_open(path, pv_uuid, head, &fd, err);

	if (r)
		return r;
	if (fstat(fd, &st) < 0 || !S_ISBLK(st.st_mode)) {
		cm_err_set(err, "physical volume %s: %s is not a block device", pv_uuid, path);
		r = -ENODEV;
	} else {
		dev->major = major(st.st_rdev);
		dev->minor = minor(st.st_rdev);
	}
	(void)close(fd);
	return r;
}
