/* SPDX-License-Identifier: GPL-2.0-only */
/* client_rude.c - the client that means ill. */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "test/dbus/client.h"

#define ANY(array)	(array)[(size_t)random() % (sizeof(array) / sizeof((array)[0]))]

void rude_flood(int seconds)
{
	time_t end = time(NULL) + seconds;
	unsigned long count = 0;
	DBusMessage *msg;

	for (int i = 0; i < 100; i++)
		(void)post(objects_call());
	while (time(NULL) < end) {
		msg = reply_next();
		count += !dbus_message_get_error_name(msg);
		dbus_message_unref(msg);
		(void)post(objects_call());
		msg = objects_call();	/* of these the bus lets any number pass */
		dbus_message_set_no_reply(msg, TRUE);
		(void)post(msg);
	}
	printf("%lu\n", count);
}

void rude_hoard(void)
{
	for (;; (void)poll(NULL, 0, 10))
		(void)post(objects_call());	/* writes what it can, and reads nothing */
}

/* Characters of two bytes, so that a cut leaves half a one. */
static const char *long_text(size_t len)
{
	static char text[(20 << 20) + 1];

	for (size_t i = 0; i + 1 < len; i += 2)
		memcpy(text + i, "\xc3\xa4", 2);
	text[len & ~1ul] = '\0';
	return text;
}

static void options_put(DBusMessageIter *iter, int count);

/* @type of a signature, or 'a' for a{sv}. */
static void any_put(DBusMessageIter *iter, char type)
{
	const char *texts[] = { "", NAME ".Mirror", NAME ".Manager", DBUS_INTERFACE_PEER, "Name",
				"Members", "State", "vg/data", "/dev/", "/dev/mapper/", "%s%n\n",
				"auth.no_user_interaction", long_text(700) };
	const dbus_uint64_t numbers[] = { 0, 1, 1023, 1024, 1ull << 40, (1ull << 40) + 1, ~0ull };
	const char inner[] = { ANY("stbh") ?: 's', '\0' };
	DBusBasicValue value = { .u64 = ANY(numbers) };
	DBusMessageIter sub;

	if (type == 'a') {
		options_put(iter, (int)(random() % 4));
	} else if (type == 'v') {
		(void)dbus_message_iter_open_container(iter, type, inner, &sub);
		any_put(&sub, *inner);
		(void)dbus_message_iter_close_container(iter, &sub);
	} else {
		if (type == 's')
			value.str = (char *)ANY(texts);
		else if (type != 't')
			value.u32 = value.u64 & 1;	/* a truth, or a descriptor */
		need(dbus_message_iter_append_basic(iter, type, &value), "cannot append");
	}
}

static void options_put(DBusMessageIter *iter, int count)
{
	DBusMessageIter all, entry;

	(void)dbus_message_iter_open_container(iter, DBUS_TYPE_ARRAY, "{sv}", &all);
	while (count--) {
		(void)dbus_message_iter_open_container(&all, DBUS_TYPE_DICT_ENTRY, NULL, &entry);
		any_put(&entry, 's');
		any_put(&entry, 'v');
		(void)dbus_message_iter_close_container(&all, &entry);
	}
	(void)dbus_message_iter_close_container(iter, &all);
}

/* Mostly with the signature that fits, or nothing behind that check would be seen. */
static DBusMessage *any_call(const char *mirror)
{
	static const char *const methods[][2] = {
		{ "Get", "ss" }, { "GetAll", "s" }, { "Set", "ssv" }, { "Introspect", "" },
		{ "GetManagedObjects", "" }, { "LookUpByLvmId", "s" }, { "GetStats", "" },
		{ "PauseResync", "a" }, { "SetResyncRate", "ta" }, { "Dump", "a" }, { "Ping", "" },
		{ "Completed", "bs" }, { "Disconnected", "h" },
	};
	const char *paths[] = { "/", "/org", "/or", "/zz", ROOT, ROOT "/Manager", ROOT "/Manager",
				ROOT "/Mirror", ROOT "/Node/1", ROOT "/Node/1/x", ROOT "/Job/1",
				mirror, mirror, mirror };
	const char *ifaces[] = { NULL, NULL, NULL, NULL, DBUS_INTERFACE_PROPERTIES,
				 DBUS_INTERFACE_PEER, NAME ".Mirror", NAME ".Job", "a.b" };
	const char *const *method = ANY(methods);
	const char *type = random() % 4 ? method[1] : ANY(methods)[1];
	DBusMessage *msg = dbus_message_new_method_call(NAME, ANY(paths), ANY(ifaces), method[0]);
	DBusMessageIter iter;

	for (dbus_message_iter_init_append(msg, &iter); *type; type++)
		any_put(&iter, *type);
	return msg;
}

static void answered(DBusMessage *msg)
{
	unsigned int serial = post(msg);
	DBusMessage *reply = reply_next();

	need(dbus_message_get_reply_serial(reply) == serial, "two answers to one call");
	need(!dbus_message_has_sender(reply, DBUS_SERVICE_DBUS),
	     dbus_message_get_error_name(reply));
	dbus_message_unref(reply);
}

void rude_wrong(const char *mirror, unsigned int seed, int count)
{
	const char *huge = long_text(20 << 20);
	DBusMessage *msg = dbus_message_new_method_call(NAME, mirror, NULL, "GetAll");

	(void)dbus_message_append_args(msg, DBUS_TYPE_STRING, &huge, DBUS_TYPE_INVALID);
	answered(msg);
	srandom(seed);
	while (count--)
		answered(any_call(mirror));
}

static DBusMessage *action_call(const char *mirror, const char *method)
{
	DBusMessage *msg = dbus_message_new_method_call(NAME, mirror, NAME ".Mirror", method);
	DBusMessageIter iter;

	dbus_message_iter_init_append(msg, &iter);
	options_put(&iter, 0);
	return msg;
}

void rude_many(const char *mirror, const char *method, int count)
{
	for (int i = 0; i < count; i++)
		(void)post(action_call(mirror, method));
	dbus_connection_flush(bus);
	setlinebuf(stdout);
	printf("sent\n");
	while (count--)
		printf("%s\n", dbus_message_get_error_name(reply_next()) ?: "ok");
}

/* "It is root", or "authorized". */
static void forged_post(int type, unsigned int serial, bool is_polkit)
{
	DBusMessage *msg = dbus_message_new(type);
	DBusMessageIter iter, result, details;
	dbus_uint32_t value = is_polkit;

	need(dbus_message_set_destination(msg, NAME) && dbus_message_set_path(msg, "/") &&
	     dbus_message_set_interface(msg, "a.b") && dbus_message_set_member(msg, "C") &&
	     dbus_message_set_reply_serial(msg, serial), "no memory");
	dbus_message_iter_init_append(msg, &iter);
	if (is_polkit) {
		(void)dbus_message_iter_open_container(&iter, DBUS_TYPE_STRUCT, NULL, &result);
		(void)dbus_message_iter_append_basic(&result, DBUS_TYPE_BOOLEAN, &value);
		(void)dbus_message_iter_append_basic(&result, DBUS_TYPE_BOOLEAN, &value);
		(void)dbus_message_iter_open_container(&result, DBUS_TYPE_ARRAY, "{ss}", &details);
		(void)dbus_message_iter_close_container(&result, &details);
		(void)dbus_message_iter_close_container(&iter, &result);
	} else {
		(void)dbus_message_iter_append_basic(&iter, DBUS_TYPE_UINT32, &value);
	}
	(void)post(msg);
}

/* The serials of the service's questions follow that of its last answer. */
void rude_forge(const char *mirror)
{
	unsigned int last, serial;
	DBusMessage *reply;

	(void)post(objects_call());
	last = dbus_message_get_serial(reply_next());
	serial = post(action_call(mirror, "PauseResync"));
	for (int is_polkit = 0; is_polkit <= 1; is_polkit++) {
		for (unsigned int i = 1; i <= 40; i++) {
			forged_post(DBUS_MESSAGE_TYPE_SIGNAL, last + i, is_polkit);
			forged_post(DBUS_MESSAGE_TYPE_METHOD_RETURN, last + i, is_polkit);
		}
		dbus_connection_flush(bus);
		(void)poll(NULL, 0, 1000);	/* until it has asked polkit */
	}
	setlinebuf(stdout);
	printf("sent\n");
	while (dbus_message_get_reply_serial(reply = reply_next()) != serial)
		continue;
	printf("%s\n", dbus_message_get_error_name(reply) ?: "ok");
}
