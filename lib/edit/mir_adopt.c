/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_adopt.c - ordinary LVs become parts of a mirror. */
#include "lib/edit/mir_edit.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/edit/mir_edit_int.h"

static int refuse(struct mir_edit *e, int r, const char *part, const char *why)
{
	cm_err_set(e->src.err, "%s/%s cannot become a leg or log of %s: %s", e->src.vg_name, part,
		   e->mir->lv_name, why);
	return r;
}

/* PVMOVE, LOCKED, FIXED_MINOR and what later versions think of: not for us to undo. */
static bool is_ordinary(const struct dm_config_node *lv)
{
	static const char *const known[] = {
		"READ",		  "WRITE",	     "VISIBLE", "WRITE_LOCKED",
		"NOAUTOACTIVATE", "ACTIVATION_SKIP", NULL
	};
	const struct dm_config_value *v;

	for (unsigned int i = 0; i < 2; i++)
		for (v = mir_src_list(lv, mir_edit_words[i]); v; v = v->next)
			if (v->type != DM_CFG_STRING || !mir_tags_have(known, v->v.str))
				return false;
	return mir_src_has_word(lv, "status", "VISIBLE");
}

/* What holds for a leg and for a log. */
static int check_part(struct mir_edit *e, const char *name, const struct dm_config_node *lv,
		      struct mir_sub *sub)
{
	int r;

	if (!lv) {
		cm_err_set(e->src.err, "no logical volume %s in volume group %s", name,
			   e->src.vg_name);
		return -ENOENT;
	}
	if (!is_ordinary(lv))
		return refuse(e, -ENOTSUP, name, "it is hidden, or has a special status");
	r = mir_src_sub(&e->src, name, sub);
	if (r)
		return r;
	if (!mir_src_has_word(lv, "tags", MIR_TAG_NEW))
		return refuse(e, -EPERM, name, "it has no tag " MIR_TAG_NEW);
	if (mir_src_is_in_use(&e->src, name))
		return refuse(e, -EBUSY, name, "another logical volume uses it");
	return 0;
}

static int check_leg(struct mir_edit *e, const char *name, const struct dm_config_node *lv)
{
	struct mir_sub sub;
	int r = check_part(e, name, lv, &sub);

	if (r || sub.len_sect == e->mir->len_sect)
		return r;
	cm_err_set(e->src.err, "%s/%s has %llu extents, but a leg of %s needs %llu",
		   e->src.vg_name, name, (unsigned long long)(sub.len_sect / e->src.extent_sect),
		   e->mir->lv_name, (unsigned long long)(e->mir->len_sect / e->src.extent_sect));
	return -EINVAL;
}

static int check_log(struct mir_edit *e, const char *name, const struct dm_config_node *lv)
{
	struct mir_sub sub;
	int r = check_part(e, name, lv, &sub);

	for (uint32_t i = 0; !r && i < sub.seg_count; i++)
		if (sub.seg[i].area_count != 1)
			return refuse(e, -ENOTSUP, name, "a log must be linear, but it has "
				      "stripes");
	return !r && sub.is_read_only ? refuse(e, -ENOTSUP, name, "it is read-only") : r;
}

/* As the leg before it. */
static int dress_leg(struct mir_edit *e, struct dm_config_node *lv)
{
	struct dm_config_node *from, *to;

	mir_edit_strip(lv);
	for (unsigned int i = 0; i < 2; i++) {
		from = mir_edit_child(e->leg, mir_edit_words[i], true);
		to = mir_edit_child(lv, mir_edit_words[i], true);
		if (!from || !to) {
			cm_err_set(e->src.err, "volume group %s: metadata of %s has no %s",
				   e->src.vg_name, from ? lv->key : e->leg->key, mir_edit_words[i]);
			return -EBADMSG;
		}
		to->v = from->v;
	}
	return 0;
}

/* The lowest number that is free and not below those of a mirror made with so many legs. */
static const char *free_name(const struct mir_edit *e)
{
	size_t size = strlen(e->mir->lv_name) + sizeof("_mimage_4294967295");
	char *name = dm_pool_alloc(e->src.mem, size);

	if (!name)
		return NULL;
	for (uint32_t n = (uint32_t)e->count->v->v.i;; n++) {
		(void)snprintf(name, size, "%s_mimage_%u", e->mir->lv_name, n);
		if (!mir_edit_child(e->lvs, name, false))
			return name;
	}
}

int mir_edit_leg_list(struct mir_edit *e, const char *name)
{
	struct dm_config_value *leg = dm_config_create_value(e->tree);
	struct dm_config_value *extent = dm_config_create_value(e->tree);

	if (!leg || !extent)
		return -ENOMEM;
	leg->type = DM_CFG_STRING;
	leg->v.str = name;
	leg->next = extent;
	extent->type = DM_CFG_INT;
	e->list_end->next = leg;
	e->list_end = extent;
	e->count->v->v.i++;
	return 0;
}

/* LVM keeps the order of the text: in that of a new mirror legs come one by one, then the log. */
static void move_behind_legs(struct mir_edit *e, struct dm_config_node *lv)
{
	mir_edit_unlink(e, lv);
	lv->sib = e->leg->sib;
	e->leg->sib = lv;
}

static int adopt_leg(struct mir_edit *e, const char *name)
{
	struct dm_config_node *lv = mir_edit_child(e->lvs, name, false);
	int r = check_leg(e, name, lv);

	if (!r)
		r = dress_leg(e, lv);
	if (r)
		return r;
	lv->key = free_name(e);
	if (!lv->key)
		return -ENOMEM;
	move_behind_legs(e, lv);
	e->leg = lv;
	return mir_edit_leg_list(e, lv->key);
}

/* `mirror_log` has its place between mirror_count and region_size. */
int mir_edit_log_attach(struct mir_edit *e, const char *name)
{
	return mir_edit_string_insert(e, e->count, "mirror_log", name);
}

/* That of the log which it replaces, or NULL. */
const char *mir_edit_log_name(struct mir_edit *e)
{
	return e->mir->has_log ? e->mir->log_name : mir_src_join(&e->src, e->mir->lv_name, "_mlog");
}

static int adopt_log(struct mir_edit *e, const char *name)
{
	struct dm_config_node *lv = mir_edit_child(e->lvs, name, false), *other;
	const char *key = mir_edit_log_name(e);
	int r;

	if (!key)
		return -ENOMEM;
	other = mir_edit_child(e->lvs, key, false);
	if (other && !e->mir->has_log)
		return refuse(e, -EEXIST, name, "another logical volume has the name of its log");
	r = check_log(e, name, lv);
	if (!r)	/* not as a leg: those of a read-only mirror are read-only, its log is not */
		r = mir_edit_hide(e, lv);
	if (r)
		return r;
	mir_edit_log_unlink(e);
	lv->key = key;
	move_behind_legs(e, lv);
	return other ? 0 : mir_edit_log_attach(e, key);
}

struct parts {
	const char *const *leg_lv;
	uint32_t leg_lv_count;
	const char *log_lv;
};

static int adopt(struct mir_edit *e, const void *arg)
{
	const struct parts *parts = arg;
	int r = 0;

	if (parts->leg_lv_count > MIR_LEGS_MAX - e->mir->leg_count) {
		cm_err_set(e->src.err, "%s/%s has %u legs: %u more would be more than %u",
			   e->src.vg_name, e->mir->lv_name, e->mir->leg_count, parts->leg_lv_count,
			   MIR_LEGS_MAX);
		return -E2BIG;
	}
	for (uint32_t i = 0; !r && i < parts->leg_lv_count; i++)
		r = adopt_leg(e, parts->leg_lv[i]);
	return !r && parts->log_lv ? adopt_log(e, parts->log_lv) : r;
}

int mir_edit_adopt(const char *text, const char *vg_name, const char *lv_name,
		   const char *const *leg_lv, uint32_t leg_lv_count, const char *log_lv,
		   char **out, struct cm_errmsg *err)
{
	struct parts parts = { leg_lv, leg_lv_count, log_lv };

	CM_ASSERT(leg_lv_count || log_lv);
	return mir_edit_run(text, vg_name, lv_name, adopt, &parts, out, err);
}
