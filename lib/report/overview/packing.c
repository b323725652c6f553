/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/overview/packing.h"

#include <resolv.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#define UNPACKED_MAX_BYTES	(32U << 20)

char *doc_pack(const json_t *doc)
{
	char *plain = json_dumps(doc, DOC_DUMP_FLAGS);
	uLongf plain_bytes = plain ? strlen(plain) : 0, bytes = compressBound(plain_bytes);
	Bytef *packed = malloc(bytes);
	char *text = NULL;

	if (plain && packed && compress(packed, &bytes, (Bytef *)plain, plain_bytes) == Z_OK)
		text = malloc(2 * bytes);
	if (text)
		(void)b64_ntop(packed, bytes, text, 2 * bytes);
	free(plain);
	free(packed);
	return text;
}

json_t *doc_unpack(const char *text)
{
	uLongf plain_bytes = UNPACKED_MAX_BYTES;
	size_t room = strlen(text) + 1;
	Bytef *packed = malloc(room), *plain = malloc(plain_bytes);
	int bytes = packed && plain ? b64_pton(text, packed, room) : 0;
	json_t *doc = NULL;

	if (bytes > 0 && uncompress(plain, &plain_bytes, packed, (uLong)bytes) == Z_OK)
		doc = json_loadb((char *)plain, plain_bytes, 0, NULL);
	free(plain);
	free(packed);
	return doc;
}
