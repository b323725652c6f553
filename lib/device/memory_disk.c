/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/memory_disk.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/blkpg.h>
#include <linux/loop.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define ATTEMPTS 64	/* another process can take the free device first */
#define PARTITION_START_BYTES (1U << 20)

static int loop_attach(struct memory_disk *disk, int control_fd, uint32_t flags)
{
	struct loop_config config = { .fd = (uint32_t)disk->memory_fd,
				      .info.lo_flags = LO_FLAGS_AUTOCLEAR | flags };
	int r, number = ioctl(control_fd, LOOP_CTL_GET_FREE);

	if (number < 0)
		return -errno;
	(void)snprintf(disk->path, sizeof(disk->path), "/dev/loop%d", number);
	disk->loop_fd = open(disk->path, O_RDWR | O_CLOEXEC);
	if (disk->loop_fd < 0)
		return -errno;
	/* udev does not probe a locked device. A probe would only waste time. */
	(void)flock(disk->loop_fd, LOCK_EX | LOCK_NB);
	if (!ioctl(disk->loop_fd, LOOP_CONFIGURE, &config))
		return 0;
	r = -errno;
	(void)close(disk->loop_fd);
	return r;
}

static int loop_open(struct memory_disk *disk, uint64_t len_bytes, uint32_t flags,
		     struct cm_errmsg *err)
{
	int r = -EBUSY, control_fd = open("/dev/loop-control", O_RDWR | O_CLOEXEC);

	disk->memory_fd = control_fd < 0 ? -1 : memfd_create("cmirror", MFD_CLOEXEC);
	if (disk->memory_fd < 0 || ftruncate(disk->memory_fd, (off_t)len_bytes))
		r = -errno;
	for (int i = 0; (r == -EBUSY || r == -ENXIO) && i < ATTEMPTS; i++)
		r = loop_attach(disk, control_fd, flags);
	if (control_fd >= 0)
		(void)close(control_fd);
	if (r && disk->memory_fd >= 0)
		(void)close(disk->memory_fd);
	if (r)
		cm_err_set(err, "cannot set up a loop device (modprobe loop): %s", cm_strerror(r));
	return r;
}

int memory_disk_open(struct memory_disk *disk, uint64_t len_bytes, struct cm_errmsg *err)
{
	return loop_open(disk, len_bytes, 0, err);
}

/*
 * The node of a loop device must stay for its next user, but that of a partition can be moved. Its
 * new name is the device number, so that a node left by an earlier process is replaced.
 */
static int partition_hide(struct memory_disk *disk, uint64_t len_bytes)
{
	struct blkpg_partition partition = { .start = PARTITION_START_BYTES,
					     .length = (long long)len_bytes, .pno = 1 };
	struct blkpg_ioctl_arg add = { .op = BLKPG_ADD_PARTITION, .datalen = sizeof(partition),
				       .data = &partition };
	char visible[sizeof(disk->path) + 2];
	struct stat st;
	int fd;

	(void)snprintf(visible, sizeof(visible), "%sp1", disk->path);
	if (ioctl(disk->loop_fd, BLKPG, &add) || stat(visible, &st))
		return -errno;
	(void)snprintf(disk->path, sizeof(disk->path), MEMORY_DISK_DIR "/%u",
		       (unsigned int)st.st_rdev);
	(void)mkdir(MEMORY_DISK_DIR, 0700);
	fd = rename(visible, disk->path) ? -1 : open(disk->path, O_RDWR | O_DIRECT | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	(void)close(disk->memory_fd);
	disk->memory_fd = fd;
	return 0;
}

int memory_disk_open_hidden(struct memory_disk *disk, uint64_t len_bytes, struct cm_errmsg *err)
{
	int r = loop_open(disk, PARTITION_START_BYTES + len_bytes, LO_FLAGS_PARTSCAN, err);

	if (r)
		return r;
	r = partition_hide(disk, len_bytes);
	if (r) {
		cm_err_set(err, "cannot set up a partition as %s: %s", disk->path, cm_strerror(r));
		memory_disk_close(disk);
	}
	return r;
}

void memory_disk_close(const struct memory_disk *disk)
{
	(void)close(disk->loop_fd);
	(void)close(disk->memory_fd);
}
