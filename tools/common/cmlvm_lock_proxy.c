/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/common/cmlvm_lock_proxy.h"

#include <errno.h>
#include <fcntl.h>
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

#define SOCKET_VARIABLE		"LVM_LVMLOCKD_SOCKET"

enum { LISTENER_FD = STDERR_FILENO + 1, DAEMON_FD };

static struct sockaddr_un own = { .sun_family = AF_UNIX }, real = { .sun_family = AF_UNIX };
static pid_t proxy;

/* A command that went into the background keeps its connection, but not the terminal. */
static void on_parent_end(int)
{
	(void)shutdown(LISTENER_FD, SHUT_RDWR);
	(void)dup2(STDIN_FILENO, STDERR_FILENO);
}

static bool parent_watch(void)
{
	const struct sigaction end = { .sa_handler = on_parent_end, .sa_flags = SA_RESTART };
	sigset_t others;

	(void)sigfillset(&others);
	(void)sigdelset(&others, SIGUSR1);
	return !sigaction(SIGUSR1, &end, NULL) && !sigprocmask(SIG_SETMASK, &others, NULL);
}

static time_t dmeventd_start_time(void)
{
	struct stat st;

	return stat(DMEVENTD_PIDFILE, &st) ? 0 : st.st_mtime;
}

/* Programs that LVM starts inherit the socket's name, so it then becomes a link to lvmlockd. */
static void proxy_run(struct lock_relay *relay)
{
	time_t dmeventd = dmeventd_start_time();
	bool is_ready = parent_watch();

	relay->daemon_fd = DAEMON_FD;
	relay->command_fd = is_ready ? accept4(LISTENER_FD, NULL, NULL, SOCK_CLOEXEC) : -1;
	(void)unlink(own.sun_path);
	if (relay->command_fd < 0 || symlink(real.sun_path, own.sun_path))
		return;
	lock_relay_run(relay);
	if (dmeventd_start_time() == dmeventd)
		(void)unlink(own.sun_path);
}

static bool proxy_fork(struct lock_relay *relay)
{
	int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	/* The lock must outlive the command, and the proxy must keep none of its other locks. */
	const struct process how = {
		PROCESS_FDS(PROCESS_NULL, PROCESS_NULL, STDERR_FILENO, listener, relay->daemon_fd),
		.name = "cm-lock-proxy", .orphan_signal = SIGUSR1, .blocks_signals = true,
	};

	(void)mkdir(CM_RUN_DIR, 0700);
	(void)snprintf(own.sun_path, sizeof(own.sun_path), CM_RUN_DIR "/lock-proxy.%d.%08x",
		       relay->command_pid, arc4random());
	proxy = -1;
	if (listener >= 0 && !bind(listener, (struct sockaddr *)&own, sizeof(own)) &&
	    !listen(listener, 1))
		proxy = process_fork(how);
	if (!proxy) {
		proxy_run(relay);
		_exit(0);
	}
	if (proxy < 0)
		(void)fprintf(stderr, "  Cannot listen on %s: %s.\n", own.sun_path,
			      strerror(errno));
	if (listener >= 0)
		(void)close(listener);
	return proxy > 0 && !setenv(SOCKET_VARIABLE, own.sun_path, 1);
}

bool lock_proxy_start(struct lock_relay relay)
{
	const char *given = getenv(SOCKET_VARIABLE);
	bool is_ready = true;

	(void)snprintf(real.sun_path, sizeof(real.sun_path), "%s", given ? given : LVMLOCKD_SOCKET);
	relay.command_pid = getpid();
	relay.daemon_fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (relay.daemon_fd >= 0) {
		/* Without lvmlockd, LVM changes no shared VG. */
		if (!connect(relay.daemon_fd, (struct sockaddr *)&real, sizeof(real)))
			is_ready = proxy_fork(&relay);
		(void)close(relay.daemon_fd);
	}
	return is_ready;
}

void lock_proxy_stop(void)
{
	if (proxy <= 0)
		return;
	(void)kill(proxy, SIGUSR1);
	while (waitpid(proxy, NULL, 0) < 0 && errno == EINTR)
		;
	proxy = 0;
	if (setenv(SOCKET_VARIABLE, real.sun_path, 1))
		abort();
}
