/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_new_mirror.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "lib/activate/leg_wipe.h"
#include "lib/activate/new_log.h"
#include "lib/activate/sparse_leg.h"
#include "lib/daemon/creations.h"
#include "lib/edit/draft.h"
#include "lib/edit/log_size.h"
#include "lib/lvm/lvm_version.h"
#include "lib/metadata/shadow_text.h"
#include "lib/metadata/shadow_vg.h"
#include "lib/mirror/mir_legs.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_domains.h"
#include "tools/cmlvm/types/mirror/cmlvm_newlegs.h"
#include "tools/cmlvm/types/mirror/cmlvm_placement.h"
#include "tools/cmlvm/types/mirror/cmlvm_policy.h"
#include "tools/cmlvm/types/mirror/cmlvm_spread.h"

/* Not passed on: we decide these, or do them ourselves. */
#define DECIDED_HERE "type activate zero wipesignatures nosync yes ignoreactivationskip monitor " \
		     "ignoremonitoring verbose debug quiet reportformat"

/* Beside the exit codes: the log copies do not fit, but something else may. */
enum { NEEDS_SINGLE_LOG = -1, NEEDS_SHORTER_LEGS = -2 };

static bool has_percentage(const struct opts *opts)
{
	return strchr(opts_value(opts, "extents") ?: "", '%');
}

uint32_t new_mirror_leg_count(const struct opts *opts)
{
	const char *given = opts_value(opts, "mirrors");
	long mirrors = given ? strtol(given, NULL, 10) : 1;

	return mirrors > 1 && mirrors < MIR_LEGS_MAX ? (uint32_t)mirrors + 1 : 2;
}

/* ---- LVM's part ---- */

static void name_row(void *lv, const char *line)
{
	if (strstr(line, "\" created."))
		(void)sscanf(line, "Logical volume \"%127[^\"]", ((struct vg_lv *)lv)->lv);
}

static int lvcreate_run(const struct new_mirror *new, bool defers_log, bool is_partial)
{
	char left_out[sizeof(DECIDED_HERE " mirrorlog alloc")];
	ARGS_AUTO words = args_of("lvcreate", "--type=mirror", "--activate=n", "--zero=n", "--yes",
				  "--wipesignatures=n", STOCK_NOT_SILENT, ("--addtag=" MIR_TAG_NEW),
				  ("--addtag=" MIR_TAG_CREATING));

	(void)snprintf(left_out, sizeof(left_out), DECIDED_HERE "%s%s",
		       new->copies || defers_log ? " mirrorlog" : "",
		       new->is_anywhere ? " alloc" : "");
	opts_emit_without(new->opts, left_out, &words);
	if (new->is_anywhere)
		args_add(&words, "--alloc=anywhere");
	if (defers_log)
		args_add_all(&words, "--corelog", is_partial ? SHADOW_ABSENT_LEGS : NULL);
	opts_emit_positional(new->opts, 0, &words);
	return metadata_run(new->lv->vg, &words, new->opts);
}

/*
 * LVM's allocator is greedy, and can give up although the legs fit. It may then put them anywhere,
 * because the edit moves them apart before they hold data.
 */
static int allocate(struct new_mirror *new, bool defers_log, bool is_partial)
{
	static const char *const noise[] = { " not zeroed.", "\" created." };
	const char *name = opts_value(new->opts, "name");
	bool has_room = spread_has_room(new->lv, new->opts, new_mirror_leg_count(new->opts),
					new->copies);
	struct lv_path path;
	int code;

	new->is_anywhere = false;
	code = lvcreate_run(new, defers_log, is_partial);
	if (code == STOCK_FAILED && has_room) {
		new->is_anywhere = true;
		code = lvcreate_run(new, defers_log, is_partial);
	}
	stock_messages_print_except(noise, CM_ARRAY_COUNT(noise));
	if (name && resolve_lv(name, new->lv->vg, &path))
		memcpy(new->lv->lv, path.lv, sizeof(path.lv));
	stock_rows(name_row, new->lv);
	if (code != STOCK_OK || *new->lv->lv)
		return code;
	(void)fputs("  LVM did not report the name of the new LV: give it one (-n).\n", stderr);
	return STOCK_FAILED;
}

/* Named extents may hold the data of a removed LV, so nothing is discarded. */
static int shrink(const struct new_mirror *new, const char *command, const char *option)
{
	ARGS_AUTO words = args_of(command, "--yes", option,
				  lvm_has(LVM_FS_CHECK) ? "--fs=ignore" : NULL);
	int code;

	settings_emit(new->opts, "global/activation=0 devices/issue_discards=0", &words);
	opts_emit_only(new->opts, "autobackup " OPTS_BUT_CONFIG, &words);
	args_addf(&words, "%s/%s", new->lv->vg, new->lv->lv);
	code = metadata_run(new->lv->vg, &words, new->opts);
	if (code != STOCK_OK)
		stock_messages_print(STOCK_SHOW_ERRORS);
	return code;
}

int new_mirror_remove(const struct new_mirror *new)
{
	return shrink(new, "lvremove", NULL);
}

/* A size in percent is an upper limit, so the legs give up the extents that the copies need. */
static int legs_shorten(const struct new_mirror *new, struct draft *d, uint64_t extent_bytes)
{
	char option[48];

	(void)snprintf(option, sizeof(option), "--extents=-%" PRIu64, d->mir->leg->seg->area_count *
		       newlegs_log_extents(extent_bytes, d->mir->len_sect * 512,
					   d->mir->region_size_sect * 512ULL, &d->err));
	return shrink(new, "lvreduce", option) ?: NEEDS_SHORTER_LEGS;
}

/* ---- the edit ---- */

static int draft_verdict(const struct draft *d, int r)
{
	if (r)
		(void)fprintf(stderr, "  Cannot create %s/%s: %s.\n", d->vg, d->lv,
			      d->err.text);
	return r ? STOCK_FAILED : STOCK_OK;
}

static int offline_hide(struct draft *d)
{
	return draft_advance(d, shadow_text_hide_offline(d->text, d->vg, &d->edited, &d->err));
}

static int regions_set(struct draft *d, uint32_t region_sect)
{
	if (region_sect == d->mir->region_size_sect)
		return 0;
	(void)printf("  Using increased mirror region size of %u KiB.\n", region_sect / 2);
	return DRAFT_EDIT(d, mir_edit_regions, region_sect);
}

static int legs_edit(const struct new_mirror *new, struct draft *d, const struct log_request *log)
{
	const struct spread_request spread = { .named = *log, .allows_missing = new->copies };
	int r = draft_advance(d, spread_new(new->lv, new->opts, spread, d->text, &d->edited,
					    &d->err));

	if (!r && new->is_anywhere)
		r = DRAFT_EDIT(d, mir_edit_policy, opts_value(new->opts, "alloc") ?: "inherit");
	if (!r && !opts_has(new->opts, "regionsize"))
		r = regions_set(d, log_size_region(d->mir->len_sect, d->mir->region_size_sect));
	if (!r && mir_check_complete(d->mir, &d->err))
		r = DRAFT_EDIT(d, mir_edit_present_first);
	return draft_verdict(d, r);
}

/* LVM sizes a log for one bitmap, and a cluster log has one for each node. */
static int single_log_edit(const struct new_mirror *new, struct draft *d,
			   const struct log_request *log)
{
	uint32_t region_sect = log_size_region_within(d->mir->len_sect, d->mir->region_size_sect,
						      d->mir->log.len_sect);
	int r = log_check_room(d->mir, &d->err) ? DRAFT_EDIT(d, log_size_enlarge, log) : 0;

	if (r == -ENOSPC && region_sect && !opts_has(new->opts, "regionsize"))
		r = regions_set(d, region_sect);
	return draft_verdict(d, r);
}

static int log_edit(const struct new_mirror *new, struct draft *d, const struct log_request *log,
		    bool may_shorten)
{
	int r = new->copies ? DRAFT_EDIT(d, mir_edit_log_copies, log) : 0;

	if (!new->copies && !new->is_core_log && !d->mir->has_log)
		return DRAFT_EDIT(d, mir_edit_single_log, log) ? NEEDS_SINGLE_LOG : STOCK_OK;
	if (!r && new->copies) {
		log_copies_warn_not_separate(new->lv);
		return STOCK_OK;
	}
	if (r == -ENOSPC && new->copies == LOG_COPIES_NEEDED && may_shorten)
		return NEEDS_SHORTER_LEGS;
	if (!d->mir)
		return draft_verdict(d, r);
	if (r && new->copies == LOG_COPIES_WANTED && !d->mir->has_log)
		return NEEDS_SINGLE_LOG;
	if (r && log_copies_obstacle(new->copies, new->opts, d->err.text) != STOCK_OK)
		return STOCK_FAILED;
	return single_log_edit(new, d, log);
}

/* The log is written before the metadata names it, while the VG lock keeps its extents free. */
static int draft_commit(struct new_mirror *new, struct draft *d)
{
	const struct lv_word words[] = {
		{ "tags", MIR_TAG_NEW, new->is_part }, { "tags", MIR_TAG_CREATING, new->is_part },
		{ new->skips_autoactivation ? "flags" : NULL, "NOAUTOACTIVATE", true }, { 0 },
	};
	int r = new_log_write(d->mir, d->text, new->start, &d->err);

	if (r)
		return draft_verdict(d, r);
	if (mir_check_complete(d->mir, &d->err))
		(void)fprintf(stderr, "  WARNING: %s/%s has a leg on a missing or offline PV, "
			      "and is degraded until that PV is back.\n", d->vg, d->lv);
	else if (d->mir->has_log && new->start == LOG_START_EMPTY && sparse_start_is_safe(d->mir))
		new->is_blank = new->may_wipe ? !leg_wipe(d->mir->leg, &d->err) :
						leg_is_blank(d->mir->leg);
	if (mir_depends_on_one_pv(d->mir))
		(void)fprintf(stderr, "  WARNING: One PV holds a part of every leg of %s/%s.\n",
			      d->vg, d->lv);
	else if (legs_common_array(domains_arrays(), d->mir))
		domains_warn_shared(d->vg, d->lv);
	vg_lv_uuids_set(new->lv, d->mir->vg_uuid, d->mir->lv_uuid);
	return draft_verdict(d, DRAFT_EDIT(d, mir_edit_lv_words, words)) ?:
	       metadata_commit(d->vg, d->text, new->opts);
}

static int complete(struct new_mirror *new, bool may_shorten)
{
	const struct vg_model *model = metadata_model(new->lv->vg, new->opts);
	struct log_request log = { .is_new = true };
	struct draft d;
	ARGS_AUTO named = {};
	uint64_t extent_bytes;
	int code;

	if (!model)
		return STOCK_FAILED;
	extent_bytes = model->src.extent_sect * 512;
	code = draft_verdict(&d, draft_open(&d, model->text, new->lv->vg, new->lv->lv));
	if (code == STOCK_OK)
		creation_begin(CREATIONS_DIR, d.mir->dm_uuid);
	if (code == STOCK_OK && model->has_offline_pv)
		code = draft_verdict(&d, offline_hide(&d));
	if (code == STOCK_OK)
		code = policy_check_size(new->lv, d.mir->len_sect * 512, extent_bytes, new->opts);
	if (code == STOCK_OK)
		code = newlegs_named_pvs(new->lv, new->opts, &named);
	log.pv = (const char *const *)named.word;
	log.pv_count = (uint32_t)named.count;
	if (code == STOCK_OK)
		code = legs_edit(new, &d, &log);
	if (code == STOCK_OK)
		code = log_edit(new, &d, &log, may_shorten);
	if (code == STOCK_OK)
		code = draft_commit(new, &d);
	else if (code == NEEDS_SHORTER_LEGS)
		code = legs_shorten(new, &d, extent_bytes);
	draft_close(&d);
	return code;
}

/* ---- all of it ---- */

static int attempt(struct new_mirror *new, bool defers_log, bool is_partial)
{
	int code = allocate(new, defers_log, is_partial);

	if (code != STOCK_OK || opts_has(new->opts, "test"))
		return code;
	new->lv->is_mirror = true;
	vg_dm_name(new->lv);
	code = complete(new, has_percentage(new->opts));
	if (code == NEEDS_SHORTER_LEGS)
		code = complete(new, false);
	return code != STOCK_OK && new_mirror_remove(new) != STOCK_OK ? STOCK_FAILED : code;
}

static int create_locked(struct new_mirror *new)
{
	const struct vg_model *model = metadata_model(new->lv->vg, new->opts);
	/* LVM's own log is needless where it affects neither the legs' size nor their place. */
	bool defers_log = new->opts->positional_count < 2 && !has_percentage(new->opts) &&
			  !settings_bool(SEPARATE_LOG, false);
	int code;

	if (!model)
		return STOCK_FAILED;
	if ((model->is_partial || model->has_offline_pv) && new->copies) {
		new->copies = LOG_COPIES_NEEDED;
		return attempt(new, true, true);
	}
	/* The shadow VG has no extents for LVM to write its log to. */
	if (model->has_offline_pv && !model->is_partial && !new->is_core_log) {
		code = attempt(new, true, false);
		if (code != NEEDS_SINGLE_LOG)
			return code;
	}
	if ((model->is_partial || model->has_offline_pv) && !new->is_core_log) {
		(void)fputs("  While PVs are missing, a new mirror cannot have a single disk log: "
			    "use --mirrorlog mirrored.\n", stderr);
		return STOCK_FAILED;
	}
	/* With a third PV, LVM has a choice for a single log. */
	defers_log &= new->copies || (!new->is_core_log && model->pvs->count == 2);
	code = attempt(new, defers_log && !opts_has(new->opts, "test"), false);
	return code == NEEDS_SINGLE_LOG ? attempt(new, false, false) : code;
}

int new_mirror_create(struct new_mirror *new)
{
	int code;

	if (new->is_part || opts_has(new->opts, "test"))
		return create_locked(new);
	code = metadata_begin(new->lv->vg, new->opts, EXTENTS_ALLOCATE) ?: create_locked(new);
	metadata_end();
	return code;
}
