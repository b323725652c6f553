/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/lv_index.h"

#include <stdlib.h>
#include <string.h>

struct lv_index {
	const struct dm_config_node *lvs;
	struct lv_entry *entry[LV_KEY_COUNT];
	size_t count[LV_KEY_COUNT];
};

static const struct dm_config_node *child_find(const struct dm_config_node *node, const char *key)
{
	for (node = node ? node->child : NULL; node && strcmp(node->key, key) != 0;)
		node = node->sib;
	return node;
}

const char *lv_index_key(const struct dm_config_node *lv, enum lv_key by)
{
	const struct dm_config_node *node;

	if (by == LV_BY_NAME)
		return lv->v ? NULL : lv->key;
	node = child_find(lv, by == LV_BY_UUID ? "id" : "segment1");
	if (by == LV_BY_ORIGIN)
		node = child_find(node, "origin");
	else if (by == LV_BY_STORE)
		node = child_find(node, "cow_store") ?: child_find(node, "merging_store");
	return node && node->v && node->v->type == DM_CFG_STRING ? node->v->v.str : NULL;
}

static int entry_compare(const void *left, const void *right)
{
	const struct lv_entry *a = left, *b = right;
	int order = strcmp(a->key, b->key);

	return order ? order : (a->position > b->position) - (a->position < b->position);
}

static size_t entries_fill(const struct dm_config_node *lvs, enum lv_key by, struct lv_entry *entry)
{
	size_t count = 0;

	for (const struct dm_config_node *lv = lvs->child; lv; lv = lv->sib) {
		entry[count] = (struct lv_entry){ lv_index_key(lv, by), lv, count };
		count += entry[count].key != NULL;
	}
	entry[count] = (struct lv_entry){ .lv = NULL };
	qsort(entry, count, sizeof(*entry), entry_compare);
	return count;
}

const struct lv_index *lv_index_of(const struct dm_config_tree *tree,
				   const struct dm_config_node *lvs)
{
	struct lv_index *index = tree->custom;
	size_t room = 1;

	if (index && index->lvs == lvs)
		return index;
	index = dm_pool_alloc(tree->mem, sizeof(*index));
	if (!index)
		return NULL;
	index->lvs = lvs;
	for (const struct dm_config_node *lv = lvs->child; lv; lv = lv->sib)
		room++;
	for (enum lv_key by = 0; by < LV_KEY_COUNT; by++) {
		index->entry[by] = dm_pool_alloc(tree->mem, room * sizeof(struct lv_entry));
		if (!index->entry[by])
			return NULL;
		index->count[by] = entries_fill(lvs, by, index->entry[by]);
	}
	dm_config_set_custom((struct dm_config_tree *)tree, index);
	return index;
}

const struct lv_entry *lv_index_seek(const struct lv_index *index, enum lv_key by, const char *key)
{
	const struct lv_entry *low = index->entry[by], *high = low + index->count[by];

	while (low < high) {
		const struct lv_entry *middle = low + (high - low) / 2;

		if (strcmp(middle->key, key) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

const struct dm_config_node *lv_index_find(const struct lv_index *index, enum lv_key by,
					   const char *key)
{
	const struct lv_entry *entry = lv_index_seek(index, by, key);

	return entry->lv && !strcmp(entry->key, key) ? entry->lv : NULL;
}
