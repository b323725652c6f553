/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * action_auth.c - may the caller? Root may; of anybody else polkit is asked. Whatever goes wrong
 * is a no.
 *
 * The subject is the caller's unique name, which the bus never gives twice; a process id could be
 * another's by the time polkit looks. That only polkit can answer our call the system bus sees to.
 */
#include "daemons/cmirror-dbusd/service.h"

#include <stdio.h>

#define POLKIT_NAME	"org.freedesktop.PolicyKit1"
#define POLKIT_PATH	"/org/freedesktop/PolicyKit1/Authority"
#define POLKIT_IFACE	POLKIT_NAME ".Authority"
#define POLKIT_MAY_ASK_USER	1u

/* Questions to polkit at a time. The bus lets a connection wait for 128 replies. */
#define PER_USER_MAX	8u
#define ALL_MAX		64u
/* No user can fill the queue with calls that polkit has yet to allow. */
#define WAITING_PER_USER_MAX	(CALL_QUEUE_MAX / 4)

static const char *polkit_action(const struct action *action)
{
	switch (action->order.kind) {
	case ORDER_DUMP:
		return "org.cmirror.dump";
	case ORDER_OFFLINE:
	case ORDER_ONLINE:
		return "org.cmirror.array";
	case ORDER_SCRUB:
		return "org.cmirror.scrub";
	default:
		return "org.cmirror.resync";
	}
}

static void cancel_id_put(DBusMessageIter *iter, const struct action *action)
{
	char id[sizeof(action->caller.name) + 16];

	(void)snprintf(id, sizeof(id), "%s-%u", action->caller.name, action->caller.serial);
	msg_put_text(iter, id);
}

static void subject_put(DBusMessageIter *iter, const char *name)
{
	DBusMessageIter subject, details, entry;

	msg_open(iter, DBUS_TYPE_STRUCT, NULL, &subject);
	msg_put_text(&subject, "system-bus-name");
	msg_open(&subject, DBUS_TYPE_ARRAY, "{sv}", &details);
	msg_open(&details, DBUS_TYPE_DICT_ENTRY, NULL, &entry);
	msg_put_text(&entry, "name");
	msg_put_value(&entry, "s", name);
	msg_close(&details, &entry);
	msg_close(&subject, &details);
	msg_close(iter, &subject);
}

static void detail_put(DBusMessageIter *details, const char *key, const char *value)
{
	DBusMessageIter entry;

	msg_open(details, DBUS_TYPE_DICT_ENTRY, NULL, &entry);
	msg_put_text(&entry, key);
	msg_put_text(&entry, value);
	msg_close(details, &entry);
}

static void polkit_ask(struct action *action)
{
	bool is_array = action->order.kind == ORDER_OFFLINE || action->order.kind == ORDER_ONLINE;
	dbus_uint32_t flags = action->is_interactive ? POLKIT_MAY_ASK_USER : 0;
	DBusMessageIter iter, details;
	DBusMessage *msg = msg_call(POLKIT_NAME, POLKIT_PATH, POLKIT_IFACE, "CheckAuthorization",
				    &iter);

	subject_put(&iter, action->caller.name);
	msg_put_text(&iter, polkit_action(action));
	msg_open(&iter, DBUS_TYPE_ARRAY, "{ss}", &details);
	detail_put(&details, is_array ? "array" : "mirror", action->name);
	if (*action->order.uuid)
		detail_put(&details, "uuid", action->order.uuid);
	detail_put(&details, "method", action->method);
	msg_close(&iter, &details);
	msg_put(&iter, DBUS_TYPE_UINT32, &flags);
	cancel_id_put(&iter, action);
	action->serial = bus_send(&action->service->bus, msg);
	action_enter(action, ACTION_POLKIT);
}

void auth_cancel(const struct action *action)
{
	DBusMessageIter iter;
	DBusMessage *msg = msg_call(POLKIT_NAME, POLKIT_PATH, POLKIT_IFACE,
				    "CancelCheckAuthorization", &iter);

	cancel_id_put(&iter, action);
	dbus_message_set_no_reply(msg, TRUE);
	dbus_message_set_auto_start(msg, FALSE);
	(void)bus_send(&action->service->bus, msg);
}

void auth_begin(struct action *action)
{
	DBusMessageIter iter;
	DBusMessage *msg = msg_call(DBUS_SERVICE_DBUS, DBUS_PATH_DBUS, DBUS_INTERFACE_DBUS,
				    "GetConnectionUnixUser", &iter);

	msg_put_text(&iter, action->caller.name);
	action->serial = bus_send(&action->service->bus, msg);
	action_enter(action, ACTION_USER);
}

static void allow(struct action *action)
{
	action_enter(action, ACTION_QUEUED);
	actions_run(action->service);
	service_pump(action->service);
}

static unsigned int count_of(const uint32_t *uids, unsigned int count, uint32_t uid)
{
	unsigned int found = 0;

	while (count--)
		found += uids[count] == uid;
	return found;
}

void auth_continue(struct service *s)
{
	unsigned int count = 0;
	uint32_t asking[ALL_MAX];
	struct list *link;

	list_for_each(link, &s->actions)
		if (action_at(link)->stage == ACTION_POLKIT)
			asking[count++] = action_at(link)->uid;
	list_for_each(link, &s->actions) {
		struct action *action = action_at(link);

		if (action->stage != ACTION_POLKIT_QUEUED || count == ALL_MAX ||
		    count_of(asking, count, action->uid) == PER_USER_MAX)
			continue;
		asking[count++] = action->uid;
		polkit_ask(action);
	}
}

static bool may_wait(const struct action *action)
{
	unsigned int count = 0;
	struct list *link;

	list_for_each(link, &action->service->actions)
		count += action_at(link)->stage == ACTION_POLKIT_QUEUED &&
			 action_at(link)->uid == action->uid;
	return count < WAITING_PER_USER_MAX;
}

static void user_answered(struct action *action, DBusMessage *reply)
{
	if (!dbus_message_has_sender(reply, DBUS_SERVICE_DBUS))
		return;
	if (!dbus_message_get_args(reply, NULL, DBUS_TYPE_UINT32, &action->uid, DBUS_TYPE_INVALID))
		action_fail(action, DBUS_ERROR_ACCESS_DENIED, "the bus cannot identify the caller");
	else if (!action->uid)
		allow(action);
	else if (!may_wait(action))
		action_fail(action, DBUS_ERROR_LIMITS_EXCEEDED, "too many calls wait for polkit");
	else
		action_enter(action, ACTION_POLKIT_QUEUED);
}

static void polkit_answered(struct action *action, DBusMessage *reply)
{
	dbus_bool_t is_allowed, is_challenge;
	DBusMessageIter iter, result;

	if (dbus_message_get_type(reply) != DBUS_MESSAGE_TYPE_METHOD_RETURN ||
	    !dbus_message_has_signature(reply, "(bba{ss})")) {
		action_fail(action, DBUS_ERROR_ACCESS_DENIED, "only root is authorized, because "
			    "polkit is unavailable: %s", msg_error_text(reply));
		return;
	}
	(void)dbus_message_iter_init(reply, &iter);
	dbus_message_iter_recurse(&iter, &result);
	dbus_message_iter_get_basic(&result, &is_allowed);
	(void)dbus_message_iter_next(&result);
	dbus_message_iter_get_basic(&result, &is_challenge);
	if (is_allowed)
		allow(action);
	else if (is_challenge && !action->is_interactive)
		action_fail(action, DBUS_ERROR_INTERACTIVE_AUTHORIZATION_REQUIRED,
			    "polkit wants a password for %s", polkit_action(action));
	else
		action_fail(action, DBUS_ERROR_ACCESS_DENIED, "polkit does not allow user %u %s",
			    action->uid, polkit_action(action));
}

void auth_reply(void *service, DBusMessage *reply)
{
	uint32_t serial = dbus_message_get_reply_serial(reply);
	struct service *s = service;
	struct action *action;
	struct list *link;

	list_for_each(link, &s->actions) {
		action = action_at(link);
		if (action->serial != serial)
			continue;
		if (action->stage == ACTION_USER)
			user_answered(action, reply);
		else if (action->stage == ACTION_POLKIT)
			polkit_answered(action, reply);
		auth_continue(s);
		return;
	}
}
