/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * vg_graph.h - the LVs of a parsed VG, each with its type, its parent and its children.
 *
 * The graph is built once for a tree, lives in its memory, and never changes, so the tree must not
 * be edited afterwards. Even with damaged metadata it is a forest: an LV has at most one parent,
 * and there is no cycle. Building it takes n log n steps for n LVs. No I/O.
 */
#ifndef CM_VG_GRAPH_H
#define CM_VG_GRAPH_H

#include <libdevmapper.h>

#include "lib/metadata/types/lv_type.h"

struct lv_node {
	const char *name, *uuid;
	const struct dm_config_node *section;
	const struct dm_config_node *segment;	/* the first, or NULL */
	const struct lv_type *type;		/* of that segment */
	/*
	 * LVM sets this flag on the LV that ties a store to its origin, and not on the store. The
	 * mirror of a thin pool lacks it in the text, but has it here: it is run as any other.
	 */
	bool has_visible_flag;
	enum lv_role role;
	struct lv_node *parent, *first_child, *next_sibling;	/* children are in text order */
};

struct vg_graph {
	const struct dm_config_node *vg, *pvs;
	size_t count;
	struct lv_node *lv;				/* in the order of the text */
	const struct lv_node **by_name, **by_uuid;	/* sorted, and ended by NULL */
};

#define for_each_lv(at, graph) \
	for (const struct lv_node *(at) = (graph)->lv; (at) < (graph)->lv + (graph)->count; (at)++)
#define for_each_lv_child(at, lv, as) \
	for (const struct lv_node *(at) = lv_child(lv, as); (at); (at) = lv_child_next(at))

/* Returns NULL if @tree has no such VG, or for lack of memory. */
const struct vg_graph *vg_graph_of(const struct dm_config_tree *tree, const char *vg_name);

/* These return NULL if there is no such LV. */
const struct lv_node *vg_graph_find(const struct vg_graph *graph, const char *name);
const struct lv_node *vg_graph_find_uuid(const struct vg_graph *graph, const char *uuid);
/* The position in by_name of the first LV whose name is not less than @name. */
const struct lv_node *const *vg_graph_seek(const struct vg_graph *graph, const char *name);

/* ---- All of the following take NULL as an LV that has nothing. ---- */

const struct lv_node *lv_child(const struct lv_node *lv, enum lv_role role);
/* The next child of the same parent that has the same role. */
const struct lv_node *lv_child_next(const struct lv_node *child);

/* Is it an LV in its own right, which users name? That includes snapshots, but no legs. */
bool lv_is_named(const struct lv_node *lv);
/* The named LV of which @lv is a part, or @lv itself. */
const struct lv_node *lv_owner(const struct lv_node *lv);
/* The origin if @lv is a snapshot's store, and otherwise NULL. */
const struct lv_node *lv_origin(const struct lv_node *lv);
/* The same, or the origin of a thin snapshot. */
const struct lv_node *lv_any_origin(const struct vg_graph *graph, const struct lv_node *lv);
/* Is it a store that is being merged, or is to be merged at the next activation? */
bool lv_is_merging(const struct lv_node *lv);

/* The thin pool if @lv is the mirror with its data or metadata, and otherwise NULL. */
const struct lv_node *lv_pool_above(const struct lv_node *lv);
/* If @lv is a thin pool on two mirrors, or a volume of one, returns that pool; otherwise NULL. */
const struct lv_node *lv_clustered_pool(const struct vg_graph *graph, const struct lv_node *lv);
/* Returns a volume of such a pool that has @lv as its template, or NULL. */
const struct lv_node *lv_first_clone(const struct vg_graph *graph, const struct lv_node *lv);

/* Visits the stores of the snapshots of @origin. */
const struct lv_node *lv_store_next(const struct lv_node *origin, const struct lv_node *store);
#define for_each_lv_store(at, origin) \
	for (const struct lv_node *(at) = NULL; ((at) = lv_store_next(origin, at));)
/* Returns the next mirrored one after @store, or with NULL the first; NULL if there is none. */
const struct lv_node *lv_mirrored_store_next(const struct lv_node *origin,
					     const struct lv_node *store);

bool lv_has_tag(const struct lv_node *lv, const char *tag);
/* What follows @prefix in its first tag that begins so, or NULL. */
const char *lv_tag_suffix(const struct lv_node *lv, const char *prefix);
uint64_t lv_extent_count(const struct lv_node *lv);
/* The result is "" for NULL. */
const char *lv_uuid(const struct lv_node *lv);
/* Its allocation policy, as lvm(8) calls it. */
const char *lv_alloc_policy(const struct lv_node *lv);

#endif
