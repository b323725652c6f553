/* SPDX-License-Identifier: GPL-2.0-only */
/* A physical volume from its label to the metadata text, first as it is, then with checksums that
 * are right. */
#include "test/fuzz/fuzz.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/le.h"
#include "lib/device/pvdev.h"
#include "lib/metadata/vgtext.h"

#define IMAGE_BYTES	4096u	/* at least a label's block */
#define HEADER_BYTES	512u
#define VG_UUID		"8uPrff-qdQz-QTUm-14hr-fAUG-Wxdk-E5oCov"

/* The header's fields that are mended, or needed for it. */
struct header {
	struct le32 crc;
	uint8_t more[36];
	struct le64 text_off, text_bytes;
	struct le32 text_crc;
};

static uint32_t crc_add(uint32_t crc, uint8_t byte)
{
	crc ^= byte;
	for (int i = 0; i < 8; i++)
		crc = crc >> 1 ^ (crc & 1 ? 0xedb88320 : 0);
	return crc;
}

static void area_mend(uint8_t *image, uint64_t start, uint64_t len)
{
	uint32_t crc = 0xf597a6cf;
	struct header header;
	uint64_t off, bytes;

	if (start > IMAGE_BYTES - HEADER_BYTES)
		return;
	memcpy(&header, image + start, sizeof(header));
	off = le64_get(&header.text_off);
	bytes = le64_get(&header.text_bytes);
	for (uint64_t i = 0; i < bytes && i < IMAGE_BYTES; i++, off++) {
		if (off == len)
			off = HEADER_BYTES;
		if (off < IMAGE_BYTES - start)
			crc = crc_add(crc, image[start + off]);
	}
	le32_set(&header.text_crc, crc);
	memcpy(image + start, &header, sizeof(header));
	crc = 0xf597a6cf;
	for (uint64_t i = 4; i < HEADER_BYTES; i++)
		crc = crc_add(crc, image[start + i]);
	le32_set(&header.crc, crc);
	memcpy(image + start, &header, sizeof(header));
}

static void look(int fd, const char *uuid, const uint8_t *image)
{
	char path[32], *text;
	struct vgtext_pv pv = { .uuid = uuid, .path = path };
	struct vgtext_pvs pvs = { .count = 1, .pv = &pv };
	struct cm_errmsg err = { .text = "" };
	uint64_t seqno;

	CM_ASSERT(pwrite(fd, image, IMAGE_BYTES, 0) == IMAGE_BYTES);
	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	if (vgtext_read(&pvs, "v", VG_UUID, &text, &seqno, &err)) {
		CM_ASSERT(*err.text);
		return;
	}
	CM_ASSERT(strlen(text) <= IMAGE_BYTES - HEADER_BYTES && strstr(text, VG_UUID));
	CM_ASSERT(seqno <= INT64_MAX);
	free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static int fd = -1;
	struct pvdev_area area[PVDEV_AREAS_MAX];
	char uuid[MIR_UUID_BYTES];
	struct buf_rd rd;
	uint8_t *image;
	uint32_t count;

	if (fd < 0)
		fd = memfd_create("pv", MFD_CLOEXEC);
	rd_init(&rd, data, size);
	image = fuzz_take(&rd, IMAGE_BYTES);
	if (!pvdev_label_uuid(image, uuid) && !pvdev_label_areas(image, area, &count)) {
		CM_ASSERT(count <= PVDEV_AREAS_MAX);
		look(fd, uuid, image);
		for (uint32_t i = 0; i < count; i++)
			area_mend(image, area[i].start_bytes, area[i].len_bytes);
		look(fd, uuid, image);
	}
	free(image);
	return 0;
}
