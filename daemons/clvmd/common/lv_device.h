/* SPDX-License-Identifier: GPL-2.0-only */
/* lv_device.h - the one question to device-mapper that the main loop may ask. */
#ifndef CM_CLVMD_LV_DEVICE_H
#define CM_CLVMD_LV_DEVICE_H

/* Waits for no I/O. False if it is not known. */
bool lv_device_is_gone(const char *dm_uuid);

#endif
