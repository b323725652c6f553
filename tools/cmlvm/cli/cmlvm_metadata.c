/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_metadata.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/daemon/paths.h"
#include "lib/locking/lvmlockd.h"
#include "lib/lvm/archive.h"
#include "lib/metadata/metadata_flush.h"
#include "lib/metadata/shadow_vg.h"
#include "lib/metadata/vgtext_write.h"
#include "tools/cmlvm/cli/cmlvm_cached.h"
#include "tools/cmlvm/cli/cmlvm_commit_check.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

#define VG_WAIT_S 300u
#define LOCK_ARGS_BYTES 128u

static const char *text_path(void)
{
	static char path[sizeof(CM_RUN_DIR) + 32];

	(void)mkdir(CM_RUN_DIR, 0700);
	(void)snprintf(path, sizeof(path), CM_RUN_DIR "/metadata.%d", getpid());
	return path;
}

static int file_failure(const char *path)
{
	(void)fprintf(stderr, "  Cannot use the temporary file %s: %s.\n", path, strerror(errno));
	return STOCK_FAILED;
}

char *metadata_file_read(const char *path)
{
	FILE *file = fopen(path, "re");
	char *text = NULL;
	size_t size = 0;

	if (!file)
		return NULL;
	if (getdelim(&text, &size, '\0', file) <= 0) {
		free(text);
		text = NULL;
	}
	(void)fclose(file);
	return text;
}

static int file_read(const char *path, char **text)
{
	*text = metadata_file_read(path);
	return *text ? STOCK_OK : file_failure(path);
}

static int file_write(const char *path, const char *text)
{
	FILE *file = fopen(path, "we");
	bool is_written = file && fputs(text, file) >= 0;

	return file && !fclose(file) && is_written ? STOCK_OK : file_failure(path);
}

int metadata_read(const char *vg, const struct opts *opts, char **text)
{
	struct args words = ARGS_EMPTY;
	const char *path = text_path();
	int code;

	*text = cached_text(vg, NULL, opts);
	if (*text)
		return STOCK_OK;
	args_add(&words, "vgcfgbackup");
	args_add(&words, "--nolocking");
	args_add(&words, "--foreign");
	args_addf(&words, "--file=%s", path);
	settings_emit(opts, "global/test=0 devices/ignore_suspended_devices=1", &words);
	opts_emit_only(opts, OPTS_BUT_CONFIG, &words);
	args_add(&words, vg);
	code = stock_run(&words, NULL, NULL);
	if (code != STOCK_OK) /* a read without locks can collide with a commit */
		code = stock_run(&words, NULL, NULL);
	if (code == STOCK_OK)
		code = file_read(path, text);
	else
		stock_messages_print(STOCK_SHOW_ERRORS);
	(void)unlink(path);
	args_free(&words);
	return code;
}

int metadata_restore_as_typed(const char *vg, const struct opts *opts, const char *text)
{
	struct args words = ARGS_EMPTY;
	const char *path = text_path();
	int code = file_write(path, text);

	args_add(&words, "vgcfgrestore");
	opts_emit_without(opts, "file", &words);
	args_addf(&words, "--file=%s", path);
	args_add(&words, vg);
	if (code == STOCK_OK)
		code = stock_spawn(&words);
	(void)unlink(path);
	args_free(&words);
	return code;
}

static bool is_partial(const char *text)
{
	return strstr(text, "\"MISSING\"");
}

static int shadow_run(const char *vg, const char *text, const struct args *words)
{
	struct vgtext_pvs *pvs;
	struct cm_errmsg err;
	int code;

	if (vgtext_pvs_from_text(text, vg, &pvs, &err)) {
		(void)fprintf(stderr, "  %s\n", err.text);
		return STOCK_FAILED;
	}
	shadow_vg_select(vg, pvs);
	code = stock_run_by(shadow_vg_exec, words);
	shadow_vg_close();
	vgtext_pvs_free(pvs);
	return code;
}

/* The global lock precedes the VG lock in LVM's order, so neither half of it may be requested. */
static int restore(const char *vg, const struct opts *opts, const char *text)
{
	struct args words = ARGS_EMPTY;
	const char *path = text_path();
	int code = file_write(path, text);

	args_add(&words, "vgcfgrestore");
	args_add(&words, "--force"); /* for a VG with thin pools */
	args_add(&words, "--yes");
	args_add(&words, "--lockopt=skiplv,skipvg,skipgl");
	args_addf(&words, "--file=%s", path);
	settings_emit(opts, "global/locking_dir=" CM_RUN_DIR "/lvm", &words);
	opts_emit_only(opts, OPTS_BUT_CONFIG, &words);
	args_add(&words, vg);
	if (code == STOCK_OK)
		code = is_partial(text) ? shadow_run(vg, text, &words) :
					  stock_run(&words, NULL, NULL);
	if (code != STOCK_OK)
		stock_messages_print(STOCK_SHOW_ERRORS);
	(void)unlink(path);
	args_free(&words);
	return code;
}

static void lock_args_row(void *lock_args, const char *line)
{
	char *copy = cmlvm_strdup(line), *field[2];

	if (vg_row_split(copy, field, 2))
		(void)snprintf(lock_args, LOCK_ARGS_BYTES, "%s", field[1]);
	free(copy);
}

/* The version of the metadata whose free extents are known to pass commit_check_extents(). */
static struct {
	char vg[VG_NAME_MAX];
	uint64_t seqno;
} checked;

/* 0 if the VG is not healthy. */
static uint64_t cached_seqno(const char *vg, const struct opts *opts)
{
	char *text = cached_text(vg, NULL, opts);
	const char *line = text ? strstr(text, "\nseqno = ") : NULL;
	uint64_t seqno = line ? strtoull(strchr(line, '=') + 1, NULL, 10) : 0;

	free(text);
	return seqno;
}

int metadata_run_lvcreate(const char *vg, const struct args *words, const struct opts *opts,
			  void (*row)(void *ctx, const char *line), void *ctx)
{
	uint64_t seqno = cached_seqno(vg, opts);
	int code = stock_run(words, row, ctx);

	/* The lock proxy has checked. With any other commit in between, this number is outdated. */
	checked.seqno = seqno && code == STOCK_OK ? seqno + 1 : 0;
	(void)snprintf(checked.vg, sizeof(checked.vg), "%s", vg);
	return code;
}

static bool extents_check(const char *vg, const struct opts *opts)
{
	if (checked.seqno && !strcmp(checked.vg, vg) && checked.seqno == cached_seqno(vg, opts))
		return true;
	return commit_check_extents(vg, opts);
}

/* The VG lock, and what was read under it. */
struct locked_vg {
	const char *vg;
	char lock_args[LOCK_ARGS_BYTES];
	int fd;
	struct worker_client check;
	char *text;
};

/* Call vg_unlock() in any case. */
static int lock_take(struct locked_vg *locked, const char *vg, const struct opts *opts)
{
	struct cm_errmsg err;
	int code;

	*locked = (struct locked_vg){ .vg = vg, .fd = -1 };
	code = vg_report("vgs", "vg_name,vg_lock_args", vg, opts, lock_args_row, locked->lock_args);
	if (code != STOCK_OK) {
		stock_messages_print(STOCK_SHOW_ERRORS);
		return code;
	}
	commit_check_rollback(vg, opts);
	if (lvmlockd_vg_hold(vg, locked->lock_args, LVMLOCKD_EX, VG_WAIT_S, &locked->fd, &err)) {
		(void)fprintf(stderr, "  %s\n", err.text);
		return STOCK_FAILED;
	}
	return STOCK_OK;
}

/* The same with the checks that precede a commit, and with the text. */
static int vg_lock(struct locked_vg *locked, const char *vg, const struct opts *opts)
{
	int code = lock_take(locked, vg, opts);

	if (code != STOCK_OK)
		return code;
	if (!extents_check(vg, opts))
		return STOCK_FAILED;
	code = metadata_read(vg, opts, &locked->text);
	if (code != STOCK_OK || !is_partial(locked->text))
		return code;
	free(locked->text); /* the check can raise the sequence number */
	locked->text = NULL;
	if (!commit_check_start(&locked->check, vg, opts))
		return STOCK_FAILED;
	return metadata_read(vg, opts, &locked->text);
}

static void vg_unlock(struct locked_vg *locked)
{
	free(locked->text);
	worker_client_end(&locked->check);
	if (locked->fd >= 0)
		lvmlockd_vg_release(locked->vg, locked->lock_args, locked->fd);
}

int metadata_edit(const char *vg, const struct opts *opts, metadata_edit_fn *edit, void *ctx)
{
	struct locked_vg locked;
	char *edited = NULL;
	struct cm_errmsg err;
	int code = vg_lock(&locked, vg, opts);

	if (code == STOCK_OK)
		code = edit(ctx, locked.text, &edited);
	if (code == STOCK_OK && edited)
		code = restore(vg, opts, edited);
	if (edited && metadata_flush_text(locked.text, vg, &err))
		(void)fprintf(stderr, "  WARNING: %s.\n", err.text);
	vg_unlock(&locked);
	free(edited);
	return code;
}

static int patch_commit(const char *vg, const struct vgtext_pvs *pvs, const char *text,
			const char *command, const struct opts *opts)
{
	const char *backup = opts_value(opts, "autobackup");
	struct cm_errmsg err;

	if (vgtext_write(pvs, text, &err)) {
		(void)fprintf(stderr, "  Cannot change %s: %s.\n", vg, err.text);
		return STOCK_FAILED;
	}
	if ((!backup || *backup != 'n') &&
	    archive_store(settings_tree(), ARCHIVE_AFTER, text, vg, command, &err))
		(void)fprintf(stderr, "  WARNING: %s.\n", err.text);
	return STOCK_OK;
}

int metadata_patch(const char *vg, const char *command, const struct opts *opts,
		   metadata_edit_fn *edit, void *ctx)
{
	char *committed = NULL, *edited = NULL;
	struct vgtext_pvs *pvs = NULL;
	struct cm_errmsg ignored;
	struct locked_vg locked;
	int code = lock_take(&locked, vg, opts);
	uint64_t seqno;

	if (code == STOCK_OK)
		locked.text = cached_text(vg, NULL, opts);
	if (locked.text && !vgtext_pvs_from_text(locked.text, vg, &pvs, &ignored) &&
	    !vgtext_read(pvs, vg, pvs->vg_uuid, &committed, &seqno, &ignored))
		code = edit(ctx, committed, &edited);
	if (code == STOCK_OK && edited)
		code = patch_commit(vg, pvs, edited, command, opts);
	vg_unlock(&locked);
	vgtext_pvs_free(pvs);
	free(committed);
	free(edited);
	return code;
}

int metadata_run_partial(const char *vg, const struct args *words, const struct opts *opts,
			 void (*row)(void *ctx, const char *line), void *ctx)
{
	struct locked_vg locked = { .fd = -1 };
	int code = args_hold(words, "--test") ? metadata_read(vg, opts, &locked.text) :
						vg_lock(&locked, vg, opts);

	stock_close();
	if (code == STOCK_OK)
		code = shadow_run(vg, locked.text, words);
	vg_unlock(&locked);
	if (row && code == STOCK_OK)
		stock_rows(row, ctx);
	return code;
}

const char *metadata_refused_vg(void)
{
	const char *refusal = stock_message_find("Cannot change VG ");
	static char vg[129];
	int end = 0;

	if (refusal)
		(void)sscanf(refusal, "Cannot change VG %128s while PVs are missing%n", vg, &end);
	return end ? vg : NULL;
}

int metadata_run(const struct args *words, const struct opts *opts,
		 void (*row)(void *ctx, const char *line), void *ctx)
{
	int code = stock_run(words, row, ctx);
	const char *vg = metadata_refused_vg();

	return vg ? metadata_run_partial(vg, words, opts, row, ctx) : code;
}
