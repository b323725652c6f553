/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_pvmove_plan.c - which extents move, and the PVs on which LVM may allocate for them. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/edit/move_edit.h"
#include "lib/format/legs.h"
#include "lib/metadata/free_extents.h"
#include "lib/metadata/metadata_search.h"
#include "lib/metadata/vgtext.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_domains.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_newlegs.h"
#include "tools/cmlvm/types/mirror/cmlvm_placement.h"
#include "tools/cmlvm/types/move/cmlvm_pvmove.h"

struct candidate {
	const char *name, *uuid, *tags;
	uint64_t free_count;
	bool is_offered;	/* to some job */
};

struct planner {
	struct pvmove *move;
	const struct vg_lvs *lvs;
	struct vg_model *model;		/* its own, because the checks read the VG again */
	const struct vgtext_pvs *pvs;
	const struct vgtext_pv *source;
	struct bits selected;		/* extents of the source */
	struct candidate *pv;
	size_t pv_count;
	struct args owners;		/* LVs with selected extents */
	const char *policy;
};

static bool is_sub_lv_name(const char *name, const struct vg_lv *lv)
{
	size_t len = strlen(lv->lv);

	return lv->is_mirror && !strncmp(name, lv->lv, len) &&
	       (!strncmp(name + len, "_mimage_", 8) || !strncmp(name + len, "_mlog", 5));
}

bool pvmove_selects(const struct pvmove *move, const struct vg_lv *lv)
{
	return !*move->name || !strcmp(move->name, lv->lv) || is_sub_lv_name(move->name, lv) ||
	       (lv->is_pool_mirror && !strcmp(move->name, lv->pool));
}

bool pvmove_is_remote(struct pvmove *move, const struct vg_lv *lv)
{
	struct lv_user node;

	if (vg_lvs_get(&move->remote, lv->vg, lv->lv))
		return true;
	if (!forward_target(lv, move->opts, &node))
		return false;
	(void)vg_lvs_add(&move->remote, lv);
	return true;
}

bool pvmove_names_destination(const struct opts *opts, const char *pv_name, const char *pv_tags)
{
	for (size_t i = 1; i < opts->positional_count; i++)
		if (resolve_pv_matches(opts->positional[i], pv_name, pv_tags))
			return true;
	return false;
}

/* ---- the source ---- */

static int ranges_read(struct planner *p)
{
	const char *ranges = *p->move->ranges ? p->move->ranges : ":-";
	uint64_t count = (p->source->end_sect - p->source->start_sect) / p->pvs->extent_sect;

	if (!count || bits_alloc(&p->selected, count))
		return STOCK_FAILED;
	for (const char *at = ranges; at; at = strchr(at + 1, ':')) {
		const int64_t open_end = INT64_MAX / 2;
		struct extent_range range = extent_range_parse(at + 1, open_end);
		uint64_t end = range.end == open_end ? count : (uint64_t)range.end;

		if ((uint64_t)range.start >= end || end > count || !at[1]) {
			(void)fprintf(stderr, "  Invalid extent range %s: %s has the extents 0-%"
				      PRIu64 ".\n", ranges + 1, p->source->path, count - 1);
			return STOCK_FAILED;
		}
		bits_set_range(&p->selected, (uint64_t)range.start, end);
	}
	return STOCK_OK;
}

static void owner_row(void *ctx, char **field)
{
	struct planner *p = ctx;

	if (*field[0]) {
		const char *name = *field[1] ? vg_top_name(field[1]) : vg_brackets_drop(field[0]);
		uint64_t start = strtoull(field[2], NULL, 10);
		uint64_t end = MIN(start + strtoull(field[3], NULL, 10), p->selected.count);

		if (start < end && bits_any_range(&p->selected, start, end))
			args_add_once(&p->owners, name);
	}
}

/* Appends the selected extents of @seg to @tag, unless that is NULL. Returns their number. */
static uint64_t segment_select(const struct planner *p, const struct mir_seg *seg, FILE *tag)
{
	uint64_t extent_sect = p->pvs->extent_sect, count = 0;

	for (const struct mir_area *area = seg->area; area < seg->area + seg->area_count; area++) {
		uint64_t at = (area->off_sect - p->source->start_sect) / extent_sect;
		uint64_t end = at + seg->len_sect / seg->area_count / extent_sect;

		if (strcmp(area->pv_uuid, p->source->uuid) != 0)
			continue;
		end = MIN(end, p->selected.count);
		while ((at = bits_next_set(&p->selected, at)) < end) {
			uint64_t next = bits_next_zero(&p->selected, at), len = MIN(next, end) - at;

			if (tag)
				(void)fprintf(tag, ":%" PRIu64 "+%" PRIu64, at, len);
			count += len;
			at += len;
		}
	}
	return count;
}

/* A linear or striped LV counts as its own only leg. */
static uint32_t leg_count(const struct mir *mir)
{
	return mir->is_plain ? 1 : mir->leg_count;
}

static const struct mir_sub *sub_at(const struct mir *mir, uint32_t index)
{
	return mir->is_plain ? &mir->self : mir_sub_at(mir, index);
}

static bool is_named(const char *name, const struct mir *mir, uint32_t index)
{
	return !*name || !strcmp(name, mir->lv_name) || !strcmp(name, mir->pool_name ?: "") ||
	       !strcmp(name, sub_at(mir, index)->lv_name) ||
	       (index >= leg_count(mir) && !strcmp(name, mir->log_name));
}

/* Returns the mask of the sub-LVs that move. The log comes last, so it lands beside the leg. */
static uint32_t subs_select(const struct planner *p, struct move_job *job, FILE *tag)
{
	const struct mir *mir = job->mir;
	uint32_t moving = 0;

	for (uint32_t index = 0; index < leg_count(mir) + mir->log_count; index++) {
		const struct mir_sub *sub = sub_at(mir, index);
		uint64_t before = job->extent_count;

		for (uint32_t i = 0; i < sub->seg_count && is_named(p->move->name, mir, index); i++)
			job->extent_count += segment_select(p, &sub->seg[i], tag);
		if (job->extent_count > before)
			moving |= 1U << index;
	}
	return moving;
}

/* ---- the destination ---- */

static bool holds_other_stripe(const struct planner *p, const struct mir_sub *sub, const char *uuid)
{
	for_each_sub_area(area, sub)
		if (!strcmp(area->pv_uuid, uuid) && segment_select(p, seg, NULL))
			return true;
	return false;
}

/* Naming a PV overrides cling_tag_list, but not a failure domain. */
static bool shares_site(const struct planner *p, const struct mir_sub *leg,
			const struct candidate *pv)
{
	for (const struct candidate *other = p->pv; other < p->pv + p->pv_count; other++)
		if (mir_sub_uses_pv(leg, other->uuid) &&
		    (domains_are_shared(pv->name, other->name) ||
		     (p->move->opts->positional_count < 2 &&
		      placement_is_same_site(pv->tags, other->tags))))
			return true;
	return false;
}

/* Legs stay apart, as do log copies and stripes. */
static bool keeps_apart(const struct planner *p, const struct mir *mir, uint32_t moving,
			const struct candidate *pv)
{
	uint32_t legs = (1U << leg_count(mir)) - 1;
	const char *uuid = pv->uuid;

	for (uint32_t index = 0; index < leg_count(mir) + mir->log_count; index++) {
		const struct mir_sub *sub = sub_at(mir, index);
		bool is_leg = legs & 1U << index;

		if (moving & 1U << index) {
			if (holds_other_stripe(p, sub, uuid))
				return false;
		} else if (mir->log_count == 1 || (moving & (is_leg ? legs : ~legs))) {
			if (mir_sub_uses_pv(sub, uuid) ||
			    (is_leg && (moving & legs) && shares_site(p, sub, pv)))
				return false;
		}
	}
	return strcmp(uuid, p->source->uuid) != 0;
}

static void destinations_add(struct planner *p, struct move_job *job, uint32_t moving)
{
	const struct opts *opts = p->move->opts;

	for (struct candidate *pv = p->pv; pv < p->pv + p->pv_count; pv++) {
		const char *name = pv->name;
		size_t before = job->create.count;

		if (!pv->free_count ||
		    (strcmp(p->policy, "anywhere") != 0 && !keeps_apart(p, job->mir, moving, pv)))
			continue;
		if (opts->positional_count < 2 &&
		    (*p->move->ranges || strcmp(pv->uuid, p->source->uuid) != 0))
			resolve_pv_emit(name, "", &job->create);
		for (size_t i = 1; i < opts->positional_count; i++)
			if (resolve_pv_matches(opts->positional[i], name, pv->tags))
				resolve_pv_emit(name, resolve_pv_ranges(opts->positional[i]),
						&job->create);
		pv->is_offered |= job->create.count > before;
	}
}

static bool is_destination(const struct planner *p, const struct candidate *pv)
{
	const struct opts *opts = p->move->opts;

	for (size_t i = 1; i < opts->positional_count; i++)
		if (resolve_pv_matches(opts->positional[i], pv->name, pv->tags))
			return !*resolve_pv_ranges(opts->positional[i]);
	return opts->positional_count < 2;
}

/* Counts the reported arrays as domains if the job fits wherever the earlier ones go. */
static void arrays_prefer(struct planner *p, const struct move_job *job, uint32_t moving)
{
	uint64_t needed = job->extent_count, available = 0;
	bool may_share = false;

	for (size_t i = 0; i < p->move->job_count; i++)
		needed += p->move->job[i].extent_count;
	for (const struct candidate *pv = p->pv; pv < p->pv + p->pv_count; pv++) {
		domains_count_arrays(false);
		if (!pv->free_count || !is_destination(p, pv) ||
		    !keeps_apart(p, job->mir, moving, pv))
			continue;
		domains_count_arrays(true);
		if (keeps_apart(p, job->mir, moving, pv))
			available += pv->free_count;
		else
			may_share = true;
	}
	domains_count_arrays(needed <= available);
	if (may_share && needed > available)
		(void)fprintf(stderr, "  WARNING: Two legs of %s/%s may end up on one array; see "
			      "cmirrorctl domain %s.\n", job->lv.vg, job->lv.lv, job->lv.vg);
}

static int space_check(const struct planner *p)
{
	uint64_t needed = 0, available = 0;

	for (size_t i = 0; i < p->move->job_count; i++)
		if (p->move->job[i].state == MOVE_PLANNED)
			needed += p->move->job[i].extent_count;
	for (const struct candidate *pv = p->pv; pv < p->pv + p->pv_count; pv++)
		available += pv->is_offered ? pv->free_count : 0;
	if (needed <= available)
		return STOCK_OK;
	(void)fprintf(stderr, "  Insufficient free space: %" PRIu64 " extents needed, but only %"
		      PRIu64 " available\n", needed, available);
	return STOCK_FAILED;
}

/* ---- jobs ---- */

static int refuse(const struct planner *p, const char *lv, const char *reason)
{
	(void)fprintf(stderr, "  Cannot move %s/%s: %s.\n", p->move->vg, lv, reason);
	return STOCK_FAILED;
}

static int create_build(struct planner *p, struct move_job *job, uint32_t moving, const char *list)
{
	uint32_t legs = moving & ((1U << leg_count(job->mir)) - 1);
	struct args *words = &job->create;
	size_t before;

	if (legs_are_several(legs))
		return refuse(p, job->lv.lv, "several legs are on this PV; select one with --name");
	if (legs && job->mir->leg_count == MIR_LEGS_MAX)
		return refuse(p, job->lv.lv, "it has 8 legs, and the copy needs one more");
	if (strlen(job->mir->dm_name) + strlen(MOVE_SUFFIX) >= MIR_DM_NAME_BYTES - 4)
		return refuse(p, job->lv.lv, "its name is too long for the temporary leg");
	args_add_all(words, "lvcreate", "--type=linear", "--activate=n", "--setactivationskip=y",
		     "--zero=n", "--wipesignatures=n");
	args_addf(words, "--alloc=%s", p->policy);
	args_add(words, "--addtag=" MIR_TAG_NEW);
	args_addf(words, "--addtag=" MOVE_TAG_FROM "%s%s", p->source->uuid, list);
	if (legs && !job->mir->is_plain) {
		char order[MOVE_ORDER_BYTES];

		move_order_tag(job->mir, order);
		args_addf(words, "--addtag=%s", order);
	}
	args_addf(words, "--extents=%" PRIu64, job->extent_count);
	args_addf(words, "--name=%s" MOVE_NEW_SUFFIX, mir_stem_of(job->lv.lv).text);
	opts_emit_only(p->move->opts, "autobackup", words);
	args_add(words, job->lv.vg);
	before = words->count;
	if (legs && domains_arrays() && strcmp(p->policy, "anywhere") != 0)
		arrays_prefer(p, job, moving);
	destinations_add(p, job, moving);
	domains_count_arrays(false);
	if (words->count == before)
		return refuse(p, job->lv.lv, "no extents are available on a PV that keeps its "
			      "legs, logs and stripes apart");
	job->legs = legs;
	memcpy(job->source_pv, p->move->pv_uuid, sizeof(job->source_pv));
	job->source_sect = p->source->start_sect +
			   strtoull(list + 1, NULL, 10) * p->pvs->extent_sect;
	return STOCK_OK;
}

static int job_add(struct planner *p, const struct vg_lv *lv, struct mir *mir)
{
	struct move_job job = { .lv = *lv, .mir = mir };
	char *list = NULL;
	size_t size = 0;
	FILE *tag = open_memstream(&list, &size);
	uint32_t moving = subs_select(p, &job, tag);
	int code = tag && !fclose(tag) ? STOCK_OK : refuse(p, lv->lv, "out of memory");

	if (code == STOCK_OK && moving) {
		code = create_build(p, &job, moving, list);
		p->move->job[p->move->job_count++] = job;
	} else {
		mir_free(mir);
	}
	free(list);
	return code;
}

static int move_here(struct task *task)
{
	struct planner *p = task->ctx;
	struct mir *mir = vg_model_mir(p->model, task->lv.lv);

	return mir ? job_add(p, &task->lv, mir) : refuse(p, task->lv.lv, "it has just changed");
}

static int move_there(struct task *task)
{
	(void)vg_lvs_add(&((struct planner *)task->ctx)->move->remote, &task->lv);
	return STOCK_OK;
}

static int move_plain(struct task *task)
{
	args_add(&((struct planner *)task->ctx)->move->plain_lvs, task->lv.lv);
	return STOCK_OK;
}

static const struct step step_here = { "move", STEP_RUNS_HERE, move_here };
static const struct step step_there = { "forward", STEP_RUNS_ON_OWNER, move_there };
static const struct step step_plain = { "pass", STEP_PASSES, move_plain };

/* A snapshot that clvmd moves comes here as its store. */
static bool clvmd_can_move(struct planning *p)
{
	const struct vg_lv *lv = p->lv;

	if (lv->is_snapshot || (lv->is_mirror && lv_is(p, LV_PLAIN_HERE)))
		return false;
	if (lv->has_snapshots && !lv_is(p, LV_LIVE) &&
	    (lv->is_active_here || !lv_is(p, LV_MIRRORED_STORES)))
		return false;
	return lv_is(p, LV_CLVMD_CAN_RUN);
}

struct route pvmove_lv_plan(struct planning *p)
{
	if (lv_is(p, LV_OWNED_ELSEWHERE))
		return ROUTE(&step_there);
	rules_apply(p, DO_PVMOVE);
	if (clvmd_can_move(p))
		return ROUTE(&step_here);
	rules_apply(p, DO_PVMOVE_OTHER_TYPE);
	return ROUTE(&step_plain);
}

/* No lookup finds a hidden LV. Only a pool's spare can be moved by itself. */
static int hidden_plan(struct planner *p, const char *name)
{
	if (strstr(name, MOVE_SUFFIX))
		return refuse(p, name, "another pvmove is in progress; wait for it, or abort it");
	if (!strstr(name, "_pmspare"))
		return refuse(p, name, "it is part of another LV; move that one with --name first");
	args_add(&p->move->plain_lvs, name);
	return STOCK_OK;
}

static int owner_plan(struct planner *p, const char *name)
{
	const struct vg_lv *lv = vg_lvs_get(p->lvs, p->move->vg, name);
	struct pvmove *move = p->move;

	if (!lv)
		return *move->name ? STOCK_OK : hidden_plan(p, name);
	if (!pvmove_selects(move, lv) || vg_lvs_get(&move->remote, lv->vg, name))
		return STOCK_OK;
	for (size_t i = 0; i < move->job_count; i++)
		if (!strcmp(move->job[i].lv.lv, name))
			return STOCK_OK;
	return task_run(&(struct task){ .lv = *lv, .opts = move->opts, .ctx = p }, pvmove_lv_plan);
}

/* Leaves p->source NULL if the PV has left the VG. */
static int model_read(struct planner *p)
{
	const struct vg_model *model = metadata_model(p->move->vg, p->move->opts);
	struct cm_errmsg ignored;

	p->model = model ? vg_model_parse(model->text, p->move->vg, &ignored) : NULL;
	if (!p->model)
		return STOCK_FAILED;
	p->pvs = p->model->pvs;
	p->policy = opts_value(p->move->opts, "alloc");
	if (!p->policy || !strcmp(p->policy, "inherit"))
		p->policy = p->model->alloc;
	for_each_pv(pv, p->model)
		if (!strcmp(pv->uuid, p->move->pv_uuid))
			p->source = pv;
	return STOCK_OK;
}

/* Those of all LVs, because one on the source would be moved. Reads the model again. */
static int strays_remove(struct planner *p)
{
	for (const struct vg_lv *lv = p->lvs->lv; lv < p->lvs->lv + p->lvs->count; lv++) {
		struct cm_errmsg ignored;
		struct mir *mir = NULL;

		if (!mir_any_from_tree(p->model->tree, lv->vg, lv->lv, &mir, &ignored))
			newlegs_strays_remove(lv, mir, p->move->opts);
		mir_free(mir);
	}
	vg_model_free(p->model);
	p->source = NULL;
	return model_read(p);
}

static int source_find(struct planner *p)
{
	if (model_read(p) != STOCK_OK)
		return STOCK_FAILED;
	if (!p->model->is_partial && metadata_has_tag_prefix(p->model->text, MIR_TAG_NEW) &&
	    strays_remove(p) != STOCK_OK)
		return STOCK_FAILED;
	if (!p->model->is_partial)
		return p->source ? ranges_read(p) : STOCK_FAILED;
	(void)fprintf(stderr, "  Cannot change VG %s while PVs are missing.\n", p->move->vg);
	return STOCK_FAILED;
}

static int reports_read(struct planner *p)
{
	const struct opts *opts = p->move->opts;
	ARGS_AUTO source = {};
	int code;

	p->pv = cmlvm_alloc(p->pvs->count, sizeof(*p->pv));
	resolve_pv_emit(p->source->path, "", &source);
	code = vg_report_pvs("lv_name,lv_parent,pvseg_start,pvseg_size", source.word[0], opts,
			 owner_row, p);
	for_each_pv(pv, p->model)
		p->pv[p->pv_count++] = (struct candidate){
			.name = pv->path, .uuid = pv->uuid, .tags = vg_model_pv_tags(p->model, pv),
			.free_count = vg_model_pv_free(p->model, pv),
		};
	if (code != STOCK_OK) {
		stock_messages_print(STOCK_SHOW_ERRORS);
		return STOCK_FAILED;
	}
	if (!domains_load(p->move->vg, opts))
		return STOCK_FAILED;
	if (!resolve_unknown_pv(p->model, opts))
		return STOCK_OK;
	(void)fprintf(stderr, "  Physical Volume \"%s\" not found in Volume Group \"%s\".\n",
		      resolve_unknown_pv(p->model, opts), p->move->vg);
	return STOCK_FAILED;
}

int pvmove_plan(struct pvmove *move, const struct vg_lvs *lvs)
{
	struct planner p = { .move = move, .lvs = lvs };
	int code = source_find(&p);

	if (code == STOCK_OK)
		code = reports_read(&p);
	for (size_t i = 0; code == STOCK_OK && i < p.owners.count; i++)
		code = owner_plan(&p, p.owners.word[i]);
	if (code == STOCK_OK)
		code = space_check(&p);
	free(p.pv);
	args_free(&p.owners);
	bits_free(&p.selected);
	vg_model_free(p.model);
	return code;
}

/* ---- what a pass has left ---- */

static bool source_is_destination(const struct planner *p)
{
	const struct opts *opts = p->move->opts;

	return !strcmp(p->policy, "anywhere") &&
	       (opts->positional_count < 2 ? *p->move->ranges != '\0' :
		pvmove_names_destination(opts, p->source->path,
					 vg_model_pv_tags(p->model, p->source)));
}

static void moving_deselect(struct planner *p, const struct move *move)
{
	if (!move || strcmp(move->source_pv, p->source->uuid) != 0)
		return;
	for (uint32_t i = 0; i < move->range_count; i++) {
		const struct move_range *at = &move->range[i];
		uint64_t first = (at->source_sect - p->source->start_sect) / p->pvs->extent_sect;

		bits_clear_range(&p->selected, first, first + at->len_sect / p->pvs->extent_sect);
	}
}

static bool selection_is_used(const struct planner *p)
{
	const struct mir_src *src = &p->model->src;
	struct bits free_map;
	bool is_used = false;

	if (free_extents_map(src, mir_src_pv(src, p->source->uuid), &free_map))
		return true;
	for (uint64_t at = 0; !is_used && at < p->selected.count; at++)
		is_used = bits_test(&p->selected, at) && !bits_test(&free_map, at);
	bits_free(&free_map);
	return is_used;
}

static bool rest_exists(struct planner *p)
{
	bool is_background = opts_has(p->move->opts, "background"), has_named = false;

	for (const struct vg_lv *lv = p->lvs->lv; lv < p->lvs->lv + p->lvs->count; lv++) {
		struct move_job job = { .mir = NULL };
		struct cm_errmsg ignored;

		if (!pvmove_selects(p->move, lv) ||
		    mir_any_from_tree(p->model->tree, lv->vg, lv->lv, &job.mir, &ignored))
			continue;
		if (is_background)
			moving_deselect(p, job.mir->move);
		has_named |= subs_select(p, &job, NULL) != 0;
		mir_free(job.mir);
	}
	return *p->move->name ? has_named : selection_is_used(p);
}

int pvmove_rest_find(struct pvmove *move, const struct vg_lvs *lvs, bool *has_rest)
{
	struct planner p = { .move = move, .lvs = lvs };
	int code = model_read(&p) ?: p.source ? ranges_read(&p) : STOCK_OK;

	if (code == STOCK_OK)
		*has_rest = p.source && !source_is_destination(&p) && rest_exists(&p);
	bits_free(&p.selected);
	vg_model_free(p.model);
	return code;
}
