/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/common/cmlvm_lock_holder.h"

#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/locking/vg_lockspace.h"

#define LOOK_MS		1000
#define IDLE_LOOKS	5U
#define VG_FILE_PREFIX	"V_"	/* in LVM's locking_dir */

struct sample {
	bool is_stopped, may_ask;
	unsigned long long sleeps;
};

static const char *status_value(const char *status, const char *key)
{
	const char *line = status ? strstr(status, key) : NULL;

	return line ? line + strlen(key) : "";
}

/*
 * While LVM has a lock it blocks all signals, but it admits SIGINT at a question. The system call
 * would tell more, but not every architecture shows it in /proc.
 */
static struct sample sample_take(pid_t pid)
{
	unsigned long long blocked;
	char path[32], *status, state;
	struct sample sample;

	(void)snprintf(path, sizeof(path), "/proc/%d/status", pid);
	status = file_text(path);
	state = *status_value(status, "\nState:\t");
	blocked = strtoull(status_value(status, "\nSigBlk:\t"), NULL, 16);
	sample = (struct sample){
		.is_stopped = state == 'T',
		.may_ask = state == 'S' && (blocked & 1ULL << (SIGTSTP - 1)) &&
			   !(blocked & 1ULL << (SIGINT - 1)),
		.sleeps = strtoull(status_value(status, "\nvoluntary_ctxt_switches:\t"), NULL, 10),
	};
	free(status);
	return sample;
}

/* LVM admits SIGINT there too, but that wait ends by itself. */
static bool awaits_lock_file(pid_t pid)
{
	char *locks = file_text("/proc/locks"), waiter[16], own[16];
	bool is_found = false;

	(void)snprintf(own, sizeof(own), "%d", pid);
	for (const char *at = locks; at && !is_found && (at = strstr(at, "-> ")); at++)
		is_found = sscanf(at, "-> %*s %*s %*s %15s", waiter) == 1 && !strcmp(waiter, own);
	free(locks);
	return is_found;
}

static bool gives_way(pid_t pid, const char *vg, const struct sample *sample)
{
	if (!*vg || !vg_lockspace_has_extension(vg))
		return false;
	(void)fprintf(stderr, "\n  Interrupting this command: it %s with the lock of %s, which the "
		      "extension of a snapshot needs. %s.\n",
		      sample->is_stopped ? "is stopped" : "waits for an answer", vg,
		      sample->is_stopped ? "Check with lvs what it has done" : "Run it again");
	(void)kill(pid, SIGINT);
	/* This also discards a ^Z, which would take effect just before LVM releases the lock. */
	(void)kill(pid, SIGCONT);
	return true;
}

/* A command can have two VGs, and a test run has only their files. */
static bool files_give_way(pid_t pid, const struct sample *sample)
{
	char target[PATH_MAX];

	PATH_EACH(fd, "/proc/%d/fd/*", pid) {
		ssize_t len = readlink(fd, target, sizeof(target) - 1);
		const char *name;

		target[len > 0 ? len : 0] = '\0';
		name = basename(target);
		if (!strncmp(name, VG_FILE_PREFIX, strlen(VG_FILE_PREFIX)) &&
		    gives_way(pid, name + strlen(VG_FILE_PREFIX), sample))
			return true;
	}
	return false;
}

void lock_holder_watch(pid_t command, const char *vg, int fd)
{
	struct pollfd request = { .fd = fd, .events = POLLIN };
	unsigned long long sleeps = 0;
	unsigned int idle = 0;

	while (poll(&request, 1, LOOK_MS) <= 0 && getppid() == command) {
		struct sample now = sample_take(command);

		idle = (now.is_stopped || now.may_ask) && now.sleeps == sleeps ? idle + 1 : 0;
		sleeps = now.sleeps;
		if (idle >= IDLE_LOOKS && !awaits_lock_file(command) &&
		    (gives_way(command, vg, &now) || files_give_way(command, &now)))
			idle = 0;
	}
}
