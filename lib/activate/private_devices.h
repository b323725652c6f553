/* SPDX-License-Identifier: GPL-2.0-only */
/* private_devices.h - an activation under private names (lib/device/private_name.h). */
#ifndef CM_ACTIVATE_PRIVATE_DEVICES_H
#define CM_ACTIVATE_PRIVATE_DEVICES_H

#include "base/assert.h"
#include "base/err.h"
#include "lib/metadata/mir.h"

bool private_devices_exist(const char *dm_uuid);
/* Gives a linear LV its name, if that is private. Plain LVM would not do so for an active one. */
int private_device_publish(const char *dm_uuid, struct cm_errmsg *err) CM_MUST_CHECK;

/* These need the mirror's lock file. Results are 0 or a negative errno with @err. */

/* The devices of @mir and of its snapshots will get private names. */
int private_devices_plan(const struct mir *mir, struct cm_errmsg *err) CM_MUST_CHECK;
/* In a change: if @mir runs under private names, so will the devices that it gets. */
void private_devices_follow(const struct mir *mir);
/* Gives them LVM's names, if they are private. A call after a failure continues. */
int private_devices_publish(const struct mir *mir, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
