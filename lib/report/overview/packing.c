/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/overview/packing.h"

#include <resolv.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#define UNPACKED_MAX_BYTES	(32U << 20)
#define SHARED_SEARCHED		16U	/* the latest entries; zlib takes care of other repeats */

static const char *const shared_keys[] = { "vg", "legs", "live" };

static size_t shared_index(json_t *table, json_t *value)
{
	size_t count = json_array_size(table);

	for (size_t i = count; i && count - i < SHARED_SEARCHED; i--)
		if (json_equal(json_array_get(table, i - 1), value))
			return i - 1;
	doc_append(table, json_incref(value));
	return count;
}

void doc_share(json_t *report)
{
	json_t *table = doc_set(report, "shared", json_array());

	for (size_t i = 0; i < CM_ARRAY_COUNT(shared_keys); i++)
		DOC_EACH_MEMBER(lv, doc_get(report, "mirrors"))
			if (doc_get(lv, shared_keys[i]))
				doc_set_number(lv, shared_keys[i],
					       shared_index(table, doc_get(lv, shared_keys[i])));
}

static void shared_resolve(json_t *report)
{
	const json_t *table = doc_get(report, "shared");

	DOC_EACH_MEMBER(lv, doc_get(report, "mirrors")) {
		for (size_t i = 0; i < CM_ARRAY_COUNT(shared_keys); i++) {
			const char *key = shared_keys[i];

			if (json_is_integer(doc_get(lv, key)))
				doc_set(lv, key,
					json_incref(json_array_get(table, doc_number(lv, key))));
		}
	}
	(void)json_object_del(report, "shared");
}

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
	shared_resolve(doc);
	return doc;
}
