/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_arrays.c - the arrays, which nodes reach them, and the problems of those that fail. */
#include <stdlib.h>
#include <string.h>

#include "lib/device/array_id.h"
#include "lib/report/overview/merge.h"

#define NAMES_SHOWN	4

static bool is_failure(const char *reach)
{
	return !strcmp(reach, "unreachable") || !strcmp(reach, "hung") || !strcmp(reach, "partial");
}

static const json_t *pv_in(const json_t *report, const json_t *vg, const char *uuid)
{
	return doc_get(doc_get(doc_get(doc_get(report, "vgs"), doc_text(vg, "uuid")), "pvs"), uuid);
}

static const char *pv_reach(const json_t *report, const json_t *vg, const char *uuid)
{
	const char *reach = doc_text(pv_in(report, vg, uuid), "reach");

	if (doc_flag(report, "lists_all_vgs") &&
	    !doc_get(doc_get(report, "vgs"), doc_text(vg, "uuid")))
		return "unused";
	if (!strcmp(reach, "ok") || !strcmp(reach, "unused") || is_failure(reach))
		return reach;
	return "unknown";
}

/* @name and @selector must work on the asking node, where another node's path may not. */
static json_t *array_get(struct merge *merge, const char *uuid, const char *tag, const char *device,
			 const struct array_member *member)
{
	const char *name = *tag || member->count < 2 ? tag : member->name;
	struct merge_key key = *name ? merge_key("@%s", name) :
				       merge_key("pv %s %s", device ?: "", uuid);
	json_t *array = doc_child(merge->arrays, key.text);

	if (json_object_size(array))
		return array;
	doc_set_text(array, "name", *name ? name : device ?: uuid);
	doc_set_text(array, "selector", *name ? key.text : uuid);
	doc_set_text(array, "basis", *tag ? "declared" : array_basis_word(member->basis));
	doc_set(array, "state", NULL);
	doc_child(array, "vgs");
	doc_set_number(array, "mirrors", 0);
	doc_child(array, "legs");
	doc_child(array, "reach");
	doc_set(array, "pvs", json_array());
	return array;
}

static void pv_add(struct merge *merge, const json_t *vg, const char *uuid, const char *tag,
		   const struct array_member *member)
{
	const json_t *asker = json_object_iter_value(json_object_iter(merge->nodes));
	const json_t *here = pv_in(doc_get(merge->reports, doc_text(asker, "name")), vg, uuid);
	json_t *array = array_get(merge, uuid, tag, json_string_value(doc_get(here, "device")),
				  member);
	json_t *pv = doc_append(doc_get(array, "pvs"), json_object());
	json_auto_t *nodes = doc_sorted(merge->nodes);

	doc_set(merge->pv_arrays, uuid, json_incref(array));
	doc_set_add(doc_get(array, "vgs"), doc_text(vg, "name"));
	doc_set_text(pv, "uuid", uuid);
	doc_set_text(pv, "vg", doc_text(vg, "name"));
	doc_copy(pv, here, "device", NULL);
	doc_copy(pv, doc_get(doc_get(vg, "pvs"), uuid), "size_bytes", "free_bytes", NULL);
	DOC_EACH(node, nodes) {
		const char *name = doc_text(node, "name");

		doc_set_text(doc_child(pv, "reach"), name,
			     pv_reach(doc_get(merge->reports, name), vg, uuid));
	}
}

static const char *array_reach(const json_t *array, const char *node)
{
	static const char *const worst_first[] = { "hung", "unreachable", "unknown", "ok" };
	json_auto_t *seen = json_object();

	DOC_EACH(pv, doc_get(array, "pvs"))
		doc_set_add(seen, doc_text(doc_get(pv, "reach"), node));
	for (size_t i = 0; i < CM_ARRAY_COUNT(worst_first); i++)
		if (doc_get(seen, worst_first[i]))
			return is_failure(worst_first[i]) && doc_get(seen, "ok") ? "partial" :
										   worst_first[i];
	return "unused";
}

/* A node that has booted without the PV knows none. */
static const char *ids_find(struct merge *merge, const json_t *vg, const char *uuid)
{
	DOC_EACH_MEMBER(report, merge->reports)
		if (!*doc_text(merge->pv_ids, uuid))
			doc_set_text(merge->pv_ids, uuid, doc_text(pv_in(report, vg, uuid), "ids"));
	return doc_text(merge->pv_ids, uuid);
}

static void pvs_add(struct merge *merge)
{
	struct array_member *member, *at;
	size_t count = 0;

	DOC_EACH_MEMBER(vg, merge->vgs)
		count += json_object_size(doc_get(vg, "pvs"));
	at = member = calloc(count + 1, sizeof(*member));
	CM_ASSERT(member);
	DOC_EACH_MEMBER(vg, merge->vgs) {
		DOC_EACH_MEMBER(pv, doc_get(vg, "pvs")) {
			const char *ids = ids_find(merge, vg, DOC_KEY(pv));

			(at++)->ids = doc_get(pv, "domain") || doc_get(vg, "domains") ? "" : ids;
		}
	}
	arrays_group(member, count);
	at = member;
	DOC_EACH_MEMBER(vg, merge->vgs)
		DOC_EACH_MEMBER(pv, doc_get(vg, "pvs"))
			pv_add(merge, vg, DOC_KEY(pv), doc_text(pv, "domain"), at++);
	free(member);
}

void merge_arrays(struct merge *merge)
{
	json_auto_t *nodes = doc_sorted(merge->nodes);

	pvs_add(merge);
	DOC_EACH_MEMBER(array, merge->arrays) {
		doc_set(array, "vgs", doc_sorted(doc_get(array, "vgs")));
		DOC_EACH(node, nodes)
			doc_set_text(doc_get(array, "reach"), doc_text(node, "name"),
				     array_reach(array, doc_text(node, "name")));
	}
}

/* ---- states and problems, once the legs are counted ---- */

static bool has_legs(const json_t *array, const char *state)
{
	return doc_get(doc_get(array, "legs"), state);
}

/* A stale leg is not in use either, and may have failed before the array was taken offline. */
static bool is_offline(const json_t *array)
{
	return has_legs(array, "offline") &&
	       json_object_size(doc_get(array, "legs")) == 1U + has_legs(array, "stale");
}

static bool has_reach(const json_t *array, const char *word)
{
	DOC_EACH_MEMBER(reach, doc_get(array, "reach"))
		if (!strcmp(doc_string(reach), word))
			return true;
	return false;
}

/* Of an array or a PV. */
static json_t *failing_nodes(const json_t *storage)
{
	json_t *nodes = json_array();

	DOC_EACH_MEMBER(reach, doc_get(storage, "reach"))
		if (is_failure(doc_string(reach)))
			doc_append(nodes, json_string(DOC_KEY(reach)));
	return nodes;
}

static const char *state_of(const json_t *array, bool is_failing)
{
	if (is_offline(array))
		return "offline";
	if (!has_reach(array, "ok") && !has_reach(array, "partial"))
		return is_failing ? "down" : "unknown";
	if (is_failing || has_legs(array, "failed") || has_legs(array, "diverged") ||
	    has_legs(array, "offline"))
		return "degraded";
	if (has_legs(array, "rebuilding") || has_legs(array, "syncing"))
		return "syncing";
	return has_legs(array, "stale") ? "degraded" : "ok";
}

static json_t *offline_problem(struct merge *merge, const json_t *array, bool is_failing)
{
	const char *selector = doc_text(array, "selector");
	json_t *problem = problem_get(merge, FINDING_ARRAY_OFFLINE, selector);

	problem_describe(problem, "arrays", is_failing ? "offline and unreachable" : "offline",
			 finding_advice(FINDING_ARRAY_OFFLINE, NULL, selector).text);
	return problem;
}

/* vgextend enters a PV only in the devices file of its own node. */
static const char *paths_of(const struct merge *merge, const json_t *nodes)
{
	DOC_EACH(node, nodes)
		if (doc_flag(doc_get(merge->reports, doc_string(node)), "use_devicesfile"))
			return "the storage paths there, or the entries in the devices file (lvm "
			       "lvmdevices --adddev)";
	return "the storage paths there";
}

/* PVs without a domain that fail on the same nodes are probably on one array. */
static json_t *failure_problem(struct merge *merge, const json_t *array, const json_t *nodes)
{
	const char *selector = doc_text(array, "selector");
	const char *what = doc_is(array, "basis", "declared") ? selector : "missing";
	const json_t *vgs = doc_get(array, "vgs");
	bool is_down = doc_is(array, "state", "down"), is_partial = has_reach(array, "partial");
	enum finding_id id = is_down ? FINDING_ARRAY_DOWN : FINDING_ARRAY_UNREACHABLE;
	struct merge_key cause = merge_key("%s %s", what, doc_list(nodes, SIZE_MAX).text);
	json_t *problem = problem_get(merge, id, cause.text);

	doc_set_text(problem, "subject", "arrays");
	doc_printf(problem, "text", "%s%s%s %s", is_down ? "down, " : "",
		   is_partial ? "partly " : "",
		   has_reach(array, "hung") ? "not responding on" : "unreachable from",
		   doc_list(nodes, NAMES_SHOWN).text);
	if (!is_down)
		what = is_partial ? "the PVs that cmirrorctl cluster --all shows as failing" :
				    paths_of(merge, nodes);
	doc_set_text(problem, "advice", finding_advice(id, json_array_size(vgs) == 1 ?
				doc_string(json_array_get(vgs, 0)) : "VG", what).text);
	return problem;
}

static void unprobed_report(struct merge *merge, const json_t *array)
{
	DOC_EACH_MEMBER(report, merge->reports) {
		json_t *problem;

		/* A report that lacks VGs has its own finding. */
		if (!doc_flag(report, "lists_all_vgs") ||
		    !doc_is(doc_get(array, "reach"), DOC_KEY(report), "unknown"))
			continue;
		problem = problem_get(merge, FINDING_ARRAY_UNKNOWN, "");
		problem_describe(problem, "nodes", "a PV has not answered yet", NULL);
		problem_add(problem, "nodes", DOC_KEY(report));
		problem_add(problem, "arrays", doc_text(array, "name"));
	}
}

static void array_judge(struct merge *merge, json_t *array)
{
	json_auto_t *nodes = failing_nodes(array);
	bool is_failing = json_array_size(nodes);
	json_t *problem;

	doc_set_text(array, "state", state_of(array, is_failing));
	unprobed_report(merge, array);
	if (!is_failing && !is_offline(array))
		return;
	problem = is_offline(array) ? offline_problem(merge, array, is_failing) :
				      failure_problem(merge, array, nodes);
	problem_add(problem, "arrays", doc_text(array, "name"));
	DOC_EACH(node, nodes)
		problem_add(problem, "nodes", doc_string(node));
	DOC_EACH(pv, doc_get(array, "pvs")) {
		json_auto_t *failing = failing_nodes(pv);

		if (is_offline(array) || json_array_size(failing))
			doc_set(merge->causes, doc_text(pv, "uuid"), json_incref(problem));
	}
}

/* An idle or inactive mirror is affected without having noticed. */
static void mirror_attribute(struct merge *merge, const json_t *mirror)
{
	DOC_EACH(leg, doc_get(mirror, "legs"))
		DOC_EACH(pv, doc_get(leg, "pvs"))
			problem_add(doc_get(merge->causes, doc_string(pv)), "lvs",
				    doc_text(mirror, "name"));
}

void merge_array_states(struct merge *merge)
{
	DOC_EACH_MEMBER(array, merge->arrays)
		array_judge(merge, array);
	DOC_EACH_MEMBER(mirror, merge->mirrors)
		mirror_attribute(merge, mirror);
	DOC_EACH_MEMBER(pvs, merge->stores) {
		DOC_EACH(pv, pvs) {
			json_t *cause = doc_get(merge->causes, doc_string(pv));

			problem_add(cause, "lvs", DOC_KEY(pvs));
			problem_add(cause, "snapshots", DOC_KEY(pvs));
		}
	}
}
