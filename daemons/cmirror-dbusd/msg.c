/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dbusd/msg.h"

#include <stdarg.h>
#include <string.h>

static DBusMessage *begun(DBusMessage *msg, DBusMessageIter *iter)
{
	must(msg);
	if (iter)
		dbus_message_iter_init_append(msg, iter);
	return msg;
}

static DBusMessage *addressed(DBusMessage *msg, const struct caller *caller)
{
	must(msg && dbus_message_set_destination(msg, caller->name) &&
	     dbus_message_set_reply_serial(msg, caller->serial));
	dbus_message_set_no_reply(msg, TRUE);
	return msg;
}

DBusMessage *msg_return(const struct caller *caller, DBusMessageIter *iter)
{
	return begun(addressed(dbus_message_new(DBUS_MESSAGE_TYPE_METHOD_RETURN), caller), iter);
}

DBusMessage *msg_return_again(const struct caller *caller, const DBusMessage *reply)
{
	return addressed(dbus_message_copy(reply), caller);
}

DBusMessage *msg_signal(const char *path, const struct iface *iface, const char *name,
			DBusMessageIter *iter)
{
	return begun(dbus_message_new_signal(path, iface->name, name), iter);
}

DBusMessage *msg_call(const char *to, const char *path, const char *iface, const char *method,
		      DBusMessageIter *iter)
{
	return begun(dbus_message_new_method_call(to, path, iface, method), iter);
}

DBusMessage *msg_error(const struct caller *caller, const char *name, const char *fmt, ...)
{
	DBusMessage *msg = addressed(dbus_message_new(DBUS_MESSAGE_TYPE_ERROR), caller);
	DBusMessageIter iter;
	struct cm_errmsg err;
	va_list args;

	va_start(args, fmt);
	cm_err_setv(&err, fmt, args);
	va_end(args);
	text_mend(err.text);	/* it may quote the caller, cut in the middle of a character */
	must(dbus_message_set_error_name(msg, name));
	dbus_message_iter_init_append(msg, &iter);
	msg_put_text(&iter, err.text);
	return msg;
}

const char *msg_error_text(DBusMessage *msg)
{
	const char *text = "";

	(void)dbus_message_get_args(msg, NULL, DBUS_TYPE_STRING, &text, DBUS_TYPE_INVALID);
	return text;
}

void msg_open(DBusMessageIter *iter, int type, const char *contents, DBusMessageIter *sub)
{
	must(dbus_message_iter_open_container(iter, type, contents, sub));
}

void msg_close(DBusMessageIter *iter, DBusMessageIter *sub)
{
	must(dbus_message_iter_close_container(iter, sub));
}

void msg_put(DBusMessageIter *iter, int type, const void *value)
{
	must(dbus_message_iter_append_basic(iter, type, value));
}

void msg_put_text(DBusMessageIter *iter, const char *text)
{
	msg_put(iter, DBUS_TYPE_STRING, &text);
}

void msg_put_path(DBusMessageIter *iter, const char *path)
{
	msg_put(iter, DBUS_TYPE_OBJECT_PATH, &path);
}

/* These three return what follows the value. */
static const char *basic_put(DBusMessageIter *iter, char type, const char *data)
{
	uint64_t number;
	uint32_t small;

	if (type == DBUS_TYPE_STRING || type == DBUS_TYPE_OBJECT_PATH) {
		msg_put(iter, type, &data);
		return data + strlen(data) + 1;
	}
	memcpy(&number, data, sizeof(number));
	small = (uint32_t)number;
	if (type == DBUS_TYPE_BOOLEAN || type == DBUS_TYPE_UINT32)
		msg_put(iter, type, &small);
	else
		msg_put(iter, type, &number);
	return data + sizeof(number);
}

static const char *array_put(DBusMessageIter *iter, const char *contents, const char *data);

/* A basic value, or a struct of such values and arrays of them. */
static const char *element_put(DBusMessageIter *iter, const char *signature, const char *data)
{
	DBusMessageIter sub;

	if (*signature != DBUS_STRUCT_BEGIN_CHAR)
		return basic_put(iter, *signature, data);
	msg_open(iter, DBUS_TYPE_STRUCT, NULL, &sub);
	while (*++signature != DBUS_STRUCT_END_CHAR)
		if (*signature == DBUS_TYPE_ARRAY)
			data = array_put(&sub, (const char[]){ *++signature, '\0' }, data);
		else
			data = basic_put(&sub, *signature, data);
	msg_close(iter, &sub);
	return data;
}

static const char *array_put(DBusMessageIter *iter, const char *contents, const char *data)
{
	DBusMessageIter sub;
	uint64_t count;

	memcpy(&count, data, sizeof(count));
	data += sizeof(count);
	msg_open(iter, DBUS_TYPE_ARRAY, contents, &sub);
	while (count--)
		data = element_put(&sub, contents, data);
	msg_close(iter, &sub);
	return data;
}

void msg_put_value(DBusMessageIter *iter, const char *signature, const char *data)
{
	DBusMessageIter variant;

	msg_open(iter, DBUS_TYPE_VARIANT, signature, &variant);
	if (*signature == DBUS_TYPE_ARRAY)
		(void)array_put(&variant, signature + 1, data);
	else
		(void)element_put(&variant, signature, data);
	msg_close(iter, &variant);
}

void msg_put_props(DBusMessageIter *iter, const struct item *item, const struct item *before)
{
	const struct prop *prop = item->iface->prop;
	DBusMessageIter all, entry;
	size_t i;

	msg_open(iter, DBUS_TYPE_ARRAY, "{sv}", &all);
	for (i = 0; prop[i].name; i++) {
		if (before && item_is_same(item, before, i))
			continue;
		msg_open(&all, DBUS_TYPE_DICT_ENTRY, NULL, &entry);
		msg_put_text(&entry, prop[i].name);
		msg_put_value(&entry, prop[i].signature, item->values.data + item->offset[i]);
		msg_close(&all, &entry);
	}
	msg_close(iter, &all);
}

void msg_put_item(DBusMessageIter *iter, const struct item *item)
{
	DBusMessageIter all, entry;

	msg_put_path(iter, item->path);
	msg_open(iter, DBUS_TYPE_ARRAY, "{sa{sv}}", &all);
	msg_open(&all, DBUS_TYPE_DICT_ENTRY, NULL, &entry);
	msg_put_text(&entry, item->iface->name);
	msg_put_props(&entry, item, NULL);
	msg_close(&all, &entry);
	msg_close(iter, &all);
}
