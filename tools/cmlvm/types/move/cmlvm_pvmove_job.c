/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_pvmove_job.c - starts, follows, finishes and aborts the move of one LV. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/daemon/temporary.h"
#include "lib/edit/move_edit.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_in_use.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/types/mirror/cmlvm_source.h"
#include "tools/cmlvm/types/move/cmlvm_pvmove.h"

#define RETRY_MS 5000U

int move_job_read(const struct vg_lv *lv, const struct opts *opts, struct mir **mir)
{
	struct cm_errmsg err;
	const struct vg_model *model = metadata_model(lv->vg, opts);

	if (model && !mir_any_from_tree(model->tree, lv->vg, lv->lv, mir, &err))
		return STOCK_OK;
	if (model)
		(void)fprintf(stderr, "  %s.\n", err.text);
	return STOCK_FAILED;
}

static int step_run(const struct move_job *job, const char *action, const struct opts *opts)
{
	struct lv_change change = {
		.kind = "move", .action = action,
		.make = job->state == MOVE_PLANNED ? args_tabbed(&job->create) : NULL,
	};

	return edit_commit(&job->lv, opts, change) ? STOCK_FAILED : STOCK_OK;
}

static int activate(struct move_job *job, const struct opts *opts)
{
	int code = job->lv.is_active_here ? STOCK_OK :
					    join_permanently(&job->lv, opts, &job->lease);

	job->was_activated |= !job->lv.is_active_here && code == STOCK_OK;
	job->lv.is_active_here = code == STOCK_OK;
	return code;
}

/* The activation of a move in progress ends with this command, or else with the move. */
static void activation_share(struct move_job *job)
{
	const char *top = job->mir->top_dm_uuid;

	if (job->was_activated) {
		temporary_adopt(top);
		return;
	}
	job->lease = temporary_lease(top);
	job->was_activated = temporary_mark_get(top);
	if (!job->was_activated)
		(void)close(job->lease);
}

int move_job_prepare(struct move_job *job, const struct opts *opts)
{
	/* clvmd polls in this way, and must not undo a deactivation. */
	bool only_polls = !opts->positional_count && opts_has(opts, "background");
	int code = only_polls ? STOCK_OK : activate(job, opts);

	if (code == STOCK_OK && !only_polls && job->state == MOVE_RUNNING)
		activation_share(job);
	if (code != STOCK_OK || job->state != MOVE_PLANNED || !job->legs)
		return code;
	/* The leg that moves may be the good one. */
	return source_check_undisputed(&job->lv, opts, job->mir->leg_count);
}

int move_job_start(struct move_job *job, const struct opts *opts)
{
	int code;

	if (job->state != MOVE_PLANNED)
		return STOCK_OK;
	code = source_avoid(&job->lv, opts, job->mir, job->legs);
	if (code == STOCK_OK)
		code = step_run(job, "start", opts);
	if (code != STOCK_OK)
		return code;
	job->state = MOVE_RUNNING;
	return STOCK_OK;
}

/* ---- progress ---- */

/* With a disk log, the regions that stay are in sync from the start. */
static double fraction_of(const struct mir *mir, uint64_t done, uint64_t all)
{
	uint64_t left = all - done;
	struct bits moving;

	if (mir->move && mir->has_log && !bits_alloc(&moving, mir_region_count(mir))) {
		move_regions(mir, &moving);
		all = bits_weight(&moving);
		bits_free(&moving);
	}
	return left < all ? 1 - (double)left / (double)all : !left;
}

static const struct mir_sub *sub_get(const struct mir *mir, uint32_t index)
{
	uint32_t legs = mir_real_leg_count(mir);

	if (mir->is_plain)
		return index ? NULL : &mir->self;
	if (index < legs)
		return &mir->leg[index];
	return index - legs < mir->log_count ? &mir->log_copy[index - legs] : NULL;
}

/* Does the LV still use the first extent that was to move? Either all have moved, or none. */
static bool uses_source(const struct move_job *job, const struct mir *mir)
{
	const struct mir_sub *sub;

	for (uint32_t index = 0; (sub = sub_get(mir, index)) != NULL; index++)
		for_each_sub_area(area, sub)
			if (!strcmp(area->pv_uuid, job->source_pv) &&
			    job->source_sect - area->off_sect < seg->len_sect / seg->area_count)
				return true;
	return false;
}

static void state_read(struct move_job *job, const struct opts *opts)
{
	const struct vg_model *model = metadata_model_quietly(job->lv.vg, opts);
	struct mir *mir = NULL;

	/* A snapshot can be removed while it moves, and its name be used again. */
	if (model && strcmp(lv_uuid(vg_model_lv(model, job->lv.lv)), job->lv.uuid) != 0 &&
	    job->lv.is_store) {
		job->state = MOVE_FINISHED;
		job->fraction = 1;
		return;
	}
	if (move_job_read(&job->lv, opts, &mir) != STOCK_OK) {
		job->refusals++;
		return;
	}
	mir_free(job->mir);
	job->mir = mir;
	if (mir->move && mir->move->range_count)
		return;
	job->state = mir->move || uses_source(job, mir) ? MOVE_FAILED : MOVE_FINISHED;
	if (job->state == MOVE_FINISHED)
		job->fraction = 1;
	else
		(void)fprintf(stderr, "  The move of %s/%s was aborted, by pvmove --abort or after "
			      "a device failure. The LV keeps its extents.\n", job->lv.vg,
			      job->lv.lv);
}

void move_job_poll(struct move_job *job, const struct opts *opts, bool rereads)
{
	uint64_t done = 0, all = 0;
	bool is_active;

	if (job->state != MOVE_RUNNING || cm_clock_ms() < job->check_at_ms)
		return;
	is_active = vg_lv_sync(&job->lv, &done, &all);
	if (is_active && done == all)
		job->refusals += step_run(job, "finish", opts) != STOCK_OK;
	if (rereads || done == all)
		state_read(job, opts);
	if (job->state != MOVE_RUNNING)
		return;
	if (done == all)
		job->check_at_ms = cm_clock_ms() + RETRY_MS;
	else
		stall_watch(&job->stall, &job->lv, done, rereads);
	/* Taking or removing a snapshot replaces the device, for a moment. */
	if (!is_active && job->was_absent) {
		(void)fprintf(stderr, "  %s/%s is not active in shared mode on this node.\n",
			      job->lv.vg, job->lv.lv);
		job->refusals++;
	}
	job->was_absent = !is_active;
	if (is_active && rereads)
		job->fraction = fraction_of(job->mir, done, all);
}

/* ---- abort ---- */

static int unwrap(const void *ctx, const char *text, char **edited, struct cm_errmsg *err)
{
	const struct vg_lv *lv = ctx;

	return move_edit_finish(text, lv->vg, lv->lv, edited, err);
}

static int plain_run(const char *command, const char *option, const char *vg, const char *lv,
		     const struct opts *opts)
{
	ARGS_AUTO words = args_of(command, option, "--lockopt=skiplv");
	int code;

	opts_emit_only(opts, "autobackup " OPTS_EVERYWHERE, &words);
	args_addf(&words, "%s/%s", vg, lv);
	code = stock_run(&words, NULL, NULL);
	if (code != STOCK_OK)
		stock_messages_print(STOCK_SHOW_ERRORS);
	return code;
}

static int untag(const struct vg_lv *lv, const char *option, const struct opts *opts)
{
	return lv->is_pool_mirror ? act_stock("lvchange", option, lv, opts) :
				    plain_run("lvchange", option, lv->vg, lv->lv, opts);
}

static int destination_remove(struct move_job *job, bool is_live, const struct opts *opts)
{
	const char *name = job->mir->move ? job->mir->move->destination_lv : "";

	if (!name)
		return STOCK_OK;
	return is_live ? step_run(job, "abort", opts) :
			 plain_run("lvremove", "--yes", job->lv.vg, name, opts);
}

static int layout_restore(struct move_job *job, bool is_live, const struct opts *opts)
{
	struct vg_lv *lv = &job->lv;
	const struct vg_model *model = metadata_model(lv->vg, opts);
	int code;

	if (model && model->is_partial && !job->mir->is_plain &&
	    !mir_sub_is_complete(&job->mir->leg[0])) {
		(void)fprintf(stderr, "  WARNING: The only copy of %s/%s is on a missing PV. "
			      "Restore the PV. If it is lost, deactivate the LV on each node, and "
			      "remove it with vgreduce --removemissing --force %s; see MOVES in "
			      "cmlvm(8).\n", lv->vg, lv->lv, lv->vg);
		return STOCK_OK;
	}
	if (model && model->is_partial) {
		(void)fprintf(stderr, "  WARNING: %s/%s remains a mirror with one leg while a PV "
			      "is missing. Restore the PV or run vgreduce --removemissing %s, then "
			      "pvmove --abort.\n", lv->vg, lv->lv, lv->vg);
		return STOCK_OK;
	}
	if (is_live)
		return step_run(job, "unwrap", opts);
	code = metadata_edit(lv->vg, opts, unwrap, lv);
	if (code == STOCK_OK && lv->is_active_here)
		code = act_stock("lvchange", "--refresh", lv, opts);
	return code;
}

/* An LV that no node runs needs no daemon, and stays locked until this process ends. */
int move_job_abort(struct move_job *job, const struct opts *opts)
{
	const struct mir *mir = job->mir;
	bool is_live = !mir->move || (!mir->is_plain && in_use_check(&job->lv, opts, true));
	int code = is_live ? activate(job, opts) : STOCK_OK;

	if (code == STOCK_OK)
		code = destination_remove(job, is_live, opts);
	if (code != STOCK_OK)
		return code;
	job->state = MOVE_FAILED;
	if (mir->move ? mir_real_leg_count(mir) == 1 : mir->is_plain)
		return layout_restore(job, is_live, opts);
	if (mir->move && mir->move->has_failed)
		(void)untag(&job->lv, "--deltag=" MOVE_TAG_FAILED, opts);
	return untag(&job->lv, job->lv.is_moving_plain ? "--deltag=" MOVE_TAG_PLAIN :
							 "--deltag=" MOVE_TAG, opts);
}

int move_job_close(struct move_job *job, const struct opts *opts)
{
	bool is_unused = job->was_activated && temporary_lease_end(job->lease);
	/* An origin and its stores move separately, under one activation. */
	bool may_go_on = job->state == MOVE_RUNNING || opts_has(opts, "background") ||
			 interrupts_seen();
	int code = STOCK_OK;

	/* A linear LV loses its mark if the move has ended while the lease lasted. */
	if (is_unused && !(may_go_on && temporary_mark_get(job->mir->top_dm_uuid)))
		code = join_leave(&job->lv, opts);
	mir_free(job->mir);
	args_free(&job->create);
	return code;
}
