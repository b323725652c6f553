/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/notify/delivery.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/args.h"
#include "base/clock.h"
#include "base/process.h"
#include "tools/notify/message.h"

const char *const channel_names[CHANNEL_END] = { "mail", "program" };

const char *channel_target(const struct notify_conf *conf, enum channel_id channel)
{
	return channel == CHANNEL_MAIL ? conf->mail : conf->program;
}

/* In a session of its own, so that a timeout also ends what a script has started. */
static int spawn(struct delivery *delivery, const char *const *argv, const char *input,
		 struct cm_errmsg *err)
{
	struct memory_file file = { .fd = -1 };
	pid_t pid = -1;
	int r;

	if (input && !access(*argv, X_OK))
		file = memory_file_create(input);
	if (file.fd >= 0 && !lseek(file.fd, 0, SEEK_SET))
		pid = process_fork((struct process){
			PROCESS_FDS(file.fd, STDERR_FILENO, STDERR_FILENO) });
	if (!pid) {
		sigset_t none;

		(void)sigemptyset(&none);
		(void)sigprocmask(SIG_SETMASK, &none, NULL);
		(void)setsid();
		(void)execv(*argv, (char *const *)argv);
		perror(*argv);
		_exit(127);
	}
	r = pid < 0 ? -errno : 0;
	if (file.fd >= 0)
		(void)close(file.fd);
	if (r)
		cm_err_set(err, "cannot run %s: %s", *argv, cm_strerror(r));
	delivery->pid = r ? 0 : pid;
	(void)snprintf(delivery->path, sizeof(delivery->path), "%s", *argv);
	return r;
}

static int mail_start(struct delivery *delivery, const struct notify_conf *conf, const char *text,
		      struct cm_errmsg *err)
{
	ARGS_AUTO command = args_of(conf->sendmail, "-i");

	if (*conf->mail_from)
		args_add_all(&command, "-f", conf->mail_from);
	args_split(&command, conf->mail, NOTIFY_ADDRESS_SEPARATORS);
	return spawn(delivery, (const char *const *)command.word, text, err);
}

int delivery_start(struct delivery *delivery, const struct notify_conf *conf,
		   enum channel_id channel, const struct changes *changes, const json_t *view,
		   struct cm_errmsg *err)
{
	const struct change *first = changes->change;
	const char *argv[] = { conf->program, change_event_word(first->event),
			       severity_word(first->what.severity), first->what.kind,
			       first->what.text, NULL };
	bool is_mail = channel == CHANNEL_MAIL;
	char *text = is_mail ? message_mail(conf, changes, view) : message_json(first, view);
	int r = is_mail ? mail_start(delivery, conf, text, err) : spawn(delivery, argv, text, err);

	free(text);
	delivery->end_ms = cm_clock_ms() + 1000ULL * conf->timeout_s;
	if (r)
		return r;
	return is_mail ? (int)changes->change_count : 1;
}

int delivery_poll(struct delivery *delivery, struct cm_errmsg *err)
{
	int status = -1;
	pid_t pid = delivery->pid, ended = waitpid(pid, &status, WNOHANG);

	if (!ended && cm_clock_ms() < delivery->end_ms)
		return -EINPROGRESS;
	delivery->pid = 0;
	if (!ended) {
		(void)kill(-pid, SIGKILL);
		(void)kill(pid, SIGKILL);
		cm_err_set(err, "%s did not end within notify_timeout", delivery->path);
		return -ETIMEDOUT;
	}
	if (WIFEXITED(status))
		cm_err_set(err, "%s exited with status %d", delivery->path, WEXITSTATUS(status));
	else
		cm_err_set(err, "%s was ended by signal %d", delivery->path, WTERMSIG(status));
	return status ? -EIO : 0;
}
