/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lv_index.h - the LVs of a parsed VG, sorted by name and by UUID.
 *
 * Without it, reading one LV visits all others, so reading them all would be quadratic.
 */
#ifndef CM_LV_INDEX_H
#define CM_LV_INDEX_H

#include <libdevmapper.h>

struct lv_entry {
	const char *key;
	const struct dm_config_node *lv;
	size_t position;	/* in the text, which orders equal keys */
};

enum lv_key { LV_BY_NAME, LV_BY_UUID, LV_BY_ORIGIN, LV_BY_STORE, LV_KEY_COUNT };

/* NULL if @lv has none. The LV with a snapshot segment has the last two. */
const char *lv_index_key(const struct dm_config_node *lv, enum lv_key by);

struct lv_index;

/* Builds it once, in the memory of @tree, which must not be edited later. NULL without memory. */
const struct lv_index *lv_index_of(const struct dm_config_tree *tree,
				   const struct dm_config_node *lvs);
/* The first entry whose key is not less than @key. The list ends with an entry without an LV. */
const struct lv_entry *lv_index_seek(const struct lv_index *index, enum lv_key by, const char *key);
/* The first LV with exactly that key, or NULL. */
const struct dm_config_node *lv_index_find(const struct lv_index *index, enum lv_key by,
					   const char *key);

#endif
