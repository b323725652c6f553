/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * data_device.h - the device that maps an LV's own segments, such as its mirror table. That is the
 * LV's device, or while it has snapshots the layer below it, VG-LV-real. For a snapshot it is the
 * store, VG-LV-cow.
 *
 * The layer of a mirror has LVM's UUID, so that lvs finds Cpy%Sync. That of a plain LV has another
 * one: LVM then fails on its name before it loads any table, as it does on a mirror's legs.
 */
#ifndef CM_MIRROR_DATA_DEVICE_H
#define CM_MIRROR_DATA_DEVICE_H

#include "lib/device/dmdev.h"
#include "lib/metadata/mir.h"

#define DATA_LAYER_NAME		"-real"
#define DATA_LAYER_MIRROR	"-real"		/* suffixes of the UUID */
#define DATA_LAYER_PLAIN	"-cmreal"
#define DATA_LAYER_STORE	"-" MIR_STORE_LAYER
#define DATA_LAYER_STORE_NAME	"-cow"

struct data_device {
	char uuid[DMDEV_UUID_BYTES];
};

/* As this node runs the LV @dm_uuid. A layer without a live table does not count. */
struct data_device data_device_of(const char *dm_uuid);
/* The device that exists while @dm_uuid is active. A merging snapshot has only its store. */
int data_device_lv_info(const char *dm_uuid, struct dmdev_info *info,
			struct cm_errmsg *err) CM_MUST_CHECK;
/* Is @suffix that of a layer's UUID or name? */
bool data_layer_has_suffix(const char *suffix);
/* As the metadata describes it. */
struct data_device data_device_for(const struct mir *mir);
bool data_device_is_layer(const struct data_device *device);
/*
 * The device of a leg or log copy. Plain LVM must find a single log to remove it, so that one gets
 * the suffix that this node's LVM expects, unless it is active from before an upgrade of LVM.
 */
struct data_device data_device_of_sub(const struct mir *mir, const struct mir_sub *sub);

/* Creates the layer without a table, unless it exists. 0, -ENAMETOOLONG or -EIO. */
int data_layer_create(const struct mir *mir, struct cm_errmsg *err) CM_MUST_CHECK;
/* Removes it, if there is one. Returns as dmdev_remove(). */
int data_layer_remove(const char *dm_uuid, uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
