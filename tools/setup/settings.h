/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * settings.h - changes single settings in the text of a configuration file, and keeps the rest.
 * A @text of NULL is an absent file. Applying a change twice gives the same text. Pure.
 */
#ifndef CM_SETUP_SETTINGS_H
#define CM_SETUP_SETTINGS_H

#include "lib/report/facts/fence_devices.h"
#include "tools/setup/text.h"

#define SETTING_MOUNT_OPTIONS	"noatime,_netdev,nofail,x-systemd.device-timeout=0"

/* The last value of @key in lines "key = value" or "KEY=value", without quotes; or NULL. */
const char *setting_get(const char *text, const char *key);
/* @text with @line in place of the settings of the same key, or else at its end. */
const char *setting_put(const char *text, const char *line);
/* The same for a quoted @value. With NULL, @text without the settings of @key. */
const char *setting_put_string(const char *text, const char *key, const char *value);
/* lvm.conf with @setting, which is "key = value", in @section. No other section has that key. */
const char *setting_put_lvm(const char *text, const char *section, const char *setting);
/*
 * dlm.conf with the lines @device for FENCE_DEVICE, and with fencing turned on. Other
 * devices stay if the file already has this one, because they were then added after setup.
 */
const char *setting_fence_devices(const char *text, const char *device);
/* The value of the argument @key in dlm.conf, for the node @id or with 0 for all; or NULL. */
const char *setting_fence_argument(const char *text, unsigned int id, const char *key);
/* The ID of the only node that has all these @arguments in dlm.conf, or 0. */
unsigned int setting_fence_node(const char *text, const char *arguments);
/* The device that fstab mounts at @mount_point, or NULL. */
const char *setting_fstab_device(const char *text, const char *mount_point);
const char *setting_append(const char *text, const char *line);

#endif
