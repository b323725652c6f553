/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/work_lvm_checks.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "daemons/clvmd/metadata/work_vg.h"
#include "lib/activate/private_devices.h"
#include "lib/device/dmdev.h"
#include "lib/lvm/lvm_version.h"

/* LVM probes through the page cache, which does not see what other nodes have written. */
static void drop_cached_pages(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);

	if (fd < 0)
		return;		/* LVM opens the same path, and reports the error */
	(void)posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
	(void)close(fd);
}

/* LVM opens /dev/VG/LV, which a private device lacks. Only this process may see that path. */
static int probe_run(const struct mir *mir, const struct work_command *command,
		     struct cm_errmsg *err)
{
	char dir[PATH_MAX / 2], path[PATH_MAX];
	bool is_new = false, is_covered = false;
	struct dmdev_info info;
	int r = dmdev_info(mir->dm_uuid, &info, err);

	if (r)
		return r;
	(void)snprintf(dir, sizeof(dir), "/dev/%s", mir->vg_name);
	(void)snprintf(path, sizeof(path), "%s/%s", dir, mir->lv_name);
	if (private_devices_exist(mir->dm_uuid)) {
		is_new = !mkdir(dir, 0755);
		is_covered = !unshare(CLONE_NEWNS) &&
			     !mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) &&
			     !mount("none", dir, "tmpfs", 0, NULL);
	}
	if (is_covered)
		(void)mknod(path, S_IFBLK | 0600, makedev(info.dev.major, info.dev.minor));
	drop_cached_pages(path);
	r = work_vg_run(command, err);
	if (is_covered)
		(void)umount2(dir, MNT_DETACH);
	if (is_new)
		(void)rmdir(dir);
	return r;
}

int work_check_file_system(const struct work *w, const struct lvm_size *size,
			   struct cm_errmsg *err)
{
	struct lvm_size ignored;
	const struct work_command command = {
		.words = w->words, .config = w->change.config, .trial = &ignored, .checks_fs = true,
	};
	struct cm_errmsg cause;
	int r;

	if (!work_vg_may_reduce(w->words) || size->after_extents > size->before_extents ||
	    strstr(w->words, "\t--fs=ignore\t"))
		return 0;
	if (!lvm_has(LVM_FS_CHECK)) {
		if (!strstr(w->words, "\t--fs="))
			return 0;
		cm_err_set(err, "--fs checksize: the installed LVM cannot check file systems");
		return -EINVAL;
	}
	r = probe_run(w->mir, &command, &cause);
	if (r)
		cm_err_set(err, "%s/%s was not reduced. %s Shrink the file system first, or skip "
			   "this check with --fs ignore", w->vg, w->lv, cause.text);
	return r;
}

/*
 * LVM makes this check when it reads a VG in order to activate or change it. vgcfgbackup and
 * vgcfgrestore do not, so activate an empty selection of LVs.
 */
int work_check_reservation(const struct work *w, struct cm_errmsg *err)
{
	char words[CVW_NAME_BYTES + 64];
	struct lvm_size ignored;
	const struct work_command command = {
		.words = words, .config = w->change.config, .trial = &ignored,
	};
	int r;

	if (!w->mir->requires_reservation)
		return 0;
	(void)snprintf(words, sizeof(words), "lvchange\t-ay\t--select=lv_uuid=none\t%s", w->vg);
	r = work_vg_run(&command, err);
	if (r)
		cm_err_wrap(err, "volume group %s requires a persistent reservation (vgchange "
			    "--persist start %s)", w->vg, w->vg);
	return r;
}
