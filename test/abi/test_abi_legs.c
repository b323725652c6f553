/* SPDX-License-Identifier: GPL-2.0-only */
/* The leg record against its reference image, and with each byte wrong. */
#include <string.h>

#include "base/hash.h"
#include "test/abi/golden.h"
#include "test/abi/sample_legs.h"
#include "test/lib/tap.h"

#define UUID "LVM-a1"

static void patched(const struct golden *image, size_t off, uint8_t byte, int want,
		    const char *what)
{
	uint8_t page[LEG_RECORD_BYTES];
	struct leg_record got;
	struct buf_wr wr;

	memcpy(page, image->bytes, sizeof(page));
	page[off] = byte;
	wr_init(&wr, page + sizeof(page) - 4, 4);
	wr_u32(&wr, cm_crc32c(0, page, sizeof(page) - 4));
	IS_INT(leg_record_decode(page, UUID, &got), want, "%s", what);
}

int main(void)
{
	struct leg_record record = { 6, { 0xa1a2a3a4, 2, 3, 4, 5, 6 }, sample_legs }, got;
	struct golden image = golden_read("disk/leg_record.hex");
	uint8_t page[DISK_PAGE_BYTES];
	unsigned int accepted = 0;

	leg_record_encode(&record, UUID, page);
	IS_MEM(page, image.bytes, sizeof(page), "encode");
	IS_INT(leg_record_decode(image.bytes, UUID, &got), 0, "decode");
	IS_MEM(&got, &record, sizeof(got), "all fields");
	IS_INT(leg_record_decode(image.bytes, "LVM-a2", &got), CM_E_DISK_UUID, "another log");
	for (size_t i = 0; i < LEG_RECORD_BYTES; i++) {
		page[i] ^= 0x10;
		accepted += !leg_record_decode(page, UUID, &got);
		page[i] ^= 0x10;
	}
	IS_U64(accepted, 0, "wrong bytes");
	patched(&image, 4, 2, CM_E_DISK_VERSION, "a later version");
	patched(&image, 16, 10, CM_E_DISK_FIELD, "too many legs");
	patched(&image, 24, 3, CM_E_DISK_FIELD, "an id twice");
	patched(&image, 66, 0, CM_E_DISK_FIELD, "no current leg");
	patched(&image, 66, 9, CM_E_DISK_FIELD, "a failed leg that is current");
	patched(&image, 70, 0x40, CM_E_DISK_FIELD, "a leg beyond the count");
	patched(&image, 400, 1, CM_E_DISK_FIELD, "an unused byte");
	golden_free(&image);
	return tap_done();
}
