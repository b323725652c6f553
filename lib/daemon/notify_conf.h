/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * notify_conf.h - the notify_* keys of cmirror.conf. A wrong value keeps no daemon from starting:
 * the key is ignored, and health warns of it. Pure.
 */
#ifndef CM_DAEMON_NOTIFY_CONF_H
#define CM_DAEMON_NOTIFY_CONF_H

#include <stdint.h>

#include "lib/daemon/conf_syntax.h"

#define NOTIFY_ADDRESS_SEPARATORS ", \t"

/* A text is "" if its key is not set. */
struct notify_conf {
	char mail[CONF_TOKEN_BYTES], mail_from[CONF_TOKEN_BYTES];
	char sendmail[CONF_TOKEN_BYTES], program[CONF_TOKEN_BYTES];
	uint32_t delay_s, timeout_s;
	char error[160];	/* about the last wrong value */
};

#define NOTIFY_CONF_DEFAULTS { .sendmail = "/usr/sbin/sendmail", .delay_s = 30, .timeout_s = 60 }

/* Returns whether the key is one of these. */
bool notify_conf_apply(const struct conf_setting *setting, struct notify_conf *conf);

#endif
