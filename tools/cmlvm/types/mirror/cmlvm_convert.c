/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_convert.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/log_size.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_capacity.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/types/mirror/cmlvm_geometry.h"
#include "tools/cmlvm/types/mirror/cmlvm_newlegs.h"
#include "tools/cmlvm/types/mirror/cmlvm_progress.h"
#include "tools/cmlvm/types/mirror/cmlvm_source.h"

#define REGION_MIN_BYTES 4096u

/* ---- carrying it out ---- */

static int words_run(const struct convert *c)
{
	struct lv_change how = { .has_new_legs = c->plan.brings_new_legs };

	if (c->lv.is_store) {	/* it has a disk log, so every real change is an edit */
		printf("  Logical volume %s/%s is unchanged.\n", c->lv.vg, c->lv.lv);
		return STOCK_OK;
	}
	return change_run("lvconvert", c->opts, NULL, &c->lv, how);
}

/* Nothing has happened to the mirror yet. */
static int interrupted(const struct convert *c)
{
	if (!interrupts_seen())
		return STOCK_OK;
	fprintf(stderr, "  Interrupted: %s/%s is not converted.\n", c->lv.vg, c->lv.lv);
	return STOCK_FAILED;
}

/* For an edit that may place log copies. */
static int copies_commit(const struct convert *c, struct lv_change change)
{
	ARGS_AUTO named = {};
	int rc = 0;

	change.needs_log_copies = c->plan.log_copies == LOG_COPIES_NEEDED;
	change.wants_log_copies = c->plan.log_copies == LOG_COPIES_WANTED;
	/* The PVs of a repair are spares, which may include the failed one. */
	if ((c->plan.log_copies || c->legs.log_copy.count) &&
	    !opts_has_any(c->opts, "repair replace") &&
	    newlegs_named_pvs(&c->lv, c->opts, &named) != STOCK_OK)
		rc = -EINVAL;
	change.log_pvs = args_tabbed(&named);
	if (!rc)
		rc = edit_commit(&c->lv, c->opts, change);
	if (!rc && (c->plan.log_copies || (c->legs.log_copy.count && !c->plan.brings_new_log)))
		log_copies_warn_not_separate(&c->lv);
	return rc;
}

/* 0, or clvmd's error after its message. */
static int log_copies_run(struct convert *c, uint64_t min_extents)
{
	struct lv_change change = {
		.is_test = opts_has(c->opts, "test"),
		.log_extents = (uint32_t)min_extents,
	};
	int rc;

	c->plan.log_copies = LOG_COPIES_NEEDED;
	rc = copies_commit(c, change);
	if (!rc && !change.is_test)
		printf("  Logical volume %s/%s converted.\n", c->lv.vg, c->lv.lv);
	return rc == -EALREADY ? 0 : rc;
}

static int parts_adopt(const struct convert *c, const struct newlegs *new)
{
	struct lv_change change = {
		.make = args_tabbed(&new->make),
		.adopt = args_tabbed(&new->leg),
		.log = new->log.count ? new->log.word[0] : NULL,
		.wrap_region_sect = c->lv.is_mirror ? 0 : (uint32_t)(c->legs.region_bytes / 512),
	};

	if (copies_commit(c, change))
		return STOCK_FAILED;
	printf("  Logical volume %s/%s converted.\n", c->lv.vg, c->lv.lv);
	return STOCK_OK;
}

/* All who knew of them may have died, and their extents may be the only room. Which of the LVs
 * with such a name are strays clvmd decides. */
static int strays_remove(const struct convert *c)
{
	struct lv_change change = { .is_empty = true };

	for (size_t i = 0; i < c->legs.lv.count && !opts_has(c->opts, "test"); i++) {
		const char *name = c->legs.lv.word[i];

		if (!strncmp(name, mir_stem_of(c->lv.lv).text, strlen(c->lv.lv)) &&
		    (strstr(name, MIR_NEW_LEG) || strstr(name, MIR_NEW_LOG)))
			return edit_commit(&c->lv, c->opts, change) ? STOCK_FAILED : STOCK_OK;
	}
	return STOCK_OK;
}

int convert_adopt_run(struct convert *c)
{
	struct newlegs new;
	int code;

	if (strays_remove(c) != STOCK_OK)
		return STOCK_FAILED;
	code = newlegs_plan(&c->lv, &c->legs, c->plan.new_leg_count, c->plan.brings_new_log,
			    c->opts, &new);
	if (interrupted(c) != STOCK_OK)
		code = STOCK_FAILED;
	/* Nothing can be tried with parts that are not made. */
	if (code == STOCK_OK && !opts_has(c->opts, "test"))
		code = parts_adopt(c, &new);
	newlegs_free(&new);
	return code;
}

static int log_replace(struct convert *c, bool *lost_copies)
{
	struct cm_errmsg ignored;
	int rc;

	if (!c->legs.log_copy.count)
		return convert_adopt_run(c);
	rc = log_copies_run(c, newlegs_log_extents(c->legs.extent_bytes, c->legs.lv_bytes,
						   c->legs.region_bytes, &ignored));
	if (rc != -ENOSPC || !lost_copies)
		return rc ? STOCK_FAILED : STOCK_OK;
	/* The legs' PVs are full, and the extension may bring others. */
	fputs("  Using a single log during the extension.\n", stderr);
	c->plan.log_copies = LOG_COPIES_NONE;
	*lost_copies = true;
	return convert_adopt_run(c);
}

void convert_log_remirror(const struct vg_lv *lv, const struct opts *opts)
{
	struct opts anywhere = *opts;
	struct convert c = { .opts = &anywhere, .lv = *lv };

	anywhere.positional_count = 1;
	if (log_copies_run(&c, 0))
		fprintf(stderr, "  WARNING: The log is no longer mirrored. Make room, then run: "
			"lvconvert --mirrorlog mirrored %s/%s\n", lv->vg, lv->lv);
}

int convert_log_enlarge(const struct vg_lv *lv, const struct opts *opts,
			const struct clvmd_room *room, bool *lost_copies)
{
	struct opts anywhere = *opts;
	struct convert c = {
		.opts = &anywhere, .lv = *lv,
		.plan = { .step = PLAN_ADOPT, .brings_new_log = true },
	};
	int code;

	printf("  The log of %s/%s is too small for that: it %s a larger one.\n", lv->vg, lv->lv,
	       opts_has(opts, "test") ? "would get" : "gets");
	fflush(stdout);
	interrupts_defer();
	anywhere.positional_count = 1;
	code = legs_read(lv, &anywhere, &c.legs);
	c.legs.lv_bytes = room->len_sect * 512;
	c.legs.region_bytes = (uint64_t)room->region_sect * 512;
	if (code == STOCK_OK)
		code = log_replace(&c, lost_copies);
	legs_free(&c.legs);
	return code;
}

static int leave_run(struct convert *c)
{
	bool was_exclusive = c->plan.split && !c->was_inactive &&
			     clvmd_is_exclusive(c->lv.vg, c->lv.lv);
	ARGS_AUTO leaving = {};
	struct lv_change change = {
		.split = c->plan.split,
		.is_test = opts_has(c->opts, "test"), .wants_sync = c->plan.needs_sync,
	};
	int rc;

	if (c->plan.leaving_count)
		legs_leaving(&c->legs, c->plan.leaving_count, &leaving);
	else if (!c->plan.keeps_one_copy)
		args_addf(&leaving, "%s_mlog", c->lv.lv);
	for (size_t i = 0; c->plan.keeps_one_copy && i < c->legs.log_copy.count; i++)
		if ((int)i != legs_log_copy_kept(&c->legs))
			args_add(&leaving, c->legs.log_copy.word[i]);
	change.leave = args_tabbed(&leaving);
	rc = edit_commit(&c->lv, c->opts, change);
	if (rc)
		return STOCK_FAILED;
	if (change.is_test)
		return STOCK_OK;
	printf("  Logical volume %s/%s converted.\n", c->lv.vg, c->lv.lv);
	if (was_exclusive)
		return act_self(c->lv.vg, change.split, c->opts, "lvchange", "-Kaey");
	if (change.split)
		printf("  The split-off copy is the inactive LV %s/%s.\n", c->lv.vg,
		       change.split);
	return STOCK_OK;
}

static int regions_run(struct convert *c, uint64_t bytes)
{
	struct clvmd_room room = { 0 };
	struct lv_change change = {
		.region_sect = (uint32_t)(bytes / 512),
		.is_test = opts_has(c->opts, "test"),
	};
	int rc;

	if (bytes < 512 || bytes / 512 > UINT32_MAX) {
		fprintf(stderr, "  Invalid argument for --regionsize: %s\n",
			opts_value(c->opts, "regionsize"));
		return STOCK_INVALID;
	}
	if (bytes == c->legs.region_bytes) {	/* as stock lvm: no failure */
		fprintf(stderr, "  WARNING: %s/%s has regions of that size already.\n", c->lv.vg,
			c->lv.lv);
		return STOCK_OK;
	}
	rc = change_send(&c->lv, c->opts, change, &(struct change_listener){ .room = &room });
	if (room.len_sect) {
		if (convert_log_enlarge(&c->lv, c->opts, &room, NULL) != STOCK_OK)
			return STOCK_FAILED;
		rc = change.is_test ? 0 : edit_commit(&c->lv, c->opts, change);
	}
	if (rc)
		return STOCK_FAILED;
	if (!change.is_test)
		printf("  Logical volume %s/%s converted.\n", c->lv.vg, c->lv.lv);
	return STOCK_OK;
}

int convert_regions_enlarge(const struct vg_lv *lv, const struct opts *opts,
			    const struct clvmd_room *room)
{
	uint32_t region_sect = log_size_region(room->len_sect, room->region_sect);
	struct convert c = { .opts = opts, .lv = *lv };

	printf("  Using increased mirror region size of %u KiB.\n", region_sect / 2);
	return regions_run(&c, (uint64_t)region_sect * 512);
}

/* As with stock lvm, the regions are made smaller until the LV has whole ones only. */
int convert_linear_run(struct convert *c)
{
	uint64_t bytes = geometry_region_bytes(c->opts), lv_bytes = c->legs.lv_bytes;

	if (bytes < REGION_MIN_BYTES || bytes & (bytes - 1) || bytes / 512 > UINT32_MAX) {
		fputs("  The region size must be a power of two, 4 KiB or more.\n", stderr);
		return STOCK_INVALID;
	}
	while (bytes > REGION_MIN_BYTES && lv_bytes % bytes &&
	       lv_bytes / bytes < DISK_REGIONS_MAX / 2)
		bytes /= 2;
	if (!opts_has(c->opts, "regionsize"))
		bytes = (uint64_t)log_size_region(lv_bytes / 512, (uint32_t)(bytes / 512)) * 512;
	if (lv_bytes / bytes > DISK_REGIONS_MAX) {
		fprintf(stderr,
			"  %s/%s would have %" PRIu64 " regions, and the maximum is %u. Increase "
			"the region size with -R.\n",
			c->lv.vg, c->lv.lv, lv_bytes / bytes, DISK_REGIONS_MAX);
		return STOCK_FAILED;
	}
	c->legs.region_bytes = bytes;
	return convert_adopt_run(c);
}

/* ---- all of it ---- */

static int convert(struct convert *c);

/* The legs first: if that fails, nothing has happened, and then there is room for a log if ever. */
static int legs_then_log_run(struct convert *c)
{
	const char *log = opts_value(c->opts, "mirrorlog");
	struct opts part;
	struct convert one = { .opts = &part, .lv = c->lv, .was_inactive = c->was_inactive };
	int code;

	opts_without(c->opts, "mirrorlog corelog", &part);
	code = convert(&one);
	free(part.given);
	/* The trial of a log would not see the room that the legs leave. */
	if (code != STOCK_OK || opts_has(c->opts, "test"))
		return code;
	opts_without(c->opts, "mirrors type stripes stripesize regionsize", &part);
	part.positional_count = 1;	/* the PVs were for the legs */
	one = (struct convert){ .opts = &part, .lv = c->lv };
	code = interrupts_seen() ? STOCK_FAILED : convert(&one);
	free(part.given);
	if (code != STOCK_OK)
		fprintf(stderr,
			"  %s/%s has the requested legs, but its log is unchanged. Try again: "
			"lvconvert --mirrorlog %s %s/%s\n",
			c->lv.vg, c->lv.lv, log ? log : "core", c->lv.vg, c->lv.lv);
	return code;
}

static int carry_out(struct convert *c)
{
	int code = STOCK_OK;

	if (c->plan.step == PLAN_ADOPT && !c->lv.is_mirror && !opts_has(c->opts, "repair") &&
	    (capacity_lacks_log() || capacity_lacks_metadata(&c->lv, 2, c->opts)))
		return STOCK_FAILED;
	if (c->plan.new_leg_count && c->lv.is_mirror && !opts_has_any(c->opts, "repair replace") &&
	    source_check_undisputed(&c->lv, c->opts, c->legs.leg_count) != STOCK_OK)
		return STOCK_FAILED;
	interrupts_defer();
	if (opts_has(c->opts, "repair"))
		code = repair_run(c);
	else if (opts_has(c->opts, "replace"))
		code = replace_run(c);
	else if (c->plan.step == PLAN_ADOPT)
		code = c->lv.is_mirror ? convert_adopt_run(c) : convert_linear_run(c);
	else if (c->plan.step == PLAN_LOG_COPIES)
		code = log_copies_run(c, 0) ? STOCK_FAILED : STOCK_OK;
	else if (c->plan.step == PLAN_REGIONS)
		code = regions_run(c, geometry_region_bytes(c->opts));
	else if (c->plan.step == PLAN_LEAVE)
		code = leave_run(c);
	else if (c->plan.step == PLAN_WORDS)
		code = words_run(c);
	else if (c->plan.step == PLAN_LEGS_THEN_LOG)
		code = legs_then_log_run(c);
	return code;
}

/* All but waiting for the copy. */
static int convert(struct convert *c)
{
	int code = legs_read(&c->lv, c->opts, &c->legs);

	if (code == STOCK_OK)
		code = plan_make(&c->lv, &c->legs, c->opts, &c->plan);
	if (c->was_inactive && opts_has(c->opts, "test")) {	/* which activates nothing */
		legs_free(&c->legs);
		return code;
	}
	if (code == STOCK_OK)
		code = log_copies_check(&c->plan.log_copies, c->opts);
	if (code == STOCK_OK && c->plan.step != PLAN_WATCH)
		code = join_begin(&c->lv, c->opts);
	if (code == STOCK_OK)
		code = carry_out(c);
	legs_free(&c->legs);
	return code;
}

int convert_run(struct convert *c, struct opts *opts)
{
	int code = precheck_command("lvconvert", opts);

	if (code == STOCK_OK)
		code = convert(c);
	if (code != STOCK_OK || !c->plan.copies || opts_has_any(c->opts, "background test"))
		return code;
	if (c->was_inactive) {
		puts("  Synchronization continues in the background.");
		return STOCK_OK;
	}
	return progress_wait(&c->lv, progress_interval_s(c->opts));
}

int convert_try(const struct convert *c, struct opts *opts)
{
	struct convert trial = *c;
	struct opts test;
	int code = precheck_command("lvconvert", opts) ?: legs_read(&c->lv, opts, &trial.legs) ?:
		   plan_make(&c->lv, &trial.legs, opts, &trial.plan);

	if (code == STOCK_OK && trial.plan.log_copies == LOG_COPIES_NEEDED)
		code = log_copies_check(&trial.plan.log_copies, opts);
	opts_without(opts, "", &test);
	opts_add_flag(&test, "test");
	trial.opts = &test;
	/* Only the room for new legs and logs can be tested without clvmd. */
	if (code == STOCK_OK && trial.plan.step == PLAN_ADOPT)
		code = carry_out(&trial);
	free(test.given);
	legs_free(&trial.legs);
	return code;
}
