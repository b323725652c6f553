/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Whoever means ill: at the control socket, at the files in /run, and among the messages of the
 * cluster. Meanwhile the kernels write, and no daemon may die, or keep them waiting.
 *
 *	test_hostile [SEED]
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemons/cmirrord/persist.h"
#include "lib/daemon/unix_addr.h"
#include "test/hub/world.h"
#include "test/lib/hub.h"
#include "test/lib/tap.h"

#define CALLERS		4u	/* processes */
#define CALLS		2000u	/* of each */
#define KEPT		40u	/* connections that one leaves open; more than are served */
#define NOBODY		65534u
#define GO_ON_S		30u

static uint32_t writes_count(void)
{
	uint32_t i, writes = 0;

	for (i = 0; i < NODES; i++)
		writes += fk_counted(node[i].fk).writes;
	return writes;
}

/* Daemons are the same processes as before, and kernels go on. */
static void check_served(const char *what, const pid_t pid[NODES])
{
	uint32_t i, same = 0, writes = writes_count();

	for (i = 0; i < NODES; i++)
		same += pid[i] && node[i].daemon == pid[i];
	IS_U64(same, NODES, "%s: no daemon has ended", what);
	for (i = 0; i < GO_ON_S * 10 && writes_count() < writes + 100; i++)
		fk_pause_ms(100);
	OK(i < GO_ON_S * 10, "and the kernels go on writing");
}

static void pids_get(pid_t pid[NODES])
{
	uint32_t i;

	for (i = 0; i < NODES; i++)
		pid[i] = node[i].daemon;
}

/* ---- the control socket ---- */

static int connect_to(const char *dir, const char *name, int type)
{
	struct sockaddr_un addr;
	char path[200];
	int fd;

	snprintf(path, sizeof(path), "%s/%s", dir, name);
	fd = unix_addr(path, &addr) ? -1 : socket(AF_UNIX, type | SOCK_CLOEXEC, 0);
	if (fd < 0 || !connect(fd, (const struct sockaddr *)&addr, sizeof(addr)))
		return fd;
	close(fd);
	return -1;
}

/* A request, good or bad, whole or not; read a little, all or nothing of the answer. */
static void call_badly(int fd, unsigned int *seed)
{
	static const char *const say[] = {
		"status\n", "dump\n", "stats\n", "log\n", "levels\n", "sta", "",
		"dump uuid=LVM-hub-test\n", "legs uuid=LVM-hub-test devs=\n",
		"legs uuid=LVM-hub-test devs=1:2,3:4,5\n", "quiesce uuid=LVM-hub-test on=7\n",
		"preflight\n", "preflight uuid=x len_sect=1 region_size_sect=1 logdev=/\n",
		"preflight uuid=x len_sect=99999999999 region_size_sect=2 logdev=/dev/zero\n",
		"preflight uuid=LVM-hub-test len_sect=163840 region_size_sect=1024 logdev=logdev\n",
		"report\n", "report life=1 after=18446744073709551615\n", "map\n",
		"map uuid=LVM-hub-test first=159 step=0 cells=16384\n",
		"map uuid=LVM-hub-test first=160 step=1 cells=1\n",
		"map uuid=LVM-hub-test first=3 step=160 cells=9\n",
		"throttle uuid=LVM-hub-test\n", "throttle uuid=LVM-hub-test pause=2\n",
		"throttle uuid=LVM-hub-test pause=1\n",
		"suspect uuid=LVM-hub-test region_size_sect=1024\n",
		"suspect uuid=LVM-hub-test region_size_sect=1024 regions=160\n",
		"suspect uuid=LVM-hub-test region_size_sect=1024 regions=99,3\n",
		"suspect uuid=LVM-hub-test region_size_sect=1024 regions=3,\n",
		"status uuid=\"\n", "\n", "=\n", "a b=c b=c\n", "status uuid=\"%s%n%s\"\n",
	};
	const char *text = say[(uint32_t)rand_r(seed) % CM_ARRAY_COUNT(say)];
	char buf[10000];
	uint32_t i;

	if (send(fd, text, strlen(text), MSG_NOSIGNAL) < 0)
		return;
	if (rand_r(seed) % 4 == 0) {	/* and much that is no text */
		for (i = 0; i < sizeof(buf); i++)
			buf[i] = (char)rand_r(seed);
		(void)!send(fd, buf, sizeof(buf), MSG_NOSIGNAL | MSG_DONTWAIT);
	}
	if (rand_r(seed) % 2)
		(void)!recv(fd, buf, (size_t)rand_r(seed) % sizeof(buf), MSG_DONTWAIT);
}

static void caller_run(unsigned int seed) __attribute__((noreturn));

static void caller_run(unsigned int seed)
{
	int kept[KEPT], fd;
	uint32_t i, slot;

	memset(kept, -1, sizeof(kept));
	for (i = 0; i < CALLS; i++) {
		fd = connect_to(node[(uint32_t)rand_r(&seed) % NODES].dir, "cmirrord.sock",
				SOCK_STREAM);
		if (fd < 0)
			_exit(1);
		call_badly(fd, &seed);
		slot = (uint32_t)rand_r(&seed) % KEPT;
		if (kept[slot] >= 0)
			close(kept[slot]);
		kept[slot] = fd;
	}
	_exit(0);
}

static void test_control(void)
{
	uint32_t i, ended = 0, bad = 0, calls = 0, good = 0;
	struct node_status status;
	pid_t pid[NODES], caller;
	int code = 0;

	pids_get(pid);
	for (i = 0; i < CALLERS; i++)
		if (!fork())
			caller_run(i + 1);
	while (ended < CALLERS) {
		caller = waitpid(0, &code, WNOHANG);	/* daemons are in groups of their own */
		ended += caller != 0;
		bad += caller && code;
		good += !node_status(&node[calls++ % NODES], &status);
	}
	IS_U64(bad, 0, "%u bad calls", CALLERS * CALLS);
	/* One may be taken for silent before it is heard, when so many come. */
	OK(good >= calls / 2, "meanwhile %u of %u good ones were answered", good, calls);
	check_served("after them", pid);
	for (i = 0; i < NODES; i++)
		IS_INT(node_status(&node[i], &status), 0, "a good call is answered");
}

/* ---- another user ---- */

/* What it can open or connect to, of all that cmirrord has made: 0 = nothing. */
static int stranger_run(const char *node_dir)
{
	char path[400];
	struct dirent *entry;
	int fd, found = 0;
	DIR *dir;

	if (setgid(NOBODY) || setuid(NOBODY))
		return 100;
	dir = opendir(node_dir);
	while (dir && (entry = readdir(dir))) {
		snprintf(path, sizeof(path), "%s/%s", node_dir, entry->d_name);
		if (strncmp(entry->d_name, PERSIST_PREFIX, strlen(PERSIST_PREFIX)) &&
		    strncmp(entry->d_name, "cmirrord.", 9))
			continue;
		fd = open(path, O_RDONLY | O_CLOEXEC);
		if (fd >= 0 || errno != EACCES)
			found += errno != ENXIO;	/* a socket */
	}
	found += !dir || connect_to(node_dir, "cmirrord.sock", SOCK_STREAM) >= 0 ||
		 connect_to(node_dir, "holder.sock", SOCK_SEQPACKET) >= 0;
	return found;
}

static void test_stranger(void)
{
	int code = 0;
	pid_t pid;

	if (geteuid()) {
		SKIP("another user", "needs root");
		return;
	}
	/* As if somebody had opened the folders: each file is safe by itself. */
	OK(!chmod(mirror.dir, 0755) && !chmod(node[0].dir, 0755), "open folders");
	pid = fork();
	if (!pid)
		_exit(stranger_run(node[0].dir));
	waitpid(pid, &code, 0);
	IS_INT(code, 0, "another user can open nothing, and talk to nobody");
}

/* ---- the cluster ---- */

static void test_noise(void)
{
	pid_t pid[NODES];
	uint32_t i;

	pids_get(pid);
	for (i = 0; i < 50; i++) {
		IS_STR(hub_tell(mirror.dir, "noise 100"), "", "noise");
		fk_pause_ms(20);
	}
	check_served("after it", pid);
	world_quiet("nobody minds");
}

/* A daemon may believe what is forged: then its kernel is told nonsense, or its node stops. But it
 * may not fail an assertion. */
static void test_forged(void)
{
	uint32_t i, deaths = 0;

	fk_expect_nothing();
	for (i = 0; i < 100; i++) {
		(void)hub_tell(mirror.dir, "forge 20");
		fk_pause_ms(20);
	}
	for (i = 0; i < NODES; i++)
		deaths += node[i].deaths;
	IS_U64(deaths, 0, "forged messages end no daemon");
}

int main(int argc, char **argv)
{
	if (!world_start())
		return tap_done();
	(void)hub_tell(mirror.dir, "dice %s", argc > 1 ? argv[1] : "1");
	world_want(true);
	if (world_settle("three nodes write")) {
		test_control();
		test_stranger();
		test_noise();
		test_forged();
	}
	return world_end(false);
}
