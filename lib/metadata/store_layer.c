/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/store_layer.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/move.h"

#define NAME_BYTES (MIR_DM_NAME_BYTES + sizeof(STORE_LAYER_SUFFIX))

typedef bool store_fn(struct dm_config_tree *tree, struct dm_config_node *lvs,
		      struct dm_config_node *store, const char *layer);

static bool is_only(const struct dm_config_node *lv, const char *type)
{
	return lv && dm_config_find_int64(lv->child, "segment_count", 0) == 1 &&
	       !strcmp(dm_config_find_str(lv->child, "segment1/type", ""), type);
}

static void segments_swap(struct dm_config_node *lv, struct dm_config_node *other)
{
	struct dm_config_node *a = *config_link(lv, "segment1");
	struct dm_config_node *b = *config_link(other, "segment1");
	struct dm_config_node *values = a ? a->child : NULL;

	if (!a || !b)
		return;
	a->child = b->child;
	b->child = values;
	for (values = a->child; values; values = values->sib)
		values->parent = a;
	for (values = b->child; values; values = values->sib)
		values->parent = b;
}

bool lv_section_show(struct dm_config_tree *tree, struct dm_config_node *lv, bool is_visible)
{
	struct dm_config_node *status = *config_link(lv, "status");
	struct dm_config_value **at = status && status->v ? &status->v->next : NULL;

	while (at && *at && ((*at)->type != DM_CFG_STRING || strcmp((*at)->v.str, "VISIBLE") != 0))
		at = &(*at)->next;
	if (!at || !*at != is_visible)
		return true;
	*at = *at ? (*at)->next : dm_config_create_value(tree);
	if (is_visible && *at)
		**at = (struct dm_config_value){ .type = DM_CFG_STRING, .v.str = "VISIBLE" };
	return !is_visible || *at;
}

static bool layer_remove(struct dm_config_tree *tree, struct dm_config_node *lvs,
			 struct dm_config_node *store, const char *layer)
{
	const struct dm_config_node *seg = mir_src_child(store, "segment1");
	struct dm_config_node **at;

	if (!seg || !is_only(store, "striped") || !mir_src_has_word(seg, "stripes", layer))
		return true;
	at = config_link(lvs, layer);
	if (!*at || !is_only(*at, "mirror"))
		return true;
	segments_swap(store, *at);
	*at = (*at)->sib;
	return lv_section_show(tree, store, true);
}

/* Its id follows from the snapshot's, so it is the same after every edit. */
static bool layer_insert(struct dm_config_tree *tree, struct dm_config_node *lvs,
			 struct dm_config_node *store, const char *layer)
{
	struct dm_config_tree *parsed;
	struct dm_config_node *lv;
	char text[1024];

	if (!is_only(store, "mirror"))
		return lv_section_show(tree, store, false);
	(void)snprintf(text, sizeof(text), "lv { id=\"cmstor%.32s\" status=[\"READ\", \"WRITE\"] "
		       "flags=[] segment_count=1 segment1 { start_extent=0 extent_count=%" PRId64
		       " type=\"striped\" stripe_count=1 stripes=[\"%s\", 0] } }",
		       strchrnul(dm_config_find_str(store->child, "id", ""), '-'),
		       dm_config_find_int64(store->child, "segment1/extent_count", 0), layer);
	parsed = dm_config_from_string(text);
	if (!parsed)
		return false;
	lv = dm_config_clone_node(tree, parsed->root, 0);
	dm_config_destroy(parsed);
	if (!lv)
		return false;
	lv->key = dm_pool_strdup(tree->mem, layer);
	lv->parent = lvs;
	lv->sib = store->sib;
	store->sib = lv;
	segments_swap(store, lv);
	return lv->key && lv_section_show(tree, store, false);
}

static bool stores_each(struct dm_config_tree *tree, store_fn *fn)
{
	for (struct dm_config_node *vg = tree->root; vg; vg = vg->sib) {
		struct dm_config_node *lvs = *config_link(vg, "logical_volumes");

		for (struct dm_config_node *lv = lvs ? lvs->child : NULL; lv; lv = lv->sib) {
			const char *name = lv_section_store(lv);
			struct dm_config_node *store = name ? *config_link(lvs, name) : NULL;
			char layer[NAME_BYTES];

			if (!store)
				continue;
			(void)snprintf(layer, sizeof(layer), "%s" STORE_LAYER_SUFFIX, name);
			if (!fn(tree, lvs, store, layer))
				return false;
		}
	}
	return true;
}

bool store_layers_remove(struct dm_config_tree *tree)
{
	return stores_each(tree, layer_remove);
}

bool store_layers_insert(struct dm_config_tree *tree)
{
	return stores_each(tree, layer_insert);
}

bool store_layer_is_orphan(const struct mir_src *src, const struct dm_config_node *lv)
{
	const char *move = strstr(lv->key, MOVE_SUFFIX);
	char destination[NAME_BYTES + sizeof(MOVE_SUFFIX)];

	if (move)	/* the destination of a store that was removed while it moved */
		return !mir_src_lv(src, strndupa(lv->key, (size_t)(move - lv->key))) &&
		       mir_src_lv(src, strndupa(lv->key, (size_t)(strrchr(move, '_') - lv->key)));
	/* Only the layer shows that the destination is an orphan, so it goes last. */
	(void)snprintf(destination, sizeof(destination), "%s%s", lv->key,
		       strrchr(MOVE_SUFFIX, '_'));
	return !strcmp(strrchr(lv->key, '_') ?: "", STORE_LAYER_SUFFIX) &&
	       !mir_src_is_in_use(src, lv->key) && !mir_src_lv(src, destination);
}

bool store_layer_is_outgrown(const struct dm_config_node *lv)
{
	const struct dm_config_node *seg = mir_src_child(lv, "segment1");
	char layer[NAME_BYTES];

	(void)snprintf(layer, sizeof(layer), "%s" STORE_LAYER_SUFFIX, lv->key);
	return seg && !is_only(lv, "striped") && mir_src_has_word(seg, "stripes", layer);
}

/* Each layer has a section, and one snapshot that names it. */
bool store_layers_have_orphan(const char *text)
{
	int balance = 0;

	while ((text = strstr(text, STORE_LAYER_SUFFIX))) {
		text += strlen(STORE_LAYER_SUFFIX);
		balance += !strncmp(text, " {", 2) - !strncmp(text, "\",", 2);
	}
	return balance > 0;
}

const char *store_layers_list(const char *text, struct dm_pool *mem)
{
	bool has_room = dm_pool_begin_object(mem, 64);

	for (const char *end = text; has_room && (end = strstr(end, STORE_LAYER_SUFFIX " {"));
	     end++) {
		const char *start = end;

		while (start > text && start[-1] > ' ')
			start--;
		has_room = start == end || (dm_pool_grow_object(mem, "/", 1) &&
					    dm_pool_grow_object(mem, start, (size_t)(end - start)));
	}
	return has_room && dm_pool_grow_object(mem, "/", 2) ? dm_pool_end_object(mem) : NULL;
}

const char *store_merges_list(const char *text, struct dm_pool *mem)
{
	bool has_room = dm_pool_begin_object(mem, 64);
	char name[128];

	for (; has_room && (text = strstr(text, "merging_store")); text++)
		if (sscanf(text, "merging_store = \"%127[^\"]", name) == 1)
			has_room = dm_pool_grow_object(mem, "/", 1) &&
				   dm_pool_grow_object(mem, name, 0);
	return has_room && dm_pool_grow_object(mem, "/", 2) ? dm_pool_end_object(mem) : NULL;
}

void store_merge_set(struct dm_config_tree *tree, const char *name, bool is_merging)
{
	static const char *const key[] = { "cow_store", "merging_store" };

	for (struct dm_config_node *vg = tree->root; vg; vg = vg->sib) {
		struct dm_config_node *lvs = *config_link(vg, "logical_volumes");

		for (struct dm_config_node *lv = lvs ? lvs->child : NULL; lv; lv = lv->sib) {
			struct dm_config_node *seg = *config_link(lv, "segment1");
			struct dm_config_node *link =
				seg ? *config_link(seg, key[!is_merging]) : NULL;

			if (link && !strcmp(dm_config_find_str(link, link->key, ""), name))
				link->key = key[is_merging];
		}
	}
}
