/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * outside.c - legs, flushes, wake-ups.
 *
 * A find reads the tables once for all logs that want them when it begins. It is memory of its own,
 * freed by its done(): logs may go while the helper reads, and so may the hub.
 */
#include "daemons/cmirrord/outside.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/list.h"
#include "lib/daemon/lg.h"
#include "lib/store/bdev.h"

#define HINTS_MAX	64u	/* more logs share a read of all tables */
#define FIND_TRIES	10u
#define FIND_EVERY_MS	1000u
#define WAKE_EVERY_MS	50u	/* marks far apart are copied at two for each */
#define TICK_MS		WAKE_EVERY_MS

struct find_job {
	bool is_retry;			/* for some log */
	struct outside_hub *hub;	/* NULL: it is gone */
	struct dmtabs tabs;
	bool reads_all;
	uint32_t hint_count;
	struct dmtab_hint hint[HINTS_MAX];
};

struct outside_hub {
	struct loop *loop;
	struct offside *off;
	struct helper *finder;
	struct find_job *find;		/* while the finder is busy */
	struct loop_timer tick;		/* runs while anybody waits for time to pass */
	struct list all;
};

/* Each leg is flushed by a job of its own, which shows the leg that hangs. */
struct leg_flush {
	struct outside *out;
	uint64_t job;
};

struct outside {
	struct outside_hub *hub;
	struct list link;
	const struct outside_callbacks *callbacks;
	void *ctx;
	char uuid[KABI_UUID_BYTES];
	const char *log_dev;
	uint64_t wake_job;		/* of the offside process; 0 = none */

	struct dmtab tab;		/* dev "" = not known */
	bool legs_known, legs_are_told;	/* told: by clvmd */
	bool is_sought;			/* by the find under way */
	uint32_t find_left;		/* tries */
	int find_result;		/* of the last */
	uint64_t find_ms;		/* the next */

	uint64_t waiting[OUTSIDE_FLUSHES_MAX], running[OUTSIDE_FLUSHES_MAX];
	uint32_t waiting_count, running_count;
	uint32_t waiting_legs;
	struct leg_flush leg_flush[DMTAB_LEGS_MAX];
	uint32_t running_legs, failed_legs;
	int flush_result;		/* the first error */
	bool is_flush_outdated;		/* its devices are those of an earlier table */

	bool wake_wanted, is_quiet;
	uint64_t wake_ms;		/* not before */
};

static void tick_run(void *ctx, uint64_t now_ms);
static void find_next(struct outside_hub *hub);
static void find_run(void *job);
static void find_done(void *job);
static void flush_start(struct outside *out);
static void flush_done(void *ctx, int result);
static void flush_ended(struct outside *out);
static void wake_start(struct outside *out);
static void wake_done(void *ctx, int result);
static void legs_set_known(struct outside *out, bool known);

/* ---- hub ---- */

int outside_hub_create(struct loop *loop, struct helpers *helpers, struct offside *off,
		       struct outside_hub **out)
{
	struct outside_hub *hub;
	int r;

	hub = calloc(1, sizeof(*hub));
	if (!hub)
		return -ENOMEM;
	hub->loop = loop;
	hub->off = off;
	list_init(&hub->all);
	hub->tick = (struct loop_timer){.fn = tick_run, .ctx = hub};
	r = helper_create(helpers, "cm-devmapper", &hub->finder);
	if (r) {
		free(hub);
		return r;
	}
	loop_timer_set(loop, &hub->tick, LOOP_NEVER);
	*out = hub;
	return 0;
}

void outside_hub_destroy(struct outside_hub *hub)
{
	CM_ASSERT(list_empty(&hub->all));
	loop_timer_del(hub->loop, &hub->tick);
	helper_destroy(hub->finder);
	if (hub->find)
		hub->find->hub = NULL;
	free(hub);
}

static void tick_want(struct outside_hub *hub)
{
	if (hub->tick.at_ms == LOOP_NEVER)
		loop_timer_set(hub->loop, &hub->tick, loop_now_ms(hub->loop) + TICK_MS);
}

static void tick_run(void *ctx, uint64_t now_ms)
{
	struct outside_hub *hub = ctx;
	struct outside *out;
	struct list *at;
	bool again = false;

	for (at = hub->all.next; at != &hub->all; at = at->next) {
		out = CM_CONTAINER_OF(at, struct outside, link);
		if (out->wake_wanted && out->wake_ms <= now_ms)
			wake_start(out);
		again |= out->find_left || (out->wake_wanted && !out->is_quiet);
	}
	find_next(hub);
	if (again)
		loop_timer_set(hub->loop, &hub->tick, now_ms + TICK_MS);
}

/* ---- one log ---- */

int outside_create(struct outside_hub *hub, const char *uuid,
		   const struct outside_callbacks *callbacks, void *ctx, struct outside **result)
{
	struct outside *out;

	out = calloc(1, sizeof(*out));
	if (!out)
		return -ENOMEM;
	out->hub = hub;
	out->callbacks = callbacks;
	out->ctx = ctx;
	CM_ASSERT(strlen(uuid) < sizeof(out->uuid));
	memcpy(out->uuid, uuid, strlen(uuid) + 1);
	list_add_tail(&hub->all, &out->link);
	*result = out;
	return 0;
}

void outside_destroy(struct outside *out)
{
	for (uint32_t nr = 0; nr < DMTAB_LEGS_MAX; nr++)
		offside_forget(out->hub->off, out->leg_flush[nr].job);
	offside_forget(out->hub->off, out->wake_job);
	list_del(&out->link);
	free(out);
}

static void legs_set_known(struct outside *out, bool known)
{
	if (out->legs_known == known)
		return;
	out->legs_known = known;
	out->is_flush_outdated = true;
	out->callbacks->legs_known(out->ctx, known);
}

const char *outside_name(const struct outside *out)
{
	return out->tab.name;
}

int outside_found(const struct outside *out)
{
	if (out->tab.dev[0])
		return 0;
	return out->find_left ? -EAGAIN : out->find_result;
}

uint32_t outside_device_count(const struct outside *out)
{
	return out->tab.dev[0] ? out->tab.device_count : 0;
}

/* ---- finding the table ---- */

void outside_resumed(struct outside *out, const char *log_dev)
{
	out->log_dev = log_dev;
	out->legs_are_told = false;
	legs_set_known(out, false);
	out->tab.dev[0] = 0;
	out->find_left = FIND_TRIES;
	out->find_ms = 0;
	out->is_sought = false;	/* a find that runs may have seen the table before this one */
	find_next(out->hub);
	tick_want(out->hub);
}

int outside_legs_set(struct outside *out, const char *devs, uint32_t images, struct cm_errmsg *err)
{
	struct dmtab tab = {.leg_count = 0};
	const char *at = devs;
	dev_t number;
	size_t len;

	while (*at) {
		len = strcspn(at, ",");
		if (tab.leg_count == DMTAB_LEGS_MAX || len >= sizeof(tab.leg[0]))
			break;
		memcpy(tab.leg[tab.leg_count], at, len);
		if (bdev_number_parse(tab.leg[tab.leg_count], &number))
			break;
		tab.leg_count++;
		at += len;
		at += *at == ',';
	}
	if (*at || !tab.leg_count) {
		cm_err_set(err, "devs=%.60s: must be 1 to %u of major:minor, separated by commas",
			   devs, DMTAB_LEGS_MAX);
		return -EINVAL;
	}
	if (images != leg_bit(tab.leg_count) - 1) {
		cm_err_set(err, "devs=%.60s: must name all %d data legs", devs,
			   __builtin_popcount(images));
		return -EINVAL;
	}
	out->tab.leg_count = tab.leg_count;
	memcpy(out->tab.leg, tab.leg, sizeof(tab.leg));
	out->legs_are_told = true;
	legs_set_known(out, true);
	return 0;
}

/* Returns whether any is. */
static bool due_are_sought(struct outside_hub *hub, bool *is_retry)
{
	bool is_any = false;
	struct outside *out;
	struct list *at;

	list_for_each(at, &hub->all) {
		out = list_entry(at, struct outside, link);
		out->is_sought = out->find_left && out->find_ms <= loop_now_ms(hub->loop);
		is_any |= out->is_sought;
		*is_retry |= out->is_sought && out->find_left < FIND_TRIES;
	}
	return is_any;
}

static void hints_collect(struct outside_hub *hub, struct find_job *job)
{
	struct list *at;

	list_for_each(at, &hub->all) {
		const struct outside *out = list_entry(at, struct outside, link);
		struct dmtab_hint *hint;

		if (!out->is_sought)
			continue;
		job->reads_all = job->is_retry || !out->log_dev || job->hint_count == HINTS_MAX;
		if (job->reads_all)
			return;
		hint = &job->hint[job->hint_count++];
		memcpy(hint->uuid, out->uuid, sizeof(hint->uuid));
		(void)!bdev_number_parse(out->log_dev, &hint->log_dev);
	}
}

static void find_next(struct outside_hub *hub)
{
	bool is_retry = false;
	struct find_job *job;

	if (hub->find || !due_are_sought(hub, &is_retry))
		return;
	job = calloc(1, sizeof(*job));
	if (!job)
		return;		/* the tick tries again */
	job->hub = hub;
	job->is_retry = is_retry;
	hints_collect(hub, job);
	if (helper_start(hub->finder, find_run, find_done, job)) {
		free(job);
		return;
	}
	hub->find = job;
}

static void find_run(void *arg)
{
	struct find_job *job = arg;

	if (job->reads_all || !dmtabs_read_near(&job->tabs, job->hint, job->hint_count))
		dmtabs_read(&job->tabs, !job->is_retry);
}

static void find_ended(struct outside *out, const struct dmtabs *tabs)
{
	struct dmtab tab;

	out->is_sought = false;
	out->find_result = dmtabs_find(tabs, out->uuid, &tab);
	if (out->find_result) {
		out->find_left--;
		out->find_ms = loop_now_ms(out->hub->loop) + FIND_EVERY_MS;
		if (!out->find_left)
			lg_line(LG_WARN, out->uuid,
				"its mirror is not among the device-mapper tables: dirty bits stay "
				"set, and a resync cannot be started");
		tick_want(out->hub);
		return;
	}
	/* Two devices have the table while it moves below a snapshot, or back: see which stays. */
	out->find_left = tab.device_count > 1 ? FIND_TRIES : 0;
	if (out->find_left) {
		out->find_ms = loop_now_ms(out->hub->loop) + FIND_EVERY_MS;
		tick_want(out->hub);
	}
	dmtab_legs_renumber(&tab);
	if (out->legs_are_told) {
		tab.leg_count = out->tab.leg_count;
		memcpy(tab.leg, out->tab.leg, sizeof(tab.leg));
	}
	out->tab = tab;
	if (out->callbacks->found)
		out->callbacks->found(out->ctx);
	legs_set_known(out, true);
}

static void find_done(void *arg)
{
	struct find_job *job = arg;
	struct outside_hub *hub = job->hub;
	struct outside *out;
	struct list *at;

	if (hub) {
		list_for_each(at, &hub->all) {
			out = list_entry(at, struct outside, link);
			if (out->is_sought)
				find_ended(out, &job->tabs);
		}
		hub->find = NULL;
		find_next(hub);
	}
	dmtabs_free(&job->tabs);
	free(job);
}

/* ---- flushing ---- */

void outside_flush(struct outside *out, uint64_t id, uint32_t legs)
{
	if (!out->legs_known) {
		out->callbacks->flushed(out->ctx, id, -ENXIO);
		return;
	}
	CM_ASSERT(out->waiting_count < OUTSIDE_FLUSHES_MAX);
	out->waiting[out->waiting_count++] = id;
	out->waiting_legs |= legs;
	flush_start(out);
}

static void leg_flush_start(struct outside *out, uint32_t nr)
{
	struct offside_job job = {.op = OFFSIDE_FLUSH};
	struct leg_flush *flush = &out->leg_flush[nr];

	CM_STATIC_ASSERT(sizeof(job.dev) == sizeof(out->tab.leg[nr]));
	memcpy(job.dev, out->tab.leg[nr], sizeof(job.dev));
	flush->out = out;
	flush->job = offside_start(out->hub->off, &job, flush_done, flush);
	if (flush->job)
		out->running_legs |= leg_bit(nr);
	else
		out->flush_result = -EAGAIN;
}

/* What was asked for before the flush starts is covered by it; what comes later is not. */
static void flush_start(struct outside *out)
{
	if (!out->waiting_count || out->running_legs)
		return;
	out->is_flush_outdated = !out->legs_known;
	memcpy(out->running, out->waiting, sizeof(out->running));
	out->running_count = out->waiting_count;
	out->waiting_count = out->failed_legs = 0;
	out->flush_result = 0;
	for (uint32_t nr = 0; nr < out->tab.leg_count; nr++)
		if (out->tab.leg[nr][0] && (out->waiting_legs & leg_bit(nr)))
			leg_flush_start(out, nr);
	out->waiting_legs = 0;
	if (!out->running_legs)
		flush_ended(out);
}

static void flush_done(void *ctx, int result)
{
	struct leg_flush *flush = ctx;
	struct outside *out = flush->out;
	uint32_t nr = (uint32_t)(flush - out->leg_flush);

	flush->job = 0;
	out->running_legs &= ~leg_bit(nr);
	if (result)
		lg_line(LG_WARN, out->uuid, "flush of leg %s failed: %s; dirty bits stay set",
			out->tab.leg[nr], cm_strerror(result));
	if (result == -EIO)
		out->failed_legs |= leg_bit(nr);
	if (!out->flush_result)
		out->flush_result = result;
	if (!out->running_legs) {
		flush_ended(out);
		flush_start(out);
	} else {
		out->callbacks->legs_lag(out->ctx, out->running_legs | out->failed_legs);
	}
}

static void flush_ended(struct outside *out)
{
	uint32_t i;

	if (out->failed_legs)
		out->callbacks->legs_failed(out->ctx, out->failed_legs);
	/* A device number of an earlier layout may belong to another device by now. */
	if (out->is_flush_outdated)
		out->flush_result = -ENXIO;
	for (i = 0; i < out->running_count; i++)
		out->callbacks->flushed(out->ctx, out->running[i], out->flush_result);
	out->running_count = 0;
}

/* ---- waking ---- */

void outside_wake(struct outside *out)
{
	out->wake_wanted = true;
	if (out->wake_ms <= loop_now_ms(out->hub->loop))
		wake_start(out);
	if (out->wake_wanted)
		tick_want(out->hub);
}

void outside_quiet(struct outside *out, bool quiet)
{
	out->is_quiet = quiet;
	if (!quiet && out->wake_wanted)
		tick_want(out->hub);
}

static void wake_start(struct outside *out)
{
	struct offside_job job = {.op = OFFSIDE_READ};

	if (out->is_quiet)
		return;		/* the device is about to go, or it is wanted when it stays */
	if (!out->tab.dev[0]) {
		if (!out->find_left)
			out->wake_wanted = false;
		return;			/* else it comes when the device is found */
	}
	if (out->wake_job)
		return;
	memcpy(job.dev, out->tab.dev, sizeof(job.dev));
	out->wake_job = offside_start(out->hub->off, &job, wake_done, out);
	out->wake_wanted = !out->wake_job;	/* the tick tries again */
	out->wake_ms = loop_now_ms(out->hub->loop) + WAKE_EVERY_MS;
}

static void wake_done(void *ctx, int result)
{
	struct outside *out = ctx;

	out->wake_job = 0;
	if (result)
		lg_line(LG_DBG, out->uuid, "read of %s to wake its mirror: %s", out->tab.dev,
			cm_strerror(result));
}
