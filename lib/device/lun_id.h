/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lun_id.h - which storage is behind a block device, through partitions, multipath, loop devices
 * and linear maps. Reads sysfs and device-mapper tables, so no disk can block it.
 */
#ifndef CM_DEVICE_LUN_ID_H
#define CM_DEVICE_LUN_ID_H

#include <stdint.h>
#include <sys/types.h>

struct lun_id {
	uint64_t wwid;		/* a hash of the WWID and the offset, on any node; 0 = none */
	/* These have a meaning only on this node, until it reboots. */
	uint64_t disk;		/* the dev_t of the lowest device that is understood */
	uint64_t instance;	/* differs for a later disk with that number; 0 = unknown */
	uint64_t offset_sect;
};

/* Returns false if @dev does not exist, or maps no storage at the moment. */
bool lun_id_read(dev_t dev, struct lun_id *id);
/* Both are from this node. */
bool lun_id_equal(const struct lun_id *a, const struct lun_id *b);
/* Is @path a disk or partition below a multipath map, through which @dev has the same sectors? */
bool lun_id_is_path_of(dev_t path, dev_t dev);
/* Does the kernel still have that disk, working or not? */
bool lun_id_is_attached(const struct lun_id *id);

#endif
