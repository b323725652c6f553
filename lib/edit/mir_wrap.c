/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_wrap.c - the extents of a plain LV become the only leg of a mirror with its name and id. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "lib/edit/mir_edit_int.h"

int mir_edit_leg_clone(struct mir_edit *e, struct dm_config_node *lv, uint32_t nr)
{
	size_t size = strlen(e->mir->lv_name) + sizeof("_mimage_0");
	struct dm_config_node *leg = dm_config_clone_node(e->tree, lv, 0);
	char *name = dm_pool_alloc(e->src.mem, size);
	int r;

	if (!leg || !name)
		return -ENOMEM;
	(void)snprintf(name, size, "%s_mimage_%u", e->mir->lv_name, nr % MIR_LEGS_MAX);
	if (mir_edit_child(e->lvs, name, false)) {
		cm_err_set(e->src.err, "logical volume %s/%s exists already", e->src.vg_name, name);
		return -EEXIST;
	}
	leg->key = name;
	leg->parent = e->lvs;
	leg->sib = lv->sib;
	lv->sib = leg;
	r = mir_edit_id_renew(e, leg);
	if (!r && e->mir->is_store && !mir_src_is_writable(leg))
		r = mir_edit_word_set(e, leg, "status", "WRITE", true);
	return r ? r : mir_edit_hide(e, leg);
}

/* NULL without memory. */
static struct dm_config_node *segment_make(struct mir_edit *e, const char *leg_lv,
					   uint32_t region_sect)
{
	struct dm_config_node *seg;
	char text[256];

	(void)snprintf(text, sizeof(text),
		       "segment1 { start_extent=0 extent_count=%" PRIu64 " type=\"mirror\" "
		       "mirror_count=1 region_size=%" PRIu32 " mirrors=[\"leg\", 0] }",
		       e->mir->len_sect / e->src.extent_sect, region_sect);
	seg = mir_edit_parse(e, text);
	if (seg)
		mir_edit_child(seg, "mirrors", true)->v->v.str = leg_lv;
	return seg;
}

struct dm_config_node **mir_edit_sections_drop(struct dm_config_node *parent)
{
	struct dm_config_node **at = &parent->child;

	while (*at) {
		if ((*at)->v)
			at = &(*at)->sib;
		else
			*at = (*at)->sib;
	}
	return at;
}

void mir_edit_segments_replace(struct dm_config_node *lv, struct dm_config_node *seg)
{
	*mir_edit_sections_drop(lv) = seg;
	seg->parent = lv;
	mir_edit_child(lv, "segment_count", true)->v->v.i = 1;
}

static int wrap(struct mir_edit *e, const void *arg)
{
	struct dm_config_node *lv = e->lv, *seg;
	const uint32_t *region_sect = arg;
	int r;

	if (!e->mir->is_plain || !e->mir->is_visible ||
	    (!e->mir->snapshot_count && !e->mir->is_store && mir_src_is_in_use(&e->src, lv->key))) {
		cm_err_set(e->src.err, "%s/%s is %s", e->src.vg_name, lv->key,
			   e->mir->is_plain ? "used by another logical volume" : "already a "
										 "mirror");
		return -EBUSY;
	}
	r = mir_edit_regions_check(e, *region_sect);
	if (!r)
		r = mir_edit_leg_clone(e, lv, 0);
	if (r)
		return r;
	seg = segment_make(e, lv->sib->key, *region_sect);
	if (!seg)
		return -ENOMEM;
	mir_edit_segments_replace(lv, seg);
	return 0;
}

int mir_edit_wrap(const char *text, const char *vg_name, const char *lv_name, uint32_t region_sect,
		  char **out, struct cm_errmsg *err)
{
	return mir_edit_run_any(text, vg_name, lv_name, wrap, &region_sect, out, err);
}

void mir_edit_segments_take(struct dm_config_node *to, struct dm_config_node *from)
{
	struct dm_config_node **at = mir_edit_sections_drop(to), *node, *next;

	for (node = from->child; node; node = next) {
		next = node->sib;
		if (node->v)
			continue;
		node->sib = NULL;
		*at = node;
		at = &node->sib;
	}
	mir_edit_child(to, "segment_count", true)->v =
		mir_edit_child(from, "segment_count", true)->v;
}
