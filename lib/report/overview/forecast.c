/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/overview/forecast.h"

#include <stdlib.h>
#include <string.h>

#include "lib/device/array_id.h"

#define ALLOCATE(f, pointer, count) POOL_ARRAY((f)->merge->mem, pointer, count)

/* ---- nodes and PVs ---- */

static uint64_t bit_of(const struct merge *merge, uint64_t id)
{
	const struct view_node *node = node_with_id(merge, id);

	return node ? node->bit : 0;
}

/* Its report describes the quorum and the heartbeat for all. */
static const struct node_report *first_report(const struct merge *merge)
{
	static const struct node_report none;

	EACH_REPORTER(node, merge)
		return node->report;
	return &none;
}

static void node_add(struct forecast *f, const struct view_node *node)
{
	const struct reported_peer *peer = report_peer(first_report(f->merge), node->id);
	struct survival_cluster *cluster = &f->cluster;
	size_t place = (size_t)(node - f->merge->node);

	cluster->nodes |= node->bit;
	if (peer) {
		cluster->members |= peer->is_member ? node->bit : 0;
		cluster->node_votes[place] = peer->votes;
	}
	if (!node->report)
		return;
	cluster->members |= node->bit;
	cluster->witnesses |= node->bit;
	cluster->refuse_degraded |= node->report->refuses_degraded ? node->bit : 0;
	DOC_EACH_MEMBER(id, node->report->proxy_for)
		cluster->proxy_for[place] |= bit_of(f->merge, strtoull(DOC_KEY(id), NULL, 10));
}

static void nodes_add(struct forecast *f)
{
	const struct node_report *first = first_report(f->merge);

	EACH_OF(node, f->merge, node)
		if (node->bit)
			node_add(f, node);
	f->cluster.votes = first->votes;
	f->cluster.quorum = first->needed_votes;
	f->cluster.tie_breaker = bit_of(f->merge, first->tie_breaker);
	f->cluster.regions = (uint32_t)first->region_count;
}

static size_t vg_number(const struct merge *merge, const struct reported_vg *vg)
{
	size_t nr = 0;

	while (merge->vg[nr] != vg)
		nr++;
	return nr;
}

static struct survival_pv pv_of(const struct merge *merge, const struct view_pv *from)
{
	struct survival_pv pv = { .vg = vg_number(merge, from->vg), .has_metadata = true };

	EACH_REPORTER(node, merge) {
		const struct reported_pv *seen = from->seen[node - merge->node];

		pv.queues_on |= set_has(node->report->queueing, from->uuid) ? node->bit : 0;
		if (!seen)
			continue;
		pv.has_metadata &= !seen->lacks_metadata && !seen->has_damaged_metadata;
		if (seen->reach == REACH_OK)
			pv.reached_by |= node->bit;
		else if (seen->reach == REACH_HUNG || seen->reach == REACH_UNREACHABLE)
			pv.unreached_by |= node->bit;
	}
	return pv;
}

void forecast_set_reached(struct forecast *f, uint64_t node, const char *uuid)
{
	const struct view_pv *pv = pv_with_uuid(f->merge, uuid);

	if (!pv)
		return;
	f->cluster.pv[pv - f->merge->pv].reached_by |= node;
	f->cluster.pv[pv - f->merge->pv].unreached_by &= ~node;
}

/* ---- LVs; @by_name has the struct survival_lv of each ---- */

static struct survival_part *part_add(struct forecast *f, struct survival_set *set,
				      const struct strings *pvs)
{
	struct survival_part *part = &set->part[set->part_count++];

	ALLOCATE(f, part->pv, pvs->item_count);
	EACH_OF(uuid, pvs, item) {
		const struct view_pv *pv = pv_with_uuid(f->merge, *uuid);

		if (pv)
			part->pv[part->pv_count++] = (size_t)(pv - f->merge->pv);
	}
	part->has_data = part->is_current = true;
	return part;
}

static struct survival_lv *lv_add(struct forecast *f, struct dm_hash_table *by_name,
				  struct forecast_lv about)
{
	struct survival_lv *lv = dm_hash_lookup(by_name, about.name) ?:
				 &f->cluster.lv[f->cluster.lv_count++];

	index_set(by_name, about.name, lv);
	f->lv[lv - f->cluster.lv] = about;
	lv->vg = vg_number(f->merge, about.vg);
	return lv;
}

/* A mirrored store is added twice: as a mirror, and then as a snapshot. */
static struct survival_lv *volume_add(struct forecast *f, struct dm_hash_table *by_name,
				      struct volume *volume, const char *type)
{
	struct survival_lv *lv = lv_add(f, by_name, (struct forecast_lv){ volume->name, type,
									  volume->vg, volume });

	lv->active_on |= volume->active_on;
	if (!lv->set) {
		ALLOCATE(f, lv->set, 1);
		ALLOCATE(f, lv->set->part, volume->leg_count + 1);
		lv->set_count = lv->set->needed = 1;
	}
	return lv;
}

static void mirror_add(struct forecast *f, struct dm_hash_table *by_name, struct volume *mirror)
{
	struct survival_lv *lv = volume_add(f, by_name, mirror, "mirror");
	uint64_t without_log = mirror->listed->without_log;
	uint64_t dropped = mirror->running ? 0 : mirror->listed->dropped;
	bool lacks_source = mirror->listed->has_core_log;

	lv->has_core_log = lacks_source;
	for (size_t nr = 0; nr < mirror->leg_count; nr++, without_log >>= 1, dropped >>= 1) {
		enum leg_standing standing = mirror->leg[nr].standing;
		const struct reported_leg *leg = mirror->leg[nr].from;
		struct survival_part *part;

		if (leg->role == ROLE_MOVE)
			continue;
		part = part_add(f, lv->set, &leg->pvs);
		part->has_data = leg->role != ROLE_LOG;
		part->is_current = standing == STANDING_CURRENT || standing == STANDING_INACTIVE ||
				   standing == STANDING_UNKNOWN;
		part->has_log = lv->has_core_log ? lacks_source && part->is_current :
						   !(without_log & 1);
		lacks_source &= !part->has_log;
		part->is_dropped = (dropped & 1) || standing == STANDING_FAILED ||
				   standing == STANDING_OFFLINE || standing == STANDING_DIVERGED;
	}
	lv->is_mirror = true;
	lv->is_unfinished = mirror->listed->is_unfinished;
	/* No node has a witness after the import of its VG into another cluster. */
	lv->is_unrecorded = (mirror->log && mirror->log->is_unrecorded) ||
			    mirror->unwitnessed_on == f->cluster.nodes;
}

static void snapshot_add(struct forecast *f, struct dm_hash_table *by_name, struct volume *snapshot)
{
	const struct survival_lv *known = dm_hash_lookup(by_name, snapshot->name), *origin;
	struct survival_lv *lv;

	if (known && !known->is_mirror)
		return;
	lv = volume_add(f, by_name, snapshot, "snapshot");
	if (!lv->is_mirror)
		(void)part_add(f, lv->set, &snapshot->listed->pvs);
	lv->is_merging = snapshot->lv->is_merging;
	lv->is_invalid = snapshot->health == LV_INVALID;
	origin = dm_hash_lookup(by_name, snapshot->lv->origin);
	if (!origin)
		return;
	lv->is_snapshot = true;
	lv->origin = (size_t)(origin - f->cluster.lv);
	lv->active_on |= origin->active_on;
}

/* By dm-raid's letters. In a first resync all are 'a', and mirror images get every write. */
static bool image_is_current(const struct merge *merge, const struct reported_vg *vg,
			     const struct plain_set *set, size_t part)
{
	size_t nr = set->first_image + part;

	EACH_REPORTER(node, merge) {
		const struct reported_vg *started = report_vg(node->report, vg->uuid);
		const char *health = started ? vg_raid_health(started, set->raid) : "";

		if (nr < strlen(health) && health[nr] != 'A')
			return health[nr] == 'a' && !strchr(health, 'A') && set->needed == 1;
	}
	return true;
}

static struct survival_set *plain_sets(struct forecast *f, const struct reported_vg *vg,
				       const struct plain_group *group)
{
	struct survival_set *sets;

	ALLOCATE(f, sets, group->set_count);
	EACH_OF(from, group, set) {
		struct survival_set *set = &sets[from - group->set];

		set->needed = from->needed;
		ALLOCATE(f, set->part, from->part_count);
		for (size_t nr = 0; nr < from->part_count; nr++)
			part_add(f, set, &from->part[nr])->is_current =
				image_is_current(f->merge, vg, from, nr);
	}
	return sets;
}

static void plain_add(struct forecast *f, struct dm_hash_table *by_name,
		      const struct reported_vg *vg, const struct plain_group *group)
{
	struct survival_set *sets = plain_sets(f, vg, group);

	EACH_OF(name, &group->names, item) {
		const char *full = merge_text(f->merge, "%s/%s", vg->name, *name);
		struct survival_lv *lv;

		/* The metadata may be from before a conversion. */
		if (dm_hash_lookup(by_name, full))
			continue;
		lv = lv_add(f, by_name, (struct forecast_lv){ full, "other", .vg = vg });
		lv->set = sets;
		lv->set_count = group->set_count;
		EACH_REPORTER(node, f->merge) {
			const struct reported_vg *started = report_vg(node->report, vg->uuid);

			lv->active_on |= started && set_has(started->active, *name) ? node->bit : 0;
		}
	}
}

static void lvs_add(struct forecast *f)
{
	struct merge *merge = f->merge;
	size_t count = merge->mirrors.volume_count + merge->snapshots.volume_count;
	struct dm_hash_table *by_name;

	EACH_OF(vg, merge, vg)
		EACH_OF(group, *vg, plain)
			count += group->names.item_count;
	ALLOCATE(f, f->cluster.lv, count);
	ALLOCATE(f, f->lv, count);
	ALLOCATE(f, f->fate, count);
	by_name = index_new(count);
	EACH_NAMED(mirror, &merge->mirrors)
		if (mirror->listed)
			mirror_add(f, by_name, mirror);
	EACH_OF(vg, merge, vg)
		EACH_OF(group, *vg, plain)
			plain_add(f, by_name, *vg, group);
	EACH_NAMED(snapshot, &merge->snapshots)
		if (snapshot->listed)
			snapshot_add(f, by_name, snapshot);
	dm_hash_destroy(by_name);
}

void forecast_open(struct forecast *f, struct merge *merge)
{
	*f = (struct forecast){ .merge = merge, .cluster.pv_count = merge->pv_count };
	nodes_add(f);
	ALLOCATE(f, f->cluster.pv, merge->pv_count);
	ALLOCATE(f, f->loss, merge->pv_count);
	ALLOCATE(f, f->is_lost, merge->pv_count);
	for (size_t nr = 0; nr < merge->pv_count; nr++)
		f->cluster.pv[nr] = pv_of(merge, &merge->pv[nr]);
	lvs_add(f);
}

static bool is_on_lost_array(const struct forecast *f, const struct reported_region *region)
{
	for (size_t nr = 0; nr < f->merge->pv_count; nr++)
		if (f->loss[nr] == PV_LOST_WITH_ARRAY &&
		    array_ids_overlap(region->ids, f->merge->pv[nr].ids))
			return true;
	return false;
}

void forecast_run(struct forecast *f, uint64_t nodes, bool is_ideal)
{
	struct survival_loss loss = { .pv = f->is_lost, .nodes = nodes, .is_ideal = is_ideal };

	EACH_OF(region, first_report(f->merge), region)
		loss.regions += is_on_lost_array(f, region) || (!is_ideal && region->has_failed);
	for (size_t nr = 0; nr < f->cluster.pv_count; nr++) {
		f->is_lost[nr] = f->loss[nr] != PV_KEPT;
		f->loss[nr] = PV_KEPT;
	}
	survival_compute(&f->cluster, &loss, f->fate);
}

struct eviction_verdict forecast_eviction(const struct forecast *f, uint64_t node)
{
	struct eviction_lv *lv;

	ALLOCATE(f, lv, f->cluster.lv_count);
	for (size_t nr = 0; nr < f->cluster.lv_count; nr++) {
		const struct volume *mirror = volume_named(&f->merge->mirrors, f->lv[nr].name);

		lv[nr].limit_s = f->lv[nr].vg->fence_after_s;
		if (!mirror)
			continue;
		lv[nr].held_on = mirror->held_on;
		EACH_OF(leg, mirror, leg)
			lv[nr].is_unknown |= leg->standing == STANDING_UNKNOWN;
	}
	return eviction_judge(&f->cluster, lv, node & f->cluster.witnesses);
}
