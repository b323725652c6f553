/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_text.c - from metadata text to struct mir; libdevmapper's dm_config parses. */
#include "lib/lvm/lvm_version.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <libdevmapper.h>

#include "lib/metadata/mir_sub.h"
#include "lib/metadata/move.h"

static int fill_identity(struct mir_src *src, const struct dm_config_node *lv, struct mir *mir);
static int fill_tags(struct mir_src *src, const struct dm_config_node *lv, struct mir *mir);
static int fill_segment(struct mir_src *src, const struct dm_config_node *lv, struct mir *mir);
static int fill_images(struct mir_src *src, const struct dm_config_node *seg, const struct mir *mir,
		       struct mir_sub *image, uint32_t *count);

int mir_src_fill(struct mir_src *src, const char *lv_name, struct mir *mir)
{
	const struct dm_config_node *lv = mir_src_lv(src, lv_name);
	int r;

	if (!lv) {
		cm_err_set(src->err, "no logical volume %s in volume group %s", lv_name,
			   src->vg_name);
		return -ENOENT;
	}
	mir->lv_name = dm_pool_strdup(src->mem, lv_name);
	if (!mir->lv_name)
		return -ENOMEM;
	r = fill_identity(src, lv, mir);
	if (!r)
		r = fill_tags(src, lv, mir);
	if (!r)
		r = mir_src_origin(src, mir);
	if (!r && !mir->is_store)
		r = mir_src_snapshots(src, mir);
	if (!r)
		r = fill_segment(src, lv, mir);
	if (!r)
		r = move_read(src, mir);
	for (uint32_t i = 0; mir->is_store && i < mir->leg_count; i++)
		mir->leg[i].is_read_only = false;
	return r ? r : mir_src_strays(src, mir);
}

static int from_tree(const struct dm_config_tree *tree, const char *vg_name, const char *lv_name,
		     bool may_be_plain, struct mir **out, struct cm_errmsg *err)
{
	struct mir_src src = { .vg_name = vg_name, .err = err, .may_be_plain = may_be_plain };
	struct mir *mir;
	int r = mir_src_begin(&src, tree);

	if (r)
		return r;
	mir = dm_pool_zalloc(src.mem, sizeof(*mir));
	r = mir ? mir_src_fill(&src, lv_name, mir) : -ENOMEM;
	if (r) {
		dm_pool_destroy(src.mem);
		return r;
	}
	mir->mem = src.mem;
	*out = mir;
	return 0;
}

static int from_text(const char *text, const char *vg_name, const char *lv_name, bool may_be_plain,
		     struct mir **out, struct cm_errmsg *err)
{
	CONFIG_AUTO *tree = metadata_parse(text);
	int r;

	if (!tree) {
		cm_err_set(err, "the metadata of volume group %s cannot be parsed", vg_name);
		return -EBADMSG;
	}
	r = from_tree(tree, vg_name, lv_name, may_be_plain, out, err);
	if (!r)
		(*out)->lvm_version = lvm_version_of_metadata(text);
	return r;
}

int mir_any_from_tree(const struct dm_config_tree *tree, const char *vg_name, const char *lv_name,
		      struct mir **out, struct cm_errmsg *err)
{
	return from_tree(tree, vg_name, lv_name, true, out, err);
}

int mir_from_text(const char *text, const char *vg_name, const char *lv_name, struct mir **out,
		  struct cm_errmsg *err)
{
	return from_text(text, vg_name, lv_name, false, out, err);
}

int mir_any_from_text(const char *text, const char *vg_name, const char *lv_name, struct mir **out,
		      struct cm_errmsg *err)
{
	return from_text(text, vg_name, lv_name, true, out, err);
}

const char *mir_name_in_tree(const struct dm_config_tree *tree, const char *vg_name,
			     const char *lv_uuid)
{
	const struct vg_graph *graph = vg_graph_of(tree, vg_name);
	const struct lv_node *lv = graph ? vg_graph_find_uuid(graph, lv_uuid) : NULL;

	return lv ? lv->name : NULL;
}

int mir_name_from_text(const char *text, const char *vg_name, const char *lv_uuid, char *lv_name,
		       size_t size_bytes)
{
	CONFIG_AUTO *tree = metadata_parse(text);
	const char *name = tree ? mir_name_in_tree(tree, vg_name, lv_uuid) : NULL;
	int r = !name ? -ENOENT : strlen(name) < size_bytes ? 0 : -ENAMETOOLONG;

	if (!r)
		memcpy(lv_name, name, strlen(name) + 1);
	return r;
}

void mir_free(struct mir *mir)
{
	if (mir)
		dm_pool_destroy(mir->mem);
}

/* LVM writes nothing for "auto", and -1 for none. */
int64_t mir_src_read_ahead(const struct dm_config_node *lv)
{
	int64_t sect;

	if (!dm_config_find_node(lv->child, "read_ahead"))
		return -1;
	sect = dm_config_find_int64(lv->child, "read_ahead", 0);
	return sect > 0 ? sect : 0;
}

static int fill_identity(struct mir_src *src, const struct dm_config_node *lv, struct mir *mir)
{
	int r;

	mir->vg_name = dm_pool_strdup(src->mem, src->vg_name);
	mir->lock_type =
		dm_pool_strdup(src->mem, dm_config_find_str(src->vg->child, "lock_type", "none"));
	mir->vg_lock_args =
		dm_pool_strdup(src->mem, dm_config_find_str(src->vg->child, "lock_args", ""));
	mir->lv_lock_args =
		dm_pool_strdup(src->mem, dm_config_find_str(lv->child, "lock_args", ""));
	if (!mir->vg_name || !mir->lock_type || !mir->vg_lock_args || !mir->lv_lock_args)
		return -ENOMEM;
	mir->requires_reservation = mir_src_has_word(src->vg, "pr", "require");
	memcpy(mir->vg_uuid, src->vg_uuid, sizeof(mir->vg_uuid));
	r = mir_src_u64(src, src->vg, "seqno", &mir->seqno);
	if (!r)
		r = mir_src_uuid(src, lv, mir->lv_uuid);
	if (!r)
		r = mir_src_dm_names(src, mir->lv_name, mir->lv_uuid, &mir->dm_name, &mir->dm_uuid);
	if (r)
		return r;
	mir->is_read_only = !mir_src_is_writable(lv);
	mir->is_visible = mir_src_has_word(lv, "status", "VISIBLE");
	mir->is_notsynced = mir_src_has_word(lv, "status", "NOTSYNCED");
	mir->read_ahead_sect = mir_src_read_ahead(lv);
	mir->has_minor = mir_src_has_word(lv, "status", "FIXED_MINOR");
	mir->minor = (uint32_t)dm_config_find_int(lv->child, "minor", 0);
	mir->may_autoactivate = !mir_src_has_word(lv, "flags", "NOAUTOACTIVATE") &&
				!mir_src_has_word(src->vg, "flags", "NOAUTOACTIVATE");
	return 0;
}

/* Tags of the LV, then those of the VG: volume lists match either. */
static int fill_tags(struct mir_src *src, const struct dm_config_node *lv, struct mir *mir)
{
	const struct dm_config_node *from[2] = { lv, src->vg };
	const char **own = mir_src_tags(src, from, 1);

	mir->tag = mir_src_tags(src, from, 2);
	if (!own || !mir->tag)
		return -ENOMEM;
	while (own[mir->lv_tag_count])
		mir->lv_tag_count++;
	while (mir->tag[mir->tag_count])
		mir->tag_count++;
	mir->is_new = mir_src_has_word(lv, "tags", MIR_TAG_NEW);
	return 0;
}

static int unsupported(struct mir_src *src, const struct mir *mir, const char *why)
{
	cm_err_set(src->err, "%s/%s %s", mir->vg_name, mir->lv_name, why);
	return -ENOTSUP;
}

static int check_geometry(struct mir_src *src, const struct mir *mir)
{
	uint32_t size = mir->region_size_sect;

	if (size < 2 || size & (size - 1)) {
		cm_err_set(src->err,
			   "%s/%s: region size of %u sectors in the metadata is not a power of two",
			   mir->vg_name, mir->lv_name, size);
		return -EBADMSG;
	}
	for (uint32_t i = 0; i < mir->leg_count; i++) {
		if (mir->leg[i].len_sect == mir->len_sect)
			continue;
		cm_err_set(src->err, "%s/%s: leg %s differs in size from the mirror", mir->vg_name,
			   mir->lv_name, mir->leg[i].lv_name);
		return -EBADMSG;
	}
	return 0;
}

static int fill_plain(struct mir_src *src, struct mir *mir)
{
	int r = mir_src_sub(src, mir->lv_name, &mir->self);

	mir->is_plain = true;
	mir->len_sect = mir->self.len_sect;
	mir->log_uuid = "";
	return r;
}

/* The copies get the legs' layer suffix, so that stock LVM cannot stack a mirror on them. */
static int fill_mirrored_log(struct mir_src *src, const struct dm_config_node *lv, struct mir *mir)
{
	const struct dm_config_node *seg = mir_src_child(lv, "segment1");
	char uuid[MIR_UUID_BYTES];
	const char *dm_name;
	int r;

	if (dm_config_find_int64(lv->child, "segment_count", 0) != 1 ||
	    dm_config_find_node(seg->child, "mirror_log"))
		return unsupported(src, mir, "has a mirrored log that is being converted");
	r = mir_src_uuid(src, lv, uuid);
	if (!r)
		r = mir_src_dm_names(src, mir->log_name, uuid, &dm_name, &mir->log_uuid);
	if (!r)
		r = fill_images(src, seg, mir, mir->log_copy, &mir->log_count);
	for (uint32_t i = 1; !r && i < mir->log_count; i++)
		if (mir->log_copy[i].len_sect != mir->log.len_sect)
			return unsupported(src, mir, "has log copies of different sizes");
	return r;
}

static int fill_log(struct mir_src *src, const char *name, struct mir *mir)
{
	const struct lv_node *lv = vg_graph_find(src->graph, name);
	int r;

	mir->has_log = true;
	mir->log_name = dm_pool_strdup(src->mem, name);
	if (!mir->log_name)
		return -ENOMEM;
	if (lv && lv->type == &lv_type_mirror)
		return fill_mirrored_log(src, lv->section, mir);
	r = mir_src_sub(src, name, &mir->log);
	mir->log_count = 1;
	mir->log_uuid = mir->log.dm_uuid;
	return r;
}

static int fill_segment(struct mir_src *src, const struct dm_config_node *lv, struct mir *mir)
{
	const struct dm_config_node *seg = mir_src_child(lv, "segment1");
	uint64_t extents, region_size;
	const char *log;
	int r;

	if (!seg || strcmp(dm_config_find_str(seg->child, "type", ""), "mirror"))
		return seg && src->may_be_plain ? fill_plain(src, mir) :
						  unsupported(src, mir, "is not a mirror");
	if (dm_config_find_int64(lv->child, "segment_count", 0) != 1)
		return unsupported(src, mir,
				   "has more than one mirror segment: it is being converted");
	r = mir_src_u64(src, seg, "extent_count", &extents);
	if (!r)
		r = mir_src_u64(src, seg, "region_size", &region_size);
	if (r)
		return r;
	if (!extents || extents > (UINT64_MAX >> 20) / src->extent_sect || region_size > 1u << 30) {
		cm_err_set(src->err, "%s/%s: size or region size in the metadata is out of range",
			   mir->vg_name, mir->lv_name);
		return -EBADMSG;
	}
	mir->len_sect = extents * src->extent_sect;
	mir->region_size_sect = (uint32_t)region_size;
	r = fill_images(src, seg, mir, mir->leg, &mir->leg_count);
	if (r)
		return r;
	log = dm_config_find_str(seg->child, "mirror_log", NULL);
	mir->log_uuid = mir->dm_uuid;
	r = log ? fill_log(src, log, mir) : 0;
	return r ? r : check_geometry(src, mir);
}

static int fill_leg(struct mir_src *src, const char *lv_name, struct mir_sub *leg)
{
	int r = mir_src_sub(src, lv_name, leg);

	if (r)
		return r;
	leg->dm_uuid = mir_src_join(src, leg->dm_uuid, "-" MIR_LEG_LAYER);
	return leg->dm_uuid ? 0 : -ENOMEM;
}

/* mirrors = [ "leg", first extent, "leg", first extent, ... ] */
static int fill_images(struct mir_src *src, const struct dm_config_node *seg, const struct mir *mir,
		       struct mir_sub *image, uint32_t *count)
{
	const struct dm_config_value *v = mir_src_list(seg, "mirrors");
	int r;

	for (; v && v->next; v = v->next->next) {
		if (v->type != DM_CFG_STRING || v->next->type != DM_CFG_INT)
			break;
		if (v->next->v.i)
			return unsupported(src, mir,
					   "has a leg that does not begin at its first extent");
		if (strstr(v->v.str, "_mimagetmp_"))
			return unsupported(src, mir, "is being converted by plain LVM: finish that "
					   "with lvm.plain lvchange -aey and lvm.plain lvconvert");
		if (*count == MIR_LEGS_MAX)
			return unsupported(src, mir, "has more legs than are supported (8)");
		r = fill_leg(src, v->v.str, &image[*count]);
		if (r)
			return r;
		(*count)++;
	}
	if (v || !*count ||
	    dm_config_find_int64(seg->child, "mirror_count", 0) != (int64_t)*count) {
		cm_err_set(src->err, "%s/%s: list of legs in the metadata is malformed",
			   mir->vg_name, mir->lv_name);
		return -EBADMSG;
	}
	return 0;
}
