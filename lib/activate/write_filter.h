/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * write_filter.h - a device over a whole PV that passes reads and drops writes. The temporary leg
 * of a move maps the extents that stay through it (doc/internals/pvmove.md). For worker processes.
 */
#ifndef CM_MIRROR_WRITE_FILTER_H
#define CM_MIRROR_WRITE_FILTER_H

#include "lib/device/dmdev.h"
#include "lib/metadata/mir.h"

/* Replaces *@dev, the PV with @pv_uuid, by the filter of @mir for it. 0, or -EIO with @err. */
int write_filter_get(const struct mir *mir, const char *pv_uuid, struct mir_dev *dev,
		     uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;

/* Removes the filters of a mirror that has no temporary leg any more. */
void write_filter_tidy(const char *dm_name, const char *dm_uuid);

/* Loads the kernel target if necessary. 0, or -ENOTSUP with @err. */
int write_filter_check(struct cm_errmsg *err) CM_MUST_CHECK;

#endif
