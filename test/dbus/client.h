/* SPDX-License-Identifier: GPL-2.0-only */
/* client.h - a client of cmirror-dbusd, for what busctl will not do. client.c says more. */
#ifndef CM_TEST_DBUS_CLIENT_H
#define CM_TEST_DBUS_CLIENT_H

#include <dbus/dbus.h>
#include <stdbool.h>

#define NAME	"org.cmirror.ClusterMirror1"
#define ROOT	"/org/cmirror/ClusterMirror1"

extern DBusConnection *bus;

/* Exit 1 with @what, unless @is_true. */
void need(bool is_true, const char *what);
DBusMessage *objects_call(void);
/* Takes @msg; returns its serial. */
unsigned int post(DBusMessage *msg);
/* The next return or error. */
DBusMessage *reply_next(void);

/* client_rude.c */
void rude_flood(int seconds);
_Noreturn void rude_hoard(void);
void rude_wrong(const char *mirror, unsigned int seed, int count);
void rude_many(const char *mirror, const char *method, int count);
void rude_forge(const char *mirror);

#endif
