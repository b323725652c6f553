/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_barrier.c - a member acknowledges a generation only when it has reported the errors of all
 * I/O that it began before it.
 *
 * An array may report a lost cache to one flush only, on any node. A dirty bit is cleared after a
 * good flush and the commit of a later generation, so the leg has failed by then if it was to.
 */
#include "lib/core/cml_int.h"

static bool has_all_legs(const struct cml *log)
{
	return legs_states(log)->live == leg_set_all(&log->legs.set);
}

/* A failed log copy or untracked leg keeps no dirty bits, and the other legs can still differ. */
static bool clears_bits_degraded(const struct cml *log)
{
	return !has_all_legs(log) && !legs_track_missed(log) &&
	       legs_are_several(legs_states(log)->live & log->legs.set.images);
}

/* The commit of a failure awaits no I/O, which may hang on that leg. */
static bool is_needed(const struct cml *log)
{
	const struct legs_run *run = &log->legs.run;

	return !run->is_committed &&
	       (has_all_legs(log) || (run->tick.is_only_change && clears_bits_degraded(log)));
}

bool legs_barrier_was_skipped(const struct cml *log)
{
	return !log->legs.run.tick.is_only_change && clears_bits_degraded(log);
}

void legs_barrier_begin(struct cml *log)
{
	struct legs_barrier *barrier = &log->legs.barrier;

	barrier->last_old_flush = log->flush_id_last;
	barrier->old_flushes = barrier->flushes;
	for (struct cml_io *io = log->io; io < log->io + CML_IO_MAX; io++)
		io->is_old = io->is_write && io->kind != CML_IO_TEST;
}

void legs_barrier_flushed(struct cml *log, uint64_t id)
{
	struct legs_barrier *barrier = &log->legs.barrier;

	barrier->flushes--;
	barrier->old_flushes -= id <= barrier->last_old_flush;
}

uint64_t legs_barrier_for_kernel(const struct cml *log)
{
	return log->legs.barrier.kernel_has && is_needed(log) ? legs_states(log)->gen : 0;
}

static bool has_old_log_write(const struct cml *log)
{
	for (const struct cml_io *io = log->io; io < log->io + CML_IO_MAX; io++)
		if (io->is_used && io->is_old && io->pending && !io->is_late)
			return true;
	return false;
}

static bool has_unreported_error(const struct cml *log)
{
	const struct legs_member *member = &log->legs.run.member;

	return (member->errors & legs_states(log)->live & ~member->refused) &&
	       !legs_has_yielded(log);
}

bool legs_barrier_is_passed(const struct cml *log)
{
	uint64_t wanted = log->km.luid ? legs_barrier_for_kernel(log) : 0;

	if (!is_needed(log))
		return true;
	if (wanted && log->legs.run.member.kernel_barrier != wanted)
		return false;
	return !log->legs.barrier.old_flushes && !has_old_log_write(log) &&
	       !has_unreported_error(log);
}
