/* SPDX-License-Identifier: GPL-2.0-only */
/* module_legs.c - the module's side of CMIRROR_CMD_LEGS (kmod/uapi/cmirror.h). */
#include "test/sim/degraded.h"

static void tell(struct sim_mirror *m)
{
	m->km.ask |= CMIRROR_ASK_LEGS;
	sim_km_news(m);
}

bool module_awaits_tick(const struct sim_kmod *km)
{
	return km->legs.tick && km->legs.tick <= km->ticks_asked;
}

void module_tick_tell(struct sim_mirror *m)
{
	m->km.ask &= ~(CMIRROR_ASK_TICK | CMIRROR_ASK_TICK_NOW);
	if (!module_awaits_tick(&m->km))
		return;
	m->km.ask |= CMIRROR_ASK_TICK;
	sim_km_news(m);
}

static void barrier_begin(struct sim_mirror *m)
{
	m->km.ask &= ~CMIRROR_ASK_BARRIER;
	m->km.is_batch_old = m->km.is_batching;
	m->km.is_page_old = m->km.is_inflight;
	for (struct sim_bio *bio = m->nd->bio; bio < m->nd->bio + SIM_BIOS; bio++)
		bio->is_before_barrier = bio->is_started;
}

static bool has_older_io(const struct sim_mirror *m)
{
	for (const struct sim_bio *bio = m->nd->bio; bio < m->nd->bio + SIM_BIOS; bio++)
		if (bio->is_used && bio->is_started && bio->is_before_barrier)
			return true;
	return m->km.is_batch_old || m->km.is_page_old;
}

void module_barrier_update(struct sim_mirror *m)
{
	if (!m->km.legs.barrier || m->km.ask & CMIRROR_ASK_BARRIER ||
	    (!m->km.failed_legs && has_older_io(m) &&
	     !sim_mutant(m->nd->s, MUT_BARRIER_AT_ONCE, 1)))
		return;
	m->km.ask |= CMIRROR_ASK_BARRIER;
	sim_km_news(m);
}

void module_legs_set(struct sim_mirror *m, const struct kmod_legs *legs)
{
	struct sim *s = m->nd->s;
	struct sim_kmod *km = &m->km;
	uint32_t added = legs->joining & ~km->legs.joining;
	uint64_t tick = km->legs.tick;

	sim_trace(s, m->nd, "module: written 0x%x current 0x%x joining 0x%x retry 0x%x%s",
		  legs->written, legs->current, legs->joining, legs->retry,
		  legs->keep_marks ? ", keeps marks" : "");
	if ((legs->current | legs->joining) & ~legs->written ||
	    !(legs->current & s->set.images) || !(legs->written & arrays_with_record(s))) {
		sim_fail(s, "kernel", "node %u: invalid masks in LEGS", m->nd->nr + 1);
		return;
	}
	if ((km->legs.written ^ legs->written) & s->set.images)
		sim_km_claims_stop(m);
	if (km->legs.barrier != legs->barrier)
		barrier_begin(m);
	km->legs = *legs;
	if (legs->tick && legs->tick < tick)
		km->legs.tick = tick;
	if (legs->tick && sim_mutant(s, MUT_TICK_NOT_AWAITED, 1))
		km->legs.tick = 0;
	module_tick_tell(m);
	if (legs->keep_marks && sim_mutant(s, MUT_MARKS_NOT_KEPT, 1))
		km->legs.keep_marks = false;
	km->ask &= ~CMIRROR_ASK_LEGS;
	km->failed_legs &= legs->written;
	if (km->state == CMIRROR_RUNNING || km->state == CMIRROR_PRESUSPENDED)
		km->failed_legs &= ~legs->retry;
	km->abandoned_legs &= legs->written;
	km->joined_legs &= legs->joining;
	km->paged_legs &= legs->joining;
	km->page_joining &= legs->joining;
	if (added && (km->is_core || sim_mutant(s, MUT_JOINED_UNPAGED, 1)))
		km->paged_legs |= added;
	else if (added)
		km->is_wanted = true;
	for (struct sim_bio *bio = m->nd->bio; added && bio < m->nd->bio + SIM_BIOS; bio++)
		if (bio->is_started && bio->is_write)
			bio->older_than |= (uint8_t)added;
	module_joined_update(m);
	module_barrier_update(m);
	sim_kern_wakeup(m);
}

void module_legs_failed(struct sim_mirror *m, uint32_t legs)
{
	legs &= m->km.legs.written & ~m->km.failed_legs;
	if (!legs || sim_mutant(m->nd->s, MUT_FAILURE_UNREPORTED, 1))
		return;
	sim_trace(m->nd->s, m->nd, "module: legs 0x%x have failed", legs);
	sim_mark(m->nd->s, MARK_leg_errors);
	m->km.failed_legs |= legs;
	m->km.is_flushed = false;
	module_barrier_update(m);
	tell(m);
}

void module_joined_update(struct sim_mirror *m)
{
	uint32_t joined = m->km.paged_legs & ~m->km.joined_legs & ~m->km.failed_legs;

	for (uint32_t i = 0; joined && i < SIM_BIOS; i++)
		if (m->nd->bio[i].is_used)
			joined &= ~(uint32_t)m->nd->bio[i].older_than;
	for (uint32_t region = 0; joined && region < m->nd->s->region_count; region++)
		if (m->rh[region].is_copying)
			return;
	if (!joined)
		return;
	sim_trace(m->nd->s, m->nd, "module: legs 0x%x have joined", joined);
	m->km.joined_legs |= joined;
	tell(m);
}

uint32_t module_readable(const struct sim_mirror *m)
{
	struct sim *s = m->nd->s;
	uint32_t legs = m->km.legs.current;

	if (legs != m->km.legs.written && sim_mutant(s, MUT_READ_STALE_LEG, 1))
		legs = m->km.legs.written;
	return legs & s->set.images & ~m->km.failed_legs;
}

bool module_may_copy(const struct sim_mirror *m)
{
	return m->nd->has_daemon && !(m->km.failed_legs & table_written(m)) &&
	       legs_are_several(table_written(m));
}

/* ---- the slot page ---- */

/* Until cmirrord drops the failed copies or has them tried again. */
bool module_page_is_held(const struct sim_mirror *m)
{
	return m->km.failed_legs & m->nd->s->set.logs;
}

void module_page_submit(struct sim_mirror *m)
{
	struct sim *s = m->nd->s;
	struct sim_kmod *km = &m->km;

	km->page_legs = s->set.logs & km->legs.written;
	if (!km->page_legs)
		sim_fail(s, "kernel", "node %u: START came before LEGS", m->nd->nr + 1);
	if (sim_mutant(s, MUT_PAGE_TO_ONE_LOG, 1))
		km->page_legs &= -km->page_legs;
	km->page_left = km->page_legs;
	km->page_errors = 0;
	km->page_joining = km->legs.joining;
	for_each_leg(leg, km->page_legs)
		sim_disk_submit_kernel(m, leg, km->where.off, km->page);
}

bool module_page_done(struct sim_mirror *m, uint32_t leg, int result)
{
	struct sim_kmod *km = &m->km;

	if (result)
		km->page_errors |= leg_bit(leg);
	km->page_left &= ~leg_bit(leg);
	if (km->page_left)
		return false;
	km->page_legs = m->nd->s->set.logs & km->legs.written;
	km->page_errors &= km->page_legs;
	if (km->page_errors != km->page_legs)
		module_legs_failed(m, km->page_errors);
	if (!km->page_errors)
		km->paged_legs |= km->page_joining;
	module_joined_update(m);
	return true;
}
