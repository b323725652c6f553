/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_src.c - small questions to a parsed metadata text. */
#include "lib/metadata/mir_sub.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

/* 6-4-4-4-4-4-6 characters, as LVM prints ids. */
static bool uuid_is_valid(const char *text)
{
	static const uint8_t group[] = { 6, 4, 4, 4, 4, 4, 6 };

	if (strlen(text) != MIR_UUID_BYTES - 1)
		return false;
	for (unsigned int g = 0; g < sizeof(group); g++) {
		for (unsigned int i = 0; i < group[g]; i++, text++)
			if (!isalnum((unsigned char)*text) && *text != '!' && *text != '#')
				return false;
		if (*text && *text++ != '-')
			return false;
	}
	return true;
}

const struct dm_config_node *mir_src_vg(const struct dm_config_tree *tree, const char *vg_name)
{
	struct dm_config_node top = { .child = tree->root };

	return mir_src_child(&top, vg_name);
}

int mir_src_find(struct mir_src *src, const struct dm_config_tree *tree)
{
	src->vg = tree ? mir_src_vg(tree, src->vg_name) : NULL;
	if (!src->vg) {
		cm_err_set(src->err, "no volume group %s in the metadata read", src->vg_name);
		return -ENOENT;
	}
	src->lvs = mir_src_child(src->vg, "logical_volumes");
	src->pvs = mir_src_child(src->vg, "physical_volumes");
	if (src->pvs)
		return 0;
	cm_err_set(src->err, "metadata of volume group %s lists no physical volumes", src->vg_name);
	return -EBADMSG;
}

int mir_src_open(struct mir_src *src, const struct dm_config_tree *tree)
{
	uint64_t extent_sect;
	int r = mir_src_find(src, tree);

	if (src->vg && !src->lvs) {
		cm_err_set(src->err, "no logical volumes in volume group %s", src->vg_name);
		return -ENOENT;
	}
	if (r)
		return r;
	r = mir_src_u64(src, src->vg, "extent_size", &extent_sect);
	if (!r)
		r = mir_src_uuid(src, src->vg, src->vg_uuid);
	if (r)
		return r;
	if (!extent_sect || extent_sect > (uint64_t)1 << 40) {
		cm_err_set(src->err, "volume group %s: extent size in the metadata is out of range",
			   src->vg_name);
		return -EBADMSG;
	}
	src->extent_sect = extent_sect;
	return 0;
}

int mir_src_begin(struct mir_src *src, const struct dm_config_tree *tree)
{
	int r;

	cm_err_set(src->err, "out of memory");
	r = mir_src_open(src, tree);
	if (r)
		return r;
	src->graph = vg_graph_of(tree, src->vg_name);
	src->mem = src->graph ? dm_pool_create("description", 4096) : NULL;
	return src->mem ? 0 : -ENOMEM;
}

const struct dm_config_node *mir_src_child(const struct dm_config_node *node, const char *key)
{
	for (node = node->child; node; node = node->sib)
		if (!node->v && !strcmp(node->key, key))
			return node;
	return NULL;
}

const struct dm_config_node *mir_src_lv(const struct mir_src *src, const char *lv_name)
{
	const struct lv_node *lv;

	if (!src->graph)
		return mir_src_child(src->lvs, lv_name);
	lv = vg_graph_find(src->graph, lv_name);
	return lv ? lv->section : NULL;
}

static const struct dm_config_value *value_of(const struct dm_config_node *node, const char *key)
{
	for (node = node->child; node; node = node->sib)
		if (node->v && !strcmp(node->key, key))
			return node->v;
	return NULL;
}

const struct dm_config_value *mir_src_list(const struct dm_config_node *node, const char *key)
{
	const struct dm_config_value *v = value_of(node, key);

	return v && v->type != DM_CFG_EMPTY_ARRAY ? v : NULL;
}

const char *mir_src_tag_suffix(const struct dm_config_node *node, const char *prefix)
{
	for (const struct dm_config_value *tag = mir_src_list(node, "tags"); tag; tag = tag->next)
		if (tag->type == DM_CFG_STRING && !strncmp(tag->v.str, prefix, strlen(prefix)))
			return tag->v.str + strlen(prefix);
	return NULL;
}

bool mir_src_has_word(const struct dm_config_node *node, const char *key, const char *word)
{
	const struct dm_config_value *v;

	for (v = mir_src_list(node, key); v; v = v->next)
		if (v->type == DM_CFG_STRING && !strcmp(v->v.str, word))
			return true;
	return false;
}

bool mir_src_is_writable(const struct dm_config_node *lv)
{
	return mir_src_has_word(lv, "status", "WRITE") ||
	       mir_src_has_word(lv, "flags", "WRITE_LOCKED");
}

int mir_src_u64(struct mir_src *src, const struct dm_config_node *node, const char *key,
		uint64_t *value)
{
	const struct dm_config_value *v = value_of(node, key);

	if (!v || v->type != DM_CFG_INT || v->v.i < 0) {
		cm_err_set(src->err, "volume group %s: metadata of %s has no number %s",
			   src->vg_name, node->key, key);
		return -EBADMSG;
	}
	*value = (uint64_t)v->v.i;
	return 0;
}

int mir_src_uuid(struct mir_src *src, const struct dm_config_node *node, char uuid[MIR_UUID_BYTES])
{
	const struct dm_config_value *v = value_of(node, "id");

	if (!v || v->type != DM_CFG_STRING || !uuid_is_valid(v->v.str)) {
		cm_err_set(src->err, "volume group %s: metadata of %s has no valid id",
			   src->vg_name, node->key);
		return -EBADMSG;
	}
	memcpy(uuid, v->v.str, MIR_UUID_BYTES);
	return 0;
}

static void undash(const char *uuid, char *out)
{
	for (; *uuid; uuid++)
		if (*uuid != '-')
			*out++ = *uuid;
	*out = '\0';
}

const struct dm_config_node *mir_src_pv(const struct mir_src *src, const char *pv_uuid)
{
	const struct dm_config_node *pv = src->pvs->child;

	while (pv && (pv->v || strcmp(dm_config_find_str(pv->child, "id", ""), pv_uuid)))
		pv = pv->sib;
	return pv;
}

const char *mir_src_join(struct mir_src *src, const char *head, const char *tail)
{
	char *joined = dm_pool_alloc(src->mem, strlen(head) + strlen(tail) + 1);

	if (joined)
		(void)stpcpy(stpcpy(joined, head), tail);
	return joined;
}

int mir_src_dm_names(struct mir_src *src, const char *lv_name, const char *lv_uuid,
		     const char **dm_name, const char **dm_uuid)
{
	char lvid[2 * MIR_UUID_BYTES];

	undash(src->vg_uuid, lvid);
	undash(lv_uuid, lvid + strlen(lvid));
	*dm_name = dm_build_dm_name(src->mem, src->vg_name, lv_name, NULL);
	*dm_uuid = dm_build_dm_uuid(src->mem, "LVM-", lvid, NULL);
	return *dm_name && *dm_uuid ? 0 : -ENOMEM;
}

static bool names(const struct mir_src *src, const struct dm_config_node *node, const char *lv_name)
{
	const struct dm_config_value *v;

	/* In stripes, LVM takes a name for a physical volume's first. */
	if (!strcmp(node->key, "type") || !strcmp(node->key, "tags") ||
	    !strcmp(node->key, "discards") ||
	    (!strcmp(node->key, "stripes") && mir_src_child(src->pvs, lv_name)))
		return false;
	for (v = node->v; v; v = v->next)
		if (v->type == DM_CFG_STRING && !strcmp(v->v.str, lv_name))
			return true;
	return false;
}

bool mir_src_is_in_use(const struct mir_src *src, const char *lv_name)
{
	const struct dm_config_node *lv, *seg, *node;

	for (lv = src->lvs->child; lv; lv = lv->sib)
		for (seg = lv->child; seg; seg = seg->sib)
			for (node = seg->v ? NULL : seg->child; node; node = node->sib)
				if (names(src, node, lv_name))
					return true;
	return false;
}
