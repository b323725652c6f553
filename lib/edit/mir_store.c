/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/mir_store.h"

#include <stdlib.h>

#include "lib/edit/draft.h"
#include "lib/edit/log_size.h"
#include "lib/edit/mir_edit_int.h"

#define REGION_SECT	4096U	/* LVM's default */
#define REGION_MIN_SECT	8U

/* They have the extents of the first one, which makes mir_edit_spread() place them all. */
static int legs_clone(struct mir_edit *e, const void *legs)
{
	int r = mir_edit_tag_add(e, e->lv, MIR_TAG_NEW);

	for (uint32_t nr = 1; !r && nr < *(const uint32_t *)legs; nr++) {
		r = mir_edit_leg_clone(e, e->leg, nr);
		if (r)
			break;
		e->leg = e->leg->sib;
		r = mir_edit_leg_list(e, e->leg->key);
	}
	return r;
}

static uint32_t region_choose(uint64_t len_sect)
{
	uint32_t region_sect = REGION_SECT;

	while (region_sect > REGION_MIN_SECT && region_sect > len_sect)
		region_sect /= 2;
	return log_size_region(len_sect, region_sect);
}

int mir_edit_store(const char *text, const char *vg_name, const char *name, uint32_t legs,
		   struct spread_request request, char **out, struct cm_errmsg *err)
{
	static const struct lv_word done[] = { { "tags", MIR_TAG_NEW, false }, { 0 } };
	struct draft d;
	int r = draft_open(&d, text, vg_name, name);

	request.allows_missing = request.leaves_log_room = request.named.is_new = true;
	if (!r)
		r = DRAFT_EDIT(&d, mir_edit_wrap, region_choose(d.mir->len_sect));
	if (!r)
		r = DRAFT_EDIT(&d, mir_edit_run, legs_clone, &legs);
	if (!r)
		r = DRAFT_EDIT(&d, mir_edit_spread, &request);
	if (!r && mir_check_complete(d.mir, &d.err))
		r = DRAFT_EDIT(&d, mir_edit_present_first);
	if (!r)
		r = DRAFT_EDIT(&d, mir_edit_log_copies, &request.named);
	if (!r)
		r = DRAFT_EDIT(&d, mir_edit_lv_words, done);
	if (!r) {
		*out = d.text;
		d.text = NULL;
	}
	*err = d.err;
	draft_close(&d);
	return r;
}
