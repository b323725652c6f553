/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dbusd/bus.h"

#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>

#include "lib/daemon/lg.h"

#define ADDRESS		"unix:path=/run/dbus/system_bus_socket"
#define RETRY_MS	1000u
#define SHUN_LOOK_MS	200u
#define ROUND_MAX	32u		/* messages, until timers and the reader have a turn */
#define IDLE_BYTES	(64l << 10)
#define UNREAD_BYTES	(1l << 20)	/* more are left with the bus */
/* The bus may need a moment to see that it was we who had the name. */
#define REFUSED_MAX	5u

static void work_soon(struct bus *bus)
{
	loop_timer_set(bus->loop, &bus->work, 0);
}

static const char *address(void)
{
	const char *other = getenv("DBUS_SYSTEM_BUS_ADDRESS");

	return other && *other ? other : ADDRESS;
}

static void unread_look(struct bus *bus)
{
	shun_look(&bus->shun, bus->fd, loop_now_ms(bus->loop));
}

static void jammed(struct bus *bus, const char *why)
{
	cm_err_set(&bus->trouble, "the system bus is not reading messages%s", why);
	bus->is_name_left = bus->is_owner;
}

bool bus_is_idle(const struct bus *bus)
{
	return bus->conn && dbus_connection_get_outgoing_size(bus->conn) < IDLE_BYTES;
}

uint32_t bus_send(struct bus *bus, DBusMessage *msg)
{
	dbus_uint32_t serial = 0;

	if (bus->conn && !bus->trouble.text[0]) {
		unread_look(bus);
		if (dbus_connection_get_outgoing_size(bus->conn) < BUS_JAMMED_BYTES)
			must(dbus_connection_send(bus->conn, msg, &serial));
		else
			jammed(bus, "");
		unread_look(bus);
		work_soon(bus);
	}
	dbus_message_unref(msg);
	return serial;
}

void bus_reply(struct bus *bus, const struct caller *caller, DBusMessage *reply)
{
	if (caller->wants_reply)
		(void)bus_send(bus, reply);
	else
		dbus_message_unref(reply);
}

/* ---- the socket: libdbus says what it waits for, work() tells the loop ---- */

static dbus_bool_t watch_add(DBusWatch *watch, void *ctx)
{
	struct bus *bus = ctx;

	bus->watch[!!(dbus_watch_get_flags(watch) & DBUS_WATCH_WRITABLE)] = watch;
	return TRUE;
}

static void watch_remove(DBusWatch *watch, void *ctx)
{
	struct bus *bus = ctx;

	bus->watch[bus->watch[1] == watch] = NULL;
}

static bool is_enabled(DBusWatch *watch)
{
	return watch && dbus_watch_get_enabled(watch);
}

static void on_fd(void *ctx, int fd, uint32_t events)
{
	struct bus *bus = ctx;

	(void)fd;
	unread_look(bus);
	if ((events & EPOLLIN) && is_enabled(bus->watch[0]))
		must(dbus_watch_handle(bus->watch[0], DBUS_WATCH_READABLE));
	if ((events & EPOLLOUT) && is_enabled(bus->watch[1]))
		must(dbus_watch_handle(bus->watch[1], DBUS_WATCH_WRITABLE));
	unread_look(bus);
	if (events & (EPOLLHUP | EPOLLERR))
		cm_err_set(&bus->trouble, "the system bus has closed the connection");
	work_soon(bus);
}

/* ---- the name ---- */

static void name_ask(struct bus *bus)
{
	dbus_uint32_t flags = DBUS_NAME_FLAG_DO_NOT_QUEUE | DBUS_NAME_FLAG_ALLOW_REPLACEMENT |
			      (bus->is_name_left ? DBUS_NAME_FLAG_REPLACE_EXISTING : 0);
	DBusMessageIter iter;
	DBusMessage *msg;

	(void)bus_send(bus, msg_call(DBUS_SERVICE_DBUS, DBUS_PATH_DBUS, DBUS_INTERFACE_DBUS,
				     "Hello", NULL));
	msg = msg_call(DBUS_SERVICE_DBUS, DBUS_PATH_DBUS, DBUS_INTERFACE_DBUS, "RequestName",
		       &iter);
	msg_put_text(&iter, IFACE_NAME);
	msg_put(&iter, DBUS_TYPE_UINT32, &flags);
	bus->name_serial = bus_send(bus, msg);
}

static void name_answered(struct bus *bus, DBusMessage *msg)
{
	dbus_uint32_t code = 0;

	if (!dbus_message_get_args(msg, NULL, DBUS_TYPE_UINT32, &code, DBUS_TYPE_INVALID)) {
		cm_err_set(&bus->trouble, "the system bus refused the name " IFACE_NAME
			   ": install " IFACE_NAME ".conf and reload the bus (%s)",
			   msg_error_text(msg));
		bus->refused_count++;
	} else if (code != DBUS_REQUEST_NAME_REPLY_PRIMARY_OWNER) {
		cm_err_set(&bus->trouble, "another cmirror-dbusd has the name " IFACE_NAME);
		bus->refused_count++;
	} else {
		bus->is_owner = true;
		bus->is_name_left = false;
		bus->refused_count = 0;
		if (bus->was_owner)
			lg_info("on the system bus again");
		else
			bus->callbacks->ready(bus->ctx);
		bus->was_owner = true;
	}
}

static DBusHandlerResult on_message(DBusConnection *conn, DBusMessage *msg, void *ctx)
{
	int type = dbus_message_get_type(msg);
	struct bus *bus = ctx;

	(void)conn;
	if (!dbus_message_get_sender(msg))	/* of libdbus itself */
		return DBUS_HANDLER_RESULT_HANDLED;
	if (dbus_message_is_signal(msg, DBUS_INTERFACE_DBUS, "NameLost") &&
	    dbus_message_has_sender(msg, DBUS_SERVICE_DBUS))
		cm_err_set(&bus->trouble, "another cmirror-dbusd has taken the name " IFACE_NAME);
	else if (type == DBUS_MESSAGE_TYPE_METHOD_CALL)
		bus->callbacks->call(bus->ctx, msg);
	else if (type != DBUS_MESSAGE_TYPE_METHOD_RETURN && type != DBUS_MESSAGE_TYPE_ERROR)
		return DBUS_HANDLER_RESULT_HANDLED;
	else if (bus->is_owner)
		bus->callbacks->reply(bus->ctx, msg);
	else if (dbus_message_get_reply_serial(msg) == bus->name_serial &&
		 dbus_message_has_sender(msg, DBUS_SERVICE_DBUS))
		name_answered(bus, msg);
	return DBUS_HANDLER_RESULT_HANDLED;
}

/* ---- coming and going ---- */

/* Not dbus_bus_get_private(): that waits for the bus to answer. */
static void join(struct bus *bus)
{
	DBusError error = DBUS_ERROR_INIT;

	bus->conn = dbus_connection_open_private(address(), &error);
	if (!bus->conn) {
		cm_err_set(&bus->trouble, "no system bus: %s", error.message);
		dbus_error_free(&error);
		return;
	}
	/* The size of one message is left alone: a larger one would end the connection. */
	dbus_connection_set_max_received_size(bus->conn, UNREAD_BYTES);
	must(dbus_connection_set_watch_functions(bus->conn, watch_add, watch_remove, NULL, bus,
						 NULL) &&
	     dbus_connection_add_filter(bus->conn, on_message, bus, NULL));
	if (!dbus_connection_get_socket(bus->conn, &bus->fd) ||
	    loop_fd_add(bus->loop, bus->fd, 0, on_fd, bus))
		cm_err_set(&bus->trouble, "cannot watch the socket of the system bus");
	name_ask(bus);
}

static void leave(struct bus *bus)
{
	if (!bus->conn)
		return;
	shun_forget(&bus->shun);
	loop_fd_del(bus->loop, bus->fd);
	dbus_connection_close(bus->conn);
	dbus_connection_unref(bus->conn);
	bus->conn = NULL;
	bus->fd = -1;
	bus->is_owner = false;
	bus->callbacks->lost(bus->ctx);
}

static void give_up(struct bus *bus, uint64_t now_ms)
{
	if (bus->is_owner)
		lg_warn("%s: trying again every second", bus->trouble.text);
	leave(bus);
	if (bus->was_owner && bus->refused_count < REFUSED_MAX)
		loop_timer_set(bus->loop, &bus->work, now_ms + RETRY_MS);
	else
		bus->callbacks->failed(bus->ctx, bus->trouble.text);
	bus->trouble.text[0] = '\0';
}

static bool may_dispatch(const struct bus *bus)
{
	return !bus->trouble.text[0] &&
	       dbus_connection_get_outgoing_size(bus->conn) < BUS_CALLS_WAIT_BYTES &&
	       dbus_connection_get_dispatch_status(bus->conn) != DBUS_DISPATCH_COMPLETE;
}

static void work(void *ctx, uint64_t now_ms)
{
	struct bus *bus = ctx;
	unsigned int i;

	if (!bus->conn)
		join(bus);
	bus->callbacks->turn(bus->ctx);
	for (i = 0; i < ROUND_MAX && may_dispatch(bus); i++)
		must(dbus_connection_dispatch(bus->conn) != DBUS_DISPATCH_NEED_MEMORY);
	if (!bus->trouble.text[0] && shun_is_proven(&bus->shun, bus->fd, address(), now_ms))
		jammed(bus, ", because one of its clients is not reading");
	loop_timer_set(bus->loop, &bus->work, may_dispatch(bus) ? now_ms + 1 :
		       bus->shun.unread_bytes ? now_ms + SHUN_LOOK_MS : LOOP_NEVER);
	if (!bus->trouble.text[0] &&
	    (!dbus_connection_get_is_connected(bus->conn) ||
	     loop_fd_mod(bus->loop, bus->fd, (is_enabled(bus->watch[0]) ? EPOLLIN : 0) |
					     (is_enabled(bus->watch[1]) ? EPOLLOUT : 0))))
		cm_err_set(&bus->trouble, "the system bus has closed the connection");
	if (bus->trouble.text[0])
		give_up(bus, now_ms);
}

void bus_open(struct bus *bus, struct loop *loop, const struct bus_callbacks *callbacks, void *ctx)
{
	*bus = (struct bus){ .loop = loop, .callbacks = callbacks, .ctx = ctx, .fd = -1,
			     .work = { .fn = work, .ctx = bus } };
	work_soon(bus);
}

void bus_close(struct bus *bus)
{
	if (!bus->loop)
		return;
	leave(bus);
	loop_timer_del(bus->loop, &bus->work);
}
