/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_report.c - a member reports its errors, unless other members need those legs.
 *
 * The I/O that met the error stays held until it has reached the leg or the leg has failed, so a
 * wrong domain or preference cannot lose data (doc/internals/sites.md).
 */
#include "lib/core/legs_split.h"

#include <errno.h>
#include <string.h>

#define CAUSE_MS 1000u	/* the longest wait for the test write that tells the cause */

void legs_error(struct cml *log, uint32_t legs, int error)
{
	struct legs_member *member = &log->legs.run.member;
	struct legs_tests *tests = &log->legs.run.tests;
	uint32_t added = legs & leg_set_all(&log->legs.set) & ~member->errors;

	if (!added)
		return;
	if (!(member->errors & legs_states(log)->live))
		member->yielded_ms = 0;
	member->errors |= added;
	member->error_ms = log->cmn->now_ms;
	for_each_leg(nr, added)
		member->cause[nr] = (uint8_t)leg_cause_of(error);
	tests->passed = 0;
	tests->wanted |= legs_testable(log) & ~member->errors;
	/* The test write tells a lost path from an array that answers again. */
	if (!error || error == -EIO || leg_cause_of(error) == LEG_CAUSE_REJECTED) {
		tests->wanted |= added;
		tests->unexplained |= added & legs_testable(log);
		tests->unread |= added & legs_states(log)->live & ~legs_testable(log);
	}
}

uint32_t legs_with_cause(const uint8_t cause[LEGS_MAX], uint32_t legs, enum leg_cause wanted)
{
	uint32_t found = 0;

	for_each_leg(nr, legs)
		if (cause[nr] == wanted)
			found |= leg_bit(nr);
	return found;
}

/* A domain is given up when the mirror loses its last current leg there. */
static struct wire_leg_report report_make(const struct cml *log, uint32_t legs, uint32_t failing)
{
	struct wire_leg_report report = {
		.legs = (uint16_t)legs, .seen = log->cmn->domains.report_count,
		.time_s = log->cmn->time_s,
	};
	uint32_t current = legs_states(log)->current & log->legs.set.images;
	uint32_t kept = legs_in_domains(log, log, current & ~failing);

	memcpy(report.cause, log->legs.run.member.cause, sizeof(report.cause));
	memcpy(report.domain, log->legs.domains.of, sizeof(report.domain));
	report.lost = (uint16_t)(legs_in_domains(log, log, current) & ~kept);
	report.kept = report.lost ? (uint16_t)kept : 0;
	return report;
}

static uint32_t favored(const struct cml *log, const struct wire_leg_report *report)
{
	return domains_favored(log->cmn, &log->legs.domains, report->lost, report->kept);
}

/* Admitting a node takes log writes, which no other member could make. */
static bool blocks_a_join(const struct cml *log)
{
	for (const struct cml_mem *mem = log->mem; mem < log->mem + CMN_NODES_MAX; mem++)
		if (mem->is_used && mem->is_whole && mem->nodeid != log->cmn->cfg.nodeid &&
		    log->cmn->now_ms >= mem->cut_off_until_ms)
			return false;
	return cml_transfer_open(log);
}

/*
 * A node that has lost all paths meets the errors one by one, and must cost the others no leg.
 * While the legs that it would keep hang, a report would not let its own I/O continue either.
 */
static bool awaits_kept_leg(const struct cml *log, uint32_t failing)
{
	uint32_t current = legs_states(log)->current & log->legs.set.images;
	uint32_t kept = current & ~failing & legs_testable(log);

	if (!failing || !kept || (kept & log->legs.run.tests.passed) ||
	    log->leave.step != CML_LEAVE_NONE)
		return false;
	/* A test may never start, if writes that wait for this report have all buffers. */
	return legs_tests_may_add_error(log) ||
	       log->cmn->now_ms < log->legs.run.member.error_ms + CAUSE_MS;
}

static enum legs_verdict report_judge(struct cml *log, struct wire_leg_report *report,
				      uint32_t failing)
{
	struct legs_member *member = &log->legs.run.member;
	struct legs_dispute dispute = {
		.legs.reserved = legs_with_cause(member->cause, failing, LEG_CAUSE_RESERVATION),
		.legs.favored = favored(log, report),
		.since_ms = member->error_ms,
	};
	enum legs_verdict verdict;

	if (legs_with_cause(member->cause, failing & legs_testable(log), LEG_CAUSE_UNKNOWN) &&
	    log->leave.step == CML_LEAVE_NONE && log->cmn->now_ms < member->error_ms + CAUSE_MS)
		return LEGS_WAIT;
	if (dispute.legs.reserved && blocks_a_join(log))
		return LEGS_REPORT;
	/* Once the VG has given up the domain, the rival may have no leg left there to test. */
	if (member->yielded_ms && log->cmn->now_ms < member->yielded_ms + LEGS_ABSENCE_MS &&
	    (dispute.legs.favored || !domains_lost(log->cmn, report->domain, report->lost)))
		dispute.rival = member->rival;
	verdict = legs_dispute_judge(log, &dispute);
	member->rival = dispute.rival;
	if (verdict == LEGS_REPORT && awaits_kept_leg(log, failing))
		return LEGS_WAIT;
	/* The nodes that could not be asked may rely on the decision, so it stands. */
	if (verdict == LEGS_REPORT && dispute.is_partial &&
	    domains_lost(log->cmn, report->domain, report->kept) == report->kept)
		report->lost = report->kept = 0;
	return verdict;
}

/* Giving up its own site settles a dispute in which each side favors the other. */
static void yield_send(struct cml *log, struct wire_msg *msg, bool gives_up_site)
{
	struct legs_member *member = &log->legs.run.member;
	struct wire_leg_report *report = &msg->u.leg_report;
	uint16_t winners = (uint16_t)favored(log, report);

	if (member->yielded_ms && log->cmn->now_ms < member->yielded_ms + LEGS_POLL_MS)
		return;
	member->yielded_ms = log->cmn->now_ms;
	report->yields = true;
	report->lost = gives_up_site ? report->kept : 0;
	report->kept = gives_up_site ? winners : 0;
	cmn_send(log->cmn, log, msg);
}

/* Returns whether it has sent the report. */
static bool report_try(struct cml *log, uint32_t legs)
{
	struct legs_member *member = &log->legs.run.member;
	uint32_t failing = legs_failing(&log->legs.set, legs_states(log), legs);
	struct wire_msg msg = { .type = WIRE_LEG_REPORT,
				.u.leg_report = report_make(log, legs, failing) };
	enum legs_verdict verdict = report_judge(log, &msg.u.leg_report, failing);
	bool has_yielded = verdict == LEGS_REPORT && failing && member->yielded_ms && log->km.luid;
	uint32_t unreached = failing & ~legs_with_cause(member->cause, failing,
							LEG_CAUSE_RESERVATION);
	uint32_t current = legs_states(log)->current & log->legs.set.images;

	/*
	 * The error is old, and the fault may be over. But dm-mirror may have lost track of it, and
	 * an unreached source may have lost its cache, which a resync would spread.
	 */
	if (has_yielded && !(unreached & leg_bit(leg_next(current, 0)))) {
		member->refused = legs;
		member->retry_ms = member->yielded_ms = 0;
		return false;
	}
	if (verdict == LEGS_REPORT) {
		cmn_send(log->cmn, log, &msg);
		return true;
	}
	if (log->legs.run.are_equal)	/* a move must learn of the error at once */
		legs_poll_ask(log);
	if (verdict != LEGS_WAIT)
		yield_send(log, &msg, verdict == LEGS_YIELD_SITE);
	return false;
}

void legs_report(struct cml *log)
{
	struct legs_member *member = &log->legs.run.member;
	uint32_t legs = member->errors & legs_states(log)->live;

	if (!(legs & ~member->refused) || member->report_view == log->cmn->view_nr)
		return;
	if (!report_try(log, legs))
		return;
	member->report_view = log->cmn->view_nr;
	member->yielded_ms = 0;
}

bool legs_has_yielded(const struct cml *log)
{
	const struct legs_member *member = &log->legs.run.member;

	return member->yielded_ms && (member->errors & legs_states(log)->live);
}
