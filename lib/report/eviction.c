/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/eviction.h"

#include <sys/param.h>

/* Between the two lie the nodes that have not probed a PV. */
struct reach {
	uint64_t surely, maybe;
};

static struct reach part_reach(const struct survival_cluster *cluster,
			       const struct survival_part *part)
{
	struct reach reach = { part->pv_count ? UINT64_MAX : 0, UINT64_MAX };

	for (size_t i = 0; i < part->pv_count; i++) {
		reach.surely &= cluster->pv[part->pv[i]].reached_by;
		reach.maybe &= ~cluster->pv[part->pv[i]].unreached_by;
	}
	return reach;
}

/* The nodes that reach a current leg. */
static struct reach mirror_reach(const struct survival_cluster *cluster,
				 const struct survival_set *legs, bool is_unknown)
{
	struct reach any = { 0, 0 };
	uint64_t all = UINT64_MAX;

	for (size_t nr = 0; nr < legs->part_count; nr++) {
		const struct survival_part *leg = &legs->part[nr];
		struct reach reach = part_reach(cluster, leg);

		if (!leg->has_data || !(leg->is_current || is_unknown))
			continue;
		any.surely |= reach.surely;
		any.maybe |= reach.maybe;
		all &= reach.surely;
	}
	any.surely &= is_unknown ? all : UINT64_MAX;
	return any;
}

static uint64_t cut_off_nodes(const struct survival_cluster *cluster,
			      const struct eviction_lv *lv, size_t nr)
{
	const struct survival_lv *mirror = &cluster->lv[nr];

	if (!mirror->is_mirror)
		return 0;
	return mirror->active_on &
	       (lv[nr].held_on | ~mirror_reach(cluster, mirror->set, lv[nr].is_unknown).maybe);
}

/* Held I/O alone is no evidence: the array may reject the writes of every node. */
static bool others_reach_more(const struct survival_cluster *cluster,
			      const struct survival_set *legs, uint64_t self, uint64_t others)
{
	for (size_t nr = 0; nr < legs->part_count; nr++) {
		const struct survival_part *leg = &legs->part[nr];
		struct reach reach = part_reach(cluster, leg);

		if (leg->has_data && leg->is_current && (reach.surely & others) &&
		    !(reach.maybe & self))
			return true;
	}
	return false;
}

struct eviction_verdict eviction_judge(const struct survival_cluster *cluster,
				       const struct eviction_lv *lv, uint64_t self)
{
	struct eviction_verdict stays = {
		.is_partial = !self || cluster->witnesses != cluster->members };
	uint64_t healthy = cluster->witnesses;
	uint32_t limit_s = 0;

	/* Any of the others may be about to leave too. */
	for (size_t nr = 0; nr < cluster->lv_count; nr++)
		healthy &= ~cut_off_nodes(cluster, lv, nr);
	if (healthy & self)
		return (struct eviction_verdict){ 0 };
	if (!survival_keeps_quorum(cluster, cluster->members & ~healthy))
		return stays;
	for (size_t nr = 0; nr < cluster->lv_count; nr++) {
		struct reach reach;

		if (!cluster->lv[nr].is_mirror)
			continue;
		reach = mirror_reach(cluster, cluster->lv[nr].set, lv[nr].is_unknown);
		if (!(reach.surely & healthy)) {
			stays.is_partial |= lv[nr].is_unknown;
			if (reach.maybe & self)
				return stays;
		} else if (lv[nr].limit_s && (cut_off_nodes(cluster, lv, nr) & self) &&
			   others_reach_more(cluster, cluster->lv[nr].set, self, healthy) &&
			   (!limit_s || lv[nr].limit_s < limit_s)) {
			limit_s = lv[nr].limit_s;
		}
	}
	return (struct eviction_verdict){ limit_s, stays.is_partial };
}

uint64_t eviction_wait_ms(const struct eviction_count *count)
{
	return MIN((uint64_t)EVICTION_WAIT_MS << count->doublings, EVICTION_WAIT_MAX_MS);
}

/* A VG with a shorter limit does not inherit the time for which another has been cut off. */
static void limit_follow(struct eviction_count *count, struct eviction_verdict verdict,
			 uint64_t now_ms)
{
	if (verdict.limit_s < count->limit_s)
		count->earliest_ms = MAX(count->earliest_ms,
					 MIN(count->since_ms + count->limit_s * 1000ULL,
					     now_ms + verdict.limit_s * 1000ULL));
	if (!count->limit_s || verdict.limit_s < count->limit_s || !verdict.is_partial)
		count->limit_s = verdict.limit_s;
}

enum eviction_step eviction_step(struct eviction_count *count, struct eviction_verdict verdict,
				 uint64_t asked_ms, uint64_t now_ms)
{
	uint64_t gap_ms = asked_ms - count->last_ms;	/* a slow view leaves none */

	if (gap_ms > EVICTION_PAUSE_MS || !(verdict.limit_s || verdict.is_partial))
		*count = (struct eviction_count){ .doublings = count->doublings };
	if (!verdict.limit_s && verdict.is_partial &&
	    eviction_wait_ms(count) < EVICTION_WAIT_MAX_MS) {
		count->doublings++;
		return EVICTION_WAIT;
	}
	if (!verdict.limit_s || now_ms > asked_ms + EVICTION_VIEW_MS)
		return count->since_ms ? EVICTION_WAIT : EVICTION_STAY;
	if (!count->since_ms) {
		count->since_ms = now_ms;
	} else if (gap_ms > EVICTION_GAP_MS) {
		count->since_ms += gap_ms;
		count->earliest_ms = MAX(count->earliest_ms, now_ms + EVICTION_GAP_MS);
	}
	limit_follow(count, verdict, now_ms);
	count->last_ms = now_ms;
	if (asked_ms < count->earliest_ms || asked_ms < count->since_ms + verdict.limit_s * 1000ULL)
		return EVICTION_WAIT;
	return EVICTION_LEAVE;
}
