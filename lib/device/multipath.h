/* SPDX-License-Identifier: GPL-2.0-only */
/* multipath.h - dm-multipath maps. Reads sysfs and asks device-mapper, so no disk can block it. */
#ifndef CM_MIRROR_MULTIPATH_H
#define CM_MIRROR_MULTIPATH_H

#include <stdint.h>
#include <sys/types.h>

#include "lib/device/device_id.h"

/* It has a file for each map whose queueing clvmd has turned off. */
#define NO_PATH_DIR	CM_RUN_DIR "/no-path"

struct multipath_state {
	bool has_path;
	bool queues;	/* queue_if_no_path */
	/* The failed paths on which ALUA says that the array accepts I/O, and their fail counts. */
	uint32_t offered_paths, offered_failures;
};

/* Returns false if there is no multipath map of this name. */
bool multipath_read(const char *name, struct multipath_state *state);
/* Returns whether it succeeded. Turning it off fails the I/O that is queued. */
bool multipath_set_queueing(const char *name, bool queues);

struct multipath_map {
	const char *name;
	const char *dir;	/* in sysfs */
	struct multipath_state state;
};

/* @map is valid during the call. */
typedef void multipath_fn(void *ctx, const struct multipath_map *map);
/* Calls @fn for each map of this node. */
void multipath_each(multipath_fn *fn, void *ctx);
/* Calls @fn for each map at or below @dev, also through partitions and other layers. */
void multipath_each_at(dev_t dev, multipath_fn *fn, void *ctx);

/* Each takes a folder in sysfs. The partitions of a path count as paths. */
bool multipath_is_map(const char *dir);
bool multipath_is_path(const char *dir);
/* Likewise, but only of the map with the kernel name @map, which is faster. */
bool multipath_is_path_of(const char *dir, const char *map);

#endif
