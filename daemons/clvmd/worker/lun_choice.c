/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/worker/lun_choice.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "daemons/clvmd/worker/lun_peers.h"
#include "lib/device/block_stack.h"

#define REFUSAL_MS	10000U	/* for which commands do not ask again about a copy */
#define RETRY_FOR_MS	20000U
#define RETRY_GAP_MS	50
#define MARK_TRIES	3U

struct evidence {
	struct lun_case *cases;		/* one for each candidate */
	struct lun_question *questions;
	size_t *asked, asked_count;	/* the candidate of each question */
	bool may_move;
};

static bool needs_no_proof(const struct lun_choice *choice, const struct lun_candidate *candidate,
			   struct pv_binding *binding)
{
	return pv_binding_read(candidate->key, binding) &&
	       pv_binding_holds(binding, choice->lockspace) &&
	       lun_id_equal(&binding->lun, &candidate->lun) &&
	       !(choice->is_search && (binding->flags & PV_BINDING_PROVISIONAL));
}

bool lun_is_settled(const struct lun_choice *choice, const struct lun_candidate *candidate)
{
	struct pv_binding binding;

	return needs_no_proof(choice, candidate, &binding) && binding.dev == candidate->dev;
}

static uint32_t own_facts(const struct lun_choice *choice, const struct lun_candidate *candidate)
{
	uint32_t facts = candidate->is_named ? LUN_NAMED : 0;
	uint32_t maps_it = block_stack_has_lv(candidate->dev) ? LUN_MAPS_IT : 0;
	struct pv_binding binding;
	struct pv_refusal refusal;

	if (needs_no_proof(choice, candidate, &binding))
		return LUN_PEER_SAME;
	if (pv_refusal_read(candidate->key, &candidate->lun, &refusal)) {
		facts |= refusal.verdict == LUN_COPY ? LUN_WAS_COPY : 0;
		maps_it = 0;
	}
	if (!pv_binding_recall(candidate->key, &binding))
		return facts | (maps_it ? LUN_INHERITED : 0);
	if (lun_id_equal(&binding.lun, &candidate->lun))
		return facts | maps_it | LUN_KNEW_IT;
	if (binding.lun.wwid || lun_id_is_attached(&binding.lun))
		facts |= LUN_KNEW_OTHER;
	return facts | (block_stack_has_lv(binding.dev) ? LUN_MAPS_OTHER : 0);
}

static bool is_open(const struct lun_choice *choice, const struct lun_case *cases, size_t index)
{
	const struct lun_candidate *candidate = &choice->candidate[index];
	struct pv_refusal refusal;
	bool has_bound_pv = false;

	for (size_t i = 0; i < choice->count; i++) {
		if (cases[i].facts != LUN_PEER_SAME)
			continue;
		if (cases[i].pv == candidate->pv)
			return false;
		has_bound_pv = true;
	}
	return choice->is_search || candidate->is_named || !has_bound_pv ||
	       !pv_refusal_read(candidate->key, &candidate->lun, &refusal) ||
	       !(cases[index].facts & (LUN_WAS_COPY | LUN_KNEW_OTHER)) ||
	       cm_clock_ms() > refusal.at_ms + REFUSAL_MS;
}

static void evidence_begin(const struct lun_choice *choice, struct evidence *evidence)
{
	evidence->may_move = true;
	for (size_t i = 0; i < choice->count; i++) {
		const struct lun_candidate *candidate = &choice->candidate[i];
		struct pv_binding binding;

		evidence->cases[i].pv = candidate->pv;
		evidence->cases[i].facts = own_facts(choice, candidate);
		/* An idle VG that loses all its paths must not move to a backup by itself. */
		if (!choice->is_command && pv_binding_read(candidate->key, &binding) &&
		    binding.lockspace == choice->lockspace)
			evidence->may_move = false;
	}
	for (size_t i = 0; i < choice->count; i++)
		if (is_open(choice, evidence->cases, i))
			evidence->asked[evidence->asked_count++] = i;
}

/* The facts that are reported for the PVs of which no device is proven, or -1 if there are none. */
static int64_t unproven_facts(const struct evidence *evidence)
{
	const struct lun_question *all = evidence->questions, *end = all + evidence->asked_count;
	bool has_unproven = false;
	uint32_t facts = 0;

	for (const struct lun_question *question = all; question < end; question++) {
		const struct lun_question *proven = all;

		while (proven < end &&
		       !(proven->key == question->key && (proven->facts & LUN_PEER_SAME)))
			proven++;
		has_unproven |= proven == end;
		facts |= proven == end ? question->facts : 0;
	}
	return has_unproven ? (int64_t)facts : -1;
}

static int round_run(const struct lun_choice *choice, struct evidence *evidence,
		     struct lun_inquiry *inquiry)
{
	for (size_t i = 0; i < evidence->asked_count; i++) {
		const struct lun_candidate *candidate = &choice->candidate[evidence->asked[i]];
		uint32_t proof = evidence->questions[i].facts & LUN_PEER_SAME;

		evidence->questions[i] = (struct lun_question){
			candidate->path, candidate->key, candidate->lun.wwid,
			proof | (candidate->is_named ? LUN_NAMED : 0) };
	}
	return lun_inquiry_ask(inquiry, evidence->questions, evidence->asked_count);
}

static int peers_consult(const struct lun_choice *choice, struct evidence *evidence,
			 struct lun_inquiry *inquiry)
{
	uint64_t end_ms = cm_clock_ms() + RETRY_FOR_MS;

	for (unsigned int marks = 0, round = 1;; round++) {
		int r = round_run(choice, evidence, inquiry);
		int64_t facts = unproven_facts(evidence);
		bool lacks_mark = (facts & LUN_PEER_MARKS) && ++marks < MARK_TRIES;

		if (r)
			return r;
		if (facts < 0 || cm_clock_ms() > end_ms ||
		    !(inquiry->is_contested || (facts & LUN_UNCHECKED) || lacks_mark))
			break;
		(void)poll(NULL, 0, RETRY_GAP_MS * (int)round * (inquiry->is_yielding ? 4 : 1));
	}
	for (size_t i = 0; i < evidence->asked_count; i++)
		evidence->cases[evidence->asked[i]].facts |=
			evidence->questions[i].facts | (inquiry->is_contested ? LUN_UNCHECKED : 0);
	return 0;
}

static int binding_record(const struct lun_choice *choice, const struct lun_candidate *candidate,
			  bool is_provisional)
{
	struct pv_binding binding;
	int r;

	if (lun_is_settled(choice, candidate))
		return 0;
	if (needs_no_proof(choice, candidate, &binding))
		is_provisional = binding.flags & PV_BINDING_PROVISIONAL;
	r = pv_binding_persist(candidate->key, candidate->lun.wwid);
	if (r)
		work_say("log cannot record the WWID of %s in " CM_STATE_DIR ": %s",
			 candidate->path, cm_strerror(r));
	return pv_binding_write(candidate->key, &(struct pv_binding){
		candidate->lun, candidate->dev, choice->lockspace,
		is_provisional ? PV_BINDING_PROVISIONAL : 0 });
}

static int verdict_record(const struct lun_choice *choice, const struct lun_candidate *candidate,
			  uint32_t facts, bool lacks_member)
{
	struct pv_refusal refusal = { facts & LUN_WAS_COPY ? LUN_COPY : candidate->verdict,
				      cm_clock_ms() };
	bool lacks_answer = lacks_member || (facts & (LUN_UNCHECKED | LUN_PEER_CUT_OFF));

	if (candidate->verdict == LUN_ACCEPTED)
		return binding_record(choice, candidate,
				      lacks_answer && !(facts & (LUN_PEER_SAME | LUN_INHERITED)));
	/* The former binding is still the best evidence against a copy. */
	if (candidate->verdict == LUN_UNPROVEN && (facts & LUN_KNEW_IT))
		return 0;
	return pv_refusal_write(candidate->key, &candidate->lun, refusal);
}

static int choice_run(struct lun_choice *choice, struct evidence *evidence,
		      struct lun_inquiry *inquiry)
{
	int r = 0;

	evidence_begin(choice, evidence);
	if (evidence->asked_count)
		r = choice->lockspace ? peers_consult(choice, evidence, inquiry) : -ENOTCONN;
	choice->is_unasked = r == -ENOTCONN;
	if (choice->is_unasked)
		r = 0;
	lun_rules_apply(evidence->cases, choice->count, choice->pv_count, evidence->may_move);
	for (size_t i = 0; !r && i < choice->count; i++) {
		choice->candidate[i].verdict = evidence->cases[i].verdict;
		if (!choice->is_unasked)
			r = verdict_record(choice, &choice->candidate[i], evidence->cases[i].facts,
					   inquiry->lacks_member);
	}
	return r;
}

int lun_choice_make(struct lun_choice *choice, struct cm_errmsg *err)
{
	struct evidence evidence = { .asked_count = 0 };
	struct lun_inquiry inquiry;
	int r = lun_inquiry_begin(&inquiry, choice->vg, err);

	if (r)
		return r;
	evidence.cases = calloc(choice->count + 1, sizeof(*evidence.cases));
	evidence.questions = calloc(choice->count + 1, sizeof(*evidence.questions));
	evidence.asked = calloc(choice->count + 1, sizeof(*evidence.asked));
	r = evidence.cases && evidence.questions && evidence.asked ?
	    choice_run(choice, &evidence, &inquiry) : -ENOMEM;
	if (r)
		cm_err_set(err, "cannot check the LUNs of %s: %s", choice->vg, cm_strerror(r));
	lun_inquiry_end(&inquiry);
	free(evidence.cases);
	free(evidence.questions);
	free(evidence.asked);
	return r;
}
