/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/draft.h"

#include <stdlib.h>
#include <string.h>

int draft_open(struct draft *draft, const char *text, const char *vg, const char *lv)
{
	*draft = (struct draft){ .vg = vg, .lv = lv, .edited = strdup(text),
				 .err = { "out of memory" } };
	return draft_advance(draft, draft->edited ? 0 : -ENOMEM);
}

void draft_close(struct draft *draft)
{
	free(draft->text);
	mir_free(draft->mir);
	draft->mir = NULL;
}

int draft_advance(struct draft *draft, int r)
{
	if (r)
		return r == -EALREADY ? 0 : r;
	draft_close(draft);
	draft->text = draft->edited;
	return mir_any_from_text(draft->text, draft->vg, draft->lv, &draft->mir, &draft->err);
}
