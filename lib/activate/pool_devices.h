/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pool_devices.h - the devices of a thin pool and of its volumes on this node.
 *
 * The caller holds POOL_LOCK_DEVICES, except to read a status. It also owns the pool, except to
 * inspect it, and to add or remove a standby volume. Every function can be repeated after a kill.
 * A listed volume without a device is passed over, and one with an error table keeps that.
 * Those that return int return 0, or a negative errno with @err. They block.
 */
#ifndef CM_POOL_DEVICES_H
#define CM_POOL_DEVICES_H

#include "lib/daemon/pool_record.h"
#include "lib/device/dmdev.h"
#include "lib/lvm/pool_growth.h"

#define POOL_STANDBY_TARGET	"thin-standby"
#define POOL_LAYER		"-tpool"	/* as in LVM, so that lvs finds the pool's status */

struct pool_device {
	char uuid[DMDEV_UUID_BYTES];
};
struct pool_device pool_device_of(const char *pool_dm_uuid);
bool pool_device_exists(const char *pool_dm_uuid);

struct pool_status {
	uint64_t transaction_id;
	struct pool_usage usage;
	bool is_broken;		/* It is read-only, has failed, or needs a check. */
	bool is_full, is_waiting;	/* The second means that writes wait for space. */
};

/* This commits nothing. */
int pool_status_read(const struct pool_record *pool, struct pool_status *status,
		     struct cm_errmsg *err) CM_MUST_CHECK;

/* ---- These are the steps of ownership.h. ---- */

int pool_devices_inspect(const struct pool_record *pool, bool *has_pool, bool *has_waiting_io,
			 struct cm_errmsg *err) CM_MUST_CHECK;
int pool_devices_rewrite(const struct pool_record *pool, struct cm_errmsg *err) CM_MUST_CHECK;
int pool_devices_create(const struct pool_record *pool, uint32_t *cookie,
			struct cm_errmsg *err) CM_MUST_CHECK;
/* It also brings the tables up to the record, and to the sizes of the mirrors. */
int pool_devices_run(const struct pool_record *pool, uint32_t *cookie,
		     struct cm_errmsg *err) CM_MUST_CHECK;
int pool_devices_suspend(const struct pool_record *pool, uint32_t *cookie,
			 struct cm_errmsg *err) CM_MUST_CHECK;
/* -EROFS means that the pool is broken. */
int pool_devices_commit(const struct pool_record *pool, struct cm_errmsg *err) CM_MUST_CHECK;
int pool_devices_stand_by(const struct pool_record *pool, uint32_t *cookie,
			  struct cm_errmsg *err) CM_MUST_CHECK;
int pool_devices_fail(const struct pool_record *pool, uint32_t *cookie,
		      struct cm_errmsg *err) CM_MUST_CHECK;
int pool_devices_remove(const struct pool_record *pool, uint32_t *cookie,
			struct cm_errmsg *err) CM_MUST_CHECK;

/* Creates the device of @volume unless it has one, with a thin table if @is_owner. */
int pool_volume_create(const struct pool_record *pool, const struct pool_volume *volume,
		       const char *dm_name, bool is_owner, uint32_t *cookie,
		       struct cm_errmsg *err) CM_MUST_CHECK;

#endif
