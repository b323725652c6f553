/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/vg_graph.h"

#include <stdlib.h>
#include <string.h>

#include "lib/metadata/mir_sub.h"

/* ---- finding an LV ---- */

static const char *name_of(const struct lv_node *lv)
{
	return lv->name;
}

const char *lv_uuid(const struct lv_node *lv)
{
	return lv ? lv->uuid : "";
}

static const struct lv_node *const *seek(const struct lv_node *const *low, size_t count,
					 const char *(*key_of)(const struct lv_node *),
					 const char *key)
{
	for (const struct lv_node *const *high = low + count; low < high;) {
		const struct lv_node *const *middle = low + (high - low) / 2;

		if (strcmp(key_of(*middle), key) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

const struct lv_node *const *vg_graph_seek(const struct vg_graph *graph, const char *name)
{
	return seek(graph->by_name, graph->count, name_of, name);
}

const struct lv_node *vg_graph_find(const struct vg_graph *graph, const char *name)
{
	const struct lv_node *lv = *vg_graph_seek(graph, name);

	return lv && !strcmp(lv->name, name) ? lv : NULL;
}

const struct lv_node *vg_graph_find_uuid(const struct vg_graph *graph, const char *uuid)
{
	const struct lv_node *lv = *seek(graph->by_uuid, graph->count, lv_uuid, uuid);

	return lv && *uuid && !strcmp(lv->uuid, uuid) ? lv : NULL;
}

/* Returns the LV that an area names, or NULL. A PV with that name takes precedence, as in LVM. */
static const struct lv_node *area_lv_find(const struct vg_graph *graph, const char *name)
{
	const struct lv_node *lv = vg_graph_find(graph, name);

	return lv && graph->pvs && mir_src_child(graph->pvs, name) ? NULL : lv;
}

/* ---- building ---- */

static const char *string_of(const struct dm_config_node *section, const char *key)
{
	const struct dm_config_value *value = section ? mir_src_list(section, key) : NULL;

	return value && value->type == DM_CFG_STRING ? value->v.str : "";
}

static struct lv_node node_of(const struct dm_config_node *section)
{
	const struct dm_config_node *segment = mir_src_child(section, "segment1");

	return (struct lv_node){
		.name = section->key, .uuid = string_of(section, "id"), .section = section,
		.segment = segment, .type = lv_type_find(string_of(segment, "type")),
		.has_visible_flag = mir_src_has_word(section, "status", "VISIBLE"),
	};
}

/* Of two LVs with the same key, the first in the text is found. */
static int by_name(const void *left, const void *right)
{
	const struct lv_node *a = *(const struct lv_node *const *)left;
	const struct lv_node *b = *(const struct lv_node *const *)right;

	return strcmp(a->name, b->name) ?: (a > b) - (a < b);
}

static int by_uuid(const void *left, const void *right)
{
	const struct lv_node *a = *(const struct lv_node *const *)left;
	const struct lv_node *b = *(const struct lv_node *const *)right;

	return strcmp(a->uuid, b->uuid) ?: (a > b) - (a < b);
}

static const struct lv_node **sorted(const struct vg_graph *graph, struct dm_pool *mem,
				     int (*compare)(const void *, const void *))
{
	const struct lv_node **list =
		(const struct lv_node **)dm_pool_zalloc(mem, (graph->count + 1) * sizeof(*list));

	if (!list)
		return NULL;
	for (size_t i = 0; i < graph->count; i++)
		list[i] = &graph->lv[i];
	qsort((void *)list, graph->count, sizeof(*list), compare);
	return list;
}

/* Damaged metadata may claim an LV twice, or have a cycle. The first claim counts. */
static void adopt(struct lv_node *parent, struct lv_node *child, enum lv_role role)
{
	struct lv_node **end = &parent->first_child;

	if (child->parent)
		return;
	for (const struct lv_node *above = parent; above; above = above->parent)
		if (above == child)
			return;
	while (*end)
		end = &(*end)->next_sibling;
	*end = child;
	child->parent = parent;
	child->role = role;
}

static void link_follow(struct vg_graph *graph, struct lv_node *lv,
			const struct dm_config_node *segment, const struct lv_link *link)
{
	/* Only in a list of areas, which has numbers too, can a name be that of a PV. */
	for (const struct dm_config_value *v = mir_src_list(segment, link->key); v; v = v->next) {
		const struct lv_node *found;
		struct lv_node *other;

		if (v->type != DM_CFG_STRING)
			continue;
		found = v->next ? area_lv_find(graph, v->v.str) : vg_graph_find(graph, v->v.str);
		if (!found)
			continue;
		other = &graph->lv[found - graph->lv];
		if (link->names_parent)
			adopt(other, lv, link->role);
		else
			adopt(lv, other, link->role);
	}
}

static void links_follow(struct vg_graph *graph, struct lv_node *lv)
{
	for_each_segment(segment, lv->section)
		for (const struct lv_link *link = lv->type->links; link->key; link++)
			if (link->role != LV_ROLE_NONE)
				link_follow(graph, lv, segment, link);
}

static bool graph_fill(struct vg_graph *graph, struct dm_pool *mem)
{
	const struct dm_config_node *lvs = mir_src_child(graph->vg, "logical_volumes");
	const struct dm_config_node *first = lvs ? lvs->child : NULL;
	size_t room = 1;

	for (const struct dm_config_node *section = first; section; section = section->sib)
		room++;
	graph->lv = dm_pool_alloc(mem, room * sizeof(*graph->lv));
	if (!graph->lv)
		return false;
	for (const struct dm_config_node *section = first; section; section = section->sib)
		if (!section->v)
			graph->lv[graph->count++] = node_of(section);
	graph->by_name = sorted(graph, mem, by_name);
	graph->by_uuid = sorted(graph, mem, by_uuid);
	if (!graph->by_name || !graph->by_uuid)
		return false;
	for (size_t i = 0; i < graph->count; i++)
		links_follow(graph, &graph->lv[i]);
	for (size_t i = 0; i < graph->count; i++)
		graph->lv[i].has_visible_flag |= lv_pool_above(&graph->lv[i]) != NULL;
	return true;
}

const struct vg_graph *vg_graph_of(const struct dm_config_tree *tree, const char *vg_name)
{
	const struct dm_config_node *vg = mir_src_vg(tree, vg_name);
	struct vg_graph *graph = tree->custom;

	if (graph && graph->vg == vg)
		return graph;
	graph = vg ? dm_pool_alloc(tree->mem, sizeof(*graph)) : NULL;
	if (!graph)
		return NULL;
	*graph = (struct vg_graph){ .vg = vg, .pvs = mir_src_child(vg, "physical_volumes") };
	if (!graph_fill(graph, tree->mem))
		return NULL;
	dm_config_set_custom((struct dm_config_tree *)tree, graph);
	return graph;
}

/* ---- walking ---- */

static const struct lv_node *first_with(const struct lv_node *child, enum lv_role role)
{
	while (child && child->role != role)
		child = child->next_sibling;
	return child;
}

const struct lv_node *lv_child(const struct lv_node *lv, enum lv_role role)
{
	return lv ? first_with(lv->first_child, role) : NULL;
}

const struct lv_node *lv_child_next(const struct lv_node *child)
{
	return child ? first_with(child->next_sibling, child->role) : NULL;
}

bool lv_is_named(const struct lv_node *lv)
{
	return lv && (lv->role == LV_ROLE_STORE ||
		      (lv->has_visible_flag && lv->type != &lv_type_snapshot));
}

const struct lv_node *lv_owner(const struct lv_node *lv)
{
	while (lv && lv->parent && !lv_is_named(lv))
		lv = lv->parent;
	return lv;
}

const struct lv_node *lv_origin(const struct lv_node *lv)
{
	return lv && lv->role == LV_ROLE_STORE ? lv->parent->parent : NULL;
}

const struct lv_node *lv_any_origin(const struct vg_graph *graph, const struct lv_node *lv)
{
	if (lv && lv->type == &lv_type_thin)
		return vg_graph_find(graph, string_of(lv->segment, "origin"));
	return lv_origin(lv);
}

bool lv_is_merging(const struct lv_node *lv)
{
	return lv && lv->role == LV_ROLE_STORE && *string_of(lv->parent->segment, "merging_store");
}

const struct lv_node *lv_pool_above(const struct lv_node *lv)
{
	return lv && lv->type == &lv_type_mirror && lv->parent &&
	       lv->parent->type == &lv_type_thin_pool ? lv->parent : NULL;
}

const struct lv_node *lv_clustered_pool(const struct vg_graph *graph, const struct lv_node *lv)
{
	const struct lv_node *first;

	if (lv && lv->type == &lv_type_thin)
		lv = vg_graph_find(graph, string_of(lv->segment, "thin_pool"));
	first = lv_child(lv, LV_ROLE_PART);
	return lv_pool_above(first) ? lv_pool_above(lv_child_next(first)) : NULL;
}

const struct lv_node *lv_first_clone(const struct vg_graph *graph, const struct lv_node *lv)
{
	if (!lv)
		return NULL;
	for_each_lv(other, graph)
		if (other->type == &lv_type_thin &&
		    !strcmp(string_of(other->segment, "external_origin"), lv->name) &&
		    lv_clustered_pool(graph, other))
			return other;
	return NULL;
}

const struct lv_node *lv_store_next(const struct lv_node *origin, const struct lv_node *store)
{
	const struct lv_node *tie = store ? lv_child_next(store->parent) :
					    lv_child(origin, LV_ROLE_SNAPSHOT);

	while (tie && !lv_child(tie, LV_ROLE_STORE))
		tie = lv_child_next(tie);
	return lv_child(tie, LV_ROLE_STORE);
}

const struct lv_node *lv_mirrored_store_next(const struct lv_node *origin,
					     const struct lv_node *store)
{
	do
		store = lv_store_next(origin, store);
	while (store && store->type != &lv_type_mirror);
	return store;
}

bool lv_has_tag(const struct lv_node *lv, const char *tag)
{
	return lv && mir_src_has_word(lv->section, "tags", tag);
}

const char *lv_tag_suffix(const struct lv_node *lv, const char *prefix)
{
	return lv ? mir_src_tag_suffix(lv->section, prefix) : NULL;
}

uint64_t lv_extent_count(const struct lv_node *lv)
{
	uint64_t count = 0;

	if (!lv)
		return 0;
	for_each_segment(segment, lv->section)
		count += (uint64_t)dm_config_find_int64(segment->child, "extent_count", 0);
	return count;
}

const char *lv_alloc_policy(const struct lv_node *lv)
{
	const char *policy = string_of(lv ? lv->section : NULL, "allocation_policy");

	return *policy ? policy : "inherit";
}
