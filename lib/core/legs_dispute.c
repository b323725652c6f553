/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_dispute.c - whether other members need the legs that this node wants to report.
 *
 * A node yields only on evidence from one block: another member can write it, and this node cannot.
 * A leg that has failed for all members is therefore always reported.
 */
#include "lib/core/cml_int.h"

#include <sys/param.h>

#define ANSWER_MS	3000u	/* a test write that takes longer counts as failed */
#define ABSENCE_MS	60000u	/* for the return of a cmirrord that we may have yielded to */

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

static enum legs_verdict peer_judge(const struct cml *log, const struct legs_dispute *dispute,
				    struct wire_leg_tested peer)
{
	const struct legs_tests *tests = &log->legs.run.tests;
	bool is_over = log->cmn->now_ms >= tests->since_ms + ANSWER_MS;
	enum legs_verdict verdict;

	if (is_over)
		peer.failed |= (uint16_t)unanswered(log, &peer);
	verdict = reservation_judge(log, dispute->reserved, &peer);
	if (verdict == LEGS_REPORT)
		verdict = site_judge(log, dispute->favored, &peer);
	if (verdict == LEGS_REPORT || is_over)
		return verdict;
	return unanswered(log, &peer) || unanswered(log, &tests->own) ? LEGS_WAIT : verdict;
}

/* Counts the nodes that await fencing too: their cmirrord may only be restarting. */
static uint32_t node_count(const struct cml *log)
{
	uint32_t count = 0;

	for (uint32_t slot = 0; slot < DISK_SLOTS_MAX; slot++)
		count += log->slots[slot].state == DISK_SLOT_RUNNING;
	return count;
}

static enum legs_verdict poll_judge(struct cml *log, struct legs_dispute dispute)
{
	const struct legs_tests *tests = &log->legs.run.tests;
	enum legs_verdict verdict = LEGS_REPORT;
	uint64_t now_ms = log->cmn->now_ms;

	/* A single leg cannot show that the peer is being fenced too. */
	dispute.reserved &= legs_are_several(legs_testable(log)) ? legs_testable(log) : 0;
	dispute.favored &= legs_testable(log);
	if (!(dispute.reserved | dispute.favored) || node_count(log) < 2)
		return LEGS_REPORT;
	if (!legs_poll_is_valid(log) || tests->since_ms < dispute.since_ms) {
		legs_poll_ask(log);
		return LEGS_WAIT;
	}
	if (tests->is_partial && dispute.yielded_ms && now_ms < dispute.yielded_ms + ABSENCE_MS)
		verdict = LEGS_WAIT;
	for (const struct cml_mem *mem = log->mem; mem < log->mem + CMN_NODES_MAX; mem++)
		if (mem->is_used && mem->is_whole && mem->nodeid != log->cmn->cfg.nodeid)
			verdict = MAX(verdict, peer_judge(log, &dispute, mem->tested));
	if (verdict != LEGS_REPORT && now_ms >= tests->since_ms + LEGS_POLL_MS)
		legs_poll_ask(log);
	return verdict;
}

/* The mirror with which the most nodes can test the domains of @legs, or NULL if @log is one. */
static struct cml *sibling_find(const struct cml *log, uint32_t legs)
{
	uint32_t best_count = legs & legs_testable(log) ? node_count(log) : 0;
	struct cml *best = NULL;

	for (uint32_t i = 0; legs && i < CML_LOGS_MAX; i++) {
		struct cml *other = log->cmn->log[i];

		if (!other || other == log || !cml_is_whole(other) ||
		    other->leave.step != CML_LEAVE_NONE || node_count(other) <= best_count ||
		    !(legs_in_domains(other, log, legs) & legs_testable(other)))
			continue;
		best = other;
		best_count = node_count(other);
	}
	return best;
}

enum legs_verdict legs_dispute_judge(struct cml *log, struct legs_dispute dispute)
{
	enum legs_verdict verdict = poll_judge(log, dispute);
	struct cml *sibling;

	if (verdict != LEGS_REPORT)
		return verdict;
	sibling = sibling_find(log, dispute.reserved | dispute.favored);
	if (!sibling)
		return LEGS_REPORT;
	dispute.reserved = legs_in_domains(sibling, log, dispute.reserved);
	dispute.favored = legs_in_domains(sibling, log, dispute.favored);
	verdict = poll_judge(sibling, dispute);
	sibling->legs.run.tests.is_awaited |= verdict == LEGS_WAIT;
	return verdict;
}
