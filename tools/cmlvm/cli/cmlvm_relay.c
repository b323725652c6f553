/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_relay.h"

#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tools/cmlvm/cli/cmlvm_stock.h"

/* @signals are blocked. Returns the wait status. */
static int child_await(pid_t pid, const sigset_t *signals)
{
	int status = W_EXITCODE(STOCK_FAILED, 0);
	siginfo_t info;

	while (!waitpid(pid, &status, WNOHANG))
		/* The terminal signals the child itself. */
		if (sigwaitinfo(signals, &info) > 0 && info.si_signo != SIGCHLD &&
		    !(info.si_signo == SIGINT && info.si_code == SI_KERNEL))
			(void)kill(pid, info.si_signo);
	return status;
}

int relay_run(char *const *argv)
{
	static const int awaited[] = { SIGCHLD, SIGINT, SIGTERM, SIGHUP };
	sigset_t signals, before;
	int status;
	pid_t pid;

	(void)sigemptyset(&signals);
	for (size_t i = 0; i < sizeof(awaited) / sizeof(*awaited); i++)
		(void)sigaddset(&signals, awaited[i]);
	(void)signal(SIGCHLD, SIG_DFL);
	(void)sigprocmask(SIG_BLOCK, &signals, &before);
	(void)fflush(NULL);
	pid = fork();
	status = pid > 0 ? child_await(pid, &signals) : 0;
	(void)sigprocmask(SIG_SETMASK, &before, NULL);
	if (pid < 0)
		return stock_exec(argv);
	if (!pid) {
		(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
		_exit(stock_exec(argv));
	}
	if (WIFSIGNALED(status))
		(void)raise(WTERMSIG(status));
	return WIFEXITED(status) ? WEXITSTATUS(status) : STOCK_FAILED;
}
