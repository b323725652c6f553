/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_tags.c - edits of an LV's tags. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/edit/mir_edit_int.h"
#include "lib/mirror/redundancy.h"

#define TAG_BYTES (sizeof(REDUNDANCY_TAG) + 10)

void mir_edit_tag_drop(struct dm_config_node *lv, const char *tag)
{
	struct dm_config_node *tags = mir_edit_child(lv, "tags", true);

	for (struct dm_config_value **at = tags ? &tags->v : NULL; at && *at; at = &(*at)->next) {
		if ((*at)->type != DM_CFG_STRING || strcmp((*at)->v.str, tag) != 0)
			continue;
		if (tags->v->next)
			*at = (*at)->next;
		else
			mir_edit_value_drop(lv, "tags");
		return;
	}
}

int mir_edit_word_set(struct mir_edit *e, struct dm_config_node *lv, const char *key,
		      const char *word, bool is_wanted)
{
	struct dm_config_node *list = mir_edit_parse(e, "list=[\"word\"]");
	struct dm_config_value *old, **end;

	if (!list)
		return -ENOMEM;
	list->v->v.str = word;
	end = is_wanted ? &list->v->next : &list->v;
	old = mir_src_list(lv, key) ? mir_edit_child(lv, key, true)->v : NULL;
	for (; old; old = old->next) {
		if (old->type == DM_CFG_STRING && !strcmp(old->v.str, word))
			continue;
		*end = old;
		end = &old->next;
	}
	*end = NULL;
	mir_edit_value_drop(lv, key);
	if (!list->v)
		return 0;
	dm_config_value_set_format_flags(list->v, DM_CONFIG_VALUE_FMT_COMMON_ARRAY);
	list->key = key;
	list->parent = lv;
	list->sib = lv->child;
	lv->child = list;
	return 0;
}

int mir_edit_tag_add(struct mir_edit *e, struct dm_config_node *lv, const char *tag)
{
	return mir_edit_word_set(e, lv, "tags", tag, true);
}

static int words_set(struct mir_edit *e, const void *arg)
{
	int r = 0;

	for (const struct lv_word *at = arg; !r && at->list; at++)
		r = mir_edit_word_set(e, e->lv, at->list, at->word, at->is_wanted);
	return r;
}

int mir_edit_lv_words(const char *text, const char *vg_name, const char *lv_name,
		      const struct lv_word *words, char **out, struct cm_errmsg *err)
{
	return mir_edit_run_any(text, vg_name, lv_name, words_set, words, out, err);
}

static int wanted_set(struct mir_edit *e, const void *tag)
{
	char old[TAG_BYTES];

	(void)snprintf(old, sizeof(old), REDUNDANCY_TAG "%u", redundancy_of(e->mir).legs_wanted);
	mir_edit_tag_drop(e->lv, old);
	return mir_edit_tag_add(e, e->lv, tag);
}

int mir_edit_legs_wanted(const char *text, const char *vg_name, const char *lv_name, uint32_t legs,
			 char **out, struct cm_errmsg *err)
{
	char tag[TAG_BYTES];

	(void)snprintf(tag, sizeof(tag), REDUNDANCY_TAG "%u", legs);
	return mir_edit_run(text, vg_name, lv_name, wanted_set, tag, out, err);
}

static int resync_tags_set(struct mir_edit *e, const void *)
{
	const char *stale = mir_src_join(&e->src, STALE_TAG_LEG, e->mir->leg[0].uuid);

	if (!stale)
		return -ENOMEM;
	mir_edit_tag_drop(e->lv, stale);
	mir_edit_tag_drop(e->lv, MIR_TAG_CREATING);
	return e->mir->is_new ? 0 : mir_edit_tag_add(e, e->lv, MIR_TAG_NEW);
}

int mir_edit_for_resync(const char *text, const char *vg_name, const char *lv_name, char **out,
			struct cm_errmsg *err)
{
	return mir_edit_run(text, vg_name, lv_name, resync_tags_set, NULL, out, err);
}

int mir_edit_stale_tags_add(struct mir_edit *e, uint32_t legs)
{
	int r = 0;

	for (uint32_t i = 0; !r && i < e->mir->leg_count; i++) {
		const char *tag = mir_src_join(&e->src, STALE_TAG_LEG, e->mir->leg[i].uuid);

		if (legs & 1U << i)
			r = tag ? mir_edit_tag_add(e, e->lv, tag) : -ENOMEM;
	}
	return r;
}

static int stale_tags_add(struct mir_edit *e, const void *legs)
{
	return mir_edit_stale_tags_add(e, *(const uint32_t *)legs);
}

int mir_edit_mark_stale(const char *text, const char *vg_name, const char *lv_name, uint32_t legs,
			char **out, struct cm_errmsg *err)
{
	return mir_edit_run(text, vg_name, lv_name, stale_tags_add, &legs, out, err);
}
