/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * store_layer.h - the two forms of a mirrored snapshot store (doc/internals/origins.md).
 *
 * On disk, the snapshot is a linear LV on the hidden mirror SNAPSHOT_mimage, so that lvs calls it a
 * snapshot. In a parsed tree it is itself a visible mirror, and is treated like any other.
 */
#ifndef CM_STORE_LAYER_H
#define CM_STORE_LAYER_H

#include "lib/metadata/mir_sub.h"

#define STORE_LAYER_SUFFIX "_mimage"	/* LVM allows it in no user's name */

/* From the form on disk, and back. Both return false for lack of memory. */
bool store_layers_remove(struct dm_config_tree *tree);
bool store_layers_insert(struct dm_config_tree *tree);
/* Sets or clears the flag VISIBLE of an LV, with the same result. */
bool lv_section_show(struct dm_config_tree *tree, struct dm_config_node *lv, bool is_visible);

/* In a parsed tree: is @lv the hidden mirror of a snapshot that LVM has removed? */
bool store_layer_is_orphan(const struct mir_src *src, const struct dm_config_node *lv);
bool store_layers_have_orphan(const char *text);
/* Has plain LVM added unmirrored extents to the store @lv? clvmd cannot run its origin then. */
bool store_layer_is_outgrown(const struct dm_config_node *lv);
/* "/NAME/NAME/" for the snapshots that have a layer in @text. NULL without memory. */
const char *store_layers_list(const char *text, struct dm_pool *mem);
/* The same for the stores that are merging, or are to be merged. */
const char *store_merges_list(const char *text, struct dm_pool *mem);
/* Sets or clears the merge of the store @name in a parsed text. */
void store_merge_set(struct dm_config_tree *tree, const char *name, bool is_merging);

#endif
