/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_split.c - legs that leave a mirror become an LV: one an ordinary one, several a mirror with a
 * core log, as stock lvm has it. */
#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/edit/mir_edit_int.h"

#define NAME_MAX_BYTES 127u	/* of an LV */

/* ---- one leg ---- */

/* As stock lvm has it (lvm(8), VALID NAMES). */
static bool is_good_name(const char *name)
{
	static const char *const reserved[] = {
		"_cdata", "_cmeta", "_corig", "_cpool", "_cvol", "_wcorig", "_mimage", "_mlog",
		"_rimage", "_rmeta", "_tdata", "_tmeta", "_vdata", "_vorigin", "_pmspare", "_imeta",
		"_iorig",
	};

	if (!*name || strlen(name) > NAME_MAX_BYTES || *name == '-' || !strcmp(name, ".") ||
	    !strcmp(name, "..") || !strncmp(name, "snapshot", 8) || !strncmp(name, "pvmove", 6))
		return false;
	for (size_t i = 0; i < CM_ARRAY_COUNT(reserved); i++)
		if (strstr(name, reserved[i]))
			return false;
	while (isalnum((unsigned char)*name) || (*name && strchr("+_.-", *name)))
		name++;
	return !*name;
}

int mir_edit_name_check(struct mir_edit *e, const char *name)
{
	if (!is_good_name(name)) {
		cm_err_set(e->src.err, "\"%s\" cannot be the name of a logical volume", name);
		return -EINVAL;
	}
	if (!mir_edit_child(e->lvs, name, false))
		return 0;
	cm_err_set(e->src.err, "logical volume %s/%s exists already", e->src.vg_name, name);
	return -EEXIST;
}

static int make_visible(struct mir_edit *e, struct dm_config_node *lv)
{
	struct dm_config_node *status = mir_edit_child(lv, "status", true);
	struct dm_config_value **at = status ? &status->v : NULL;

	if (!status) {
		cm_err_set(e->src.err, "volume group %s: metadata of %s has no status",
			   e->src.vg_name, lv->key);
		return -EBADMSG;
	}
	while (*at && (*at)->type != DM_CFG_EMPTY_ARRAY)
		at = &(*at)->next;
	*at = dm_config_create_value(e->tree);
	if (!*at)
		return -ENOMEM;
	(*at)->type = DM_CFG_STRING;
	(*at)->v.str = "VISIBLE";
	return 0;
}

/* lvmlockd makes a lock of any name in a VG with dlm. */
static int lock_give(struct mir_edit *e, struct dm_config_node *lv)
{
	if (strcmp(e->mir->lock_type, "dlm"))
		return 0;
	return mir_edit_string_insert(e, mir_edit_child(lv, "status", true), "lock_args", "dlm");
}

/* The leg itself is the LV, with the id that it has. */
static int split_leg(struct mir_edit *e, const char *leg_lv, const char *new_lv)
{
	struct dm_config_node *lv = mir_edit_child(e->lvs, leg_lv, false);
	int r = make_visible(e, lv);

	if (!r)
		r = lock_give(e, lv);
	if (r)
		return r;
	lv->key = dm_pool_strdup(e->src.mem, new_lv);
	return lv->key ? 0 : -ENOMEM;
}

/* ---- several legs ---- */

/* The leg @lv_name is image @nr of mirror @new_lv. NULL: there can be none of that name. */
static const char *image_rename(struct mir_edit *e, const char *lv_name, const char *new_lv,
				uint32_t nr)
{
	struct dm_config_node *lv = mir_edit_child(e->lvs, lv_name, false);
	char name[160];

	(void)snprintf(name, sizeof(name), "%.127s_mimage_%u", new_lv, nr);
	if (strlen(name) > NAME_MAX_BYTES || mir_edit_child(e->lvs, name, false)) {
		cm_err_set(e->src.err, "logical volume %s/%s %s", e->src.vg_name, name,
			   strlen(name) > NAME_MAX_BYTES ? "would have too long a name" :
							   "exists already");
		return NULL;
	}
	lv->key = dm_pool_strdup(e->src.mem, name);
	return lv->key;
}

/* The copy of a mirror's segment names the legs that leave, and no log. */
static int images_list(struct mir_edit *e, struct dm_config_node *seg, const char *const *leg_lv,
		       uint32_t count, const char *new_lv)
{
	struct dm_config_value *at = mir_edit_child(seg, "mirrors", true)->v;

	mir_edit_value_drop(seg, "mirror_log");
	mir_edit_child(seg, "mirror_count", true)->v->v.i = count;
	for (uint32_t i = 0; i < count; i++, at = at->next->next) {
		at->v.str = image_rename(e, leg_lv[i], new_lv, i);
		if (!at->v.str)
			return -EEXIST;
		if (i == count - 1)
			at->next->next = NULL;
	}
	return 0;
}

/* Visible, and else as a leg, like one that is split off alone: not what the mirror was made. */
static int mirror_dress(struct mir_edit *e, struct dm_config_node *copy, const char *leg_lv)
{
	struct dm_config_node *leg = mir_edit_child(e->lvs, leg_lv, false);

	leg = dm_config_clone_node(e->tree, leg, 0);
	if (!leg)
		return -ENOMEM;
	for (unsigned int i = 0; i < 2; i++) {
		const struct dm_config_node *from = mir_edit_child(leg, mir_edit_words[i], true);
		struct dm_config_node *to = mir_edit_child(copy, mir_edit_words[i], true);

		if (from && to)
			to->v = from->v;
	}
	mir_edit_value_drop(copy, "tags");
	return make_visible(e, copy);
}

/* @copy has all legs that the mirror had: its list has room for those that leave. */
static int split_mirror(struct mir_edit *e, struct dm_config_node *copy, const char *const *leg_lv,
			uint32_t count, const char *new_lv)
{
	int r = mir_edit_id_renew(e, copy);

	if (!r)
		r = mirror_dress(e, copy, leg_lv[0]);
	if (!r)
		r = images_list(e, mir_edit_child(copy, "segment1", false), leg_lv, count, new_lv);
	if (r)
		return r;
	copy->key = dm_pool_strdup(e->src.mem, new_lv);
	copy->parent = e->lvs;
	copy->sib = e->leg->sib;
	e->leg->sib = copy;
	return copy->key ? 0 : -ENOMEM;
}

int mir_edit_split(struct mir_edit *e, struct dm_config_node *copy, const char *const *leg_lv,
		   uint32_t leg_lv_count, const char *new_lv)
{
	int r = mir_edit_name_check(e, new_lv);

	if (r)
		return r;
	return leg_lv_count == 1 ? split_leg(e, leg_lv[0], new_lv) :
				   split_mirror(e, copy, leg_lv, leg_lv_count, new_lv);
}
