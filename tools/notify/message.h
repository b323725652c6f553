/* SPDX-License-Identifier: GPL-2.0-only */
/* message.h - the changes of notifier.h as a mail, and as a program's input. Pure. */
#ifndef CM_TOOLS_NOTIFY_MESSAGE_H
#define CM_TOOLS_NOTIFY_MESSAGE_H

#include "lib/daemon/notify_conf.h"
#include "tools/notify/notifier.h"

/* "begin", "end" or "test". */
const char *change_event_word(enum change_event event);

/*
 * These return a text to free(), or NULL without memory. The mail has its headers, and is ASCII in
 * lines of limited length, whatever the names and texts hold.
 */
char *message_mail(const struct notify_conf *conf, const struct changes *changes,
		   const json_t *view);
char *message_json(const struct change *change, const json_t *view);

#endif
