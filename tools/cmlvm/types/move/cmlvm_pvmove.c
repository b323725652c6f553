/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/move/cmlvm_pvmove.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/clock.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_allocator.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_domains.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_guard.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_offline.h"
#include "tools/cmlvm/types/mirror/cmlvm_progress.h"
#include "tools/cmlvm/types/mirror/cmlvm_source.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"
#include "tools/cmlvm/types/snapshot/cmlvm_origin.h"
#include "tools/cmlvm/types/thin/cmlvm_thin.h"

#define POLL_NS		(100L * 1000000)
#define REFUSALS_MAX	6U
#define START_AGAIN	(-2)
#define HAS_REST	(-3)

#define for_each_job(at, move) \
	for (struct move_job *(at) = (move)->job; (at) < (move)->job + (move)->job_count; (at)++)

/* ---- what the command line means ---- */

static void source_row(void *ctx, char **field)
{
	struct pvmove *move = ctx;

	if (!strcmp(field[2], "dlm")) {
		(void)snprintf(move->vg, sizeof(move->vg), "%s", field[0]);
		(void)snprintf(move->pv_uuid, sizeof(move->pv_uuid), "%s", field[1]);
		(void)snprintf(move->pv_name, sizeof(move->pv_name), "%s", field[3]);
	}
}

/* False if the arguments are wrong, or name nothing in a VG with DLM locks. */
static bool arguments_read(struct pvmove *move)
{
	const struct opts *opts = move->opts;
	const char *name = opts_value(opts, "name");
	struct lv_path path;

	if (opts->positional_count) {
		char *device = cmlvm_strdup(opts->positional[0]);

		move->ranges = resolve_pv_ranges(opts->positional[0]);
		device[strlen(device) - strlen(move->ranges)] = '\0';
		if (*device != '@')
			(void)vg_report_pvs("vg_name,pv_uuid,vg_lock_type,pv_name", device, opts,
					source_row, move);
		free(device);
		if (!*move->vg)
			return false;
	}
	if (!name)
		return true;
	if (!resolve_lv(name, *move->vg ? move->vg : NULL, &path))
		return false;
	memcpy(move->vg, path.vg, sizeof(move->vg));
	memcpy(move->name, path.lv, sizeof(move->name));
	return true;
}

/* Adds a job if the move of @lv is from the source. An aborted move has no source any more. */
static int running_add(struct pvmove *move, const struct vg_lv *lv)
{
	struct move_job job = { .lv = *lv, .state = MOVE_RUNNING };
	int code = move_job_read(lv, move->opts, &job.mir);
	const struct move *found = job.mir ? job.mir->move : NULL;

	if (!found || (!found->range_count && !opts_has(move->opts, "abort")) ||
	    (*move->pv_uuid && *found->source_pv && strcmp(move->pv_uuid, found->source_pv) != 0) ||
	    pvmove_is_remote(move, lv)) {
		mir_free(job.mir);
		return code;
	}
	memcpy(job.source_pv, found->source_pv, sizeof(job.source_pv));
	job.source_sect = found->range_count ? found->range->source_sect : 0;
	job.extent_count = found->extent_count;
	move->job[move->job_count++] = job;
	return STOCK_OK;
}

/* A move is a mirror for a while, so clvmd runs it unless the LV was left to plain LVM. */
static bool clvmd_moves(struct planning *p)
{
	const struct vg_lv *lv = p->lv;

	if (lv->has_snapshots || lv->is_snapshot)
		return lv_is(p, LV_MIRRORED_STORES);
	if (lv->is_mirror)
		return !lv->is_active_here && lv_is(p, LV_CLVMD_HERE);
	return lv->is_linear && clvmd_is_owner(p);
}

bool pvmove_needs_cluster(struct planning *p)
{
	return p->lv->is_moving || p->lv->is_store || clvmd_moves(p) || lv_is(p, LV_IN_USE);
}

static bool needs_cluster(const struct pvmove *move, const struct vg_lvs *lvs)
{
	if (!*move->pv_uuid || opts_has(move->opts, "abort"))
		return false;
	if (move->may_be_done)	/* which plain LVM would report as an error */
		return true;
	for (const struct vg_lv *lv = lvs->lv; *move->name && lv < lvs->lv + lvs->count; lv++)
		if (pvmove_selects(move, lv))
			return task_tells(&(struct task){ .lv = *lv, .opts = move->opts },
					  pvmove_needs_cluster);
	return !*move->name;
}

/* ---- running the jobs ---- */

static void progress_print(const struct pvmove *move)
{
	double done = 0, all = 0;

	for_each_job(job, move) {
		done += job->fraction * (double)job->extent_count;
		all += (double)job->extent_count;
		if (!*move->pv_name)
			(void)printf("  %s/%s: Moved: %.2f%%\n", job->lv.vg, job->lv.lv,
				     100 * job->fraction);
	}
	if (*move->pv_name && all > 0)
		(void)printf("  %s: Moved: %.2f%%\n", move->pv_name, 100 * done / all);
	(void)fflush(stdout);
}

static int jobs_wait(struct pvmove *move)
{
	uint64_t interval_ms = 1000ULL * progress_interval_s(move->opts), print_at_ms = 0;

	for (;; (void)nanosleep(&(struct timespec){ .tv_nsec = POLL_NS }, NULL)) {
		bool is_due = cm_clock_ms() >= print_at_ms, is_running = false, is_stuck = false;
		int code = STOCK_OK;

		for_each_job(job, move) {
			move_job_poll(job, move->opts, is_due);
			is_running |= job->state == MOVE_RUNNING;
			is_stuck |= job->refusals >= REFUSALS_MAX;
			if (job->state == MOVE_FAILED ||
			    (job->state == MOVE_RUNNING && job->refusals))
				code = STOCK_FAILED;
		}
		if (opts_has(move->opts, "background"))
			return code;
		if (is_running ? is_due : code == STOCK_OK) {
			progress_print(move);
			print_at_ms = cm_clock_ms() + interval_ms;
		}
		if (!is_running)
			return code;
		if (is_stuck || interrupts_seen())
			break;
	}
	(void)fputs("  The move continues in the background. Run pvmove to follow it, or pvmove "
		    "--abort.\n", stderr);
	return STOCK_FAILED;
}

static int jobs_test(const struct pvmove *move)
{
	for_each_job(job, move) {
		struct allocation found = { NULL, 0 };

		if (job->state == MOVE_PLANNED && job->legs &&
		    source_check_undisputed(&job->lv, move->opts, job->mir->leg_count))
			return STOCK_FAILED;
		if (job->create.count &&
		    !allocator_try(move->vg, &job->create, move->opts, &found)) {
			if (!allocator_explain())
				stock_messages_print(STOCK_SHOW_ERRORS);
			return STOCK_FAILED;
		}
		free(found.area);
	}
	return STOCK_OK;
}

/* Either all new moves start, or none. */
static int jobs_start(struct pvmove *move)
{
	uint32_t legs = 0;
	int code = STOCK_OK;

	for_each_job(job, move)
		legs |= job->legs;
	/* A first leg changes its place before the move begins, and no abort undoes that. */
	if ((legs & 1) && jobs_test(move) != STOCK_OK)
		return STOCK_FAILED;
	interrupts_defer();
	/* Refusals come first, because clvmd can finish a move before it would be aborted. */
	for_each_job(job, move)
		if (code == STOCK_OK)
			code = interrupts_seen() ? STOCK_FAILED : move_job_prepare(job, move->opts);
	for_each_job(job, move)
		if (code == STOCK_OK)
			code = interrupts_seen() ? STOCK_FAILED : move_job_start(job, move->opts);
	for_each_job(job, move)
		if (code != STOCK_OK && job->create.count && job->state == MOVE_RUNNING)
			(void)move_job_abort(job, move->opts);
	return code;
}

static int jobs_abort(struct pvmove *move)
{
	int code = STOCK_OK;

	for_each_job(job, move)
		if (!opts_has(move->opts, "test") && move_job_abort(job, move->opts) != STOCK_OK)
			code = STOCK_FAILED;
	return code;
}

/* The VG of the source, which has DLM locks if it is known. */
static struct vg_lv vg_of(const struct pvmove *move)
{
	struct vg_lv vg = { .lock = *move->pv_uuid ? VG_LOCK_DLM : VG_LOCK_NONE };

	memcpy(vg.vg, move->vg, sizeof(vg.vg));
	return vg;
}

/* Plain LVM runs one move per PV, so only the last can go to the background. */
static int plain_lvs_move(const struct pvmove *move)
{
	const struct vg_lv vg = vg_of(move);
	int code = STOCK_OK;

	for (size_t i = 0; code == STOCK_OK && i < move->plain_lvs.count; i++) {
		ARGS_AUTO words = args_of("pvmove");

		opts_emit_without(move->opts, i + 1 < move->plain_lvs.count ?
				  "name ignoreactivationskip background" :
				  "name ignoreactivationskip", &words);
		args_addf(&words, "--name=%s", move->plain_lvs.word[i]);
		opts_emit_positional(move->opts, 0, &words);
		offline_avoid(&words, &vg, move->opts);
		code = stock_spawn(&words);
	}
	return code;
}

static int remote_lvs_move(const struct pvmove *move)
{
	int code = STOCK_OK;

	for (size_t i = 0; code == STOCK_OK && i < move->remote.count; i++) {
		const struct vg_lv *lv = &move->remote.lv[i];

		code = interrupts_seen() ? STOCK_FAILED : forward_run("pvmove", lv, move->opts);
		if (code == NOT_FORWARDED)	/* it has been deactivated or shared since */
			return START_AGAIN;
	}
	return code;
}

static int jobs_run(struct pvmove *move, const struct vg_lvs *lvs)
{
	const struct opts *opts = move->opts;
	int code = STOCK_OK;

	if (move->job_count && *move->pv_name)
		(void)printf("  Detected pvmove in progress for %s.\n", move->pv_name);
	/* With a destination, a repeated command also starts what the first did not reach. */
	if (!(move->job_count + move->remote.count) || opts->positional_count > 1)
		code = pvmove_plan(move, lvs);
	else
		move->only_follows = !move->is_repeated;
	if (code != STOCK_OK)
		return code;
	if (!move->job_count && !move->plain_lvs.count && !move->remote.count) {
		if (move->may_be_done)
			return STOCK_OK;
		(void)fprintf(stderr, "  No data to move for %s.\n", move->vg);
		return STOCK_FAILED;
	}
	if (move->job_count && (change_is_refused(&move->job->lv, opts) || clvmd_ping()))
		return STOCK_FAILED;
	code = opts_has(opts, "test") ? jobs_test(move) : jobs_start(move);
	if (code == STOCK_OK && !opts_has(opts, "test"))
		code = jobs_wait(move);
	return code == STOCK_OK ? plain_lvs_move(move) : code;
}

static int dispatch(struct pvmove *move, const struct vg_lvs *lvs)
{
	int code = STOCK_OK;

	for (size_t i = 0; code == STOCK_OK && i < lvs->count; i++)
		if (lvs->lv[i].is_moving && pvmove_selects(move, &lvs->lv[i]))
			code = running_add(move, &lvs->lv[i]);
	if (code != STOCK_OK)
		return code;
	if (!move->job_count && !move->remote.count && !needs_cluster(move, lvs))
		return move->may_be_done ? STOCK_OK : BY_PLAIN_LVM;
	code = precheck_command("pvmove", move->opts);
	if (code != STOCK_OK)
		return code;
	opts_add_flag(move->opts, "ignoreactivationskip");
	return opts_has(move->opts, "abort") ? jobs_abort(move) : jobs_run(move, lvs);
}

/* A move has the extents that were on the source when it began, perhaps by another command. */
static int rest_check(struct pvmove *move, const struct vg_lvs *lvs)
{
	bool is_background = opts_has(move->opts, "background"), has_rest;

	if (!*move->pv_uuid || opts_has_any(move->opts, "abort test") ||
	    (is_background && (move->plain_lvs.count || forward_is_received())))
		return STOCK_OK;
	if (pvmove_rest_find(move, lvs, &has_rest) != STOCK_OK)
		return STOCK_FAILED;
	if (!has_rest)
		return STOCK_OK;
	if (is_background) {
		(void)fprintf(stderr, "  WARNING: The moves in progress do not include all these "
			      "extents of %s. Repeat the command when they have ended.\n",
			      move->pv_name);
		return STOCK_OK;
	}
	/* Plain LVM also succeeds if its move is aborted, which must not start it again. */
	if (!move->only_follows && !move->plain_lvs.count)
		return HAS_REST;
	(void)fprintf(stderr, "  WARNING: Some extents remain on %s. Repeat the command to move "
		      "them.\n", move->pv_name);
	return PVMOVE_LEFT_REST;
}

static bool has_shared_vg(const struct vg_lvs *lvs)
{
	for (size_t i = 0; i < lvs->count; i++)
		if (lvs->lv[i].lock == VG_LOCK_DLM)
			return true;
	return false;
}

static int attempt(struct opts *opts, bool is_repeated)
{
	/* A forwarded command has waited for its turn, and its user may have named no LV. */
	struct pvmove move = { .opts = opts, .ranges = "", .is_repeated = is_repeated,
			       .may_be_done = is_repeated || forward_is_received() };
	VG_LVS_AUTO lvs = {};
	const char *vg = move.vg;
	int code;

	if (!arguments_read(&move))
		return is_repeated ? pvmove_give_up(*opts->positional) : BY_PLAIN_LVM;
	domains_forget();	/* an earlier pass may have taken days */
	(void)unsetenv("LVM_VG_NAME");	/* lvs would take the VG's name for an LV's */
	(void)vg_lvs_find_named(opts, &vg, *vg != '\0', &lvs);
	origins_add_merging(&lvs, opts);
	pools_replace_by_mirrors(&lvs, opts);
	for (struct vg_lv *lv = lvs.lv; lv < lvs.lv + lvs.count; lv++)
		if (lv->is_snapshot && (change_is_live(lv) || stores_are_mirrored(lv, opts, NULL)))
			(void)store_find(lv, opts, lv);
	move.job = cmlvm_alloc(lvs.count + 1, sizeof(*move.job));
	code = dispatch(&move, &lvs);
	for_each_job(job, &move)
		if (move_job_close(job, opts) != STOCK_OK)
			code = STOCK_FAILED;
	code = code ?: remote_lvs_move(&move) ?: rest_check(&move, &lvs);
	if (code != START_AGAIN && has_shared_vg(&lvs))
		code = pvmove_abort_plain(&move, code);
	vg_lvs_free(&move.remote);
	free(move.job);
	args_free(&move.plain_lvs);
	return code;
}

int pvmove_give_up(const char *source)
{
	(void)fprintf(stderr, "  Some extents remain on %s. Stop allocations there with pvchange "
		      "-x n, and repeat the command.\n", source);
	return STOCK_FAILED;
}

static int run(struct opts *opts)
{
	for (unsigned int passes = 0;;) {
		int code;

		opts_set(opts, "ignoreactivationskip", NULL);
		code = attempt(opts, passes > 0);
		if (code == START_AGAIN)
			continue;
		if (code != HAS_REST)
			return code;
		if (++passes == PVMOVE_PASSES_MAX || interrupts_seen())
			return pvmove_give_up(*opts->positional);
		(void)printf("  Moving the extents that remain on %s.\n", *opts->positional);
	}
}

static int plain_exec(struct opts *opts)
{
	struct pvmove move = { .opts = opts };
	struct vg_lv vg;

	if (opts->is_malformed || opts->positional_count != 1 || !arguments_read(&move))
		return stock_exec(opts->argv);
	vg = vg_of(&move);
	return offline_avoiding_exec(opts->argv, &vg, opts);
}

int cmd_pvmove(struct opts *opts)
{
	int code = BY_PLAIN_LVM;

	if (!opts->is_malformed)
		code = opts->positional_count && **opts->positional == '@' ?
		       pvmove_by_tag(opts, run) : run(opts);
	if (code != BY_PLAIN_LVM)
		return code == PVMOVE_LEFT_REST ? STOCK_OK : code;
	return guard_refuses(opts) ? STOCK_FAILED : plain_exec(opts);
}
