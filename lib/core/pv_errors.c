/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pv_errors.c - an error from a PV that still answers counts for all mirrors on it.
 *
 * The PV may have lost its cache, and says so only once. Every node hears of it, and each member
 * with dirty bits then reports its leg there (legs_missed.c). An idle mirror has nothing to lose.
 *
 * The error of a leg does not tell which of its PVs gave it, and the PVs of an array share its
 * cache. So a "place" is the number of a PV, or that of a failure domain.
 */
#include "lib/core/cml_int.h"

#define REPEAT_MS 1000u	/* the mirrors of a PV meet its outage together */

/* Returns the live data legs of @log in @place, and notes that all nodes learn of their error. */
static uint32_t legs_note(struct cml *log, uint32_t place)
{
	uint32_t current = log->legs.set.images & legs_states(log)->current;
	uint32_t on_pv = 0, in_domain = 0, legs;

	for_each_leg(nr, log->legs.set.images & legs_states(log)->live) {
		if (log->legs.domains.pv[nr] == place)
			on_pv |= leg_bit(nr);
		if (log->legs.domains.of[nr] == place)
			in_domain |= leg_bit(nr);
	}
	/* A domain that holds all current legs does not say which of them to keep. */
	legs = current & ~in_domain ? on_pv | in_domain : on_pv;
	for_each_leg(nr, legs)
		log->legs.pv_quiet_until_ms[nr] = log->cmn->now_ms + REPEAT_MS;
	return legs;
}

void pv_error_send(struct cmn *cmn, uint32_t place)
{
	struct wire_msg msg = { .type = WIRE_PV_TESTED,
				.u.pv_tested = { .pv = place, .poll = WIRE_PV_UNASKED } };

	if (!place || !cmn->prev_view)
		return;
	for (uint32_t i = 0; i < cmn->log_end; i++)
		if (cmn->log[i])
			(void)legs_note(cmn->log[i], place);
	cmn_send(cmn, NULL, &msg);
}

void pv_error_of_leg(struct cml *log, uint32_t nr)
{
	if (log->cmn->now_ms < log->legs.pv_quiet_until_ms[nr])
		return;
	pv_error_send(log->cmn, log->legs.domains.pv[nr]);
	pv_error_send(log->cmn, log->legs.domains.of[nr]);
}

void pv_errors_pump(struct cml *log)
{
	struct cmn *cmn = log->cmn;
	uint64_t since_ms = log->legs.run.member.error_ms;

	for_each_leg(nr, log->legs.run.tests.unread) {
		const struct pv_poll *poll = pv_poll_ask(cmn, log->legs.domains.pv[nr], since_ms);
		size_t own = (size_t)(cmn_peer(cmn, cmn->cfg.nodeid) - cmn->peer);
		enum pv_reach reach = poll ? pv_poll_reach(cmn, poll, own, since_ms) : PV_FAILS;

		if (reach == PV_WORKS)
			pv_error_of_leg(log, nr);
		if (reach != PV_UNKNOWN)
			log->legs.run.tests.unread &= ~leg_bit(nr);
	}
}

void pv_error_deliver(struct cmn *cmn, uint32_t place)
{
	for (uint32_t i = 0; i < cmn->log_end; i++) {
		struct cml *log = cmn->log[i];
		uint32_t legs = log && cml_is_whole(log) ? legs_note(log, place) : 0;

		if (!legs)
			continue;
		legs_suspect(log, legs);
		cmn_pump_log(cmn, log);
	}
}
