/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_plan.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "lib/metadata/mir.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/types/mirror/cmlvm_geometry.h"

/* What can be done to a live mirror, and what says how. All else of lvconvert(8) is refused. */
#define POSSIBLE                                                                               \
	"mirrors type mirrorlog corelog repair usepolicies startpoll splitmirrors name "        \
	"regionsize replace nolocking lockopt "                                                 \
	"background interval alloc force stripes stripesize noudevsync autobackup debug quiet " \
	"verbose yes test profile reportformat driverloaded " OPTS_EVERYWHERE

/* The first option that is not for a live mirror, or NULL. */
static const char *impossible_find(const struct opts *opts)
{
	for (size_t i = 0; i < opts->given_count; i++)
		if (!words_hold(POSSIBLE, opts->given[i].name))
			return opts->given[i].name;
	return NULL;
}

bool plan_needs_plain(const struct opts *opts)
{
	const char *type = opts_value(opts, "type");

	return impossible_find(opts) || (type && *type && !words_hold("mirror linear", type));
}

/* With what gets there: stock lvm does most of this with no mirror at all, active or not. */
static int option_refuse(const struct vg_lv *lv, const char *option)
{
	fprintf(stderr,
		"  --%s: lvm does not do this with a mirror; %s/%s would have to be linear "
		"(lvconvert -m0) and active on one node only (lvchange -aey).\n",
		option, lv->vg, lv->lv);
	return STOCK_FAILED;
}

static int type_refuse(const struct vg_lv *lv, const char *type)
{
	char option[64];

	if (!strncmp(type, "raid", 4)) {
		fprintf(stderr,
			"  --type %s: %s/%s is active in shared mode, which only a mirror can be; "
			"activate it on one node only first: lvchange -aey %s/%s\n",
			type, lv->vg, lv->lv, lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	snprintf(option, sizeof(option), "type %.40s", type);
	return option_refuse(lv, option);
}

/* Stock lvm knows no such command, whatever the LV is. Prints why. */
static bool is_no_command(const struct opts *opts)
{
	static const char *const once[] = { "mirrors", "type", "mirrorlog" };
	static const struct {
		const char *option, *others;
	} apart[] = {
		{ "startpoll", "mirrors type mirrorlog corelog repair usepolicies splitmirrors" },
		{ "splitmirrors", "mirrors type mirrorlog corelog repair usepolicies regionsize" },
		{ "regionsize", "repair usepolicies startpoll" },
		{ "usepolicies", "mirrors type mirrorlog corelog" },
		{ "repair", "mirrors type mirrorlog corelog" },
		{ "replace", "mirrors type mirrorlog corelog repair usepolicies splitmirrors "
			     "regionsize startpoll" },
		{ "mirrorlog", "corelog" },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(once); i++) {
		if (opts_count(opts, once[i]) < 2)
			continue;
		fprintf(stderr, "  Option --%s may not be repeated.\n", once[i]);
		return true;
	}
	for (size_t i = 0; i < CM_ARRAY_COUNT(apart); i++) {
		if (!opts_has(opts, apart[i].option) || !opts_has_any(opts, apart[i].others))
			continue;
		fprintf(stderr, "  --%s cannot be given together with any of: %s.\n",
			apart[i].option, apart[i].others);
		return true;
	}
	if (!opts_is(opts, "type", "linear") || !opts_has_any(opts, "mirrors mirrorlog corelog"))
		return false;
	fputs("  --type linear cannot be combined with --mirrors or --mirrorlog.\n", stderr);
	return true;
}

static int options_check(const struct vg_lv *lv, const struct opts *opts)
{
	const char *type = opts_value(opts, "type"), *log = opts_value(opts, "mirrorlog");
	const char *option = impossible_find(opts);

	if (is_no_command(opts))
		return STOCK_INVALID;
	if (change_is_refused(lv, opts))
		return STOCK_FAILED;
	if (!option && opts_has(opts, "name") && !opts_has(opts, "splitmirrors"))
		option = "name";
	if (option)
		return option_refuse(lv, option);
	if (type && strcmp(type, "mirror") != 0 && strcmp(type, "linear") != 0)
		return type_refuse(lv, type);
	if (type && !strcmp(type, "mirror") && !opts_has(opts, "mirrors")) {
		fputs("  Conversions to --type mirror require -m/--mirrors.\n", stderr);
		return STOCK_FAILED;
	}
	if (log && strcmp(log, "core") != 0 && strcmp(log, "disk") != 0 &&
	    strcmp(log, "mirrored") != 0) {
		fprintf(stderr, "  --mirrorlog %s: the log type is mirrored, disk or core.\n", log);
		return STOCK_INVALID;
	}
	return STOCK_OK;
}

/* How many legs -m means: "2" is three, "+1" one more than now. */
static int legs_wanted(const struct vg_lv *lv, const struct opts *opts, unsigned int now,
		       unsigned int *wanted)
{
	const char *mirrors = opts_value(opts, "mirrors");
	long count;
	char *end;

	*wanted = now;
	if (!mirrors) {
		if (opts_is(opts, "type", "linear"))
			*wanted = 1;
		return STOCK_OK;
	}
	count = strtol(mirrors, &end, 10);
	if (*end || !isdigit((unsigned char)mirrors[strlen(mirrors) - 1]) || count > 1000 ||
	    count < -1000) {
		fprintf(stderr, "  Invalid argument for --mirrors: %s\n", mirrors);
		return STOCK_INVALID;
	}
	count += *mirrors == '+' || *mirrors == '-' ? (long)now : 1;
	if (count < 1 || count > MIR_LEGS_MAX) {
		fprintf(stderr,
			"  --mirrors %s: %s/%s has %u legs now, and a clustered mirror has 1 to "
			"%u.\n",
			mirrors, lv->vg, lv->lv, now, MIR_LEGS_MAX);
		return STOCK_INVALID;
	}
	*wanted = (unsigned int)count;
	return STOCK_OK;
}

/* Does it ask for another kind of log than the mirror has? */
static bool changes_log(const struct vg_lv *lv, const struct legs *legs, const struct opts *opts)
{
	const char *log = opts_has(opts, "corelog") ? "core" : opts_value(opts, "mirrorlog");

	return log && strcmp(log, lv->is_core_log ? "core" :
				  legs->log_copy.count ? "mirrored" : "disk") != 0;
}

static void plan_more(const struct vg_lv *lv, const struct legs *legs, const struct opts *opts,
		      struct plan *plan)
{
	plan->copies = true;
	plan->brings_new_log = changes_log(lv, legs, opts);	/* to disk: plan_shape() */
	if (lv->is_core_log && !plan->brings_new_log)
		plan->brings_new_legs = true;
	else
		plan->step = PLAN_ADOPT;
}

/* To a disk log or a mirrored one: from another type, or from other disks. */
static int plan_log(const struct vg_lv *lv, const struct legs *legs, const struct opts *opts,
		    struct plan *plan)
{
	if (opts_has_any(opts, "stripes stripesize")) {
		fprintf(stderr, "  --stripes: the log of %s/%s is linear; leave the option out.\n",
			lv->vg, lv->lv);
		return STOCK_INVALID;
	}
	if (plan->log_copies) {
		plan->step = PLAN_LOG_COPIES;
	} else if (legs->log_copy.count && !legs->unknown && legs_log_copy_kept(legs) >= 0) {
		plan->step = PLAN_LEAVE;
		plan->keeps_one_copy = true;
	} else {
		plan->step = PLAN_ADOPT;
		plan->brings_new_log = true;
	}
	return STOCK_OK;
}

static bool wants_core_log(const struct opts *opts)
{
	return opts_has(opts, "corelog") || opts_is(opts, "mirrorlog", "core");
}

/* Are at least @count legs on the disks that are named? Prints what is not so. */
static int named_check(const struct vg_lv *lv, const struct legs *legs, unsigned int count)
{
	unsigned int found = legs_named_count(legs);

	if (legs->unknown)
		fprintf(stderr, "  Physical Volume \"%s\" not found in Volume Group \"%s\".\n",
			legs->unknown, lv->vg);
	else if (!found)
		fprintf(stderr, "  No leg of %s/%s is on the physical volumes named.\n", lv->vg,
			lv->lv);
	else if (found < count)
		fprintf(stderr,
			"  %u legs of %s/%s must be removed, but found %u on the physical volumes "
			"named.\n",
			count, lv->vg, lv->lv, found);
	return found >= count && !legs->unknown ? STOCK_OK : STOCK_FAILED;
}

static int plan_regions(const struct vg_lv *lv, const struct opts *opts, struct plan *plan)
{
	plan->step = PLAN_REGIONS;
	if (!opts_has_any(opts, "mirrors type mirrorlog corelog"))
		return STOCK_OK;
	fprintf(stderr,
		"  %s/%s is active on several nodes: give --regionsize in a command of its own, "
		"not with --mirrors, --type, --mirrorlog or --corelog.\n",
		lv->vg, lv->lv);
	return STOCK_FAILED;
}

/* Legs become an LV. */
static int plan_split(const struct vg_lv *lv, const struct legs *legs, const struct opts *opts,
		      struct plan *plan)
{
	const char *name = opts_value(opts, "name"), *given = opts_value(opts, "splitmirrors");
	unsigned long count;
	char *end;

	if (!name) {
		fputs("  Please name the new logical volume using '--name'\n", stderr);
		return STOCK_INVALID;
	}
	count = strtoul(given, &end, 10);
	if (!isdigit((unsigned char)*given) || *end || !count || count >= legs->leg_count) {
		fprintf(stderr, "  --splitmirrors %s: %s/%s has %u legs, and one has to stay.\n",
			given, lv->vg, lv->lv, legs->leg_count);
		return STOCK_INVALID;
	}
	if (!resolve_lv(name, lv->vg, &plan->split_path)) {
		fprintf(stderr, "  --name %s: not a name for an LV in volume group %s.\n", name,
			lv->vg);
		return STOCK_FAILED;
	}
	name = plan->split_path.lv;
	plan->step = PLAN_LEAVE;
	plan->leaving_count = (unsigned int)count;
	plan->split = name;
	return plan->leaving_count > 1 && vg_name_is_too_long(lv, name) ?
		       STOCK_FAILED : named_check(lv, legs, plan->leaving_count);
}

/* Only the first leg can have data that no other has. Of an active mirror, clvmd knows more. */
static int plan_fewer(const struct vg_lv *lv, const struct legs *legs, unsigned int count,
		      struct plan *plan)
{
	ARGS_AUTO leaving = {};

	if (named_check(lv, legs, 1) != STOCK_OK)
		return STOCK_FAILED;
	legs_leaving(legs, count, &leaving);
	plan->needs_sync = args_hold(&leaving, *legs->leg_lv.word);
	plan->step = PLAN_LEAVE;
	plan->leaving_count = count;
	return STOCK_OK;
}

static int plan_linear(const struct vg_lv *lv, const struct opts *opts, struct plan *plan)
{
	unsigned int wanted;
	int code = legs_wanted(lv, opts, 1, &wanted);

	if (code == STOCK_OK && wanted == 1) {	/* as stock lvm: no failure */
		fprintf(stderr, "  WARNING: Logical volume %s/%s is already not mirrored.\n",
			lv->vg, lv->lv);
		plan->step = PLAN_WATCH;
		return code;
	}
	plan->step = PLAN_ADOPT;
	plan->new_leg_count = wanted - 1;
	plan->brings_new_log = !wants_core_log(opts);
	plan->log_copies = log_copies_asked(opts);
	plan->copies = true;
	return code;
}

/* The number of legs, the log, or both. */
static int plan_shape(const struct vg_lv *lv, const struct legs *legs, const struct opts *opts,
		      struct plan *plan)
{
	unsigned int now = legs->leg_count, wanted;
	int code = legs_wanted(lv, opts, now, &wanted);

	if (code != STOCK_OK)
		return code;
	if (wanted > 1 && opts_has(opts, "mirrorlog"))
		plan->log_copies = log_copies_asked(opts);
	if (wanted == now && opts_has(opts, "mirrorlog") && !wants_core_log(opts) &&
	    (plan->log_copies || changes_log(lv, legs, opts) || legs_log_moves(legs)))
		return plan_log(lv, legs, opts, plan);
	if (wanted != now && wanted > 1 && changes_log(lv, legs, opts) &&
	    (wanted < now || !lv->is_core_log)) {
		plan->step = PLAN_LEGS_THEN_LOG;
		plan->copies = wanted > now;
		return STOCK_OK;
	}
	if (wanted < now)
		return plan_fewer(lv, legs, now - wanted, plan);
	plan->new_leg_count = wanted - now;
	if (plan->new_leg_count)
		plan_more(lv, legs, opts, plan);
	else if (changes_log(lv, legs, opts) && !legs->unknown)
		plan->step = PLAN_LEAVE;
	return STOCK_OK;
}

int plan_make(const struct vg_lv *lv, const struct legs *legs, const struct opts *opts,
	      struct plan *plan)
{
	int code = options_check(lv, opts);

	memset(plan, 0, sizeof(*plan));
	if (code != STOCK_OK)
		return code;
	if (opts_has_any(opts, "repair replace"))
		return legs->unknown ? named_check(lv, legs, 0) : STOCK_OK;
	if (!lv->is_mirror)
		return plan_linear(lv, opts, plan);
	if (opts_has(opts, "splitmirrors"))
		return plan_split(lv, legs, opts, plan);
	if (opts_has(opts, "regionsize") &&
	    (!opts_has_any(opts, "mirrors type mirrorlog corelog") ||
	     geometry_region_bytes(opts) != legs->region_bytes))
		return plan_regions(lv, opts, plan);
	if (opts_has_any(opts, "mirrors type mirrorlog corelog"))
		return plan_shape(lv, legs, opts, plan);
	/* Without any option lvconvert goes on with what another one has begun. With one that says
	 * how, but not what, the stock command complains. */
	if (opts_has_any(opts, "stripes stripesize usepolicies alloc force noudevsync"))
		return STOCK_OK;
	plan->step = PLAN_WATCH;
	plan->copies = true;
	return STOCK_OK;
}
