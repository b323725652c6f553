/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_add_snapshot.c - LVM joins an origin and a COW LV by a third LV with a snapshot segment. */
#include "lib/edit/mir_add_snapshot.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "lib/edit/mir_edit_int.h"
#include "lib/format/snap_store.h"

struct request {
	const char *cow_lv, *name;
	uint32_t chunk_sect;
};

static int cow_check(struct mir_edit *e, const struct request *request,
		     const struct dm_config_node *cow)
{
	struct mir_sub sub;
	int r;

	if (!cow || !mir_src_has_word(cow, "tags", MIR_TAG_NEW) ||
	    !strcmp(cow->key, e->mir->lv_name) || mir_src_is_in_use(&e->src, cow->key)) {
		cm_err_set(e->src.err, "%s/%s cannot become a snapshot: it is not a new, unused LV",
			   e->src.vg_name, request->cow_lv);
		return cow ? -EPERM : -ENOENT;
	}
	r = mir_src_sub(&e->src, cow->key, &sub);
	if (r)
		return r;
	return snap_geometry_check(request->chunk_sect, e->mir->len_sect, sub.len_sect, e->src.err);
}

static int segment_lv_add(struct mir_edit *e, const struct request *request)
{
	struct dm_config_node *lv;
	char name[32], text[1024];
	unsigned int nr = 0;

	do
		(void)snprintf(name, sizeof(name), "snapshot%u", nr++);
	while (mir_edit_child(e->lvs, name, false));
	(void)snprintf(text, sizeof(text),
		       "%s { id = \"new\" status = [\"READ\", \"WRITE\", \"VISIBLE\"] flags = [] "
		       "segment_count = 1 segment1 { start_extent = 0 extent_count = %" PRIu64
		       " type = \"snapshot\" chunk_size = %u origin = \"%s\" "
		       "cow_store = \"%s\" } }",
		       name, e->mir->len_sect / e->src.extent_sect, request->chunk_sect,
		       e->mir->lv_name, request->name);
	lv = mir_edit_parse(e, text);
	if (!lv)
		return -ENOMEM;
	mir_edit_append(e, lv);
	return mir_edit_id_renew(e, lv);
}

static int snapshot_add(struct mir_edit *e, const void *arg)
{
	static const char *const visible[] = { "VISIBLE", NULL };
	const struct request *request = arg;
	struct dm_config_node *cow = mir_edit_child(e->lvs, request->cow_lv, false);
	int r = cow_check(e, request, cow);

	if (!r)
		r = mir_edit_name_check(e, request->name);
	if (r)
		return r;
	cow->key = request->name;
	mir_edit_tag_drop(cow, MIR_TAG_NEW);
	mir_edit_value_drop(cow, "lock_args");	/* the origin's lock covers it */
	r = mir_edit_filter(e, cow, visible, false);
	return r ? r : segment_lv_add(e, request);
}

int mir_edit_snapshot(const char *text, const char *vg_name, const char *origin, const char *cow_lv,
		      const char *name, uint32_t chunk_sect, char **out, struct cm_errmsg *err)
{
	const struct request request = { cow_lv, name, chunk_sect };

	return mir_edit_run_any(text, vg_name, origin, snapshot_add, &request, out, err);
}

struct merge {
	const char *name, *tag;
};

static int merge_flag_set(struct mir_edit *e, const void *arg)
{
	const struct merge *merge = arg;
	const char *name = merge->name;
	const struct mir_snapshot *snapshot = mir_snapshot_find(e->mir, name);
	bool is_possible = snapshot && !snapshot->is_marked_invalid && !e->mir->merging &&
			   !e->mir->is_read_only;

	if (snapshot && snapshot == e->mir->merging && !snapshot->is_marked_invalid)
		return 0;
	for (struct dm_config_node *lv = e->lvs->child; is_possible && lv; lv = lv->sib) {
		struct dm_config_node *seg = mir_edit_child(lv, "segment1", false);

		if (!seg || strcmp(dm_config_find_str(seg->child, "cow_store", ""), name) != 0)
			continue;
		mir_edit_child(seg, "cow_store", true)->key = "merging_store";
		return !merge->tag ? 0 :
		       mir_edit_tag_add(e, mir_edit_child(e->lvs, name, false), merge->tag);
	}
	cm_err_set(e->src.err, "cannot merge %s/%s: that needs a valid snapshot, and a writable "
		   "origin without another merge", e->src.vg_name, name);
	return -EPERM;
}

int mir_edit_merge(const char *text, const char *vg_name, const char *origin, const char *name,
		   const char *tag, char **out, struct cm_errmsg *err)
{
	return mir_edit_run_any(text, vg_name, origin, merge_flag_set, &(struct merge){ name, tag },
				out, err);
}
