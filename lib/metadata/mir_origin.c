/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_origin.c - the snapshots of an LV. LVM describes each by a hidden LV with one segment. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/metadata/mir_sub.h"

int mir_src_origin(struct mir_src *src, struct mir *mir)
{
	const struct lv_node *lv = vg_graph_find(src->graph, mir->lv_name);
	const struct lv_node *origin = lv_origin(lv), *pool = lv_pool_above(lv);
	char uuid[MIR_UUID_BYTES];
	const char *dm_name;

	mir->top_name = mir->lv_name;
	mir->top_dm_uuid = mir->dm_uuid;
	mir->is_template = lv_first_clone(src->graph, lv);
	mir->pool_name = pool ? dm_pool_strdup(src->mem, pool->name) : NULL;
	if (pool)
		return mir_src_uuid(src, pool->section, uuid) ?:
		       mir_src_dm_names(src, pool->name, uuid, &dm_name, &mir->pool_dm_uuid);
	if (lv->role != LV_ROLE_STORE)
		return 0;
	if (!origin) {
		cm_err_set(src->err, "the metadata lacks the origin of %s/%s", src->vg_name,
			   mir->lv_name);
		return -EBADMSG;
	}
	mir->is_store = mir->is_visible = true;
	mir->is_merging = lv_is_merging(lv);
	mir->chunk_sect = (uint32_t)dm_config_find_int(lv->parent->segment->child, "chunk_size", 0);
	/* These belong to the snapshot's device. */
	mir->is_read_only = mir->has_minor = false;
	mir->read_ahead_sect = -1;
	mir->top_name = mir_src_join(src, origin->name, "");
	if (!mir->top_name)
		return -ENOMEM;
	return mir_src_uuid(src, origin->section, uuid) ?:
	       mir_src_dm_names(src, origin->name, uuid, &dm_name, &mir->top_dm_uuid);
}

static int store_fill(struct mir_src *src, const char *name, struct mir_snapshot *snapshot)
{
	const struct lv_node *lv = vg_graph_find(src->graph, name);
	struct mir *mirror;
	int r;

	if (!lv || lv->role != LV_ROLE_STORE || lv->type != &lv_type_mirror)
		return mir_src_sub(src, name, &snapshot->store);
	mirror = snapshot->mirror = dm_pool_zalloc(src->mem, sizeof(*mirror));
	r = mirror ? mir_src_fill(src, name, mirror) : -ENOMEM;
	if (r)
		return r;
	snapshot->store = (struct mir_sub){
		.lv_name = mirror->lv_name, .dm_name = mirror->dm_name, .dm_uuid = mirror->dm_uuid,
		.len_sect = mirror->len_sect, .is_read_only = !mir_src_is_writable(lv->section),
	};
	memcpy(snapshot->store.uuid, mirror->lv_uuid, MIR_UUID_BYTES);
	return 0;
}

static int snapshot_fill(struct mir_src *src, const struct dm_config_node *seg,
			 struct mir_snapshot *snapshot)
{
	const char *name = dm_config_find_str(seg->child, "merging_store",
					      dm_config_find_str(seg->child, "cow_store", ""));
	struct mir_sub *store = &snapshot->store;
	uint64_t chunk_sect, extents;
	int r = mir_src_u64(src, seg, "chunk_size", &chunk_sect);

	if (!r)
		r = mir_src_u64(src, seg, "extent_count", &extents);
	if (!r)
		r = store_fill(src, name, snapshot);
	if (r)
		return r;
	if (!chunk_sect || chunk_sect > UINT32_MAX || !extents ||
	    extents > (UINT64_MAX >> 20) / src->extent_sect) {
		cm_err_set(src->err, "%s/%s: size or chunk size in the metadata is out of range",
			   src->vg_name, name);
		return -EBADMSG;
	}
	snapshot->chunk_sect = (uint32_t)chunk_sect;
	snapshot->len_sect = extents * src->extent_sect;
	snapshot->read_ahead_sect = mir_src_read_ahead(mir_src_lv(src, name));
	snapshot->dm_name = store->dm_name;
	snapshot->dm_uuid = store->dm_uuid;
	snapshot->is_read_only = store->is_read_only;
	snapshot->is_marked_invalid =
		mir_src_has_word(mir_src_lv(src, name), "tags", MIR_TAG_INVALID);
	snapshot->has_broken_merge =
		mir_src_has_word(mir_src_lv(src, name), "tags", MIR_TAG_BROKEN_MERGE);
	snapshot->has_minor = mir_src_has_word(mir_src_lv(src, name), "status", "FIXED_MINOR");
	snapshot->minor = (uint32_t)dm_config_find_int(mir_src_lv(src, name)->child, "minor", 0);
	store->is_read_only = false;
	store->dm_name = mir_src_join(src, snapshot->dm_name, "-cow");
	store->dm_uuid = mir_src_join(src, snapshot->dm_uuid, "-" MIR_STORE_LAYER);
	return store->dm_name && store->dm_uuid ? 0 : -ENOMEM;
}

static int snapshot_add(struct mir_src *src, const struct dm_config_node *seg, struct mir *mir)
{
	if (!mir->snapshot)
		mir->snapshot = dm_pool_alloc(src->mem, MIR_SNAPSHOTS_MAX * sizeof(*mir->snapshot));
	if (!mir->snapshot)
		return -ENOMEM;
	memset(&mir->snapshot[mir->snapshot_count], 0, sizeof(*mir->snapshot));
	if (dm_config_find_node(seg->child, "merging_store"))
		mir->merging = &mir->snapshot[mir->snapshot_count];
	return snapshot_fill(src, seg, &mir->snapshot[mir->snapshot_count++]);
}

int mir_src_snapshots(struct mir_src *src, struct mir *mir)
{
	const struct lv_node *lv = vg_graph_find(src->graph, mir->lv_name);

	if (lv->role == LV_ROLE_LAYERED) {
		cm_err_set(src->err, "%s/%s is part of %s", src->vg_name, lv->name,
			   lv->parent->name);
		return -ENOTSUP;
	}
	for_each_lv_child(tie, lv, LV_ROLE_SNAPSHOT) {
		int r;

		if (mir->snapshot_count == MIR_SNAPSHOTS_MAX) {
			cm_err_set(src->err, "%s/%s can have at most %u snapshots",
				   src->vg_name, lv->name, MIR_SNAPSHOTS_MAX);
			return -ENOTSUP;
		}
		r = snapshot_add(src, tie->segment, mir);
		if (r)
			return r;
	}
	return 0;
}

void mir_set_read_only(struct mir *mir)
{
	mir->is_read_only = true;
	for (uint32_t i = 0; i < mir->snapshot_count; i++)
		mir->snapshot[i].is_read_only = true;
}

const struct mir_snapshot *mir_snapshot_find(const struct mir *mir, const char *name_or_uuid)
{
	for (uint32_t i = 0; i < mir->snapshot_count; i++)
		if (!strcmp(mir->snapshot[i].store.lv_name, name_or_uuid) ||
		    !strcmp(mir->snapshot[i].dm_uuid, name_or_uuid))
			return &mir->snapshot[i];
	return NULL;
}

const struct mir_sub *mir_store_sub_next(const struct mir_snapshot *snapshot,
					 const struct mir_sub *sub)
{
	const struct mir *mirror = snapshot->mirror;
	uint32_t index = 0;

	if (!mirror)
		return sub ? NULL : &snapshot->store;
	while (sub && mir_sub_at(mirror, index++) != sub)
		continue;
	return index < mir_sub_count(mirror) ? mir_sub_at(mirror, index) : NULL;
}
