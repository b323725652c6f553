/* SPDX-License-Identifier: GPL-2.0-only */
#include "test/unit/pool_world.h"

#include <string.h>
#include <sys/param.h>

#include "base/assert.h"
#include "test/lib/random.h"

struct pool_world world;

#define for_each_volume(v, n) \
	for (struct volume *(v) = (n)->volume; (v) < (n)->volume + POOL_VOLUMES; (v)++)

int world_random(int least, int most)
{
	return random_between(&world.random, least, most);
}

static uint64_t soon(int most_ms)
{
	return world.now_ms + (uint64_t)world_random(1, most_ms);
}

/* Clears *@at_ms once it has come. */
static bool has_come(uint64_t *at_ms)
{
	if (!*at_ms || *at_ms > world.now_ms)
		return false;
	*at_ms = 0;
	return true;
}

static void require(bool holds, const char *violation)
{
	if (!holds && !world.violation)
		world.violation = violation;
}

/* ---- the DLM ---- */

static bool holds_lock(const struct pool_node *n)
{
	return world.is_granted && world.queue->node == n;
}

static void request_drop(int nr)
{
	world.is_granted &= nr > 0;
	world.queue_count--;
	memmove(world.queue + nr, world.queue + nr + 1,
		(size_t)(world.queue_count - nr) * sizeof(*world.queue));
}

/* An orphan that still waits cannot be withdrawn. */
static void lock_release(struct pool_node *n)
{
	n->request_at_ms = 0;
	for (int nr = world.queue_count; nr--;)
		if (world.queue[nr].node == n &&
		    (!world.queue[nr].is_orphan || (!nr && world.is_granted)))
			request_drop(nr);
}

static void dlm_run(void)
{
	struct pool_node *holder;

	for_each_pool_node(n) {
		if (!has_come(&n->request_at_ms))
			continue;
		if (n->fails_locks) {
			ownership_lock_failed(&n->core, world.now_ms);
			n->has_event = true;
			continue;
		}
		CM_ASSERT(world.queue_count < (int)CM_ARRAY_COUNT(world.queue));
		world.queue[world.queue_count++] = (struct lock_request){ .node = n };
	}
	if (!world.queue_count)
		return;
	world.is_granted |= !world.lacks_quorum;
	holder = world.queue->node;
	if (!world.is_granted || !holder->has_daemon || holder->core.lock != POOL_REQUESTED)
		return;
	/* A daemon that adopts an orphan withdraws its own request. */
	holder->request_at_ms = 0;
	for (int nr = world.queue_count; --nr;)
		if (world.queue[nr].node == holder && !world.queue[nr].is_orphan)
			request_drop(nr);
	world.queue->is_orphan = false;
	ownership_locked(&holder->core);
	holder->has_event = true;
}

/* ---- dm-thin and the guests ---- */

static void commit(struct pool_node *n, bool is_torn)
{
	if (n->pool_writes == n->committed.writes)
		return;
	n->committed = (struct superblock){ ++world.last_tree, n->pool_writes };
	if (is_torn)
		world.leg[world_random(0, 1)] = n->committed;
	else
		world.leg[0] = world.leg[1] = n->committed;
}

static void io_serve(struct pool_node *n, struct volume *v)
{
	if (v->table == TABLE_ERROR || (v->table == TABLE_THIN && n->is_pool_broken)) {
		v->io = IO_NONE;
		return;
	}
	if (v->io == IO_FLUSH) {
		if (v->table == TABLE_THIN)
			commit(n, false);
		world.flushed = MAX(world.flushed, v->acknowledged);
	} else if (v->table == TABLE_THIN) {
		world.base_tree = n->committed.tree;
		world.last_reused_tree = world.last_tree;
		v->acknowledged = ++n->pool_writes;
	} else {
		if (!v->has_raised_event)
			v->event_at_ms = soon(4);
		v->has_raised_event = true;
		return;
	}
	v->io = IO_NONE;
	v->has_raised_event = false;
}

static void volume_run(struct pool_node *n, struct volume *v)
{
	if (has_come(&v->event_at_ms) && n->has_daemon) {
		ownership_changed(&n->core);
		n->has_event = true;
	}
	if (v->io == IO_NONE && n->writes && !world_random(0, 3)) {
		v->io = world_random(0, 3) ? IO_WRITE : IO_FLUSH;
		v->io_since_ms = world.now_ms;
	}
	if (v->io == IO_NONE)
		return;
	n->longest_wait_ms = MAX(n->longest_wait_ms, world.now_ms - v->io_since_ms);
	if (!v->is_suspended)
		io_serve(n, v);
}

/* ---- steps ---- */

static void volume_resume(struct volume *v, enum pool_effect step)
{
	if (step == POOL_FAIL)
		v->table = TABLE_ERROR;
	if (v->table != TABLE_ERROR)
		v->table = step == POOL_RUN ? TABLE_THIN : TABLE_STANDBY;
	v->is_suspended = v->has_raised_event = false;
}

/* A step has a phase for each volume. A failure or a kill can come before each. */
static void phase_apply(struct pool_node *n, struct pool_job *job)
{
	struct volume *v = &n->volume[job->phase];
	bool is_last = job->phase == POOL_VOLUMES - 1;

	require(job->step == POOL_INSPECT || holds_lock(n), "a step runs without the lock");
	require(job->step == POOL_INSPECT || n->has_pool == (job->step >= POOL_RUN),
		"a step finds the wrong devices");
	if (job->step == POOL_REWRITE && !is_last) {
		job->read = world.leg[world_random(0, 1)];
	} else if (job->step == POOL_REWRITE) {
		world.leg[0] = world.leg[1] = job->read;
	} else if (job->step == POOL_CREATE && is_last) {
		n->has_pool = true;
		n->committed = world.leg[world_random(0, 1)];
		n->pool_writes = n->committed.writes;
		n->starts++;
	} else if (job->step == POOL_RUN || job->step == POOL_STANDBY || job->step == POOL_FAIL) {
		volume_resume(v, job->step);
	} else if (job->step == POOL_SUSPEND) {
		v->is_suspended = true;
	} else if (job->step == POOL_COMMIT && is_last) {
		commit(n, false);
	} else if (job->step == POOL_REMOVE) {
		require(v->table != TABLE_THIN, "the pool is removed under a volume");
		if (is_last)
			commit(n, false);
		n->has_pool = !is_last;
		n->is_pool_broken &= n->has_pool;
	}
}

static void job_report(struct pool_node *n, enum pool_effect step, bool is_ok)
{
	bool has_waiting_io = false;

	for_each_volume(v, n)
		has_waiting_io |= v->io == IO_WRITE;
	if (step == POOL_INSPECT && is_ok)
		ownership_inspected(&n->core, n->has_pool, has_waiting_io);
	else if (step == POOL_COMMIT && is_ok && n->is_pool_broken)
		ownership_broken(&n->core);
	else
		ownership_done(&n->core, is_ok, world.now_ms);
	n->has_event = true;
}

static void job_run(struct pool_node *n)
{
	struct pool_job *job = n->former_job.step ? &n->former_job : &n->job;
	enum pool_effect step = job->step;
	bool is_ok = !(n->failing_steps & 1U << step);

	if (!step || job->at_ms > world.now_ms)
		return;
	if (is_ok)
		phase_apply(n, job);
	job->at_ms = soon(POOL_STEP_MAX_MS / POOL_VOLUMES);
	if (is_ok && ++job->phase < POOL_VOLUMES)
		return;
	job->step = POOL_NONE;
	if (job == &n->job)
		job_report(n, step, is_ok);
}

/* ---- the daemon ---- */

static void effect_apply(struct pool_node *n, enum pool_effect effect)
{
	if (effect == POOL_LOCK) {
		n->request_at_ms = soon(POOL_REQUEST_MAX_MS);
	} else if (effect == POOL_UNLOCK) {
		lock_release(n);
	} else if (effect == POOL_ASK) {
		for_each_pool_node(other)
			if (other != n && !other->ask_at_ms)
				other->ask_at_ms = soon(4);
	} else {
		CM_ASSERT(!n->job.step);
		n->job = (struct pool_job){ .step = effect, .at_ms = soon(2) };
	}
}

static void daemon_run(struct pool_node *n)
{
	if (has_come(&n->ask_at_ms) && n->has_daemon) {
		ownership_asked(&n->core);
		n->has_event = true;
	}
	if (!n->has_daemon)
		return;
	n->has_event |= n->core.has_quorum == world.lacks_quorum;
	n->core.has_quorum = !world.lacks_quorum;
	if (n->has_event || n->core.due_ms <= world.now_ms)
		for (enum pool_effect effect; (effect = ownership_next(&n->core, world.now_ms));)
			effect_apply(n, effect);
	n->has_event = false;
	n->has_pinned_pool |= n->core.is_pinned && ownership_is_running(&n->core);
}

void node_daemon_kill(struct pool_node *n)
{
	if (!n->former_job.step && world_random(0, 1)) {
		n->former_job = n->job;
		n->former_job.at_ms = soon(3000);
	}
	n->job.step = POOL_NONE;
	n->has_daemon = n->has_pinned_pool = false;
	n->request_at_ms = 0;
	for (int nr = 0; nr < world.queue_count; nr++)
		world.queue[nr].is_orphan |= world.queue[nr].node == n;
}

void node_daemon_start(struct pool_node *n)
{
	ownership_init(&n->core);
	n->has_daemon = n->has_event = true;
}

void node_pool_break(struct pool_node *n)
{
	n->is_pool_broken = n->has_pool;
	n->pool_writes = n->committed.writes;
}

void node_pin(struct pool_node *n, bool is_pinned)
{
	n->core.is_pinned = is_pinned;
	n->has_pinned_pool &= is_pinned;
	n->has_event = true;
}

void node_leave(struct pool_node *n)
{
	n->writes = false;
	for_each_volume(v, n)
		v->io = IO_NONE;
	n->core.is_leaving = n->has_event = true;
}

/* ---- nodes ---- */

void node_crash(struct pool_node *n)
{
	if (n->has_pool && world_random(0, 1))
		commit(n, true);
	*n = (struct pool_node){ .is_down = true };
}

void node_fence(struct pool_node *n)
{
	for (int nr = world.queue_count; nr--;)
		if (world.queue[nr].node == n)
			request_drop(nr);
	n->is_fenced = true;
}

void node_boot(struct pool_node *n)
{
	*n = (struct pool_node){};
	node_daemon_start(n);
}

static void invariants_check(void)
{
	for (const struct superblock *leg = world.leg; leg < world.leg + 2; leg++) {
		require(leg->writes >= world.flushed, "a leg lacks a flushed write");
		require(leg->tree == world.base_tree || leg->tree > world.last_reused_tree,
			"a leg's superblock points to reused blocks");
	}
	for_each_pool_node(n) {
		require(!n->has_pool || holds_lock(n), "a node has the pool without its lock");
		for_each_volume(v, n)
			require(!n->has_pinned_pool ||
				(v->table != TABLE_STANDBY && !v->is_suspended),
				"a pinned pool has stopped");
	}
}

void world_start(uint64_t seed)
{
	world = (struct pool_world){ .random = seed << 32, .now_ms = 1 };
	for_each_pool_node(n)
		node_boot(n);
}

void world_run(uint64_t duration_ms)
{
	for (uint64_t end_ms = world.now_ms + duration_ms; world.now_ms < end_ms;) {
		world.now_ms += POOL_TICK_MS;
		dlm_run();
		for_each_pool_node(n) {
			if (n->is_down)
				continue;
			for_each_volume(v, n)
				volume_run(n, v);
			job_run(n);
			daemon_run(n);
		}
		invariants_check();
	}
}
