/* SPDX-License-Identifier: GPL-2.0-only */
/* call.c - a call is checked against the tables of iface.h, and answered from the scene. */
#include "daemons/cmirror-dbusd/service.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/cmirror-dbusd/introspect.h"

struct call {
	struct service *service;
	DBusMessage *msg;
	struct caller caller;
	const char *path;
	struct ifaces ifaces;		/* that it has */
	const struct item *item;	/* or NULL */
	const struct method *method;
};

/* Argument number @nr; it and all before it are strings. */
static const char *text_arg(const struct call *call, unsigned int nr)
{
	DBusMessageIter iter;
	const char *text;

	(void)dbus_message_iter_init(call->msg, &iter);
	while (nr--)
		(void)dbus_message_iter_next(&iter);
	dbus_message_iter_get_basic(&iter, &text);
	return text;
}

static const struct iface *iface_named(const struct call *call, const char *name)
{
	const struct iface *const *iface = call->ifaces.iface;

	while (*iface && strcmp((*iface)->name, name))
		iface++;
	return *iface;
}

static DBusMessage *no_iface(const struct call *call, const char *name)
{
	return msg_error(&call->caller, DBUS_ERROR_UNKNOWN_INTERFACE,
			 "%s has no interface %.255s", call->path, name);
}

static DBusMessage *do_introspect(const struct call *call)
{
	char *xml = introspect_path(call->service->scene, call->path);
	DBusMessageIter iter;
	DBusMessage *reply = msg_return(&call->caller, &iter);

	msg_put_text(&iter, xml);
	free(xml);
	return reply;
}

static DBusMessage *do_get_all(const struct call *call, const struct iface *iface)
{
	DBusMessageIter iter;
	DBusMessage *reply = msg_return(&call->caller, &iter);

	/* Against itself nothing differs: the standard interfaces have no properties. */
	msg_put_props(&iter, call->item, iface->prop ? NULL : call->item);
	return reply;
}

static DBusMessage *do_property(const struct call *call)
{
	const struct item *item = call->item;
	const char *name = text_arg(call, 0);
	const struct iface *iface = *name ? iface_named(call, name) : item->iface;
	const struct prop *prop;
	DBusMessageIter iter;
	DBusMessage *reply;

	if (!iface)
		return no_iface(call, name);
	if (call->method->id == METHOD_GET_ALL)
		return do_get_all(call, iface);
	name = text_arg(call, 1);
	for (prop = iface->prop; prop && prop->name && strcmp(prop->name, name); prop++)
		continue;
	if (!prop || !prop->name)
		return msg_error(&call->caller, DBUS_ERROR_UNKNOWN_PROPERTY,
				 "%s has no property %.255s", iface->name, name);
	if (call->method->id == METHOD_SET)
		return msg_error(&call->caller, DBUS_ERROR_PROPERTY_READ_ONLY,
				 "%s is read-only", name);
	reply = msg_return(&call->caller, &iter);
	msg_put_value(&iter, prop->signature, item->values.data + item->offset[prop - iface->prop]);
	return reply;
}

static bool is_called(const struct report_mirror *mirror, const char *key)
{
	if (!strcmp(mirror->uuid, key))
		return true;
	if (!strncmp(key, "/dev/mapper/", 12))
		return key[12] && !strcmp(mirror->top_name, key + 12);
	return !strcmp(mirror->name, strncmp(key, "/dev/", 5) ? key : key + 5);
}

static DBusMessage *do_look_up(const struct call *call)
{
	const struct scene *scene = call->service->scene;
	const char *key = text_arg(call, 0), *path = "/";
	DBusMessageIter iter;
	DBusMessage *reply;
	size_t i;

	/* "/" would say that it is not active, which nobody knows. */
	if (scene->state != SCENE_RUNNING)
		return msg_error(&call->caller, IFACE_ERROR_UNAVAILABLE, "%s", scene->why.text);
	for (i = 0; i < scene->item_count; i++)
		if (scene->item[i].iface == &iface_mirror && is_called(scene->item[i].mirror, key))
			path = scene->item[i].path;
	reply = msg_return(&call->caller, &iter);
	msg_put_path(&iter, path);
	return reply;
}

static DBusMessage *do_get_stats(const struct call *call)
{
	const struct report_counts *c = &call->item->mirror->counts;
	const struct {
		const char *name;
		uint64_t count;
	} all[] = {
		{ "Reads", c->reads }, { "ReadBytes", c->read_bytes },
		{ "Writes", c->writes }, { "WriteBytes", c->write_bytes },
		{ "Requests", c->requests }, { "LogWrites", c->log_writes },
		{ "MessagesSent", c->sent_msgs },
	};
	DBusMessageIter iter, array, entry;
	DBusMessage *reply = msg_return(&call->caller, &iter);
	size_t i;

	msg_open(&iter, DBUS_TYPE_ARRAY, "{st}", &array);
	for (i = 0; i < CM_ARRAY_COUNT(all); i++) {
		msg_open(&array, DBUS_TYPE_DICT_ENTRY, NULL, &entry);
		msg_put_text(&entry, all[i].name);
		msg_put(&entry, DBUS_TYPE_UINT64, &all[i].count);
		msg_close(&array, &entry);
	}
	msg_close(&iter, &array);
	return reply;
}

static DBusMessage *do_get_result(const struct call *call)
{
	return action_result(call->service, &call->caller, text_arg(call, 0));
}

/* Of the methods that are answered at once. */
static DBusMessage *(*const answers[METHOD_COUNT])(const struct call *call) = {
	[METHOD_INTROSPECT] = do_introspect,
	[METHOD_GET] = do_property,
	[METHOD_GET_ALL] = do_property,
	[METHOD_SET] = do_property,
	[METHOD_LOOK_UP] = do_look_up,
	[METHOD_GET_STATS] = do_get_stats,
	[METHOD_GET_RESULT] = do_get_result,
};

/* In @only; a call need not name an interface. */
static const struct method *method_named(const struct call *call, const struct iface *only)
{
	const struct iface *const *iface;
	const struct method *method;

	for (iface = call->ifaces.iface; *iface; iface++)
		for (method = (*iface)->method; method && method->name; method++)
			if ((!only || only == *iface) && method->id != METHOD_PEER &&
			    dbus_message_has_member(call->msg, method->name))
				return method;
	return NULL;
}

static DBusMessage *signature_check(const struct call *call)
{
	char want[DBUS_MAXIMUM_SIGNATURE_LENGTH + 1] = "", *at = want;
	const struct arg *arg;

	for (arg = call->method->in; arg->name; arg++)
		at = stpcpy(at, arg->signature);
	if (dbus_message_has_signature(call->msg, want))
		return NULL;
	return msg_error(&call->caller, DBUS_ERROR_INVALID_ARGS, "%s takes \"%s\", not \"%s\"",
			 call->method->name, want, dbus_message_get_signature(call->msg));
}

/* Returns an error, or NULL: then @call is whole. */
static DBusMessage *resolve(struct call *call)
{
	const char *name = dbus_message_get_interface(call->msg);
	const struct scene *scene = call->service->scene;
	const struct iface *iface;

	call->path = dbus_message_get_path(call->msg);
	call->item = scene_find(scene, call->path);
	call->ifaces = introspect_ifaces(scene, call->path);
	if (!call->ifaces.iface[0])
		return msg_error(&call->caller, DBUS_ERROR_UNKNOWN_OBJECT, "no object %.255s%s%s",
				 call->path, scene->why.text[0] ? ": " : "", scene->why.text);
	iface = name ? iface_named(call, name) : NULL;
	if (name && !iface)
		return no_iface(call, name);
	call->method = method_named(call, iface);
	if (!call->method)
		return msg_error(&call->caller, DBUS_ERROR_UNKNOWN_METHOD, "%s has no method %s",
				 name ?: call->path, dbus_message_get_member(call->msg));
	return signature_check(call);
}

void call_take(void *service, DBusMessage *msg)
{
	struct call call = {
		.service = service,
		.msg = msg,
		.caller = { .serial = dbus_message_get_serial(msg),
			    .wants_reply = !dbus_message_get_no_reply(msg) },
	};
	struct service *s = service;
	DBusMessage *error;

	(void)snprintf(call.caller.name, sizeof(call.caller.name), "%s",
		       dbus_message_get_sender(msg));
	error = resolve(&call);
	if (error)
		bus_reply(&s->bus, &call.caller, error);
	else if (call.method->id == METHOD_GET_CLUSTER)
		objects_ask(s, &s->cluster.waiters, &call.caller);
	else if (call.method->id == METHOD_GET_OBJECTS)
		objects_ask(s, &s->waiters, &call.caller);
	else if (!answers[call.method->id])
		action_begin(s, &call.caller, call.method, call.item->mirror, msg);
	else if (call.caller.wants_reply)
		(void)bus_send(&s->bus, answers[call.method->id](&call));
}
