/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_io.c - which log copies a request goes to, and what a failure of some of them means.
 *
 * A write counts once it is on every copy that is written, so a read needs only one complete copy.
 * The copies can differ in writes that never completed: a reader rewrites what it relies on.
 */
#include "lib/core/cml_int.h"

#include <errno.h>

/* The last current leg cannot fail, so the log works only if that leg's copy does. */
static uint32_t probed(const struct cml *log, uint32_t complete)
{
	uint32_t current = legs_states(log)->current & log->legs.set.images;

	return !legs_are_several(current) && (current & complete) ? current : complete;
}

uint32_t legs_io_copies(const struct cml *log, const struct cml_io *io)
{
	const struct legs_run *run = &log->legs.run;
	const struct leg_set *set = &log->legs.set;
	uint32_t complete = legs_complete_logs(set, &run->states) & ~run->skipped;

	if (io->kind == CML_IO_SURVEY || io->kind == CML_IO_CHECK)
		return leg_bit(legs_record_arg_leg(io->arg));
	if (io->kind == CML_IO_TEST)
		return leg_bit(io->arg);
	if (!complete) /* left over from a membership, or a probe before the first */
		return io->is_write ? io->sent : set->logs;
	switch (io->kind) {
	case CML_IO_PROBE:
		return probed(log, complete);
	case CML_IO_RECORD:
		return set->logs & run->states.live;
	case CML_IO_COPY:
		return set->logs & run->states.joining;
	case CML_IO_SLOT:
		return set->logs & legs_written(&run->states);
	default:
		if (!io->is_write)
			return complete;
		return set->logs & legs_written(&run->states) & ~run->skipped;
	}
}

uint32_t legs_io_next_read(const struct cml *log, const struct cml_io *io)
{
	uint32_t left = legs_io_copies(log, io) & ~io->failed;

	if (left & ~log->legs.run.member.errors)
		left &= ~log->legs.run.member.errors;
	return left & leg_bit(leg_next(left, 0));
}

bool legs_write_may_land(int error)
{
	return error == -ETIMEDOUT;
}

enum legs_io_verdict legs_write_failed(struct cml *log, uint32_t copies, int error)
{
	struct legs_run *run = &log->legs.run;
	bool is_opening = log->open.step != CML_OPEN_NONE, can_lose;

	if (!legs_are_several(log->legs.set.logs))
		return LEGS_IO_FAILED;
	if (!is_opening && log->has_tables) /* a joining node already writes its slot */
		legs_error(log, copies, legs_are_several(copies) ? 0 : error);
	can_lose = legs_can_lose(&log->legs.set, &run->states, copies | run->unwritable);
	if (can_lose && is_opening) {
		run->unwritable |= copies;
		cml_open_again(log);
		return LEGS_IO_DROPPED;
	}
	/* It keeps our slot and our lock until the copy is dropped or has taken the repetition. */
	if (legs_write_may_land(error))
		return LEGS_IO_HELD;
	/* The commit may be waiting for us to release the lock, or to leave. */
	if (!can_lose || log->log_failed || log->own_drop || log->leave.is_answered)
		return LEGS_IO_FAILED;
	/* After a yield the copies stay, so a coordinator has to hand over. */
	return legs_has_yielded(log) && cml_has_other_member(log) ? LEGS_IO_FAILED : LEGS_IO_HELD;
}
