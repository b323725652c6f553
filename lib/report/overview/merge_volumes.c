/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_volumes.c - each mirror, move and snapshot once, from the node with the worst health. */
#include <string.h>

#include "lib/report/overview/merge.h"
#include "lib/report/snapshots.h"

/* Higher is worse. "unknown" is 0, because any other node knows more. */
static unsigned int rank_of(const struct reported_lv *lv)
{
	unsigned int rank = 0;

	for (enum report_health health = 0; health <= REPORT_HEALTH_NO_QUORUM; health++)
		if (!strcmp(lv->live->health, report_health_word(health)))
			rank = health + 1;
	for (enum snapshot_health health = 0; health < SNAPSHOT_HEALTH_UNKNOWN; health++)
		if (!strcmp(lv->live->health, report_snapshot_health_word(health)))
			rank = health + 1;
	rank *= LEGS_MAX + 1;
	EACH_OF(leg, lv, leg)
		rank += leg->state && leg_standing_of(leg->state) == STANDING_FAILED;
	return rank;
}

static const struct reported_lvs *lvs_of(const struct merge *merge, const struct volumes *volumes,
					 const struct view_node *node)
{
	return volumes == &merge->mirrors ? &node->report->mirrors : &node->report->snapshots;
}

static void sighting_take(struct merge *merge, struct volumes *volumes,
			  const struct view_node *node, const struct reported_lv *lv)
{
	const struct reported_vg *vg = report_vg(node->report, lv->vg_uuid);
	bool is_newest = vg && vg == vg_with_uuid(merge, lv->vg_uuid);
	struct volume *volume;

	if (!is_newest && !lv->live)
		return;
	volume = dm_hash_lookup(volumes->by_uuid, lv->uuid);
	if (!volume) {
		volume = &volumes->volume[volumes->volume_count++];
		*volume = (struct volume){ .uuid = lv->uuid, .nodes = merge_set_new(merge) };
		index_set(volumes->by_uuid, lv->uuid, volume);
	}
	if (is_newest) {
		volume->listed = lv;
		volume->vg = vg;
	}
	if (!lv->live)
		return;
	doc_set_add(volume->nodes, node->name);
	volume->active_on |= node->bit;
	volume->held_on |= lv->live->is_cut_off ? node->bit : 0;
	/* Of two equals, the one with the newest metadata knows where the legs are. */
	if (!volume->running || rank_of(lv) + is_newest > rank_of(volume->running))
		volume->running = lv;
}

/* A node with older metadata may still be the one that has read the log or the store last. */
static void reads_take(struct volumes *volumes, const struct view_node *node,
		       const struct reported_lv *lv)
{
	struct volume *volume = lv->log || lv->is_invalid ?
				dm_hash_lookup(volumes->by_uuid, lv->uuid) : NULL;

	if (!volume)
		return;
	volume->is_invalid |= lv->is_invalid;
	if (!lv->log)
		return;
	volume->unwitnessed_on |= lv->log->is_unwitnessed ? node->bit : 0;
	if (!volume->log || lv->log->age_ms < volume->log->age_ms)
		volume->log = lv->log;
}

static void health_set(struct volume *volume, const char *word)
{
	volume->health_word = word;
	volume->health = lv_health_of(word);
}

static void volumes_collect(struct merge *merge, struct volumes *volumes)
{
	size_t most = 0;

	EACH_REPORTER(node, merge)
		most += lvs_of(merge, volumes, node)->lv_count;
	POOL_ARRAY(merge->mem, volumes->volume, most);
	volumes->by_uuid = index_new(most);
	volumes->by_name = index_new(most);
	EACH_REPORTER(node, merge)
		EACH_OF(lv, lvs_of(merge, volumes, node), lv)
			sighting_take(merge, volumes, node, lv);
	EACH_REPORTER(node, merge)
		EACH_OF(lv, lvs_of(merge, volumes, node), lv)
			reads_take(volumes, node, lv);
	EACH_OF(volume, volumes, volume) {
		volume->lv = volume->running ?: volume->listed;
		volume->name = volume->lv->name;
		if (volume->running)
			health_set(volume, volume->running->live->health);
		else
			health_set(volume, merge->has_unknown ? "unknown" : "inactive");
		if (volume->health != LV_INACTIVE)
			volume->log = NULL;
	}
}

/* ---- mirrors ---- */

static bool has_array(const struct view_leg *leg, size_t pv_count, const struct view_array *array)
{
	for (size_t i = 0; i < pv_count; i++)
		if (leg->pv[i]->array == array)
			return true;
	return false;
}

/* A leg can span PVs and arrays. It counts once in each array, and so does its mirror. */
static void leg_count(const struct volume *mirror, const struct view_leg *leg)
{
	for (size_t i = 0; i < leg->pv_count; i++) {
		struct view_array *array = leg->pv[i]->array;
		bool is_first = true;

		if (has_array(leg, i, array))
			continue;
		doc_count(array->leg_counts, leg->state);
		array->leg_standings |= 1U << leg->standing;
		for (const struct view_leg *earlier = mirror->leg; earlier < leg; earlier++)
			is_first &= !has_array(earlier, earlier->pv_count, array);
		array->mirror_count += is_first;
	}
}

static void legs_add(struct merge *merge, struct volume *mirror)
{
	const char *stateless = mirror->running ? "unknown" : mirror->health_word;
	uint64_t behind = mirror->log ? mirror->log->behind : 0;

	POOL_ARRAY(merge->mem, mirror->leg, mirror->lv->leg_count);
	EACH_OF(from, mirror->lv, leg) {
		struct view_leg *leg = &mirror->leg[mirror->leg_count++];

		leg->from = from;
		leg->state = from->state ?: behind & 1 ? "stale" : stateless;
		leg->standing = leg_standing_of(leg->state);
		POOL_ARRAY(merge->mem, leg->pv, from->pvs.item_count);
		EACH_OF(uuid, &from->pvs, item)
			if (pv_with_uuid(merge, *uuid))
				leg->pv[leg->pv_count++] = pv_with_uuid(merge, *uuid);
		leg_count(mirror, leg);
		behind >>= 1;
	}
}

static void inactive_judge(struct merge *merge, const struct volume *mirror)
{
	const struct reported_lv *lv = mirror->listed ?: &(struct reported_lv){};
	const struct reported_log *log = mirror->log ?: &(struct reported_log){};
	const char *text = NULL, *advice = NULL;

	if (lv->is_unfinished) {
		text = "cannot be activated until its creation or resync is finished";
		advice = "if that command was interrupted, run lvchange --resync";
	} else if (lv->has_core_log) {
		text = "inactive with a core log, so only one leg counts as current";
		advice = "activate it, or give it a log on disk with lvconvert --mirrorlog";
	} else if (log->is_unreadable) {
		text = "inactive, with a log that cannot be read";
		advice = "check the kernel log for errors on its PVs, and activate it";
	} else if (log->behind) {
		text = "inactive, with a leg that is not fully copied";
	} else if (log->has_fault) {
		text = "inactive, with regions that are not in sync";
	}
	if (text)
		problem_of_lv(merge, FINDING_INACTIVE_UNSYNCED, mirror->name, text, advice);
}

static const char *move_state(const struct volume *move)
{
	if (!move->running || move->health == LV_UNKNOWN || move->health == LV_PAUSED)
		return move->health_word;
	if (!move->listed->move->to)
		return "aborting";
	return move->health == LV_RESYNCING ? "copying" : "waiting";
}

static bool is_being_created(const struct merge *merge, const char *uuid)
{
	EACH_REPORTER(node, merge)
		if (set_has(node->report->creating, uuid))
			return true;
	return false;
}

static void mirror_judge(struct merge *merge, struct volume *mirror)
{
	const struct reported_move *move = mirror->listed ? mirror->listed->move : NULL;

	/* It holds no data yet, and its command will complete or remove it. */
	if (!mirror->running && is_being_created(merge, mirror->uuid))
		return;
	mirror->is_mirror = !move || !move->is_plain;
	if (mirror->is_mirror) {
		legs_add(merge, mirror);
		index_set(merge->mirrors.by_name, mirror->name, mirror);
	}
	if (mirror->is_mirror && mirror->health == LV_INACTIVE)
		inactive_judge(merge, mirror);
	if (!move)
		return;
	mirror->move_state = move_state(mirror);
	if (!mirror->running && mirror->health == LV_INACTIVE)
		problem_of_lv(merge, FINDING_MOVE_STOPPED, mirror->name,
			      "inactive, with an unfinished move", NULL);
}

void merge_volumes(struct merge *merge)
{
	volumes_collect(merge, &merge->mirrors);
	volumes_collect(merge, &merge->snapshots);
	EACH_OF(mirror, &merge->mirrors, volume)
		mirror_judge(merge, mirror);
	EACH_OF(snapshot, &merge->snapshots, volume) {
		index_set(merge->snapshots.by_name, snapshot->name, snapshot);
		if (snapshot->running || !snapshot->is_invalid)
			continue;
		health_set(snapshot, "invalid");
		problem_of_lv(merge, FINDING_SNAPSHOT_INVALID, snapshot->name,
			      "the snapshot is invalid", NULL);
	}
}
