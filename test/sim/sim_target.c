/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sim_target.c - the target "cmirror" (kmod/mirror/target*.c) on the log of sim_kmod.c.
 *
 * The target has no region hash. The model keeps writes in flight and copies in m->rh all the same,
 * because the checks look for them there.
 */
#include "test/sim/degraded.h"

static uint32_t region_of(const struct sim_mirror *m, uint32_t bio)
{
	return m->nd->bio[bio].block / SIM_PER_REGION;
}

static void hold(struct sim_mirror *m, uint32_t bio, bool needs_new_table)
{
	if (m->has_suspend) {
		sim_kern_requeue(m, bio);
		return;
	}
	sim_bl_add(&m->writes, bio);
	if (!needs_new_table)
		sim_kern_wakeup_later(m);
}

/* ---- reads ---- */

uint64_t sim_target_balanced(const struct sim_mirror *m)
{
	if (!m->is_target || m->km.failed_legs)
		return 0;
	/* membership.c: the daemon has not read the last change yet. */
	if (m->nd->view_nr != m->nd->ring_nr && !sim_mutant(m->nd->s, MUT_NO_WATCH, 1))
		return 0;
	return m->km.may_balance || sim_mutant(m->nd->s, MUT_ALWAYS_BALANCE, 1) ? ~m->km.oos : 0;
}

static void read_map(struct sim_mirror *m, uint32_t bio)
{
	struct sim *s = m->nd->s;
	uint32_t legs = module_readable(m), leg = leg_next(legs, 0);

	if (!legs) {
		sim_mark(s, MARK_reads_held);
		hold(m, bio, false);
		return;
	}
	m->nd->bio[bio].source = (uint8_t)leg;
	if (sim_target_balanced(m) >> region_of(m, bio) & 1) {
		sim_mark(s, MARK_balanced_reads);
		leg = leg_draw(s, legs);
	}
	sim_kern_read(m, bio, leg);
}

void sim_target_read_failed(struct sim_mirror *m, uint32_t bio, uint32_t leg)
{
	sim_mark(m->nd->s, MARK_reads_retried);
	module_legs_failed(m, leg_bit(leg));
	if (sim_mutant(m->nd->s, MUT_READ_ERROR, 1))
		sim_kern_error(m, bio);
	else
		read_map(m, bio);
}

/* ---- writes ---- */

/* Any further bits must be harmless, so the model does not follow mark_ahead.c's choice. */
static bool mark_is_durable(struct sim_mirror *m, uint32_t region)
{
	struct sim *s = m->nd->s;
	uint64_t regions = 1ull << region;

	if (!(m->km.marks & regions) && sim_chance(s, 4)) {
		sim_mark(s, MARK_marks_ahead);
		regions = 0xfull << (region & ~3u) & ((1ull << s->region_count) - 1);
	}
	sim_km_mark(m, regions);
	return m->km.is_core || m->km.durable >> region & 1 ||
	       sim_mutant(s, MUT_MARK_UNWRITTEN, 20);
}

static void page_wait(struct sim_mirror *m, uint32_t bio)
{
	if (module_page_is_held(m)) {
		hold(m, bio, false);
		return;
	}
	sim_bl_add(&m->writes, bio);
	sim_kern_wakeup_later(m);
}

static void inflight_leave(struct sim_mirror *m, uint32_t bio)
{
	uint32_t region = region_of(m, bio);

	if (!--m->rh[region].pending)
		sim_km_set_dirty(m, region, false);
	if (m->rh[region].state == RH_RECOVERING)
		sim_kern_wakeup(m);
}

/* target_degraded.c: a write that waits for a failed leg stays in flight. */
static void write_continue(struct sim_mirror *m, uint32_t bio)
{
	struct sim_bio *b = &m->nd->bio[bio];
	uint32_t missing = table_written(m) & ~(uint32_t)b->reached_legs;

	if (missing && b->reached_legs && sim_mutant(m->nd->s, MUT_ACK_UNCOMMITTED, 1))
		missing = 0;
	if (missing && !(missing & m->km.failed_legs)) {
		sim_kern_write(m, bio);
		return;
	}
	if (missing && !m->has_suspend) {
		sim_mark(m->nd->s, MARK_held_bios);
		sim_bl_add(&m->holds, bio);
		return;
	}
	m->km.abandoned_legs |= missing & m->km.failed_legs;
	b->is_started = b->is_before_barrier = false;
	b->reached_legs = b->older_than = 0;
	if (b->is_write)
		inflight_leave(m, bio);
	module_joined_update(m);
	module_barrier_update(m);
	(missing ? sim_kern_requeue : sim_kern_complete)(m, bio);
}

static void write_start(struct sim_mirror *m, uint32_t bio)
{
	m->nd->bio[bio].is_started = true;
	if (table_written(m) & ~m->km.failed_legs)
		sim_kern_write(m, bio);
	else
		write_continue(m, bio);
}

static void write_judge(struct sim_mirror *m, uint32_t bio)
{
	uint32_t region = region_of(m, bio);
	bool is_copying = m->rh[region].state == RH_RECOVERING &&
			  !sim_mutant(m->nd->s, MUT_WRITE_IN_COPY, 1);

	if (!sim_km_is_usable(m)) {
		m->log_failure = true;
		hold(m, bio, true);
	} else if (m->nd->bio[bio].is_flush) {
		write_start(m, bio);
	} else if (sim_km_is_held(m, region) || is_copying) {
		hold(m, bio, false);
	} else if (!mark_is_durable(m, region)) {
		page_wait(m, bio);
	} else {
		m->rh[region].pending++;
		sim_km_set_dirty(m, region, true);
		write_start(m, bio);
	}
}

void sim_target_flushed(struct sim_mirror *m, uint32_t bio, uint32_t errors)
{
	m->nd->bio[bio].reached_legs &= (uint8_t)~errors;
	module_legs_failed(m, errors);
	write_continue(m, bio);
}

void sim_target_map(struct sim_mirror *m, uint32_t bio)
{
	if (m->nd->bio[bio].is_write || m->nd->bio[bio].is_flush)
		write_judge(m, bio);
	else
		read_map(m, bio);
}

/* ---- resync ---- */

static void copy_free(struct sim_mirror *m, uint32_t region)
{
	m->rh[region].state = RH_ABSENT;
	m->rh[region].is_copying = false;
	m->copy_errors &= ~(1ull << region);
	m->recovery_in_flight--;
	sim_kern_wakeup(m);
}

static void copy_end(struct sim_mirror *m, uint32_t region)
{
	bool has_failed = m->copy_errors >> region & 1;

	sim_mark(m->nd->s, has_failed ? MARK_failed_copies : MARK_copies_done);
	if (has_failed)
		sim_km_work_stop(m, region);
	else
		sim_km_work_done(m, region, true);
	copy_free(m, region);
	module_joined_update(m);
}

static void copy_advance(struct sim_mirror *m, uint32_t region)
{
	if (!m->may_copy || !module_may_copy(m)) {
		sim_km_work_stop(m, region);
		copy_free(m, region);
	} else if (!m->rh[region].pending || sim_mutant(m->nd->s, MUT_COPY_UNDRAINED, 1)) {
		sim_kern_copy(m, region);
		m->copy_blocks_left[region] = (uint8_t)m->copies_left;
	}
}

static void copy_work(struct sim_mirror *m)
{
	uint64_t region;

	while (m->may_copy && sim_km_get_work(m, &region)) {
		m->rh[region].state = RH_RECOVERING;
		m->rh_odd |= 1ull << region;
		m->recovery_in_flight++;
	}
	for (uint32_t r = 0; m->recovery_in_flight && r < m->nd->s->region_count; r++)
		if (m->rh[r].state == RH_RECOVERING && !m->rh[r].is_copying)
			copy_advance(m, r);
}

/* ---- events ---- */

void sim_target_leg_done(struct sim_mirror *m, const struct sim_legw *w)
{
	uint32_t region = w->block / SIM_PER_REGION;

	if (w->is_error)
		module_legs_failed(m, leg_bit(w->leg));
	if (w->is_copy) {
		m->copy_errors |= (uint64_t)w->is_error << region;
		if (!--m->copy_blocks_left[region])
			copy_end(m, region);
		return;
	}
	m->nd->bio[w->bio].reached_legs &= (uint8_t)~(w->is_error << w->leg);
	if (!--m->nd->bio[w->bio].legs_left)
		write_continue(m, w->bio);
}

static void queue_judge(struct sim_mirror *m)
{
	struct sim_bl writes = m->writes, stalled = m->holds;

	m->writes = m->holds = (struct sim_bl){ .n = 0 };
	for (uint32_t i = 0; i < stalled.n; i++)
		write_continue(m, stalled.v[i]);
	for (uint32_t i = 0; i < writes.n; i++)
		sim_target_map(m, writes.v[i]);
}

void sim_target_worker(struct sim_th *th, void *arg)
{
	struct sim_mirror *m = arg;

	while (!m->is_dying) {
		if (!m->is_queued) {
			sim_th_block(th);
			continue;
		}
		if (sim_chance(m->nd->s, 4))	/* it is preempted */
			sim_th_sleep(th, sim_between(m->nd->s, 10, 5000));
		m->is_queued = false;
		queue_judge(m);
		copy_work(m);
	}
	m->kmirrord = NULL;
}

void sim_target_presuspend(struct sim_th *th, struct sim_mirror *m)
{
	m->may_copy = false;
	sim_kern_wakeup(m);
	while (m->recovery_in_flight)
		sim_th_sleep(th, US_MS);
	sim_km_presuspend(m);
	m->has_suspend = true;
	sim_kern_wakeup(m);
}
