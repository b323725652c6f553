/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * private_name.h - device names that belong to no VG (doc/internals/healing.md).
 *
 * The devices of a listed LV have PRIVATE_PREFIX before LVM's name. dmdev.h adds and removes it,
 * so its callers use only LVM's names.
 */
#ifndef CM_DEVICE_PRIVATE_NAME_H
#define CM_DEVICE_PRIVATE_NAME_H

#include "base/assert.h"

#define PRIVATE_PREFIX "clvmd:"	/* a VG's name has no colon */

struct kernel_name {
	char text[sizeof(PRIVATE_PREFIX) + 128];
};

/* The name that a new device gets in place of @dm_name, unless that would be too long. */
struct kernel_name private_name_apply(const char *dm_name);
/* LVM's name, within @kernel_name. */
const char *private_name_strip(const char *kernel_name);

/*
 * Lists the LVs of the activation of @dm_uuid, before their devices exist. @dm_names has a line for
 * each; their sub-LVs and layers are implied. Returns 0 or a negative errno.
 */
int private_names_set(const char *dm_uuid, const char *dm_names) CM_MUST_CHECK;
void private_names_forget(const char *dm_uuid);

enum private_match { PRIVATE_NO, PRIVATE_LV, PRIVATE_PART };
enum private_match private_names_match(const char *dm_names, const char *dm_name);

#endif
