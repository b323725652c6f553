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

static int file_read(const char *path, char **text)
{
	FILE *file = fopen(path, "re");
	size_t size = 0;
	int code = file && getdelim(text, &size, '\0', file) > 0 ? STOCK_OK : file_failure(path);

	if (file)
		(void)fclose(file);
	return code;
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

	*text = NULL;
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
		code = stock_run(&words, NULL, NULL);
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

int metadata_edit(const char *vg, const struct opts *opts, metadata_edit_fn *edit, void *ctx)
{
	char lock_args[LOCK_ARGS_BYTES] = "", *text, *edited = NULL;
	int fd, code = vg_report("vgs", "vg_name,vg_lock_args", vg, opts, lock_args_row, lock_args);
	struct cm_errmsg err;

	if (code != STOCK_OK) {
		stock_messages_print(STOCK_SHOW_ERRORS);
		return code;
	}
	if (lvmlockd_vg_hold(vg, lock_args, LVMLOCKD_EX, VG_WAIT_S, &fd, &err)) {
		(void)fprintf(stderr, "  %s\n", err.text);
		return STOCK_FAILED;
	}
	code = metadata_read(vg, opts, &text);
	if (code == STOCK_OK)
		code = edit(ctx, text, &edited);
	if (code == STOCK_OK && edited)
		code = restore(vg, opts, edited);
	lvmlockd_vg_release(vg, lock_args, fd);
	free(edited);
	free(text);
	return code;
}
