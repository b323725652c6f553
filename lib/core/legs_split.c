/* SPDX-License-Identifier: GPL-2.0-only */
/* legs_split.c - see legs_split.h. */
#include "lib/core/legs_split.h"

#include <string.h>
#include <sys/param.h>

#define YIELDING "the storage is split, and another site continues"

/* Masks of legs, by enum pv_reach. */
struct reach {
	uint32_t legs[PV_SILENT + 1];
};

struct split_test {
	uint32_t legs, favored;
	uint64_t since_ms;
	const struct pv_poll *poll[LEGS_MAX];
	struct reach own;
};

static struct reach reach_of(const struct cmn *cmn, const struct split_test *test,
			     const struct cmn_peer *peer)
{
	struct reach reach = { { 0 } };
	size_t at = (size_t)(peer - cmn->peer);

	for_each_leg(nr, test->legs)
		reach.legs[pv_poll_reach(cmn, test->poll[nr], at, test->since_ms)] |= leg_bit(nr);
	return reach;
}

/* Only the peer can read a favored leg, and only this node can read those that it would keep. */
static bool may_be_split(const struct split_test *test, uint32_t peer_works, uint32_t peer_fails)
{
	const uint32_t *own = test->own.legs;
	uint32_t kept = (own[PV_WORKS] | own[PV_UNKNOWN]) & ~test->favored;

	return kept && !(kept & peer_works) && (test->favored & ~own[PV_WORKS] & ~peer_fails);
}

static enum legs_verdict peer_judge(const struct cmn *cmn, const struct split_test *test,
				    const struct cmn_peer *peer, uint32_t *rival)
{
	struct reach reach = reach_of(cmn, test, peer);
	const uint32_t *legs = reach.legs;

	if (*rival == peer->nodeid && !may_be_split(test, legs[PV_WORKS], legs[PV_FAILS]))
		*rival = 0;
	if (!may_be_split(test, legs[PV_WORKS], legs[PV_FAILS] | legs[PV_SILENT]))
		return LEGS_REPORT;
	if (legs[PV_UNKNOWN] | test->own.legs[PV_UNKNOWN])
		return LEGS_WAIT;
	*rival = peer->nodeid;
	return LEGS_YIELD_SITE;
}

static bool was_asked(const struct legs_dispute *dispute, uint32_t nodeid)
{
	for (uint32_t i = 0; i < dispute->asked_count; i++)
		if (dispute->asked[i] == nodeid)
			return true;
	return false;
}

static bool test_start(struct cml *log, struct split_test *test)
{
	struct cmn *cmn = log->cmn;

	for_each_leg(nr, test->legs) {
		test->poll[nr] = pv_poll_ask(cmn, log->legs.domains.pv[nr], test->since_ms);
		if (!test->poll[nr])
			return false;
	}
	test->own = reach_of(cmn, test, cmn_peer(cmn, cmn->cfg.nodeid));
	return true;
}

static enum legs_verdict peers_judge(const struct cmn *cmn, const struct split_test *test,
				     struct legs_dispute *dispute)
{
	enum legs_verdict worst = LEGS_REPORT, verdict;

	for (const struct cmn_peer *peer = cmn->peer; peer < cmn->peer + CMN_NODES_MAX; peer++) {
		if (!peer->is_used || !peer->in_view || peer->nodeid == cmn->cfg.nodeid ||
		    was_asked(dispute, peer->nodeid))
			continue;
		verdict = peer_judge(cmn, test, peer, &dispute->rival);
		worst = MAX(worst, verdict);
	}
	return worst;
}

enum legs_verdict legs_split_judge(struct cml *log, struct legs_dispute *dispute)
{
	struct split_test test = {
		.legs = legs_states(log)->current & log->legs.set.images,
		.favored = dispute->legs.favored, .since_ms = dispute->since_ms,
	};

	if (!test.favored || !test_start(log, &test))
		return LEGS_REPORT;
	dispute->is_partial = false;
	return peers_judge(log->cmn, &test, dispute);
}

uint64_t legs_split_review_ms(const struct cml *log)
{
	uint32_t legs = legs_states(log)->current & legs_testable(log) & log->legs.set.images;
	uint64_t due_ms = UINT64_MAX;

	if (!legs_are_several(legs) || !log->cmn->is_settled)
		return due_ms;
	for_each_leg(nr, legs) {
		uint64_t review_ms = domains_review_ms(log->cmn, log->legs.domains.of[nr]);

		if (review_ms > log->legs.run.tests.since_ms)
			due_ms = MIN(due_ms, review_ms);
	}
	return due_ms;
}

/* The other members of a mirror would wait for this one, even in the winning site. */
static bool reopens_alone(struct cml *log)
{
	const struct cmn_dir *dir = cmn_dir_find(log->cmn, log->cfg.uuid);

	return log->open.step == CML_OPEN_READ_LEGS && !log->open.page_nr && cml_is_replayed(log) &&
	       log->leave.step == CML_LEAVE_NONE && (!dir || dir->node_count == 1);
}

/* It awaits the answers for any leg, because each member announces the decision before those. */
static bool yields_to(struct cml *log, const struct split_test *test)
{
	const struct leg_domains *domains = &log->legs.domains;
	struct cmn *cmn = log->cmn;
	uint32_t kept = test->own.legs[PV_WORKS] & ~test->favored;
	enum legs_verdict verdict = peers_judge(cmn, test, &(struct legs_dispute){ .rival = 0 });

	if (verdict == LEGS_WAIT)
		return true;
	if (verdict == LEGS_REPORT)	/* the winner's cmirrord may be restarting too */
		return cmn->proxy.idle[0] && cmn->now_ms < test->since_ms + LEGS_ABSENCE_MS &&
		       domains_lost(cmn, domains->of, test->legs & ~test->favored) &&
		       may_be_split(test, 0, 0);
	if (!domains_favored(cmn, domains, test->favored, kept))
		return false;
	for_each_leg(nr, kept)
		domains_give_up(cmn, domains->of[nr]);
	cml_state_set(log, log->state, YIELDING);
	return true;
}

bool legs_split_holds_open(struct cml *log)
{
	struct split_test test = { .since_ms = log->cmn->view_since_ms };
	struct leg_states states;

	if (!reopens_alone(log) || !leg_record_map(&log->legs.witness, &log->legs.set, &states))
		return false;
	test.legs = states.current & log->legs.set.images;
	if (!legs_are_several(test.legs) || !log->legs.domains.pv[leg_next(test.legs, 0)])
		return false;
	if (!log->cmn->is_settled)
		return true;
	if (!test_start(log, &test))
		return false;
	for_each_leg(nr, test.legs) {
		test.favored = leg_bit(nr);
		if (yields_to(log, &test))
			return true;
	}
	return false;
}

bool legs_split_has_yielded(const struct cml *log)
{
	return log->open.step == CML_OPEN_READ_LEGS && !strcmp(log->why, YIELDING);
}
