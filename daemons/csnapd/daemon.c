/* SPDX-License-Identifier: GPL-2.0-only */
/* daemon.c - see daemon.h. */
#include "daemons/csnapd/daemon.h"

#include <linux/capability.h>
#include <malloc.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>

#include "daemons/csnapd/control.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/daemonise.h"
#include "lib/daemon/pidfile.h"
#include "lib/daemon/privs.h"

#define DRAIN_MS	20000u
/* Also the listener, the kernel's handle, the agent's socket and two requests to clvmd. */
#define FDS_PER_STORE	(SNAP_CLIENTS_MAX + SERVER_PENDING_MAX + 5)
#define FDS_MAX		(CSNAPD_STORES_MAX * FDS_PER_STORE + 2 * CTL_CONNS_MAX)

struct daemon {
	struct loop *loop;
	struct loop_timer timer;
	struct helpers *helpers;
	struct ctl_server *ctl;
	struct attachments attachments;
	struct control control;
	uint64_t drain_end_ms;
	int pid_fd;
};

static void on_signal(void *ctx, int signo)
{
	struct daemon *daemon = ctx;

	if (signo == SIGHUP || daemon->attachments.is_exiting)
		return;
	lg_info("stopping");
	daemonise_notify("STOPPING=1");
	daemon->attachments.is_exiting = true;
	daemon->drain_end_ms = loop_now_ms(daemon->loop) + DRAIN_MS;
}

/* It only ends the wait; serve() does the work. */
static void on_timer(void *ctx, uint64_t now_ms)
{
	(void)ctx;
	(void)now_ms;
}

/* A failure unlocks nothing: the kernel keeps our locks until our last store write has ended. */
static int serve(struct daemon *daemon)
{
	struct attachments *all = &daemon->attachments;

	for (;;) {
		uint64_t next_ms;

		cluster_dispatch(&all->cluster);
		if (all->count && all->cluster.is_lost)
			return 1;
		if (all->count && loop_now_ms(daemon->loop) >= daemon->drain_end_ms) {
			lg_err("exiting with hung I/O: another node can take over when it ends");
			return 1;
		}
		next_ms = attachments_run(all);
		next_ms = earlier(next_ms, control_run(&daemon->control));
		attachments_reap(all);
		next_ms = earlier(next_ms, cluster_run(&all->cluster, all->count, all->is_exiting));
		if (all->count)
			next_ms = earlier(next_ms, daemon->drain_end_ms);
		else if (all->is_exiting && cluster_is_closed(&all->cluster))
			return 0;
		loop_timer_set(daemon->loop, &daemon->timer, next_ms);
		loop_once(daemon->loop, -1);
	}
}

static int process_setup(struct daemon *daemon, struct cm_errmsg *err)
{
	static const int capabilities[] = {
		CAP_MKNOD, CAP_DAC_OVERRIDE,	/* lib/store/bdev.h */
		CAP_SYS_ADMIN, CAP_IPC_LOCK, CAP_SYS_RESOURCE, -1,
	};
	int r = privs_keep(capabilities, err);

	if (!r)
		r = pidfile_lock(CSNAPD_PIDFILE, &daemon->pid_fd, err);
	if (r)
		return r;
	(void)mkdir(CM_RUN_DIR, 0700);
	if (mkdir(CSNAPD_RECORD_DIR, 0700) && errno != EEXIST) {
		r = -errno;
		cm_err_set(err, CSNAPD_RECORD_DIR ": %s", cm_strerror(r));
		return r;
	}
	(void)signal(SIGPIPE, SIG_IGN);
	/* memlock_all() comes with the first store, which is too late for the threads. */
	(void)mallopt(M_ARENA_MAX, 1);
	(void)prctl(PR_SET_IO_FLUSHER, 1, 0, 0, 0);
	return 0;
}

static int threads_start(struct daemon *daemon, const struct daemon_options *options,
			 struct cm_errmsg *err)
{
	static const int signals[] = { SIGTERM, SIGINT, SIGQUIT, SIGHUP, 0 };
	struct attachments *all = &daemon->attachments;
	int r = loop_create_sized(FDS_MAX, &daemon->loop);

	if (!r)
		r = loop_signals(daemon->loop, signals, on_signal, daemon);
	if (!r)
		r = lg_open("csnapd", options->in_foreground, options->level);
	if (!r)
		r = helpers_create(daemon->loop, &daemon->helpers);
	if (!r)
		r = helper_create_sized(daemon->helpers, "csnap-cluster", CLUSTER_STACK_BYTES,
					&all->cluster.helper);
	if (!r)
		r = helper_create(daemon->helpers, "csnap-open", &all->helper);
	if (!r)
		r = helper_create(daemon->helpers, "csnap-mark", &all->marks.helper);
	if (r)
		cm_err_set(err, "cannot start the event loop: %s", cm_strerror(r));
	return r;
}

static int start(struct daemon *daemon, const struct daemon_options *options, struct cm_errmsg *err)
{
	struct attachments *all = &daemon->attachments;
	struct conf conf;
	int r = options->in_foreground ? 0 : daemonise_fork();

	if (r) {
		cm_err_set(err, "fork: %s", cm_strerror(r));
		return r;
	}
	conf_defaults(&conf);
	r = conf_read(CM_CONF_FILE, &conf, err);
	if (!r)
		r = process_setup(daemon, err);
	if (!r)
		r = threads_start(daemon, options, err);
	if (!r)
		r = ctl_server_create(daemon->loop, CSNAPD_SOCKET, control_request,
				      &daemon->control, &daemon->ctl, err);
	if (r)
		return r;
	lg_crash_file(CM_RUN_DIR "/csnapd.crash");
	conf_record(CM_RUN_DIR, "csnapd", &conf);
	daemon->control.attachments = all;
	all->give_up_s = conf.no_path_timeout_s;
	all->store_wait_s = conf.snapshot_store_wait_s;
	all->extend_wait_s = conf.snapshot_extend_wait_s;
	all->cluster.loop = daemon->loop;
	all->cluster.provider = options->provider;
	all->cluster.allow_no_fencing = conf.allow_no_fencing;
	attachments_init(all);
	return 0;
}

int daemon_run(const struct daemon_options *options)
{
	/* Static, because a helper thread may still use it while the process exits. */
	static struct daemon daemon = {
		.timer.fn = on_timer, .drain_end_ms = LOOP_NEVER, .pid_fd = -1,
	};
	struct cm_errmsg err;
	int code = 1;

	if (start(&daemon, options, &err)) {
		cm_err_wrap(&err, "csnapd");
		daemonise_failed(err.text);
	} else {
		lg_info("version %s ready", CM_VERSION);
		daemonise_ready("ready");
		daemonise_watchdog(daemon.loop);
		code = serve(&daemon);
		ctl_server_destroy(daemon.ctl);
	}
	lg_close();
	/* With stores, the lock keeps a successor away until this process has left their groups. */
	if (daemon.pid_fd >= 0 && !daemon.attachments.count)
		pidfile_unlock(CSNAPD_PIDFILE, daemon.pid_fd);
	return code;
}
