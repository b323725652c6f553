/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/lvm/dispatch.h"

#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/daemon/paths.h"
#include "lib/locking/lvmlockd.h"

/* CMLVM_LINKS of tools/Makefile.in, then those without a link; see test/build/lvm.sh. */
static const char *const cmlvm_commands[] = {
	"lvchange", "lvconvert", "lvcreate", "lvextend", "lvreduce", "lvremove", "lvrename",
	"lvresize", "pvchange", "pvck", "pvcreate", "pvmove", "pvremove", "vgcfgrestore",
	"vgchange", "vgck", "vgcreate", "vgextend", "vgimport", "vgimportclone", "vgreduce",
	"vgremove", "vgsplit",
	"lvpoll", "pvresize", "vgexport", "vgmerge", "vgmknodes", "vgrename", NULL
};

/* These ask under the VG lock. So do lvchange and vgchange, but a rescue must not need cmlvm. */
static const char *const asking_commands[] = {
	"lvreduce", "lvremove", "pvchange", "pvresize", "vgextend", "vgremove", NULL
};

static bool holds(const char *const *words, const char *word)
{
	while (*words && strcmp(*words, word) != 0)
		words++;
	return *words;
}

static bool is_absent(const char *path)
{
	return access(path, F_OK) && errno == ENOENT;
}

bool dispatch_has_cmlvm(void)
{
	return !is_absent(CMLVM_PATH);
}

bool dispatch_is_for_cmlvm(char *const *argv)
{
	if (!holds(cmlvm_commands, argv[1]) || !dispatch_has_cmlvm())
		return false;
	if (!strcmp(argv[0], LVM_PLAIN_NAME)) /* see stock_exec_plain() */
		return (lvm_plain_extent_use(argv[1]) || holds(asking_commands, argv[1])) &&
		       !is_absent(LVMLOCKD_SOCKET);
	/* udev activates the local VGs at boot, which must not depend on cmlvm's libraries. */
	return !holds((const char *const *)argv, "--autoactivation") || !is_absent(LVMLOCKD_SOCKET);
}

[[noreturn]] static void exec_failed(const char *path)
{
	(void)fprintf(stderr, "  Cannot run %s: %s.\n", path, strerror(errno));
	_exit(LVM_CANNOT_RUN);
}

bool dispatch_is_this_program(const char *path)
{
	struct stat self, other;

	/* A chroot may lack /proc, and this program would then run itself forever. */
	if (stat("/proc/self/exe", &self) &&
	    stat((const char *)getauxval(AT_EXECFN), &self)) /* NOLINT(performance-no-int-to-ptr) */
		return false;
	return !stat(path, &other) && self.st_dev == other.st_dev && self.st_ino == other.st_ino;
}

void dispatch_exec_plain(char **argv)
{
	const char *path = lvm_plain_path();

	if (is_absent(path) || dispatch_is_this_program(path)) {
		(void)fputs("  Cannot find plain LVM. Reinstall the package lvm2, or in a boot or "
			    "rescue image include " LVM_DIVERTED_DIR " and the libraries of its "
			    "lvm; see lvm.cmirror(8).\n", stderr);
		_exit(LVM_CANNOT_RUN);
	}
	if (!strcmp(argv[0], LVM_PLAIN_NAME))
		argv[0] = (char *)LVM_NAME; /* LVM takes any other name for a command */
	lvm_plain_set_inherited();
	lvm_plain_exec(argv);
	exec_failed(path);
}

void dispatch_exec(char **argv)
{
	if (!dispatch_is_for_cmlvm(argv))
		dispatch_exec_plain(argv);
	lvm_plain_set_inherited();
	(void)execv(CMLVM_PATH, strcmp(argv[0], LVM_PLAIN_NAME) ? argv + 1 : argv);
	exec_failed(CMLVM_PATH);
}

/* As in system(3), an interrupt is for the command, which may have a change to complete. */
int dispatch_wait(char **argv, void (*prepare)(void))
{
	sighandler_t on_child = signal(SIGCHLD, SIG_DFL), on_interrupt;
	int status = 0;
	pid_t pid;

	(void)fflush(stdout);
	pid = fork();
	if (!pid) {
		if (prepare)
			prepare();
		dispatch_exec(argv);
	}
	on_interrupt = signal(SIGINT, SIG_IGN);
	if (pid < 0 || TEMP_FAILURE_RETRY(waitpid(pid, &status, 0)) < 0) {
		(void)fprintf(stderr, "  Cannot run %s: %s.\n", argv[1], strerror(errno));
		status = W_EXITCODE(LVM_FAILED, 0);
	}
	(void)signal(SIGINT, on_interrupt);
	(void)signal(SIGCHLD, on_child);
	return WIFEXITED(status) ? WEXITSTATUS(status) : LVM_FAILED;
}
