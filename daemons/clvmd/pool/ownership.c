/* SPDX-License-Identifier: GPL-2.0-only */
/* ownership.c - see ownership.h. */
#include "daemons/clvmd/pool/ownership.h"

#include <sys/param.h>

#include "base/assert.h"

#define RETRY_MS	1000U
#define DOUBLINGS_MAX	4U	/* of the pause after a failed start */
#define ASK_MS		1000U
/* The asking node's request may still be on its way to the DLM when the owner lets go. */
#define YIELD_MS	100U

void ownership_init(struct ownership *o)
{
	*o = (struct ownership){ .step = POOL_INSPECT, .may_have_orphan = true };
}

/* ---- effects ---- */

/* Tells whether @at_ms has come. If not, the host is to call again then. */
static bool is_due(struct ownership *o, uint64_t at_ms, uint64_t now_ms)
{
	if (at_ms > now_ms)
		o->due_ms = MIN(o->due_ms, at_ms);
	return at_ms <= now_ms;
}

static enum pool_effect step_begin(struct ownership *o, enum pool_effect step)
{
	CM_ASSERT(step == POOL_INSPECT || o->lock == POOL_HELD);
	if (step == POOL_INSPECT || step == POOL_RUN)
		o->may_have_io = false;
	o->step = step;
	o->is_step_running = true;
	return step;
}

static bool needs_lock(struct ownership *o, uint64_t now_ms)
{
	if (o->has_pool || o->step != POOL_NONE)
		return true;
	return !o->is_leaving && (o->has_waiting_io || o->is_pinned) &&
	       is_due(o, o->request_at_ms, now_ms);
}

static enum pool_effect standby_next(struct ownership *o)
{
	if (o->lock != POOL_UNLOCKED || o->may_have_orphan) {
		o->lock = POOL_UNLOCKED;
		o->may_have_orphan = false;
		o->is_asked = false;
		return POOL_UNLOCK;
	}
	return o->may_have_io && !o->is_leaving ? step_begin(o, POOL_INSPECT) : POOL_NONE;
}

/* The question is repeated, because the owner may change or restart before it lets go. */
static enum pool_effect request_next(struct ownership *o, uint64_t now_ms)
{
	if (o->lock == POOL_UNLOCKED) {
		o->lock = POOL_REQUESTED;
		o->ask_at_ms = now_ms;
		return POOL_LOCK;
	}
	if (o->has_pool || !is_due(o, o->ask_at_ms, now_ms))
		return POOL_NONE;
	o->ask_at_ms = now_ms + ASK_MS;
	return POOL_ASK;
}

/* Without quorum the other node may not get the lock, and the pool would then run nowhere. */
static bool must_yield(struct ownership *o, uint64_t now_ms)
{
	if (o->is_pinned)
		return false;
	if (o->is_leaving)
		return true;
	return o->is_asked && o->has_quorum && !o->is_full && is_due(o, o->yield_at_ms, now_ms);
}

static enum pool_effect owner_next(struct ownership *o, uint64_t now_ms)
{
	if (o->step != POOL_NONE)
		return step_begin(o, o->step);
	if (!o->has_pool)
		return step_begin(o, POOL_REWRITE);
	if (!must_yield(o, now_ms))
		return o->may_have_io ? step_begin(o, POOL_RUN) : POOL_NONE;
	o->is_asked = false;
	return step_begin(o, POOL_SUSPEND);
}

enum pool_effect ownership_next(struct ownership *o, uint64_t now_ms)
{
	o->due_ms = OWNERSHIP_NEVER;
	if (o->is_step_running || !is_due(o, o->step_at_ms, now_ms))
		return POOL_NONE;
	if (o->step == POOL_INSPECT)
		return step_begin(o, POOL_INSPECT);
	if (!needs_lock(o, now_ms))
		return standby_next(o);
	return o->lock == POOL_HELD ? owner_next(o, now_ms) : request_next(o, now_ms);
}

/* ---- events ---- */

void ownership_locked(struct ownership *o)
{
	CM_ASSERT(o->lock == POOL_REQUESTED);
	o->lock = POOL_HELD;
}

void ownership_lock_failed(struct ownership *o, uint64_t now_ms)
{
	CM_ASSERT(o->lock == POOL_REQUESTED);
	o->lock = POOL_UNLOCKED;
	o->step_at_ms = now_ms + RETRY_MS;
}

/* The DLM may grant a killed daemon's request at any later time, and then nobody is told. */
void ownership_asked(struct ownership *o)
{
	if (o->lock == POOL_HELD || o->has_pool)
		o->is_asked = true;
	else if (o->lock == POOL_UNLOCKED)
		o->may_have_orphan = true;
}

/* The event may be older than the node's last turn, so only an inspection makes it ask. */
void ownership_changed(struct ownership *o)
{
	o->may_have_io = true;
}

/* Whatever a failed or killed step has left, a pool that exists can run again. */
void ownership_inspected(struct ownership *o, bool has_pool, bool has_waiting_io)
{
	CM_ASSERT(o->is_step_running && o->step == POOL_INSPECT);
	o->is_step_running = false;
	o->has_pool = has_pool;
	o->has_waiting_io = has_waiting_io;
	if (has_pool)
		o->step = o->cannot_run && !o->is_pinned ? POOL_SUSPEND : POOL_RUN;
	else
		o->step = POOL_NONE;
	o->cannot_run = false;
}

/* A node that cannot start the pool asks ever less often, because each try pauses the owner. */
static void step_failed(struct ownership *o, uint64_t now_ms)
{
	if (o->step == POOL_REWRITE || o->step == POOL_CREATE || o->step == POOL_RUN) {
		o->failed_starts++;
		o->request_at_ms = now_ms + (RETRY_MS << MIN(o->failed_starts, DOUBLINGS_MAX));
	}
	o->cannot_run |= o->step == POOL_RUN;
	o->step = POOL_INSPECT;
	o->step_at_ms = now_ms + RETRY_MS;
}

static void step_succeeded(struct ownership *o, uint64_t now_ms)
{
	static const enum pool_effect successor[] = {
		[POOL_REWRITE] = POOL_CREATE,
		[POOL_CREATE] = POOL_RUN,
		[POOL_RUN] = POOL_NONE,
		[POOL_SUSPEND] = POOL_COMMIT,
		[POOL_COMMIT] = POOL_STANDBY,
		[POOL_STANDBY] = POOL_REMOVE,
		[POOL_FAIL] = POOL_REMOVE,
		[POOL_REMOVE] = POOL_NONE,
	};

	CM_ASSERT(o->step != POOL_INSPECT);
	o->has_pool = o->step != POOL_REWRITE && o->step != POOL_REMOVE;
	if (o->step == POOL_RUN) {
		o->failed_starts = 0;
		o->yield_at_ms = now_ms + OWNERSHIP_TENURE_MS;
	}
	if (o->step == POOL_REMOVE) {
		o->has_waiting_io = false;
		o->may_have_io = true;
		o->request_at_ms = MAX(o->request_at_ms, now_ms + YIELD_MS);
	}
	o->step = successor[o->step];
}

void ownership_done(struct ownership *o, bool is_ok, uint64_t now_ms)
{
	CM_ASSERT(o->is_step_running);
	o->is_step_running = false;
	if (is_ok)
		step_succeeded(o, now_ms);
	else
		step_failed(o, now_ms);
}

/* dm-thin never recovers from that, and a standby table would confirm the writes that it lost. */
void ownership_broken(struct ownership *o)
{
	CM_ASSERT(o->is_step_running && o->step == POOL_COMMIT);
	o->is_step_running = false;
	o->step = POOL_FAIL;
}

bool ownership_is_running(const struct ownership *o)
{
	return o->has_pool && o->step == POOL_NONE;
}

bool ownership_is_released(const struct ownership *o)
{
	return !o->has_pool && o->step == POOL_NONE && o->lock == POOL_UNLOCKED &&
	       !o->may_have_orphan;
}
