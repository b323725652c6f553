/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/thin_edit.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/mir_edit_int.h"
#include "lib/metadata/metadata_parse.h"

struct change {
	const struct thin_pool *pool;	/* as it was */
	const char *lv_name;		/* that the caller has named */
	const struct thin_volume_request *request;
	size_t request_count;
	const char *const *snapshots;	/* ended by NULL */
	const char *tag;
	uint64_t extents;
};

int thin_edit_run(const char *text, struct mir_edit *e, const char *pool_name, mir_edit_fn *fn,
		  const void *arg, char **out)
{
	CONFIG_AUTO *tree = metadata_parse(text);
	THIN_POOL_AUTO *check = NULL;
	char *edited;
	int r;

	cm_err_set(e->src.err, "out of memory");
	if (!tree)
		return -ENOMEM;
	e->tree = tree;
	e->src.mem = tree->mem;
	e->src.vg_name = e->mir->vg_name;
	r = mir_src_open(&e->src, tree) ?: mir_edit_lock_type_check(e);
	if (r)
		return r;
	e->lvs = mir_edit_child(e->src.vg, "logical_volumes", false);
	e->lv = mir_edit_child(e->lvs, pool_name, false);
	r = fn(e, arg);
	if (r)
		return r;
	edited = metadata_print(tree, true);
	r = edited ? thin_pool_from_text(edited, e->src.vg_name, pool_name, &check, e->src.err) :
		     -ENOMEM;
	if (r)
		free(edited);
	else
		*out = edited;
	return r;
}

static int change_run(const char *text, const char *vg, mir_edit_fn *fn, struct change change,
		      char **out, struct cm_errmsg *err)
{
	THIN_POOL_AUTO *pool = NULL;
	int r = thin_pool_from_text(text, vg, change.lv_name, &pool, err);

	if (r)
		return r;
	change.pool = pool;
	return thin_edit_run(text, &(struct mir_edit){ .src.err = err, .mir = &pool->data },
			     pool->name, fn, &change, out);
}

static struct dm_config_node *segment_of(const struct mir_edit *e, const char *lv_name)
{
	return mir_edit_child(mir_edit_child(e->lvs, lv_name, false), "segment1", false);
}

static void number_set(struct dm_config_node *section, const char *key, uint64_t number)
{
	mir_edit_child(section, key, true)->v->v.i = (int64_t)number;
}

static int refusal(struct mir_edit *e, int error, const char *lv_name, const char *why)
{
	cm_err_set(e->src.err, "%s/%s %s", e->src.vg_name, lv_name, why);
	return error;
}

/* Is @name the store of a snapshot that is not thin, or the origin of one? */
static bool is_in_thick_snapshot(const struct mir_edit *e, const char *name)
{
	for_each_section(lv, e->lvs) {
		const char *store = lv_section_store(lv);

		if (store && (!strcmp(store, name) ||
			      !strcmp(dm_config_find_str(lv->child, "segment1/origin", ""), name)))
			return true;
	}
	return false;
}

/* ---- transactions ---- */

static int transaction_begin(struct mir_edit *e, const struct thin_pool *pool)
{
	if (pool->message_count)
		return refusal(e, -EBUSY, pool->name, "has an unfinished change: activate it");
	number_set(segment_of(e, pool->name), "transaction_id", pool->transaction_id + 1);
	return 0;
}

static int message_queue(struct mir_edit *e, const char *setting)
{
	struct dm_config_node *segment = mir_edit_child(e->lv, "segment1", false), *message;
	struct dm_config_node **end = &segment->child;
	unsigned int number = 1;
	char text[256];

	for (; *end; end = &(*end)->sib)
		number += !(*end)->v;
	(void)snprintf(text, sizeof(text), "message%u { %s }", number, setting);
	message = mir_edit_parse(e, text);
	if (!message)
		return -ENOMEM;
	message->parent = segment;
	*end = message;
	return 0;
}

static int deletion_queue(struct mir_edit *e, uint32_t device_id)
{
	char setting[32];

	(void)snprintf(setting, sizeof(setting), "delete = %u", device_id);
	return message_queue(e, setting);
}

static int transaction_end(struct mir_edit *e, const void *arg)
{
	const struct change *c = arg;
	int r = 0;

	for (size_t i = 0; !r && c->tag && i < c->pool->message_count; i++) {
		const struct thin_volume *created = c->pool->message[i].created;

		if (created)
			r = mir_edit_tag_add(e, mir_edit_child(e->lvs, created->name, false),
					     c->tag);
	}
	(void)mir_edit_sections_drop(mir_edit_child(e->lv, "segment1", false));
	return r;
}

int thin_edit_end_transaction(const char *text, const char *vg, const char *pool, const char *tag,
			      char **out, struct cm_errmsg *err)
{
	return change_run(text, vg, transaction_end, (struct change){ .lv_name = pool, .tag = tag },
			  out, err);
}

/* ---- new volumes ---- */

struct new_volume {
	const struct thin_volume_request *request;
	uint32_t device_id;
	uint64_t extents;
	const char *origin, *template_name;	/* or NULL */
};

/* Returns the snapshot that is to replace @volume, or NULL. */
static const struct thin_volume *merging_into(const struct thin_pool *pool,
					      const struct thin_volume *volume)
{
	for (size_t i = 0; i < pool->volume_count; i++)
		if (pool->volume[i].is_merging && pool->volume[i].origin == volume)
			return &pool->volume[i];
	return NULL;
}

static int merge_check(struct mir_edit *e, const struct thin_pool *pool,
		       const struct thin_volume *volume)
{
	if (volume->is_merging || merging_into(pool, volume))
		return refusal(e, -EPERM, volume->name, "waits for a merge");
	return 0;
}

/* Every clone reads the template's own extents, on any node, so nothing may ever write them. */
static int template_take(struct mir_edit *e, const char *name, struct new_volume *new)
{
	const struct dm_config_node *lv = mir_src_lv(&e->src, name);

	if (!lv)
		return refusal(e, -ENOENT, name, "does not exist");
	if (strcmp(dm_config_find_str(lv->child, "segment1/type", ""), "mirror") != 0 ||
	    !mir_src_has_word(lv, "status", "VISIBLE") || mir_src_has_word(lv, "tags", MIR_TAG_NEW))
		return refusal(e, -EPERM, name, "is neither a volume of this pool nor a mirror");
	if (mir_src_is_writable(lv))
		return refusal(e, -EPERM, name, "must be read-only for clones: run lvchange -pr");
	if (is_in_thick_snapshot(e, name))
		return refusal(e, -EPERM, name, "is a snapshot or has one, so it could change");
	new->template_name = name;
	return mir_src_u64(&e->src, segment_of(e, name), "extent_count", &new->extents);
}

static int source_take(struct mir_edit *e, const struct thin_pool *pool, struct new_volume *new)
{
	const char *source = new->request->source;
	const struct thin_volume *origin;

	if (!source)
		return 0;
	origin = thin_volume_find(pool, source);
	if (!origin)
		return template_take(e, source, new);
	new->origin = origin->name;
	new->extents = origin->len_sect / e->src.extent_sect;
	new->template_name = origin->template_name;
	return merge_check(e, pool, origin);
}

/* LVM gives a volume the transaction that precedes its creation. */
static int section_add(struct mir_edit *e, const struct thin_pool *pool,
		       const struct new_volume *new)
{
	const struct thin_volume_request *request = new->request;
	struct dm_config_node *lv, *last;
	char text[1024];
	int r = 0;

	(void)snprintf(text, sizeof(text),
		       "new { id = \"new\" status = [\"READ\", %s\"VISIBLE\"] flags = [%s] "
		       "creation_time = %" PRIu64 " creation_host = \"new\" segment_count = 1 "
		       "segment1 { start_extent = 0 extent_count = %" PRIu64
		       " type = \"thin\" thin_pool = \"%s\" transaction_id = %" PRIu64
		       " device_id = %u } }", request->is_read_only ? "" : "\"WRITE\", ",
		       request->skips_activation ? "\"ACTIVATION_SKIP\"" : "", request->time_s,
		       new->extents, pool->name, pool->transaction_id, new->device_id);
	lv = mir_edit_parse(e, text);
	if (!lv)
		return -ENOMEM;
	lv->key = request->name;
	mir_edit_child(lv, "creation_host", true)->v->v.str = request->host;
	mir_edit_append(e, lv);
	last = mir_edit_child(segment_of(e, lv->key), "device_id", true);
	if (new->origin)
		r = mir_edit_string_insert(e, last, "origin", new->origin);
	if (!r && new->template_name)
		r = mir_edit_string_insert(e, last, "external_origin", new->template_name);
	/* Plain LVM would start a stale leg of the pool with this volume. */
	if (!r && !request->skips_activation && mir_src_has_word(e->lv, "tags", STALE_TAG_SKIP))
		r = mir_edit_word_set(e, lv, "flags", "ACTIVATION_SKIP", true) ?:
		    mir_edit_tag_add(e, lv, STALE_TAG_SKIP);
	if (!r && request->skips_autoactivation)
		r = mir_edit_word_set(e, lv, "flags", "NOAUTOACTIVATE", true);
	for (const char *const *tag = request->tags; !r && tag && *tag; tag++)
		r = mir_edit_tag_add(e, lv, *tag);
	(void)snprintf(text, sizeof(text), "create = \"%s\"", lv->key);
	return r ?: mir_edit_id_renew(e, lv) ?: message_queue(e, text);
}

static int volume_add(struct mir_edit *e, const struct thin_pool *pool, struct new_volume new)
{
	const struct thin_volume_request *request = new.request;
	int r = mir_edit_name_check(e, request->name) ?: source_take(e, pool, &new);

	if (r)
		return r;
	if (request->extents && request->extents < new.extents)
		return refusal(e, -EINVAL, request->name, "cannot be smaller than its source");
	new.extents = request->extents ?: new.extents;
	if (!new.extents || new.extents > UINT32_MAX)
		return refusal(e, -EINVAL, request->name, "needs between 1 and 2^32 - 1 extents");
	return section_add(e, pool, &new);
}

/* Returns the lowest id above @id that no volume has. */
static uint32_t free_id_after(const struct thin_pool *pool, uint32_t id)
{
	id++;
	for (size_t i = 0; i < pool->volume_count; i++)
		id += pool->volume[i].device_id == id;
	return id;
}

static int volumes_add(struct mir_edit *e, const void *arg)
{
	const struct change *c = arg;
	uint32_t id = 0;
	int r = transaction_begin(e, c->pool);

	for (size_t i = 0; i < c->request_count && !r; i++) {
		id = free_id_after(c->pool, id);
		r = volume_add(e, c->pool, (struct new_volume){ &c->request[i], .device_id = id });
	}
	return r;
}

int thin_edit_add_volumes(const char *text, const char *vg, const char *pool,
			  const struct thin_volume_request *request, size_t count, char **out,
			  struct cm_errmsg *err)
{
	CM_ASSERT(count);	/* A transaction without messages would never reach the device. */
	const struct change change = {
		.lv_name = pool, .request = request, .request_count = count,
	};

	return change_run(text, vg, volumes_add, change, out, err);
}

/* ---- removal and rollback ---- */

/* Its snapshots get the origin @heir, which may be NULL. */
static void volume_unlink(struct mir_edit *e, const struct thin_pool *pool,
			  const struct thin_volume *volume, const struct thin_volume *heir)
{
	for (size_t i = 0; i < pool->volume_count; i++) {
		const char *name = pool->volume[i].name;

		if (pool->volume[i].origin != volume || !mir_src_lv(&e->src, name))
			continue;
		if (heir)
			mir_edit_child(segment_of(e, name), "origin", true)->v->v.str = heir->name;
		else
			mir_edit_value_drop(segment_of(e, name), "origin");
	}
	mir_edit_unlink(e, mir_edit_child(e->lvs, volume->name, false));
}

/* An old-style snapshot, or a clone in another pool, may still read @volume. */
static int users_check(struct mir_edit *e, const struct thin_volume *volume)
{
	if (!mir_src_is_in_use(&e->src, volume->name))
		return 0;
	return refusal(e, -EPERM, volume->name, "is in use by another LV");
}

static int volume_remove(struct mir_edit *e, const void *arg)
{
	const struct change *c = arg;
	const struct thin_volume *volume = thin_volume_find(c->pool, c->lv_name);
	int r;

	if (!volume)
		return refusal(e, -EINVAL, c->lv_name, "is not a thin volume");
	r = transaction_begin(e, c->pool) ?: merge_check(e, c->pool, volume);
	if (r)
		return r;
	volume_unlink(e, c->pool, volume, NULL);
	return users_check(e, volume) ?: deletion_queue(e, volume->device_id);
}

int thin_edit_remove_volume(const char *text, const char *vg, const char *volume, char **out,
			    struct cm_errmsg *err)
{
	return change_run(text, vg, volume_remove, (struct change){ .lv_name = volume }, out, err);
}

static int creations_abandon(struct mir_edit *e, const void *arg)
{
	const struct thin_pool *pool = ((const struct change *)arg)->pool;
	int r = transaction_end(e, arg);

	for (size_t i = 0; i < pool->message_count && !r; i++) {
		const struct thin_message *message = &pool->message[i];

		if (message->created && mir_src_lv(&e->src, message->created->name)) {
			volume_unlink(e, pool, message->created, NULL);
			r = users_check(e, message->created);
		}
		r = r ?: deletion_queue(e, message->device_id);
	}
	return r;
}

int thin_edit_abandon_creations(const char *text, const char *vg, const char *pool, char **out,
				struct cm_errmsg *err)
{
	return change_run(text, vg, creations_abandon, (struct change){ .lv_name = pool }, out,
			  err);
}

static int rollback_check(struct mir_edit *e, const struct change *c, const char *name,
			  const struct thin_volume *snapshot)
{
	if (!snapshot || !snapshot->origin)
		return refusal(e, -EINVAL, name, "is no snapshot of a volume in its pool");
	/* Such a snapshot would get no copy of the chunks that change. */
	if (is_in_thick_snapshot(e, snapshot->origin->name))
		return refusal(e, -EPERM, snapshot->origin->name, "has a thick snapshot");
	if (snapshot->is_merging)
		return 0;
	if (snapshot->origin->is_read_only)
		return refusal(e, -EPERM, snapshot->origin->name, "is read-only");
	return merge_check(e, c->pool, snapshot) ?: merge_check(e, c->pool, snapshot->origin);
}

/* No data moves: the origin's name gets the snapshot's device, and its old one is deleted. */
static int snapshot_roll_back(struct mir_edit *e, const struct change *c, const char *name)
{
	const struct thin_volume *snapshot = thin_volume_find(c->pool, name);
	struct dm_config_node *segment;
	int r = rollback_check(e, c, name, snapshot);

	if (r)
		return r;
	if (mir_tags_have(c->snapshots, snapshot->origin->name))
		return refusal(e, -EINVAL, name, "is a snapshot of another one that is merged");
	segment = segment_of(e, snapshot->origin->name);
	number_set(segment, "device_id", snapshot->device_id);
	number_set(segment, "extent_count", snapshot->len_sect / e->src.extent_sect);
	mir_edit_value_drop(segment, "external_origin");
	if (snapshot->template_name)
		r = mir_edit_string_insert(e, mir_edit_child(segment, "device_id", true),
					   "external_origin", snapshot->template_name);
	volume_unlink(e, c->pool, snapshot, snapshot->origin);
	return r ?: users_check(e, snapshot) ?: deletion_queue(e, snapshot->origin->device_id);
}

static int roll_back(struct mir_edit *e, const void *arg)
{
	const struct change *c = arg;
	int r = transaction_begin(e, c->pool);

	for (const char *const *name = c->snapshots; !r && *name; name++)
		r = snapshot_roll_back(e, c, *name);
	return r;
}

int thin_edit_roll_back(const char *text, const char *vg, const char *const *snapshots, char **out,
			struct cm_errmsg *err)
{
	return change_run(text, vg, roll_back,
			  (struct change){ .lv_name = *snapshots, .snapshots = snapshots }, out,
			  err);
}

static int volume_extend(struct mir_edit *e, const void *arg)
{
	const struct change *c = arg;
	const struct thin_volume *volume = thin_volume_find(c->pool, c->lv_name);

	if (!volume || c->extents <= volume->len_sect / e->src.extent_sect)
		return refusal(e, -EINVAL, c->lv_name, "is no thin volume below that size");
	if (c->extents > UINT32_MAX)
		return refusal(e, -EINVAL, c->lv_name, "cannot have so many extents");
	if (is_in_thick_snapshot(e, c->lv_name))
		return refusal(e, -EPERM, c->lv_name, "has a thick snapshot");
	number_set(segment_of(e, c->lv_name), "extent_count", c->extents);
	return merge_check(e, c->pool, volume);
}

int thin_edit_extend_volume(const char *text, const char *vg, const char *volume, uint64_t extents,
			    char **out, struct cm_errmsg *err)
{
	return change_run(text, vg, volume_extend,
			  (struct change){ .lv_name = volume, .extents = extents }, out, err);
}
