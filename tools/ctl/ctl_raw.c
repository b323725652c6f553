/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_raw.c - stats, dump and log as cmirrord says them: key=value, or
 * {"cmirrord":{...},"logs":[{...,"members":[{...}]}]}.
 *
 * A value of digits is a number unless its key names a thing; a key that an object has several
 * times is an array.
 */
#include "tools/ctl/ctl.h"

#include <string.h>

#include "lib/report/overview/doc.h"

/* Keys that may come more than once are arrays always, or a reader would need two ways. */
static bool key_is_list(const char *key)
{
	return !strcmp(key, "warning") || !strcmp(key, "regions") || !strcmp(key, "luid") ||
	       !strcmp(key, "line");
}

static bool key_is_text(const char *key)
{
	static const char *const keys[] = {"log", "name", "node_name", "version", "device", "hash",
					   "why", "args"};
	size_t i;

	for (i = 0; i < CM_ARRAY_COUNT(keys); i++)
		if (!strcmp(key, keys[i]))
			return true;
	return false;
}

static json_t *value_new(const char *key, const char *value)
{
	json_t *number = NULL;

	if (!strcmp(key, "members")) {	/* "1,2,3" is JSON but for its brackets */
		json_auto_t *list = json_sprintf("[%s]", value);

		return json_loads(doc_string(list), 0, NULL);
	}
	if (!value[strspn(value, "0123456789")] && !key_is_text(key))
		number = json_loads(value, JSON_DECODE_ANY, NULL);
	return number || !strcmp(key, "slot") ? number : doc_unicode(value);
}

/* Skips the pairs before @first. */
static json_t *object_new(const struct object *object, size_t first)
{
	json_t *json = json_object();

	for (size_t k = first; k < object->count; k++) {
		const char *key = object->pair[k].key, *value = object->pair[k].value;

		if (key_is_list(key))
			doc_append(doc_array(json, key), doc_unicode(value));
		else if (!json_object_get(json, key))
			doc_set(json, key, value_new(key, value));
	}
	return json;
}

void print_raw_json(FILE *out, const struct reply *reply)
{
	json_auto_t *json = json_object(), *logs = json_array();
	json_t *members = NULL;

	for (size_t i = 0; i < reply->count; i++) {
		const struct object *object = &reply->object[i];

		if (object_is(object, "log"))
			members = doc_set(doc_append(logs, object_new(object, 0)), "members",
					  json_array());
		else if (object_is(object, "member"))
			doc_append(members, object_new(object, 0));
		else if (!doc_get(json, "cmirrord"))	/* other kinds ("line") as they are */
			doc_set(json, "cmirrord",
				object_new(object, object_is(object, "cmirrord")));
	}
	doc_set(json, "logs", json_incref(logs));
	doc_write(out, json);
}

void print_raw(FILE *out, const struct reply *reply)
{
	const struct object *object;
	size_t i, k;

	for (i = 0; i < reply->count; i++) {
		object = &reply->object[i];
		if (i)
			fprintf(out, "\n");
		for (k = 0; k < object->count; k++)
			if (object_is(object, "line"))
				fprintf(out, "%s\n", object->pair[k].value);
			else
				fprintf(out, "%s=%s\n", object->pair[k].key, object->pair[k].value);
	}
}
