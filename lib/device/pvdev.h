/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pvdev.h - is this block device the physical volume that the metadata means?
 *
 * Source of the format: LVM2's lib/label/label.h and lib/format_text/layout.h: one of the first
 * four sectors begins with "LABELONE"; at the offset in its bytes 20..23 (little endian) lie the 32
 * characters of the PV uuid, 8 bytes with the size of the device, and two lists of areas: those
 * with data, those with metadata. An area is two numbers of 8 bytes: its first byte on the device,
 * its length. A list ends with an area that begins at 0.
 *
 * Any thread.
 */
#ifndef CM_MIRROR_PVDEV_H
#define CM_MIRROR_PVDEV_H

#include <stddef.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"
#include "lib/device/device_id.h"

#define PVDEV_LABEL_BYTES	2048u
#define PVDEV_AREAS_MAX		2u	/* LVM's own limit of metadata areas on one PV */

/* The first block of a PV: its label, and the marks of pv_mark.h. */
struct pv_head {
	uint8_t bytes[4096];
} __attribute__((aligned(4096)));

struct pvdev_area {
	uint64_t start_bytes, len_bytes;	/* not yet compared with the device */
};

/* Find the uuid in the first PVDEV_LABEL_BYTES of a device and write it dashed. 0 or -EBADMSG. */
int pvdev_label_uuid(const uint8_t *head, char uuid[MIR_UUID_BYTES]) CM_MUST_CHECK;

/*
 * Find the metadata areas in the same label; those after the second are left out.
 * Returns 0 with *count of them (0: the PV has none), or -EBADMSG: no label, or a list that leaves
 * its sector.
 */
int pvdev_label_areas(const uint8_t *head, struct pvdev_area area[PVDEV_AREAS_MAX],
		      uint32_t *count) CM_MUST_CHECK;
/* The first byte of the lowest data or metadata area in the same label; 0 if it is malformed. */
uint64_t pvdev_label_first_area(const uint8_t *head);

/*
 * Open @path for direct reading and compare its label with @pv_uuid (dashed). A regular file will
 * do, too (tests). A copy of the PV (pv_binding.h) counts as another PV.
 *
 * @head  the first PVDEV_LABEL_BYTES of the device, for pvdev_label_areas()
 * @fd    the caller's to close. Offset, length and memory of what is read are multiples of 4096.
 *
 * Returns 0; -ENODEV (not there, or no device), -ESTALE (another PV, or none); errno of reading.
 * All with @err.
 */
int pvdev_open(const char *path, const char *pv_uuid, uint8_t head[PVDEV_LABEL_BYTES], int *fd,
	       struct cm_errmsg *err) CM_MUST_CHECK;
/* The same with the open(2) @flags. Returns the descriptor, or a negative errno with @err. */
int pvdev_open_with(const char *path, const char *pv_uuid, int flags,
		    struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Open @path, compare its label with @pv_uuid (dashed), return its number.
 * Returns 0; -ENODEV (not there, no block device), -ESTALE (another PV, or none); errno of reading.
 * All with @err.
 */
int pvdev_find(const char *path, const char *pv_uuid, struct mir_dev *dev,
	       struct cm_errmsg *err) CM_MUST_CHECK;

/* The uuid in the label of @path. 0, -ENODEV, -EBADMSG, or errno of reading. */
int pvdev_uuid(const char *path, char uuid[MIR_UUID_BYTES]) CM_MUST_CHECK;
/* The same, with the block that it has read. */
int pvdev_head(const char *path, struct pv_head *head, char uuid[MIR_UUID_BYTES]) CM_MUST_CHECK;

#endif
