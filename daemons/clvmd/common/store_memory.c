/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/common/store_memory.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/file.h"
#include "base/sysfs.h"

#define BITS_PER_CHUNK		81U	/* see exception_table_grow() */
#define OVERCOMMIT_NEVER	2U

uint64_t store_memory_bytes(uint32_t chunk_sect, uint64_t store_sect)
{
	return store_sect / chunk_sect * BITS_PER_CHUNK / 8;
}

static uint64_t field_bytes(const char *meminfo, const char *key)
{
	const char *at = strstr(meminfo, key);

	return at ? strtoull(at + strlen(key), NULL, 10) * 1024 : 0;
}

uint64_t store_memory_available_bytes(void)
{
	char *text = file_text("/proc/meminfo");
	uint64_t bytes, limit;

	if (!text)
		return UINT64_MAX;
	bytes = field_bytes(text, "MemAvailable:") +
		MIN(field_bytes(text, "SwapFree:"), field_bytes(text, "AnonPages:"));
	limit = field_bytes(text, "CommitLimit:");
	if (cm_sysfs_number("/proc/sys/vm/overcommit_memory") == OVERCOMMIT_NEVER)
		bytes = MIN(bytes, limit - MIN(limit, field_bytes(text, "Committed_AS:")));
	free(text);
	return bytes;
}

/* Under pressure the estimate can be zero, although the kernel still finds a little. */
int store_memory_check(uint64_t bytes, uint64_t available_bytes, struct cm_errmsg *err)
{
	if (bytes >> 20 <= available_bytes >> 20)
		return 0;
	cm_err_set(err, "snapshots would lock %" PRIu64 " MiB of memory, but %" PRIu64 " MiB are "
		   "available. Free some, or use a smaller store or larger chunks", bytes >> 20,
		   available_bytes >> 20);
	return -ENOMEM;
}
