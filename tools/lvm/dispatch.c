/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/lvm/dispatch.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/daemon/paths.h"
#include "lib/lvm/lvm_plain.h"

/* CMLVM_LINKS of tools/Makefile.in; test/build/lvm.sh compares the two. */
static const char *const cmlvm_commands[] = {
	"lvchange", "lvconvert", "lvcreate", "lvextend", "lvreduce", "lvremove", "lvrename",
	"lvresize", "pvchange", "pvck", "pvcreate", "pvmove", "pvremove", "vgcfgrestore",
	"vgchange", "vgck", "vgcreate", "vgextend", "vgimport", "vgimportclone", "vgreduce",
	"vgremove", "vgsplit", NULL
};

bool dispatch_is_for_cmlvm(char *const *command)
{
	const char *const *name = cmlvm_commands;

	while (*name && strcmp(*name, basename(command[0])) != 0)
		name++;
	/* Early in the boot, cmlvm's file system may not be mounted. Nor do our daemons run. */
	return *name && !(access(CMLVM_PATH, F_OK) && errno == ENOENT);
}

static _Noreturn void exec_or_exit(const char *path, char *const *argv)
{
	lvm_plain_set_inherited();
	(void)execv(path, argv);
	(void)fprintf(stderr, "  Cannot run %s: %s.\n", path, strerror(errno));
	_exit(127);
}

void dispatch_cmlvm(char *const *command)
{
	exec_or_exit(CMLVM_PATH, command);
}

static bool is_this_program(const char *path)
{
	struct stat self, other;

	return !stat("/proc/self/exe", &self) && !stat(path, &other) &&
	       self.st_dev == other.st_dev && self.st_ino == other.st_ino;
}

void dispatch_plain(char *const *argv)
{
	const char *path = lvm_plain_path();

	if (is_this_program(path)) {
		(void)fputs("  Cannot find plain LVM. Reinstall the package lvm2.\n", stderr);
		_exit(127);
	}
	exec_or_exit(path, argv);
}
