/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * extent_map.h - where the legs and the log of a mirror lie, in the metadata and in the kernel.
 * For worker processes: reading a PV label blocks for as long as the device does. One thread.
 */
#ifndef CM_MIRROR_EXTENT_MAP_H
#define CM_MIRROR_EXTENT_MAP_H

#include <sys/types.h>

#include "lib/mirror/mir_line.h"

/*
 * Hash of the PV UUIDs, offsets and lengths of the legs, in order, and of the log. It is the same
 * on every node and in every release, and never 0 or 1.
 */
uint64_t extent_map_hash(const struct mir *mir);

enum extent_map_result {
	EXTENT_MAP_SAME,	/* or no difference can be shown, as with a failed device */
	EXTENT_MAP_UNLABELED,	/* the device in use is readable, but its PV label is gone */
	EXTENT_MAP_DIFFERENT,
};

/*
 * Compare the live table of @dev with @sub. With @by_label each device in the table is identified
 * by its PV label. Otherwise the paths in @sub must be this node's, and a label is read only if a
 * path leads to another device, so that a repair does not wait for a failed one.
 */
enum extent_map_result extent_map_compare(struct mir_dev dev, const struct mir_sub *sub,
					  bool by_label);
/* Call @fn for each area in the live table of @dev. This reads no label. */
void extent_map_each_device(struct mir_dev dev, void (*fn)(void *ctx, dev_t device), void *ctx);
/* Where that table maps @sect. The device is 0 if it maps it nowhere. This reads no label. */
struct extent_place {
	dev_t device;
	uint64_t sect;
};
struct extent_place extent_map_locate(struct mir_dev dev, uint64_t sect);
/* Can the start of each device in that table be read? */
bool extent_map_is_readable(struct mir_dev dev);
/* Is one of them a copy of its PV (pv_binding.h)? */
bool extent_map_has_copy(struct mir_dev dev);
/* Has the kernel removed one of them? Only a new table can end that. This reads no disk. */
bool extent_map_has_vanished(struct mir_dev dev);
/* Labels are cached until this is called. */
void extent_map_forget_labels(void);

#endif
