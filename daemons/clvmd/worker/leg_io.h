/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * leg_io.h - direct I/O to the legs and log copies of a mirror, outside its table. For worker
 * processes: each call blocks for as long as the device does.
 */
#ifndef CM_CLVMD_LEG_IO_H
#define CM_CLVMD_LEG_IO_H

#include "lib/activate/leg_devices.h"

/* Opens @dev with O_DIRECT and @flags. 0 or a negative errno. */
int leg_io_open(struct mir_dev dev, int flags, int *fd) CM_MUST_CHECK;
/* Reads a block of each PV below a sub-LV, or another if that one is bad. 0 or a negative errno. */
int leg_io_read(struct mir_dev dev) CM_MUST_CHECK;
/* Flushes its write cache. 0 or a negative errno. */
int leg_io_flush(struct mir_dev dev) CM_MUST_CHECK;
/* Those of @legs whose data or log copy cannot be read. */
uint32_t leg_io_unreadable(const struct mir_live *live, uint32_t legs);
/* Writes the scratch block on the log copy of leg @nr. 0 or a negative errno. */
int leg_io_write_scratch(const struct mirror_table *table, uint32_t nr) CM_MUST_CHECK;

/* The newer leg record on the log copy @dev of @table. Its count is 0 if none can be read. */
struct leg_record leg_io_record_read(const struct mirror_table *table, struct mir_dev dev);

#endif
