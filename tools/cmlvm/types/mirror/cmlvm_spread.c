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

static enum trial extension_try(const char *vg, const struct legs *legs, const struct opts *opts,
				const char *alloc)
{
	ARGS_AUTO command = {};
	enum trial result = NO_EXTENSION;
	struct allocation found;

	args_add(&command, "lvextend");
	args_addf(&command, "--alloc=%s", alloc);
	opts_emit_only(opts, "size extents stripes stripesize", &command);
	opts_emit_positional(opts, 0, &command);
	if (allocator_try(vg, &command, opts, &found))
		result = joins_legs(legs, &found) ? LEGS_JOINED : LEGS_APART;
	free(found.area);
	return result;
}

/* "cling" holds whatever is allocated in the meantime. Only "normal" can enter a new domain. */
static bool policy_choose(const char *vg, const struct legs *legs, struct opts *opts)
{
	enum trial trial = extension_try(vg, legs, opts, "cling");

	if (trial == NO_EXTENSION && has_policy(legs, opts, "normal")) {
		trial = extension_try(vg, legs, opts, "normal");
		if (trial == LEGS_APART)
			return true;
	}
	opts_set(opts, "alloc", "cling");
	if (trial != LEGS_JOINED)
		return true;
	/* By default LVM clings to the PV on which a leg begins. Now it takes the last one. */
	settings_override(opts, "allocation/maximise_cling=0");
	return extension_try(vg, legs, opts, "cling") == LEGS_APART;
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
	(void)fprintf(stderr, "  Cannot extend %s/%s: two legs would share a failure domain. Name "
		      "a PV for each leg, in the order of the legs, or add a PV to the domain that "
		      "is full; " DOMAINS_OVERRIDE ".\n", lv->vg, lv->lv);
	policy_explain_snapshots(lv, opts);
	return STOCK_FAILED;
}
