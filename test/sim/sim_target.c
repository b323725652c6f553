/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sim_target.c - the target "cmirror" (kmod/target*.c) on the log of sim_kmod.c.
 *
 * The target has no region hash. The model keeps writes in flight and copies in m->rh all the same,
 * because the checks look for them there.
 */
#include "test/sim/sim.h"

static uint32_t region_of(const struct sim_mirror *m, uint32_t bio)
{
	return m->nd->bio[bio].block / SIM_PER_REGION;
}

/* ---- reads ---- */

uint64_t sim_target_balanced(const struct sim_mirror *m)
{
	if (!m->is_target || m->leg_failure)
		return 0;
	/* membership.c: the daemon has not read the last change yet. */
	if (m->nd->view_nr != m->nd->ring_nr && !sim_mutant(m->nd->s, MUT_NO_WATCH, 1))
		return 0;
	return m->km.may_balance || sim_mutant(m->nd->s, MUT_ALWAYS_BALANCE, 1) ? ~m->km.oos : 0;
}

static void read_map(struct sim_mirror *m, uint32_t bio)
{
	uint32_t leg = 0;

	if (sim_target_balanced(m) >> region_of(m, bio) & 1) {
		sim_mark(m->nd->s, MARK_balanced_reads);
		leg = sim_pick(m->nd->s, SIM_LEGS);
	}
	sim_kern_read(m, bio, leg);
}

/* ---- writes ---- */

uint64_t sim_target_failed_writes(const struct sim_mirror *m)
{
	uint64_t regions = 0;

	for (uint32_t i = 0; m->is_used && m->is_target && i < m->writes.n; i++)
		if (m->nd->bio[m->writes.v[i]].has_failed)
			regions |= 1ull << region_of(m, m->writes.v[i]);
	return regions;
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

static void write_judge(struct sim_mirror *m, uint32_t bio)
{
	uint32_t region = region_of(m, bio);
	bool is_copying = m->rh[region].state == RH_RECOVERING &&
			  !sim_mutant(m->nd->s, MUT_WRITE_IN_COPY, 1);

	if (m->nd->bio[bio].has_failed || !sim_km_is_usable(m)) {
		m->log_failure |= !m->nd->bio[bio].has_failed;
		hold(m, bio, true);
	} else if (m->nd->bio[bio].is_flush) {
		sim_kern_write(m, bio);
	} else if (sim_km_is_held(m, region) || is_copying) {
		hold(m, bio, false);
	} else if (!mark_is_durable(m, region)) {
		sim_bl_add(&m->writes, bio);
		sim_kern_wakeup_later(m);
	} else {
		m->rh[region].pending++;
		sim_km_set_dirty(m, region, true);
		sim_kern_write(m, bio);
	}
}

static void write_finish(struct sim_mirror *m, uint32_t bio)
{
	uint32_t region = region_of(m, bio);
	bool has_failed = m->nd->bio[bio].has_failed;

	if (has_failed) {
		sim_mark(m->nd->s, MARK_leg_errors);
		m->leg_failure = true;
		sim_km_failed(m, region);
	}
	if (!--m->rh[region].pending)
		sim_km_set_dirty(m, region, false);
	if (m->rh[region].state == RH_RECOVERING)
		sim_kern_wakeup(m);
	if (has_failed && !sim_mutant(m->nd->s, MUT_FAILED_WRITE_ACKED, 1))
		hold(m, bio, true);
	else
		sim_kern_complete(m, bio);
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
	m->leg_failure |= has_failed;
	sim_km_set_sync(m, region, !has_failed);
	copy_free(m, region);
}

static void copy_advance(struct sim_mirror *m, uint32_t region)
{
	if (!m->may_copy || m->leg_failure) {
		sim_km_work_stop(m, region);
		if (m->may_copy)
			sim_km_failed(m, region);
		copy_free(m, region);
	} else if (!m->rh[region].pending || sim_mutant(m->nd->s, MUT_COPY_UNDRAINED, 1)) {
		m->copy_blocks_left[region] = SIM_PER_REGION;
		sim_kern_copy(m, region);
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

	if (w->is_copy) {
		m->copy_errors |= (uint64_t)w->is_error << region;
		if (!--m->copy_blocks_left[region])
			copy_end(m, region);
		return;
	}
	m->nd->bio[w->bio].has_failed |= w->is_error;
	if (!--m->nd->bio[w->bio].legs_left)
		write_finish(m, w->bio);
}

static void queue_judge(struct sim_mirror *m)
{
	struct sim_bl writes = m->writes;

	m->writes = (struct sim_bl){ .n = 0 };
	for (uint32_t i = 0; i < writes.n; i++)
		write_judge(m, writes.v[i]);
}

void sim_target_worker(struct sim_th *th, void *arg)
{
	struct sim_mirror *m = arg;

	while (!m->is_dying) {
		if (!m->is_queued) {
			sim_th_block(th);
			continue;
		}
		sim_km_preempted(th, m);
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
