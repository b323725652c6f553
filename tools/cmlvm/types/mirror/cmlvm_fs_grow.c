/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_fs_grow.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/device/mount_table.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_resize_trial.h"
#include "tools/cmlvm/types/mirror/cmlvm_fs_resize.h"

static const struct grower {
	const char *types, *program, *option, *package;
	bool takes_directory, is_clustered;
} growers[] = {
	{ "gfs2", "gfs2_grow", NULL, "gfs2-utils", true, true },
	{ "ocfs2", "tunefs.ocfs2", "-S", "ocfs2-tools", false, true },
	{ "ext3 ext4", "resize2fs", NULL, "e2fsprogs", false, false },
	{ "xfs", "xfs_growfs", NULL, "xfsprogs", true, false },
};

struct mount {
	const struct grower *grower;
	char operand[PATH_MAX], program[64];
};

/* Finds a writable mount of a type that can grow. */
static bool mount_find(const struct vg_lv *lv, struct mount *mount)
{
	char device[sizeof(lv->dm_name) + 16];
	struct stat st;

	(void)snprintf(device, sizeof(device), "/dev/mapper/%s", lv->dm_name);
	if (stat(device, &st))
		return false;
	MOUNT_EACH(entry, MOUNT_TABLE) {
		for (const struct grower *g = growers; g < growers + CM_ARRAY_COUNT(growers); g++) {
			if (!words_hold(g->types, entry.type) ||
			    !mnt_fs_match_options(entry.fs, "rw") ||
			    mount_device(&entry) != st.st_rdev)
				continue;
			mount->grower = g;
			(void)snprintf(mount->operand, sizeof(mount->operand), "%s",
				       g->takes_directory ? entry.point : device);
			return true;
		}
	}
	return false;
}

bool fs_resize_is_asked(const struct opts *opts)
{
	return opts_has(opts, "fs") ? opts_is(opts, "fs", "resize resize_fsadm") :
				      opts_has(opts, "resizefs");
}

bool fs_is_clustered(const struct vg_lv *lv)
{
	struct mount mount;

	return lv->lock == VG_LOCK_DLM && mount_find(lv, &mount) && mount.grower->is_clustered;
}

/* The PATH of a cron job lacks these directories. */
static bool program_find(struct mount *mount)
{
	static const char *const dirs[] = { "/usr/local/sbin", "/usr/sbin", "/sbin" };

	for (size_t i = 0; i < CM_ARRAY_COUNT(dirs); i++) {
		(void)snprintf(mount->program, sizeof(mount->program), "%s/%s", dirs[i],
			       mount->grower->program);
		if (!access(mount->program, X_OK))
			return true;
	}
	return false;
}

static bool is_possible(const struct vg_lv *lv, const struct opts *opts, struct mount *mount)
{
	const char *mode = opts_value(opts, "fsmode");

	if (mode && (!*mode || !words_hold("manage nochange", mode)))
		(void)fprintf(stderr, "  --fsmode %s: the file system on %s/%s grows only while it "
			      "is mounted.\n", mode, lv->vg, lv->lv);
	else if (!mount_find(lv, mount))
		(void)fprintf(stderr, "  --resizefs, --fs: %s/%s has no GFS2, OCFS2, ext4 or XFS "
			      "file system mounted read-write on this node. Run the command where "
			      "it is mounted.\n", lv->vg, lv->lv);
	else if (!program_find(mount))
		(void)fprintf(stderr, "  --resizefs, --fs: %s is missing. Install the package "
			      "%s.\n", mount->grower->program, mount->grower->package);
	else
		return true;
	return false;
}

static int fs_extend(const struct vg_lv *lv, const struct mount *mount)
{
	ARGS_AUTO words = args_of(mount->grower->program);
	int code;

	if (mount->grower->option)
		args_add(&words, mount->grower->option);
	args_add(&words, mount->operand);
	code = interrupts_seen() || spawn_wait(mount->program, &words) ? STOCK_FAILED : STOCK_OK;
	if (code != STOCK_OK)
		(void)fprintf(stderr, "  %s/%s has the requested size, but its file system has not "
			      "grown. To retry, run %s%s%s %s\n", lv->vg, lv->lv, words.word[0],
			      words.count > 2 ? " " : "", words.count > 2 ? words.word[1] : "",
			      mount->operand);
	return code;
}

int fs_grow_run(const char *command, struct opts *opts, const struct vg_lv *lv)
{
	const char *mode = opts_value(opts, "fsmode");
	bool may_grow = strcmp(command, "lvreduce") != 0;
	int code = precheck_command(command, opts);
	enum resize_outcome outcome;
	struct lvm_size size;
	struct mount mount;

	if (code != STOCK_OK)
		return code;
	/* fsadm knows no cluster file system, and would unmount against --fsmode nochange. */
	if (clvmd_is_exclusive(lv->vg, lv->lv) && (!mode || strcmp(mode, "nochange") != 0) &&
	    !fs_is_clustered(lv))
		return fs_resize_run(command, opts, lv);
	if (may_grow && !is_possible(lv, opts, &mount))
		return STOCK_FAILED;
	outcome = may_grow ? resize_trial(command, opts, &size) : RESIZE_SHRINKS;
	if (outcome == RESIZE_SHRINKS) {
		(void)fprintf(stderr, "  --resizefs, --fs: the file system on %s/%s cannot shrink "
			      "while the LV is shared; only --fs ignore is possible, after you "
			      "have shrunk it yourself.\n", lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	interrupts_defer();
	/* Always lvextend: another node may have extended the LV since the trial. */
	if (outcome != RESIZE_KEEPS)
		code = fs_lv_resize("lvextend", opts, 0);
	return code != STOCK_OK || opts_has(opts, "test") ? code : fs_extend(lv, &mount);
}
