/* SPDX-License-Identifier: GPL-2.0-only */
/* A sector has several cells, so that concurrent marks rarely replace each other. */
#include "lib/device/pv_mark.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "lib/device/pv_binding.h"

#define CELL_BYTES	32U
#define CELL_PREFIX	"cmirror "

CM_STATIC_ASSERT(PVDEV_LABEL_BYTES + PV_MARK_CELLS * CELL_BYTES == sizeof(struct pv_head));

static int head_read(int fd, uint64_t key, struct pv_head *head)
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
	(void)snprintf(cell, CELL_BYTES, CELL_PREFIX "%016" PRIx64, mark);
	return PVDEV_LABEL_BYTES + mark % PV_MARK_CELLS * CELL_BYTES;
}

static int cell_write(int fd, struct pv_head *head, uint64_t mark, bool may_share_label)
{
	char cell[CELL_BYTES];
	size_t at = cell_fill(mark, cell);
	int sector_bytes;

	if (ioctl(fd, BLKSSZGET, &sector_bytes))
		return -errno;
	/* A sector that also has the label could undo a concurrent change by LVM. */
	if (sector_bytes > (int)(may_share_label ? sizeof(*head) : PVDEV_LABEL_BYTES) ||
	    pvdev_label_first_area(head->bytes) < sizeof(*head))
		return -EOPNOTSUPP;
	memcpy(head->bytes + at, cell, sizeof(cell));
	at -= at % (size_t)sector_bytes;
	if (pwrite(fd, head->bytes + at, (size_t)sector_bytes, (off_t)at) != sector_bytes)
		return -EIO;
	return 0;
}

static int mark_write(const char *path, uint64_t key, uint64_t mark, bool may_share_label)
{
	int r, fd = open(path, O_RDWR | O_DIRECT | O_DSYNC | O_CLOEXEC);
	struct pv_head head;

	if (fd < 0)
		return -errno;
	r = head_read(fd, key, &head);
	if (!r)
		r = cell_write(fd, &head, mark, may_share_label);
	(void)close(fd);
	return r;
}

int pv_mark_write(const char *path, uint64_t key, uint64_t mark)
{
	return mark_write(path, key, mark, false);
}

int pv_mark_force(const char *path, uint64_t key, uint64_t mark)
{
	return mark_write(path, key, mark, true);
}

void pv_marks_parse(const struct pv_head *head, uint64_t marks[PV_MARK_CELLS])
{
	for (size_t i = 0; i < PV_MARK_CELLS; i++) {
		const uint8_t *found = head->bytes + PVDEV_LABEL_BYTES + i * CELL_BYTES;
		char cell[CELL_BYTES + 1] = "";

		memcpy(cell, found, CELL_BYTES);
		marks[i] = strtoull(cell + strlen(CELL_PREFIX), NULL, 16);
		if (head->bytes + cell_fill(marks[i], cell) != found ||
		    memcmp(found, cell, CELL_BYTES) != 0)
			marks[i] = 0;
	}
}

int pv_marks_read(const char *path, uint64_t key, uint64_t marks[PV_MARK_CELLS])
{
	int r, fd = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	struct pv_head head;

	if (fd < 0)
		return -errno;
	r = head_read(fd, key, &head);
	(void)close(fd);
	if (!r)
		pv_marks_parse(&head, marks);
	return r;
}

int pv_mark_find(const char *path, uint64_t key, uint64_t mark)
{
	uint64_t marks[PV_MARK_CELLS] = { 0 };
	int r = pv_marks_read(path, key, marks);

	if (r)
		return r;
	return marks[mark % PV_MARK_CELLS] == mark ? 0 : -ENOMSG;
}
