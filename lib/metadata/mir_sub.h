/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * mir_sub.h - the metadata text being read, and the hidden LVs in it.
 *
 * One thread. Nothing here outlives mir_from_text(), except what is allocated from src->mem.
 */
#ifndef CM_MIRROR_MIR_SUB_H
#define CM_MIRROR_MIR_SUB_H

#include <libdevmapper.h>

#include "lib/metadata/lv_areas.h"
#include "lib/metadata/mir.h"
#include "lib/metadata/vg_graph.h"

struct mir_src {
	const char *vg_name;
	struct cm_errmsg *err;
	struct dm_pool *mem;
	const struct dm_config_node *vg, *lvs, *pvs;
	const struct vg_graph *graph;	/* NULL in an edit */
	char vg_uuid[MIR_UUID_BYTES];
	uint64_t extent_sect;		/* 1..2^40 */
	bool may_be_plain;		/* an LV that is no mirror will do */
};

/* Find the VG and its sections. @tree may be NULL. 0, -ENOENT, -EBADMSG, with src->err. */
int mir_src_find(struct mir_src *src, const struct dm_config_tree *tree) CM_MUST_CHECK;
/* The same for a VG that must have LVs. This also reads its UUID and its extent size. */
int mir_src_open(struct mir_src *src, const struct dm_config_tree *tree) CM_MUST_CHECK;
/* That, and it sets the graph and a new src->mem, which the caller destroys. Also -ENOMEM. */
int mir_src_begin(struct mir_src *src, const struct dm_config_tree *tree) CM_MUST_CHECK;

/* The section of VG @vg_name; NULL when there is none. */
const struct dm_config_node *mir_src_vg(const struct dm_config_tree *tree, const char *vg_name);

/* A child section; NULL when there is none, or it is no section. Names are compared whole: dots,
 * slashes and dashes in LV names mean nothing. */
const struct dm_config_node *mir_src_child(const struct dm_config_node *node, const char *key);
const struct dm_config_node *mir_src_lv(const struct mir_src *src, const char *lv_name);
const struct dm_config_node *mir_src_pv(const struct mir_src *src, const char *pv_uuid);
/* The two strings as one, in src->mem; NULL without memory. */
const char *mir_src_join(struct mir_src *src, const char *head, const char *tail);

/* First value of the list @key directly under @node; NULL for none and for the empty list. */
const struct dm_config_value *mir_src_list(const struct dm_config_node *node, const char *key);
bool mir_src_has_word(const struct dm_config_node *node, const char *key, const char *word);
/* What follows @prefix in the first tag of @node that starts with it, or NULL. */
const char *mir_src_tag_suffix(const struct dm_config_node *node, const char *prefix);
/* WRITE in status; in a shared VG LVM writes WRITE_LOCKED in flags instead, to keep old versions
 * out. */
bool mir_src_is_writable(const struct dm_config_node *lv);
/* In sectors; -1 if the kernel chooses. */
int64_t mir_src_read_ahead(const struct dm_config_node *lv);
/* Does a segment of any LV name @lv_name: as its origin, its store, a part? */
bool mir_src_is_in_use(const struct mir_src *src, const char *lv_name);

/* A number >= 0 that must be there. 0 or -EBADMSG with src->err. */
int mir_src_u64(struct mir_src *src, const struct dm_config_node *node, const char *key,
		uint64_t *value) CM_MUST_CHECK;
/* `id` of a node, checked. 0 or -EBADMSG. */
int mir_src_uuid(struct mir_src *src, const struct dm_config_node *node, char uuid[MIR_UUID_BYTES])
	CM_MUST_CHECK;
/* dm name and dm uuid of an LV. 0 or -ENOMEM. */
int mir_src_dm_names(struct mir_src *src, const char *lv_name, const char *lv_uuid,
		     const char **dm_name, const char **dm_uuid) CM_MUST_CHECK;

/* The tags of @count nodes in one list, which ends with NULL. NULL: no memory. */
const char **mir_src_tags(struct mir_src *src, const struct dm_config_node *const *from,
			  unsigned int count);

/* Read hidden LV @lv_name. 0, -EBADMSG, -ENOTSUP (its segments are not linear or striped), -ENOMEM.
 */
int mir_src_sub(struct mir_src *src, const char *lv_name, struct mir_sub *sub) CM_MUST_CHECK;

/* mir_origin.c: fill mir->snapshot. Errors as mir_src_sub(). */
int mir_src_snapshots(struct mir_src *src, struct mir *mir) CM_MUST_CHECK;
/* mir_origin.c: finds out whether @mir is a store, or a part of a thin pool. */
int mir_src_origin(struct mir_src *src, struct mir *mir) CM_MUST_CHECK;
/* mir_text.c: all of the zeroed @mir, in src->mem. */
int mir_src_fill(struct mir_src *src, const char *lv_name, struct mir *mir) CM_MUST_CHECK;

/* mir_stray.c: fill mir->stray by mir->lv_name. 0 or -ENOMEM. */
int mir_src_strays(struct mir_src *src, struct mir *mir) CM_MUST_CHECK;

#endif
