/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/pv_sectors.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/file.h"
#include "base/sysfs.h"
#include "lib/device/queue_limits.h"

#define USUAL_BYTES	512U

struct file_path {
	char text[sizeof(PV_SECTORS_FILE_PREFIX) + MIR_UUID_BYTES];
};

static struct file_path file_of(const char *pv_uuid)
{
	struct file_path file;

	(void)snprintf(file.text, sizeof(file.text), PV_SECTORS_FILE_PREFIX "%s", pv_uuid);
	return file;
}

uint32_t pv_sectors_read(const char *path)
{
	struct stat st;

	if (stat(path, &st))
		return 0;
	return queue_sector_bytes((struct mir_dev){ major(st.st_rdev), minor(st.st_rdev) });
}

void pv_sectors_remember(const char *pv_uuid, const char *path)
{
	const struct file_path file = file_of(pv_uuid);
	uint32_t bytes = pv_sectors_read(path);

	if (bytes == USUAL_BYTES)
		(void)unlink(file.text);
	else if (bytes && bytes != pv_sectors_recall(pv_uuid))
		(void)file_printf(CM_STATE_DIR, basename(file.text), FILE_DURABLE, "%u\n", bytes);
}

uint32_t pv_sectors_recall(const char *pv_uuid)
{
	return (uint32_t)cm_sysfs_number("%s", file_of(pv_uuid).text);
}
