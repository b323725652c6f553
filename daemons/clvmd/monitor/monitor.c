/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/monitor/monitor.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/clvmd/monitor/observe.h"
#include "daemons/clvmd/monitor/runner.h"
#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/survey/survey.h"
#include "lib/activate/first_scan.h"
#include "lib/device/dmdev.h"

#define TICK_MS		1000U
#define GATHER_MS	10	/* a pass visits every LV, so events are collected for a moment */

static void order_take(struct observer *observer, char *line)
{
	struct model *model = observer->model;
	const char *word = strsep(&line, " ");
	int number = line ? (int)strtol(line, &line, 10) : 0;
	struct model_lv *lv = line && *line ? model_lv_find(model, line + 1) : NULL;

	if (!strcmp(word, MONITOR_ORDER_CHANGED)) {
		model->cluster_changes++;
		observer->logs_due_ms = 0;
	} else if (lv && !strcmp(word, MONITOR_ORDER_PARKED)) {
		planner_parked(model, lv, number, cm_clock_ms());
	} else if (lv) {
		runner_answered(model, word, lv, number);
	}
}

static void conf_take(struct model *model, const char *words)
{
	char *rest;

	model->no_path_timeout_s = (uint32_t)strtoul(words, &rest, 10);
	model->repair_delay_s = (uint32_t)strtoul(rest, &rest, 10);
	model->is_repair_delay_set = strtoul(rest, NULL, 10);
}

/* Returns false when clvmd has gone. */
static bool events_read(struct observer *observer)
{
	char line[WORK_ORDER_BYTES];

	/* First, so that the model shows the effects of every job that has ended. */
	runner_collect(observer->model);
	while (observer->fd[FD_ORDERS].revents && work_order_waits()) {
		if (!work_line_read(line, sizeof(line)))
			return false;
		order_take(observer, line);
	}
	observer->now_ms = cm_clock_ms();
	observer->is_tick = observer->now_ms / TICK_MS != observer->model->tick_ms / TICK_MS;
	if (observer->is_tick) {
		observer->model->tick_ms = observer->now_ms;
		observer->ticks++;
		work_say(MONITOR_LINE_ALIVE);
	}
	observe_files(observer);
	observe_devices(observer);
	observe_daemons(observer);
	observe_guards(observer);
	if (observer->is_tick)
		stalls_sample(observer);
	return true;
}

/* The passes keep the same share of the processor as the LVs get more. */
static int gather_ms(const struct model *model)
{
	int count = (int)dm_hash_get_num_entries(model->by_uuid);

	return MIN(MAX(count / 5, GATHER_MS), 200);
}

static int monitor_run(struct work *w, struct cm_errmsg *err)
{
	static struct model model;
	struct observer observer = { .model = &model };
	uint64_t saved_stops = 0;
	int r = model_init(&model);

	for (size_t i = 0; i < FD_COUNT; i++)
		observer.fd[i] = (struct pollfd){ .fd = -1, .events = POLLIN };
	observer.fd[FD_ORDERS].fd = STDIN_FILENO;
	if (!r)
		r = runner_open(&observer.fd[FD_JOBS].fd);
	if (r) {
		cm_err_set(err, "%s", cm_strerror(r));
		return r;
	}
	model.is_local_provider = w->is_local_provider;
	conf_take(&model, w->words ? w->words : "");
	dmdev_log_to(NULL);	/* a device may be removed at any time */
	first_scan_prepare();
	survey_node_start();
	while (events_read(&observer)) {
		uint64_t next_ms = planner_run(&model, cm_clock_ms()), now_ms;

		runner_dispatch(&model);
		if ((observer.is_tick || model.stops != saved_stops) && probes_save(&model))
			work_say(MONITOR_LINE_NEWS " 1");
		saved_stops = model.stops;
		(void)poll(NULL, 0, gather_ms(&model));
		now_ms = cm_clock_ms();
		next_ms = MIN(next_ms, (model.tick_ms / TICK_MS + 1) * TICK_MS);
		(void)poll(observer.fd, FD_COUNT, next_ms > now_ms ? (int)(next_ms - now_ms) : 0);
	}
	model_free(&model);
	return 0;
}

const struct work_ops work_monitor_ops = { .verb = "monitor", .prepare = monitor_run };
