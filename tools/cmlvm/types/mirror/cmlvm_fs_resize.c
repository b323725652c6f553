/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_fs_resize.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/lvm_version.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_resize_trial.h"
#include "tools/cmlvm/types/mirror/cmlvm_hand_over.h"
#include "tools/cmlvm/types/mirror/cmlvm_spread.h"

#define FSADM_IS_MOUNTED 3	/* the exit code of a check that was skipped for that reason */

/* Without @size_sect, it checks the file system. */
static int fsadm(const struct vg_lv *lv, const struct opts *opts, uint64_t size_sect)
{
	ARGS_AUTO words = args_of(settings_string("global/fsadm_executable", "/sbin/fsadm"));
	int code;

	if (opts_has(opts, "test"))
		args_add(&words, "--dry-run");
	opts_emit_only(opts, "yes force verbose", &words);
	args_add(&words, size_sect ? "resize" : "check");
	args_addf(&words, "/dev/%s/%s", lv->vg, lv->lv);
	if (size_sect)
		args_addf(&words, "%" PRIu64 "K", size_sect / 2);
	code = spawn_wait(words.word[0], &words);
	if (!code || (!size_sect && code == FSADM_IS_MOUNTED))
		return STOCK_OK;
	(void)fprintf(stderr, "  Filesystem %s failed.\n", size_sect ? "resize" : "check");
	return STOCK_FAILED;
}

/* A reduction gets the size that the file system has got, whatever has happened since the trial. */
int fs_lv_resize(const char *command, const struct opts *opts, uint64_t reduced_extents)
{
	ARGS_AUTO words = args_of(command);

	opts_emit_without(opts, reduced_extents ? RESIZE_FS_OPTIONS " size extents yes" :
						  RESIZE_FS_OPTIONS, &words);
	if (reduced_extents) {
		args_addf(&words, "--extents=%" PRIu64, reduced_extents);
		args_add(&words, "--yes");
	}
	if (reduced_extents && lvm_has(LVM_FS_CHECK))
		args_add(&words, "--fs=ignore");
	opts_emit_positional(opts, 0, &words);
	return spawn_wait("/proc/self/exe", &words);
}

/* Newer LVM can resize it, but fsadm cannot. */
static bool holds_btrfs(const struct vg_lv *lv)
{
	char device[sizeof(lv->dm_name) + 16];
	const char *const argv[] = { "blkid", "--probe", "--match-types=btrfs", device, NULL };
	struct cm_errmsg ignored;
	char *found = NULL;
	bool is_btrfs;

	(void)snprintf(device, sizeof(device), "/dev/mapper/%s", lv->dm_name);
	is_btrfs = !lvm_cmd_run_at("/sbin/blkid", (char *const *)argv, 60, &found, &ignored) &&
		   strstr(found, " TYPE=\"btrfs\"");
	free(found);
	return is_btrfs;
}

int fs_resize_run(const char *command, struct opts *opts, const struct vg_lv *lv)
{
	struct lvm_size size;
	enum resize_outcome outcome = resize_trial(command, opts, &size);
	const struct vg_model *model;
	struct vg_lv handed = *lv;
	int code;

	if (outcome == RESIZE_FAILS) {
		stock_messages_print(STOCK_SHOW_ERRORS);
		return STOCK_FAILED;
	}
	if (lvm_has(LVM_FS_CHECK) && holds_btrfs(lv))
		return spread_prepare(lv, opts) ?:
		       hand_over_around(&handed, opts, &(struct args){ .word = opts->argv });
	code = opts_has(opts, "nofsck") ? STOCK_OK : fsadm(lv, opts, 0);
	if (code == STOCK_OK && outcome == RESIZE_GROWS)
		code = fs_lv_resize("lvextend", opts, 0);
	if (code != STOCK_OK)
		return code;
	model = metadata_model(lv->vg, opts);
	if (!vg_model_lv(model, lv->lv))
		return STOCK_FAILED;
	if (outcome != RESIZE_SHRINKS)
		return fsadm(lv, opts, vg_model_lv_bytes(model, vg_model_lv(model, lv->lv)) / 512);
	return fsadm(lv, opts, size.after_extents * model->src.extent_sect) ?:
	       fs_lv_resize(command, opts, size.after_extents);
}
