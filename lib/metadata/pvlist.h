/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pvlist.h - which disks may lvm read while a mirror is suspended?
 *
 * An lvm command reads the label of each disk that it may use. It leaves out what it takes for its
 * own LVs, but not what lies on one: LUKS, partitions, any other device of device-mapper. t0: a
 * mirror under such a device is suspended everywhere; t1: the command that is to change it reads
 * that device, and waits; t2: nobody resumes the mirror before the command has ended.
 *
 * Reads sysfs and /dev and lvm's configuration, no disk. One thread.
 */
#ifndef CM_MIRROR_PVLIST_H
#define CM_MIRROR_PVLIST_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/lvm/lvm_here.h"
#include "lib/metadata/vgtext.h"

#define PVLIST_BYTES LVM_DISKS_BYTES

/*
 * The physical volumes of this node as a list for lvm's option --devices: those in @pvs (NULL: none
 * are known), but none that lies on the device @dm_uuid or on one that is suspended now. "" if
 * there are none: then nothing is known. Cut off when it is longer than @size.
 *
 * @anywhere  also disks that are new, or back under another name. That is "", lvm's own choice,
 *            where no device may lie on a suspended one; else every other disk that the
 *            administrator's filters accept (device_filter.h).
 */
void pvlist_build(const struct vgtext_pvs *pvs, const char *dm_uuid, bool anywhere, char *out,
		  size_t size);

/* Is the device suspended, or one below it? */
bool pvlist_is_suspended(const char *path);

#endif
