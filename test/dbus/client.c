/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * client tree                     "PATH Property=value" of all objects; PATH without the root
 * client listen                   the same after "= ", then signals as the script replay reads them
 * client deaf                     subscribes, calls, and never reads; says what its socket holds
 * client hoard                    calls for ever, and never reads
 * client flood SECONDS            calls as fast as it can; prints how many were answered
 * client wrong MIRROR SEED COUNT  calls by chance, each of which must be answered
 * client many MIRROR METHOD N     so many at once; prints "sent", then "ok" or the error of each
 * client forge MIRROR             calls PauseResync, and answers for the bus and polkit itself
 */
#include "test/dbus/client.h"

#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>

DBusConnection *bus;

void need(bool is_true, const char *what)
{
	if (is_true)
		return;
	(void)fprintf(stderr, "client: %s\n", what);
	exit(1);
}

DBusMessage *objects_call(void)
{
	return dbus_message_new_method_call(NAME, ROOT, "org.freedesktop.DBus.ObjectManager",
					    "GetManagedObjects");
}

unsigned int post(DBusMessage *msg)
{
	dbus_uint32_t serial;

	dbus_message_set_auto_start(msg, FALSE);
	need(dbus_connection_send(bus, msg, &serial), "no memory");
	dbus_message_unref(msg);
	return serial;
}

static DBusMessage *message_next(void)
{
	DBusMessage *msg;

	while (!(msg = dbus_connection_pop_message(bus)))
		need(dbus_connection_read_write(bus, -1), "the bus has gone");
	return msg;
}

DBusMessage *reply_next(void)
{
	DBusMessage *msg;

	while (dbus_message_get_type(msg = message_next()) == DBUS_MESSAGE_TYPE_SIGNAL)
		dbus_message_unref(msg);
	return msg;
}

static const char *shortened(const char *path)
{
	return strncmp(path, ROOT "/", sizeof(ROOT)) ? path : path + sizeof(ROOT);
}

static void values_print(DBusMessageIter *iter, const char *between);

/* Arrays are [a,b], structs (a b). */
static void value_print(DBusMessageIter *iter)
{
	int type = dbus_message_iter_get_arg_type(iter);
	DBusMessageIter sub;
	DBusBasicValue value;

	if (dbus_type_is_container(type)) {
		const char *marks = type == DBUS_TYPE_ARRAY ? "[]" : "()";
		int len = type != DBUS_TYPE_VARIANT;

		dbus_message_iter_recurse(iter, &sub);
		printf("%.*s", len, marks);
		values_print(&sub, type == DBUS_TYPE_ARRAY ? "," : " ");
		printf("%.*s", len, marks + 1);
		return;
	}
	dbus_message_iter_get_basic(iter, &value);
	if (type == DBUS_TYPE_STRING || type == DBUS_TYPE_OBJECT_PATH)
		printf("%s", shortened(value.str));
	else if (type == DBUS_TYPE_BOOLEAN)
		printf("%s", value.bool_val ? "true" : "false");
	else if (type == DBUS_TYPE_DOUBLE)
		printf("%g", value.dbl);
	else
		printf("%" PRIu64, type == DBUS_TYPE_UINT32 ? value.u32 : (uint64_t)value.u64);
}

static void values_print(DBusMessageIter *iter, const char *between)
{
	while (dbus_message_iter_get_arg_type(iter)) {
		value_print(iter);
		printf("%s", dbus_message_iter_next(iter) ? between : "");
	}
}

/* The string at @iter, which moves on. */
static const char *text_take(DBusMessageIter *iter)
{
	const char *text;

	dbus_message_iter_get_basic(iter, &text);
	(void)dbus_message_iter_next(iter);
	return shortened(text);
}

static void props_print(const char *mark, const char *path, DBusMessageIter *iter)
{
	DBusMessageIter all, entry;

	for (dbus_message_iter_recurse(iter, &all); dbus_message_iter_get_arg_type(&all);
	     (void)dbus_message_iter_next(&all)) {
		dbus_message_iter_recurse(&all, &entry);
		printf("%s%s %s=", mark, path, text_take(&entry));
		value_print(&entry);
		printf("\n");
	}
}

/* @iter is at its path. */
static void object_print(const char *mark, DBusMessageIter *iter)
{
	const char *path = text_take(iter);
	DBusMessageIter all, entry;

	dbus_message_iter_recurse(iter, &all);
	dbus_message_iter_recurse(&all, &entry);
	(void)text_take(&entry);
	props_print(mark, path, &entry);
}

/* Signals that come before the answer are in it. */
static void tree_print(const char *mark)
{
	DBusMessageIter iter, all, entry;
	DBusMessage *reply;

	(void)post(objects_call());
	reply = reply_next();
	need(!dbus_message_get_error_name(reply), dbus_message_get_error_name(reply));
	(void)dbus_message_iter_init(reply, &iter);
	for (dbus_message_iter_recurse(&iter, &all); dbus_message_iter_get_arg_type(&all);
	     (void)dbus_message_iter_next(&all)) {
		dbus_message_iter_recurse(&all, &entry);
		object_print(mark, &entry);
	}
}

static void signal_print(DBusMessage *msg)
{
	const char *member = dbus_message_get_member(msg);
	const char *path = shortened(dbus_message_get_path(msg));
	DBusMessageIter iter, copy;

	(void)dbus_message_iter_init(msg, &iter);
	copy = iter;
	if (!strcmp(member, "PropertiesChanged")) {
		printf("%s %s\n", member, path);
		(void)text_take(&iter);
		props_print("~ ", path, &iter);
	} else if (!strncmp(member, "Interfaces", 10)) {
		printf("%s %s\n", member, text_take(&copy));
		if (!strcmp(member, "InterfacesAdded"))
			object_print("= ", &iter);
	} else {
		printf("%s %s ", member, path);
		values_print(&iter, " ");
		printf("\n");
	}
}

static void subscribe(void)
{
	DBusError error = DBUS_ERROR_INIT;

	dbus_bus_add_match(bus, "type=signal,sender=" NAME, &error);
	need(!dbus_error_is_set(&error), error.message);
}

static _Noreturn void listen_for_ever(void)
{
	DBusMessage *msg;

	subscribe();
	tree_print("= ");
	for (;; dbus_message_unref(msg)) {
		(void)fflush(stdout);
		msg = message_next();
		if (dbus_message_get_path(msg) && !dbus_message_has_sender(msg, DBUS_SERVICE_DBUS))
			signal_print(msg);
	}
}

static _Noreturn void be_deaf(void)
{
	int fd, unread_bytes;

	subscribe();
	for (int i = 0; i < 120; i++)	/* their answers fill its socket at once */
		(void)post(objects_call());
	dbus_connection_flush(bus);
	need(dbus_connection_get_socket(bus, &fd), "no socket");
	for (;; (void)poll(NULL, 0, 10000)) {
		need(!ioctl(fd, FIONREAD, &unread_bytes), "FIONREAD");
		printf("deaf %d\n", unread_bytes);
		(void)fflush(stdout);
	}
}

static int number(const char *text)
{
	return (int)strtol(text, NULL, 10);
}

int main(int argc, char **argv)
{
	const char *verb = argc > 1 ? argv[1] : "";
	DBusError error = DBUS_ERROR_INIT;

	bus = dbus_bus_get(DBUS_BUS_SYSTEM, &error);
	need(bus, error.message);
	if (!strcmp(verb, "tree"))
		tree_print("");
	else if (!strcmp(verb, "listen"))
		listen_for_ever();
	else if (!strcmp(verb, "deaf"))
		be_deaf();
	else if (!strcmp(verb, "hoard"))
		rude_hoard();
	else if (!strcmp(verb, "flood") && argc == 3)
		rude_flood(number(argv[2]));
	else if (!strcmp(verb, "wrong") && argc == 5)
		rude_wrong(argv[2], (unsigned int)number(argv[3]), number(argv[4]));
	else if (!strcmp(verb, "many") && argc == 5)
		rude_many(argv[2], argv[3], number(argv[4]));
	else if (!strcmp(verb, "forge") && argc == 3)
		rude_forge(argv[2]);
	else
		need(false, "see client.c for how to use it");
	return 0;
}
