/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_req.c - kernel requests that are answered at once, and where each of the others goes.
 *
 * dm-mirror's order of calls per pass (drivers/md/dm-raid1.c, do_mirror): CLEAR and FLUSH;
 * GET_RESYNC_WORK; IN_SYNC per read; IS_REMOTE_RECOVERING and IN_SYNC per write, IN_SYNC again per
 * new region, MARK and FLUSH.
 */
#include "lib/core/cml_int.h"

#include <stdio.h>
#include <string.h>

void cml_reply(struct cml *log, uint64_t luid, uint32_t seq, uint32_t type, int error)
{
	struct kabi_reply reply = { .luid = luid, .seq = seq, .type = type, .error = error };
	struct cmn_effect fx = { .type = CMN_FX_REPLY, .log = log, .luid = luid, .reply = &reply };

	log->stats.replies++;
	log->cmn->emit(log->cmn->host, &fx);
}

void cml_reply_u64(struct cml *log, const struct kabi_req *req, const uint64_t *v, uint32_t n)
{
	struct kabi_reply reply = { .luid = req->luid, .seq = req->seq, .type = req->type };
	struct cmn_effect fx = {
		.type = CMN_FX_REPLY, .log = log, .luid = req->luid, .reply = &reply
	};

	reply.data_bytes = n * (uint32_t)sizeof(*v);
	memcpy(reply.data, v, reply.data_bytes); /* host order: the peer is our own kernel */
	log->stats.replies++;
	log->cmn->emit(log->cmn->host, &fx);
}

/* ---- tokens: what was told to a luid stays told until its next pass (hazard L2) ---- */

const struct cml_token *cml_token_find(const struct cml_inst *inst, uint64_t region_nr)
{
	uint32_t i;

	for (i = 0; i < inst->token_count; i++)
		if (inst->token[i].region_nr == region_nr)
			return &inst->token[i];
	return NULL;
}

void cml_token_open(struct cml_inst *inst, uint64_t region_nr, bool in_sync)
{
	if (inst->tokens_overflow || cml_token_find(inst, region_nr))
		return;
	if (inst->token_count == CML_TOKENS_MAX) {
		inst->tokens_overflow =
			true; /* from now on every region counts as about to be written */
		return;
	}
	inst->token[inst->token_count].region_nr = region_nr;
	inst->token[inst->token_count++].in_sync = in_sync;
}

void cml_token_close(struct cml_inst *inst, uint64_t region_nr)
{
	uint32_t i;

	for (i = 0; i < inst->token_count; i++) {
		if (inst->token[i].region_nr != region_nr)
			continue;
		inst->token[i] = inst->token[--inst->token_count];
		return;
	}
}

void cml_token_close_all(struct cml_inst *inst)
{
	inst->token_count = 0;
	inst->tokens_overflow = false;
	inst->has_tokenless_write = false;
}

/* ---- sync questions ---- */

/* No node copies, or will before a leg returns. */
static bool is_resync_off(const struct cml *log)
{
	return legs_await_return(log) && cml_is_whole(log) && !cml_has_claims(log) &&
	       !log->legs.run.has_unknown_copies;
}

/*
 * Lowest region out of sync; a claimed region is out of sync until its release, so claims need no
 * look.
 */
uint64_t cml_hint(const struct cml *log)
{
	/* Writes above the hint are slow (hazard D3), and a returning leg brings a new table. */
	if (is_resync_off(log))
		return log->region_count;
	return cml_is_whole(log) ? log->oos_first : 0;
}

/*
 * While every node reports every leg healthy the answer is 1 for each region: a write to a region
 * that is out of sync then is marked and goes to all legs (0 would make it primary-only and
 * unmarked, hazard L1), and reads stay on the default leg anyway. After a leg error 0 is told only
 * where the kernel asks before each write: at or above its hint.
 */
static bool in_sync_answer(const struct cml *log, const struct cml_inst *inst, uint64_t region_nr)
{
	/* A write must reach every current leg. Reads of the other legs go to the source. */
	if (!legs_is_first_copy(&log->legs.set, legs_states(log)) || !legs_are_settled(log))
		return true;
	if (!cml_any_leg_failed(log) || !cml_is_whole(log) || cml_work_is_copied(log, region_nr))
		return true; /* copied, not released yet: 0 would make one leg newer again */
	return !bits_test(&log->oos, region_nr) || inst->bound > region_nr;
}

/*
 * A write that is told 0 is not marked, so the out-of-sync bit has to stand for its mark (L27).
 * t0: R goes out of sync, and the coordinator's write of that is slow; t1: R is written, on one
 * leg; t2: the power fails, and R is clean on disk. To hold the write instead would hold the
 * suspend that replaces a dead log device. A read needs no mark, and 0 keeps it from an old leg;
 * but not while a write that was told 1 is under way there. So old bits are not held back by new.
 */
static bool write_answer(const struct cml *log, const struct cml_inst *inst, uint64_t region_nr)
{
	if (!log->cfg.is_core && !cml_oos_bit_is_mark(log, region_nr))
		return true;
	return in_sync_answer(log, inst, region_nr);
}

/* Where 0 may be told a write has a token, as long as there was room for one. */
static bool tokenless_answer(const struct cml *log, const struct cml_inst *inst, uint64_t region_nr)
{
	if (inst->has_tokenless_write)
		return write_answer(log, inst, region_nr);
	return in_sync_answer(log, inst, region_nr);
}

/*
 * dm-mirror asks twice about a write to a region without a hash entry. The first answer routes that
 * write, and the second becomes the state of the entry. A write routed by 0 bypasses the error
 * handling, so a dead first leg would fail it. Routed by 1, it goes to all legs and is held on an
 * error. The entry still gets 0, which keeps reads from a stale leg.
 */
static void req_in_sync(struct cml *log, struct cml_inst *inst, const struct kabi_req *req,
			bool routes_write)
{
	const struct cml_token *token = cml_token_find(inst, req->region_nr[0]);
	bool answer = token ? token->in_sync : tokenless_answer(log, inst, req->region_nr[0]);
	uint32_t why = token || inst->has_tokenless_write ? CML_NOSYNC_TOLD : CML_NOSYNC_READ;
	uint64_t v = answer || routes_write;

	if (!token && inst->bound > req->region_nr[0])
		cml_token_open(inst, req->region_nr[0], answer);
	if (!answer)
		cml_inst_has_nosync(log, inst, why);
	cml_reply_u64(log, req, &v, 1);
}

/* Inquorate or settling: only what is already durable and in sync may be written (decisions). */
static bool is_recovering(const struct cml *log, uint64_t region_nr)
{
	if (log->legs.run.has_unknown_copies && bits_test(&log->oos, region_nr))
		return true;
	if (!cmn_can_serve(log->cmn) || !cml_is_whole(log))
		return bits_test(&log->oos, region_nr) || !cml_region_is_durable(log, region_nr);
	return cml_claim_by_other(log, region_nr);
}

/*
 * For a short claim a write waits: its region is in sync then, and the hint goes beyond it. A long
 * one is to lose the region; the write still waits until that is delivered, and its kernel asks
 * again.
 */
static void long_claim_void(struct cml *log, uint64_t region_nr)
{
	const struct cml_claim *claim = cml_claim_at(log, region_nr);

	if (claim && cml_is_whole(log) && cml_claim_is_long(log, claim))
		cml_void_ask(log, region_nr);
}

static void req_is_remote(struct cml *log, struct cml_inst *inst, const struct kabi_req *req)
{
	uint64_t region_nr = req->region_nr[0], v[2];

	if (inst->pass_has_marked) { /* the first question of a later pass */
		cml_token_close_all(inst);
		inst->pass_has_marked = false;
	}
	/* These get -EIO for their marks: a write held here would hold the suspend. */
	v[0] = inst->state != CML_INST_REFUSED && !cml_open_has_failed(log) && !inst->is_barred &&
	       is_recovering(log, region_nr);
	v[1] = cml_hint(log);
	inst->bound = v[1];
	if (!v[0])
		cml_token_open(inst, region_nr, write_answer(log, inst, region_nr));
	else
		long_claim_void(log, region_nr);
	inst->admitted = v[0] ? 0 : region_nr + 1;
	/* Also if this one has to wait: others of its pass, below the former hint, have not. */
	inst->has_tokenless_write |= inst->tokens_overflow;
	cml_reply_u64(log, req, v, 2);
}

static void req_sync_count(struct cml *log, struct cml_inst *inst, const struct kabi_req *req)
{
	uint64_t v = 0;

	if (inst->state == CML_INST_RUNNING && cml_is_whole(log))
		v = log->region_count - log->oos_count;
	/* A full count makes dm-mirror forget its leg errors, and write one leg where they were. */
	if (v == log->region_count &&
	    (legs_stale(log) || log->persist->inst[inst - log->inst].has_nosync || inst->is_barred))
		v--;
	if (v == log->region_count && log->failures_in_flight)
		v--;
	if (v == log->region_count)
		inst->bound =
			/* the kernel's hint is now the region count: it asks nothing more (L1) */
			v;
	cml_reply_u64(log, req, &v, 1);
}

static void req_resync_work(struct cml *log, struct cml_inst *inst, const struct kabi_req *req)
{
	uint64_t v[2] = { 0, 0 };

	cml_token_close_all(inst); /* a new pass */
	inst->pass_has_marked = false;
	if (inst->state == CML_INST_RUNNING)
		v[0] = cml_work_next(log, inst, &v[1]);
	cml_reply_u64(log, req, v, 2);
}

static void req_status(struct cml *log, const struct kabi_req *req)
{
	struct kabi_reply reply = { .luid = req->luid, .seq = req->seq, .type = req->type };
	struct cmn_effect fx = {
		.type = CMN_FX_REPLY, .log = log, .luid = req->luid, .reply = &reply
	};
	char text[KABI_REPLY_DATA_MAX];
	int n;

	if (log->cfg.is_core)
		n = snprintf(text, sizeof(text), "1 clustered-core");
	else
		n = snprintf(text, sizeof(text), "3 clustered-disk %s %c", log->cfg.ctr.dev,
			     log->log_failed || cml_has_failed_log(log) ? 'D' : 'A');
	CM_ASSERT(n > 0 && (size_t)n < sizeof(text));
	memcpy(reply.data, text, (size_t)n);
	reply.data_bytes = (uint32_t)n;
	log->stats.replies++;
	log->cmn->emit(log->cmn->host, &fx);
}

/*
 * t0: the last write of a table ends, and its thread, which is to clear R, is not scheduled; t1:
 * the next table runs, and marks R, once, for it writes on; t2: the CLEAR comes, and the mark goes
 * from the disk under those writes. A suspend does not wait for that thread, only the end of its
 * table does.
 */
static bool is_writing(const struct cml_inst *inst)
{
	return inst->state == CML_INST_PRESUSPENDED ||
	       (inst->state == CML_INST_RUNNING && !inst->is_early);
}

static void req_clear(struct cml *log, struct cml_inst *inst, const struct kabi_req *req)
{
	uint32_t i;

	for (i = 0; i < req->region_count; i++) {
		if (is_writing(inst))
			cml_clear(log, req->region_nr[i]);
		cml_token_close(inst, req->region_nr[i]);
	}
	cml_reply(log, req->luid, req->seq, req->type, 0);
}

/*
 * A DTR without a POSTSUSPEND (it was lost while no daemon ran): the table is gone, nobody writes
 * through it. If writes of it may have failed unreported, its marks go out of sync (hazard L27).
 */
static void req_dtr(struct cml *log, struct cml_inst *inst)
{
	struct cml_persist_inst *kept = &log->persist->inst[inst - log->inst];
	bool has_failed = inst->client == WIRE_CLIENT_CONNECTOR && kept->is_running &&
			  (kept->has_nosync || kept->has_failed_log || inst->is_replay);

	cml_km_gone(log, inst);
	inst->is_used = false;
	kept->is_used = 0;
	kept->is_running = 0;
	legs_table_removed(log);
	/* A late request has replayed a table that was replaced. Its successor may run for long. */
	if (has_failed && cml_is_whole(log) && log->slot_ready && cml_has_running(log)) {
		log->legs.run.missed.doubts++;
		return;
	}
	log->unswept_failed |= has_failed;
	if (cml_has_running(log))
		return;
	log->is_unswept |= has_failed;
	cml_clear_all(log);
}

static bool regions_ok(const struct cml *log, const struct kabi_req *req)
{
	uint32_t i;

	for (i = 0; i < req->region_count; i++)
		if (req->region_nr[i] >= log->region_count)
			return false;
	return true;
}

static void req_ordinary(struct cml *log, struct cml_inst *inst, const struct kabi_req *req)
{
	uint64_t admitted = inst->admitted;

	/* A status query runs in another thread, at any point of a pass. */
	if (req->type != KABI_GET_SYNC_COUNT && req->type != KABI_STATUS_INFO)
		inst->admitted = 0;
	switch (req->type) {
	case KABI_IN_SYNC:
		req_in_sync(log, inst, req, admitted == req->region_nr[0] + 1);
		break;
	case KABI_IS_REMOTE_RECOVERING:
		req_is_remote(log, inst, req);
		break;
	case KABI_GET_SYNC_COUNT:
		req_sync_count(log, inst, req);
		break;
	case KABI_GET_RESYNC_WORK:
		req_resync_work(log, inst, req);
		break;
	case KABI_MARK_REGION:
	case KABI_FLUSH:
		cml_req_mark(log, inst, req);
		break;
	case KABI_CLEAR_REGION:
		req_clear(log, inst, req);
		break;
	case KABI_SET_REGION_SYNC:
		cml_req_set_sync(log, inst, req);
		break;
	case KABI_STATUS_INFO:
		req_status(log, req);
		break;
	default:
		cml_reply(log, req->luid, req->seq, req->type, -ENOSYS);
	}
}

void cml_req(struct cml *log, const struct kabi_req *req)
{
	struct cml_inst *inst = cml_inst_find(log, req->luid);

	log->stats.requests++;
	if (req->type == KABI_DTR) {
		if (inst)
			req_dtr(log, inst);
		return;
	}
	if (!inst) {
		cml_reply(log, req->luid, req->seq, req->type, -ESRCH);
		return;
	}
	if (!regions_ok(log, req)) {
		cml_reply(log, req->luid, req->seq, req->type, -EINVAL);
		return;
	}
	switch (req->type) {
	case KABI_RESUME:
		cml_inst_resume(log, inst, req);
		break;
	case KABI_PRESUSPEND:
		cml_inst_presuspend(log, inst, req);
		break;
	case KABI_POSTSUSPEND:
		cml_inst_postsuspend(log, inst, req);
		break;
	default:
		req_ordinary(log, inst, req);
	}
}
