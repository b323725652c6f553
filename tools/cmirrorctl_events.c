/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmirrorctl_events.c - what has befallen the mirrors on this node, and cmirrord does not know: by
 * clvmd, and by the log of lvmlockd, which alone hears of stock commands. Who does not answer soon
 * is left out: status is asked for when things hang.
 */
#include "tools/cmirrorctl.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lib/daemon/paths.h"
#include "lib/locking/lvmlockd_log.h"
#include "lib/mirror/lvm_cmd.h"

#define TIMEOUT_S	2
#define EVENTS_MAX	8u	/* the newest */

struct events {
	const struct reply *known;	/* clvmd's status */
	const struct reply *only;	/* cmirrord's, of the mirrors that are meant; NULL: all */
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
	if (!object_is(mirror, "mirror"))
		return false;
	for (size_t i = 0; events->only && i < events->only->count; i++)
		if (object_is(&events->only->object[i], "log") &&
		    !strcmp(object_get(&events->only->object[i], "log"), object_get(mirror, "log")))
			return true;
	return !events->only;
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
		[LVMLOCKD_STOP_REFUSED] = "was refused to stop the VG's locking",
		[LVMLOCKD_VG_RESTORED] = ("has replaced the metadata: unless they are those that "
					  "its mirrors run with, restore these at once"),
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
		(void)snprintf(text, sizeof(text), "stock %s[%u] %s", event->command, event->pid,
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
static bool clvmd_collect(FILE *out, struct events *events)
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
			fprintf(out, "WARNING: %s stays suspended until its disks are back, or: "
				"lvconvert --repair %s\n", name_of(mirror), name_of(mirror));
	}
	return has_mirror;
}

void print_events(FILE *out, const struct reply *only)
{
	struct reply known = { .count = 0 };
	struct events events = { .known = &known, .only = only };
	struct cm_errmsg ignored;

	if (!reply_ask(&known, CLVMD_SOCKET, "status", TIMEOUT_S, &ignored) &&
	    clvmd_collect(out, &events))
		stock_collect(&events);
	if (events.count)
		fprintf(out, "Lately on this node:\n");
	for (unsigned int i = 0; i < events.count; i++) {
		time_t time_s = (time_t)events.at[i].time_s;
		char when[32] = "";
		struct tm tm;

		if (localtime_r(&time_s, &tm))
			(void)strftime(when, sizeof(when), "%b %e %T", &tm);
		fprintf(out, "    %s  %s\n", when, events.at[i].text);
	}
	reply_free(&known);
}
