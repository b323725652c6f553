/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/store/blank.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/buf.h"

#define CHUNK_BYTES	(UINT64_C(1) << 20)
#define ALIGN_BYTES	4096U

int blank_check(int fd, uint64_t start_bytes, uint64_t end_bytes)
{
	void *chunk = aligned_alloc(ALIGN_BYTES, CHUNK_BYTES);
	int r = chunk ? 0 : -ENOMEM;

	for (uint64_t at = start_bytes; !r && at < end_bytes;) {
		ssize_t len = pread(fd, chunk, MIN(CHUNK_BYTES, end_bytes - at), (off_t)at);

		if (len <= 0)
			r = len ? -errno : -EIO;
		else if (!buf_is_zero(chunk, (size_t)len))
			r = -EEXIST;
		at += (uint64_t)len;
		if (at >= start_bytes + BLANK_END_BYTES && at < end_bytes - BLANK_END_BYTES)
			at = end_bytes - BLANK_END_BYTES;
	}
	free(chunk);
	return r;
}
