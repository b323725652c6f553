/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_replace.c - lvconvert --replace of a live mirror.
 *
 * Lost sub-LVs are replaced as in a repair. A working leg is removed only when its replacement is
 * in sync. Until then a tag records the number of legs, so that the command can be repeated.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/mirror/leg_source.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/types/mirror/cmlvm_convert.h"
#include "tools/cmlvm/types/mirror/cmlvm_newlegs.h"
#include "tools/cmlvm/types/mirror/cmlvm_progress.h"
#include "tools/cmlvm/types/mirror/cmlvm_source.h"

struct replace {
	struct convert *convert;
	struct mirror_states states;
	struct args old_pv;		/* UUIDs */
};

/* ---- what is to be replaced; masks are of mir_sub_at() ---- */

static int old_pvs_find(struct replace *r)
{
	const struct opts *opts = r->convert->opts;
	const char *vg = r->convert->lv.vg;
	const struct vg_model *model = metadata_model(vg, opts);

	for (size_t i = 0; model && i < opts->given_count; i++) {
		const char *word = opts->given[i].value;
		size_t before = r->old_pv.count;

		if (strcmp(opts->given[i].name, "replace") != 0)
			continue;
		for_each_pv(pv, model)
			if (!strcmp(word, pv->uuid) ||
			    resolve_pv_matches(word, pv->path, vg_model_pv_tags(model, pv))) {
				args_add(&r->old_pv, pv->uuid);
				args_add(&r->convert->legs.failed_pv, pv->path);
			}
		if (r->old_pv.count > before)
			continue;
		(void)fprintf(stderr, "  Physical Volume \"%s\" not found in Volume Group \"%s\". "
			      "Name a missing PV by its UUID or a tag.\n", word, vg);
		return STOCK_FAILED;
	}
	return model ? STOCK_OK : STOCK_FAILED;
}

static uint32_t old_subs(const struct replace *r)
{
	uint32_t subs = 0;

	for (uint32_t i = 0; i < mir_sub_count(r->states.mir); i++)
		for (size_t pv = 0; pv < r->old_pv.count; pv++)
			if (mir_sub_uses_pv(mir_sub_at(r->states.mir, i), r->old_pv.word[pv]))
				subs |= 1U << i;
	return subs;
}

static uint32_t old_legs(const struct replace *r)
{
	return old_subs(r) & (leg_bit(r->states.mir->leg_count) - 1);
}

static uint32_t old_lost(const struct replace *r)
{
	const struct leg_view *view = &r->states.view;
	const struct mir *mir = r->states.mir;

	return old_subs(r) & (leg_subs(mir, leg_view_down(view)) | leg_subs_unusable(mir, view));
}

/* ---- the tag ---- */

/* The number of legs in @tag if it names one of @legs, else 0. */
static unsigned int tag_parse(const char *tag, const struct mir *mir, uint32_t legs)
{
	unsigned long count;
	char *uuid;

	if (strncmp(tag, MIR_TAG_REPLACE, strlen(MIR_TAG_REPLACE)) != 0)
		return 0;
	count = strtoul(tag + strlen(MIR_TAG_REPLACE), &uuid, 10);
	for_each_leg(nr, legs)
		if (count <= MIR_LEGS_MAX && *uuid == '_' && !strcmp(uuid + 1, mir->leg[nr].uuid))
			return (unsigned int)count;
	return 0;
}

/* How many replacements has an earlier run added? */
static unsigned int added_count(const struct replace *r)
{
	const struct mir *mir = r->states.mir;
	unsigned int before = 0;

	for (uint32_t i = 0; i < mir->tag_count; i++)
		if (tag_parse(mir->tag[i], mir, old_legs(r)) > before)
			before = tag_parse(mir->tag[i], mir, old_legs(r));
	return before && before < mir->leg_count ? mir->leg_count - before : 0;
}

static unsigned int needed_count(const struct replace *r)
{
	unsigned int count = (unsigned int)__builtin_popcount(old_legs(r));

	return count > added_count(r) ? count - added_count(r) : 0;
}

static int tag_change(const struct replace *r, const char *verb, const char *tag)
{
	ARGS_AUTO option = {};

	if (opts_has(r->convert->opts, "test"))
		return STOCK_OK;
	args_addf(&option, "--%stag=%s", verb, tag);
	return act_stock("lvchange", option.word[0], &r->convert->lv, r->convert->opts);
}

/* One for each, because any of them may fail and be removed first. */
static int old_legs_tag(const struct replace *r, const char *verb)
{
	char tag[sizeof(MIR_TAG_REPLACE) + 12 + MIR_UUID_BYTES];
	const struct mir *mir = r->states.mir;
	int code = STOCK_OK;

	for_each_leg(nr, old_legs(r)) {
		(void)snprintf(tag, sizeof(tag), MIR_TAG_REPLACE "%u_%s",
			       mir->leg_count - added_count(r), mir->leg[nr].uuid);
		if (code == STOCK_OK)
			code = tag_change(r, verb, tag);
	}
	return code;
}

/* Removes the tags whose legs are gone. */
static int tags_remove(struct replace *r)
{
	const struct mir *mir = r->states.mir;
	int code = STOCK_OK;

	for (uint32_t i = 0; code == STOCK_OK && i < mir->tag_count; i++)
		if (!strncmp(mir->tag[i], MIR_TAG_REPLACE, strlen(MIR_TAG_REPLACE)) &&
		    !tag_parse(mir->tag[i], mir, leg_bit(mir->leg_count) - 1))
			code = tag_change(r, "del", mir->tag[i]);
	return code;
}

/* ---- the steps, each of which may find its work done ---- */

static int step_end(struct replace *r, int code)
{
	return code == STOCK_OK ? repair_reread(r->convert, &r->states) : code;
}

static int legs_remove(struct replace *r, uint32_t legs)
{
	const struct convert *c = r->convert;
	ARGS_AUTO leaving = {};
	int rc;

	for_each_leg(nr, legs)
		args_add(&leaving, r->states.mir->leg[nr].lv_name);
	rc = edit_commit(&c->lv, c->opts, (struct lv_change){
		.leave = args_tabbed(&leaving), .wants_sync = true,
		.is_replace = true, .is_test = opts_has(c->opts, "test") });
	return step_end(r, rc ? STOCK_FAILED : STOCK_OK);
}

/* A command that lacks space must not leave the legs in another order. */
static int space_check(struct replace *r)
{
	struct convert *c = r->convert;
	struct newlegs new;
	int code;

	repair_avoid(c, r->states.mir, old_legs(r));
	code = newlegs_plan(&c->lv, &c->legs, needed_count(r), false, c->opts, &new);
	newlegs_free(&new);
	return code;
}

static int dropped_restore(struct replace *r)
{
	if (!r->convert->has_dropped)
		return STOCK_OK;
	return step_end(r, repair_restore_dropped(r->convert, &r->states));
}

/* The old legs may be damaged, so they must not be the source for the new ones. */
static int source_choose(struct replace *r)
{
	const struct convert *c = r->convert;
	uint32_t working = old_legs(r) & ~old_lost(r);

	if (!working || !needed_count(r))
		return STOCK_OK;
	if (!old_lost(r) && leg_source_staying(leg_bit(r->states.mir->leg_count) - 1, working) &&
	    space_check(r) != STOCK_OK)
		return STOCK_FAILED;
	return step_end(r, source_avoid(&c->lv, c->opts, r->states.mir, working));
}

static int lost_replace(struct replace *r)
{
	uint32_t lost = old_lost(r);

	if (!lost)
		return STOCK_OK;
	if (old_legs(r) & lost ? needed_count(r) : r->states.mir->log_count == 1)
		return step_end(r, repair_replace_lost(r->convert, &r->states, lost));
	if (!opts_has(r->convert->opts, "test"))
		states_fail_unreadable(&r->states);
	if (!(old_legs(r) & lost))	/* a separate copy, which the next step moves */
		return STOCK_OK;
	/* The old leg has failed since its replacement was added. */
	r->convert->plan.copies = true;
	return legs_remove(r, old_legs(r) & lost);
}

/* A single log, or a copy that lies beside no leg. */
static int log_replace(struct replace *r)
{
	struct convert *c = r->convert;
	struct lv_change change = { .kind = NULL };
	struct newlegs new;
	int code;

	if (!(old_subs(r) & ~leg_subs(r->states.mir, old_legs(r))))
		return STOCK_OK;
	code = newlegs_plan(&c->lv, &c->legs, 0, true, c->opts, &new);
	if (code == STOCK_OK && r->states.mir->log_count > 1) {
		change.needs_log_copies = true;
		change.log_pvs = new.make.word[new.make.count - 1];
	} else if (code == STOCK_OK) {
		change.make = args_tabbed(&new.make);
		change.log = new.log.word[0];
	}
	if (code == STOCK_OK && !opts_has(c->opts, "test") && edit_commit(&c->lv, c->opts, change))
		code = STOCK_FAILED;
	newlegs_free(&new);
	return step_end(r, code);
}

static int legs_add(struct replace *r)
{
	const struct mir *mir = r->states.mir;
	struct convert *c = r->convert;
	int code;

	c->plan.new_leg_count = needed_count(r);
	if (!c->plan.new_leg_count)
		return STOCK_OK;
	repair_avoid(c, mir, old_legs(r));
	code = old_legs_tag(r, "add");
	if (code != STOCK_OK)
		return code;
	code = convert_adopt_run(c);
	if (repair_reread(c, &r->states) != STOCK_OK)
		return STOCK_FAILED;
	if (code != STOCK_OK && !added_count(r))
		(void)old_legs_tag(r, "del");
	return code;
}

static int legs_finish(struct replace *r)
{
	const struct convert *c = r->convert;
	uint64_t done, all;
	int code;

	if (!old_legs(r) || opts_has(c->opts, "test"))
		return STOCK_OK;
	if (opts_has(c->opts, "background") &&
	    (c->plan.new_leg_count || (vg_lv_sync(&c->lv, &done, &all) && done != all)))
		return STOCK_OK;
	code = step_end(r, progress_wait(&c->lv, progress_interval_s(c->opts)));
	if (code != STOCK_OK || !old_legs(r))
		return code;
	if (!needed_count(r))
		return legs_remove(r, old_legs(r));
	(void)fprintf(stderr, "  The legs of %s/%s changed during the command: try again.\n",
		      c->lv.vg, c->lv.lv);
	return STOCK_FAILED;
}

static int replace(struct replace *r)
{
	static int (*const steps[])(struct replace *) = {
		dropped_restore, source_choose, lost_replace, log_replace, source_choose, legs_add,
		legs_finish, tags_remove,
	};
	const struct vg_lv *lv = &r->convert->lv;
	bool had_work = old_subs(r) || r->convert->has_dropped;
	int code = STOCK_OK;

	if (r->states.mir->move || r->states.mir->leg_count + needed_count(r) > MIR_LEGS_MAX) {
		(void)fprintf(stderr, "  Cannot replace legs of %s/%s: %s.\n", lv->vg, lv->lv,
			      r->states.mir->move ? "wait for pvmove, or run pvmove --abort" :
			      "with the new ones it would have too many, so remove one first");
		return STOCK_FAILED;
	}
	for (size_t i = 0; code == STOCK_OK && i < CM_ARRAY_COUNT(steps); i++)
		code = steps[i](r);
	if (code != STOCK_OK || opts_has(r->convert->opts, "test"))
		return code;
	(void)printf("  %s/%s %s.\n", lv->vg, lv->lv,
		     !had_work ? "does not contain devices specified to replace" :
		     old_subs(r) ? "keeps its old leg until you repeat this command" :
				   "no longer uses the replaced devices");
	return STOCK_OK;
}

int replace_check(const struct convert *c)
{
	struct convert trial = { .opts = c->opts, .lv = c->lv };
	struct replace r = { .convert = &trial };
	int code = old_pvs_find(&r);

	args_free(&r.old_pv);
	legs_free(&trial.legs);
	return code;
}

int replace_run(struct convert *c)
{
	struct replace r = { .convert = c };
	int code = old_pvs_find(&r);

	if (code == STOCK_OK)
		code = repair_reread(c, &r.states);
	if (code == STOCK_OK)
		code = replace(&r);
	args_free(&r.old_pv);
	mir_free(r.states.mir);
	return code;
}
