/* SPDX-License-Identifier: GPL-2.0-only */
/* lvm_here.c - see lvm_here.h. */
#include "lib/lvm/lvm_here.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <lvm2cmd.h>

/* The log function gets no argument of ours. */
static struct {
	lvm_message_fn *message;
	void (*line)(void *ctx, const char *text);
	void *ctx;
	void (*observer)(void *ctx, const char *text);
	void *observer_ctx;
	struct lvm_size *size;
	char complaint[256];		/* the first */
	char disks[LVM_DISKS_BYTES + 16];	/* a word; "" = all */
	bool is_disks_config;		/* that word is a --config */
} here;

static void on_log(int level, const char *, int, int, const char *text)
{
	if (here.message)	/* libdevmapper keeps this function after the command */
		here.message(level & 7, text);	/* higher bits route the text inside lvm */
}

static void on_message(int level, const char *text)
{
	struct lvm_size said;

	if (here.observer)
		here.observer(here.observer_ctx, text);
	if (here.size && lvm_said_size(text, &said))
		*here.size = said;
	if (level > LVM2_LOG_PRINT)
		return;
	if (level <= LVM2_LOG_ERROR && !*here.complaint)
		(void)snprintf(here.complaint, sizeof(here.complaint), "%.255s", text);
	if (here.line)
		here.line(here.ctx, text);
}

char *lvm_here_line(const char *const *word, size_t count, const char **bad)
{
	size_t size = strlen(here.disks) + 2;
	bool adds_disks = *here.disks;
	char *all, *at;

	*bad = NULL;
	for (size_t i = 0; i < count; i++) {
		if (strchr(word[i], '\'') && strchr(word[i], '"')) {
			*bad = word[i];
			return NULL;
		}
		size += strlen(word[i]) + 3;
		if (!strncmp(word[i], "--config", 8) && here.is_disks_config)
			adds_disks = false;	/* lvm takes one only */
		if (!strncmp(word[i], "--devices=", 10))
			adds_disks = false;
	}
	all = at = malloc(size);
	for (size_t i = 0; all && i < count; i++) {
		char q = strchr(word[i], '\'') ? '"' : '\'';

		at += snprintf(at, size - (size_t)(at - all), "%s%c%s%c", i ? " " : "", q, word[i],
			       q);
	}
	if (all && adds_disks)
		(void)snprintf(at, size - (size_t)(at - all), " %s", here.disks);
	return all;
}

void lvm_here_observe(void (*fn)(void *ctx, const char *text), void *ctx)
{
	here.observer = fn;
	here.observer_ctx = ctx;
}

void lvm_here_disks(const char *list)
{
	here.is_disks_config = !*list;
	(void)snprintf(here.disks, sizeof(here.disks), "%s%s",
		       *list ? "--devices=" : "--config=devices/ignore_suspended_devices=1", list);
}

const char *lvm_here_disks_option(void)
{
	return *here.disks ? here.disks : NULL;
}

/*
 * LVM asks some questions despite --yes, as when it extends a mirror created with --nosync. It must
 * not wait for the answer on our standard input. Returns a copy of that input, or a negative errno.
 */
static int input_replace(const char *const *word, size_t count)
{
	int r = 0, answer[2], saved = fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	bool is_yes = false;

	if (saved < 0)
		return -errno;
	for (size_t i = 0; i < count; i++)
		is_yes |= !strcmp(word[i], "--yes");
	if (pipe(answer)) {
		r = -errno;
	} else {
		if (write(answer[1], is_yes ? "y\n" : "n\n", 2) < 0 ||
		    dup2(answer[0], STDIN_FILENO) < 0)
			r = -errno;
		(void)close(answer[0]);
		(void)close(answer[1]);
	}
	if (r)
		(void)close(saved);
	return r ? r : saved;
}

/*
 * Removes --lockopt from the @line of an lvcreate, which rejects it for a mirror. Returns a primer
 * that has the option, for free(), or NULL if none is needed.
 */
static char *lock_options_move(const char *const *word, size_t count, char *line)
{
	const char *primer[4] = { "vgrename", "same", "same" }, *bad;	/* fails before any I/O */
	bool is_mirror = false;
	char *text, *option;

	for (size_t i = 1; i < count; i++) {
		is_mirror |= !strcmp(word[i], "--type=mirror");
		if (!strncmp(word[i], "--lockopt=", 10))
			primer[3] = word[i];
	}
	option = strstr(line, "'--lockopt=");
	if (strcmp(word[0], "lvcreate") != 0 || !is_mirror || !option || !primer[3])
		return NULL;
	text = lvm_here_line(primer, CM_ARRAY_COUNT(primer), &bad);
	if (text)
		memset(option, ' ', strlen(primer[3]) + 2);
	return text;
}

/*
 * A handle lives for one command only, because it keeps some options: after a look with
 * --nolocking, an activation would take no locks either. lvm2_disable_dmeventd_monitoring() is not
 * called, because it also makes LVM ignore the devices file.
 */
int lvm_here_call(const char *primer, const char *line, lvm_message_fn *message,
		  void (*on_start)(void))
{
	mode_t mask = umask(022);
	int code = -ELIBACC;
	void *handle;

	(void)umask(mask);
	here.message = message;
	lvm2_log_fn(on_log);
	handle = lvm2_init();
	if (handle) {
		here.message = NULL;
		if (primer)
			(void)lvm2_run(handle, primer);
		here.message = message;
		if (on_start)
			on_start();
		code = lvm2_run(handle, line);
		lvm2_exit(handle);
	}
	(void)umask(mask);	/* the library has its own */
	return code == LVM2_COMMAND_SUCCEEDED ? 0 : code;
}

int lvm_here_exec(const char *const *word, size_t count, lvm_message_fn *message,
		  struct cm_errmsg *err)
{
	const char *bad;
	char *all = lvm_here_line(word, count, &bad), *primer;
	int code, input;

	if (!all) {
		cm_err_set(err, "%s%s", bad ? bad : "a command",
			   bad ? ": an argument with both kinds of quotes cannot be passed on" :
				 ": no memory");
		return bad ? -EINVAL : -ENOMEM;
	}
	input = input_replace(word, count);
	if (input < 0) {
		cm_err_set(err, "cannot run %s: %s", word[0], cm_strerror(input));
		free(all);
		return input;
	}
	primer = lock_options_move(word, count, all);
	code = lvm_here_call(primer, all, message, NULL);
	here.message = NULL;
	(void)dup2(input, STDIN_FILENO);
	(void)close(input);
	clearerr(stdin);
	free(primer);
	free(all);
	if (!code)
		return 0;
	cm_err_set(err, "%s failed without a message", word[0]);
	return code == LVM2_INVALID_PARAMETERS ? -EINVAL : -EIO;
}

int lvm_here_run(lvm_exec_fn *exec, const char *const *word, size_t count,
		 void (*line)(void *ctx, const char *text), void *ctx, struct lvm_size *size,
		 struct cm_errmsg *err)
{
	int r;

	here.line = line;
	here.ctx = ctx;
	here.size = size;
	if (size)
		memset(size, 0, sizeof(*size));
	here.complaint[0] = '\0';
	r = exec(word, count, on_message, err);
	if (r && *here.complaint)
		cm_err_set(err, "%s", here.complaint);
	return r;
}
