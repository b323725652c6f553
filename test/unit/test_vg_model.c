/* SPDX-License-Identifier: GPL-2.0-only */
/* The model of a VG, and what is derived from it: discards, edits and the shadow's text. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/mir_edit.h"
#include "lib/metadata/discards.h"
#include "lib/metadata/shadow_text.h"
#include "test/lib/tap.h"
#include "test/unit/vg_text.h"

#define TAG(pv) DISCARD_TAG #pv "00000-0000-0000-0000-0000-0000-000000"
#define QUOTED(word) "\"" word "\""

static struct cm_errmsg err;

static void test_model(void)
{
	struct vg_model *model = vg_model_parse(VG_TEXT(QUOTED("MISSING"), ""), "v", &err);

	OK(!model->is_partial, "a tag named MISSING is no missing PV");
	IS_STR(vg_model_lv_tags(model, vg_model_lv(model, "a")), "x,y", "tags");
	IS_INT(vg_model_lv_bytes(model, vg_model_lv(model, "a")), 8 << 20, "size");
	IS_INT(vg_model_pv_free(model, &model->pvs->pv[3]), 8, "free extents");
	OK(!vg_model_lv(model, "b"), "an unknown LV");
	vg_model_free(model);
	model = vg_model_parse(VG_TEXT("", QUOTED("MISSING")), "v", &err);
	OK(model->is_partial && !vg_model_pv_free(model, &model->pvs->pv[3]), "a missing PV");
	vg_model_free(model);
	OK(!vg_model_parse(VG_TEXT("", ""), "w", &err), "another VG");
}

static void test_discards(void)
{
	const char *text = VG_TEXT(QUOTED(TAG(3) ":0+9"), QUOTED("MISSING"));
	struct vg_model *model = vg_model_parse(text, "v", &err);
	struct mir *mir = NULL;
	char *words;

	CM_ASSERT(!mir_from_text(text, "v", "a", &mir, &err));
	words = discards_command(mir, model->pvs, true);
	IS_STR(words, "vgchange\tv\t--addtag=" TAG(3) ":3+2", "what an absent PV is owed");
	free(words);
	OK(!discards_are_due(model) && !discards_issue(text, "v", NULL), "it waits for the PV");
	OK(!discards_issue(VG_TEXT(QUOTED(TAG(3) ":0+9"), ""), "v", NULL), "a failure keeps it");
	words = discards_issue(VG_TEXT(QUOTED(TAG(9) ":0+9"), ""), "v", NULL);
	IS_STR(words, "vgchange\tv\t--deltag=" TAG(9) ":0+9", "a removed PV is owed nothing");
	free(words);
	mir_free(mir);
	vg_model_free(model);
}

static void test_words(void)
{
	const struct lv_word words[] = {
		{ "tags", "x", false }, { "flags", "NOAUTOACTIVATE", true }, { 0 },
	};
	struct mir *mir = NULL;
	char *text = NULL;

	CM_ASSERT(!mir_edit_lv_words(VG_TEXT("", ""), "v", "a", words, &text, &err));
	CM_ASSERT(!mir_from_text(text, "v", "a", &mir, &err));
	OK(mir->tag_count == 1 && **mir->tag == 'y' && !mir->may_autoactivate, "tags and flags");
	mir_free(mir);
	free(text);
}

static void test_reservation(void)
{
	const char *real = "v {\npr = [ \"require\" ]\nextent_size = 8\n}";
	char *text = strdup(real);

	CM_ASSERT(!shadow_text_set_reservation(&text, ""));
	IS_STR(text, "v {\nextent_size = 8\n}", "the shadow needs no reservation");
	CM_ASSERT(!shadow_text_set_reservation(&text, real));
	IS_STR(text, real, "the VG still does");
	free(text);
}

static void test_lv_limit(void)
{
	const char *real = "v {\nmax_lv = 12\nmax_pv = 3\n}";
	char *text = strdup(real);

	CM_ASSERT(!shadow_text_set_lv_limit(&text, SHADOW_NO_LV_LIMIT));
	IS_STR(text, "v {\nmax_lv = 0\nmax_pv = 3\n}", "the shadow has no limit of LVs");
	CM_ASSERT(!shadow_text_set_lv_limit(&text, real));
	IS_STR(text, real, "the VG keeps its own");
	IS_INT(shadow_text_set_lv_limit(&text, "v {}"), -EBADMSG, "and never loses it silently");
	free(text);
}

int main(void)
{
	test_model();
	test_discards();
	test_words();
	test_reservation();
	test_lv_limit();
	return tap_done();
}
