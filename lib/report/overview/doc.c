/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/overview/doc.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/report/report_int.h"

#define TEXT_BYTES	2048

static void *allocate(size_t bytes)
{
	void *memory = malloc(bytes);

	CM_ASSERT(memory);
	return memory;
}

static void __attribute__((constructor)) allocator_set(void)
{
	json_set_alloc_funcs(allocate, free);
}

json_t *doc_get(const json_t *object, const char *key)
{
	json_t *value = json_object_get(object, key);

	return json_is_null(value) ? NULL : value;
}

const char *doc_string(const json_t *value)
{
	return json_string_value(value) ?: "";
}

const char *doc_text(const json_t *object, const char *key)
{
	return doc_string(doc_get(object, key));
}

uint64_t doc_number(const json_t *object, const char *key)
{
	return (uint64_t)json_integer_value(doc_get(object, key));
}

bool doc_flag(const json_t *object, const char *key)
{
	return doc_get(object, key) == json_true();
}

bool doc_is(const json_t *object, const char *key, const char *text)
{
	return !strcmp(doc_text(object, key), text);
}

json_t *doc_set(json_t *object, const char *key, json_t *value)
{
	return json_object_set_new(object, key, value ?: json_null()) ? NULL : value;
}

json_t *doc_append(json_t *array, json_t *value)
{
	return json_array_append_new(array, value ?: json_null()) ? NULL : value;
}

void doc_set_text(json_t *object, const char *key, const char *text)
{
	char printable[TEXT_BYTES];

	report_text(printable, sizeof(printable), text ?: "");
	doc_set(object, key, text ? json_string_nocheck(printable) : NULL);
}

json_t *doc_unicode(const char *text)
{
	json_t *string = json_string(text);
	char printable[TEXT_BYTES];

	if (string)
		return string;
	report_text(printable, sizeof(printable), text);
	return json_string_nocheck(printable);
}

void doc_printf(json_t *object, const char *key, const char *fmt, ...)
{
	char text[TEXT_BYTES];
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	doc_set_text(object, key, text);
}

void doc_set_number(json_t *object, const char *key, uint64_t number)
{
	doc_set(object, key, json_integer((json_int_t)number));
}

void doc_count(json_t *object, const char *key)
{
	doc_set_number(object, key, doc_number(object, key) + 1);
}

void doc_copy(json_t *to, const json_t *from, ...)
{
	va_list keys;

	va_start(keys, from);
	for (const char *key; (key = va_arg(keys, const char *));)
		doc_set(to, key, json_incref(doc_get(from, key)));
	va_end(keys);
}

json_t *doc_child(json_t *object, const char *key)
{
	return doc_get(object, key) ?: doc_set(object, key, json_object());
}

json_t *doc_array(json_t *object, const char *key)
{
	return doc_get(object, key) ?: doc_set(object, key, json_array());
}

void doc_set_add(json_t *set, const char *text)
{
	if (*text && !doc_get(set, text))
		doc_set_text(set, text, text);
}

static int key_compare(const void *a, const void *b)
{
	return strverscmp(*(const char *const *)a, *(const char *const *)b);
}

json_t *doc_sorted(json_t *object)
{
	const char **key = (const char **)allocate((json_object_size(object) + 1) * sizeof(*key));
	json_t *array = json_array();
	size_t count = 0;

	DOC_EACH_MEMBER(value, object)
		key[count++] = DOC_KEY(value);
	qsort((void *)key, count, sizeof(*key), key_compare);
	for (size_t i = 0; i < count; i++)
		doc_append(array, json_incref(doc_get(object, key[i])));
	free((void *)key);
	return array;
}

struct doc_list doc_list(const json_t *strings, size_t max)
{
	size_t count = json_array_size(strings), shown = 0, len = 0;
	struct doc_list list = { "" };

	for (; shown < MIN(count, max) && len < sizeof(list.text) - 300; shown++)
		len += (size_t)snprintf(list.text + len, sizeof(list.text) - len, "%s%.256s",
					shown ? ", " : "",
					doc_string(json_array_get(strings, shown)));
	if (shown < count)
		(void)snprintf(list.text + len, sizeof(list.text) - len, " and %zu more",
			       count - shown);
	return list;
}

int doc_save(const json_t *doc, const char *path, enum file_sync sync)
{
	char *dir = dirname(strdupa(path)), *text = json_dumps(doc, DOC_DUMP_FLAGS);
	int r;

	(void)mkdir(dir, 0700);
	r = text ? file_replace(dir, basename(strdupa(path)), sync, text, strlen(text)) : -ENOMEM;
	free(text);
	return r;
}

void doc_write(FILE *out, const json_t *doc)
{
	(void)json_dumpf(doc, out, DOC_DUMP_FLAGS);
	(void)fputc('\n', out);
}
