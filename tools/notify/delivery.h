/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * delivery.h - one run of sendmail or of the administrator's program. No shell is involved, and
 * nothing waits: the input is a file in memory, and a run that takes too long is killed.
 */
#ifndef CM_TOOLS_NOTIFY_DELIVERY_H
#define CM_TOOLS_NOTIFY_DELIVERY_H

#include <sys/types.h>

#include "lib/daemon/notify_conf.h"
#include "tools/notify/notifier.h"

enum channel_id { CHANNEL_MAIL, CHANNEL_PROGRAM, CHANNEL_END };

extern const char *const channel_names[CHANNEL_END];

struct delivery {
	pid_t pid;	/* 0 = none runs */
	uint64_t end_ms;
	char path[CONF_TOKEN_BYTES];
};

/* The addresses or the program; "" if @channel is off. */
const char *channel_target(const struct notify_conf *conf, enum channel_id channel);

/*
 * A mail has all @changes, and a program gets the first. The output goes to our standard error.
 * Returns the number of changes taken, or a negative errno with @err.
 */
int delivery_start(struct delivery *delivery, const struct notify_conf *conf,
		   enum channel_id channel, const struct changes *changes, const json_t *view,
		   struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * Returns -EINPROGRESS, or the end: 0, or -EIO or -ETIMEDOUT with @err. After -ETIMEDOUT, the
 * killed child is the caller's to reap.
 */
int delivery_poll(struct delivery *delivery, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
