/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/support/archive.h"

#define ZLIB_CONST
#include <string.h>
#include <time.h>
#include <zlib.h>

#include "base/assert.h"

#define BLOCK_BYTES	((size_t)512)
#define GZIP_WINDOW	(MAX_WBITS + 16)

/* POSIX ustar */
struct header {
	char name[100], mode[8], uid[8], gid[8], size[12], mtime[12], checksum[8], type;
	char link[100], magic[6], version[2], owner[64], device[16], prefix[155], padding[12];
};

static const char zeros[2 * BLOCK_BYTES];

static void deflate_to(FILE *out, z_stream *stream, const void *data, size_t bytes, int flush)
{
	unsigned char buffer[16384];

	stream->next_in = data;
	stream->avail_in = (uInt)bytes;
	do {
		stream->next_out = buffer;
		stream->avail_out = sizeof(buffer);
		CM_ASSERT(deflate(stream, flush) != Z_STREAM_ERROR);
		(void)fwrite(buffer, 1, sizeof(buffer) - stream->avail_out, out);
	} while (!stream->avail_out);
}

static void member_write(FILE *out, const void *header, const char *data, size_t bytes)
{
	z_stream stream = { .zalloc = NULL };

	CM_ASSERT(deflateInit2(&stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, GZIP_WINDOW,
			       MAX_MEM_LEVEL, Z_DEFAULT_STRATEGY) == Z_OK);
	deflate_to(out, &stream, header, BLOCK_BYTES, Z_NO_FLUSH);
	deflate_to(out, &stream, data, bytes, Z_NO_FLUSH);
	deflate_to(out, &stream, zeros, -bytes % BLOCK_BYTES, Z_FINISH);
	(void)deflateEnd(&stream);
}

void archive_add(FILE *out, const char *dir, const char *name, const char *data, size_t bytes)
{
	struct header header = { .mode = "0000600", .uid = "0000000", .gid = "0000000",
				 .type = '0', .magic = "ustar", .version = { '0', '0' } };
	unsigned int sum = 0;

	(void)snprintf(header.name, sizeof(header.name), "%s", name);
	(void)snprintf(header.prefix, sizeof(header.prefix), "%s", dir);
	(void)snprintf(header.size, sizeof(header.size), "%011o", (unsigned int)bytes);
	(void)snprintf(header.mtime, sizeof(header.mtime), "%011o", (unsigned int)time(NULL));
	memset(header.checksum, ' ', sizeof(header.checksum));
	for (size_t i = 0; i < sizeof(header); i++)
		sum += ((const unsigned char *)&header)[i];
	(void)snprintf(header.checksum, sizeof(header.checksum), "%06o", sum & 0777777);
	member_write(out, &header, data, bytes);
}

void archive_end(FILE *out)
{
	member_write(out, zeros, zeros, BLOCK_BYTES);
}

size_t archive_files_bytes(const char *data, size_t bytes)
{
	z_stream stream = { .next_in = (const unsigned char *)data, .avail_in = (uInt)bytes };
	unsigned char buffer[16384];
	size_t last_start = 0;
	bool is_end = false;
	int r = Z_STREAM_END;

	CM_ASSERT(inflateInit2(&stream, GZIP_WINDOW) == Z_OK);
	while (r == Z_STREAM_END && stream.avail_in) {
		last_start = bytes - stream.avail_in;
		(void)inflateReset(&stream);
		do {
			stream.next_out = buffer;
			stream.avail_out = sizeof(buffer);
			r = inflate(&stream, Z_NO_FLUSH);
		} while (r == Z_OK);
		is_end = r == Z_STREAM_END && stream.total_out == sizeof(zeros) &&
			 !memcmp(buffer, zeros, sizeof(zeros));
	}
	(void)inflateEnd(&stream);
	return is_end ? last_start : 0;
}
