/* SPDX-License-Identifier: GPL-2.0-only */
/* private_devices.h - an activation under private names (lib/device/private_name.h). */
#ifndef CM_ACTIVATE_PRIVATE_DEVICES_H
#define CM_ACTIVATE_PRIVATE_DEVICES_H

#include "base/assert.h"
#include "base/err.h"
#include "lib/metadata/mir.h"

/* Both need the mirror's lock file, and return 0 or a negative errno with @err. */

/* The devices of @mir and of its snapshots will get private names. */
int private_devices_plan(const struct mir *mir, struct cm_errmsg *err) CM_MUST_CHECK;
/* Gives them LVM's names, if they are private. A call after a failure continues. */
int private_devices_publish(const struct mir *mir, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
