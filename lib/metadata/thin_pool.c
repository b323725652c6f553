/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/thin_pool.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"

static const char *const discards_words[] = {
	[THIN_DISCARDS_IGNORE] = "ignore",
	[THIN_DISCARDS_NO_PASSDOWN] = "nopassdown",
	[THIN_DISCARDS_PASSDOWN] = "passdown",
};

const char *thin_discards_word(enum thin_discards discards)
{
	return discards_words[discards];
}

bool thin_chunk_is_valid(uint64_t chunk_sect)
{
	return chunk_sect && chunk_sect <= THIN_CHUNK_MAX_SECT &&
	       !(chunk_sect % THIN_CHUNK_MIN_SECT);
}

const struct thin_volume *thin_volume_find(const struct thin_pool *pool, const char *name)
{
	for (size_t i = 0; i < pool->volume_count; i++)
		if (!strcmp(pool->volume[i].name, name))
			return &pool->volume[i];
	return NULL;
}

const struct thin_volume *thin_volume_find_uuid(const struct thin_pool *pool, const char *dm_uuid)
{
	for (size_t i = 0; i < pool->volume_count; i++)
		if (!strcmp(pool->volume[i].dm_uuid, dm_uuid))
			return &pool->volume[i];
	return NULL;
}

void thin_pool_cleanup(struct thin_pool **pool)
{
	if (*pool)
		dm_pool_destroy((*pool)->mem);
}

/* Returns "" if the LV's segment has no such key. */
static const char *word_of(const struct lv_node *lv, const char *key)
{
	return dm_config_find_str(lv->segment->child, key, "");
}

static int damage(struct mir_src *src, const char *lv_name, const char *what)
{
	cm_err_set(src->err, "in the metadata, %s/%s has %s", src->vg_name, lv_name, what);
	return -EBADMSG;
}

static int names_read(struct mir_src *src, const struct lv_node *lv, const char **name,
		      const char **dm_name, const char **dm_uuid)
{
	char uuid[MIR_UUID_BYTES];

	*name = dm_pool_strdup(src->mem, lv->name);
	if (!*name)
		return -ENOMEM;
	return mir_src_uuid(src, lv->section, uuid) ?:
	       mir_src_dm_names(src, lv->name, uuid, dm_name, dm_uuid);
}

static int volume_read(struct mir_src *src, const struct lv_node *lv, struct thin_volume *volume)
{
	const char *template_name = word_of(lv, "external_origin");
	const struct lv_node *template = vg_graph_find(src->graph, template_name);
	const char *template_dm_name;
	uint64_t extents, id;
	int r = names_read(src, lv, &volume->name, &volume->dm_name, &volume->dm_uuid) ?:
		mir_src_uuid(src, lv->section, volume->uuid) ?:
		mir_src_u64(src, lv->segment, "extent_count", &extents) ?:
		mir_src_u64(src, lv->segment, "device_id", &id);

	if (r)
		return r;
	if (!extents || extents > (UINT64_MAX >> 9) / src->extent_sect || id > THIN_DEVICE_ID_MAX)
		return damage(src, lv->name, "a size or a device id that is out of range");
	volume->len_sect = extents * src->extent_sect;
	volume->device_id = (uint32_t)id;
	volume->is_read_only = !mir_src_is_writable(lv->section);
	if (!*template_name)
		return 0;
	if (!template || mir_src_is_writable(template->section))
		return damage(src, lv->name, "an external origin that is missing or writable");
	return names_read(src, template, &volume->template_name, &template_dm_name,
			  &volume->template_dm_uuid);
}

static int origin_link(struct mir_src *src, const struct thin_pool *pool,
		       struct thin_volume *volume)
{
	const struct lv_node *lv = vg_graph_find(src->graph, volume->name);
	const char *origin = word_of(lv, "origin"), *merge = word_of(lv, "merge");

	volume->origin = thin_volume_find(pool, origin);
	volume->is_merging = *merge;
	if (volume->origin == volume || (*origin && !volume->origin))
		return damage(src, volume->name, "an origin that is no other volume of its pool");
	if (*merge && (!volume->origin || strcmp(merge, origin) != 0))
		return damage(src, volume->name, "a merge into an LV that is not its origin");
	return 0;
}

static int id_compare(const void *left, const void *right)
{
	const struct thin_volume *a = left, *b = right;

	return (a->device_id > b->device_id) - (a->device_id < b->device_id);
}

static bool is_volume_of(const struct lv_node *lv, const struct thin_pool *pool)
{
	return lv->type == &lv_type_thin && !strcmp(word_of(lv, "thin_pool"), pool->name);
}

static int volumes_read(struct mir_src *src, struct thin_pool *pool)
{
	size_t count = 0;
	int r = 0;

	for_each_lv(lv, src->graph)
		count += is_volume_of(lv, pool);
	pool->volume = dm_pool_zalloc(src->mem, (count + 1) * sizeof(*pool->volume));
	if (!pool->volume)
		return -ENOMEM;
	for_each_lv(lv, src->graph)
		if (!r && is_volume_of(lv, pool))
			r = volume_read(src, lv, &pool->volume[pool->volume_count++]);
	if (r)
		return r;
	qsort(pool->volume, count, sizeof(*pool->volume), id_compare);
	for (size_t i = 0; i < count && !r; i++) {
		if (i && pool->volume[i].device_id == pool->volume[i - 1].device_id)
			return damage(src, pool->volume[i].name, "the device id of another volume");
		r = origin_link(src, pool, &pool->volume[i]);
	}
	return r;
}

static int message_read(struct mir_src *src, const struct thin_pool *pool,
			const struct dm_config_node *node, struct thin_message *message)
{
	uint64_t id;

	message->created = thin_volume_find(pool, dm_config_find_str(node->child, "create", ""));
	if (message->created) {
		message->device_id = message->created->device_id;
		return 0;
	}
	if (mir_src_u64(src, node, "delete", &id) || id > THIN_DEVICE_ID_MAX)
		return damage(src, pool->name, "a message that names none of its volumes");
	message->device_id = (uint32_t)id;
	return 0;
}

/* Plain LVM can give a new volume the id that an earlier message of the queue frees. */
static bool deletes_volume(const struct thin_pool *pool, const struct thin_message *message)
{
	const struct thin_message *end = pool->message + pool->message_count;

	for (const struct thin_message *later = message; later < end; later++)
		if (later->created && later->device_id == message->device_id)
			return false;
	return bsearch(&(struct thin_volume){ .device_id = message->device_id }, pool->volume,
		       pool->volume_count, sizeof(*pool->volume), id_compare);
}

static int messages_read(struct mir_src *src, const struct lv_node *lv, struct thin_pool *pool)
{
	size_t count = 0;
	int r = 0;

	for_each_section(node, lv->segment)
		count++;
	if (count && !pool->transaction_id)
		return damage(src, pool->name, "messages without a transaction");
	pool->message = dm_pool_zalloc(src->mem, (count + 1) * sizeof(*pool->message));
	if (!pool->message)
		return -ENOMEM;
	for_each_section(node, lv->segment)
		r = r ?: message_read(src, pool, node, &pool->message[pool->message_count++]);
	for (size_t i = 0; i < count && !r; i++)
		if (deletes_volume(pool, &pool->message[i]))
			r = damage(src, pool->name, "a message that deletes a volume in use");
	return r;
}

static int settings_read(struct mir_src *src, const struct lv_node *lv, struct thin_pool *pool)
{
	const char *discards = dm_config_find_str(lv->segment->child, "discards", "ignore");
	uint64_t chunk_sect;
	int r = mir_src_u64(src, lv->segment, "chunk_size", &chunk_sect) ?:
		mir_src_u64(src, lv->segment, "transaction_id", &pool->transaction_id);

	if (r)
		return r;
	if (!thin_chunk_is_valid(chunk_sect))
		return damage(src, lv->name, "an invalid chunk size");
	pool->chunk_sect = (uint32_t)chunk_sect;
	pool->zeroes_new_chunks = dm_config_find_int(lv->segment->child, "zero_new_blocks", 0);
	for (pool->discards = 0; pool->discards <= THIN_DISCARDS_PASSDOWN; pool->discards++)
		if (!strcmp(discards, thin_discards_word(pool->discards)))
			return 0;
	return damage(src, lv->name, "an unknown mode of discards");
}

static int part_read(struct mir_src *src, const struct lv_node *pool, const char *key,
		     struct mir *mir)
{
	const struct lv_node *part = vg_graph_find(src->graph, word_of(pool, key));

	if (!part || part->parent != pool)
		return damage(src, pool->name, "no data or metadata LV of its own");
	return mir_src_fill(src, part->name, mir);
}

static int pool_read(struct mir_src *src, const char *lv_name, struct thin_pool *pool)
{
	const struct lv_node *named = vg_graph_find(src->graph, lv_name), *lv = named;

	if (!named) {
		cm_err_set(src->err, "no logical volume %s in volume group %s", lv_name,
			   src->vg_name);
		return -ENOENT;
	}
	if (named->type == &lv_type_thin) {
		lv = vg_graph_find(src->graph, word_of(named, "thin_pool"));
		if (!lv || lv->type != &lv_type_thin_pool)
			return damage(src, lv_name, "no pool");
	} else if (named->type != &lv_type_thin_pool) {
		cm_err_set(src->err, "%s/%s is not a thin pool or a thin volume", src->vg_name,
			   lv_name);
		return -ENOTSUP;
	}
	if (!strcmp(word_of(lv, "pool"), word_of(lv, "metadata")))
		return damage(src, lv->name, "the same LV for its data and its metadata");
	return names_read(src, lv, &pool->name, &pool->dm_name, &pool->dm_uuid) ?:
	       part_read(src, lv, "pool", &pool->data) ?:
	       part_read(src, lv, "metadata", &pool->metadata) ?:
	       settings_read(src, lv, pool) ?: volumes_read(src, pool) ?:
	       messages_read(src, lv, pool);
}

int thin_pool_from_tree(const struct dm_config_tree *tree, const char *vg_name, const char *lv_name,
			struct thin_pool **out, struct cm_errmsg *err)
{
	struct mir_src src = { .vg_name = vg_name, .err = err };
	struct thin_pool *pool;
	int r = mir_src_begin(&src, tree);

	if (r)
		return r;
	pool = dm_pool_zalloc(src.mem, sizeof(*pool));
	r = pool ? pool_read(&src, lv_name, pool) : -ENOMEM;
	if (r) {
		dm_pool_destroy(src.mem);
		return r;
	}
	pool->mem = src.mem;
	*out = pool;
	return 0;
}

int thin_pool_from_text(const char *text, const char *vg_name, const char *lv_name,
			struct thin_pool **out, struct cm_errmsg *err)
{
	CONFIG_AUTO *tree = metadata_parse(text);

	return thin_pool_from_tree(tree, vg_name, lv_name, out, err);
}
