/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/overview/merge.h"

#include <string.h>
#include <sys/param.h>

#include "lib/report/overview/forecast.h"

#define POOL_STEP_BYTES	65536U
#define PROBLEMS_USUAL	256U
#define TEXT_BYTES	2048

/* ---- memory and lookups ---- */

struct merge_key merge_key(const char *fmt, ...)
{
	struct merge_key key;
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(key.text, sizeof(key.text), fmt, args);
	va_end(args);
	return key;
}

const char *merge_text(struct merge *merge, const char *fmt, ...)
{
	char text[TEXT_BYTES];
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	return memcpy(pool_zeros(merge->mem, strlen(text) + 1), text, strlen(text) + 1);
}

name_set *merge_set_new(struct merge *merge)
{
	return doc_append(merge->sets, json_object());
}

struct doc_list set_list(name_set *set, size_t max)
{
	json_auto_t *sorted = doc_sorted(set);

	return doc_list(sorted, max);
}

struct dm_hash_table *index_new(size_t count)
{
	struct dm_hash_table *index = dm_hash_create((unsigned int)MIN(count, UINT16_MAX));

	CM_ASSERT(index);
	return index;
}

void index_set(struct dm_hash_table *index, const char *key, void *value)
{
	bool is_set = dm_hash_insert(index, key, value);

	CM_ASSERT(is_set);
}

struct view_node *node_with_id(const struct merge *merge, uint64_t id)
{
	EACH_OF(node, merge, node)
		if (node->id == id)
			return node;
	return NULL;
}

const struct view_node *node_after(const struct merge *merge, const struct view_node *last)
{
	const struct view_node *next = NULL;

	EACH_OF(node, merge, node)
		if ((!last || node->id > last->id) && (!next || node->id < next->id))
			next = node;
	return next;
}

const struct reported_vg *vg_with_uuid(const struct merge *merge, const char *uuid)
{
	EACH_OF(vg, merge, vg)
		if (!strcmp((*vg)->uuid, uuid))
			return *vg;
	return NULL;
}

const struct reported_vg *vg_oldest_outdated(const struct merge *merge,
					     const struct reported_vg *vg)
{
	const struct reported_vg *oldest = NULL;

	EACH_REPORTER(node, merge) {
		const struct reported_vg *seen = report_vg(node->report, vg->uuid);

		if (seen && seen->is_outdated && (!oldest || seen->seqno < oldest->seqno))
			oldest = seen;
	}
	return oldest;
}

struct view_pv *pv_with_uuid(const struct merge *merge, const char *uuid)
{
	return dm_hash_lookup(merge->pv_by_uuid, uuid);
}

struct volume *volume_named(const struct volumes *volumes, const char *name)
{
	return dm_hash_lookup(volumes->by_name, name);
}

/* ---- the whole ---- */

/* Runs the steps up to the choice of the newest metadata. */
static void merge_begin(struct merge *merge, const json_t *answers, bool is_strict)
{
	*merge = (struct merge){
		.mem = dm_pool_create("merge", POOL_STEP_BYTES), .sets = json_array(),
		.problem_by_cause = index_new(PROBLEMS_USUAL), .problems_end = &merge->problems,
	};
	merge_nodes(merge, answers, is_strict);
	merge_vgs(merge);
}

void merge_open(struct merge *merge, const json_t *answers, bool is_strict)
{
	merge_begin(merge, answers, is_strict);
	merge_arrays(merge);
	merge_volumes(merge);
	merge_array_states(merge);
	merge_refusals(merge);
	merge_findings(merge);
	merge_setup(merge);
	merge_domains(merge);
	merge_risks(merge);
	merge_problems(merge);
}

void merge_close(struct merge *merge)
{
	struct dm_hash_table *indexes[] = {
		merge->problem_by_cause, merge->pv_by_uuid, merge->mirrors.by_uuid,
		merge->mirrors.by_name, merge->snapshots.by_uuid, merge->snapshots.by_name,
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(indexes); i++)
		if (indexes[i])
			dm_hash_destroy(indexes[i]);
	json_decref(merge->sets);
	dm_pool_destroy(merge->mem);
}

/* With one of these, the view may be wrong, or a fault may not be handled as predicted. */
static bool is_doubt(const struct problem *problem)
{
	static const enum finding_id ids[] = {
		FINDING_DAEMON_DOWN, FINDING_NODE_LOST, FINDING_LOCKS_BLOCKED, FINDING_LINK_DOWN,
		FINDING_NO_VG, FINDING_VG_STOPPED, FINDING_VG_MISSING, FINDING_METADATA_FORKED,
		FINDING_METADATA_UNREADABLE, FINDING_STOPPED, FINDING_PLAIN_LVM, FINDING_IO_HUNG,
		FINDING_TABLE_MISMATCH, FINDING_SCRUB, FINDING_WITNESS, FINDING_COMMIT_WAITING,
		FINDING_LOG_FAILED, FINDING_PV_MARKED_MISSING, FINDING_PV_SHORT,
		FINDING_FENCING_MISSING, FINDING_PORT_BLOCKED, FINDING_IO_HELD,
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(ids); i++)
		if (problem->id == ids[i])
			return true;
	return problem->severity == SEVERITY_UNKNOWN;
}

json_t *merge_doubts(const struct merge *merge)
{
	json_t *doubts = json_array();

	EACH_OF(problem, merge, ranked)
		if (is_doubt(*problem))
			doc_append(doubts, doc_unicode((*problem)->text));
	EACH_REPORTER(node, merge)
		if (!node->report->has_lvm_settings)
			doc_append(doubts, json_sprintf("%s: clvmd cannot read lvm.conf",
							node->name));
	return doubts;
}

json_t *overview_merge(const json_t *answers, uint64_t time_s)
{
	MERGE_AUTO merge;

	merge_open(&merge, answers, false);
	return view_write(&merge, time_s);
}

json_t *overview_what_if(const json_t *answers, char *const *losses, struct cm_errmsg *err)
{
	MERGE_AUTO merge;

	merge_open(&merge, answers, false);
	cm_err_set(err, "%s", merge.summary);
	return merge.vg_count ? what_if_answer(&merge, losses, err) : NULL;
}

json_t *overview_outdated_vgs(const json_t *answers)
{
	json_t *outdated = json_object();
	MERGE_AUTO merge;

	merge_begin(&merge, answers, false);
	EACH_OF(vg, &merge, vg) {
		const struct reported_vg *oldest = vg_oldest_outdated(&merge, *vg);

		if (oldest)
			doc_copy(doc_child(outdated, oldest->uuid), oldest->doc, "name", "seqno",
				 NULL);
	}
	return outdated;
}

bool overview_is_provisional(const json_t *answers)
{
	bool has_outdated = false;
	MERGE_AUTO merge;

	merge_open(&merge, answers, false);
	EACH_OF(vg, &merge, vg)
		has_outdated |= vg_oldest_outdated(&merge, *vg) != NULL;
	EACH_OF(problem, &merge, ranked) {
		enum finding_id id = (*problem)->id;

		if ((*problem)->severity == SEVERITY_CRITICAL)
			return false;
		if (id == FINDING_VG_UNKNOWN || id == FINDING_ARRAY_UNKNOWN ||
		    (id == FINDING_INACTIVE_UNSYNCED && has_outdated))
			return true;
	}
	return false;
}

/* What a busy node has not found out in time is no evidence of a working path. */
static bool has_gaps(const struct node_report *report)
{
	EACH_OF(vg, report, vg)
		EACH_OF(pv, vg, pv)
			if (pv->is_late)
				return true;
	return !report->lists_all_vgs || !report->has_mirror_count || !report->has_quorum_facts;
}

struct eviction_verdict overview_eviction(const json_t *answers, const json_t *probes)
{
	struct eviction_verdict verdict;
	struct forecast forecast;
	struct probes probed;
	uint64_t asker = 0;
	MERGE_AUTO merge;

	merge_open(&merge, answers, true);
	forecast_open(&forecast, &merge);
	if (merge.node_count)
		asker = merge.node->bit;
	probed = probes_decode(merge.mem, probes);
	EACH_OF(vg, &probed, vg)
		EACH_OF(pv, vg, pv)
			if (pv->reach == REACH_OK)
				forecast_set_reached(&forecast, asker, pv->uuid);
	verdict = forecast_eviction(&forecast, asker);
	EACH_REPORTER(node, &merge)
		verdict.is_partial |= has_gaps(node->report);
	return verdict;
}
