/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pool_layer.h - lets LVM resize or tag a mirror of a thin pool, on the shadow VG.
 *
 * LVM extends a pool only while it runs the pool itself. So it gets a text in which the pool's
 * mirrors are ordinary LVs, and the pool and its volumes are then put back. No I/O.
 */
#ifndef CM_POOL_LAYER_H
#define CM_POOL_LAYER_H

/* Can an LV of this name be the data or the metadata of a pool? */
bool pool_layer_may_cover(const char *lv_name);

/*
 * Both return a text to free(), or NULL without memory. The text is unchanged unless @part is a
 * mirror of a pool on two mirrors. @original is what the first function was given.
 */
char *pool_layer_remove(const char *text, const char *vg_name, const char *part);
char *pool_layer_restore(const char *text, const char *original, const char *vg_name,
			 const char *part);

struct dm_config_tree;
struct dm_config_node;
/* In a shared VG, LVM requires a lock for each visible LV, and none for a hidden one. */
bool pool_part_show(struct dm_config_tree *tree, struct dm_config_node *lv, bool is_visible);

#endif
