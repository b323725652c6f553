/* SPDX-License-Identifier: GPL-2.0-only */
/* legs_return.c - the coordinator leads a failed leg back to being current. */
#include "lib/core/cml_int.h"

#define BACKOFF_MIN_MS	2000u
#define BACKOFF_MAX_MS	120000u
#define FLAP_MS		600000u	/* a failure this soon after a return doubles the delay */

static void propose(struct cml *log, enum wire_leg_op op, uint32_t legs)
{
	if (op == WIRE_LEG_RETURN && (legs & legs_states(log)->untracked))
		op = WIRE_LEG_RETURN_UNTRACKED;
	log->legs.run.back.change_view = log->cmn->view_nr;
	legs_change_send(log, op, legs);
}

static bool may_decide(const struct cml *log)
{
	return log->legs.run.is_committed && legs_coordinates(log) && log->oos_ready &&
	       !log->log_failed && log->leave.step == CML_LEAVE_NONE &&
	       log->legs.run.back.change_view != log->cmn->view_nr && !cml_transfer_open(log) &&
	       !cml_unproven_count(log);
}

/* ---- failed to joining ---- */

void legs_backoff(struct cml *log, uint32_t nr)
{
	struct legs_backoff *backoff = &log->legs.backoff[nr];
	uint64_t now_ms = log->cmn->now_ms;

	if (!backoff->delay_ms || now_ms >= backoff->returned_ms + FLAP_MS)
		backoff->delay_ms = BACKOFF_MIN_MS;
	else if (2 * backoff->delay_ms < BACKOFF_MAX_MS)
		backoff->delay_ms *= 2;
	else
		backoff->delay_ms = BACKOFF_MAX_MS;
	backoff->due_ms = now_ms + backoff->delay_ms;
}

uint32_t legs_unreached_by(const struct cml *log, uint32_t nr)
{
	for (const struct cml_mem *mem = log->mem; mem < log->mem + CMN_NODES_MAX; mem++)
		if (mem->is_used && (mem->leg_ack.gen != legs_states(log)->gen ||
				     !(mem->leg_ack.reachable & leg_bit(nr))))
			return mem->nodeid;
	return 0;
}

static bool check_start(struct cml *log, uint32_t nr, uint32_t place)
{
	struct cml_io *io = cml_io_get(log, CML_IO_CHECK, legs_record_arg(nr, place));

	if (!io)
		return false;
	log->legs.run.back.check_gen = legs_states(log)->gen;
	cml_io_read(log, io, leg_record_off(&log->geom, place));
	return true;
}

/* The leg keeps its record, which decides how it returns the next time. */
static void return_cancel(struct cml *log, uint32_t nr)
{
	log->legs.run.back.cancel_view = log->cmn->view_nr;
	legs_change_send(log, WIRE_LEG_FAIL, leg_bit(nr));
}

/* A RETURN can be delayed for long, and until its delivery no node would notice a restore. */
bool legs_return_verify(struct cml *log)
{
	const struct leg_states *states = legs_states(log);
	const struct legs_return *back = &log->legs.run.back;
	uint32_t legs = states->joining & ~states->committed & ~states->untracked &
			log->legs.set.images & log->legs.set.logs & ~back->verified;
	uint32_t nr = leg_next(legs, 0);

	if (!legs || back->cancel_view == log->cmn->view_nr || cml_io_has(log, CML_IO_CHECK))
		return !legs;
	/* All buffers may be taken by writes that wait for this commit. */
	if (!check_start(log, nr, 0) && legs_is_removing(log))
		return_cancel(log, nr);
	return false;
}

/* @own is the record on the leg's log copy. */
static enum wire_leg_op return_op(const struct cml *log, uint32_t nr, const struct leg_states *own)
{
	struct legs_survey survey = { .running = legs_states(log), .returning = leg_bit(nr) };
	struct legs_choice choice;

	survey.record[nr] = *own;
	(void)legs_admit(&log->legs.set, &survey, &choice);
	if (choice.diverged)
		return WIRE_LEG_DIVERGED;
	return choice.restored ? WIRE_LEG_RETURN_UNTRACKED : WIRE_LEG_RETURN;
}

void legs_check_done(struct cml *log, const struct cml_io *io, int result)
{
	const struct leg_states *states = legs_states(log);
	uint32_t nr = legs_record_arg_leg(io->arg);
	bool is_joining = states->joining & leg_bit(nr);
	struct leg_states own = { 0 };
	struct leg_record record;

	if (!(is_joining ? legs_coordinates(log) : may_decide(log)) ||
	    log->legs.run.back.check_gen != states->gen)
		return;
	if (!result && !leg_record_decode(io->page, log->cfg.uuid, &record)) {
		(void)leg_record_map(&record, &log->legs.set, &own);
	} else if (io->arg == legs_record_arg(nr, 0)) {
		if (!check_start(log, nr, 1) && is_joining)
			return_cancel(log, nr);
		return;
	}
	if (is_joining && !result && return_op(log, nr, &own) == WIRE_LEG_RETURN)
		log->legs.run.back.verified |= leg_bit(nr);
	else if (is_joining)
		return_cancel(log, nr);
	else if (result)
		legs_backoff(log, nr);
	else if (legs_returnable(log) & leg_bit(nr))
		propose(log, return_op(log, nr, &own), leg_bit(nr));
}

/* Returns whether a leg is on its way back. */
static bool return_pump(struct cml *log)
{
	const struct leg_states *states = legs_states(log);
	const struct leg_set *set = &log->legs.set;

	for_each_leg(nr, leg_set_all(set) & ~states->live & ~states->offline) {
		if (log->cmn->now_ms < log->legs.backoff[nr].due_ms || legs_unreached_by(log, nr))
			continue;
		/* Our own acknowledgement may be older than what clvmd has said. */
		if (!(legs_returnable(log) & ~legs_uncompared(log) & leg_bit(nr)))
			continue;
		if (!(set->images & set->logs & leg_bit(nr)))
			propose(log, WIRE_LEG_RETURN, leg_bit(nr));
		else if (!cml_io_has(log, CML_IO_CHECK))
			(void)check_start(log, nr, 0);
		return true;
	}
	return false;
}

/* ---- joining to rebuilding ---- */

static bool all_feed_joining(const struct cml *log)
{
	for (const struct cml_mem *mem = log->mem; mem < log->mem + CMN_NODES_MAX; mem++)
		if (mem->is_used &&
		    (mem->leg_ack.gen != legs_states(log)->gen || !mem->leg_ack.is_joined))
			return false;
	for (uint32_t slot = 0; slot < DISK_SLOTS_MAX; slot++)
		if (log->merge[slot].state != CML_MERGE_NONE)
			return false;
	return true;
}

/* The pages of all unused slots, then the invalidation marker. Members write their own slots. */
static bool block_write(struct cml *log, uint32_t nr)
{
	uint32_t slot = nr / log->geom.map_pages, page_nr = nr % log->geom.map_pages;
	bool is_marker = slot == log->geom.slot_count;
	struct cml_io *io;

	if (!is_marker && log->slots[slot].state == DISK_SLOT_RUNNING)
		return true;
	io = cml_io_get(log, CML_IO_COPY, slot << 16 | page_nr);
	if (!io)
		return false;
	if (is_marker)
		disk_classic_encode(&log->geom, 0, &log->oos, true, log->epoch, log->cfg.uuid,
				    io->page);
	else
		cml_page_encode(log, slot, page_nr, NULL, io->page);
	cml_io_write(log, io, is_marker ? 0 : disk_slot_off(&log->geom, slot, page_nr));
	return true;
}

/* Returns true once the joining log copies are complete. */
static bool log_copy(struct cml *log)
{
	uint32_t blocks = log->geom.slot_count * log->geom.map_pages + 1;
	struct legs_return *back = &log->legs.run.back;

	if (!(legs_states(log)->joining & log->legs.set.logs))
		return true;
	if (back->copy_gen != legs_states(log)->gen) {
		if (cml_io_has(log, CML_IO_COPY))
			return false;
		back->copy_gen = legs_states(log)->gen;
		back->copy_next = 0;
		cml_oos_all_wanted(log);
		cml_sb_changed(log);
	}
	while (back->copy_next < blocks && block_write(log, back->copy_next))
		back->copy_next++;
	return back->copy_next == blocks && !cml_io_has(log, CML_IO_COPY) &&
	       cml_pages_are_written(&log->oos_pages) && cml_sb_is_durable(log);
}

/* ---- rebuilding to current ---- */

static uint32_t caught_up(const struct cml *log)
{
	uint32_t legs = legs_rebuilding(legs_states(log)) & ~leg_set_temporary(&log->legs.set);

	if (legs && (log->oos_count || cml_has_claims(log)))
		legs &= ~log->legs.set.images;
	return legs;
}

void legs_return_pump(struct cml *log)
{
	const struct leg_states *states = legs_states(log);
	struct legs_return *back = &log->legs.run.back;

	if (states->current == leg_set_all(&log->legs.set))
		return;
	if (!may_decide(log) || return_pump(log) || (states->joining && !all_feed_joining(log))) {
		back->copy_gen = 0; /* slots may change hands before it goes on */
		return;
	}
	if (states->joining) {
		if (log_copy(log) && cml_oos_is_durable(log))
			propose(log, WIRE_LEG_REBUILD, states->joining);
	} else if (caught_up(log)) {
		propose(log, WIRE_LEG_PROMOTE, caught_up(log));
	}
}
