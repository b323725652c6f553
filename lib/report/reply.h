/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * reply.h - what a daemon has answered on its control socket (lib/daemon/ctl.h), as objects of keys
 * and values. Any thread.
 */
#ifndef CM_REPORT_REPLY_H
#define CM_REPORT_REPLY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"

struct pair {
	char *key, *value;
};

/* Its kind is the key of its first pair. */
struct object {
	size_t count;
	struct pair *pair;
};

/* Zero at first; reply_free() ends it, also after an error. */
struct reply {
	size_t count;
	struct object *object;
	struct reply_block *block;	/* holds the keys and values */
	bool is_open;		/* the last object takes more pairs */
	bool is_short;		/* of memory: lines are missing */
};

/* Ask a daemon and append its objects to @reply. Arguments and errors of ctl_client_call(), and
 * -ENOMEM. */
int reply_ask(struct reply *reply, const char *path, const char *request, int timeout_s,
	      struct cm_errmsg *err) CM_MUST_CHECK;
/* The same with the deadline of ctl_client_call_by(). */
int reply_ask_by(struct reply *reply, const char *path, const char *request, uint64_t end_ms,
		 struct cm_errmsg *err) CM_MUST_CHECK;
/* Append one line, as a ctl_line_fn: @reply is a struct reply. */
void reply_add(void *reply, const char *key, const char *value);
void reply_free(struct reply *reply);
/* Declares a reply that is freed at the end of its block. */
#define REPLY_AUTO [[gnu::cleanup(reply_free)]] struct reply
/* Visits the objects of one kind. */
#define REPLY_EACH(at, reply, kind) \
	for (const struct object *(at) = (reply)->object; (at) < (reply)->object + (reply)->count; \
	     (at)++) \
		if (object_is(at, kind))

/* First value of @key, or "". */
const char *object_get(const struct object *object, const char *key);
/* The same as a number; 0 when it is none. */
uint64_t object_number(const struct object *object, const char *key);
bool object_is(const struct object *object, const char *kind);

#endif
