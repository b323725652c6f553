/* SPDX-License-Identifier: GPL-2.0-only */
/* legs_commit.c - the coordinator makes a generation durable, and commits it. */
#include "lib/core/cml_int.h"

#include <string.h>

#define RECORD_PLACES 2u

bool legs_coordinates(const struct cml *log)
{
	return log->owns_oos && cml_is_coordinator(log) && cml_is_whole(log) &&
	       cmn_can_serve(log->cmn);
}

struct leg_record legs_record(const struct cml *log)
{
	struct leg_record record = { .count = log->legs.set.count, .states = *legs_states(log) };

	memcpy(record.id, log->legs.set.id, sizeof(record.id));
	return record;
}

bool legs_record_write(struct cml *log, bool is_final)
{
	struct legs_run *run = &log->legs.run;
	struct legs_commit *commit = &run->commit;
	struct leg_record record;
	struct cml_io *io;

	if (cml_io_has(log, CML_IO_RECORD) || log->log_failed || proxy_blocker(log))
		return false;
	if (log->cfg.is_core)
		return !is_final || !legs_is_removing(log) || legs_marks_await(log);
	if (commit->gen != run->states.gen || (is_final && !commit->is_final)) {
		commit->gen = run->states.gen;
		commit->is_final = is_final;
		commit->places_done = 0;
	}
	if (commit->places_done == RECORD_PLACES)
		return true;
	record = legs_record(log);
	if (commit->is_final)
		record.states.committed = record.states.live;
	io = cml_io_get(log, CML_IO_RECORD, commit->places_done);
	if (!io)
		return false;
	leg_record_encode(&record, log->cfg.uuid, io->page);
	cml_io_write(log, io, leg_record_off(&log->geom, commit->places_done));
	return false;
}

void legs_record_written(struct cml *log, const struct cml_io *io)
{
	struct legs_run *run = &log->legs.run;

	if (!run->commit.gen || run->commit.gen != run->states.gen)
		return;
	run->commit.places_done = io->arg + 1;
	if (run->commit.places_done == RECORD_PLACES)
		run->skipped = log->legs.set.logs & ~run->states.live;
}

uint32_t legs_commit_blocker(const struct cml *log, bool with_joiners)
{
	for (uint32_t slot = 0; slot < DISK_SLOTS_MAX; slot++) {
		enum cml_wait_cause cause = cml_merge_wait(log, slot);

		if (cause != CML_WAIT_NONE && cause != CML_WAIT_MERGE)
			return log->slots[slot].nodeid;
	}
	for (const struct cml_mem *mem = log->mem; mem < log->mem + CMN_NODES_MAX; mem++) {
		if (!mem->is_used || (mem->is_whole && mem->leg_ack.gen == legs_states(log)->gen))
			continue;
		if (mem->is_whole)
			return mem->nodeid;
		if (with_joiners &&
		    (mem->is_replay || cml_slot_of(log, mem->nodeid) != CML_NO_SLOT))
			return mem->nodeid;
	}
	return 0;
}

void legs_commit_pump(struct cml *log)
{
	struct legs_run *run = &log->legs.run;
	struct wire_msg msg = { .type = WIRE_LEG_COMMIT };

	if (run->is_committed ||
	    !(legs_coordinates(log) || legs_marks_are_overdue(log)) ||
	    run->commit.commit_view == log->cmn->view_nr ||
	    legs_commit_blocker(log, false) || !legs_return_verify(log))
		return;
	if (legs_commit_blocker(log, true)) {
		if (legs_is_removing(log))
			(void)legs_record_write(log, false);
		return;
	}
	if (!legs_record_write(log, true))
		return;
	run->commit.commit_view = log->cmn->view_nr;
	msg.u.leg_commit.gen = run->states.gen;
	cmn_send(log->cmn, log, &msg);
}
