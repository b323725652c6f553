/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/provisioning.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <libgen.h>
#include <limits.h>
#include <linux/nvme_ioctl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/file.h"

#define ATTRIBUTE_BYTES		256
#define SCSI_LBPRZ_BYTE		5	/* in the Logical Block Provisioning page */
#define SCSI_LBPRZ_ZEROS	0x04
#define NVME_IDENTIFY		0x06
#define NVME_DLFEAT_BYTE	33	/* in the namespace's identity */
#define NVME_DLFEAT_READ	0x07
#define NVME_DLFEAT_ZEROS	0x01

static int file_open(const char *dir, const char *name)
{
	char path[PATH_MAX + NAME_MAX];

	(void)snprintf(path, sizeof(path), "%s/%s", dir, name);
	return open(path, O_RDONLY | O_CLOEXEC);
}

static bool attribute_read(const char *dir, const char *name, char value[ATTRIBUTE_BYTES])
{
	int fd = file_open(dir, name);
	bool is_read = fd >= 0 && read(fd, value, ATTRIBUTE_BYTES - 1) > 0;

	if (fd >= 0)
		(void)close(fd);
	return is_read;
}

static bool nvme_reads_zeros(const char *name)
{
	uint8_t identity[4096] = { 0 };
	int fd = file_open("/dev", name), nsid = fd < 0 ? -1 : ioctl(fd, NVME_IOCTL_ID);
	struct nvme_admin_cmd command = {
		.opcode = NVME_IDENTIFY, .nsid = (uint32_t)nsid,
		.addr = (uintptr_t)identity, .data_len = sizeof(identity),
	};
	bool is_read = nsid > 0 && !ioctl(fd, NVME_IOCTL_ADMIN_CMD, &command);

	if (fd >= 0)
		(void)close(fd);
	return is_read && (identity[NVME_DLFEAT_BYTE] & NVME_DLFEAT_READ) == NVME_DLFEAT_ZEROS;
}

static bool slaves_read_zeros(const char *dir)
{
	PATHS_AUTO slaves = paths_find("%s/slaves/*", dir);

	for (size_t i = 0; i < slaves.gl_pathc; i++)
		if (!provisioning_reads_zeros(slaves.gl_pathv[i]))
			return false;
	return slaves.gl_pathc;
}

bool provisioning_reads_zeros(const char *dir)
{
	char path[PATH_MAX], value[ATTRIBUTE_BYTES] = "";
	const char *name;

	if (!realpath(dir, path))
		return false;
	if (attribute_read(path, "partition", value))
		return provisioning_reads_zeros(dirname(path));
	name = basename(path);
	/* A thin pool reuses blocks, whatever its own disks promise. */
	if (attribute_read(path, "dm/uuid", value))
		return fnmatch("LVM-*-tpool\n", value, 0) && slaves_read_zeros(path);
	if (!fnmatch("nvme*", name, 0))
		return nvme_reads_zeros(name);
	/* In Ceph and User-mode Linux, unwritten space is a hole in an object or a file. */
	if (!fnmatch("[ru]bd*", name, 0))
		return true;
	return attribute_read(path, "device/vpd_pgb2", value) &&
	       (value[SCSI_LBPRZ_BYTE] & SCSI_LBPRZ_ZEROS);
}
