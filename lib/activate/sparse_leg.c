/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/sparse_leg.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/device/provisioning.h"
#include "lib/device/pvdev.h"

bool sparse_area_is_safe(const struct mir_area *area, struct mir_dev pv)
{
	char dir[64];

	for (const char **tag = area->pv_tag; tag && *tag; tag++)
		if (!strcmp(*tag, SPARSE_TAG))
			return true;
	(void)snprintf(dir, sizeof(dir), "/sys/dev/block/%u:%u", pv.major, pv.minor);
	return area->is_staying || provisioning_reads_zeros(dir);
}

bool sparse_start_is_safe(const struct mir *mir)
{
	for (uint32_t i = 0; i < mir->leg_count; i++) {
		const struct mir_area *area = mir->leg[i].seg[0].area;
		struct cm_errmsg ignored;
		struct mir_dev pv;

		if (pvdev_find(area->pv_device, area->pv_uuid, &pv, &ignored) ||
		    !sparse_area_is_safe(area, pv))
			return false;
	}
	return true;
}

static void diskseq_read(struct mir_dev dev, char text[24])
{
	char path[64];
	FILE *file;

	(void)snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/diskseq", dev.major, dev.minor);
	file = fopen(path, "re");
	if (!file)
		return;
	(void)!fscanf(file, "%23s", text);
	(void)fclose(file);
}

void sparse_leg_set(struct mir_dev leg, bool is_sparse)
{
	int fd = open("/sys/module/dm_log_cmirror/parameters/sparse_device", O_WRONLY | O_CLOEXEC);
	char diskseq[24] = "0";

	if (fd < 0)
		return;
	if (is_sparse)
		diskseq_read(leg, diskseq);
	(void)dprintf(fd, "%u:%u %s", leg.major, leg.minor, diskseq);
	(void)close(fd);
}
