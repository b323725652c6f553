/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_dispute.c - whether other members need the legs that this node wants to report.
 *
 * A node yields only on evidence from one block: another member can write it, and this node cannot.
 * A leg that has failed for all members is therefore always reported.
 */
#include "lib/core/legs_split.h"

#include <sys/param.h>

#define FENCE_MS 20000u	/* for a fence agent to go from one array to the others */

uint32_t legs_in_domains(const struct cml *log, const struct cml *other, uint32_t other_legs)
{
	uint32_t legs = 0;

	for_each_leg(nr, legs_states(log)->current & log->legs.set.images)
		for_each_leg(other_nr, other_legs)
			if (log->legs.domains.of[nr] &&
			    log->legs.domains.of[nr] == other->legs.domains.of[other_nr])
				legs |= leg_bit(nr);
	return legs;
}

static uint32_t unanswered(const struct cml *log, const struct wire_leg_tested *tested)
{
	return legs_testable(log) & ~(tested->works | tested->failed);
}

static uint32_t may_be_reserved(const struct cml *log)
{
	const struct wire_leg_tested *own = &log->legs.run.tests.own;

	return own->reserved | unanswered(log, own);
}

/* The peer needs one of @legs if it can write it and is not being fenced itself. */
static enum legs_verdict reservation_judge(const struct cml *log, uint32_t legs,
					   const struct wire_leg_tested *peer)
{
	legs &= may_be_reserved(log) & ~peer->failed;
	return legs && !peer->reserved ? LEGS_YIELD_RESERVED : LEGS_REPORT;
}

/* The peer needs one of @legs if it can write it, and none of those that we would keep. */
static enum legs_verdict site_judge(const struct cml *log, uint32_t legs,
				    const struct wire_leg_tested *peer)
{
	const struct wire_leg_tested *own = &log->legs.run.tests.own;
	uint32_t kept = legs_states(log)->current & log->legs.set.images & ~legs & ~own->failed;

	if (kept & (peer->works | ~legs_testable(log)))
		return LEGS_REPORT;
	if (peer->reserved && !may_be_reserved(log))
		return LEGS_REPORT;
	return legs & ~own->works & ~peer->failed ? LEGS_YIELD_SITE : LEGS_REPORT;
}

/* LEGS_REPORT is final. Any other verdict may change with the results that are still missing. */
static enum legs_verdict results_judge(const struct cml *log, struct legs_at_stake legs,
				       const struct wire_leg_tested *peer)
{
	enum legs_verdict verdict = reservation_judge(log, legs.reserved, peer);

	return verdict == LEGS_REPORT ? site_judge(log, legs.favored, peer) : verdict;
}

static enum legs_verdict peer_judge(const struct cml *log, struct legs_at_stake legs,
				    struct wire_leg_tested peer)
{
	const struct legs_tests *tests = &log->legs.run.tests;
	bool is_over = log->cmn->now_ms >= tests->since_ms + POLL_ANSWER_MS;
	enum legs_verdict verdict;

	if (is_over)
		peer.failed |= (uint16_t)unanswered(log, &peer);
	verdict = results_judge(log, legs, &peer);
	if (verdict == LEGS_REPORT || is_over)
		return verdict;
	return unanswered(log, &peer) || unanswered(log, &tests->own) ? LEGS_WAIT : verdict;
}

static bool is_peer(const struct cml *log, const struct cml_mem *mem)
{
	return mem->is_used && mem->is_whole && mem->nodeid != log->cmn->cfg.nodeid;
}

/* Returns whether @log has a member that no earlier poll of this dispute has asked. */
static bool asked_add(const struct cml *log, struct legs_dispute *dispute)
{
	uint32_t before = dispute->asked_count;

	for (const struct cml_mem *mem = log->mem; mem < log->mem + CMN_NODES_MAX; mem++) {
		uint32_t i = 0;

		if (!is_peer(log, mem))
			continue;
		while (i < dispute->asked_count && dispute->asked[i] != mem->nodeid)
			i++;
		if (i == dispute->asked_count && i < CMN_NODES_MAX)
			dispute->asked[dispute->asked_count++] = mem->nodeid;
	}
	return dispute->asked_count > before;
}

static enum legs_verdict peers_judge(const struct cml *log, struct legs_at_stake legs,
				     struct legs_dispute *dispute)
{
	enum legs_verdict worst = LEGS_REPORT;

	for (const struct cml_mem *mem = log->mem; mem < log->mem + CMN_NODES_MAX; mem++) {
		enum legs_verdict verdict;

		if (!is_peer(log, mem))
			continue;
		verdict = peer_judge(log, legs, mem->tested);
		if (verdict > LEGS_WAIT)
			dispute->rival = mem->nodeid;
		else if (mem->nodeid == dispute->rival &&
			 results_judge(log, legs, &mem->tested) == LEGS_REPORT)
			dispute->rival = 0;
		worst = MAX(worst, verdict);
	}
	return worst;
}

static enum legs_verdict poll_judge(struct cml *log, struct legs_at_stake legs,
				    struct legs_dispute *dispute)
{
	const struct legs_tests *tests = &log->legs.run.tests;
	enum legs_verdict verdict;

	/* A single leg cannot show that the peer is being fenced too. */
	legs.reserved &= legs_are_several(legs_testable(log)) ? legs_testable(log) : 0;
	legs.favored &= legs_testable(log);
	if (!(legs.reserved | legs.favored) || !asked_add(log, dispute))
		return LEGS_REPORT;
	if (!legs_poll_is_valid(log) || tests->since_ms < dispute->since_ms) {
		legs_poll_ask(log);
		return LEGS_WAIT;
	}
	verdict = peers_judge(log, legs, dispute);
	if (cml_mem_find(log, dispute->rival) && log->cmn->now_ms >= tests->since_ms + LEGS_POLL_MS)
		legs_poll_ask(log);
	return verdict;
}

static uint32_t other_node_count(const struct cmn *cmn)
{
	uint32_t count = 0;

	for (const struct cmn_peer *peer = cmn->peer; peer < cmn->peer + CMN_NODES_MAX; peer++)
		count += peer->is_used && peer->in_view && peer->nodeid != cmn->cfg.nodeid;
	return count;
}

/* Nodes that cannot test the legs of @log test those of another mirror in the same domains. */
static enum legs_verdict sibling_judge(struct cml *sibling, const struct cml *log,
				       struct legs_dispute *dispute)
{
	enum legs_verdict verdict;

	if (!sibling || !cml_is_whole(sibling) || sibling->leave.step != CML_LEAVE_NONE)
		return LEGS_REPORT;
	verdict = poll_judge(sibling, (struct legs_at_stake){
		.reserved = legs_in_domains(sibling, log, dispute->legs.reserved),
		.favored = legs_in_domains(sibling, log, dispute->legs.favored),
	}, dispute);
	sibling->legs.run.tests.is_awaited |= verdict == LEGS_WAIT;
	return verdict;
}

/*
 * A reservation lets reads through, so nodes without the mirror cannot test it. If this node is
 * being fenced, its own test writes will soon fail on all legs, and then none is dropped.
 */
static bool awaits_fencing(struct cml *log, const struct legs_dispute *dispute)
{
	uint64_t now_ms = log->cmn->now_ms;

	if (!(dispute->legs.reserved & legs_testable(log)) || dispute->asked_count ||
	    log->leave.step != CML_LEAVE_NONE || now_ms >= dispute->since_ms + FENCE_MS)
		return false;
	if (now_ms >= log->legs.run.tests.since_ms + POLL_ANSWER_MS)
		legs_poll_ask(log);
	return true;
}

enum legs_verdict legs_dispute_judge(struct cml *log, struct legs_dispute *dispute)
{
	uint32_t others = other_node_count(log->cmn);
	enum legs_verdict verdict;

	if (!(dispute->legs.reserved | dispute->legs.favored))
		return LEGS_REPORT;
	verdict = poll_judge(log, dispute->legs, dispute);
	for (uint32_t i = 0; i < log->cmn->log_end && dispute->asked_count < others; i++)
		if (verdict == LEGS_REPORT)
			verdict = sibling_judge(log->cmn->log[i], log, dispute);
	dispute->is_partial = dispute->asked_count < others;
	if (dispute->is_partial && verdict == LEGS_REPORT)
		verdict = awaits_fencing(log, dispute) ? LEGS_WAIT : legs_split_judge(log, dispute);
	return verdict == LEGS_REPORT && dispute->rival ? LEGS_WAIT : verdict;
}
