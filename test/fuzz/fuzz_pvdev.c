/* SPDX-License-Identifier: GPL-2.0-only */
/* The first sectors of a physical volume. */
#include "test/fuzz/fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "lib/device/pvdev.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct pvdev_area area[PVDEV_AREAS_MAX];
	char uuid[MIR_UUID_BYTES];
	struct buf_rd rd;
	uint8_t *head;
	uint32_t count;

	rd_init(&rd, data, size);
	head = fuzz_take(&rd, PVDEV_LABEL_BYTES);
	if (!pvdev_label_uuid(head, uuid)) {
		CM_ASSERT(strlen(uuid) == MIR_UUID_BYTES - 1 && uuid[6] == '-' && uuid[31] == '-');
		CM_ASSERT(memmem(head, PVDEV_LABEL_BYTES, uuid + 32, 6));
	}
	if (!pvdev_label_areas(head, area, &count)) {
		CM_ASSERT(count <= PVDEV_AREAS_MAX);
		for (uint32_t i = 0; i < count; i++)
			CM_ASSERT(area[i].start_bytes);
	}
	free(head);
	return 0;
}
