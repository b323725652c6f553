/* SPDX-License-Identifier: GPL-2.0-only */
/* lvm_cmd.c - runs a program in a timed call, and explains its failure from its stderr. */
#include "lib/lvm/lvm_cmd.h"

#include <errno.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/args.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/timed_call.h"
#include "lib/lvm/lvm_here.h"
#include "lib/lvm/lvm_plain.h"

#define PATH_BYTES	256
#define VG_NAME_BYTES	130

static _Noreturn void child(const char *path, char *const argv[])
{
	sigset_t none;

	(void)sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
	(void)setenv("LC_ALL", "C", 1);
	(void)setenv("LVM_SUPPRESS_FD_WARNINGS", "1", 1);
	if (!strcmp(path, lvm_plain_path()) && !strstr(argv[1], "config"))
		lvm_plain_exec(argv);
	else
		(void)execv(path, argv);
	_exit(127);
}

/* The first line that is no warning, without leading blanks: lvm says the cause first, then what it
 * gives up. Returns its length; 0 when there is none. */
static int cause(const char *at, const char **line)
{
	for (; *at; at += strcspn(at, "\n"), at += *at == '\n') {
		at += strspn(at, " ");
		if (*at && *at != '\n' && strncmp(at, "WARNING", 7) &&
		    strncmp(at, "Reading VG", 10) && strncmp(at, "See vgck", 8))
			break;
	}
	*line = at;
	return (int)strcspn(at, "\n");
}

static int verdict(int status, const char *errors, const char *path, char *const argv[],
		   struct cm_errmsg *err)
{
	const char *why;
	int len = cause(errors, &why);

	if (WIFEXITED(status) && !WEXITSTATUS(status))
		return 0;
	if (WIFEXITED(status) && WEXITSTATUS(status) == 127) {
		cm_err_set(err, "cannot execute %s", path);
		return -ENOENT;
	}
	if (WIFEXITED(status) && len)
		cm_err_set(err, "%s %s: %.*s", argv[0], argv[1], len, why);
	else if (WIFEXITED(status))
		cm_err_set(err, "%s %s failed with status %d", argv[0], argv[1],
			   WEXITSTATUS(status));
	else
		cm_err_set(err, "%s %s was killed by signal %d", argv[0], argv[1],
			   WTERMSIG(status));
	return -EIO;
}

static int run(const char *path, char *const argv[], int timeout_s, bool with_stderr, char **out,
	       struct cm_errmsg *err)
{
	struct time_limit limit = { .end_ms = cm_clock_ms() + (uint64_t)timeout_s * 1000 };
	struct timed_call call = {
		.how = { PROCESS_FDS(PROCESS_NULL, TIMED_CALL_OUTPUT(0), TIMED_CALL_OUTPUT(1)) },
		.if_late = LATE_CHILD_AWAITED,
	};
	char *output, *errors;
	int r;

	if (timed_call_fork(&call))
		child(path, argv);
	r = timed_call_finish(&call, &limit);
	output = call.output[0].text;
	errors = call.output[1].text;
	if (r == -ECHILD)	/* the program has ended */
		r = verdict(call.status, errors, path, argv, err);
	else if (r == -ETIMEDOUT)
		cm_err_set(err, "%s %s did not finish in %d s: %s", argv[0], argv[1], timeout_s,
			   cm_strerror(r));
	else
		cm_err_set(err, "%s %s: %s", argv[0], argv[1], cm_strerror(r));
	if (!r && out && asprintf(out, "%s%s", output, with_stderr ? errors : "") < 0)
		r = -ENOMEM;
	free(output);
	free(errors);
	return r;
}

int lvm_cmd_run(char *const argv[], int timeout_s, char **out, struct cm_errmsg *err)
{
	return run(lvm_plain_path(), argv, timeout_s, false, out, err);
}

int lvm_cmd_run_at(const char *path, char *const argv[], int timeout_s, char **out,
		   struct cm_errmsg *err)
{
	return run(path, argv, timeout_s, true, out, err);
}

static int text_path(const char *dir, const char *vg_name, char path[PATH_BYTES],
		     struct cm_errmsg *err)
{
	if (snprintf(path, PATH_BYTES, "%s/text.%ld", dir, (long)getpid()) < PATH_BYTES &&
	    strlen(vg_name) < VG_NAME_BYTES)
		return 0;
	cm_err_set(err, "name of the volume group is too long");
	return -ENAMETOOLONG;
}

/* @r: of the command that was to write it. */
static int text_take(int r, const char *path, char **text, struct cm_errmsg *err)
{
	char *read = r ? NULL : file_text(path);

	if (read) {
		*text = read;
	} else if (!r) {
		r = -errno;
		cm_err_set(err, "cannot read the metadata text %s: %s", path, cm_strerror(r));
	}
	(void)unlink(path);
	return r;
}

int lvm_cmd_vg_text(const char *dir, const char *vg_name, int timeout_s, char **text,
		    struct cm_errmsg *err)
{
	char path[PATH_BYTES];
	const char *const argv[] = { "lvm", "vgcfgbackup", "-q", "-f", path, vg_name, NULL };
	int r = text_path(dir, vg_name, path, err);

	if (r)
		return r;
	return text_take(lvm_cmd_run((char *const *)argv, timeout_s, NULL, err), path, text, err);
}

int lvm_cmd_vg_scan(const char *dir, const char *vg_name, char *const *options, int timeout_s,
		    char **text, char **warnings, struct cm_errmsg *err)
{
	char path[PATH_BYTES], not_found[VG_NAME_BYTES + 16];
	ARGS_AUTO command = args_of("lvm", "vgcfgbackup", "-q", "-f");
	int r = text_path(dir, vg_name, path, err);

	if (r)
		return r;
	args_add_all(&command, path, vg_name, "--nolocking", "--foreign");
	args_add_list(&command, (const char *const *)options);
	r = lvm_cmd_run_at(lvm_plain_path(), command.word, timeout_s, warnings, err);
	(void)snprintf(not_found, sizeof(not_found), "\"%s\" not found", vg_name);
	r = text_take(r, path, text, err);
	if (r && strstr(err->text, not_found))
		return -ENOENT;
	return r == -ENOENT ? -EIO : r;
}

int lvm_cmd_vg_text_unlocked(const char *dir, const char *vg_name, int timeout_s, char **text,
			     struct cm_errmsg *err)
{
	char *const options[] = { (char *)"--config=devices/ignore_suspended_devices=1", NULL };

	return lvm_cmd_vg_scan(dir, vg_name, options, timeout_s, text, NULL, err);
}

int lvm_here_vg_text(const char *dir, const char *vg_name, bool has_lock, char **text,
		     struct cm_errmsg *err)
{
	char path[PATH_BYTES];
	const char *word[] = { "vgcfgbackup", "-f", path, vg_name, "--lockopt=skipvg" };
	int r = text_path(dir, vg_name, path, err);

	if (r)
		return r;
	r = lvm_here_run(lvm_here_exec, word, CM_ARRAY_COUNT(word) - !has_lock, NULL, NULL, NULL,
			 err);
	if (r)
		cm_err_wrap(err, "metadata of volume group %s", vg_name);
	return text_take(r, path, text, err);
}
