/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * first_scan.h - applies the I/O deadline before the monitor knows the PVs, as after a boot.
 *
 * The deadline is in the metadata, which LVM cannot read while an array hangs. So each node keeps
 * it, with the VG's PVs, in its state folder. No disk is hidden unless one of those PVs answers.
 */
#ifndef CM_ACTIVATE_FIRST_SCAN_H
#define CM_ACTIVATE_FIRST_SCAN_H

#include "lib/metadata/vgtext.h"

/* With a deadline of 0, it forgets the VG and ignores @text. */
void first_scan_remember(const char *vg_uuid, const char *vg, uint32_t deadline_s,
			 const char *text);
/*
 * Has a detached process watch the disks, and keep those hidden that already are. It does not wait
 * for a disk, and does nothing on a node that knows no deadline and no hung disk.
 */
void first_scan_prepare(void);

#endif
