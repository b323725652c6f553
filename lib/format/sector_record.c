/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/format/sector_record.h"

#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "base/le.h"

#define MAGIC	0x73734D63U	/* bytes "cMss" */
#define VERSION	1U

struct sector_record {
	struct le32 magic, version, sector_bytes;
	char pv_uuid[40];
	struct le32 csum;
};

static struct sector_record record_build(const char *pv_uuid, uint32_t sector_bytes)
{
	struct sector_record record = { .pv_uuid = "" };

	le32_set(&record.magic, MAGIC);
	le32_set(&record.version, VERSION);
	le32_set(&record.sector_bytes, sector_bytes);
	(void)snprintf(record.pv_uuid, sizeof(record.pv_uuid), "%s", pv_uuid);
	le32_set(&record.csum, cm_crc32c(0, &record, offsetof(struct sector_record, csum)));
	return record;
}

void sector_record_encode(const char *pv_uuid, uint32_t sector_bytes, uint8_t *page)
{
	struct sector_record record = record_build(pv_uuid, sector_bytes);

	memset(page, 0, DISK_PAGE_BYTES);
	memcpy(page, &record, sizeof(record));
}

uint32_t sector_record_decode(const uint8_t *page, const char *pv_uuid)
{
	for (uint32_t bytes = 1024; bytes <= DISK_PAGE_BYTES; bytes *= 2) {
		struct sector_record record = record_build(pv_uuid, bytes);

		if (!memcmp(page, &record, sizeof(record)))
			return bytes;
	}
	return 0;
}
