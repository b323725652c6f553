/* SPDX-License-Identifier: GPL-2.0-only */
#include "test/hub/world.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "test/lib/hub.h"
#include "test/lib/tap.h"

#define LOG_BYTES	(4 << 20)
#define SETTLE_S	90u

struct fk_mirror mirror = {.lock = PTHREAD_MUTEX_INITIALIZER};
struct node node[NODES];
static char program[300];
static pid_t hub;
static volatile sig_atomic_t is_interrupted;

/* ---- waiting ---- */

void world_crash(struct node *n, uint32_t fence_ms)
{
	node_crash(n);
	(void)hub_tell(mirror.dir, "down %u", n->nodeid);
	fk_pause_ms(fence_ms);
	(void)hub_tell(mirror.dir, "fenced %u", n->nodeid);
	node_fenced(n);
}

static bool is_settled(struct node *n)
{
	struct node_status status;

	if (!n->is_up || node_status(n, &status))
		return false;
	if (status.is_stopped) {
		n->stops++;
		world_crash(n, 0);
		node_boot(n);
		return false;
	}
	if (n->is_active != n->wants_active)
		return false;
	if (!n->wants_active)
		return !status.state[0] || !strcmp(status.state, "idle");
	return !strcmp(status.state, "active") && status.in_sync_count == FK_REGIONS &&
	       !status.claims && !status.unproven && !status.needs_resume &&
	       (n->wants_load || fk_is_idle(n->fk));
}

/* Everybody is as wished, and all is in sync. */
bool world_settle(const char *what)
{
	uint64_t start_ms = cm_clock_ms(), now_ms = start_ms;
	uint32_t i, settled = 0;

	while (settled < NODES && now_ms < start_ms + tap_hang_limit(SETTLE_S * 1000) &&
	       !is_interrupted) {
		/* All of them: one that has stopped itself keeps the others waiting. */
		for (i = settled = 0; i < NODES; i++)
			settled += is_settled(&node[i]);
		if (settled < NODES)
			fk_pause_ms(50);
		now_ms = cm_clock_ms();
	}
	return OK(settled == NODES, "%s", what);
}

void world_quiet(const char *what)
{
	uint32_t i, differ;

	for (i = 0; i < NODES; i++) {
		node[i].wants_load = false;
		fk_load(node[i].fk, false);
	}
	if (!world_settle(what))
		return;
	differ = fk_legs_differ(&mirror);
	IS_U64(differ, 0, "and the legs are the same");
	for (i = 0; i < NODES; i++)
		node[i].wants_load = true;
}

void world_want(bool is_active)
{
	uint32_t i;

	for (i = 0; i < NODES; i++)
		node[i].wants_active = node[i].wants_load = is_active;
}

/* ---- before and after ---- */

static void on_signal(int signo)
{
	(void)signo;
	is_interrupted = true;
}

/* cmirrord of the tree that this program was built in: up from test/hub. */
static bool program_find(void)
{
	char self[200] = "";
	uint32_t up;

	if (readlink("/proc/self/exe", self, sizeof(self) - 1) <= 0)
		return false;
	for (up = 0; up < 3 && strrchr(self, '/'); up++)
		*strrchr(self, '/') = 0;
	snprintf(program, sizeof(program), "%s/daemons/cmirrord/cmirrord", self);
	return !access(program, X_OK);
}

static bool file_make(const char *name, off_t bytes)
{
	char path[128];
	int fd;

	snprintf(path, sizeof(path), "%s/%s", mirror.dir, name);
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	return fd >= 0 && !ftruncate(fd, bytes) && !close(fd);
}

static bool world_make(void)
{
	const char *tmp = getenv("TMPDIR");

	/* Short: sockets are in it. */
	snprintf(mirror.dir, sizeof(mirror.dir), "%s/cmhub.XXXXXX",
		 tmp && strlen(tmp) < 32 ? tmp : "/tmp");
	if (!mkdtemp(mirror.dir))
		return false;
	snprintf(mirror.uuid, sizeof(mirror.uuid), "LVM-hub-test");
	snprintf(mirror.log_path, sizeof(mirror.log_path), "%s/logdev", mirror.dir);
	snprintf(mirror.args, sizeof(mirror.args), "%u clustered-disk %s %u " NODE_LEG_ARGS,
		 FK_REGIONS * FK_REGION_SECT, mirror.log_path, FK_REGION_SECT);
	/* The legs are in memory: the daemons only flush them. The mirror is read to wake us. */
	return file_make("logdev", LOG_BYTES) && file_make("leg0", 4096) &&
	       file_make("leg1", 4096) && file_make("mirror", 4096);
}

/* After everybody has left in sync the kernel's own header is valid, and nothing is dirty. */
static void log_check(void)
{
	static uint8_t block[DISK_PAGE_BYTES];
	struct disk_classic classic = {.kind = DISK_CLASSIC_FOREIGN};
	uint64_t word[FK_REGIONS / BITS_PER_WORD + 1];
	struct bits oos;
	int fd = open(mirror.log_path, O_RDONLY | O_CLOEXEC);

	bits_init(&oos, word, FK_REGIONS);
	bits_set_range(&oos, 0, FK_REGIONS);
	if (fd >= 0 && pread(fd, block, sizeof(block), 0) == (ssize_t)sizeof(block))
		disk_classic_decode(block, mirror.uuid, &classic);
	if (OK(classic.kind == DISK_CLASSIC_VALID, "the log is the kernel's again"))
		disk_classic_import(block, 0, classic.region_count, &oos);
	OK(!bits_any_range(&oos, 0, FK_REGIONS), "and calls nothing dirty");
	close(fd);
}

static uint32_t reports;

/* A report is a file of its own, or a line in the journal. */
static void reports_find(const char *path, bool is_report)
{
	FILE *file = fopen(path, "re");
	char line[400];

	reports += is_report;
	while (file && fgets(line, sizeof(line), file)) {
		if (!is_report && !strstr(line, "runtime error:") && !strcasestr(line, "assertion"))
			continue;
		reports += !is_report;
		printf("# %s", line);
	}
	if (file)
		fclose(file);
}

static int look_and_remove(const char *path, const struct stat *st, int flag, struct FTW *ftw)
{
	const char *name = path + ftw->base;

	(void)st;
	(void)flag;
	if (!strncmp(name, "sanitizer", 9) || !strcmp(name, "journal"))
		reports_find(path, name[0] == 's');
	return getenv("CM_KEEP") ? 0 : remove(path);
}

bool world_is_interrupted(void)
{
	return is_interrupted;
}

bool world_start(void)
{
	uint32_t i;

	setvbuf(stdout, NULL, _IOLBF, 0);
	signal(SIGTERM, on_signal);
	signal(SIGINT, on_signal);
	if (!OK(program_find(), "cmirrord is built") || !OK(world_make(), "a folder"))
		return false;
	hub = hub_start(mirror.dir);
	if (!OK(hub > 0, "a hub"))
		return false;
	(void)hub_tell(mirror.dir, "nodes %u", NODES);
	for (i = 0; i < NODES; i++)
		node_start(&node[i], &mirror, i + 1, program);
	return true;
}

static void counts_print(const struct node *n)
{
	const struct fk_count *count = &n->count;

	printf("# node %u: %u requests, %u repeated, %u replays, %u writes, %u copies, %u "
	       "refreshes, %u refusals, %u stops\n", n->nodeid, count->requests,
	       count->retries, count->replays, count->writes, count->copies, n->refreshes,
	       n->refusals, n->stops);
}

int world_end(bool is_orderly)
{
	uint32_t i;

	world_want(false);
	if (is_orderly && world_settle("all leave"))
		log_check();
	else
		is_orderly = false;
	for (i = 0; i < NODES; i++) {
		if (!is_orderly && node[i].is_up)
			node_crash(&node[i]);	/* it may hang */
		node_end(&node[i]);
		counts_print(&node[i]);
	}
	kill(hub, SIGKILL);
	(void)waitpid(hub, NULL, 0);
	IS_U64(fk_failures(), 0, "no kernel has seen anything wrong");
	(void)nftw(mirror.dir, look_and_remove, 8, FTW_DEPTH | FTW_PHYS);
	IS_U64(reports, 0, "no sanitizer had anything to say");
	return tap_done();
}
