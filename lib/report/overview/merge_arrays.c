/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_arrays.c - the arrays, which nodes reach them, and the problems of those that fail. */
#include <string.h>

#include "lib/device/array_id.h"
#include "lib/report/overview/merge.h"

#define REACH_BIT(name)		(1U << REACH_##name)
#define STANDING_BIT(name)	(1U << STANDING_##name)
#define FAILURES		(REACH_BIT(UNREACHABLE) | REACH_BIT(HUNG) | REACH_BIT(PARTIAL))

static bool is_failure(enum reach reach)
{
	return FAILURES >> reach & 1;
}

/* A node that has booted without the PV knows no identifiers. */
static void pv_add(struct merge *merge, const struct reported_vg *vg,
		   const struct reported_pv *listed)
{
	struct view_pv *pv = &merge->pv[merge->pv_count++];

	*pv = (struct view_pv){ .listed = listed, .vg = vg, .uuid = listed->uuid, .ids = "" };
	POOL_ARRAY(merge->mem, pv->seen, merge->node_count);
	POOL_ARRAY(merge->mem, pv->reach, merge->node_count);
	EACH_REPORTER(node, merge) {
		const struct reported_vg *started = report_vg(node->report, vg->uuid);
		const struct reported_pv *seen = vg_pv(started, pv->uuid);

		pv->seen[node - merge->node] = seen;
		if (seen)
			pv->reach[node - merge->node] = seen->reach;
		else if (!started && node->report->lists_all_vgs)
			pv->reach[node - merge->node] = REACH_UNUSED;
		if (seen && !*pv->ids)
			pv->ids = seen->ids;
	}
	pv->device = pv->seen[0] ? pv->seen[0]->device : NULL;
	index_set(merge->pv_by_uuid, pv->uuid, pv);
}

/* The name and the selector must work on the asking node, where another node's path may not. */
static struct view_array *array_get(struct merge *merge, const struct view_pv *pv,
				    const struct array_member *member)
{
	const char *tag = pv->listed->domain ?: "";
	const char *name = *tag || member->count < 2 ? tag : member->name;
	const char *key = *name ? merge_text(merge, "@%s", name) :
				  merge_text(merge, "pv %s %s", pv->device ?: "", pv->uuid);
	struct view_array *array;

	EACH_OF(known, merge, array)
		if (!strcmp(known->key, key))
			return known;
	array = &merge->array[merge->array_count++];
	*array = (struct view_array){
		.key = key, .name = *name ? key + 1 : pv->device ?: pv->uuid,
		.selector = *name ? key : pv->uuid, .is_declared = *tag,
		.basis = *tag ? "declared" : array_basis_word(member->basis),
		.is_assumed = !*tag && member->basis != ARRAY_REPORTED,
		.vgs = merge_set_new(merge), .leg_counts = merge_set_new(merge),
	};
	POOL_ARRAY(merge->mem, array->reach, merge->node_count);
	return array;
}

static enum reach array_reach(const struct merge *merge, const struct view_array *array,
			      size_t place)
{
	static const enum reach worst_first[] = {
		REACH_HUNG, REACH_UNREACHABLE, REACH_UNKNOWN, REACH_OK,
	};
	uint32_t seen = 0;

	EACH_PV_OF(pv, merge, array)
		seen |= 1U << pv->reach[place];
	if (seen & REACH_BIT(OK) && seen & (REACH_BIT(HUNG) | REACH_BIT(UNREACHABLE)))
		return REACH_PARTIAL;
	for (size_t i = 0; i < CM_ARRAY_COUNT(worst_first); i++)
		if (seen >> worst_first[i] & 1)
			return worst_first[i];
	return REACH_UNUSED;
}

void merge_arrays(struct merge *merge)
{
	struct array_member *member;
	size_t count = 0;

	EACH_OF(vg, merge, vg)
		count += (*vg)->pv_count;
	merge->pv_by_uuid = index_new(count);
	POOL_ARRAY(merge->mem, merge->pv, count);
	POOL_ARRAY(merge->mem, merge->array, count);
	POOL_ARRAY(merge->mem, member, count);
	EACH_OF(vg, merge, vg)
		EACH_OF(listed, *vg, pv)
			pv_add(merge, *vg, listed);
	EACH_OF(pv, merge, pv)
		member[pv - merge->pv].ids = pv->listed->domain || pv->vg->domains ? "" : pv->ids;
	arrays_group(member, count);
	EACH_OF(pv, merge, pv) {
		pv->array = array_get(merge, pv, &member[pv - merge->pv]);
		doc_set_add(pv->array->vgs, pv->vg->name);
	}
	EACH_OF(array, merge, array)
		for (size_t place = 0; place < merge->node_count; place++)
			array->reach[place] = array_reach(merge, array, place);
}

/* ---- states and problems, once the legs are counted ---- */

/* Returns the mask of the values that @reach has for any node. */
static uint32_t reach_mask(const struct merge *merge, const enum reach *reach)
{
	uint32_t mask = 0;

	for (size_t place = 0; place < merge->node_count; place++)
		mask |= 1U << reach[place];
	return mask;
}

static enum array_state state_of(const struct view_array *array, uint32_t reach)
{
	uint32_t legs = array->leg_standings;

	/* A stale leg is not in use either, and may have failed before the array went offline. */
	if ((legs & ~STANDING_BIT(STALE)) == STANDING_BIT(OFFLINE))
		return ARRAY_OFFLINE;
	if (!(reach & (REACH_BIT(OK) | REACH_BIT(PARTIAL))))
		return reach & FAILURES ? ARRAY_DOWN : ARRAY_STATE_UNKNOWN;
	if (reach & FAILURES ||
	    legs & (STANDING_BIT(FAILED) | STANDING_BIT(DIVERGED) | STANDING_BIT(OFFLINE)))
		return ARRAY_DEGRADED;
	if (legs & (STANDING_BIT(REBUILDING) | STANDING_BIT(SYNCING)))
		return ARRAY_SYNCING;
	return legs & STANDING_BIT(STALE) ? ARRAY_DEGRADED : ARRAY_OK;
}

static struct problem *offline_problem(struct merge *merge, const struct view_array *array,
				       uint32_t reach)
{
	struct problem *problem = problem_get(merge, FINDING_ARRAY_OFFLINE, array->selector);

	problem_describe(merge, problem, SUBJECT_ARRAYS,
			 reach & FAILURES ? "offline and unreachable" : "offline",
			 finding_advice(FINDING_ARRAY_OFFLINE, NULL, array->selector).text);
	return problem;
}

/* vgextend enters a PV only in the devices file of its own node. */
static const char *paths_of(const struct merge *merge, const struct view_array *array)
{
	EACH_REPORTER(node, merge)
		if (is_failure(array->reach[node - merge->node]) && node->report->uses_devices_file)
			return "the storage paths there, or the entries in the devices file (lvm "
			       "lvmdevices --adddev)";
	return "the storage paths there";
}

/* Returns a new array of their names, by their ids. */
static json_t *failing_nodes(const struct merge *merge, const struct view_array *array)
{
	json_t *names = json_array();

	EACH_NODE_BY_ID(node, merge)
		if (is_failure(array->reach[node - merge->node]))
			doc_append(names, json_string(node->name));
	return names;
}

/* PVs without a domain that fail on the same nodes are probably on one array. */
static struct problem *failure_problem(struct merge *merge, const struct view_array *array,
				       uint32_t reach)
{
	const char *what = array->is_declared ? array->selector : "missing";
	bool is_down = array->state == ARRAY_DOWN, is_partial = reach & REACH_BIT(PARTIAL);
	enum finding_id id = is_down ? FINDING_ARRAY_DOWN : FINDING_ARRAY_UNREACHABLE;
	json_auto_t *nodes = failing_nodes(merge, array);
	struct merge_key cause = merge_key("%s %s", what, doc_list(nodes, SIZE_MAX).text);
	struct problem *problem = problem_get(merge, id, cause.text);
	struct merge_key text = merge_key("%s%s%s %s", is_down ? "down, " : "",
		is_partial ? "partly " : "",
		reach & REACH_BIT(HUNG) ? "not responding on" : "unreachable from",
		doc_list(nodes, NAMES_SHOWN).text);
	struct doc_list vg = set_list(array->vgs, 1);

	if (!is_down)
		what = is_partial ? "the PVs that cmirrorctl cluster --all shows as failing" :
				    paths_of(merge, array);
	problem_describe(merge, problem, SUBJECT_ARRAYS, text.text, finding_advice(id,
			 json_object_size(array->vgs) == 1 ? vg.text : "VG", what).text);
	return problem;
}

static void unprobed_report(struct merge *merge, const struct view_array *array)
{
	EACH_REPORTER(node, merge) {
		struct problem *problem;

		/* A report that lacks VGs has its own finding. */
		if (!node->report->lists_all_vgs ||
		    array->reach[node - merge->node] != REACH_UNKNOWN)
			continue;
		problem = problem_get(merge, FINDING_ARRAY_UNKNOWN, "");
		problem_describe(merge, problem, SUBJECT_NODES, "a PV has not answered yet", NULL);
		problem_add(problem, SUBJECT_NODES, node->name);
		problem_add(problem, SUBJECT_ARRAYS, array->name);
	}
}

static void array_judge(struct merge *merge, struct view_array *array)
{
	uint32_t reach = reach_mask(merge, array->reach);
	struct problem *problem;
	bool is_offline;

	array->state = state_of(array, reach);
	is_offline = array->state == ARRAY_OFFLINE;
	unprobed_report(merge, array);
	if (!(reach & FAILURES) && !is_offline)
		return;
	problem = is_offline ? offline_problem(merge, array, reach) :
			       failure_problem(merge, array, reach);
	problem_add(problem, SUBJECT_ARRAYS, array->name);
	EACH_OF(node, merge, node)
		if (is_failure(array->reach[node - merge->node]))
			problem_add(problem, SUBJECT_NODES, node->name);
	EACH_PV_OF(pv, merge, array)
		if (is_offline || reach_mask(merge, pv->reach) & FAILURES)
			pv->cause = problem;
}

static void store_attribute(const struct merge *merge, const struct volume *snapshot)
{
	EACH_OF(uuid, &snapshot->listed->pvs, item) {
		const struct view_pv *pv = pv_with_uuid(merge, *uuid);

		if (!pv || !pv->cause)
			continue;
		problem_add(pv->cause, SUBJECT_LVS, snapshot->name);
		doc_set_add(pv->cause->snapshots, snapshot->name);
	}
}

void merge_array_states(struct merge *merge)
{
	EACH_OF(array, merge, array)
		array_judge(merge, array);
	/* An idle or inactive LV is affected without having noticed. */
	EACH_NAMED(mirror, &merge->mirrors)
		EACH_OF(leg, mirror, leg)
			EACH_OF(pv, leg, pv)
				problem_add((*pv)->cause, SUBJECT_LVS, mirror->name);
	EACH_NAMED(snapshot, &merge->snapshots)
		if (snapshot->listed)
			store_attribute(merge, snapshot);
}
