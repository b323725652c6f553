/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * device_limits.h - what keeps a node from mapping extents of a PV into a mirror. Pure.
 *
 * Before a change, each node where the LV is active reports entries "KIND PV_UUID VALUE PATH",
 * with decimal values. A PV that the node can use in full has no entry.
 *
 *	size		the device ends before the PV does; VALUE is its size in sectors
 *	sector		its logical block size, VALUE bytes, is larger than the LV's
 *	cache		it has a write cache, which the LV cannot flush until its merge has ended
 *	read-only	the device is read-only
 *	busy		something other than device-mapper holds it exclusively
 *	missing		the node does not see the PV
 *	memory		if csnapd may get a larger store: VALUE is the bytes available
 *	client		the node cannot start every mirror; VALUE is an enum client_obstacle
 *	pvs		always sent: VALUE is vgtext_pvs_hash() of the PVs that the node examined
 *
 * The leader collects them in a list, each followed by a space, the node's name and a newline.
 */
#ifndef CM_CLVMD_DEVICE_LIMITS_H
#define CM_CLVMD_DEVICE_LIMITS_H

#include <stdint.h>

#include "base/err.h"

#define DEVICE_LIMITS_BYTES 65536U

struct device_use {
	const char *pv_uuid;
	const char *path;	/* on the leader */
	uint64_t end_sect;	/* the end of the extents to be mapped */
	bool is_log;		/* the block size of the log does not affect the LV's */
	bool is_store;		/* of a new snapshot */
	bool is_deferred;	/* until the PV returns, so only its sector size matters */
};

/* Append an entry, unless another node has reported the same. Returns false if @list is full. */
bool device_limits_add(char list[DEVICE_LIMITS_BYTES], const char *node, const char *entry);
/* Returns 0, or -ENODEV with the node, the device and the remedy in @err. */
int device_limits_check(const char *list, const struct device_use *use, struct cm_errmsg *err);
/* 0, or LV_CHANGE_E_REPEAT with @err if a node examined other PVs than those with @pvs_hash. */
int device_limits_check_current(const char *list, uint64_t pvs_hash, struct cm_errmsg *err);
/* Returns 0, or -ENOMEM with @err if a node cannot lock @bytes. */
int device_limits_check_memory(const char *list, uint64_t bytes, struct cm_errmsg *err);
/* Returns 0, or -ENOTSUP with @err if a node cannot start a mirror, or run a core log. */
int device_limits_check_client(const char *list, bool starts_mirror, bool has_core_log,
			       struct cm_errmsg *err);

#endif
