/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/reap.h"

#include <sys/wait.h>
#include <time.h>

#include "base/clock.h"

#define STEP_MIN_NS	100000L
#define STEP_MAX_NS	50000000L

bool reap_until(pid_t pid, uint64_t deadline_ms, int *status)
{
	struct timespec step = { .tv_nsec = STEP_MIN_NS };

	while (!waitpid(pid, status, WNOHANG)) {
		if (cm_clock_ms() >= deadline_ms)
			return false;
		(void)nanosleep(&step, NULL);
		if (step.tv_nsec < STEP_MAX_NS)
			step.tv_nsec *= 2;
	}
	return true;
}
