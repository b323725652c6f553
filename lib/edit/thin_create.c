/* SPDX-License-Identifier: GPL-2.0-only */
/* thin_create.c - mirrors become the hidden data and metadata LVs of a thin pool. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "lib/edit/mir_edit_int.h"
#include "lib/edit/thin_edit.h"
#include "lib/metadata/pool_layer.h"

#define METADATA_MIN_SECT	4096U	/* LVM's minimum */
#define OWN_TAG_PREFIX		"cmirror_"
#define LONGEST_SUFFIX		"_tdata" MIR_LOG_COPY_SUFFIX

struct creation {
	const struct thin_pool_request *request;
	const struct mir *metadata;
};

/* Returns why @mir cannot become a part of a pool, or NULL. */
static const char *obstacle_of(const struct mir_edit *e, const struct mir *mir)
{
	if (!mir->is_visible || mir->is_store || mir_src_is_in_use(&e->src, mir->lv_name))
		return "is a snapshot, has snapshots, or belongs to another LV";
	if (mir->is_read_only)
		return "is read-only";
	if (mir->is_new || mir->move || mir->stray_count)
		return "is being created or changed";
	/* After a crash, a core log would have to copy the whole pool. */
	if (!mir->has_log)
		return "has a core log";
	return NULL;
}

static int part_check(struct mir_edit *e, const struct mir *mir)
{
	const char *obstacle = obstacle_of(e, mir);

	if (!obstacle)
		return 0;
	cm_err_set(e->src.err, "%s/%s cannot become a part of a thin pool: it %s", mir->vg_name,
		   mir->lv_name, obstacle);
	return -EPERM;
}

static int request_check(struct mir_edit *e, const struct creation *c)
{
	const char *problem = NULL;

	if (!strcmp(e->mir->lv_name, c->metadata->lv_name))
		problem = "its data and its metadata need two different mirrors";
	else if (!thin_chunk_is_valid(c->request->chunk_sect))
		problem = "the chunk size must be a multiple of 64 KiB, up to 1 GiB";
	else if (c->request->chunk_sect > e->mir->len_sect)
		problem = "it is smaller than a chunk";
	else if (c->metadata->len_sect < METADATA_MIN_SECT)
		problem = "its metadata needs at least 2 MiB";
	else if (strlen(e->mir->dm_name) + strlen(LONGEST_SUFFIX) >= MIR_DM_NAME_BYTES)
		problem = "its name is too long";
	if (!problem)
		return part_check(e, e->mir) ?: part_check(e, c->metadata);
	cm_err_set(e->src.err, "cannot create thin pool %s/%s: %s", e->src.vg_name, e->mir->lv_name,
		   problem);
	return -EINVAL;
}

// NOLINTNEXTLINE(misc-no-recursion): only a mirrored log has sub-LVs of its own
static int sub_lvs_rename(struct mir_edit *e, struct dm_config_node *lv, const char *prefix)
{
	static const char *const keys[] = { "mirrors", "mirror_log" };
	const struct dm_config_node *segment = mir_edit_child(lv, "segment1", false);
	int r = 0;

	for (size_t i = 0; i < CM_ARRAY_COUNT(keys); i++) {
		const struct dm_config_node *list = mir_edit_child(segment, keys[i], true);

		for (struct dm_config_value *v = list ? list->v : NULL; v && !r; v = v->next) {
			struct dm_config_node *sub;
			const char *suffix;

			if (v->type != DM_CFG_STRING)
				continue;
			sub = mir_edit_child(e->lvs, v->v.str, false);
			if (!sub) {
				cm_err_set(e->src.err, "the metadata uses %s twice", v->v.str);
				return -EBADMSG;
			}
			suffix = strstr(sub->key, "_mlog") ?: strstr(sub->key, "_mimage");
			sub->key = v->v.str = mir_src_join(&e->src, prefix, suffix ?: "");
			r = sub->key ? sub_lvs_rename(e, sub, prefix) : -ENOMEM;
		}
	}
	return r;
}

static int mirror_rename(struct mir_edit *e, struct dm_config_node *lv, const char *name)
{
	int r = name ? sub_lvs_rename(e, lv, name) : -ENOMEM;

	if (!r)
		lv->key = name;
	return r;
}

/* The pool has the lock, and the properties of a device that users open. */
static int part_hide(struct mir_edit *e, struct dm_config_node *lv, const char *pool,
		     const char *suffix)
{
	static const char *const permission[] = { "READ", "WRITE", "WRITE_LOCKED", NULL };
	static const char *const dropped[] = {
		"lock_args", "read_ahead", "major", "minor", "profile",
	};
	int r = mirror_rename(e, lv, mir_src_join(&e->src, pool, suffix));

	if (r)
		return r;
	mir_edit_tag_drop(lv, STALE_TAG_SKIP);
	for (size_t i = 0; i < CM_ARRAY_COUNT(dropped); i++)
		mir_edit_value_drop(lv, dropped[i]);
	return mir_edit_filter(e, lv, permission, true);
}

/* The user's tags belong to the name, and so does the skip flag. Ours describe the mirror. */
static void tags_divide(const struct mir *mir, struct dm_config_node *data,
			struct dm_config_node *pool)
{
	for (uint32_t i = 0; i < mir->lv_tag_count; i++) {
		bool is_own = !strncmp(mir->tag[i], OWN_TAG_PREFIX, strlen(OWN_TAG_PREFIX)) &&
			      strcmp(mir->tag[i], STALE_TAG_SKIP) != 0;

		mir_edit_tag_drop(is_own ? pool : data, mir->tag[i]);
	}
}

static struct dm_config_node *segment_make(struct mir_edit *e,
					   const struct thin_pool_request *request)
{
	char text[1024];

	(void)snprintf(text, sizeof(text),
		       "segment1 { start_extent = 0 extent_count = %" PRIu64
		       " type = \"thin-pool\" metadata = \"%s_tmeta\" pool = \"%s_tdata\" "
		       "transaction_id = 0 chunk_size = %u discards = \"%s\" %s }",
		       e->mir->len_sect / e->src.extent_sect, e->mir->lv_name, e->mir->lv_name,
		       request->chunk_sect, thin_discards_word(request->discards),
		       request->zeroes_new_chunks ? "zero_new_blocks = 1" : "");
	return mir_edit_parse(e, text);
}

static int pool_create(struct mir_edit *e, const void *arg)
{
	static const char *const of_mirror[] = { "NOTSYNCED", NULL };
	const struct creation *c = arg;
	struct dm_config_node *data = e->lv, *pool, *segment;
	int r = request_check(e, c);

	if (r)
		return r;
	pool = dm_config_clone_node(e->tree, data, 0);
	segment = segment_make(e, c->request);
	if (!pool || !segment)
		return -ENOMEM;
	mir_edit_segments_replace(pool, segment);
	tags_divide(e->mir, data, pool);
	r = part_hide(e, mir_edit_child(e->lvs, c->metadata->lv_name, false), pool->key,
		      "_tmeta") ?:
	    part_hide(e, data, pool->key, "_tdata");
	mir_edit_append(e, pool);
	return r ?: mir_edit_filter(e, pool, of_mirror, false) ?: mir_edit_id_renew(e, pool);
}

int thin_edit_create_pool(const char *text, const char *vg, const struct thin_pool_request *request,
			  char **out, struct cm_errmsg *err)
{
	MIR_AUTO *data = NULL;
	MIR_AUTO *metadata = NULL;
	int r = mir_from_text(text, vg, request->data_lv, &data, err) ?:
		mir_from_text(text, vg, request->metadata_lv, &metadata, err);

	if (r)
		return r;
	return thin_edit_run(text, &(struct mir_edit){ .src.err = err, .mir = data },
			     request->data_lv, pool_create, &(struct creation){ request, metadata },
			     out);
}

static int metadata_swap(struct mir_edit *e, const void *arg)
{
	const struct mir *fresh = arg;
	struct dm_config_node *old = mir_edit_child(e->lvs, e->mir->lv_name, false);
	struct dm_config_node *new = mir_edit_child(e->lvs, fresh->lv_name, false);
	const char *name = new->key;

	if (fresh->len_sect < e->mir->len_sect) {
		cm_err_set(e->src.err, "%s/%s is smaller than the pool's metadata", fresh->vg_name,
			   name);
		return -EINVAL;
	}
	/* No LV can have the name in between, because LVM reserves its suffix. */
	return part_check(e, fresh) ?:
	       mirror_rename(e, new, mir_src_join(&e->src, name, "_tmeta")) ?:
	       mirror_rename(e, old, name) ?: part_hide(e, new, e->lv->key, "_tmeta") ?:
	       (pool_part_show(e->tree, old, true) ? 0 : -ENOMEM);
}

int thin_edit_swap_metadata(const char *text, const char *vg, const char *pool_name,
			    const char *mirror, char **out, struct cm_errmsg *err)
{
	THIN_POOL_AUTO *pool = NULL;
	MIR_AUTO *fresh = NULL;

	return thin_pool_from_text(text, vg, pool_name, &pool, err) ?:
	       mir_from_text(text, vg, mirror, &fresh, err) ?:
	       thin_edit_run(text, &(struct mir_edit){ .src.err = err, .mir = &pool->metadata },
			     pool->name, metadata_swap, fresh, out);
}
