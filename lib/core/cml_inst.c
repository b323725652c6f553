/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_inst.c - kernel instances (luids) of a log: CTR, RESUME, PRESUSPEND, POSTSUSPEND.
 *
 * A reload runs CTR(new), PRESUSPEND(old), POSTSUSPEND(old), RESUME(new), DTR(old): two luids of
 * one log exist for a while. The node joins the log's membership with the first RESUME and leaves
 * it in the POSTSUSPEND of the last.
 */
#include "lib/core/cml_int.h"

#include <string.h>

struct cml_inst *cml_inst_find(struct cml *log, uint64_t luid)
{
	uint32_t i;

	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (log->inst[i].is_used && log->inst[i].luid == luid)
			return &log->inst[i];
	return NULL;
}

bool cml_instance_known(const struct cml *log, uint64_t luid)
{
	uint32_t i;

	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (log->inst[i].is_used && log->inst[i].luid == luid)
			return true;
	return false;
}

static bool is_kept(const struct cml *log, uint32_t i, uint64_t luid)
{
	return log->persist->inst[i].is_used && log->persist->inst[i].luid == luid;
}

/* The place a former process of this boot kept for this luid, or a free one. */
static uint32_t place_find(const struct cml *log, uint64_t luid)
{
	uint32_t i;

	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (!log->inst[i].is_used && is_kept(log, i, luid))
			return i;
	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (!log->inst[i].is_used && !log->persist->inst[i].is_used)
			return i;
	for (i = 0; i < CML_LUIDS_MAX;
	     i++) /* kept for a luid that never came back: its table is gone */
		if (!log->inst[i].is_used)
			return i;
	return CML_LUIDS_MAX;
}

static bool is_run_elsewhere(const struct cml *log)
{
	const struct cmn_dir *dir = log->cmn ? cmn_dir_find(log->cmn, log->cfg.uuid) : NULL;

	return dir && cmn_dir_has_state(dir, log->cmn->cfg.nodeid);
}

int cml_instance_add(struct cml *log, uint64_t luid, const struct kabi_ctr *ctr,
		     struct cm_errmsg *err)
{
	struct cml_persist_inst *kept;
	struct cml_inst *inst;
	uint32_t i;

	if (ctr->region_count != log->region_count ||
	    ctr->region_size_sect != log->cfg.ctr.region_size_sect) {
		cm_err_set(err,
			   "log %s is in use with %llu regions of %u sectors, not %llu of %u; "
			   "deactivate the mirror everywhere first",
			   log->cfg.uuid, (unsigned long long)log->region_count,
			   log->cfg.ctr.region_size_sect, (unsigned long long)ctr->region_count,
			   ctr->region_size_sect);
		return -EBUSY;
	}
	if (cml_instance_known(log, luid))
		return 0;
	i = place_find(log, luid);
	if (i == CML_LUIDS_MAX) {
		cm_err_set(err, "log %s has %u tables already; remove one", log->cfg.uuid,
			   CML_LUIDS_MAX);
		return -ENOSPC;
	}
	kept = &log->persist->inst[i];
	if (!is_kept(log, i, luid))
		memset(kept, 0, sizeof(*kept));
	kept->luid = luid;
	kept->is_used = 1;
	inst = &log->inst[i];
	memset(inst, 0, sizeof(*inst));
	inst->is_used = true;
	inst->luid = luid;
	inst->client = WIRE_CLIENT_CONNECTOR;
	inst->layout = ctr->legs.layout;
	if (!inst->layout.legs)
		inst->layout.legs = log->legs.set.images;
	inst->is_replay = kept->is_running;
	inst->is_sync_said = ctr->sync == KABI_SYNC_NOSYNC && !kept->is_running &&
			     !is_run_elsewhere(log);
	inst->bound = log->region_count; /* unknown until a RESUME was answered */
	if (!kept->is_running)
		kept->assigned = 0;
	return 0;
}

void cml_instance_forget(struct cml *log, uint64_t luid)
{
	uint32_t i;

	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (!log->inst[i].is_used && is_kept(log, i, luid))
			log->persist->inst[i].is_used = 0;
}

void cml_instance_again(struct cml *log, uint64_t luid)
{
	struct cml_inst *inst = cml_inst_find(log, luid);

	CM_ASSERT(inst);
	inst->is_sync_said = false;
	log->may_run |= inst->client == WIRE_CLIENT_CONNECTOR && inst->state == CML_INST_NEW;
}

int cml_instance_add_kmod(struct cml *log, uint64_t luid, const struct kabi_ctr *ctr,
			  struct cm_errmsg *err)
{
	bool is_known = cml_instance_known(log, luid);
	struct cml_inst *inst;
	int r = cml_instance_add(log, luid, ctr, err);

	if (r || is_known)
		return r;
	inst = cml_inst_find(log, luid);
	inst->client = WIRE_CLIENT_KMOD;
	inst->is_replay = false; /* its first look tells */
	inst->bound = 0;
	return 0;
}

bool cml_is_replayed(const struct cml *log)
{
	uint32_t i;

	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (log->inst[i].is_used && log->inst[i].state == CML_INST_RESUMING &&
		    log->inst[i].is_replay)
			return true;
	return false;
}

bool cml_is_sync_said(const struct cml *log)
{
	uint32_t i;

	if (log->left_core_synced)
		return true;
	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (log->inst[i].is_used && log->inst[i].is_sync_said &&
		    (log->inst[i].state == CML_INST_RESUMING || log->legs.is_pinned))
			return true;
	return false;
}

void cml_sync_said_over(struct cml *log)
{
	uint32_t i;

	log->left_core_synced = false;
	for (i = 0; i < CML_LUIDS_MAX; i++)
		log->inst[i].is_sync_said = false;
}

uint8_t cml_client(const struct cml *log)
{
	uint8_t client = log->legs.is_pinned ? log->legs.pin.client : log->cmn->cfg.client;
	uint32_t i;

	/* Whatever older tables are left: with another client, this pin would rejoin forever. */
	if (log->legs.is_pinned && log->legs.pin.wants_layout)
		return client;
	for (i = 0; i < CML_LUIDS_MAX; i++) {
		if (!log->inst[i].is_used || log->inst[i].state == CML_INST_NEW ||
		    log->inst[i].state == CML_INST_SUSPENDED)
			continue;
		if (log->inst[i].client == WIRE_CLIENT_CONNECTOR)
			return WIRE_CLIENT_CONNECTOR;
		client = log->inst[i].client;
	}
	return client;
}

bool cml_runs_unjoined(const struct cml *log)
{
	uint32_t i;

	if (cml_mem_find_c(log, log->cmn->cfg.nodeid))
		return false;
	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (log->inst[i].is_used && log->inst[i].is_replay &&
		    log->inst[i].state <= CML_INST_RESUMING)
			return true;
	return false;
}

static bool any_in(const struct cml *log, enum cml_inst_state state)
{
	uint32_t i;

	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (log->inst[i].is_used && log->inst[i].state == state)
			return true;
	return false;
}

bool cml_is_resuming(const struct cml *log)
{
	return any_in(log, CML_INST_RESUMING) || log->legs.is_pinned;
}

/* CML_NOSYNC_* of all tables here. */
static uint32_t nosync(const struct cml *log)
{
	uint32_t i, all = 0;

	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (log->inst[i].is_used)
			all |= log->persist->inst[i].has_nosync;
	return all;
}

bool cml_has_nosync(const struct cml *log)
{
	return nosync(log) != 0;
}

bool cml_has_passed_by(const struct cml *log)
{
	return (nosync(log) & CML_NOSYNC_TOLD) != 0;
}

bool cml_has_failed_log(const struct cml *log)
{
	uint32_t i;

	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (log->inst[i].is_used && log->persist->inst[i].has_failed_log)
			return true;
	return false;
}

/*
 * Such a table writes one leg without a mark, whatever becomes of the region: nothing may be called
 * in sync while it runs (is_held() in cml_claim.c), and clvmd has to load another one.
 */
void cml_inst_has_nosync(struct cml *log, struct cml_inst *inst, uint32_t why)
{
	log->persist->inst[inst - log->inst].has_nosync |= why;
}

/* ---- RESUME ---- */

static void resumed_send(struct cml *log)
{
	struct wire_msg msg = { .type = WIRE_RESUMED, .u.resumed.merge_epoch = log->merge_epoch };

	cmn_send(log->cmn, log, &msg);
}

static bool another_runs(const struct cml *log, const struct cml_inst *inst)
{
	uint32_t i;

	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (log->inst[i].is_used && &log->inst[i] != inst &&
		    (log->inst[i].state == CML_INST_RUNNING ||
		     log->inst[i].state == CML_INST_PRESUSPENDED))
			return true;
	return false;
}

/*
 * RESUMED says that the hint of our kernel is known. t0: a daemon restarts under a table that takes
 * all as in sync; t1: somebody asks another one, which is only loaded, for its status: this daemon
 * does not know it, so the kernel replays CTR and RESUME; t2: by that RESUMED nobody would have the
 * first one resumed any more, and its regions were copied never (hazard L1).
 */
static void resume_answer(struct cml *log, struct cml_inst *inst)
{
	struct cml_persist_inst *kept = &log->persist->inst[inst - log->inst];
	bool is_kmod = inst->client == WIRE_CLIENT_KMOD;

	inst->is_early = another_runs(log, inst);
	inst->state = CML_INST_RUNNING;
	inst->bound = inst->is_replay && !is_kmod ? log->region_count : 0;
	inst->wants_work = true;
	cml_token_close_all(inst);
	legs_table_starts(log, inst);
	if (is_kmod)
		cml_km_lend(log, inst);
	else if (inst->is_replay) /* what the former process told is not known */
		inst->tokens_overflow = inst->has_tokenless_write = true;
	else
		kept->assigned = 0;
	kept->is_running = 1; /* before the answer: the next process must know */
	cml_pend_answer_type(log, inst, KABI_RESUME, 0);
	if ((!inst->is_replay || is_kmod) && !inst->is_early)
		resumed_send(log);
	if (kept->has_nosync & CML_NOSYNC_FAILED)
		cml_health_send(log);
	inst->is_replay = false;
}

/*
 * t0: a suspend waits for us to see that the module has stopped, and is killed; t1: the next table
 * is resumed, and we see that first; t2: it would write the slot without the marks of the last one,
 * whose legs nobody has flushed (hazard L27).
 */
static bool is_lent_to_another(const struct cml *log, const struct cml_inst *inst)
{
	return log->km.luid && log->km.luid != inst->luid;
}

/*
 * Not before it is known what the last table has left in the slot. The module takes its marks for
 * durable. One that runs already does so anyway, and the module has written them itself.
 * A write of ours that only clears marks could still land on those that the module sets.
 */
static bool may_start(const struct cml *log, const struct cml_inst *inst)
{
	return inst->is_replay ||
	       (!is_lent_to_another(log, inst) && log->slot_ready &&
		legs_table_may_start(log, inst) &&
		(inst->client != WIRE_CLIENT_KMOD ||
		 (cml_slot_is_durable(log) && !cml_io_has(log, CML_IO_SLOT))));
}

void cml_inst_started(struct cml *log)
{
	uint32_t i;

	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (log->inst[i].is_used && log->inst[i].state == CML_INST_RESUMING &&
		    may_start(log, &log->inst[i]))
			resume_answer(log, &log->inst[i]);
}

void cml_inst_resume(struct cml *log, struct cml_inst *inst, const struct kabi_req *req)
{
	bool is_new;

	if (legs_ignores_resume(log, inst)) {
		cml_reply(log, req->luid, req->seq, req->type, 0);
		return;
	}
	/* Several threads of one device replay at once. */
	if (inst->state == CML_INST_RUNNING && (!inst->is_early || another_runs(log, inst))) {
		cml_reply(log, req->luid, req->seq, req->type, 0);
		return;
	}
	cml_pend_add(inst, req, log->cmn->now_ms, &is_new);
	inst->state = CML_INST_RESUMING;
	if (log->state == CML_ST_REFUSED)
		cml_state_set(log, CML_ST_IDLE, "");
}

/*
 * A RESUME is an ioctl that nobody can kill: after some time it is answered, and the instance is
 * good for nothing.
 */
static void refuse(struct cml *log, struct cml_inst *inst)
{
	struct cm_errmsg err = { .text = "" };

	if (!cmn_check(log->cmn, &err))
		cm_err_set(&err, log->log_failed ? "the log device failed"
						 : "no answer from the other members");
	cmn_journal(log->cmn, log, CMN_LG_ERR, "activation refused: %s",
		    *log->why ? log->why : err.text);
	inst->state = CML_INST_REFUSED;
	legs_pin_refuse(log, LEG_REFUSAL_OTHER, "the table could not be started in time");
	/* The stock client runs on after an error, the module refuses by itself. */
	cml_pend_answer_type(log, inst, KABI_RESUME,
			     inst->client == WIRE_CLIENT_KMOD ? -EIO : 0);
}

void cml_refuse(struct cml *log, const char *why)
{
	uint32_t i;

	cml_state_set(log, log->state, why);
	for (i = 0; i < CML_LUIDS_MAX; i++)
		if (log->inst[i].is_used && log->inst[i].state == CML_INST_RESUMING)
			refuse(log, &log->inst[i]);
}

static void resume_timeouts(struct cml *log)
{
	uint32_t i, j;

	for (i = 0; i < CML_LUIDS_MAX; i++) {
		struct cml_inst *inst = &log->inst[i];

		if (!inst->is_used || inst->state != CML_INST_RESUMING || inst->is_replay)
			continue;
		for (j = 0; j < CML_PENDING_MAX; j++)
			if (inst->pending[j].is_used && inst->pending[j].type == KABI_RESUME &&
			    log->cmn->now_ms >=
				    inst->pending[j].since_ms + log->cmn->cfg.resume_ms) {
				refuse(log, inst);
				break;
			}
	}
	if (any_in(log, CML_INST_REFUSED) && !cml_is_resuming(log) &&
	    !cml_has_running(log) && log->state != CML_ST_REFUSED && log->state != CML_ST_LEAVING)
		cml_leave_start(log);
}

/*
 * t0: the log device dies; t1: cmirrord is restarted under a table of the stock client, and nobody
 * else has the state; t2: the threads of that table wait for their RESUME, and the suspend that is
 * to replace the device waits for them (hazard D5). So they are answered. For us and for the others
 * it stays a table that runs and has not been started: no mark of it is granted, and it starts if
 * the device comes back.
 */
static void replays_let_go(struct cml *log)
{
	uint32_t i;

	for (i = 0; cml_open_has_failed(log) && i < CML_LUIDS_MAX; i++) {
		struct cml_inst *inst = &log->inst[i];

		if (inst->is_used && inst->state == CML_INST_RESUMING && inst->is_replay &&
		    inst->client == WIRE_CLIENT_CONNECTOR)
			cml_pend_answer_type(log, inst, KABI_RESUME, 0);
	}
}

/* ---- suspend ---- */

static uint64_t simple_send(struct cml *log, uint8_t type)
{
	struct wire_msg msg = { .type = type };

	return cmn_send(log->cmn, log, &msg);
}

void cml_inst_presuspend(struct cml *log, struct cml_inst *inst, const struct kabi_req *req)
{
	if (inst->state == CML_INST_RUNNING) {
		inst->state = CML_INST_PRESUSPENDED;
		inst->wants_work = false;
		if (cml_is_whole(log))
			log->presuspend_seq = simple_send(log, WIRE_PRESUSPENDED);
		cml_work_stop(log);
	}
	cml_reply(log, req->luid, req->seq, req->type, 0);
}

void cml_inst_stopped(struct cml *log, struct cml_inst *inst)
{
	struct cml_persist_inst *kept = &log->persist->inst[inst - log->inst];

	if (inst->state == CML_INST_RESUMING && inst->is_replay)
		cml_pend_answer_type(log, inst, KABI_RESUME, 0);
	inst->is_replay = false;
	inst->state = CML_INST_SUSPENDED;
	kept->is_running = 0;
	kept->assigned = 0;
}

void cml_inst_postsuspend(struct cml *log, struct cml_inst *inst, const struct kabi_req *req)
{
	bool was_replay = inst->state == CML_INST_RESUMING && inst->is_replay;
	bool was_running = inst->state == CML_INST_RUNNING ||
			   inst->state == CML_INST_PRESUSPENDED || was_replay,
	     is_new;

	if (inst->state == CML_INST_STOPPING) {
		cml_pend_add(inst, req, log->cmn->now_ms, &is_new);
		return;
	}
	log->unswept_failed |= was_replay; /* what its writes came to it has not told us */
	cml_inst_stopped(log, inst);
	if (!was_running || cml_has_running(log)) {
		if (was_running && cml_is_whole(log) && !any_in(log, CML_INST_PRESUSPENDED))
			simple_send(log, WIRE_POSTSUSPENDED);
		cml_reply(log, req->luid, req->seq, req->type, 0);
		return;
	}
	cml_clear_all(log); /* all I/O has ended */
	if (!cml_is_whole(log)) { /* cannot be cleaned up now; the pump leaves when it can */
		log->is_unswept = true;
		log->unswept_failed |= cml_has_nosync(log) || cml_has_failed_log(log);
		cml_reply(log, req->luid, req->seq, req->type, 0);
		return;
	}
	if (legs_table_stopped(log)) {
		cml_reply(log, req->luid, req->seq, req->type, 0);
		return;
	}
	inst->state = CML_INST_STOPPING;
	cml_pend_add(inst, req, log->cmn->now_ms, &is_new);
	cml_leave_start(log);
}

/*
 * Nothing runs any more, but we are a member still (a lost POSTSUSPEND, a suspend while joining):
 * leave. After a suspend while joining even if the next table waits already: t0 a write fails on a
 * leg, and is held; t1 the daemon dies; t2 it is back, and the table is exchanged at once; t3 what
 * is marked is taken for flushed, and cleared; t4 the node dies before the new table has written
 * again: the legs differ, and nothing says so (hazard L27).
 */
static void leave_if_unused(struct cml *log)
{
	/* It never will be whole. */
	bool is_stuck = log->open.step == CML_OPEN_STUCK || cml_open_has_failed(log);

	if (log->leave.step != CML_LEAVE_NONE ||
	    (!is_stuck && (!cml_is_whole(log) || !log->slot_ready)))
		return;
	if (cml_has_running(log) || (cml_is_resuming(log) && !log->is_unswept))
		return;
	cml_leave_start(log);
}

void cml_inst_pump(struct cml *log)
{
	if (log->cfg.is_core && !log->cmn->quorate) /* others may go on, and no header tells */
		cml_sync_said_over(log);
	resume_timeouts(log);
	replays_let_go(log);
	leave_if_unused(log);
	if ((log->state == CML_ST_ACTIVE || log->state == CML_ST_FAILED) &&
	    log->leave.step == CML_LEAVE_NONE && cmn_can_serve(log->cmn))
		cml_inst_started(log);
}
