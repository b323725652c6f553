/* SPDX-License-Identifier: GPL-2.0-only */
/* cmirror-dlmd: options, joining the cluster, and stopping. */
#include <errno.h>
#include <getopt.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemons/cmirror-dlmd/dlmd.h"
#include "lib/daemon/daemonise.h"
#include "lib/daemon/lg.h"
#include "lib/daemon/memlock.h"
#include "lib/daemon/pidfile.h"

#define NAME		"cmirror-dlmd"
#define STEADY_MS	30000u		/* for o2hb, even if it needs a second attempt */
#define STOP_MS		15000u
#define STACK_BYTES	(256u << 10)
#define HEAP_BYTES	(1u << 20)

static const char help[] =
	"Usage: " NAME " [OPTIONS] DEVICE...\n"
	"Controls the kernel DLM in place of dlm_controld. Membership and fencing come\n"
	"from the O2CB heartbeat regions on the devices.\n\n"
	"  -f, --foreground      stay in the foreground, and log to standard error\n"
	"  -w, --watchdog PATH   the watchdog device (/dev/watchdog)\n"
	"      --no-watchdog     run without one; a hung node can then corrupt data\n"
	"  -h, --help            this text\n"
	"  -V, --version         version\n";

[[noreturn]] static void usage_error(const char *text)
{
	if (text)
		fprintf(stderr, NAME ": %s\n", text);
	fprintf(stderr, "Try '" NAME " --help'.\n");
	exit(2);
}

/* Returns whether to stay in the foreground. */
static bool read_options(int argc, char **argv, struct watchdog *dog)
{
	static const struct option longs[] = {
		{ "foreground", no_argument, NULL, 'f' },
		{ "watchdog", required_argument, NULL, 'w' },
		{ "no-watchdog", no_argument, NULL, 'n' },
		{ "help", no_argument, NULL, 'h' },
		{ "version", no_argument, NULL, 'V' },
		{ 0 },
	};
	bool is_foreground = false, has_none = false;
	int c;

	*dog = (struct watchdog){ .fd = -1 };
	while ((c = getopt_long(argc, argv, "fw:hV", longs, NULL)) != -1) {
		if (c == 'h' || c == 'V')
			exit(fputs(c == 'h' ? help : NAME " " CM_VERSION "\n", stdout) < 0);
		if (c == '?')
			usage_error(NULL);
		if (c == 'w')
			dog->path = optarg;
		is_foreground |= c == 'f';
		has_none |= c == 'n';
	}
	if (has_none && dog->path)
		usage_error("--watchdog and --no-watchdog exclude each other");
	if (optind == argc)
		usage_error("no heartbeat device given; the service reads DEVICES from "
			    "/etc/default/" NAME);
	if (!has_none && !dog->path)
		dog->path = "/dev/watchdog";
	return is_foreground;
}

static int publish_state(struct dlmd *d)
{
	struct heartbeat *hb = &d->hb;
	struct o2cb_state state;
	struct o2cb_named_group *named = state.group;
	int r;

	memset(&state, 0, sizeof(state));
	state.version = O2CB_STATE_VERSION;
	state.self = hb->conf.self;
	for (uint32_t n = 0; n < HB_NODES; n++)
		memcpy(state.node_name[n], hb->conf.node[n].name, sizeof(state.node_name[n]));
	heartbeat_lock(hb);
	state.instance = hb->member.own.instance;
	named->group = hb->cluster;
	EACH_REGION(region, hb) {
		if (!region_is_active(region))
			continue;
		named++;
		memcpy(named->name, region->name, sizeof(named->name));
		named->group = region->group;
	}
	heartbeat_unlock(hb);
	if (!memcmp(&state, &d->state, sizeof(state)))
		return 0;
	r = o2cb_state_publish(&state, &d->state_fd);
	if (r)
		cm_err_set(&d->error, "cannot write to " CM_RUN_DIR ": %s", cm_strerror(r));
	else
		memcpy(&d->state, &state, sizeof(state));
	return r;
}

/* Returns 0 when the node has joined, -EAGAIN while it may, or another error with d->error. */
static int join_progress(struct dlmd *d)
{
	const struct o2cb_member *m = &d->hb.member;
	uint64_t waited_ms = heartbeat_now_ms() - d->start_ms;
	const char *reason = "name all of their devices";
	uint32_t usable = 0, starting = 0;

	EACH_REGION(region, &d->hb) {
		if (region->error.text[0] && !d->hb.is_armed)
			reason = region->error.text;
		else
			usable += !region->header.lockspace[0];
		starting += !region->error.text[0] && !region_is_active(region);
	}
	if (m->phase == O2CB_MEMBER)
		return starting && waited_ms < m->own.dead_ms + STEADY_MS ? -EAGAIN : 0;
	heartbeat_explain(&d->hb, &d->error);
	if (m->phase > O2CB_MEMBER)
		return -EPERM;
	if (2 * usable <= m->region_count) {
		cm_err_set(&d->error, "a majority of the cluster regions is required: %s", reason);
		return -ENODEV;
	}
	if (waited_ms < 2 * m->own.dead_ms + STEADY_MS)
		return -EAGAIN;
	cm_err_wrap(&d->error, "timed out");
	return -ETIMEDOUT;
}

static uint32_t non_members(struct heartbeat *hb)
{
	uint32_t nodes;

	heartbeat_lock(hb);
	nodes = hb->conf.nodes & ~hb->cluster.members;
	heartbeat_unlock(hb);
	return nodes;
}

/* Converting a cluster node by node would give two sets of nodes the same locks. */
static int check_other_nodes(struct dlmd *d)
{
	uint32_t running = dlm_kernel_find_running(&d->hb.conf, non_members(&d->hb));

	running &= non_members(&d->hb);
	if (!running)
		return 0;
	cm_err_set(&d->error, "the DLM runs without a heartbeat on %s: stop dlm_controld on all "
		   "nodes first", node_names(&d->hb, running).text);
	return -EBUSY;
}

static void try_serving(struct dlmd *d)
{
	int r;

	heartbeat_lock(&d->hb);
	r = join_progress(d);
	heartbeat_unlock(&d->hb);
	if (r == -EAGAIN)
		return;
	if (!r)
		r = check_other_nodes(d);
	if (!r)
		r = publish_state(d);
	if (!r)
		r = lockspaces_start(d);
	if (r) {
		loop_stop(d->loop, r);
		return;
	}
	lg_info(NAME " " CM_VERSION ": node %u, dead time %u s, watchdog %s", d->hb.conf.self,
		d->hb.conf.threshold * HB_BEAT_MS / 1000,
		d->hb.watchdog.path ? d->hb.watchdog.path : "none");
	unlink(DLMD_ERROR_FILE);
	daemonise_ready("ready");
}

static void on_wake(void *ctx, int fd, uint32_t events)
{
	struct dlmd *d = ctx;
	eventfd_t count;

	(void)events;
	eventfd_read(fd, &count);
	if (!d->is_serving) {
		try_serving(d);
	} else {
		lockspaces_step(d);
		if (publish_state(d))
			lg_warn("%s", d->error.text);
	}
	heartbeat_lock(&d->hb);
	d->hb.main_ms = heartbeat_now_ms();
	requests_finish(d);
	heartbeat_unlock(&d->hb);
	if (d->should_stop && !control_count(&d->control))
		loop_stop(d->loop, 0);
}

static void add_new_nodes(struct heartbeat *hb)
{
	struct o2cb_conf conf;
	struct cm_errmsg err;
	int r = o2cb_conf_read(&conf, &err);

	if (!r && (conf.self != hb->conf.self || strcmp(conf.cluster, hb->conf.cluster))) {
		cm_err_set(&err, "this node's number or cluster has changed");
		r = -EINVAL;
	}
	for (uint32_t n = 0; !r && n < HB_NODES; n++) {
		if (!(conf.nodes & ~hb->conf.nodes & hb_bit(n)))
			continue;
		heartbeat_lock(hb);
		hb->conf.node[n] = conf.node[n];
		hb->conf.nodes |= hb_bit(n);
		heartbeat_unlock(hb);
		lg_info("added node %s", conf.node[n].name);
	}
	if (r)
		lg_err("cannot reload the configuration: %s", err.text);
	else if (conf.threshold != hb->conf.threshold ||
		 memcmp(conf.node, hb->conf.node, sizeof(conf.node)))
		lg_warn("changes other than new nodes take effect at the next start");
}

static void on_signal(void *ctx, int signo)
{
	struct dlmd *d = ctx;

	if (signo == SIGHUP) {
		add_new_nodes(&d->hb);
		return;
	}
	d->should_stop = true;
	if (control_count(&d->control))
		lg_warn("stopping as soon as the lockspaces are released: unmount the cluster file "
			"systems, and stop the LVM locks");
}

/* Nothing here opens the watchdog: that would postpone the reset after an earlier daemon died. */
static int prepare(struct dlmd *d, bool is_foreground)
{
	static const int signals[] = { SIGTERM, SIGINT, SIGHUP, 0 };
	/* corosync has the highest, and can occupy a processor for seconds while a node joins. */
	const struct sched_param priority = { .sched_priority = sched_get_priority_max(SCHED_RR) };
	int r = dlm_kernel_check(&d->error);

	if (!r)
		r = o2cb_conf_read(&d->hb.conf, &d->error);
	if (!r)
		r = watchdog_check(&d->hb.watchdog, &d->error);
	if (!r)
		r = memlock_all(STACK_BYTES, HEAP_BYTES, &d->error);
	if (r)
		return r;
	r = loop_create(&d->loop);
	if (!r)
		r = loop_signals(d->loop, signals, on_signal, d);
	if (!r)
		r = lg_open(NAME, is_foreground, LG_INFO);
	if (r)
		cm_err_set(&d->error, "cannot start: %s", cm_strerror(r));
	else if (sched_setscheduler(0, SCHED_RR, &priority))
		lg_warn("no real-time priority, so heavy load can reset this node: %s",
			cm_strerror(-errno));
	return r;
}

static int serve(struct dlmd *d, char **devices)
{
	struct ctl_server *server;
	struct region *region;
	int r = loop_fd_add(d->loop, d->hb.wake_fd, EPOLLIN, on_wake, d);

	if (r)
		cm_err_set(&d->error, "cannot start: %s", cm_strerror(r));
	heartbeat_lock(&d->hb);
	for (; !r && *devices; devices++)
		r = region_add(&d->hb, *devices, &region, &d->error);
	heartbeat_unlock(&d->hb);
	if (!r)
		r = ctl_server_create(d->loop, DLMD_SOCKET, requests_handle, d, &server, &d->error);
	if (r)
		return r;
	d->start_ms = heartbeat_now_ms();
	d->state_fd = -1;
	/* A join can arrive in the round that stops the loop. */
	do
		r = loop_run(d->loop);
	while (control_count(&d->control));
	ctl_server_destroy(server);
	unlink(DLMD_SOCKET);
	if (d->state_fd >= 0)
		close(d->state_fd);
	if (d->is_serving)
		dlm_kernel_close(&d->kernel);
	return r;
}

/* For cmirrorctl status and doctor. */
static void save_error(const char *text)
{
	FILE *file = fopen(DLMD_ERROR_FILE, "we");

	if (!file)
		return;
	fputs(text, file);
	fclose(file);
}

static void report_failure(const struct dlmd *d, int result)
{
	if (!result)
		return;
	save_error(d->error.text);
	daemonise_failed(d->error.text);
}

int main(int argc, char **argv)
{
	static struct dlmd d;
	bool is_foreground = read_options(argc, argv, &d.hb.watchdog);
	bool has_stopped = true;
	int pid_fd, r;

	umask(077);
	signal(SIGPIPE, SIG_IGN);
	if (!is_foreground && daemonise_fork() < 0)
		return 1;
	if (pidfile_lock(DLMD_PIDFILE, &pid_fd, &d.error)) {
		daemonise_failed(d.error.text);
		return 1;
	}
	mkdir(CM_RUN_DIR, 0700);
	r = prepare(&d, is_foreground);
	if (!r)
		r = heartbeat_start(&d.hb, &d.error);
	if (!r) {
		r = serve(&d, argv + optind);
		heartbeat_leave(&d.hb);
		has_stopped = heartbeat_stop(&d.hb, STOP_MS);
	}
	if (!has_stopped) {
		/* A process with I/O in flight cannot exit anyway, and o2hb must not outlive it. */
		report_failure(&d, r);
		heartbeat_stop(&d.hb, UINT64_MAX);
	}
	lg_close();
	pidfile_unlock(DLMD_PIDFILE, pid_fd);
	if (has_stopped)
		report_failure(&d, r);
	return !!r;
}
