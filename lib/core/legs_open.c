/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_open.c - two further steps of the first member (cml_open.c). It reads the leg records before
 * anything else, and writes the first generation before anything else.
 */
#include "lib/core/cml_int.h"

#include <string.h>

static void refuse(struct cml *log, enum leg_refusal refusal)
{
	static const char *const text[] = {
		[LEG_REFUSAL_STALE] = "no visible leg is current; restore the missing leg",
		[LEG_REFUSAL_NO_WITNESS] = "the mirror may have run on a missing leg; restore it",
		[LEG_REFUSAL_DIVERGED] = "the log does not tell which leg is current; force one",
		[LEG_REFUSAL_NO_LOG] = "the log device cannot be read; repair it",
		[LEG_REFUSAL_OTHER] =
			"the log was written by a later version of cmirror; update it here",
	};

	log->legs.run = (struct legs_run){ 0 };
	if (log->cfg.is_core && cml_is_replayed(log)) {
		/* A running table cannot be refused, and no probe of a log device starts again. */
		cml_state_set(log, CML_ST_OPENING, text[refusal]);
		legs_open_start(log);
		return;
	}
	log->open.step = cml_give_up(log, refusal, text[refusal]);
}

void legs_open_start(struct cml *log)
{
	struct cml_legs *legs = &log->legs;

	memset(&legs->open, 0, sizeof(legs->open));
	legs->run = (struct legs_run){ .unwritable = legs->run.unwritable };
	log->open.step = CML_OPEN_READ_LEGS;
}

void legs_survey_done(struct cml *log, const struct cml_io *io, int result)
{
	uint32_t nr = legs_record_arg_leg(io->arg);
	struct legs_open *open = &log->legs.open;
	struct leg_record record;
	int r;

	if (log->open.step != CML_OPEN_READ_LEGS || result)
		return;
	open->readable |= leg_bit(nr);
	r = leg_record_decode(io->page, log->cfg.uuid, &record);
	open->has_newer_version |= r == CM_E_DISK_VERSION;
	if (!r)
		legs_survey_add_place(&open->survey, &log->legs.set, nr, io->arg % 2, &record);
}

/* A linear LV that moves has a core log too, but no choice of a source. */
static bool has_several_legs_in_core(const struct cml *log)
{
	return log->cfg.is_core && legs_are_several(leg_set_real(&log->legs.set));
}

static void survey_finish(struct cml *log)
{
	struct cml_legs *legs = &log->legs;
	struct legs_survey *survey = &legs->open.survey;

	survey->missing = legs->set.logs & ~legs->open.readable;
	survey->unwritable = legs->run.unwritable;
	if (legs->is_pinned) {
		survey->missing |= legs->pin.missing;
		survey->force = legs->pin.force;
		survey->witnesses = legs->pin.witnesses;
		survey->waives_witnesses = legs->pin.waives_witnesses;
		survey->marked = legs->pin.marked;
		survey->unvouched = legs->pin.unvouched;
		proxy_testify(log, &survey->witnesses);
	}
	if (log->cfg.is_core) {
		survey->marked = legs->run.marks.legs;
		survey->offline = legs->run.marks.offline;
		survey->missing |= legs->run.marks.missing;
	}
	if (has_several_legs_in_core(log) && (legs->has_run || cml_is_replayed(log)))
		legs_survey_add(survey, &legs->set, 0, &legs->witness);
	leg_witnesses_add(&survey->witnesses, &legs->set, &legs->witness);
	/* Nothing is committed without the acknowledgement of a node whose table runs. */
	if (legs->witness.count && cml_is_replayed(log))
		survey->witnesses.is_complete = true;
}

static void survey_pump(struct cml *log)
{
	struct cml_legs *legs = &log->legs;
	uint32_t *next = &log->open.page_nr;
	uint32_t copies = legs->set.logs & ~(legs->is_pinned ? legs->pin.missing : 0);
	enum leg_refusal refusal;

	for (; legs_record_arg_leg(*next) < legs->set.count; (*next)++) {
		struct cml_io *io;

		if (!(copies & leg_bit(legs_record_arg_leg(*next))))
			continue;
		io = cml_io_get(log, CML_IO_SURVEY, *next);
		if (!io)
			return;
		cml_io_read(log, io, leg_record_off(&log->geom, *next % 2));
	}
	if (cml_io_has(log, CML_IO_SURVEY))
		return;
	if (has_several_legs_in_core(log) && !legs_marks_await(log)) {
		cml_state_set(log, CML_ST_OPENING, "waits for clvmd to read the stale marks");
		if (!cml_is_resuming(log))	/* no answer will come, and others need the lock */
			log->open.step = CML_OPEN_STUCK;
		return;
	}
	*next = 0;
	survey_finish(log);
	refusal = legs_admit(&legs->set, &legs->open.survey, &legs->open.choice);
	if (refusal || legs->open.has_newer_version) {
		refuse(log, legs->open.has_newer_version ? LEG_REFUSAL_OTHER : refusal);
		return;
	}
	legs->run.states = legs->open.choice.states;
	legs->run.skipped = legs->open.choice.lost;
	cml_open_read(log);
}

static bool has_running_slot(const struct cml *log)
{
	for (uint32_t slot = 0; slot < DISK_SLOTS_MAX; slot++)
		if (log->slots[slot].state == DISK_SLOT_RUNNING)
			return true;
	return false;
}

/* A header knows nothing of the writes of a table that was already running. */
static bool header_counts(const struct cml *log)
{
	return log->open.classic.kind == DISK_CLASSIC_VALID && !cml_is_replayed(log);
}

/* The kernel's log stores its region count before any write, so later regions are unwritten. */
static bool are_all_written(const struct cml *log)
{
	const struct disk_classic *header = &log->open.classic;

	return header_counts(log) && (header->seal == DISK_SEAL_ALL ||
				      bits_next_set(&log->oos, 0) >= header->region_count);
}

/* Plain LVM leaves a valid header without a seal, and format 1 its own superblocks. */
static bool is_continuous(const struct cml *log)
{
	const struct cml_open *open = &log->open;

	for (uint32_t i = 0; i < 2; i++)
		if (!open->sb_result[i] && !open->sb[i].has_legs)
			return false;
	return log->legs.has_run || open->classic.kind == DISK_CLASSIC_POISONED ||
	       has_running_slot(log) || (header_counts(log) && open->classic.seal);
}

static bool had_record(const struct cml *log)
{
	const struct cml_open *open = &log->open;

	for (uint32_t i = 0; i < 2 && open->classic.kind == DISK_CLASSIC_POISONED; i++)
		if (!open->sb_result[i] && open->sb[i].has_legs)
			return true;
	return false;
}

/* Plain LVM would keep the flag, so it counts only in the change that adds the temporary leg. */
static bool are_equal(const struct cml *log)
{
	const struct cml_legs *legs = &log->legs;

	return log->open.classic.are_legs_equal && legs->has_run && !cml_is_replayed(log) &&
	       (legs->open.choice.added & leg_set_temporary(&legs->set)) &&
	       !legs->open.choice.lost && !has_running_slot(log);
}

static struct legs_log_facts facts_gather(const struct cml *log)
{
	if (log->cfg.is_core)
		return (struct legs_log_facts){
			.is_import = true, .is_clean = !log->oos_count, .is_continuous = true,
			.was_kept_active = true, .time_s = log->cmn->time_s,
		};
	return (struct legs_log_facts){
		.is_import = log->open.is_import,
		.is_clean = !log->oos_count && !has_running_slot(log),
		.is_continuous = is_continuous(log),
		.are_all_written = are_all_written(log),
		.is_sealed_new = header_counts(log) && log->open.classic.seal == DISK_SEAL_ALL,
		.was_kept_active = log->legs.has_run || cml_is_replayed(log),
		.had_record = had_record(log),
		.time_s = log->cmn->time_s,
	};
}

static void first_generation(struct cml *log)
{
	bool may_be_copying = has_running_slot(log) || (log->cfg.is_core && cml_is_replayed(log));
	struct legs_log_facts facts = facts_gather(log);
	struct cml_legs *legs = &log->legs;
	enum leg_refusal refusal = legs_first_generation(&legs->set, &facts, &legs->open.choice);

	if (refusal) {
		refuse(log, refusal);
		return;
	}
	legs->run.states = legs->open.choice.states;
	legs->run.are_equal = are_equal(log);
	/* No copy has the first leg as its target while that is current. */
	legs->run.has_unknown_copies = log->oos_count && may_be_copying &&
				       (legs->run.states.current & legs->set.images) != leg_bit(0);
	if (legs->open.choice.is_forced)
		cmn_journal(log->cmn, log, CMN_LG_WARN, "the administrator declares leg %u current",
			    leg_next(legs->open.survey.force, 0));
	for_each_leg(nr, legs->set.images & ~legs->run.states.live)
		cmn_journal(log->cmn, log, CMN_LG_WARN, "starting without leg %u", nr);
	/* A crash may have left the marker on only some copies. */
	if (log->open.step == CML_OPEN_SLOT && legs_are_several(legs->set.logs))
		log->open.step = CML_OPEN_WRITE_POISON;
	log->open.first_write = log->open.step;
	log->open.step = CML_OPEN_WRITE_LEGS;
}

void legs_open_pump(struct cml *log)
{
	struct cml_open *open = &log->open;

	if (open->step == CML_OPEN_READ_LEGS)
		survey_pump(log);
	if (!open->first_write && (open->step == CML_OPEN_WRITE_OOS || open->step == CML_OPEN_SLOT))
		first_generation(log);
	if (open->step != CML_OPEN_WRITE_LEGS || log->leave.step != CML_LEAVE_NONE ||
	    !legs_witness(log) || !legs_record_write(log, false))
		return;
	legs_recorded(&log->legs.run.states);
	open->step = open->first_write;
}

void legs_joined(struct cml *log, bool is_first)
{
	const struct leg_states *states = legs_states(log);

	log->legs.has_run = true;
	log->legs.pin.force = log->legs.pin.marked = log->legs.run.unwritable = 0;
	log->legs.run.tick.commit_ms = log->cmn->now_ms;
	if (is_first && (states->untracked & states->live))
		cml_oos_set_all(log);
}
