/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * announce.c - signals, in an order in which each speaks of what a subscriber knows: what is new,
 * what has changed, what has happened, what has gone.
 */
#include "daemons/cmirror-dbusd/service.h"

#include <inttypes.h>
#include <string.h>

#include "lib/daemon/lg.h"
#include "lib/report/snapshots.h"

static void added(struct bus *bus, const struct item *item)
{
	DBusMessageIter iter;
	DBusMessage *msg = msg_signal(IFACE_ROOT, &iface_objects, "InterfacesAdded", &iter);

	msg_put_item(&iter, item);
	(void)bus_send(bus, msg);
}

static void changed(struct bus *bus, const struct item *item, const struct item *before)
{
	DBusMessageIter iter, invalidated;
	DBusMessage *msg;
	size_t i = 0;

	while (item->iface->prop[i].name && item_is_same(item, before, i))
		i++;
	if (!item->iface->prop[i].name)
		return;
	msg = msg_signal(item->path, &iface_properties, "PropertiesChanged", &iter);
	msg_put_text(&iter, item->iface->name);
	msg_put_props(&iter, item, before);
	msg_open(&iter, DBUS_TYPE_ARRAY, "s", &invalidated);
	msg_close(&iter, &invalidated);
	(void)bus_send(bus, msg);
}

static void completed(struct bus *bus, const struct item *job, const char *why)
{
	dbus_bool_t is_success = !*why;
	DBusMessageIter iter;
	DBusMessage *msg = msg_signal(job->path, &iface_job, "Completed", &iter);

	msg_put(&iter, DBUS_TYPE_BOOLEAN, &is_success);
	msg_put_text(&iter, why);
	(void)bus_send(bus, msg);
}

static void removed(struct bus *bus, const struct item *item)
{
	DBusMessageIter iter, names;
	DBusMessage *msg = msg_signal(IFACE_ROOT, &iface_objects, "InterfacesRemoved", &iter);

	msg_put_path(&iter, item->path);
	msg_open(&iter, DBUS_TYPE_ARRAY, "s", &names);
	msg_put_text(&names, item->iface->name);
	msg_close(&iter, &names);
	(void)bus_send(bus, msg);
}

/* What it speaks of may have gone since: then the report @before has its name. */
static void happened(struct bus *bus, const struct report_event *event,
		     const struct report *report, const struct report *before)
{
	const struct signal *sig = &iface_manager.signal[event->kind];
	const struct report_mirror *mirror = report_mirror_find(report, event->uuid) ?:
					     report_mirror_find(before, event->uuid);
	const struct report_node *node = report_node_find(report, event->nodeid) ?:
					 report_node_find(before, event->nodeid);
	dbus_uint64_t time_us = event->time_s * SCENE_US_PER_S;
	const struct arg *arg = sig->arg;
	DBusMessageIter iter;
	DBusMessage *msg = msg_signal(IFACE_MANAGER, &iface_manager, sig->name, &iter);

	if (arg->signature[0] == DBUS_TYPE_OBJECT_PATH) {
		msg_put_path(&iter, scene_mirror_path(event->uuid).text);
		msg_put_text(&iter, mirror ? mirror->name : event->uuid);
		arg += 2;
	}
	if (event->kind == REPORT_EVENT_LEG_CHANGED) {
		msg_put(&iter, DBUS_TYPE_UINT32, &event->leg);
		msg_put_text(&iter, event->leg_state);
	} else if (arg->signature[0] == DBUS_TYPE_UINT32) {
		msg_put(&iter, DBUS_TYPE_UINT32, &event->nodeid);
		msg_put_text(&iter, node ? node->name : "");
	}
	msg_put(&iter, DBUS_TYPE_UINT64, &time_us);
	(void)bus_send(bus, msg);
}

static void events(struct service *s, const struct report *report, const struct report *before)
{
	uint64_t last = report->life == s->life ? s->event_last : 0;
	uint32_t i;

	if (report->event_count && report->event->nr > last + 1)
		lg_warn("%" PRIu64 " signals are missing: cmirrord's event buffer overflowed",
			report->event->nr - last - 1);
	for (i = 0; i < report->event_count; i++)
		happened(&s->bus, &report->event[i], report, before);
}

static void snapshot_signal(struct bus *bus, const struct item *item, const char *name, int type,
			    const void *value)
{
	const struct report_snapshot *snapshot = item->source;
	dbus_uint64_t time_us = item->scene->time_s * SCENE_US_PER_S;
	DBusMessageIter iter;
	DBusMessage *msg = msg_signal(IFACE_MANAGER, &iface_manager, name, &iter);

	msg_put_path(&iter, item->path);
	msg_put_text(&iter, snapshot->name);
	msg_put(&iter, type, value);
	msg_put(&iter, DBUS_TYPE_UINT64, &time_us);
	(void)bus_send(bus, msg);
}

static void snapshot_signals(struct bus *bus, const struct item *item, const struct report *before)
{
	const struct report_snapshot *now = item->source;
	const struct report_snapshot *old = report_snapshot_find(before, now->uuid);
	dbus_uint32_t level = report_snapshot_fill_level(now);
	const char *cause = report_snapshot_cause_word(now);

	if (level > (old ? report_snapshot_fill_level(old) : 0))
		snapshot_signal(bus, item, "SnapshotFilling", DBUS_TYPE_UINT32, &level);
	if (now->health == SNAPSHOT_HEALTH_INVALID && (!old || old->health != now->health))
		snapshot_signal(bus, item, "SnapshotInvalid", DBUS_TYPE_STRING, &cause);
}

static void differences(struct service *s, const struct scene *before, const struct report *report)
{
	const struct scene *scene = s->scene;
	const struct item *item, *old;

	for (item = scene->item; item < scene->item + scene->item_count; item++)
		if (!scene_find(before, item->path))
			added(&s->bus, item);
	for (item = scene->item; item < scene->item + scene->item_count; item++) {
		old = scene_find(before, item->path);
		if (old)
			changed(&s->bus, item, old);
	}
	if (report && s->is_watching)
		events(s, report, before->report);
	for (item = scene->item; item < scene->item + scene->item_count; item++)
		if (item->iface == &iface_snapshot)
			snapshot_signals(&s->bus, item, before->report);
	for (old = before->item; old < before->item + before->item_count; old++) {
		if (scene_find(scene, old->path))
			continue;
		if (old->iface == &iface_job)
			completed(&s->bus, old, scene_job_end(scene, old));
		removed(&s->bus, old);
	}
}

void announce(struct service *s, const struct scene *before, const struct report *report)
{
	if (before && s->bus.is_owner)
		differences(s, before, report);
	if (report) {
		s->life = report->life;
		s->event_last = report->event_last;
	}
	/* The first report has all that a cmirrord remembers, unless it was started after us. */
	if (report || s->scene->state == SCENE_NOT_RUNNING)
		s->is_watching = true;
}
