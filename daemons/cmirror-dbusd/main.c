/* SPDX-License-Identifier: GPL-2.0-only */
/* main.c - options; one process becomes four, of which this one gives up root; end. */
#include <errno.h>
#include <getopt.h>
#include <grp.h>
#include <linux/capability.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemons/cmirror-dbusd/introspect.h"
#include "daemons/cmirror-dbusd/reader.h"
#include "daemons/cmirror-dbusd/service.h"
#include "lib/daemon/daemonise.h"
#include "lib/daemon/lg.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/privs.h"

#define NAME	"cmirror-dbusd"
#define USER	"cmirror"	/* also in the policies of the bus and of polkit */

struct options {
	bool is_foreground;
	const char *socket;
	enum lg_level level;
};

static struct service service;
static pid_t reader_pid, cluster_reader_pid, runner_pid;

static int usage(void)
{
	(void)printf("usage: " NAME " [options]\n"
		"  Shows the clustered mirrors of this node on the system bus. See " NAME "(8).\n"
		"  -f, --foreground       stay in the foreground, log to stderr\n"
		"  --socket PATH          of cmirrord; default: " CMIRRORD_SOCKET "\n"
		"  --log-level LEVEL      err, warn, info or debug; default: info\n"
		"  --introspect           print the interfaces as XML\n"
		"  -h, --help             this text\n"
		"  -V, --version          the version\n");
	return 0;
}

static int introspect(void)
{
	char *xml = introspect_all();
	bool is_written = fputs(xml, stdout) >= 0 && !fflush(stdout);

	if (!is_written)
		perror(NAME ": standard output");
	free(xml);
	return !is_written;
}

/* @fmt NULL: getopt has said it. */
static int misused(const char *fmt, const char *word)
{
	if (fmt)
		(void)fprintf(stderr, fmt, word);
	(void)fprintf(stderr, "Try '" NAME " --help'.\n");
	return 2;
}

/* Returns -1 to go on, or the exit status. */
static int options_read(int argc, char **argv, struct options *o)
{
	static const struct option longs[] = {
		{ "foreground", no_argument, NULL, 'f' },
		{ "socket", required_argument, NULL, 's' },
		{ "log-level", required_argument, NULL, 'l' },
		{ "introspect", no_argument, NULL, 'i' },
		{ "help", no_argument, NULL, 'h' },
		{ "version", no_argument, NULL, 'V' },
		{ NULL, 0, NULL, 0 },
	};
	int c;

	while ((c = getopt_long(argc, argv, "fhV", longs, NULL)) != -1) {
		switch (c) {
		case 'f':
			o->is_foreground = true;
			break;
		case 's':
			o->socket = optarg;
			if (*optarg == '/')
				break;
			return misused(NAME ": --socket %s: must be an absolute path\n", optarg);
		case 'l':
			if (!lg_level_parse(optarg, &o->level))
				break;
			return misused(NAME ": --log-level %s: must be err, warn, info or debug\n",
				       optarg);
		case 'i':
			return introspect();
		case 'h':
			return usage();
		case 'V':
			return printf(NAME " (cmirror) %s\n", CM_VERSION) < 0;
		default:
			return misused(NULL, NULL);
		}
	}
	return optind < argc ? misused(NAME ": unexpected argument \"%s\"\n", argv[optind]) : -1;
}

static int user_find(uid_t *uid, gid_t *gid, struct cm_errmsg *err)
{
	const struct passwd *user = getpwnam(USER);

	if (geteuid()) {
		cm_err_set(err, "must be started by root; it becomes user " USER " by itself");
		return -EPERM;
	}
	if (!user) {
		cm_err_set(err, "there is no user " USER ": run systemd-sysusers, or "
			   "adduser --system --group " USER);
		return -ENOENT;
	}
	if (!user->pw_uid || !user->pw_gid) {
		cm_err_set(err, "user " USER " has the user or group id of root: give it its own");
		return -EINVAL;
	}
	*uid = user->pw_uid;
	*gid = user->pw_gid;
	return 0;
}

static int user_become(uid_t uid, gid_t gid, struct cm_errmsg *err)
{
	static const int for_this[] = { CAP_SETUID, CAP_SETGID, -1 }, none[] = { -1 };
	int r = privs_keep(for_this, err);

	if (r)
		return r;
	if (setgroups(0, NULL) || setresgid(gid, gid, gid) || setresuid(uid, uid, uid) ||
	    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)) {
		r = -errno;
		cm_err_set(err, "cannot become user " USER ": %s", cm_strerror(r));
		return r;
	}
	return privs_keep(none, err);	/* securebits may have let them stay */
}

static void reader_look(pid_t pid)
{
	const char *who = pid == runner_pid ? "runner" : "reader";
	int status;

	if (waitpid(pid, &status, WNOHANG) != pid)
		return;
	/* Sent to both of us, it may be there first. */
	if (WIFSIGNALED(status) && (WTERMSIG(status) == SIGTERM || WTERMSIG(status) == SIGINT)) {
		loop_stop(service.loop, 0);
		return;
	}
	if (WIFSIGNALED(status))
		cm_err_set(&service.why, "the %s has died: %s", who, strsignal(WTERMSIG(status)));
	else if (WEXITSTATUS(status) == READER_END_START)
		cm_err_set(&service.why, "the %s cannot give up its privileges", who);
	else
		cm_err_set(&service.why, "the %s exited with status %d", who, WEXITSTATUS(status));
	loop_stop(service.loop, 1);
}

static void on_signal(void *ctx, int signo)
{
	if (signo == SIGCHLD) {
		reader_look(reader_pid);
		reader_look(cluster_reader_pid);
		reader_look(runner_pid);
	} else {
		loop_stop(ctx, 0);
	}
}

static int start(const struct options *o, struct cm_errmsg *err)
{
	static const int signos[] = { SIGTERM, SIGINT, SIGCHLD, 0 };
	struct loop *loop;
	int fd, cluster_fd, runner_fd, r;
	uid_t uid;
	gid_t gid;

	(void)signal(SIGPIPE, SIG_IGN);
	(void)signal(SIGCHLD, SIG_DFL);	/* if it came ignored, nobody could wait for a child */
	r = user_find(&uid, &gid, err);
	if (!r)
		r = reader_start(o->socket, o->is_foreground, &reader_pid, &fd, err);
	if (!r)
		r = reader_start(o->socket, o->is_foreground, &cluster_reader_pid, &cluster_fd,
				 err);
	if (!r)
		r = runner_start(o->is_foreground, &runner_pid, &runner_fd, err);
	if (!r)
		r = user_become(uid, gid, err);
	if (r)
		return r;
	r = loop_create(&loop);
	if (!r)
		r = loop_signals(loop, signos, on_signal, loop);
	if (!r)
		r = service_open(&service, loop, fd);
	if (!r)
		r = feed_open(&service.cluster.feed, loop, cluster_fd);
	if (!r)
		r = feed_open(&service.runner, loop, runner_fd);
	if (!r)
		r = lg_open(NAME, o->is_foreground, o->level);
	if (r) {
		cm_err_set(err, "cannot start: %s", cm_strerror(r));
		return r;
	}
	daemonise_watchdog(loop);
	(void)kill(getpid(), SIGCHLD);	/* it may have ended before we listened */
	return 0;
}

static int daemon_run(const struct options *o)
{
	struct cm_errmsg err = { .text = "cannot fork" };
	int status = 1;

	if ((o->is_foreground || !daemonise_fork()) && !start(o, &err)) {
		status = loop_run(service.loop);
		err = service.why;
		if (status && service.was_ready)
			lg_err("%s", err.text);
		service_close(&service);
		loop_destroy(service.loop);
		lg_close();
	}
	if (status && !service.was_ready) {
		cm_err_wrap(&err, NAME);
		daemonise_failed(err.text);
	}
	return status;
}

int main(int argc, char **argv)
{
	struct options options = { .socket = CMIRRORD_SOCKET, .level = LG_INFO };
	int r = options_read(argc, argv, &options);

	return r >= 0 ? r : daemon_run(&options);
}
