/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_spread.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/device/array_id.h"
#include "lib/edit/domain_edit.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_allocator.h"
#include "tools/cmlvm/ops/cmlvm_domains.h"
#include "tools/cmlvm/types/mirror/cmlvm_placement.h"
#include "tools/cmlvm/types/mirror/cmlvm_policy.h"

static const char *policy_of(const struct legs *legs, const struct opts *opts)
{
	const char *alloc = opts_has(opts, "alloc") ? opts_value(opts, "alloc") : legs->lv_alloc;

	return strcmp(alloc, "inherit") ? alloc : legs->vg_alloc;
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

/* ---- creation ---- */

static bool legs_are_joined(const struct legs *legs)
{
	for (unsigned int leg = 0; leg + 1 < legs->leg_count; leg++)
		for (size_t later = legs->pv_end[leg]; later < legs->leg_pv.count; later++)
			if (leg_is_beside(legs, leg, legs->leg_pv.word[later]))
				return true;
	return false;
}

/*
 * Without domains or arrays, LVM's choice stands unless it joins two legs or could leave no room
 * for required log copies. It always stands if LVM has sites, which the edit does not know.
 */
static bool may_move_legs(const struct vg_lv *lv, const struct legs *legs, const struct opts *opts)
{
	ARGS_AUTO sites = {};

	if (has_policy(legs, opts, "anywhere"))
		return false;
	if (domains_load(lv->vg, opts)->count || domains_arrays())
		return true;
	settings_list(SITE_TAGS, &sites);
	return !sites.count && (legs_are_joined(legs) || opts_is(opts, "mirrorlog", "mirrored") ||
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
		request.is_contiguous = has_policy(&legs, opts, "contiguous");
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

static void cling_tags_set(struct opts *opts, const struct args *domains)
{
	ARGS_AUTO text = {};

	args_add(&text, "allocation/cling_tag_list=[");
	for (size_t i = 0; i < domains->count; i++)
		args_addf(&text, "%s\"@%s\"%c", text.word[i], domains->word[i],
			  i + 1 < domains->count ? ',' : ']');
	settings_override(opts, text.word[domains->count]);
}

/* Does a leg enter a domain in which another leg has or gets extents? */
static bool joins_legs(const struct legs *legs, const struct allocation *found)
{
	const struct allocated_area *end = found->area + found->count;
	unsigned int stripes = 1;

	for (const struct allocated_area *area = found->area; area < end; area++)
		stripes = MAX(stripes, area->index / legs->leg_count + 1);
	for (const struct allocated_area *area = found->area; area < end; area++) {
		unsigned int leg = area->index / stripes;

		if (leg_is_beside(legs, leg, area->pv))
			continue;
		for (unsigned int other = 0; other < legs->leg_count; other++)
			if (leg_is_beside(legs, other, area->pv))
				return true;
		for (const struct allocated_area *other = found->area; other < end; other++)
			if (other->index / stripes != leg &&
			    domains_are_shared(other->pv, area->pv))
				return true;
	}
	return false;
}

enum trial { NO_EXTENSION, LEGS_APART, LEGS_JOINED };

static bool allocation_try(const char *vg, const struct opts *opts, const char *alloc,
			   struct allocation *found)
{
	ARGS_AUTO command = args_of("lvextend");

	args_addf(&command, "--alloc=%s", alloc);
	opts_emit_only(opts, "size extents stripes stripesize", &command);
	opts_emit_positional(opts, 0, &command);
	return allocator_try(vg, &command, opts, found);
}

static enum trial extension_try(const char *vg, const struct legs *legs, const struct opts *opts,
				const char *alloc)
{
	enum trial result = NO_EXTENSION;
	struct allocation found;

	if (allocation_try(vg, opts, alloc, &found))
		result = joins_legs(legs, &found) ? LEGS_JOINED : LEGS_APART;
	free(found.area);
	return result;
}

/* The choice of one PV for each leg's new extents. */
struct leg_pvs {
	const struct vg_model *model;
	const struct legs *legs;
	const struct opts *opts;
	const enum pv_rank *rank;
	const struct vgtext_pv *pv[MIR_LEGS_MAX];
};

/* Returns the argument by which the user offers @pv, "" if all PVs are offered, or else NULL. */
static const char *pv_argument(const struct leg_pvs *c, const struct vgtext_pv *pv)
{
	for (size_t i = 1; i < c->opts->positional_count; i++)
		if (resolve_pv_matches(c->opts->positional[i], pv->path,
				       vg_model_pv_tags(c->model, pv)))
			return c->opts->positional[i];
	return c->opts->positional_count < 2 ? "" : NULL;
}

static bool pv_suits(const struct leg_pvs *c, unsigned int leg, const struct vgtext_pv *pv)
{
	enum pv_rank rank = c->rank[pv - c->model->pvs->pv];

	for (unsigned int other = 0; other < c->legs->leg_count; other++)
		if (other != leg && (leg_is_beside(c->legs, other, pv->path) ||
				     (c->pv[other] && domains_are_shared(c->pv[other]->path,
									 pv->path))))
			return false;
	/* A leg that is out of service can still grow where it is. */
	return pv_argument(c, pv) && rank != PV_RANK_CLOSED &&
	       (rank != PV_RANK_OUT_OF_SERVICE || leg_is_beside(c->legs, leg, pv->path));
}

/* A leg stays in its domain if @extents fit there. Otherwise it takes the PV with the most room. */
static void leg_pv_choose(struct leg_pvs *c, unsigned int leg, uint64_t extents)
{
	uint64_t best = 0;

	for_each_pv(pv, c->model) {
		uint64_t free_count = vg_model_pv_free(c->model, pv);
		uint64_t score = leg_is_beside(c->legs, leg, pv->path) ? UINT32_MAX + free_count :
									 free_count;

		if (free_count >= extents && score > best && pv_suits(c, leg, pv)) {
			c->pv[leg] = pv;
			best = score;
		}
	}
}

/* Returns how many extents each leg gets, or 0 if LVM finds none or stripes them. */
static uint64_t growth_of(const char *vg, const struct legs *legs, const struct opts *opts)
{
	struct allocation found;
	uint64_t extents = 0;
	bool is_striped = false;

	(void)allocation_try(vg, opts, "normal", &found);
	for (size_t i = 0; i < found.count; i++) {
		extents += found.area[i].index ? 0 : found.area[i].extent_count;
		is_striped |= found.area[i].index >= legs->leg_count;
	}
	free(found.area);
	return is_striped ? 0 : extents;
}

/* If a leg cannot cling, LVM gives the PVs to the legs in the order of its arguments. */
static bool pvs_name_in_order(const char *vg, const struct legs *legs, struct opts *opts)
{
	uint64_t extents = growth_of(vg, legs, opts);
	struct leg_pvs c = { .model = metadata_model(vg, opts), .legs = legs, .opts = opts };
	struct opts ordered = *opts;
	struct args named;
	struct mir_src src;

	if (!extents || !c.model ||
	    !pv_rank_keeps_size(opts_value(opts, "size"), opts_value(opts, "extents")))
		return false;
	src = c.model->src;
	c.rank = pv_ranks_read(&src, &(struct pv_rank_request){});
	CM_ASSERT(c.rank);
	for (unsigned int leg = 0; leg < legs->leg_count; leg++) {
		leg_pv_choose(&c, leg, extents);
		if (!c.pv[leg])
			return false;
	}
	named = args_of(opts->positional[0]);
	for (unsigned int leg = 0; leg < legs->leg_count; leg++)
		resolve_pv_emit(c.pv[leg]->path, resolve_pv_ranges(pv_argument(&c, c.pv[leg])),
				&named);
	ordered.positional = (const char **)named.word;
	ordered.positional_count = named.count;
	if (extension_try(vg, legs, &ordered, "normal") != LEGS_APART) {
		args_free(&named);
		return false;
	}
	opts_set_positional(opts, named);
	opts_set(opts, "alloc", "normal");
	return true;
}

/* "cling" holds whatever is allocated in the meantime. Only "normal" can enter a new domain. */
static bool policy_choose(const char *vg, const struct legs *legs, struct opts *opts)
{
	enum trial trial = extension_try(vg, legs, opts, "cling");
	bool may_leave = has_policy(legs, opts, "normal");

	if (trial == NO_EXTENSION && may_leave) {
		trial = extension_try(vg, legs, opts, "normal");
		if (trial == LEGS_APART)
			return true;
	}
	opts_set(opts, "alloc", "cling");
	if (trial != LEGS_JOINED)
		return true;
	/* By default LVM clings to the PV on which a leg begins. Now it takes the last one. */
	settings_override(opts, "allocation/maximise_cling=0");
	return extension_try(vg, legs, opts, "cling") == LEGS_APART ||
	       (may_leave && pvs_name_in_order(vg, legs, opts));
}

static int array_tags_edit(const void *vg, const char *text, char **edited, struct cm_errmsg *err)
{
	return domain_edit_array_tags(text, vg, domains_arrays(), edited, err);
}

/* Only tags can steer LVM's allocator, so the PVs get some if it would cross the legs. */
static bool arrays_cling(const struct vg_lv *lv, const struct legs *legs, struct opts *opts)
{
	const char *alloc = policy_of(legs, opts), *given = opts_value(opts, "config");
	const struct vg_model *model;
	ARGS_AUTO tags = {};

	if (extension_try(lv->vg, legs, opts, alloc) != LEGS_JOINED)
		return true;
	if (metadata_edit(lv->vg, opts, array_tags_edit, lv->vg) != STOCK_OK)
		return false;
	model = metadata_model(lv->vg, opts);
	if (!model)
		return false;
	for_each_pv(pv, model) {
		char tag[sizeof(ARRAY_TAG) + ARRAY_ID_BYTES];

		(void)snprintf(tag, sizeof(tag), ARRAY_TAG "%s",
			       pv_array(domains_arrays(), pv->uuid));
		args_add_once(&tags, tag);
	}
	given = given ? strdupa(given) : NULL;
	cling_tags_set(opts, &tags);
	if (extension_try(lv->vg, legs, opts, alloc) == LEGS_APART)
		return true;
	opts_set(opts, "config", given);
	return false;
}

/* Would LVM, which separates only the new extents, put a leg on the PV of another? */
static bool crosses_pvs(const char *vg, const struct legs *legs, const struct opts *opts)
{
	const char *size = opts_value(opts, "size"), *extents = opts_value(opts, "extents");
	const struct vg_model *model = metadata_model(vg, opts);
	uint64_t bytes = UINT64_MAX;
	bool may_leave_pv = opts->positional_count > 1 || opts_has(opts, "stripes");

	/* The number is at least the growth. A leg stays on PVs with that much room. */
	if (size)
		(void)resolve_size(size, 'm', &bytes);
	else if (extents && !strchr(extents, '%'))
		bytes = strtoull(extents, NULL, 10) * legs->extent_bytes;
	if (!model)
		return false;
	for_each_pv(pv, model)
		may_leave_pv |= args_hold(&legs->leg_pv, pv->path) &&
				vg_model_pv_free(model, pv) * legs->extent_bytes < bytes;
	return may_leave_pv && extension_try(vg, legs, opts, policy_of(legs, opts)) == LEGS_JOINED;
}

static bool extension_confine(const struct vg_lv *lv, const struct legs *legs, struct opts *opts)
{
	bool needs_cling = domains_load(lv->vg, opts)->count || lv->is_moving;
	bool shares_array;

	if (has_policy(legs, opts, "anywhere") || has_policy(legs, opts, "contiguous"))
		return true;
	if (needs_cling && !policy_choose(lv->vg, legs, opts))
		return false;
	domains_count_arrays(true);
	shares_array = domains_arrays() && !opts_has(opts, "test") && !arrays_cling(lv, legs, opts);
	domains_count_arrays(false);
	if (!needs_cling && crosses_pvs(lv->vg, legs, opts) && !policy_choose(lv->vg, legs, opts))
		return false;
	if (shares_array)
		domains_warn_shared(lv->vg, lv->lv);
	return true;
}

int spread_confine(const struct vg_lv *lv, struct opts *opts)
{
	const struct args *domains;
	struct legs legs;
	int r;

	if (!lv->is_mirror || lv->is_moving_plain || lv->lock != VG_LOCK_DLM)
		return 0;
	domains = domains_load(lv->vg, opts);
	if (!domains)
		return -EIO;
	if (domains->count)
		cling_tags_set(opts, domains);
	r = legs_read(lv, opts, &legs) == STOCK_OK ? 0 : -EIO;
	if (!r && lv->is_moving)
		legs_add_destination(lv, opts, &legs);
	if (!r && !extension_confine(lv, &legs, opts))
		r = -ENOSPC;
	legs_free(&legs);
	return r;
}

int spread_refuse(const struct vg_lv *lv, const struct opts *opts, int r)
{
	if (r != -ENOSPC)
		return STOCK_FAILED;
	(void)fprintf(stderr, "  Cannot extend %s/%s: two legs would share a failure domain. "
		      "Extend it in smaller steps, or add a PV for the leg that lacks room; "
		      DOMAINS_OVERRIDE ".\n", lv->vg, lv->lv);
	policy_explain_snapshots(lv, opts);
	return STOCK_FAILED;
}
