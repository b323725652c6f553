/* SPDX-License-Identifier: GPL-2.0-only */
/* A sector has several cells, so that concurrent marks rarely replace each other. */
#include "lib/device/pv_mark.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/fs.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "lib/device/pv_binding.h"
#include "lib/device/pvdev.h"

#define HEAD_BYTES	4096U
#define CELL_BYTES	32U
#define CELL_COUNT	((HEAD_BYTES - PVDEV_LABEL_BYTES) / CELL_BYTES)

struct head {
	uint8_t bytes[HEAD_BYTES];
} __attribute__((aligned(HEAD_BYTES)));

static int head_read(int fd, uint64_t key, struct head *head)
{
	char uuid[MIR_UUID_BYTES];

	if (pread(fd, head, sizeof(*head), 0) != sizeof(*head))
		return -EIO;
	return pvdev_label_uuid(head->bytes, uuid) || pv_key(uuid) != key ? -ESTALE : 0;
}

/* Returns the offset of the cell. */
static size_t cell_fill(uint64_t mark, char cell[CELL_BYTES])
{
	memset(cell, 0, CELL_BYTES);
	(void)snprintf(cell, CELL_BYTES, "cmirror %016" PRIx64, mark);
	return PVDEV_LABEL_BYTES + mark % CELL_COUNT * CELL_BYTES;
}

static int cell_write(int fd, struct head *head, uint64_t mark)
{
	char cell[CELL_BYTES];
	size_t at = cell_fill(mark, cell);
	int sector_bytes;

	if (ioctl(fd, BLKSSZGET, &sector_bytes))
		return -errno;
	/* A sector that also has the label could undo a concurrent change by LVM. */
	if (sector_bytes > (int)PVDEV_LABEL_BYTES ||
	    pvdev_label_first_area(head->bytes) < HEAD_BYTES)
		return -EOPNOTSUPP;
	memcpy(head->bytes + at, cell, sizeof(cell));
	at -= at % (size_t)sector_bytes;
	if (pwrite(fd, head->bytes + at, (size_t)sector_bytes, (off_t)at) != sector_bytes)
		return -EIO;
	return 0;
}

int pv_mark_write(const char *path, uint64_t key, uint64_t mark)
{
	int r, fd = open(path, O_RDWR | O_DIRECT | O_DSYNC | O_CLOEXEC);
	struct head head;

	if (fd < 0)
		return -errno;
	r = head_read(fd, key, &head);
	if (!r)
		r = cell_write(fd, &head, mark);
	(void)close(fd);
	return r;
}

int pv_mark_find(const char *path, uint64_t key, uint64_t mark)
{
	int r, fd = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	char cell[CELL_BYTES];
	size_t at = cell_fill(mark, cell);
	struct head head;

	if (fd < 0)
		return -errno;
	r = head_read(fd, key, &head);
	(void)close(fd);
	if (r)
		return r;
	return memcmp(head.bytes + at, cell, sizeof(cell)) ? -ENOMSG : 0;
}
