/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * leg_devices.h - the devices below a mirror whose table has a layout (doc/internals/degraded.md).
 *
 * Every leg keeps the device of its sub-LV, even while the table omits it. A write-only leg gets a
 * second device, NAME-wo: a dm-delay table without delays, which reads from the source leg and
 * sends writes, discards and flushes to the leg. Needs root. One thread.
 */
#ifndef CM_MIRROR_LEG_DEVICES_H
#define CM_MIRROR_LEG_DEVICES_H

#include "lib/activate/data_device.h"
#include "lib/mirror/mir_line.h"

#define LEG_WRITE_ONLY_SUFFIX "-wo-" MIR_LEG_LAYER	/* of the dm uuid */

/* Fills in the legs that the table of mirror @dm_uuid does not name. Waits for no I/O. */
void leg_devices_find(const char *dm_uuid, struct mir_live *live);

/* Everything that loading a mirror's table takes. */
struct mirror_table {
	const char *dm_uuid;		/* of the LV */
	struct data_device device;	/* that has the table */
	uint64_t len_sect;
	bool is_read_only;
	struct mir_live live;
};

/* Reads the live table, and borrows @dm_uuid. 0; or with @err -ENOENT, -EBADMSG or -EIO. */
int mirror_table_read(const char *dm_uuid, struct mirror_table *table,
		      struct cm_errmsg *err) CM_MUST_CHECK;
/* The same for a caller that has set table->device, and has its @info. */
int mirror_table_fill(const char *dm_uuid, const struct dmdev_info *info,
		      struct mirror_table *table, struct cm_errmsg *err) CM_MUST_CHECK;
/* Loads it as the inactive table, after setting up its write-only devices. 0 or -EIO. */
int mirror_table_load(struct mirror_table *table, uint32_t *cookie,
		      struct cm_errmsg *err) CM_MUST_CHECK;
/* Once the table runs, removes the write-only devices that it does not use. */
void mirror_table_tidy(const struct mirror_table *table, uint32_t *cookie);

/* Removes the write-only device of @leg, if there is one. Returns as dmdev_remove(). */
int leg_write_only_remove(struct mir_dev leg, uint32_t retry_ms, uint32_t *cookie,
			  struct cm_errmsg *err) CM_MUST_CHECK;

#endif
