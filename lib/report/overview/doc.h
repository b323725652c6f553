/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * doc.h - shorthands for Jansson documents.
 *
 * Getters accept NULL and values of any type, so a document from another node needs no validation.
 * Running out of memory ends the process, because a dropped value could hide a problem.
 */
#ifndef CM_OVERVIEW_DOC_H
#define CM_OVERVIEW_DOC_H

#include <jansson.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/file.h"

#define DOC_DUMP_FLAGS	(JSON_COMPACT | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(6))

/* The elements of an array, and the members of an object. break does not end these loops. */
#define DOC_EACH(item, array) \
	for (size_t item##_nr = 0; item##_nr < json_array_size(array); item##_nr++) \
		for (json_t *(item) = json_array_get(array, item##_nr); (item); (item) = NULL)
#define DOC_EACH_MEMBER(item, object) \
	for (void *item##_at = json_object_iter(object); item##_at; \
	     item##_at = json_object_iter_next(object, item##_at)) \
		for (json_t *(item) = json_object_iter_value(item##_at); (item); (item) = NULL)
#define DOC_KEY(item) json_object_iter_key(item##_at)

/* What is absent or null reads as NULL, "", 0 or false. */
json_t *doc_get(const json_t *object, const char *key);
const char *doc_string(const json_t *value);
const char *doc_text(const json_t *object, const char *key);
uint64_t doc_number(const json_t *object, const char *key);
bool doc_flag(const json_t *object, const char *key);
bool doc_is(const json_t *object, const char *key, const char *text);

/* These take over @value and return it. NULL is stored as null. */
json_t *doc_set(json_t *object, const char *key, json_t *value);
json_t *doc_append(json_t *array, json_t *value);
/* A new string. If @text is not UTF-8, bytes that are not printable ASCII become '?'. */
json_t *doc_unicode(const char *text);
/* Bytes that are not printable ASCII become '?'. */
void doc_printf(json_t *object, const char *key, const char *fmt, ...) CM_PRINTF(3, 4);
void doc_set_text(json_t *object, const char *key, const char *text);	/* or NULL */
void doc_set_number(json_t *object, const char *key, uint64_t number);
void doc_count(json_t *object, const char *key);	/* adds 1 */
/* Shares the values of the keys that follow, which end with NULL. */
void doc_copy(json_t *to, const json_t *from, ...) __attribute__((sentinel));
/* The object at @key, which is added if it is absent. */
json_t *doc_child(json_t *object, const char *key);
json_t *doc_array(json_t *object, const char *key);	/* likewise */

/* A set of strings is an object whose values equal their keys. NULL is an empty one. */
typedef json_t name_set;
void doc_set_add(name_set *set, const char *text);
static inline bool set_has(const name_set *set, const char *name)
{
	return doc_get(set, name);
}

/* A new array of the values of @object, in the order of strverscmp() on their keys. */
json_t *doc_sorted(json_t *object);

/* "a, b and 3 more" of an array of strings; to be used in the expression that makes it. */
struct doc_list {
	char text[1024];
};
struct doc_list doc_list(const json_t *strings, size_t max);

/* Replaces @path atomically, and creates its directory. 0 or -EIO. */
int doc_save(const json_t *doc, const char *path, enum file_sync sync);

/* As one line. */
void doc_write(FILE *out, const json_t *doc);

#endif
