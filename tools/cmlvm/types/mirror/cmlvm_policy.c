/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_policy.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/mirror/vg_survey.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/types/mirror/cmlvm_offline.h"
#include "tools/common/ctl_screen.h"

static bool vg_of_lv(const char *word, char vg[VG_NAME_MAX])
{
	struct lv_path path;

	if (!word || !strchr(word, '/') || !resolve_lv(word, NULL, &path))
		return false;
	memcpy(vg, path.vg, VG_NAME_MAX);
	return true;
}

static bool vg_name_find(const struct opts *opts, char vg[VG_NAME_MAX])
{
	const char *first = opts->positional_count ? opts->positional[0] : NULL;

	/* LVM explains a name in another VG. */
	if (first && (opts_has(opts, "mirrors") || opts_is(opts, "type", "mirror")) &&
	    !opts_has_any(opts, "snapshot thin cache") && resolve_vg(first, vg))
		return true;
	for (const struct opt_given *at = opts->given; at < opts->given + opts->given_count; at++)
		if (words_hold("name thinpool cachepool vdopool", at->name) &&
		    vg_of_lv(at->value, vg))
			return true;
	return vg_of_lv(first, vg) || resolve_vg(first, vg);
}

int policy_find(const struct opts *opts, struct vg_lv *vg)
{
	if (!vg_name_find(opts, vg->vg) || vg_look_up(vg, opts) == STOCK_OK)
		return STOCK_OK;
	/* A bare name can also be a pool or an origin in the default VG. */
	return opts_has_any(opts, "snapshot thin cache") && resolve_vg(NULL, vg->vg) ?
	       vg_look_up(vg, opts) : STOCK_FAILED;
}

/* ---- sizes ---- */

static uint32_t number_of(const struct opts *opts, const char *name)
{
	return opts_has(opts, name) ? (uint32_t)strtoul(opts_value(opts, name), NULL, 10) : 0;
}

static void number_set(struct opts *opts, const char *name, uint64_t value)
{
	char text[24];

	(void)snprintf(text, sizeof(text), "%" PRIu64, value);
	opts_set(opts, name, text);
}

static bool survey_read(const char *vg, const struct opts *opts, struct vg_survey *survey)
{
	struct cm_errmsg ignored;
	const struct vg_model *model = metadata_model(vg, opts);

	return model && !vg_survey_from_tree(model->tree, vg, survey, &ignored);
}

/* Of one leg; 0 if LVM has to tell. As in LVM, a percentage covers all legs together. */
static uint64_t extents_asked(const struct opts *opts, const struct vg_survey *survey)
{
	char *unit;
	uint64_t count = strtoull(opts_value(opts, "extents") ?: "", &unit, 10);
	uint64_t legs = number_of(opts, "mirrors") + 1ULL;

	if (count > 100 || strlen(unit) < 2)
		return resolve_extents(opts, survey->extent_bytes);
	if (!strncasecmp(unit, "%FREE", strlen(unit)))
		return survey->free_extents * count / 100 / legs;
	if (!strncasecmp(unit, "%VG", strlen(unit)) || !strncasecmp(unit, "%PVS", strlen(unit)))
		return survey->extent_count * count / 100 / legs;
	return 0;
}

uint64_t policy_extents_asked(const char *vg, const struct opts *opts)
{
	struct vg_survey survey;
	uint64_t count;

	if (!survey_read(vg, opts, &survey))
		return 0;
	count = extents_asked(opts, &survey);
	vg_survey_free(&survey);
	return count;
}

/* A percentage is an upper limit, which LVM lowers to what fits without regard to domains. */
static void percentage_limit(const char *vg, struct opts *opts)
{
	const char *extents = opts_value(opts, "extents");
	uint32_t stripes = number_of(opts, "stripes");
	bool has_declared_domain = false;
	struct vg_survey survey;
	uint64_t largest;

	if (!extents || !strchr(extents, '%') || opts->positional_count > 1 ||
	    !survey_read(vg, opts, &survey))
		return;
	for (uint32_t i = 0; i < survey.domain_count; i++)
		has_declared_domain |= !survey.domain[i].device;
	largest = vg_survey_largest(&survey, number_of(opts, "mirrors") + 1);
	largest -= largest % MAX(stripes, 1);
	if (has_declared_domain && largest && extents_asked(opts, &survey) > largest)
		number_set(opts, "extents", largest);
	vg_survey_free(&survey);
}

int policy_check_size(const struct vg_lv *lv, uint64_t bytes, uint64_t extent_bytes,
		      const struct opts *opts)
{
	const struct vg_survey empty = { .extent_bytes = extent_bytes }; /* any percentage is 0 */

	if (!lv->policy.mirrors || !extent_bytes ||
	    bytes / extent_bytes >= extents_asked(opts, &empty))
		return STOCK_OK;
	(void)fprintf(stderr, "  Insufficient free space for %s/%s and its log.\n", lv->vg, lv->lv);
	return STOCK_FAILED;
}

bool policy_has_mirrored_snapshots(const struct vg_lv *vg, const struct opts *opts)
{
	const struct vg_model *model = vg->lock == VG_LOCK_DLM ?
				       metadata_model_quietly(vg->vg, opts) : NULL;

	return model && vg_policy_snapshot_mirrors(vg->policy) && strlen(model->pvs->layered) > 1;
}

void policy_explain_snapshots(const struct vg_lv *vg, const struct opts *opts)
{
	static bool is_explained;

	if (is_explained || !policy_has_mirrored_snapshots(vg, opts))
		return;
	(void)fprintf(stderr, "  " POLICY_SNAPSHOT_ADVICE "\n", vg->vg);
	is_explained = true;
}

void policy_explain_space(const struct vg_lv *vg, const struct opts *opts)
{
	uint32_t legs = number_of(opts, "mirrors") + 1;
	struct vg_survey survey;
	uint64_t largest;

	if (!survey_read(vg->vg, opts, &survey))
		return;
	largest = vg_survey_largest(&survey, legs);
	if (!largest || extents_asked(opts, &survey) > largest) {
		(void)fprintf(stderr, "  VG %s has a mirror policy, and room for %s with a leg in "
			      "each of %u failure domains; see cmirrorctl policy %s. -m0 creates "
			      "an unmirrored LV.\n", vg->vg,
			      size_text(largest * survey.extent_bytes).text, legs, vg->vg);
		policy_explain_snapshots(vg, opts);
	}
	vg_survey_free(&survey);
}

/* ---- kinds of LV ---- */

static bool has_value(const struct opts *opts, const char *name, const char *values)
{
	for (const struct opt_given *at = opts->given; at < opts->given + opts->given_count; at++)
		if (!strcmp(at->name, name) && words_hold(values, at->value))
			return true;
	return false;
}

/* NULL for a classic snapshot, and for an LV that can be a mirror. */
static const char *other_kind(const struct opts *opts)
{
	if (opts_has(opts, "type") && !has_value(opts, "type", "linear striped mirror snapshot"))
		return opts_value(opts, "type");
	if (opts_has_any(opts, "thin thinpool") ||
	    (opts_has(opts, "snapshot") && !opts_has_any(opts, "size extents")))
		return "thin";
	if (opts_has_any(opts, "vdo vdopool"))
		return "VDO";
	if (opts_has_any(opts, "virtualsize virtualoriginsize"))
		return "sparse";
	if (opts_has_any(opts, "cache cachepool cachevol cachedevice"))
		return "cache";
	return opts_has(opts, "raidintegrity") ? "raid" : NULL;
}

/* The user's own -m and log type win. If they give less than the policy, that is an opt-out too. */
static void mirror_options_set(const struct vg_lv *vg, struct opts *opts)
{
	if (!opts_has(opts, "mirrors"))
		number_set(opts, "mirrors", vg->policy.mirrors);
	if (!opts_has_any(opts, "mirrorlog corelog"))
		opts_set(opts, "mirrorlog", "mirrored");
	if (number_of(opts, "mirrors") < vg->policy.mirrors ||
	    !has_value(opts, "mirrorlog", "mirrored")) {
		opts_add_flag(opts, "addtag");
		opts->given[opts->given_count - 1].value = POLICY_TAG_EXEMPT;
	}
	percentage_limit(vg->vg, opts);
}

enum policy_verdict policy_judge(const struct vg_lv *vg, struct opts *opts)
{
	const char *kind = other_kind(opts);

	if (!kind && (opts_has(opts, "snapshot") || has_value(opts, "type", "snapshot")))
		return POLICY_AS_GIVEN;
	if (has_value(opts, "addtag", POLICY_TAG_EXEMPT " @" POLICY_TAG_EXEMPT))
		return POLICY_AS_GIVEN;
	if (opts_has(opts, "mirrors") && !number_of(opts, "mirrors"))
		return has_value(opts, "type", "mirror") ? POLICY_AS_GIVEN : POLICY_OPT_OUT;
	if (kind) {
		(void)fprintf(stderr, "  VG %s has a mirror policy, and a %s LV cannot be a "
			      "clustered mirror. To create it anyway, add -m0 or --addtag "
			      POLICY_TAG_EXEMPT ".\n", vg->vg, kind);
		return POLICY_REFUSED;
	}
	mirror_options_set(vg, opts);
	return POLICY_MIRROR;
}

int policy_exec_exempt(const struct vg_lv *vg, const struct opts *opts)
{
	char **argv = opts->argv;
	ARGS_AUTO words = args_of(*argv, ("--addtag=" POLICY_TAG_EXEMPT));

	if (!opts->is_malformed && opts_count(opts, "mirrors") == 1 &&
	    has_value(opts, "mirrors", "0")) {
		opts_emit_without(opts, "mirrors", &words); /* LVM rejects -m0 for some types */
		opts_emit_positional(opts, 0, &words);
	} else {
		while (*++argv)
			args_add(&words, *argv);
	}
	return offline_avoiding_exec(words.word, vg, opts);
}
