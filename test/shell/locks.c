/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * locks - a libdlm program for the tests of cmirror-dlmd. The lockspace must have been joined.
 *
 *	locks hold LOCKSPACE DEVICE	takes an exclusive lock, prints "granted", and rewrites the
 *					device's first block until another holder changes it
 *	locks master LOCKSPACE		holds a null lock, so that this node masters the resource
 *	locks rate LOCKSPACE		prints how often it can lock and unlock in a second
 *	locks posix FILE		prints the result of each kind of POSIX lock request
 */
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include <libdlm.h>

static dlm_lshandle_t lockspace;
static struct dlm_lksb lksb;

static void lock(uint32_t mode)
{
	if (dlm_ls_lock_wait(lockspace, mode, &lksb, 0, "x", 1, 0, NULL, NULL, NULL) ||
	    lksb.sb_status)
		err(1, "lock: status %d", lksb.sb_status);
}

static void hold(const char *device)
{
	static _Alignas(4096) uint8_t mine[4096], found[4096];
	int fd = open(device, O_RDWR | O_DIRECT);

	if (fd < 0 || getrandom(mine, 16, 0) < 0)
		err(1, "%s", device);
	lock(LKM_EXMODE);
	puts("granted");
	do {
		if (pwrite(fd, mine, sizeof(mine), 0) < 0 || poll(NULL, 0, 100) ||
		    pread(fd, found, sizeof(found), 0) < 0)
			err(1, "%s", device);
	} while (!memcmp(mine, found, sizeof(mine)));
	errx(1, "two holders");
}

static double now_s(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static void rate(void)
{
	double start_s = now_s();
	unsigned int count = 0;

	for (; count % 16 || now_s() < start_s + 0.25; count++) {
		lock(LKM_EXMODE);
		dlm_ls_unlock_wait(lockspace, lksb.sb_lkid, 0, &lksb);
		if (lksb.sb_status != EUNLOCK)
			errx(1, "unlock: status %d", lksb.sb_status);
	}
	printf("%.0f\n", count / (now_s() - start_s));
}

static void posix(const char *path)
{
	static const int commands[] = { F_SETLK, F_SETLKW, F_GETLK, F_OFD_SETLKW };
	int fd = open(path, O_RDWR | O_CREAT, 0600);

	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++)
		puts(fcntl(fd, commands[i], &(struct flock){ .l_type = F_WRLCK }) ?
		     strerrorname_np(errno) : "granted");
}

int main(int argc, char **argv)
{
	if (argc < 3)
		errx(2, "usage: see locks.c");
	setlinebuf(stdout);
	if (!strcmp(argv[1], "posix")) {
		posix(argv[2]);
		return 0;
	}
	lockspace = dlm_open_lockspace(argv[2]);
	if (!lockspace)
		err(1, "lockspace %s", argv[2]);
	if (!strcmp(argv[1], "hold") && argc == 4) {
		hold(argv[3]);
	} else if (!strcmp(argv[1], "master")) {
		lock(LKM_NLMODE);
		puts("granted");
		pause();
	} else {
		rate();
	}
	return 0;
}
