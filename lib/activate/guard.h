/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * guard.h - the module's target below the legs and log copies of a VG with an I/O deadline
 * (doc/internals/deadline.md). Only the replacement of a table can block.
 */
#ifndef CM_ACTIVATE_GUARD_H
#define CM_ACTIVATE_GUARD_H

#include "lib/device/dmdev.h"
#include "lib/format/guard_status.h"

bool guard_is_available(void);
void guard_status_each(void (*fn)(void *ctx, const struct guard_status *status), void *ctx);
struct guard_status guard_status_of(dev_t dev);
/* Allows or forbids abandoning requests. 0; -EBUSY if some are; -ENODEV if it has no guard. */
int guard_hold_set(dev_t dev, bool is_held) CM_MUST_CHECK;

struct late_write {
	dev_t dev;
	uint64_t start_sect, end_sect;
};

/* The abandoned writes that have not ended. 0 or a negative errno. */
int guard_late_writes_each(void (*fn)(void *ctx, const struct late_write *write),
			   void *ctx) CM_MUST_CHECK;

/* Of the part of a sub-LV on @pv, or on any PV if that is 0. 0 if that has no guard. */
uint32_t guard_deadline_of(dev_t sub, dev_t pv);

/* A hold needs the UUID of a guarded PV, whose label cannot be read once it hangs. */
void guard_pv_uuid_set(dev_t dev, const char *pv_uuid);
bool guard_pv_uuid_get(dev_t dev, char *pv_uuid, size_t size);

#define GUARD_PREFIX_BYTES 32U	/* what a guard adds to the parameters of a target */

/* Turns a linear or striped @target into a guard, whose parameters go into @params. */
void guard_target_wrap(struct dmdev_target *target, uint32_t deadline_s, char *params, size_t size);

struct guard_wish {
	uint32_t deadline_s;				/* 0 = no guard */
	bool (*is_pv)(const void *ctx, dev_t dev);	/* a target without one gets no guard */
	const void *ctx;
	/* Another device with the same sectors that is to take its place, or 0. May be NULL. */
	dev_t (*substitute)(const void *ctx, dev_t dev);
};

/* Replaces the table of a sub-LV that is in use. The new one maps the same sectors. */
int guard_table_set(dev_t sub, const struct guard_wish *wish, uint32_t *cookie,
		    struct cm_errmsg *err) CM_MUST_CHECK;
/* The same, with the guards that the device has now. */
int guard_table_reload(dev_t dev, uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
