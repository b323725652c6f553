/* SPDX-License-Identifier: GPL-2.0-only */
/* lvm_cmd.c - fork, exec, collect stdout and the last line of stderr under a deadline. */
#include "lib/lvm/lvm_cmd.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/process.h"
#include "lib/lvm/lvm_here.h"
#include "lib/lvm/lvm_plain.h"
#include "lib/lvm/reap.h"

#define PATH_BYTES	256
#define VG_NAME_BYTES	130

struct text {
	char *buf;
	size_t len_bytes, size_bytes;
};

static int text_add(struct text *t, const char *data, size_t len_bytes)
{
	char *bigger;

	if (t->len_bytes + len_bytes >= LVM_CMD_OUT_MAX)
		return -EFBIG;
	if (t->len_bytes + len_bytes + 1 > t->size_bytes) {
		size_t size = (t->len_bytes + len_bytes + 1) * 2;

		bigger = realloc(t->buf, size);
		if (!bigger)
			return -ENOMEM;
		t->buf = bigger;
		t->size_bytes = size;
	}
	memcpy(t->buf + t->len_bytes, data, len_bytes);
	t->len_bytes += len_bytes;
	t->buf[t->len_bytes] = '\0';
	return 0;
}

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

/* Read both pipes to their ends, or until the deadline. */
static int collect(int fds[2], struct text text[2], int64_t deadline_ms)
{
	struct pollfd p[2] = { { fds[0], POLLIN, 0 }, { fds[1], POLLIN, 0 } };
	char buf[16384];

	while (p[0].fd >= 0 || p[1].fd >= 0) {
		int64_t left_ms = deadline_ms - (int64_t)cm_clock_ms();
		int r = left_ms > 0 ? poll(p, 2, (int)left_ms) : 0;

		if (!r)
			return -ETIMEDOUT;
		if (r < 0 && errno != EINTR)
			return -errno;
		for (int i = 0; r > 0 && i < 2; i++) {
			ssize_t n;

			if (p[i].fd < 0 || !p[i].revents)
				continue;
			n = read(p[i].fd, buf, sizeof(buf));
			if (n > 0) {
				int e = text_add(&text[i], buf, (size_t)n);

				if (e)
					return e;
			} else if (!n || errno != EINTR) {
				p[i].fd = -1;
			}
		}
	}
	return 0;
}

/* The first line that is no warning, without leading blanks: lvm says the cause first, then what it
 * gives up. Returns its length; 0 when there is none. */
static int cause(const struct text *t, const char **line)
{
	const char *at = t->buf ? t->buf : "";

	for (; *at; at += strcspn(at, "\n"), at += *at == '\n') {
		at += strspn(at, " ");
		if (*at && *at != '\n' && strncmp(at, "WARNING", 7) &&
		    strncmp(at, "Reading VG", 10) && strncmp(at, "See vgck", 8))
			break;
	}
	*line = at;
	return (int)strcspn(at, "\n");
}

static int verdict(int status, const struct text *errors, const char *path,
		   char *const argv[], struct cm_errmsg *err)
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

static int run(const char *path, char *const argv[], int timeout_s, struct text text[2],
	       struct cm_errmsg *err)
{
	int out[2] = { -1, -1 }, errs[2] = { -1, -1 }, fds[2], status = 0, r;
	uint64_t deadline_ms = cm_clock_ms() + (uint64_t)timeout_s * 1000;
	pid_t pid;

	if (pipe2(out, O_CLOEXEC) < 0 || pipe2(errs, O_CLOEXEC) < 0) {
		r = -errno;
		cm_err_set(err, "%s %s: no pipe: %s", argv[0], argv[1], cm_strerror(r));
		goto out_pipes;
	}
	pid = process_fork((struct process){ PROCESS_FDS(PROCESS_NULL, out[1], errs[1]) });
	if (!pid)
		child(path, argv);
	if (pid < 0) {
		r = -errno;
		cm_err_set(err, "%s %s: no process: %s", argv[0], argv[1], cm_strerror(r));
		goto out_pipes;
	}
	(void)close(out[1]);
	(void)close(errs[1]);
	out[1] = errs[1] = -1;
	fds[0] = out[0];
	fds[1] = errs[0];
	r = collect(fds, text, (int64_t)deadline_ms);
	if (!r && !reap_until(pid, deadline_ms, &status))
		r = -ETIMEDOUT;
	if (r) {
		reap_kill(pid);
		cm_err_set(err, "%s %s did not finish in %d s: %s", argv[0], argv[1],
			   timeout_s, cm_strerror(r));
	}
	if (!r)
		r = verdict(status, &text[1], path, argv, err);
out_pipes:
	for (int i = 0; i < 2; i++) {
		if (out[i] >= 0)
			(void)close(out[i]);
		if (errs[i] >= 0)
			(void)close(errs[i]);
	}
	return r;
}

static int run_take(const char *path, char *const argv[], int timeout_s, bool with_stderr,
		    char **out, struct cm_errmsg *err)
{
	struct text text[2] = { { NULL, 0, 0 }, { NULL, 0, 0 } };
	int r = run(path, argv, timeout_s, text, err);

	if (!r && with_stderr && text[1].buf)
		r = text_add(&text[0], text[1].buf, text[1].len_bytes);

	if (!r && out && !text[0].buf)
		text[0].buf = strdup("");
	if (!r && out && !text[0].buf)
		r = -ENOMEM;
	if (!r && out)
		*out = text[0].buf;
	else
		free(text[0].buf);
	free(text[1].buf);
	return r;
}

int lvm_cmd_run(char *const argv[], int timeout_s, char **out, struct cm_errmsg *err)
{
	return run_take(lvm_plain_path(), argv, timeout_s, false, out, err);
}

int lvm_cmd_run_at(const char *path, char *const argv[], int timeout_s, char **out,
		   struct cm_errmsg *err)
{
	return run_take(path, argv, timeout_s, true, out, err);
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
	enum { FIXED = 8 };
	char path[PATH_BYTES], not_found[VG_NAME_BYTES + 16];
	const char *argv[FIXED + LVM_CMD_OPTIONS_MAX + 1] = {
		"lvm", "vgcfgbackup", "-q", "-f", path, vg_name, "--nolocking", "--foreign" };
	int r = text_path(dir, vg_name, path, err);

	if (r)
		return r;
	for (size_t i = 0; i < LVM_CMD_OPTIONS_MAX && options[i]; i++)
		argv[FIXED + i] = options[i];
	r = lvm_cmd_run_at(lvm_plain_path(), (char *const *)argv, timeout_s, warnings, err);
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
	r = lvm_here_run(word, CM_ARRAY_COUNT(word) - !has_lock, NULL, NULL, NULL, err);
	if (r)
		cm_err_wrap(err, "metadata of volume group %s", vg_name);
	return text_take(r, path, text, err);
}
