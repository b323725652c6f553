/* SPDX-License-Identifier: GPL-2.0-only */
/* vgtext_area.h - metadata areas, private to vgtext.c and vgtext_write.c. */
#ifndef CM_MIRROR_VGTEXT_AREA_H
#define CM_MIRROR_VGTEXT_AREA_H

#include <stddef.h>
#include <stdint.h>

#define ALIGN_BYTES	4096U	/* of direct I/O; see pvdev.h */
#define HEADER_BYTES	512U
#define MAGIC		" LVM2 x[5A%r0N*>"
#define MAGIC_BYTES	16U
#define FLAG_IGNORED	1U

struct device {
	int fd;
	uint64_t len_bytes;
};

/* Header of a metadata area. After mda_decode() all of it lies within the device. */
struct mda {
	uint64_t start_bytes, len_bytes;
	uint64_t text_off, text_bytes;
	uint32_t text_crc;
	bool is_ignored;
};

/* Errors of vgtext_read(). */
int mda_read(const struct device *dev, uint64_t off, void *out, size_t len_bytes);
int mda_decode(const uint8_t *header, const struct device *dev, struct mda *mda);
uint32_t lvm_crc(const void *data, size_t len_bytes);

#endif
