/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/marks_edit.h"

#include <errno.h>
#include <string.h>

#include "lib/edit/mir_edit_int.h"

struct step_range {
	const struct stale_step *first, *end;
};

/* Adds @word to the list @key of @lv, or removes it. */
static int word_set(struct mir_edit *e, struct dm_config_node *lv, const char *key,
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

static int step_apply(struct mir_edit *e, const struct stale_step *step)
{
	struct dm_config_node *lv = mir_edit_child(e->lvs, step->lv, false);
	char *words = dm_pool_strdup(e->src.mem, step->words);
	int r = words ? 0 : -ENOMEM;

	CM_ASSERT(lv);
	while (!r && words) {
		const char *word = strsep(&words, "\t");

		if (!strncmp(word, "--addtag=", 9) || !strncmp(word, "--deltag=", 9))
			r = word_set(e, lv, "tags", word + 9, word[2] == 'a');
		else if (!strncmp(word, "-k", 2))
			r = word_set(e, lv, "flags", "ACTIVATION_SKIP", word[2] == 'y');
		else
			CM_ASSERT(*word != '-');
	}
	return r;
}

static int steps_apply(struct mir_edit *e, const void *arg)
{
	const struct step_range *range = arg;
	int r = 0;

	for (const struct stale_step *at = range->first; !r && at != range->end; at = at->next)
		r = step_apply(e, at);
	return r;
}

int marks_edit(const char *text, const char *vg_name, const struct stale_step *first,
	       const struct stale_step *end, char **out, struct cm_errmsg *err)
{
	const struct step_range range = { first, end };
	struct mir *mir = NULL;
	int r = mir_any_from_text(text, vg_name, first->lv, &mir, err);

	if (!r)
		r = mir_edit_run_on(text, mir, steps_apply, &range, out, err);
	mir_free(mir);
	return r;
}
