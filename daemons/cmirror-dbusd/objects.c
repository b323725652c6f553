/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * objects.c - GetManagedObjects, the one answer that is large. It is made once for each scene, and
 * sent only when the bus has taken what was before: else whoever asks for it without end would
 * keep all other calls waiting for seconds.
 */
#include "daemons/cmirror-dbusd/service.h"

#include <stdlib.h>
#include <string.h>

struct waiter {
	struct list link;
	struct caller caller;
};

static DBusMessage *objects_make(const struct scene *scene, const struct caller *caller)
{
	DBusMessageIter iter, all, entry;
	DBusMessage *reply = msg_return(caller, &iter);
	size_t i;

	msg_open(&iter, DBUS_TYPE_ARRAY, "{oa{sa{sv}}}", &all);
	for (i = 0; i < scene->item_count; i++) {
		msg_open(&all, DBUS_TYPE_DICT_ENTRY, NULL, &entry);
		msg_put_item(&entry, &scene->item[i]);
		msg_close(&all, &entry);
	}
	msg_close(&iter, &all);
	return reply;
}

static void first_end(struct service *s)
{
	struct waiter *waiter = list_entry(s->waiters.next, struct waiter, link);

	list_del(&waiter->link);
	free(waiter);
}

void objects_send(void *service)
{
	struct service *s = service;
	const struct caller *caller;

	while (!list_empty(&s->waiters) && bus_is_idle(&s->bus)) {
		caller = &list_entry(s->waiters.next, struct waiter, link)->caller;
		if (!s->objects)
			s->objects = objects_make(s->scene, caller);
		(void)bus_send(&s->bus, msg_return_again(caller, s->objects));
		first_end(s);
	}
}

void objects_ask(struct service *s, const struct caller *caller)
{
	unsigned int all_count = 0, own_count = 0;
	struct waiter *waiter;
	struct list *link;

	if (!caller->wants_reply)
		return;
	list_for_each(link, &s->waiters) {
		waiter = list_entry(link, struct waiter, link);
		own_count += !strcmp(waiter->caller.name, caller->name);
		all_count++;
	}
	if (own_count >= SERVICE_WAIT_PER_CALLER || all_count >= SERVICE_WAIT_MAX) {
		bus_reply(&s->bus, caller, msg_error(caller, DBUS_ERROR_LIMITS_EXCEEDED,
						     "too many calls are pending"));
		return;
	}
	waiter = malloc(sizeof(*waiter));
	must(waiter);
	waiter->caller = *caller;
	list_add_tail(&s->waiters, &waiter->link);
	objects_send(s);
}

void objects_forget(struct service *s)
{
	if (s->objects)
		dbus_message_unref(s->objects);
	s->objects = NULL;
}

void objects_drop(struct service *s)
{
	while (!list_empty(&s->waiters))
		first_end(s);
}
