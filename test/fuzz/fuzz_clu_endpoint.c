/* SPDX-License-Identifier: GPL-2.0-only */
/* A group member's announcement of its addresses and port. */
#include "test/fuzz/fuzz.h"

#include <string.h>

#include "lib/cluster/clu_port.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t again[CLU_ENDPOINT_BYTES_MAX];
	struct clu_endpoint endpoint;
	size_t len;

	if (clu_endpoint_decode(data, size, &endpoint))
		return 0;
	CM_ASSERT(endpoint.port && endpoint.count && endpoint.count <= CLU_ADDRESSES_MAX);
	len = clu_endpoint_encode(again, &endpoint);
	CM_ASSERT(len <= size && !memcmp(again, data, len));
	return 0;
}
