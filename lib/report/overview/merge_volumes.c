/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_volumes.c - each mirror, move and snapshot once, from the node with the worst health. */
#include <string.h>
#include <sys/param.h>

#include "lib/report/overview/merge.h"
#include "lib/report/snapshots.h"

/* Higher is worse. "unknown" is 0, because any other node knows more. */
static unsigned int rank_of(const json_t *lv)
{
	const json_t *live = doc_get(lv, "live");
	unsigned int rank = 0;

	for (enum report_health health = 0; health <= REPORT_HEALTH_NO_QUORUM; health++)
		if (doc_is(live, "health", report_health_word(health)))
			rank = health + 1;
	for (enum snapshot_health health = 0; health < SNAPSHOT_HEALTH_UNKNOWN; health++)
		if (doc_is(live, "health", report_snapshot_health_word(health)))
			rank = health + 1;
	rank *= LEGS_MAX + 1;
	DOC_EACH(leg, doc_get(lv, "legs"))
		rank += doc_is(leg, "state", "failed");
	return rank;
}

static bool has_newest_metadata(const struct merge *merge, const json_t *report, const json_t *lv)
{
	const json_t *vg = doc_get(doc_get(report, "vgs"), doc_text(lv, "vg"));

	return vg && vg == doc_get(merge->vgs, doc_text(lv, "vg"));
}

/* The most recent read of an inactive mirror's log, by any node. */
static json_t *newest_log(const struct merge *merge, const char *uuid)
{
	json_t *newest = NULL;

	DOC_EACH_MEMBER(report, merge->reports) {
		json_t *log = doc_get(doc_get(doc_get(report, "mirrors"), uuid), "log");

		if (log && (!newest || doc_number(log, "age_ms") < doc_number(newest, "age_ms")))
			newest = log;
	}
	return newest;
}

/* UUID -> { listed, running, nodes }: the LVs that run anywhere or are in the newest metadata. */
static json_t *sightings_collect(const struct merge *merge, const char *kind)
{
	json_t *all = json_object();

	DOC_EACH_MEMBER(report, merge->reports) {
		DOC_EACH_MEMBER(lv, doc_get(report, kind)) {
			json_t *seen, *running;

			if (has_newest_metadata(merge, report, lv))
				doc_set(doc_child(all, DOC_KEY(lv)), "listed", json_incref(lv));
			if (!doc_get(lv, "live"))
				continue;
			seen = doc_child(all, DOC_KEY(lv));
			running = doc_get(seen, "running");
			doc_set_add(doc_child(seen, "nodes"), DOC_KEY(report));
			if (!running || rank_of(lv) > rank_of(running))
				doc_set(seen, "running", json_incref(lv));
		}
	}
	return all;
}

struct volume {
	const char *uuid, *health;
	const json_t *seen, *lv, *listed, *live;
	json_t *nodes;
};

static struct volume volume_of(const struct merge *merge, const char *uuid, const json_t *seen)
{
	struct volume volume = {
		.uuid = uuid, .health = merge->has_unknown ? "unknown" : "inactive",
		.lv = doc_get(seen, "running") ?: doc_get(seen, "listed"),
		.seen = seen, .listed = doc_get(seen, "listed"), .nodes = doc_get(seen, "nodes"),
	};

	volume.live = doc_get(volume.lv, "live");
	if (volume.live)
		volume.health = doc_text(volume.live, "health");
	return volume;
}

static json_t *entry_add(json_t *by_name, const struct volume *volume)
{
	const char *name = doc_text(volume->lv, "name");
	json_t *entry = doc_child(by_name, merge_key("%s %s", name, volume->uuid).text);

	doc_set_text(entry, "name", name);
	doc_set_text(entry, "uuid", volume->uuid);
	doc_set(entry, "active_on", doc_sorted(volume->nodes));
	return entry;
}

static json_t *array_name(const struct merge *merge, const json_t *pv)
{
	return json_incref(doc_get(doc_get(merge->pv_arrays, doc_string(pv)), "name"));
}

/* A leg can span PVs and arrays, and counts once in each array. */
static void leg_count(struct merge *merge, const json_t *leg, json_t *mirror_arrays)
{
	json_auto_t *arrays = json_object();

	DOC_EACH(pv, doc_get(leg, "pvs")) {
		json_t *array = doc_get(merge->pv_arrays, doc_string(pv));

		if (array)
			doc_set(arrays, doc_text(array, "selector"), json_incref(array));
	}
	DOC_EACH_MEMBER(array, arrays)
		doc_count(doc_get(array, "legs"), doc_text(leg, "state"));
	(void)json_object_update(mirror_arrays, arrays);
}

static json_t *legs_list(struct merge *merge, const struct volume *volume, uint64_t behind)
{
	const char *stateless = volume->live ? "unknown" : volume->health;
	json_auto_t *arrays = json_object();
	json_t *legs = json_array();

	DOC_EACH(from, doc_get(volume->lv, "legs")) {
		json_t *leg = doc_append(legs, json_object());

		doc_copy(leg, from, "index", "role", "pvs", "state", NULL);
		doc_set(leg, "array", array_name(merge, json_array_get(doc_get(leg, "pvs"), 0)));
		if (!doc_get(leg, "state"))
			doc_set_text(leg, "state", behind & 1 ? "stale" : stateless);
		behind >>= 1;
		leg_count(merge, leg, arrays);
	}
	DOC_EACH_MEMBER(array, arrays)
		doc_count(array, "mirrors");
	return legs;
}

static void source_keep(struct merge *merge, const char *kind, json_t *entry,
			const struct volume *volume, json_t *log)
{
	json_t *source = doc_child(doc_child(merge->sources, kind), doc_text(entry, "name"));

	doc_copy(source, volume->seen, "listed", "running", NULL);
	doc_set(entry, "risks", NULL);
	doc_set(source, "entry", json_incref(entry));
	doc_set(source, "log", json_incref(log));
}

static void log_judge(struct merge *merge, const char *name, const json_t *listed,
		      const json_t *log)
{
	const char *text = NULL, *advice = NULL;

	if (doc_flag(listed, "unfinished")) {
		text = "cannot be activated until its creation or resync is finished";
		advice = "if that command was interrupted, run lvchange --resync";
	} else if (doc_flag(listed, "core_log")) {
		text = "inactive with a core log, so only one leg counts as current";
		advice = "activate it, or give it a log on disk with lvconvert --mirrorlog";
	} else if (doc_is(log, "fault", "unreadable")) {
		text = "inactive, with a log that cannot be read";
		advice = "check the kernel log for errors on its PVs, and activate it";
	} else if (doc_number(log, "behind")) {
		text = "inactive, with a leg that is not fully copied";
	} else if (doc_get(log, "fault")) {
		text = "inactive, with regions that are not in sync";
	}
	if (text)
		problem_of_lv(merge, FINDING_INACTIVE_UNSYNCED, name, text, advice);
}

static void mirror_add(struct merge *merge, json_t *mirrors, const struct volume *volume)
{
	json_t *mirror = entry_add(mirrors, volume);
	json_t *log = strcmp(volume->health, "inactive") ? NULL : newest_log(merge, volume->uuid);

	doc_copy(mirror, volume->lv, "size_bytes", NULL);
	doc_set_text(mirror, "health", volume->health);
	doc_set(mirror, "exclusive", json_boolean(doc_flag(volume->live, "exclusive")));
	doc_copy(mirror, volume->live, "sync_percent", "bytes_per_second", "left_seconds",
		 "map", NULL);
	doc_set(mirror, "legs", legs_list(merge, volume, doc_number(log, "behind")));
	doc_copy(mirror, volume->listed, "scrub", NULL);
	doc_set(merge->mirrors, doc_text(mirror, "name"), json_incref(mirror));
	if (doc_is(mirror, "health", "inactive"))
		log_judge(merge, doc_text(mirror, "name"), volume->listed, log);
	source_keep(merge, "mirrors", mirror, volume, log);
}

static const char *move_state(const struct volume *volume, const json_t *plan)
{
	if (!volume->live || !strcmp(volume->health, "unknown") ||
	    !strcmp(volume->health, "paused"))
		return volume->health;
	if (!doc_get(plan, "to"))
		return "aborting";
	return strcmp(volume->health, "resyncing") ? "waiting" : "copying";
}

static void move_add(struct merge *merge, json_t *moves, const struct volume *volume)
{
	const json_t *plan = doc_get(volume->listed, "move");
	uint64_t size = doc_number(plan, "size_bytes");
	uint64_t done = size - MIN(size, doc_number(volume->live, "left_bytes"));
	json_t *move = entry_add(moves, volume);

	doc_set(move, "from", array_name(merge, doc_get(plan, "from")));
	doc_set(move, "to", array_name(merge, doc_get(plan, "to")));
	doc_set_number(move, "size_bytes", size);
	doc_set_text(move, "state", move_state(volume, plan));
	doc_set(move, "percent", size && doc_get(volume->live, "sync_percent") ?
		json_real((int)(10000 * (double)done / (double)size) / 100.0) : NULL);
	doc_copy(move, volume->live, "left_seconds", NULL);
	if (doc_is(move, "state", "inactive"))
		problem_of_lv(merge, FINDING_MOVE_STOPPED, doc_text(move, "name"),
			      "inactive, with an unfinished move", NULL);
}

/* The node that ran it last may be the only one that has read its store since. */
static bool is_invalid(const struct merge *merge, const char *uuid)
{
	DOC_EACH_MEMBER(report, merge->reports)
		if (doc_flag(doc_get(doc_get(report, "snapshots"), uuid), "invalid"))
			return true;
	return false;
}

static void snapshot_add(struct merge *merge, json_t *snapshots, const struct volume *volume)
{
	json_t *snapshot = entry_add(snapshots, volume);

	doc_copy(snapshot, volume->lv, "origin", "store_bytes", "merging", "mirrored", NULL);
	doc_set_text(snapshot, "health", volume->health);
	doc_copy(snapshot, volume->live, "used_percent", NULL);
	doc_set(merge->stores, doc_text(snapshot, "name"),
		json_incref(doc_get(volume->listed, "pvs")));
	source_keep(merge, "snapshots", snapshot, volume, NULL);
	if (volume->live || !is_invalid(merge, volume->uuid))
		return;
	doc_set_text(snapshot, "health", "invalid");
	problem_of_lv(merge, FINDING_SNAPSHOT_INVALID, doc_text(snapshot, "name"),
		      "the snapshot is invalid", NULL);
}

static bool is_being_created(const struct merge *merge, const char *uuid)
{
	DOC_EACH_MEMBER(report, merge->reports)
		if (doc_get(doc_get(report, "creating"), uuid))
			return true;
	return false;
}

void merge_volumes(struct merge *merge, json_t *view)
{
	json_auto_t *seen_mirrors = sightings_collect(merge, "mirrors");
	json_auto_t *seen_snapshots = sightings_collect(merge, "snapshots");
	json_auto_t *lists = json_pack("{s{} s{} s{}}", "mirrors", "snapshots", "moves");

	DOC_EACH_MEMBER(seen, seen_mirrors) {
		struct volume volume = volume_of(merge, DOC_KEY(seen), seen);
		const json_t *move = doc_get(volume.listed, "move");

		/* It holds no data yet, and its command will complete or remove it. */
		if (!volume.live && is_being_created(merge, volume.uuid))
			continue;
		if (!doc_flag(move, "plain"))
			mirror_add(merge, doc_get(lists, "mirrors"), &volume);
		if (move)
			move_add(merge, doc_get(lists, "moves"), &volume);
	}
	DOC_EACH_MEMBER(seen, seen_snapshots) {
		struct volume volume = volume_of(merge, DOC_KEY(seen), seen);

		snapshot_add(merge, doc_get(lists, "snapshots"), &volume);
	}
	DOC_EACH_MEMBER(list, lists)
		doc_set(view, DOC_KEY(list), doc_sorted(list));
}
