/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/memory_disk.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/loop.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <unistd.h>

#define ATTEMPTS 64	/* another process can take the free device first */

static int loop_attach(struct memory_disk *disk, int control_fd)
{
	struct loop_config config = { .fd = (uint32_t)disk->memory_fd,
				      .info.lo_flags = LO_FLAGS_AUTOCLEAR };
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

int memory_disk_open(struct memory_disk *disk, uint64_t len_bytes, struct cm_errmsg *err)
{
	int r = -EBUSY, control_fd = open("/dev/loop-control", O_RDWR | O_CLOEXEC);

	disk->memory_fd = control_fd < 0 ? -1 : memfd_create("cmirror", MFD_CLOEXEC);
	if (disk->memory_fd < 0 || ftruncate(disk->memory_fd, (off_t)len_bytes))
		r = -errno;
	for (int i = 0; (r == -EBUSY || r == -ENXIO) && i < ATTEMPTS; i++)
		r = loop_attach(disk, control_fd);
	if (control_fd >= 0)
		(void)close(control_fd);
	if (r && disk->memory_fd >= 0)
		(void)close(disk->memory_fd);
	if (r)
		cm_err_set(err, "cannot set up a loop device (modprobe loop): %s", cm_strerror(r));
	return r;
}

void memory_disk_close(const struct memory_disk *disk)
{
	(void)close(disk->loop_fd);
	(void)close(disk->memory_fd);
}
