/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_events.c - what has befallen the mirrors on this node lately: by cmirrord, by clvmd,
 * and by the log of lvmlockd, which alone hears of stock commands. Who does not answer soon is left
 * out: status is asked for when things hang.
 */
#include "tools/ctl/ctl.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lib/daemon/paths.h"
#include "lib/locking/lvmlockd_log.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/lvm_version.h"
#include "lib/report/findings.h"

#define TIMEOUT_S	2
#define EVENTS_MAX	8u	/* the newest */

struct events {
	const struct reply *known;	/* clvmd's status */
	const struct report *only;	/* of the mirrors that are meant; NULL: all */
	unsigned int count;
	struct {
		int64_t time_s;
		char text[800];
	} at[EVENTS_MAX + 1];		/* oldest first */
};

/* Until the next call. */
static const char *name_of(const struct object *mirror)
{
	static char name[260];

	(void)snprintf(name, sizeof(name), "%s/%s", object_get(mirror, "vg"),
		       object_get(mirror, "lv"));
	return name;
}

static bool is_meant(const struct events *events, const struct object *mirror)
{
	return object_is(mirror, "mirror") &&
	       (!events->only || report_mirror_find(events->only, object_get(mirror, "log")));
}

static void event_add(struct events *events, int64_t time_s, const char *name, const char *text)
{
	unsigned int i = events->count;

	for (; i && events->at[i - 1].time_s > time_s; i--)
		events->at[i] = events->at[i - 1];
	events->at[i].time_s = time_s;
	(void)snprintf(events->at[i].text, sizeof(events->at[i].text), "%s: %s", name, text);
	if (events->count < EVENTS_MAX)
		events->count++;
	else
		memmove(events->at, events->at + 1, EVENTS_MAX * sizeof(*events->at));
}

/* A dm uuid ends in that of its LV, without the dashes. */
static bool has_lv_uuid(const struct object *mirror, const char *lv_uuid)
{
	const char *dm_uuid = object_get(mirror, "mirror");
	size_t at = strlen(dm_uuid), len = strlen(lv_uuid);

	while (len--)
		if (lv_uuid[len] != '-' && (!at || dm_uuid[--at] != lv_uuid[len]))
			return false;
	return true;
}

/* What was before the mirror became active is none of our business: it was stock lvm's then. */
static bool is_about(const struct object *mirror, const struct lvmlockd_event *event)
{
	return !strcmp(object_get(mirror, "vg"), event->vg) &&
	       has_lv_uuid(mirror, event->lv_uuid) &&
	       event->time_s > strtoll(object_get(mirror, "since"), NULL, 10);
}

static void on_stock(void *ctx, const struct lvmlockd_event *event)
{
	static const char *const what[] = {
		[LVMLOCKD_LV_REFUSED] = "was refused its lock",
		[LVMLOCKD_LV_UNLOCKED] = "has deactivated it here",
		[LVMLOCKD_STOP_REFUSED] = "was not allowed to stop the VG's lockspace",
		[LVMLOCKD_VG_RESTORED] = ("has replaced the metadata: if it differs from the "
					  "active mirrors, restore the previous metadata now"),
	};
	struct events *events = ctx;
	char text[256];

	if (strncmp(event->command, "lv", 2) && strncmp(event->command, "vg", 2) &&
	    strncmp(event->command, "pv", 2))
		return;
	for (size_t i = 0; i < events->known->count; i++) {
		const struct object *mirror = &events->known->object[i];

		if (!is_meant(events, mirror) || !is_about(mirror, event))
			continue;
		if (!lvm_has(LVM_KNOWN_LOCKD_LOG))	/* asked late: it starts a process */
			return;
		(void)snprintf(text, sizeof(text), "plain LVM %s[%u] %s",
			       event->command, event->pid,
			       what[event->kind]);
		event_add(events, event->time_s, *event->lv_uuid ? name_of(mirror) : event->vg,
			  text);
		return;
	}
}

static void stock_collect(struct events *events)
{
	char *const argv[] = { (char *)"lvmlockctl", (char *)"--dump", NULL };
	char path[sizeof(LVM_PATH) + 16], *text;
	struct cm_errmsg ignored;

	(void)snprintf(path, sizeof(path), "%slockctl", LVM_PATH);
	if (lvm_cmd_run_at(path, argv, TIMEOUT_S, &text, &ignored))
		return;
	lvmlockd_log_read(text, on_stock, events);
	free(text);
}

/* Returns whether there is any mirror. */
static bool clvmd_collect(const struct screen *screen, struct events *events)
{
	bool has_mirror = false;

	for (size_t i = 0; i < events->known->count; i++) {
		const struct object *mirror = &events->known->object[i];
		char *text;
		int64_t time_s = strtoll(object_get(mirror, "note"), &text, 10);

		if (!is_meant(events, mirror))
			continue;
		has_mirror = true;
		if (*text)
			event_add(events, time_s, name_of(mirror), text + 1);
		if (!strcmp(object_get(mirror, "parked"), "1"))
			screen_note(screen, 0, INK_BAD, "WARNING: %s stays suspended until its "
				    "disks are back, or: lvconvert --repair %s", name_of(mirror),
				    name_of(mirror));
	}
	return has_mirror;
}

static void own_collect(struct events *events, const struct report *report)
{
	for (uint32_t i = 0; i < report->event_count; i++) {
		const struct report_event *event = &report->event[i];
		const struct report_mirror *mirror = report_mirror_find(report, event->uuid);
		const struct report_label who = report_node_label(report, event->nodeid);

		if (mirror || !*event->uuid)
			event_add(events, (int64_t)event->time_s, mirror ? mirror->name : who.text,
				  report_event_text(report, event, mirror).text);
	}
}

static void events_print(const struct screen *screen, const struct events *events,
			 unsigned int count)
{
	if (events->count)
		screen_ink(screen, INK_HEAD, "\nRecent events on this node:\n");
	for (unsigned int i = events->count > count ? events->count - count : 0; i < events->count;
	     i++)
		screen_note(screen, 4, INK_PLAIN, "%s  %s",
			    date_text("%b %e %T", events->at[i].time_s).text, events->at[i].text);
}

void print_events(const struct screen *screen, const struct report *report, unsigned int count)
{
	struct events events = { .count = 0 };

	own_collect(&events, report);
	events_print(screen, &events, count);
}

void print_lately(const struct screen *screen, const struct report *report, bool is_all)
{
	REPLY_AUTO known = {};
	struct events events = { .known = &known, .only = is_all ? NULL : report };
	struct cm_errmsg ignored;

	own_collect(&events, report);
	if (!reply_ask(&known, CLVMD_SOCKET, "status", TIMEOUT_S, &ignored) &&
	    clvmd_collect(screen, &events))
		stock_collect(&events);
	events_print(screen, &events, EVENTS_MAX);
}
