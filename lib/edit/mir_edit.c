/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_edit.c - the text is a tree of libdevmapper's dm_config: nodes are changed and moved, by
 * mir_adopt.c and mir_leave.c. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "lib/edit/mir_edit_int.h"
#include "lib/metadata/metadata_parse.h"

const char *const mir_edit_words[2] = { "status", "flags" };

struct dm_config_node *mir_edit_child(const struct dm_config_node *node, const char *key,
				      bool is_value)
{
	struct dm_config_node *at = node->child;

	while (at && (!at->v == is_value || strcmp(at->key, key)))
		at = at->sib;
	return at;
}

void mir_edit_append(struct mir_edit *e, struct dm_config_node *lv)
{
	struct dm_config_node **end = &e->lvs->child;

	while (*end)
		end = &(*end)->sib;
	lv->parent = e->lvs;
	lv->sib = NULL;
	*end = lv;
}

void mir_edit_unlink(struct mir_edit *e, const struct dm_config_node *lv)
{
	struct dm_config_node **at = &e->lvs->child;

	while (*at != lv)
		at = &(*at)->sib;
	*at = lv->sib;
}

void mir_edit_log_unlink(struct mir_edit *e)
{
	const struct mir *mir = e->mir;

	for (uint32_t i = 0; i < mir->log_count; i++)
		if (strcmp(mir->log_copy[i].lv_name, mir->log_name))
			mir_edit_unlink(e, mir_edit_child(e->lvs, mir->log_copy[i].lv_name, false));
	if (mir->has_log)
		mir_edit_unlink(e, mir_edit_child(e->lvs, mir->log_name, false));
}

struct dm_config_node *mir_edit_parse(struct mir_edit *e, const char *text)
{
	CONFIG_AUTO *tree = dm_config_from_string(text);

	return tree ? dm_config_clone_node(e->tree, tree->root, 0) : NULL;
}

int mir_edit_string_insert(struct mir_edit *e, struct dm_config_node *node, const char *key,
			   const char *text)
{
	struct dm_config_node *setting = dm_config_create_node(e->tree, key);
	struct dm_config_value *value = dm_config_create_value(e->tree);

	if (!setting || !value)
		return -ENOMEM;
	value->type = DM_CFG_STRING;
	value->v.str = text;
	setting->v = value;
	setting->parent = node->parent;
	setting->sib = node->sib;
	node->sib = setting;
	return 0;
}

void mir_edit_value_drop(struct dm_config_node *from, const char *key)
{
	struct dm_config_node **at = &from->child;

	while (*at && (!(*at)->v || strcmp((*at)->key, key)))
		at = &(*at)->sib;
	if (*at)
		*at = (*at)->sib;
}

int mir_edit_filter(struct mir_edit *e, struct dm_config_node *lv, const char *const *list,
		    bool are_kept)
{
	for (unsigned int i = 0; i < 2; i++) {
		struct dm_config_node *words = mir_edit_child(lv, mir_edit_words[i], true);
		struct dm_config_value **at = words ? &words->v : NULL;

		while (at && *at) {
			if ((*at)->type != DM_CFG_STRING ||
			    mir_tags_have(list, (*at)->v.str) == are_kept)
				at = &(*at)->next;
			else
				*at = (*at)->next;
		}
		if (!words || words->v)
			continue;
		words->v = dm_config_create_value(e->tree);
		if (!words->v)
			return -ENOMEM;
		words->v->type = DM_CFG_EMPTY_ARRAY;
	}
	return 0;
}

void mir_edit_strip(struct dm_config_node *lv)
{
	static const char *const kept[] = {
		"id", "status", "flags", "creation_time", "creation_host", "segment_count", NULL
	};
	struct dm_config_node **at = &lv->child;

	while (*at) {
		if (!(*at)->v || mir_tags_have(kept, (*at)->key))
			at = &(*at)->sib;
		else
			*at = (*at)->sib;
	}
}

int mir_edit_hide(struct mir_edit *e, struct dm_config_node *lv)
{
	static const char *const kept[] = { "READ", "WRITE", "WRITE_LOCKED", NULL };

	mir_edit_strip(lv);
	return mir_edit_filter(e, lv, kept, true);
}

/* As lvm makes ids: 32 characters in groups of 6-4-4-4-4-4-6. */
static int id_new(char id[MIR_UUID_BYTES])
{
	static const char chars[] =
		"0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
	unsigned char random[38];

	CM_ASSERT(sizeof(random) < MIR_UUID_BYTES);
	if (getrandom(random, sizeof(random), 0) != sizeof(random))
		return -EAGAIN;
	for (size_t i = 0; i < sizeof(random); i++)
		id[i] = i % 5 == 1 && i > 1 && i < 32 ? '-' :
							chars[random[i] % (sizeof(chars) - 1)];
	id[sizeof(random)] = '\0';
	return 0;
}

int mir_edit_id_renew(struct mir_edit *e, struct dm_config_node *lv)
{
	char *id = dm_pool_alloc(e->src.mem, MIR_UUID_BYTES);

	if (!id)
		return -ENOMEM;
	if (id_new(id)) {
		cm_err_set(e->src.err, "no random numbers for the id of a new logical volume");
		return -EAGAIN;
	}
	mir_edit_child(lv, "id", true)->v->v.str = id;
	return 0;
}

/* mir_from_text() has found all of this in the same text. */
static void find_mirror(struct mir_edit *e)
{
	const struct dm_config_node *seg;

	e->lvs = mir_edit_child(e->src.vg, "logical_volumes", false);
	e->lv = mir_edit_child(e->lvs, e->mir->lv_name, false);
	if (e->mir->is_plain)
		return;
	seg = mir_edit_child(e->lv, "segment1", false);
	e->leg = mir_edit_child(e->lvs, e->mir->leg[e->mir->leg_count - 1].lv_name, false);
	e->count = mir_edit_child(seg, "mirror_count", true);
	e->list_end = mir_edit_child(seg, "mirrors", true)->v;
	while (e->list_end->next)
		e->list_end = e->list_end->next;
}

/* Keys that need quotes lose them in writing: what cannot be read again is not given out. */
static int check_text(struct mir_edit *e, const char *text)
{
	MIR_AUTO *mir = NULL;
	int r = mir_any_from_text(text, e->src.vg_name, e->mir->lv_name, &mir, e->src.err);

	if (r) {
		cm_err_wrap(e->src.err, "changed metadata of %s", e->mir->lv_name);
		return r == -ENOMEM ? r : -EBADMSG;
	}
	return 0;
}

/*
 * Our logs say what is in sync. In the metadata the word stays for good, and makes stock lvm call
 * all of it in sync whenever it makes the mirror longer (hazard L14).
 */
static int notsynced_drop(struct mir_edit *e)
{
	static const char *const word[] = { "NOTSYNCED", NULL };
	struct dm_config_node *mirror = mir_edit_child(e->lvs, e->mir->lv_name, false);

	return mirror ? mir_edit_filter(e, mirror, word, false) : 0;
}

int mir_edit_lock_type_check(struct mir_edit *e)
{
	if (!strcmp(e->mir->lock_type, "none") || !strcmp(e->mir->lock_type, "dlm"))
		return 0;
	cm_err_set(e->src.err, "volume group %s has lock type %s: changing legs and logs "
		   "requires dlm", e->src.vg_name, e->mir->lock_type);
	return -ENOTSUP;
}

static int edit_text(struct mir_edit *e, mir_edit_fn *fn, const void *arg, char **out)
{
	char *text;
	int r = mir_src_open(&e->src, e->tree) ?: mir_edit_lock_type_check(e);

	if (r)
		return r;
	find_mirror(e);
	r = fn(e, arg);
	if (!r)
		r = notsynced_drop(e);
	if (r)
		return r;
	text = metadata_print(e->tree, true);
	r = text ? check_text(e, text) : -ENOMEM;
	if (r)
		free(text);
	else
		*out = text;
	return r;
}

static int run_on(const char *text, const struct mir *mir, mir_edit_fn *fn, const void *arg,
		  char **out, struct cm_errmsg *err)
{
	CONFIG_AUTO *tree = metadata_parse(text);
	struct mir_edit e = { { .vg_name = mir->vg_name, .err = err }, .tree = tree, .mir = mir };

	cm_err_set(err, "out of memory");
	if (!tree)
		return -ENOMEM;
	e.src.mem = tree->mem;
	return edit_text(&e, fn, arg, out);
}

int mir_edit_run(const char *text, const char *vg_name, const char *lv_name, mir_edit_fn *fn,
		 const void *arg, char **out, struct cm_errmsg *err)
{
	MIR_AUTO *mir = NULL;

	return mir_from_text(text, vg_name, lv_name, &mir, err) ?:
	       run_on(text, mir, fn, arg, out, err);
}

int mir_edit_run_any(const char *text, const char *vg_name, const char *lv_name, mir_edit_fn *fn,
		     const void *arg, char **out, struct cm_errmsg *err)
{
	MIR_AUTO *mir = NULL;

	return mir_any_from_text(text, vg_name, lv_name, &mir, err) ?:
	       run_on(text, mir, fn, arg, out, err);
}
