/* SPDX-License-Identifier: GPL-2.0-only */
/* main.c - options, start, end. */
#include <errno.h>
#include <getopt.h>
#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/clvmd/about.h"
#include "daemons/clvmd/await.h"
#include "daemons/clvmd/leave.h"
#include "daemons/clvmd/loop/host.h"
#include "daemons/clvmd/workers.h"
#include "lib/daemon/command_queue.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/daemonise.h"
#include "lib/daemon/lg.h"
#include "lib/daemon/memlock.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/pidfile.h"
#include "lib/daemon/privs.h"
#include "lib/device/dmdev.h"

#define NAME_LEN_MAX	15	/* of a process: prctl(2) */

struct options {
	bool is_foreground;
	const char *provider;
	const char *name;	/* of the process; NULL: as it is */
	enum lg_level level;
};

static struct host host;

static void usage(FILE *to)
{
	(void)fprintf(to,
		"usage: clvmd [options]\n"
		"  Activates clustered mirrors on all nodes. See clvmd(8).\n"
		"  -f, --foreground       stay in the foreground, log to stderr\n"
		"  --cluster PROVIDER     corosync or local; default: corosync when %s exists\n"
		"  --log-level LEVEL      err, warn, info or debug; default: info\n"
		"  --name NAME            what ps and pgrep call this process\n"
		"  --await-quorum         wait until the running clvmd can activate; for the boot\n"
		"  --deactivate-all       have the running clvmd take down, on this node, every\n"
		"                         mirror that is active here; for the shutdown\n"
		"  -h, --help             this text\n"
		"  -V, --version          the version\n", COROSYNC_CONF);
}

static int try_help(void)
{
	(void)fprintf(stderr, "Try 'clvmd --help'.\n");
	return 2;
}

/* Returns -1 to go on, or the exit status. */
static int options_read(int argc, char **argv, struct options *o)
{
	static const struct option longs[] = {
		{ "foreground", no_argument, NULL, 'f' },
		{ "cluster", required_argument, NULL, 'c' },
		{ "log-level", required_argument, NULL, 'l' },
		{ "name", required_argument, NULL, 'n' },
		{ "await-quorum", no_argument, NULL, 'q' },
		{ "deactivate-all", no_argument, NULL, 'd' },
		{ "help", no_argument, NULL, 'h' },
		{ "version", no_argument, NULL, 'V' },
		{ NULL, 0, NULL, 0 },
	};
	int c;

	o->provider = access(COROSYNC_CONF, F_OK) ? "local" : "corosync";
	o->level = LG_INFO;
	while ((c = getopt_long(argc, argv, "fhV", longs, NULL)) != -1) {
		if (c == 'f') {
			o->is_foreground = true;
		} else if (c == 'c') {
			o->provider = optarg;
		} else if (c == 'l' && !lg_level_parse(optarg, &o->level)) {
			continue;
		} else if (c == 'n') {
			o->name = optarg;
		} else if (c == 'q') {
			return await_quorum();
		} else if (c == 'd') {
			return leave_all();
		} else if (c == 'h') {
			usage(stdout);
			return 0;
		} else if (c == 'V') {
			(void)printf("clvmd (cmirror) %s\n", CM_VERSION);
			return 0;
		} else {
			if (c == 'l')
				(void)fprintf(stderr, "clvmd: --log-level %s: must be err, warn, "
					      "info or debug\n", optarg);
			return try_help();
		}
	}
	if (optind < argc) {
		(void)fprintf(stderr, "clvmd: unexpected argument \"%s\"\n", argv[optind]);
		return try_help();
	}
	if (strcmp(o->provider, "corosync") && strcmp(o->provider, "local") &&
	    strcmp(o->provider, "o2cb")) {
		(void)fprintf(stderr, "clvmd: --cluster %s: must be corosync or local\n",
			      o->provider);
		return try_help();
	}
	if (o->name && (!*o->name || strlen(o->name) > NAME_LEN_MAX)) {
		(void)fprintf(stderr, "clvmd: --name \"%s\": must be 1 to %d characters\n",
			      o->name, NAME_LEN_MAX);
		return try_help();
	}
	return -1;
}

static int conf_take(struct host *h, struct cm_errmsg *err)
{
	struct conf conf;
	int r;

	conf_defaults(&conf);
	r = conf_read(CM_CONF_FILE, &conf, err);
	if (conf.has_log_format)
		lg_warn("%s: log_format is ignored, because every disk log runs as format 2: "
			"remove the line", CM_CONF_FILE);
	if (!r)
		conf_record(CM_RUN_DIR, "clvmd", &conf);
	h->no_path_timeout_s = conf.no_path_timeout_s;
	h->allow_no_fencing = conf.allow_no_fencing;
	h->is_repair_delay_set = conf.is_repair_delay_set;
	h->repair_delay_s = conf.repair_delay_s;
	return r;
}

static void on_signal(void *ctx, int signo)
{
	struct host *h = ctx;

	if (signo == SIGCHLD)
		child_reap();
	else	/* mirrors stay active; workers end by themselves */
		(void)host_stop(h, cm_clock_ms());
}

static int cluster_join(struct host *h, struct cm_errmsg *err)
{
	struct clu_config config = {
		.provider = h->provider,
		.group = "clvmd",
		.with_locks = true,
		/* What fencing allows is said per activation, with the cure, not by refusing to
		   start. */
		.allow_no_fencing = true,
		.callbacks = &host_callbacks,
		.ctx = h,
	};
	int r = clu_create(&config, &h->clu, err);

	if (r)
		return r;
	r = clu_require(h->clu, CLU_CAP_MULTICAST | CLU_CAP_QUORUM | CLU_CAP_OWN, err);
	if (r)
		clu_destroy(h->clu);
	return r;
}

/* Before any thread is started: SIGTERM would end the process in one that has not blocked it. */
static int loop_open(struct host *h, struct cm_errmsg *err)
{
	static const int signos[] = { SIGTERM, SIGINT, SIGCHLD, 0 };
	int r = loop_create_sized(CTL_CONNS_MAX + LOOP_FDS_MAX, &h->loop);

	(void)signal(SIGPIPE, SIG_IGN);	/* an order to a worker that has ended */
	if (!r)
		r = loop_signals(h->loop, signos, on_signal, h);
	if (r)
		cm_err_set(err, "event loop: %s", cm_strerror(r));
	return r;
}

static int start(struct host *h, struct cm_errmsg *err)
{
	static const char *const scan[] = { "scan", "alone=1", NULL };
	int r = record_dir_create(err);

	if (r)
		return r;
	/* Before the group sees us: what runs here is known when the first operation comes. */
	r = child_run(scan, host_scan_line, h);
	if (r) {
		cm_err_set(err, "cannot start: %s", cm_strerror(r));
		return r;
	}
	r = cluster_join(h, err);
	if (r)
		return r;
	r = ctl_server_create(h->loop, CLVMD_SOCKET, host_ctl, h, &h->ctl, err);
	if (r)
		return r;
	lock_adopt_all(h);
	pools_start(h);
	host_cluster_watch(h);
	h->tick.fn = host_tick;
	h->tick.ctx = h;
	loop_timer_set(h->loop, &h->tick, 0);
	return 0;
}

/* Workers run stock lvm, which has to do all that it does elsewhere; they get no more than this. */
static int privileges_drop(struct cm_errmsg *err)
{
	static const int kept[] = {
		CAP_SYS_ADMIN, CAP_SYS_MODULE, CAP_MKNOD,	/* device-mapper */
		CAP_CHOWN, CAP_FOWNER, CAP_DAC_OVERRIDE, CAP_DAC_READ_SEARCH,
		CAP_IPC_LOCK, CAP_SYS_RESOURCE, CAP_SYS_NICE,	/* memory, oom score, priority */
		CAP_KILL,
		CAP_SYS_PTRACE,		/* /proc/PID/root, to freeze the mounts of containers */
		-1,
	};

	return privs_keep(kept, err);
}

/* The other nodes wait for this thread's answers, however busy the node is. Workers start at 0. */
static void priority_raise(void)
{
	if (!sched_setscheduler(0, SCHED_OTHER | SCHED_RESET_ON_FORK, &(struct sched_param){ 0 }))
		memlock_priority_raise();
}

static int daemon_run(struct options *o)
{
	struct cm_errmsg err = { .text = "" };
	int pid_fd, r;

	(void)umask(077);
	command_queue_bypass();	/* recovery must not wait behind the users' commands */
	if (o->name)
		(void)prctl(PR_SET_NAME, o->name);
	if (!o->is_foreground && daemonise_fork() < 0)
		return 1;
	r = privileges_drop(&err);
	if (!r)
		r = pidfile_lock(CLVMD_PIDFILE, &pid_fd, &err);
	if (!r)
		r = loop_open(&host, &err);
	if (!r)
		r = lg_open("clvmd", o->is_foreground, o->level);
	if (r)
		goto fail;
	host.provider = o->provider;
	about_make(CM_CONF_FILE, "/etc/machine-id", host.about);
	r = conf_take(&host, &err);
	if (!r)
		r = start(&host, &err);
	if (r)
		goto fail_lg;
	daemonise_ready("ready");
	lg_info("clvmd %s: node %u (%s), provider %s", CM_VERSION, clu_nodeid(host.clu),
		clu_node_name(host.clu, clu_nodeid(host.clu)), host.provider);
	priority_raise();
	r = loop_run(host.loop);
	/* As long as its lockspace is there dlm_controld cannot be stopped. */
	if (lock_is_any(&host) || pools_are_held(&host))
		clu_destroy(host.clu);
	else
		clu_leave_clean(host.clu);
	(void)unlink(CLVMD_SOCKET);
	lg_close();
	pidfile_unlock(CLVMD_PIDFILE, pid_fd);
	return r;

fail_lg:
	lg_err("%s", err.text);
	lg_close();
fail:
	daemonise_failed(err.text);
	return 1;
}

int main(int argc, char **argv)
{
	struct options options = { .is_foreground = false };
	int r;

	dmdev_log_to(NULL);	/* libdevmapper's own lines would go to the terminal */
	if (argc > 2 && !strcmp(argv[1], "--worker"))
		return work_main(worker_find(argv[2]), argc - 2, argv + 2);
	r = options_read(argc, argv, &options);
	return r >= 0 ? r : daemon_run(&options);
}
