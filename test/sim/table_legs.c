/* SPDX-License-Identifier: GPL-2.0-only */
/* table_legs.c - which legs a table reads, writes and copies. */
#include "test/sim/degraded.h"

uint32_t table_written(const struct sim_mirror *m)
{
	const struct sim *s = m->nd->s;

	if (m->is_target)
		return m->km.legs.written & s->set.images;
	return m->layout.legs ? m->layout.legs : s->set.images;
}

static uint32_t default_leg(const struct sim_mirror *m)
{
	if (!m->is_target)
		return m->default_leg;
	if (sim_mutant(m->nd->s, MUT_COPY_FROM_FIRST, 1))
		return leg_next(m->km.legs.written, 0);
	return leg_next(m->km.legs.current, 0);
}

uint32_t table_source(const struct sim_mirror *m)
{
	return layout_read_leg(m, default_leg(m));
}

/* A leg that is alone appears twice in the table, so it would be copied onto itself. */
uint32_t table_copy_legs(const struct sim_mirror *m)
{
	uint32_t legs = table_written(m);

	return legs_are_several(legs) ? legs & ~leg_bit(default_leg(m)) : legs;
}

uint32_t layout_read_leg(const struct sim_mirror *m, uint32_t leg)
{
	if (m->layout.write_only & leg_bit(leg) && !sim_mutant(m->nd->s, MUT_READ_WRITE_ONLY, 1))
		return m->layout.source;
	return leg;
}

/* choose_mirror() goes backwards from the default leg; those before it have all failed. */
uint32_t layout_choose(const struct sim_mirror *m, bool is_in_sync)
{
	uint32_t valid = table_written(m) & ~m->error_legs;

	if (valid & leg_bit(m->default_leg))
		return m->default_leg;
	return valid && is_in_sync ? 31 - (uint32_t)__builtin_clz(valid) : LEGS_MAX;
}

/* fail_mirror() */
void layout_legs_failed(struct sim_mirror *m, uint32_t legs, bool is_write)
{
	uint32_t valid;

	m->leg_failure = true;
	m->error_legs |= legs;
	m->unreported_legs |= is_write ? legs : legs & ~m->layout.write_only;
	valid = table_written(m) & ~m->error_legs;
	if (legs & leg_bit(m->default_leg) && m->is_in_sync && valid)
		m->default_leg = leg_next(valid, 0);
	sim_trace(m->nd->s, m->nd, "dm-mirror: legs 0x%x have failed, the default is %u",
		  m->error_legs, m->default_leg);
}
