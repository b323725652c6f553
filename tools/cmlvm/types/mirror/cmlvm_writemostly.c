/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_writemostly.c - lvchange --writemostly, which stock lvm offers for raid1 only. */
#include "tools/cmlvm/types/mirror/cmlvm_writemostly.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/mirror/read_policy.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_domains.h"
#include "tools/cmlvm/types/mirror/cmlvm_legs.h"

struct plan {
	const struct vg_lv *lv;
	struct legs legs;
	struct args old_tags;
	char tag[MIR_LEGS_MAX][sizeof(READ_POLICY_TAG) + MIR_UUID_BYTES];
	bool is_wanted[MIR_LEGS_MAX];
};

static bool leg_is_on(const struct legs *legs, unsigned int leg, const char *path)
{
	for (size_t i = leg ? legs->pv_end[leg - 1] : 0; i < legs->pv_end[leg]; i++)
		if (*path == '@' ? domains_pv_has_tag(legs->leg_pv.word[i], path + 1) :
				   resolve_is_same_device(legs->leg_pv.word[i], path))
			return true;
	return false;
}

/* Only a final ":y", ":n" or ":t" is a suffix: names in /dev/disk/by-path have colons, too. */
static int argument_apply(struct plan *plan, const char *value)
{
	char *path = cmlvm_strdup(value), *colon = strrchr(path, ':'), how = 'y';
	int code = STOCK_FAILED;

	if (colon && strlen(colon) == 2 && strchr("ynt", colon[1])) {
		how = colon[1];
		*colon = '\0';
	}
	for (unsigned int i = 0; i < plan->legs.leg_count; i++) {
		if (!leg_is_on(&plan->legs, i, path))
			continue;
		plan->is_wanted[i] = how == 't' ? !plan->is_wanted[i] : how == 'y';
		code = STOCK_OK;
	}
	if (code != STOCK_OK)
		fprintf(stderr, "  --writemostly: %s/%s has no leg on %s. Name a PV, optionally "
			"followed by :y, :n or :t.\n", plan->lv->vg, plan->lv->lv, path);
	free(path);
	return code;
}

/* Tags of legs that the mirror no longer has go, too. */
static int tags_commit(const struct plan *plan, const struct opts *opts)
{
	ARGS_AUTO words = args_of("lvchange"), wanted = {};
	int code = STOCK_OK;

	for (unsigned int i = 0; i < plan->legs.leg_count; i++) {
		if (!plan->is_wanted[i])
			continue;
		args_add(&wanted, plan->tag[i]);
		args_addf(&words, "--addtag=%s", plan->tag[i]);
	}
	for (size_t i = 0; i < plan->old_tags.count; i++)
		if (!strncmp(plan->old_tags.word[i], READ_POLICY_TAG, strlen(READ_POLICY_TAG)) &&
		    !args_hold(&wanted, plan->old_tags.word[i]))
			args_addf(&words, "--deltag=%s", plan->old_tags.word[i]);
	if (wanted.count == plan->legs.leg_count) {
		fprintf(stderr, "  --writemostly: at least one leg of %s/%s must remain for "
			"reading.\n", plan->lv->vg, plan->lv->lv);
		code = STOCK_FAILED;
	} else if (words.count > 1) {
		opts_emit_only(opts, "autobackup test " OPTS_EVERYWHERE, &words);
		args_addf(&words, "%s/%s", plan->lv->vg, plan->lv->lv);
		code = stock_run(&words, NULL, NULL);
		stock_messages_print(STOCK_SHOW_ALL);
	}
	return code;
}

static int plan_read(struct plan *plan, const struct opts *opts)
{
	struct opts no_pvs = *opts;	/* lvchange's arguments are LVs */
	const struct vg_model *model;
	int code;

	no_pvs.positional_count = 0;
	(void)domains_load(plan->lv->vg, opts);
	code = legs_read(plan->lv, &no_pvs, &plan->legs);
	model = code == STOCK_OK ? metadata_model(plan->lv->vg, opts) : NULL;
	if (!model)
		return STOCK_FAILED;
	CM_ASSERT(plan->legs.leg_count <= MIR_LEGS_MAX);
	args_split(&plan->old_tags, vg_model_lv_tags(model, vg_model_lv(model, plan->lv->lv)), ",");
	for (unsigned int i = 0; i < plan->legs.leg_count; i++) {
		(void)snprintf(plan->tag[i], sizeof(plan->tag[i]), READ_POLICY_TAG "%s",
			       lv_uuid(vg_model_lv(model, plan->legs.leg_lv.word[i])));
		plan->is_wanted[i] = args_hold(&plan->old_tags, plan->tag[i]);
	}
	return code;
}

int writemostly_change(const struct vg_lv *lv, const struct opts *opts)
{
	struct plan plan = { .lv = lv };
	int code = plan_read(&plan, opts);

	for (size_t i = 0; code == STOCK_OK && i < opts->given_count; i++)
		if (strstr(opts->given[i].name, "writemostly"))
			code = argument_apply(&plan, opts->given[i].value);
	if (code == STOCK_OK)
		code = tags_commit(&plan, opts);
	args_free(&plan.old_tags);
	legs_free(&plan.legs);
	return code;
}
