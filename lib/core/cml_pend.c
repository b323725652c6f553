/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_pend.c - requests that wait: marks for the disk, and for their VOID; failures for their mark.
 *
 * The kernel retries after 15 s with a new seq and the same content; a retry takes the place of
 * its first try and is never a second request (hazard D9). One of its threads has one request
 * under way.
 */
#include "lib/core/cml_int.h"

#include <string.h>

#define FAILURES_IN_FLIGHT_MAX 32u

#define RETRY_MIN_MS 14000u /* DM_ULOG_RETRY_TIMEOUT, less what the first try may have been late */

static bool is_same(const struct cml_pending *pend, const struct kabi_req *req)
{
	return pend->is_used && pend->type == req->type &&
	       pend->region_count == req->region_count &&
	       !memcmp(pend->region_nr, req->region_nr,
		       req->region_count * sizeof(req->region_nr[0]));
}

/*
 * t0: two threads of the stock client replay at once; t1: the second RESUME is taken for a retry;
 * t2: the first thread waits for 15 s, and a suspend with it. An answer too many is ignored.
 */
static bool is_of_another_thread(const struct cml_inst *inst, const struct cml_pending *pend,
				 uint64_t now_ms)
{
	return pend->type == KABI_RESUME && inst->client == WIRE_CLIENT_CONNECTOR &&
	       now_ms < pend->since_ms + RETRY_MIN_MS;
}

struct cml_pending *cml_pend_add(struct cml_inst *inst, const struct kabi_req *req, uint64_t now_ms,
				 bool *is_new)
{
	struct cml_pending *free_one = NULL, *oldest = &inst->pending[0];
	uint32_t i;

	for (i = 0; i < CML_PENDING_MAX; i++) {
		struct cml_pending *pend = &inst->pending[i];

		if (is_same(pend, req) && !is_of_another_thread(inst, pend, now_ms)) {
			pend->seq = req->seq;
			*is_new = false;
			return pend;
		}
		if (!pend->is_used && !free_one)
			free_one = pend;
		if (pend->since_ms < oldest->since_ms)
			oldest = pend;
	}
	if (!free_one)
		free_one =
			/*
			 * nobody waits for it any more: a device has fewer threads than we have
			 * places
			 */
			oldest;
	memset(free_one, 0, sizeof(*free_one));
	free_one->is_used = true;
	free_one->type = req->type;
	free_one->seq = req->seq;
	free_one->region_count = req->region_count;
	memcpy(free_one->region_nr, req->region_nr, req->region_count * sizeof(req->region_nr[0]));
	free_one->since_ms = now_ms;
	*is_new = true;
	return free_one;
}

void cml_pend_answer_type(struct cml *log, struct cml_inst *inst, uint32_t type, int error)
{
	uint32_t i;

	for (i = 0; i < CML_PENDING_MAX; i++) {
		struct cml_pending *pend = &inst->pending[i];

		if (!pend->is_used || pend->type != type)
			continue;
		pend->is_used = false;
		cml_reply(log, inst->luid, pend->seq, type, error);
	}
}

/* ---- marks ---- */

static bool all_durable(const struct cml *log, const struct cml_pending *pend)
{
	uint32_t i;

	for (i = 0; i < pend->region_count; i++)
		if (!cml_region_is_durable(log, pend->region_nr[i]))
			return false;
	return true;
}

static bool any_oos(const struct cml *log, const struct cml_pending *pend)
{
	uint32_t i;

	for (i = 0; i < pend->region_count; i++)
		if (bits_test(&log->oos, pend->region_nr[i]))
			return true;
	return false;
}

/* Settling or inquorate: only marks that change nothing on disk, of regions in sync (decisions). */
static bool may_mark(const struct cml *log, const struct cml_pending *pend)
{
	if (cmn_can_serve(log->cmn) && cml_is_whole(log) && log->slot_ready)
		return true;
	return log->slot_ready && all_durable(log, pend) && !any_oos(log, pend);
}

/*
 * Hazard D1: a mark is never held for a claim. It goes to the slot, the claim loses the region by
 * VOID, and the answer waits until VOID has come back: ordered before the claim's RELEASE, that
 * release skips the region; ordered after it, the copy was complete before the write began.
 */
static void void_await(struct cml *log, struct cml_pending *pend, uint64_t region_nr)
{
	pend->void_seq = cml_void_send(log, region_nr);
	pend->needs_void = true;
}

static void mark_all(struct cml *log, struct cml_pending *pend)
{
	uint32_t i;

	for (i = 0; i < pend->region_count; i++) {
		uint64_t region_nr = pend->region_nr[i];

		log->stats.marks++;
		log->stats.marks_hot += cml_region_is_durable(log, region_nr);
		cml_mark(log, region_nr);
		if (pend->type != KABI_SET_REGION_SYNC && cml_claim_by_other(log, region_nr))
			void_await(log, pend, region_nr);
	}
	pend->need_gen = log->mark_gen;
	pend->is_marked = true;
}

static bool is_reached(const struct cml *log, const struct cml_pending *pend)
{
	uint32_t i;

	if (pend->needs_void && log->void_delivered < pend->void_seq)
		return false;
	for (i = 0; pend->needs_void && i < pend->region_count; i++)
		if (cml_claim_excludes(log, pend->region_nr[i]))
			return false;
	for (i = 0; i < pend->region_count; i++)
		if (!cml_region_reached(log, pend->region_nr[i], pend->need_gen))
			return false;
	return true;
}

/*
 * While a suspend waits for a leg that hangs, dm sends a write that is held again and again, and it
 * fails each time, some hundred times a second. That table takes part in no claim any more.
 */
static bool is_failure_known(const struct cml *log, uint64_t region_nr)
{
	const struct cml_mem *own = cml_mem_find_c(log, log->cmn->cfg.nodeid);

	return own && own->is_leg_failed && cmn_can_serve(log->cmn) && cml_is_whole(log) &&
	       bits_test(&log->oos, region_nr) && !cml_claim_at(log, region_nr);
}

static void failure_send(struct cml *log, uint64_t region_nr)
{
	struct wire_msg set = { .type = WIRE_OOS_SET };
	uint8_t byte = (uint8_t)(1u << (region_nr % 8));

	if (is_failure_known(log, region_nr))
		return;
	set.u.oos_set.cause = WIRE_OOS_FAILED;
	set.u.oos_set.first = region_nr - region_nr % 8;
	set.blob = &byte;
	set.blob_bytes = 1;
	cmn_send(log->cmn, log, &set);
	log->failures_in_flight += cml_is_whole(log);
	cml_health_send(log);
}

static void write_failed(struct cml *log, struct cml_inst *inst, const struct cml_pending *pend)
{
	cml_inst_has_nosync(log, inst, CML_NOSYNC_FAILED);
	failure_send(log, pend->region_nr[0]);
}

/* To a mark. The kernel does not look at the answer to a failed write: it goes on with one leg. */
static void log_failure_told(struct cml *log, struct cml_inst *inst, const struct cml_pending *pend)
{
	if (pend->type == KABI_SET_REGION_SYNC)
		write_failed(log, inst, pend);
	else
		log->persist->inst[inst - log->inst].has_failed_log = 1;
}

static void pend_pump(struct cml *log, struct cml_inst *inst, struct cml_pending *pend)
{
	/* While the cluster delivers nothing, the kernel's repeats would fill the send queue. */
	if (pend->type == KABI_SET_REGION_SYNC && cml_is_whole(log) &&
	    log->failures_in_flight >= FAILURES_IN_FLIGHT_MAX)
		return;
	if (inst->state == CML_INST_REFUSED || cml_open_has_failed(log) || inst->is_barred ||
	    (log->log_failed && !all_durable(log, pend))) {
		pend->is_used = false;
		/* The kernel never forgets: until another table is loaded it holds all writes. */
		if (inst->state == CML_INST_REFUSED)
			log->persist->inst[inst - log->inst].has_failed_log = 1;
		else
			log_failure_told(log, inst, pend);
		cml_reply(log, inst->luid, pend->seq, pend->type, -EIO);
		return;
	}
	if (!pend->is_marked) {
		if (!may_mark(log, pend))
			return;
		mark_all(log, pend);
		cml_slot_pump(log);
	}
	if (!is_reached(log, pend))
		return;
	pend->is_used = false;
	if (pend->type == KABI_SET_REGION_SYNC)
		write_failed(log, inst, pend);
	cml_reply(log, inst->luid, pend->seq, pend->type, 0);
}

void cml_pend_pump(struct cml *log)
{
	uint32_t i, j;

	for (i = 0; i < CML_LUIDS_MAX; i++) {
		struct cml_inst *inst = &log->inst[i];

		if (!inst->is_used)
			continue;
		for (j = 0; j < CML_PENDING_MAX; j++) {
			struct cml_pending *pend = &inst->pending[j];

			if (pend->is_used &&
			    (pend->type == KABI_MARK_REGION || pend->type == KABI_FLUSH ||
			     pend->type == KABI_SET_REGION_SYNC))
				pend_pump(log, inst, pend);
		}
	}
}

void cml_req_mark(struct cml *log, struct cml_inst *inst, const struct kabi_req *req)
{
	bool is_new;

	inst->pass_has_marked = true;
	cml_token_close_all(inst);
	/* FLUSH after clears or after MARKs that were durable when answered */
	if (!req->region_count) {
		cml_reply(log, req->luid, req->seq, req->type, 0);
		return;
	}
	cml_pend_add(inst, req, log->cmn->now_ms, &is_new);
	if (!is_new)
		log->stats.retries++;
	cml_pend_pump(log);
}

/* Hazard D13: a failure is answered when the own mark is durable; the out-of-sync bit follows. */
void cml_req_set_sync(struct cml *log, struct cml_inst *inst, const struct kabi_req *req)
{
	bool is_new, is_copy = req->in_sync || cml_inst_is_assigned(log, inst, req->region_nr[0]);

	/* Always: the copy may belong to a range that only the previous cmirrord knew. */
	cml_work_done(log, inst, req->region_nr[0], req->in_sync);
	if (is_copy) {
		cml_reply(log, req->luid, req->seq, req->type, 0);
		if (req->in_sync)
			return;
		failure_send(log, req->region_nr[0]);
		return;
	}
	cml_pend_add(inst, req, log->cmn->now_ms, &is_new);
	cml_pend_pump(log);
}
