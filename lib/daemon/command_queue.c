/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * A place is an empty file that is named by the time of arrival. Its command holds a POSIX lock on
 * it, which no child inherits. The queue thus needs no daemon, and outlasts a restart of clvmd.
 */
#include "lib/daemon/command_queue.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"

#define BYPASS_VARIABLE	"CMIRROR_NO_QUEUE"
#define STEP_MS		100U	/* between two looks, for each command that waits ahead */
#define PAUSE_MAX_MS	5000U

static int place_fd = -1;

/* The file gets its name only when it is locked, or it would count as abandoned. */
static int place_take(int dir_fd, const char *name)
{
	int fd = openat(dir_fd, ".", O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
	char path[32];

	if (fd < 0)
		return -1;
	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	if (!fcntl(fd, F_SETLK, &(struct flock){ .l_type = F_WRLCK }) &&
	    !linkat(AT_FDCWD, path, dir_fd, name, AT_SYMLINK_FOLLOW))
		return fd;
	(void)close(fd);
	return -1;
}

static bool is_held(int dir_fd, const char *name)
{
	int fd = openat(dir_fd, name, O_RDWR | O_CLOEXEC);
	struct flock lock = { .l_type = F_WRLCK };
	bool is_locked = fd >= 0 && !fcntl(fd, F_GETLK, &lock) && lock.l_type != F_UNLCK;

	if (fd >= 0)
		(void)close(fd);
	return is_locked;
}

static int is_place(const struct dirent *entry)
{
	return *entry->d_name != '.';
}

static int by_arrival(const struct dirent **a, const struct dirent **b)
{
	return strcmp((*a)->d_name, (*b)->d_name);
}

/* Counts the places before @own. Of the running ones, it removes the abandoned, or else all. */
static unsigned int places_ahead(int dir_fd, const char *own, bool is_stalled)
{
	struct dirent **place = NULL;
	int count = scandirat(dir_fd, ".", &place, is_place, by_arrival);
	unsigned int ahead = 0, running = 0;

	for (int i = 0; i < count; i++) {
		const char *name = place[i]->d_name;

		if (strcmp(name, own) < 0) {
			bool is_removed = running < COMMAND_QUEUE_RUNNING &&
					  (is_stalled || !is_held(dir_fd, name));

			if (is_removed)
				(void)unlinkat(dir_fd, name, 0);
			running += !is_removed || is_stalled;
			ahead += !is_removed;
		}
		free(place[i]);
	}
	free((void *)place);
	return ahead;
}

static void turn_await(int dir_fd, const char *own, unsigned int stall_ms)
{
	unsigned int ahead, least = UINT_MAX;
	uint64_t stall_at_ms = 0;

	while ((ahead = places_ahead(dir_fd, own, false)) >= COMMAND_QUEUE_RUNNING) {
		unsigned int pause_ms = STEP_MS * (ahead - COMMAND_QUEUE_RUNNING + 1);

		if (ahead < least) {
			least = ahead;
			stall_at_ms = cm_clock_ms() + stall_ms;
		}
		if (cm_clock_ms() >= stall_at_ms) {
			(void)places_ahead(dir_fd, own, true);
			least = UINT_MAX;
			pause_ms = STEP_MS;
		}
		(void)poll(NULL, 0, (int)MIN(pause_ms, PAUSE_MAX_MS));
	}
}

void command_queue_enter(const char *dir, unsigned int stall_ms)
{
	char name[40];
	int dir_fd;

	if (getenv(BYPASS_VARIABLE))
		return;
	command_queue_bypass();
	(void)mkdir(dir, 0700);
	dir_fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (dir_fd < 0)
		return;
	(void)snprintf(name, sizeof(name), "%016" PRIx64 ".%08x", cm_clock_ms(), getpid());
	place_fd = place_take(dir_fd, name);
	if (place_fd >= 0)
		turn_await(dir_fd, name, stall_ms);
	(void)close(dir_fd);
}

void command_queue_leave(void)
{
	if (place_fd >= 0)
		(void)close(place_fd);
	place_fd = -1;
}

void command_queue_bypass(void)
{
	(void)setenv(BYPASS_VARIABLE, "1", 1);
}
