/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/reply.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/ctl.h"

static bool object_begin(struct reply *reply)
{
	struct object *all = reallocarray(reply->object, reply->count + 1, sizeof(*all));

	if (!all)
		return false;
	reply->object = all;
	all[reply->count++] = (struct object){.count = 0};
	reply->is_open = true;
	return true;
}

static bool pair_add(struct object *object, const char *key, const char *value)
{
	struct pair *all = reallocarray(object->pair, object->count + 1, sizeof(*all));
	struct pair pair = {strdup(key), strdup(value)};

	if (all)
		object->pair = all;
	if (all && pair.key && pair.value) {
		all[object->count++] = pair;
		return true;
	}
	free(pair.key);
	free(pair.value);
	return false;
}

void reply_add(void *ctx, const char *key, const char *value)
{
	struct reply *reply = ctx;

	if (!*key)
		reply->is_open = false;
	else if ((!reply->is_open && !object_begin(reply)) ||
		 !pair_add(&reply->object[reply->count - 1], key, value))
		reply->is_short = true;
}

int reply_ask(struct reply *reply, const char *path, const char *request, int timeout_s,
	      struct cm_errmsg *err)
{
	int r;

	reply->is_open = false;
	r = ctl_client_call(path, request, timeout_s, reply_add, reply, err);
	if (r || !reply->is_short)
		return r;
	cm_err_set(err, "no memory for the answer of %s", path);
	return -ENOMEM;
}

void reply_free(struct reply *reply)
{
	size_t i, k;

	for (i = 0; i < reply->count; i++) {
		for (k = 0; k < reply->object[i].count; k++) {
			free(reply->object[i].pair[k].key);
			free(reply->object[i].pair[k].value);
		}
		free(reply->object[i].pair);
	}
	free(reply->object);
	*reply = (struct reply){.count = 0};
}

const char *object_get(const struct object *object, const char *key)
{
	size_t i;

	for (i = 0; i < object->count; i++)
		if (!strcmp(object->pair[i].key, key))
			return object->pair[i].value;
	return "";
}

uint64_t object_number(const struct object *object, const char *key)
{
	const char *text = object_get(object, key);

	return text[strspn(text, "0123456789")] ? 0 : strtoull(text, NULL, 10);
}

bool object_is(const struct object *object, const char *kind)
{
	return object->count && !strcmp(object->pair[0].key, kind);
}
