/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sim_kern.c - the mirror target and its region hash: dm-raid1.c and dm-region-hash.c of 6.1.
 *
 * One kmirrord per table; its pass: update states, recovery, reads, writes, failures. Names are the
 * kernel's where that helps to compare.
 */
#include "test/sim/degraded.h"

#include <stdlib.h>
#include <string.h>

void sim_bl_add(struct sim_bl *bl, uint32_t bio)
{
	CM_ASSERT(bl->n < SIM_BIOS);
	bl->v[bl->n++] = (uint8_t)bio;
}

static void bl_add_head(struct sim_bl *bl, uint32_t bio)
{
	CM_ASSERT(bl->n < SIM_BIOS);
	memmove(bl->v + 1, bl->v, bl->n++);
	bl->v[0] = (uint8_t)bio;
}

static uint32_t bl_pop(struct sim_bl *bl)
{
	uint32_t bio = bl->v[0];

	CM_ASSERT(bl->n);
	memmove(bl->v, bl->v + 1, --bl->n);
	bl->v[bl->n] = 0;		/* what lies dead there would be a state of its own */
	return bio;
}

static struct sim_bl bl_take(struct sim_bl *bl)
{
	struct sim_bl all = *bl;

	*bl = (struct sim_bl){ .n = 0 };
	return all;
}

static void bl_drop(struct sim_bl *bl, uint32_t what)
{
	uint32_t i;

	for (i = 0; i < bl->n && bl->v[i] != what; i++)
		;
	CM_ASSERT(i < bl->n);
	memmove(bl->v + i, bl->v + i + 1, --bl->n - i);
	bl->v[bl->n] = 0;
}

static uint32_t region_of(const struct sim_mirror *m, uint32_t bio)
{
	return m->nd->bio[bio].block / SIM_PER_REGION;
}

/* ---- waking ---- */

void sim_kern_wakeup(struct sim_mirror *m)
{
	m->is_queued = true;
	sim_th_kick(m->kmirrord);
}

static void timer_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_mirror *m = &s->node[ev->node].mirror[ev->a];

	if (!m->is_used || m->gen != ev->gen)
		return;
	m->has_timer = false;
	sim_kern_wakeup(m);
}

void sim_kern_wakeup_later(struct sim_mirror *m)
{
	struct sim_ev *ev;

	if (m->has_timer)
		return;
	m->has_timer = true;
	ev = sim_after(m->nd->s, 200 * US_MS, timer_ev);
	ev->node = m->nd->nr;
	ev->gen = m->gen;
	ev->a = m->nr;
}

void sim_kern_queue(struct sim_mirror *m, uint32_t bio)
{
	struct sim_bl *bl = m->nd->bio[bio].is_write || m->nd->bio[bio].is_flush ? &m->writes
										 : &m->reads;

	sim_bl_add(bl, bio);
	if (bl->n == 1)
		sim_kern_wakeup(m);
}

/* As if it had come just before the pass that runs. False: that would have been seen by now. */
bool sim_kern_queue_late(struct sim_mirror *m, uint32_t bio)
{
	bool is_write = m->nd->bio[bio].is_write;

	sim_bl_add(is_write ? &m->pass.writes : &m->pass.reads, bio);
	return !(is_write ? m->pass.has_judged : m->pass.has_read);
}

/* As if it had gone out in an earlier pass, to a region that was in the hash, and had failed. */
void sim_kern_failure_late(struct sim_mirror *m, uint32_t bio)
{
	m->rh[region_of(m, bio)].pending++;
	m->leg_failure = m->nd->bio[bio].has_failed = true;
	sim_bl_add(m->is_in_pass ? &m->pass.failures : &m->failures, bio);
}

void sim_kern_failures_late(struct sim_mirror *m)
{
	while (m->failures.n)
		sim_bl_add(&m->pass.failures, bl_pop(&m->failures));
}

/* ---- bios ---- */

uint32_t sim_bio_new(struct sim_node *nd)
{
	uint32_t i;

	for (i = 0; i < SIM_BIOS && nd->bio[i].is_used; i++)
		;
	CM_ASSERT(i < SIM_BIOS);
	memset(&nd->bio[i], 0, sizeof(nd->bio[i]));
	nd->bio[i].is_used = true;
	nd->bio[i].app = SIM_APPS;
	return i;
}

/* dm: held back while the device is suspended. */
void sim_kern_map(struct sim_node *nd, uint32_t bio)
{
	if (nd->live < 0 || nd->is_suspended) {
		sim_bl_add(&nd->deferred, bio);
		return;
	}
	nd->mirror[nd->live].io_count++;
	if (nd->mirror[nd->live].is_target)
		sim_target_map(&nd->mirror[nd->live], bio);
	else
		sim_kern_queue(&nd->mirror[nd->live], bio);
}

/* To another list of the hash, or none. */
static void rh_list(struct sim_mirror *m, uint32_t region, enum sim_rl list)
{
	struct sim_rhe *e = &m->rh[region];

	if (e->list == list)
		return;
	if (e->list == RL_CLEAN)
		bl_drop(&m->clean, region);
	if (list == RL_CLEAN)
		sim_bl_add(&m->clean, region);
	e->list = list;
}

static void rh_dec(struct sim_mirror *m, uint32_t region)
{
	struct sim_rhe *e = &m->rh[region];

	CM_ASSERT(e->state != RH_ABSENT && e->pending);
	if (--e->pending)
		return;
	if (e->state == RH_RECOVERING) {
		rh_list(m, region, RL_QUIESCED);
	} else if (e->state == RH_DIRTY) {
		e->state = RH_CLEAN;
		rh_list(m, region, RL_CLEAN);
	}
	sim_kern_wakeup(m);
}

void sim_kern_complete(struct sim_mirror *m, uint32_t bio)
{
	struct sim_bio *b = &m->nd->bio[bio];
	uint32_t app = b->app;
	uint64_t ver = b->ver;

	b->is_used = false;
	CM_ASSERT(m->io_count);
	m->io_count--;
	if (app < SIM_APPS)
		sim_app_done(m->nd, app, ver);
}

void sim_kern_error(struct sim_mirror *m, uint32_t bio)
{
	struct sim_bio *b = &m->nd->bio[bio];

	if (b->app < SIM_APPS) {
		check_io_error(m);
		sim_app_error(m->nd, b->app);
	}
	b->app = SIM_APPS;
	if (b->is_write)
		rh_dec(m, region_of(m, bio));
	sim_kern_complete(m, bio);
}

static void bio_end(struct sim_mirror *m, uint32_t bio)
{
	if (m->nd->bio[bio].is_write)
		rh_dec(m, region_of(m, bio));
	sim_kern_complete(m, bio);
}

/* ---- the region hash ---- */

/* To a state that the checks look at. */
static void rh_odd(struct sim_mirror *m, uint32_t region, enum sim_rh state)
{
	m->rh[region].state = state;
	m->rh_odd |= 1ull << region;
}

static struct sim_rhe *rh_find(struct sim_th *th, struct sim_mirror *m, uint32_t region)
{
	struct sim_rhe *e = &m->rh[region];
	int in_sync;

	if (e->state != RH_ABSENT)
		return e;
	in_sync = sim_mutant(m->nd->s, MUT_ONE_QUESTION, 1) || sim_log_in_sync(th, m, region);
	memset(e, 0, sizeof(*e));
	if (!in_sync) {
		rh_odd(m, region, RH_NOSYNC);
		return e;
	}
	e->state = RH_CLEAN;
	rh_list(m, region, RL_CLEAN);
	return e;
}

static enum sim_rh rh_state(struct sim_th *th, struct sim_mirror *m, uint32_t region)
{
	if (m->rh[region].state != RH_ABSENT)
		return m->rh[region].state;
	return sim_log_in_sync(th, m, region) == 1 ? RH_CLEAN : RH_NOSYNC;
}

static void rh_inc(struct sim_th *th, struct sim_mirror *m, uint32_t region)
{
	struct sim_rhe *e = rh_find(th, m, region);

	e->pending++;
	if (e->state != RH_CLEAN)
		return;
	e->state = RH_DIRTY;
	rh_list(m, region, RL_NONE);
	CM_ASSERT(m->mark_count < CM_ARRAY_COUNT(m->mark));
	m->mark[m->mark_count++] = region;
}

static void clear_region(struct sim_mirror *m, uint32_t region)
{
	CM_ASSERT(m->clear_count < CM_ARRAY_COUNT(m->clear));
	m->clear[m->clear_count++] = region;
}

static void complete_resync_work(struct sim_th *th, struct sim_mirror *m, uint32_t region,
				 struct sim_bl *delayed, bool success)
{
	sim_log_set_sync(th, m, region, success);
	while (delayed->n)
		sim_kern_queue(m, bl_pop(delayed));
	m->recovery_in_flight--;
	m->recovery_count++;
	sim_mark(m->nd->s, success ? MARK_copies_done : MARK_failed_copies);
}

static void update_states(struct sim_th *th, struct sim_mirror *m)
{
	uint32_t recovered[SIM_REGIONS_MAX], k = 0, r;
	struct sim_bl clean = m->clean, delayed;
	bool success = true;

	for (r = 0; r < m->nd->s->region_count; r++) {
		struct sim_rhe *e = &m->rh[r];

		if (e->state != RH_ABSENT && e->list == RL_CLEAN) {
			e->state = RH_ABSENT;
			rh_list(m, r, RL_NONE);
		} else if (e->state != RH_ABSENT &&
			   (e->list == RL_RECOVERED || e->list == RL_FAILED)) {
			success = e->list == RL_RECOVERED;
			recovered[k++] = r;
			delayed = bl_take(&e->delayed);
			e->state = RH_ABSENT;
		}
	}
	CM_ASSERT(k <= 1);		/* MAX_RECOVERY */
	if (k) {
		if (success)
			clear_region(m, recovered[0]);
		complete_resync_work(th, m, recovered[0], &delayed, success);
	}
	while (clean.n && sim_mutant(m->nd->s, MUT_CLEARS_TURNED, 1))
		clear_region(m, bl_pop(&clean));
	while (clean.n)			/* the newest first; the log turns them round */
		clear_region(m, clean.v[--clean.n]);
	(void)sim_log_flush(th, m);	/* its result is ignored there too */
}

/* ---- recovery ---- */

static int recovery_prepare(struct sim_th *th, struct sim_mirror *m)
{
	struct sim *s = m->nd->s;
	struct sim_rhe *e;
	uint64_t region = 0;
	int r = sim_log_get_work(th, m, &region);

	if (r <= 0)
		return r;
	if (region >= s->region_count) {
		sim_fail(s, "kernel", "node %u: work on region %llu", m->nd->nr + 1,
			 (unsigned long long)region);
		return 0;
	}
	e = rh_find(th, m, (uint32_t)region);
	rh_odd(m, (uint32_t)region, RH_RECOVERING);
	rh_list(m, (uint32_t)region, e->pending ? RL_NONE : RL_QUIESCED);
	return 1;
}

struct copy_at {
	uint64_t ver;
};

static void copy_write_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_mirror *m = &s->node[ev->node].mirror[ev->b >> 32];
	const struct sim_rhe *e = &m->rh[(uint32_t)ev->b / SIM_PER_REGION];

	if (m->is_used && m->gen == ev->gen)
		for_each_leg(leg, e->copy_legs)
			sim_leg_write(m, leg, (uint32_t)ev->b, ev->a, true, e->copy_source);
}

/* Ends each write that would have followed, with an error on the source. */
static void copy_read_failed(struct sim_mirror *m, uint32_t block)
{
	const struct sim_rhe *e = &m->rh[block / SIM_PER_REGION];
	struct sim_legw w = { .is_copy = true, .is_error = true, .leg = e->copy_source,
			      .block = block };

	for (int left = __builtin_popcount(e->copy_legs); left; left--)
		(m->is_target ? sim_target_leg_done : sim_kern_leg_done)(m, &w);
}

/* kcopyd reads now and writes later. */
static void copy_read_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_mirror *m = &s->node[ev->node].mirror[ev->b >> 32];
	uint32_t source = m->rh[(uint32_t)ev->b / SIM_PER_REGION].copy_source;
	struct sim_ev *next;

	if (!m->is_used || m->gen != ev->gen)
		return;
	if (array_fails(m->nd, source, false)) {
		copy_read_failed(m, (uint32_t)ev->b);
		return;
	}
	next = sim_after(s, sim_between(s, 100, 5000), copy_write_ev);
	sim_chan(next, CHAN_COPY, (uint32_t)ev->b);
	next->node = ev->node;
	next->gen = ev->gen;
	next->a = s->leg[source].cur[(uint32_t)ev->b];
	next->b = ev->b;
}

void sim_kern_copy(struct sim_mirror *m, uint32_t region)
{
	struct sim *s = m->nd->s;
	uint32_t legs = table_copy_legs(m) & ~move_skipped_legs(m, region), i;

	m->rh[region].copy_source = (uint8_t)table_source(m);
	m->rh[region].copy_legs = (uint8_t)legs;
	sim_trace(s, m->nd, "copies region %u from leg %u to legs 0x%x", region,
		  m->rh[region].copy_source, legs);
	check_copy_needed(m, region);
	sim_mark(s, MARK_copies);
	m->rh[region].list = RL_NONE;
	m->rh[region].is_copying = true;
	m->copy_region = region;
	m->copies_left = SIM_PER_REGION * (uint32_t)__builtin_popcount(legs);
	m->copy_failed = false;
	for (i = 0; i < SIM_PER_REGION; i++) {
		struct sim_ev *ev = sim_after(s, sim_between(s, 100, 5000), copy_read_ev);

		sim_chan(ev, CHAN_COPY, region * SIM_PER_REGION + i);
		ev->node = m->nd->nr;
		ev->gen = m->gen;
		ev->b = (uint64_t)m->nr << 32 | (region * SIM_PER_REGION + i);
	}
}

static void do_recovery(struct sim_th *th, struct sim_mirror *m)
{
	struct sim *s = m->nd->s;
	uint32_t r;

	m->recovery_in_flight++;
	while (m->recovery_count > 0) {
		m->recovery_count--;
		m->recovery_in_flight++;
		if (recovery_prepare(th, m) <= 0) {
			m->recovery_in_flight--;
			m->recovery_count++;
			break;
		}
	}
	m->recovery_in_flight--;
	for (r = 0; r < s->region_count; r++)
		if (m->rh[r].state == RH_RECOVERING && m->rh[r].list == RL_QUIESCED)
			sim_kern_copy(m, r);
	if (!m->is_in_sync && sim_log_sync_count(th, m) == s->region_count) {
		m->is_in_sync = true;
		m->has_lost_error |= !s->stream && m->leg_failure && !m->rh_odd;
		m->leg_failure = false;		/* reset_ms_flags() */
		m->error_legs = 0;
	}
}

/* ---- reads ---- */

/* read_callback(). Without the default leg, the next pass decides whether another will do. */
static void read_failed(struct sim_mirror *m, uint32_t bio, uint32_t leg)
{
	sim_mark(m->nd->s, MARK_reads_retried);
	layout_legs_failed(m, leg_bit(leg), false);
	sim_kern_queue(m, bio);
}

static void read_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_mirror *m = &s->node[ev->node].mirror[ev->b >> 32];
	uint32_t bio = (uint32_t)ev->b, leg;
	struct sim_bio *b;

	if (!m->is_used || m->gen != ev->gen)
		return;
	b = &m->nd->bio[bio];
	leg = layout_read_leg(m, (uint32_t)ev->a);
	if (array_fails(m->nd, leg, false)) {
		(m->is_target ? sim_target_read_failed : read_failed)(m, bio, (uint32_t)ev->a);
		return;
	}
	if (m->new_legs & leg_bit(leg) &&
	    check_block_differs(s, b->block, leg_bit(leg) | leg_bit(m->layout.source))) {
		sim_mark(s, MARK_gap_g5);	/* the application must not use this result */
		sim_kern_error(m, bio);
		return;
	}
	check_source_used(s, m->is_target ? b->source : leg);
	b->ver = s->leg[leg].cur[b->block];
	sim_trace(s, m->nd, "reads block %u version %lld from leg %u", b->block, (long long)b->ver,
		  leg);
	if (b->app < SIM_APPS && sim_mutant(s, MUT_STALE_READ, 50))
		b->ver--;
	bio_end(m, bio);
}

void sim_kern_read(struct sim_mirror *m, uint32_t bio, uint32_t leg)
{
	struct sim *s = m->nd->s;
	struct sim_ev *ev = sim_after(s, sim_between(s, 100, 3000), read_ev);

	sim_mark(s, MARK_reads);
	sim_chan(ev, CHAN_READ, m->nd->nr * SIM_BIOS + bio);
	ev->node = m->nd->nr;
	ev->gen = m->gen;
	ev->a = leg;
	ev->b = (uint64_t)m->nr << 32 | bio;
}

static void do_reads(struct sim_th *th, struct sim_mirror *m, struct sim_bl *reads)
{
	while (reads->n) {
		uint32_t bio = bl_pop(reads);
		enum sim_rh state = rh_state(th, m, region_of(m, bio));
		uint32_t leg = layout_choose(m, state == RH_CLEAN || state == RH_DIRTY);

		if (leg == LEGS_MAX)
			sim_kern_error(m, bio);
		else
			sim_kern_read(m, bio, leg);
	}
}

/* ---- writes ---- */

void sim_kern_leg_done(struct sim_mirror *m, const struct sim_legw *w)
{
	if (w->is_error && !w->is_copy && m->nd->bio[w->bio].is_remapped) {
		sim_kern_error(m, w->bio);
		return;
	}
	if (w->is_error)
		layout_legs_failed(m, leg_bit(w->leg), true);
	if (w->is_copy) {
		struct sim_rhe *e = &m->rh[m->copy_region];

		m->copy_failed |= w->is_error;
		m->leg_failure |= w->is_error;
		if (--m->copies_left)
			return;
		e->is_copying = false;
		e->copy_source = e->copy_legs = 0;
		e->list = m->copy_failed ? RL_FAILED : RL_RECOVERED;
		sim_kern_wakeup(m);
		return;
	}
	m->nd->bio[w->bio].has_failed |= w->is_error;
	if (--m->nd->bio[w->bio].legs_left)
		return;
	if (!m->nd->bio[w->bio].has_failed) {
		bio_end(m, w->bio);
		return;
	}
	sim_mark(m->nd->s, MARK_leg_errors);	/* write_callback(), fail_mirror() */
	m->leg_failure = true;
	sim_bl_add(&m->failures, w->bio);
	sim_kern_wakeup(m);
}

static void flushed(struct sim *s, const struct sim_ev *ev)
{
	struct sim_mirror *m = &s->node[ev->node].mirror[ev->b];
	uint32_t errors = sim_legs_flush_errors(ev);

	if (!m->is_used || m->gen != ev->gen)
		return;
	if (m->is_target) {
		sim_target_flushed(m, (uint32_t)ev->a, errors);
	} else if (errors) {
		layout_legs_failed(m, errors, true);
		sim_bl_add(&m->failures, (uint32_t)ev->a);
		sim_kern_wakeup(m);
	} else {
		bio_end(m, (uint32_t)ev->a);
	}
}

void sim_kern_write(struct sim_mirror *m, uint32_t bio)
{
	struct sim_bio *b = &m->nd->bio[bio];
	uint32_t legs = table_written(m);

	if (m->is_target) {
		legs &= ~(m->km.failed_legs | b->reached_legs);
		b->reached_legs |= (uint8_t)legs;
	}
	if (b->is_flush) {
		sim_mark(m->nd->s, MARK_flushes);
		sim_legs_flush_start(m->nd, legs, m->gen, bio, m->nr, flushed);
		return;
	}
	sim_mark(m->nd->s, MARK_writes);
	b->legs_left = (uint32_t)__builtin_popcount(legs);
	for_each_leg(leg, legs)
		sim_leg_write(m, leg, b->block, b->ver, false, bio);
}

static void do_write_nosync(struct sim_mirror *m, uint32_t bio)
{
	sim_mark(m->nd->s, MARK_nosync_writes);
	m->nd->bio[bio].legs_left = 1;
	m->nd->bio[bio].is_remapped = true;
	sim_leg_write(m, m->default_leg, m->nd->bio[bio].block, m->nd->bio[bio].ver, false, bio);
}

static struct sim_bl *classify(struct sim_th *th, struct sim_mirror *m, uint32_t bio,
			       struct sim_bl *sync, struct sim_bl *nosync, struct sim_bl *recover_,
			       struct sim_bl *requeue)
{
	uint32_t region = region_of(m, bio);

	if (m->nd->bio[bio].is_flush)
		return sync;
	if (sim_log_is_remote(th, m, region))
		return requeue;
	switch (rh_state(th, m, region)) {
	case RH_CLEAN:
	case RH_DIRTY:
		return sync;
	case RH_RECOVERING:
		return recover_;
	default:
		return nosync;
	}
}

static void dispatch(struct sim_th *th, struct sim_mirror *m, struct sim_bl *sync,
		     struct sim_bl *nosync, struct sim_bl *recover_)
{
	while (sync->n) {
		uint32_t bio = bl_pop(sync);

		if (m->log_failure) {
			sim_bl_add(&m->failures, bio);
			sim_kern_wakeup(m);
		} else {
			sim_kern_write(m, bio);
		}
	}
	while (recover_->n) {
		uint32_t bio = bl_pop(recover_);

		sim_mark(m->nd->s, MARK_delayed_bios);
		sim_bl_add(&rh_find(th, m, region_of(m, bio))->delayed, bio);
	}
	while (nosync->n) {
		uint32_t bio = bl_pop(nosync);

		if (m->has_lost_error && !m->leg_failure)
			sim_mark(m->nd->s, MARK_gap_g19);
		if (m->leg_failure || m->has_lost_error) {
			sim_bl_add(&m->failures, bio);
			sim_kern_wakeup(m);
		} else {
			do_write_nosync(m, bio);
		}
	}
}

static void do_writes(struct sim_th *th, struct sim_mirror *m, struct sim_bl *writes)
{
	struct sim_bl sync = { 0 }, nosync = { 0 }, recover_ = { 0 }, requeue = { 0 };
	uint32_t i;

	if (!writes->n)
		return;
	while (writes->n) {
		uint32_t bio = bl_pop(writes);

		sim_bl_add(classify(th, m, bio, &sync, &nosync, &recover_, &requeue), bio);
	}
	m->pass.has_judged = true;
	if (requeue.n) {
		while (requeue.n)
			sim_bl_add(&m->writes, bl_pop(&requeue));
		sim_kern_wakeup_later(m);
	}
	for (i = 0; i < sync.n; i++)
		if (!m->nd->bio[sync.v[i]].is_flush)
			rh_inc(th, m, region_of(m, sync.v[i]));
	for (i = 0; i < nosync.n; i++)
		rh_inc(th, m, region_of(m, nosync.v[i]));
	if (sim_log_flush(th, m))
		m->log_failure = true;
	dispatch(th, m, &sync, &nosync, &recover_);
}

/* dm_rh_mark_nosync() */
static void mark_nosync(struct sim_th *th, struct sim_mirror *m, uint32_t region)
{
	struct sim_rhe *e;
	bool was_recovering;

	sim_log_set_sync(th, m, region, false);
	e = rh_find(th, m, region);
	was_recovering = e->state == RH_RECOVERING;
	rh_odd(m, region, RH_NOSYNC);
	if (was_recovering)
		complete_resync_work(th, m, region, &e->delayed, false);
}

/* dm_wq_work(): what came back goes out again, as long as that is allowed. */
static void dm_work_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_node *nd = &s->node[ev->node];

	while (nd->boot == ev->gen && nd->live >= 0 && !nd->is_suspended && nd->deferred.n)
		sim_kern_map(nd, bl_pop(&nd->deferred));
}

/*
 * hold_bio(): held until a suspend; then, noflush, back to dm. Until the suspend has come to stop
 * all I/O, dm sends it again, and it fails again: the daemon hears of it once more.
 */
static void hold_bio(struct sim_mirror *m, uint32_t bio)
{
	if (!m->has_suspend) {
		sim_bl_add(&m->holds, bio);
		return;
	}
	if (m->nd->bio[bio].is_write)
		rh_dec(m, region_of(m, bio));
	sim_kern_requeue(m, bio);
}

void sim_kern_requeue(struct sim_mirror *m, uint32_t bio)
{
	struct sim_node *nd = m->nd;
	struct sim_ev *ev;

	m->io_count--;
	nd->bio[bio].has_failed = false;
	bl_add_head(&nd->deferred, bio);
	/* A timer: without time going by, a small world would never get past this circle. */
	ev = sim_timer(nd->s, sim_between(nd->s, 1000, 2000), dm_work_ev);
	sim_chan(ev, CHAN_DM, nd->nr);
	ev->node = nd->nr;
	ev->gen = nd->boot;
}

void sim_kern_holds_end(struct sim_mirror *m)
{
	struct sim_bl holds = bl_take(&m->holds);

	while (holds.n)
		hold_bio(m, bl_pop(&holds));
}

static void do_failures(struct sim_th *th, struct sim_mirror *m, struct sim_bl *failures)
{
	while (failures->n) {
		uint32_t bio = bl_pop(failures);

		if (!m->log_failure) {
			m->is_in_sync = false;
			if (m->nd->bio[bio].is_write)
				mark_nosync(th, m, region_of(m, bio));
		}
		sim_mark(m->nd->s, MARK_held_bios);
		if (table_written(m) & ~m->error_legs)
			hold_bio(m, bio);
		else
			sim_kern_error(m, bio);
	}
}

void sim_kern_kmirrord(struct sim_th *th, void *arg)
{
	struct sim_mirror *m = arg;

	while (!m->is_dying) {
		if (!m->is_queued) {
			sim_th_block(th);
			continue;
		}
		m->is_queued = false;
		m->is_in_pass = true;
		m->pass.reads = bl_take(&m->reads);
		m->pass.writes = bl_take(&m->writes);
		m->pass.failures = bl_take(&m->failures);
		m->pass.has_read = m->pass.has_judged = false;
		if (sim_mutant(m->nd->s, MUT_WORK_FIRST, 1))
			do_recovery(th, m);
		update_states(th, m);
		if (m->nd->s->opts.mutant != MUT_WORK_FIRST)
			do_recovery(th, m);
		do_reads(th, m, &m->pass.reads);
		m->pass.has_read = true;
		do_writes(th, m, &m->pass.writes);
		do_failures(th, m, &m->pass.failures);
		m->is_in_pass = false;
		m->passes_awaited -= !!m->passes_awaited;
	}
	m->kmirrord = NULL;
}
