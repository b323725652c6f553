/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_test_locks.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/process.h"
#include "lib/daemon/paths.h"
#include "lib/locking/lvmlockd.h"
#include "tools/common/cmlvm_lock_holder.h"

#define SOCKET_VARIABLE "LVM_LVMLOCKD_SOCKET"
#define GRANT "response=\"OK\"\nprotocol=\"lvmlockd\"\nversion=1\nop_result=0\n" \
	      "lock_type=\"dlm\"\nmode=\"un\"\nresult_flags=\"none\"" LVMLOCKD_END

static struct sockaddr_un address = { .sun_family = AF_UNIX };
static char *real_socket;
static pid_t server;

[[noreturn]] static void server_end(int)
{
	(void)unlink(address.sun_path);
	_exit(0);
}

[[noreturn]] static void serve(int listener, pid_t command)
{
	const struct sigaction end = { .sa_handler = server_end };
	char line[LVMLOCKD_MSG_MAX];
	sigset_t others;
	FILE *client;

	(void)sigfillset(&others);
	(void)sigdelset(&others, SIGTERM);
	if (sigaction(SIGTERM, &end, NULL) || sigprocmask(SIG_SETMASK, &others, NULL))
		server_end(0);
	while ((client = fdopen(accept(listener, NULL, NULL), "r"))) {
		while (fgets(line, sizeof(line), client)) {
			if (strcmp(line, "##\n") != 0)
				continue;
			(void)send(fileno(client), GRANT, strlen(GRANT), MSG_NOSIGNAL);
			lock_holder_watch(command, "", fileno(client));
		}
		(void)fclose(client);
	}
	server_end(0);
}

static bool server_start(void)
{
	int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	const struct process how = { .orphan_signal = SIGTERM, .blocks_signals = true };

	(void)mkdir(CM_RUN_DIR, 0700);
	(void)snprintf(address.sun_path, sizeof(address.sun_path), CM_RUN_DIR "/test-locks.%d",
		       getpid());
	(void)unlink(address.sun_path);
	server = -1;
	if (listener >= 0 && !bind(listener, (struct sockaddr *)&address, sizeof(address)) &&
	    !listen(listener, 1))
		server = process_fork(how);
	if (!server)
		serve(listener, getppid());
	if (server < 0)
		(void)fprintf(stderr, "  --test: cannot listen on %s: %s.\n", address.sun_path,
			      strerror(errno));
	if (listener >= 0)
		(void)close(listener);
	return server > 0;
}

const char *test_locks_primer(const char *command)
{
	return strcmp(command, "lvcreate") ? NULL : "vgs --lockopt=skipvg --select=vg_uuid=none";
}

bool test_locks_start(char *const *argv, struct args *words)
{
	const char *given = getenv(SOCKET_VARIABLE);

	if (!server_start())
		return false;
	real_socket = cmlvm_strdup(given ? given : LVMLOCKD_SOCKET);
	if (setenv(SOCKET_VARIABLE, address.sun_path, 1))
		abort();
	args_add(words, argv[0]);
	if (!test_locks_primer(argv[0]))
		args_add(words, "--lockopt=skipvg");
	/* LVM only pretends to deactivate the LV, and then trips over its active sub-LVs. */
	if (!strcmp(argv[0], "lvremove") || !strcmp(argv[0], "vgremove"))
		args_add(words, "--driverloaded=n");
	while (*++argv) {
		if (!strcmp(*argv, "--lockopt") && argv[1])
			argv++;
		else if (strncmp(*argv, "--lockopt=", strlen("--lockopt=")) != 0)
			args_add(words, *argv);
	}
	return true;
}

void test_locks_stop(void)
{
	(void)kill(server, SIGKILL);
	(void)waitpid(server, NULL, 0);
	(void)unlink(address.sun_path);
	if (setenv(SOCKET_VARIABLE, real_socket, 1))
		abort();
	free(real_socket);
}
