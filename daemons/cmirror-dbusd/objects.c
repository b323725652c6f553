/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * objects.c - GetManagedObjects and GetClusterView, the answers that are large. Each is made once a
 * second at most, and sent only when the bus has taken what was before: else whoever asks for it
 * without end would keep all other calls waiting for seconds.
 */
#include "daemons/cmirror-dbusd/service.h"

#include <stdlib.h>
#include <string.h>

struct waiter {
	struct queued_call call;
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

static const struct caller *caller_at(struct list *link)
{
	return &list_entry(link, struct waiter, call.link)->caller;
}

static void waiter_end(struct list *link)
{
	list_del(link);
	free(list_entry(link, struct waiter, call.link));
}

static void on_cluster(void *service, const struct answer *answer, void *body)
{
	struct service *s = service;

	free(s->cluster.json);
	s->cluster.json = body;
	s->cluster.err = answer->err;
	s->cluster.expiry_ms = answer->made_ms + ORDER_REPORT_EVERY_MS;
	objects_send(s);
}

/* Returns whether it has answered a caller. */
static bool cluster_send(struct service *s)
{
	static const struct order order = { .kind = ORDER_CLUSTER };
	const struct caller *caller;
	DBusMessageIter iter;
	DBusMessage *reply;

	if (list_empty(&s->cluster.waiters) || feed_is_busy(&s->cluster.feed))
		return false;
	if (loop_now_ms(s->loop) >= s->cluster.expiry_ms) {
		feed_order(&s->cluster.feed, &order, on_cluster, s);
		return false;
	}
	caller = caller_at(s->cluster.waiters.next);
	if (s->cluster.json) {
		reply = msg_return(caller, &iter);
		msg_put_text(&iter, s->cluster.json);
	} else {
		reply = msg_error(caller, IFACE_ERROR_UNAVAILABLE, "%s", s->cluster.err.text);
	}
	(void)bus_send(&s->bus, reply);
	waiter_end(s->cluster.waiters.next);
	return true;
}

void objects_send(void *service)
{
	struct service *s = service;
	const struct caller *caller;

	while (!list_empty(&s->waiters) && bus_is_idle(&s->bus)) {
		caller = caller_at(s->waiters.next);
		if (!s->objects)
			s->objects = objects_make(s->scene, caller);
		(void)bus_send(&s->bus, msg_return_again(caller, s->objects));
		waiter_end(s->waiters.next);
		(void)cluster_send(s);	/* in turns */
	}
	while (bus_is_idle(&s->bus) && cluster_send(s))
		continue;
}

void objects_ask(struct service *s, struct list *waiters, const struct caller *caller)
{
	struct waiter *waiter;

	if (!caller->wants_reply)
		return;
	waiter = malloc(sizeof(*waiter));
	must(waiter);
	waiter->caller = *caller;
	if (call_queue_add(waiters, &waiter->call, waiter->caller.name) > CALL_QUEUE_MAX) {
		caller = caller_at(waiters->prev);
		bus_reply(&s->bus, caller, msg_error(caller, DBUS_ERROR_LIMITS_EXCEEDED,
						     "too many calls are pending"));
		waiter_end(waiters->prev);
	}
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
		waiter_end(s->waiters.next);
	while (!list_empty(&s->cluster.waiters))
		waiter_end(s->cluster.waiters.next);
}
