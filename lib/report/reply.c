/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/reply.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/daemon/ctl.h"

#define BLOCK_BYTES	65536u
#define GROW_ITEMS	16u

/* A reply can have 100,000 lines, so their texts share a few allocations. */
struct reply_block {
	struct reply_block *previous;
	size_t used;
	char text[];
};

static char *text_keep(struct reply *reply, const char *text)
{
	struct reply_block *block = reply->block;
	size_t bytes = strlen(text) + 1;

	if (!block || block->used + bytes > BLOCK_BYTES) {
		block = malloc(sizeof(*block) + MAX(bytes, BLOCK_BYTES));
		if (!block)
			return NULL;
		*block = (struct reply_block){.previous = reply->block};
		reply->block = block;
	}
	block->used += bytes;
	return memcpy(block->text + block->used - bytes, text, bytes);
}

/* Makes room for one more than @count items. */
static void *array_grow(void *array, size_t count, size_t item_bytes)
{
	return count % GROW_ITEMS ? array : reallocarray(array, count + GROW_ITEMS, item_bytes);
}

static bool object_begin(struct reply *reply)
{
	struct object *all = array_grow(reply->object, reply->count, sizeof(*all));

	if (!all)
		return false;
	reply->object = all;
	all[reply->count++] = (struct object){.count = 0};
	reply->is_open = true;
	return true;
}

static bool pair_add(struct reply *reply, const char *key, const char *value)
{
	struct object *object = &reply->object[reply->count - 1];
	struct pair *all = array_grow(object->pair, object->count, sizeof(*all));
	struct pair pair = {text_keep(reply, key), text_keep(reply, value)};

	if (all)
		object->pair = all;
	if (!all || !pair.key || !pair.value)
		return false;
	all[object->count++] = pair;
	return true;
}

void reply_add(void *ctx, const char *key, const char *value)
{
	struct reply *reply = ctx;

	if (!*key)
		reply->is_open = false;
	else if ((!reply->is_open && !object_begin(reply)) || !pair_add(reply, key, value))
		reply->is_short = true;
}

static int reply_check(const struct reply *reply, const char *path, struct cm_errmsg *err)
{
	if (!reply->is_short)
		return 0;
	cm_err_set(err, "no memory for the answer of %s", path);
	return -ENOMEM;
}

int reply_ask(struct reply *reply, const char *path, const char *request, int timeout_s,
	      struct cm_errmsg *err)
{
	reply->is_open = false;
	return ctl_client_call(path, request, timeout_s, reply_add, reply, err) ?:
	       reply_check(reply, path, err);
}

int reply_ask_by(struct reply *reply, const char *path, const char *request, uint64_t end_ms,
		 struct cm_errmsg *err)
{
	reply->is_open = false;
	return ctl_client_call_by(path, request, end_ms, reply_add, reply, err) ?:
	       reply_check(reply, path, err);
}

void reply_free(struct reply *reply)
{
	while (reply->block) {
		struct reply_block *block = reply->block;

		reply->block = block->previous;
		free(block);
	}
	for (size_t i = 0; i < reply->count; i++)
		free(reply->object[i].pair);
	free(reply->object);
	*reply = (struct reply){.count = 0};
}

const char *object_get(const struct object *object, const char *key)
{
	size_t i;

	for (i = 0; i < object->count; i++)
		if (*object->pair[i].key == *key && !strcmp(object->pair[i].key, key))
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
