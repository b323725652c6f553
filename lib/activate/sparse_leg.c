/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/sparse_leg.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/block_path.h"
#include "base/sysfs.h"
#include "lib/device/provisioning.h"
#include "lib/device/pvdev.h"

bool sparse_area_is_safe(const struct mir_area *area, struct mir_dev pv)
{
	return area->is_staying || mir_tags_have(area->pv_tag, SPARSE_TAG) ||
	       provisioning_reads_zeros(block_dir(makedev(pv.major, pv.minor)).text);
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

void sparse_leg_set(struct mir_dev leg, bool is_sparse)
{
	int fd = open("/sys/module/dm_log_cmirror/parameters/sparse_device", O_WRONLY | O_CLOEXEC);
	uint64_t diskseq = 0;

	if (fd < 0)
		return;
	if (is_sparse)
		diskseq = cm_sysfs_number("/sys/dev/block/%u:%u/diskseq", leg.major, leg.minor);
	(void)dprintf(fd, "%u:%u %" PRIu64, leg.major, leg.minor, diskseq);
	(void)close(fd);
}
