/* SPDX-License-Identifier: GPL-2.0-only */
/* legs_table.c - keeps dm-mirror's tables in step with the leg states, by means of pins. */
#include "lib/core/cml_int.h"

static bool is_equal(const struct leg_layout *a, const struct leg_layout *b)
{
	return a->legs == b->legs && a->source == b->source && a->write_only == b->write_only;
}

static bool is_wanted(const struct cml *log, const struct leg_layout *layout)
{
	struct leg_layout wanted = legs_layout(&log->legs.set, legs_states(log));

	return is_equal(layout, &wanted);
}

static bool runs(const struct cml *log, const struct cml_inst *inst)
{
	return inst->is_used && !inst->is_early && log->persist->inst[inst - log->inst].is_running;
}

static bool any_runs(const struct cml *log)
{
	for (uint32_t i = 0; i < CML_LUIDS_MAX; i++)
		if (runs(log, &log->inst[i]))
			return true;
	return false;
}

static bool runs_dm_mirror(const struct cml *log, const struct cml_inst *inst)
{
	return runs(log, inst) && inst->client == WIRE_CLIENT_CONNECTOR;
}

bool legs_tables_follow(const struct cml *log)
{
	const struct leg_layout *promise = &log->legs.run.promise;

	for (const struct cml_inst *inst = log->inst; inst < log->inst + CML_LUIDS_MAX; inst++) {
		if (runs_dm_mirror(log, inst) ? !is_wanted(log, &inst->layout) :
						runs(log, inst) && log->km.luid != inst->luid)
			return false;
	}
	/* A table of the previous cmirrord may not have shown itself yet. */
	if (log->cmn->orphan_count && !log->legs.has_seen_table)
		return false;
	return !promise->legs || is_wanted(log, promise);
}

bool legs_needs_table(const struct cml *log)
{
	for (const struct cml_inst *inst = log->inst; inst < log->inst + CML_LUIDS_MAX; inst++)
		if (runs_dm_mirror(log, inst) &&
		    (inst->is_barred || !is_wanted(log, &inst->layout)))
			return true;
	return false;
}

/* ---- starting and stopping ---- */

static bool is_promised(const struct cml *log, const struct cml_inst *inst)
{
	return is_equal(&inst->layout, &log->legs.run.promise);
}

bool legs_table_may_start(const struct cml *log, const struct cml_inst *inst)
{
	/* After a restart of cmirrord, only the witness tells a core log's current legs. */
	if (log->cfg.is_core && (!log->legs.run.member.has_witnessed || log->legs.is_witnessing))
		return false;
	return inst->client != WIRE_CLIENT_CONNECTOR || !legs_is_removing(log) ||
	       is_promised(log, inst) || any_runs(log);
}

/* No generation was committed past a table that has been running, unless its slot was lost. */
static void layout_check(struct cml *log, struct cml_inst *inst)
{
	const struct leg_states *states = legs_states(log);
	uint32_t needed = states->live & log->legs.set.images, stale = states->returned;

	if (inst->is_replay) {
		needed &= states->committed;
		stale = ~legs_written(states);
	}
	if (inst->layout.legs & ~inst->layout.write_only & stale)
		cmn_self_fence(log->cmn, "a table was resumed that reads a stale leg");
	else if (!(needed & ~inst->layout.legs) &&
		 (inst->is_replay || (states->current & leg_bit(inst->layout.source))))
		return;
	cmn_journal(log->cmn, log, CMN_LG_WARN, "the table has outdated legs; writes wait for "
		    "a new one (lvchange --refresh)");
	inst->is_barred = true;
}

static void pin_end(struct cml *log)
{
	log->legs.is_pinned = false;
	log->legs.run.promise = (struct leg_layout){ 0 };
}

void legs_table_starts(struct cml *log, struct cml_inst *inst)
{
	if (inst->is_early)
		return;
	log->legs.has_seen_table = true;
	inst->is_barred = false;
	if (inst->client == WIRE_CLIENT_CONNECTOR && !is_promised(log, inst))
		layout_check(log, inst);
	if (!inst->is_replay)
		pin_end(log);
}

/* The other members know our client from the JOIN, so a change of it needs a new one. */
static bool has_pinned_client(const struct cml *log)
{
	return cml_mem_find_c(log, log->cmn->cfg.nodeid)->client == log->legs.pin.client;
}

bool legs_table_stopped(struct cml *log)
{
	if (!log->legs.is_pinned || !log->slot_ready || !has_pinned_client(log))
		return false;
	if (log->unswept_failed || cml_has_nosync(log) || cml_has_failed_log(log))
		log->legs.run.missed.doubts++;
	log->unswept_failed = false;
	cml_work_stop(log);
	for (uint32_t i = 0; i < CML_WORKS; i++)
		log->work[i].is_kernels = false;
	return true;
}

/* ---- pins ---- */

static bool is_member(const struct cml *log)
{
	return cml_is_whole(log) && log->slot_ready && !log->is_unswept &&
	       log->leave.step == CML_LEAVE_NONE && cmn_can_serve(log->cmn);
}

enum cml_pin_state legs_pin_state(const struct cml *log)
{
	const struct cml_legs *legs = &log->legs;

	if (!legs->is_pinned)
		return legs->refusal ? CML_PIN_REFUSED : CML_PIN_NONE;
	if (!is_member(log) || (legs->pin.wants_layout && !legs->run.promise.legs))
		return CML_PIN_WAITING;
	return CML_PIN_READY;
}

/* The request vouches for a suspend, whose POSTSUSPEND may have been lost with a cmirrord. */
static void tables_suspended(struct cml *log)
{
	log->legs.has_seen_table = true;
	for (struct cml_inst *inst = log->inst; inst < log->inst + CML_LUIDS_MAX; inst++) {
		if (!runs_dm_mirror(log, inst))
			continue;
		inst->is_barred = log->unswept_failed = true;
		cml_inst_stopped(log, inst);
		cml_clear_all(log);
		if (!cml_is_whole(log) || !legs_table_stopped(log))
			log->is_unswept = true;
	}
}

bool legs_ignores_resume(const struct cml *log, const struct cml_inst *inst)
{
	if (!log->legs.is_pinned || inst->client != WIRE_CLIENT_CONNECTOR)
		return false;
	if (!log->legs.pin.wants_layout) /* a replay in the middle of its suspend */
		return inst->state == CML_INST_PRESUSPENDED;
	return inst->is_barred && !is_promised(log, inst);
}

/* A member that has joined with the module is never asked to resume after a merge (hazard L1). */
static void rejoin_for_dm_mirror(struct cml *log)
{
	if (log->legs.is_pinned && log->legs.pin.wants_layout && is_member(log) && !any_runs(log) &&
	    !has_pinned_client(log))
		log->is_unswept = true;
}

void legs_pin(struct cml *log, const struct cml_pin *pin)
{
	pin_end(log);
	log->legs.is_pinned = true;
	log->legs.pin = *pin;
	if (pin->wants_layout)
		tables_suspended(log);
	rejoin_for_dm_mirror(log);
	log->legs.refusal = LEG_REFUSAL_NONE;
	if (log->state == CML_ST_IDLE || log->state == CML_ST_REFUSED)
		cml_state_set(log, CML_ST_OPENING, "waits for the cluster");
}

void legs_witnesses_expire(struct cml *log)
{
	log->legs.pin.witnesses.is_complete = false;
	log->legs.pin.absent[0] = 0;
	log->legs.pin.waives_witnesses = false;
}

void legs_unpin(struct cml *log)
{
	if (!log->legs.is_pinned)
		return;
	pin_end(log);
	if (cml_is_whole(log) || cml_is_resuming(log) || log->leave.step != CML_LEAVE_NONE)
		return;
	/* Members that refuse our table never complete the join. */
	if (log->state == CML_ST_JOINING)
		cml_leave_start(log);
	else if (!log->join_sent && !cml_mem_find(log, log->cmn->cfg.nodeid))
		cml_state_set(log, CML_ST_IDLE, "");
}

void legs_pin_refuse(struct cml *log, enum leg_refusal refusal, const char *text)
{
	if (!log->legs.is_pinned || cml_is_replayed(log))
		return;
	cmn_journal(log->cmn, log, CMN_LG_WARN, "activation refused: %s", text);
	log->legs.refusal = refusal;
	log->legs.refusal_text = text;
	pin_end(log);
}

/* Its slot would be unreadable, which counts as all dirty. */
bool legs_pin_refuse_join(struct cml *log)
{
	const struct legs_survey survey = { .running = legs_states(log),
					    .missing = log->legs.pin.missing };
	struct legs_choice choice;

	if (!log->legs.is_pinned || any_runs(log) || !legs_admit(&log->legs.set, &survey, &choice))
		return false;
	legs_pin_refuse(log, LEG_REFUSAL_STALE, "this node sees no current leg; restore its paths");
	cml_leave_start(log);
	return true;
}

void legs_table_removed(struct cml *log)
{
	for (uint32_t i = 0; i < CML_LUIDS_MAX; i++)
		if (log->inst[i].is_used)
			return;
	legs_unpin(log);
}

/*
 * The commit waits for the suspend of an outdated table, which waits for that table's writes. So
 * these must not wait for the commit: refusing their marks makes dm-mirror hand them on.
 */
static void outdated_bar(struct cml *log)
{
	if (!legs_is_removing(log) && !log->legs.run.has_unknown_copies)
		return;
	for (struct cml_inst *inst = log->inst; inst < log->inst + CML_LUIDS_MAX; inst++)
		if (runs_dm_mirror(log, inst) && !is_wanted(log, &inst->layout))
			inst->is_barred = true;
}

void legs_table_pump(struct cml *log)
{
	struct cml_legs *legs = &log->legs;

	if (cml_open_has_failed(log))
		legs_pin_refuse(log, LEG_REFUSAL_NO_LOG, "the log device has failed; repair it");
	if (cml_is_whole(log))
		outdated_bar(log);
	rejoin_for_dm_mirror(log);
	if (legs->is_pinned && legs->pin.wants_layout && !legs->run.promise.legs &&
	    is_member(log) && !any_runs(log) && !legs_is_removing(log) &&
	    !(legs->run.member.errors & legs->run.states.live & legs->set.images))
		legs->run.promise = legs_layout(&legs->set, &legs->run.states);
}
