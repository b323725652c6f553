/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/reap.h"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <time.h>

#include "base/clock.h"

#define STEP_MIN_NS	100000L
#define STEP_MAX_NS	50000000L
#define KILL_WAIT_MS	1000U
#define HUNG_STEP_MS	500
#define HUNG_MAX	64U	/* further ones remain zombies until this process ends */

static pid_t hung[HUNG_MAX];
static uint32_t hung_count;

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

bool reap_has_hung(void)
{
	for (uint32_t i = hung_count; i--;)
		if (reap_until(hung[i], 0, NULL))
			hung[i] = hung[--hung_count];
	return hung_count;
}

void reap_kill(pid_t pid)
{
	(void)kill(pid, SIGKILL);
	(void)reap_has_hung();
	if (!reap_until(pid, cm_clock_ms() + KILL_WAIT_MS, NULL) && hung_count < HUNG_MAX)
		hung[hung_count++] = pid;
}

void reap_hung_wait(void)
{
	while (reap_has_hung())
		(void)poll(NULL, 0, HUNG_STEP_MS);
}
