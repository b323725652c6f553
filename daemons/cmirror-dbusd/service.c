/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dbusd/service.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/clock.h"
#include "lib/daemon/daemonise.h"
#include "lib/daemon/lg.h"
#include "lib/daemon/paths.h"
#include "lib/report/snapshots.h"

#define EVERY_MS	(ORDER_REPORT_EVERY_MS + LOOP_HOLD_MS + 1)	/* never early */

static void on_ready(void *ctx)
{
	struct service *s = ctx;

	s->was_ready = true;
	daemonise_ready("ready");
	lg_info("cmirror-dbusd %s: " IFACE_NAME " is on the system bus", CM_VERSION);
}

static void on_failed(void *ctx, const char *why)
{
	struct service *s = ctx;

	cm_err_set(&s->why, "%s", why);
	loop_stop(s->loop, 1);
}

static void on_lost(void *ctx)
{
	actions_drop(ctx);
	objects_drop(ctx);
}

static const struct bus_callbacks callbacks = {
	.ready = on_ready,
	.call = call_take,
	.reply = auth_reply,
	.turn = objects_send,
	.lost = on_lost,
	.failed = on_failed,
};

static void show(struct service *s, struct scene *scene, const struct report *report)
{
	struct scene *before = s->scene;

	if (before && scene->state != before->state && scene->state == SCENE_RUNNING)
		lg_info("cmirrord answers");
	else if (before && scene->state != before->state)
		lg_warn("no mirror is shown: %s", scene->why.text);
	s->scene = scene;
	objects_forget(s);
	announce(s, before, report);
	actions_shown(s);
	if (!before)
		bus_open(&s->bus, s->loop, &callbacks, s);
	scene_free(before);
	s->is_due = false;
	loop_timer_set(s->loop, &s->tick, cm_clock_ms() + EVERY_MS);
}

static void show_silence(struct service *s, const struct report *late)
{
	show(s, scene_make_empty(-ETIMEDOUT, "", s->scene), late);
}

static void show_next(struct service *s)
{
	const struct answer *answer = &s->next.answer;
	uint64_t stale_ms = answer->made_ms + SERVICE_FRESH_MS;
	struct report *report = s->next.report;

	s->next.is_there = false;
	s->next.report = NULL;
	if (stale_ms <= cm_clock_ms()) {	/* one of our two processes has stood still */
		show_silence(s, report);
		free(report);
		return;
	}
	if (report)
		show(s, scene_make(report, (uint64_t)time(NULL), s->scene), report);
	else
		show(s, scene_make_empty(answer->result, answer->err.text, s->scene), NULL);
	loop_timer_set(s->loop, &s->stale, stale_ms > s->tick.at_ms ? stale_ms : s->tick.at_ms);
}

static void on_report(void *ctx, const struct answer *answer, void *body)
{
	struct report *report = body;
	struct service *s = ctx;

	if (report) {
		report->mirror = (void *)(report + 1);
		report->event = (void *)(report->mirror + report->mirror_count);
		report->alarm = (void *)(report->event + report->event_count);
		report->snapshot = (void *)(report->alarm + report->alarm_count);
		CM_ASSERT((char *)(report->snapshot + report->snapshot_count) ==
			  (char *)body + answer->body_bytes);
	}
	s->next.is_there = true;
	s->next.answer = *answer;
	s->next.report = report;
	if (s->is_due)
		show_next(s);
	service_pump(s);
}

void service_pump(struct service *s)
{
	static const struct order report = { .kind = ORDER_REPORT };

	if (feed_is_busy(&s->feed) || s->next.is_there)
		return;
	if (s->is_due)
		feed_order(&s->feed, &report, on_report, s);
	else
		actions_order(s);
}

static void on_tick(void *ctx, uint64_t now_ms)
{
	struct service *s = ctx;

	(void)now_ms;
	s->is_due = true;
	if (s->next.is_there)
		show_next(s);
	service_pump(s);
}

/* The reader itself hangs. */
static void on_stale(void *ctx, uint64_t now_ms)
{
	(void)now_ms;
	show_silence(ctx, NULL);
}

int service_open(struct service *s, struct loop *loop, int fd)
{
	*s = (struct service){ .loop = loop, .tick = { .fn = on_tick, .ctx = s },
			       .stale = { .fn = on_stale, .ctx = s } };
	list_init(&s->waiters);
	list_init(&s->cluster.waiters);
	actions_open(s);
	loop_timer_set(loop, &s->tick, 0);
	loop_timer_set(loop, &s->stale, cm_clock_ms() + SERVICE_FRESH_MS);
	return feed_open(&s->feed, loop, fd);
}

void service_close(struct service *s)
{
	bus_close(&s->bus);
	feed_close(&s->feed);
	feed_close(&s->runner);
	objects_forget(s);
	action_results_free(s);
	scene_free(s->scene);
	feed_close(&s->cluster.feed);
	free(s->cluster.json);
	free(s->next.report);
}
