/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_metadata.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/daemon/paths.h"
#include "lib/locking/lvmlockd.h"
#include "lib/lvm/archive.h"
#include "lib/metadata/metadata_cache.h"
#include "lib/metadata/shadow_vg.h"
#include "lib/metadata/transaction.h"
#include "tools/cmlvm/cli/cmlvm_commit_check.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

#define VG_WAIT_S	300U

static struct vg_model *model;
static bool is_from_cache;	/* so the VG is healthy, and clvmd has checked its devices */
static bool is_final;		/* read under the lock, and nothing has run since */
static bool was_partial;	/* when the running commit worker was started */
static struct worker_client commit;

/* ---- reading ---- */

char *metadata_cached(const char *vg, const char *lv, const struct opts *opts)
{
	if (opts_has_any(opts, OPTS_EVERYWHERE) || getenv("LVM_COMMAND_PROFILE"))
		return NULL;
	return metadata_cache_get(vg, lv);
}

static char *lvm_read(const char *vg, const struct opts *opts)
{
	ARGS_AUTO words = {};
	char path[64], *text = NULL;

	(void)mkdir(CM_RUN_DIR, 0700);
	(void)snprintf(path, sizeof(path), CM_RUN_DIR "/metadata.%d", getpid());
	args_add_all(&words, "vgcfgbackup", "--nolocking", "--foreign", "--file", path);
	settings_emit(opts, "global/test=0 devices/ignore_suspended_devices=1", &words);
	opts_emit_only(opts, OPTS_BUT_CONFIG, &words);
	args_add(&words, vg);
	for (int tries = 0; !text && tries < 2; tries++)	/* it can collide with a commit */
		text = stock_run_quietly(&words) == STOCK_OK ? file_text(path) : NULL;
	(void)unlink(path);
	return text;
}

struct vg_model *metadata_model_new(const char *vg, const struct opts *opts)
{
	char *text = metadata_cached(vg, NULL, opts) ?: lvm_read(vg, opts);
	struct vg_model *parsed;
	struct cm_errmsg err;

	parsed = text ? vg_model_parse(text, vg, &err) : NULL;
	free(text);
	return parsed;
}

static void model_free(void)
{
	vg_model_free(model);
	model = NULL;
}

const struct vg_model *metadata_model_quietly(const char *vg, const struct opts *opts)
{
	struct cm_errmsg err;
	char *text;

	if (is_final && model && !strcmp(model->src.vg_name, vg))
		return model;
	text = metadata_cached(vg, NULL, opts);
	is_from_cache = text;
	text = text ?: lvm_read(vg, opts);
	if (!text)
		return NULL;
	if (!model)	/* libdevmapper reports pools that are left at exit */
		(void)atexit(model_free);
	if (!model || strcmp(model->text, text) != 0) {
		model_free();
		model = vg_model_parse(text, vg, &err);
	}
	if (!model)
		(void)fprintf(stderr, "  %s.\n", err.text);
	is_final = model && transaction_is_open();
	free(text);
	return model;
}

const struct vg_model *metadata_model(const char *vg, const struct opts *opts)
{
	if (metadata_model_quietly(vg, opts))
		return model;
	stock_messages_print(STOCK_SHOW_ERRORS);
	return NULL;
}

bool vg_is_degraded(const char *vg, const struct opts *opts)
{
	return !metadata_model(vg, opts) || model->is_partial || model->has_offline_pv ||
	       vg_model_has_stale_leg(model);
}

/* ---- changing ---- */

static int failure(const char *vg, const struct cm_errmsg *err)
{
	(void)fprintf(stderr, "  Cannot change %s: %s.\n", vg, err->text);
	return STOCK_FAILED;
}

static int lock_failure(const char *vg, struct cm_errmsg *err)
{
	char here[128] = "";

	if (!lvmlockd_vg_has_lockspace(vg) && !strstr(err->text, "not running"))
		cm_err_set(err, "the locks of VG %s are not started: vgchange --lock-start %s", vg,
			   vg);
	(void)gethostname(here, sizeof(here) - 1);
	cm_err_wrap(err, "%s", here);
	return failure(vg, err);
}

/* Ends any earlier worker first, which tells the other nodes of a PV that has gone meanwhile. */
static int worker_start(const char *vg, const struct opts *opts, enum extent_use use,
			struct cm_errmsg *err)
{
	struct commit_plan plan = { use, PROOF_BY_CHECK };
	int r;

	worker_client_end(&commit);
	if (is_from_cache && !commit_check_is_alarmed())
		plan.proof = PROOF_BY_AGREEMENT;
	is_final &= plan.proof != PROOF_BY_CHECK;	/* which can raise the sequence number */
	r = commit_start(&commit, vg, plan, opts, err);
	was_partial = !r && model->is_partial;
	return r;
}

int metadata_begin(const char *vg, const struct opts *opts, enum extent_use use)
{
	struct cm_errmsg err;
	int r;

	if ((!model || strcmp(model->src.vg_name, vg) != 0) && !metadata_model(vg, opts))
		return STOCK_FAILED;
	commit_check_rollback(vg, opts);
	for (int tries = 1;; tries++) {
		if (transaction_begin(vg, model->lock_args, VG_WAIT_S, &err))
			return lock_failure(vg, &err);
		if (!metadata_model(vg, opts))
			return STOCK_FAILED;
		r = worker_start(vg, opts, use, &err);
		if (r != -EBUSY || tries == COMMIT_BUSY_TRIES || interrupts_seen())
			break;
		metadata_end();
		(void)poll(NULL, 0, COMMIT_BUSY_MS);
	}
	if (r)
		return failure(vg, &err);
	return metadata_model(vg, opts) ? STOCK_OK : STOCK_FAILED;
}

int metadata_run(const char *vg, const struct args *words, const struct opts *opts)
{
	struct cm_errmsg err;
	int code;

	if (!metadata_model_quietly(vg, opts))
		return STOCK_FAILED;
	/* A PV has gone since the transaction began. */
	if (transaction_is_open() && model->is_partial && !was_partial) {
		if (worker_start(vg, opts, EXTENTS_UNUSED, &err))
			return failure(vg, &err);
		if (!metadata_model(vg, opts))
			return STOCK_FAILED;
	}
	transaction_select(vg, model->pvs);
	if (words->count > TRANSACTION_WORDS_MAX && transaction_is_open() && !model->is_partial)
		code = stock_run_unlocked(words);
	else
		code = stock_run_by(transaction_exec, words);
	shadow_vg_close();
	is_final = false;
	return code;
}

static int archive(const char *vg, enum archive_kind kind, const struct opts *opts,
		   struct cm_errmsg *err)
{
	cm_err_set(err, "cannot read the metadata or the settings");
	if (opts_is(opts, "autobackup", "n"))
		return 0;
	if ((!settings_tree() && settings_load(opts) != STOCK_OK) || !metadata_model(vg, opts))
		return -EIO;
	return archive_store(settings_tree(), kind | opts_has(opts, "autobackup") * ARCHIVE_ALWAYS,
			     model->text, vg, opts->argv[0], err);
}

void metadata_back_up(const char *vg, const struct opts *opts)
{
	struct cm_errmsg err;

	if (archive(vg, ARCHIVE_AFTER, opts, &err))
		(void)fprintf(stderr, "  WARNING: This change is not backed up: %s.\n", err.text);
}

int metadata_commit(const char *vg, const char *text, const struct opts *opts)
{
	ARGS_AUTO words = {};
	struct cm_errmsg err;
	const char *command = transaction_stage(vg, text, &err);
	int code;

	if (!command)
		return failure(vg, &err);
	args_split(&words, command, "\t");
	args_add(&words, "--yes");
	settings_emit(opts, "global/activation=0 backup/backup=0", &words);
	opts_emit_only(opts, OPTS_BUT_CONFIG, &words);
	code = metadata_run(vg, &words, opts);
	if (code == STOCK_OK)
		metadata_back_up(vg, opts);
	else
		stock_messages_print(STOCK_SHOW_ERRORS);
	return code;
}

void metadata_end(void)
{
	worker_client_end(&commit);
	transaction_end();
	is_final = false;
}

int metadata_edit(const char *vg, const struct opts *opts, metadata_edit_fn *edit, const void *ctx)
{
	int code = metadata_begin(vg, opts, EXTENTS_UNUSED);
	struct cm_errmsg err;
	char *edited = NULL;

	if (code == STOCK_OK &&
	    (edit(ctx, model->text, &edited, &err) || archive(vg, ARCHIVE_BEFORE, opts, &err)))
		code = failure(vg, &err);
	if (code == STOCK_OK)
		code = metadata_commit(vg, edited, opts);
	metadata_end();
	free(edited);
	return code;
}
