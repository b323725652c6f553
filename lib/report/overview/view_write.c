/* SPDX-License-Identifier: GPL-2.0-only */
/* view_write.c - the JSON of the cluster view. cmirrorctl(8) specifies it. */
#include <string.h>
#include <sys/param.h>

#include "lib/report/overview/merge.h"

static json_t *problem_write(const struct problem *problem)
{
	static const char *const subjects[SUBJECT_END] = { "node", "array", "vg", "lv" };
	json_auto_t *arrays = doc_sorted(problem->names[SUBJECT_ARRAYS]);
	json_t *entry = json_object();

	doc_set_text(entry, "kind", problem->kind);
	doc_set_text(entry, "severity", severity_word(problem->severity));
	doc_set_text(entry, "text", problem->text);
	doc_set_text(entry, "advice", problem->advice);
	doc_set_text(entry, "class", finding_class_word(finding_class(problem->id)));
	doc_set(entry, "array", json_incref(json_array_get(arrays, 0)));
	doc_set(entry, "nodes", doc_sorted(problem->names[SUBJECT_NODES]));
	doc_set(entry, "lvs", doc_sorted(problem->names[SUBJECT_LVS]));
	if (json_object_size(problem->risks)) {
		doc_set(entry, "risks", doc_sorted(problem->risks));
		doc_set(entry, "accepted", json_boolean(problem->is_accepted));
	}
	doc_set_text(entry, "subject", subjects[problem->subject]);
	doc_set(entry, "names", doc_sorted(problem->names[problem->subject]));
	return entry;
}

static void problems_write(json_t *view, const struct merge *merge)
{
	json_t *problems, *notices;

	doc_set_text(view, "health", severity_word(merge->ranked_count ?
						   merge->ranked[0]->severity : SEVERITY_OK));
	doc_set_text(view, "summary", merge->summary);
	problems = doc_array(view, "problems");
	notices = doc_array(view, "notices");
	EACH_OF(problem, merge, ranked)
		doc_append(problems, problem_write(*problem));
	EACH_PROBLEM(problem, merge)
		if (problem_is_notice(problem))
			doc_append(notices, problem_write(problem));
}

static json_t *node_write(const struct view_node *node)
{
	static const char *const states[] = {
		[NODE_UP] = "up", [NODE_DOWN] = "down", [NODE_UNKNOWN] = "unknown",
	};
	const json_t *report = node->report ? node->report->doc : NULL;
	json_t *entry = json_object();

	doc_copy(entry, node->doc, "id", "name", NULL);
	doc_set_text(entry, "state", states[node->state]);
	doc_set_text(entry, "reason", node->reason);
	doc_copy(entry, report, "version", "quorate", NULL);
	doc_set(entry, "mirrors", json_incref(doc_get(report, "mirror_count")));
	doc_set(entry, "age_seconds", node->age_s ? json_integer((json_int_t)node->age_s) : NULL);
	return entry;
}

/* ---- storage ---- */

static json_t *reach_write(const struct merge *merge, const enum reach *reach)
{
	json_t *by_name = json_object();

	EACH_NODE_BY_ID(node, merge)
		doc_set_text(by_name, node->name, reach_word(reach[node - merge->node]));
	return by_name;
}

static json_t *pv_write(const struct merge *merge, const struct view_pv *pv)
{
	json_t *entry = json_object();

	doc_set_text(entry, "uuid", pv->uuid);
	doc_set_text(entry, "vg", pv->vg->name);
	doc_set_text(entry, "device", pv->device);
	doc_copy(entry, pv->listed->doc, "size_bytes", "free_bytes", NULL);
	doc_set(entry, "reach", reach_write(merge, pv->reach));
	return entry;
}

static void array_write(json_t *entry, const struct merge *merge, const struct view_array *array)
{
	static const char *const states[] = {
		[ARRAY_OK] = "ok", [ARRAY_SYNCING] = "syncing", [ARRAY_DEGRADED] = "degraded",
		[ARRAY_OFFLINE] = "offline", [ARRAY_DOWN] = "down",
		[ARRAY_STATE_UNKNOWN] = "unknown",
	};

	doc_set_text(entry, "name", array->name);
	doc_set_text(entry, "selector", array->selector);
	doc_set_text(entry, "basis", array->basis);
	doc_set_text(entry, "state", states[array->state]);
	doc_set(entry, "vgs", doc_sorted(array->vgs));
	doc_set_number(entry, "mirrors", array->mirror_count);
	doc_set(entry, "legs", json_incref(array->leg_counts));
	doc_set(entry, "reach", reach_write(merge, array->reach));
	EACH_PV_OF(pv, merge, array)
		doc_append(doc_array(entry, "pvs"), pv_write(merge, pv));
	doc_set(entry, "offline_refusals", json_incref(array->refusals));
	doc_set(entry, "if_lost", json_incref(array->if_lost));
}

static void storage_write(json_t *view, const struct merge *merge)
{
	json_auto_t *arrays = json_object(), *vgs = json_object();

	EACH_OF(array, merge, array)
		array_write(doc_child(arrays, array->key), merge, array);
	EACH_OF(vg, merge, vg)
		doc_copy(doc_child(vgs, merge_key("%s %s", (*vg)->name, (*vg)->uuid).text),
			 (*vg)->doc, "name", "uuid", "seqno", "mirror_free_bytes", "used_percent",
			 "fence_after", NULL);
	doc_set(view, "arrays", doc_sorted(arrays));
	doc_set(view, "vgs", doc_sorted(vgs));
}

/* ---- volumes ---- */

static const char *array_name(const struct merge *merge, const char *uuid)
{
	const struct view_pv *pv = uuid ? pv_with_uuid(merge, uuid) : NULL;

	return pv ? pv->array->name : NULL;
}

static const json_t *live_doc(const struct volume *volume)
{
	return volume->running ? volume->running->live->doc : NULL;
}

static json_t *entry_add(json_t *by_name, const struct volume *volume)
{
	json_t *entry = doc_child(by_name, merge_key("%s %s", volume->name, volume->uuid).text);

	doc_set_text(entry, "name", volume->name);
	doc_set_text(entry, "uuid", volume->uuid);
	doc_set(entry, "active_on", doc_sorted(volume->nodes));
	return entry;
}

static void mirror_write(json_t *entry, const struct merge *merge, const struct volume *mirror)
{
	json_t *legs;

	doc_copy(entry, mirror->lv->doc, "size_bytes", NULL);
	doc_set_text(entry, "health", mirror->health_word);
	doc_set(entry, "exclusive",
		json_boolean(mirror->running && mirror->running->live->is_exclusive));
	doc_copy(entry, live_doc(mirror), "sync_percent", "bytes_per_second", "left_seconds", "map",
		 NULL);
	legs = doc_array(entry, "legs");
	EACH_OF(from, mirror, leg) {
		const struct strings *pvs = &from->from->pvs;
		json_t *leg = doc_append(legs, json_object());

		doc_copy(leg, from->from->doc, "index", "role", "pvs", NULL);
		doc_set_text(leg, "state", from->state);
		doc_set_text(leg, "array", array_name(merge, pvs->item_count ? *pvs->item : NULL));
	}
	doc_copy(entry, mirror->listed ? mirror->listed->doc : NULL, "scrub", NULL);
	doc_set(entry, "risks", json_incref(mirror->risks));
}

static void move_write(json_t *entry, const struct merge *merge, const struct volume *move)
{
	const struct reported_live *live = move->running ? move->running->live : NULL;
	const struct reported_move *plan = move->listed->move;
	uint64_t size = plan->size_bytes, done = size - MIN(size, live ? live->left_bytes : 0);

	doc_set_text(entry, "from", array_name(merge, plan->from));
	doc_set_text(entry, "to", array_name(merge, plan->to));
	doc_set_number(entry, "size_bytes", size);
	doc_set_text(entry, "state", move->move_state);
	doc_set(entry, "percent", size && live && live->is_sync_known ?
		json_real((int)(10000 * (double)done / (double)size) / 100.0) : NULL);
	doc_copy(entry, live_doc(move), "left_seconds", NULL);
}

static void snapshot_write(json_t *entry, const struct volume *snapshot)
{
	doc_copy(entry, snapshot->lv->doc, "origin", "store_bytes", "merging", "mirrored", NULL);
	doc_set_text(entry, "health", snapshot->health_word);
	doc_copy(entry, live_doc(snapshot), "used_percent", NULL);
	doc_set(entry, "risks", json_incref(snapshot->risks));
}

static void volumes_write(json_t *view, const struct merge *merge)
{
	json_auto_t *mirrors = json_object(), *snapshots = json_object(), *moves = json_object();

	EACH_OF(volume, &merge->mirrors, volume) {
		if (volume->is_mirror)
			mirror_write(entry_add(mirrors, volume), merge, volume);
		if (volume->move_state)
			move_write(entry_add(moves, volume), merge, volume);
	}
	EACH_OF(volume, &merge->snapshots, volume)
		snapshot_write(entry_add(snapshots, volume), volume);
	doc_set(view, "mirrors", doc_sorted(mirrors));
	doc_set(view, "snapshots", doc_sorted(snapshots));
	doc_set(view, "moves", doc_sorted(moves));
}

json_t *view_write(const struct merge *merge, uint64_t time_s)
{
	json_t *view = json_object(), *nodes, *doubts;

	doc_set_number(view, "format", OVERVIEW_FORMAT);
	doc_set_number(view, "time", time_s);
	doc_set_text(view, "node", merge->asker);
	problems_write(view, merge);
	nodes = doc_array(view, "nodes");
	EACH_NODE_BY_ID(node, merge)
		doc_append(nodes, node_write(node));
	storage_write(view, merge);
	volumes_write(view, merge);
	doc_set(view, "accepted_risks", doc_sorted(merge->accepted_risks));
	doc_set_number(view, "unprotected", merge->unprotected);
	/* what-if waits until clvmd has read a change. A view cannot, so it has that doubt too. */
	doubts = doc_set(view, "doubts", merge_doubts(merge));
	EACH_OF(vg, merge, vg)
		if (vg_oldest_outdated(merge, *vg))
			doc_append(doubts, json_sprintf(OUTDATED_VG_FORMAT, (*vg)->name));
	doc_set(view, "load", view_load(merge));
	doc_set(view, "events", view_events(merge));
	return view;
}
