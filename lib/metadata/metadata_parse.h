/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metadata_parse.h - parse VG metadata in linear time.
 *
 * dm_config_from_string() merges repeated sections, which is quadratic in the number of LVs. LVM
 * writes none, and skips that step too. Both parsers return NULL or a tree for
 * dm_config_destroy() or CONFIG_AUTO.
 */
#ifndef CM_MIRROR_METADATA_PARSE_H
#define CM_MIRROR_METADATA_PARSE_H

#include "lib/lvm/lvm_config.h"

struct dm_config_tree *metadata_parse(const char *text);
/* The VG's own values and its PVs. The LVs may be left out. */
struct dm_config_tree *metadata_parse_head(const char *text);
/* Returns the link to the child @key of @parent, or to the NULL after its last child. */
struct dm_config_node **config_link(struct dm_config_node *parent, const char *key);
/* Returns the lines of @first and its later siblings, for free(), or NULL. */
char *config_print(const struct dm_config_node *first);
/* The same for a tree. A text that is to be committed needs the layers of store_layer.h. */
char *metadata_print(struct dm_config_tree *tree, bool with_layers);
char *metadata_reprint(const char *text, bool with_layers);

#endif
