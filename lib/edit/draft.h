/* SPDX-License-Identifier: GPL-2.0-only */
/* draft.h - a metadata text that goes through several edits of one LV. */
#ifndef CM_DRAFT_H
#define CM_DRAFT_H

#include <errno.h>

#include "lib/metadata/mir.h"

struct draft {
	const char *vg, *lv;
	char *text, *edited;
	struct mir *mir;	/* as @text has it */
	struct cm_errmsg err;
};

/* Copies @text. Errors as mir_any_from_text(). Close it in any case. */
int draft_open(struct draft *draft, const char *text, const char *vg, const char *lv) CM_MUST_CHECK;
void draft_close(struct draft *draft);

/* @r is the result of an edit of @text into @edited. -EALREADY is no error. */
int draft_advance(struct draft *draft, int r) CM_MUST_CHECK;
#define DRAFT_EDIT(d, edit, ...) \
	draft_advance(d, edit((d)->text, (d)->vg, (d)->lv, ##__VA_ARGS__, &(d)->edited, &(d)->err))

#endif
