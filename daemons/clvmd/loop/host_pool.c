/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/loop/host_pool.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>

#include "daemons/clvmd/loop/host_notice.h"
#include "daemons/clvmd/pool/ownership.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/lg.h"
#include "lib/daemon/pool_record.h"

#define NOTICE_KIND	"pool"
#define CARE_RETRY_MS	15000U
#define CONTENDED_STARTS 8U	/* A migration takes two or three. */
#define CALM_MS		20000U

struct entry {
	struct host *host;
	char dm_uuid[CVW_DM_UUID_BYTES];	/* "" while the entry is free */
	char lock[HOST_LOCK_BYTES];
	char name[2 * POOL_NAME_BYTES];		/* for the journal */
	struct ownership ownership;
	struct child steps, grower;
	uint64_t care_at_ms;			/* when the grower is to run, or 0 */
	uint64_t started_ms;
	unsigned int start_count;		/* since the pool last stayed put for CALM_MS */
};

struct waiter {
	struct ctl_conn *conn;	/* NULL while it is free */
	struct entry *entry;
};

#define for_each_entry(at, h) \
	pool_for_each(struct entry, at, &(h)->pools.entries) if (*(at)->dm_uuid)

static void advance(struct entry *e);

static uint64_t now_of(const struct entry *e)
{
	return loop_now_ms(e->host->loop);
}

static struct entry *entry_find(const struct host *h, const char *dm_uuid)
{
	for_each_entry(e, h)
		if (!strcmp(e->dm_uuid, dm_uuid))
			return e;
	return NULL;
}

static void waiters_answer(const struct entry *e, int code, const char *text)
{
	pool_for_each(struct waiter, waiter, &e->host->pools.waiters) {
		if (waiter->conn && waiter->entry == e) {
			ctl_reply(waiter->conn, code, text);
			waiter->conn = NULL;
		}
	}
}

/* ---- workers ---- */

static void start_note(struct entry *e)
{
	POOL_RECORD_AUTO record = {};

	e->started_ms = now_of(e);
	/* A command that fetches the pool is no second writer. */
	if (e->ownership.is_pinned || ++e->start_count != CONTENDED_STARTS ||
	    pool_record_read(e->dm_uuid, &record))
		return;
	(void)alarm_raise(ALARM_POOL_CONTENDED, e->dm_uuid, record.vg, record.name,
			  "several nodes use this thin pool at once, and take turns very slowly",
			  "use its volumes on one node; a cluster file system needs a mirror");
}

static void starts_forget(struct entry *e)
{
	if (e->start_count >= CONTENDED_STARTS)
		(void)alarm_clear(ALARM_POOL_CONTENDED, e->dm_uuid);
	e->start_count = 0;
}

static void step_ended(struct entry *e, int code, bool has_pool, bool has_io, const char *text)
{
	struct ownership *o = &e->ownership;

	if (code)
		lg_warn("thin pool %s: %s", e->name, text);
	else if (o->step == POOL_CREATE || o->step == POOL_REMOVE)
		lg_info("thin pool %s %s here", e->name,
			o->step == POOL_CREATE ? "starts" : "stops");
	if (!code && o->step == POOL_CREATE)
		start_note(e);
	if (code == -EROFS && o->step == POOL_COMMIT) {
		ownership_broken(o);
	} else if (!code && o->step == POOL_INSPECT) {
		ownership_inspected(o, has_pool, has_io);
	} else {
		ownership_done(o, !code, now_of(e));
		if (code)
			waiters_answer(e, code, text);
	}
	o->is_full &= o->has_pool;
	if (!o->has_pool)
		e->care_at_ms = 0;
}

static void on_step_line(void *ctx, char *line)
{
	int code, has_pool, has_io, at = 0;
	struct entry *e = ctx;

	if (!strncmp(line, "log ", 4)) {
		lg_info("%s", line + 4);
	} else if (!strcmp(line, WORK_LINE_POOL_CARE)) {
		e->care_at_ms = now_of(e);
	} else if (sscanf(line, WORK_LINE_STEP " %d %d %d %n", &code, &has_pool, &has_io,
			  &at) == 3) {
		step_ended(e, code, has_pool, has_io, line + at);
		advance(e);
	}
}

static void on_steps_end(void *ctx)
{
	struct entry *e = ctx;

	if (e->ownership.is_step_running)
		step_ended(e, -EIO, false, false, "its worker has died");
	advance(e);
}

static void on_grower_line(void *ctx, char *line)
{
	struct entry *e = ctx;
	int number;

	if (!strncmp(line, "log ", 4))
		lg_warn("%s", line + 4);
	else if (sscanf(line, WORK_LINE_POOL_FULL " %d", &number) == 1)
		e->ownership.is_full = number && e->ownership.has_pool;
	else if (!strcmp(line, WORK_LINE_POOL_GROWN) && e->care_at_ms > now_of(e))
		e->care_at_ms = 0;
}

static void on_grower_end(void *ctx)
{
	struct entry *e = ctx;

	survey_outdate(e->host);
	advance(e);
}

static int worker_start(struct entry *e, struct child *child, const char *verb,
			void (*on_line)(void *ctx, char *line), void (*on_end)(void *ctx))
{
	const char *const args[] = { verb, CHILD_ARG("dm_uuid", e->dm_uuid), NULL };

	if (child_is_running(child))
		return 0;
	return child_start(child, e->host->loop, args, on_line, on_end, e);
}

static void step_start(struct entry *e, enum pool_effect step)
{
	char order[16];
	int r = worker_start(e, &e->steps, "pool", on_step_line, on_steps_end);

	(void)snprintf(order, sizeof(order), "%d", step);
	if (r)
		step_ended(e, r, false, false, "cannot start a worker process");
	else
		child_order(&e->steps, order);
}

/* dm-thin raises its event once for each table, so this is repeated until the pool has grown. */
static void grower_start(struct entry *e)
{
	if (!e->care_at_ms || e->care_at_ms > now_of(e) || !e->ownership.has_pool ||
	    child_is_running(&e->grower))
		return;
	e->care_at_ms = now_of(e) + CARE_RETRY_MS;
	(void)worker_start(e, &e->grower, "pool-growth", on_grower_line, on_grower_end);
}

/* ---- the state machine ---- */

static void effect_run(struct entry *e, enum pool_effect effect)
{
	struct host *h = e->host;

	if (effect == POOL_LOCK && clu_own(h->clu, e->lock))
		ownership_lock_failed(&e->ownership, now_of(e));
	else if (effect == POOL_UNLOCK)
		clu_disown(h->clu, e->lock);
	else if (effect == POOL_ASK)
		notice_send(h, NOTICE_KIND, 0, e->dm_uuid);
	else if (effect >= POOL_INSPECT)
		step_start(e, effect);
}

static bool is_settled(const struct ownership *o)
{
	if (o->is_pinned)
		return ownership_is_running(o) && !o->may_have_io;
	return o->is_leaving ? ownership_is_released(o) : o->step == POOL_NONE && !o->may_have_io;
}

static void entry_end(struct entry *e)
{
	child_forget(&e->grower);
	starts_forget(e);
	(void)alarm_clear(ALARM_POOL_FAILED, e->dm_uuid);
	*e->dm_uuid = '\0';
}

static void advance(struct entry *e)
{
	struct thin_pools *pools = &e->host->pools;
	struct ownership *o = &e->ownership;

	o->has_quorum = host_is_quorate(e->host);
	for (enum pool_effect effect; (effect = ownership_next(o, now_of(e)));)
		effect_run(e, effect);
	if (o->due_ms < pools->timer_ms) {
		pools->timer_ms = o->due_ms;
		loop_timer_set(e->host->loop, &pools->timer, o->due_ms);
	}
	/* A node that waits for the lock keeps its worker, which shortens the pause of a move. */
	if (!o->is_step_running && o->lock != POOL_REQUESTED)
		child_forget(&e->steps);
	grower_start(e);
	if (!is_settled(o))
		return;
	waiters_answer(e, 0, NULL);
	if (o->is_leaving)
		entry_end(e);
}

static void on_timer(void *ctx, uint64_t)
{
	struct host *h = ctx;

	h->pools.timer_ms = OWNERSHIP_NEVER;
	for_each_entry(e, h)
		advance(e);
}

/* A command that was killed may have left a volume suspended. */
static void record_follow(struct entry *e)
{
	struct ownership *o = &e->ownership;
	POOL_RECORD_AUTO record = {};
	bool was_pinned = o->is_pinned;
	int r;

	o->is_pinned = pool_is_pinned(e->dm_uuid);
	r = pool_record_read(e->dm_uuid, &record);
	o->is_leaving = !o->is_pinned && !record.volume_count && r != -EBADMSG;
	if (!r)
		(void)snprintf(e->name, sizeof(e->name), "%s/%s", record.vg, record.name);
	if (was_pinned && !o->is_pinned)
		ownership_changed(o);
}

static bool entry_is_free(const void *e)
{
	return !*((const struct entry *)e)->dm_uuid;
}

static struct entry *entry_get(struct host *h, const char *dm_uuid)
{
	struct entry *e = entry_find(h, dm_uuid);

	if (e)
		return e;
	e = pool_take(&h->pools.entries, sizeof(*e), entry_is_free);
	if (!e)
		return NULL;
	*e = (struct entry){ .host = h };
	(void)snprintf(e->dm_uuid, sizeof(e->dm_uuid), "%s", dm_uuid);
	lock_name(HOST_LOCK_POOL, dm_uuid, e->lock);
	ownership_init(&e->ownership);
	(void)alarm_clear(ALARM_POOL_CONTENDED, dm_uuid);	/* of a former daemon */
	return e;
}

/* ---- events ---- */

/* The event of a standby volume means that I/O waits, and that of a pool that it fills or fails. */
static void on_device_event(void *h, const char *device_uuid)
{
	char dm_uuid[CVW_DM_UUID_BYTES];
	POOL_RECORD_AUTO record = {};
	struct entry *e;

	(void)snprintf(dm_uuid, sizeof(dm_uuid), "%s", device_uuid);
	if (host_mirror_find(h, dm_uuid) || pool_record_find(dm_uuid, &record))
		return;
	e = entry_find(h, record.dm_uuid);
	if (!e)
		return;
	if (!strcmp(dm_uuid, e->dm_uuid))
		e->care_at_ms = now_of(e);
	else
		ownership_changed(&e->ownership);
	advance(e);
}

static void on_events(void *h, int, uint32_t);

static void events_follow(struct host *h)
{
	struct device_events *events = &h->pools.events;

	if (events->fd >= 0)
		loop_fd_del(h->loop, events->fd);
	if (!pools_are_held(h) || !device_events_read(events, on_device_event, h) ||
	    loop_fd_add(h->loop, events->fd, EPOLLIN, on_events, h))
		device_events_close(events);
}

static void on_events(void *h, int, uint32_t)
{
	events_follow(h);
}

static void entry_load(void *h, const char *dm_uuid)
{
	struct entry *e = cvw_dm_uuid_is_valid(dm_uuid) ? entry_get(h, dm_uuid) : NULL;

	if (!e)
		return;
	record_follow(e);
	advance(e);
}

void pools_start(struct host *h)
{
	h->pools = (struct thin_pools){ .events.fd = -1, .timer = { on_timer, h },
					.timer_ms = OWNERSHIP_NEVER };
	pool_record_each(entry_load, h);
	events_follow(h);
}

void pools_tick(struct host *h)
{
	for_each_entry(e, h) {
		if (e->ownership.is_pinned)
			record_follow(e);
		if (now_of(e) > e->started_ms + CALM_MS)
			starts_forget(e);
		advance(e);
	}
	if (h->pools.events.fd < 0)
		events_follow(h);
}

static bool waiter_is_free(const void *waiter)
{
	return !((const struct waiter *)waiter)->conn;
}

void pools_control(struct host *h, struct ctl_conn *conn, const struct ctl_req *req)
{
	const char *dm_uuid = ctl_req_get(req, "dm_uuid");
	struct waiter *waiter;
	struct entry *e;

	if (!dm_uuid || !cvw_dm_uuid_is_valid(dm_uuid)) {
		ctl_reply(conn, -EINVAL, "dm_uuid= is not the device-mapper UUID of an LV");
		return;
	}
	e = entry_get(h, dm_uuid);
	waiter = e ? pool_take(&h->pools.waiters, sizeof(*waiter), waiter_is_free) : NULL;
	if (!waiter) {
		ctl_reply(conn, -ENOMEM, "no memory");
		return;
	}
	*waiter = (struct waiter){ conn, e };
	record_follow(e);
	/* The holder of a pin loads the tables itself. */
	if (!e->ownership.is_pinned)
		ownership_changed(&e->ownership);
	advance(e);
	events_follow(h);	/* A new device may have the UUID, and the count, of an old one. */
}

void pools_mirror_changed(struct host *h, const char *dm_uuid)
{
	struct entry *e = entry_find(h, dm_uuid);

	if (!e)
		return;
	ownership_changed(&e->ownership);
	advance(e);
}

bool pools_owned(struct host *h, const char *name, int result)
{
	for_each_entry(e, h) {
		if (strcmp(e->lock, name) != 0)
			continue;
		if (e->ownership.lock == POOL_REQUESTED && result)
			ownership_lock_failed(&e->ownership, now_of(e));
		else if (e->ownership.lock == POOL_REQUESTED)
			ownership_locked(&e->ownership);
		advance(e);
		return true;
	}
	return false;
}

bool pools_receive(struct host *h, uint32_t from, const struct cvw_msg *msg)
{
	char lock[HOST_LOCK_BYTES];
	const char *dm_uuid;
	struct entry *e;

	if (!notice_is(msg, NOTICE_KIND, &(uint64_t){}, &dm_uuid))
		return false;
	if (from == clu_nodeid(h->clu) || !cvw_dm_uuid_is_valid(dm_uuid))
		return true;
	e = entry_find(h, dm_uuid);
	if (e) {
		ownership_asked(&e->ownership);
		advance(e);
	} else {
		lock_name(HOST_LOCK_POOL, dm_uuid, lock);
		clu_disown(h->clu, lock);
	}
	return true;
}

bool pools_are_moving(const struct host *h)
{
	for_each_entry(e, h)
		if (e->ownership.step != POOL_NONE)
			return true;
	return false;
}

bool pools_are_held(const struct host *h)
{
	for_each_entry(e, h)
		return true;
	return false;
}
