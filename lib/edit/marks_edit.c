/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/marks_edit.h"

#include <errno.h>
#include <string.h>

#include "lib/edit/mir_edit_int.h"

struct step_range {
	const struct stale_step *first, *end;
};

static int step_apply(struct mir_edit *e, const struct stale_step *step)
{
	struct dm_config_node *lv = mir_edit_child(e->lvs, step->lv, false);
	char *words = dm_pool_strdup(e->src.mem, step->words);
	int r = words ? 0 : -ENOMEM;

	CM_ASSERT(lv);
	while (!r && words) {
		const char *word = strsep(&words, "\t");

		if (!strncmp(word, "--addtag=", 9) || !strncmp(word, "--deltag=", 9))
			r = mir_edit_word_set(e, lv, "tags", word + 9, word[2] == 'a');
		else if (!strncmp(word, "-k", 2))
			r = mir_edit_word_set(e, lv, "flags", "ACTIVATION_SKIP", word[2] == 'y');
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

	return mir_edit_run_any(text, vg_name, first->lv, steps_apply, &range, out, err);
}
