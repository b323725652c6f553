/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/survival.h"

#define LOST_CAUSES (~0U << CAUSE_MERGE)

/* The cluster after the loss. */
struct aftermath {
	const struct survival_cluster *cluster;
	const struct survival_loss *loss;
	uint64_t survivors;
	bool has_quorum, has_witnesses;
	bool is_lvm_hung;	/* it reads every PV */
};

bool survival_keeps_quorum(const struct survival_cluster *cluster, uint64_t lost_nodes)
{
	uint64_t survivors = cluster->members & ~lost_nodes;
	int64_t votes = cluster->votes;

	for (uint32_t nr = 0; nr < SURVIVAL_NODES_MAX; nr++)
		if (lost_nodes >> nr & 1)
			votes -= cluster->node_votes[nr];
	if ((survivors & cluster->tie_breaker) && cluster->votes - votes < cluster->quorum)
		votes++;
	return survivors && votes >= cluster->quorum;
}

static bool keeps_witnesses(const struct aftermath *after)
{
	uint64_t heard = after->survivors & after->cluster->witnesses;

	for (uint32_t nr = 0; nr < SURVIVAL_NODES_MAX; nr++) {
		uint64_t absent = after->cluster->proxy_for[nr] & ~after->survivors;

		if ((heard >> nr & 1) && (heard | absent) == after->cluster->nodes)
			return true;
	}
	return false;
}

static uint64_t unreached_by(const struct aftermath *after, size_t pv)
{
	if (after->loss->pv[pv])
		return after->survivors;
	return after->loss->is_ideal ? 0 : after->cluster->pv[pv].unreached_by & after->survivors;
}

static bool is_gone(const struct aftermath *after, size_t pv)
{
	return after->loss->pv[pv] ||
	       (unreached_by(after, pv) && !(after->cluster->pv[pv].reached_by & after->survivors));
}

static bool keeps_metadata(const struct aftermath *after, size_t vg)
{
	for (size_t pv = 0; pv < after->cluster->pv_count; pv++)
		if (after->cluster->pv[pv].vg == vg && after->cluster->pv[pv].has_metadata &&
		    !is_gone(after, pv))
			return true;
	return false;
}

/* What keeps LVM from running a command on the VG. */
static uint32_t command_causes(const struct aftermath *after, size_t vg)
{
	return (after->has_quorum ? 0 : CAUSE_BIT(NO_QUORUM)) |
	       (keeps_metadata(after, vg) ? 0 : CAUSE_BIT(NO_METADATA)) |
	       (after->is_lvm_hung ? CAUSE_BIT(QUEUEING) : 0);
}

struct remains {
	size_t present, current, usable;	/* parts with data; each implies the one before */
	bool has_log, has_current_log;
	bool has_loss, is_queued;
	bool has_new_loss;	/* of a part that is still written */
	bool has_unseen_log;	/* on which the mirror may have continued */
};

static void part_count(const struct aftermath *after, const struct survival_part *part,
		       uint64_t users, struct remains *left)
{
	bool is_current = part->is_current || after->loss->is_ideal;
	bool is_written = !part->is_dropped || after->loss->is_ideal;
	bool is_present = true, is_usable = true;

	for (const size_t *pv = part->pv; pv < part->pv + part->pv_count; pv++) {
		uint64_t failing = unreached_by(after, *pv) & users;

		is_present &= !is_gone(after, *pv);
		is_usable &= is_present && !failing;
		left->is_queued |= is_written && (failing & after->cluster->pv[*pv].queues_on);
	}
	left->present += part->has_data && is_present;
	left->current += part->has_data && is_present && is_current;
	left->usable += part->has_data && is_usable && is_current;
	left->has_log |= part->has_log && is_usable;
	left->has_current_log |= part->has_log && is_usable && is_written;
	left->has_unseen_log |= part->has_log && !is_present && is_written;
	left->has_loss |= !is_usable;
	left->has_new_loss |= !is_usable && is_written;
}

/* For a start, this follows legs_admit(). */
static uint32_t mirror_causes(const struct aftermath *after, const struct survival_lv *lv,
			      const struct remains *left, bool is_running)
{
	uint32_t causes = 0;

	/* With a core log, writes wait until the metadata marks the leg as stale. */
	if (lv->has_core_log && is_running)
		return left->has_new_loss ? command_causes(after, lv->vg) : 0;
	if (lv->has_core_log && !left->has_log)
		return CAUSE_BIT(FIRST_LEG);
	if (!left->has_current_log)
		return left->has_log && !is_running ? CAUSE_BIT(STALE_LOG) : CAUSE_BIT(NO_LOG);
	if (is_running)
		return 0;
	if ((left->has_unseen_log || lv->has_core_log) && !after->has_witnesses)
		causes |= CAUSE_BIT(NO_WITNESS);
	if (left->has_unseen_log && lv->is_unrecorded)
		causes |= CAUSE_BIT(UNRECORDED);
	if (after->survivors & after->cluster->refuse_degraded)
		causes |= CAUSE_BIT(MODE);
	return causes;
}

static uint32_t set_causes(const struct aftermath *after, const struct survival_lv *lv,
			   const struct survival_set *set, uint64_t users)
{
	struct remains left = { 0 };
	uint32_t causes;

	for (size_t i = 0; i < set->part_count; i++)
		part_count(after, &set->part[i], users, &left);
	if (!left.has_loss)
		return 0;
	causes = left.is_queued ? CAUSE_BIT(QUEUEING) : 0;
	if (left.present < set->needed)
		return causes | CAUSE_BIT(NO_COPY);
	if (left.current < set->needed)
		return causes | CAUSE_BIT(STALE_LEG);
	if (left.usable < set->needed)
		return causes | CAUSE_BIT(CUT_OFF);
	return causes | (lv->is_mirror ? mirror_causes(after, lv, &left, users) : 0);
}

static uint32_t lv_causes(const struct aftermath *after, const struct survival_lv *lv)
{
	uint64_t users = after->loss->is_ideal ? 0 : lv->active_on & after->survivors;
	uint32_t causes = 0, regions = after->cluster->regions;

	if (lv->is_invalid)
		return CAUSE_BIT(INVALID);
	for (size_t i = 0; i < lv->set_count; i++)
		causes |= set_causes(after, lv, &lv->set[i], users);
	if (causes & LOST_CAUSES)
		return causes;
	if (!after->has_quorum && (lv->is_mirror || lv->is_snapshot))
		causes |= CAUSE_BIT(NO_QUORUM);
	if (regions && 2 * after->loss->regions >= regions)
		causes |= CAUSE_BIT(NO_HEARTBEAT);
	if (!users && lv->is_unfinished)
		causes |= CAUSE_BIT(UNFINISHED);
	if (!users)
		causes |= command_causes(after, lv->vg);
	return causes;
}

static uint32_t lost_store_causes(const struct aftermath *after, const struct survival_lv *origin)
{
	/* Its writes wait until the metadata marks the snapshot invalid. */
	if (origin->active_on & after->survivors)
		return command_causes(after, origin->vg);
	if (!origin->is_mirror)	/* plain LVM starts it, and takes it for partial */
		return CAUSE_BIT(LOST_SNAPSHOT);
	return after->survivors & after->cluster->refuse_degraded ? CAUSE_BIT(MODE) : 0;
}

/* An origin gives up a store that is lost, but waits with one that is not. */
static void snapshots_relate(const struct aftermath *after, struct fate *fate)
{
	const struct survival_cluster *cluster = after->cluster;

	for (size_t i = 0; i < cluster->lv_count; i++) {
		const struct survival_lv *lv = &cluster->lv[i];

		if (!lv->is_snapshot || lv->is_invalid)
			continue;
		if (lv->is_merging && (fate[i].own & LOST_CAUSES))
			fate[lv->origin].own |= CAUSE_BIT(MERGE);
		if (fate[i].own & CAUSE_BIT(NO_COPY))
			fate[lv->origin].all |= lost_store_causes(after, &cluster->lv[lv->origin]);
		fate[lv->origin].all |= fate[lv->origin].own | (fate[i].own & ~LOST_CAUSES);
	}
	for (size_t i = 0; i < cluster->lv_count; i++) {
		uint32_t causes = cluster->lv[i].is_snapshot ? fate[cluster->lv[i].origin].all : 0;

		fate[i].all |= causes & LOST_CAUSES ? CAUSE_BIT(ORIGIN) : causes;
	}
}

void survival_compute(const struct survival_cluster *cluster, const struct survival_loss *loss,
		      struct fate *fate)
{
	struct aftermath after = { cluster, loss, .survivors = cluster->members & ~loss->nodes };

	after.has_quorum = loss->is_ideal || survival_keeps_quorum(cluster, loss->nodes);
	after.has_witnesses = loss->is_ideal || keeps_witnesses(&after);
	for (size_t pv = 0; pv < cluster->pv_count; pv++)
		after.is_lvm_hung |= (unreached_by(&after, pv) & cluster->pv[pv].queues_on) != 0;
	for (size_t i = 0; i < cluster->lv_count; i++)
		fate[i].all = fate[i].own = lv_causes(&after, &cluster->lv[i]);
	snapshots_relate(&after, fate);
}

static const struct {
	const char *word, *text;
} causes[CAUSE_END] = {
	[CAUSE_MODE] = { "activation-mode", "lvm.conf forbids an activation with a PV missing" },
	[CAUSE_UNRECORDED] = { "unrecorded", "no node has a record of its current legs" },
	[CAUSE_NO_WITNESS] = { "no-witness",
			       "a node that is down may know that the remaining leg is stale" },
	[CAUSE_STALE_LOG] = { "stale-log", "the remaining copy of its log is out of date" },
	[CAUSE_FIRST_LEG] = { "no-leg-states",
			      "with a core log, it starts only from its first current leg" },
	[CAUSE_LOST_SNAPSHOT] = { "lost-snapshot", "a lost snapshot must be removed first" },
	[CAUSE_CUT_OFF] = { "cut-off", "a node that uses it reaches no current copy" },
	[CAUSE_QUEUEING] = { "queueing", "multipath or NVMe holds the I/O without a time limit" },
	[CAUSE_NO_LOG] = { "no-log", "no copy of its log remains, so it needs a repair" },
	[CAUSE_NO_METADATA] = { "no-metadata", "no PV with the metadata of its VG remains" },
	[CAUSE_UNFINISHED] = { "unfinished", "its creation or resync was interrupted" },
	[CAUSE_NO_HEARTBEAT] = { "no-heartbeat",
				 "the nodes reset without a majority of the heartbeat regions" },
	[CAUSE_NO_QUORUM] = { "no-quorum", "the remaining nodes have no quorum" },
	[CAUSE_MERGE] = { "merge", "the snapshot that it is merging is lost" },
	[CAUSE_ORIGIN] = { "origin", "its origin is lost" },
	[CAUSE_STALE_LEG] = { "stale-leg", "no current leg remains" },
	[CAUSE_NO_COPY] = { "no-copy", "no complete copy of its data remains" },
	[CAUSE_INVALID] = { "invalid", "the snapshot is already invalid" },
};

enum cause cause_worst(uint32_t mask)
{
	return (enum cause)(31 - __builtin_clz(mask | CAUSE_BIT(NONE)));
}

enum outcome cause_outcome(enum cause cause)
{
	if (cause >= CAUSE_MERGE)
		return OUTCOME_LOST;
	if (cause >= CAUSE_CUT_OFF)
		return OUTCOME_WAITS;
	return cause ? OUTCOME_NEEDS_FORCE : OUTCOME_CONTINUES;
}

const char *cause_word(enum cause cause)
{
	return causes[cause].word;
}

const char *cause_text(enum cause cause)
{
	return causes[cause].text;
}

const char *outcome_word(enum outcome outcome)
{
	static const char *const words[] = { "continues", "needs-force", "waits", "lost" };

	return words[outcome];
}
