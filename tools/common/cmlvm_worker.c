/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/common/cmlvm_worker.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/process.h"
#include "lib/daemon/paths.h"
#include "lib/lvm/hung_devices.h"

#define CLVMD_PATH CM_SBIN_DIR "/clvmd"

static int result_read(FILE *channel, struct cm_errmsg *said)
{
	char line[1024], *text;

	while (fgets(line, sizeof(line), channel)) {
		int code;

		if (strncmp(line, "ready ", 6) != 0 && strncmp(line, "done ", 5) != 0)
			continue;
		line[strcspn(line, "\n")] = '\0';
		code = (int)strtol(line + 5, &text, 10);
		cm_err_set(said, "%s", text + (*text == ' '));
		return code;
	}
	cm_err_set(said, CLVMD_PATH " --worker has ended without a result");
	return -EIO;
}

/* Waits only for the first result. Call worker_client_end() in any case. */
static int worker_start(struct worker_client *worker, const char *verb, const char *vg,
			const char *arg, struct cm_errmsg *said)
{
	char vg_arg[256];
	const char *const argv[] = { "clvmd", "--worker", verb, vg_arg, arg, NULL };
	int fd[2];

	*worker = (struct worker_client){ .pid = -1 };
	(void)snprintf(vg_arg, sizeof(vg_arg), "vg=%s", vg);
	if (!socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fd)) {
		/* It may have a commit to flush, whatever ends the command. */
		const struct process how = { PROCESS_FDS(fd[1], fd[1], STDERR_FILENO),
					     .blocks_signals = true };

		worker->channel = fdopen(fd[0], "r");
		if (worker->channel)
			worker->pid = process_spawn(CLVMD_PATH, (char *const *)argv, how);
		else
			(void)close(fd[0]);
		(void)close(fd[1]);
	}
	if (worker->pid > 0)
		return result_read(worker->channel, said);
	cm_err_set(said, "cannot run " CLVMD_PATH ": %s", cm_strerror(-errno));
	return -EIO;
}

void worker_client_end(struct worker_client *worker)
{
	if (!worker->channel)
		return;
	(void)fclose(worker->channel);
	worker->channel = NULL;
	while (worker->pid > 0 && waitpid(worker->pid, NULL, 0) < 0 && errno == EINTR)
		;
}

int worker_client_run(const char *verb, const char *vg, const char *arg, struct cm_errmsg *said)
{
	struct worker_client worker;
	int r = worker_start(&worker, verb, vg, arg, said);

	worker_client_end(&worker);
	return r;
}

void worker_client_try(const char *verb, const char *vg, const char *arg)
{
	struct cm_errmsg err;

	if (worker_client_run(verb, vg, arg, &err))
		(void)fprintf(stderr, "  WARNING: %s.\n", err.text);
}

int commit_worker_start(struct worker_client *worker, const char *vg, struct commit_plan plan,
			const char *check_arg, pid_t lvm, struct cm_errmsg *err)
{
	const char word[] = COMMIT_PLAN_WORD(plan);
	char *arg;
	int r;

	cm_err_set(err, "out of memory");
	if (asprintf(&arg, "words=%s\f%s", word, check_arg + strlen("words=")) < 0)
		return -ENOMEM;
	if (plan.use)
		hung_devices_pin(lvm);
	r = worker_start(worker, "vg-commit", vg, arg, err);
	if (r)
		worker_client_end(worker);
	free(arg);
	return r;
}
