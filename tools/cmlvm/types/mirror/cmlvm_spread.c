/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_spread.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/edit/domain_edit.h"
#include "lib/metadata/shadow_vg.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_allocator.h"
#include "tools/cmlvm/ops/cmlvm_domains.h"
#include "tools/cmlvm/ops/cmlvm_resize_trial.h"
#include "tools/cmlvm/types/mirror/cmlvm_newlegs.h"
#include "tools/cmlvm/types/mirror/cmlvm_placement.h"
#include "tools/cmlvm/types/mirror/cmlvm_policy.h"

#define UNKNOWN_GROWTH	UINT32_MAX

static const char *policy_in_effect(const char *lv_alloc, const char *vg_alloc,
				    const struct opts *opts)
{
	const char *alloc = opts_value(opts, "alloc") ?: lv_alloc;

	if (opts_is(opts, "contiguous", "y"))
		return "contiguous";
	return strcmp(alloc, "inherit") ? alloc : vg_alloc;
}

static const char *policy_of(const struct legs *legs, const struct opts *opts)
{
	return policy_in_effect(legs->lv_alloc, legs->vg_alloc, opts);
}

static bool has_policy(const struct legs *legs, const struct opts *opts, const char *policy)
{
	return !strcmp(policy_of(legs, opts), policy);
}

static bool leg_is_beside(const struct legs *legs, unsigned int leg, const char *pv)
{
	for (size_t i = leg ? legs->pv_end[leg - 1] : 0; i < legs->pv_end[leg]; i++)
		if (domains_are_shared(legs->leg_pv.word[i], pv))
			return true;
	return false;
}

/* Only LVM knows what a percentage means, and how it rounds to stripes. */
static uint64_t growth_estimate(const struct legs *legs, const struct opts *opts)
{
	const char *value = resize_size(opts);
	uint64_t extents = resolve_extents(opts, legs->extent_bytes);

	if (*value == '-')
		return 0;
	if (strchr(value, '%') || !opts_has_any(opts, "size extents"))
		return UNKNOWN_GROWTH;
	if (*value != '+')
		extents -= MIN(extents, legs->extent_count);
	return MIN(extents, UNKNOWN_GROWTH - 1);
}

/* ---- creation ---- */

static bool legs_are_joined(const struct legs *legs)
{
	for (unsigned int leg = 0; leg + 1 < legs->leg_count; leg++)
		for (size_t later = legs->pv_end[leg]; later < legs->leg_pv.count; later++)
			if (leg_is_beside(legs, leg, legs->leg_pv.word[later]))
				return true;
	return false;
}

static bool has_sites(void)
{
	ARGS_AUTO sites = {};

	settings_list(SITE_TAGS, &sites);
	return sites.count;
}

/* A new mirror has the policy of its command, even if LVM has allocated it with another. */
static bool new_has_policy(const char *vg_alloc, const struct opts *opts, const char *policy)
{
	return !strcmp(policy_in_effect("inherit", vg_alloc, opts), policy);
}

bool spread_has_room(const struct vg_lv *lv, const struct opts *opts, uint32_t legs,
		     bool allows_missing)
{
	const struct vg_model *model = metadata_model(lv->vg, opts);
	struct spread_request request = { .allows_missing = allows_missing };
	ARGS_AUTO named = {};
	uint64_t extents;

	if (!model || !new_has_policy(model->alloc, opts, "normal") ||
	    has_sites() || settings_bool(SEPARATE_LOG, false) ||
	    strtoul(opts_value(opts, "stripes") ?: "1", NULL, 10) > 1 ||
	    resolve_unknown_pv(model, opts) || newlegs_named_pvs(lv, opts, &named) != STOCK_OK)
		return false;
	extents = resolve_extents(opts, model->src.extent_sect * 512);
	request.named.pv = (const char *const *)named.word;
	request.named.pv_count = (uint32_t)named.count;
	return extents && mir_spread_has_room(model, legs, extents, &request);
}

/*
 * Without domains or arrays, LVM's choice stands unless it joins two legs or could leave no room
 * for required log copies. It always stands if LVM has sites, which the edit does not know.
 */
static bool may_move_legs(const struct vg_lv *lv, const struct legs *legs, const struct opts *opts)
{
	if (new_has_policy(legs->vg_alloc, opts, "anywhere"))
		return false;
	if (domains_load(lv->vg, opts)->count || domains_arrays())
		return true;
	return !has_sites() && (legs_are_joined(legs) || opts_is(opts, "mirrorlog", "mirrored") ||
				vg_is_degraded(lv->vg, opts));
}

int spread_new(const struct vg_lv *lv, const struct opts *opts, struct spread_request request,
	       const char *text, char **edited, struct cm_errmsg *err)
{
	const struct args *domains = domains_load(lv->vg, opts);
	struct legs legs = { 0 };
	int r = -EALREADY;

	cm_err_set(err, "cannot read its layout");
	if (!domains || legs_read(lv, opts, &legs) != STOCK_OK) {
		r = -EIO;
	} else if (may_move_legs(lv, &legs, opts)) {
		request.leaves_log_room = request.allows_missing;
		request.arrays = domains_arrays();
		request.avoids_log = settings_bool(SEPARATE_LOG, false);
		request.is_contiguous = new_has_policy(legs.vg_alloc, opts, "contiguous");
		r = mir_edit_spread(text, lv->vg, lv->lv, &request, edited, err);
		/* Only declared domains limit a percentage, so LVM may have used every extent. */
		if (r == -ENOSPC && !domains->count &&
		    strchr(opts_value(opts, "extents") ?: "", '%'))
			r = -EALREADY;
	}
	if (r == -ENOSPC)
		cm_err_set(err, "%s; " DOMAINS_OVERRIDE, strdupa(err->text));
	legs_free(&legs);
	return r;
}

/* ---- extension ---- */

#define LEG_TAG		"cmirror_grow="	/* then the mirror's UUID, "_" and the number of a leg */

static char tag_prefix[sizeof(LEG_TAG) + MIR_UUID_BYTES];
static bool has_tags;

struct extension {
	const struct vg_lv *lv;
	struct opts *opts;
	struct legs legs;
	struct mir *mir;
	struct growth growth;
	struct args named;	/* the user's PVs, as in struct log_request */
	struct args ordered;	/* the LV, and a PV for each stripe of each leg */
	struct args tags;	/* the pairs of struct pv_tag_change */
};

static void cling_tags_set(struct opts *opts, const struct args *tags)
{
	ARGS_AUTO text = {};

	args_add(&text, "allocation/cling_tag_list=[");
	for (size_t i = 0; i < tags->count; i++)
		args_addf(&text, "%s\"@%s\"%c", text.word[i], tags->word[i],
			  i + 1 < tags->count ? ',' : ']');
	settings_override(opts, text.word[tags->count]);
}

/* Does a leg enter a domain in which another leg has or gets extents? */
static bool joins_legs(const struct legs *legs, const struct allocation *found)
{
	const struct lvm_allocation *end = found->area + found->count;
	unsigned int stripes = 1;

	for (const struct lvm_allocation *area = found->area; area < end; area++)
		stripes = MAX(stripes, area->index / legs->leg_count + 1);
	for (const struct lvm_allocation *area = found->area; area < end; area++) {
		unsigned int leg = area->index / stripes;

		if (leg_is_beside(legs, leg, area->pv))
			continue;
		for (unsigned int other = 0; other < legs->leg_count; other++)
			if (leg_is_beside(legs, other, area->pv))
				return true;
		for (const struct lvm_allocation *other = found->area; other < end; other++)
			if (other->index / stripes != leg &&
			    domains_are_shared(other->pv, area->pv))
				return true;
	}
	return false;
}

/* From the best to the worst. */
enum trial { LEGS_APART, ARRAY_SHARED, LEGS_JOINED, NO_EXTENSION };

/* Asks LVM where the legs would grow. If it finds room, this sets *@extents, which may be NULL. */
static enum trial extension_try(const struct extension *e, const struct opts *opts,
				const char *alloc, uint64_t *extents)
{
	ARGS_AUTO command = args_of("lvextend");
	struct allocation found;
	uint64_t total = 0;
	enum trial result;

	args_addf(&command, "--alloc=%s", alloc);
	opts_emit_only(opts, "size extents stripes stripesize", &command);
	opts_emit_positional(opts, 0, &command);
	if (!allocator_try(e->lv->vg, &command, opts, &found))
		return NO_EXTENSION;
	domains_count_arrays(true);
	result = joins_legs(&e->legs, &found) ? ARRAY_SHARED : LEGS_APART;
	domains_count_arrays(false);
	if (joins_legs(&e->legs, &found))
		result = LEGS_JOINED;
	for (size_t i = 0; i < found.count; i++)
		total += found.area[i].extent_count;
	if (extents)
		*extents = total / e->legs.leg_count;
	free(found.area);
	return result;
}

/* LVM keeps an unstriped leg on its PV while that has room, so no trial is needed then. */
static bool surely_stays(const struct extension *e, const struct vg_model *model)
{
	for_each_pv(pv, model)
		if (args_hold(&e->legs.leg_pv, pv->path) &&
		    vg_model_pv_free(model, pv) < e->growth.extents)
			return false;
	return e->opts->positional_count < 2 && e->growth.stripes == 1 && !domains_arrays();
}

static void pv_take(void *ctx, uint32_t nr, const char *uuid, const char *device,
		    const char *ranges)
{
	struct extension *e = ctx;

	args_add(&e->tags, uuid);
	args_addf(&e->tags, "%u", nr);
	if (device)
		resolve_pv_emit(device, ranges, &e->ordered);
}

/* Divides the domains, or else @arrays, and fills e->ordered and e->tags. */
static bool division_find(struct extension *e, const struct pv_arrays *arrays)
{
	const struct vg_model *model = metadata_model(e->lv->vg, e->opts);
	const struct spread_request request = {
		.named = { (const char *const *)e->named.word, (uint32_t)e->named.count },
		.arrays = arrays, .allows_missing = true,
	};

	args_free(&e->tags);
	args_free(&e->ordered);
	args_add(&e->ordered, *e->opts->positional);
	return vg_model_lv(model, e->lv->lv) &&
	       !mir_spread_growth(model, e->mir, &request, &e->growth);
}

/* If a leg cannot cling, LVM gives the PVs to the stripes in the order of its arguments. */
static enum trial order_steer(struct extension *e, enum trial worst)
{
	struct opts ordered = *e->opts;
	enum trial trial;

	if (e->ordered.count != 1 + e->legs.leg_count * e->growth.stripes ||
	    !pv_rank_keeps_size(opts_value(e->opts, "size"), opts_value(e->opts, "extents")))
		return NO_EXTENSION;
	ordered.positional = (const char **)e->ordered.word;
	ordered.positional_count = e->ordered.count;
	trial = extension_try(e, &ordered, policy_of(&e->legs, e->opts), NULL);
	if (trial <= worst) {
		opts_set_positional(e->opts, e->ordered);
		e->ordered = (struct args){};
	}
	return trial;
}

static int tags_edit(const void *change, const char *text, char **edited, struct cm_errmsg *err)
{
	return domain_edit_pv_tags(text, change, edited, err);
}

static struct pv_tag_change tag_change_of(const struct vg_lv *lv, const struct args *pairs)
{
	return (struct pv_tag_change){ lv->vg, tag_prefix, (const char *const *)pairs->word,
				       pairs->count / 2 };
}

/*
 * Only tags can lead a leg over several free areas. The trial has them in a shadow VG, so a refusal
 * writes nothing. Without maximise_cling, a leg gets only PVs that share a tag with its last one.
 */
static enum trial tags_steer(struct extension *e, enum trial worst)
{
	const struct pv_tag_change change = tag_change_of(e->lv, &e->tags);
	const char *given = opts_value(e->opts, "config");
	ARGS_AUTO names = {};
	enum trial trial;

	(void)snprintf(tag_prefix, sizeof(tag_prefix), LEG_TAG "%s_", e->mir->lv_uuid);
	for (unsigned int leg = 0; leg < e->legs.leg_count; leg++)
		args_addf(&names, "%s%u", tag_prefix, leg);
	cling_tags_set(e->opts, &names);
	settings_override(e->opts, "allocation/maximise_cling=0");
	shadow_vg_suppose(tags_edit, &change);
	trial = extension_try(e, e->opts, "cling", NULL);
	shadow_vg_suppose(NULL, NULL);
	has_tags = trial <= worst && !opts_has(e->opts, "test");
	if (!has_tags)
		opts_set(e->opts, "config", given);
	/* A test may not write the tags, and fits without them if the legs may go anywhere. */
	if (trial <= worst)
		opts_set(e->opts, "alloc", has_tags ? "cling" : "anywhere");
	return trial;
}

/* Makes LVM follow a division, if the result is then at least as good as @worst. */
static enum trial division_steer(struct extension *e, enum trial worst)
{
	enum trial trial;

	if (!division_find(e, worst == LEGS_APART ? domains_arrays() : NULL))
		return NO_EXTENSION;
	trial = order_steer(e, worst);
	if (trial > worst && !has_policy(&e->legs, e->opts, "contiguous"))
		trial = tags_steer(e, worst);
	return trial <= worst ? trial : NO_EXTENSION;
}

/* Tries to do better than @own, which is LVM's choice. Separate arrays must not cost extents. */
static enum trial extension_improve(struct extension *e, enum trial own)
{
	enum trial trial = NO_EXTENSION;

	if (!e->mir || e->legs.unknown || (own == NO_EXTENSION && e->growth.stays) ||
	    newlegs_named_pvs(e->lv, e->opts, &e->named) != STOCK_OK ||
	    (own != ARRAY_SHARED && !division_find(e, NULL)))
		return own;
	e->growth.may_shrink = false;
	if (domains_arrays())
		trial = division_steer(e, LEGS_APART);
	if (trial == NO_EXTENSION && own != ARRAY_SHARED)
		trial = division_steer(e, ARRAY_SHARED);
	return MIN(trial, own);
}

/* Returns what the command will do with the options that this leaves. */
static enum trial extension_confine(struct extension *e, bool needs_cling)
{
	enum trial trial = needs_cling ? extension_try(e, e->opts, "cling", NULL) : NO_EXTENSION;

	if (trial != LEGS_APART)
		trial = extension_try(e, e->opts, policy_of(&e->legs, e->opts), &e->growth.extents);
	else
		opts_set(e->opts, "alloc", "cling");
	if (trial != LEGS_APART)
		trial = extension_improve(e, trial);
	/* Room may become free before LVM runs, and only "normal" would enter any domain then. */
	if (trial == NO_EXTENSION && needs_cling)
		opts_set(e->opts, "alloc", "cling");
	return trial;
}

static int extension_plan(struct extension *e, const struct args *domains)
{
	const struct vg_model *model = metadata_model(e->lv->vg, e->opts);
	bool needs_cling = domains->count || e->lv->is_moving;
	const char *stripes = opts_value(e->opts, "stripes");
	const struct mir_sub *leg;
	enum trial trial;

	if (!model)
		return -EIO;
	e->mir = vg_model_mir(model, e->lv->lv);
	leg = e->mir && e->mir->leg_count ? e->mir->leg : NULL;
	e->growth.stripes = leg && !stripes ? leg->seg[leg->seg_count - 1].area_count :
					      (uint32_t)strtoul(stripes ?: "1", NULL, 10);
	e->growth.extents = growth_estimate(&e->legs, e->opts);
	e->growth.may_shrink = e->growth.extents == UNKNOWN_GROWTH;
	e->growth.stays = !has_policy(&e->legs, e->opts, "normal");
	if (has_policy(&e->legs, e->opts, "anywhere") || (!needs_cling && surely_stays(e, model)))
		return 0;
	trial = extension_confine(e, needs_cling && !has_policy(&e->legs, e->opts, "contiguous"));
	if (trial == ARRAY_SHARED)
		domains_warn_shared(e->lv->vg, e->lv->lv);
	return trial == LEGS_JOINED ? -ENOSPC : 0;
}

int spread_confine(const struct vg_lv *lv, struct opts *opts)
{
	struct extension e = { .lv = lv, .opts = opts, .growth = { .take = pv_take, .ctx = &e } };
	struct pv_tag_change change;
	const struct args *domains;
	int r;

	if (!lv->is_mirror || lv->is_moving_plain || lv->lock != VG_LOCK_DLM)
		return 0;
	domains = domains_load(lv->vg, opts);
	if (!domains)
		return -EIO;
	if (domains->count)
		cling_tags_set(opts, domains);
	r = legs_read(lv, opts, &e.legs) == STOCK_OK ? 0 : -EIO;
	if (!r && lv->is_moving)
		legs_add_destination(lv, opts, &e.legs);
	if (!r)
		r = extension_plan(&e, domains);
	change = tag_change_of(lv, &e.tags);
	if (has_tags && metadata_edit(lv->vg, opts, tags_edit, &change) != STOCK_OK) {
		has_tags = false;
		r = -EIO;
	}
	legs_free(&e.legs);
	mir_free(e.mir);
	args_free(&e.named);
	args_free(&e.ordered);
	args_free(&e.tags);
	return r;
}

bool spread_has_tags(void)
{
	return has_tags;
}

/* Tags that remain do no harm, because only this mirror's next such command names them. */
void spread_release(const struct vg_lv *lv, const struct opts *opts)
{
	const struct pv_tag_change change = tag_change_of(lv, &(struct args){});

	if (has_tags)
		(void)metadata_edit(lv->vg, opts, tags_edit, &change);
	has_tags = false;
}

int spread_refuse(const struct vg_lv *lv, const struct opts *opts, int r)
{
	if (r != -ENOSPC)
		return STOCK_FAILED;
	(void)fprintf(stderr, "  Cannot extend %s/%s: two legs would share a failure domain. "
		      "Extend it by less, or add a PV for the leg that lacks room; "
		      DOMAINS_OVERRIDE ".\n", lv->vg, lv->lv);
	policy_explain_snapshots(lv, opts);
	return STOCK_FAILED;
}

int spread_prepare(const struct vg_lv *lv, struct opts *opts)
{
	size_t set_count = opts->plain.count;
	int r = spread_confine(lv, opts);

	if (r)
		return spread_refuse(lv, opts, r);
	if (opts->plain.count != set_count || opts->placed.count)
		opts_rebuild_argv(opts);
	return STOCK_OK;
}
