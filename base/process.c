/* SPDX-License-Identifier: GPL-2.0-only */
#include "base/process.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/fds.h"

static bool child_set_up(struct process *how, pid_t parent)
{
	int null_fd = how->fd_count ? open("/dev/null", O_RDWR) : 0;

	for (unsigned int i = 0; i < how->fd_count; i++)
		if (how->fd[i] == PROCESS_NULL || fcntl(how->fd[i], F_GETFD) < 0)
			how->fd[i] = how->fd[i] == -1 ? -1 : null_fd;
	if (how->name)
		(void)prctl(PR_SET_NAME, how->name);
	if (how->orphan_signal && (prctl(PR_SET_PDEATHSIG, how->orphan_signal) ||
				   (getppid() != parent && raise(how->orphan_signal))))
		return false;
	return null_fd >= 0 && !(how->fd_count && fds_keep(how->fd, how->fd_count));
}

pid_t process_fork(struct process how)
{
	pid_t pid, parent = getpid();
	sigset_t all, before;

	(void)sigfillset(&all);
	(void)sigprocmask(SIG_SETMASK, &all, &before);
	pid = fork();
	if (!pid && !child_set_up(&how, parent))
		_exit(126);
	if (pid || !how.blocks_signals)
		(void)sigprocmask(SIG_SETMASK, &before, NULL);
	return pid;
}

pid_t process_spawn(const char *path, char *const *argv, struct process how)
{
	pid_t pid = process_fork(how);
	sigset_t none;

	if (pid)
		return pid;
	(void)sigemptyset(&none);
	if (!how.blocks_signals)
		(void)sigprocmask(SIG_SETMASK, &none, NULL);
	(void)execv(path, argv);
	_exit(127);
}

int process_run(int (*fn)(const void *arg), const void *arg, struct process how, int *passed)
{
	static const int awaited[] = { SIGCHLD, SIGINT, SIGTERM, SIGHUP };
	struct sigaction on_child;
	sigset_t signals, before;
	siginfo_t info;
	int status = -1;
	pid_t pid;

	(void)sigemptyset(&signals);
	for (size_t i = 0; i < CM_ARRAY_COUNT(awaited); i++)
		(void)sigaddset(&signals, awaited[i]);
	(void)sigaction(SIGCHLD, &(struct sigaction){ .sa_handler = SIG_DFL }, &on_child);
	(void)sigprocmask(SIG_BLOCK, &signals, &before);
	(void)fflush(NULL);
	pid = process_fork(how);
	*passed = 0;
	while (pid > 0 && !waitpid(pid, &status, WNOHANG)) {
		if (sigwaitinfo(&signals, &info) <= 0 || info.si_signo == SIGCHLD)
			continue;
		*passed = info.si_signo;
		if (*passed != SIGINT || info.si_code != SI_KERNEL)	/* else the terminal has */
			(void)kill(pid, *passed);
	}
	(void)sigprocmask(SIG_SETMASK, &before, NULL);
	if (!pid)
		_exit(fn(arg));
	(void)sigaction(SIGCHLD, &on_child, NULL);
	return status;
}

struct program {
	const char *path;
	char *const *argv;
};

static int program_exec(const void *arg)
{
	const struct program *program = arg;

	(void)execv(program->path, program->argv);
	(void)fprintf(stderr, "  Cannot run %s: %m.\n", program->path);
	return 127;
}

int process_run_program(const char *path, char *const *argv, int orphan_signal)
{
	const struct process how = { PROCESS_FDS(0, 1, 2), .orphan_signal = orphan_signal };
	const struct program program = { path, argv };
	int passed, status = process_run(program_exec, &program, how, &passed);

	if (status < 0)
		(void)fprintf(stderr, "  Cannot start a process for %s: %m.\n", path);
	if (passed)
		(void)raise(passed);
	return WIFEXITED(status) && WEXITSTATUS(status) != 127 ? WEXITSTATUS(status) : -1;
}
