/* SPDX-License-Identifier: GPL-2.0-only */
#include "test/hub/node.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/cmirrord/holder.h"
#include "daemons/cmirrord/persist.h"
#include "lib/daemon/ctl.h"
#include "test/lib/hub.h"
#include "test/lib/tap.h"

#define TEND_MS		50u
#define CTL_S		20
#define END_MS		20000u

/* One node at a time: the others go on. Nobody waits for it: the node that has it may need the
 * fencing of the one that waits. */
static pthread_mutex_t refresh_lock = PTHREAD_MUTEX_INITIALIZER;

/* ---- files ---- */

static void file_put(const struct node *node, const char *name, const char *text)
{
	char path[128];
	FILE *file;

	snprintf(path, sizeof(path), "%s/%s", node->dir, name);
	file = fopen(path, "we");
	CM_ASSERT(file);
	fputs(text, file);
	fclose(file);
}

static void table_put(const struct node *node, bool is_loaded)
{
	char line[512] = "";

	if (is_loaded)
		snprintf(line, sizeof(line), "test ../mirror userspace 8 %s clustered-disk %s %u "
			 NODE_LEG_ARGS " 2 ../leg0 0 ../leg1 0\n", node->mirror->uuid,
			 node->mirror->log_path, FK_REGION_SECT);
	file_put(node, "tables", line);
}

/* What is in /run goes with the boot. */
static void run_files_remove(const struct node *node)
{
	static const char *const names[] = {"cmirrord.pid", "cmirrord.sock", "holder.sock",
					    "channel"};
	char path[400];
	struct dirent *entry;
	uint32_t i;
	DIR *dir;

	for (i = 0; i < CM_ARRAY_COUNT(names); i++) {
		snprintf(path, sizeof(path), "%s/%s", node->dir, names[i]);
		(void)unlink(path);
	}
	dir = opendir(node->dir);
	while (dir && (entry = readdir(dir))) {
		snprintf(path, sizeof(path), "%s/%s", node->dir, entry->d_name);
		if (!strncmp(entry->d_name, PERSIST_PREFIX, strlen(PERSIST_PREFIX)))
			(void)unlink(path);
	}
	if (dir)
		closedir(dir);
}

/* ---- the daemon ---- */

static void daemon_exec(const struct node *node) __attribute__((noreturn));

static void daemon_exec(const struct node *node)
{
	char place[128], journal[128], reports[128];
	int fd;

	snprintf(place, sizeof(place), "hub:%s", node->dir);
	snprintf(journal, sizeof(journal), "%s/journal", node->dir);
	snprintf(reports, sizeof(reports), "log_path=%s/sanitizer:allocator_may_return_null=1",
		 node->dir);
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	(void)setpgid(0, 0);		/* ^C is for the test */
	(void)setenv("ASAN_OPTIONS", reports, 1);
	(void)setenv("UBSAN_OPTIONS", reports, 1);
	(void)setenv("TSAN_OPTIONS", reports, 1);
	fd = open(journal, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	if (fd >= 0 && dup2(fd, 1) >= 0 && dup2(fd, 2) >= 0)
		execl(node->program, node->program, "-f", "--log-level", "debug", "--cluster",
		      place, NULL);
	_exit(127);
}

/* Start it when there is none; notice when it has ended by itself. */
static void daemon_tend(struct node *node)
{
	pid_t pid = node->daemon;
	int status = 0;

	if (pid && waitpid(pid, &status, WNOHANG) == pid) {
		node->deaths += !node->may_die;
		if (!node->may_die)
			fk_fail("node %u: cmirrord ended by itself: %s %d", node->nodeid,
				WIFSIGNALED(status) ? "signal" : "exit code",
				WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
		node->daemon = 0;
		return;		/* systemd waits a little, too */
	}
	if (pid)
		return;
	node->may_die = false;
	pid = fork();
	if (!pid)
		daemon_exec(node);
	CM_ASSERT(pid > 0);
	node->daemon = pid;
}

void node_kill_daemon(struct node *node, int signo)
{
	pid_t pid = node->daemon;

	if (!pid)
		return;
	node->may_die = true;
	kill(pid, signo);
}

static void holder_stop(const struct node *node)
{
	char path[128];
	int fd, channel;

	snprintf(path, sizeof(path), "%s/holder.sock", node->dir);
	if (holder_take(path, &fd, &channel))
		return;
	close(channel);
	holder_end(fd);
}

/* Nothing is active: it has to end by itself, and well. */
static void daemon_end(struct node *node)
{
	uint64_t until_ms = cm_clock_ms() + tap_hang_limit(END_MS);
	pid_t pid = node->daemon, got = 0;
	int status = 0;

	if (!pid)
		return;
	kill(pid, SIGTERM);
	while (!(got = waitpid(pid, &status, WNOHANG)) && cm_clock_ms() < until_ms)
		fk_pause_ms(10);
	if (got != pid || status)
		fk_fail("node %u: cmirrord does not end well: status %x", node->nodeid, status);
	if (!got) {
		kill(pid, SIGKILL);
		(void)waitpid(pid, NULL, 0);
	}
	node->daemon = 0;
}

static void *systemd_main(void *arg)
{
	struct node *node = arg;

	while (!node->systemd_ends) {
		pthread_mutex_lock(&node->daemon_lock);
		if (node->is_up)
			daemon_tend(node);
		pthread_mutex_unlock(&node->daemon_lock);
		fk_pause_ms(TEND_MS);
	}
	daemon_end(node);	/* here: PR_SET_PDEATHSIG goes by this thread */
	return NULL;
}

/* ---- status ---- */

static uint64_t *status_number(struct node_status *status, const char *key)
{
	if (!strcmp(key, "nodeid"))
		return &status->nodeid;
	if (!strcmp(key, "in_sync_count"))
		return &status->in_sync_count;
	if (!strcmp(key, "claims"))
		return &status->claims;
	if (!strcmp(key, "unproven"))
		return &status->unproven;
	return strcmp(key, "member") ? NULL : &status->member;
}

static void status_line(void *ctx, const char *key, const char *value)
{
	struct node_status *status = ctx;
	uint64_t *number = status_number(status, key);
	bool is_one = !strcmp(value, "1");

	if (number)
		*number = strtoull(value, NULL, 10);
	if (!strcmp(key, "member"))
		status->member_count++;
	else if (!strcmp(key, "usable"))
		status->is_usable = is_one;
	else if (!strcmp(key, "warning"))
		status->is_stopped |= !strncmp(value, "this node is stopped", 20);
	else if (!strcmp(key, "state"))
		snprintf(status->state, sizeof(status->state), "%s", value);
	else if (!strcmp(key, "needs_resume") && status->member == status->nodeid)
		status->needs_resume = is_one;
}

int node_status(const struct node *node, struct node_status *status)
{
	struct cm_errmsg err;
	char path[128];

	memset(status, 0, sizeof(*status));
	snprintf(path, sizeof(path), "%s/cmirrord.sock", node->dir);
	return ctl_client_call(path, "levels", CTL_S, status_line, status, &err);
}

/* ---- clvmd's part ---- */

static void deactivate(struct node *node)
{
	fk_deactivate(node->fk);
	table_put(node, false);
	node->is_active = false;
}

static void activate(struct node *node)
{
	int r;

	table_put(node, true);
	r = fk_activate(node->fk);
	if (r) {
		table_put(node, false);	/* nobody was there; again */
		return;
	}
	node->is_active = true;
}

static void mirror_tend(struct node *node)
{
	struct node_status status;

	if (node_status(node, &status))
		return;
	if (!node->is_active) {
		if (node->wants_active && status.is_usable)
			activate(node);
	} else if (!strcmp(status.state, "refused")) {
		node->refusals++;
		deactivate(node);
	} else if (!node->wants_active) {
		deactivate(node);
	} else if (status.needs_resume && !pthread_mutex_trylock(&refresh_lock)) {
		fk_refresh(node->fk);
		node->refreshes++;
		pthread_mutex_unlock(&refresh_lock);
	}
	if (node->is_active)
		fk_load(node->fk, node->wants_load);
}

static void *clvmd_main(void *arg)
{
	struct node *node = arg;

	while (!node->clvmd_ends) {
		pthread_mutex_lock(&node->busy);
		if (node->is_up)
			mirror_tend(node);
		pthread_mutex_unlock(&node->busy);
		fk_pause_ms(TEND_MS);
	}
	return NULL;
}

/* ---- power ---- */

void node_start(struct node *node, struct fk_mirror *mirror, uint32_t nodeid, const char *program)
{
	char log_dev[128];

	memset(node, 0, sizeof(*node));
	node->nodeid = nodeid;
	node->mirror = mirror;
	node->program = program;
	snprintf(node->dir, sizeof(node->dir), "%s/%u", mirror->dir, nodeid);
	snprintf(log_dev, sizeof(log_dev), "%s/" NODE_LOG_DEV, node->dir);
	if (mkdir(node->dir, 0700) || symlink(mirror->log_path, log_dev))
		CM_UNREACHABLE();
	file_put(node, "cmirror.conf", "client = \"connector\"\n");
	pthread_mutex_init(&node->daemon_lock, NULL);
	pthread_mutex_init(&node->busy, NULL);
	node_boot(node);
	if (pthread_create(&node->systemd, NULL, systemd_main, node) ||
	    pthread_create(&node->clvmd, NULL, clvmd_main, node))
		CM_UNREACHABLE();
}

void node_boot(struct node *node)
{
	char id[40];

	run_files_remove(node);
	table_put(node, false);
	snprintf(id, sizeof(id), "%032x\n", node->nodeid);
	file_put(node, "machine-id", id);
	snprintf(id, sizeof(id), "%016x%016x\n", node->nodeid, ++node->boots);
	file_put(node, "boot_id", id);
	node->fk = fk_boot(node->mirror, node->nodeid);
	node->is_up = true;
}

static void kernel_end(struct node *node)
{
	struct fk_count count = fk_counted(node->fk);

	node->count.requests += count.requests;
	node->count.retries += count.retries;
	node->count.replays += count.replays;
	node->count.writes += count.writes;
	node->count.copies += count.copies;
	fk_free(node->fk);
	node->fk = NULL;
}

void node_crash(struct node *node)
{
	pid_t pid;

	node->is_up = false;
	fk_crash(node->fk);		/* clvmd comes back from whatever it does there */
	pthread_mutex_lock(&node->daemon_lock);
	node_kill_daemon(node, SIGKILL);
	pid = node->daemon;
	if (pid)
		(void)waitpid(pid, NULL, 0);
	node->daemon = 0;
	pthread_mutex_unlock(&node->daemon_lock);
	holder_stop(node);
	pthread_mutex_lock(&node->busy);
	kernel_end(node);
	node->is_active = false;
	pthread_mutex_unlock(&node->busy);
}

void node_fenced(struct node *node)
{
	fk_blocks_free(node->mirror, node->nodeid);
}

void node_end(struct node *node)
{
	node->clvmd_ends = true;
	pthread_join(node->clvmd, NULL);
	node->systemd_ends = true;
	pthread_join(node->systemd, NULL);
	if (node->fk) {
		fk_crash(node->fk);
		holder_stop(node);
		kernel_end(node);
	}
	pthread_mutex_destroy(&node->busy);
	pthread_mutex_destroy(&node->daemon_lock);
}
