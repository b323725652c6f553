/* SPDX-License-Identifier: GPL-2.0-only */
/* msg.h - making messages. Nothing here fails (must() of value.h). */
#ifndef CM_DBUSD_MSG_H
#define CM_DBUSD_MSG_H

#include <dbus/dbus.h>

#include "daemons/cmirror-dbusd/scene.h"

/* All that a reply needs: a call may have megabytes, and is not kept. */
struct caller {
	char name[DBUS_MAXIMUM_NAME_LENGTH + 1];
	uint32_t serial;
	bool wants_reply;
};

/* With @iter at its end, unless that is NULL. */
DBusMessage *msg_return(const struct caller *caller, DBusMessageIter *iter);
DBusMessage *msg_signal(const char *path, const struct iface *iface, const char *name,
			DBusMessageIter *iter);
DBusMessage *msg_call(const char *to, const char *path, const char *iface, const char *method,
		      DBusMessageIter *iter);
DBusMessage *msg_error(const struct caller *caller, const char *name, const char *fmt, ...)
	CM_PRINTF(3, 4);
/* A copy of @reply for @caller. */
DBusMessage *msg_return_again(const struct caller *caller, const DBusMessage *reply);

/* @contents: the signature of an array's elements or a variant's value, else NULL. */
void msg_open(DBusMessageIter *iter, int type, const char *contents, DBusMessageIter *sub);
void msg_close(DBusMessageIter *iter, DBusMessageIter *sub);
void msg_put(DBusMessageIter *iter, int type, const void *value);
void msg_put_text(DBusMessageIter *iter, const char *text);
void msg_put_path(DBusMessageIter *iter, const char *path);

/* A variant of the bytes at @data (value.h). */
void msg_put_value(DBusMessageIter *iter, const char *signature, const char *data);
/* a{sv}: the properties of @item; unless @before is NULL, only those that differ. */
void msg_put_props(DBusMessageIter *iter, const struct item *item, const struct item *before);
/* o and a{sa{sv}}: its path, and its interface with all properties. */
void msg_put_item(DBusMessageIter *iter, const struct item *item);

/* What an error says, or "". */
const char *msg_error_text(DBusMessage *msg);

#endif
